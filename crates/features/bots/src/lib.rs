//! What an administrator improves a bot with.
//!
//! `trial` tests a draft flow. `rules` receives what bots have done in calls and conversations, and keeps it as `attempts` at
//! tasks, which `report` counts, and as `misunderstood` sentences. The bot itself is the crate `dialogue`.

mod attempts;
mod copy;
mod errors;
mod feature;
mod http;
mod misunderstood;
mod report;
mod rules;
#[cfg(test)]
mod tests;
mod trial;

pub use rules::Command;

/// The feature.
#[derive(Debug)]
pub struct Bots;
