//! The tables of the records, and how a record becomes their rows.
//!
//! Owns the schema's version, in the file's `user_version`. It rises where the cluster agrees on a new
//! version in the log, not with a new program: until then a node can go back to the old one. A file of
//! a newer version is refused. `docs/reference/records.md` says what the columns mean.

use std::time::{Duration, Instant};

use rusqlite::{Transaction, params};
use tandem_center::record::{
    Disposition, Ended, Forced, Handled, Message, Score, Segment, SegmentEnd, SegmentKind, Stint,
};
use tandem_center::recordings::{Access, Action};
use tandem_center::{
    AgentState, CallId, Cdr, Center, Direction, Happened, Millis, Outcome, QueueId, Record,
    RecordingId, WantedState,
};
use tandem_cluster::records::RecordSink;
use tandem_store::{Catalog, Handler};

use super::{dial_failures, retention, revisions};
use crate::file_list::FileList;
use crate::file_migration::FileMigration;
use crate::prompts::Prompts;

/// The version of the tables that every file begins with, in `PRAGMA user_version`.
pub const VERSION: u32 = 5;

/// The steps from there, one version each, with the version of the cluster that brings them.
const RISES: [(u8, &str); 1] = [(4, include_str!("schema_6.sql"))];

/// The newest version that is read.
pub const NEWEST: u32 = VERSION + RISES.len() as u32;

/// The oldest version that is converted. What was before it had no number, and no program wrote it
/// whose log this one reads.
pub const OLDEST: u32 = 2;

/// The tables, the indices for the queries, and the views. What is there already stays.
pub const SCHEMA: &str = include_str!("schema.sql");

/// Sums of these rows, and what keeps them. A file of this version may lack them, and a program that does not know them writes
/// them all the same: nodes can go back to it.
const SUMS: &str = include_str!("sums.sql");

/// The sums of rows that are there without them.
const SUM: &str = include_str!("sum.sql");

/// More than all who write have: one that is not kept is compiled for each row, with its triggers.
const STATEMENTS_KEPT: usize = 256;

/// SQLite's cache meanwhile, in KiB below zero.
const SUMMING_CACHE: i64 = -(128 << 10);

/// Past it, it is told how long the sums took.
const SUMMED_SOON: Duration = Duration::from_secs(5);

/// What a file of an older version lacks, once it has all tables: recordings had no rows of their own
/// before version 3, and nodes delete by these. Harmless where they are there. Who gives a table
/// another column adds it before [`SCHEMA`] is applied, which may have an index of it.
const CONVERSION: &str = "
    INSERT OR IGNORE INTO recording
      SELECT recording, call, ended_ms, NULL, NULL FROM cdr WHERE recording IS NOT NULL;
    INSERT OR IGNORE INTO recording SELECT recording, call, left_ms, NULL, NULL FROM message;
";

/// The first byte of the row that ends a log entry. No [`Record`] begins with it.
const END_OF_ENTRY: u8 = 127;

/// The first byte of a record that needs tagged fields.
const TAGGED: u8 = 126;

/// A record on its way from the log to the tables.
#[derive(Debug)]
pub struct Row;

impl Row {
    /// All rows of the command that the centre has just applied. From version 5 on, the last is for [`Catalog::follow`].
    pub fn all(center: &Center, outcome: &Outcome) -> Vec<Vec<u8>> {
        let mut rows: Vec<_> = outcome.records.iter().map(Self::encode).collect();
        let events = outcome.events.iter().map(|event| &event.what);
        let events: Vec<_> = events.filter(|event| moves_call_on(event)).collect();
        if center.version() >= 5 && !(rows.is_empty() && events.is_empty()) {
            let end = postcard::to_stdvec(&(END_OF_ENTRY, center.at(), events));
            rows.push(end.expect("events have a postcard form"));
        }
        rows
    }

    /// The bytes that [`Sink`] reads.
    pub fn encode(record: &Record) -> Vec<u8> {
        postcard::to_stdvec(record)
            .unwrap_or_else(|_| tandem_codec::append_tagged(record, vec![TAGGED]))
    }

    fn decode(row: &[u8]) -> Result<Record, tandem_codec::Error> {
        match row {
            [TAGGED, record @ ..] => tandem_codec::read_tagged(record),
            _ => Ok(postcard::from_bytes(row)?),
        }
    }
}

