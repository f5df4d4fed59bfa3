//! The certificate that the node currently serves to browsers, and its responses to ACME challenges.
//!
//! Handles neither files nor ACME orders; `tandem_http::https` stores its results here. An open connection keeps the
//! certificate that it began with.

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

/// The most pending challenge responses: one for each name of an order, with one order at a time.
const ANSWERS_MAX: usize = 100;

/// The current certificate and the pending challenge responses.
#[derive(Debug, Default)]
pub struct Shown {
    identity: RwLock<Option<Arc<Identity>>>,
    answers: Mutex<BTreeMap<String, String>>,
    required: AtomicBool,
    needs: Mutex<Option<String>>,
}

impl Shown {
    /// Serves this certificate from now on.
    pub fn show(&self, identity: Identity) {
        let mut shown = self.identity.write().unwrap_or_else(PoisonError::into_inner);
        *shown = Some(Arc::new(identity));
    }

    /// Stops serving a certificate.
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

    /// The certificate being served, if there is one.
    #[must_use]
    pub fn identity(&self) -> Option<Arc<Identity>> {
        self.identity.read().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Seconds until the certificate expires: 0 without one, negative once it has expired.
    #[must_use]
    pub fn expires_in(&self, now_ms: u64) -> i64 {
        let left = |identity: Arc<Identity>| {
            let left = i128::from(identity.expires_ms) - i128::from(now_ms);
            i64::try_from(left.div_euclid(1_000)).unwrap_or(i64::MAX)
        };
        self.identity().map_or(0, left)
    }

    /// The warning for the operator, if the certificate expires soon or has expired.
    #[must_use]
    pub fn expires_soon(&self, now_ms: u64) -> Option<String> {
        let identity = self.identity()?;
        Some(format!(
            "the certificate for {} {}",
            identity.names.join(", "),
            identity.expires_soon(now_ms)?
        ))
    }

    /// Stores the response to an ACME challenge.
    pub fn answer(&self, token: &str, answer: String) {
        let mut answers = self.answers.lock().unwrap_or_else(PoisonError::into_inner);
        if answers.len() >= ANSWERS_MAX {
            answers.clear();
        }
        answers.insert(token.to_owned(), answer);
    }

    /// The response to the challenge with this token.
    pub fn answer_of(&self, token: &str) -> Option<String> {
        let answers = self.answers.lock().unwrap_or_else(PoisonError::into_inner);
        answers.get(token).cloned()
    }

    /// Drops the challenge responses once the order has ended.
    pub fn forget_answers(&self) {
        self.answers.lock().unwrap_or_else(PoisonError::into_inner).clear();
    }
}

impl ResolvesServerCert for Shown {
    fn resolve(&self, _: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        self.identity().map(|identity| Arc::clone(&identity.key))
    }
}
