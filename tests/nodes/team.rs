//! A morning in a team, on three nodes: what queues do with callers whom nobody can take at once, and
//! what agents do beyond one conversation. The node of the call dies in a conference of four.
//!
//! Phones are baresip, desks the Rust client; one phone only rings. The other half of the story is in
//! `floor`.

#![expect(clippy::wildcard_enum_match_arm, reason = "a desk waits for one event among all")]
#![expect(clippy::too_many_lines, reason = "a story is told in one go")]

use std::time::Duration;

use tandem_client::protocol::{Do, EventView, State};

use crate::support::cluster::{Cluster, PHONE, others};
use crate::support::desk::Desk;
use crate::support::line::Line;
use crate::support::softphone::Softphone;
use crate::support::{get, wait_until};

const HALF_A_MINUTE: Duration = Duration::from_secs(30);

/// What the phones play, hertz. None is a multiple of another.
const CUSTOMER: f64 = 1_000.0;
const GOLD: f64 = 1_150.0;
const BEN: f64 = 1_450.0;
const EVE: f64 = 600.0;
const FAY: f64 = 1_900.0;

/// The queue `care` turns callers away while nobody is signed in, and wants to know what calls came
/// to. Dan's phone, which is the one of the shipped ana, is never answered.
const CARE: &str = "
[[calendar]]
name = \"always\"
zone = \"UTC\"
hours = { mon-sun = [\"00:00-24:00\"] }
[[number]]
number = \"care\"
queue = \"care\"
[[class]]
name = \"gold\"
callers = [\"7777\"]
priority = 10
[[queue]]
id = \"care\"
strategy = \"linear\"
ring_seconds = 3
wrap_up_seconds = 1
wrap_up_extension_seconds = 600
disposition_required = true
join_needs = \"signed_in\"
overflow_empty = \"echo\"
wait_seconds_max = 20
overflow_wait = \"echo\"
[queue.dispositions]
solved = \"Solved\"
[[queue.member]]
agent = \"eve\"
rank = 2
[[agent]]
id = \"dan\"
password = \"dan\"
device = \"sip:dan@PHONE\"
queues = [\"care\"]
[[agent]]
id = \"eve\"
password = \"eve\"
phone_password = \"eve\"
answers_on = \"auto\"
queues = [\"care\"]
[[agent]]
id = \"fay\"
password = \"fay\"
phone_password = \"fay\"
answers_on = \"phone\"
";

fn cluster() -> Cluster {
    Cluster::start_with("127.0.47.1", 15, |_, text| {
        text.replace("answers_on = \"desk\"", "answers_on = \"phone\"")
            + &CARE.replace("PHONE", PHONE)
    })
}

/// Waits until an agent is in this state, and passes over others.
async fn is(desk: &mut Desk, who: &str, wanted: State) {
    let what = format!("{who} {wanted:?}");
    desk.sees(&what, |event| match event {
        EventView::AgentState { agent, state, .. } if agent == who && *state == wanted => Some(()),
        _ => None,
    })
    .await;
}

fn dials_care(phone: &mut Softphone, cluster: &Cluster, node: usize) {
    phone.types(&format!("/dial sip:care@{}\n", cluster.sip(node)));
}

fn wait(cluster: &Cluster, node: usize, callers: f64) {
    wait_until("callers wait", HALF_A_MINUTE, || {
        cluster.metric(node, "tandem_queue_waiting{queue=\"care\"}") == Some(callers)
    });
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_team_serves_whom_it_can_and_loses_nobody() {
    let mut cluster = cluster();
    let leader = cluster.leader();
    let [carrier, other] = others(leader);
    let phone = |name, last, node, hertz| {
        Softphone::of_agent(name, &format!("127.0.47.{last}"), cluster.sip(node), hertz)
    };
    let bens_phone = phone("ben", 51, other, BEN);
    let mut eves_phone = phone("eve", 52, leader, EVE);
    let fays_phone = phone("fay", 53, other, FAY);
    let mut dans_phone = Line::at(PHONE.parse().unwrap(), cluster.sip(carrier));
    let caller = |number, last, node, hertz| {
        Softphone::of_caller(number, &format!("127.0.47.{last}"), cluster.sip(node), hertz)
    };
    let mut customer = caller("4711", 54, carrier, CUSTOMER);
    let mut gold = caller("7777", 55, other, GOLD);
    wait_until("the phones are registered", HALF_A_MINUTE, || {
        cluster.metric(leader, "tandem_sip_registrations") == Some(3.0)
    });

    // Nobody is there to wait for: the caller hears the echo, where the queue sends them.
    dials_care(&mut customer, &cluster, carrier);
    customer.hears(CUSTOMER, true);
    customer.types("/hangup\n");

    // Dan does not answer, and is not asked again; Eve's phone picks up by itself.
    let mut dan = Desk::at(&cluster, other, "dan");
    let mut eve = Desk::at(&cluster, leader, "eve");
    dan.is_ready().await;
    eve.is_ready().await;
    dials_care(&mut customer, &cluster, carrier);
    dans_phone.is_invited();
    is(&mut dan, "dan", State::NotReady).await;
    let call = eve.talks().await;
    let call = || call.clone();
    customer.hears(EVE, true);

    // She asks Fay, and does not need her; then asks both and has them stay.
    let (ben, fay) = (Desk::at(&cluster, other, "ben"), Desk::at(&cluster, leader, "fay"));
    ben.is_ready().await;
    fay.is_ready().await;
    for (to, stays) in [("fay", false), ("fay", true), ("ben", true)] {
        eve.does(Do::Consult { call: call(), to: to.into() }).await;
        eve.sees("the answer", |event| {
            matches!(event, EventView::ConsultationAnswered { .. }).then_some(())
        })
        .await;
        let next =
            if stays { Do::Conference { call: call() } } else { Do::Reconnect { call: call() } };
        eve.does(next).await;
    }
    for hertz in [EVE, FAY, BEN] {
        customer.hears(hertz, true);
    }

    let bens_leg = eve
        .sees("that Ben has joined", |event| match event {
            EventView::Conferenced { others, .. } => {
                others.iter().find(|one| one.agent.as_deref() == Some("ben")).map(|one| one.leg)
            }
            _ => None,
        })
        .await;

    // The node of the four dies.
    cluster.nodes[carrier - 1].kill();
    for hertz in [EVE, FAY, BEN] {
        customer.hears(hertz, true);
    }
    for phone in [&eves_phone, &fays_phone, &bens_phone] {
        phone.hears(CUSTOMER, true);
    }
    eve.does(Do::DropParty { call: call(), leg: bens_leg }).await;
    customer.hears(BEN, false);
    customer.types("/hangup\n");
    eve.does(Do::HangUp { call: call() }).await;

    // Who joined has served the caller, too, and says what it came to.
    fay.does(Do::Dispose { call: call(), disposition: "solved".into(), note: None }).await;

    // Eve owes a disposition, and takes her time. Meanwhile two callers wait; the better customer
    // came last and is served first.
    eve.does(Do::ExtendWrapUp { seconds: 300 }).await;
    dials_care(&mut customer, &cluster, other);
    wait(&cluster, leader, 1.0);
    dials_care(&mut gold, &cluster, other);
    wait(&cluster, leader, 2.0);
    eve.does(Do::Dispose { call: call(), disposition: "solved".into(), note: None }).await;
    eve.does(Do::EndWrapUp).await;
    let next = eve.talks().await;
    gold.hears(EVE, true);
    gold.types("/hangup\n");
    eve.does(Do::Dispose { call: next, disposition: "solved".into(), note: None }).await;
    let first = eve.talks().await;
    customer.hears(EVE, true);
    eve.does(Do::HangUp { call: first.clone() }).await;
    eve.does(Do::Dispose { call: first, disposition: "solved".into(), note: None }).await;
    is(&mut eve, "eve", State::Ready).await;

    // Her phone's keypad dials outside, with the password that it registered with.
    let mut outside = Line::at("127.0.0.1:5090".parse().unwrap(), cluster.sip(leader));
    eves_phone.types(&format!("/dial sip:9123@{}\n", cluster.sip(leader)));
    assert!(outside.is_invited().target().contains("123@"));
    is(&mut eve, "eve", State::Talking).await;
    let answer = outside.sdp("sendrecv");
    outside.answers(200, "", &answer);
    outside.is_acked();
    eves_phone.types("/hangup\n");
    is(&mut eve, "eve", State::Ready).await;

    // She calls a colleague; who comes meanwhile waits, gives up, and is to be called back.
    eve.does(Do::Dial { to: "fay".into() }).await;
    eves_phone.hears(FAY, true);
    dials_care(&mut customer, &cluster, other);
    wait(&cluster, leader, 1.0);
    customer.types("/hangup\n");
    let token = cluster.log_in(leader, "sue").unwrap();
    wait_until("the caller is to be called back", HALF_A_MINUTE, || {
        let (_, body) = get(cluster.http(leader), "/api/v1/callbacks", Some(&token)).unwrap();
        body.contains("\"4711\"")
    });
    for (path, has) in [
        ("/api/v1/cdrs/export", "4711"),
        ("/api/v1/reports/queues", "first_contact_percent"),
        ("/api/v1/reports/staffing", "\"care\""),
        ("/api/v1/reports/adherence?calendar=always", "\"eve\""),
    ] {
        let (status, body) = get(cluster.http(other), path, Some(&token)).unwrap();
        assert!(status == 200 && body.contains(has), "{path}: {status} {body}");
    }
}
