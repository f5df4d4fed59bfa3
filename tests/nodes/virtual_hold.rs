//! A caller who waits hears where they stand, presses a key, hangs up, and is called back through a
//! trunk when it is their turn; also when the node that has the call dies meanwhile.

use std::net::SocketAddr;
use std::path::Path;
use std::time::Instant;

use serde_json::Value;
use tandem_center::flow::Action;

use crate::support;
use crate::support::cluster::{Cluster, PHONE, others};
use crate::support::inside::Inside;
use crate::support::line::{Line, PATIENCE};
use crate::support::side::{Side, both_hear, picks_up};
use crate::support::{fresh_directory, get, wait_until};

/// G.711 µ-law: what each of them says.
const CALLER: u8 = 0x11;
const ANA: u8 = 0x22;

/// The place, then music, in both of which one lets the caller go.
const HOLD: &str = r#"
start = "place"
[steps.place]
do = "play"
prompts = "You are number {queue_position}."
next = "music"
[steps.music]
do = "music"
seconds = 60
next = "keys"
[steps.keys]
do = "menu"
choices = { 1 = "call_back" }
retries = 0
on_failure = "place"
[steps.call_back]
do = "call_back"
number = "9{caller_number}"
on_failure = "place"
"#;

/// Where ana's phone and the trunk are in the cluster's tests.
const ANAS_PHONE: &str = "127.0.7.85:5085";
const TRUNK: &str = "127.0.7.90:5090";

/// A call to this number, which is answered.
fn calls(line: &mut Line, from: &str, number: &str) -> SocketAddr {
    let offer = line.sdp("sendrecv");
    line.calls(from, number, &offer);
    let answered = line.is_told(200);
    line.acks("");
    answered.audio()
}

/// Something else than silence comes.
fn hears_something(line: &Line) {
    let deadline = Instant::now() + PATIENCE;
    // µ-law: both zeros, and one step beside them.
    let is_loud = |samples: Vec<u8>| samples.iter().any(|sample| (sample & 0x7f) < 0x70);
    while !std::iter::from_fn(|| line.hears()).take(5).any(is_loud) {
        assert!(Instant::now() < deadline, "nothing is heard");
    }
}

#[test]
fn who_presses_one_hangs_up_and_is_called_back_when_an_agent_is_free() {
    let ip = "127.0.7.61";
    let entries = format!(
        "[[number]]\nnumber = \"sales\"\nqueue = \"sales\"\n\
         [[queue]]\nid = \"sales\"\nwrap_up_seconds = 0\nrecord = true\nwaiting_flow = \"hold\"\n\
         [[agent]]\nid = \"ana\"\nalways_ready = true\nqueues = [\"sales\"]\n\
         device = \"sip:ana@{ip}:5070\"\n\
         [[trunk]]\nname = \"main\"\naddress = \"sip:{ip}:5091\"\nprefix = \"9\"\n\
         strip_prefix = true\nshows = \"555\"\n"
    );
    let node = Inside::start(ip, &entries, &[("hold", HOLD)]);
    let (mut bob, mut alice) = (node.phone(), node.phone());
    let (mut ana, mut trunk) = (node.phone_at(5070), node.phone_at(5091));
    calls(&mut bob, "200", "sales");
    picks_up(&mut ana);

    calls(&mut alice, "4711", "sales");
    hears_something(&alice);
    let call = node.looks_at(|center| center.calls().last().unwrap().id);
    let act = node.looks_at(|center| center.call(call).unwrap().act().cloned());
    assert!(matches!(act.unwrap().action, Action::Play { .. }));
    // During the announcement: it counts for the menu behind it.
    alice.presses('1');
    alice.is_hung_up();
    wait_until("nobody is on the line", PATIENCE, || {
        node.looks_at(|center| center.call(call).unwrap().legs.is_empty())
    });
    assert!(ana.unasked().is_empty());

    bob.hangs_up();
    ana.is_hung_up();
    let (ana_audio, _) = picks_up(&mut ana);
    let invite = trunk.is_invited();
    assert_eq!(invite.target(), format!("sip:4711@{ip}:5091"));
    assert!(invite.header("From").contains("555"), "{invite:?}");
    trunk.answers(180, "", "");
    hears_something(&ana);
    let answer = trunk.sdp("sendrecv");
    trunk.answers(200, "", &answer);
    trunk.is_acked();
    let mut ana = Side { line: ana, audio: ana_audio, voice: ANA };
    let mut alice = Side { line: trunk, audio: invite.audio(), voice: CALLER };
    both_hear(&mut alice, &mut ana);
    let recorded = node.looks_at(|center| center.call(call).unwrap().wants().record.is_some());
    assert!(recorded, "as the queue says");
    alice.line.hangs_up();
    ana.line.is_hung_up();
    support::side::is_over(&node, call);
}

