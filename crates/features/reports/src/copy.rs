//! The figures in the PostgreSQL copy: the rows of `contact`, and views with the formulas of [`crate::measure`].
//!
//! Each event that changes an interaction's rows stamps them with its log index, or notes their removal, and the copy follows
//! that. Fields and areas are left out, so these rows hold nothing to erase.

use std::sync::LazyLock;

use rusqlite::types::Value;
use tandem_history::declaration::Kind::{Number, Text, Time};
use tandem_history::declaration::{Column, Declaration, Removals, Table, is};
use tandem_protocol::words::word;
use tandem_store::interaction::Source;
use tandem_store::{AccessLog, Transaction};

use crate::figures::{DESCRIPTIONS, NAMES, Once};
use crate::measure::{Measure, Sum};

/// The notes of removals expire with the records, which waits for the copy.
pub(crate) const REMOVED: AccessLog = AccessLog { table: "contact_removed", time: "removed_ms" };

/// Each view with its dimensions, and how it counts an interaction that has several rows.
const VIEWS: [(&str, &str, Once); 4] = [
    ("figures", "kind", Once::InTotal),
    ("queue_figures", "kind, queue", Once::PerQueue),
    ("agent_figures", "kind, agent", Once::PerPerson),
    ("team_figures", "kind, team", Once::PerTeam),
];

const DIMENSIONS: &[Column] = &[
    is("at", Time, "at_ms", "When this part began"),
    is("source", Text, "source", "call, conversation or order"),
    is("id", Text, "id", "The id of the call, or the number of the conversation or order"),
    is("kind", Text, "kind", "The source, or campaign"),
    is(
        "channel",
        Text,
        "channel",
        "The kind, a colon, and the direction, channel, type or campaign",
    ),
    is("queue", Text, "queue", "The queue, or empty"),
    is("agent", Text, "agent", "The person, or empty"),
    is("joined_at", Time, "joined_ms", "With agent, the key of their row in team_member"),
    is("unit", Text, "unit", "The unit of an order"),
    is("outcome", Text, "outcome", "How the interaction ended"),
    is("result", Text, "result", "What the agent chose"),
];

const CONTACT: Table = Table {
    name: "contact",
    says: "The figures of interactions, one row for each queue and person that took part",
    // A row of version 5 has no log index until it is counted again.
    from: "(SELECT * FROM contact WHERE log_index <> 0)",
    index: "log_index",
    place: "printf('%d %s %s', at_ms, source, id)",
    key: "source, id, at",
    by_time: "at",
    changes: true,
    columns: DIMENSIONS,
};

const TEAM_MEMBER: Table = Table {
    name: "team_member",
    says: "Who was in which team when; a row holds until the person's next one",
    from: "team_member JOIN staff_name ON dimension = 'agent' AND id = person",
    index: "log_index",
    place: "printf('%s %d', person, since_ms)",
    key: "agent, joined_at",
    by_time: "team",
    changes: true,
    columns: &[
        is("agent", Text, "person", "Who"),
        is("joined_at", Time, "since_ms", "From when; 1970 in a person's first row"),
        is("team", Text, "team", "The team, or empty"),
    ],
};

const REMOVALS: Removals = Removals {
    name: "contact removed",
    find: "SELECT log_index, json_object('log_index', log_index, 'source', source, 'id', id,
             'at', strftime('%Y-%m-%dT%H:%M:%fZ', at_ms / 1000.0, 'unixepoch')) AS key FROM contact_removed",
    delete: "DELETE FROM tandem.contact AS its USING unnest($1) AS key, json_populate_record(NULL::tandem.contact, key::json) AS gone
             WHERE (its.source, its.id, its.at) = (gone.source, gone.id, gone.at) AND its.log_index < gone.log_index",
};

pub(crate) static COPY: LazyLock<Declaration> = LazyLock::new(|| {
    let counts =
        NAMES.iter().zip(DESCRIPTIONS).map(|(name, text)| is(name, Number, name, text.trim()));
    let columns = Vec::from_iter(DIMENSIONS.iter().copied().chain(counts)).leak();
    Declaration {
        since: 6,
        tables: vec![TEAM_MEMBER, Table { columns, ..CONTACT }].leak(),
        indexes: "CREATE INDEX IF NOT EXISTS contact_by_log ON contact (log_index) WHERE log_index <> 0;",
        views: VIEWS.map(view).concat().leak(),
        removals: Some(REMOVALS),
        ..Declaration::EMPTY
    }
});

/// Has the copy delete the rows that an interaction had at these times.
pub(crate) fn note_removed(
    tx: &Transaction<'_>,
    (source, id): (Source, &str),
    times: &[Value],
) -> rusqlite::Result<()> {
    let text = "INSERT OR IGNORE INTO contact_removed VALUES (?1, ?2, ?3, ?4, ?5)";
    times.iter().try_for_each(|at| tx.run(text, (tx.index, source.name(), id, at, tx.at)))
}

/// Every measure with its description, as the API lists them.
pub(crate) fn measures() -> Vec<(Measure, String)> {
    let schema = schemars::schema_for!(Measure).to_value();
    let variants = schema["oneOf"].as_array().into_iter().flatten();
    Vec::from_iter(variants.map(|variant| {
        let measure = serde_json::from_value(variant["const"].clone());
        let description = variant["description"].as_str().unwrap_or_default().to_owned();
        (measure.expect("a documented variant is a constant"), description)
    }))
}

/// [`Measure::value`] in SQL.
fn formula(measure: Measure, once: Once) -> String {
    let sum = |sum: Sum| {
        let terms = sum.terms(once).into_iter().map(|(sign, column)| {
            format!(" {} {}", if sign < 0 { '-' } else { '+' }, column.name())
        });
        let only = if sum == Sum::Calls { " FILTER (WHERE talks <> 0)" } else { "" };
        format!("sum(0{}){only}", String::from_iter(terms))
    };
    let (dividend, divisor, scale) = measure.formula();
    let divisor = divisor.map(|divisor| format!(" / nullif(greatest({}, 0), 0)", sum(divisor)));
    format!("({}{} / {scale})::float8", sum(dividend), divisor.unwrap_or_default())
}

/// The periods come first, so a condition on them spares PostgreSQL the rows of all others.
fn view((name, keys, once): (&str, &str, Once)) -> String {
    let described = measures().into_iter().map(|(measure, description)| {
        let (column, text) = (word(&measure).replace('-', "_"), description.replace('\'', "''"));
        (
            format!(", {} AS {column}", formula(measure, once)),
            format!("COMMENT ON COLUMN tandem.{name}.{column} IS '{text}';"),
        )
    });
    let (columns, comments): (String, String) = described.unzip();
    format!(
        "CREATE OR REPLACE VIEW tandem.{name} AS SELECT grain, began::date AS period, figures.*
         FROM (VALUES ('day', interval '1 day'), ('week', '1 week'), ('month', '1 month'), ('year', '1 year')) AS grains (grain, step),
           generate_series(date_trunc(grain, (SELECT min(at) FROM tandem.contact)::timestamp),
                           (SELECT max(at) FROM tandem.contact)::timestamp, step) AS began,
           LATERAL (SELECT {keys}{columns}
             FROM (SELECT contact.*, coalesce(team, '') AS team FROM tandem.contact LEFT JOIN tandem.team_member USING (agent, joined_at)) AS its
             WHERE at >= began::timestamptz AND at < (began + step)::timestamptz GROUP BY {keys}) AS figures;
         COMMENT ON VIEW tandem.{name} IS 'The measures of reports by {keys}. Choose one grain. Periods are in the time zone of the session';
         {comments}"
    )
}
