//! All rows of one call as one value. Its bytes are stored for years and the rules hash them, so this form never changes: a new one
//! gets the next number.

use rusqlite::Connection;
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use tandem_center::record::Ended;
use tandem_center::{Cdr, DialFailure, Direction};
use tandem_store::all;

use crate::call_rows::IS_CARRIED;
use crate::query::CdrRow;
use crate::{dial_failures, unpack};

/// The first byte of a body.
const FORM: u8 = 1;

/// The same, followed by the places of the notes that are carried. Only a body with such notes has this form.
const FORM_WITH_CARRIED: u8 = 2;

/// A call as PostgreSQL has it. Its segments and the other columns of `cdr` and `timelines` follow from it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Body {
    /// `cdr.whole`.
    record: Vec<u8>,
    /// `timelines.whole`.
    timeline: Option<Vec<u8>>,
    pub(super) notes: Vec<Note>,
    scores: Vec<Score>,
    failure: Option<DialFailure>,
}

/// A row of `disposition`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Note {
    /// Where in the log it was saved.
    pub index: i64,
    /// Who saved it.
    pub agent: String,
    /// The call's queue.
    pub queue: Option<String>,
    /// The disposition.
    pub disposition: String,
    /// The agent's words.
    pub note: Option<String>,
    /// When, in Unix milliseconds.
    pub at: i64,
    /// The agent saved a note alone, so the disposition may be a colleague's. Unknown below version 7.
    #[serde(skip)]
    pub is_carried: bool,
}

/// A row of `score`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Score {
    question: String,
    queue: Option<String>,
    agent: Option<String>,
    score: u8,
    at: i64,
    scale: (Option<u8>, Option<u8>),
}

/// The digest of a body's bytes.
#[must_use]
pub fn digest(bytes: &[u8]) -> i64 {
    Sha256::digest(bytes).iter().take(8).fold(0, |all, byte| all << 8 | i64::from(*byte))
}

pub(super) fn notes(db: &Connection, call: &str) -> rusqlite::Result<Vec<Note>> {
    let text = format!(
        "SELECT log_index, agent, queue, disposition, note, at_ms, {IS_CARRIED} FROM disposition AS its WHERE call = ?1 ORDER BY log_index"
    );
    all(db, &text, [call], |row| {
        let (index, agent, queue, disposition, note, at, is_carried) = row.try_into()?;
        Ok(Note { index, agent, queue, disposition, note, at, is_carried })
    })
}

fn pack(value: &impl Serialize) -> Vec<u8> {
    postcard::to_vec(value).expect("a record has a postcard form")
}

impl Body {
    /// Of a call that is on the nodes. It needs version 6 of the tables.
    pub fn of(db: &Connection, call: &str) -> rusqlite::Result<Option<Self>> {
        let text = format!(
            "SELECT cdr.whole, timelines.whole, {} FROM cdr {} LEFT JOIN timelines ON timelines.call = cdr.call WHERE cdr.call = ?1",
            dial_failures::COLUMNS,
            dial_failures::JOIN
        );
        let mut found = all(db, &text, [call], |row| {
            Ok((row.get(0)?, row.get(1)?, dial_failures::read(row, 2)?))
        })?;
        let Some((record, timeline, failure)) = found.pop() else { return Ok(None) };
        let text = "SELECT question, queue, agent, score, at_ms, worst, best FROM score WHERE call = ?1 ORDER BY question";
        let scores = all(db, text, [call], |row| {
            let (question, queue, agent, score, at, worst, best) = row.try_into()?;
            Ok(Score { question, queue, agent, score, at, scale: (worst, best) })
        })?;
        Ok(Some(Self { record, timeline, notes: notes(db, call)?, scores, failure }))
    }

    /// Its bytes.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        let carried =
            Vec::from_iter(self.notes.iter().filter(|of| of.is_carried).map(|of| of.index));
        if carried.is_empty() {
            pack(&(FORM, self))
        } else {
            pack(&(FORM_WITH_CARRIED, self, carried))
        }
    }

    /// None if the bytes are damaged, or of a newer form.
    #[must_use]
    pub fn decode(bytes: &[u8]) -> Option<Self> {
        let Some(rest) = bytes.strip_prefix(&[FORM_WITH_CARRIED]) else {
            return postcard::from_bytes(bytes.strip_prefix(&[FORM])?).ok();
        };
        let (mut body, carried): (Self, Vec<i64>) = postcard::from_bytes(rest).ok()?;
        body.notes.iter_mut().for_each(|note| note.is_carried = carried.contains(&note.index));
        Some(body)
    }

    /// Removes the customer, as an erasure does on the nodes. It may be repeated.
    pub fn anonymise(&mut self, pseudonym: &str) -> rusqlite::Result<()> {
        let (mut cdr, ended) = self.ended()?;
        match cdr.direction {
            Direction::Inbound => cdr.anonymise(Some(pseudonym), None),
            Direction::Outbound => cdr.anonymise(None, Some(pseudonym)),
        }
        self.record = pack(&cdr);
        self.timeline = ended.map(|mut ended| {
            ended.timeline.anonymise();
            pack(&ended)
        });
        self.notes.iter_mut().for_each(|said| said.note = None);
        Ok(())
    }

    pub(crate) fn ended(&self) -> rusqlite::Result<(Cdr, Option<Ended>)> {
        Ok((unpack(&self.record)?, self.timeline.as_deref().map(unpack).transpose()?))
    }

    /// What [`crate::cdrs`] finds of the same call on the nodes.
    pub(super) fn row(&self) -> rusqlite::Result<CdrRow> {
        let scores = self.scores.iter().map(|of| (of.question.clone(), of.score)).collect();
        Ok(CdrRow::new(unpack(&self.record)?, &self.notes, scores, self.failure))
    }
}
