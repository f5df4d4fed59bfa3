//! Calls as a feature: reports, exports, and the answers that every feature gives.
//!
//! The tables of calls are in [`tandem_records`], because the node itself writes, audits and expires them.

pub mod copy;
mod erasure;
mod events;
mod feature;
mod http;
mod overview;
mod restore;
mod timeline;

/// The feature.
#[derive(Debug)]
pub struct Calls {
    /// The rules of the rows that the node keeps about its calls and connections.
    pub node_rules: fn() -> Vec<tandem_store::Handler>,
}
