//! Reports over all channels, the appraisal of staff, and trends.
//!
//! The `subscriber` reads each call, conversation and work order as segments, `figures` says what those count for, and `cache`
//! stores that with its sums; `counting` does the same for what an earlier version has stored. A [`definition`] chooses
//! [`measure`]s and dimensions, and [`run`] computes it from `sums`, for an [`asker`]. The [`tabs`] of queues and agents, the
//! `staffing` forecast and the [`appraisal`] use the same sums. `teams` and `targets` keep what held when. `saved` keeps reports,
//! `mailing` sends them, and [`trends`] finds what is rising.

pub mod appraisal;
pub mod asker;
mod cache;
pub mod command;
mod counting;
mod coverage;
pub mod definition;
mod errors;
mod feature;
mod figures;
mod http;
mod legacy;
mod mail_text;
mod mailing;
pub mod measure;
mod months;
mod period;
pub mod run;
mod saved;
mod staffing;
mod subscriber;
mod sums;
pub mod tabs;
mod targets;
mod teams;
#[cfg(test)]
mod tests;
pub mod trends;

use tandem_protocol::error::ErrorBody;

/// The feature.
#[derive(Debug)]
pub struct Reports;

const HOUR_MS: i64 = 3_600_000;
const DAY_MS: i64 = 24 * HOUR_MS;

fn ensure(holds: bool, error: impl FnOnce() -> ErrorBody) -> Result<(), ErrorBody> {
    if holds { Ok(()) } else { Err(error()) }
}
