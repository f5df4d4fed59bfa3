//! Phones that vanish without a word: a battery that is empty, a program that crashed, a cable that was
//! pulled. Whoever does not answer any more is let go, and who is only mute stays. A request that meets a restart reaches its call.
//!
//! A re-INVITE that nobody answers is given up after 32 s (RFC 3261 §17.1.1.2), so these tests take
//! longer than others; they wait side by side.

use std::fs;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

use serde_json::{Value, json};
use tandem_settings::config::types::Secret;
use tandem_settings::passwords::hash as hash_password;

use crate::support::line::Line;
use crate::support::side::picks_up;
use crate::support::{Node, fresh_directory, get, request, wait_until};

const A_MINUTE: Duration = Duration::from_secs(60);

/// A node whose phones are asked after a second of silence. Nobody serves the queue `waiting`; ana's
/// phone, at port 5070, takes the calls of `talking`.
struct Site {
    node: Node,
    config: PathBuf,
    sip: SocketAddr,
    token: String,
}

impl Site {
    fn open(ip: &str) -> Self {
        Self::asking(ip, 1)
    }

    /// The same, where they are asked after so many seconds.
    fn asking(ip: &str, seconds: u32) -> Self {
        let folder = fresh_directory("vanished");
        let config = folder.join("node.toml");
        let hash = hash_password(&Secret::new("admin"));
        let text = format!(
            "[node]\nid = 1\n[sip]\nudp = [\"{ip}:5060\"]\ntcp = [\"{ip}:5060\"]\n[http]\nlisten = \"{ip}:8080\"\n\
             [media]\nsilence_waiting_seconds = {seconds}\nsilence_talking_seconds = {seconds}\n\
             [[number]]\nnumber = \"waiting\"\nqueue = \"waiting\"\n\
             [[number]]\nnumber = \"talking\"\nqueue = \"talking\"\n\
             [[queue]]\nid = \"waiting\"\n[[queue]]\nid = \"talking\"\nwrap_up_seconds = 0\n\
             [[agent]]\nid = \"ana\"\ndevice = \"sip:ana@{ip}:5070\"\nanswers_on = \"phone\"\n\
             always_ready = true\nqueues = [\"talking\"]\n\
             [[agent]]\nid = \"admin\"\npassword_hash = \"{hash}\"\nrole = \"administrator\"\n"
        );
        fs::write(&config, text).unwrap();
        let node = Node::start(&config, &format!("{ip}:8080"));
        let sip = format!("{ip}:5060").parse().unwrap();
        let mut site = Self { node, config, sip, token: String::new() };
        site.logs_in();
        site
    }

    fn logs_in(&mut self) {
        let login = json!({ "user": "admin", "password": "admin" }).to_string();
        let answer = request(self.node.http, "POST", "/api/v1/login", None, &login).unwrap();
        let answer: Value = serde_json::from_str(&answer.1).unwrap();
        answer["token"].as_str().unwrap().clone_into(&mut self.token);
    }

    /// The power fails, and comes back.
    fn restarts(&mut self) {
        self.node.kill();
        let (http, data) = (self.node.http.to_string(), self.node.data.clone());
        self.node = Node::start_in(&self.config, &http, &data);
        self.node.wait_ready();
        self.logs_in();
    }

    fn lists(&self, what: &str) -> Vec<Value> {
        let (status, text) =
            get(self.node.http, &format!("/api/v1/{what}"), Some(&self.token)).unwrap();
        assert_eq!(status, 200, "{text}");
        let page: Value = serde_json::from_str(&text).unwrap();
        page["items"].as_array().unwrap().clone()
    }

    /// The record of this caller's call, as soon as there is one.
    fn record_of(&self, caller: &str) -> Value {
        let find = || self.lists("cdrs").into_iter().find(|cdr| cdr["from"]["number"] == *caller);
        wait_until(&format!("the call of {caller} has a record"), A_MINUTE, || find().is_some());
        find().unwrap()
    }

    fn has_call_of(&self, caller: &str) -> bool {
        self.lists("calls").iter().any(|call| call["caller"]["number"] == *caller)
    }

    /// Calls, and is answered.
    fn caller(&self, name: &str, number: &str) -> Line {
        let mut line = Line::new(&self.sip.ip().to_string(), self.sip);
        let offer = line.sdp("sendrecv");
        line.calls(name, number, &offer);
        line.is_told(200);
        line.acks("");
        line
    }
}

