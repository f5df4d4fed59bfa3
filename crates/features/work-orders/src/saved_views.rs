//! Saved views: filters of the list under a name, for one person or for everybody.

use std::collections::BTreeMap;

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::level::Level as _;
use tandem_store::{Failure, Transaction, all, json, of_json};

use crate::errors;
use crate::permissions::MANAGE_ORDERS;

const NAME_CHARACTERS_MAX: usize = 60;
const FILTERS_BYTES_MAX: usize = 2_000;

/// Views of one person, and shared ones.
const VIEWS_MAX: i64 = 50;

/// Filters of the list of work orders under a name.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SavedView {
    /// Its name, which replaces an earlier view of that name.
    pub name: String,
    /// Whether everybody has it. Only supervisors change those.
    #[serde(default)]
    pub shared: bool,
    /// The parameters in the address of the desk's list. The node does not read them.
    #[serde(default)]
    pub filters: BTreeMap<String, String>,
}

pub(crate) fn save(tx: &Transaction<'_>, view: &SavedView, deletes: bool) -> Result<(), Failure> {
    let (name, filters) = (view.name.trim(), json(&view.filters));
    let owner = match tx.by {
        Some((person, _)) if !view.shared => person,
        Some((_, role)) if role.has(MANAGE_ORDERS) => "",
        _ => return Err(errors::order_view_not_shareable().into()),
    };
    tx.run("DELETE FROM order_view WHERE owner = ?1 AND name = ?2", [owner, name])?;
    if deletes {
        return Ok(());
    }
    if !(1..=NAME_CHARACTERS_MAX).contains(&name.chars().count())
        || filters.len() > FILTERS_BYTES_MAX
    {
        return Err(errors::order_view_invalid(NAME_CHARACTERS_MAX, FILTERS_BYTES_MAX).into());
    }
    let count = "SELECT count(*) FROM order_view WHERE owner = ?1";
    if tx.db.query_row(count, [owner], |row| row.get::<_, i64>(0))? >= VIEWS_MAX {
        return Err(errors::order_views_too_many(VIEWS_MAX).into());
    }
    Ok(tx.run("INSERT INTO order_view VALUES (?1, ?2, ?3)", [owner, name, &filters])?)
}

/// The shared views, and then this person's.
pub(crate) fn of(db: &Connection, person: &str) -> rusqlite::Result<Vec<SavedView>> {
    let text = "SELECT name, owner = '', filters FROM order_view WHERE owner IN ('', ?1) ORDER BY owner, name";
    all(db, text, [person], |row| {
        Ok(SavedView { name: row.get(0)?, shared: row.get(1)?, filters: of_json(row, 2)? })
    })
}
