//! Writes the log of a node. Every span of every call passes through this code, so it is optimised even where the program's
//! crate is not.

use tracing_subscriber::EnvFilter;
use tracing_subscriber::fmt::writer::BoxMakeWriter;

/// How an event is written.
#[derive(Clone, Copy, Debug)]
pub enum Format {
    /// For people.
    Text {
        /// With colours.
        ansi: bool,
    },
    /// One JSON object on each line.
    Json,
}

/// Starts the log of this process.
///
/// # Panics
/// It was started before.
pub fn start(filter: EnvFilter, format: Format, writer: BoxMakeWriter) {
    let lines = tracing_subscriber::fmt().with_env_filter(filter).with_writer(writer);
    match format {
        Format::Text { ansi } => lines.with_ansi(ansi).init(),
        Format::Json => lines.json().init(),
    }
}