#[test]
fn a_request_that_meets_a_restart_reaches_its_call() {
    let mut site = Site::asking("127.0.0.1", 60);
    let mut caller = site.caller("early", "waiting");
    site.node.kill();
    caller.says_bye();
    let (http, data) = (site.node.http.to_string(), site.node.data.clone());
    site.node = Node::start_in(&site.config, &http, &data);
    // The socket is open before the calls are restored, so these are the first messages that the node reads.
    wait_until("the node is up", A_MINUTE, || {
        caller.repeats_for(Duration::from_millis(5));
        site.node.log_text().matches("the node is up").count() == 2
    });
    assert_eq!(caller.repeats_until(&[200, 481], A_MINUTE).status(), 200);
    site.node.wait_ready();
    site.logs_in();
    wait_until("the call has ended", A_MINUTE, || !site.has_call_of("early"));
}

/// Says that it is still there.
fn agrees_again(line: &mut Line) {
    let question = line.is_reinvited();
    assert!(question.says("a=sendrecv"), "nothing is to change: {question:?}");
    let answer = line.sdp("sendrecv");
    line.answers(200, "", &answer);
    line.is_acked();
}

#[test]
fn callers_who_vanished_are_let_go_and_who_is_only_mute_stays() {
    let site = Site::open("127.0.85.1");
    let _dead = site.caller("dead", "waiting");
    let mut mute = site.caller("mute", "waiting");
    let mut ana = Line::at(SocketAddr::new(site.sip.ip(), 5070), site.sip);
    let _gone = site.caller("gone", "talking");
    picks_up(&mut ana);
    let mut reborn = site.caller("reborn", "waiting");
    agrees_again(&mut mute);
    agrees_again(&mut ana);
    // A phone that was started again is there, and knows no dialog (RFC 3261 §12.2.2).
    reborn.is_reinvited();
    reborn.answers(481, "", "");
    assert_eq!(site.record_of("reborn")["cause"], "lost");
    let waited = site.record_of("dead");
    assert_eq!((&waited["cause"], &waited["outcome"]), (&json!("lost"), &json!("abandoned")));
    let talked = site.record_of("gone");
    assert_eq!((&talked["cause"], &talked["ended_by"]), (&json!("lost"), &json!("caller")));
    ana.is_hung_up();
    wait_until("ana is free", Duration::from_secs(10), || {
        let agents = site.lists("agents");
        let ana = agents.iter().find(|agent| agent["id"] == "ana").unwrap();
        ana["state"] == "ready"
    });
    assert!(site.has_call_of("mute"), "who answers waits on");
    // An administrator can end any call.
    let calls = site.lists("calls");
    let call = calls.iter().find(|call| call["caller"]["number"] == "mute").unwrap()["id"].clone();
    let end = json!({ "id": "e1", "command": { "do": "end-call", "call": call } }).to_string();
    let answer =
        request(site.node.http, "POST", "/api/v1/commands", Some(&site.token), &end).unwrap();
    assert_eq!(answer.0, 200, "{answer:?}");
    mute.is_hung_up();
    assert_eq!(site.record_of("mute")["ended_by"], "system");
}

#[test]
fn an_agent_is_given_who_is_there_and_not_who_vanished_before() {
    let site = Site::asking("127.0.85.6", 60);
    let mut ana = Line::at(SocketAddr::new(site.sip.ip(), 5070), site.sip);
    let mut talking = site.caller("talking", "talking");
    picks_up(&mut ana);
    let _dead = site.caller("dead", "talking");
    let mut behind = site.caller("behind", "talking");
    // Who waits for an agent is asked after five seconds already.
    agrees_again(&mut behind);
    // Long before the question of the other one is given up.
    std::thread::sleep(Duration::from_secs(3));
    assert!(site.has_call_of("dead"));
    talking.hangs_up();
    ana.is_hung_up();
    let (_, from) = picks_up(&mut ana);
    assert!(from.contains("behind"), "{from}");
}

#[test]
fn who_vanished_before_a_restart_is_let_go_after_it() {
    let mut site = Site::open("127.0.85.2");
    let _dead = site.caller("dead", "waiting");
    // Neither acknowledged its answer. The second was to say what it speaks in the ACK.
    let mut unheard = Line::new("127.0.85.2", site.sip);
    let offer = unheard.sdp("sendrecv");
    unheard.calls("unheard", "waiting", &offer);
    let mut silent = Line::new("127.0.85.2", site.sip);
    silent.calls("silent", "waiting", "");
    for line in [&mut unheard, &mut silent] {
        line.is_told(200);
    }
    site.restarts();
    for caller in ["dead", "unheard", "silent"] {
        assert!(site.has_call_of(caller), "{caller} is kept over the restart");
    }
    for caller in ["dead", "unheard", "silent"] {
        assert_eq!(site.record_of(caller)["cause"], "lost", "{caller}");
    }
}
