//! Where the node's speech process is at the moment, and which speech engines fail.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use tandem_settings::config::types::Secret;
use tandem_speech_api::Status;
use tokio::sync::watch;

/// A speech process that answers.
#[derive(Clone, Debug)]
pub struct Endpoint {
    /// `http://host:port`, without a slash at the end.
    pub url: String,
    /// The bearer token of every request.
    pub token: Secret,
    /// What it can do.
    pub status: Status,
    /// It counts as frozen when a sign of life takes longer.
    pub timeout: Duration,
}

/// A handle; its clones name the same process. The node's supervisor keeps it current.
#[derive(Clone, Debug)]
pub struct Process {
    sender: watch::Sender<Option<Arc<Endpoint>>>,
    seen: watch::Receiver<Option<Arc<Endpoint>>>,
    failures: Arc<Mutex<BTreeMap<&'static str, String>>>,
}

impl Default for Process {
    fn default() -> Self {
        let (sender, seen) = watch::channel(None);
        Self { sender, seen, failures: Arc::default() }
    }
}

impl Process {
    /// None while there is no process, or it does not answer.
    #[must_use]
    pub fn current(&self) -> Option<Arc<Endpoint>> {
        self.seen.borrow().clone()
    }

    /// Waits for a change that this clone has not waited for yet.
    pub async fn changed(&mut self) {
        let _we_hold_a_sender = self.seen.changed().await;
    }

    /// Waits until this endpoint is gone.
    pub async fn lost(&self, endpoint: &Arc<Endpoint>) {
        let mut seen = self.seen.clone();
        let is_gone = |now: &Option<_>| !now.as_ref().is_some_and(|now| Arc::ptr_eq(now, endpoint));
        let _we_hold_a_sender = seen.wait_for(is_gone).await;
    }

    /// The process has appeared or gone.
    pub fn set(&self, endpoint: Option<Endpoint>) {
        self.sender.send_if_modified(|now| {
            let before = std::mem::replace(now, endpoint.map(Arc::new));
            before.is_some() || now.is_some()
        });
    }

    /// Says why an engine fails, or that it works again. A failure that lasts raises an alarm.
    pub fn report(&self, engine: &'static str, failure: Option<String>) {
        let mut failures = self.failures.lock().unwrap_or_else(PoisonError::into_inner);
        match failure {
            Some(why) => failures.insert(engine, why),
            None => failures.remove(engine),
        };
    }

    /// All current failures in one sentence.
    #[must_use]
    pub fn failures(&self) -> Option<String> {
        let failures = self.failures.lock().unwrap_or_else(PoisonError::into_inner);
        let all: Vec<_> = failures.iter().map(|(engine, why)| format!("{engine}: {why}")).collect();
        (!all.is_empty()).then(|| all.join("; "))
    }
}
