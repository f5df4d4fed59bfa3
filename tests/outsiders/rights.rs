//! Whoever is connected sees and does what they may now, not what they could when they logged in.

use std::time::Duration;

use serde_json::{Value, json};
use tandem_center::directory::{PasswordHash, Role};
use tandem_center::{AgentId, Command, Directory, QueueId};
use tandem_http::client::{Cti, Server};
use tandem_settings::config::types::Secret;
use tokio::time::timeout;

use crate::script::Script;

fn id(name: &str) -> AgentId {
    AgentId::parse(name).unwrap()
}

/// Another directory holds from now on.
fn configure(script: &Script, change: impl FnOnce(&mut Directory)) {
    let mut directory = script.backend.look(|center| Directory::clone(center.directory()));
    change(&mut directory);
    script.gives(Command::Configure(Box::new(directory)));
}

async fn status(script: &Script, token: &str) -> u16 {
    let url = format!("{}/api/v1/calls", script.base());
    let request = reqwest::Client::new().get(url).bearer_auth(token);
    request.send().await.unwrap().status().as_u16()
}

/// Somebody who looks on.
struct Watcher(Cti);

impl Watcher {
    async fn new(server: &Server) -> Self {
        let mut cti = server.connect().await.unwrap();
        let hello = json!({ "type": "hello", "version": 1, "token": server.token().unwrap() });
        cti.send_text(hello.to_string()).await.unwrap();
        Self(cti)
    }

    /// The next frame that is no sign of life.
    async fn next(&mut self) -> Value {
        loop {
            let text = timeout(Duration::from_secs(30), self.0.receive_text()).await;
            let text = text.expect("something comes").expect("it says why it ends");
            let frame: Value = serde_json::from_str(&text).unwrap();
            if frame["type"] != "pong" {
                return frame;
            }
        }
    }

    async fn sees(&mut self, kind: &str) -> Value {
        loop {
            let frame = self.next().await;
            if frame["type"] == kind {
                return frame;
            }
        }
    }

    /// The connection ends, and not a word of this caller comes before that.
    async fn ends_without_a_word_of(mut self, caller: &str, why: &str, code: Option<&str>) {
        let mut error = None;
        let closing = loop {
            let frame = self.next().await;
            assert!(!frame.to_string().contains(caller), "{frame:#}");
            match frame["type"].as_str() {
                Some("closing") => break frame,
                Some("error") => error = Some(frame["error"]["code"].clone()),
                _ => (),
            }
        };
        assert_eq!(closing["why"], why);
        assert_eq!(error.as_ref().and_then(Value::as_str), code);
    }
}

#[tokio::test]
async fn a_supervisor_who_is_removed_is_told_nothing_more_whatever_they_saw() {
    let script = Script::new();
    let sales = QueueId::parse("sales").unwrap();
    for supervises in [vec![], vec![sales]] {
        configure(&script, |directory| {
            let mut config = directory.agents[&id("sue")].clone();
            config.supervises = supervises.clone();
            config.name = format!("Mel {}", supervises.len()).into();
            directory.agents.insert(id("mel"), config);
        });
        // With the password of whom they were made of.
        let mut server = script.logged_in("sue").await;
        server.log_in("mel", &Secret::new("sue")).await.unwrap();
        let token = server.token().unwrap().to_owned();
        let mut mel = Watcher::new(&server).await;
        mel.sees("snapshot").await;
        assert_eq!(status(&script, &token).await, 200);

        configure(&script, |directory| drop(directory.agents.remove(&id("mel"))));
        script.calls("Mallory", "sales");
        mel.ends_without_a_word_of("Mallory", "reconfigured", None).await;
        assert_eq!(status(&script, &token).await, 401, "the token has not expired");
        let again = Watcher::new(&server).await;
        again.ends_without_a_word_of("Mallory", "refused", Some("not-logged-in")).await;
    }
}

#[tokio::test]
async fn who_is_demoted_or_has_another_password_logs_in_again() {
    let script = Script::new();
    for is_demoted in [true, false] {
        let server = script.logged_in("sue").await;
        let mut sue = Watcher::new(&server).await;
        sue.sees("snapshot").await;
        let before = script.backend.look(|center| center.directory().agents[&id("sue")].clone());
        configure(&script, |directory| {
            let sue = directory.agents.get_mut(&id("sue")).unwrap();
            if is_demoted {
                sue.role = Role::Agent;
            } else {
                sue.password = PasswordHash("another".into());
            }
        });
        script.calls("Mallory", "sales");
        sue.ends_without_a_word_of("Mallory", "refused", Some("not-logged-in")).await;
        // As an agent they may ask, but not for that.
        let token = server.token().unwrap();
        assert_eq!(status(&script, token).await, if is_demoted { 403 } else { 401 });
        configure(&script, |directory| drop(directory.agents.insert(id("sue"), before)));
    }
}

#[tokio::test]
async fn who_supervises_less_than_before_sees_less_at_once() {
    let script = Script::new();
    let mut all = script.desk("sue").await;
    let subscribe = json!({ "subscribe": { "queues": ["sales"], "agents": ["ana", "ben"] } });
    let (mut some, _) = script.hello("sue", subscribe).await;
    some.receives("snapshot").await;
    configure(&script, |directory| {
        let other = QueueId::parse("other").unwrap();
        let config = directory.queues[&QueueId::parse("sales").unwrap()].clone();
        directory.queues.insert(other.clone(), config);
        directory.agents.get_mut(&id("ben")).unwrap().queues = [other.clone()].into();
        directory.agents.get_mut(&id("sue")).unwrap().supervises = [other].into();
    });
    script.calls("Mallory", "sales");
    for desk in [&mut all, &mut some] {
        let snapshot = desk.receives("snapshot").await;
        assert!(!snapshot.to_string().contains("Mallory"), "{snapshot:#}");
        let names = |what: &str| -> Vec<String> {
            let items = snapshot[what].as_array().unwrap().iter();
            items.map(|item| item["id"].as_str().unwrap().to_owned()).collect()
        };
        assert!(!names("agents").contains(&"ana".to_owned()), "{snapshot:#}");
        assert!(names("agents").contains(&"ben".to_owned()), "{snapshot:#}");
        assert!(!names("queues").contains(&"sales".to_owned()), "{snapshot:#}");
    }
}

#[tokio::test]
async fn a_queue_that_is_published_is_seen_at_once_by_everybody_who_looks() {
    let script = Script::new();
    let mut desks = [script.desk("sue").await, script.desk("ana").await];
    configure(&script, |directory| {
        let new = QueueId::parse("new").unwrap();
        let config = directory.queues[&QueueId::parse("sales").unwrap()].clone();
        directory.queues.insert(new.clone(), config);
        directory.agents.get_mut(&id("ana")).unwrap().queues.push(new);
    });
    for desk in &mut desks {
        let snapshot = desk.receives("snapshot").await;
        let mut queues = snapshot["queues"].as_array().unwrap().iter();
        assert!(queues.any(|queue| queue["id"] == "new"), "{snapshot:#}");
    }
}

#[tokio::test]
async fn a_connection_outlives_its_token_and_nothing_else_does() {
    let script = Script::with(|api| api.token_seconds = 60);
    let mut ana = script.desk("ana").await;
    let token = script.logged_in("sue").await.token().unwrap().to_owned();
    script.backend.advance(61_000);
    assert_eq!(status(&script, &token).await, 401);
    // Another directory, in which nothing is different for Ana.
    configure(&script, |directory| drop(directory.agents.remove(&id("root"))));
    ana.receives("snapshot").await;
    ana.does(json!({ "do": "ready" })).await;
}
