//! A message that a caller left: told to every desk, and for the agents of its queue only.

use serde_json::{Value, json};
use tandem_center::{AgentId, CallId, Command, QueueId, Record, Route, Seen};
use tandem_cluster::records::Records;
use tandem_records::{Row, Sink};
use tandem_store::Reader;
use tempfile::TempDir;

use crate::http::{is_described, refused};
use crate::script::Script;

const VOICEMAIL: &str = r#"
start = "pick_up"
[steps.pick_up]
do = "answer"
next = "message"
[steps.message]
do = "record"
queue = "sales"
next = "end"
on_failure = "end"
[steps.end]
do = "hang_up"
"#;

/// Messages for `sales`, which ana serves and ben does not.
fn with_voicemail() -> Script {
    let script = Script::new();
    let mut directory = script.backend.look(|center| (**center.directory()).clone());
    directory.flows.insert("voicemail".into(), VOICEMAIL.into());
    directory.numbers.insert("voicemail".into(), Route::Flow("voicemail".into()));
    directory.agents.get_mut(&AgentId::parse("ben").unwrap()).unwrap().queues.clear();
    script.gives(Command::Configure(Box::new(directory)));
    script
}

/// Alice speaks for some seconds and hangs up.
fn leaves_a_message(script: &Script) -> CallId {
    let call = script.alice_calls("voicemail");
    let seq = script.backend.look(|center| center.call(call).unwrap().act().unwrap().seq);
    script.gives(Seen::Spoken { seq }.of(call));
    script.backend.advance(7_000);
    script.leg_hangs_up(call, 0);
    call
}

/// The server reads the messages that wait from a file, as a node does.
fn kept(script: &Script) -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("records.sqlite");
    let sales = QueueId::parse("sales").unwrap();
    let rows = script.backend.look(|center| {
        let waiting = center.messages(&sales);
        waiting.map(|it| Row::encode(&Record::Message(Box::new(it.clone())))).collect()
    });
    let mut all =
        Records::open(&path, Box::new(Sink::new(tandem::features::FEATURES.catalog()))).unwrap();
    all.write(&[(1, rows)], 1).unwrap();
    script.backend.serve_records(Reader::new(&path));
    folder
}

#[tokio::test]
async fn agents_of_the_queue_list_hear_and_deal_with_a_message_and_all_desks_know() {
    let script = with_voicemail();
    let (mut ana, mut ben) = (script.desk("ana").await, script.desk("ben").await);
    let call = leaves_a_message(&script);
    let told = ana.happens("message-left", json!({ "queue": "sales", "waiting": 1 })).await;
    let id = told["message"].as_str().unwrap().to_owned();
    assert!(id.starts_with(&call.to_string()), "{id}");
    ben.happens("message-left", json!({ "message": id })).await;

    let _folder = kept(&script);
    let of = async |name| script.logged_in(name).await;
    let (anas, bens, sues) = (of("ana").await, of("ben").await, of("sue").await);
    for who in [&anas, &sues] {
        let list: Value = who.get("/api/v1/messages?waiting=true").await.unwrap();
        is_described("/api/v1/messages", "get", "200", &list);
        let [message] = &list["items"].as_array().unwrap()[..] else { panic!("{list}") };
        assert_eq!((&message["id"], &message["number"]), (&json!(id), &json!("+4930123")));
        assert_eq!(message["length_ms"], 6_600);
    }
    let queues: Value = anas.get("/api/v1/queues").await.unwrap();
    assert_eq!(queues["items"][0]["messages"], 1);
    let recording = format!("/api/v1/recordings/{id}/parts");
    assert_eq!(refused(anas.get(&recording).await)["code"], "not-found", "it was never recorded");

    let nothing: Value = bens.get("/api/v1/messages").await.unwrap();
    assert_eq!(nothing["items"], json!([]));
    for path in ["/api/v1/messages?queue=sales", &recording] {
        assert_eq!(refused(bens.get(path).await)["code"], "wrong-role", "{path}");
    }
    let another = "/api/v1/recordings/0000000000000001/parts";
    assert_eq!(refused(anas.get(another).await)["code"], "not-found", "no call");
    let handled = json!({ "do": "handle-message", "message": id });
    assert_eq!(ben.is_refused(handled.clone()).await["code"], "wrong-role");

    assert_eq!(ana.does(handled.clone()).await, json!({ "is": "done" }));
    let told = json!({ "message": id, "by": "ana", "waiting": 0 });
    ana.happens("message-handled", told.clone()).await;
    ben.happens("message-handled", told).await;
    assert_eq!(ana.is_refused(handled).await["code"], "not-found", "it does not wait any more");
}
