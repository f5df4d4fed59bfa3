//! Old rows go: which belong to a period, and which of them must stay.
//!
//! A period expires by an entry of the log, so all nodes delete the same. Periods are short, since new
//! rows wait meanwhile. Does not say when it is time, and never deletes what people maintain:
//! customers, prompts, the newest configuration.

use rusqlite::{Connection, OptionalExtension as _, Transaction};
use tandem_center::Millis;
use tandem_center::record::Period;
use tandem_store::Catalog;
use tandem_store::bus::Event;
use tandem_store::interaction::Source;
use tandem_store::sql::sql_time;

/// Rows of one table in a period, but for more of the same moment.
const ROWS_MAX: usize = 200;

const QUARTER_MS: u64 = 900_000;

/// A table whose rows grow old.
struct Ageing {
    table: &'static str,
    /// The column by which they do, which has an index, and its unit.
    time: &'static str,
    unit_ms: u64,
    /// Where in the log a row is from.
    index: &'static str,
    /// Which rows stay however old.
    stays: &'static str,
}

const fn by(table: &'static str, time: &'static str) -> Ageing {
    Ageing { table, time, unit_ms: 1, index: "log_index", stays: "0" }
}

/// Without its call nobody would find a recording, and no rule would delete it.
const CALLS: Ageing = Ageing {
    stays: "EXISTS (SELECT 1 FROM recording WHERE recording.call = cdr.call AND deleted_ms IS NULL)",
    ..by("cdr", "arrived_ms")
};

/// An archived call expires like any other, and PostgreSQL is then told to delete it.
const ARCHIVED: Ageing = Ageing {
    stays: "EXISTS (SELECT 1 FROM recording WHERE recording.call = archived_call.call AND deleted_ms IS NULL)",
    ..by("archived_call", "arrived_ms")
};

/// What goes with its call, and has a place of its own in the log.
const OF_CALLS: [&str; 5] =
    ["timelines", "disposition", "disposition_carried", "score", "dial_failure"];

const AGEING: [Ageing; 11] = [
    CALLS,
    ARCHIVED,
    Ageing { unit_ms: QUARTER_MS, index: "0", ..by("archived_arrival", "quarter") },
    by("stint", "ended_ms"),
    by("entry", "at_ms"),
    by("forced", "at_ms"),
    Ageing {
        stays: "handled_ms IS NULL OR EXISTS (SELECT 1 FROM recording AS its
                WHERE its.recording = message.recording AND deleted_ms IS NULL)",
        ..by("message", "left_ms")
    },
    Ageing {
        stays: "EXISTS (SELECT 1 FROM recording AS its
                WHERE its.recording = access.recording AND deleted_ms IS NULL)",
        ..by("access", "at_ms")
    },
    Ageing {
        index: "revision",
        stays: "revision = (SELECT max(revision) FROM revision)",
        ..by("revision", "at_ms")
    },
    Ageing { unit_ms: QUARTER_MS, index: "0", ..by("queue_sum", "quarter") },
    Ageing { unit_ms: QUARTER_MS, index: "0", ..by("agent_sum", "quarter") },
];

fn ageing(catalog: &Catalog) -> impl Iterator<Item = Ageing> {
    AGEING.into_iter().chain(catalog.access_logs().map(|log| by(log.table, log.time)))
}

impl Ageing {
    /// `FROM … WHERE …` of the rows that go with the period from `?1` until before `?2`.
    fn going(&self) -> String {
        let Self { table, time, unit_ms, stays, .. } = self;
        format!(
            "FROM {table} WHERE {time} >= ?1 / {unit_ms} AND {time} < ?2 / {unit_ms} AND NOT ({stays})"
        )
    }
}

/// What has been deleted so far.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Expired {
    /// Nothing from then on.
    pub before: Millis,
    /// So many calls.
    pub calls: u64,
}

