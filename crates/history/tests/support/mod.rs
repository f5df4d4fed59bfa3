//! What the tests of the copy need: a real server, and a past to copy.

pub(crate) mod past;
pub(crate) mod server;
