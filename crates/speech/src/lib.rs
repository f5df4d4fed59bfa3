//! The speech process: voice detection, recognition and synthesis.

mod command;
mod install;
mod runtime;
mod server;
mod voice;
mod web_client;

pub use command::Command;
pub use install::Install;
pub use server::Serve;
