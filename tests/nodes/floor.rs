//! A day on the floor of three nodes, with softphones and desks: everything that agents and a
//! supervisor do with a call, in one story, and the node that carries it dies in the middle.
//!
//! The phones are baresip, the desks the Rust client; each is at another node. What exactly is heard
//! and refused in each case is in the tests of the single commands.

#![expect(clippy::wildcard_enum_match_arm, reason = "a desk waits for one event among all")]
#![expect(clippy::too_many_lines, reason = "a story is told in one go")]

use std::time::Duration;

use tandem_client::protocol::{Do, EventView, ResultView, SupervisionMode};

use crate::support::cluster::{Cluster, PHONE, others};
use crate::support::desk::Desk;
use crate::support::softphone::Softphone;
use crate::support::{get, wait_until};

const HALF_A_MINUTE: Duration = Duration::from_secs(30);

/// What the phones play, hertz. None is a multiple of another.
const CUSTOMER: f64 = 1_000.0;
const ANA: f64 = 600.0;
const BEN: f64 = 1_450.0;
const CAROL: f64 = 1_900.0;
const SUE: f64 = 2_350.0;

/// The shipped agents with phones that register, and carol, whose desk rings.
fn cluster() -> Cluster {
    Cluster::start_with("127.0.45.1", 15, |_, text| {
        text.replace(&format!("device = \"sip:ana@{PHONE}\""), "phone_password = \"ana\"")
            .replace("answers_on = \"desk\"", "answers_on = \"phone\"")
            .replace("password = \"sue\"\n", "password = \"sue\"\nphone_password = \"sue\"\n")
            + "\n[[agent]]\nid = \"carol\"\nname = \"Carol\"\npassword = \"carol\"\n\
               phone_password = \"carol\"\nqueues = [\"support\"]\nanswers_on = \"desk\"\n"
    })
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_call_goes_through_every_hand_on_three_nodes_and_one_of_them_dies() {
    let mut cluster = cluster();
    let [carrier, other] = others(cluster.leader());
    let leader = cluster.leader();
    let phone = |name, last, node, hertz| {
        Softphone::of_agent(name, &format!("127.0.45.{last}"), cluster.sip(node), hertz)
    };
    let mut anas_phone = phone("ana", 51, leader, ANA);
    let _bens_phone = phone("ben", 52, other, BEN);
    let _carols_phone = phone("carol", 53, leader, CAROL);
    let _sues_phone = phone("sue", 54, other, SUE);
    let mut customer = Softphone::of_caller("4711", "127.0.45.55", cluster.sip(carrier), CUSTOMER);
    wait_until("the phones are registered", HALF_A_MINUTE, || {
        cluster.metric(leader, "tandem_sip_registrations") == Some(4.0)
    });
    let mut ana = Desk::at(&cluster, other, "ana");
    let mut ben = Desk::at(&cluster, carrier, "ben");
    let mut carol = Desk::at(&cluster, leader, "carol");
    let mut sue = Desk::at(&cluster, leader, "sue");

    // Ana serves the caller.
    ana.is_ready().await;
    customer.types(&format!("/dial sip:sales@{}\n", cluster.sip(carrier)));
    let call = ana.talks().await;
    let call = || call.clone();
    customer.hears(ANA, true);
    ana.does(Do::Mute { call: call() }).await;
    customer.hears(ANA, false);
    ana.does(Do::Unmute { call: call() }).await;
    ana.does(Do::Hold { call: call() }).await;
    customer.hears(ANA, false);
    ana.does(Do::Retrieve { call: call() }).await;
    customer.hears(ANA, true);
    ana.does(Do::PauseRecording { call: call() }).await;
    ana.does(Do::SendKeys { call: call(), keys: "12#".into() }).await;
    ana.does(Do::ResumeRecording { call: call() }).await;

    // She asks Ben aside, goes to and fro, and all three talk.
    ana.does(Do::Consult { call: call(), to: "ben".into() }).await;
    ana.sees("Ben's answer", |event| {
        matches!(event, EventView::ConsultationAnswered { .. }).then_some(())
    })
    .await;
    anas_phone.hears(BEN, true);
    ana.does(Do::Alternate { call: call() }).await;
    anas_phone.hears(CUSTOMER, true);
    ana.does(Do::Conference { call: call() }).await;
    customer.hears(ANA, true);
    customer.hears(BEN, true);

    // The node of the call dies: they go on talking.
    cluster.nodes[carrier - 1].kill();
    customer.hears(ANA, true);
    customer.hears(BEN, true);
    anas_phone.hears(CUSTOMER, true);
    ana.does(Do::HangUp { call: call() }).await;
    customer.hears(ANA, false);
    customer.hears(BEN, true);

    // Sue listens to Ben, is heard by all, and takes his place.
    for (mode, is_heard) in [
        (SupervisionMode::Listen, false),
        (SupervisionMode::Whisper, false),
        (SupervisionMode::Barge, true),
    ] {
        sue.does(Do::Supervise { agent: "ben".into(), mode }).await;
        sue.sees("herself in the call", |event| {
            matches!(event, EventView::Supervising { .. }).then_some(())
        })
        .await;
        customer.hears(SUE, is_heard);
    }
    sue.does(Do::TakeOver { agent: "ben".into() }).await;
    customer.hears(BEN, false);
    customer.hears(SUE, true);

    // She parks the caller, ana picks them up, and sends them on with her phone's own buttons.
    let ResultView::Parked { slot } = sue.does(Do::Park { call: call() }).await else {
        panic!("no slot")
    };
    ana.does(Do::PickUp { slot }).await;
    ana.talks().await;
    customer.hears(ANA, true);
    carol.is_ready().await;
    anas_phone.types(&format!("/transfer sip:support@{}\n", cluster.sip(leader)));

    // Carol's desk rings; she sends the call on to Ben.
    assert_eq!(carol.is_offered().await, call());
    carol.does(Do::Deflect { call: call(), to: "ben".into() }).await;
    customer.hears(BEN, true);
    ben.does(Do::Dispose { call: call(), disposition: "solved".into(), note: None }).await;
    customer.types("/hangup\n");
    ben.sees("the end", |event| matches!(event, EventView::Cleared { .. }).then_some(())).await;

    // Nobody serves the next caller, until Sue moves them to Carol's queue.
    for agent in ["ana", "ben"] {
        sue.does(Do::NotReady { agent: Some(agent.into()), reason: "meeting".into() }).await;
    }
    customer.types(&format!("/dial sip:sales@{}\n", cluster.sip(leader)));
    let next = sue
        .sees("a caller who waits", |event| match event {
            EventView::CallQueued { call: queued, .. } if *queued != call() => Some(queued.clone()),
            _ => None,
        })
        .await;
    sue.does(Do::Prioritise { call: next.clone(), priority: None }).await;
    sue.does(Do::MoveToQueue { call: next.clone(), queue: "support".into() }).await;
    assert_eq!(carol.is_offered().await, next);
    carol.does(Do::Accept { call: next.clone() }).await;
    assert_eq!(carol.talks().await, next);
    customer.hears(CAROL, true);
    carol.does(Do::HangUp { call: next }).await;
    sue.does(Do::SignOut { agent: Some("ben".into()) }).await;
    ben.is_sent_home().await;

    for node in [leader, other] {
        cluster.records_are(node, 2);
        let token = cluster.log_in(node, "sue").unwrap();
        let path = "/api/v1/cdrs?limit=10";
        let (status, body) = get(cluster.http(node), path, Some(&token)).unwrap();
        assert_eq!(status, 200, "{body}");
        for who in ["ana", "ben", "carol", "sue"] {
            assert!(body.contains(&format!("\"{who}\"")), "{who} talked: {body}");
        }
    }
}
