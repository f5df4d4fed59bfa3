//! Refuses an INVITE or a REFER for a number that is on the do-not-call list for all calls.

use std::sync::Arc;
use std::time::Instant;

use tandem_center::{Command, Seen};

use super::{Message, State};

impl State {
    /// Proposes a command that may call an outside number, once the list allows that.
    pub(super) fn propose_dialling(&self, command: Command) {
        let Some(number) = self.node.number_to_check(&command) else {
            return self.propose(command);
        };
        let (node, me, command) = (Arc::clone(&self.node), self.me.clone(), Box::new(command));
        tokio::spawn(async move {
            let message = match node.may_call(&number).await {
                Ok(true) => Message::Again(command, None),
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
        } else if self.call.is_none() && !self.uncommitted_refused {
            self.refuse_uncommitted(now, status);
        }
    }
}
