//! The node's side of speech: it supervises the speech process, and streams the audio of calls to it or to outside bots.
//!
//! Nothing here has to survive. A stream that breaks is reported to its call, which offers keys or goes on without a transcript.

pub(crate) mod attention;
pub(crate) mod background;
pub(crate) mod bot;
pub mod clip;
pub(crate) mod echo;
pub(crate) mod listening;
mod supervisor;

pub(crate) use self::supervisor::supervise;