/// The events of a call that leave no record while it lasts.
fn moves_call_on(event: &Happened) -> bool {
    matches!(
        event,
        Happened::CallBegan { .. }
            | Happened::Dialing { .. }
            | Happened::CallQueued { .. }
            | Happened::Offered { .. }
            | Happened::OfferEnded { .. }
            | Happened::Delivered { .. }
            | Happened::Established { .. }
            | Happened::Held { .. }
            | Happened::Retrieved { .. }
            | Happened::Transferred { .. }
    )
}

/// Writes the rows of calls, and gives commands to the features' rules.
#[derive(Debug)]
pub struct Sink(Catalog);

impl Sink {
    /// For a program with these features.
    #[must_use]
    pub fn new(catalog: Catalog) -> Self {
        Self(
            catalog
                .with(Handler::of::<Prompts>())
                .with(Handler::of::<FileList>())
                .with(Handler::of::<FileMigration>()),
        )
    }
}

impl Default for Sink {
    fn default() -> Self {
        Self::new(Catalog::default())
    }
}

impl RecordSink for Sink {
    fn prepare(&mut self, transaction: &Transaction<'_>) -> rusqlite::Result<()> {
        let is_new = !transaction.table_exists(None, "cdr")?;
        let found = version(transaction)?;
        if !is_new && !(OLDEST..=NEWEST).contains(&found) {
            let code = rusqlite::ffi::Error::new(rusqlite::ffi::SQLITE_SCHEMA);
            let what = format!(
                "the records are of version {found}, this program reads {OLDEST} to {NEWEST}"
            );
            return Err(rusqlite::Error::SqliteFailure(code, Some(what)));
        }
        let has_sums = is_new || transaction.table_exists(None, "queue_sum")?;
        transaction.execute_batch(SCHEMA)?;
        transaction.execute_batch(SUMS)?;
        transaction.execute_batch(dial_failures::SCHEMA)?;
        self.0.create_tables(transaction)?;
        transaction.set_prepared_statement_cache_capacity(STATEMENTS_KEPT);
        // Else many of them are planned anew for each of their values.
        transaction.set_db_config(rusqlite::config::DbConfig::SQLITE_DBCONFIG_ENABLE_QPSG, true)?;
        if !has_sums {
            sum_up(transaction)?;
        } else if is_new {
            transaction.execute("INSERT OR IGNORE INTO summed VALUES (1, 0)", [])?;
        }
        if !is_new && found < VERSION {
            transaction.execute_batch(CONVERSION)?;
            tracing::info!(from = found, to = VERSION, "the records were converted");
        }
        transaction.pragma_update(None, "user_version", found.max(VERSION))
    }

    fn write(&mut self, to: &Transaction<'_>, index: u64, row: &[u8]) -> rusqlite::Result<()> {
        if let [END_OF_ENTRY, end @ ..] = row
            && let Ok((at, events)) = postcard::from_bytes::<(Millis, Vec<Happened>)>(end)
        {
            return self.0.follow(to, (index as i64, at.0 as i64), &events);
        }
        match Row::decode(row) {
            Ok(Record::Cdr(cdr)) => write_cdr(to, index, &cdr),
            Ok(Record::Disposition(disposition)) => write_disposition(to, index, &disposition),
            Ok(Record::Timeline(ended)) => write_timeline(to, index, &ended),
            Ok(Record::Stint(stint)) => write_stint(to, index, &stint),
            Ok(Record::Score(score)) => write_score(to, index, &score),
            Ok(Record::Message(message)) => write_message(to, index, &message),
            Ok(Record::Handled(handled)) => write_handled(to, &handled),
            Ok(Record::Access(access)) => write_access(to, index, &access),
            Ok(Record::Entry(entered)) if tandem_store::write(to, &self.0, index, &entered)? => {
                Ok(())
            }
            Ok(Record::Moved(moved)) => tandem_store::tasks::moved(to, &self.0, index, &moved),
            Ok(Record::Published(revision)) => revisions::write(to, index, &revision),
            Ok(Record::ObjectsChanged(changed)) => revisions::write_objects(to, index, *changed),
            Ok(Record::Forced(forced)) => write_forced(to, index, &forced),
            Ok(Record::Agreed { version }) => rise(to, &self.0, index, version),
            Ok(Record::ClockSet(jump)) => tandem_store::clock::follow(to, jump),
            Ok(Record::Expired(period)) => retention::delete(to, &self.0, period),
            Ok(Record::Entry(_)) | Err(_) => to
                .prepare_cached("INSERT INTO unread VALUES (?1, ?2)")?
                .execute(params![index as i64, row])
                .map(drop),
        }
    }

