//! Erasure of a person: what the centre forgets, and what remains of the record of a call.
//!
//! The records decide whose calls these are. Times, queues, agents and outcomes stay, so reports do not change.

use std::sync::Arc;

use crate::turn::Turn;
use crate::{Cdr, Center, Rejected, Reply};

/// What replaces an erased text.
pub const ERASED: &str = "[erased]";

/// The beginning of the pseudonym that replaces an erased telephone number.
pub const PSEUDONYM_PREFIX: &str = "erased-";

/// Numbers in one [`crate::Command::ForgetCaller`]. A node splits longer lists.
pub const FORGOTTEN_NUMBERS_MAX: usize = 256;

impl Cdr {
    /// Removes the variables, and replaces the calling number and name, the called number, or both.
    pub fn anonymise(&mut self, from: Option<&str>, to: Option<&str>) {
        if let Some(pseudonym) = from {
            (self.from.number, self.from.name) = (pseudonym.into(), None);
        }
        if let Some(pseudonym) = to {
            self.to = pseudonym.into();
        }
        self.variables.clear();
    }

    /// Whether this is `original` after an erasure, with no other difference.
    pub(crate) fn is_anonymised(&self, original: &Self) -> bool {
        let [from, to] = [&*self.from.number, &*self.to]
            .map(|number| number.starts_with(PSEUDONYM_PREFIX).then_some(number));
        let mut expected = original.clone();
        expected.anonymise(from, to);
        from.or(to).is_some() && expected == *self
    }
}

impl Center {
    /// Forgets who last talked with these numbers, and takes their voicemail out of the queues.
    pub(crate) fn forget_caller(
        &mut self,
        turn: &mut Turn,
        numbers: &[Arc<str>],
    ) -> Result<Reply, Rejected> {
        let (size, max) = (numbers.len(), FORGOTTEN_NUMBERS_MAX);
        if size > max {
            return Err(Rejected::TooLarge { what: "list of numbers", size, max });
        }
        for number in numbers {
            if let Some(served) = self.served.remove(number) {
                self.served_order.remove(&(served.at, number.clone()));
                turn.outcome.touched.served.insert(number.clone());
            }
        }
        if !self.dialer.campaigns.is_empty() || !self.dialer.ended.is_empty() {
            let cancels_all = self.version() < 7;
            self.dialer.void_batches(turn, |call| cancels_all || numbers.contains(&call.number));
        }
        let waiting = self.messages.values().flat_map(|messages| messages.values());
        let theirs = waiting.filter(|message| numbers.contains(&message.from.number));
        let theirs: Vec<_> = theirs.map(|of| (of.queue.clone(), of.id.clone())).collect();
        for (queue, message) in theirs {
            self.end_message(turn, &queue, message, None);
        }
        Ok(Reply::Done)
    }
}
