//! Quality inspection: rules check every call, conversation and work order, and people review a sample on score cards.
//!
//! [`setup`] holds the [`card`]s, [`rule`]s and sampling rules. `subscriber` marks a contact when it ends, and `worker` loads it as a
//! [`contact`], has `checks` look at it, and commits the [`finding`]s. [`review`] is a review as it is stored, `reviewing` what
//! people do with it, and `sampling` how contacts are picked for one. Findings hold times, never a customer's words.

mod activity;
pub mod card;
mod checks;
pub mod command;
pub mod contact;
pub mod correction;
mod errors;
mod feature;
pub mod finding;
mod http;
mod model;
pub mod permissions;
mod personal_data;
mod phrases;
pub mod review;
mod reviewing;
pub mod rule;
mod sampling;
pub mod scores;
pub mod setup;
pub mod shared;
mod subscriber;
#[cfg(test)]
mod tests;
pub mod trial;
pub mod verdict;
mod worker;

use tandem_protocol::error::ErrorBody;

/// The feature.
#[derive(Debug)]
pub struct Quality;

/// Characters of the name of a card, a section or a rule.
const NAME_CHARACTERS_MAX: usize = 100;

fn ensure(holds: bool, error: impl FnOnce() -> ErrorBody) -> Result<(), ErrorBody> {
    if holds { Ok(()) } else { Err(error()) }
}

/// Refuses a text that is blank or too long.
fn check_text(text: &str, max: usize) -> Result<(), ErrorBody> {
    ensure(!text.trim().is_empty(), errors::quality_text_missing)?;
    ensure(text.chars().count() <= max, || {
        errors::quality_text_too_long(format_args!("{text:.20}"), max)
    })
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
