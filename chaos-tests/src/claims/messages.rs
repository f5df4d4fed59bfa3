//! A message that a caller left waits until somebody deals with it: once each, whatever is lost.

use std::collections::BTreeSet;

use tandem_center::{Outcome, Record, RecordingId};

use super::{Broken, Step, broken};

/// What the records say of messages.
#[derive(Debug, Default)]
pub(crate) struct Messages {
    left: BTreeSet<RecordingId>,
    handled: BTreeSet<RecordingId>,
}

impl Messages {
    pub(crate) fn a_message_is_left_once_and_handled_once(
        &mut self,
        step: &Step<'_>,
        outcome: &Outcome,
    ) -> Result<(), Broken> {
        let claim = "a_message_is_left_once_and_handled_once";
        for record in &outcome.records {
            let (what, is_new) = match record {
                Record::Message(message) => ("left", self.left.insert(message.id.clone())),
                Record::Handled(handled) => {
                    let id = handled.message.clone();
                    ("handled", self.left.contains(&id) && self.handled.insert(id))
                }
                Record::Cdr(_)
                | Record::Disposition(_)
                | Record::Timeline(_)
                | Record::Stint(_)
                | Record::Score(_)
                | Record::Access(_)
                | Record::Published(_)
                | Record::ObjectsChanged(_)
                | Record::Forced(_)
                | Record::Agreed { .. }
                | Record::ClockSet(_)
                | Record::Expired(_)
                | Record::Moved(_)
                | Record::Entry(_) => continue,
            };
            if !is_new {
                return Err(broken(
                    claim,
                    format!("{record:?} is {what} a second time, or before"),
                ));
            }
        }
        for (queue, id) in &outcome.touched.messages {
            let waits = step.center.messages(queue).any(|message| message.id == *id);
            if waits != (self.left.contains(id) && !self.handled.contains(id)) {
                return Err(broken(claim, format!("message {id} waits: {waits}")));
            }
        }
        Ok(())
    }

    /// So many were left.
    pub(crate) fn count(&self) -> u64 {
        self.left.len() as u64
    }
}
