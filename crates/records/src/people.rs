//! Whom the records name.

use rusqlite::Connection;

/// The id of everybody who has signed in at a phone or taken part in a call. It reads one row for each.
///
/// # Errors
/// The file cannot be read.
pub fn with_records(db: &Connection) -> rusqlite::Result<Vec<String>> {
    let mut ids = Vec::new();
    for table in ["stint", "segment"] {
        let mut next = db.prepare(&format!("SELECT min(agent) FROM {table} WHERE agent > ?1"))?;
        let mut last = String::new();
        while let Some(id) = next.query_row([&last], |row| row.get::<_, Option<String>>(0))? {
            last.clone_from(&id);
            ids.push(id);
        }
    }
    ids.sort();
    ids.dedup();
    Ok(ids)
}
