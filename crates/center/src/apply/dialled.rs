//! Numbers in commands, as people wrote and pasted them and phones and trunks sent them, and where they lead.

use std::sync::Arc;

use super::call_limits::Bill;
use crate::directory::Destination;
use crate::leg::Attempt;
use crate::numbering::dial_string;
use crate::service::Instruction;
use crate::timeline::What;
use crate::turn::Turn;
use crate::{
    AgentCommand, CallId, Center, Command, InviteFailure, LegNumber, LegState, Rejected, Reply,
    Route, Seen,
};

impl Center {
    /// Where a number leads that a desk, a flow or a service dials, or that is called back.
    ///
    /// From version 5 on, a customer's number needs no trunk prefix, and text that is no number never
    /// reaches a trunk. Calls that phones dial use [`crate::Directory::destination`] alone, by which
    /// the node decides whether to ask for the phone's password.
    pub(super) fn destination(&self, number: &str) -> Option<Destination> {
        if self.version() < 5 || self.directory.is_ours(number) {
            return self.directory.destination(number);
        }
        let number = dial_string(number)?;
        let with_prefix = || self.directory.outside_with_prefix(&number).map(Destination::Outside);
        let as_written = self.directory.destination(&number);
        if matches!(&as_written, Some(Destination::Outside(way)) if self.truncates_emergency_number(way))
        {
            return None;
        }
        if matches!(&as_written, Some(Destination::Outside(way)) if self.directory.garbles(way)) {
            return with_prefix().or(as_written);
        }
        as_written.or_else(with_prefix)
    }

    /// Where a flow's transfer leads. Version 5 knows only numbers.
    #[must_use]
    pub fn transfer_target(&self, number: &str, named: Option<&Route>) -> Option<Destination> {
        match named.filter(|_| self.version() >= 6) {
            Some(route) => self.leads_somewhere(route).then(|| Destination::Inside(route.clone())),
            None => self.destination(number),
        }
    }

    /// Staff reach a queue as `queue:ID`, because one behind a menu may have no number.
    pub(super) fn named_queue(&self, dialled: &str) -> Option<Destination> {
        let route = Route::named(dialled).filter(|_| self.version() >= 6)?;
        self.directory.queues.contains_key(route.queue()?).then_some(Destination::Inside(route))
    }

    /// Sends a call to a number that was dialled here.
    pub(super) fn send_to(&mut self, turn: &mut Turn, id: CallId, destination: Destination) {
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
        let Some(Destination::Outside(outside)) = self.destination(number) else {
            return Vec::new();
        };
        let ways = self.directory.ways(&outside.prefix).filter(|(rule, _)| {
            let limited = self.bill(self.at, &Bill::default(), rule, &outside.number).err();
            limited.is_none_or(|limited| limited.reason.is_daily())
        });
        ways.map(|(rule, _)| (Arc::clone(&rule.trunk), rule.rewrite(&outside.number))).collect()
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
        let dialled = |number: &mut Arc<str>| {
            tidy(number);
            if self.version() >= 5
                && !self.directory.is_ours(number)
                && let Some(clean) = dial_string(number)
            {
                *number = clean.into();
            }
        };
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
