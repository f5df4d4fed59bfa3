//! Stores the parts of interactions in `contact`, and keeps `contact_sum` equal to their sums.

use std::sync::LazyLock;

use rusqlite::types::Value;
use rusqlite::{Connection, params_from_iter};
use tandem_store::interaction::{Interaction, Source};
use tandem_store::{Transaction, all};

use crate::figures::{Column, Counts, NAMES, Part};

/// The columns of [`Key`], in its order.
const KEY: &str = "at_ms, joined_ms, kind, channel, queue, agent, unit, outcome, result";

const SUM_KEY: &str =
    "detail, span_ms, agent, at_ms, joined_ms, channel, queue, unit, outcome, result";

/// [`SUM_KEY`] for each row of `contact_tier`, from the values of a [`Key`].
const TIERS: &str =
    "detail, span_ms, iif(detail > 0, ?6, ''), ?1 - ?1 % span_ms, iif(detail > 0, ?2, 0), ?4, ?5,
                     iif(detail = 1, '', ?7), iif(detail = 2, ?8, ''), iif(detail = 2, ?9, '')";

/// What decides which sums a row is in.
type Key = [Value; 9];

/// A row of `contact`.
#[derive(Debug, PartialEq)]
struct Row {
    key: Key,
    counts: Counts,
    /// `area`, `is_confidential` and `fields`.
    details: [Value; 3],
}

/// The statements that name every column.
struct Statements {
    read: String,
    write: String,
    add: String,
    prune: String,
}

static SQL: LazyLock<Statements> = LazyLock::new(|| {
    let (names, marks) = (NAMES.join(", "), vec!["?"; NAMES.len()].join(", "));
    let added = NAMES.iter().map(|name| match *name == Column::LongestMs.name() {
        true => format!("{name} = max({name}, excluded.{name})"),
        false => format!("{name} = {name} + excluded.{name}"),
    });
    let columns = format!("{KEY}, {names}, area, is_confidential, fields");
    Statements {
        read: format!(
            "SELECT {columns} FROM (SELECT ?3 AS at UNION SELECT at_ms FROM contact_part WHERE source = ?1 AND id = ?2)
             CROSS JOIN contact ON at_ms = at AND source = ?1 AND id = ?2 ORDER BY at"
        ),
        write: format!("INSERT OR REPLACE INTO contact ({columns}, source, id, log_index) VALUES ({}{marks})", "?, ".repeat(15)),
        add: format!(
            "INSERT INTO contact_sum ({SUM_KEY}, kind, {names}) SELECT {TIERS}, ?3, {marks} FROM contact_tier WHERE true
             ON CONFLICT DO UPDATE SET {}",
            Vec::from_iter(added).join(", ")
        ),
        prune: format!("DELETE FROM contact_sum WHERE ({SUM_KEY}) IN (SELECT {TIERS} FROM contact_tier) AND contacts = 0"),
    }
});

impl Row {
    fn read(row: &rusqlite::Row<'_>) -> rusqlite::Result<Self> {
        let value = |at: usize| row.get::<_, Value>(at).unwrap_or(Value::Null);
        let mut counts = Counts::NONE;
        for (count, at) in counts.0.iter_mut().zip(9..) {
            *count = row.get(at)?;
        }
        Ok(Self {
            key: std::array::from_fn(value),
            counts,
            details: std::array::from_fn(|at| value(9 + NAMES.len() + at)),
        })
    }

    fn of(db: &Connection, interaction: &Interaction, part: Part) -> rusqlite::Result<Self> {
        let text = "SELECT coalesce(max(since_ms), 0) FROM team_member WHERE person = ?1 AND since_ms <= ?2";
        let joined: i64 =
            db.prepare_cached(text)?.query_row((&part.person, part.at), |row| row.get(0))?;
        let Interaction { channel, outcome, unit, area, fields, is_confidential, .. } =
            interaction.clone();
        let kind = channel.split(':').next().unwrap_or_default().to_owned();
        let [kind, channel, queue, person, unit, outcome, result] =
            [kind, channel, part.queue, part.person, unit, outcome, part.result].map(Value::from);
        let key =
            [part.at.into(), joined.into(), kind, channel, queue, person, unit, outcome, result];
        Ok(Self {
            key,
            counts: part.counts,
            details: [area.into(), is_confidential.into(), fields.into()],
        })
    }

    fn values(&self, counts: &Counts) -> impl Iterator<Item = Value> {
        self.key.iter().cloned().chain(counts.0.map(Value::from))
    }
}

/// The channel of an interaction that has rows.
pub(crate) fn channel_of(
    db: &Connection,
    (source, id): (Source, &str),
    began: i64,
) -> rusqlite::Result<Option<String>> {
    let text = "SELECT channel FROM contact WHERE at_ms = ?1 AND source = ?2 AND id = ?3";
    Ok(all(db, text, (began, source.name(), id), |row| row.get(0))?.pop())
}

/// Replaces the rows of an interaction by these parts. Without any, only its `began` is used.
/// Returns the times at which it no longer has a row.
pub(crate) fn store(
    tx: &Transaction<'_>,
    (source, id): (Source, &str),
    interaction: &Interaction,
    parts: Vec<Part>,
) -> rusqlite::Result<Vec<Value>> {
    let (source, began) = (source.name(), Value::from(interaction.began));
    let old = all(tx.db, &SQL.read, (source, id, &began), Row::read)?;
    let new = parts
        .into_iter()
        .map(|part| Row::of(tx.db, interaction, part))
        .collect::<Result<Vec<_>, _>>()?;
    for row in old.iter().filter(|old| new.iter().all(|new| new.key != old.key)) {
        let mut counts = Counts::NONE;
        counts.add(-1, &row.counts);
        tx.run(&SQL.add, params_from_iter(row.values(&counts)))?;
        tx.run(&SQL.prune, params_from_iter(&row.key))?;
        let text = "DELETE FROM contact WHERE at_ms = ?1 AND source = ?2 AND id = ?3";
        tx.run(text, (&row.key[0], source, id))?;
    }
    for row in new.iter().filter(|new| !old.contains(new)) {
        let mut counts = row.counts;
        old.iter().filter(|old| old.key == row.key).for_each(|old| counts.add(-1, &old.counts));
        tx.run(&SQL.add, params_from_iter(row.values(&counts)))?;
        let rest =
            row.details.iter().cloned().chain([source, id].map(|text| text.to_owned().into()));
        tx.run(
            &SQL.write,
            params_from_iter(row.values(&row.counts).chain(rest).chain([tx.index.into()])),
        )?;
    }
    if old.len() > 1 {
        tx.run("DELETE FROM contact_part WHERE source = ?1 AND id = ?2", (source, id))?;
    }
    for Row { key: [at, .., agent, _, _, _], counts, .. } in new.iter().filter(|_| new.len() > 1) {
        let is_repeated = counts[Column::Again] + counts[Column::AgainPerson] > 0;
        let text = "INSERT OR REPLACE INTO contact_part VALUES (?1, ?2, ?3, ?4)";
        tx.run(text, (source, id, at, is_repeated.then_some(agent)))?;
    }
    // A row that version 5 had counted correctly is still new to the PostgreSQL copy.
    for row in new.iter().filter(|new| old.contains(new)) {
        let text = "UPDATE contact SET log_index = ?4 WHERE at_ms = ?1 AND source = ?2 AND id = ?3 AND log_index = 0";
        tx.run(text, (&row.key[0], source, id, tx.index))?;
    }
    let times = old.iter().map(|old| old.key[0].clone());
    Ok(times.filter(|at| new.iter().all(|new| new.key[0] != *at)).collect())
}
