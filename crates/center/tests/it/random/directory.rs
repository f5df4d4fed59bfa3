//! Directories that differ in what exists and in how queues distribute.

use std::collections::BTreeMap;

use tandem_center::calendar::{Calendar, Hours, Zone};
use tandem_center::directory::{
    AgentConfig, AnswersOn, CallBacks, CallerClass, Closing, NumberPattern, Opening, OutboundRule,
    PasswordHash, Plan, QueueConfig, Ring, Role as Duty, Rule, Skills, Staffing, Strategy,
    TrunkConfig,
};
use tandem_center::service::{Permission, ServiceConfig};
use tandem_center::{AgentId, Directory, Millis, QueueId, Route, ServiceId};

const STRATEGIES: [Strategy; 8] = [
    Strategy::RingAll,
    Strategy::LongestIdle,
    Strategy::RoundRobin,
    Strategy::FewestCalls,
    Strategy::LeastTalkTime,
    Strategy::Linear,
    Strategy::WeightedRandom,
    Strategy::HighestLevel,
];

const FLOW: &str = r#"
title = "Random"
start = "pick_up"
language = "en"
[steps.pick_up]
do = "answer"
next = "menu"
[steps.menu]
do = "menu"
prompts = "?"
retries = 1
choices = { 1 = "sales", 2 = "out", 3 = "service", 4 = "ana", 5 = "message" }
on_failure = "bye"
[steps.sales]
do = "enqueue"
queue = "sales"
priority = 3
[steps.out]
do = "transfer"
number = "0123"
[steps.service]
do = "transfer"
number = "service"
[steps.ana]
do = "transfer"
number = "ana"
[steps.message]
do = "record"
queue = "sales"
next = "rate"
on_failure = "menu"
[steps.rate]
do = "rate"
question = "speed"
value = "7"
next = "bye"
on_failure = "bye"
[steps.bye]
do = "hang_up"
"#;

const WAIT: &str = r#"
start = "place"
[steps.place]
do = "play"
prompts = "{queue_position}, {queue_wait_minutes}"
next = "choose"
[steps.choose]
do = "menu"
retries = 0
choices = { 1 = "call_back", 2 = "call_back", 3 = "service", 4 = "rest", 5 = "bye" }
on_failure = "music"
[steps.music]
do = "music"
seconds = 3
next = "choose"
[steps.call_back]
do = "call_back"
number = "0{caller_number}"
on_failure = "choose"
[steps.service]
do = "transfer"
number = "service"
[steps.rest]
do = "enqueue"
queue = "rest"
[steps.bye]
do = "hang_up"
"#;

const ASK: &str = r#"
start = "ask"
[steps.ask]
do = "service"
service = "program"
next = "sales"
on_error = "bye"
[steps.sales]
do = "enqueue"
queue = "sales"
[steps.bye]
do = "hang_up"
"#;

pub(crate) fn service() -> ServiceId {
    ServiceId::parse("program").expect("a good name")
}

/// A program that has two calls at a time.
fn services() -> BTreeMap<ServiceId, ServiceConfig> {
    let config = ServiceConfig {
        patience_ms: 20_000,
        may: [Permission::Play, Permission::Collect, Permission::Enqueue].into(),
        transfer_to: vec![NumberPattern::Prefix("".into())],
        calls_max: 2,
        ..ServiceConfig::default()
    };
    BTreeMap::from([(service(), config)])
}

pub(crate) fn agent(name: &str) -> AgentId {
    AgentId::parse(name).expect("a good name")
}

pub(crate) fn queue(name: &str) -> QueueId {
    QueueId::parse(name).expect("a good name")
}

fn skill(level: u8) -> Skills {
    Skills::from([("tax".into(), level)])
}

/// Every variant has another strategy; most ask for skills at first, and some need staff.
fn distribute(queues: &mut BTreeMap<QueueId, QueueConfig>, variant: u64) {
    for (place, config) in (0..).zip(queues.values_mut()) {
        config.strategy = STRATEGIES[((variant + place) % STRATEGIES.len() as u64) as usize];
    }
    let later = Ring { after_seconds: 4, waives_caller: true, ..Ring::default() };
    let sales = queues.get_mut(&queue("sales")).expect("it is always there");
    let first = Ring { skills: skill(1), ..Ring::default() };
    sales.distribution.rings = vec![first, Ring { queues: vec![queue("rest")], ..later }];
    (sales.distribution.age_seconds, sales.distribution.last_agent_seconds) = (3, 2);
    sales.distribution.no_answer_penalty = (variant & 4 == 0).then_some(1);
    if sales.overflow.is_some() {
        sales.distribution.detours.full = Some(Route::Agent(agent("ana")));
        if variant & 16 == 0 {
            sales.distribution.stay_needs = Staffing::SignedIn;
        }
    }
}

