//! The views of calls that a desk draws: they follow the call, are the same after a reload, and keep to what a person may see.

use serde_json::{Value, json};
use tandem_center::{AgentId, CallId, Command, LegNumber, Registration, Seen};

use crate::script::{Desk, Script};

async fn desk(script: &Script, user: &str) -> Desk {
    let (mut desk, welcome) = script.viewer(user, json!({ "sign_in": true })).await;
    assert_eq!(welcome["views"], true);
    assert_eq!(desk.receives("snapshot").await["calls"], json!([]));
    desk
}

async fn orders(desk: &mut Desk, command: &str, call: CallId) {
    desk.does(json!({ "do": command, "call": call.to_string() })).await;
}

/// Ana talks with Alice on legs 1 and 0.
async fn conversation(script: &Script, number: &str) -> (Desk, CallId) {
    let mut ana = desk(script, "ana").await;
    ana.does(json!({ "do": "ready" })).await;
    let call = script.alice_calls(number);
    let offered = ana.sees(call, "/own/part", json!("offered")).await;
    assert_eq!(
        (&offered["phase"], &offered["own"]["offer"]["at_phone"]),
        (&json!("offered"), &json!(false))
    );
    orders(&mut ana, "accept", call).await;
    script.phone_answers(call, 1);
    script.gives(Seen::LegAnswered { leg: LegNumber::FIRST, wires: Vec::new() }.of(call));
    ana.sees(call, "/own/others/0/hears_you", json!(true)).await;
    (ana, call)
}

/// Ben answers on leg 2.
async fn consults_ben(script: &Script, ana: &mut Desk, call: CallId) -> Desk {
    let mut ben = desk(script, "ben").await;
    ana.does(json!({ "do": "consult", "call": call.to_string(), "to": "ben" })).await;
    let offered = ben.sees(call, "/own/part", json!("offered")).await;
    assert_eq!(offered["own"]["consultation"]["by"], "ana");
    script.phone_answers(call, 2);
    ana.sees(call, "/own/consultation/answered", json!(true)).await;
    ben
}

fn can(view: &Value, action: &str) -> bool {
    view["own"]["actions"].as_array().unwrap().contains(&json!(action))
}

#[tokio::test]
async fn after_a_swap_the_customer_is_connected_and_the_colleague_waits() {
    let script = Script::new();
    let (mut ana, call) = conversation(&script, "sales").await;
    let mut ben = consults_ben(&script, &mut ana, call).await;
    ana.sees(call, "/own/customer", json!("on-hold")).await;
    orders(&mut ana, "alternate", call).await;
    let view = ana.sees(call, "/own/customer", json!("connected")).await;
    let others = json!([
        { "leg": 0, "name": "+4930123", "is_consulted": false, "is_heard": true, "hears_you": true },
        { "leg": 2, "name": "ben", "is_consulted": true, "is_heard": false, "hears_you": false },
    ]);
    assert_eq!(view["own"]["others"], others);
    ben.sees(call, "/own/consultation/aside", json!(false)).await;
}

#[tokio::test]
async fn after_hold_consult_and_back_the_button_matches_what_the_customer_hears() {
    let script = Script::new();
    let (mut ana, call) = conversation(&script, "sales").await;
    orders(&mut ana, "hold", call).await;
    assert!(can(&ana.sees(call, "/own/customer", json!("on-hold")).await, "retrieve"));
    let mut ben = consults_ben(&script, &mut ana, call).await;
    orders(&mut ana, "reconnect", call).await;
    let view = ana.sees(call, "/own/consultation", Value::Null).await;
    assert_eq!(view["own"]["customer"], "connected");
    assert!(can(&view, "hold") && !can(&view, "retrieve"), "{view}");
    ben.sees(call, "", Value::Null).await;
}

#[tokio::test]
async fn a_paused_recording_is_shown_as_paused_after_a_transfer() {
    let more = "[[number]]\nnumber = 'cards'\nqueue = 'cards'\n[[queue]]\nid = 'cards'\nrecord = true\n\
                [[agent]]\nid = 'cyd'\npassword = 'cyd'\nqueues = ['cards']\nanswers_on = 'phone'\n";
    let script = Script::with_more(more, |_| ());
    let (mut cyd, mut ben) = (desk(&script, "cyd").await, desk(&script, "ben").await);
    cyd.does(json!({ "do": "ready" })).await;
    let call = script.alice_calls("cards");
    script.phone_answers(call, 1);
    cyd.sees(call, "/recording", json!("on")).await;
    orders(&mut cyd, "pause-recording", call).await;
    cyd.does(json!({ "do": "transfer", "call": call.to_string(), "to": "ben" })).await;
    script.phone_answers(call, 2);
    let view = ben.sees(call, "/own/part", json!("party")).await;
    assert_eq!(view["recording"], "paused");
    assert!(can(&view, "resume-recording") && !can(&view, "pause-recording"), "{view}");
    cyd.sees(call, "", Value::Null).await;
}

#[tokio::test]
async fn both_colleagues_are_told_when_the_customer_leaves_a_consultation() {
    let script = Script::new();
    let (mut ana, call) = conversation(&script, "sales").await;
    let ben = consults_ben(&script, &mut ana, call).await;
    script.leg_hangs_up(call, 0);
    for mut desk in [ana, ben] {
        let view = desk.sees(call, "/own/customer", json!("left")).await;
        assert!(!can(&view, "complete-transfer") && !can(&view, "alternate"), "{view}");
    }
}

