//! What is copied: the tables with their columns, and where each is found in the records.
//!
//! A table that is added here is copied from its first row on, and one that gets another column is
//! copied anew, over the rows that are there: raise [`LAYOUT`] for both. Nothing is ever removed or
//! renamed. Left out is what follows from other tables, what only nodes can read, and uploaded prompts.

/// Version of these tables. A node copies into older and equal ones.
pub const LAYOUT: i32 = 4;

/// What a column holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// Words.
    Text,
    /// A number, or a duration in milliseconds.
    Number,
    /// Yes or no, 1 or 0 in the records.
    Truth,
    /// A time, Unix milliseconds in the records.
    Time,
    /// JSON.
    Json,
}

impl Kind {
    /// Its type in the database.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Text => "text",
            Self::Number => "bigint",
            Self::Truth => "boolean",
            Self::Time => "timestamptz",
            Self::Json => "jsonb",
        }
    }
}

/// A column.
#[derive(Clone, Copy, Debug)]
pub struct Column {
    /// Its name in the database.
    pub name: &'static str,
    /// What it holds.
    pub kind: Kind,
    /// The expression that gives it in the records.
    pub from: &'static str,
    /// What it means, for people who see the database only.
    pub says: &'static str,
}

/// A table.
#[derive(Clone, Copy, Debug)]
pub struct Table {
    /// Its name, the same on both sides.
    pub name: &'static str,
    /// What a row is.
    pub says: &'static str,
    /// Where the rows are in the records.
    pub from: &'static str,
    /// Where in the log a row was written last.
    pub index: &'static str,
    /// What tells rows of one place in the log apart, as a text.
    pub place: &'static str,
    /// The columns by which a row is replaced.
    pub key: &'static str,
    /// The columns of the index for questions about a time.
    pub by_time: &'static str,
    /// The columns, without `log_index`, which all have.
    pub columns: &'static [Column],
}

const fn is(name: &'static str, kind: Kind, from: &'static str, says: &'static str) -> Column {
    Column { name, kind, from, says }
}

use Kind::{Json, Number, Text, Time, Truth};

const CDR: Table = Table {
    name: "cdr",
    says: "Calls that ended, one row for each",
    from: "cdr",
    index: "log_index",
    place: "call",
    key: "call",
    by_time: "arrived_at",
    columns: &[
        is("call", Text, "call", "The id of the call"),
        is("direction", Text, "direction", "inbound or outbound"),
        is("from_number", Text, "from_number", "Who called"),
        is("from_name", Text, "from_name", "The name that came with it"),
        is("to_number", Text, "to_number", "What was dialled"),
        is("flow", Text, "flow", "The last flow"),
        is("queue", Text, "queue", "The last queue"),
        is("agent", Text, "agent", "The last agent"),
        is("arrived_at", Time, "arrived_ms", "When it came"),
        is("answered_at", Time, "answered_ms", "When it was answered; null if it was not"),
        is("ended_at", Time, "ended_ms", "When it ended"),
        is("wait_ms", Number, "wait_ms", "Milliseconds in queues"),
        is("ring_ms", Number, "ring_ms", "Milliseconds with ringing phones, also while waiting"),
        is("talk_ms", Number, "talk_ms", "Milliseconds of conversation without hold"),
        is("hold_ms", Number, "hold_ms", "Milliseconds on hold"),
        is("outcome", Text, "outcome", "answered, abandoned, rejected, busy, no-answer and others"),
        is("ended_by", Text, "ended_by", "caller, agent, called or system"),
        is("cause", Text, "cause", "Why it ended"),
        is("sip_status", Number, "sip_status", "The final SIP status, if it was refused"),
        is("recording", Text, "recording", "The name of the recording"),
        is("redirects", Number, "redirects", "Offers that agents did not take"),
        is("trunk", Text, "trunk", "The last trunk that it left by"),
        is("transfers", Number, "transfers", "How often it was transferred"),
        is("parties", Number, "parties", "Parties of its largest conversation"),
        is("node", Number, "node", "The node that had it at its end"),
        is("takeovers", Number, "takeovers", "How often another node took it over"),
        is("variables", Json, "variables", "What the flow collected"),
    ],
};

