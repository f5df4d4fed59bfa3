//! Pipecat takes a call by Media Streams, and hands it back with its data.

use std::io::{BufRead as _, BufReader};
use std::process::{Command, Stdio};
use std::time::Instant;

use super::{Caller, node_with};

const FLOW: &str = r#"
    start = "pick_up"
    steps.pick_up = { do = "answer", next = "bot" }
    steps.person = { do = "enqueue", queue = "service" }
    steps.end = { do = "hang_up" }

    [steps.bot]
    do = "stream"
    url = "ws://127.0.33.11:8765/ws"
    parameters = { caller = "{caller_number}" }
    save = { caller = "/caller", key = "/key", heard_speech = "/heard_speech" }
    next = "person"
    on_error = "end"
"#;

#[test]
fn a_call_goes_to_on_error_when_its_bot_is_not_there() {
    let (node, admin) = node_with("127.0.33.12", &[("bot", &FLOW.replace("33.11", "33.12"))], "");
    Caller::dials("bot", "127.0.33.12:5060".parse().unwrap(), &admin).line.is_hung_up();
    assert!(node.log_text().contains("the outside bot failed"));
}

#[test]
#[ignore = "`make pipecat` installs it, and runs this"]
fn pipecat_hears_the_caller_speaks_and_hands_the_call_back() {
    let root = env!("CARGO_MANIFEST_DIR");
    let mut bot = Command::new(format!("{root}/target/pipecat/bin/python"));
    bot.args([&format!("{root}/tests/pipecat/bot.py"), "127.0.33.11", "8765"]);
    // It ends when its input is closed.
    let mut bot = bot.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
    BufReader::new(bot.stdout.as_mut().unwrap()).read_line(&mut String::new()).unwrap();
    let (_node, admin) = node_with("127.0.33.11", &[("bot", FLOW)], "");

    let mut caller = Caller::dials("bot", "127.0.33.11:5060".parse().unwrap(), &admin);
    let began = Instant::now();
    caller.voice.says("when-do-you-open");
    caller.voice.hears_speech_after(began);
    caller.line.presses('7');
    caller.waits_for_an_agent();
    assert_eq!(
        ["caller", "key", "heard_speech"].map(|name| caller.variable(name)),
        ["4711", "7", "true"]
    );
    drop(bot.stdin.take());
    bot.wait().unwrap();
}
