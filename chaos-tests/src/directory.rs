//! What the simulated call centre is configured with.

use std::collections::BTreeMap;
use std::sync::Arc;

use tandem_center::calendar::{Calendar, Hours, Zone};
use tandem_center::directory::{
    AgentConfig, AnswersOn, CallBacks, CallerClass, Closing, Detours, Limits, Member,
    NumberPattern, Opening, OutboundRule, PasswordHash, Plan, QueueConfig, Ring, Role, Rule,
    Skills, Staffing, Strategy, TrunkConfig,
};
use tandem_center::flow::FlowName;
use tandem_center::{AgentId, Directory, Millis, QueueId, Route};

use crate::node::BEGINNING_MS;
use crate::program;

/// The agents who sit at a desk; `eve` and `fay` take calls at the phone, `dan` looks after others
/// between calls, and `sue` does nothing else.
pub(crate) const PEOPLE: [&str; 7] = ["ana", "bob", "cyd", "dan", "eve", "fay", "sue"];

/// The numbers that callers dial, the frequent ones more than once.
pub(crate) const NUMBERS: [&str; 18] = [
    "sales", "sales", "sales", "support", "support", "quiet", "quiet", "menu", "menu", "service",
    "ana", "eve", "echo", "nobody", "window", "planned", "program", "program",
];

const MENU: &str = r##"
title = "Menu"
start = "pick_up"

[steps.pick_up]
do = "answer"
next = "welcome"

[steps.welcome]
do = "play"
prompts = "Welcome."
next = "choose"

[steps.choose]
do = "menu"
prompts = "One or two."
retries = 1
choices = { 1 = "sales", 2 = "look_up", 3 = "dial", 4 = "message" }
on_failure = "sales"

[steps.look_up]
do = "http"
method = "GET"
url = "http://127.0.0.1:8099/{caller_number}"
timeout_ms = 1500
save = { customer = "/name" }
on_ok = "sales"
on_error = "support"

[steps.dial]
do = "transfer"
number = "service"

[steps.message]
do = "record"
queue = "sales"
next = "again"
on_failure = "sales"

[steps.again]
do = "record"
queue = "sales"
next = "sales"
on_failure = "sales"

[steps.sales]
do = "enqueue"
queue = "sales"
priority = 1

[steps.support]
do = "enqueue"
queue = "support"
"##;

/// What follows a conversation with an agent of `sales`.
const SURVEY: &str = r##"
start = "pick_up"

[steps.pick_up]
do = "answer"
next = "ask"

[steps.ask]
do = "collect"
prompts = "How was it?"
digits_max = 1
retries = 1
variable = "digit"
next = "keep"
on_failure = "bye"

[steps.keep]
do = "rate"
question = "friendliness"
value = "{digit}"
next = "bye"
on_failure = "bye"

[steps.bye]
do = "hang_up"
"##;

/// What callers of `support` hear and can do while they wait.
const WAIT: &str = r##"
start = "place"

[steps.place]
do = "play"
prompts = "You are number {queue_position}."
next = "music"

[steps.music]
do = "music"
seconds = 2
next = "choose"

[steps.choose]
do = "menu"
retries = 0
choices = { 1 = "call_back", 2 = "leave" }
on_failure = "place"

[steps.call_back]
do = "call_back"
number = "0{caller_number}"
on_failure = "place"

[steps.leave]
do = "transfer"
number = "service"
"##;

pub(crate) fn agent(name: &str) -> AgentId {
    AgentId::parse(name).expect("names of the simulation are short")
}

fn queue(name: &str) -> QueueId {
    QueueId::parse(name).expect("names of the simulation are short")
}

fn person(answers_on: AnswersOn, queues: &[&str]) -> AgentConfig {
    AgentConfig {
        name: "A Person".into(),
        role: Role::Agent,
        password: PasswordHash::default(),
        device: "sip:phone@127.0.0.1".into(),
        answers_on,
        always_ready: false,
        queues: queues.iter().map(|name| queue(name)).collect(),
        shows: None,
        skills: BTreeMap::new(),
        supervises: Vec::new(),
        forwarding: None,
    }
}

fn skill(name: &str, level: u8) -> Skills {
    Skills::from([(name.into(), level)])
}

