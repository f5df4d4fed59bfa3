//! The proof that every message has one fate, and that no conversation is with nobody: the rows against each other and their count.

use rusqlite::Connection;
use tandem_store::all;

use super::setup::state;

/// Things of one kind of fault that are named.
const NAMED_MAX: usize = 100;

/// Each fault, with the question for the numbers that have it.
const FAULTS: [(&str, &str, &str); 7] = [
    (
        "fax",
        "is pending and not queued, or the other way round",
        "SELECT number FROM said WHERE (body -> 'fax' IS NOT NULL AND coalesce(body ->> 'fate', '') IN ('waiting', 'sending'))
         <> (number IN (SELECT message FROM fax_outgoing))",
    ),
    ("message", "is of no conversation", "SELECT number FROM said WHERE conversation NOT IN (SELECT number FROM conversation)"),
    (
        "message",
        "is ours, and has no fate",
        "SELECT said.number FROM said CROSS JOIN conversation AS its ON its.number = conversation LEFT JOIN outbox ON outbox.number = letter
         WHERE who IN ('agent', 'bot', 'notice') AND its.body ->> 'kind' <> 'chat' AND coalesce(outbox.state, said.body ->> 'fate') IS NULL",
    ),
    (
        "message",
        "has another letter than its own",
        "SELECT outbox.body ->> 'send' FROM outbox LEFT JOIN said ON said.number = outbox.body ->> 'send'
         WHERE subject = 'conversation' AND occasion = 'said' AND letter IS NOT outbox.number",
    ),
    (
        "conversation",
        "needs a person, and the distributor is not asked for one, or the other way round",
        "SELECT number FROM conversation WHERE (state IN ('waiting', 'given', 'open') AND body ->> 'is_reserved' IS NULL) <>
         EXISTS (SELECT 1 FROM task WHERE task = '{\"Conversation\":' || number || '}' AND ask <> 'null')",
    ),
    (
        "conversation",
        "rests without a deadline",
        "SELECT number FROM conversation WHERE state IN ('flow', 'answered', 'snoozed')
         AND NOT EXISTS (SELECT 1 FROM deadline WHERE subject = 'conversation' AND about = number)",
    ),
    ("conversation", "is due, and with nobody", "SELECT number FROM conversation WHERE due_ms IS NOT NULL AND state NOT IN ('waiting', 'given', 'open')"),
];

/// What is proven, if there ever was a message, and what is wrong.
///
/// # Errors
/// The file cannot be read.
pub fn audit(from: &Connection) -> rusqlite::Result<(Option<String>, Vec<String>)> {
    let mut wrong = Vec::new();
    let written = from
        .table_exists(None, "channel_state")?
        .then(|| state::<i64>(from, "said"))
        .transpose()?;
    let Some(written) = written.flatten() else { return Ok((None, wrong)) };
    for (thing, fault, question) in FAULTS {
        // The records of an earlier release may be audited without being opened by a node.
        if thing == "fax" && !from.table_exists(None, "fax_outgoing")? {
            continue;
        }
        let numbers: Vec<i64> =
            all(from, &format!("{question} LIMIT {NAMED_MAX}"), [], |row| row.get(0))?;
        wrong.extend(numbers.iter().map(|number| format!("{thing} {number} {fault}")));
    }
    let text = "SELECT count(*), CASE WHEN who = 'customer' THEN 'received' WHEN who IN ('whisper', 'event') THEN 'internal'
                  ELSE coalesce(state, said.body ->> 'fate', 'in web chats') END
                FROM said LEFT JOIN outbox ON outbox.number = letter GROUP BY 2";
    let mut fates: Vec<(i64, String)> = all(from, text, [], |row| row.try_into())?;
    fates.push((
        state(from, "forgotten")?.unwrap_or_default(),
        "deleted after their time".to_owned(),
    ));
    let sum =
        fates.iter().map(|(count, fate)| format!("{count} {fate}")).collect::<Vec<_>>().join(" + ");
    if written != fates.iter().map(|(count, _)| count).sum::<i64>() {
        wrong.push(format!("{written} messages were written, which is not {sum}"));
    }
    let proven =
        format!("from the records: {written} messages = {sum}; no conversation is with nobody");
    Ok((wrong.is_empty().then_some(proven), wrong))
}