const DIAL_FAILURE: Table = Table {
    name: "dial_failure",
    says: "Why outgoing calls failed, one row for each call that ended so",
    from: "dial_failure CROSS JOIN cdr USING (call)",
    index: "dial_failure.log_index",
    place: "call",
    key: "call",
    by_time: "at",
    columns: &[
        is("call", Text, "call", "The id of the call"),
        is("at", Time, "cdr.ended_ms", "When the call ended"),
        is(
            "reason",
            Text,
            "reason",
            "busy, no-answer, invalid-number, rejected, congestion or error",
        ),
        is("sip_status", Number, "dial_failure.sip_status", "The final status; null if none came"),
        is("q850_cause", Number, "q850_cause", "The cause in its Reason header"),
        is("rang", Truth, "rang", "Whether 180 or early media came first"),
    ],
};

const SEGMENT: Table = Table {
    name: "segment",
    says: "The parts of calls, one after the other without a gap",
    from: "cdr CROSS JOIN segment USING (call)",
    index: "cdr.log_index",
    place: "printf('%s %03d', segment.call, segment.number)",
    key: "call, number",
    by_time: "began_at",
    columns: &[
        is("call", Text, "segment.call", "The id of the call"),
        is("number", Number, "segment.number", "The place in the call, from 0"),
        is("kind", Text, "segment.kind", "ivr, queue, ringing, talk, park or echo"),
        is("flow", Text, "segment.flow", "Its flow"),
        is("queue", Text, "segment.queue", "Its queue; of a conversation, the one before it"),
        is("agent", Text, "segment.agent", "Who talked"),
        is("began_at", Time, "segment.began_ms", "When it began"),
        is("ended_at", Time, "segment.ended_ms", "When it ended"),
        is("held_ms", Number, "segment.held_ms", "Milliseconds on hold"),
        is("rang_ms", Number, "segment.rang_ms", "Milliseconds with ringing phones"),
        is("came_to", Text, "segment.came_to", "answered, abandoned, flowed-out, refused or ended"),
    ],
};

const TIMELINES: Table = Table {
    name: "timelines",
    says: "The steps of each call",
    from: "timelines",
    index: "log_index",
    place: "call",
    key: "call",
    by_time: "log_index",
    columns: &[
        is("call", Text, "call", "The id of the call"),
        is(
            "notes",
            Json,
            "notes",
            "[Unix milliseconds, place in the log, words], the oldest first",
        ),
        is("dropped", Number, "dropped", "Notes that were not kept"),
    ],
};

const STINT: Table = Table {
    name: "stint",
    says: "States of agents, one row when an agent leaves one",
    from: "stint",
    index: "log_index",
    place: "agent",
    key: "log_index, agent",
    by_time: "began_at",
    columns: &[
        is("agent", Text, "agent", "Who"),
        is("state", Text, "state", "ready, not-ready, reserved, ringing, talking, held or wrap-up"),
        is("reason", Text, "reason", "Why they were not ready"),
        is("call", Text, "call", "The id of the call"),
        is("began_at", Time, "began_ms", "From when"),
        is("ended_at", Time, "ended_ms", "Until when"),
    ],
};

const DISPOSITION: Table = Table {
    name: "disposition",
    says: "Results and notes of agents; the last one of a call is valid",
    from: "disposition",
    index: "log_index",
    place: "''",
    key: "log_index",
    by_time: "at",
    columns: &[
        is("call", Text, "call", "The id of the call"),
        is("agent", Text, "agent", "Who said it"),
        is("queue", Text, "queue", "The queue of the call"),
        is("disposition", Text, "disposition", "What the call came to"),
        is("note", Text, "note", "Their note"),
        is("at", Time, "at_ms", "When"),
    ],
};

const SCORE: Table = Table {
    name: "score",
    says: "Ratings by callers, one row for each call and question",
    from: "score",
    index: "log_index",
    place: "printf('%s %s', call, question)",
    key: "call, question",
    by_time: "at",
    columns: &[
        is("call", Text, "call", "The id of the call"),
        is("question", Text, "question", "The question"),
        is("queue", Text, "queue", "The last queue of the call by then"),
        is("agent", Text, "agent", "Who talked last by then"),
        is("score", Number, "score", "0 to 10"),
        is("at", Time, "at_ms", "When"),
    ],
};

/// Its last two columns are written later: see [`super::rows::handled`].
const MESSAGE: Table = Table {
    name: "message",
    says: "Messages that callers left for the agents of queues",
    from: "message",
    index: "log_index",
    place: "recording",
    key: "recording",
    by_time: "left_at",
    columns: &[
        is("recording", Text, "recording", "The name of the recording"),
        is("call", Text, "call", "The id of the call"),
        is("queue", Text, "queue", "Whose agents get it"),
        is("number", Text, "number", "Who called"),
        is("name", Text, "name", "The name that came with it"),
        is("left_at", Time, "left_ms", "When it ended"),
        is("length_ms", Number, "length_ms", "Its length in milliseconds"),
        is("handled_at", Time, "handled_ms", "When it was handled; null while it waits"),
        is("handled_by", Text, "handled_by", "Who handled it"),
    ],
};

