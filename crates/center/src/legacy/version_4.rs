//! Which commands version 4 has.
//!
//! That version is released. Its bytes are those of the present enums, so their variants keep their order and their
//! fields, and new variants go at the end.

use crate::flow::{Flow, Operation};
use crate::{Command, Directory, Seen};

/// The rules that it has. The commands of any other feature wait until all nodes are upgraded.
const RULES: [&str; 9] = [
    "article",
    "conversation",
    "customers",
    "deadlines",
    "files",
    "learning",
    "orders",
    "outbox",
    "prompts",
];

/// Whether a node of version 4 can read this command.
pub(super) fn has(command: &Command) -> bool {
    let is_new = |flow: Flow| {
        flow.has_speech_keys()
            || flow.fax_steps().next().is_some()
            || flow.feature_steps().any(|step| step.operation == Operation::QUERY)
            || flow.feature_steps().any(|step| step.on_unavailable.is_some())
    };
    if directory(command).is_some_and(|directory| flows(directory).any(is_new)) {
        return false;
    }
    if matches!(command, Command::Entry(entry) if !RULES.contains(&&*entry.subject)) {
        return false;
    }
    !matches!(command.seen(), Some(Seen::HandedOver | Seen::InviteFailed { .. }))
        && !matches!(command, Command::SetClock | Command::Fraud(_) | Command::TrunkReport { .. })
        && !matches!(
            command,
            Command::ForgetCaller { .. } | Command::Dialer(_) | Command::DialFax(_)
        )
        && !matches!(command, Command::Sites(_) | Command::Account(_))
        && !matches!(command.seen(), Some(Seen::AnsweredBy { .. } | Seen::FaxTone))
}

/// The directory that a command brings.
#[expect(clippy::wildcard_enum_match_arm, reason = "the others bring none")]
pub(super) fn directory(command: &Command) -> Option<&Directory> {
    match command {
        Command::Configure(directory) | Command::Reconfigure { directory, .. } => Some(directory),
        Command::Publish(publication) => Some(&publication.directory),
        _ => None,
    }
}

pub(super) fn flows(directory: &Directory) -> impl Iterator<Item = Flow> {
    directory.flows.iter().filter_map(|(name, text)| Flow::parse(name, text).ok())
}
