//! The figures of queues and agents over an interval.
//!
//! Owns their formulas, in SQL and here; `docs/use/reports.md` says them in words, with an example
//! that a test computes. Counts calls that have ended and states that were left, nothing else.

use jiff::tz::TimeZone;
use rusqlite::{Connection, params_from_iter};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::AgentState;
use tandem_store::sql::sql_time;

use super::grain::Grain;

/// The time of one sum in the tables. The clocks of all zones are whole quarters of an hour apart.
const QUARTER_MS: u64 = 900_000;

/// The interval and its parts, and what counts as answered in time.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Interval {
    /// The beginning, in Unix milliseconds; without it, from the first record.
    pub from: u64,
    /// The end, in Unix milliseconds.
    pub to: Option<u64>,
    /// The longest wait in seconds that counts as answered in time; 20 by default.
    pub threshold_seconds: u32,
    /// Callers who hang up within this number of seconds do not count against the queue; 5 by
    /// default.
    pub short_seconds: u32,
    /// A first call counts as successful if the caller does not come to the queue again within this
    /// number of days; 7 by default.
    pub repeat_days: u32,
    /// Separate figures for each hour, day, week or month; without it, for the whole interval.
    pub grain: Option<Grain>,
    /// The time zone of the days and hours, by its name in the tz database; UTC by default.
    pub zone: Option<String>,
}

impl Default for Interval {
    fn default() -> Self {
        let (from, to, grain, zone) = (0, None, None, None);
        Self { from, to, threshold_seconds: 20, short_seconds: 5, repeat_days: 7, grain, zone }
    }
}

impl Interval {
    /// Its parts, or itself if it is not to be parted. None: they are too many.
    #[must_use]
    pub fn parts(self, zone: &TimeZone, now: u64) -> Option<Vec<Self>> {
        let Some(grain) = self.grain else { return Some(vec![self]) };
        let begins = grain.begins((self.from, self.to.unwrap_or(now)), zone)?;
        let ends = begins.iter().skip(1).copied().map(Some).chain([self.to]);
        let part = |(from, to)| Self { from, to, ..self.clone() };
        Some(begins.iter().copied().zip(ends).map(part).collect())
    }

    /// From when and until before when, as the tables have it.
    fn times(&self) -> [i64; 2] {
        [sql_time(self.from), sql_time(self.to.unwrap_or(u64::MAX))]
    }

    /// The same in quarters of an hour, if there are sums of all of it.
    fn quarters(&self, of: &Connection) -> rusqlite::Result<Option<[i64; 2]>> {
        let ends = [Some(self.from), self.to];
        let is_whole = ends.into_iter().flatten().all(|at| at % QUARTER_MS == 0);
        let is_summed = is_whole && self.times()[0] >= summed_from(of)?;
        Ok(is_summed.then(|| self.times().map(|at| at / QUARTER_MS as i64)))
    }

    /// Whether calls are counted as the sums have them.
    fn is_usual(&self) -> bool {
        let limits = |of: &Self| (of.threshold_seconds, of.short_seconds, of.repeat_days);
        limits(self) == limits(&Self::default())
    }

    /// When it begins, for a report that has several.
    #[must_use]
    pub fn begins(&self) -> Option<u64> {
        self.grain.map(|_| self.from)
    }

    /// How much of the time between these two moments is in it, in milliseconds.
    #[must_use]
    pub fn share(&self, (since, now): (u64, u64)) -> u64 {
        self.to.map_or(now, |to| to.min(now)).saturating_sub(since.max(self.from))
    }

    /// Whether something that happened then is in it.
    #[must_use]
    pub fn has(&self, at: u64) -> bool {
        at >= self.from && self.to.is_none_or(|to| at < to)
    }
}

