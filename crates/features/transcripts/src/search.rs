//! Transcripts in the global search. The marks of a document say who may hear its recording.

use rusqlite::Connection;
use tandem_api::auth::level::Level as _;
use tandem_protocol::scope::Supervised;
use tandem_protocol::words::Role;
use tandem_settings::config::permissions::{READ_CALLS, READ_OWN_CALLS};
use tandem_store::matching::Typed;
use tandem_store::search::Question;
use tandem_store::views::{Requester, SearchHit, SearchQuery, preview};
use tandem_store::{Document, Rules as _, all};

use crate::Transcripts;
use crate::transcript::{Transcript, clock};

/// A voicemail is for those who may open its mailbox, whoever talked in its call.
const MARKS: &str = "
    SELECT iif(queue GLOB '@*', 'personal voicemail', 'voicemail') FROM message WHERE recording = ?1
    UNION SELECT 'voicemail for ' || queue FROM message WHERE recording = ?1
    UNION SELECT 'call' FROM cdr WHERE call = ?1
    UNION SELECT 'agent ' || agent FROM cdr WHERE call = ?1 AND agent IS NOT NULL
    UNION SELECT 'agent ' || agent FROM segment WHERE call = ?1 AND kind = 'talk' AND agent IS NOT NULL
    UNION SELECT 'queue ' || queue FROM segment WHERE call = ?1 AND kind = 'queue'";

fn recording_of(db: &Connection, number: i64) -> rusqlite::Result<Option<String>> {
    let text = "SELECT recording FROM transcript WHERE number = ?1";
    Ok(all(db, text, [number], |row| row.get(0))?.pop())
}

pub(crate) fn document(db: &Connection, number: i64) -> rusqlite::Result<Option<Document>> {
    let Some(recording) = recording_of(db, number)? else { return Ok(None) };
    let lines = Transcript::read(db, &recording)?.lines;
    let text = lines.into_iter().map(|line| line.text).collect::<Vec<_>>().join("\n");
    Ok(Some(Document { text, marks: all(db, MARKS, [&recording], |row| row.get(0))? }))
}

/// The marks of what somebody may hear.
fn audible(who: &Requester) -> Vec<String> {
    let mut marks = match who.scope.limits() {
        _ if !who.role.has(READ_CALLS) => vec![format!("agent {}", who.user)],
        Some(Supervised { queues, agents, .. }) => {
            let queues = queues.iter().map(|queue| format!("queue {queue}"));
            queues.chain(agents.iter().map(|agent| format!("agent {agent}"))).collect()
        }
        None => vec!["call".to_owned()],
    };
    match who.queues.as_ref().filter(|_| who.role != Role::Administrator) {
        Some(queues) => marks.extend(queues.iter().map(|queue| format!("voicemail for {queue}"))),
        None => marks.push("voicemail".to_owned()),
    }
    marks.push(match who.role == Role::Administrator {
        true => "personal voicemail".to_owned(),
        false => format!("voicemail for @{}", who.user),
    });
    marks
}

pub(crate) fn search(db: &Connection, query: &SearchQuery<'_>) -> rusqlite::Result<Vec<SearchHit>> {
    if !query.requester.role.has(READ_OWN_CALLS) {
        return Ok(Vec::new());
    }
    let question = Question {
        subject: Transcripts::NAME,
        text: query.text,
        needs_all: true,
        marks: vec![audible(query.requester)],
        limit: query.limit,
    };
    let found = query.index.find(&question)?;
    let hits = found.into_iter().map(|number| hit(db, number, query.text).transpose());
    hits.flatten().collect()
}

/// None if the index is behind, and the transcript is gone.
fn hit(db: &Connection, number: i64, typed: &str) -> rusqlite::Result<Option<SearchHit>> {
    let Some(recording) = recording_of(db, number)? else { return Ok(None) };
    let text = "SELECT coalesce(name, number), left_ms FROM message WHERE recording = ?1
                UNION ALL SELECT iif(direction = 'inbound', coalesce(from_name, from_number), to_number), arrived_ms
                FROM cdr WHERE call = ?1";
    let mut about: Vec<(String, i64)> = all(db, text, [&recording], |row| row.try_into())?;
    let Some((title, at)) = about.pop() else { return Ok(None) };
    let Transcript { began, lines, .. } = Transcript::read(db, &recording)?;
    // The words may be spread over several lines.
    let mut wanted = [typed].into_iter().chain(typed.split_whitespace()).map(Typed::of);
    let line = wanted.find_map(|words| lines.iter().find(|line| words.is_in(&line.text)));
    let detail = line
        .or(lines.first())
        .map(|line| format!("{} {}", clock(line.from - began), preview(&line.text)));
    let detail = detail.unwrap_or_default();
    Ok(Some(SearchHit { kind: "transcript", id: recording, title, detail, at: Some(at) }))
}
