//! Alarms: what an operator has to know now, each with since when, how bad it is, and what to do.
//!
//! Owns the list of what can be alarmed ([`Kind`]) and of what stands at this node ([`Alarms`]).
//! Read `look` for where conditions come from, `board` for when a condition becomes an alarm and
//! ends, `watch` for whom they are told: the log, the metrics, supervisors, and the `webhook`.
//!
//! What the log decides (a node is missed, an address is elsewhere) every node sees and shows;
//! what one node has (its disk, its load) that node shows. Decides nothing about calls.

mod board;
mod flapping;
mod look;
mod standing;
mod watch;
mod webhook;

pub use standing::Alarms;
pub use watch::watch;
