//! What the copy in PostgreSQL has of campaigns, and how a person is erased there.

use tandem_history::declaration::Kind::{Json, Number, Text, Time, Truth};
use tandem_history::declaration::{Declaration, Table, is};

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
        is(
            "has_left",
            Truth,
            "counts",
            "False if it never reached the customer's phone, and so is no attempt in reports",
        ),
        is(
            "promised_at",
            Time,
            "(SELECT promised_ms FROM campaign_callback_call WHERE call = campaign_attempt.call)",
            "If it was a callback: the time that was promised",
        ),
        is(
            "complete_at_transfer",
            Truth,
            "(SELECT was_complete FROM campaign_transfer WHERE call = campaign_attempt.call)",
            "If an agent took over an agentless call: whether it was heard or answered to its end",
        ),
    ],
};

const CAMPAIGN_RETURN: Table = Table {
    name: "campaign_return",
    says: "Calls with leads that the campaign did not dial, and that have a result",
    from: "campaign_return",
    columns: &[
        is("call", Text, "call", "The id of the call"),
        is("campaign", Number, "campaign", "The campaign's number"),
        is("list", Number, "list", "The number of the list"),
        is("lead", Number, "lead", "The number of the lead"),
        is("phone", Text, "phone", "The lead's number in this call"),
        is("agent", Text, "agent", "Whose result counts"),
        is("started_at", Time, "started_ms", "When it began"),
        is("ended_at", Time, "ended_ms", "When it ended; null while it lasts"),
        is("talk_ms", Number, "talk_ms", "Milliseconds of conversation with agents"),
        is("outcome", Text, "outcome", "returned or dialed-by-hand"),
        is("result", Text, "result", "The code that the agent chose"),
        is("is_sale", Truth, "is_sale", "Whether that is a sale"),
        is("amount", Number, "amount", "Its value in hundredths"),
        is("answers", Json, "answers", "The answers in the form"),
        is("note", Text, "note", "The note of the agent"),
    ],
    ..CAMPAIGN_ATTEMPT
};

/// Without notes and answers, so it holds nothing to erase.
const CAMPAIGN_RESULT: Table = Table {
    name: "campaign_result",
    says: "Each agent's result in a call with a lead, and its corrections",
    from: "campaign_result",
    index: "log_index",
    place: "CAST(number AS TEXT)",
    key: "number",
    by_time: "saved_at",
    changes: true,
    columns: &[
        is("number", Number, "number", "Rises with each result and correction"),
        is("call", Text, "call", "The id of the call"),
        is("agent", Text, "agent", "Whose result it is"),
        is("result", Text, "saved ->> 'result'", "Its code"),
        is("kind", Text, "kind", "sale, done, retry, callback, mailbox, do-not-call or passed-on"),
        is("amount", Number, "saved ->> 'amount'", "Its value in hundredths"),
        is("saved_by", Text, "saved_by", "The agent, or the manager who corrected it"),
        is("saved_at", Time, "at_ms", "When"),
        is("is_current", Truth, "is_current", "False once a correction has replaced it"),
        is("decides", Truth, "decides", "Whether it is the one that counts for the call"),
    ],
};

/// A call without a link is found by its number, or by another call to the same lead.
const ERASE: &str = "
    attempts AS (SELECT call, lead, link.call IS NULL AS is_unlinked,
         link.customer = person.customer OR link.call IS NULL AND pseudonyms ? phone
           OR link.customer IN (SELECT id FROM tandem.customer_alias JOIN person USING (customer)) AS is_theirs
       FROM person, (SELECT call, lead, phone FROM tandem.campaign_attempt UNION ALL SELECT call, lead, phone FROM tandem.campaign_return)
         AS calls LEFT JOIN tandem.call_customer AS link USING (call)),
    theirs AS (SELECT call FROM attempts WHERE is_theirs OR is_unlinked AND lead IN (SELECT lead FROM attempts WHERE is_theirs)),
    returned AS (UPDATE tandem.campaign_return SET answers = '{}', note = NULL,
         phone = coalesce(pseudonyms ->> phone, substring(phone FROM '^erased-.*'), 'erased-' || call)
       FROM person WHERE call IN (SELECT call FROM theirs))
    UPDATE tandem.campaign_attempt SET answers = '{}', note = NULL,
         phone = coalesce(pseudonyms ->> phone, substring(phone FROM '^erased-.*'), 'erased-' || call)
       FROM person WHERE call IN (SELECT call FROM theirs)";

/// Its part of the copy.
pub const COPY: Declaration = Declaration {
    tables: &[CAMPAIGN_ATTEMPT, CAMPAIGN_RETURN, CAMPAIGN_RESULT],
    indexes: "CREATE INDEX IF NOT EXISTS campaign_attempt_by_log ON campaign_attempt (log_index);
        CREATE INDEX IF NOT EXISTS campaign_return_by_log ON campaign_return (log_index);
        CREATE INDEX IF NOT EXISTS campaign_result_by_log ON campaign_result (log_index);",
    erase: Some(ERASE),
    ..Declaration::EMPTY
};
