//! Campaign lists from the records and from other databases, and what follows their calls.
//!
//! Read [`source`] and [`command`] first. A source has three duties, which [`worker`] runs on the job leader: [`filling`] reads
//! its pages (from `records` or `postgres`) into a list, [`withdrawal`] takes out the leads that need no call any more, and
//! [`write_back`] returns the results. [`notice`] writes to the people who were not reached. [`status`] only reads.

mod alarms;
pub mod command;
pub mod context;
mod errors;
mod feature;
pub mod filling;
mod http;
pub mod notice;
mod personal_data;
mod postgres;
mod records;
pub mod source;
pub mod status;
mod subscriber;
pub mod withdrawal;
pub mod worker;
pub mod write_back;

pub use self::command::FollowUp;

const MINUTE_MS: i64 = 60_000;

/// The first format version that has this feature.
const VERSION: u8 = 5;

/// A word of a row as the choice that it names.
fn of_word<T: serde::de::DeserializeOwned>(
    row: &rusqlite::Row<'_>,
    column: usize,
) -> rusqlite::Result<T> {
    serde_json::from_value(row.get::<_, Option<String>>(column)?.into()).map_err(|error| {
        rusqlite::Error::FromSqlConversionFailure(column, rusqlite::types::Type::Text, error.into())
    })
}
