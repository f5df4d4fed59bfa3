//! Knowledge at size, through HTTP: search and the bot among `TANDEM_ARTICLES`, 100,000 unless said, and the index
//! from nothing. The texts are made up, with the frequencies of a language.
//!
//! With `TANDEM_PAIRS`, a file of `question, question, 0 or 1` with tabs such as the BQ corpus's `dev.tsv`, it measures
//! instead how often the bot offers the right topic for questions that it has not seen.
//!
//! With `TANDEM_QUESTIONS`, a file of `articles, language, right keys or -, question` with tabs, it measures the bot's
//! first reaction with the sample articles. A fifth column names the article that was told just before.
//! `knowledge/held-out.tsv` is for reporting only: tune on `knowledge/tuning.tsv`.

#![allow(clippy::print_stdout, reason = "a benchmark reports on standard output")]
#![allow(clippy::unwrap_used, reason = "a benchmark that cannot run should end")]

#[path = "../tests/support/mod.rs"]
mod support;

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::time::{Duration, Instant};

use rand::rngs::StdRng;
use rand::seq::SliceRandom as _;
use rand::{RngExt as _, SeedableRng as _};
use serde_json::{Value, json};
use support::person::Person;
use support::{Node, fresh_directory, wait_until};

const HTTP: &str = "127.0.23.4:8080";

/// Draws of four known and two unseen questions for each topic.
const DRAWS: u64 = 5;

fn main() {
    if !std::env::args().any(|argument| argument == "--bench") {
        return;
    }
    let file = fresh_directory("knowledge").join("node.toml");
    let admin = "[[number]]\nnumber = 'echo'\necho = true\n\
        [[agent]]\nid = 'admin'\npassword = 'admin'\nrole = 'administrator'";
    let own =
        format!("[sip]\nudp = ['127.0.23.4:5060']\ntcp = []\n[http]\nlisten = '{HTTP}'\n{admin}");
    std::fs::write(&file, own).unwrap();
    std::fs::create_dir(file.with_file_name("flows")).unwrap();
    let read = |name| std::env::var(name).map(|path| std::fs::read_to_string(path).unwrap());
    match (read("TANDEM_PAIRS"), read("TANDEM_QUESTIONS")) {
        (Ok(pairs), _) => unseen(&file, &topics(&pairs)),
        (_, Ok(questions)) => first_reactions(&file, &questions),
        _ => at_size(&file),
    }
}

fn asks(who: &Person, path: &str, question: &str) -> Value {
    let question: String = question.bytes().map(|byte| format!("%{byte:02x}")).collect();
    who.gets(&format!("{path}q={question}"))
}

/// Publishes these, and waits until the index has them: only that knows pinyin.
fn publishes(admin: &Person, articles: impl Iterator<Item = Value>) {
    let articles = articles.chain([json!({ "title": "鼹鼠鳄鱼" })]).enumerate();
    let samples: Vec<_> =
        articles.map(|(key, zh)| json!({ "key": key.to_string(), "zh": zh })).collect();
    samples.chunks(1_000).for_each(|some| drop(admin.posts("knowledge/samples", &json!(some))));
    is_indexed(admin);
}

fn is_indexed(admin: &Person) {
    wait_until("the last one is indexed", Duration::from_secs(900), || {
        std::thread::sleep(Duration::from_secs(1));
        admin.gets("articles?q=yanshueyu")["items"][0]["title"] == "鼹鼠鳄鱼"
    });
}

fn at_size(file: &Path) {
    let many: usize =
        std::env::var("TANDEM_ARTICLES").map_or(100_000, |many| many.parse().unwrap());
    let mut lot = StdRng::seed_from_u64(1);
    let mut rank = |of: f64| of.powf(lot.random()) as u32;
    let mut word =
        |_| [(); 2].map(|()| char::from_u32(0x4e00 + rank(3_500.0)).unwrap()).iter().collect();
    let language: Vec<String> = (0..50_000).map(&mut word).collect();
    let mut text = |words| (0..words).map(|_| &*language[rank(49_999.0) as usize]).collect();
    let texts: Vec<[String; 3]> = (0..many).map(|_| [6, 6, 250].map(&mut text)).collect();
    let mut node = Node::start(file, HTTP);
    let (admin, begun) = (Person::at(node.http, "admin"), Instant::now());
    let article = |[title, phrasing, body]: &[String; 3]| json!({ "title": title, "phrasings": [phrasing], "body": body });
    publishes(&admin, texts.iter().map(article));
    println!("{many} articles of 1.5 kB imported and indexed in {:.0?}", begun.elapsed());

    // Two to eleven neighbouring characters of a body.
    let of = |turn: usize| &texts[many - 1 - turn * 97 % many];
    let question = |turn: usize| -> String {
        of(turn)[2].chars().skip(turn % 400).take(11 - turn % 10).collect()
    };
    let finds = |who, path, text: &str| asks(who, path, text)["items"][0].is_object();
    measure("the best ten", |turn| assert!(finds(&admin, "articles?limit=10&", &question(turn))));
    measure("the same in a call", |turn| {
        assert!(finds(
            &admin,
            "articles?limit=10&queue=service&caller=13800138000&",
            &question(turn)
        ));
    });
    measure("a title with a wrong character", |turn| {
        let title = of(turn)[0].chars().enumerate().map(|(at, of)| if at == 5 { '错' } else { of });
        assert!(finds(&admin, "articles?limit=10&", &String::from_iter(title)));
    });
    measure("the bot's three", |turn| {
        let question = format!("请问{}怎么办", &of(turn)[1][6..]);
        assert!(asks(&admin, "knowledge/candidates?", &question)[0].is_object());
    });

    node.end();
    std::fs::remove_dir_all(node.data.join("replica/search")).unwrap();
    let (begun, node) = (Instant::now(), Node::start_in(file, HTTP, &node.data));
    let (admin, asked) = (Person::at(node.http, "admin"), Instant::now());
    assert!(asks(&admin, "articles?limit=10&", &of(900)[0])["items"][0].is_object());
    println!("a title without the index: {:.0?}", asked.elapsed());
    is_indexed(&admin);
    println!("the index from nothing: {:.0?}", begun.elapsed());
    std::fs::remove_dir_all(&node.data).unwrap();
}