/// The beginning of a long period that can expire at once, and whether anything would go with it.
///
/// # Errors
/// The file cannot be read.
pub fn first_part(
    of: &Connection,
    catalog: &Catalog,
    mut period: Period,
) -> rusqlite::Result<(Period, bool)> {
    for Ageing { table, time, unit_ms, .. } in ageing(catalog) {
        let text = format!(
            "SELECT ({time} + 1) * {unit_ms} FROM {table} WHERE {time} >= ?1 / {unit_ms}
             ORDER BY {time} LIMIT 1 OFFSET {ROWS_MAX} - 1"
        );
        let full = of.query_row(&text, [sql_time(period.from.0)], |row| row.get::<_, i64>(0));
        if let Some(full) = full.optional()? {
            period.before = period.before.min(Millis(full as u64));
        }
    }
    let any =
        Vec::from_iter(ageing(catalog).map(|rows| format!("EXISTS (SELECT 1 {})", rows.going())))
            .join(" OR ");
    Ok((period, of.query_row(&format!("SELECT {any}"), bounds(period), |row| row.get(0))?))
}

/// How many calls would be deleted if everything before this time expired.
///
/// # Errors
/// The file cannot be read.
pub fn calls_before(of: &Connection, before: Millis) -> rusqlite::Result<i64> {
    let text =
        format!("SELECT (SELECT count(*) {}) + count(*) {}", ARCHIVED.going(), CALLS.going());
    of.query_row(&text, bounds(Period { from: Millis(0), before }), |row| row.get(0))
}

/// The bytes of the file that are in use. It does not shrink: new rows take the room of deleted ones.
///
/// # Errors
/// The file cannot be read.
pub fn bytes_used(of: &Connection) -> rusqlite::Result<u64> {
    let text = "SELECT (page_count - freelist_count) * page_size
                FROM pragma_page_count, pragma_freelist_count, pragma_page_size";
    of.query_row(text, [], |row| row.get::<_, i64>(0)).map(|bytes| bytes as u64)
}

/// What has been deleted so far.
///
/// # Errors
/// The rows cannot be read.
pub fn expired(of: &Connection) -> rusqlite::Result<Expired> {
    if !of.table_exists(None, "expired")? {
        return Ok(Expired::default());
    }
    of.query_row("SELECT before_ms, calls FROM expired", [], |row| {
        let number = |column| row.get::<_, i64>(column).map(|number| number as u64);
        Ok(Expired { before: Millis(number(0)?), calls: number(1)? })
    })
}

/// Does an entry of the log. A second one for the same period deletes nothing more.
pub(crate) fn delete(
    to: &Transaction<'_>,
    catalog: &Catalog,
    index: u64,
    period: Period,
) -> rusqlite::Result<()> {
    announce(to, catalog, index, period)?;
    let run = |text: String| to.execute(&text, bounds(period)).map(drop);
    run("UPDATE expired SET before_ms = max(before_ms, ?2)".into())?;
    for calls in [CALLS.going(), ARCHIVED.going()] {
        run(format!("UPDATE expired SET calls = calls + (SELECT count(*) {calls})"))?;
        run(format!("DELETE FROM call_customer WHERE call IN (SELECT call {calls})"))?;
        run(format!(
            "INSERT OR REPLACE INTO archive_change SELECT call, {index}, NULL {calls} AND EXISTS (SELECT 1 FROM archive_use)"
        ))?;
        deletions_beside(&calls).into_iter().try_for_each(run)?;
    }
    ageing(catalog).flat_map(|rows| deletions(&rows.going(), rows.index)).try_for_each(run)
}

/// The statements that delete rows, given as `FROM … WHERE …`. They note how far in the log rows may be gone, for the copy.
pub(crate) fn deletions(rows: &str, index: &str) -> [String; 2] {
    [
        format!(
            "UPDATE expired SET log_index = max(log_index, (SELECT coalesce(max({index}), 0) {rows}))"
        ),
        format!("DELETE {rows}"),
    ]
}

