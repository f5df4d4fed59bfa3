//! A feature's rules, and the path of its commands: into the log, to its rows, and back as a result.
//!
//! Every node applies every command, so a command that crashed its rules would stop all nodes at every start.
//! Only a failing disk is an error here. Anything else undoes the command and refuses it.

use std::panic::{AssertUnwindSafe, catch_unwind};

use rusqlite::{Connection, OptionalExtension as _, Params, Row, params};
use serde::Serialize;
use serde::de::DeserializeOwned;
use tandem_center::directory::Role;
use tandem_center::entry::{Care, Entered, Entry};
use tandem_center::task::Moved;
use tandem_center::{AgentId, CommandId, Happened, Index, Millis, Record, Wire};
use tandem_protocol::error::{ErrorBody, ErrorCode};

use crate::Catalog;
use crate::audit::{Origin, write_origin};
use crate::bus::Subscriber;
use crate::jobs::JobKind;

/// Characters of a command's description in the access log.
const ABOUT_CHARACTERS_MAX: usize = 200;

/// The commands of a feature and their tables. All functions depend only on their arguments and the rows.
///
/// A command must write the same rows in every build that can share a cluster. A changed rule therefore asks
/// [`Transaction::version`].
pub trait Rules {
    /// Its name in the log and the tables.
    const NAME: &str;
    /// Its tables, created at each start if they are missing. Older builds leave tables alone that they do not know.
    const SCHEMA: &str = "";
    /// Changes to existing tables and rows.
    const MIGRATIONS: &[Migration] = &[];
    /// Its tables whose old rows are deleted with the call records.
    const ACCESS_LOGS: &[AccessLog] = &[];
    /// Its kinds of jobs.
    const JOBS: &[JobKind] = &[];
    /// Runs at the end of each log entry that wrote rows or moved a call on, with the events of calls. Since format version 5.
    /// From version 6 on, it also gets the changes of agents' states.
    /// Only a failing disk may be an error, so it does its work in [`Transaction::atomically`].
    const FOLLOW: Option<Follow> = None;
    /// Handles the events of all features. Since format version 6.
    const SUBSCRIBER: Option<Subscriber> = None;
    /// The triggers and views that do the subscriber's work below version 6, and are dropped then.
    const VERSION_5_TRIGGERS: &str = "";
    /// Commands are JSON, to which later versions can add. Those that carry files, or were released so, are postcard.
    const IS_BINARY: bool = false;

    /// The feature's commands.
    type Command: Serialize + DeserializeOwned;
    /// The result.
    type Output: Serialize + DeserializeOwned + Send + 'static;

    /// Whether the centre must recognise a repetition of the command.
    fn care(_command: &Self::Command) -> Care {
        Care::Repeatable
    }

    /// For the access log: the action, and what it is about.
    fn describe(command: &Self::Command) -> (String, String);

    /// Checks a command against the rows, and writes them.
    fn apply(tx: &Transaction<'_>, command: Self::Command) -> Result<Self::Output, Failure>;

    /// One of its deadlines is due.
    fn fire(_tx: &Transaction<'_>, _about: i64, _kind: &str) -> Result<(), Failure> {
        Ok(())
    }

    /// One of its deliveries has a new status, with the reason if it has failed for good.
    fn settled(
        _tx: &Transaction<'_>,
        _about: i64,
        _occasion: &str,
        _failure: Option<&str>,
    ) -> Result<(), Failure> {
        Ok(())
    }

    /// The ACD has given one of its tasks to somebody, or taken it back.
    fn moved(_tx: &Transaction<'_>, _about: i64, _moved: &Moved) -> Result<(), Failure> {
        Ok(())
    }

    /// What the search index holds of one of its items; none if the item is gone.
    fn document(_from: &Connection, _about: i64) -> rusqlite::Result<Option<Document>> {
        Ok(None)
    }
}

/// SQL that every node runs once, at the place in the log where the cluster reaches a version. It must be short: moving
/// many rows is a job.
#[derive(Clone, Copy, Debug)]
pub struct Migration {
    /// The cluster's version.
    pub version: u8,
    /// The statements.
    pub sql: &'static str,
}

/// A table with a column `log_index`, whose rows expire.
#[derive(Clone, Copy, Debug)]
pub struct AccessLog {
    /// Its name.
    pub table: &'static str,
    /// An indexed column of Unix milliseconds.
    pub time: &'static str,
}

/// The searchable content of an item.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Document {
    /// Its words.
    pub text: String,
    /// Tags by which a search can be filtered, such as who may read it.
    pub marks: Vec<String>,
}

