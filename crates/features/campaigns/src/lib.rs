//! Outbound campaigns: lists of leads, calling rules, attempts and their results.
//!
//! Read [`settings`] and [`command`] first. [`campaign`], [`leads`] and [`do_not_call`] keep the rows. [`picking`] finds the
//! leads that may be called, [`dialing`] turns them into commands for the centre, and `worker` does both in a loop. The
//! centre checks each call again, and reports it to [`attempts`]. [`work`] is what agents do, and [`status`] says why
//! nothing is dialled. [`handover`] gives leads to idle agents, and [`holds`] sets aside those that cannot be dialled.

pub mod answers;
pub mod attempts;
mod audit;
mod breaker;
pub mod calling_rules;
pub mod campaign;
pub mod checks;
pub mod command;
pub mod consent;
pub mod copy;
pub mod dialing;
pub mod do_not_call;
mod errors;
pub mod events;
mod feature;
mod flows;
pub mod handover;
pub mod holds;
mod http;
pub mod leads;
pub mod lists;
pub mod live;
pub mod numbers;
pub mod outage;
pub mod outcome;
mod overview;
mod personal_data;
pub mod picking;
pub mod reports;
pub mod settings;
pub mod shared;
pub mod status;
pub mod texts;
mod watch;
pub mod work;
mod worker;

use tandem_protocol::error::ErrorBody;
use tandem_protocol::words::word;

pub use self::command::{Campaigns, Guards};

const MINUTE_MS: i64 = 60_000;
const DAY_MS: i64 = 86_400_000;

/// The first format version that has campaigns.
const VERSION: u8 = 5;

/// Refuses what was asked, unless this holds.
fn ensure(holds: bool, error: impl FnOnce() -> ErrorBody) -> Result<(), ErrorBody> {
    if holds { Ok(()) } else { Err(error()) }
}

/// A word of a row as the choice that it names.
fn of_word<T: serde::de::DeserializeOwned>(
    row: &rusqlite::Row<'_>,
    column: usize,
) -> rusqlite::Result<T> {
    serde_json::from_value(row.get::<_, String>(column)?.into()).map_err(|error| {
        rusqlite::Error::FromSqlConversionFailure(column, rusqlite::types::Type::Text, error.into())
    })
}
