//! What one client holds: memory by a frame without end, a place without a name, everybody's imports and a connection by
//! a body that stops.

use std::time::{Duration, Instant};

use serde_json::json;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tokio::time::timeout;

use crate::script::Script;

/// A connection on which HTTP is spoken by hand.
async fn connected(script: &Script, request: &str) -> TcpStream {
    let address = script.base().replace("http://", "");
    let mut stream = TcpStream::connect(&address).await.unwrap();
    let request = request.replace("HOST", &format!("Host: {address}"));
    stream.write_all(request.as_bytes()).await.unwrap();
    stream
}

/// Everything until the node ends the connection; none if it does not in this time.
async fn answer(stream: &mut TcpStream, within: Duration) -> Option<Vec<u8>> {
    let mut all = Vec::new();
    match timeout(within, stream.read_to_end(&mut all)).await {
        Ok(_may_be_reset) => Some(all),
        Err(_) => None,
    }
}

const UPGRADE: &str = "GET /cti HTTP/1.1\r\nHOST\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n\
                       Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n";

#[tokio::test]
async fn a_frame_that_says_that_it_is_large_ends_the_connection_before_it_comes() {
    let script = Script::with(|api| api.patience.hello = Duration::from_secs(600));
    let mut stream = connected(&script, UPGRADE).await;
    let mut frame = vec![0x81, 0xff];
    frame.extend((300_u64 << 20).to_be_bytes());
    frame.extend([7; 4]);
    frame.extend([b'x'; 10_000]);
    stream.write_all(&frame).await.unwrap();
    let answer = answer(&mut stream, Duration::from_secs(30)).await.expect("it ends");
    // 1009, too large (RFC 6455 §7.4.1).
    let close = answer.windows(2).any(|code| code == 1009_u16.to_be_bytes());
    assert!(close, "{:?}", String::from_utf8_lossy(&answer));
}

#[tokio::test]
async fn what_is_no_text_or_no_websocket_ends_with_the_code_that_says_so() {
    const MASK: [u8; 4] = [0; 4];
    let masked = |first: u8, payload: &[u8]| {
        [&[first, 0x80 | payload.len() as u8][..], &MASK, payload].concat()
    };
    let script = Script::new();
    // RFC 6455 §7.4.1: 1007 is a text that is not UTF-8, 1002 everything else that no frame may be.
    for (what, frames, code) in [
        ("no text", masked(0x81, b"\xff\xfe"), 1007_u16),
        ("no text in two frames", [masked(0x01, b"\xff"), masked(0x80, b"")].concat(), 1007),
        ("bits that nobody agreed on", masked(0xf1, b"{}"), 1002),
        ("a frame without a mask", vec![0x81, 2, b'{', b'}'], 1002),
        ("a kind that does not exist", masked(0x83, b"{}"), 1002),
        ("the rest of nothing", masked(0x80, b"{}"), 1002),
    ] {
        let mut stream = connected(&script, UPGRADE).await;
        stream.write_all(&frames).await.unwrap();
        let answer = answer(&mut stream, Duration::from_secs(30)).await.expect(what);
        let body = answer.windows(4).position(|end| end == b"\r\n\r\n").unwrap() + 4;
        // A close frame: its kind, its length, the code.
        assert_eq!(
            (answer[body], &answer[body + 2..][..2]),
            (0x88, &code.to_be_bytes()[..]),
            "{what}"
        );
    }
}

#[tokio::test]
async fn strangers_take_no_place_from_who_logs_in() {
    let script = Script::with(|api| api.sessions_max = 3);
    let mut strangers = Vec::new();
    for _ in 0..3 {
        strangers.push(script.connected().await);
    }
    let mut ana = script.desk("ana").await;
    strangers.remove(0).closes_because("silent").await;
    let mut ben = script.desk("ben").await;
    strangers.remove(0).closes_because("silent").await;
    ana.does(json!({ "do": "ready" })).await;
    ben.does(json!({ "do": "ready" })).await;
}

#[tokio::test]
async fn an_upload_that_stops_holds_up_no_other_and_ends() {
    let script = Script::new();
    let folder = tempfile::tempdir().unwrap();
    script.backend.keep_records(folder.path(), tandem::features::FEATURES.catalog()).unwrap();
    let token = script.logged_in("sue").await.token().unwrap().to_owned();
    let begin = |length: &str| {
        format!(
            "POST /api/v1/customers/import HTTP/1.1\r\nHOST\r\nAuthorization: Bearer {token}\r\n\
             {length}\r\n\r\n"
        )
    };
    let mut known = connected(&script, &(begin("Content-Length: 1000") + "name\n")).await;
    let chunked = begin("Transfer-Encoding: chunked") + "5\r\nname\n\r\n";
    let mut chunked = connected(&script, &chunked).await;
    tokio::time::sleep(Duration::from_millis(200)).await;

    let url = format!("{}/api/v1/customers/import", script.base());
    let other = reqwest::Client::new().post(url).bearer_auth(&token).body("name\nAlice\n");
    let other = timeout(Duration::from_secs(5), other.send()).await.expect("it is not held up");
    let other = other.unwrap();
    assert_eq!(other.status(), 200, "{}", other.text().await.unwrap());

    for stream in [&mut known, &mut chunked] {
        let answer = answer(stream, Duration::from_secs(30)).await.expect("the connection ends");
        let answer = String::from_utf8_lossy(&answer).into_owned();
        assert!(answer.starts_with("HTTP/1.1 408 "), "{answer}");
    }
}

#[tokio::test]
async fn a_connection_is_not_held_by_the_end_of_a_body_or_of_a_second_head() {
    let script = Script::new();
    // Refused without a look at the body, whose end never comes.
    let refused =
        "POST /api/v1/commands HTTP/1.1\r\nHOST\r\nTransfer-Encoding: chunked\r\n\r\n5\r\n";
    let second = "GET /healthz HTTP/1.1\r\nHOST\r\n\r\nGET /healthz HTTP/1.1\r\nHost: x";
    let mut streams = [connected(&script, refused).await, connected(&script, second).await];
    for stream in &mut streams {
        let answer = answer(stream, Duration::from_secs(25)).await;
        assert!(answer.is_some_and(|answer| answer.starts_with(b"HTTP/1.1 ")), "it ends");
    }
}

#[tokio::test]
async fn the_requests_of_one_person_wait_for_each_other_and_nobody_else_does() {
    let script = Script::new();
    let token = async |name: &str| script.logged_in(name).await.token().unwrap().to_owned();
    let (sue, ana) = (token("sue").await, token("ana").await);
    let begun = format!(
        "POST /api/v1/customers/import HTTP/1.1\r\nHOST\r\nAuthorization: Bearer {sue}\r\n\
         Content-Length: 1000\r\n\r\n"
    );
    let mut held = Vec::new();
    for _ in 0..16 {
        held.push(connected(&script, &begun).await);
    }
    let url = format!("{}/api/v1/status", script.base());
    let asks = |token: &str| reqwest::Client::new().get(&url).bearer_auth(token).send();
    // A request is served until the node has read all sixteen.
    let sent = Instant::now();
    while timeout(Duration::from_secs(2), asks(&sue)).await.is_ok() {
        assert!(sent.elapsed() < Duration::from_secs(5), "one more has to wait");
    }
    let other = timeout(Duration::from_secs(5), asks(&ana)).await.expect("others are served");
    assert_eq!(other.unwrap().status(), 200);
    drop(held);
    let own = timeout(Duration::from_secs(9), asks(&sue)).await.expect("they are over");
    assert_eq!(own.unwrap().status(), 200);
}
