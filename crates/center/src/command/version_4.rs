//! Which commands version 4 has.
//!
//! That version is released. Its bytes are those of the present enums, so their variants keep their order and their
//! fields, and new variants go at the end.

use super::{Command, Seen};

/// Whether a node of version 4 can read this command.
pub(super) fn has(command: &Command) -> bool {
    if matches!(command, Command::Entry(entry) if &*entry.subject == "channel-status") {
        return false;
    }
    !matches!(command.seen(), Some(Seen::HandedOver | Seen::InviteFailed { .. }))
        && !matches!(command, Command::SetClock | Command::TrunkReport { .. })
}
