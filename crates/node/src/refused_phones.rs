//! Phones whose registration was refused at this node: when last, from where, and why.
//!
//! Keeps one refusal for each configured phone and none for unknown names, which bounds the size. The registrar decides what is
//! refused.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::{Mutex, MutexGuard, PoisonError};

/// One refusal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Refusal {
    /// In Unix milliseconds.
    pub at_ms: u64,
    /// Where the phone was seen.
    pub from: SocketAddr,
    /// The reason, as text.
    pub why: String,
}

/// The latest refusal of each phone.
#[derive(Debug, Default)]
pub struct RefusedPhones(Mutex<BTreeMap<String, Refusal>>);

impl RefusedPhones {
    /// Records the refusal of a configured phone.
    pub fn note(&self, phone: &str, refusal: Refusal) {
        let Refusal { from, why, .. } = refusal.clone();
        // Once, however often it tries.
        if self.all().insert(phone.to_owned(), refusal).is_none() {
            tracing::warn!(phone, %from, why, "a phone's registration is refused");
        }
    }

    /// Forgets the refusal of a phone that has now registered.
    pub fn forget(&self, phone: &str) {
        self.all().remove(phone);
    }

    /// Those that are still configured, as `is_known` says.
    pub fn known(&self, is_known: impl Fn(&str) -> bool) -> BTreeMap<String, Refusal> {
        let mut all = self.all();
        all.retain(|phone, _| is_known(phone));
        all.clone()
    }

    fn all(&self) -> MutexGuard<'_, BTreeMap<String, Refusal>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
