//! What a node has its natural voice render before anybody calls.

use std::io::{BufRead as _, BufReader, Write as _};
use std::net::TcpListener;
use std::sync::mpsc;

use serde_json::{Value, json};

use super::{add_article, node_with};
use crate::support::person::A_MINUTE;

#[test]
fn the_lines_of_a_bot_and_a_new_answer_are_rendered_without_a_call() {
    let engine = TcpListener::bind("127.0.0.1:0").unwrap();
    let more = format!(
        "[speech.synthesizer]\nurl = 'tcp://{}'\nvoices = {{ en = 'anna' }}\n",
        engine.local_addr().unwrap()
    );
    let (rendered, texts) = mpsc::channel();
    std::thread::spawn(move || {
        let format = json!({ "rate": 8000, "width": 2, "channels": 1 });
        let chunk = json!({ "type": "audio-chunk", "data": format, "payload_length": 320 });
        let audio = format!("{chunk}\n{}{}\n", "a".repeat(320), json!({ "type": "audio-stop" }));
        for mut stream in engine.incoming().flatten() {
            let Some(Ok(request)) = BufReader::new(&stream).lines().next() else { continue };
            let _test_is_over =
                rendered.send(request.parse::<Value>().unwrap()["data"]["text"].take());
            let _node_is_gone = stream.write_all(audio.as_bytes());
        }
    });
    let flow = r#"
        start = "pick_up"
        steps.pick_up = { do = "answer", next = "ask" }
        steps.ask = { do = "bot", text = "Ask me, {caller_number}.", next = "end", on_failure = "end" }
        steps.end = { do = "hang_up" }
    "#;
    let (_node, admin) = node_with("127.0.33.37", &[("bot", flow)], &more);
    let renders = |text: &str| while texts.recv_timeout(A_MINUTE).expect(text) != text {};
    renders("seven.");
    renders("Ask me,");
    add_article(&admin);
    renders("From nine to five.");
}
