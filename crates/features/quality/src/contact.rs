//! A call, a conversation or a work order as rules and reviewers see it, read from the rows of their features.

use std::collections::BTreeMap;

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::erasure::PSEUDONYM_PREFIX;
use tandem_conversations::shared::{WrittenLine, dialogue};
use tandem_store::{Transaction, all, of_json};
use tandem_transcripts::transcript::{Line, Speaker, Transcript, TranscriptState};
use tandem_work_orders::shared::handling;

use crate::activity::Activity;

/// Messages or steps of one contact. With more, its text counts as incomplete.
const LINES_MAX: usize = 2_000;

/// What is inspected.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "kebab-case")]
pub enum ContactKind {
    /// A call, also of a campaign.
    #[default]
    Call,
    /// A conversation on a written channel.
    Conversation,
    /// A work order.
    Order,
}

/// A stretch of an agent's time in a call, in Unix milliseconds.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Stretch {
    pub(crate) agent: String,
    pub(crate) from: i64,
    pub(crate) to: i64,
}

/// All that rules look at.
#[derive(Clone, Debug, Default)]
pub(crate) struct Contact {
    pub(crate) kind: ContactKind,
    pub(crate) id: String,
    /// Its last queue; empty if it has none.
    pub(crate) queue: String,
    /// See [`agents_queues`].
    queues: BTreeMap<String, String>,
    /// Who handled it, in order.
    pub(crate) agents: Vec<String>,
    pub(crate) began: i64,
    /// None while it goes on.
    pub(crate) ended: Option<i64>,
    pub(crate) lines: Vec<Line>,
    /// Whether more or better lines are to come.
    pub(crate) awaits_text: bool,
    /// Whether something that was said is not in `lines`.
    pub(crate) has_gaps: bool,
    pub(crate) call: CallFacts,
}

/// What only calls have.
#[derive(Clone, Debug, Default)]
pub(crate) struct CallFacts {
    pub(crate) is_outbound: bool,
    /// When its recording begins, if it has one.
    pub(crate) recorded_from: Option<i64>,
    pub(crate) activity: Option<Activity>,
    pub(crate) talks: Vec<Stretch>,
    pub(crate) holds: Vec<Stretch>,
    /// Where the recording was paused.
    pub(crate) pauses: Vec<(i64, i64)>,
    pub(crate) transfers: u32,
    pub(crate) is_ended_by_agent: bool,
}

/// The queue in which each agent had a contact last. A call has them once it has ended.
fn agents_queues(
    db: &Connection,
    kind: ContactKind,
    id: &str,
) -> rusqlite::Result<BTreeMap<String, String>> {
    let turns: Vec<(String, String)> = match kind {
        ContactKind::Call => {
            let text = "SELECT agent, coalesce(queue, '') FROM segment WHERE call = ?1 AND +kind = 'talk' AND +agent NOT NULL ORDER BY number";
            all(db, text, [id], |row| row.try_into())?
        }
        ContactKind::Conversation => {
            let found = tandem_conversations::interaction::of(db, id.parse().unwrap_or_default())?;
            found
                .unwrap_or_default()
                .segments
                .into_iter()
                .map(|turn| (turn.person, turn.queue))
                .collect()
        }
        ContactKind::Order => Vec::new(),
    };
    Ok(turns.into_iter().filter(|(_, queue)| !queue.is_empty()).collect())
}

/// The queue to store with an agent's finding or review. Below version 6 it is the contact's `last` one.
pub(crate) fn stored_queue(
    tx: &Transaction<'_>,
    (kind, id): (ContactKind, &str),
    agent: &str,
    last: &str,
) -> rusqlite::Result<String> {
    let own = if tx.version()? < 6 { None } else { agents_queues(tx.db, kind, id)?.remove(agent) };
    Ok(own.unwrap_or_else(|| last.to_owned()))
}

