//! An inbox that keeps all that it is given, repetitions too, and a node that serves a mailbox into it.

use std::sync::{Arc, Mutex};

use tandem_channel_api::{Adapter, Heard, Inbox, Incoming, Later};

use super::until;

#[derive(Default)]
pub(crate) struct Kept {
    pub heard: Mutex<Vec<Heard>>,
    pub cursor: Mutex<Option<String>>,
    /// How many mails each commit had.
    pub commits: Mutex<Vec<usize>>,
    pub errors: Mutex<Vec<String>>,
}

impl Inbox for Kept {
    fn take(&self, heard: Vec<Heard>, cursor: Option<String>) -> Later<'_, anyhow::Result<()>> {
        Box::pin(async move {
            let is_poison = |it: &Heard| matches!(it, Heard::Message(it) if it.text == "poison");
            anyhow::ensure!(!heard.iter().any(is_poison), "the inbox will not have it");
            self.commits.lock().unwrap().push(heard.len());
            self.heard.lock().unwrap().extend(heard);
            *self.cursor.lock().unwrap() = cursor;
            Ok(())
        })
    }

    fn cursor(&self) -> Later<'_, anyhow::Result<Option<String>>> {
        Box::pin(async { Ok(self.cursor.lock().unwrap().clone()) })
    }
}

/// Serves until it is dropped.
pub(crate) struct Node(tokio::task::JoinHandle<()>);

impl Drop for Node {
    fn drop(&mut self) {
        self.0.abort();
    }
}

impl Kept {
    pub(crate) fn new() -> Arc<Self> {
        Arc::default()
    }

    pub(crate) fn served_by(self: &Arc<Self>, adapter: Arc<dyn Adapter>) -> Node {
        let kept = self.clone();
        Node(tokio::spawn(async move {
            while let Err(error) = adapter.serve(kept.clone()).await {
                kept.errors.lock().unwrap().push(error.to_string());
                tokio::time::sleep(std::time::Duration::from_millis(10)).await;
            }
        }))
    }

    pub(crate) fn messages(&self) -> Vec<Incoming> {
        let message = |heard: &Heard| match heard {
            Heard::Message(message) => Some((**message).clone()),
            Heard::Receipt { .. } => None,
        };
        self.heard.lock().unwrap().iter().filter_map(message).collect()
    }

    /// The subjects of all that has come, once this one has.
    pub(crate) async fn up_to(&self, last: &str) -> Vec<String> {
        let subjects = || self.messages().into_iter().map(|it| it.subject).collect::<Vec<_>>();
        until(last, || subjects().iter().any(|subject| subject == last)).await;
        subjects()
    }
}
