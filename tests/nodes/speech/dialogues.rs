//! Whole dialogues, and what happens to them when a node or its speech process dies.

use std::time::{Duration, Instant};

use rustix::process::{Pid, Signal, kill_process};
use tandem_drill::solutions;

use super::{Caller, add_article, config_with, install, is_listening, node_with, with_models};
use crate::support::cluster::{Cluster, others};
use crate::support::person::{A_MINUTE, Person};
use crate::support::{Node, fresh_directory, wait_until};

/// What a driver says in English and in Chinese: the file, the phrase that it holds, and a part of what they are told then.
const DRIVER: [[(&str, &str, &str); 2]; 11] = [
    [("weather", "weather", "Beijing"), ("tianqi", "天气", "北京")],
    [("another-city", "another city", ""), ("qita-chengshi", "其他城市", "")],
    [("shanghai", "shanghai", "Shanghai"), ("shanghai-zh", "上海", "上海")],
    [("main-menu", "menu", ""), ("fanhui", "返回", "")],
    [("message", "message", "new maps"), ("liuyan", "留言", "新地图")],
    [("main-menu", "menu", ""), ("fanhui", "返回", "")],
    [("shares", "shares", "Motors"), ("gupiao", "股票", "现价")],
    [("main-menu", "menu", ""), ("fanhui", "返回", "")],
    // Recognition often spells 新闻 otherwise. The bot then suggests the task, and must still get to the news.
    [("news", "news", ""), ("xinwen", "听", "")],
    [("traffic", "traffic", ""), ("jiaotong", "交通", "")],
    [("no-thanks", "thank", "ring road"), ("rengong", "转人工", "")],
];

/// The node dies while both callers are being asked for a city.
const TURNS_BEFORE_THE_KILL: usize = 2;

/// A node learns from its first prompt that a line has no echo. Until then it mutes quiet sounds, such as the "sh" of Shanghai.
const FIRST_PROMPT: Duration = Duration::from_millis(1_200);

#[test]
fn drivers_get_everything_by_voice_in_both_languages_though_their_node_is_killed() {
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let answers = concat!(env!("CARGO_MANIFEST_DIR"), "/config/solutions/car/service.json");
    runtime.block_on(async { solutions::serve(answers.into(), solutions::SERVICE).unwrap() });
    let mut cluster = Cluster::start_with("127.0.33.", 15, |_, text| {
        text.replace("number = \"100", "number = \"200") + &with_models()
    });
    let leader = cluster.leader();
    let [carrier, _] = others(leader);
    let admin = Person::at(cluster.http(leader), "admin");
    install("car", admin.at);
    let driver = include_str!("../../../config/solutions/car/customer.json");
    assert_eq!(admin.tries("PUT", "customers/0000000000004711", driver).0, 200);
    cluster.nodes.iter().for_each(|node| is_listening(node, 1));

    let mut callers =
        ["1000", "1001"].map(|number| Caller::dials(number, cluster.sip(carrier), &admin));
    let talk = |callers: &mut [Caller<'_>; 2], turns: &[[(&str, &str, &str); 2]]| {
        std::thread::scope(|threads| {
            for (language, caller) in callers.iter_mut().enumerate() {
                threads.spawn(move || {
                    let mut listens = FIRST_PROMPT;
                    for (words, phrase, told) in turns.iter().map(|turn| turn[language]) {
                        caller.says_after(std::mem::take(&mut listens), words, phrase);
                        caller.has(["said", "said_zh"][language], told);
                        if words == "jiaotong" {
                            // The key skips the keyword.
                            caller.voice.hears_speech_after(Instant::now());
                            caller.line.presses('1');
                            caller.has("said_zh", "环路");
                        }
                        // The end does not wait for the other caller.
                        if phrase == "thank" {
                            wait_until("the bot hangs up", A_MINUTE, || {
                                let has_ended = || caller.call().is_null();
                                caller.voice.says_until("hang-up", has_ended);
                                (0..50).any(|_| {
                                    std::thread::sleep(Duration::from_millis(100));
                                    has_ended()
                                })
                            });
                        }
                    }
                });
            }
        });
    };
    talk(&mut callers, &DRIVER[..TURNS_BEFORE_THE_KILL]);
    cluster.nodes[carrier - 1].kill();
    for caller in &callers {
        wait_until("the call is adopted", A_MINUTE, || caller.call()["owner"] != carrier);
    }
    talk(&mut callers, &DRIVER[TURNS_BEFORE_THE_KILL..]);

    let [mut english, chinese] = callers;
    chinese.waits_for_an_agent();
    let dialogue = chinese.variable("dialogue");
    let mut turns = dialogue.split(" / ");
    for [_, (_, phrase, _)] in DRIVER {
        assert!(turns.any(|turn| turn.contains(phrase)), "the agent lacks {phrase}: {dialogue}");
    }
    english.line.is_hung_up();
}

