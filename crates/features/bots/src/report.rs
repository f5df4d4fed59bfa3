//! The report on tasks. An attempt counts in the period in which it began, and under exactly one outcome.

use std::collections::BTreeMap;

use jiff::Timestamp;
use jiff::tz::TimeZone;
use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::data::records::FileFormat;
use tandem_center::Directory;
use tandem_center::flow::{Flow, Variables};
use tandem_protocol::scope::Scope;
use tandem_store::sql::sql_time;

use crate::attempts::OUTCOME;

/// In every time zone, days begin at a full quarter of an hour.
const QUARTER_MS: i64 = 900_000;

const HEADINGS: [&str; 11] = [
    "flow",
    "task",
    "title_en",
    "title_zh",
    "channel",
    "day",
    "started",
    "completed",
    "handed_over",
    "given_up",
    "open",
];

/// The columns of an export that hold numbers.
pub(crate) const NUMBER_COLUMNS: [usize; 5] = [6, 7, 8, 9, 10];

/// Which attempts are counted, and how.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct BotTaskQuery {
    /// Begun at or after, in Unix milliseconds.
    pub(crate) from: Option<u64>,
    /// Begun before, in Unix milliseconds.
    pub(crate) to: Option<u64>,
    /// Only this flow.
    flow: Option<String>,
    /// Only this task.
    task: Option<String>,
    /// Only this channel, or `call`.
    channel: Option<String>,
    /// What a row is; a task by default.
    by: BotTaskGrouping,
    /// The time zone of days; the centre's by default.
    pub(crate) zone: Option<String>,
    /// The kind of file of an export; CSV by default.
    pub(crate) format: FileFormat,
}

/// What a row of the report on tasks is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
enum BotTaskGrouping {
    /// A task.
    #[default]
    Task,
    /// A task on one channel.
    Channel,
    /// A task on one day.
    Day,
}

/// The outcomes of attempts at tasks.
#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct BotTaskReport {
    /// By flow, task, and channel or day.
    items: Vec<BotTaskRow>,
    /// The sums of all rows.
    total: BotTaskCounts,
}

/// The attempts at one task.
#[derive(Debug, Serialize, JsonSchema)]
struct BotTaskRow {
    /// The flow.
    flow: String,
    /// Its title, or its id if it has none or was removed.
    flow_title: String,
    /// The task's id.
    task: String,
    /// Its title under `en` and `zh`, or its last title if it was removed.
    title: BTreeMap<String, String>,
    /// With `by=channel`: a channel's id, or `call`.
    channel: Option<String>,
    /// With `by=day`: the date, as 2027-01-02.
    day: Option<String>,
    #[serde(flatten)]
    counts: BotTaskCounts,
}

/// Attempts by their outcome.
#[derive(Clone, Copy, Debug, Default, Serialize, JsonSchema)]
struct BotTaskCounts {
    /// The sum of the other four.
    started: i64,
    /// Done without a person.
    completed: i64,
    /// Passed on to a person.
    handed_over: i64,
    /// Cancelled, left or failed.
    given_up: i64,
    /// Still under way.
    open: i64,
}

impl BotTaskReport {
    pub(crate) fn of(
        db: &Connection,
        query: &BotTaskQuery,
        scope: &Scope,
        zone: &TimeZone,
        directory: &Directory,
    ) -> rusqlite::Result<Self> {
        let mut statement = db.prepare_cached(&format!(
            "SELECT flow, task, iif(?6, channel, NULL), iif(?7, began_ms - began_ms % {QUARTER_MS}, NULL), queue, {OUTCOME}, count(*),
               max(id), title
             FROM bot_attempt WHERE began_ms >= ?1 AND began_ms < ?2
               AND flow = coalesce(?3, flow) AND task = coalesce(?4, task) AND channel = coalesce(?5, channel)
             GROUP BY 1, 2, 3, 4, 5, 6"
        ))?;
        let mut rows = statement.query((
            query.from.map_or(0, sql_time),
            query.to.map_or(i64::MAX, sql_time),
            &query.flow,
            &query.task,
            &query.channel,
            query.by == BotTaskGrouping::Channel,
            query.by == BotTaskGrouping::Day,
        ))?;
        let (mut groups, mut total) =
            (BTreeMap::<_, BotTaskCounts>::new(), BotTaskCounts::default());
        let mut stored_titles = BTreeMap::<_, (i64, String)>::new();
        while let Some(row) = rows.next()? {
            let (flow, task, channel, at, queue, outcome, count, id, title): (
                String,
                String,
                _,
                Option<i64>,
                String,
                String,
                _,
                i64,
                String,
            ) = row.try_into()?;
            if scope.shows_queue(&queue) {
                let latest = stored_titles.entry((flow.clone(), task.clone())).or_default();
                if id > latest.0 {
                    *latest = (id, title);
                }
                let at = at.and_then(|at| Timestamp::from_millisecond(at).ok());
                let day = at.map(|at| zone.to_datetime(at).date().to_string());
                groups.entry((flow, task, channel, day)).or_default().add(&outcome, count);
                total.add(&outcome, count);
            }
        }
        let (mut flows, mut items) = (BTreeMap::new(), Vec::new());
        for ((flow, task, channel, day), counts) in groups {
            let parse = || Flow::parse(&flow, directory.flows.get(&*flow)?).ok();
            let parsed = flows.entry(flow.clone()).or_insert_with(parse).as_ref();
            let (_, stored) = &stored_titles[&(flow.clone(), task.clone())];
            let title = title(parsed, &task, stored);
            let flow_title = parsed.map(|parsed| &parsed.title).filter(|title| !title.is_empty());
            let flow_title = flow_title.unwrap_or(&flow).clone();
            items.push(BotTaskRow { flow, flow_title, task, title, channel, day, counts });
        }
        Ok(Self { items, total })
    }

    /// The rows of a spreadsheet, after their headings.
    pub(crate) fn cells(self) -> impl Iterator<Item = Vec<String>> {
        let rows = self.items.into_iter().map(|row| {
            let BotTaskCounts { started, completed, handed_over, given_up, open } = row.counts;
            let mut cells = vec![row.flow, row.task];
            cells.extend(row.title.into_values());
            cells.extend([row.channel, row.day].map(Option::unwrap_or_default));
            cells.extend(
                [started, completed, handed_over, given_up, open].map(|count| count.to_string()),
            );
            cells
        });
        std::iter::once(HEADINGS.map(str::to_owned).to_vec()).chain(rows)
    }
}

impl BotTaskCounts {
    fn add(&mut self, outcome: &str, count: i64) {
        self.started += count;
        match outcome {
            "completed" => self.completed += count,
            "handed_over" => self.handed_over += count,
            "given_up" => self.given_up += count,
            _ => self.open += count,
        }
    }
}

fn title(flow: Option<&Flow>, id: &str, stored: &str) -> BTreeMap<String, String> {
    let task = flow.and_then(|flow| flow.task(id));
    BTreeMap::from(["en", "zh"].map(|language| {
        let title = task.map(|task| task.title.render(language, &Variables::default()));
        (language.to_owned(), title.unwrap_or_else(|| stored.to_owned()))
    }))
}