const ACCESS: Table = Table {
    name: "access",
    says: "Who did what with which recording",
    from: "access",
    index: "log_index",
    place: "recording",
    key: "log_index, recording",
    by_time: "at",
    columns: &[
        is("recording", Text, "recording", "The name of the recording; empty for a list"),
        is("at", Time, "at_ms", "When"),
        is("agent", Text, "agent", "Who; null for a rule"),
        is("address", Text, "address", "The network address that it was asked from"),
        is("action", Text, "action", "listen, download, list, hold, release or delete"),
        is("refused", Truth, "refused", "Whether it was refused"),
        is("detail", Text, "detail", "The format, the search, the reason or the rule"),
    ],
};

const FORCED: Table = Table {
    name: "forced",
    says: "States that supervisors set",
    from: "forced",
    index: "log_index",
    place: "''",
    key: "log_index",
    by_time: "at",
    columns: &[
        is("at", Time, "at_ms", "When"),
        is("agent", Text, "agent", "Whose state"),
        is("by_agent", Text, "by_agent", "Who set it"),
        is("state", Text, "state", "ready, not-ready or logged-out"),
        is("reason", Text, "reason", "Why they are not ready"),
    ],
};

const CUSTOMER: Table = Table {
    name: "customer",
    says: "Customers as they are now; who is removed at the centre is removed here",
    from: "customer_current AS customer",
    index: "version",
    place: "id",
    key: "id",
    by_time: "changed_at",
    columns: &[
        is("id", Text, "id", "The id"),
        is("account", Text, "account", "The account number"),
        is("name", Text, "name", "The name"),
        is("address", Text, "address", "The postal address, in lines"),
        is("class", Text, "class", "The class"),
        is("fields", Json, "fields", "Other data"),
        is("note", Text, "note", "A note"),
        is("changed_at", Time, "changed_ms", "The last edit"),
        is("changed_by", Text, "changed_by", "Who made it"),
        is(
            "contacts",
            Json,
            "(SELECT json_group_array(json_object('channel', channel, 'address', address))
              FROM (SELECT channel, its.address, place FROM customer_contact_current AS its
                    WHERE customer = customer.number ORDER BY place))",
            "Numbers and addresses, the preferred one first",
        ),
    ],
};

const CUSTOMER_ACCESS: Table = Table {
    name: "customer_access",
    says: "Who did what with which customers",
    from: "customer_access",
    index: "log_index",
    place: "''",
    key: "log_index",
    by_time: "at",
    columns: &[
        is("at", Time, "at_ms", "When"),
        is("agent", Text, "agent", "Who"),
        is("what", Text, "what", "put, removed, imported, searched, looked or exported"),
        is("customer", Text, "customer", "The id of the customer"),
        is("question", Text, "question", "What was searched for"),
        is("came_to", Text, "came_to", "done, changed-meanwhile, account-taken or incomplete"),
        is("added", Number, "added", "New customers"),
        is("changed", Number, "changed", "Changed customers"),
    ],
};

const REVISION: Table = Table {
    name: "revision",
    says: "Configurations that were published",
    from: "revision",
    index: "revision",
    place: "''",
    key: "log_index",
    by_time: "at",
    columns: &[
        is("at", Time, "at_ms", "When"),
        is("agent", Text, "agent", "Who"),
        is("note", Text, "note", "Why"),
        is(
            "text",
            Text,
            "text",
            "TOML without passwords; empty: the files of the nodes hold again",
        ),
        is("flows", Json, "flows", "The flows by name"),
    ],
};

const ENTRY: Table = Table {
    name: "entry",
    says: "Who did or read what of customers, prompts, files and work orders",
    from: "entry",
    index: "log_index",
    place: "''",
    key: "log_index",
    by_time: "at",
    columns: &[
        is("at", Time, "at_ms", "When"),
        is("agent", Text, "agent", "Who; null for a caller, a partner or the clock"),
        is("subject", Text, "subject", "The kind of thing"),
        is("verb", Text, "verb", "What"),
        is("about", Text, "about", "Which one; of a search, the question"),
        is("refused", Truth, "refused", "Whether it was refused"),
        is("came_to", Json, "came_to", "The result, or the error"),
    ],
};

