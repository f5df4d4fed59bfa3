//! What the copy in PostgreSQL has of work orders, and how a person is erased there.

use tandem_history::declaration::Kind::{Json, Number, Text, Time};
use tandem_history::declaration::{Declaration, Table, is};

const WORK_ORDER: Table = Table {
    name: "work_order",
    says: "Work orders as they are now",
    from: "work_order",
    index: "log_index",
    place: "printf('%012d', number)",
    key: "number",
    by_time: "opened_at",
    changes: true,
    columns: &[
        is("number", Number, "number", "Its number"),
        is("type", Text, "type", "Its type"),
        is("unit", Text, "unit", "The unit that has it, or had it at its end"),
        is("ending", Text, "ending", "answered, refused, merged or finished; null while open"),
        is("opened_at", Time, "opened_ms", "When it was opened"),
        is("due_at", Time, "due_ms", "When the caller is to have an answer"),
        is("answered_at", Time, "answered_ms", "When they had one"),
        is("body", Json, "body", "All of it, with the field names of the API"),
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
    changes: true,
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

const ERASE: &str = "theirs AS (UPDATE tandem.work_order SET body = (SELECT jsonb_object_agg(key, value) FROM jsonb_each(body)
         WHERE key IN ('number', 'type', 'state', 'ending', 'unit', 'handler', 'opened', 'due', 'answered', 'closed', 'rating',
                       'redone', 'parent', 'merged_into'))
       FROM person WHERE body #>> '{reporter,customer}' IN
           (SELECT customer FROM person UNION ALL SELECT id FROM tandem.customer_alias JOIN person USING (customer))
         OR body #>> '{reporter,customer}' IS NULL
         AND (pseudonyms ? (body #>> '{reporter,phone}') OR lower(body #>> '{reporter,email}') = ANY(addresses))
       RETURNING number)
     UPDATE tandem.order_step SET text = '' WHERE work_order IN (SELECT number FROM theirs)";

/// Its part of the copy.
pub const COPY: Declaration = Declaration {
    tables: &[WORK_ORDER, ORDER_STEP],
    erase: Some(ERASE),
    expired_count: Some("SELECT forgotten FROM order_count"),
    ..Declaration::EMPTY
};
