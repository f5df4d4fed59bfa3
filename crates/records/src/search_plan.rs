//! Chooses the index for a search of calls: by number, agent, disposition, queue or a rare property.
//!
//! An index gives candidates, newest first, which must still be checked against the whole query. If no index applies, the
//! search scans all calls until it has enough results.

use rusqlite::types::Value;
use rusqlite::{Connection, params};
use tandem_center::CallResult;
use tandem_store::json;
use tandem_store::sql::{few, sql_time};

use super::condition::Condition;
use super::presence::summed_from;
use super::query::CdrQuery;

/// Calls of a number that are sorted at most. Who has more is soon found among all calls.
const SORTED_MAX: usize = 10_000;

/// The index that has every call.
const ALL: &str = "cdr_by_arrival";

/// Calls from numbers in a range, and those to them.
pub(super) const NUMBERED: [&str; 2] = [
    "SELECT arrived_ms, call FROM cdr INDEXED BY cdr_by_caller WHERE from_number >= ?1
     AND from_number < ?2 AND arrived_ms >= ?3 AND arrived_ms <= ?4 LIMIT ?5",
    "SELECT arrived_ms, call FROM cdr INDEXED BY cdr_by_called WHERE to_number >= ?1
     AND to_number < ?2 AND arrived_ms >= ?3 AND arrived_ms <= ?4 LIMIT ?5",
];

/// Where a search gets its candidates.
#[derive(Debug)]
pub(super) enum SearchPlan {
    /// Only [`ByArrival`].
    All,
    /// These, in their order.
    Calls(Vec<String>),
    /// What [`ByArrival::tagged`] lists with these values, and those that arrived before then.
    Tagged([Value; 6], i64),
}

/// The few calls that an id or a number in the query leads to, if it has one. `texts` are like [`NUMBERED`].
pub(super) fn known_calls(
    of: &Connection,
    query: &CdrQuery,
    texts: [&str; 2],
) -> rusqlite::Result<Option<Vec<String>>> {
    if let Some(call) = query.call {
        return Ok(Some(vec![call.to_string()]));
    }
    let all = required(query);
    let between = between(query, &all);
    let asked = query.number.as_ref().map(|number| vec![range(number, query.number_is_prefix)]);
    for ranges in asked.into_iter().chain(all.iter().filter_map(|of| numbers(of))) {
        if let Some(calls) = numbered(of, texts, &ranges, between)? {
            return Ok(Some(calls));
        }
    }
    Ok(None)
}

/// The plan that reads the fewest calls.
pub(super) fn choose(
    of: &Connection,
    query: &CdrQuery,
    rest: &ByArrival,
) -> rusqlite::Result<SearchPlan> {
    if let Some(calls) = known_calls(of, query, NUMBERED)? {
        return Ok(SearchPlan::Calls(calls));
    }
    if rest.is_short {
        return Ok(SearchPlan::All);
    }
    let all = required(query);
    let between = between(query, &all);
    for condition in &all {
        if let Some(calls) = few_calls(of, condition)? {
            return Ok(SearchPlan::Calls(calls));
        }
    }
    let mut tags: Vec<(&str, String)> = all.iter().filter_map(|of| tag(of)).collect();
    tags.extend(query.agent.iter().map(|agent| ("agent", agent.to_string())));
    tags.extend(query.queue.iter().map(|queue| ("queue", queue.to_string())));
    // An agent has fewer calls than a result, and a result fewer than a queue: as in the alphabet.
    tags.sort_unstable();
    tags.dedup();
    let (from, before) = (between.0, summed_from(of)?);
    if let [_, (what, name), ..] = &tags[..] {
        let text =
            "SELECT 1 FROM call_by WHERE what = ?1 AND name = ?2 AND arrived_ms BETWEEN ?3 AND ?4";
        if few::<u8>(of, text, (what, name, from, between.1))?.is_some() {
            tags.swap(0, 1);
        }
    }
    let mut tags = tags.into_iter().map(|(what, name)| [what.to_owned().into(), name.into()]);
    let Some([what, name]) = tags.next() else { return Ok(SearchPlan::All) };
    let [other, other_name] = tags.next().unwrap_or([Value::Null, Value::Null]);
    let values = [what, name, from.max(before).into(), between.1.into(), other, other_name];
    Ok(SearchPlan::Tagged(values, before))
}

