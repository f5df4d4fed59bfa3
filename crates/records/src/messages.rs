//! Voicemail, missed calls and cut-off customers in the records: in whose mailbox they are, and who dealt with them.
//!
//! The API decides who may see them, and names the mailboxes. A person's is listed only if it is named.

use rusqlite::types::Value;
use rusqlite::{Connection, OptionalExtension as _, params_from_iter};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::{MessageKind, RecordingId};
use tandem_protocol::words::Role;
use tandem_store::sql::{Conditions, sql_time};
use tandem_store::views::Requester;

/// A voicemail, a missed call or a customer who was cut off.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct MessageView {
    /// Its id. That of a voicemail is also the id of its recording.
    pub id: String,
    /// `voicemail`, `missed-call` or `cut-off`. Only voicemail has a recording.
    pub kind: String,
    /// The call in which it was left.
    pub call: String,
    /// The queue; empty in a person's mailbox.
    pub queue: String,
    /// The person, if it is in a person's mailbox.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub person: Option<String>,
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
    /// Who handled it; missing for an entry that was closed as the oldest of too many.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub handled_by: Option<String>,
}

/// The condition for rows that have a recording. Its id ends with a number, and that of other entries with their kind.
pub const IS_VOICEMAIL: &str = "recording GLOB '*[0-9]'";

/// Which messages are asked for. Every condition that is given must hold.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MessageQuery {
    /// Only for these queues. None: for all.
    pub queues: Option<Vec<String>>,
    /// Also those in this person's mailbox.
    pub person: Option<String>,
    /// Also those in the mailboxes of these people, who are suspended or have left.
    pub leavers: Vec<String>,
    /// Only of this kind. None: of all.
    pub kind: Option<MessageKind>,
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
    let mailboxes = "iif(queue GLOB '@*', queue = '@' || ?1 OR substr(queue, 2) IN (SELECT value FROM json_each(?3)),
        ?2 IS NULL OR queue IN (SELECT value FROM json_each(?2)))";
    let queues = ask.queues.as_ref().map(|queues| serde_json::json!(queues).to_string());
    let leavers = serde_json::json!(ask.leavers).to_string();
    let values = vec![ask.person.clone().into(), queues.into(), leavers.into()];
    let mut all = Conditions { texts: vec![mailboxes.into()], values };
    all.texts.extend(ask.kind.map(|kind| match kind {
        MessageKind::Voicemail => IS_VOICEMAIL.to_owned(),
        MessageKind::MissedCall | MessageKind::CutOff => {
            format!("recording GLOB '*-{}'", kind.name())
        }
    }));
    let waits = |is: bool| format!("handled_ms IS {}", if is { "NULL" } else { "NOT NULL" });
    all.texts.extend(ask.waiting.map(waits));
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
        let (id, mailbox): (String, String) = (row.get(0)?, row.get(2)?);
        let person = owner_of(&mailbox).map(str::to_owned);
        Ok(MessageView {
            kind: MessageKind::of(&RecordingId(id.as_str().into())).name().to_owned(),
            id,
            call: row.get(1)?,
            queue: if person.is_some() { String::new() } else { mailbox },
            person,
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

/// The mailbox that a recording is a message for, if it is one. Blocks on the disk.
///
/// # Errors
/// The file cannot be read.
pub fn queue_of(from: &Connection, recording: &str) -> rusqlite::Result<Option<String>> {
    let text = "SELECT queue FROM message WHERE recording = ?1";
    from.query_row(text, [recording], |row| row.get(0)).optional()
}

/// The person whose mailbox this is, unless it is a queue's.
#[must_use]
pub fn owner_of(mailbox: &str) -> Option<&str> {
    mailbox.strip_prefix('@')
}

/// Whether a recording or entry is in another person's mailbox, which only administrators may open. Blocks on the disk.
///
/// # Errors
/// The file cannot be read.
pub fn is_private(from: &Connection, id: &str, who: &Requester) -> rusqlite::Result<bool> {
    let is_others = |mailbox: String| owner_of(&mailbox).is_some_and(|owner| owner != who.user);
    Ok(who.role != Role::Administrator && queue_of(from, id)?.is_some_and(is_others))
}
