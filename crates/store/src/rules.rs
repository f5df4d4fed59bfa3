//! What a subject is, and the way of its entries: into the log, to its rows, and back as a result.
//!
//! Every node does every entry, so one that made a subject fail would stop them all, at each start. Only a
//! failing disk stops a node here; whatever else goes wrong undoes the entry and refuses it.

use std::panic::{AssertUnwindSafe, catch_unwind};

use rusqlite::{Connection, OptionalExtension as _, Params, Row, params};
use serde::Serialize;
use serde::de::DeserializeOwned;
use tandem_center::directory::Role;
use tandem_center::entry::{Care, Entered, Entry};
use tandem_center::task::Moved;
use tandem_center::{AgentId, CommandId, Index, Millis, Record, Wire};
use tandem_protocol::error::{ErrorBody, ErrorCode};

/// Characters of what the access log says that an entry is about.
const ABOUT_CHARACTERS_MAX: usize = 200;

/// A kind of thing that people keep. All its functions depend on their arguments and the rows alone.
pub trait Rules {
    /// Its name in the log and the tables.
    const NAME: &str;
    /// Its tables. What is there already stays.
    const SCHEMA: &str = "";
    /// Entries are JSON, to which later versions can add. Those that carry files, or were released so, are postcard.
    const IS_BINARY: bool = false;

    /// What can be done.
    type Command: Serialize + DeserializeOwned;
    /// What comes of it.
    type Output: Serialize + DeserializeOwned + Send + 'static;

    /// What the centre sees to.
    fn care(_entry: &Self::Command) -> Care {
        Care::Repeatable
    }

    /// For the access log: the verb, and what it is about.
    fn describe(entry: &Self::Command) -> (String, String);

    /// Checks an entry against the rows, and writes them.
    fn apply(tx: &Transaction<'_>, entry: Self::Command) -> Result<Self::Output, Failure>;

    /// A deadline of its own has come.
    fn fire(_turn: &Transaction<'_>, _about: i64, _kind: &str) -> Result<(), Failure> {
        Ok(())
    }

    /// More is known of a letter of its own: why it is given up, if it is.
    fn settled(
        _turn: &Transaction<'_>,
        _about: i64,
        _occasion: &str,
        _failure: Option<&str>,
    ) -> Result<(), Failure> {
        Ok(())
    }

    /// The distributor has given a task of its own to somebody, or taken it back.
    fn moved(_turn: &Transaction<'_>, _about: i64, _moved: &Moved) -> Result<(), Failure> {
        Ok(())
    }

    /// What one of its things is found by; none if it is gone.
    fn document(_from: &Connection, _about: i64) -> rusqlite::Result<Option<Document>> {
        Ok(None)
    }
}

/// What something is found by.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Document {
    /// Its words.
    pub text: String,
    /// What a question can be limited to, such as who may read it.
    pub marks: Vec<String>,
}

/// Why an entry is not done.
#[derive(Debug)]
pub enum Failure {
    /// It may not be. What it has written is undone.
    Refused(ErrorBody),
    /// The same, but the subject has written down the refusal, which stays.
    Noted(ErrorBody),
    /// The rows cannot be read or written.
    Store(rusqlite::Error),
}

impl From<rusqlite::Error> for Failure {
    fn from(error: rusqlite::Error) -> Self {
        Self::Store(error)
    }
}

impl From<ErrorBody> for Failure {
    fn from(error: ErrorBody) -> Self {
        Self::Refused(error)
    }
}

pub fn refuse<T, E: From<ErrorBody>>(
    code: ErrorCode,
    why: impl Into<String>,
) -> Result<T, E> {
    Err(ErrorBody::new(code, why).into())
}

/// One entry on its way through the rows.
#[derive(Clone, Copy, Debug)]
pub struct Transaction<'a> {
    pub to: &'a Connection,
    /// Its place in the log, which is the version of what it writes.
    pub index: i64,
    /// The leader's clock, in Unix milliseconds.
    pub at: i64,
    /// The person; none if a node made it.
    pub by: Option<(&'a str, Role)>,
    pub(super) subject: &'a str,
    pub(super) subjects: &'a [Handler],
}

type Step = Result<(), Failure>;

