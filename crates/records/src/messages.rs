//! Messages that callers left, as the records have them: which, for whose agents, and who dealt with
//! them.
//!
//! Who may see them is the API's business, which names the queues.

use rusqlite::types::Value;
use rusqlite::{Connection, OptionalExtension as _, params_from_iter};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_store::sql::{Conditions, sql_time};

/// A voicemail message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct MessageView {
    /// Its id, which is also that of its recording.
    pub id: String,
    /// The call in which it was left.
    pub call: String,
    /// The queue.
    pub queue: String,
    /// The caller's number; empty or `anonymous` when hidden.
    pub number: String,
    /// The name that came with it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// When it was left, in Unix milliseconds.
    pub left: u64,
    /// How long it is.
    pub length_ms: u64,
    /// When it was handled, in Unix milliseconds; missing while it is unhandled.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub handled: Option<u64>,
    /// Who handled it; missing for a handled message that was dropped as the oldest of too many.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub handled_by: Option<String>,
}

/// Which messages are asked for. Every condition that is given must hold.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MessageQuery {
    /// Only for these queues. None: for all.
    pub queues: Option<Vec<String>>,
    /// Whether they wait.
    pub waiting: Option<bool>,
    /// Continue behind this one: when it was left, and its name.
    pub after: Option<(u64, String)>,
    /// How many at most.
    pub limit: usize,
}

/// The messages that are asked for, the newest first. Blocks on the disk.
///
/// # Errors
/// The file cannot be read.
pub fn messages(from: &Connection, ask: &MessageQuery) -> rusqlite::Result<Vec<MessageView>> {
    let mut all = Conditions { texts: vec!["1".into()], values: Vec::new() };
    let queues = ask.queues.as_ref().map(|queues| serde_json::json!(queues).to_string());
    all.add("queue IN (SELECT value FROM json_each(?))", queues);
    all.add("(handled_ms IS NULL) = ?", ask.waiting.map(i64::from));
    if let Some((left, id)) = &ask.after {
        all.values.extend([Value::from(sql_time(*left)), id.clone().into()]);
        let id = all.values.len();
        all.texts.push(format!("(left_ms, recording) < (?{}, ?{id})", id - 1));
    }
    let text = format!(
        "SELECT recording, call, queue, number, name, left_ms, length_ms, handled_ms, handled_by
         FROM message WHERE {} ORDER BY left_ms DESC, recording DESC LIMIT {}",
        all.texts.join(" AND "),
        ask.limit
    );
    let mut statement = from.prepare(&text)?;
    let rows = statement.query_map(params_from_iter(all.values), |row| {
        Ok(MessageView {
            id: row.get(0)?,
            call: row.get(1)?,
            queue: row.get(2)?,
            number: row.get(3)?,
            name: row.get(4)?,
            left: row.get::<_, i64>(5)? as u64,
            length_ms: row.get::<_, i64>(6)? as u64,
            handled: row.get::<_, Option<i64>>(7)?.map(|at| at as u64),
            handled_by: row.get(8)?,
        })
    })?;
    rows.collect()
}

/// The queue that a recording is a message for, if it is one. Blocks on the disk.
///
/// # Errors
/// The file cannot be read.
pub fn queue_of(from: &Connection, recording: &str) -> rusqlite::Result<Option<String>> {
    let text = "SELECT queue FROM message WHERE recording = ?1";
    from.query_row(text, [recording], |row| row.get(0)).optional()
}