    fn scope(&self) -> tandem_cluster::records::digest::Scope {
        crate::scope::scope
    }
}

fn version(of: &Transaction<'_>) -> rusqlite::Result<u32> {
    of.query_row("PRAGMA user_version", [], |row| row.get(0))
}

/// Takes the steps that all nodes can follow now.
fn rise(to: &Transaction<'_>, catalog: &Catalog, index: u64, agreed: u8) -> rusqlite::Result<()> {
    let before = tandem_store::cluster_version(to)?;
    for (next, (needs, step)) in (VERSION + 1..).zip(RISES) {
        if needs <= agreed && version(to)? < next {
            to.execute_batch(step)?;
            to.pragma_update(None, "user_version", next)?;
        }
    }
    catalog.migrate(to, (before, agreed))?;
    to.execute("INSERT OR IGNORE INTO agreed VALUES (?1, ?2)", params![agreed, index as i64])
        .map(drop)
}

/// Sums up what is there, the latest calls only if they are many: a node is not to start for minutes.
fn sum_up(of: &Transaction<'_>) -> rusqlite::Result<()> {
    let began = Instant::now();
    let kept: i64 = of.query_row("PRAGMA cache_size", [], |row| row.get(0))?;
    of.pragma_update(None, "cache_size", SUMMING_CACHE)?;
    of.execute_batch(SUM)?;
    of.pragma_update(None, "cache_size", kept)?;
    if began.elapsed() > SUMMED_SOON {
        let seconds = began.elapsed().as_secs();
        tracing::warn!(seconds, "the records were summed up for reports, which is done once");
    }
    Ok(())
}

fn write_cdr(to: &Transaction<'_>, index: u64, cdr: &Cdr) -> rusqlite::Result<()> {
    let variables: serde_json::Map<_, _> =
        cdr.variables.iter().map(|(name, value)| (name.clone(), value.as_str().into())).collect();
    let whole = postcard::to_stdvec(cdr).expect("a record has a postcard form");
    let mut insert = to.prepare_cached(
        "INSERT OR IGNORE INTO cdr VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12,
         ?13, ?14, ?15, ?16, ?17, ?18, ?19, ?20, ?21, ?22, ?23, ?24, ?25, ?26, ?27, ?28, ?29)",
    )?;
    let added = insert.execute(params![
        cdr.call.to_string(),
        index as i64,
        direction_name(cdr.direction),
        &*cdr.from.number,
        cdr.from.name.as_deref(),
        &*cdr.to,
        cdr.flow.as_deref(),
        cdr.queue.as_ref().map(ToString::to_string),
        cdr.agent.as_ref().map(ToString::to_string),
        cdr.arrived.0 as i64,
        cdr.answered.map(|at| at.0 as i64),
        cdr.ended.0 as i64,
        cdr.wait_ms as i64,
        cdr.segments.iter().map(|segment| ring_ms(segment, cdr)).sum::<u64>() as i64,
        cdr.talk_ms as i64,
        cdr.hold_ms as i64,
        cdr.result.name(),
        cdr.ended_by.name(),
        cause_name(cdr),
        cdr.status,
        cdr.recording.as_ref().map(ToString::to_string),
        cdr.redirects,
        cdr.trunk.as_deref(),
        cdr.transfers,
        cdr.parties,
        cdr.node.0 as i64,
        cdr.takeovers,
        serde_json::Value::Object(variables).to_string(),
        &whole,
    ])?;
    if added == 0 {
        // Each row of the log comes once, so this is a second end of the call: never hide it.
        tracing::error!(call = %cdr.call, index, "a second record of a call");
        to.prepare_cached("INSERT INTO doubles VALUES (?1, ?2, ?3)")?.execute(params![
            index as i64,
            cdr.call.to_string(),
            whole
        ])?;
        return Ok(());
    }
    if let Some(recording) = &cdr.recording {
        write_recording(to, recording, (cdr.call, cdr.ended))?;
    }
    write_segments(to, cdr)
}

/// A recording of a call, kept from this time on as the rules say.
fn write_recording(
    to: &Transaction<'_>,
    recording: &RecordingId,
    (call, ended): (CallId, Millis),
) -> rusqlite::Result<()> {
    to.prepare_cached("INSERT OR IGNORE INTO recording VALUES (?1, ?2, ?3, NULL, NULL)")?
        .execute(params![&*recording.0, call.to_string(), ended.0 as i64])
        .map(drop)
}

