//! Callers speak to flows over SIP, and a real model listens. `make test` installs it.
//!
//! The callers' words in `speech/words` are synthetic: Kokoro spoke them, and SoX made them G.711.

mod announcements;
mod complaint;
mod dialogues;
mod embedding;
mod findings;
mod latency;
mod listening;
mod long_answers;
mod outside_bot;
mod rendering;

use std::net::SocketAddr;
use std::path::PathBuf;
use std::process::Command;
use std::thread::sleep;
use std::time::{Duration, Instant};

use serde_json::{Value, json};

use crate::support::line::Line;
use crate::support::line::voice::Voice;
use crate::support::person::{A_MINUTE, Person};
use crate::support::{Node, fresh_directory, program, wait_until};

/// After this time without an effect a caller speaks again: the words fell into an announcement or a takeover.
const REPEATS_AFTER: Duration = Duration::from_secs(4);

/// The section that gives a node its models.
fn with_models() -> String {
    let models = std::env::var("TANDEM_SPEECH_MODELS")
        .expect("`make test` installs the models and names their folder");
    format!("[speech]\nmodels = {models:?}\n")
}

/// One node at this address, with an administrator, the queue `service`, and flows that are dialled by their names.
fn node_with(ip: &str, flows: &[(&str, &str)], more: &str) -> (Node, Person) {
    let node = Node::start(&config_with(ip, flows, more), &format!("{ip}:8080"));
    let admin = Person::at(node.http, "admin");
    (node, admin)
}

fn config_with(ip: &str, flows: &[(&str, &str)], more: &str) -> PathBuf {
    let folder = fresh_directory("speech");
    std::fs::create_dir(folder.join("flows")).unwrap();
    let mut text = format!(
        "[sip]\nudp = ['{ip}:5060']\ntcp = []\n[http]\nlisten = '{ip}:8080'\n[[queue]]\nid = 'service'\n\
         [[agent]]\nid = 'admin'\npassword = 'admin'\nrole = 'administrator'\n{more}"
    );
    for (name, flow) in flows {
        std::fs::write(folder.join(format!("flows/{name}.toml")), flow).unwrap();
        text += &format!("[[number]]\nnumber = '{name}'\nflow = '{name}'\n");
    }
    std::fs::write(folder.join("node.toml"), text).unwrap();
    folder.join("node.toml")
}

/// Waits until the node's speech process has become ready so many times.
fn is_listening(node: &Node, times: usize) {
    wait_until("the speech process is ready", A_MINUTE * 3, || {
        node.log_text().matches("the speech process is ready").count() >= times
    });
}

fn add_article(admin: &Person) {
    let articles = json!([{
        "key": "hours", "category": ["商店", "Shop"],
        "en": { "title": "Opening hours", "body": "From nine to five.", "phrasings": ["When do you open"] },
    }]);
    admin.posts("knowledge/samples", &articles);
    admin.sees("articles?q=opening", "/items/0/title", "Opening hours");
}

fn install(solution: &str, node: SocketAddr) {
    let mut install = Command::new(program());
    install.args([
        "ctl",
        "--server",
        &format!("http://{node}"),
        "--user",
        "admin",
        "configuration",
        "install",
        solution,
    ]);
    let output = install.env("TANDEM_PASSWORD", "admin").output().unwrap();
    assert!(output.status.success(), "{output:?}");
}

struct Caller<'a> {
    line: Line,
    voice: Voice,
    number: &'a str,
    /// The session that reads the call's state.
    admin: &'a Person,
}

impl<'a> Caller<'a> {
    fn dials(number: &'a str, node: SocketAddr, admin: &'a Person) -> Self {
        let mut line = Line::new("127.0.0.1", node);
        let offer = line.sdp_of("0");
        line.calls("4711", number, &offer);
        let answer = line.repeats_until(&[200], A_MINUTE);
        line.goes_on(&answer);
        line.acks("");
        Self { voice: line.voice(answer.audio()), line, number, admin }
    }

    fn call(&self) -> Value {
        let calls = self.admin.gets("calls");
        calls["items"]
            .as_array()
            .unwrap()
            .iter()
            .find(|call| call["called"] == self.number)
            .cloned()
            .unwrap_or_default()
    }

    fn variable(&self, name: &str) -> String {
        self.call()["variables"][name].as_str().unwrap_or_default().to_owned()
    }

    /// Interrupts the next prompt with these words. Like a person, it repeats them until the flow has understood the phrase.
    fn says(&self, words: &str, phrase: &str) {
        self.says_after(Duration::ZERO, words, phrase);
    }

    /// The same, after hearing so much of the prompt.
    fn says_after(&self, listens: Duration, words: &str, phrase: &str) {
        let before = self.variable("dialogue").len();
        let is_understood = || {
            let dialogue = self.variable("dialogue");
            dialogue.get(before..).is_some_and(|new| new.to_lowercase().contains(phrase))
        };
        for _ in 0..10 {
            let (attempt, since) = (self.variable("dialogue"), Instant::now());
            wait_until("the caller hears a prompt", A_MINUTE, || {
                self.voice.speech_after(since).is_some_and(|began| began.elapsed() >= listens)
                    || is_understood()
            });
            // An earlier attempt may be recognised late. Its repetition would then answer the next question.
            self.voice.says_until(words, is_understood);
            let said = Instant::now();
            while said.elapsed() < REPEATS_AFTER && self.variable("dialogue") == attempt {
                sleep(Duration::from_millis(100));
            }
            if is_understood() {
                return;
            }
        }
        panic!("nobody understands {words}: {}", self.call());
    }

    #[track_caller]
    fn has(&self, name: &str, part: &str) {
        let since = Instant::now();
        while !self.variable(name).contains(part) {
            assert!(since.elapsed() < A_MINUTE, "{name} lacks {part}: {}", self.call());
            sleep(Duration::from_millis(100));
        }
    }

    fn waits_for_an_agent(&self) {
        wait_until("the caller is in the queue", A_MINUTE, || self.call()["queue"] == "service");
    }
}
