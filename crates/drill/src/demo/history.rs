//! What the centre of the demonstration did before today: made up, for its reports and its callers'
//! histories.
//!
//! It is written straight into the records before the nodes start, with log positions that sort before the first real one.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::Context as _;
use jiff::civil::Weekday;
use jiff::{Timestamp, ToSpan as _, ZonedDateTime};
use rand::rngs::StdRng;
use rand::{RngExt as _, SeedableRng as _};
use rusqlite::{Connection, Transaction};
use tandem_center::directory::Role;
use tandem_center::record::{Disposition, Ended, Score, Segment, SegmentKind, Stint};
use tandem_center::timeline::{Figure, Timeline, What, Why};
use tandem_center::{
    AgentId, AgentState, CallId, CallResult, Cause, Cdr, Direction, Millis, NodeId, Party, QueueId,
    Record, RecordingId, Side,
};
use tandem_cluster::records::{RecordSink as _, Records};
use tandem_cluster::store::Store;
use tandem_customers::command::{Channel, Contact, Customer, Edit};
use tandem_customers::rows::Customers;
use tandem_records::{Row, Sink};
use tandem_store::Catalog;
use tandem_store::Reader;
use tandem_store::record;

use super::centre::OF_SOLUTIONS;
use super::people::{Cast, customer_id};
use super::voices::{self, Lines};
use super::{colleagues, recordings};
use crate::solutions::{REVIEWED, Solution};

/// Days before today that are there, and from when: three weeks, and this one a year ago.
const DAYS: [std::ops::RangeInclusive<i64>; 2] = [0..=21, 361..=371];

/// The days of a solution that is about campaigns, which starts sooner for it.
const DAYS_OF_OUTBOUND: usize = 4;

/// When people work, in hours of the local day.
const OPENS: i8 = 8;
const CLOSES: i8 = 18;

/// One caller in so many hangs up before somebody answers.
const ABANDONS: u32 = 20;

/// One call in so many is from somebody who has called lately, and one in so many from a customer of the cast.
const REPEATS: u32 = 4;
const OF_THE_CAST: u32 = 80;

/// What Ana serves.
const OF_ANA: &[&str] = &["orders"];

/// The latest shifts end with so many short calls that have a recording. Each takes [`RECORDED_MS`] at most.
const RECORDED: u64 = 2;
const RECORDED_MS: u64 = 3 * MINUTE;

const MINUTE: u64 = 60_000;

/// Makes the records of the nodes 1, 2, … with these data directories, which are new. Each gets a copy of one file, because nodes
/// compare their rows.
///
/// # Errors
/// Nothing can be written there.
pub(super) fn write(
    nodes: &[PathBuf],
    solution: Option<Solution>,
    now: &ZonedDateTime,
) -> anyhow::Result<()> {
    let files: Vec<PathBuf> =
        nodes.iter().map(|data| Reader::of_node(data).file().to_owned()).collect();
    for (folder, node) in files.iter().filter_map(|file| file.parent()).zip(1..) {
        drop(Store::open(folder, node)?);
    }
    let Some((first, others)) = files.split_first() else { return Ok(()) };
    let sink = || Sink::new(Catalog::of(&[&Customers]));
    drop(Records::open(first, Box::new(sink()))?);
    let mut connection = Connection::open(first)?;
    let transaction = connection.transaction()?;
    let lot = Random { lot: StdRng::seed_from_u64(1), index: u64::MAX, calls: 0, strangers: 0 };
    let (cast, only) = (Cast::of(solution), solution.map(|_| OF_SOLUTIONS));
    let mut past =
        Past { cast, only, to: &transaction, sink: sink(), lot, data: &nodes[0], recorded: 0 };
    past.customers(now)?;
    let days = days(solution)?;
    DAYS.into_iter().flatten().take(days).try_for_each(|ago| past.day(now, ago))?;
    drop(past);
    transaction.commit()?;
    // Closing moves everything from the write-ahead log into the file.
    connection.close().map_err(|(_, error)| error)?;
    for other in others {
        fs::copy(first, other)?;
    }
    Ok(())
}

/// How many of [`DAYS`] are written.
fn days(solution: Option<Solution>) -> anyhow::Result<usize> {
    if let Ok(days) = std::env::var("TANDEM_DEMO_DAYS") {
        return days.parse().with_context(|| format!("TANDEM_DEMO_DAYS is no number: {days:?}"));
    }
    let is_outbound = solution.is_some_and(|solution| solution.outbound_agents > 0);
    Ok(if is_outbound { DAYS_OF_OUTBOUND } else { usize::MAX })
}

/// What goes on from day to day.
struct Random {
    lot: StdRng,
    /// Behind every place that a log reaches, and before the first one as the tables sort them.
    index: u64,
    calls: u64,
    /// Callers so far who are not among the cast.
    strangers: usize,
}

