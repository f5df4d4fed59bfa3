//! The commands of transcripts, and what they write. Only nodes propose them, except for a supervisor's `Retry`.

use std::collections::BTreeSet;

use rusqlite::Connection;
use serde::{Deserialize, Serialize};
use tandem_center::RecordingId;
use tandem_protocol::words::word;
use tandem_store::bus::{Event, Subscriber};
use tandem_store::events::{Audience, Work};
use tandem_store::{Document, Failure, Rules, Transaction, all, json};

use crate::bus::TranscriptEvent;
use crate::transcript::{Line, Speaker};
use crate::{Transcripts, errors, search};

/// Live lines of one recording: about three hours of talk. One more line says that later ones are dropped.
pub(crate) const LIVE_LINES_MAX: i64 = 3_000;

/// Attempts at a second pass. After them it has failed, until somebody asks again.
pub(crate) const ATTEMPTS_MAX: u32 = 3;

/// How long a node's claim of a second pass lasts unless it is renewed. Then another node takes over.
pub(crate) const LEASE_MS: i64 = 60_000;

/// The pause after the first failure. It grows with each attempt.
const RETRY_MS: i64 = 30_000;

pub(crate) const EVENTS: &[(&str, &str)] = &[
    ("lines", "A transcript has new live lines."),
    ("state", "The second pass over a recording has ended, or was requested again."),
];

/// A command.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Command {
    /// Adds live lines. A repetition adds nothing.
    Add(Vec<LiveLine>),
    /// Has ended recordings transcribed that have no transcript.
    Enqueue(Vec<String>),
    /// Has a recording transcribed again.
    Retry { recording: String },
    /// Begins an attempt at a second pass, if one is due.
    Claim { recording: String },
    /// The attempt goes on.
    Renew { recording: String, attempt: u32 },
    /// The attempt has failed.
    Fail { recording: String, attempt: u32, reason: String },
    /// The second pass is done.
    Finish { recording: String, result: PassResult },
}

/// A line of a call in progress.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct LiveLine {
    pub recording: String,
    /// The agents in the call, whose desks are told.
    pub watchers: BTreeSet<String>,
    pub line: Line,
}

/// What a second pass has found.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PassResult {
    pub model: String,
    pub lines: Vec<Line>,
    /// The stretches that it has not heard. Their live lines stay.
    pub missed: Vec<Missed>,
}

/// A stretch of a recording, in Unix milliseconds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Missed {
    pub from: i64,
    pub to: i64,
    pub reason: String,
}

impl Rules for Transcripts {
    const NAME: &str = "transcripts";
    const SCHEMA: &str = include_str!("schema.sql");
    const VERSION_5_TRIGGERS: &str = include_str!("version_5.sql");
    const SUBSCRIBER: Option<Subscriber> = Some(crate::subscriber::handle);
    type Command = Command;
    /// The attempt that has begun or goes on.
    type Output = Option<u32>;

    fn describe(command: &Command) -> (String, String) {
        let (verb, about) = match command {
            Command::Add(_) => ("add", ""),
            Command::Enqueue(_) => ("enqueue", ""),
            Command::Retry { recording } => ("retry", recording.as_str()),
            Command::Claim { recording } => ("claim", recording.as_str()),
            Command::Renew { recording, .. } => ("renew", recording.as_str()),
            Command::Fail { recording, .. } => ("fail", recording.as_str()),
            Command::Finish { recording, .. } => ("finish", recording.as_str()),
        };
        (verb.to_owned(), about.to_owned())
    }

    fn apply(tx: &Transaction<'_>, command: Command) -> Result<Option<u32>, Failure> {
        match command {
            Command::Add(lines) => lines.into_iter().try_for_each(|line| add(tx, line))?,
            Command::Enqueue(recordings) => {
                recordings.iter().try_for_each(|recording| enqueue(tx, recording))?;
            }
            Command::Retry { recording } => retry(tx, &recording)?,
            Command::Claim { recording } => return Ok(claim(tx, &recording)?),
            Command::Renew { recording, attempt } => {
                let text = "UPDATE transcript SET due_ms = ?3 WHERE recording = ?1 AND state = 'waiting' AND attempts = ?2
                            RETURNING attempts";
                let values = (recording, attempt, tx.at + LEASE_MS);
                return Ok(all(tx.db, text, values, |row| row.get(0))?.pop());
            }
            Command::Fail { recording, attempt, reason } => {
                let row = Waiting::read(tx.db, &recording)?.filter(|row| row.attempts == attempt);
                row.map_or(Ok(()), |row| fail(tx, &row, &reason))?;
            }
            Command::Finish { recording, result } => {
                Waiting::read(tx.db, &recording)?
                    .map_or(Ok(()), |row| finish(tx, &row, &result))?;
            }
        }
        Ok(None)
    }