/// The figures of the calls that entered a queue in an interval.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct QueueReport {
    /// The queue.
    pub queue: String,
    /// The beginning of the part, in Unix milliseconds, if `grain` is given.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub begins: Option<u64>,
    /// Calls that entered it and have ended: the sum of the next four.
    pub offered: u64,
    /// An agent answered them.
    pub answered: u64,
    /// The caller hung up.
    pub abandoned: u64,
    /// They went on to another destination.
    pub flowed_out: u64,
    /// They were ended: the queue was full or the wait too long, and it does not overflow.
    pub refused: u64,
    /// Of the answered, those within the threshold.
    pub answered_in_time: u64,
    /// Of the abandoned, those within the short time.
    pub abandoned_short: u64,
    /// 100 × answered in time ÷ (offered − abandoned short). None without such calls.
    pub service_level_percent: Option<f64>,
    /// 100 × (abandoned − abandoned short) ÷ (offered − abandoned short).
    pub abandonment_percent: Option<f64>,
    /// Of the answered, those whose number is known.
    pub known_callers: u64,
    /// First contact resolution: 100 × known callers who did not come to the queue again ÷ known
    /// callers.
    pub first_contact_percent: Option<f64>,
    /// Average speed of answer: waits of the answered ÷ answered, in seconds.
    pub asa_seconds: Option<f64>,
    /// Average handle time: (talk with hold + wrap-up) of the answered ÷ answered, in seconds.
    pub aht_seconds: Option<f64>,
    /// The longest wait of all, in milliseconds.
    pub longest_wait_ms: u64,
    /// Scores that callers gave to the answered.
    pub scores: u64,
    /// Sum of these scores ÷ scores. From 0 to 10.
    pub score_average: Option<f64>,
    /// Calls that entered it and are still in progress. They are not among the offered.
    #[serde(default)]
    pub going_on: u64,
}

impl QueueReport {
    /// Of a queue of which nothing is known but calls that go on.
    #[must_use]
    pub fn of_living(queue: &str, over: &Interval) -> Self {
        Self { queue: queue.to_owned(), begins: over.begins(), ..Self::default() }
    }
}

/// The figures of an agent in an interval.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct AgentReport {
    /// The agent.
    pub agent: String,
    /// The beginning of the part, in Unix milliseconds, if `grain` is given.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub begins: Option<u64>,
    /// Calls in which they began to talk with a customer in it.
    pub talks: u64,
    /// Milliseconds in conversation, hold included.
    pub talk_ms: u64,
    /// Of that, milliseconds with the other party on hold.
    pub hold_ms: u64,
    /// Milliseconds in wrap-up.
    pub wrap_up_ms: u64,
    /// Milliseconds ready, or with a call ringing.
    pub available_ms: u64,
    /// Milliseconds not ready.
    pub not_ready_ms: u64,
    /// 100 × (talk + wrap-up) ÷ (talk + wrap-up + available).
    pub occupancy_percent: Option<f64>,
    /// Scores that callers gave in it after talking with the agent last.
    pub scores: u64,
    /// Sum of these scores ÷ scores. From 0 to 10.
    pub score_average: Option<f64>,
}

impl AgentReport {
    /// Of an agent of whom nothing is known yet.
    #[must_use]
    pub fn of_living(agent: &str, over: &Interval) -> Self {
        Self { agent: agent.to_owned(), begins: over.begins(), ..Self::default() }
    }

    /// Adds so much time in the state in which the agent still is.
    pub fn add(&mut self, state: &AgentState, ms: u64) {
        match state {
            AgentState::LoggedOut { .. } => {}
            AgentState::NotReady { .. } => self.not_ready_ms += ms,
            AgentState::Ready { .. } | AgentState::Reserved { .. } | AgentState::Ringing { .. } => {
                self.available_ms += ms;
            }
            AgentState::Talking { .. } => self.talk_ms += ms,
            AgentState::Held { .. } => {
                self.talk_ms += ms;
                self.hold_ms += ms;
            }
            AgentState::WrapUp { .. } => self.wrap_up_ms += ms,
        }
        self.occupancy_percent = self.occupancy();
    }

    fn occupancy(&self) -> Option<f64> {
        let handling = self.talk_ms + self.wrap_up_ms;
        ratio(100 * handling, handling + self.available_ms)
    }
}

const QUEUES: &str = "
WITH entry AS (
    SELECT call, queue, came_to, ended_ms - began_ms AS wait_ms FROM segment
    WHERE kind = 'queue' AND began_ms >= ?1 AND began_ms < ?2),
served AS (SELECT DISTINCT call, queue FROM entry WHERE came_to = 'answered'),
talk AS (
    SELECT segment.* FROM served CROSS JOIN segment
    ON segment.call = served.call AND segment.queue = served.queue
    WHERE segment.kind = 'talk'),
handled AS (
    SELECT queue, sum(ms) AS ms FROM (
        SELECT queue, ended_ms - began_ms AS ms FROM talk
        UNION ALL
        SELECT pair.queue, stint.ended_ms - stint.began_ms
        FROM (SELECT DISTINCT call, agent, queue FROM talk) AS pair
        JOIN stint ON stint.call = pair.call AND stint.agent = pair.agent
        WHERE stint.state = 'wrap-up')
    GROUP BY queue),
