//! Libraries: who may do what with their articles, and whether the bot says them. Administrators edit them.

use std::collections::BTreeSet;

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_protocol::error::ErrorBody;
use tandem_protocol::words::Role;
use tandem_store::{Failure, Transaction, all, json, of_json};

use super::article::{line, new_key};
use super::command::KnowledgeResult;
use super::rights::Person;
use crate::errors;

/// Every question reads them all.
const LIBRARIES_MAX: usize = 200;

/// People who are named for one right.
const PEOPLE_MAX: usize = 2_000;

/// A library.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Library {
    /// Its number; 0 makes a new one.
    pub number: i64,
    /// By which an archive knows it. The node gives it.
    pub key: String,
    /// The version that was read.
    pub version: i64,
    /// Its name. That of the first one may be empty.
    pub name: String,
    /// Whether the bot tells customers what is published in it.
    pub public: bool,
    /// Whether a review has to come before the approval.
    pub needs_review: bool,
    /// Whether those who wrote a revision are kept from reviewing and approving it.
    pub four_eyes: bool,
    /// Who reads what is published, and may share an experience. All below do, too.
    pub readers: LibraryCircle,
    /// Who writes articles, and changes their own.
    pub writers: LibraryCircle,
    /// Who reviews, and changes everybody's.
    pub reviewers: LibraryCircle,
    /// Who approves revisions and phrasings.
    pub approvers: LibraryCircle,
    /// Who publishes, archives and moves.
    pub publishers: LibraryCircle,
}

/// Who has a right. Administrators always do.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct LibraryCircle {
    /// Everybody of this role or a higher one.
    pub role: Option<Role>,
    /// And these people.
    pub people: BTreeSet<String>,
}

impl Default for Library {
    fn default() -> Self {
        let from = |role| LibraryCircle { role: Some(role), people: BTreeSet::new() };
        Self {
            number: 0,
            key: String::new(),
            version: 0,
            name: String::new(),
            public: false,
            needs_review: false,
            four_eyes: false,
            readers: from(Role::Handler),
            writers: from(Role::Agent),
            reviewers: from(Role::Supervisor),
            approvers: from(Role::Supervisor),
            publishers: from(Role::Supervisor),
        }
    }
}

impl Library {
    pub(super) fn circles(&self) -> [&LibraryCircle; 5] {
        [&self.readers, &self.writers, &self.reviewers, &self.approvers, &self.publishers]
    }

    /// Whether somebody reads it.
    #[must_use]
    pub fn is_read_by(&self, id: &str, role: Role) -> bool {
        Person { id, role }.reads(self)
    }

    pub(super) fn tidy(&mut self) -> Result<(), ErrorBody> {
        self.name = line("the name of a library", &self.name, 100)?;
        if self.name.is_empty() && self.number != 1 {
            return Err(errors::library_name_missing());
        }
        let is_too_large = |circle: &&LibraryCircle| {
            circle.people.len() > PEOPLE_MAX || circle.people.iter().any(|id| id.len() > 100)
        };
        if self.circles().iter().any(is_too_large) {
            return Err(errors::library_too_many_people(PEOPLE_MAX));
        }
        Ok(())
    }
}

pub(super) fn every(from: &Connection) -> rusqlite::Result<Vec<Library>> {
    all(from, "SELECT body FROM article_library ORDER BY number", [], |row| of_json(row, 0))
}

pub(super) fn read(from: &Connection, number: i64) -> Result<Library, Failure> {
    let text = "SELECT body FROM article_library WHERE number = ?1";
    let found = all(from, text, [number], |row| of_json(row, 0))?.pop();
    found.map_or_else(|| Err(errors::library_not_found(number).into()), Ok)
}

pub(super) fn set(tx: &Transaction<'_>, mut library: Library) -> Result<KnowledgeResult, Failure> {
    library.key = new_key(tx);
    if library.number != 0 {
        let before = read(tx.db, library.number)?;
        if before.version != library.version {
            return Err(errors::library_changed().into());
        }
        library.key = before.key;
    }
    let number = keep(tx, library)?;
    Ok(KnowledgeResult { number, version: tx.index, ..Default::default() })
}

/// Writes a library, and answers its number.
pub(super) fn keep(tx: &Transaction<'_>, mut library: Library) -> Result<i64, Failure> {
    library.tidy()?;
    if library.number == 0 {
        let others = every(tx.db)?;
        if others.len() >= LIBRARIES_MAX {
            return Err(errors::libraries_too_many(LIBRARIES_MAX).into());
        }
        library.number = others.last().map_or(1, |last| last.number + 1);
    }
    library.version = tx.index;
    tx.run(
        "INSERT OR REPLACE INTO article_library VALUES (?1, ?2, ?3, ?4)",
        (library.number, &library.key, library.public, json(&library)),
    )?;
    Ok(library.number)
}

pub(super) fn is_empty(from: &Connection, number: i64) -> rusqlite::Result<bool> {
    Ok(!from.prepare_cached("SELECT 1 FROM article WHERE library = ?1")?.exists([number])?)
}

pub(super) fn close(tx: &Transaction<'_>, number: i64) -> Result<KnowledgeResult, Failure> {
    read(tx.db, number)?;
    // The schema would make it again, at each node at another time.
    if number == 1 {
        return Err(errors::first_library_stays().into());
    }
    if !is_empty(tx.db, number)? {
        return Err(errors::library_not_empty().into());
    }
    tx.run("DELETE FROM article_library WHERE number = ?1", [number])?;
    Ok(KnowledgeResult { number, ..Default::default() })
}
