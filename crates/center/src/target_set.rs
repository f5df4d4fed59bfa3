//! The target set of a redirected call (RFC 3261 §8.1.3.4): where it was tried, and where it may still go.
//!
//! It is kept in the call's timeline, so a node that takes the call over goes on with the next target.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::leg::Role;

/// Targets that wait. Full: those with the lowest preference are dropped, since a call is not
/// redirected more often than this anyway.
const WAITING_MAX: usize = 8;

/// Two numbers that end in this many equal digits are taken for one phone: gateways put different
/// prefixes in front of a number.
const SAME_DIGITS: usize = 7;

/// See the file.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TargetSet {
    /// Targets that were called.
    tried: Vec<Target>,
    /// Targets that were not, best first.
    waiting: Vec<Target>,
    /// Whether one of the tried targets rang.
    pub(crate) rang: bool,
}

/// A number behind a trunk, or a SIP URI.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Target {
    pub(crate) role: Role,
    pub(crate) address: Arc<str>,
}

impl TargetSet {
    /// How many targets are left.
    #[must_use]
    pub fn waiting(&self) -> usize {
        self.waiting.len()
    }

    /// A target failed. If it rang, other ways to the same phone are dropped.
    pub(crate) fn failed(&mut self, target: Target, rang: bool) {
        if rang {
            self.rang = true;
            self.waiting.retain(|other| !other.is_same_phone(&target));
        }
        if !self.tried.contains(&target) {
            self.tried.push(target);
        }
    }

    /// Adds the contacts of a redirect, best first, in front of older ones. No target is added twice.
    pub(crate) fn add(&mut self, contacts: impl Iterator<Item = Target>) {
        let mut place = 0;
        for contact in contacts {
            if !self.tried.iter().chain(&self.waiting).any(|known| known.is(&contact)) {
                self.waiting.insert(place, contact);
                place += 1;
            }
        }
        self.waiting.truncate(WAITING_MAX);
    }

    /// Takes the best target that can be called now.
    pub(crate) fn take(&mut self, can_call: impl Fn(&Target) -> bool) -> Option<Target> {
        let place = self.waiting.iter().position(can_call)?;
        Some(self.waiting.remove(place))
    }
}

impl Target {
    fn is(&self, other: &Self) -> bool {
        self.role == other.role && self.address.eq_ignore_ascii_case(&other.address)
    }

    fn is_same_phone(&self, other: &Self) -> bool {
        self.phone() == other.phone()
    }

    /// The user without parameters; of a long number, its last digits.
    fn phone(&self) -> &str {
        let address = self.address.strip_prefix("sip:").unwrap_or(&self.address);
        let user = address.split(['@', ';']).next().unwrap_or(address);
        let end = user.get(user.len().saturating_sub(SAME_DIGITS)..);
        end.filter(|end| end.bytes().all(|byte| byte.is_ascii_digit())).unwrap_or(user)
    }
}
