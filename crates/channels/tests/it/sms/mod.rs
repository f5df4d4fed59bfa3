//! The SMS adapters against services that repeat, hang up and lie. Needs `npm --prefix crates/channels/tests/sms ci`.
#![expect(clippy::unwrap_used, reason = "a helper of a test fails like the test")]

mod cmpp;
mod gateway;
mod mms;
mod providers;
mod server;
mod smpp;

use std::sync::atomic::{AtomicBool, Ordering::SeqCst};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use serde::de::DeserializeOwned;
use tandem_channel_api::{Adapter, Delivery, Heard, Inbox, Later, Outgoing, Secrets, Sent};
use tokio::task::JoinHandle;

const SECRET: &str = "p&ss w+rd";
const TOKEN: &str = "0123456789abcdef";
const CUSTOMER: &str = "+8613800138000";

fn secrets() -> Secrets {
    Secrets { secret: SECRET.into(), token: TOKEN.into(), ..Secrets::default() }
}

/// The example under a heading of the manual.
fn documented<T: DeserializeOwned>(heading: &str) -> T {
    let manual = include_str!("../../../../../docs/administer/sms.md");
    let (_, section) = manual.split_once(&format!("# {heading}")).unwrap();
    let example = section.split("```").nth(1).unwrap();
    toml::from_str(example.splitn(3, '\n').nth(2).unwrap()).unwrap()
}

fn outgoing(text: &str) -> Outgoing {
    Outgoing {
        delivery: "7-1".into(),
        to: CUSTOMER.into(),
        text: text.into(),
        ..Outgoing::default()
    }
}

fn accepted(ids: &[&str]) -> Sent {
    Sent::Accepted(ids.iter().map(|&id| id.into()).collect())
}

fn receipt(id: &str, delivery: Delivery, detail: &str) -> Heard {
    Heard::Receipt { id: id.into(), delivery, detail: detail.into() }
}

fn send(adapter: &Arc<dyn Adapter>, text: &str) -> JoinHandle<Sent> {
    let (adapter, message) = (adapter.clone(), outgoing(text));
    tokio::spawn(async move { adapter.send(message).await })
}

/// Empty: the check could verify nothing.
fn checked(adapter: &Arc<dyn Adapter>) -> JoinHandle<Result<String, String>> {
    let adapter = adapter.clone();
    tokio::spawn(async move {
        adapter.check().await.map(Option::unwrap_or_default).map_err(|it| format!("{it:#}"))
    })
}

/// Ends with the reason.
fn serve(adapter: &Arc<dyn Adapter>, inbox: &Arc<Memory>) -> JoinHandle<String> {
    let (adapter, inbox) = (adapter.clone(), inbox.clone());
    tokio::spawn(async move { format!("{:#}", adapter.serve(inbox).await.unwrap_err()) })
}

async fn soon<T>(future: impl Future<Output = T>) -> T {
    tokio::time::timeout(Duration::from_secs(60), future).await.unwrap()
}

/// An inbox that knows repetitions by their ids, and that can fail or be slow.
#[derive(Default)]
struct Memory {
    heard: Mutex<Vec<Heard>>,
    cursor: Mutex<Option<String>>,
    fails_once: AtomicBool,
    gate: tokio::sync::Mutex<()>,
}

impl Memory {
    fn heard(&self) -> Vec<Heard> {
        self.heard.lock().unwrap().clone()
    }

    fn texts(&self) -> Vec<String> {
        let text = |heard| match heard {
            Heard::Message(message) => {
                assert_eq!(message.from, CUSTOMER);
                Some(message.text)
            }
            Heard::Receipt { .. } => None,
        };
        self.heard().into_iter().filter_map(text).collect()
    }

    async fn until(&self, holds: impl Fn(&Self) -> bool) {
        soon(async {
            while !holds(self) {
                tokio::time::sleep(Duration::from_millis(10)).await;
            }
        })
        .await;
    }
}

impl Inbox for Memory {
    fn take(&self, heard: Vec<Heard>, cursor: Option<String>) -> Later<'_, anyhow::Result<()>> {
        Box::pin(async move {
            let _open = self.gate.lock().await;
            anyhow::ensure!(!self.fails_once.swap(false, SeqCst), "no leader");
            let name = |heard: &Heard| match heard {
                Heard::Message(message) => message.id.clone(),
                Heard::Receipt { .. } => None,
            };
            let mut all = self.heard.lock().unwrap();
            for one in heard {
                if name(&one).is_none() || all.iter().all(|known| name(known) != name(&one)) {
                    all.push(one);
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