/// The same for what belongs to the records of some calls, but for their customers' links.
pub(crate) fn deletions_beside(calls: &str) -> Vec<String> {
    // What triggers have made of the calls is found by the rows that it was made of.
    let old = format!(
        "WITH old AS MATERIALIZED (SELECT call, agent, arrived_ms, ended_ms, from_number {calls})"
    );
    let mut texts = Vec::new();
    for (what, name, beside) in [
        ("agent", "old.agent", ""),
        ("agent", "segment.agent", "CROSS JOIN segment USING (call)"),
        ("queue", "queue", "CROSS JOIN segment USING (call)"),
        ("disposition", "disposition", "CROSS JOIN disposition USING (call)"),
    ] {
        texts.push(format!(
            "{old} DELETE FROM call_by WHERE what = '{what}' AND (name, arrived_ms, call) IN
             (SELECT {name}, arrived_ms, call FROM old {beside})"
        ));
    }
    texts.push(format!(
        "{old} DELETE FROM helped WHERE (queue, number, ended_ms, call) IN
         (SELECT queue, from_number, old.ended_ms, call FROM old CROSS JOIN segment USING (call))"
    ));
    texts.push(format!("DELETE FROM segment WHERE call IN (SELECT call {calls})"));
    for table in OF_CALLS {
        texts.extend(deletions(
            &format!("FROM {table} WHERE call IN (SELECT call {calls})"),
            "log_index",
        ));
    }
    texts
}

fn announce(
    to: &Connection,
    catalog: &Catalog,
    index: u64,
    period: Period,
) -> rusqlite::Result<()> {
    let text = format!(
        "SELECT call, arrived_ms {} UNION ALL SELECT call, arrived_ms {} ORDER BY 2, 1",
        CALLS.going(),
        ARCHIVED.going()
    );
    let calls: Vec<(String, i64)> =
        tandem_store::all(to, &text, bounds(period), |row| row.try_into())?;
    let calls = calls.iter().map(|(id, began)| Event::InteractionExpiring {
        source: Source::Call,
        id,
        began: *began,
    });
    let [from, before] = bounds(period);
    let events = Vec::from_iter(calls.chain([Event::PeriodExpiring { from, before }]));
    catalog.emit(to, (index.cast_signed(), before), &events)
}

