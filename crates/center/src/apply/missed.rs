//! Whom to call back: a person's missed calls, and customers whose connection was lost. Since version 6.
//!
//! They are entries in the mailboxes, beside voicemail. The next conversation with that number clears them.

use crate::record::Message;
use crate::turn::Turn;
use crate::{AgentId, Call, Cause, Center, MessageKind, Phase, QueueId, RecordingId, Side};

impl Center {
    /// A call has ended without a voicemail. `call` is what it was before.
    pub(super) fn list_missed_call(
        &mut self,
        turn: &mut Turn,
        call: &Call,
        (by, cause): (Side, Cause),
    ) {
        if self.version() < 6 || cause == Cause::Transferred {
            return;
        }
        // Who is lost in a menu has reached nobody yet, and who is lost in a survey has been served.
        let is_lost = cause == Cause::Lost
            && !matches!(call.phase, Phase::Ivr(_))
            && (by == Side::Caller || by == Side::Called && call.has_talked());
        let is_cut_off = call.cut_off_from.is_some();
        // A flow or an overflow has sent them to an outside number in vain.
        let is_unconnected = self.version() >= 7
            && call.last_dial_failure.is_some()
            && call.announced_end().is_some();
        let (kind, mailbox) = if let Some(person) =
            call.missed_by.as_ref().or(self.sender_of_customer(call))
        {
            (MessageKind::MissedCall, QueueId::mailbox_of(person))
        } else if (is_lost || is_cut_off || is_unconnected) && !call.customer().is_hidden() {
            let queue = call.queue.clone().filter(|queue| self.queues.contains(queue));
            let kind =
                if is_lost || is_cut_off { MessageKind::CutOff } else { MessageKind::MissedCall };
            (kind, queue.or_else(|| QueueId::mailbox_of(call.agent.as_ref()?)))
        } else {
            return;
        };
        let Some(queue) = mailbox else { return };
        let (id, from, left) = (kind.entry_of(call.id), call.customer(), turn.at);
        self.add_message(turn, Message { id, call: call.id, queue, from, left, length_ms: 0 });
    }

    /// The agent who has transferred or parked this customer, until somebody else takes them.
    pub(super) fn sender_of_customer<'a>(&self, call: &'a Call) -> Option<&'a AgentId> {
        let is_staff = call.legs.get(&call.served).is_some_and(|leg| leg.role.agent().is_some());
        let waits = self.version() >= 7 && !is_staff && call.conversation().is_none();
        call.recall.as_ref().filter(|_| waits)
    }

    /// An agent talks with this call's customer, so nobody in their queues has to call back.
    pub(super) fn clear_missed_calls(&mut self, turn: &mut Turn, call: &Call, agent: &AgentId) {
        if self.messages.is_empty() || self.version() < 6 {
            return;
        }
        let (customer, own) = (call.customer(), QueueId::mailbox_of(agent));
        let queues = self.config_of(agent).into_iter().flat_map(|config| &config.queues);
        let entries = queues.chain(&own).flat_map(|mailbox| self.messages(mailbox));
        let mut entries = entries.filter(|entry| !entry.is_voicemail()).peekable();
        if customer.is_hidden() || entries.peek().is_none() {
            return;
        }
        // Either number may have been dialled with a trunk's prefix.
        let numbering = self.directory.numbering.as_deref().cloned().unwrap_or_default();
        let plan = self.directory.dial_plan(numbering);
        let meanings = plan.meanings(&customer.number);
        let is_theirs = |from: &str| {
            customer.number.ends_with(from) && from.len() >= crate::numbering::DIGITS_MIN
                || plan.meanings(from).iter().any(|number| meanings.contains(number))
        };
        let entries = entries.filter(|entry| is_theirs(&entry.from.number));
        let done: Vec<(QueueId, RecordingId)> =
            entries.map(|of| (of.queue.clone(), of.id.clone())).collect();
        for (mailbox, entry) in done {
            self.end_message(turn, &mailbox, entry, Some(agent.clone()));
        }
    }
}