scored AS (
    SELECT served.queue, count(*) AS scores, sum(score) AS total FROM served CROSS JOIN score
    ON score.call = served.call AND score.queue = served.queue
    GROUP BY served.queue),
contact AS (
    SELECT served.queue, count(*) AS known, count(*) FILTER (WHERE NOT EXISTS (
        SELECT 1 FROM cdr AS later JOIN segment AS again
        ON again.call = later.call AND again.kind = 'queue' AND again.queue = served.queue
        WHERE later.from_number = first.from_number
        AND later.arrived_ms >= first.ended_ms AND later.arrived_ms < first.ended_ms + ?5)) AS once
    FROM served CROSS JOIN cdr AS first ON first.call = served.call
    WHERE first.from_number NOT IN ('', 'anonymous') AND first.direction = 'inbound'
    GROUP BY served.queue)
SELECT entry.queue, count(*),
    count(*) FILTER (WHERE came_to = 'answered'),
    count(*) FILTER (WHERE came_to = 'abandoned'),
    count(*) FILTER (WHERE came_to = 'flowed-out'),
    count(*) FILTER (WHERE came_to = 'refused'),
    count(*) FILTER (WHERE came_to = 'answered' AND wait_ms <= ?3),
    count(*) FILTER (WHERE came_to = 'abandoned' AND wait_ms < ?4),
    coalesce(sum(wait_ms) FILTER (WHERE came_to = 'answered'), 0),
    coalesce(max(handled.ms), 0),
    max(wait_ms),
    coalesce(max(scored.scores), 0),
    coalesce(max(scored.total), 0),
    coalesce(max(contact.known), 0),
    coalesce(max(contact.once), 0)
FROM entry LEFT JOIN handled ON handled.queue = entry.queue
    LEFT JOIN scored ON scored.queue = entry.queue
    LEFT JOIN contact ON contact.queue = entry.queue
GROUP BY entry.queue ORDER BY entry.queue LIMIT 10000";

const AGENTS: &str = "
WITH part AS (
    SELECT agent, state, min(ended_ms, ?2) - max(began_ms, ?1) AS ms
    FROM stint INDEXED BY stint_by_end WHERE ended_ms > ?1 AND began_ms < ?2)
SELECT part.agent,
    (SELECT count(DISTINCT call) FROM segment INDEXED BY segment_by_agent
     WHERE segment.agent = part.agent AND kind = 'talk' AND began_ms >= ?1 AND began_ms < ?2),
    coalesce(sum(ms) FILTER (WHERE state IN ('talking', 'held')), 0),
    coalesce(sum(ms) FILTER (WHERE state = 'held'), 0),
    coalesce(sum(ms) FILTER (WHERE state = 'wrap-up'), 0),
    coalesce(sum(ms) FILTER (WHERE state IN ('ready', 'reserved', 'ringing')), 0),
    coalesce(sum(ms) FILTER (WHERE state = 'not-ready'), 0),
    (SELECT count(*) FROM score WHERE score.agent = part.agent
     AND at_ms >= ?1 AND at_ms < ?2),
    (SELECT coalesce(sum(score), 0) FROM score WHERE score.agent = part.agent
     AND at_ms >= ?1 AND at_ms < ?2)
FROM part GROUP BY part.agent ORDER BY part.agent LIMIT 100000";

/// The columns of [`QUEUES`] from the sums of quarters of an hour.
const QUEUES_SUMMED: &str = "
SELECT queue, sum(offered), sum(answered), sum(abandoned), sum(flowed_out), sum(refused),
    sum(in_time), sum(short), sum(wait_ms), sum(iif(since < ?1, handled_ms, 0)), max(longest_ms),
    sum(iif(since < ?1, scores, 0)), sum(iif(since < ?1, score_total, 0)),
    sum(iif(since < ?1, known, 0)), sum(iif(since < ?1, helped, 0))
FROM queue_sum WHERE quarter >= ?1 AND quarter < ?2 GROUP BY queue ORDER BY queue LIMIT 10000";

/// The columns of [`AGENTS`] from the sums of quarters of an hour.
const AGENTS_SUMMED: &str = "
SELECT agent, sum(iif(since < ?1, talks, 0)), sum(talk_ms), sum(hold_ms), sum(wrap_up_ms),
    sum(available_ms), sum(not_ready_ms), sum(scores), sum(score_total)
