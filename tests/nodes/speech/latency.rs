//! How long callers wait for the bot, measured at their RTP. `make bench` runs this, and prints the figures.

use std::thread::sleep;
use std::time::{Duration, Instant};

use super::{Caller, is_listening, node_with, with_models};
use crate::support::line::voice::LOUD;
use crate::support::{get, wait_until};

/// The prompt is a constant tone, so each packet shows whether it is loud, lowered or stopped.
fn flow(step: &str) -> String {
    format!(
        "start = 'pick_up'\nannounce = false\nsteps.pick_up = {{ do = 'answer', next = 'ask' }}\n\
         steps.end = {{ do = 'hang_up' }}\nsteps.ask = {{ prompts = {{ file = 'tone.wav' }}, on_failure = 'end', {step} }}"
    )
}

#[test]
#[ignore = "a measurement"]
fn the_wait_for_an_answer_and_for_the_prompt_to_get_quieter() {
    let prompts = crate::support::fresh_directory("prompts");
    let mut sox = std::process::Command::new("sox");
    sox.args(["-n", "-r8000", "-b16"])
        .arg(prompts.join("tone.wav"))
        .args(["synth", "30", "sine", "400", "vol", "0.4"]);
    assert!(sox.status().unwrap().success());
    let menu = flow(
        "do = 'menu', choices = { 1 = 'ask' }, phrases = { 1 = ['weather', 'shares', 'news', 'main menu', 'another city'] }",
    );
    let sentence = flow(
        "do = 'collect', speech = 'sentence', read_back = false, variable = 'said', digits_max = 1, next = 'ask'",
    );
    let more = format!("{}[prompts]\ndirectory = {prompts:?}\n", with_models());
    let (node, admin) =
        node_with("127.0.33.10", &[("menu", &menu), ("sentence", &sentence)], &more);
    is_listening(&node, 1);
    let choices = ["weather", "shares", "news", "main-menu", "another-city"];
    for (number, words, calls, turns) in [
        ("menu", &choices[..], 1, 20),
        ("sentence", &["when-do-you-open"], 1, 10),
        ("menu", &choices, 12, 5),
    ] {
        let call = |at: u32| {
            // One answer in eight seconds is a brisk dialogue.
            let pause = Duration::from_secs(if calls == 1 { 1 } else { 6 });
            sleep(pause * at * 4 / 3 / calls);
            let mut caller = Caller::dials(number, "127.0.33.10:5060".parse().unwrap(), &admin);
            let times: Vec<_> = (0..turns)
                .map(|turn| answers(&caller, words[(turn + at as usize) % words.len()], pause))
                .collect();
            caller.line.hangs_up();
            times
        };
        let times: Vec<_> = std::thread::scope(|threads| {
            let calls: Vec<_> = (0..calls).map(|at| threads.spawn(move || call(at))).collect();
            calls.into_iter().flat_map(|call| call.join().unwrap()).collect()
        });
        let [lowered, answered] = [0, 1].map(|which| {
            let mut ms: Vec<_> = times.iter().map(|times| times[which].as_millis()).collect();
            ms.sort_unstable();
            format!(
                "median {} ms, p95 {} ms",
                ms[ms.len() / 2],
                ms[(ms.len() * 95).div_ceil(100) - 1]
            )
        });
        eprintln!(
            "{number}, {calls} calls, {} turns: quieter after {lowered}; answer after {answered}",
            times.len()
        );
    }
    let metrics = get(node.http, "/metrics", None).unwrap().1;
    let turns: Vec<_> =
        metrics.lines().filter(|line| line.starts_with("tandem_speech_turns_total")).collect();
    eprintln!("{turns:#?}");
    assert!(!turns.is_empty());
}

/// From the first word until the tone is quieter, and from the last sound until it is loud again.
fn answers(caller: &Caller<'_>, words: &str, pause: Duration) -> [Duration; 2] {
    caller.voice.hears_speech_after(Instant::now());
    sleep(pause);
    let began = Instant::now();
    caller.voice.says(words);
    let first = |since: Instant, is_loud: bool| {
        let mut found = None;
        wait_until("the tone changes", Duration::from_secs(20), || {
            found = caller
                .voice
                .audio()
                .heard
                .iter()
                .find(|(at, peak)| *at > since && (*peak > 8 * LOUD) == is_loud)
                .copied();
            found.is_some()
        });
        found.unwrap().0
    };
    let (lowered, ended) = (first(began, false), caller.voice.audio().last_sound.unwrap());
    [lowered - began, first(ended.max(lowered), true) - ended]
}
