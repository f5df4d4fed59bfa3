//! Alarms: problems that an operator must know about now, each with its start time, severity and remedy.
//!
//! Defines the kinds of alarm ([`Kind`]) and this node's active alarms ([`Alarms`]). `look` collects conditions, `board`
//! decides when they raise and clear alarms, and `watch` reports those to the log, the metrics, supervisors and the `webhook`.
//!
//! Every node shows the alarms that follow from the replicated log (a missing node, a moved address). Only the affected node
//! shows local ones (its disk, its load). Alarms never affect calls.

mod board;
mod flapping;
mod look;
mod standing;
mod watch;
mod webhook;

pub use standing::Alarms;
pub use watch::watch;
