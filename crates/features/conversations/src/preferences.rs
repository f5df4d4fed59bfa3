//! A person's saved views and canned answers. They are in the records, so they follow the person to every browser.

use std::collections::BTreeMap;

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_store::{Transaction, all, json, of_json};

use super::help_desk::{check_names, check_text};
use super::update::Step;

const VIEWS_MAX: usize = 50;
const ANSWERS_MAX: usize = 200;

/// Characters of a canned answer, and of a view's filters.
const TEXT_CHARACTERS_MAX: usize = 4_000;

/// What you have saved in the inbox.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "InboxPreferences")]
pub struct Preferences {
    /// Your views by name: the parameters of `GET /api/v1/conversations`, as a query string. 50 at most.
    pub views: BTreeMap<String, String>,
    /// Your canned answers, by what you type behind `/`. 200 at most.
    pub answers: BTreeMap<String, String>,
}

impl Preferences {
    pub(super) fn read(db: &Connection, person: &str) -> rusqlite::Result<Self> {
        let text = "SELECT body FROM inbox_preference WHERE person = ?1";
        Ok(all(db, text, [person], |row| of_json(row, 0))?.pop().unwrap_or_default())
    }

    pub(super) fn write(&self, tx: &Transaction<'_>) -> Step {
        check_names(self.views.keys(), VIEWS_MAX)?;
        check_names(self.answers.keys(), ANSWERS_MAX)?;
        for (name, text) in self.views.iter().chain(&self.answers) {
            check_text(name, text, TEXT_CHARACTERS_MAX)?;
        }
        let text = "INSERT OR REPLACE INTO inbox_preference VALUES (?1, ?2)";
        Ok(tx.run(text, (tx.person().unwrap_or_default(), json(self)))?)
    }
}
