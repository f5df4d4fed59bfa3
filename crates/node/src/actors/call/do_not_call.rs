//! Refuses an INVITE, a REFER or a callback for a number that is on the do-not-call list for all calls.

use std::sync::Arc;
use std::time::Instant;

use tandem_center::{Call, Command, LegNumber, Seen};

use super::{Message, State};
use crate::do_not_call::OutsideNumber;

impl State {
    /// Proposes a command that may call an outside number, once the list allows that.
    pub(super) fn propose_dialling(&self, command: Command) {
        match self.node.number_to_check(&command) {
            Some(number) => self.propose_if_allowed(number, command, None),
            None => self.propose(command),
        }
    }

    /// The number to check before this leg is invited. The centre starts callbacks by itself, so no command has named it.
    pub(super) fn callback_to_check(&self, call: &Call, leg: LegNumber) -> Option<OutsideNumber> {
        call.call_back()?;
        call.legs.get(&leg).filter(|leg| leg.role.is_outside() && !leg.is_mobile())?;
        self.node.replica.read_local(|machine| OutsideNumber::of_callback(machine.center(), call))
    }

    /// `then` comes when the command is committed.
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
            // 603 is final, so no other trunk is tried (RFC 3261 §21.6.2).
            self.propose(Seen::LegFailed { leg, status: 603 }.of(self.id));
        } else if self.call.is_none() && !self.uncommitted_refused {
            self.refuse_uncommitted(now, status);
        }
    }
}