/// A deletion is also what the nodes follow, even of a recording that no record speaks of.
fn write_access(to: &Transaction<'_>, index: u64, access: &Access) -> rusqlite::Result<()> {
    let recording = access.recording.as_ref().map_or("", |recording| &*recording.0);
    to.prepare_cached("INSERT OR IGNORE INTO access VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8)")?
        .execute(params![
            index as i64,
            recording,
            access.at.0 as i64,
            access.by.as_ref().map(ToString::to_string),
            &*access.from,
            access.action.name(),
            access.refused,
            &*access.detail,
        ])?;
    if access.action == Action::Delete && !access.refused {
        to.prepare_cached(
            "INSERT INTO recording VALUES (?1, '', ?2, ?2, ?3) ON CONFLICT (recording) DO UPDATE
             SET deleted_ms = ?2, deleted_index = ?3 WHERE deleted_ms IS NULL",
        )?
        .execute(params![recording, access.at.0 as i64, index as i64])?;
    }
    Ok(())
}

/// Milliseconds of a segment in which somebody was rung.
fn ring_ms(segment: &Segment, cdr: &Cdr) -> u64 {
    match segment.kind {
        SegmentKind::Ringing => segment.length_ms(cdr.ended),
        SegmentKind::Ivr(_)
        | SegmentKind::Queue(_)
        | SegmentKind::Talk(_)
        | SegmentKind::Park
        | SegmentKind::Echo => segment.rang_ms,
    }
}

fn write_segments(to: &Transaction<'_>, cdr: &Cdr) -> rusqlite::Result<()> {
    let mut insert = to.prepare_cached(
        "INSERT INTO segment VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11)",
    )?;
    let mut before: Option<&QueueId> = None;
    for (number, (segment, end)) in cdr.segments.iter().zip(cdr.ends()).enumerate() {
        let (mut flow, mut queue, mut agent) = (None, None, None);
        let kind = match &segment.kind {
            SegmentKind::Ivr(name) => {
                flow = Some(&**name);
                "ivr"
            }
            SegmentKind::Queue(id) => {
                before = Some(id);
                queue = before;
                "queue"
            }
            SegmentKind::Ringing => "ringing",
            SegmentKind::Talk(with) => {
                queue = before;
                agent = with.as_ref();
                "talk"
            }
            SegmentKind::Park => "park",
            SegmentKind::Echo => "echo",
        };
        insert.execute(params![
            cdr.call.to_string(),
            number as i64,
            kind,
            flow,
            queue.map(ToString::to_string),
            agent.map(ToString::to_string),
            segment.began.0 as i64,
            segment.ended.unwrap_or(cdr.ended).0 as i64,
            segment.held_ms as i64,
            ring_ms(segment, cdr) as i64,
            SegmentEnd::name(end),
        ])?;
    }
    Ok(())
}

fn write_timeline(to: &Transaction<'_>, index: u64, ended: &Ended) -> rusqlite::Result<()> {
    dial_failures::write(to, index, ended)?;
    let notes = ended.timeline.notes();
    let notes: Vec<_> = notes.map(|note| (note.at.0, note.index, note.what.to_string())).collect();
    to.prepare_cached("INSERT OR IGNORE INTO timelines VALUES (?1, ?2, ?3, ?4, ?5)")?
        .execute(params![
            ended.call.to_string(),
            index as i64,
            serde_json::to_string(&notes).unwrap_or_else(|_| "[]".into()),
            ended.timeline.dropped(),
            postcard::to_stdvec(&(ended.call, &ended.timeline))
                .expect("a timeline has a postcard form"),
        ])
        .map(drop)
}

fn write_stint(to: &Transaction<'_>, index: u64, stint: &Stint) -> rusqlite::Result<()> {
    let (reason, call) = match &stint.state {
        AgentState::LoggedOut { reason, .. } | AgentState::NotReady { reason, .. } => {
            (Some(&**reason), None)
        }
        AgentState::Ready { .. } => (None, None),
        AgentState::Reserved { call, .. }
        | AgentState::Ringing { call, .. }
        | AgentState::Talking { call, .. }
        | AgentState::Held { call, .. }
        | AgentState::WrapUp { call, .. } => (None, Some(call.to_string())),
    };
    to.prepare_cached("INSERT INTO stint VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7)")?
        .execute(params![
            index as i64,
            stint.agent.to_string(),
            state_name(&stint.state),
            reason,
            call,
            stint.began.0 as i64,
            stint.ended.0 as i64,
        ])
        .map(drop)
}

