//! Conversations on the live floor: the service level of each queue, and which each agent has.

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::Serialize;
use tandem_store::{all, json};

use crate::command::VisibleQueues;

/// The targets for a person's first answer where no service level applies.
const CHAT_TARGET_MS: i64 = 2 * 60_000;
const MAIL_TARGET_MS: i64 = 4 * 3_600_000;

/// The service level looks back this far at most, which is more than a day in any time zone.
const PERIOD_MAX_MS: i64 = 48 * 3_600_000;

const IS_MAIL: &str = "body ->> 'kind' IN ('mail', 'form', 'fax')";
const VISIBLE: &str = "(?1 = 'null' OR queue IN (SELECT value FROM json_each(?1)))";

/// The conversations of the queues that you supervise.
#[derive(Debug, Serialize, JsonSchema)]
pub struct LiveConversations {
    /// For each queue and kind that had conversations in the period.
    pub(crate) service: Vec<ConversationService>,
    /// Those that wait for an agent's answer.
    pub(crate) held: Vec<HeldConversation>,
}

/// How soon customers got a person's first answer. The target is that of their service level, or else 2 minutes for chats and 4 hours for mail.
#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct ConversationService {
    /// The id of the queue.
    queue: String,
    /// `mail` for mail and forms, `chat` for all other channels.
    kind: String,
    /// Answered within the target.
    in_time: u32,
    /// Answered later, or unanswered when the target passed.
    late: u32,
}

/// A conversation that an agent is working on. A chat whose visitor has left counts as mail.
#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct HeldConversation {
    /// The id of the agent.
    agent: String,
    /// `mail` for mail and forms, `chat` for all other channels.
    kind: String,
    /// Its number.
    conversation: i64,
}

/// The queue, the kind and `is_in_time` of the conversations that count for the service level, at the time `?3`.
///
/// Those are the ones that a customer began. One that was closed within the target without an answer is neither in time nor late.
fn first_answers(rows: &str) -> String {
    format!(
        "SELECT queue, kind, CASE WHEN took > target THEN 0 WHEN is_answered THEN 1 END AS is_in_time
         FROM (SELECT coalesce(course ->> '$.turns[0].queue', queue) AS queue, iif({IS_MAIL}, 'mail', 'chat') AS kind,
                      coalesce(body ->> '$.service.answer_by' - began_ms,
                               iif({IS_MAIL}, {MAIL_TARGET_MS}, {CHAT_TARGET_MS})) AS target,
                      answered_ms IS NOT NULL AS is_answered, coalesce(answered_ms, body ->> 'closed', ?3) - began_ms AS took
               FROM conversation AS its {rows} AND queue IS NOT NULL AND merged_into IS NULL AND body ->> 'is_spam' IS NULL
                 AND (SELECT who FROM said WHERE conversation = its.number AND who IN ('customer', 'agent', 'notice')
                      ORDER BY number LIMIT 1) = 'customer')
         WHERE {VISIBLE}"
    )
}

/// How one conversation counts for the service level at a time.
pub(crate) fn is_in_time(db: &Connection, number: i64, at: i64) -> rusqlite::Result<Option<bool>> {
    let text = first_answers("WHERE number = ?2");
    Ok(all(db, &text, ("null", number, at), |row| row.get(2))?.pop().flatten())
}

/// The service level counts conversations that began at or after `from`.
///
/// # Errors
/// The rows cannot be read.
pub fn live(
    db: &Connection,
    queues: &VisibleQueues,
    from: i64,
    now: i64,
) -> rusqlite::Result<LiveConversations> {
    // Without the limit, SQLite merges the two queries and sorts the conversations' whole bodies.
    let text = format!(
        "SELECT queue, kind, sum(is_in_time IS 1), sum(is_in_time IS 0) FROM ({} LIMIT -1) GROUP BY queue, kind",
        first_answers("INDEXED BY conversation_figures WHERE body <> '' AND began_ms >= ?2")
    );
    let service = all(db, &text, (json(queues), from.max(now - PERIOD_MAX_MS), now), |row| {
        let (queue, kind, in_time, late) = row.try_into()?;
        Ok(ConversationService { queue, kind, in_time, late })
    })?;
    let text = format!(
        "SELECT agent, iif({IS_MAIL} OR body ->> 'visitor_left', 'mail', 'chat'), number
         FROM conversation INDEXED BY conversation_open
         WHERE state <> 'closed' AND state IN ('given', 'open') AND agent IS NOT NULL AND body ->> 'is_reserved' IS NULL
           AND {VISIBLE} ORDER BY number"
    );
    let held = all(db, &text, [json(queues)], |row| {
        let (agent, kind, conversation) = row.try_into()?;
        Ok(HeldConversation { agent, kind, conversation })
    })?;
    Ok(LiveConversations { service, held })
}
