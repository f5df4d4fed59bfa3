//! How the records of calls and of agents' states become rows, and the events that features get of them.

use rusqlite::{Connection, params};
use tandem_center::record::{
    Disposition, Ended, Handled, Message, Score, Segment, SegmentEnd, SegmentKind, Stint,
};
use tandem_center::recordings::{Access, Action};
use tandem_center::{AgentState, CallId, Cdr, Direction, Millis, QueueId, RecordingId};
use tandem_store::bus::Event;
use tandem_store::interaction::Source;
use tandem_store::{Catalog, all, cluster_version};

use crate::dial_failures;
use crate::interaction::{REPEAT_MS, is_known_caller, needs_timeline};

/// The rows of `disposition` that are a note alone, and only repeat the call's last disposition. Since version 7.
pub(crate) const CARRIED_SCHEMA: &str = "
CREATE TABLE IF NOT EXISTS disposition_carried (
    call      TEXT NOT NULL,
    log_index INTEGER NOT NULL,
    PRIMARY KEY (call, log_index)
) WITHOUT ROWID;";

/// Whether the row `its` of `disposition` is one of them.
pub(crate) const IS_CARRIED: &str = "EXISTS (SELECT 1 FROM disposition_carried WHERE call = its.call AND log_index = its.log_index)";

/// Where the rows of one log entry go.
#[derive(Clone, Copy)]
pub(crate) struct Entry<'a> {
    pub(crate) db: &'a Connection,
    pub(crate) catalog: &'a Catalog,
    pub(crate) index: u64,
}

impl Entry<'_> {
    fn emit(self, at: Millis, events: &[Event<'_>]) -> rusqlite::Result<()> {
        self.catalog.emit(self.db, (self.index.cast_signed(), at.0.cast_signed()), events)
    }
}

fn changed(call: &str) -> Event<'_> {
    Event::InteractionChanged { source: Source::Call, id: call }
}

pub(crate) fn write_cdr(entry: Entry<'_>, cdr: &Cdr) -> rusqlite::Result<()> {
    let Entry { db: to, index, .. } = entry;
    let variables: serde_json::Map<_, _> =
        cdr.variables.iter().map(|(name, value)| (name.clone(), value.as_str().into())).collect();
    let whole = postcard::to_vec(cdr).expect("a record has a postcard form");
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
    write_segments(to, cdr)?;
    announce_end(entry, cdr)
}

fn announce_end(entry: Entry<'_>, cdr: &Cdr) -> rusqlite::Result<()> {
    let (call, recording) = (cdr.call.to_string(), cdr.recording.as_ref().map(|of| &*of.0));
    if cluster_version(entry.db)? >= 6 {
        let earlier = index_segments(entry.db, cdr)?;
        let has_talk = cdr.agent.is_some() && cdr.talk_ms > 0;
        let ended = [Event::CallEnded { call: &call, recording, has_talk }, changed(&call)];
        entry.emit(
            cdr.ended,
            &Vec::from_iter(ended.into_iter().chain(earlier.iter().map(|call| changed(call)))),
        )?;
    }
    cdr.recording.as_ref().map_or(Ok(()), |id| write_recording(entry, id, (cdr.call, cdr.ended)))
}