FROM agent_sum WHERE quarter >= ?1 AND quarter < ?2
GROUP BY agent HAVING sum(stints) > 0 ORDER BY agent LIMIT 100000";

/// From when on the tables of sums.sql have everything.
pub(crate) fn summed_from(of: &Connection) -> rusqlite::Result<i64> {
    of.prepare_cached("SELECT from_ms FROM summed")?.query_row([], |row| row.get(0))
}

/// The queues that calls entered in the interval, by name.
///
/// # Errors
/// The records cannot be read.
pub fn queues(from: &Connection, over: &Interval) -> rusqlite::Result<Vec<QueueReport>> {
    match over.quarters(from)?.filter(|_| over.is_usual()) {
        Some(quarters) => read_queues(from, over, (QUEUES_SUMMED, &quarters)),
        None => queues_by_rows(from, over),
    }
}

/// The same figures from the rows themselves.
pub(crate) fn queues_by_rows(
    from: &Connection,
    over: &Interval,
) -> rusqlite::Result<Vec<QueueReport>> {
    let [begins, ends] = over.times();
    let seconds = |seconds: u32| i64::from(seconds) * 1_000;
    let repeat_ms = i64::from(over.repeat_days) * 86_400_000;
    let (threshold, short) = (seconds(over.threshold_seconds), seconds(over.short_seconds));
    read_queues(from, over, (QUEUES, &[begins, ends, threshold, short, repeat_ms]))
}

fn read_queues(
    from: &Connection,
    over: &Interval,
    (text, values): (&str, &[i64]),
) -> rusqlite::Result<Vec<QueueReport>> {
    let mut statement = from.prepare_cached(text)?;
    let rows = statement.query_map(params_from_iter(values), |row| {
        let count = |column: usize| row.get::<_, i64>(column).map(|count| count as u64);
        let (offered, answered, abandoned) = (count(1)?, count(2)?, count(3)?);
        let (in_time, short) = (count(6)?, count(7)?);
        let counted = offered.saturating_sub(short);
        Ok(QueueReport {
            queue: row.get(0)?,
            begins: over.begins(),
            offered,
            answered,
            abandoned,
            flowed_out: count(4)?,
            refused: count(5)?,
            answered_in_time: in_time,
            abandoned_short: short,
            service_level_percent: ratio(100 * in_time, counted),
            abandonment_percent: ratio(100 * abandoned.saturating_sub(short), counted),
            known_callers: count(13)?,
            first_contact_percent: ratio(100 * count(14)?, count(13)?),
            asa_seconds: ratio(count(8)?, answered * 1_000),
            aht_seconds: ratio(count(9)?, answered * 1_000),
            longest_wait_ms: count(10)?,
            scores: count(11)?,
            score_average: ratio(count(12)?, count(11)?),
            going_on: 0,
        })
    })?;
    rows.collect()
}

/// The agents who were signed in during the interval, by name.
///
/// # Errors
/// The records cannot be read.
pub fn agents(from: &Connection, over: &Interval) -> rusqlite::Result<Vec<AgentReport>> {
    match over.quarters(from)? {
        Some(quarters) => read_agents(from, over, (AGENTS_SUMMED, quarters)),
        None => agents_by_rows(from, over),
    }
}

/// The same figures from the rows themselves.
pub(crate) fn agents_by_rows(
    from: &Connection,
    over: &Interval,
) -> rusqlite::Result<Vec<AgentReport>> {
    read_agents(from, over, (AGENTS, over.times()))
}

fn read_agents(
    from: &Connection,
    over: &Interval,
    (text, between): (&str, [i64; 2]),
) -> rusqlite::Result<Vec<AgentReport>> {
    let mut statement = from.prepare_cached(text)?;
    let rows = statement.query_map(between, |row| {
        let count = |column: usize| row.get::<_, i64>(column).map(|count| count as u64);
        let mut report = AgentReport {
            agent: row.get(0)?,
            begins: over.begins(),
            talks: count(1)?,
            talk_ms: count(2)?,
            hold_ms: count(3)?,
            wrap_up_ms: count(4)?,
            available_ms: count(5)?,
            not_ready_ms: count(6)?,
            occupancy_percent: None,
            scores: count(7)?,
            score_average: ratio(count(8)?, count(7)?),
        };
        report.occupancy_percent = report.occupancy();
        Ok(report)
    })?;
    rows.collect()
}

/// A quotient, if there is something to divide by.
fn ratio(of: u64, by: u64) -> Option<f64> {
    (by > 0).then(|| of as f64 / by as f64)
}
