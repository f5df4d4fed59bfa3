//! Shifts and attendance: when people are to work, and when they did.
//!
//! [`shift`] and [`absence`] are the plan, and [`attendance`] holds it against the recorded states of agents.
//! `import` reads spreadsheets, with the centre's shift [`codes`].

pub mod absence;
pub mod attendance;
pub mod codes;
pub mod command;
mod errors;
mod feature;
mod http;
mod import;
pub mod permissions;
pub mod shift;
#[cfg(test)]
mod tests;

pub use self::http::ShiftsQuery;

/// The feature.
#[derive(Debug)]
pub struct Workforce;

const MINUTE_MS: i64 = 60_000;
const HOUR_MS: i64 = 60 * MINUTE_MS;
const DAY_MS: i64 = 24 * HOUR_MS;
