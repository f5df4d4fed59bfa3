//! The results and costs of the attempts of a period, in groups, and what people answered.

use std::collections::BTreeMap;

use rusqlite::{Connection, Row};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_store::all;

use super::{ANSWERED, OUTCOME, Period, Reported, local, percent};
use crate::calling_rules::WEEKDAYS;
use crate::campaign;
use crate::leads::LeadState;
use crate::settings::CampaignCosts;
use crate::surveys::SUPERSEDED;

/// A time with fewer attempts is never named as the best: its rate is mostly chance.
const BEST_TIME_ATTEMPTS_MIN: i64 = 30;

/// A callback that is dialled no later than this after the promised time is on time.
const ON_TIME_MS: i64 = 5 * crate::MINUTE_MS;

/// Different answers that are listed for a question. The others are counted.
const ANSWERS_MAX: usize = 50;

/// What results are grouped by.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum CampaignGrouping {
    /// The campaign.
    #[default]
    Campaign,
    /// The lead's list.
    List,
    /// The agent whose result counts, or else who talked last or was on the line.
    Agent,
    /// The hour of the day in the campaign's time zone, `00` to `23`.
    Hour,
    /// The date in that time zone.
    Day,
    /// The day of the week, `mon` to `sun`.
    Weekday,
    /// The day of the week and the hour, such as `mon 09`.
    WeekdayHour,
    /// The script, or the spoken texts of an agentless campaign. `4.2` is the second one of campaign 4.
    Script,
    /// The outcome of the call, such as `busy`.
    Outcome,
    /// The result that the agent chose.
    Result,
}

/// The figures of some attempts that have ended, and of returned calls.
#[derive(Clone, Debug, Default, PartialEq, Serialize, JsonSchema)]
pub struct CampaignFigures {
    /// Attempts, without the calls that never left.
    pub attempts: i64,
    /// Those that a person answered, the abandoned ones included.
    pub answered: i64,
    /// Those in which a person talked with an agent or heard the agentless call.
    pub reached: i64,
    /// Those that a person answered and no agent took in time.
    pub abandoned: i64,
    /// `abandoned` in percent of `answered`.
    pub abandoned_percent: Option<f64>,
    /// Attempts and returned calls whose result is a sale.
    pub sold: i64,
    /// The amount of those sales, in hundredths.
    pub amount: i64,
    /// Milliseconds of conversation with agents. With `by=agent`, each has their own part of a transferred call.
    pub talk_ms: i64,
    /// `answered` in percent of `attempts`.
    pub answered_percent: Option<f64>,
    /// `sold` in percent of `reached` and `returned` together.
    pub sold_percent: Option<f64>,
    /// Those after which the lead was handed over to agents.
    pub handed_over: i64,
    /// What they cost at the rates that applied when they began, in hundredths.
    pub cost: i64,
    /// `cost` for each sale.
    pub cost_per_sale: Option<i64>,
    /// Calls that never left: the agent's phone, a trunk or the carrier failed before the customer's phone rang.
    pub not_dialed: i64,
    /// Calls with a result in which the lead rang, or was dialled by hand. They are no attempts.
    pub returned: i64,
    /// The sales among those.
    pub returned_sold: i64,
    /// Agentless calls that ended before their message was heard.
    pub not_heard: i64,
    /// Agentless calls that were heard or answered to their end, also if a transfer followed.
    pub completed: i64,
    /// Agentless calls that an agent took over.
    pub transferred: i64,
    /// Surveys that were answered in part.
    pub partial: i64,
    /// Results that passed a lead on to a colleague. With `by=agent`, they count for the agent who passed it on.
    pub passed_on: i64,
    /// Attempts that were promised callbacks.
    pub callbacks: i64,
    /// Those that were dialled no more than five minutes after the promised time.
    pub callbacks_on_time: i64,
    /// `cost` before it is rounded.
    #[serde(skip)]
    exact_cost: f64,
}

/// The attempts that have something in common.
#[derive(Clone, Debug, Default, PartialEq, Serialize, JsonSchema)]
pub struct CampaignGroup {
    /// The number of the campaign or list, the agent, time, script, outcome or result. Empty for attempts without one.
    pub key: String,
    /// The name of the campaign or list, or the label of the result.
    pub name: Option<String>,
    /// With `by=script`: its text.
    pub script: Option<String>,
    /// With `by=campaign`: the present limit on `abandoned_percent`.
    pub limit_percent: Option<f64>,
    /// Its figures.
    #[serde(flatten)]
    pub figures: CampaignFigures,
}