struct Past<'a> {
    cast: &'static Cast,
    /// The only queue, if there is but one.
    only: Option<&'static str>,
    to: &'a Transaction<'a>,
    sink: Sink,
    lot: Random,
    /// The data directory of node 1.
    data: &'a Path,
    recorded: usize,
}

/// Somebody at work on one day.
struct Shift {
    agent: AgentId,
    queues: Vec<QueueId>,
    level: u8,
    lines: Lines,
}

impl Past<'_> {
    fn put(&mut self, record: &Record) -> rusqlite::Result<()> {
        self.lot.index -= 1;
        self.sink.write(self.to, self.lot.index, &Row::encode(record))
    }

    /// The customers, whose versions are counted from 1, since pages compute with them.
    fn customers(&mut self, now: &ZonedDateTime) -> anyhow::Result<()> {
        for (place, who) in (1_u32..).zip(self.cast.customers) {
            let contact = Contact { channel: Channel::Phone, address: who.number.to_owned() };
            let fax = Contact { channel: Channel::Fax, address: super::fax::NUMBER.to_owned() };
            let customer = Customer {
                id: customer_id(place as usize - 1),
                account: Some(format!("K-{}", 4_700 + place)),
                name: self.cast.marked(who.name),
                contacts: if place == 1 { vec![contact, fax] } else { vec![contact] },
                ..Customer::default()
            };
            let edit = Edit::Put { customer, over: 0 };
            let at = millis(now.timestamp());
            let by = Some((AgentId::parse("admin")?, Role::Administrator));
            let row = Row::encode(&record::<Customers>(at, by, &edit));
            self.sink.write(self.to, place.into(), &row)?;
        }
        Ok(())
    }

    fn day(&mut self, now: &ZonedDateTime, ago: i64) -> anyhow::Result<()> {
        let date = now.date().checked_sub(ago.days())?;
        if matches!(date.weekday(), Weekday::Saturday | Weekday::Sunday) {
            return Ok(());
        }
        let at = |hour| date.at(hour, 0, 0, 0).to_zoned_datetime(now.time_zone().clone());
        let (opens, closes) = (millis(at(OPENS)?.timestamp()), millis(at(CLOSES)?.timestamp()));
        // What happens now is not made up.
        let ends = closes.min(Millis(millis(now.timestamp()).0.saturating_sub(10 * MINUTE)));
        let colleagues =
            self.cast.colleagues.iter().map(|colleague| {
                (colleague.id, colleague.queues, colleague.orders, colleague.lines)
            });
        let ana = if self.cast.is_chinese { voices::AGENT_ZH } else { voices::SHE };
        for (id, queues, level, lines) in colleagues.chain([("ana", OF_ANA, 90, ana)]) {
            let queues = self.only.as_ref().map_or(queues, std::slice::from_ref);
            let queues = queues
                .iter()
                .filter(|queue| **queue != "chat")
                .map(|queue| QueueId::parse(queue))
                .collect::<Result<_, _>>()?;
            self.shift(&Shift { agent: AgentId::parse(id)?, queues, level, lines }, (opens, ends))?;
        }
        Ok(())
    }

    /// One person's day: ready, a call, its wrap-up, and a break now and then.
    fn shift(&mut self, shift: &Shift, (opens, ends): (Millis, Millis)) -> anyhow::Result<()> {
        let mut at = Millis(opens.0 + self.lot.lot.random_range(0..5 * MINUTE));
        let recorded = if self.recorded < REVIEWED { RECORDED } else { 0 };
        let reserved = recorded * RECORDED_MS;
        loop {
            let ready = self.lot.lot.random_range(5_000..3 * MINUTE);
            if at.0 + ready + 10 * MINUTE + reserved > ends.0 {
                break;
            }
            at = self.stint(shift, AgentState::Ready { since: at }, (at, ready))?;
            let queue = shift.queues[self.lot.lot.random_range(0..shift.queues.len())].clone();
            if self.lot.lot.random_ratio(1, ABANDONS) {
                self.abandoned(&queue, at)?;
            }
            at = self.call(shift, queue, at, false)?;
            if self.lot.lot.random_ratio(1, 14) && at.0 + 20 * MINUTE + reserved <= ends.0 {
                let (length, reason) =
                    (self.lot.lot.random_range(5 * MINUTE..20 * MINUTE), "break");
                let away = AgentState::NotReady { since: at, reason: reason.into(), until: None };
                at = self.stint(shift, away, (at, length))?;
            }
        }
        for _ in 0..recorded {
            if at.0 + RECORDED_MS <= ends.0 {
                at = self.stint(shift, AgentState::Ready { since: at }, (at, 20_000))?;
                at = self.call(shift, shift.queues[0].clone(), at, true)?;
            }
        }
        Ok(())
    }

    /// The end of so many milliseconds in a state.
    fn stint(
        &mut self,
        shift: &Shift,
        state: AgentState,
        (began, length): (Millis, u64),
    ) -> anyhow::Result<Millis> {
        let ended = Millis(began.0 + length);
        let stint = Stint { agent: shift.agent.clone(), state, began, ended };
        self.put(&Record::Stint(Box::new(stint)))?;
        Ok(ended)
    }

    /// The end of a call and its wrap-up.
    fn call(
        &mut self,
        shift: &Shift,
        queue: QueueId,
        at: Millis,
        is_recorded: bool,
    ) -> anyhow::Result<Millis> {
        let wait = self.wait();
        let mut cdr = self.cdr(&queue, at, wait);
        let (call, talks) = (cdr.call, Millis(at.0 + wait));
        let talk = match is_recorded {
            true => self.record(&mut cdr, shift, talks)?,
            false => self.lot.lot.random_range(40_000..6 * MINUTE),
        };
        let ended = Millis(talks.0 + talk);
        let kind = SegmentKind::Talk(Some(shift.agent.clone()));
        cdr.segments.push(segment(kind, talks, ended));
        cdr.agent = Some(shift.agent.clone());
        (cdr.ended, cdr.talk_ms, cdr.parties) = (ended, talk, 2);
        cdr.result = CallResult::Answered;
        let by = Figure::Level(shift.level.into());
        let ready = self.lot.lot.random_range(1..4);
        let why = Why::Best { by, penalty: 0, ready, next: Vec::new() };
        let offered = What::Offered { agent: shift.agent.clone(), why };
        self.end(cdr, Some((talks, offered)))?;
        let at = self.stint(shift, AgentState::Talking { since: talks, call }, (talks, talk))?;
        let wraps = self.lot.lot.random_range(5_000..25_000);
        let until = Millis(at.0 + wraps);
        let end = self.stint(shift, AgentState::WrapUp { since: at, until, call }, (at, wraps))?;
        let results: &[&str] = match queue.as_str() {
            "orders" => &["ordered", "delivered", "changed", "call-back"],
            "support" => &["solved", "solved", "returned", "call-back"],
            _ => &colleagues::OF_SOLUTIONS,
        };
        let disposition = results[self.lot.lot.random_range(0..results.len())].into();
        let (agent, queue) = (shift.agent.clone(), Some(queue));
        if self.lot.lot.random_ratio(1, 5) {
            let (score, question) = (self.lot.lot.random_range(5..=10), "service".into());
            let (agent, queue) = (Some(agent.clone()), queue.clone());
            self.put(&Record::Score(Score {
                call,
                question,
                queue,
                agent,
                score,
                at,
                scale: None,
            }))?;
        }
        let said = Disposition { call, agent, queue, disposition, note: None, at: end };
        self.put(&Record::Disposition(said))?;
        Ok(end)
    }

    /// Makes it the call of a customer who has a voice, and records it. Returns the length of the talk.
    fn record(&mut self, cdr: &mut Cdr, shift: &Shift, talks: Millis) -> std::io::Result<u64> {
        let who = &self.cast.customers[self.recorded % self.cast.customers.len()];
        self.recorded += 1;
        cdr.from =
            Party { number: who.number.into(), name: Some(self.cast.marked(who.name).into()) };
        cdr.recording = Some(RecordingId(cdr.call.to_string().into()));
        recordings::write(self.data, (cdr.call, talks), shift.lines, who.lines)
    }

    fn abandoned(&mut self, queue: &QueueId, at: Millis) -> anyhow::Result<()> {
        let wait = self.lot.lot.random_range(3_000..90_000);
        let cdr = self.cdr(queue, at, wait);
        self.end(cdr, None)
    }

    /// Most are served soon, some wait.
    fn wait(&mut self) -> u64 {
        let most = if self.lot.lot.random_ratio(1, 6) { 80_000 } else { 15_000 };
        self.lot.lot.random_range(2_000..most)
    }

    /// A name and a number.
    fn caller(&mut self) -> (String, String) {
        let Random { lot, strangers, .. } = &mut self.lot;
        if lot.random_ratio(1, OF_THE_CAST) {
            let who = &self.cast.customers[lot.random_range(0..self.cast.customers.len())];
            return (self.cast.marked(who.name), who.number.to_owned());
        }
        let back = if lot.random_ratio(1, REPEATS) { lot.random_range(1..500) } else { 0 };
        *strangers += usize::from(back == 0);
        self.cast.stranger(strangers.saturating_sub(back))
    }

    /// A caller who waited so long in a queue, and nothing else.
    fn cdr(&mut self, queue: &QueueId, arrived: Millis, wait: u64) -> Cdr {
        self.lot.calls += 1;
        let (name, number) = self.caller();
        let left = Millis(arrived.0 + wait);
        Cdr {
            call: CallId::new(NodeId(1), arrived, self.lot.calls as u16),
            direction: Direction::Inbound,
            from: Party { number: number.into(), name: Some(name.into()) },
            to: queue.as_str().into(),
            flow: None,
            queue: Some(queue.clone()),
            agent: None,
            arrived,
            answered: Some(arrived),
            ended: left,
            wait_ms: wait,
            talk_ms: 0,
            hold_ms: 0,
            result: CallResult::Abandoned,
            ended_by: Side::Caller,
            cause: Cause::HungUp,
            status: None,
            variables: Vec::new(),
            recording: None,
            redirects: 0,
            node: NodeId(1),
            takeovers: 0,
            trunk: None,
            transfers: 0,
            parties: 0,
            segments: vec![segment(SegmentKind::Queue(queue.clone()), arrived, left)],
            supervisors: Vec::new(),
        }
    }

    /// Writes the record of a call, with what it went through.
    fn end(&mut self, cdr: Cdr, offered: Option<(Millis, What)>) -> anyhow::Result<()> {
        let mut timeline = Timeline::default();
        timeline.note(cdr.arrived, What::Arrived { node: cdr.node });
        if let Some(queue) = cdr.queue.clone() {
            timeline.note(cdr.arrived, What::Enqueued { queue, ahead: 0 });
        }
        if let Some((at, what)) = offered {
            timeline.note(at, what);
        }
        let (by, cause, result) = (cdr.ended_by, cdr.cause, cdr.result);
        timeline.note(cdr.ended, What::Ended { by, cause, result });
        let ended = Ended { call: cdr.call, timeline, failure: None };
        self.put(&Record::Cdr(Box::new(cdr)))?;
        self.put(&Record::Timeline(Box::new(ended)))?;
        Ok(())
    }
}