/// The calls that can meet a condition, if they are few. Many would soon be found among all calls.
#[expect(clippy::wildcard_enum_match_arm, reason = "no table lists the calls of the others")]
fn few_calls(of: &Connection, condition: &Condition) -> rusqlite::Result<Option<Vec<String>>> {
    let (candidates, value): (&str, Value) = match condition {
        Condition::ScoreAtMost(most) => ("SELECT call FROM score WHERE score <= ?1", (*most).into()),
        Condition::ScoreAtLeast(least) => ("SELECT call FROM score WHERE score >= ?1", (*least).into()),
        Condition::Of(supervised) if summed_from(of)? == 0 => (
            "SELECT call FROM call_by WHERE what = 'queue' AND name IN (SELECT value FROM json_each(?1, '$.queues')) UNION ALL
             SELECT call FROM call_by WHERE what = 'agent' AND name IN (SELECT value FROM json_each(?1, '$.agents'))",
            json(supervised).into(),
        ),
        _ => return Ok(None),
    };
    let Some(calls) = few::<String>(of, candidates, [value])? else { return Ok(None) };
    let sorted = "SELECT call FROM cdr WHERE call IN (SELECT value FROM json_each(?1)) ORDER BY +arrived_ms DESC, call DESC";
    tandem_store::all(of, sorted, [json(&calls)], |row| row.get(0)).map(Some)
}

/// An index that has all calls of a query by their arrival.
#[derive(Debug)]
pub(super) struct ByArrival {
    pub(super) index: &'static str,
    /// The condition under which SQLite uses it.
    pub(super) part: String,
    is_short: bool,
}

impl ByArrival {
    /// The query for the calls with one value of something that is asked for, and perhaps a second. It asks this index about each,
    /// which is several times quicker than reading the call.
    pub(super) fn tagged(&self) -> String {
        let Self { index, part, .. } = self;
        format!(
            "SELECT call FROM call_by WHERE what = ?1 AND name = ?2 AND arrived_ms >= ?3 AND arrived_ms <= ?4
             AND (?5 IS NULL OR EXISTS (SELECT 1 FROM call_by AS other
               WHERE (other.what, other.name, other.arrived_ms, other.call) = (?5, ?6, call_by.arrived_ms, call_by.call)))
             AND iif({is_all}, 1, EXISTS (SELECT 1 FROM cdr INDEXED BY {index} WHERE {part} AND cdr.arrived_ms = call_by.arrived_ms))
             ORDER BY arrived_ms DESC, call DESC",
            is_all = *index == ALL,
        )
    }
}

/// The first such index that has few calls for the query, or else the first.
pub(super) fn by_arrival(
    of: &Connection,
    query: &CdrQuery,
    are_recorded: bool,
) -> rusqlite::Result<ByArrival> {
    let all = required(query);
    let outcome = all.iter().find_map(|condition| {
        if let Condition::Outcome(outcome) = condition {
            Some(CallResult::from(*outcome))
        } else {
            None
        }
    });
    let outcome = query.result.or(outcome).filter(|result| *result != CallResult::Answered);
    let indexes = [
        outcome.map(|result| {
            ("cdr_unanswered", format!("outcome <> 'answered' AND outcome = '{}'", result.name()))
        }),
        all.contains(&&Condition::Transferred(true))
            .then(|| ("cdr_transferred", "transfers > 0".into())),
        (are_recorded || all.contains(&&Condition::Recorded(true)))
            .then(|| ("cdr_recorded", "cdr.recording IS NOT NULL".into())),
    ];
    let mut first = None;
    for (index, part) in indexes.into_iter().flatten() {
        let text = format!(
            "SELECT 1 FROM cdr INDEXED BY {index} WHERE {part} AND arrived_ms BETWEEN ?1 AND ?2"
        );
        let is_short = few::<u8>(of, &text, between(query, &all))?.is_some();
        let found = ByArrival { index, part, is_short };
        if is_short {
            return Ok(found);
        }
        first.get_or_insert(found);
    }
    Ok(first.unwrap_or(ByArrival { index: ALL, part: "1".into(), is_short: false }))
}

/// The conditions that must all hold.
fn required(query: &CdrQuery) -> Vec<&Condition> {
    let mut all = Vec::new();
    if let Some(condition) = &query.condition {
        flatten(condition, &mut all);
    }
    all
}

