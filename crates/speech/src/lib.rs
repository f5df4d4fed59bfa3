//! The speech process: voice detection, recognition and synthesis.

mod command;
mod embedding;
mod graph;
mod install;
mod listen;
mod outside;
mod recognizer;
mod runtime;
mod scheduler;
mod server;
mod transcriptions;
mod vad;
mod voice;
mod whisper;

pub use command::Command;
pub use install::Install;
pub use server::Serve;
pub use transcriptions::Transcribe;
