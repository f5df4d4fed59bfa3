//! The table of calls that a business passes on: each with its lead, the agent's result, the answers and the lead's fields.

use std::collections::BTreeMap;

use rusqlite::Connection;
use tandem_store::sheets::{FieldColumns, Row, field_names};
use tandem_store::{Failure, all, of_json};

use super::readable::Wording;
use super::{Period, Reported, timestamp};
use crate::results::CALLS;

/// The columns that a workbook holds as times, and as numbers.
pub(super) const TIMES: [usize; 1] = [0];
pub(super) const NUMBERS: [usize; 3] = [9, 10, 13];
/// A table for people has no `result_code`.
pub(super) const READABLE_NUMBERS: [usize; 3] = [9, 10, 12];

pub(super) const HEADINGS: [&str; 15] = [
    "started",
    "campaign",
    "list",
    "name",
    "phone",
    "reference",
    "agent",
    "outcome",
    "result",
    "amount",
    "talk_seconds",
    "note",
    "result_code",
    "agent_talk_seconds",
    "other_results",
];

const WITHIN: &str =
    "attempt.campaign = ?1 AND started_ms >= ?2 AND started_ms < ?3 AND outcome IS NOT NULL";

/// A call's fixed cells, and its answers and fields by their headings.
type Call = (Vec<String>, BTreeMap<String, String>);

/// What the headings of answers and of the lead's fields begin with.
const PREFIXES: [&str; 2] = ["answer", "lead"];

/// Gives the answers and fields of a period's calls their columns, and counts the calls.
pub(super) fn survey(
    db: &Connection,
    campaign: &Reported,
    (from, to): Period,
    fields: &mut FieldColumns,
) -> Result<usize, Failure> {
    let select = format!(
        "SELECT answers, coalesce(fields, '{{}}') FROM {CALLS} AS attempt
         LEFT JOIN campaign_lead AS lead ON lead.number = attempt.lead WHERE {WITHIN}"
    );
    let calls = all(db, &select, (campaign.number, from, to), |row| {
        Ok([field_names(row, 0)?, field_names(row, 1)?])
    })?;
    for (prefix, names) in calls.iter().flat_map(|call| PREFIXES.iter().zip(call)) {
        fields.add(names.iter().map(|name| format!("{prefix}: {name}")))?;
    }
    Ok(calls.len())
}

/// The ended attempts and the returned calls of a period.
pub(super) fn rows(
    db: &Connection,
    campaign: &Reported,
    period: Period,
    fields: &FieldColumns,
    wording: Option<&Wording>,
) -> Result<Vec<Row>, Failure> {
    let row = |(mut cells, values): Call| {
        cells.extend(fields.cells(values)?);
        Ok(cells)
    };
    calls_of(db, campaign, period, wording)?.into_iter().map(row).collect()
}

fn calls_of(
    db: &Connection,
    campaign: &Reported,
    (from, to): Period,
    wording: Option<&Wording>,
) -> rusqlite::Result<Vec<Call>> {
    let select = format!(
        "SELECT started_ms, list.name, lead.name, attempt.phone, reference, attempt.agent, outcome, result, amount, talk_ms,
           note, answers, coalesce(fields, '{{}}'),
           coalesce((SELECT part.talk_ms FROM campaign_talk AS part WHERE part.call = attempt.call AND part.agent = attempt.agent), talk_ms),
           attempt.call
         FROM {CALLS} AS attempt LEFT JOIN campaign_lead AS lead ON lead.number = attempt.lead
         LEFT JOIN campaign_list AS list ON list.number = attempt.list WHERE {WITHIN} ORDER BY started_ms, place"
    );
    all(db, &select, (campaign.number, from, to), |row| {
        let text =
            |column: usize| row.get::<_, Option<String>>(column).map(Option::unwrap_or_default);
        let started = campaign.zone.to_datetime(timestamp(row.get(0)?));
        let mut cells =
            vec![started.strftime("%Y-%m-%d %H:%M:%S").to_string(), campaign.settings.name.clone()];
        for column in 1..=6 {
            cells.push(text(column)?);
        }
        let amount = row
            .get::<_, Option<i64>>(8)?
            .map(|amount| format!("{}.{:02}", amount / 100, amount % 100));
        cells.extend([
            campaign.settings.result_label(&text(7)?).to_owned(),
            amount.unwrap_or_default(),
            (row.get::<_, i64>(9)? / 1_000).to_string(),
            text(10)?,
            text(7)?,
            (row.get::<_, i64>(13)? / 1_000).to_string(),
            other_results(db, campaign, &text(14)?, wording)?,
        ]);
        let mut values = BTreeMap::new();
        for (prefix, column) in PREFIXES.into_iter().zip(11..) {
            let named = of_json::<BTreeMap<String, String>>(row, column)?.into_iter();
            values.extend(named.map(|(name, value)| (format!("{prefix}: {name}"), value)));
        }
        Ok((cells, values))
    })
}

/// A line for each agent whose result does not count for the call, such as `ana: Passed on: wants two`.
fn other_results(
    db: &Connection,
    campaign: &Reported,
    call: &str,
    wording: Option<&Wording>,
) -> rusqlite::Result<String> {
    let results = crate::results::rows::results(db, call)?;
    let lines =
        results.iter().filter(|result| result.is_current && !result.decides).map(|result| {
            let agent = wording.map_or_else(|| result.agent.clone(), |of| of.person(&result.agent));
            let mut parts =
                vec![agent.as_str(), campaign.settings.result_label(&result.saved.result)];
            parts.extend(result.saved.note.as_deref());
            parts.join(": ")
        });
    Ok(Vec::from_iter(lines).join("\n"))
}
