//! How long callers wait for the bot and agents for a transcript, measured at the RTP. `make bench` prints the figures.

use std::thread::sleep;
use std::time::{Duration, Instant};

use tandem_client::protocol::Do;
use tandem_client::{Client, Options};

use super::{Caller, add_article, is_listening, node_with, with_models};
use crate::support::line::Line;
use crate::support::line::voice::{LOUD, Voice};
use crate::support::person::A_MINUTE;
use crate::support::{fresh_directory, wait_until};

const SECOND: Duration = Duration::from_secs(1);

/// The prompt is a constant tone, so each packet shows whether it is loud, lowered or stopped.
fn flow(step: &str) -> String {
    format!(
        "start = 'pick_up'\nsteps.pick_up = {{ do = 'answer', next = 'ask' }}\n\
         steps.ask = {{ prompts = {{ file = 'tone.wav' }}, {step} }}"
    )
}

#[test]
#[ignore = "a measurement"]
fn the_wait_for_an_answer_and_for_the_prompt_to_get_quieter() {
    let prompts = fresh_directory("prompts");
    let mut sox = std::process::Command::new("sox");
    sox.args(["-n", "-r8000", "-b16"]).arg(prompts.join("tone.wav"));
    assert!(sox.args(["synth", "30", "sine", "400", "vol", "0.4"]).status().unwrap().success());
    let listening =
        |step| format!("announce = false\n{}", flow(&format!("on_failure = 'ask', {step}")));
    let menu = "do = 'menu', choices = { 1 = 'ask' }, phrases = { 1 = ['weather', 'shares', 'news', 'main menu', 'another city'] }";
    let sentence = "do = 'collect', speech = 'sentence', read_back = false, variable = 'said', digits_max = 1, next = 'ask'";
    let flows = [listening(menu), listening(sentence), flow("do = 'play', next = 'ask'")];
    let more = format!("{}[prompts]\ndirectory = {prompts:?}\n", with_models());
    let flows = [("menu", &*flows[0]), ("sentence", &flows[1]), ("tone", &flows[2])];
    let (node, admin) = node_with("127.0.33.10", &flows, &more);
    is_listening(&node, 1);
    let dials = |number| Caller::dials(number, "127.0.33.10:5060".parse().unwrap(), &admin);
    let choices = ["weather", "shares", "news", "main-menu", "another-city"];
    // A pause of six seconds makes a brisk dialogue. The last row saturates recognition.
    for (number, words, calls, turns, pause) in [
        ("menu", &choices[..], 1, 20, SECOND),
        ("sentence", &["when-do-you-open"], 1, 10, SECOND),
        ("menu", &choices, 12, 5, SECOND * 6),
        ("menu", &choices, 24, 3, SECOND / 2),
    ] {
        let mut bystander = dials("tone");
        let times: Vec<[Duration; 2]> = at_once(0..calls, |at| {
            sleep(pause * at * 4 / 3 / calls);
            let mut caller = dials(number);
            let word = |turn: usize| words[(turn + at as usize) % words.len()];
            let times = (0..turns).map(|turn| answers(&caller.voice, word(turn), pause)).collect();
            caller.line.hangs_up();
            times
        });
        let gap = bystander.voice.audio().heard.windows(2).map(|two| two[1].0 - two[0].0).max();
        bystander.line.hangs_up();
        let [lowered, answered] = [0, 1].map(|which| summary(times.iter().map(|of| of[which])));
        eprintln!("{number}, {calls} calls: quieter after {lowered}; answer after {answered}");
        eprintln!("  longest time between two packets of another call: {:.0?}", gap.unwrap());
    }
}