#[test]
fn the_bot_answers_from_an_article_and_keys_take_over_when_the_speech_process_is_killed() {
    let flow = r#"
        start = "pick_up"
        steps.pick_up = { do = "answer", next = "ask" }
        steps.ask = { do = "bot", next = "menu", on_failure = "end" }
        steps.menu = { do = "menu", prompts = "Press 1.", choices = { 1 = "person" }, phrases = { 1 = ["news"] }, on_failure = "end" }
        steps.person = { do = "enqueue", queue = "service" }
        steps.end = { do = "hang_up" }
    "#;
    let (node, admin) = node_with("127.0.33.9", &[("bot", flow)], &with_models());
    add_article(&admin);
    is_listening(&node, 1);

    let mut caller = Caller::dials("bot", "127.0.33.9:5060".parse().unwrap(), &admin);
    // Two questions without an answer would end the call.
    caller.says("when-do-you-open", "open");
    caller.says("when-do-you-open", "open");
    caller.says("no-thanks", "thank");
    caller.voice.hears_speech_after(Instant::now());
    kill_process(speech_process(&node), Signal::KILL).unwrap();
    wait_until("keys are offered", A_MINUTE, || node.log_text().contains("offered keys"));
    caller.line.presses('1');
    caller.waits_for_an_agent();
    is_listening(&node, 2);
}

#[test]
fn a_frozen_speech_process_is_given_up_after_the_default_timeout() {
    let flow = r#"
        start = "pick_up"
        steps.pick_up = { do = "answer", next = "menu" }
        steps.menu = { do = "menu", prompts = "Press 1.", choices = { 1 = "person" }, phrases = { 1 = ["news"] }, on_failure = "menu" }
        steps.person = { do = "enqueue", queue = "service" }
    "#;
    let config = config_with("127.0.33.9", &[("menu", flow)], &with_models());
    let by_default = ["env", "-u", "TANDEM_SPEECH_TIMEOUT_MS"].map(String::from);
    let mut node =
        Node::start_under(&by_default, &config, "127.0.33.9:8080", &fresh_directory("node"));
    node.wait_ready();
    is_listening(&node, 1);
    let admin = Person::at(node.http, "admin");
    let mut caller = Caller::dials("menu", "127.0.33.9:5060".parse().unwrap(), &admin);
    caller.voice.hears_speech_after(Instant::now());

    let (process, frozen) = (speech_process(&node), Instant::now());
    kill_process(process, Signal::STOP).unwrap();
    wait_until("keys are offered", A_MINUTE, || node.log_text().contains("offered keys"));
    let waited = frozen.elapsed();
    kill_process(process, Signal::CONT).unwrap();
    // The default is 0.7 s. The other tests allow 5 s.
    assert!(waited < Duration::from_secs(4), "{waited:?}");
    caller.line.presses('1');
    caller.waits_for_an_agent();
}

fn speech_process(node: &Node) -> Pid {
    let tasks = std::fs::read_dir(format!("/proc/{}/task", node.pid())).unwrap();
    let children: String = tasks
        .map(|task| {
            std::fs::read_to_string(task.unwrap().path().join("children")).unwrap_or_default()
        })
        .collect();
    let is_speech = |pid: &&str| {
        std::fs::read_to_string(format!("/proc/{pid}/cmdline"))
            .is_ok_and(|line| line.contains("speech\0serve"))
    };
    let child = children.split_whitespace().find(is_speech).unwrap();
    Pid::from_raw(child.parse().unwrap()).unwrap()
}