    fn document(db: &Connection, number: i64) -> rusqlite::Result<Option<Document>> {
        search::document(db, number)
    }
}

/// A transcript whose second pass is not done.
struct Waiting {
    number: i64,
    attempts: u32,
    due_ms: i64,
}

impl Waiting {
    fn read(db: &Connection, recording: &str) -> rusqlite::Result<Option<Self>> {
        let text = "SELECT number, attempts, due_ms FROM transcript WHERE recording = ?1 AND state = 'waiting'";
        let read = |row: &rusqlite::Row<'_>| {
            Ok(Self { number: row.get(0)?, attempts: row.get(1)?, due_ms: row.get(2)? })
        };
        Ok(all(db, text, [recording], read)?.pop())
    }
}

/// The last line of a call may come after its end. None comes after the second pass, or after the recording is deleted.
fn add(tx: &Transaction<'_>, live: LiveLine) -> rusqlite::Result<()> {
    let LiveLine { recording, watchers, mut line } = live;
    let Some(call) = RecordingId(recording.as_str().into()).call() else { return Ok(()) };
    enqueue(tx, &recording)?;
    tx.run(
        "INSERT INTO transcript (recording, call, state) SELECT ?1, ?2, 'live'
         WHERE NOT EXISTS (SELECT 1 FROM transcript WHERE recording = ?1)
           AND NOT EXISTS (SELECT 1 FROM recording WHERE recording = ?1) AND NOT EXISTS (SELECT 1 FROM cdr WHERE call = ?2)",
        (&recording, call.to_string()),
    )?;
    let open = "SELECT number, live_lines, state = 'waiting' FROM transcript
                WHERE recording = ?1 AND state IN ('live', 'waiting') AND model IS NULL AND live_lines <= ?2";
    let mut open: Vec<(i64, i64, bool)> =
        all(tx.db, open, (&recording, LIVE_LINES_MAX), |row| row.try_into())?;
    let Some((number, count, has_ended)) = open.pop() else { return Ok(()) };
    // Listening has begun, which desks show before anything is said.
    if line.text.is_empty() && line.gap.is_none() {
        return publish(tx, number, "lines", watchers);
    }
    if count == LIVE_LINES_MAX {
        line.text.clear();
        line.gap = Some(format!("a live transcript ends after {LIVE_LINES_MAX} lines"));
    }
    if !insert(tx, number, &line)? {
        return Ok(());
    }
    tx.run("UPDATE transcript SET live_lines = live_lines + 1 WHERE number = ?1", [number])?;
    if let Some(call) = own_call(tx, number)? {
        tx.emit(Event::Own(&TranscriptEvent::LineAdded { call, is_live: !has_ended }))?;
    }
    // A call in progress is not indexed: that would index it again for every line.
    if has_ended {
        tx.reindex(number)?;
    }
    publish(tx, number, "lines", watchers)
}

fn insert(tx: &Transaction<'_>, number: i64, line: &Line) -> rusqlite::Result<bool> {
    let text = "INSERT OR IGNORE INTO transcript_line VALUES (?1, ?2, ?3, ?4)";
    let values = (number, line.from, word(&line.speaker), json(line));
    Ok(tx.db.prepare_cached(text)?.execute(values)? > 0)
}

fn enqueue(tx: &Transaction<'_>, recording: &str) -> rusqlite::Result<()> {
    tx.run(
        "INSERT INTO transcript (recording, call, state, due_ms) SELECT recording, call, 'waiting', ended_ms FROM recording
         WHERE recording = ?1 AND deleted_ms IS NULL AND NOT EXISTS (SELECT 1 FROM transcript WHERE recording = ?1)",
        [recording],
    )
}

