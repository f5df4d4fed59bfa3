//! The path of a request from its connection to its handler.

pub(crate) mod authorize;
pub(crate) mod client_limits;
pub(crate) mod compression;
pub(crate) mod connections;
pub mod metrics_access;
pub(crate) mod origins;
pub(crate) mod request_log;
pub(crate) mod router;
pub(crate) mod start;
pub(crate) mod state;
pub(crate) mod stored_answers;
