//! Sends a call to the destination of a number, and tidies the numbers in commands. `resolve` finds the destination.

use std::sync::Arc;

use super::call_limits::Bill;
use super::resolve::Origin;
use crate::directory::{Destination, Outside};
use crate::leg::Attempt;
use crate::service::Instruction;
use crate::timeline::What;
use crate::turn::Turn;
use crate::{
    AgentCommand, CallId, Center, Command, InviteFailure, LegNumber, LegState, Rejected, Reply,
    Seen,
};

impl Center {
    /// Sends a call to a number that was dialled here.
    pub(super) fn send_to(&mut self, turn: &mut Turn, id: CallId, destination: Destination) {
        let id = self.call_with_caller(turn, id);
        match destination {
            Destination::Inside(route) => self.route(turn, id, &route),
            Destination::Outside(outside)
                if self.is_stranger(id) && !self.reaches_emergency_service(&outside) =>
            {
                self.refuse_stranger(turn, id);
            }
            Destination::Outside(outside) if self.truncates_emergency_number(&outside) => {
                let to = format!("nowhere ({})", self.no_way_to(&outside.number)).into();
                self.note(turn, id, What::SentOn { to });
                self.refuse(turn, id, 404);
            }
            Destination::Outside(outside) => {
                self.note_emergency(turn, id, &outside);
                let Some(call) = self.calls.get(&id) else { return };
                let payers = self.payers(call);
                let attempt = Attempt::first(outside.clone(), self.shown_by_dialler(id));
                match self.way_out(turn.at, call, attempt, &payers) {
                    Some(invitation) => self.dial_leg(turn, id, invitation),
                    None => {
                        let limited = self.limit_on(turn.at, &payers, &outside, None);
                        let end = self.no_way_out(turn, id, outside.number, limited);
                        self.end_call(turn, id, end);
                    }
                }
            }
        }
    }

    /// Fails a leg whose number is on the do-not-call list, and says so in the call's timeline.
    pub(super) fn leg_is_listed(
        &mut self,
        turn: &mut Turn,
        (id, number): (CallId, LegNumber),
    ) -> Result<Reply, Rejected> {
        let leg =
            self.looked_up(id)?.legs.get(&number).filter(|leg| leg.state == LegState::Dialing);
        let Some(attempt) = leg.and_then(|leg| leg.attempt.as_ref()) else {
            return Ok(Reply::Already);
        };
        let text =
            format!("{} is on the do-not-call list, and was not called", attempt.outside.number);
        if self.withdraws_attempt(turn, id) {
            return Ok(Reply::Done);
        }
        self.note(turn, id, What::Warning { text: text.into() });
        // 603 is final, so no other trunk is tried (RFC 3261 §21.6.2).
        self.leg_failed(turn, (id, number), InviteFailure::of_status(603, 603))
    }

    /// The number that the agent who dialled this call shows, if there is one of their own.
    fn shown_by_dialler(&self, id: CallId) -> Option<Arc<str>> {
        let first = self.calls.get(&id)?.legs.get(&LegNumber::FIRST)?;
        self.config_of(first.role.agent()?)?.shows.clone()
    }

    /// The trunks by which a desk or a campaign reaches a number, each with the number that it is sent. Those on which
    /// the number is closed are left out.
    #[must_use]
    pub fn trunks_to(&self, number: &str) -> Vec<(Arc<str>, Arc<str>)> {
        let Some(Destination::Outside(outside)) = self.resolve(Origin::Settings, number) else {
            return Vec::new();
        };
        self.trunks_of_way(&outside)
    }

    /// The same for a way out that is known.
    #[must_use]
    pub fn trunks_of_way(&self, outside: &Outside) -> Vec<(Arc<str>, Arc<str>)> {
        let ways = self.directory.ways(&outside.prefix).filter(|(rule, _)| {
            let limited = self.bill(self.at, &Bill::default(), rule, &outside.number).err();
            limited.is_none_or(|limited| limited.reason.is_daily())
        });
        ways.map(|(rule, _)| (Arc::clone(&rule.trunk), self.directory.sent(rule, &outside.number)))
            .collect()
    }

    /// What a call's timeline says of a number that leads nowhere. It is part of the replicated state,
    /// so older versions keep their words.
    pub(super) fn no_way_to(&self, number: &str) -> String {
        if self.version() < 5 {
            return format!("no rule says how to dial {number:?}");
        }
        if self.emergency_route(number).is_some() {
            return format!("cannot dial {number:?}: only staff can use the emergency route");
        }
        format!("cannot dial {number:?}: it is no number here, and no trunk's prefix matches it")
    }

    /// The command with its numbers as they are dialled and kept: digits, with nothing between them.
    #[expect(
        clippy::wildcard_enum_match_arm,
        reason = "the others have no numbers that people write"
    )]
    pub(super) fn tidied(&self, mut command: Command) -> Command {
        let tidy = |number: &mut Arc<str>| *number = self.directory.tidied(number);
        let dialled = |number: &mut Arc<str>| *number = self.as_dialled(number);
        match &mut command {
            Command::Arrived(arrived) => {
                tidy(&mut arrived.caller.number);
                tidy(&mut arrived.called);
            }
            Command::Desk {
                order:
                    AgentCommand::Dial { to, .. }
                    | AgentCommand::Consult { to, .. }
                    | AgentCommand::Deflect { to, .. }
                    | AgentCommand::Forward { to: Some(to), .. }
                    | AgentCommand::Transfer { to: Some(to), .. },
                ..
            }
            | Command::Report {
                seen: Seen::Referred { to, .. } | Seen::Forwarded { to, .. },
                ..
            } => dialled(to),
            Command::Instruct(instruct) => {
                if let Instruction::Transfer { number } = &mut instruct.instruction {
                    dialled(number);
                }
            }
            _ => {}
        }
        command
    }
}