/// Fills `call_by` and `helped`. Returns the earlier calls that are no longer resolved, because their caller has come again.
fn index_segments(to: &Connection, cdr: &Cdr) -> rusqlite::Result<Vec<String>> {
    let (call, number, mut earlier) = (cdr.call.to_string(), &*cdr.from.number, Vec::new());
    let (arrived, ended) = (cdr.arrived.0.cast_signed(), cdr.ended.0.cast_signed());
    let mut found_by =
        to.prepare_cached("INSERT OR IGNORE INTO call_by VALUES (?1, ?2, ?3, ?4)")?;
    for (segment, end) in cdr.segments.iter().zip(cdr.ends()) {
        if let SegmentKind::Talk(Some(agent)) = &segment.kind {
            found_by.execute(("agent", agent.as_str(), arrived, &call))?;
        }
        let SegmentKind::Queue(queue) = &segment.kind else { continue };
        found_by.execute(("queue", queue.as_str(), arrived, &call))?;
        let text = "DELETE FROM helped WHERE queue = ?1 AND number = ?2 AND ended_ms <= ?3 AND ended_ms > ?3 - ?4 AND call <> ?5 RETURNING call";
        earlier.extend(all(
            to,
            text,
            (queue.as_str(), number, arrived, REPEAT_MS, &call),
            |row| row.get::<_, String>(0),
        )?);
        if end == SegmentEnd::Answered && is_known_caller(direction_name(cdr.direction), number) {
            to.prepare_cached("INSERT OR IGNORE INTO helped VALUES (?1, ?2, ?3, ?4)")?
                .execute((queue.as_str(), number, ended, &call))?;
        }
    }
    earlier.sort_unstable();
    Ok(earlier)
}

/// A recording of a call, kept from this time on as the rules say.
fn write_recording(
    entry: Entry<'_>,
    recording: &RecordingId,
    (call, ended): (CallId, Millis),
) -> rusqlite::Result<()> {
    let text = "INSERT OR IGNORE INTO recording VALUES (?1, ?2, ?3, NULL, NULL)";
    match entry.db.prepare_cached(text)?.execute(params![
        &*recording.0,
        call.to_string(),
        ended.0 as i64
    ])? {
        0 => Ok(()),
        _ => entry.emit(ended, &[Event::RecordingEnded { recording: &recording.0 }]),
    }
}