fn write_disposition(to: &Transaction<'_>, index: u64, said: &Disposition) -> rusqlite::Result<()> {
    // Who only writes a note leaves what the call came to as it was.
    let text = "INSERT OR REPLACE INTO disposition VALUES (?1, ?2, ?3, ?4, coalesce(nullif(?5, ''),
         (SELECT disposition FROM disposition WHERE call = ?2 AND log_index < ?1
          ORDER BY log_index DESC LIMIT 1), ''), ?6, ?7)";
    to.prepare_cached(text)?
        .execute(params![
            index as i64,
            said.call.to_string(),
            said.agent.to_string(),
            said.queue.as_ref().map(ToString::to_string),
            &*said.disposition,
            said.note.as_deref(),
            said.at.0 as i64,
        ])
        .map(drop)
}

fn write_score(to: &Transaction<'_>, index: u64, given: &Score) -> rusqlite::Result<()> {
    to.prepare_cached("INSERT OR REPLACE INTO score VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7)")?
        .execute(params![
            given.call.to_string(),
            &*given.question,
            index as i64,
            given.queue.as_ref().map(ToString::to_string),
            given.agent.as_ref().map(ToString::to_string),
            given.score,
            given.at.0 as i64,
        ])
        .map(drop)
}

fn write_message(to: &Transaction<'_>, index: u64, message: &Message) -> rusqlite::Result<()> {
    to.prepare_cached(
        "INSERT OR IGNORE INTO message VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, NULL, NULL)",
    )?
    .execute(params![
        message.id.to_string(),
        index as i64,
        message.call.to_string(),
        message.queue.to_string(),
        &*message.from.number,
        message.from.name.as_deref(),
        message.left.0 as i64,
        message.length_ms as i64,
    ])?;
    write_recording(to, &message.id, (message.call, message.left))
}

fn write_handled(to: &Transaction<'_>, handled: &Handled) -> rusqlite::Result<()> {
    to.prepare_cached("UPDATE message SET handled_ms = ?2, handled_by = ?3 WHERE recording = ?1")?
        .execute(params![
            handled.message.to_string(),
            handled.at.0 as i64,
            handled.by.as_ref().map(ToString::to_string),
        ])
        .map(drop)
}

fn write_forced(to: &Transaction<'_>, index: u64, forced: &Forced) -> rusqlite::Result<()> {
    let (state, reason) = match &forced.state {
        None => ("logged-out", None),
        Some(WantedState::Ready) => ("ready", None),
        Some(WantedState::NotReady { reason }) => ("not-ready", Some(&**reason)),
    };
    let (agent, by) = (forced.agent.as_str(), forced.by.as_str());
    to.prepare_cached("INSERT OR IGNORE INTO forced VALUES (?1, ?2, ?3, ?4, ?5, ?6)")?
        .execute(params![index as i64, forced.at.0 as i64, agent, by, state, reason])
        .map(drop)
}

/// The word of a direction in the tables.
pub fn direction_name(direction: Direction) -> &'static str {
    match direction {
        Direction::Inbound => "inbound",
        Direction::Outbound => "outbound",
    }
}

fn state_name(state: &AgentState) -> &'static str {
    match state {
        AgentState::LoggedOut { .. } => "logged-out",
        AgentState::NotReady { .. } => "not-ready",
        AgentState::Ready { .. } => "ready",
        AgentState::Reserved { .. } => "reserved",
        AgentState::Ringing { .. } => "ringing",
        AgentState::Talking { .. } => "talking",
        AgentState::Held { .. } => "held",
        AgentState::WrapUp { .. } => "wrap-up",
    }
}

/// The cause in words that stay the same: the variant's name in lower case with dashes.
fn cause_name(cdr: &Cdr) -> String {
    let debug = format!("{:?}", cdr.cause);
    let name = debug.split([' ', '{']).next().unwrap_or_default();
    let mut words = String::new();
    for (at, letter) in name.char_indices() {
        if letter.is_uppercase() && at > 0 {
            words.push('-');
        }
        words.extend(letter.to_lowercase());
    }
    words
}
