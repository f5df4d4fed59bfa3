//! The reports as tables for spreadsheets. Times are in each campaign's time zone, with their offset.

use rusqlite::Connection;
use rusqlite::types::ValueRef;
use schemars::JsonSchema;
use serde::Deserialize;

use super::compliance::{CampaignCompliance, FURTHER_HEADINGS, compliance};
use super::results::{
    CampaignAnswers, CampaignFigures, CampaignGrouping, CampaignReport, answers, results,
};
use super::{OUTCOME, Period, Reported, timestamp};

/// Which table.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum CampaignSheet {
    /// The results, in groups.
    #[default]
    Results,
    /// The answers by question.
    Answers,
    /// Each day's abandoned calls and limit.
    Days,
    /// The rule sets under which calls were dialled.
    Rules,
    /// Refusals to dial, by rule.
    Refusals,
    /// Every attempt.
    Attempts,
    /// Every ended attempt and returned call with its lead, result, answers and note.
    Calls,
}

impl CampaignSheet {
    /// The name of its file and of its sheet.
    pub(super) fn file_name(self) -> String {
        format!("campaign-{self:?}").to_lowercase()
    }
}

/// Rows of cells, beginning with the headings.
pub type Table = Vec<Vec<String>>;

macro_rules! cells {
    ($($cell:expr),* $(,)?) => { vec![$($cell.to_string()),*] };
}

/// A table of figures. Of the tables of attempts and calls, which are read in pages, it has no rows.
pub(super) fn table(
    db: &Connection,
    campaigns: &[Reported],
    period: Period,
    sheet: CampaignSheet,
    by: CampaignGrouping,
) -> rusqlite::Result<Table> {
    Ok(match sheet {
        CampaignSheet::Results => result_rows(results(db, campaigns, period, by)?),
        CampaignSheet::Answers => answer_rows(&answers(db, campaigns, period)?),
        CampaignSheet::Days => day_rows(&compliance(db, campaigns, period)?),
        CampaignSheet::Rules => rule_rows(campaigns, &compliance(db, campaigns, period)?),
        CampaignSheet::Refusals => refusal_rows(&compliance(db, campaigns, period)?),
        CampaignSheet::Attempts => headed(ATTEMPT_HEADINGS, []),
        CampaignSheet::Calls => vec![super::calls::HEADINGS.map(str::to_owned).to_vec()],
    })
}

fn headed(headings: &str, rows: impl IntoIterator<Item = Vec<String>>) -> Table {
    [headings.split_whitespace().map(str::to_owned).collect()].into_iter().chain(rows).collect()
}

fn decimal(value: Option<f64>) -> String {
    value.map(|value| format!("{value:.2}")).unwrap_or_default()
}

fn time(campaign: &Reported, at: i64) -> String {
    let at = timestamp(at);
    format!("{:.3}", at.display_with_offset(campaign.zone.to_offset(at)))
}

/// The remark has a script's text, marks the best time, or says how many leads wait for an agent.
fn result_rows(report: CampaignReport) -> Table {
    let money = |hundredths: Option<i64>| decimal(hundredths.map(|amount| amount as f64 / 100.0));
    let row = |key: &str, name: &str, figures: &CampaignFigures, remark: &str| {
        cells![
            key,
            name,
            figures.attempts,
            figures.answered,
            figures.reached,
            figures.abandoned,
            decimal(figures.abandoned_percent),
            figures.sold,
            money(Some(figures.amount)),
            figures.talk_ms / 1_000,
            decimal(figures.answered_percent),
            decimal(figures.sold_percent),
            figures.handed_over,
            money(Some(figures.cost)),
            money(figures.cost_per_sale),
            remark,
            figures.not_dialed,
            figures.returned,
            figures.returned_sold,
            figures.not_heard,
            figures.partial,
            figures.passed_on,
            figures.callbacks,
            figures.callbacks_on_time,
            figures.completed,
            figures.transferred,
        ]
    };
    let groups = report.groups.iter().map(|group| {
        let best = if report.best_time.as_ref() == Some(&group.key) { "best time" } else { "" };
        let name = group.name.as_deref().unwrap_or_default();
        row(&group.key, name, &group.figures, group.script.as_deref().unwrap_or(best))
    });
    let waiting = (report.leads_for_agents > 0)
        .then(|| format!("leads waiting for an agent: {}", report.leads_for_agents));
    let headings = "key name attempts answered reached abandoned abandoned_percent sold amount talk_seconds answered_percent
        sold_percent handed_over cost cost_per_sale remark not_dialed returned returned_sold not_heard partial passed_on
        callbacks callbacks_on_time completed transferred";
    headed(headings, groups.chain([row("total", "", &report.total, &waiting.unwrap_or_default())]))
}

