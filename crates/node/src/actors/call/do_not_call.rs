//! Refuses an INVITE, a REFER or a leg to a number that must not be called.

use std::sync::Arc;
use std::time::Instant;

use tandem_center::{Call, Command, LegNumber, Seen};

use super::{Message, State};
use crate::do_not_call::OutsideNumber;

/// The first format version in which a call's timeline says that a number is on the list.
const NOTES_LISTED_NUMBERS: u8 = 7;

impl State {
    /// Proposes a command that may call an outside number, once the list allows that.
    pub(super) fn propose_dialling(&self, command: Command) {
        match self.node.number_to_check(&command) {
            Some(number) => self.propose_if_allowed(number, command, None),
            None => self.propose(command),
        }
    }

    /// The number to check before this leg is invited. Flows, forwardings and callbacks dial numbers that no command has named.
    pub(super) fn leg_to_check(&self, call: &Call, leg: LegNumber) -> Option<OutsideNumber> {
        let leg = call.legs.get(&leg).filter(|leg| leg.role.is_outside())?;
        self.node.replica.read_local(|machine| OutsideNumber::of_leg(machine.center(), call, leg))
    }

    /// Whether this leg would take a call from an unknown address outside, which `center` cannot know yet.
    pub(super) fn is_closed_to_stranger(&self, call: &Call, leg: LegNumber) -> bool {
        let leg = call.legs.get(&leg).filter(|_| self.is_unmarked_stranger);
        leg.is_some_and(|leg| {
            !self.node.replica.read_local(|it| it.center().admits_leg_of_stranger(call, leg))
        })
    }

    /// The actor receives `then` when the command is committed.
    pub(super) fn propose_if_allowed(
        &self,
        number: OutsideNumber,
        command: Command,
        then: Option<Message>,
    ) {
        let (node, me, command) = (Arc::clone(&self.node), self.me.clone(), Box::new(command));
        tokio::spawn(async move {
            let message = match node.may_call(&number).await {
                Ok(true) => Message::Again(command, then.map(Box::new)),
                Ok(false) => Message::MayNotDial(command, 403),
                Err(_) => Message::MayNotDial(command, 503),
            };
            drop(me.send_message(message));
        });
    }

    pub(super) fn refuse_dialling(&mut self, now: Instant, command: &Command, status: u16) {
        tracing::info!(call = %self.id, status, "the do-not-call list forbids the number, or cannot be read");
        if let Some(&(Seen::Referred { leg, .. } | Seen::ReferredByTrunk { leg, .. })) =
            command.seen()
        {
            self.refuse_refer(now, leg, status);
        } else if let Some(&Seen::WireChanged { leg, .. }) = command.seen() {
            let says_why = status == 403 && self.node.version() >= NOTES_LISTED_NUMBERS;
            let (listed, failed) =
                (Seen::OnDoNotCallList { leg }, Seen::LegFailed { leg, status: 603 });
            self.propose(if says_why { listed } else { failed }.of(self.id));
        } else if self.call.is_none() && !self.uncommitted_refused {
            self.refuse_uncommitted(now, status);
        }
    }
}
