//! The webhook pair against `mock.mjs`, and the shipped bridge to Telegram through it. Needs Node.js.

#![cfg(test)]

mod telegram;

use std::sync::Arc;

use serde_json::{Value, json};
use tandem_channel_api::{
    Adapter, Answer, Budget, Delivery, Heard, Incoming, Outgoing, Push, Secrets, Sent,
};
use tandem_channel_settings::hook::Hook;

use crate::open::Open as _;
use crate::peers::{Kept, Program, file, outgoing};

const SECRET: &str = "0123456789abcdef";

#[test]
fn settings_say_what_is_wrong_and_show_no_secret() {
    let hook: Hook =
        toml::from_str("url = 'http://127.0.0.1/key'\nrecognises_repetitions = true").unwrap();
    let shown = format!(
        "{:?}",
        hook.open(&Secrets { secret: SECRET.into(), ..Secrets::default() }).unwrap()
    );
    assert!(!shown.contains(SECRET) && !shown.contains("key"), "{shown}");
    let problems = Hook::default().problems(&Secrets::default());
    assert!(
        matches!(&problems[..], [url, secret] if url.contains("`url`") && secret.contains("`secret`"))
    );
    assert!(hook.open(&Secrets::default()).is_err());
}

#[tokio::test]
async fn messages_and_receipts_are_taken_once() {
    let (mock, inbox) = (mock().await, Kept::new());
    let full = json!({
        "what": "message", "id": 41, "from": "u7", "name": "李", "subject": null, "text": "你好",
        "files": [{ "name": "a.txt", "content": "aG\nk=" }, { "name": "b", "content": "-_8" }],
        "is_automatic": true, "is_aside": true, "budget": { "messages": 3, "until": 9 },
    });
    *inbox.failures.lock().unwrap() = vec![true];
    assert_eq!(posts(&mock, &inbox, &full.to_string(), "").await.status, 503);
    for (body, delivery) in [
        (format!("\u{feff}{full:#}"), "d1"),
        (full.to_string(), "d2"),
        (r#"{"what": "message", "from": 7, "text": "hi"}"#.into(), "d3"),
        (r#"{"what": "receipt", "id": "7-1", "status": "failed", "detail": "blocked"}"#.into(), ""),
    ] {
        assert_eq!(posts(&mock, &inbox, &body, delivery).await, Answer::plain(200, "taken"));
    }
    let first = Incoming {
        id: Some("41".into()),
        from: "u7".into(),
        name: "李".into(),
        text: "你好".into(),
        files: vec![file("a.txt", b"hi"), file("b", &[0xFB, 0xFF])],
        is_automatic: true,
        is_aside: true,
        budget: Some(Budget { messages: 3, until: 9 }),
        ..Incoming::default()
    };
    let second = Incoming {
        id: Some("d3".into()),
        from: "7".into(),
        text: "hi".into(),
        ..Incoming::default()
    };
    let receipt =
        Heard::Receipt { id: "7-1".into(), delivery: Delivery::Failed, detail: "blocked".into() };
    assert_eq!(
        *inbox.heard.lock().unwrap(),
        [Heard::Message(first.into()), Heard::Message(second.into()), receipt]
    );
}

#[tokio::test]
async fn what_is_wrong_is_refused_with_its_cause() {
    let (mock, inbox) = (mock().await, Kept::new());
    let with = |key: &str, value: Value| {
        let mut body = json!({ "what": "message", "id": "1", "from": "u", "text": "hi" });
        body[key] = value;
        body.to_string()
    };
    for (body, status, cause) in [
        ("text=hi".into(), 400, "line 1"),
        ("[".repeat(100_000), 400, "no message"),
        (with("txt", json!("hi")), 400, "`txt`"),
        (with("to", json!("u")), 400, "`to`"),
        (with("what", json!("typing")), 400, "`typing`"),
        (with("what", json!("receipt")), 400, "`status`"),
        (with("id", Value::Null), 400, "`id`"),
        (with("from", json!(" ")), 400, "`from`"),
        (with("from", json!(1e21)), 400, "`from`"),
        (with("text", json!("")), 400, "`text` or `files`"),
        (with("text", json!("x".repeat(65_537))), 413, "`text`"),
        (with("files", json!([{ "name": "a", "content": "data:;base64,aGk=" }])), 400, "Base64"),
        (with("files", json!(vec![json!({ "name": "a", "content": "" }); 33])), 413, "32 files"),
    ] {
        let answer = posts(&mock, &inbox, &body, "").await;
        assert!(answer.status == status && answer.body.contains(cause), "{cause}: {answer:?}");
    }
    let adapter = open(&mock.url, SECRET);
    let other = mock.does("sign", json!({ "body": "another body" })).await;
    for signature in ["", "sha256=", other.as_str().unwrap()] {
        let headers = [("tandem-signature".into(), signature.into())].into();
        let push = Push {
            is_post: true,
            headers,
            body: with("name", json!("n")).into(),
            ..Push::default()
        };
        assert_eq!(adapter.pushed(push, inbox.clone()).await.status, 401);
    }
    assert_eq!(adapter.pushed(Push::default(), inbox.clone()).await.status, 405);
    assert_eq!(*inbox.heard.lock().unwrap(), []);
}

#[tokio::test]
async fn our_messages_are_signed_and_their_fate_is_the_bridges_answer() {
    let mut mock = mock().await;
    let url = format!("{}/bridge", mock.url);
    let adapter = open(&url, SECRET);
    let template = Some(("done".into(), [("order".into(), "12".into())].into()));
    let message =
        Outgoing { files: vec![file("答.txt", b"hi")], template, ..outgoing("7-1", "u7", "好") };
    assert_eq!(adapter.send(message.clone()).await, Sent::Accepted(vec!["7-1".into()]));
    let body = json!({
        "what": "message", "id": "7-1", "conversation": 7, "to": "u7", "subject": "", "text": "好",
        "files": [{ "name": "答.txt", "content": "aGk=" }], "is_automatic": false,
        "template": { "name": "done", "values": { "order": "12" } },
    });
    assert_eq!(mock.does("seen", json!({})).await, json!([["7-1", body]]));
    for (lie, fate) in [
        (json!({ "status": 200, "says": { "ids": ["w1", 2] } }), r#"Accepted(["w1", "2"])"#),
        (json!({ "status": 204 }), r#"Accepted(["7-1"])"#),
        (json!({ "status": 422, "says": { "error": "已被\n拉黑" } }), r#"Refused("已被 拉黑")"#),
        (json!({ "status": 307 }), "Later"),
        (json!({ "status": 429 }), "Later"),
        (json!({ "status": 503 }), "Later"),
        (json!({ "status": 500 }), "Unknown"),
        (json!("hang up"), "Unknown"),
    ] {
        mock.does("lie", json!({ "path": "bridge", "how": [lie] })).await;
        let sent = format!("{:?}", adapter.send(message.clone()).await);
        assert!(sent.starts_with(fate) && !sent.contains("/bridge"), "{lie}: {sent}");
    }
    let sent = open(&url, "another secret, as long").send(message.clone()).await;
    assert_eq!(
        sent,
        Sent::Later(
            r#"the bridge answered 401 Unauthorized: {"ok":false,"error_code":401}"#.into()
        )
    );
    mock.stop().await;
    assert!(matches!(open(&url, SECRET).send(message).await, Sent::Later(_)));
}

#[tokio::test]
async fn only_a_bridge_that_knows_the_check_is_sent_one() {
    let mut mock = mock().await;
    let url = format!("{}/bridge", mock.url);
    let secrets = Secrets { secret: SECRET.into(), ..Secrets::default() };
    let plain = Hook { url: url.clone(), ..Hook::default() }.open(&secrets).unwrap();
    assert_eq!(plain.check().await.unwrap(), None);
    assert!(open(&url, SECRET).check().await.unwrap().is_some());
    assert_eq!(mock.does("seen", json!({})).await, json!([[null, { "what": "check" }]]));
    let refused = open(&url, "another secret, as long").check().await.unwrap_err();
    assert_eq!(
        refused.to_string(),
        r#"the bridge answered 401 Unauthorized: {"ok":false,"error_code":401}"#
    );
    mock.stop().await;
    assert!(plain.check().await.unwrap_err().to_string().starts_with("cannot connect to"));
}

async fn mock() -> Program {
    Program::start("tests/hook/mock.mjs", &[]).await
}

fn open(url: &str, secret: &str) -> Arc<dyn Adapter> {
    let secrets = Secrets { secret: secret.into(), ..Secrets::default() };
    Hook { url: url.into(), answers_checks: true, ..Hook::default() }.open(&secrets).unwrap()
}

async fn posts(mock: &Program, inbox: &Arc<Kept>, body: &str, delivery: &str) -> Answer {
    let signature = mock.does("sign", json!({ "body": body })).await;
    let headers =
        [("tandem-signature", signature.as_str().unwrap()), ("tandem-delivery", delivery)];
    let headers = headers.map(|(name, value)| (name.into(), value.into())).into();
    let push = Push { is_post: true, headers, body: body.into(), ..Push::default() };
    open(&mock.url, SECRET).pushed(push, inbox.clone()).await
}