#[test]
#[ignore = "a measurement"]
fn the_wait_for_a_live_line_and_its_suggestion() {
    let sip = "127.0.33.13:5060".parse().unwrap();
    let phones: Vec<Line> = (0..5).map(|_| Line::new("127.0.0.1", sip)).collect();
    let mut more = with_models();
    for (at, phone) in phones.iter().enumerate() {
        more += &format!(
            "[[queue]]\nid = 'q{at}'\nrecord = true\n[[number]]\nnumber = 'q{at}'\nqueue = 'q{at}'\n\
             [[agent]]\nid = 'q{at}'\npassword = 'q{at}'\nqueues = ['q{at}']\ndevice = 'sip:q@{}'\n",
            phone.address()
        );
    }
    let (node, admin) = node_with("127.0.33.13", &[], &more);
    add_article(&admin);
    is_listening(&node, 1);
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let times = at_once(phones.into_iter().zip(0..), |(mut phone, at)| {
        let name = format!("q{at}");
        let mut options = Options::new(&["127.0.33.13:8080"], &name, &name);
        options.sign_in = Some(true);
        let (desk, _news) = runtime.block_on(async { Client::start(options) });
        runtime.block_on(desk.command(Do::Ready { agent: None })).unwrap();
        sleep(SECOND * at * 3 / 2);
        let (caller, agent) = std::thread::scope(|threads| {
            let caller = threads.spawn(|| Caller::dials(&name, sip, &admin));
            let (invite, answer) = (phone.is_invited(), phone.sdp_of("0"));
            phone.answers(200, "", &answer);
            phone.is_acked();
            (caller.join().unwrap(), phone.voice(invite.audio()))
        });
        let path = format!("recordings/{}/transcript", caller.call()["id"].as_str().unwrap());
        let turn = |turn: usize| {
            // Each side says a short sentence about every eight seconds.
            sleep(SECOND * 2);
            agent.says("another-city");
            sleep(SECOND * 2);
            caller.voice.says("when-do-you-open");
            wait_until("the line is there", A_MINUTE, || {
                sleep(SECOND / 20);
                admin.gets(&path).to_string().matches("\"speaker\":\"customer\"").count() > turn
            });
            let found = admin.gets("knowledge/candidates?q=When+do+you+open&language=en");
            assert_eq!(found[0]["title"], "Opening hours");
            caller.voice.audio().last_sound.unwrap().elapsed()
        };
        (0..8).map(turn).collect()
    });
    eprintln!("5 calls: a live line and its suggestion after {}", summary(times.into_iter()));
}

/// Gives each call a thread, and joins their results.
fn at_once<C: Send, T: Send>(
    calls: impl Iterator<Item = C>,
    run: impl Fn(C) -> Vec<T> + Sync,
) -> Vec<T> {
    std::thread::scope(|threads| {
        let calls: Vec<_> = calls.map(|call| threads.spawn(|| run(call))).collect();
        calls.into_iter().flat_map(|call| call.join().unwrap()).collect()
    })
}

fn summary(times: impl Iterator<Item = Duration>) -> String {
    let mut ms: Vec<_> = times.map(|time| time.as_millis()).collect();
    ms.sort_unstable();
    let (median, p95) = (ms[ms.len() / 2], ms[(ms.len() * 95).div_ceil(100) - 1]);
    format!("{median} ms (p95 {p95} ms, {} turns)", ms.len())
}

/// From the first sound until the tone is quieter, and from the last sound until it is loud again.
fn answers(voice: &Voice, words: &str, pause: Duration) -> [Duration; 2] {
    voice.hears_speech_after(Instant::now());
    sleep(pause);
    voice.says(words);
    let first = |since: Instant, is_loud: bool| {
        let mut found = None;
        wait_until("the tone changes", A_MINUTE, || {
            sleep(SECOND / 10);
            let is_it = |(at, peak): &&(Instant, u16)| *at > since && (*peak > 8 * LOUD) == is_loud;
            found = voice.audio().heard.iter().find(is_it).copied();
            found.is_some()
        });
        found.unwrap().0
    };
    let began = voice.audio().first_sound.unwrap();
    let ended = voice.audio().last_sound.unwrap();
    let lowered = first(began, false);
    [lowered - began, first(ended.max(lowered), true) - ended]
}
