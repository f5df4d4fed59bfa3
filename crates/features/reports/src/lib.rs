//! Reports over all channels, the appraisal of staff, and trends.
//!
//! The `subscriber` reads each call, conversation and work order as segments, `figures` says what those count for, and `cache`
//! stores that with its sums; `counting` does the same for what an earlier version has stored. A [`definition`] chooses
//! [`measure`]s and dimensions, and [`run`] computes it from `sums`, for an [`asker`]. The [`tabs`] of queues and agents,
//! `numbers`, `channels`, `metrics`, the `staffing` forecast and the [`appraisal`] use the same sums.
//! `teams`, `targets` and `business_hours` keep what held when. `saved` keeps reports,
//! `mailing` sends them, and [`trends`] finds what is rising.

pub mod appraisal;
pub mod asker;
mod business_hours;
mod cache;
mod channels;
pub mod command;
mod copy;
mod counting;
mod coverage;
pub mod definition;
mod demand;
mod errors;
mod feature;
mod figures;
mod forecast;
mod http;
mod mail_text;
mod mailing;
pub mod measure;
mod metrics;
mod months;
mod numbers;
mod period;
mod repetitions;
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
mod version_5;

use tandem_protocol::error::ErrorBody;

/// The feature.
#[derive(Debug)]
pub struct Reports;

const HOUR_MS: i64 = 3_600_000;
const DAY_MS: i64 = 24 * HOUR_MS;

fn ensure(holds: bool, error: impl FnOnce() -> ErrorBody) -> Result<(), ErrorBody> {
    if holds { Ok(()) } else { Err(error()) }
}