/// What the queues say of their distribution. The strategies change with the version, so that
/// callers wait and agents ring while another one begins.
fn distribute(directory: &mut Directory, version: u64) {
    let strategies = [
        Strategy::RingAll,
        Strategy::LongestIdle,
        Strategy::RoundRobin,
        Strategy::FewestCalls,
        Strategy::LeastTalkTime,
        Strategy::Linear,
        Strategy::WeightedRandom,
        Strategy::HighestLevel,
    ];
    for (place, config) in (0..).zip(directory.queues.values_mut()) {
        config.strategy = strategies[((version + place) % strategies.len() as u64) as usize];
        let asks = skill("talk", 1);
        let last = Ring { after_seconds: 9, waives_caller: true, ..Ring::default() };
        config.distribution.rings = vec![Ring { skills: asks, ..Ring::default() }, last];
    }
    for (name, known) in [("ana", 3), ("bob", 1), ("dan", 2), ("eve", 1), ("bot1", 1), ("bot2", 1)]
    {
        if let Some(person) = directory.agents.get_mut(&agent(name)) {
            person.skills = skill("talk", known);
        }
    }
    let sales = directory.queues.get_mut(&queue("sales")).expect("it is always there");
    sales.distribution.age_seconds = 5;
    sales.distribution.last_agent_seconds = 4;
    sales.distribution.rings[1].queues = vec![queue("quiet")];
    let (aside, first) =
        (Member { penalty: 1, ..Member::default() }, Member { preference: 1, ..Member::default() });
    sales.distribution.members = BTreeMap::from([(agent("bob"), aside), (agent("dan"), first)]);
    let quiet = directory.queues.get_mut(&queue("quiet")).expect("it is always there");
    quiet.distribution.no_answer_penalty = Some(1);
    directory.classes = vec![CallerClass {
        name: "gold".into(),
        called: vec![NumberPattern::Exact("sales".into())],
        priority: u8::try_from(version % 3).unwrap_or_default(),
        skills: skill("talk", 2),
        ..CallerClass::default()
    }];
}

/// A window that closes after 15 seconds and opens again after 30: clocks are put forward by a
/// minute, and back. Who waits is sent on; and a number that leads there only while it is open.
fn open_a_window(directory: &mut Directory) {
    let hours = vec![Hours { from: 16 * 60, to: 16 * 60 + 1 }];
    let (week, days) = (std::array::from_fn(|_| hours.clone()), BTreeMap::new());
    let calendar = Calendar { zone: "Simulation".into(), week, days };
    let after = |seconds| Millis(BEGINNING_MS).plus_seconds(seconds);
    let changes = vec![(after(15), 1), (after(30), 0)];
    let zone = Zone { changes, ..Zone::default() };
    directory.zones.insert("Simulation".into(), zone);
    directory.calendars.insert("window".into(), calendar);
    let (calendar, closing) = ("window".into(), Closing::SendOn);
    let mut window = QueueConfig {
        opening: Some(Opening { calendar, closing }),
        wrap_up_seconds: 2,
        wrap_up_extension_seconds: 3,
        disposition_required: true,
        disposition_seconds: 4,
        ..QueueConfig::default()
    };
    window.distribution.join_needs = Staffing::Available;
    window.distribution.detours = Detours {
        closed: Some(Route::Queue(queue("quiet"))),
        empty: Some(Route::Queue(queue("sales"))),
        ..Detours::default()
    };
    directory.queues.insert(queue("window"), window);
    let rule = Rule {
        open: None,
        closed: Some("window".into()),
        callers: Vec::new(),
        site: None,
        share: Some(50),
        route: Route::Flow("menu".into()),
    };
    let (rules, otherwise) = (vec![rule], Route::Queue(queue("window")));
    directory.plans.insert("planned".into(), Plan { rules, otherwise });
    let numbers = [
        ("window".into(), Route::Queue(queue("window"))),
        ("planned".into(), Route::Plan("planned".into())),
    ];
    directory.numbers.extend(numbers);
    for name in ["cyd", "eve"] {
        if let Some(person) = directory.agents.get_mut(&agent(name)) {
            person.queues.push(queue("window"));
        }
    }
}

/// The ways outside: the second one is for when the first one fails or is full.
pub(crate) const TRUNKS: [&str; 2] = ["carrier", "reserve"];

fn trunks() -> BTreeMap<Arc<str>, TrunkConfig> {
    let carrier = TrunkConfig {
        ring_seconds: 10,
        wrap_up_seconds: 2,
        failover: vec![408, 503],
        incoming: Limits { calls: 2, per_second: 0 },
        outgoing: Limits { calls: 2, per_second: 2 },
        ..TrunkConfig::default()
    };
    let reserve = TrunkConfig { priority: 1, ..carrier.clone() };
    TRUNKS.into_iter().map(Arc::from).zip([carrier, reserve]).collect()
}