/// The results of campaigns.
#[derive(Clone, Debug, Default, PartialEq, Serialize, JsonSchema)]
pub struct CampaignReport {
    /// The groups that have attempts.
    pub groups: Vec<CampaignGroup>,
    /// All of them together.
    pub total: CampaignFigures,
    /// With `by=hour`: the hour in which people answered the largest share of attempts, of those with at least 30.
    pub best_hour: Option<u8>,
    /// The key of that group, also with `by=weekday` and `by=weekday-hour`.
    pub best_time: Option<String>,
    /// The leads that wait for an agent now, whatever the period.
    pub leads_for_agents: i64,
}

impl CampaignFigures {
    /// Adds the columns that the row has, by their names.
    fn add(&mut self, row: &Row<'_>, costs: CampaignCosts) -> rusqlite::Result<()> {
        let value = |name: &str| -> rusqlite::Result<i64> {
            let Ok(column) = row.as_ref().column_index(name) else { return Ok(0) };
            Ok(row.get::<_, Option<i64>>(column)?.unwrap_or(0))
        };
        for (name, sum) in [
            ("attempts", &mut self.attempts),
            ("answered", &mut self.answered),
            ("reached", &mut self.reached),
            ("abandoned", &mut self.abandoned),
            ("sold", &mut self.sold),
            ("amount", &mut self.amount),
            ("talk_ms", &mut self.talk_ms),
            ("handed_over", &mut self.handed_over),
            ("not_dialed", &mut self.not_dialed),
            ("returned", &mut self.returned),
            ("returned_sold", &mut self.returned_sold),
            ("not_heard", &mut self.not_heard),
            ("completed", &mut self.completed),
            ("transferred", &mut self.transferred),
            ("partial", &mut self.partial),
            ("passed_on", &mut self.passed_on),
            ("callbacks", &mut self.callbacks),
            ("callbacks_on_time", &mut self.callbacks_on_time),
        ] {
            *sum = sum.saturating_add(value(name)?);
        }
        let cost = value("dialled")? as f64 * costs.per_attempt
            + value("line_ms")? as f64 / 60e3 * costs.per_minute
            + value("agent_ms")? as f64 / 3_600e3 * costs.per_agent_hour;
        self.exact_cost += 100.0 * cost;
        self.cost = self.exact_cost.round() as i64;
        self.cost_per_sale =
            (self.sold > 0).then(|| (self.exact_cost / self.sold as f64).round() as i64);
        self.abandoned_percent = percent(self.abandoned, self.answered);
        self.answered_percent = percent(self.answered, self.attempts);
        self.sold_percent = percent(self.sold, self.reached + self.returned);
        Ok(())
    }
}

/// The scripts of a campaign's revisions, each with its number. A script that comes back keeps its number.
fn scripts(db: &Connection, campaign: i64) -> rusqlite::Result<BTreeMap<i64, (i64, String)>> {
    let select = "SELECT revision, dense_rank() OVER (ORDER BY first), script FROM
        (SELECT revision, script, min(revision) OVER (PARTITION BY script) AS first FROM campaign_rules WHERE campaign = ?1)";
    let rows = all(db, select, [campaign], |row| Ok((row.get(0)?, (row.get(1)?, row.get(2)?))))?;
    Ok(rows.into_iter().collect())
}

/// The empty group for a row's number and text, and the numbers by which it is sorted before its key.
fn group(
    db: &Connection,
    (campaign, scripts): (&Reported, &BTreeMap<i64, (i64, String)>),
    by: CampaignGrouping,
    (number, text): (i64, String),
) -> rusqlite::Result<((i64, i64), CampaignGroup)> {
    use CampaignGrouping as By;
    let (settings, time) = (&campaign.settings, local(&campaign.zone, number));
    let weekday = time.weekday().to_monday_zero_offset();
    let (day, hour) = (WEEKDAYS[weekday as usize], format!("{:02}", time.hour()));
    let mut group = CampaignGroup::default();
    let (place, key) = match by {
        By::Campaign => {
            group.name = Some(settings.name.clone());
            group.limit_percent = Some(settings.rules.abandon_percent);
            ((number, 0), number.to_string())
        }
        By::List => {
            let select = "SELECT name FROM campaign_list WHERE number = ?1";
            group.name = all(db, select, [number], |row| row.get(0))?.pop();
            ((number, 0), number.to_string())
        }
        By::Script => {
            let (version, script) = scripts.get(&number).cloned().unwrap_or_default();
            (group.name, group.script) = (Some(settings.name.clone()), Some(script));
            ((campaign.number, version), format!("{}.{version}", campaign.number))
        }
        By::Hour => ((0, 0), hour),
        By::Day => ((0, 0), time.date().to_string()),
        By::Weekday => ((weekday.into(), 0), day.to_owned()),
        By::WeekdayHour => ((weekday.into(), 0), format!("{day} {hour}")),
        By::Result => {
            group.name = (!text.is_empty()).then(|| settings.result_label(&text).to_owned());
            ((0, 0), text)
        }
        By::Agent | By::Outcome => ((0, 0), text),
    };
    Ok((place, CampaignGroup { key, ..group }))
}