fn flatten<'a>(condition: &'a Condition, all: &mut Vec<&'a Condition>) {
    if let Condition::All(of) = condition {
        of.iter().for_each(|condition| flatten(condition, all));
    } else {
        all.push(condition);
    }
}

/// When the first and the last call of a query can have arrived.
pub(super) fn period(query: &CdrQuery) -> (i64, i64) {
    between(query, &required(query))
}

fn between(query: &CdrQuery, all: &[&Condition]) -> (i64, i64) {
    let mut from = query.from.map_or(0, |at| at.0);
    let mut to = query.to.map_or(u64::MAX, |at| at.0.saturating_sub(1));
    to = to.min(query.after.map_or(u64::MAX, |(at, _)| at.0));
    for condition in all {
        if let Condition::From(at) = condition {
            from = from.max(*at);
        } else if let Condition::To(at) = condition {
            to = to.min(at.saturating_sub(1));
        }
    }
    (sql_time(from), sql_time(to))
}

#[expect(clippy::wildcard_enum_match_arm, reason = "no index has the others")]
fn tag(condition: &Condition) -> Option<(&'static str, String)> {
    match condition {
        Condition::Agent(name) => Some(("agent", name.clone())),
        Condition::Disposition(name) => Some(("disposition", name.clone())),
        Condition::Queue(name) => Some(("queue", name.clone())),
        // What an agent may see.
        Condition::Of(only) if only.queues.is_empty() && only.agents.len() == 1 => {
            only.agents.first().map(|name| ("agent", name.clone()))
        }
        _ => None,
    }
}

/// From which text on, and before which.
type Range = (String, String);

/// The texts that begin so, or this one alone. Every character counts for itself.
fn range(text: &str, is_prefix: bool) -> Range {
    // Unicode has no character behind the one, which no text has, and none before the other.
    (text.to_owned(), format!("{text}{}", if is_prefix { char::MAX } else { '\0' }))
}

/// What stands before the `*` of a condition, and whether there is one.
pub(super) fn beginning(number: &str) -> (&str, bool) {
    number.strip_suffix('*').map_or((number, false), |start| (start, true))
}

/// Whether a call has such a number, in SQL, with its values appended to those that are there.
pub(super) fn has_number(text: &str, is_prefix: bool, values: &mut Vec<Value>) -> String {
    let (first, end) = range(text, is_prefix);
    values.extend([first.into(), end.into()]);
    let (first, end) = (values.len() - 1, values.len());
    format!(
        "(cdr.from_number >= ?{first} AND cdr.from_number < ?{end}
          OR cdr.to_number >= ?{first} AND cdr.to_number < ?{end})"
    )
}

/// The numbers that this asks for, if it asks for nothing else.
#[expect(clippy::wildcard_enum_match_arm, reason = "the others have no numbers")]
fn numbers(condition: &Condition) -> Option<Vec<Range>> {
    match condition {
        Condition::Number(number) => {
            let (text, is_prefix) = beginning(number);
            Some(vec![range(text, is_prefix)])
        }
        Condition::Any(of) => {
            let of: Option<Vec<_>> = of.iter().map(numbers).collect();
            of.map(|of| of.into_iter().flatten().collect())
        }
        _ => None,
    }
}

/// The calls with these numbers, unless they are many.
fn numbered(
    of: &Connection,
    texts: [&str; 2],
    ranges: &[Range],
    (from, to): (i64, i64),
) -> rusqlite::Result<Option<Vec<String>>> {
    let mut found: Vec<(i64, String)> = Vec::new();
    for (text, (first, end)) in
        texts.iter().flat_map(|text| ranges.iter().map(move |range| (text, range)))
    {
        let mut statement = of.prepare_cached(text)?;
        let limit = (SORTED_MAX + 1 - found.len()) as i64;
        let rows = statement.query_map(params![first, end, from, to, limit], |row| {
            Ok((row.get(0)?, row.get(1)?))
        })?;
        for row in rows {
            found.push(row?);
        }
        if found.len() > SORTED_MAX {
            return Ok(None);
        }
    }
    found.sort_unstable_by(|one, other| other.cmp(one));
    found.dedup();
    Ok(Some(found.into_iter().map(|(_, call)| call).collect()))
}