fn segment(kind: SegmentKind, began: Millis, ended: Millis) -> Segment {
    Segment { kind, began, ended: Some(ended), held_ms: 0, rang_ms: 0 }
}

fn millis(at: Timestamp) -> Millis {
    Millis(at.as_millisecond().unsigned_abs())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_goes_on_with_the_made_up_past() {
        let folder = tempfile::tempdir().unwrap();
        let now: ZonedDateTime = "2026-03-04T15:00:00+01:00[Europe/Berlin]".parse().unwrap();
        let nodes = ["1", "2"].map(|name| folder.path().join(name));
        write(&nodes, None, &now).unwrap();
        let reader = Reader::of_node(&nodes[1]);
        let records =
            Records::open(reader.file(), Box::new(Sink::new(Catalog::of(&[&Customers])))).unwrap();
        assert_eq!(records.applied(), 0, "the log begins behind it");
        let connection = reader.connect().unwrap();
        let day = 86_400_000;
        let noon = millis(now.timestamp()).0;
        for to in [noon, noon - 7 * day, noon - 364 * day] {
            let week = |columns: &str, rows: &str| -> Vec<(i64, i64)> {
                let text = format!("SELECT {columns} FROM {rows}")
                    .replace("WEEK", "quarter * 900000 BETWEEN ?1 AND ?2");
                tandem_store::all(
                    &connection,
                    &text,
                    [to - 7 * day, to].map(u64::cast_signed),
                    |row| row.try_into(),
                )
                .unwrap()
            };
            let queues = week(
                "sum(answered), 100 * sum(helped) / sum(known)",
                "queue_sum WHERE WEEK GROUP BY queue",
            );
            assert_eq!(queues.len(), 2, "{queues:?}");
            assert!(
                queues
                    .iter()
                    .all(|(answered, resolved)| *answered > 100 && (70..92).contains(resolved)),
                "{queues:?}"
            );
            let occupancy =
                "100 * sum(talk_ms + wrap_up_ms) / sum(talk_ms + wrap_up_ms + available_ms)";
            let ana =
                week(&format!("sum(talks), {occupancy}"), "agent_sum WHERE WEEK AND agent = 'ana'")
                    [0];
            assert!(ana.0 > 20 && ana.1 >= 60, "{ana:?}");
        }
        let count = |sql: &str| connection.query_row(sql, [], |row| row.get::<_, i64>(0)).unwrap();
        assert_eq!(count("SELECT count(*) FROM cdr WHERE from_name NOT LIKE '%(simulated)'"), 0);
        assert_eq!(count("SELECT count(*) FROM customer"), 15);
        let recorded = "SELECT count(*) FROM recording JOIN cdr USING (call) WHERE talk_ms BETWEEN 10000 AND 40000";
        assert_eq!(count(recorded), 12);
        assert_eq!(fs::read_dir(nodes[0].join("recordings")).unwrap().count(), 12);
        let unread = "SELECT count(*) FROM unread";
        assert_eq!(count(unread) + count("SELECT count(*) FROM doubles"), 0);
    }
}