/// Why a command was not applied.
#[derive(Debug)]
pub enum Failure {
    /// It is refused, and its writes are rolled back.
    Refused(ErrorBody),
    /// It is refused, but the feature has recorded the refusal, so its writes are kept.
    Noted(ErrorBody),
    /// The rows cannot be read or written.
    Store(rusqlite::Error),
}

impl From<rusqlite::Error> for Failure {
    fn from(error: rusqlite::Error) -> Self {
        Self::Store(error)
    }
}

/// For subscribers, which cannot refuse an event.
impl From<Failure> for rusqlite::Error {
    fn from(failure: Failure) -> Self {
        match failure {
            Failure::Store(error) => error,
            Failure::Refused(why) | Failure::Noted(why) => {
                Self::ToSqlConversionFailure(why.message.into())
            }
        }
    }
}

impl From<ErrorBody> for Failure {
    fn from(error: ErrorBody) -> Self {
        Self::Refused(error)
    }
}

pub fn refuse<T, E: From<ErrorBody>>(code: ErrorCode, why: impl Into<String>) -> Result<T, E> {
    Err(ErrorBody::new(code, why).into())
}

/// The context in which one command is applied to the rows.
#[derive(Clone, Copy, Debug)]
pub struct Transaction<'a> {
    /// The rows.
    pub db: &'a Connection,
    /// Its log index, which is the version of what it writes.
    pub index: i64,
    /// The leader's clock, in Unix milliseconds.
    pub at: i64,
    /// The person; none if a node made it.
    pub by: Option<(&'a str, Role)>,
    /// All features.
    pub catalog: &'a Catalog,
    pub(crate) subject: &'a str,
}

type Step = Result<(), Failure>;

