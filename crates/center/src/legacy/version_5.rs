//! Which commands version 5 has.
//!
//! That version is released. Its bytes are those of the present enums, so their variants keep their order and their
//! fields, and new variants go at the end.

use crate::dialer::DialerCommand;
use crate::flow::{BOT_EVENTS, IvrResult};
use crate::{Command, Seen};

/// Rules that came with version 6.
const NEW_RULES: [&str; 11] = [
    "backups",
    "bots",
    BOT_EVENTS,
    "call-archive",
    "campaign-callbacks",
    "campaign-leads",
    "campaign-opt-outs",
    "campaign-results",
    "recording-compression",
    "request-answers",
    "voicemail-mail",
];

/// Each of these recognises commands that came with version 6.
const IS_NEW: &[fn(&Command) -> bool] = &[
    |command| matches!(command, Command::SetEmergencyRoutes(_) | Command::LocalCall(_)),
    has_new_flow_keys,
    |command| matches!(command, Command::Revoke(_) | Command::NoteSignIn(..)),
    |command| matches!(command, Command::ChangeObjects(_)),
    |command| matches!(command, Command::Entry(entry) if NEW_RULES.contains(&&*entry.subject)),
    |command| matches!(command.seen(), Some(Seen::Ivr { result: IvrResult::Turn(_), .. })),
    |command| matches!(command.seen(), Some(Seen::Beep | Seen::TalksOn)),
    |command| {
        matches!(
            command.seen(),
            Some(
                Seen::LegUnreachable { .. } | Seen::Forwarded { .. } | Seen::ReferredByTrunk { .. }
            )
        )
    },
    has_mobile_phones,
    |command| matches!(command, Command::Dialer(command) if is_new_to_dialer(command)),
];

/// Whether a node of version 5 can read this command.
pub(super) fn has(command: &Command) -> bool {
    !IS_NEW.iter().any(|is_new| is_new(command))
}

fn has_new_flow_keys(command: &Command) -> bool {
    let directory = super::version_4::directory(command);
    directory.into_iter().flat_map(super::version_4::flows).any(|flow| flow.needs_version_6())
}

fn has_mobile_phones(command: &Command) -> bool {
    let mut people =
        super::version_4::directory(command).into_iter().flat_map(|of| of.agents.values());
    people.any(|person| person.device.starts_with(crate::directory::MOBILE))
}

fn is_new_to_dialer(command: &DialerCommand) -> bool {
    match command {
        DialerCommand::SetTerms { terms, .. } => terms.auto_answer.is_some(),
        DialerCommand::Forget { .. } => false,
        DialerCommand::Dial(batch) => (batch.tickets.iter()).any(|ticket| {
            ticket.egress.is_some()
                || ticket.history.limits.is_some()
                || ticket.history.capped_until.is_some()
        }),
        DialerCommand::LeaveMessage { .. } => true,
    }
}
