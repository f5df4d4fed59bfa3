//! A command's bytes in the log: its version, and then the command in that version's format.

use tandem_codec::{append_tagged, read_tagged};

use super::Command;
use crate::legacy;

/// A command that some node could not read: the version that the cluster has agreed on has none
/// such. It can be given once that has risen.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("version {version}, which all nodes read, has no such command, or none of that length")]
pub struct NotYet {
    pub(super) version: u8,
}

/// None if that version has no such command.
pub(super) fn write(command: &Command, version: u8) -> Option<Vec<u8>> {
    match version {
        6 | 7 => Some(append_tagged(command, vec![version])),
        #[cfg(feature = "next-version")]
        8 => Some(append_tagged(&rehearsal::Form::of(command), vec![version])),
        _ => legacy::write_command(command, version),
    }
}

/// Reads the bytes that follow a known version.
pub(super) fn read(version: u8, bytes: &[u8]) -> Result<Command, String> {
    match version {
        6 | 7 => read_tagged(bytes).map_err(|error| error.to_string()),
        #[cfg(feature = "next-version")]
        8 => read_tagged::<rehearsal::Form<Command>>(bytes)
            .map_err(|error| error.to_string())?
            .command(),
        _ => legacy::read_command(version, bytes),
    }
}

/// Version 8 of the rehearsal: every command carries a check of itself in front.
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