const WORK_ORDER: Table = Table {
    name: "work_order",
    says: "Work orders as they are now",
    from: "work_order",
    index: "log_index",
    place: "printf('%012d', number)",
    key: "number",
    by_time: "opened_at",
    columns: &[
        is("number", Number, "number", "Its number"),
        is("type", Text, "type", "Its type"),
        is("unit", Text, "unit", "The unit that has it, or had it at its end"),
        is("ending", Text, "ending", "answered, refused, merged or finished; null while open"),
        is("opened_at", Time, "opened_ms", "When it was opened"),
        is("due_at", Time, "due_ms", "When the caller is to have an answer"),
        is("answered_at", Time, "answered_ms", "When they had one"),
        is("body", Json, "body", "All of it, as the API gives it"),
    ],
};

const CONVERSATION: Table = Table {
    name: "conversation",
    says: "Conversations as they are now",
    from: "conversation",
    index: "log_index",
    place: "printf('%012d', number)",
    key: "number",
    by_time: "began_at",
    columns: &[
        is("number", Number, "number", "Its number"),
        is("channel", Text, "channel", "Its channel"),
        is("state", Text, "state", "flow, waiting, given, open, answered, snoozed or closed"),
        is("began_at", Time, "began_ms", "When it began"),
        is("answered_at", Time, "answered_ms", "When a person first answered"),
        is("body", Json, "body", "All of it, as the API gives it"),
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
    columns: &[
        is("number", Number, "number", "Its number"),
        is("conversation", Number, "conversation", "Its conversation"),
        is("at", Time, "at_ms", "When"),
        is("who", Text, "who", "customer, agent, bot, notice, whisper or event"),
        is("body", Json, "body", "Its text and the rest"),
    ],
};

const ORDER_STEP: Table = Table {
    name: "order_step",
    says: "The history of work orders",
    from: "order_step",
    index: "log_index",
    place: "printf('%012d', number)",
    key: "number",
    by_time: "at",
    columns: &[
        is("number", Number, "number", "Its place among all steps"),
        is("work_order", Number, "work_order", "The number of the order"),
        is("at", Time, "at_ms", "When"),
        is("agent", Text, "agent", "Who; null for a caller, a partner or the clock"),
        is("what", Text, "what", "A verb, or a deadline"),
        is("detail", Text, "detail", "The unit, stage, other order, score or clock"),
        is("text", Text, "text", "In their words"),
    ],
};

const CAMPAIGN_ATTEMPT: Table = Table {
    name: "campaign_attempt",
    says: "The calls of campaigns as they are now, with their results",
    from: "campaign_attempt",
    index: "log_index",
    place: "call",
    key: "call",
    by_time: "started_at",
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

/// All tables, in the order in which they are copied.
pub const TABLES: [Table; 19] = [
    CDR,
    SEGMENT,
    DIAL_FAILURE,
    TIMELINES,
    STINT,
    DISPOSITION,
    SCORE,
    MESSAGE,
    ACCESS,
    FORCED,
    CUSTOMER,
    CUSTOMER_ACCESS,
    REVISION,
    ENTRY,
    WORK_ORDER,
    ORDER_STEP,
    CONVERSATION,
    SAID,
    CAMPAIGN_ATTEMPT,
];

/// What follows from the tables, as people look for it.
pub(crate) const VIEWS: &str = "
CREATE OR REPLACE VIEW tandem.recording AS
SELECT its.recording, its.call, its.ended_at, gone.at AS deleted_at
FROM (SELECT recording, call, ended_at FROM tandem.cdr WHERE recording IS NOT NULL
      UNION ALL SELECT recording, call, left_at FROM tandem.message) AS its
LEFT JOIN (SELECT recording, min(at) AS at FROM tandem.access
           WHERE action = 'delete' AND NOT refused GROUP BY recording) AS gone USING (recording);
COMMENT ON VIEW tandem.recording IS 'Recordings; deleted_at is null if it exists';
CREATE OR REPLACE VIEW tandem.customer_contact AS
SELECT customer.id AS customer, place - 1 AS place, contact ->> 'channel' AS channel,
       contact ->> 'address' AS address
FROM tandem.customer, jsonb_array_elements(contacts) WITH ORDINALITY AS its (contact, place);
COMMENT ON VIEW tandem.customer_contact IS 'Numbers and addresses of customers; place 0 is preferred';
";
