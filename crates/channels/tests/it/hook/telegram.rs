//! `config/examples/telegram.mjs` as it is shipped, between the real adapter and a mock of the Bot API.

use std::sync::Arc;

use serde_json::json;
use tandem_channel_api::{Adapter, Outgoing, Push, Sent};
use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::{TcpListener, TcpStream};

use super::{SECRET, mock, open};
use crate::peers::{Kept, Program, file, outgoing};

#[tokio::test]
async fn what_customers_write_arrives_once_through_failures_and_a_restart() {
    let (mock, inbox) = (mock().await, Kept::new());
    let hook = node(open(&mock.url, SECRET), inbox.clone()).await;
    *inbox.failures.lock().unwrap() = vec![true, false, true];
    let busy = json!({ "status": 502, "says": "Bad Gateway" });
    mock.does("lie", json!({ "path": "getUpdates", "how": [busy, "hang up"] })).await;
    let written = json!([
        { "text": "Привет 你好" },
        { "text": "in a group", "chat": { "id": -5, "type": "group" } },
        { "caption": "see", "photo": [{ "file_id": "small" }, { "file_id": "large" }] },
        { "document": { "file_id": "huge", "file_name": "a.zip" } },
        { "location": { "latitude": 1.5, "longitude": 2.5 } },
        { "dice": {} },
    ]);
    mock.does("write", written).await;
    let mut first = bridge(&mock, &hook).await;
    inbox.has(2).await;
    first.stop().await;
    let _second = bridge(&mock, &hook).await;
    mock.does("write", json!([{ "text": "last" }])).await;
    inbox.has(6).await;

    let huge =
        "[file not received, please ask for it again: Telegram says: Bad Request: file is too big]";
    let unknown = "[a message that cannot be shown here]";
    assert_eq!(inbox.texts(), ["Привет 你好", "see", huge, "[location] 1.5, 2.5", unknown, "last"]);
    let photo = &inbox.messages()[1];
    assert_eq!((&*photo.from, &*photo.name), ("5000000001", "Ана 李"));
    assert_eq!(photo.files, [file("large.jpg", b"bytes of large.jpg")]);
}

#[tokio::test]
async fn answers_reach_telegram_once_and_their_fate_is_true() {
    let mock = mock().await;
    let bridge = bridge(&mock, &node(open(&mock.url, SECRET), Kept::new()).await).await;
    let adapter = open(&bridge.url, SECRET);
    let start = "x".repeat(4095);
    let files = vec![file("图.PNG", b"png"), file("a.pdf", b"pdf")];
    let long = Outgoing { files, ..outgoing("1", "5", &format!("{start}😀 end")) };
    for _ in 0..2 {
        assert_eq!(adapter.send(long.clone()).await, Sent::Accepted(vec!["1".into()]));
    }
    let blocked = "Telegram says: Forbidden: bot was blocked by the user";
    assert_eq!(adapter.send(outgoing("2", "13", "hi")).await, Sent::Refused(blocked.into()));

    let slow = json!({ "status": 429, "says": { "ok": false, "error_code": 429, "description": "Too Many Requests" } });
    mock.does("lie", json!({ "path": "sendMessage", "how": [slow, "hang up"] })).await;
    for fate in ["Later", "Unknown", "Unknown"] {
        let sent = format!("{:?}", adapter.send(outgoing("3", "5", "once")).await);
        assert!(sent.starts_with(fate) && !sent.contains("bot-token"), "{sent}");
    }
    let stranger =
        open(&bridge.url, "another secret, as long").send(outgoing("4", "5", "no")).await;
    assert_eq!(stranger, Sent::Later("the bridge has another secret".into()));
    let expected = json!([
        ["5", "text", start],
        ["5", "text", "😀 end"],
        ["5", "photo", "图.PNG png"],
        ["5", "document", "a.pdf pdf"],
        ["5", "text", "once"],
    ]);
    assert_eq!(mock.does("seen", json!({})).await, expected);
}

#[tokio::test]
async fn a_check_tests_the_secret_and_the_bots_token_and_sends_nothing() {
    let mock = mock().await;
    let bridge = bridge(&mock, &node(open(&mock.url, SECRET), Kept::new()).await).await;
    let check = async |secret| open(&bridge.url, secret).check().await.map_err(|it| it.to_string());
    assert_eq!(check(SECRET).await, Ok(Some("the bridge accepts a signed request".into())));
    assert_eq!(check("another secret, as long").await, Err("the bridge has another secret".into()));
    let revoked = json!({ "status": 401, "says": { "ok": false, "error_code": 401, "description": "Unauthorized" } });
    mock.does("lie", json!({ "path": "getMe", "how": [revoked] })).await;
    assert_eq!(check(SECRET).await, Err("Telegram says: Unauthorized".into()));
    assert_eq!(mock.does("seen", json!({})).await, json!([]));
}

async fn bridge(mock: &Program, hook: &str) -> Program {
    let environment = [
        ("TELEGRAM_TOKEN", "123:bot-token"),
        ("TELEGRAM_API", &mock.url),
        ("TANDEM_SECRET", SECRET),
        ("TANDEM_HOOK", hook),
        ("LISTEN_HOST", "127.0.0.1"),
        ("LISTEN_PORT", "0"),
    ];
    Program::start("../../config/examples/telegram.mjs", &environment).await
}

/// Hands requests to the adapter as a node does, and gives its address.
async fn node(adapter: Arc<dyn Adapter>, inbox: Arc<Kept>) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}/api/v1/channels/telegram/hook", listener.local_addr().unwrap());
    tokio::spawn(async move {
        while let Ok((stream, _)) = listener.accept().await {
            tokio::spawn(answer(BufReader::new(stream), adapter.clone(), inbox.clone()));
        }
    });
    url
}

async fn answer(
    mut stream: BufReader<TcpStream>,
    adapter: Arc<dyn Adapter>,
    inbox: Arc<Kept>,
) -> Option<()> {
    let mut push = Push { is_post: true, ..Push::default() };
    let mut line = String::new();
    while stream.read_line(&mut line).await.ok()? > 2 {
        if let Some((name, value)) = line.split_once(": ") {
            push.headers.insert(name.to_lowercase(), value.trim().into());
        }
        line.clear();
    }
    push.body = vec![0; push.headers.get("content-length")?.parse().ok()?];
    stream.read_exact(&mut push.body).await.ok()?;
    let answer = adapter.pushed(push, inbox).await;
    let head = format!(
        "HTTP/1.1 {} -\r\nConnection: close\r\nContent-Length: {}",
        answer.status,
        answer.body.len()
    );
    stream.write_all(format!("{head}\r\n\r\n{}", answer.body).as_bytes()).await.ok()
}
