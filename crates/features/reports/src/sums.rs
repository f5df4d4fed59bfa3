//! Groups the contacts of a period, from the fewest stored sums that give the same figures.
//!
//! Sums cover fixed spans of UTC, and serve every time zone: a period is rounded to the longest span, and what that adds or omits
//! at its edges is corrected with shorter spans, and at last with single contacts. A day in China is a day in UTC, plus the eight
//! hours before it, minus its last eight.

use std::collections::BTreeMap;

use rusqlite::Connection;
use tandem_store::{all, json};

use crate::DAY_MS;
use crate::asker::Asker;
use crate::definition::{ReportDefinition, Sql};
use crate::measure::Sum;
use crate::repetitions::MARKED_ROWS;

pub(crate) const ROWS_MAX: usize = 20_000;

/// The dimensions of each `detail` of `contact_sum`, from the fewest rows to the most.
const DETAILS: [&[&str]; 3] = [
    &["kind", "channel", "queue", "unit"],
    &["kind", "channel", "queue", "agent", "team"],
    &["kind", "channel", "queue", "agent", "team", "unit", "outcome", "result"],
];

/// SQLite sorts what it groups. So single contacts are grouped a day at a time, or in this many slices if that is fewer.
const SLICES_MAX: i64 = 366;

/// The sums of the columns, by the number of the period's part and the keys.
pub(crate) type Groups = BTreeMap<(usize, Vec<String>), Vec<i64>>;

/// Times to add (1) or subtract (-1), which together are a period.
#[derive(Debug, Default)]
struct Cover {
    /// The sign, the beginning, the end and the span.
    sums: Vec<[i64; 4]>,
    /// The sign, the beginning and the end.
    contacts: Vec<[i64; 3]>,
}

impl Cover {
    /// `spans` has the longest first. A period that runs backwards is subtracted.
    fn add(&mut self, from: i64, to: i64, spans: &[i64]) {
        let (sign, length) = ((to - from).signum(), (to - from).abs());
        if let Some((span, first, last)) = rounded((from, to), spans) {
            self.sums.push([sign, first.min(last), first.max(last), span]);
            self.add(from, first, spans);
            self.add(last, to, spans);
        } else {
            let (step, end) = (DAY_MS.max(length / SLICES_MAX), from.max(to));
            let slices = (from.min(to)..end).step_by(step as usize);
            self.contacts.extend(slices.map(|begin| [sign, begin, end.min(begin + step)]));
        }
    }
}

/// The longest span that brings a period's edges to less than its length, and the period rounded to that.
fn rounded((from, to): (i64, i64), spans: &[i64]) -> Option<(i64, i64, i64)> {
    spans.iter().find_map(|span| {
        let [first, last] = [from, to].map(|at| (at + span / 2) / span * span);
        ((first - from).abs() + (to - last).abs() < (to - from).abs())
            .then_some((*span, first, last))
    })
}

fn spans(db: &Connection, detail: Option<i64>) -> rusqlite::Result<Vec<i64>> {
    let text = "SELECT span_ms FROM contact_tier WHERE detail = ?1 ORDER BY 1 DESC";
    all(db, text, [detail], |row| row.get(0))
}

/// The agents who may have contacts of a report in or near its parts. Only their sums are read, so a small team's report is quick.
fn agents(
    db: &Connection,
    asker: &Asker,
    report: &ReportDefinition,
    parts: &[(i64, i64)],
) -> rusqlite::Result<Vec<String>> {
    let Some(((from, _), (_, to))) = parts.first().zip(parts.last()) else { return Ok(Vec::new()) };
    let mut filters = report.filters.clone();
    filters.retain(|name, _| DETAILS[1].contains(&name.as_str()));
    let sql = Sql::of(db, &ReportDefinition { filters, ..ReportDefinition::default() }, asker)?;
    let span = spans(db, Some(1))?[0];
    let text = format!(
        "SELECT DISTINCT agent FROM contact_sum AS its WHERE detail = 1 AND span_ms = {span} AND at_ms >= ?1 AND at_ms < ?2 AND {}",
        sql.condition
    );
    all(db, &text, sql.with(from - 2 * span, to + span), |row| row.get(0))
}

