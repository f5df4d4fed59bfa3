//! Durations and their rules, for crates that have nothing else in common. Reads no clock and never sleeps.

mod lease;

pub use lease::LeaseTiming;
