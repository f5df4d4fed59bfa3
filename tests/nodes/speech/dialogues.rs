//! Whole dialogues, and what happens to them when a node or its speech process dies.

use std::sync::Mutex;
use std::time::Instant;

use rustix::process::{Pid, Signal, kill_process};
use serde_json::json;
use tandem_drill::solutions;

use super::{Caller, install, is_listening, node_with, with_models};
use crate::support::cluster::{Cluster, others};
use crate::support::person::{A_MINUTE, Person};
use crate::support::wait_until;

/// Recognition that is late gives way to keys, so these tests do not share the cores.
static ONE_AT_A_TIME: Mutex<()> = Mutex::new(());

/// What a driver says in English and in Chinese, and a part of what they are told then.
const DRIVER: [[(&str, &str); 2]; 11] = [
    [("weather", "Beijing"), ("tianqi", "北京")],
    [("another-city", ""), ("qita-chengshi", "")],
    [("shanghai", "Shanghai"), ("shanghai-zh", "上海")],
    [("main-menu", ""), ("fanhui", "")],
    [("shares", "Motors"), ("gupiao", "现价")],
    [("news", ""), ("xinwen", "")],
    [("traffic", "ring road"), ("jiaotong", "环路")],
    [("main-menu", ""), ("fanhui", "")],
    [("message", "new maps"), ("liuyan", "新地图")],
    [("main-menu", ""), ("fanhui", "")],
    [("hang-up", ""), ("rengong", "")],
];

/// The node dies while both callers are being asked for a city.
const TURNS_BEFORE_THE_KILL: usize = 2;

#[test]
fn drivers_get_everything_by_voice_in_both_languages_though_their_node_is_killed() {
    let _alone = ONE_AT_A_TIME.lock();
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
    let talk = |callers: &mut [Caller<'_>; 2], turns: &[[(&str, &str); 2]]| {
        std::thread::scope(|threads| {
            for (language, caller) in callers.iter_mut().enumerate() {
                threads.spawn(move || {
                    for (words, told) in turns.iter().map(|turn| turn[language]) {
                        caller.says(words);
                        caller.has("said", told);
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
    assert_eq!(
        chinese.variable("dialogue").split(" / ").count(),
        DRIVER.len(),
        "the agent sees every turn: {}",
        chinese.call()
    );
    english.says("yes");
    english.line.is_hung_up();
}

#[test]
fn the_bot_answers_from_an_article_and_keys_take_over_when_the_speech_process_is_killed() {
    let _alone = ONE_AT_A_TIME.lock();
    let flow = r#"
        start = "pick_up"
        steps.pick_up = { do = "answer", next = "ask" }
        steps.ask = { do = "bot", next = "menu", on_failure = "end" }
        steps.menu = { do = "menu", prompts = "Press 1.", choices = { 1 = "person" }, phrases = { 1 = ["news"] }, on_failure = "end" }
        steps.person = { do = "enqueue", queue = "service" }
        steps.end = { do = "hang_up" }
    "#;
    let (node, admin) = node_with("127.0.33.9", &[("bot", flow)], &with_models());
    let articles = json!([{
        "key": "hours", "category": ["商店", "Shop"],
        "en": { "title": "Opening hours", "body": "From nine to five.", "phrasings": ["When do you open"] },
    }]);
    admin.posts("knowledge/samples", &articles);
    admin.sees("articles?q=opening", "/items/0/title", "Opening hours");
    is_listening(&node, 1);

    let mut caller = Caller::dials("bot", "127.0.33.9:5060".parse().unwrap(), &admin);
    // Two questions without an answer would end the call.
    for words in ["when-do-you-open", "when-do-you-open", "no-thanks"] {
        caller.says(words);
    }
    caller.voice.hears_speech_after(Instant::now());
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
    kill_process(Pid::from_raw(child.parse().unwrap()).unwrap(), Signal::KILL).unwrap();
    wait_until("keys are offered", A_MINUTE, || node.log_text().contains("offered keys"));
    caller.line.presses('1');
    caller.waits_for_an_agent();
    is_listening(&node, 2);
}
