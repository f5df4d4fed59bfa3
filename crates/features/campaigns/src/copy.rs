//! What the copy in PostgreSQL has of campaigns, and how a person is erased there.

use tandem_node::features::declaration::Kind::{Json, Number, Text, Time, Truth};
use tandem_node::features::declaration::{Declaration, Table, is};

const CAMPAIGN_ATTEMPT: Table = Table {
    name: "campaign_attempt",
    says: "The calls of campaigns as they are now, with their results",
    from: "campaign_attempt",
    index: "log_index",
    place: "call",
    key: "call",
    by_time: "started_at",
    changes: true,
    columns: &[
        is("call", Text, "call", "The id of the call"),
        is("campaign", Number, "campaign", "The campaign's number"),
        is(
            "campaign_name",
            Text,
            "(SELECT settings ->> 'name' FROM campaign WHERE number = campaign_attempt.campaign)",
            "Its name when the row was copied",
        ),
        is("list", Number, "list", "The number of the list"),
        is("lead", Number, "lead", "The number of the lead"),
        is("phone", Text, "phone", "What was dialled"),
        is("caller_id", Text, "caller_id", "The number that was shown"),
        is("agent", Text, "agent", "Who talked, or was on the line"),
        is("started_at", Time, "started_ms", "When it was dialled"),
        is("answered_at", Time, "answered_ms", "When it was answered"),
        is("connected_at", Time, "connected_ms", "When an agent was connected"),
        is("ended_at", Time, "ended_ms", "When it ended; null while it lasts"),
        is("talk_ms", Number, "talk_ms", "Milliseconds of conversation with agents"),
        is("outcome", Text, "outcome", "connected, reached, abandoned, no-answer, busy and others"),
        is("abandoned", Truth, "abandoned", "Whether a person answered and no agent came in time"),
        is("result", Text, "result", "The code that the agent chose"),
        is("is_sale", Truth, "is_sale", "Whether that is a sale"),
        is("amount", Number, "amount", "Its value in hundredths"),
        is("answers", Json, "answers", "The answers to the questions or the form"),
        is("note", Text, "note", "The note of the agent"),
    ],
};

/// A call without a link is found by its number, or by another call to the same lead.
const ERASE: &str = "
    attempts AS (SELECT call, lead, link.call IS NULL AS is_unlinked,
         link.customer = person.customer OR link.call IS NULL AND pseudonyms ? phone
           OR link.customer IN (SELECT id FROM tandem.customer_alias JOIN person USING (customer)) AS is_theirs
       FROM person, tandem.campaign_attempt LEFT JOIN tandem.call_customer AS link USING (call))
    UPDATE tandem.campaign_attempt SET answers = '{}', note = NULL,
         phone = coalesce(pseudonyms ->> phone, substring(phone FROM '^erased-.*'), 'erased-' || call)
       FROM person WHERE call IN
         (SELECT call FROM attempts WHERE is_theirs OR is_unlinked AND lead IN (SELECT lead FROM attempts WHERE is_theirs))";

/// Its part of the copy.
pub const COPY: Declaration = Declaration {
    tables: &[CAMPAIGN_ATTEMPT],
    indexes: "CREATE INDEX IF NOT EXISTS campaign_attempt_by_log ON campaign_attempt (log_index);",
    erase: Some(ERASE),
    ..Declaration::EMPTY
};
