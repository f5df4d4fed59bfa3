//! What the tests of the webhook pair and of WeChat share: an inbox that keeps the contract, and programs of Node.js.

use std::process::Stdio;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use serde_json::Value;
use tandem_channel_api::{Attachment, Heard, Inbox, Incoming, Later, Outgoing};
use tokio::io::{AsyncBufReadExt as _, BufReader};
use tokio::process::{Child, Command};

/// Takes nothing twice, and fails when it is told to.
#[derive(Default)]
pub(crate) struct Kept {
    pub(crate) heard: Mutex<Vec<Heard>>,
    pub(crate) cursor: Mutex<Option<String>>,
    /// Of the next commits, last first: whether each fails.
    pub(crate) failures: Mutex<Vec<bool>>,
}

impl Kept {
    pub(crate) fn new() -> Arc<Self> {
        Arc::default()
    }

    pub(crate) fn messages(&self) -> Vec<Incoming> {
        let message = |heard: &Heard| match heard {
            Heard::Message(message) => Some((**message).clone()),
            Heard::Receipt { .. } => None,
        };
        self.heard.lock().unwrap().iter().filter_map(message).collect()
    }

    pub(crate) fn texts(&self) -> Vec<String> {
        self.messages().into_iter().map(|message| message.text).collect()
    }

    pub(crate) async fn has(&self, messages: usize) {
        let began = Instant::now();
        while self.messages().len() < messages {
            assert!(began.elapsed() < Duration::from_secs(60), "only {:?}", self.texts());
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    }
}

impl Inbox for Kept {
    fn take(&self, heard: Vec<Heard>, cursor: Option<String>) -> Later<'_, anyhow::Result<()>> {
        Box::pin(async move {
            tokio::task::yield_now().await;
            anyhow::ensure!(self.failures.lock().unwrap().pop() != Some(true), "no leader");
            let mut kept = self.heard.lock().unwrap();
            for new in heard {
                let is_same = |old: &Heard| match (old, &new) {
                    (Heard::Message(old), Heard::Message(new)) => {
                        new.id.is_some() && (&old.id, &old.from) == (&new.id, &new.from)
                    }
                    _ => *old == new,
                };
                if !kept.iter().any(is_same) {
                    kept.push(new);
                }
            }
            if cursor.is_some() {
                *self.cursor.lock().unwrap() = cursor;
            }
            Ok(())
        })
    }

    fn cursor(&self) -> Later<'_, anyhow::Result<Option<String>>> {
        Box::pin(async { Ok(self.cursor.lock().unwrap().clone()) })
    }
}

/// A program that listens on loopback and ends with this value.
pub(crate) struct Program {
    pub(crate) url: String,
    child: Child,
}

impl Program {
    pub(crate) async fn start(script: &str, environment: &[(&str, &str)]) -> Self {
        let mut child = Command::new("node")
            .arg(format!("{}/{script}", env!("CARGO_MANIFEST_DIR")))
            .envs(environment.iter().copied())
            .stdout(Stdio::piped())
            .kill_on_drop(true)
            .spawn()
            .expect("Node.js is installed");
        let line = BufReader::new(child.stdout.as_mut().unwrap()).lines().next_line().await;
        let url = line.unwrap().unwrap().strip_prefix("listening on ").unwrap().into();
        Self { url, child }
    }

    pub(crate) async fn stop(&mut self) {
        self.child.kill().await.unwrap();
    }

    /// Has a mock do something.
    pub(crate) async fn does(&self, what: &str, with: Value) -> Value {
        tandem_tls::install();
        let client = reqwest::Client::builder().no_proxy().tls_certs_only([]).build().unwrap();
        let answer = client.post(format!("{}/do/{what}", self.url)).json(&with).send().await;
        answer.unwrap().json().await.unwrap()
    }
}

pub(crate) fn outgoing(delivery: &str, to: &str, text: &str) -> Outgoing {
    let (delivery, to, text) = (delivery.into(), to.into(), text.into());
    Outgoing { delivery, conversation: 7, to, text, ..Outgoing::default() }
}

pub(crate) fn file(name: &str, content: &[u8]) -> Attachment {
    Attachment { name: name.into(), content: content.into() }
}