fn measure(what: &str, mut work: impl FnMut(usize)) {
    let once = |turn| {
        let begun = Instant::now();
        work(turn);
        begun.elapsed()
    };
    let mut times: Vec<Duration> = (0..1_000).map(once).collect();
    times.sort();
    println!("{what}: p50 {:.1?}, p99 {:.1?}", times[500], times[990]);
}

/// The groups of six or more questions that pairs labelled as equal connect.
fn topics(pairs: &str) -> Vec<Vec<&str>> {
    let mut equals: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for (one, other) in pairs.lines().filter_map(|line| line.strip_suffix("\t1")?.split_once('\t'))
    {
        equals.entry(one).or_default().push(other);
        equals.entry(other).or_default().push(one);
    }
    let mut topics = Vec::new();
    while let Some((first, mut next)) = equals.pop_first() {
        let mut topic = BTreeSet::from([first]);
        while let Some(question) = next.pop() {
            topic.insert(question);
            next.extend(equals.remove(question).unwrap_or_default());
        }
        topics.extend((topic.len() >= 6).then(|| Vec::from_iter(topic)));
    }
    topics
}

fn unseen(file: &Path, topics: &[Vec<&str>]) {
    let [mut first, mut three, mut nothing, mut sure, mut sure_and_right] = [0; 5];
    for draw in 0..DRAWS {
        let (mut lot, mut topics) = (StdRng::seed_from_u64(draw), topics.to_vec());
        topics.iter_mut().for_each(|topic| topic.shuffle(&mut lot));
        let node = Node::start(file, HTTP);
        let admin = Person::at(node.http, "admin");
        publishes(&admin, topics.iter().map(|of| json!({ "title": of[0], "phrasings": of[1..4] })));
        for (number, question) in
            (1..).zip(&topics).flat_map(|(number, of)| [(number, of[4]), (number, of[5])])
        {
            let offered = asks(&admin, "knowledge/candidates?language=zh&", question);
            let place = (0..3).find(|at| offered[at]["article"] == number);
            first += u32::from(place == Some(0));
            three += u32::from(place.is_some());
            nothing += u32::from(offered[0].is_null());
            sure += u32::from(offered[0]["is_sure"] == true);
            sure_and_right += u32::from(offered[0]["is_sure"] == true && place == Some(0));
        }
    }
    let asked = topics.len() as u64 * 2 * DRAWS;
    let [first, three, nothing] = [first, three, nothing].map(|of| f64::from(of) / asked as f64);
    println!(
        "{} topics, {asked} questions: first {first:.3}, among three {three:.3}, nothing offered {nothing:.3}",
        topics.len()
    );
    println!("sure of {sure}, of which {sure_and_right} have the label");
}

/// A reaction is useful if it is the right answer, an offer with the right article, or nothing when none is right.
fn first_reactions(file: &Path, questions: &str) {
    let mut counts: BTreeMap<String, [u32; 2]> = BTreeMap::new();
    for (name, articles) in [
        ("etc", include_str!("../config/solutions/etc/articles.json")),
        ("hotline", include_str!("../config/solutions/hotline/articles.json")),
        ("demo", include_str!("../config/demo/articles.json")),
    ] {
        let node = Node::start(file, HTTP);
        let admin = Person::at(node.http, "admin");
        let sampled = admin.posts("knowledge/samples", &serde_json::from_str(articles).unwrap());
        publishes(&admin, std::iter::empty());
        for line in questions.lines().filter_map(|line| line.strip_prefix(name)) {
            let columns: Vec<&str> = line.split('\t').collect();
            let [_, language, keys, question, ..] = columns[..] else {
                panic!("four columns are needed: {line}");
            };
            let topic =
                columns.get(4).map(|key| sampled["numbers"][*key][language].as_i64().unwrap());
            let path =
                format!("knowledge/candidates?language={language}&topic={}&", topic.unwrap_or(0));
            let offered = asks(&admin, &path, question);
            let is_right = |of: &Value| {
                keys.split(',').any(|key| sampled["numbers"][key][language] == of["article"])
            };
            let (offered, is_sure) = (offered.as_array().unwrap(), offered[0]["is_sure"] == true);
            let (kind, is_useful) = match (keys, is_sure) {
                (_, true) => ("direct answers", is_right(&offered[0])),
                _ if offered.is_empty() => ("nothing offered", keys == "-"),
                _ => ("offers", offered.iter().any(is_right)),
            };
            let coverage = if keys == "-" { "not covered" } else { "covered" };
            let turn = if topic.is_some() { "after an article" } else { "first question" };
            for group in ["all", language, coverage, kind] {
                let [useful, all] = counts.entry(format!("{turn}, {group}")).or_default();
                (*useful, *all) = (*useful + u32::from(is_useful), *all + 1);
            }
        }
    }
    for (group, [useful, all]) in counts {
        println!("{group}: {useful} of {all} useful");
    }
}
