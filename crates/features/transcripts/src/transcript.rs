//! A transcript as it is stored, and as clients read it.

use rusqlite::{Connection, OptionalExtension as _};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::Direction;
use tandem_records::file_list::parts_of;
use tandem_store::{all, of_json};

/// Who spoke.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "TranscriptSpeaker")]
pub enum Speaker {
    /// Who called, or was called from here.
    Customer,
    /// An agent or a supervisor.
    Agent,
    /// Somebody else on the centre's side, such as the target of a transfer.
    Other,
}

/// The channel of a recording that has the customer's voice.
pub(crate) fn customer_channel(direction: Direction) -> u8 {
    match direction {
        Direction::Inbound => 0,
        Direction::Outbound => 1,
    }
}

/// An utterance, or a stretch that could not be recognised.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "TranscriptLine")]
pub struct Line {
    /// When it began, in Unix milliseconds.
    pub from: i64,
    /// When it ended.
    pub to: i64,
    /// Who spoke.
    pub speaker: Speaker,
    /// Which agent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub agent: Option<String>,
    /// The words, with card numbers masked. Empty if `gap` is set.
    pub text: String,
    /// Why nothing could be recognised here.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub gap: Option<String>,
}

/// How far a transcript is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum TranscriptState {
    /// Nothing of the recording was transcribed.
    #[default]
    None,
    /// The recording goes on.
    Live,
    /// The recording has ended, and the second pass is not done.
    Waiting,
    /// The second pass has replaced the live lines.
    Final,
    /// The second pass has covered only a part. Live lines stand for the rest.
    Partial,
    /// The second pass has failed. The lines are those from before it.
    Failed,
}

/// What was said in a recording.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Transcript {
    /// The `about` of its changes on the WebSocket; 0 while the state is `none`.
    pub(crate) number: i64,
    /// How far it is.
    pub state: TranscriptState,
    /// Why it is not complete.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) problem: Option<String>,
    /// The model of the second pass.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) model: Option<String>,
    /// When the recording begins, in Unix milliseconds. A line is heard at its `from` minus this.
    pub began: i64,
    /// Its lines, the earliest first.
    pub lines: Vec<Line>,
}

impl Transcript {
    /// Of a recording; empty if it has none.
    pub fn read(db: &Connection, recording: &str) -> rusqlite::Result<Self> {
        let _snapshot = tandem_store::snapshot(db)?;
        let text = "SELECT number, json_quote(state), problem, model, lines FROM transcript WHERE recording = ?1";
        let found = db.prepare_cached(text)?.query_row([recording], |row| {
            Ok(Self {
                number: row.get(0)?,
                state: of_json(row, 1)?,
                problem: row.get(2)?,
                model: row.get(3)?,
                began: 0,
                lines: of_json(row, 4)?,
            })
        });
        let Some(mut found) = found.optional()? else { return Ok(Self::default()) };
        let live =
            "SELECT body FROM transcript_line WHERE transcript = ?1 ORDER BY from_ms, speaker";
        found.lines.extend(all(db, live, [found.number], |row| of_json::<Line>(row, 0))?);
        found.lines.sort_by_key(|line| line.from);
        let listed = parts_of(db, recording)?.iter().map(|part| part.began_ms).min();
        found.began = listed.or(found.lines.first().map(|line| line.from)).unwrap_or_default();
        Ok(found)
    }

    /// Whether something that was said may be missing.
    #[must_use]
    pub fn has_gaps(&self) -> bool {
        self.state == TranscriptState::Partial || self.lines.iter().any(|line| line.gap.is_some())
    }
}

/// Minutes and seconds.
pub(crate) fn clock(ms: i64) -> String {
    let seconds = ms.max(0) / 1_000;
    format!("{}:{:02}", seconds / 60, seconds % 60)
}