impl Contact {
    /// None if it does not exist, was erased, or no agent has had a part in it. The rows know the agent of a call in
    /// progress only once they speak, so such a call may have none.
    pub(crate) fn load(
        db: &Connection,
        kind: ContactKind,
        id: &str,
    ) -> rusqlite::Result<Option<Self>> {
        let _snapshot = tandem_store::snapshot(db)?;
        let blank = Self {
            kind,
            id: id.to_owned(),
            queues: agents_queues(db, kind, id)?,
            ..Self::default()
        };
        let found = match kind {
            ContactKind::Call => blank.of_call(db)?,
            _ if id.parse::<i64>().map(|number| number.to_string()).as_deref() != Ok(id) => None,
            ContactKind::Conversation => blank.of_conversation(db)?,
            ContactKind::Order => blank.of_order(db)?,
        };
        Ok(found.filter(|contact| {
            !contact.agents.is_empty() || kind == ContactKind::Call && contact.ended.is_none()
        }))
    }

    pub(crate) fn queue_of(&self, agent: &str) -> &String {
        self.queues.get(agent).unwrap_or(&self.queue)
    }

    /// Whether a rule for these queues covers an agent's part.
    pub(crate) fn has_part_in(&self, agent: &str, queues: &[String]) -> bool {
        queues.is_empty()
            || self.kind == ContactKind::Order
            || queues.contains(self.queue_of(agent))
    }

    /// The last agent who had it in one of these queues. In a call in progress, that may be empty.
    pub(crate) fn agent_in(&self, queues: &[String]) -> Option<&str> {
        let mut agents = self.agents.iter().map(String::as_str).chain([self.agent()]);
        agents.rfind(|agent| self.has_part_in(agent, queues))
    }

    /// Only its part in these queues, if it also has others.
    pub(crate) fn part_in(&self, queues: &[String]) -> Option<Self> {
        let is_kept = |agent: &str| self.has_part_in(agent, queues);
        self.agents.iter().find(|agent| !is_kept(agent))?;
        let mut part = self.clone();
        part.agents.retain(|agent| is_kept(agent));
        part.call.talks.retain(|talk| is_kept(&talk.agent));
        part.call.holds.retain(|hold| is_kept(&hold.agent));
        part.call.is_ended_by_agent &= is_kept(self.agent());
        part.lines.retain(|line| match &line.agent {
            Some(agent) => is_kept(agent),
            None => self.kind != ContactKind::Call || is_kept(self.agent_at(line.from)),
        });
        Some(part)
    }

    /// The agent who had it last.
    pub(crate) fn agent(&self) -> &str {
        self.agents.last().map_or("", String::as_str)
    }

    /// The agent who had it at this time.
    pub(crate) fn agent_at(&self, at: i64) -> &str {
        self.call
            .talks
            .iter()
            .rfind(|talk| talk.from <= at)
            .map_or(self.agent(), |talk| &talk.agent)
    }

    pub(crate) fn talk_ms(&self) -> i64 {
        self.call.talks.iter().map(|talk| talk.to - talk.from).sum()
    }

    pub(crate) fn add_agent(&mut self, agent: String) {
        self.agents.retain(|known| *known != agent);
        self.agents.push(agent);
    }

    fn set_lines(&mut self, mut lines: Vec<Line>) {
        self.has_gaps |= lines.len() > LINES_MAX;
        lines.truncate(LINES_MAX);
        for agent in lines.iter().filter_map(|line| line.agent.as_ref()) {
            if agent != self.agent() {
                self.add_agent(agent.clone());
            }
        }
        self.lines = lines;
    }

