//! What the copy in PostgreSQL has of conversations, and how a person is erased there.

use tandem_history::declaration::Kind::{Json, Number, Text, Time};
use tandem_history::declaration::{Declaration, Table, is};

const CONVERSATION: Table = Table {
    name: "conversation",
    says: "Conversations as they are now",
    from: "conversation",
    index: "log_index",
    place: "printf('%012d', number)",
    key: "number",
    by_time: "began_at",
    changes: true,
    columns: &[
        is("number", Number, "number", "Its number"),
        is("channel", Text, "channel", "Its channel"),
        is("state", Text, "state", "flow, waiting, given, open, answered, snoozed or closed"),
        is("began_at", Time, "began_ms", "When it began"),
        is("answered_at", Time, "answered_ms", "When a person first answered"),
        is("body", Json, "body", "All of it, with the field names of the API"),
    ],
};

const SAID: Table = Table {
    name: "said",
    says: "The messages of conversations, without their fates and the contents of their files",
    from: "said",
    index: "log_index",
    place: "printf('%012d', number)",
    key: "number",
    by_time: "at",
    changes: true,
    columns: &[
        is("number", Number, "number", "Its number"),
        is("conversation", Number, "conversation", "Its conversation"),
        is("at", Time, "at_ms", "When"),
        is("who", Text, "who", "customer, agent, bot, notice, whisper or event"),
        is("body", Json, "body", "Its text and the rest"),
    ],
};

const ERASE: &str = "theirs AS (UPDATE tandem.conversation SET body = (SELECT jsonb_object_agg(key, value) FROM jsonb_each(body)
         WHERE key IN ('number', 'channel', 'kind', 'state', 'queue', 'agent', 'began', 'first_answered', 'closed', 'merged_into'))
       FROM person WHERE body #>> '{who,customer}' IN
           (SELECT customer FROM person UNION ALL SELECT id FROM tandem.customer_alias JOIN person USING (customer))
         OR body #>> '{who,customer}' IS NULL
         AND (pseudonyms ? (body #>> '{who,phone}') AND NOT (coalesce(body -> 'unconfirmed', '[]') ? 'phone')
              OR body #>> '{who,email}' = ANY(addresses) AND NOT (coalesce(body -> 'unconfirmed', '[]') ? 'email')
              OR body ->> 'kind' = 'wechat' AND body ->> 'address' = ANY(addresses)) RETURNING number)
     UPDATE tandem.said SET body = (SELECT jsonb_object_agg(key, value) FROM jsonb_each(body)
         WHERE key IN ('conversation', 'at', 'by', 'agent')) WHERE conversation IN (SELECT number FROM theirs)";

/// Its part of the copy.
pub const COPY: Declaration = Declaration {
    tables: &[CONVERSATION, SAID],
    erase: Some(ERASE),
    expired_count: Some("SELECT value FROM channel_state WHERE name = 'forgotten'"),
    ..Declaration::EMPTY
};
