//! Outbound campaigns: lists of leads, calling rules, attempts and their results.
//!
//! Read [`settings`] and [`command`] first. [`campaign`], [`leads`] and [`do_not_call`] keep the rows. [`picking`] finds the
//! leads that may be called, [`dialing`] turns them into commands for the centre, and `worker` does both in a loop. The
//! centre checks each call again, and reports it to [`attempts`]. [`work`] is what agents do, and [`status`] says why
//! nothing is dialled. [`handover`] gives leads to idle agents, and [`holds`] sets aside those that cannot be dialled.
//!
//! [`managing`], [`results`], [`callbacks`] and [`opt_outs`] each have their own commands, tables and routes.

mod alarms;
pub mod answers;
pub mod attempts;
mod audit;
mod breaker;
pub mod bus;
pub mod callbacks;
pub mod calling_rules;
pub mod campaign;
pub mod checks;
pub mod command;
pub mod consent;
pub mod copy;
mod costs;
pub mod dialing;
pub mod do_not_call;
mod errors;
pub mod events;
mod feature;
mod flows;
pub mod handover;
pub mod holds;
mod http;
mod last_check;
pub mod leads;
pub mod lists;
pub mod live;
pub mod managing;
pub mod numbers;
pub mod opt_outs;
pub mod outage;
pub mod outcome;
mod overview;
pub mod permissions;
mod personal_data;
pub mod picking;
pub mod regions;
pub mod reports;
mod restore;
pub mod results;
pub mod settings;
pub mod shared;
pub mod status;
pub mod surveys;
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

/// Whether the cluster has agreed on format version 6.
fn has_version_6(db: &rusqlite::Connection) -> rusqlite::Result<bool> {
    Ok(tandem_store::cluster_version(db)? >= 6)
}

/// Keeps a field out of the JSON that version 5 must be able to read.
fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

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