fn leads_outside(trunk: &str) -> OutboundRule {
    OutboundRule { prefix: "0".into(), trunk: trunk.into(), strip: 1, add: "+".into() }
}

fn agents() -> BTreeMap<AgentId, AgentConfig> {
    let bot = AgentConfig { always_ready: true, ..person(AnswersOn::Phone, &["quiet"]) };
    let supervisor =
        |queues| AgentConfig { role: Role::Supervisor, ..person(AnswersOn::Desk, queues) };
    BTreeMap::from([
        (agent("ana"), person(AnswersOn::Desk, &["sales"])),
        (agent("bob"), person(AnswersOn::Desk, &["sales", "support"])),
        (agent("cyd"), person(AnswersOn::Desk, &["support"])),
        (agent("dan"), supervisor(&["sales", "support", "quiet"])),
        (agent("eve"), person(AnswersOn::Phone, &["sales"])),
        (agent("fay"), person(AnswersOn::Phone, &["support", "quiet"])),
        (agent("sue"), supervisor(&[])),
        (agent("bot1"), bot.clone()),
        (agent("bot2"), bot),
    ])
}

fn flows() -> BTreeMap<FlowName, Arc<str>> {
    let flows = [("menu", MENU), ("survey", SURVEY), ("wait", WAIT), ("program", program::FLOW)];
    flows.into_iter().map(|(name, text)| (name.into(), text.into())).collect()
}

/// The directory. The odd versions know neither `fay` nor the queue `support` nor what needs them.
pub(crate) fn directory(version: u64) -> Directory {
    let sales = QueueConfig {
        ring_seconds: 6,
        wrap_up_seconds: 3,
        max_wait_seconds: 25,
        max_length: 12,
        overflow: Some(Route::Queue(queue("quiet"))),
        record: true,
        dispositions: BTreeMap::from([("sold".into(), "Sold".into())]),
        after_flow: Some("survey".into()),
        ..QueueConfig::default()
    };
    let mut support = QueueConfig {
        ring_seconds: 4,
        priority: 1,
        waiting_flow: Some("wait".into()),
        ..QueueConfig::default()
    };
    support.distribution.stay_needs = Staffing::Available;
    support.distribution.detours.empty = Some(Route::Queue(queue("quiet")));
    let quiet = QueueConfig { answer: false, ring_seconds: 5, ..QueueConfig::default() };
    let mut directory = Directory {
        numbers: BTreeMap::from([
            ("sales".into(), Route::Queue(queue("sales"))),
            ("support".into(), Route::Queue(queue("support"))),
            ("quiet".into(), Route::Queue(queue("quiet"))),
            ("menu".into(), Route::Flow("menu".into())),
            ("program".into(), Route::Flow("program".into())),
            ("service".into(), Route::Target("sip:x@127.0.0.1:5070".into())),
            ("ana".into(), Route::Agent(agent("ana"))),
            ("eve".into(), Route::Agent(agent("eve"))),
            ("echo".into(), Route::Echo),
        ]),
        queues: BTreeMap::from([
            (queue("sales"), sales),
            (queue("support"), support),
            (queue("quiet"), quiet),
        ]),
        agents: agents(),
        trunks: trunks(),
        outbound: TRUNKS.map(leads_outside).into(),
        flows: flows(),
        services: program::services(),
        session_grace_seconds: 8,
        ..Directory::default()
    };
    open_a_window(&mut directory);
    // Whoever is to be called back may be moved to any queue, and is to be reached before the end.
    for queue in directory.queues.values_mut() {
        queue.call_backs = CallBacks { retry_seconds: 3, tries: 2, wait_seconds_max: 30 };
    }
    directory.phones.insert(agent("desk"), "sip:phone@127.0.0.1".into());
    distribute(&mut directory, version);
    if !version.is_multiple_of(2) {
        let flow = MENU.replace(r#"queue = "support""#, r#"queue = "quiet""#);
        directory.flows.insert("menu".into(), flow.into());
        directory.numbers.remove("support");
        directory.queues.remove(&queue("support"));
        directory.agents.remove(&agent("fay"));
        for agent in directory.agents.values_mut() {
            agent.queues.retain(|name| name.as_str() != "support");
        }
    }
    directory
}
