//! The rules of queues, numbers and trunks, with callers at three nodes: who is let in, who waits for whom
//! and how long, who is asked first, and which way a call leaves.
//!
//! Callers and trunks are spoken for by hand, SIPp is the phones of all agents, who talk for a moment and
//! hang up. One agent sits at a desk with a baresip that is nobody's.

use std::fmt::Write as _;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use serde_json::{Value, json};
use tandem_client::protocol::Do;
use tandem_client::{Client, News, Options};

use crate::support::cluster::{Cluster, PHONE};
use crate::support::desk::Desk;
use crate::support::line::Line;
use crate::support::softphone::Softphone;
use crate::support::{Sipp, get, wait_until};

const HALF_A_MINUTE: Duration = Duration::from_secs(30);

const IP: &str = "127.0.48.60";
const MAIN: &str = "127.0.48.60:5091";
const SPARE: &str = "127.0.48.60:5092";
/// A phone that nobody picks up.
const DEAF: &str = "127.0.48.60:5070";

/// What the phones play, hertz.
const CUSTOMER: f64 = 1_000.0;
const HANS: f64 = 600.0;

/// Numbers that begin with 7 are of customers who want German, those with 3 come before others.
const RULES: &str = r#"
[[class]]
name = "german"
callers = ["7*"]
skills = { german = 50 }
[[class]]
name = "gold"
callers = ["3*"]
priority = 2

[[queue]]
id = "relaxes"
[[queue.ring]]
after_seconds = 0
skills = { tax = 50 }
[[queue.ring]]
after_seconds = 2
skills = { tax = 10 }

[[queue]]
id = "skilled"
strategy = "linear"
[[queue.member]]
agent = "ulf"
rank = 2

[[queue]]
id = "deaf"
wrap_up_seconds = 0
strategy = "linear"
ring_seconds = 3
no_answer_penalty = 1
[[queue.member]]
agent = "dirk"
rank = 2

[[queue]]
id = "short"
length_max = 1
wait_seconds_max = 4
overflow = "spare"

[[queue]]
id = "spare"
wrap_up_seconds = 0

[[queue]]
id = "low"
age_seconds = 1
wrap_up_seconds = 0
[[queue]]
id = "high"
wrap_up_seconds = 0
[[queue.member]]
agent = "max"
preference = 5

[[queue]]
id = "seats"
after_flow = "survey"

[[phone]]
name = "seat-1"
password = "seat-1"

[[screen]]
pattern = "66*"
action = "deny"
status = 486

[[number]]
number = "branch"
reject = 404
[[number.when]]
callers = ["55*"]
reject = 433
[[number.when]]
site = "north"
queue = "spare"

[[number]]
number = "mobile"
outside = "84711"
"#;

/// Agents with their queues, and what else is special about them.
const AGENTS: [(&str, &str, &str); 9] = [
    ("rob", "relaxes", "skills = { tax = 20 }\nalways_ready = true"),
    ("una", "skilled", "always_ready = true"),
    ("ulf", "skilled", "skills = { german = 60 }\nalways_ready = true"),
    ("dora", "deaf", "always_ready = true"),
    ("dirk", "deaf", "always_ready = true"),
    ("sam", "spare", "always_ready = true"),
    ("sid", "support", "always_ready = true"),
    ("max", "low\", \"high", ""),
    ("hans", "seats", ""),
];

fn cluster() -> Cluster {
    let mut text = RULES.to_owned();
    for queue in ["relaxes", "skilled", "deaf", "short", "spare", "low", "high", "seats"] {
        write!(text, "[[number]]\nnumber = \"{queue}\"\nqueue = \"{queue}\"\n").unwrap();
    }
    for (agent, queues, more) in AGENTS {
        let at = if agent == "dora" { DEAF } else { PHONE };
        let device = format!("device = \"sip:{agent}@{at}\"\n");
        let device = if agent == "hans" { "" } else { &device };
        write!(
            text,
            "[[agent]]\nid = \"{agent}\"\npassword = \"{agent}\"\nqueues = [\"{queues}\"]\n{device}{more}\n"
        )
        .unwrap();
    }
    for (name, address, more) in
        [("main", MAIN, "priority = 1\ncalls_out_max = 1"), ("spare", SPARE, "")]
    {
        write!(
            text,
            "[[trunk]]\nname = \"{name}\"\naddress = \"sip:{address}\"\nprefix = \"8\"\n\
             strip_prefix = true\n{more}\n"
        )
        .unwrap();
    }
    Cluster::start_with("127.0.48.1", 15, |_, shipped| {
        let first = "http = \"127.0.48.11:8080\"\n";
        shipped.replace(first, &format!("{first}site = \"north\"\n")) + &text
    })
}