/// The longest wait of a call in each queue.
pub(crate) fn longest_waits(
    db: &Connection,
    period: (i64, i64),
) -> rusqlite::Result<BTreeMap<String, i64>> {
    let of_sums = "SELECT queue, max(longest_ms) FROM contact_sum WHERE detail = 0 AND span_ms = ?3 AND agent = '' AND at_ms >= ?1 AND at_ms < ?2 GROUP BY 1";
    let of_parts = "SELECT queue, max(longest_ms) FROM contact WHERE at_ms >= ?1 AND at_ms < ?2 AND ?3 GROUP BY 1";
    // A maximum cannot be subtracted, so only spans within the period are used.
    let (mut longest, mut left) = (BTreeMap::new(), Vec::from_iter(stored_part(db, period)?));
    for (text, span) in
        spans(db, Some(0))?.into_iter().map(|span| (of_sums, span)).chain([(of_parts, 1)])
    {
        for (from, to) in std::mem::take(&mut left).into_iter().filter(|(from, to)| from < to) {
            let (first, last) = ((from + span - 1) / span * span, to / span * span);
            if first >= last {
                left.push((from, to));
                continue;
            }
            left.extend([(from, first), (last, to)]);
            for (queue, ms) in
                all(db, text, [first, last, span], |row| <(String, i64)>::try_from(row))?
            {
                let known = longest.entry(queue).or_insert(ms);
                *known = ms.max(*known);
            }
        }
    }
    Ok(longest)
}

/// These sums for a report's dimensions and filters. None if there are more than [`ROWS_MAX`] groups.
pub(crate) fn groups(
    db: &Connection,
    asker: &Asker,
    wanted: (&ReportDefinition, &[Sum]),
    parts: &[(i64, i64)],
) -> rusqlite::Result<Option<Groups>> {
    groups_within(db, asker, wanted, parts, ROWS_MAX)
}

/// The same for one period, which may be open. It is for dimensions that the configuration limits: queues, people and channels.
pub(crate) fn all_groups(
    db: &Connection,
    asker: &Asker,
    wanted: (&ReportDefinition, &[Sum]),
    period: (i64, i64),
) -> rusqlite::Result<Groups> {
    let found = groups_within(db, asker, wanted, stored_part(db, period)?.as_slice(), usize::MAX)?;
    Ok(found.expect("no number of groups exceeds that limit"))
}

/// A period without the days before the first contact and after the last, so that an open one needs no single rows at its edges.
fn stored_part(db: &Connection, (from, to): (i64, i64)) -> rusqlite::Result<Option<(i64, i64)>> {
    let text = "SELECT coalesce((SELECT min(at_ms) FROM contact), 0), coalesce((SELECT max(at_ms) FROM contact), 0)";
    let (oldest, newest): (i64, i64) =
        db.prepare_cached(text)?.query_row([], |row| row.try_into())?;
    let (from, to) =
        (from.max(oldest - oldest % DAY_MS), to.min(newest - newest % DAY_MS + DAY_MS));
    Ok((from < to).then_some((from, to)))
}

fn groups_within(
    db: &Connection,
    asker: &Asker,
    (report, wanted): (&ReportDefinition, &[Sum]),
    parts: &[(i64, i64)],
    rows_max: usize,
) -> rusqlite::Result<Option<Groups>> {
    let queries = Queries::of(db, asker, (report, wanted), parts, rows_max)?;
    let (mut groups, mut edge) = (Vec::new(), ((0, 0), Totals::new()));
    for (number, &(from, to)) in parts.iter().enumerate() {
        let (_, first, last) = rounded((from, to), &queries.spans).unwrap_or((0, from, to));
        let (mut part, mut end) = (Totals::new(), Totals::new());
        // What one part adds at its end, the next one subtracts at its beginning.
        if edge.0 == (first, from) {
            add(&mut part, -1, &edge.1);
        } else {
            queries.add_period(&mut part, (from, first))?;
        }
        queries.add_period(&mut part, (first, last))?;
        queries.add_period(&mut end, (last, to))?;
        add(&mut part, 1, &end);
        edge = ((last, to), end);
        if let Some((text, agents)) = &queries.corrections {
            queries.add_rows(
                &mut part,
                (text, 1),
                queries.sql.with(json(&[from, to]), agents.clone()),
            )?;
        }
        let is_cut = queries.is_full(&part);
        let with_contacts = part.into_iter().filter(|(_, sums)| sums.iter().any(|sum| *sum != 0));
        groups.extend(with_contacts.map(|(keys, sums)| ((number, keys), sums)));
        if is_cut || groups.len() > rows_max {
            return Ok(None);
        }
    }
    Ok(Some(Groups::from_iter(groups)))
}

/// The sums of one period, by their keys.
type Totals = BTreeMap<Vec<String>, Vec<i64>>;

fn add(totals: &mut Totals, sign: i64, other: &Totals) {
    for (keys, values) in other {
        let sums = totals.entry(keys.clone()).or_insert_with(|| vec![0; values.len()]);
        sums.iter_mut().zip(values).for_each(|(sum, value)| *sum += sign * value);
    }
}

/// The queries of one report.
struct Queries<'a> {
    db: &'a Connection,
    sql: Sql,
    spans: Vec<i64>,
    of_contacts: String,
    /// With the list of agents that it takes.
    of_sums: (String, String),
    /// The same for [`crate::repetitions`], if the report needs that.
    corrections: Option<(String, String)>,
    rows_max: usize,
}