fn retry(tx: &Transaction<'_>, recording: &str) -> Result<(), Failure> {
    enqueue(tx, recording)?;
    tx.run(
        "UPDATE transcript SET state = 'waiting', due_ms = ?2, attempts = 0, problem = NULL
         WHERE recording = ?1 AND state NOT IN ('live', 'waiting')",
        (recording, tx.at),
    )?;
    let row = Waiting::read(tx.db, recording)?.ok_or_else(errors::transcript_call_not_ended)?;
    Ok(publish(tx, row.number, "state", BTreeSet::new())?)
}

fn claim(tx: &Transaction<'_>, recording: &str) -> rusqlite::Result<Option<u32>> {
    let Some(row) = Waiting::read(tx.db, recording)?.filter(|row| row.due_ms <= tx.at) else {
        return Ok(None);
    };
    // A recording that brings its node down must not do so for ever.
    if row.attempts >= ATTEMPTS_MAX {
        return fail(tx, &row, "the node that was transcribing it stopped").map(|()| None);
    }
    let text = "UPDATE transcript SET attempts = attempts + 1, due_ms = ?2 WHERE number = ?1";
    tx.run(text, (row.number, tx.at + LEASE_MS))?;
    Ok(Some(row.attempts + 1))
}

fn fail(tx: &Transaction<'_>, row: &Waiting, reason: &str) -> rusqlite::Result<()> {
    let (state, due) = match row.attempts < ATTEMPTS_MAX {
        true => ("waiting", Some(tx.at + RETRY_MS * i64::from(row.attempts))),
        false => ("failed", None),
    };
    let text = "UPDATE transcript SET state = ?2, due_ms = ?3, problem = ?4 WHERE number = ?1";
    tx.run(text, (row.number, state, due, reason))?;
    if due.is_none() {
        announce_finished(tx, row.number)?;
    }
    publish(tx, row.number, "state", BTreeSet::new())
}

fn finish(tx: &Transaction<'_>, row: &Waiting, result: &PassResult) -> rusqlite::Result<()> {
    let PassResult { model, lines, missed } = result;
    tx.run(
        "DELETE FROM transcript_line WHERE transcript = ?1 AND NOT EXISTS
           (SELECT 1 FROM json_each(?2) WHERE from_ms >= value ->> 'from' AND from_ms < value ->> 'to')",
        (row.number, json(missed)),
    )?;
    let gaps = missed.iter().map(|Missed { from, to, reason }| Line {
        from: *from,
        to: *to,
        speaker: Speaker::Other,
        agent: None,
        text: String::new(),
        gap: Some(reason.clone()),
    });
    let lines: Vec<Line> = lines.iter().cloned().chain(gaps).collect();
    let problem = missed.last().map(|missed| &missed.reason);
    tx.run(
        "UPDATE transcript SET state = iif(?2 IS NULL, 'final', 'partial'), due_ms = NULL, problem = ?2, model = ?3, lines = ?4
         WHERE number = ?1",
        (row.number, problem, model, json(&lines)),
    )?;
    tx.reindex(row.number)?;
    announce_finished(tx, row.number)?;
    publish(tx, row.number, "state", BTreeSet::new())
}

/// The call of a transcript, unless it is that of a voicemail.
fn own_call(tx: &Transaction<'_>, number: i64) -> rusqlite::Result<Option<String>> {
    let text = "SELECT call FROM transcript WHERE number = ?1 AND recording = call";
    Ok(all(tx.db, text, [number], |row| row.get(0))?.pop())
}

fn announce_finished(tx: &Transaction<'_>, transcript: i64) -> rusqlite::Result<()> {
    tx.emit(Event::Own(&TranscriptEvent::Finished { transcript, call: own_call(tx, transcript)? }))
}

/// Tells these agents, those who talked in the call if it has ended, and their supervisors. An event holds no words.
fn publish(
    tx: &Transaction<'_>,
    number: i64,
    what: &str,
    mut watching: BTreeSet<String>,
) -> rusqlite::Result<()> {
    let text = "SELECT iif(kind = 'talk', agent, NULL), queue FROM transcript CROSS JOIN segment USING (call)
                WHERE transcript.number = ?1";
    let mut queues = BTreeSet::new();
    for (agent, queue) in
        all(tx.db, text, [number], |row| <(Option<String>, Option<String>)>::try_from(row))?
    {
        watching.extend(agent);
        queues.extend(queue);
    }
    let work = Work::Handled { queues, people: watching.clone() };
    tx.publish(number, what, &Audience { watching, ..Audience::of(work) })
}