/// A deletion is also what the nodes follow, even of a recording that no record speaks of.
pub(crate) fn write_access(entry: Entry<'_>, access: &Access) -> rusqlite::Result<()> {
    let Entry { db: to, index, .. } = entry;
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
        let had_ended = to
            .prepare_cached("SELECT 1 FROM recording WHERE recording = ?1")?
            .exists([recording])?;
        let deleted = to.prepare_cached(
            "INSERT INTO recording VALUES (?1, '', ?2, ?2, ?3) ON CONFLICT (recording) DO UPDATE
             SET deleted_ms = ?2, deleted_index = ?3 WHERE deleted_ms IS NULL",
        )?
        .execute(params![recording, access.at.0 as i64, index as i64])?;
        if deleted > 0 {
            entry.emit(access.at, &[Event::RecordingDeleted { recording, had_ended }])?;
        }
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

fn write_segments(to: &Connection, cdr: &Cdr) -> rusqlite::Result<()> {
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

pub(crate) fn write_timeline(entry: Entry<'_>, ended: &Ended) -> rusqlite::Result<()> {
    let Entry { db: to, index, .. } = entry;
    dial_failures::write(to, index, ended)?;
    let notes = ended.timeline.notes();
    let notes: Vec<_> = notes.map(|note| (note.at.0, note.index, note.what.to_string())).collect();
    to.prepare_cached("INSERT OR IGNORE INTO timelines VALUES (?1, ?2, ?3, ?4, ?5)")?.execute(
        params![
            ended.call.to_string(),
            index as i64,
            serde_json::to_string(&notes).unwrap_or_else(|_| "[]".into()),
            ended.timeline.dropped(),
            postcard::to_vec(&(ended.call, &ended.timeline))
                .expect("a timeline has a postcard form"),
        ],
    )?;
    match ended.timeline.notes().filter(|note| needs_timeline(&note.what)).last() {
        Some(note) => entry.emit(note.at, &[changed(&ended.call.to_string())]),
        None => Ok(()),
    }
}

pub(crate) fn write_stint(entry: Entry<'_>, stint: &Stint) -> rusqlite::Result<()> {
    let Entry { db: to, index, .. } = entry;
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
    to.prepare_cached("INSERT INTO stint VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7)")?.execute(
        params![
            index as i64,
            stint.agent.to_string(),
            state_name(&stint.state),
            reason,
            call,
            stint.began.0 as i64,
            stint.ended.0 as i64,
        ],
    )?;
    let is_work = matches!(
        stint.state,
        AgentState::Talking { .. } | AgentState::Held { .. } | AgentState::WrapUp { .. }
    );
    let Some(call) = call.filter(|_| is_work) else { return Ok(()) };
    // Time that the call's own segments have is counted already, unless an outage has left a gap before it.
    let is_new = "SELECT 1 FROM cdr WHERE call = ?1 AND NOT EXISTS
                  (SELECT 1 FROM segment WHERE call = ?1 AND +agent = ?2 AND +began_ms <= ?3 AND ended_ms >= ?4
                     AND (began_ms = ?3 OR EXISTS (SELECT 1 FROM stint WHERE call = ?1 AND +agent = ?2 AND +ended_ms = ?3)))";
    match to.prepare_cached(is_new)?.exists((
        &call,
        stint.agent.as_str(),
        stint.began.0 as i64,
        stint.ended.0 as i64,
    ))? {
        true => entry.emit(stint.ended, &[changed(&call)]),
        false => Ok(()),
    }
}

pub(crate) fn write_disposition(entry: Entry<'_>, said: &Disposition) -> rusqlite::Result<()> {
    let Entry { db: to, index, .. } = entry;
    // Who only writes a note leaves what the call came to as it was.
    let text = "INSERT OR REPLACE INTO disposition VALUES (?1, ?2, ?3, ?4, coalesce(nullif(?5, ''),
         (SELECT disposition FROM disposition WHERE call = ?2 AND log_index < ?1
          ORDER BY log_index DESC LIMIT 1), ''), ?6, ?7)";
    to.prepare_cached(text)?.execute(params![
        index as i64,
        said.call.to_string(),
        said.agent.to_string(),
        said.queue.as_ref().map(ToString::to_string),
        &*said.disposition,
        said.note.as_deref(),
        said.at.0 as i64,
    ])?;
    let call = said.call.to_string();
    if said.disposition.is_empty() && said.note.is_some() && cluster_version(to)? >= 7 {
        let text = "INSERT OR IGNORE INTO disposition_carried
                    SELECT call, log_index FROM disposition WHERE log_index = ?1 AND disposition <> ''";
        to.prepare_cached(text)?.execute([index as i64])?;
    }
    entry.emit(said.at, &[Event::DispositionSaved { call: &call }, changed(&call)])
}

pub(crate) fn write_score(entry: Entry<'_>, given: &Score) -> rusqlite::Result<()> {
    let Entry { db: to, index, .. } = entry;
    to.prepare_cached("INSERT OR REPLACE INTO score (call, question, log_index, queue, agent, score, at_ms) VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7)")?
        .execute(params![
            given.call.to_string(),
            &*given.question,
            index as i64,
            given.queue.as_ref().map(ToString::to_string),
            given.agent.as_ref().map(ToString::to_string),
            given.score,
            given.at.0 as i64,
        ])?;
    crate::ratings::write_scale(to, given)?;
    entry.emit(given.at, &[changed(&given.call.to_string())])
}

pub(crate) fn write_message(entry: Entry<'_>, message: &Message) -> rusqlite::Result<()> {
    let Entry { db: to, index, .. } = entry;
    let added = to
        .prepare_cached(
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
    if !message.is_voicemail() {
        return Ok(());
    }
    if added > 0 {
        entry.emit(message.left, &[Event::VoicemailLeft { recording: &message.id.0 }])?;
    }
    write_recording(entry, &message.id, (message.call, message.left))
}

pub(crate) fn write_handled(to: &Connection, handled: &Handled) -> rusqlite::Result<()> {
    to.prepare_cached("UPDATE message SET handled_ms = ?2, handled_by = ?3 WHERE recording = ?1")?
        .execute(params![
            handled.message.to_string(),
            handled.at.0 as i64,
            handled.by.as_ref().map(ToString::to_string),
        ])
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
