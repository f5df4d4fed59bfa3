//! A flow's prompt cannot be played.

use std::fs;
use std::process::Command;

use crate::support::inside::Inside;
use crate::support::person::A_MINUTE;
use crate::support::{fresh_directory, wait_until};

const FLOW: &str = r#"
start = "pick_up"
[steps]
pick_up = { do = "answer", next = "greet" }
greet = { do = "play", prompts = [{ file = "damaged.wav" }, { file = "tone.wav" }], next = "wait" }
wait = { do = "music", seconds = 600, next = "end" }
end = { do = "hang_up" }
"#;

#[test]
fn the_caller_hears_the_other_prompts_and_the_timeline_names_the_damaged_one() {
    let prompts = fresh_directory("prompts");
    fs::write(prompts.join("damaged.wav"), "no sound").unwrap();
    let mut tone = Command::new("sox");
    tone.args(["-n", "-r", "8000", "-b", "16"]).arg(prompts.join("tone.wav"));
    assert!(tone.args(["synth", "3", "sine", "700", "vol", "0.5"]).status().unwrap().success());
    let number = "[[number]]\nnumber = 'shop'\nflow = 'shop'\n";
    let node = Inside::start_with_prompts("127.0.0.1", "", number, &[("shop", FLOW)], &prompts);

    let mut caller = node.phone();
    let offer = caller.sdp("sendrecv");
    caller.calls("alice", "shop", &offer);
    caller.is_told(200);
    caller.acks("");
    caller.hears_tone(&[700], || ());
    wait_until("the timeline has the cause", A_MINUTE, || {
        let calls = node.looks_at(|center| format!("{:?}", Vec::from_iter(center.calls())));
        calls
            .split_once("a prompt was left out")
            .is_some_and(|(_, why)| why.contains("damaged.wav"))
    });
    caller.hangs_up();
}