impl<'a> Queries<'a> {
    fn of(
        db: &'a Connection,
        asker: &Asker,
        (report, wanted): (&ReportDefinition, &[Sum]),
        parts: &[(i64, i64)],
        rows_max: usize,
    ) -> rusqlite::Result<Self> {
        let used = || report.used().chain(asker.scope.limits().map(|_| "agent"));
        let detail = DETAILS.iter().position(|has| used().all(|name| has.contains(&name)));
        let spans = spans(db, detail.map(|detail| detail as i64))?;
        let (detail, mut sql) = (detail.unwrap_or_default(), Sql::of(db, report, asker)?);
        let needs_corrections = wanted.iter().any(|sum| sql.sum(*sum) != sql.stored_sum(*sum));
        let agents = (detail > 0 || needs_corrections).then(|| agents(db, asker, report, parts));
        let agents = json(&agents.transpose()?);
        if detail > 0 && asker.scope.limits().is_some() {
            // It rules out most contacts at the edges more cheaply than the scope does.
            let list = sql.bind(agents.clone());
            sql.condition
                .insert_str(0, &format!("+agent IN (SELECT value FROM json_each({list})) AND "));
        }
        let query = |value: &dyn Fn(Sum) -> String, rows: &str| {
            let sums = wanted.iter().map(|sum| format!("sum({})", value(*sum)));
            let selected = Vec::from_iter(sql.keys.iter().cloned().chain(sums)).join(", ");
            let keys = Vec::from_iter((1..=sql.keys.len()).map(|at| at.to_string())).join(", ");
            let grouping = if keys.is_empty() { "HAVING count(*)" } else { "GROUP BY" };
            format!("SELECT {selected} FROM {rows} AND {} {grouping} {keys}", sql.condition)
        };
        let rows = format!("{} WHERE at_ms >= ?1 AND at_ms < ?2", sql.contacts());
        let of_contacts = query(&|sum| sql.stored_sum(sum), &rows);
        let corrections = needs_corrections.then(|| {
            let difference = |sum| format!("{} - {}", sql.sum(sum), sql.stored_sum(sum));
            (query(&difference, &format!("{} WHERE {MARKED_ROWS}", sql.contacts())), agents.clone())
        });
        let rows = format!(
            "json_each(?2) AS one CROSS JOIN cover CROSS JOIN contact_sum AS its
             WHERE detail = {detail} AND span_ms = span AND agent = one.value AND at_ms >= from_ms AND at_ms < to_ms"
        );
        let of_sums = format!(
            "WITH cover (sign, from_ms, to_ms, span) AS MATERIALIZED (SELECT value ->> 0, value ->> 1, value ->> 2, value ->> 3 FROM json_each(?1)) {}",
            query(&|sum| format!("sign * {}", sql.stored_sum(sum)), &rows)
        );
        let of_sums = (of_sums, if detail == 0 { json(&[""]) } else { agents });
        Ok(Self { db, sql, spans, of_contacts, of_sums, corrections, rows_max })
    }

    /// No more rows are read then. The margin is for groups that are subtracted later.
    fn is_full(&self, totals: &Totals) -> bool {
        totals.len() / 4 > self.rows_max
    }

    fn add_period(&self, totals: &mut Totals, (from, to): (i64, i64)) -> rusqlite::Result<()> {
        let (mut cover, (of_sums, agents)) = (Cover::default(), &self.of_sums);
        cover.add(from, to, &self.spans);
        if !cover.sums.is_empty() {
            self.add_rows(totals, (of_sums, 1), self.sql.with(json(&cover.sums), agents.clone()))?;
        }
        cover.contacts.into_iter().try_for_each(|[sign, from, to]| {
            self.add_rows(totals, (&self.of_contacts, sign), self.sql.with(from, to))
        })
    }

    fn add_rows(
        &self,
        totals: &mut Totals,
        (text, sign): (&str, i64),
        values: impl rusqlite::Params,
    ) -> rusqlite::Result<()> {
        let mut statement = self.db.prepare_cached(text)?;
        let columns = self.sql.keys.len()..statement.column_count();
        let mut rows = statement.query(values)?;
        while !self.is_full(totals)
            && let Some(row) = rows.next()?
        {
            let keys = (0..columns.start).map(|at| row.get(at)).collect::<Result<_, _>>()?;
            let sums = totals.entry(keys).or_insert_with(|| vec![0; columns.len()]);
            for (sum, at) in sums.iter_mut().zip(columns.clone()) {
                *sum += sign * row.get::<_, i64>(at)?;
            }
        }
        Ok(())
    }
}