/// See [`Rules::FOLLOW`].
pub type Follow = fn(&Transaction<'_>, &[Happened]) -> rusqlite::Result<()>;

/// [`Rules`] without their types, for the catalog.
#[derive(Clone, Copy, Debug)]
pub struct Handler {
    /// See [`Rules::NAME`].
    pub name: &'static str,
    /// See [`Rules::SCHEMA`].
    pub schema: &'static str,
    pub(crate) migrations: &'static [Migration],
    pub(crate) access_logs: &'static [AccessLog],
    pub(crate) jobs: &'static [JobKind],
    pub(crate) follow: Option<Follow>,
    pub(crate) subscriber: Option<Subscriber>,
    pub(crate) version_5_triggers: &'static str,
    write: fn(&Transaction<'_>, &[u8]) -> rusqlite::Result<bool>,
    pub(super) fire: fn(&Transaction<'_>, i64, &str) -> Step,
    pub(super) settled: fn(&Transaction<'_>, i64, &str, Option<&str>) -> Step,
    pub(super) moved: fn(&Transaction<'_>, i64, &Moved) -> Step,
    pub(super) document: fn(&Connection, i64) -> rusqlite::Result<Option<Document>>,
}

impl Handler {
    pub const fn of<S: Rules>() -> Self {
        Self {
            name: S::NAME,
            schema: S::SCHEMA,
            migrations: S::MIGRATIONS,
            access_logs: S::ACCESS_LOGS,
            jobs: S::JOBS,
            follow: S::FOLLOW,
            subscriber: S::SUBSCRIBER,
            version_5_triggers: S::VERSION_5_TRIGGERS,
            write: write_of::<S>,
            fire: S::fire,
            settled: S::settled,
            moved: S::moved,
            document: S::document,
        }
    }
}

/// Encodes a command for the log.
pub fn entry<S: Rules>(by: Option<(AgentId, CommandId)>, entry: &S::Command) -> Entry {
    let bytes = match S::IS_BINARY {
        true => postcard::to_vec(entry).expect("an entry has a postcard form"),
        false => json(entry).into_bytes(),
    };
    let (by, id) = by.unzip();
    let id = id.unwrap_or_else(|| CommandId::parse("node").expect("it is a name"));
    Entry::new(by, id, S::care(entry), S::NAME.into(), Wire(bytes.into()))
}

/// The same as it comes from the log, for filling records without a log.
pub fn record<S: Rules>(at: Millis, by: Option<(AgentId, Role)>, what: &S::Command) -> Record {
    let (by, role) = by.unzip();
    Record::Entry(Box::new(Entered { at, role, entry: Entry { by, ..entry::<S>(None, what) } }))
}

/// The result of the command at an index; none if it belongs to other rules.
///
/// # Errors
/// The file cannot be read.
pub fn outcome<S: Rules>(
    from: &Connection,
    index: Index,
) -> rusqlite::Result<Option<Result<S::Output, ErrorBody>>> {
    let text = "SELECT refused, came_to FROM entry WHERE log_index = ?1 AND subject = ?2";
    let read = |row: &Row<'_>| match row.get(0)? {
        true => of_json(row, 1).map(Err),
        false => of_json(row, 1).map(Ok),
    };
    from.query_row(text, (index as i64, S::NAME), read).optional()
}

/// Applies a command from the log. False if this build cannot read it.
pub fn write(
    to: &Connection,
    catalog: &Catalog,
    index: Index,
    Entered { at, role, entry }: &Entered,
) -> rusqlite::Result<bool> {
    let (subject, most) = (&*entry.subject, entry.role_max.unwrap_or(Role::Administrator));
    let by = entry.by.as_ref().map(AgentId::as_str).zip(role.map(|role| role.min(most)));
    let tx = Transaction { db: to, index: index as i64, at: at.0 as i64, by, subject, catalog };
    if let Some(key) = entry.api_key.as_deref() {
        write_origin(&tx, &Origin { key: Some(key.to_owned()), ..Origin::default() })?;
    }
    let Some(handler) = catalog.handler(subject) else { return Ok(false) };
    crate::requests::once(&tx, entry.id.as_str(), || (handler.write)(&tx, &entry.bytes.0))
}

fn write_of<S: Rules>(tx: &Transaction<'_>, bytes: &[u8]) -> rusqlite::Result<bool> {
    let entry = match S::IS_BINARY {
        true => postcard::from_bytes(bytes).ok(),
        // As text, like the rows, so that one deserializer is compiled for each type.
        false => str::from_utf8(bytes).ok().and_then(|text| serde_json::from_str(text).ok()),
    };
    let Some(entry) = entry else { return Ok(false) };
    let (verb, about) = S::describe(&entry);
    let about: String = about.chars().take(ABOUT_CHARACTERS_MAX).collect();
    let mut done = tx.atomically(|| S::apply(tx, entry))?;
    // Version 4 stores no reasons, and all nodes must write the same row.
    if done.is_err() && tx.version()? < 5 {
        done = done.map_err(ErrorBody::without_reason);
    }
    let came_to = done.as_ref().map_or_else(json, json);
    tx.run(
        "INSERT OR REPLACE INTO entry VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8)",
        params![tx.index, tx.at, tx.person(), S::NAME, verb, about, done.is_err(), came_to],
    )?;
    Ok(true)
}

/// The version that the cluster has agreed on, as of these rows.
pub fn cluster_version(db: &Connection) -> rusqlite::Result<u8> {
    let agreed = db
        .prepare_cached("SELECT max(version) FROM agreed")
        .and_then(|mut query| query.query_row([], |row| row.get(0)));
    // Version 4 brought the table. Looking for it scans the whole schema, which is too slow for every event.
    if agreed.is_err()
        && !db.prepare_cached("SELECT 1 FROM sqlite_schema WHERE name = 'agreed'")?.exists([])?
    {
        return Ok(3);
    }
    agreed
}

/// Why the command at an index was refused, if it was.
pub fn refusal(from: &Connection, index: Index) -> rusqlite::Result<Option<ErrorBody>> {
    let text = "SELECT came_to FROM entry WHERE log_index = ?1 AND refused";
    from.query_row(text, [index as i64], |row| of_json(row, 0)).optional()
}

impl Transaction<'_> {
    /// The cluster's version at this command, which is the same on every node. A rule that a released build does not have
    /// applies only from the next version on.
    pub fn version(&self) -> rusqlite::Result<u8> {
        cluster_version(self.db)
    }

    pub fn person(&self) -> Option<&str> {
        self.by.map(|(person, _)| person)
    }

    /// The same transaction, acting for another feature.
    pub fn of_feature(&self, subject: &'static str) -> Self {
        Self { subject, ..*self }
    }

    pub fn run(&self, text: &str, values: impl Params) -> rusqlite::Result<()> {
        self.db.prepare_cached(text)?.execute(values).map(drop)
    }

    /// Runs work in another feature, whose failure does not fail this command.
    pub(crate) fn delegate(
        &self,
        subject: &str,
        work: impl FnOnce(&Handler, &Transaction<'_>) -> Step,
    ) -> rusqlite::Result<()> {
        let Some(handler) = self.catalog.handler(subject) else { return Ok(()) };
        if let Err(error) = self.atomically(|| work(handler, &Transaction { subject, ..*self }))? {
            tracing::error!(subject, index = self.index, %error, "what was due was not done");
        }
        Ok(())
    }

    /// Keeps all of the work's writes, or none.
    pub fn atomically<T>(
        &self,
        work: impl FnOnce() -> Result<T, Failure>,
    ) -> rusqlite::Result<Result<T, ErrorBody>> {
        let ours = |error: &str| {
            tracing::error!(self.subject, self.index, error, "an entry failed, and is undone");
            ErrorBody::new(ErrorCode::Internal, "this could not be done; the node's log says why")
        };
        self.run("SAVEPOINT entry", [])?;
        let (done, stays) = match catch_unwind(AssertUnwindSafe(work)) {
            Ok(Ok(done)) => (Ok(done), true),
            Ok(Err(Failure::Noted(error))) => (Err(error), true),
            Ok(Err(Failure::Refused(error))) => (Err(error), false),
            Ok(Err(Failure::Store(error))) if is_of_this_machine(&error) => return Err(error),
            Ok(Err(Failure::Store(error))) => (Err(ours(&error.to_string())), false),
            Err(_) => (Err(ours("a panic")), false),
        };
        if !stays {
            self.run("ROLLBACK TO entry", [])?;
        }
        self.run("RELEASE entry", [])?;
        Ok(done)
    }
}

/// Whether this error may be local to this node. Continuing would then make the records diverge.
fn is_of_this_machine(error: &rusqlite::Error) -> bool {
    use rusqlite::ErrorCode::{ConstraintViolation, TooBig, TypeMismatch, Unknown};
    let of_all = [ConstraintViolation, TooBig, TypeMismatch, Unknown];
    error.sqlite_error_code().is_some_and(|code| !of_all.contains(&code))
}

pub fn json(of: &impl Serialize) -> String {
    serde_json::to_string(of).expect("what is kept has a JSON form")
}

pub fn of_json<T: DeserializeOwned>(row: &Row<'_>, column: usize) -> rusqlite::Result<T> {
    serde_json::from_str(row.get_ref(column)?.as_str()?).map_err(|error| {
        rusqlite::Error::FromSqlConversionFailure(column, rusqlite::types::Type::Text, error.into())
    })
}

/// All rows of a query.
pub fn all<T>(
    from: &Connection,
    text: &str,
    values: impl Params,
    read: impl FnMut(&Row<'_>) -> rusqlite::Result<T>,
) -> rusqlite::Result<Vec<T>> {
    from.prepare_cached(text)?.query_map(values, read)?.collect()
}