fn bounds(period: Period) -> [i64; 2] {
    [sql_time(period.from.0), sql_time(period.before.0)]
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use tandem_center::recordings::{Access, Action};
    use tandem_center::{Record, RecordingId};
    use tandem_cluster::records::Records;

    use super::*;
    use crate::sums::call;
    use crate::tests::{NOON, cdr, kept};
    use crate::{Row, Sink};
    use tandem_store::testing::Random;

    const AGREED: Record = Record::Agreed { version: 4 };
    const DAY: u64 = 86_400_000;

    #[test]
    fn what_is_old_goes_in_parts_from_every_table_and_what_is_new_stays() {
        let mut lot = Random(7);
        let calls = (0..900).flat_map(|number| call(&mut lot, number));
        let (_folder, path) = kept(&calls.chain([AGREED]).collect::<Vec<_>>());
        let (file, before) = (Connection::open(&path).unwrap(), NOON + 5 * DAY);
        let of_calls = ["cdr", "segment", "disposition", "score", "call_by", "helped"];
        let is_new = format!("WHERE call IN (SELECT call FROM cdr WHERE arrived_ms >= {before})");
        let new = of_calls.map(|table| count(&file, &format!("{table} {is_new}")));
        let sums = format!("agent_sum WHERE quarter >= {before} / {QUARTER_MS}");
        let kept_sums = count(&file, &sums);
        assert!(expire(&path, before) > 1);
        assert_eq!(of_calls.map(|table| count(&file, table)), new);
        assert_eq!(count(&file, &sums), kept_sums);
        assert_eq!(expired(&file).unwrap().calls, 900 - new[0]);
        assert_eq!(expire(&path, before), 0, "nothing is proposed again");

        let used = bytes_used(&file).unwrap();
        expire(&path, NOON + 99 * DAY);
        for table in of_calls.into_iter().chain(AGEING.map(|rows| rows.table)) {
            assert_eq!(count(&file, table), 0, "{table}");
        }
        assert!(bytes_used(&file).unwrap() < used / 2);
    }

    #[test]
    fn a_call_and_who_heard_it_stay_for_as_long_as_its_recording() {
        let recording = Some(RecordingId("kept".into()));
        let access = |action| {
            let (from, detail, recording) = ("".into(), "".into(), recording.clone());
            let at = Millis(NOON + DAY);
            Record::Access(Box::new(Access {
                at,
                by: None,
                from,
                action,
                recording,
                refused: false,
                detail,
            }))
        };
        let recorded = tandem_center::Cdr { recording: recording.clone(), ..cdr(1) };
        let [recorded, plain] = [recorded, cdr(2)].map(|call| Record::Cdr(Box::new(call)));
        let (_folder, path) = kept(&[AGREED, recorded, plain, access(Action::Listen)]);
        let file = Connection::open(&path).unwrap();
        let left = || ["cdr", "access", "recording"].map(|table| count(&file, table));
        expire(&path, NOON + 9 * DAY);
        assert_eq!(left(), [1, 1, 1]);
        write(&path, &access(Action::Delete));
        expire(&path, NOON + 9 * DAY);
        assert_eq!(left(), [0, 0, 1], "a node that was away still learns of the deletion");
    }

    #[test]
    fn every_table_has_a_rule_or_a_reason() {
        let (_folder, path) = kept(&[AGREED]);
        let with_calls = ["segment", "call_by", "helped", "call_customer"];
        let maintained = ["prompt", "object_version", "archive_use", "archive_change"];
        let evidence = ["recording", "doubles", "unread", "summed", "agreed", "expired"];
        // These go with their things, by the rules of their subjects.
        let jobs = <tandem_store::jobs::Jobs as tandem_store::Rules>::SCHEMA;
        let schemas = [tandem_store::SCHEMA, jobs].into_iter();
        let tables = schemas.flat_map(|schema| schema.split("CREATE TABLE IF NOT EXISTS ").skip(1));
        let of_subjects: Vec<_> = tables.filter_map(|rest| rest.split(' ').next()).collect();
        let ageing = Vec::from_iter(ageing(&Catalog::default()).map(|rows| rows.table));
        let known = [&ageing[..], &OF_CALLS, &with_calls, &maintained, &evidence, &of_subjects]
            .concat()
            .join("', '");
        let others = format!(
            "pragma_table_list WHERE type = 'table' AND name NOT IN ('{known}')
             AND name NOT LIKE 'tandem%' AND name NOT LIKE 'sqlite%'"
        );
        assert_eq!(count(&Connection::open(path).unwrap(), &others), 0);
    }

    /// As a node does it. Answers how many entries that takes.
    fn expire(path: &Path, before: u64) -> usize {
        let file = Connection::open(path).unwrap();
        let (mut rest, mut entries) = (Period { from: Millis(0), before: Millis(before) }, 0);
        while rest.from < rest.before {
            let (part, has_any) = first_part(&file, &Catalog::default(), rest).unwrap();
            if has_any {
                write(path, &Record::Expired(part));
                entries += 1;
            }
            rest.from = part.before;
        }
        entries
    }

    fn write(path: &Path, record: &Record) {
        let mut records = Records::open(path, Box::new(Sink::default())).unwrap();
        let index = records.applied() + 1;
        records.write(&[(index, vec![Row::encode(record)])], index).unwrap();
    }

    fn count(of: &Connection, rows: &str) -> u64 {
        let text = format!("SELECT count(*) FROM {rows}");
        of.query_row(&text, [], |row| row.get::<_, i64>(0)).unwrap() as u64
    }
}
