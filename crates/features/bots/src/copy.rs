//! What the copy in PostgreSQL has of bots: the attempts at tasks, which hold no customer's words.

use tandem_history::declaration::Kind::{Number, Text, Time};
use tandem_history::declaration::{Declaration, Table, is};

use crate::attempts::OUTCOME;

const ATTEMPTS: Table = Table {
    name: "bot_attempt",
    says: "Attempts at the tasks of bots",
    from: "bot_attempt",
    index: "log_index",
    place: "printf('%019d', id)",
    key: "id",
    by_time: "began_at",
    changes: true,
    columns: &[
        is("id", Number, "id", "Its id"),
        is("source", Text, "source", "call or conversation"),
        is("interaction", Text, "interaction", "The id of the call or conversation"),
        is("flow", Text, "flow", "Its flow"),
        is("task", Text, "task", "Its task"),
        is("channel", Text, "channel", "The id of its channel, or call"),
        is("outcome", Text, OUTCOME, "completed, handed_over, given_up or open"),
        is("began_at", Time, "began_ms", "When it began"),
    ],
};

pub(crate) const COPY: Declaration = Declaration {
    since: 6,
    tables: &[ATTEMPTS],
    indexes: "CREATE INDEX IF NOT EXISTS bot_attempt_by_log ON bot_attempt (log_index);",
    ..Declaration::EMPTY
};
