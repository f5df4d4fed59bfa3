//! API keys and the audit log.
//!
//! `keys` stores the keys, which `tandem_api::auth::credentials` checks. `log` reads the entries that all features write.

mod alarms;
mod feature;
mod key_routes;
mod keys;
mod log;
mod log_routes;

pub use keys::{ApiKeyView, KeyCommand};

/// The feature, and the rules of API keys.
#[derive(Debug)]
pub struct Access;