/// A subject without its types, for the list of all.
#[derive(Clone, Copy, Debug)]
pub struct Handler {
    pub(super) name: &'static str,
    pub schema: &'static str,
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
            write: write_of::<S>,
            fire: S::fire,
            settled: S::settled,
            moved: S::moved,
            document: S::document,
        }
    }
}

/// An entry for the log.
pub fn entry<S: Rules>(by: Option<(AgentId, CommandId)>, entry: &S::Command) -> Entry {
    let bytes = match S::IS_BINARY {
        true => postcard::to_stdvec(entry).expect("an entry has a postcard form"),
        false => json(entry).into_bytes(),
    };
    let (by, id) = by.unzip();
    let id = id.unwrap_or_else(|| CommandId::parse("node").expect("it is a name"));
    Entry { by, id, care: S::care(entry), subject: S::NAME.into(), bytes: Wire(bytes.into()) }
}

/// The same as it comes from the log, for who fills records without one.
pub fn record<S: Rules>(at: Millis, by: Option<(AgentId, Role)>, what: &S::Command) -> Record {
    let (by, role) = by.unzip();
    Record::Entry(Box::new(Entered { at, role, entry: Entry { by, ..entry::<S>(None, what) } }))
}

/// What came of the entry at an index; none if it is not of this subject.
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

/// Does an entry of the log. False if this build cannot read it.
pub fn write(
    to: &Connection,
    subjects: &[Handler],
    index: Index,
    Entered { at, role, entry }: &Entered,
) -> rusqlite::Result<bool> {
    let (subject, by) = (&*entry.subject, entry.by.as_ref().map(AgentId::as_str).zip(*role));
    let tx = Transaction { to, index: index as i64, at: at.0 as i64, by, subject, subjects };
    let handler = subjects.iter().find(|handler| handler.name == subject);
    handler.map_or(Ok(false), |handler| (handler.write)(&tx, &entry.bytes.0))
}

fn write_of<S: Rules>(tx: &Transaction<'_>, bytes: &[u8]) -> rusqlite::Result<bool> {
    let entry = match S::IS_BINARY {
        true => postcard::from_bytes(bytes).ok(),
        false => serde_json::from_slice(bytes).ok(),
    };
    let Some(entry) = entry else { return Ok(false) };
    let (verb, about) = S::describe(&entry);
    let about: String = about.chars().take(ABOUT_CHARACTERS_MAX).collect();
    let done = tx.atomically(|| S::apply(tx, entry))?;
    let came_to = done.as_ref().map_or_else(json, json);
    tx.run(
        "INSERT OR REPLACE INTO entry VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8)",
        params![tx.index, tx.at, tx.person(), S::NAME, verb, about, done.is_err(), came_to],
    )?;
    Ok(true)
}

impl Transaction<'_> {
    pub fn person(&self) -> Option<&str> {
        self.by.map(|(person, _)| person)
    }

    /// The same entry, for what it has another subject do.
    pub fn of(&self, subject: &'static str) -> Self {
        Self { subject, ..*self }
    }

    pub fn run(&self, text: &str, values: impl Params) -> rusqlite::Result<()> {
        self.db.prepare_cached(text)?.execute(values).map(drop)
    }

    /// Lets another subject do something, whose failure is not that of this entry.
    pub(super) fn delegate(
        &self,
        subject: &str,
        work: impl FnOnce(&Handler, &Transaction<'_>) -> Step,
    ) -> rusqlite::Result<()> {
        let Some(handler) = self.subjects.iter().find(|of| of.name == subject) else { return Ok(()) };
        if let Err(error) = self.atomically(|| work(handler, &Transaction { subject, ..*self }))? {
            tracing::error!(subject, index = self.index, %error, "what was due was not done");
        }
        Ok(())
    }

    /// All of it or nothing.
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

/// Whether other nodes may not have this error: then going on would make the records differ.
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

/// All rows of a question.
pub fn all<T>(
    from: &Connection,
    text: &str,
    values: impl Params,
    read: impl FnMut(&Row<'_>) -> rusqlite::Result<T>,
) -> rusqlite::Result<Vec<T>> {
    from.prepare_cached(text)?.query_map(values, read)?.collect()
}