/// The sums of attempts, of returned calls, and of the leads that were passed on in each. The first two columns are the group.
fn queries(by: CampaignGrouping) -> Vec<String> {
    use CampaignGrouping as By;
    let key = |agent: &str, outcome: &str| match by {
        By::Campaign => "campaign, ''".to_owned(),
        By::List => "list, ''".to_owned(),
        By::Script => "revision, ''".to_owned(),
        By::Agent => format!("0, coalesce({agent}, '')"),
        // Every time zone is a whole number of quarter hours from UTC.
        By::Hour | By::Day | By::Weekday | By::WeekdayHour => {
            "started_ms / 900000 * 900000, ''".to_owned()
        }
        By::Outcome => format!("0, {outcome}"),
        By::Result => "0, coalesce(result, '')".to_owned(),
    };
    let within = "campaign = ?1 AND started_ms >= ?2 AND started_ms < ?3 AND outcome IS NOT NULL GROUP BY 1, 2";
    let sales = "sum(is_sale) AS sold, sum(is_sale * amount) AS amount, sum(talk_ms) AS talk_ms";
    let attempts = format!(
        "SELECT {}, {sales}, sum(counts) AS attempts, sum(NOT counts) AS not_dialed, sum({ANSWERED}) AS answered,
           sum(outcome IN ('connected', 'reached', 'partial')) AS reached, sum(abandoned) AS abandoned, sum(handed_over) AS handed_over,
           sum(outcome = 'not-heard') AS not_heard, sum(outcome = 'partial') AS partial,
           sum(outcome = 'reached' OR was_complete IS 1) AS completed, count(was_complete) AS transferred,
           sum(counts AND promised_ms NOT NULL) AS callbacks, sum(counts AND started_ms <= promised_ms + {ON_TIME_MS}) AS callbacks_on_time,
           sum(counts AND NOT trunk_fault) AS dialled, sum(ended_ms - answered_ms) AS line_ms,
           sum(iif(agent_first, ended_ms - started_ms, talk_ms)) AS agent_ms
         FROM campaign_attempt LEFT JOIN (SELECT call, promised_ms FROM campaign_callback_call) USING (call)
         LEFT JOIN campaign_transfer USING (call) WHERE {within}",
        key("agent", OUTCOME)
    );
    let returned = format!(
        "SELECT {}, {sales}, count(*) AS returned, sum(is_sale) AS returned_sold, sum(talk_ms) AS agent_ms
         FROM campaign_return WHERE {within}",
        key("agent", "outcome")
    );
    let passed_on = |table: &str| {
        format!(
            "SELECT {}, count(*) AS passed_on FROM campaign_result AS own CROSS JOIN {table} USING (call)
             WHERE kind = 'passed-on' AND is_current AND at_ms >= ?2 AND {within}",
            key("own.agent", "outcome")
        )
    };
    let mut queries =
        vec![attempts, returned, passed_on("campaign_attempt"), passed_on("campaign_return")];
    if by == By::Agent {
        // Each part of a transferred call is taken from the call's agent, and given to the one who talked.
        queries.extend(["campaign_attempt", "campaign_return"].map(|table| {
            format!(
                "SELECT {}, sum(sign * part.talk_ms) AS talk_ms, sum(sign * part.talk_ms) AS agent_ms
                 FROM {table} AS whole CROSS JOIN campaign_talk AS part USING (call)
                 CROSS JOIN (SELECT 1 AS sign UNION ALL SELECT -1) WHERE {within}",
                key("iif(sign > 0, part.agent, whole.agent)", "outcome")
            )
        }));
    }
    queries
}