    fn of_call(mut self, db: &Connection) -> rusqlite::Result<Option<Self>> {
        let transcript = Transcript::read(db, &self.id)?;
        self.has_gaps = transcript.has_gaps() || transcript.state == TranscriptState::Failed;
        self.awaits_text =
            matches!(transcript.state, TranscriptState::Live | TranscriptState::Waiting);
        self.began = transcript.began;
        self.set_lines(transcript.lines.into_iter().filter(|line| line.gap.is_none()).collect());
        let text = "SELECT coalesce(queue, ''), arrived_ms, ended_ms, transfers, ended_by = 'agent', direction = 'outbound',
                           from_number GLOB ?2 || '*' OR to_number GLOB ?2 || '*',
                           EXISTS (SELECT 1 FROM recording WHERE recording = cdr.recording AND deleted_ms IS NULL)
                    FROM cdr WHERE call = ?1";
        let found = all(db, text, (&self.id, PSEUDONYM_PREFIX), |row| row.try_into())?.pop();
        let Some((
            queue,
            began,
            ended,
            transfers,
            is_ended_by_agent,
            is_outbound,
            is_erased,
            is_recorded,
        )) = found
        else {
            return Ok((transcript.state == TranscriptState::Live).then_some(self));
        };
        if is_erased {
            return Ok(None);
        }
        let stretches = |text: &str| {
            all(db, text, [&self.id], |row| {
                Ok(Stretch { agent: row.get(0)?, from: row.get(1)?, to: row.get(2)? })
            })
        };
        let talks = stretches(
            "SELECT agent, began_ms, ended_ms FROM segment WHERE call = ?1 AND +kind = 'talk' AND +agent NOT NULL ORDER BY number",
        )?;
        let holds = stretches(
            "SELECT agent, began_ms, ended_ms FROM stint WHERE call = ?1 AND +state = 'held' ORDER BY 2",
        )?;
        self.call = CallFacts {
            is_outbound,
            talks,
            holds,
            transfers,
            is_ended_by_agent,
            ..CallFacts::default()
        };
        if is_recorded {
            self.read_recording(db, (began, ended))?;
        }
        (self.queue, self.began, self.ended) = (queue, began, Some(ended));
        // A supervisor who joins in has lines, but has not handled the call.
        self.agents.clear();
        self.call.talks.clone().into_iter().for_each(|talk| self.add_agent(talk.agent));
        Ok(Some(self))
    }

    fn read_recording(
        &mut self,
        db: &Connection,
        (began, ended): (i64, i64),
    ) -> rusqlite::Result<()> {
        let parts = tandem_records::file_list::parts_of(db, &self.id)?;
        self.call.recorded_from =
            Some(parts.iter().map(|part| part.began_ms).min().unwrap_or(began));
        let text = "SELECT body FROM quality_activity WHERE call = ?1";
        self.call.activity = all(db, text, [&self.id], |row| of_json(row, 0))?.pop();
        let text = "SELECT value ->> 0, value ->> 2 GLOB '* pauses *' FROM timelines, json_each(notes)
                    WHERE call = ?1 AND instr(notes, ' pauses the recording') AND value ->> 2 GLOB '*es the recording'";
        for (at, pauses) in all(db, text, [&self.id], |row| <(i64, bool)>::try_from(row))? {
            match self.call.pauses.last_mut().filter(|(_, to)| *to == ended) {
                Some((_, to)) if !pauses => *to = at,
                None if pauses => self.call.pauses.push((at, ended)),
                Some(_) | None => {}
            }
        }
        Ok(())
    }

    fn of_conversation(mut self, db: &Connection) -> rusqlite::Result<Option<Self>> {
        let Some(found) = dialogue(db, &self.id, LINES_MAX + 1)? else { return Ok(None) };
        (self.queue, self.began, self.ended) = (found.queue, found.began, found.closed);
        self.set_lines(found.lines.into_iter().map(written).collect());
        Ok(Some(self))
    }

    /// Of a confidential order, only the order's own page shows the texts.
    fn of_order(mut self, db: &Connection) -> rusqlite::Result<Option<Self>> {
        let Some(found) = handling(db, &self.id, LINES_MAX + 1)? else { return Ok(None) };
        (self.began, self.ended, self.has_gaps) =
            (found.opened, found.closed, found.lines.is_none());
        if let Some(lines) = found.lines {
            self.set_lines(lines.into_iter().map(written).collect());
        }
        self.agents.clear();
        found.agents.into_iter().for_each(|agent| self.add_agent(agent));
        Ok(Some(self))
    }
}

fn written(WrittenLine { at, agent, text }: WrittenLine) -> Line {
    let speaker = if agent.is_some() { Speaker::Agent } else { Speaker::Customer };
    Line { from: at, to: at, speaker, agent, text, gap: None }
}
