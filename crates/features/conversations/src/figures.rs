//! The reports of conversations. Spam is left out.
//!
//! The reports feature serves the figures of channels. From version 6 on it takes only the counts of messages from here.

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_store::{all, json};

use super::command::VisibleQueues;

/// Rows of the report of labels and results.
const TOPICS_MAX: usize = 500;

/// The conversations that began from `?1` and before `?2`, in the queues `?3`.
const OF_PERIOD: &str =
    "FROM conversation INDEXED BY conversation_figures WHERE body <> '' AND began_ms >= ?1 AND began_ms < ?2
    AND body ->> 'is_spam' IS NULL AND (?3 = 'null' OR queue IN (SELECT value FROM json_each(?3)))";

/// A period.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ChannelFiguresQuery {
    /// Its first moment, in Unix milliseconds.
    pub from: i64,
    /// The first one after it.
    pub to: i64,
}

/// The conversations of a channel that began in a period.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ChannelFigures {
    /// Its id.
    pub channel: String,
    /// Those in which the customer or an agent wrote, unless they were merged into another.
    pub conversations: i64,
    /// Of them: the flow or the bot helped the customer, without a person.
    pub by_bot: i64,
    /// Answered by a person.
    pub answered: i64,
    /// Not closed.
    pub open: i64,
    /// The mean time from the beginning to a person's first answer.
    pub first_answer_ms: Option<i64>,
    /// The number of first answers in that mean.
    #[serde(default)]
    pub first_answers: i64,
    /// Customers' messages.
    pub received: i64,
    /// Ours.
    pub sent: i64,
    /// Of ours: failed.
    pub failed: i64,
    /// Of ours: nobody knows.
    pub unknown: i64,
    /// Conversations that were closed within their service level.
    pub in_time: i64,
    /// Conversations that have missed a deadline of it.
    pub late: i64,
    /// Conversations that the customer rated.
    pub rated: i64,
    /// Of them: with 4 or 5.
    pub satisfied: i64,
}

/// The conversations with one label or result.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(rename = "ConversationTopic")]
pub struct TopicFigures {
    /// `label` or `result`.
    pub kind: String,
    /// Its name.
    pub name: String,
    /// How many began in the period.
    pub conversations: i64,
    /// Of them: not closed.
    pub open: i64,
}

/// The figures of each channel, for the conversations that began in a period.
///
/// # Errors
/// The file cannot be read.
pub fn figures(db: &Connection, period: (i64, i64)) -> rusqlite::Result<Vec<ChannelFigures>> {
    figures_of(db, &None, period)
}

/// The same for the conversations of these queues.
///
/// # Errors
/// The file cannot be read.
pub fn figures_of(
    db: &Connection,
    queues: &VisibleQueues,
    (from, to): (i64, i64),
) -> rusqlite::Result<Vec<ChannelFigures>> {
    let text = "SELECT channel, sum(received > 0), sum(received > 0 AND by_bot), sum(received > 0 AND answered), sum(received > 0 AND open),
                       CAST(avg(took) FILTER (WHERE received > 0) AS INTEGER), sum(received), sum(sent), sum(failed), sum(unknown),
                       sum(late IS 0 AND NOT open), sum(late IS 1), count(rating), count(*) FILTER (WHERE rating >= 4)
        FROM (SELECT channel, its.state = 'closed' AND queue IS NULL AND sum(who = 'bot') > 0 AND course ->> 'is_unserved' IS NULL AS by_bot,
                     answered_ms IS NOT NULL AS answered,
                     its.state <> 'closed' AS open, answered_ms - began_ms AS took, sum(who = 'customer') AS received,
                     sum(who IN ('agent', 'bot', 'notice')) AS sent, sum(outbox.state IS 'unknown') AS unknown,
                     sum(coalesce(outbox.state, said.body ->> 'fate') IS 'failed') AS failed, its.body ->> 'rating' AS rating,
                     its.body ->> '$.service.is_answer_late' OR its.body ->> '$.service.is_resolution_late' AS late
              FROM conversation AS its CROSS JOIN said ON conversation = its.number LEFT JOIN outbox ON outbox.number = letter
              WHERE began_ms >= ?1 AND began_ms < ?2 AND its.body ->> 'is_spam' IS NULL
                AND (?3 = 'null' OR queue IN (SELECT value FROM json_each(?3))) GROUP BY began_ms, its.number)
        GROUP BY channel";
    all(db, text, (from, to, json(queues)), |row| {
        Ok(ChannelFigures {
            channel: row.get(0)?,
            conversations: row.get(1)?,
            by_bot: row.get(2)?,
            answered: row.get(3)?,
            open: row.get(4)?,
            first_answer_ms: row.get(5)?,
            first_answers: row.get(3)?,
            received: row.get(6)?,
            sent: row.get(7)?,
            failed: row.get(8)?,
            unknown: row.get(9)?,
            in_time: row.get(10)?,
            late: row.get(11)?,
            rated: row.get(12)?,
            satisfied: row.get(13)?,
        })
    })
}

/// Only the counts of messages of [`figures_of`].
///
/// # Errors
/// The rows cannot be read.
pub fn messages_of(
    db: &Connection,
    queues: &VisibleQueues,
    (from, to): (i64, i64),
) -> rusqlite::Result<Vec<ChannelFigures>> {
    // The index has `who`, so only our own messages are read.
    let text = format!(
        "SELECT channel, sum(who = 'customer'), sum(who IN ('agent', 'bot', 'notice')), sum(fate IS 'failed'), sum(fate IS 'unknown')
         FROM (SELECT channel, who, iif(who IN ('customer', 'event'), NULL,
                 coalesce((SELECT state FROM outbox WHERE outbox.number = letter), nullif(body ->> 'fate', 'unknown'))) AS fate
               FROM (SELECT number AS its, channel {OF_PERIOD}) CROSS JOIN said ON conversation = its LIMIT -1)
         GROUP BY channel"
    );
    all(db, &text, (from, to, json(queues)), |row| {
        let (channel, received, sent, failed, unknown) = row.try_into()?;
        Ok(ChannelFigures { channel, received, sent, failed, unknown, ..ChannelFigures::default() })
    })
}

/// The 500 most frequent labels and results in these queues.
///
/// # Errors
/// The file cannot be read.
pub fn topics(
    db: &Connection,
    queues: &VisibleQueues,
    (from, to): (i64, i64),
) -> rusqlite::Result<Vec<TopicFigures>> {
    let text = format!(
        "WITH counted AS MATERIALIZED (SELECT body ->> 'labels' AS labels, body ->> 'result' AS result, state <> 'closed' AS open {OF_PERIOD})
         SELECT 'label', value, count(*), sum(open) FROM counted, json_each(labels) GROUP BY 2 UNION ALL
         SELECT 'result', result, count(*), sum(open) FROM counted WHERE result NOT NULL GROUP BY 2
         ORDER BY 3 DESC, 1, 2 LIMIT {TOPICS_MAX}"
    );
    all(db, &text, (from, to, json(queues)), |row| {
        let (kind, name, conversations, open) = row.try_into()?;
        Ok(TopicFigures { kind, name, conversations, open })
    })
}
