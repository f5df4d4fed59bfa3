//! The configuration, and the addresses of the machine that it applies to.
//!
//! Read [`config`] first: the file, its sections, and what is published from a desk. [`address`] and [`stations`] define
//! where a node is reached and what it advertises to peers. Opens no port and decides nothing about calls.

pub mod address;
pub mod clock;
pub mod config;
pub mod dscp;
pub mod password_rule;
pub mod passwords;
pub mod private;
pub mod stations;
pub mod zones;
