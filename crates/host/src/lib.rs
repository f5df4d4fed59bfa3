//! The interface between a node and its features: traits and plain types, without actors, SIP or sockets.
//!
//! [`Host`] is what a feature may ask of its node, and [`service::Service`] is what it gives to the node. Features compile
//! against this crate, so a change in the node's actors rebuilds none of them.

pub mod alarms;
pub mod attachments;
pub mod configuration;
pub mod fax;
mod host;
pub mod language_model;
mod rows;
pub mod service;
pub mod speech;
pub mod steps;
pub mod webhook;
pub mod workers;

pub use self::host::{Host, WhenApplied};
