//! What came of the attempts of a period, in groups, and what people answered.

use std::collections::BTreeMap;

use rusqlite::{Connection, Row};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_store::{all, of_json};

use super::{ANSWERED, Period, Reported, local, percent};
use crate::settings::CampaignSettings;

/// An hour with fewer attempts is never named as the best: its rate is mostly chance.
const BEST_HOUR_ATTEMPTS_MIN: i64 = 30;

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
    /// The agent who talked or was on the line.
    Agent,
    /// The hour of the day in the campaign's time zone, `00` to `23`.
    Hour,
    /// What came of the call, such as `busy`.
    Outcome,
    /// The result that the agent chose.
    Result,
}

/// The figures of some attempts that have ended.
#[derive(Clone, Debug, Default, PartialEq, Serialize, JsonSchema)]
pub struct CampaignFigures {
    /// Attempts.
    pub attempts: i64,
    /// Those that a person answered, the abandoned ones included.
    pub answered: i64,
    /// Those in which a person talked with an agent or heard the agentless call.
    pub reached: i64,
    /// Those that a person answered and no agent took in time.
    pub abandoned: i64,
    /// `abandoned` in percent of `answered`.
    pub abandoned_percent: Option<f64>,
    /// Those whose result is a sale.
    pub sold: i64,
    /// The amount of those sales, in hundredths.
    pub amount: i64,
    /// Milliseconds of conversation with agents.
    pub talk_ms: i64,
}

/// The attempts that have something in common.
#[derive(Clone, Debug, Default, PartialEq, Serialize, JsonSchema)]
pub struct CampaignGroup {
    /// The number of the campaign or list, the agent, hour, outcome or result. Empty for attempts without one.
    pub key: String,
    /// The name of the campaign or list.
    pub name: Option<String>,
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
}

impl CampaignFigures {
    fn add(&mut self, row: &Row<'_>) -> rusqlite::Result<()> {
        let Self { attempts, answered, reached, abandoned, sold, amount, talk_ms, .. } = self;
        for (column, sum) in
            (2..).zip([attempts, answered, reached, abandoned, sold, amount, talk_ms])
        {
            *sum = sum.saturating_add(row.get(column)?);
        }
        self.abandoned_percent = percent(self.abandoned, self.answered);
        Ok(())
    }
}

/// The results of these campaigns together.
pub fn results(
    db: &Connection,
    campaigns: &[Reported],
    (from, to): Period,
    by: CampaignGrouping,
) -> rusqlite::Result<CampaignReport> {
    use CampaignGrouping as By;
    // Each key is a number and a text, by which groups are also sorted.
    let key = match by {
        By::Campaign => "campaign, ''",
        By::List => "list, ''",
        By::Agent => "0, coalesce(agent, '')",
        // Every time zone is a whole number of quarter hours from UTC.
        By::Hour => "started_ms / 900000 * 900000, ''",
        By::Outcome => "0, outcome",
        By::Result => "0, coalesce(result, '')",
    };
    let mut select = db.prepare_cached(&format!(
        "SELECT {key}, count(*), sum({ANSWERED}), sum(outcome IN ('connected', 'reached')), sum(abandoned), sum(is_sale),
           sum(is_sale * coalesce(amount, 0)), sum(talk_ms)
         FROM campaign_attempt WHERE campaign = ?1 AND started_ms >= ?2 AND started_ms < ?3 AND outcome IS NOT NULL GROUP BY 1, 2"
    ))?;
    let (mut groups, mut total) = (BTreeMap::<_, CampaignGroup>::new(), CampaignFigures::default());
    for campaign in campaigns {
        let mut rows = select.query((campaign.number, from, to))?;
        while let Some(row) = rows.next()? {
            let (number, text): (i64, String) = (row.get(0)?, row.get(1)?);
            let (number, key, name) = match by {
                By::Campaign => (number, number.to_string(), Some(campaign.name.clone())),
                By::List => {
                    let sql = "SELECT name FROM campaign_list WHERE number = ?1";
                    (number, number.to_string(), all(db, sql, [number], |row| row.get(0))?.pop())
                }
                By::Hour => (0, format!("{:02}", local(&campaign.zone, number).hour()), None),
                By::Agent | By::Outcome | By::Result => (0, text, None),
            };
            let empty = CampaignGroup { key: key.clone(), name, ..CampaignGroup::default() };
            groups.entry((number, key)).or_insert(empty).figures.add(row)?;
            total.add(row)?;
        }
    }
    let groups: Vec<_> = groups.into_values().collect();
    let best_hour = if by == By::Hour { best_hour(&groups) } else { None };
    Ok(CampaignReport { groups, total, best_hour })
}

fn best_hour(hours: &[CampaignGroup]) -> Option<u8> {
    let telling = hours.iter().filter(|hour| {
        hour.figures.attempts >= BEST_HOUR_ATTEMPTS_MIN && hour.figures.answered > 0
    });
    let rate = |hour: &CampaignGroup| hour.figures.answered as f64 / hour.figures.attempts as f64;
    telling.max_by(|one, other| rate(one).total_cmp(&rate(other)))?.key.parse().ok()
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
    let mut select = db.prepare_cached(
        "SELECT key, value, count(*) FROM campaign_attempt, json_each(answers)
         WHERE campaign = ?1 AND started_ms >= ?2 AND started_ms < ?3 AND value <> '' GROUP BY 1, 2 ORDER BY 1, 3 DESC, 2",
    )?;
    let mut found = Vec::new();
    for campaign in campaigns.iter().map(|campaign| campaign.number) {
        let settings: CampaignSettings =
            db.query_row("SELECT settings FROM campaign WHERE number = ?1", [campaign], |row| {
                of_json(row, 0)
            })?;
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
