//! What versions 3 to 5 wrote. They are released, so nothing here changes.
//!
//! Their format is postcard, which has no optional fields. These modules pack later facts the way those versions did, and unpack
//! them into the fields that the rules use.

pub(crate) mod appended;
mod entries_3;
pub(crate) mod publication;
pub(crate) mod state;
pub(crate) mod subject;
mod version_3;
mod version_4;
mod version_5;

use crate::Command;

/// The longest command that nodes of version 3 send each other.
const VERSION_3_BYTES_MAX: usize = 1 << 20;

/// The version and the command, if that version has such a command.
pub(crate) fn write_command(command: &Command, version: u8) -> Option<Vec<u8>> {
    let packed = if let Command::Entry(entry) = command {
        Some(Command::Entry(subject::pack(entry)))
    } else {
        None
    };
    let command = packed.as_ref().unwrap_or(command);
    let has_variables = matches!(command, Command::Arrived(new) if !new.variables.is_empty());
    if !version_5::has(command) || version < 5 && has_variables {
        return None;
    }
    match version {
        3 => Some([vec![version], version_3::write(command)?].concat())
            .filter(|bytes| bytes.len() <= VERSION_3_BYTES_MAX),
        4 if !version_4::has(command) => None,
        4 | 5 => postcard::serialize_with_flavor(command, vec![version]).ok(),
        _ => None,
    }
}

/// Reads the bytes that follow the version.
pub(crate) fn read_command(version: u8, bytes: &[u8]) -> Result<Command, String> {
    let mut command = if version == 3 { version_3::read(bytes)? } else { whole(bytes)? };
    if let Command::Entry(entry) = &mut command {
        subject::unpack(entry);
    }
    Ok(command)
}

fn whole<T: serde::de::DeserializeOwned>(bytes: &[u8]) -> Result<T, String> {
    tandem_codec::read_postcard(bytes).map_err(|error| error.to_string())
}