fn answer_rows(questions: &[CampaignAnswers]) -> Table {
    let rows = questions.iter().flat_map(|question| {
        let listed = question.answers.iter().map(|answer| (answer.answer.as_str(), answer.count));
        let text = question.text.as_deref().unwrap_or_default();
        let all =
            listed.chain((question.others > 0).then_some(("(other answers)", question.others)));
        all.map(move |(answer, count)| {
            cells![question.campaign, question.question, text, answer, count]
        })
    });
    headed("campaign question text answer count", rows)
}

fn day_rows(reports: &[CampaignCompliance]) -> Table {
    let rows = reports.iter().flat_map(|report| {
        report.days.iter().map(|day| {
            cells![
                report.campaign,
                report.name,
                day.day,
                day.attempts,
                day.in_progress,
                day.answered,
                day.abandoned,
                decimal(day.abandoned_percent),
                decimal(Some(day.limit_percent)),
                day.within_limit,
            ]
        })
    });
    headed(
        "campaign name day attempts in_progress answered abandoned abandoned_percent limit_percent within_limit",
        rows,
    )
}

fn rule_rows(campaigns: &[Reported], reports: &[CampaignCompliance]) -> Table {
    let rows = campaigns.iter().zip(reports).flat_map(|(campaign, report)| {
        report.rule_sets.iter().map(|used| {
            let rules = &used.rules;
            let hours = crate::calling_rules::WEEKDAYS
                .iter()
                .filter_map(|day| Some(format!("{day} {}", rules.hours.get(*day)?)));
            let cells = cells![
                report.campaign,
                report.name,
                time(campaign, used.first_ms),
                time(campaign, used.last_ms),
                rules.name,
                rules.as_of,
                hours.collect::<Vec<_>>().join(", "),
                rules.needs_consent,
                rules.attempts_max,
                rules.attempts_per_day,
                rules.gap_minutes,
                rules.rest_hours,
                rules.abandon_percent,
                rules.ring_seconds_min,
                rules.connect_ms,
                rules.sources.join("\n"),
            ];
            [cells, used.further_cells()].concat()
        })
    });
    let headings = "campaign name first_attempt last_attempt rule_set as_of hours needs_consent attempts_max attempts_per_day
        gap_minutes rest_hours abandon_percent ring_seconds_min connect_ms sources";
    headed(&format!("{headings} {FURTHER_HEADINGS}"), rows)
}

fn refusal_rows(reports: &[CampaignCompliance]) -> Table {
    let rows = reports.iter().flat_map(|report| {
        report
            .refusals
            .iter()
            .map(|(rule, count)| cells![report.campaign, report.name, rule, count])
    });
    headed("campaign name rule refusals", rows)
}

const ATTEMPT_HEADINGS: &str = "started answered greeted connected ended call campaign list lead phone time_zones consent caller_id agent
    outcome sip_status abandoned counts_for_caps talk_seconds result";

const WITHIN: &str = "attempt.campaign = ?1 AND started_ms >= ?2 AND started_ms < ?3";

pub(super) fn count_attempts(
    db: &Connection,
    campaign: &Reported,
    (from, to): Period,
) -> rusqlite::Result<usize> {
    let select = format!("SELECT count(*) FROM campaign_attempt AS attempt WHERE {WITHIN}");
    let mut select = db.prepare_cached(&select)?;
    select.query_row((campaign.number, from, to), |row| Ok(row.get::<_, i64>(0)? as usize))
}

pub(super) fn attempt_rows(
    db: &Connection,
    campaign: &Reported,
    (from, to): Period,
) -> rusqlite::Result<Vec<Vec<String>>> {
    let select = format!(
        "SELECT started_ms, answered_ms, greeted_ms, connected_ms, ended_ms, call, attempt.campaign, attempt.list, lead,
           attempt.phone, coalesce((SELECT zones FROM campaign_attempt_context WHERE call = attempt.call), zones),
           attempt.consent, caller_id, attempt.agent, {OUTCOME}, sip_status, iif(abandoned, 'true', 'false'),
           iif(counts, 'true', 'false'), talk_ms / 1000, result
         FROM campaign_attempt AS attempt LEFT JOIN campaign_lead ON number = lead WHERE {WITHIN} ORDER BY started_ms"
    );
    let columns = ATTEMPT_HEADINGS.split_whitespace().count();
    tandem_store::all(db, &select, (campaign.number, from, to), |row| {
        let cell = |column: usize| {
            Ok(match row.get_ref(column)? {
                ValueRef::Null => String::new(),
                ValueRef::Integer(at) if column < 5 => time(campaign, at),
                ValueRef::Integer(number) => number.to_string(),
                ValueRef::Real(_) | ValueRef::Text(_) | ValueRef::Blob(_) => row.get(column)?,
            })
        };
        (0..columns).map(cell).collect()
    })
}
