//! What other features need of courses, so that none of them names these tables.

use std::collections::BTreeMap;

use rusqlite::Connection;
use tandem_store::all;

/// The titles of all courses, by id.
pub fn course_titles(db: &Connection) -> rusqlite::Result<BTreeMap<String, String>> {
    let text =
        "SELECT CAST(number AS TEXT), body ->> 'title' FROM learning_thing WHERE kind = 'course'";
    all(db, text, [], |row| row.try_into()).map(BTreeMap::from_iter)
}
