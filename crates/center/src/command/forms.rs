//! The forms of a command in the log, one for each version that this build reads.
//!
//! Owns what is behind the version in a command's bytes. To change a command: see CONTRIBUTING.md.

use super::{Command, version_3, version_4, version_5};
use crate::version::whole;

/// A command that some node could not read: the version that the cluster has agreed on has none
/// such. It can be given once that has risen.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("version {version}, which all nodes read, has no such command, or none of that length")]
pub struct NotYet {
    pub(super) version: u8,
}

/// Appends the command as `version` writes it; false if that version has no such command.
pub(super) fn write(command: &Command, version: u8, bytes: &mut Vec<u8>) -> bool {
    if version < 6 && !version_5::has(command) {
        return false;
    }
    if version < 5 && matches!(command, Command::Arrived(new) if !new.variables.is_empty()) {
        return false;
    }
    match version {
        3 => return version_3::write(command).map(|form| bytes.extend(form)).is_some(),
        4 if !version_4::has(command) => return false,
        4..=6 => append(command, bytes),
        #[cfg(feature = "next-version")]
        7 => append(&rehearsal::Form::of(command), bytes),
        _ => return false,
    }
    true
}

/// Bytes of a command that nodes of this version send each other. From version 4 on the log alone says how many.
pub(super) fn bytes_max(version: u8) -> usize {
    if version >= 4 { usize::MAX } else { 1 << 20 }
}

/// Reads what [`write`] has written.
///
/// # Errors
/// It has not.
pub(super) fn read(version: u8, bytes: &[u8]) -> Result<Command, String> {
    match version {
        3 => version_3::read(bytes),
        4..=6 => whole(bytes),
        #[cfg(feature = "next-version")]
        7 => whole::<rehearsal::Form<Command>>(bytes)?.command(),
        _ => Err(format!("there is no version {version}")),
    }
}

fn append(form: &impl serde::Serialize, bytes: &mut Vec<u8>) {
    *bytes = postcard::to_extend(form, std::mem::take(bytes))
        .expect("commands have no sequences of unknown length and a vector takes all bytes");
}

/// Version 7 of the rehearsal: every command carries a check of itself in front.
#[cfg(feature = "next-version")]
mod rehearsal {
    use serde::{Deserialize, Serialize};

    use super::super::Command;
    use crate::hash;

    #[derive(Serialize, Deserialize)]
    pub(super) struct Form<C> {
        check: u64,
        command: C,
    }

    impl<'a> Form<&'a Command> {
        pub(super) fn of(command: &'a Command) -> Self {
            Self { check: hash::of_value(command), command }
        }
    }

    impl Form<Command> {
        pub(super) fn command(self) -> Result<Command, String> {
            if self.check == hash::of_value(&self.command) {
                return Ok(self.command);
            }
            Err("its check is wrong".to_owned())
        }
    }
}
