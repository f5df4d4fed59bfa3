//! The tables of the records, and the sink that hands each record to whoever writes its rows.
//!
//! Owns the schema's version, in the file's `user_version`. It rises where the cluster agrees on a new
//! version in the log, not with a new program: until then a node can go back to the old one. A file of
//! a newer version is refused. `docs/reference/records.md` says what the columns mean.

use std::time::{Duration, Instant};

use rusqlite::{Transaction, params};
use tandem_center::record::Forced;
use tandem_center::{Center, Happened, Millis, Outcome, Record, WantedState};
use tandem_cluster::records::RecordSink;
use tandem_store::{Catalog, Handler};

use super::{dial_failures, retention, revisions};
pub use crate::call_rows::direction_name;
use crate::call_rows::{self, Entry};
use crate::compression::Compression;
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

/// What sums up calls below version 6.
const VERSION_5_TRIGGERS: &str = include_str!("version_5.sql");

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
        let is_of_agent = |event: &Happened| {
            center.version() >= 6 && matches!(event, Happened::AgentChanged { .. })
        };
        let events = Vec::from_iter(events.filter(|it| moves_call_on(it) || is_of_agent(it)));
        if center.version() >= 5 && !(rows.is_empty() && events.is_empty()) {
            let end = postcard::to_vec(&(END_OF_ENTRY, center.at(), events));
            rows.push(end.expect("events have a postcard form"));
        }
        rows
    }

    /// The bytes that [`Sink`] reads.
    pub fn encode(record: &Record) -> Vec<u8> {
        postcard::to_vec(record)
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
                .with(Handler::of::<crate::archive::ArchiveRules>())
                .with(Handler::of::<FileList>())
                .with(Handler::of::<Compression>())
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
        if tandem_store::cluster_version(transaction)? < 6 {
            transaction.execute_batch(VERSION_5_TRIGGERS)?;
        }
        transaction.execute_batch(dial_failures::SCHEMA)?;
        transaction.execute_batch(call_rows::CARRIED_SCHEMA)?;
        transaction.execute_batch(crate::customer_links::SCHEMA)?;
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
        let entry = Entry { db: to, catalog: &self.0, index };
        match Row::decode(row) {
            Ok(Record::Cdr(cdr)) => call_rows::write_cdr(entry, &cdr),
            Ok(Record::Disposition(disposition)) => {
                call_rows::write_disposition(entry, &disposition)
            }
            Ok(Record::Timeline(ended)) => call_rows::write_timeline(entry, &ended),
            Ok(Record::Stint(stint)) => call_rows::write_stint(entry, &stint),
            Ok(Record::Score(score)) => call_rows::write_score(entry, &score),
            Ok(Record::Message(message)) => call_rows::write_message(entry, &message),
            Ok(Record::Handled(handled)) => call_rows::write_handled(to, &handled),
            Ok(Record::Access(access)) => call_rows::write_access(entry, &access),
            Ok(Record::Entry(entered)) if tandem_store::write(to, &self.0, index, &entered)? => {
                Ok(())
            }
            Ok(Record::Moved(moved)) => tandem_store::tasks::moved(to, &self.0, index, &moved),
            Ok(Record::Published(revision)) => revisions::write(to, index, &revision),
            Ok(Record::ObjectsChanged(changed)) => revisions::write_objects(to, index, *changed),
            Ok(Record::Forced(forced)) => write_forced(to, index, &forced),
            Ok(Record::Agreed { version }) => rise(to, &self.0, index, version),
            Ok(Record::ClockSet(jump)) => tandem_store::clock::follow(to, jump),
            Ok(Record::Expired(period)) => retention::delete(to, &self.0, index, period),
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
    if agreed >= 6 {
        tandem_store::bus::drop_triggers(to, VERSION_5_TRIGGERS)?;
    }
    if before < 6 && agreed >= 6 {
        to.execute_batch(crate::ratings::SCALE_COLUMNS)?;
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
