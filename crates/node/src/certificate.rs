//! What the node shows browsers: the certificate that holds now, and the answers that an authority
//! wants to see.
//!
//! Owns neither files nor orders; `tandem_http::https` puts in here what it has. A connection that is open
//! keeps the certificate that it began with.

pub mod constraints;
pub mod identity;
pub mod setup;
pub mod upload;

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError, RwLock};

use rustls::server::{ClientHello, ResolvesServerCert};
use rustls::sign::CertifiedKey;
use tandem_host::alarms::Condition;
use tandem_protocol::alarm::Kind;

use crate::certificate::identity::Identity;

/// Answers that wait for an authority: one for each name of an order, and an order at a time.
const ANSWERS_MAX: usize = 100;

/// See the file.
#[derive(Debug, Default)]
pub struct Shown {
    identity: RwLock<Option<Arc<Identity>>>,
    answers: Mutex<BTreeMap<String, String>>,
    required: AtomicBool,
    needs: Mutex<Option<String>>,
}

impl Shown {
    /// From now on this one is shown.
    pub fn show(&self, identity: Identity) {
        let mut shown = self.identity.write().unwrap_or_else(PoisonError::into_inner);
        *shown = Some(Arc::new(identity));
    }

    /// From now on none is shown.
    pub fn clear(&self) {
        *self.identity.write().unwrap_or_else(PoisonError::into_inner) = None;
    }

    /// Sets whether an administrator has closed plain HTTP.
    pub fn require(&self, required: bool) {
        self.required.store(required, Ordering::Relaxed);
    }

    /// Whether an administrator has closed plain HTTP.
    #[must_use]
    pub fn is_required(&self) -> bool {
        self.required.load(Ordering::Relaxed)
    }

    /// Sets what an administrator has to do about the setup, if anything.
    pub fn set_needs(&self, needs: Option<String>) {
        *self.needs.lock().unwrap_or_else(PoisonError::into_inner) = needs;
    }

    /// The alarm that says so.
    pub(crate) fn alarm(&self) -> Option<Condition> {
        let detail = self.needs.lock().unwrap_or_else(PoisonError::into_inner).clone()?;
        Some(Condition { kind: Kind::HttpsSetupNeeded, about: None, detail, mark: None })
    }

    /// What is shown; none before there is one.
    #[must_use]
    pub fn identity(&self) -> Option<Arc<Identity>> {
        self.identity.read().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// For how many seconds the certificate still holds; 0 without one, below 0 when it is over.
    #[must_use]
    pub fn expires_in(&self, now_ms: u64) -> i64 {
        let left = |identity: Arc<Identity>| {
            let left = i128::from(identity.expires_ms) - i128::from(now_ms);
            i64::try_from(left.div_euclid(1_000)).unwrap_or(i64::MAX)
        };
        self.identity().map_or(0, left)
    }

    /// What an operator is told when it is time to look.
    #[must_use]
    pub fn expires_soon(&self, now_ms: u64) -> Option<String> {
        let identity = self.identity()?;
        Some(format!(
            "the certificate for {} {}",
            identity.names.join(", "),
            identity.expires_soon(now_ms)?
        ))
    }

    /// The authority will ask for this.
    pub fn answer(&self, token: &str, answer: String) {
        let mut answers = self.answers.lock().unwrap_or_else(PoisonError::into_inner);
        if answers.len() >= ANSWERS_MAX {
            answers.clear();
        }
        answers.insert(token.to_owned(), answer);
    }

    /// What it is to see there.
    pub fn answer_of(&self, token: &str) -> Option<String> {
        let answers = self.answers.lock().unwrap_or_else(PoisonError::into_inner);
        answers.get(token).cloned()
    }

    /// The order is over.
    pub fn forget_answers(&self) {
        self.answers.lock().unwrap_or_else(PoisonError::into_inner).clear();
    }
}

impl ResolvesServerCert for Shown {
    fn resolve(&self, _: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        self.identity().map(|identity| Arc::clone(&identity.key))
    }
}