/// Somebody calls a number at a node, and is answered.
fn calls(cluster: &Cluster, node: usize, from: &str, number: &str) -> Line {
    let mut line = Line::new(IP, cluster.sip(node));
    let offer = line.sdp("sendrecv");
    line.calls(from, number, &offer);
    line.is_told(200);
    line.acks("");
    line
}

/// The record of this caller's only call.
fn record(cluster: &Cluster, node: usize, from: &str) -> Value {
    let token = cluster.log_in(node, "sue").unwrap();
    let mut record = Value::Null;
    wait_until("the record is there", HALF_A_MINUTE, || {
        let (_, body) =
            get(cluster.http(node), "/api/v1/cdrs?limit=100", Some(&token)).unwrap_or_default();
        let page: Value = serde_json::from_str(&body).unwrap_or_default();
        let records = page["items"].as_array().into_iter().flatten();
        let mut records = records.filter(|cdr| cdr["from"]["number"] == from);
        record = records.next().cloned().unwrap_or_default();
        record.is_object()
    });
    record
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn callers_of_three_nodes_are_served_by_the_rules() {
    let cluster = cluster();
    let _phones = Sipp::start("uas_agent.xml", &["-p", "5085", "-cp", "8895", "-d", "100"]);
    let screen = Screen::of_sue(&cluster, 3);
    let deaf = Line::at(DEAF.parse().unwrap(), cluster.sip(1));
    who_is_not_welcome_is_told_so(&cluster);
    callers_find_who_fits(&cluster, deaf);
    who_waits_longer_or_matters_more_is_next(&cluster).await;
    calls_leave_by_the_trunk_that_has_room(&cluster);
    an_agent_at_anybodys_phone_is_rated(&cluster).await;
    screen.has_followed();
}

/// A supervisor's, at one of the nodes: how many changes came. `benches/supervision.rs` measures their age.
struct Screen {
    changes: Arc<AtomicUsize>,
    _client: Client,
}

impl Screen {
    fn of_sue(cluster: &Cluster, node: usize) -> Self {
        let address = cluster.http(node).to_string();
        let (client, mut news) = Client::start(Options::new(&[&address], "sue", "sue"));
        let changes = Arc::<AtomicUsize>::default();
        let seen = Arc::clone(&changes);
        tokio::spawn(async move {
            while let Some(news) = news.next().await {
                if let News::Events(_) = news {
                    seen.fetch_add(1, Ordering::Relaxed);
                }
            }
        });
        Self { changes, _client: client }
    }

    fn has_followed(&self) {
        wait_until("the supervisor has seen the changes", HALF_A_MINUTE, || {
            self.changes.load(Ordering::Relaxed) > 40
        });
    }
}

fn who_is_not_welcome_is_told_so(cluster: &Cluster) {
    for (node, from, number, status) in
        [(1, "6612", "spare", 486), (2, "5512", "branch", 433), (3, "100", "branch", 404)]
    {
        let mut line = Line::new(IP, cluster.sip(node));
        let offer = line.sdp("sendrecv");
        line.calls(from, number, &offer);
        line.is_told(status);
        line.acks_refusal();
    }
}

fn callers_find_who_fits(cluster: &Cluster, mut deaf: Line) {
    // Where they come in, who they are, what they dial, who serves them from which queue, and how
    // many seconds they wait at least and at most. A phone rings for 15 s by default, and 107 finds the
    // queue full, so must not sit out its 4 s.
    let callers = [
        (1, "101", "branch", "sam", "spare", 0..9),
        (2, "102", "relaxes", "rob", "relaxes", 2..9),
        (3, "103", "skilled", "una", "skilled", 0..9),
        (1, "7104", "skilled", "ulf", "skilled", 0..9),
        (1, "105", "deaf", "dirk", "deaf", 3..9),
        (2, "106", "short", "sam", "spare", 4..12),
        (3, "107", "short", "sam", "spare", 0..4),
        (2, "108", "sales", "sid", "support", 0..9),
    ];
    let mut lines: Vec<Line> = callers
        .iter()
        .map(|(node, from, number, ..)| calls(cluster, *node, from, number))
        .collect();
    // Who does not want to wait for sales has support.
    lines[7].presses('6');
    deaf.is_invited();
    deaf.answers(180, "", "");
    deaf.is_cancelled();
    deaf.is_acked();
    lines.iter_mut().for_each(Line::is_hung_up);
    // Nobody tries that phone again while there is another.
    calls(cluster, 2, "109", "deaf").is_hung_up();
    assert!(deaf.unasked().is_empty());
    for (_, from, _, agent, queue, seconds) in callers {
        let cdr = record(cluster, 3, from);
        assert_eq!((&cdr["agent"], &cdr["queue"]), (&json!(agent), &json!(queue)), "{cdr}");
        let waited = cdr["wait_ms"].as_u64().unwrap();
        assert!((seconds.start * 1_000..seconds.end * 1_000).contains(&waited), "{cdr}");
    }
    assert_eq!(record(cluster, 1, "109")["agent"], "dirk");
}

async fn who_waits_longer_or_matters_more_is_next(cluster: &Cluster) {
    let max = Desk::at(cluster, 2, "max");
    let mut first = calls(cluster, 1, "201", "low");
    // Longer than the two seconds that gold is worth.
    std::thread::sleep(Duration::from_millis(2_500));
    let mut gold = calls(cluster, 2, "3202", "low");
    let mut high = calls(cluster, 3, "203", "high");
    max.is_ready().await;
    for line in [&mut high, &mut first, &mut gold] {
        line.is_hung_up();
    }
    let [high, first, gold] =
        ["203", "201", "3202"].map(|from| record(cluster, 1, from)["ended"].as_u64().unwrap());
    assert!(high < first && first < gold, "{high} {first} {gold}");
}

fn calls_leave_by_the_trunk_that_has_room(cluster: &Cluster) {
    let trunk = |address: &str, node| Line::at(address.parse().unwrap(), cluster.sip(node));
    let dials = |node, from| {
        let mut line = Line::new(IP, cluster.sip(node));
        let offer = line.sdp("sendrecv");
        line.calls(from, "mobile", &offer);
        line
    };
    let answers = |trunk: &mut Line, caller: &mut Line| {
        assert!(trunk.is_invited().target().starts_with("sip:4711@"));
        let answer = trunk.sdp("sendrecv");
        trunk.answers(200, "", &answer);
        trunk.is_acked();
        caller.is_told(200);
        caller.acks("");
    };
    // The first trunk takes no calls for the moment.
    let (mut main, mut spare) = (trunk(MAIN, 1), trunk(SPARE, 1));
    let mut caller = dials(1, "301");
    main.is_invited();
    main.answers(503, "", "");
    main.is_acked();
    answers(&mut spare, &mut caller);
    caller.hangs_up();
    spare.is_hung_up();
    // It carries one call, which another node has.
    let (mut main, mut spare) = (main.with_node(cluster.sip(2)), spare.with_node(cluster.sip(3)));
    let mut caller = dials(2, "302");
    answers(&mut main, &mut caller);
    let mut other = dials(3, "303");
    answers(&mut spare, &mut other);
    assert!(main.unasked().is_empty());
    for (caller, trunk) in [(&mut caller, &mut main), (&mut other, &mut spare)] {
        caller.hangs_up();
        trunk.is_hung_up();
    }
    assert_eq!(record(cluster, 1, "303")["trunk"], "spare");
}

async fn an_agent_at_anybodys_phone_is_rated(cluster: &Cluster) {
    let _seat = Softphone::of_agent("seat-1", "127.0.48.61", cluster.sip(3), HANS);
    let mut customer = Softphone::of_caller("4711", "127.0.48.62", cluster.sip(1), CUSTOMER);
    wait_until("the phone is registered", HALF_A_MINUTE, || {
        cluster.metric(2, "tandem_sip_registrations") == Some(1.0)
    });
    let mut hans = Desk::at(cluster, 2, "hans");
    hans.does(Do::UsePhone { phone: Some("seat-1".into()) }).await;
    hans.is_ready().await;
    customer.types(&format!("/dial sip:seats@{}\n", cluster.sip(1)));
    let call = hans.talks().await;
    customer.hears(HANS, true);
    hans.does(Do::HangUp { call }).await;
    customer.hears(HANS, false);
    // Two questions; a key more is thanked for.
    let token = cluster.log_in(3, "sue").unwrap();
    let mut scored = Value::Null;
    wait_until("the customer says how it was", HALF_A_MINUTE, || {
        customer.types("8");
        std::thread::sleep(Duration::from_millis(500));
        let path = "/api/v1/cdrs?where=%7B%22score_at_most%22:9%7D";
        let (_, body) = get(cluster.http(3), path, Some(&token)).unwrap();
        let page: Value = serde_json::from_str(&body).unwrap();
        scored = page["items"][0].clone();
        scored.is_object()
    });
    assert_eq!(
        (&scored["agent"], &scored["scores"]),
        (&json!("hans"), &json!({ "friendliness": 8, "solved": 8 }))
    );
}