#[tokio::test]
async fn the_consulted_colleague_has_the_same_view_after_a_reload_and_at_another_node() {
    let script = Script::new();
    let (mut ana, call) = conversation(&script, "sales").await;
    let mut ben = consults_ben(&script, &mut ana, call).await;
    let view = ben.sees(call, "/own/part", json!("consulted")).await;
    assert_eq!(view["own"]["actions"], json!(["hang-up", "hold", "mute", "send-keys"]));

    let (mut reloaded, _) = script.viewer("ben", json!({ "sign_in": false })).await;
    let snapshot = reloaded.receives("snapshot").await;
    assert_eq!(snapshot["views"], json!([view]));
    let other = script.another_server();
    let resumes = json!({ "sign_in": false, "resume_from": snapshot["index"] });
    let (mut moved, _) = other.viewer("ben", resumes).await;
    moved.sees(call, "", view).await;
}

#[tokio::test]
async fn an_agent_is_sent_nothing_about_a_listening_supervisor_or_the_calls_of_others() {
    let script = Script::new();
    let (mut ana, call) = conversation(&script, "sales").await;
    let (before, received) = (ana.views.clone(), ana.views_received);
    let mut sue = desk(&script, "sue").await;
    sue.does(json!({ "do": "supervise", "agent": "ana", "mode": "listen" })).await;
    script.phone_answers(call, 2);
    let view = sue.sees(call, "/own/actions", json!(["hang-up", "take-over"])).await;
    assert_eq!(view["own"]["supervision"], json!({ "of": "ana", "mode": "listen" }));
    let waiting = script.alice_calls("sales");
    sue.sees(waiting, "/phase", json!("queued")).await;
    script.leg_hangs_up(waiting, 0);
    sue.sees(waiting, "", Value::Null).await;
    assert_eq!(ana.views, before);

    orders(&mut ana, "mute", call).await;
    let view = ana.sees(call, "/own/muted", json!(true)).await;
    assert_eq!(ana.views_received, received + 1);
    assert!(!view.to_string().contains("sue"), "{view}");
}

#[tokio::test]
async fn a_supervisor_of_one_queue_gets_no_view_of_another_queues_call() {
    let more = "[[number]]\nnumber = 'cards'\nqueue = 'cards'\n[[queue]]\nid = 'cards'\n\
                [[agent]]\nid = 'lea'\npassword = 'lea'\nrole = 'supervisor'\nsupervises = ['cards']\n";
    let script = Script::with_more(more, |_| ());
    script.alice_calls("sales");
    let mut lea = desk(&script, "lea").await;
    script.alice_calls("sales");
    let own = script.alice_calls("cards");
    lea.sees(own, "/queue", json!("cards")).await;
    assert_eq!(lea.views.len(), 1);
}

#[tokio::test]
async fn a_transfer_to_an_absent_or_busy_colleague_says_so_and_their_voicemail_takes_it() {
    let script = Script::new();
    let (mut ana, call) = conversation(&script, "sales").await;
    let to = |command: &str, to: &str| json!({ "do": command, "call": call.to_string(), "to": to });
    assert_eq!(ana.is_refused(to("transfer", "ben")).await["reason"]["code"], "colleague-away");
    let mut ben = desk(&script, "ben").await;
    ben.does(json!({ "do": "dial", "to": "tel:0171555123" })).await;
    assert_eq!(ana.is_refused(to("consult", "ben")).await["reason"]["code"], "colleague-busy");
    ana.does(to("transfer", "mailbox:ben")).await;
    ana.sees(call, "", Value::Null).await;
}

#[tokio::test]
async fn a_person_forwards_their_calls_and_only_a_supervisor_ends_that_for_them() {
    let script = Script::new();
    let (mut ana, mut ben) = (desk(&script, "ana").await, script.desk("ben").await);
    let mut released = script.desk("root").await;
    ana.does(json!({ "do": "forward", "to": "ben" })).await;
    assert_eq!(ana.happens_at_last("forwarding-changed").await["to"], "ben");
    released.is_silent().await;

    let (mut sue, _) = script.viewer("sue", json!({})).await;
    assert_eq!(sue.receives("snapshot").await["agents"][0]["forwards_to"], "ben");
    let ends = json!({ "do": "forward", "agent": "ana" });
    assert_eq!(ben.is_refused(ends.clone()).await["code"], "wrong-role");
    sue.does(ends).await;
    assert_eq!(ana.happens_at_last("forwarding-changed").await.get("to"), None);
}

#[tokio::test]
async fn a_call_without_a_headset_or_with_a_failing_phone_says_why() {
    let script = Script::new();
    let mut ana = desk(&script, "ana").await;
    let dial = json!({ "do": "dial", "to": "tel:0171555123" });
    let call = CallId::parse(ana.does(dial.clone()).await["call"].as_str().unwrap()).unwrap();
    ana.sees(call, "/own/part", json!("waiting")).await;
    script.backend.advance(60_000);
    // The desk takes this, before `delivered`, for a failure of the own phone.
    let cleared = ana.happens_at_last("cleared").await;
    assert_eq!((&cleared["by"], &cleared["cause"]), (&json!("system"), &json!("no-answer")));

    let Registration { contacts, until } = Registration::nowhere();
    script.gives(Command::Registered { agent: AgentId::parse("ana").unwrap(), contacts, until });
    assert_eq!(ana.is_refused(dial).await["reason"]["code"], "dial-phone-not-connected");
}
