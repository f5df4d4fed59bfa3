//! Phones whose registration was refused at this node: when last, from where, and why.
//!
//! Keeps one refusal of each phone that is configured, and no stranger's, so there are no more of them than
//! phones. Decides nothing: the registrar does.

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
    /// In words.
    pub why: String,
}

/// See the file.
#[derive(Debug, Default)]
pub struct RefusedPhones(Mutex<BTreeMap<String, Refusal>>);

impl RefusedPhones {
    /// This phone, which is configured, was refused.
    pub fn note(&self, phone: &str, refusal: Refusal) {
        let Refusal { from, why, .. } = refusal.clone();
        // Once, however often it tries.
        if self.all().insert(phone.to_owned(), refusal).is_none() {
            tracing::warn!(phone, %from, why, "a phone's registration is refused");
        }
    }

    /// This phone is registered.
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