/// Three nodes whose `sales` has a flow for those who wait; ana is there without a desk.
fn cluster(prefix: &str) -> Cluster {
    let flows = fresh_directory("flows");
    let shipped = Path::new(env!("CARGO_MANIFEST_DIR")).join("config/flows");
    for flow in ["demo", "hold_on", "survey", "voicemail"].map(|name| format!("{name}.toml")) {
        std::fs::copy(shipped.join(&flow), flows.join(&flow)).unwrap();
    }
    std::fs::write(flows.join("hold.toml"), HOLD).unwrap();
    Cluster::start_with(prefix, 15, |_, text| {
        text.replace(&format!("{shipped:?}"), &format!("{flows:?}"))
            .replace("waiting_flow = \"hold_on\"", "waiting_flow = \"hold\"")
            .replace("device = ", "always_ready = true\ndevice = ")
            .replace(PHONE, ANAS_PHONE)
            .replace("127.0.0.1:5090", TRUNK)
    })
}

/// Bob talks with ana at one node, and alice has been let go by another, which is the carrier.
fn alice_waits_at_home(cluster: &Cluster) -> (Line, Line, usize) {
    let leader = cluster.leader();
    let [carrier, other] = others(leader);
    let mut bob = Line::new("127.0.7.86", cluster.sip(other));
    let mut ana = Line::at(ANAS_PHONE.parse().unwrap(), cluster.sip(other));
    calls(&mut bob, "200", "sales");
    picks_up(&mut ana);
    let mut alice = Line::new("127.0.7.87", cluster.sip(carrier));
    calls(&mut alice, "4711", "sales");
    hears_something(&alice);
    alice.presses('1');
    alice.is_hung_up();
    wait_until("alice waits to be called back", PATIENCE, || {
        to_call_back(cluster, leader).len() == 1
    });
    (bob, ana, carrier)
}

/// The calls that a supervisor sees whose callers are to be called back.
fn to_call_back(cluster: &Cluster, node: usize) -> Vec<Value> {
    let Some(token) = cluster.log_in(node, "sue") else { return Vec::new() };
    let path = "/api/v1/calls?to_call_back=true";
    let answer = get(cluster.http(node), path, Some(&token)).map(|(_, body)| body);
    let page: Value = serde_json::from_str(&answer.unwrap_or_default()).unwrap_or_default();
    page["items"].as_array().cloned().unwrap_or_default()
}

/// The customer behind the trunk answers, and talks with ana until she hears the end.
fn talks_and_ends(mut trunk: Line, audio: SocketAddr, mut ana: Side) {
    let answer = trunk.sdp("sendrecv");
    trunk.answers(200, "", &answer);
    trunk.is_acked();
    let mut customer = Side { line: trunk, audio, voice: CALLER };
    both_hear(&mut customer, &mut ana);
    customer.line.hangs_up();
    ana.line.is_hung_up();
}

#[test]
fn a_call_back_is_made_by_another_node_when_its_own_dies() {
    let mut cluster = cluster("127.0.7.1");
    let (mut bob, mut ana, carrier) = alice_waits_at_home(&cluster);
    let [one, two] = others(carrier);
    cluster.nodes[carrier - 1].kill();
    wait_until("another node has the call", PATIENCE, || {
        let calls = to_call_back(&cluster, one);
        calls.iter().any(|call| call["owner"] != carrier && call["call_back"]["number"] == "94711")
    });
    let mut trunk = Line::at(TRUNK.parse().unwrap(), cluster.sip(carrier));
    bob.hangs_up();
    ana.is_hung_up();
    // Her phone speaks with whoever has the address that the call lives on.
    let mut ana = ana.with_node(cluster.sip(carrier));
    let (ana_audio, _) = picks_up(&mut ana);
    let invite = trunk.is_invited();
    assert!(invite.target().starts_with("sip:4711@"), "{invite:?}");
    talks_and_ends(trunk, invite.audio(), Side { line: ana, audio: ana_audio, voice: ANA });
    for node in [one, two] {
        cluster.records_are(node, 2);
    }
}

#[test]
fn a_customer_whose_phone_rings_is_reached_though_the_node_dies() {
    let mut cluster = cluster("127.0.7.2");
    let (mut bob, mut ana, carrier) = alice_waits_at_home(&cluster);
    let mut trunk = Line::at(TRUNK.parse().unwrap(), cluster.sip(carrier));
    bob.hangs_up();
    ana.is_hung_up();
    let mut ana = ana.with_node(cluster.sip(carrier));
    let (ana_audio, _) = picks_up(&mut ana);
    let invite = trunk.is_invited();
    trunk.answers(180, "", "");
    // She hears it ring, so the invitation is committed and known to all.
    hears_something(&ana);
    cluster.nodes[carrier - 1].kill();
    let [one, two] = others(carrier);
    let has_moved =
        || [one, two].iter().any(|node| cluster.metric(*node, "tandem_calls_owned") == Some(1.0));
    wait_until("another node has the call", PATIENCE, has_moved);
    talks_and_ends(trunk, invite.audio(), Side { line: ana, audio: ana_audio, voice: ANA });
    for node in [one, two] {
        cluster.records_are(node, 2);
    }
}