/// The results of these campaigns together.
pub fn results(
    db: &Connection,
    campaigns: &[Reported],
    period: Period,
    by: CampaignGrouping,
) -> rusqlite::Result<CampaignReport> {
    use CampaignGrouping as By;
    let queries = queries(by);
    let (mut groups, mut report) = (BTreeMap::new(), CampaignReport::default());
    for campaign in campaigns {
        let scripts =
            if by == By::Script { scripts(db, campaign.number)? } else { BTreeMap::new() };
        let parts = crate::costs::within(db, campaign.number, campaign.settings.costs, period)?;
        let each = queries.iter().flat_map(|query| parts.iter().map(move |part| (query, *part)));
        for (query, ((from, to), costs)) in each {
            let mut select = db.prepare_cached(query)?;
            let mut rows = select.query((campaign.number, from, to))?;
            while let Some(row) = rows.next()? {
                let (place, empty) =
                    group(db, (campaign, &scripts), by, (row.get(0)?, row.get(1)?))?;
                let group = groups.entry((place, empty.key.clone())).or_insert(empty);
                group.figures.add(row, costs)?;
                report.total.add(row, costs)?;
            }
        }
        let lists = campaign::lists(db, campaign.number)?;
        report.leads_for_agents +=
            lists.iter().filter_map(|list| list.leads.get(&LeadState::NeedsAgent)).sum::<i64>();
    }
    report.groups = groups.into_values().collect();
    if matches!(by, By::Hour | By::Weekday | By::WeekdayHour) {
        report.best_time = best_time(&report.groups);
        report.best_hour = report.best_time.as_ref().and_then(|key| key.parse().ok());
    }
    Ok(report)
}

fn best_time(times: &[CampaignGroup]) -> Option<String> {
    let telling = times.iter().filter(|time| {
        time.figures.attempts >= BEST_TIME_ATTEMPTS_MIN && time.figures.answered > 0
    });
    let rate = |time: &CampaignGroup| time.figures.answered as f64 / time.figures.attempts as f64;
    Some(telling.max_by(|one, other| rate(one).total_cmp(&rate(other)))?.key.clone())
}

/// What people answered to one question or form field.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
pub struct CampaignAnswers {
    /// Its campaign.
    pub campaign: i64,
    /// Its name.
    pub question: String,
    /// Its text or label, if the campaign still has it.
    pub text: Option<String>,
    /// The 50 most frequent answers, in that order.
    pub answers: Vec<CampaignAnswerCount>,
    /// How often another answer was given.
    pub others: i64,
}

/// One answer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct CampaignAnswerCount {
    /// The answer.
    pub answer: String,
    /// How often it was given.
    pub count: i64,
}

/// The answers of each campaign, by the names of its questions.
pub fn answers(
    db: &Connection,
    campaigns: &[Reported],
    (from, to): Period,
) -> rusqlite::Result<Vec<CampaignAnswers>> {
    let within = "campaign = ?1 AND started_ms >= ?2 AND started_ms < ?3 AND value <> ''";
    let mut select = db.prepare_cached(&format!(
        "SELECT key, value, count(*) FROM (
           SELECT key, value FROM campaign_attempt AS attempt, json_each(attempt.answers) AS answer WHERE {within} AND NOT {SUPERSEDED}
           UNION ALL SELECT key, value FROM campaign_return, json_each(answers) WHERE {within})
         GROUP BY 1, 2 ORDER BY 1, 3 DESC, 2"
    ))?;
    let mut found = Vec::new();
    for reported in campaigns {
        let (campaign, settings) = (reported.number, reported.settings.clone());
        let asked = settings.questions.into_iter().map(|question| (question.name, question.text));
        let mut texts: BTreeMap<_, _> =
            asked.chain(settings.form.into_iter().map(|field| (field.name, field.label))).collect();
        let mut questions = BTreeMap::new();
        let mut rows = select.query((campaign, from, to))?;
        while let Some(row) = rows.next()? {
            let (name, answer, count): (String, String, i64) = row.try_into()?;
            let question = questions.entry(name).or_insert_with_key(|name| CampaignAnswers {
                campaign,
                question: name.clone(),
                text: texts.remove(name),
                ..CampaignAnswers::default()
            });
            if question.answers.len() < ANSWERS_MAX {
                question.answers.push(CampaignAnswerCount { answer, count });
            } else {
                question.others += count;
            }
        }
        found.extend(questions.into_values());
    }
    Ok(found)
}