/// A shop that opens and closes every other minute, and one whose clocks change.
fn open_a_shop(directory: &mut Directory, variant: u64) {
    let minutes = |n: u16| Hours { from: 960 + 2 * n, to: 961 + 2 * n };
    let hours: Vec<Hours> = (0..8).map(minutes).collect();
    let (week, days) = (std::array::from_fn(|_| hours.clone()), BTreeMap::new());
    let calendar = Calendar { zone: "Random".into(), week, days };
    let changes = vec![(Millis(1_764_000_000_000 + 200_000), 1)];
    directory.zones.insert("Random".into(), Zone { changes, ..Zone::default() });
    directory.calendars.insert("shop".into(), calendar);
    let closing = if variant & 8 == 0 { Closing::SendOn } else { Closing::Serve };
    let rest = directory.queues.get_mut(&queue("rest")).expect("it is always there");
    rest.opening = Some(Opening { calendar: "shop".into(), closing });
    rest.distribution.detours.closed = (variant & 16 == 0).then_some(Route::Echo);
    let rule = |open: Option<&str>, share, route| {
        let (open, closed, callers) = (open.map(Into::into), None, Vec::new());
        Rule { open, closed, callers, site: None, share, route }
    };
    let rules = vec![
        rule(Some("shop"), Some(40), Route::Agent(agent("ana"))),
        rule(None, Some(50), Route::Queue(queue("rest"))),
    ];
    let otherwise = Route::Flow("menu".into());
    directory.plans.insert("planned".into(), Plan { rules, otherwise });
    directory.numbers.insert("planned".into(), Route::Plan("planned".into()));
}

/// One queue that flows over or lets go, one that waits for free, and one that comes and goes.
fn queues(variant: u64) -> BTreeMap<QueueId, QueueConfig> {
    let mut queues: BTreeMap<QueueId, QueueConfig> = BTreeMap::new();
    let sales = QueueConfig {
        ring_seconds: 5,
        wrap_up_seconds: 3,
        max_wait_seconds: 30,
        max_length: 4,
        overflow: (variant & 1 == 0).then(|| Route::Queue(queue("rest"))),
        record: true,
        after_flow: (variant & 8 == 0).then(|| "menu".into()),
        waiting_flow: Some("wait".into()),
        call_backs: CallBacks { retry_seconds: 2, tries: 2, wait_seconds_max: 60 },
        ..QueueConfig::default()
    };
    queues.insert(queue("sales"), sales);
    let rest = QueueConfig {
        answer: false,
        priority: 2,
        wrap_up_seconds: 2,
        wrap_up_extension_seconds: 3,
        disposition_required: variant & 1 == 0,
        disposition_seconds: 4,
        ..QueueConfig::default()
    };
    queues.insert(queue("rest"), rest);
    if variant & 2 == 0 {
        queues.insert(queue("extra"), QueueConfig::default());
    }
    distribute(&mut queues, variant);
    queues
}

fn to_carrier() -> OutboundRule {
    OutboundRule { prefix: "0".into(), trunk: "carrier".into(), strip: 0, add: "".into() }
}

/// One of several directories that differ in what exists.
pub(crate) fn directory(variant: u64) -> Directory {
    let queues = queues(variant);
    let mut numbers = BTreeMap::from([
        ("service".into(), Route::Target("sip:x@y".into())),
        ("sales".into(), Route::Queue(queue("sales"))),
        ("rest".into(), Route::Queue(queue("rest"))),
        ("ana".into(), Route::Agent(agent("ana"))),
        ("bob".into(), Route::Agent(agent("bob"))),
        ("cyd".into(), Route::Agent(agent("cyd"))),
        ("menu".into(), Route::Flow("menu".into())),
        ("ask".into(), Route::Flow("ask".into())),
        ("echo".into(), Route::Echo),
        ("closed".into(), Route::Reject(480)),
    ]);
    if variant & 2 == 0 {
        numbers.insert("extra".into(), Route::Queue(queue("extra")));
    }
    let mut agents = BTreeMap::new();
    for (n, name) in ["ana", "bob", "cyd", "dan", "bot"].into_iter().enumerate() {
        let mut serves: Vec<QueueId> = queues.keys().cloned().collect();
        serves.truncate(1 + n);
        let config = AgentConfig {
            name: name.into(),
            role: match name {
                "dan" => Duty::Supervisor,
                "bot" => Duty::Administrator,
                _ => Duty::Agent,
            },
            password: PasswordHash::default(),
            device: "sip:p@q".into(),
            answers_on: if n % 2 == 0 { AnswersOn::Desk } else { AnswersOn::Phone },
            always_ready: name == "bot" && variant & 8 == 0,
            queues: serves,
            shows: None,
            skills: skill(1 + n as u8),
            supervises: Vec::new(),
            forwarding: None,
        };
        if name != "dan" || variant & 4 == 0 {
            agents.insert(agent(name), config);
        }
    }
    let trunk = TrunkConfig { record: true, wrap_up_seconds: 2, ..TrunkConfig::default() };
    let comment = format!("# version {}\n", variant & 16);
    let gold = CallerClass {
        name: "gold".into(),
        called: vec![NumberPattern::Exact("rest".into())],
        priority: u8::from(variant & 8 == 0),
        skills: skill(2),
        ..CallerClass::default()
    };
    let mut directory = Directory {
        numbers,
        classes: if variant & 1 == 0 { vec![gold] } else { Vec::new() },
        queues,
        agents,
        trunks: BTreeMap::from([("carrier".into(), trunk)]),
        outbound: vec![to_carrier()],
        flows: [("menu", &*(comment + FLOW)), ("wait", WAIT), ("ask", ASK)]
            .map(|(name, text)| (name.into(), text.into()))
            .into(),
        services: services(),
        session_grace_seconds: 4,
        ..Directory::default()
    };
    open_a_shop(&mut directory, variant);
    for name in ["desk", "door"].into_iter().take(1 + (variant & 1) as usize) {
        directory.phones.insert(agent(name), "sip:desk@q".into());
    }
    directory
}
