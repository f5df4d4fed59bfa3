//! How a call's commands reach the log, and what happens when they do not.

use std::time::{Duration, Instant};

use tandem_center::{Command, Rejected, Seen};
use tandem_replica::ProposalError;

use super::{Message, State, refer};

impl State {
    /// Updates a delayed report with the current playback position, or with how long ago the leg ended.
    fn dated(&self, mut command: Command) -> Command {
        let Command::Report { seen, .. } = &mut command else { return command };
        if let Seen::IvrProgress { seq, offset_ms } = seen {
            *offset_ms = self.performer.progress(*seq, Instant::now()).unwrap_or(*offset_ms);
        }
        if let Seen::LegEnded { leg, cause } | Seen::LegEndedBefore { leg, cause, .. } = *seen {
            *seen = match self.ends.get(&leg).map(Instant::elapsed).filter(|ago| *ago >= LATE) {
                Some(ago) => {
                    let ago_ms = u32::try_from(ago.as_millis()).unwrap_or(u32::MAX);
                    Seen::LegEndedBefore { leg, cause, ago_ms }
                }
                None => Seen::LegEnded { leg, cause },
            };
        }
        command
    }

    /// Proposes a command; when it is committed the changed value comes back as
    /// [`Message::Changed`], so only failures are reported to the actor.
    pub(super) fn propose(&self, command: Command) {
        self.propose_and(command, None);
    }

    /// Proposes a command, and delivers `then` to the actor when it is committed.
    pub(super) fn propose_then(&self, command: Command, then: Message) {
        self.propose_and(command, Some(then));
    }

    fn propose_and(&self, command: Command, then: Option<Message>) {
        let me = self.me.clone();
        let command = self.dated(command);
        if let Some(local) = &self.local {
            let next = match local.apply(&self.node, command.clone()) {
                Ok(_) => then,
                Err(why) => Some(Message::Rejected(Box::new(command), why)),
            };
            return drop(next.map(|next| me.send_message(next)));
        }
        let bytes = command.clone().of_epoch(self.epoch).encode(self.node.version());
        let Ok(bytes) = bytes else {
            let not_yet =
                Message::NotCommitted(Box::new(command), ProposalError::NotYet, then.map(Box::new));
            return drop(me.send_message(not_yet));
        };
        self.node.replica.propose_unhurried(bytes, move |outcome| match outcome {
            Ok(answer) => {
                if let Err(why) = answer.reply {
                    let _ = me.send_message(Message::Rejected(Box::new(command), why));
                } else if let Some(then) = then {
                    let _ = me.send_message(then);
                }
            }
            Err(error) => {
                let then = then.map(Box::new);
                let _ = me.send_message(Message::NotCommitted(Box::new(command), error, then));
            }
        });
    }

    /// The state has changed since this command was proposed.
    pub(super) fn rejected(&mut self, now: Instant, command: &Command, why: &Rejected) {
        if self.is_anothers(command, why) {
            tracing::debug!(call = %self.id, %why, "the INVITE is for the node that has the address now");
            self.forsake();
        } else if matches!(command, Command::Arrived(_)) {
            tracing::info!(call = %self.id, %why, "the call is not taken");
            // If it exists, an earlier proposal was committed whose result was lost.
            let is_lost = self.call.is_none() && !matches!(why, Rejected::CallExists { .. });
            if is_lost && !self.call_locally() {
                self.refuse_uncommitted(now, 503);
            }
        } else if matches!(why, Rejected::CallMoved { .. }) {
            // The state that says so is on its way, and will end this actor.
            tracing::debug!(call = %self.id, %why, "a report of another epoch");
        } else {
            self.node.report_rejection(why);
            tracing::debug!(call = %self.id, %why, ?command, "the state has moved on");
            if let Some(
                &(Seen::Referred { leg, .. }
                | Seen::ReferredWith { leg, .. }
                | Seen::ReferredByTrunk { leg, .. }),
            ) = command.seen()
            {
                self.refuse_refer(now, leg, refer::refusal_of_refer(why));
            }
            // An earlier proposal of it may have been committed.
            if let Some(&Seen::LegAnswered { leg, .. }) = command.seen() {
                self.answer_kept(leg);
            }
        }
    }

    /// A call's commands are idempotent, so they are proposed again until they are committed or the call is gone. A
    /// caller's wait is bounded elsewhere: an arrival that cannot be committed is refused, and SIP timers end the rest.
    pub(super) fn not_committed(
        &mut self,
        now: Instant,
        (command, then): (Box<Command>, Option<Box<Message>>),
        error: ProposalError,
    ) {
        tracing::debug!(call = %self.id, %error, "not committed");
        let passes = matches!(
            error,
            ProposalError::NoLeader | ProposalError::Unknown | ProposalError::NotYet
        );
        if matches!(*command, Command::Arrived { .. }) && !passes {
            return self.give_arrival_up(now);
        }
        if error == ProposalError::Stopped {
            return;
        }
        drop(self.me.send_after(PROPOSE_AGAIN, move || Message::Again(command, then)));
    }

    /// Proposes a command again. A leg's dialog may have changed meanwhile, so its current state is used.
    pub(super) fn propose_again(&mut self, now: Instant, command: Command, then: Option<Message>) {
        if matches!(command, Command::Arrived { .. }) {
            return self.arrive_again(now, command);
        }
        if let Command::Report { call, seen: Seen::WireChanged { leg, .. }, .. } = command
            && let Some(live) = self.legs.get(&leg)
        {
            let wire = live.committed(now).encode(self.node.version());
            // The answer to a re-INVITE waits for this commit.
            let waits = live.dialog.awaits_reanswer();
            let then = then.or_else(|| waits.then_some(Message::Reanswer(leg)));
            return self.propose_and(Seen::WireChanged { leg, wire }.of(call), then);
        }
        self.propose_and(command, then);
    }
}

/// A leg's end that is reported this late includes when it happened. No election takes this long.
const LATE: Duration = Duration::from_millis(750);

/// Between two tries of a proposal: a part of the time that an election takes.
pub(super) const PROPOSE_AGAIN: Duration = Duration::from_millis(100);
