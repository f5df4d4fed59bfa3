//! Reports over all channels, the appraisal of staff, and trends.
//!
//! Triggers keep one row of `contact` for each call, conversation and work order, and sums of those (see `schema.sql`);
//! `counting` adds the rows that are older than the triggers. A [`definition`] chooses [`measure`]s and dimensions, and [`run`]
//! computes it from `sums`, for an [`asker`]. `teams` keeps who was in which team. `saved` keeps reports, and `mailing` sends them.
//! [`appraisal`] and [`trends`] only read.

pub mod appraisal;
pub mod asker;
pub mod command;
mod counting;
pub mod definition;
mod errors;
mod feature;
mod http;
mod mail_text;
mod mailing;
pub mod measure;
mod period;
pub mod run;
mod saved;
mod sums;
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
