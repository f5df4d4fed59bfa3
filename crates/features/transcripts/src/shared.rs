//! What other features need of transcripts, so that none of them names these tables.

use rusqlite::Connection;
use tandem_store::all;
use tandem_store::bus::Payload;

/// A transcript as webhooks describe it.
pub const TRANSCRIPT: Payload =
    Payload("SELECT call, recording, state FROM transcript WHERE number = ?1");

/// Everything that the customer said in a recording, as one text.
pub fn customer_text(db: &Connection, recording: &str) -> rusqlite::Result<String> {
    let text = "SELECT value ->> 'text' FROM transcript, json_each(lines) WHERE recording = ?1 AND value ->> 'speaker' = 'customer'";
    Ok(all(db, text, [recording], |row| row.get::<_, String>(0))?.join(" "))
}
