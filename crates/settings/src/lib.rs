//! What people configure, and the addresses of the machine that it is for.
//!
//! Read [`config`] first: the file, its sections, and what is published at a desk. [`address`] and [`stations`]
//! say where a node is reached and what peers are told of that. Opens no port and decides nothing about calls.

pub mod address;
pub mod clock;
pub mod config;
pub mod dscp;
pub mod password_rule;
pub mod passwords;
pub mod private;
pub mod stations;
pub mod zones;
