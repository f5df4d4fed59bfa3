//! Durations and their rules, for crates that have nothing else in common. Reads no clock and never sleeps.

mod backoff;
mod lease;

pub use backoff::Backoff;
pub use lease::LeaseTiming;
