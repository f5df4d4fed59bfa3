//! A conversation as an [`Interaction`].
//!
//! Each agent who answers gets a turn. A result or a rating belongs to the turn in which it was given, and stays there when the
//! conversation is transferred or reopened.

use rusqlite::Connection;
use serde::{Deserialize, Serialize};
use tandem_store::interaction::{Interaction, Segment, SegmentKind, rating_of_five};
use tandem_store::{all, json};

use crate::changes::Before;
use crate::conversation::{Conversation, ConversationState};
use crate::{live, update};

/// Turns of one conversation. Later replies count for the last one.
const TURNS_MAX: usize = 100;

/// The time from an agent's first reply until somebody else replies.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Turn {
    queue: String,
    agent: String,
    from: i64,
    result: Option<String>,
    pub(crate) rating: Option<u8>,
    /// The conversation was closed in it, so the next turn is no transfer.
    is_closed: bool,
}

pub(crate) fn note_reply(turns: &mut Vec<Turn>, (queue, agent): (&str, &str), at: i64) {
    let is_full = turns.len() >= TURNS_MAX;
    match turns.last_mut().filter(|last| is_full || last.queue == queue && last.agent == agent) {
        Some(last) => last.is_closed = false,
        None => turns.push(Turn {
            queue: queue.to_owned(),
            agent: agent.to_owned(),
            from: at,
            ..Turn::default()
        }),
    }
}

pub(crate) fn note_outcome(turns: &mut [Turn], was: &Before, it: &Conversation) {
    let Some(last) = turns.last_mut() else { return };
    let has_closed = !was.is_closed && it.state == ConversationState::Closed;
    if has_closed || it.result != was.result {
        last.result.clone_from(&it.result);
    }
    last.is_closed |= has_closed;
}

/// It has no segments if it is spam, was merged into another, or neither the customer nor an agent has written in it.
///
/// # Errors
/// The rows cannot be read.
pub fn of(db: &Connection, number: i64) -> rusqlite::Result<Option<Interaction>> {
    let Some((it, lifecycle)) = update::read(db, number)? else { return Ok(None) };
    let text = "SELECT who = 'customer' FROM said WHERE conversation = ?1 AND who IN ('customer', 'agent') ORDER BY number LIMIT 1";
    let is_customer_first: Option<bool> = all(db, text, [number], |row| row.get(0))?.pop();
    if it.is_spam || it.merged_into.is_some() || is_customer_first.is_none() {
        return Ok(Some(Interaction { began: it.began, ..Interaction::default() }));
    }
    let (is_closed, is_answered) =
        (it.state == ConversationState::Closed, it.first_answered.is_some());
    let present = Turn {
        queue: it.queue.clone().unwrap_or_default(),
        agent: it.agent.clone().unwrap_or_default(),
        from: it.first_answered.unwrap_or(it.began),
        result: it.result.clone(),
        rating: it.rating,
        is_closed,
    };
    // One that was answered below version 6 knows only its last agent.
    let turns =
        if is_answered && !lifecycle.turns.is_empty() { lifecycle.turns } else { vec![present] };
    let is_late = it.service.as_ref().map(|of| of.is_answer_late || of.is_resolution_late);
    let wait = SegmentKind::Wait {
        // Nobody has waited for an agent who writes first.
        is_answered: is_answered && is_customer_first == Some(true),
        is_in_time: is_late.filter(|is_late| *is_late || is_closed).map(|is_late| !is_late),
    };
    let mut segments = vec![Segment::new(
        wait,
        (it.began, it.first_answered.unwrap_or(it.began)),
        &turns[0].queue,
        &turns[0].agent,
    )];
    for (place, turn) in turns.iter().enumerate() {
        let next = turns.get(place + 1);
        let reply = SegmentKind::Reply { is_transferred: next.is_some() && !turn.is_closed };
        let times = (turn.from, next.map_or(it.last_at, |next| next.from));
        segments.push(Segment {
            result: turn.result.clone().unwrap_or_default(),
            rating: turn.rating.map(rating_of_five),
            ..Segment::new(
                if is_answered { reply } else { SegmentKind::Unattended },
                times,
                &turn.queue,
                &turn.agent,
            )
        });
    }
    let is_overdue = it.service.is_some_and(|service| service.is_answer_late);
    let known_until = if is_overdue { i64::MAX } else { it.began };
    let has_bot = "SELECT 1 FROM said WHERE conversation = ?1 AND who = 'bot'";
    Ok(Some(Interaction {
        channel: format!("conversation:{}", it.channel),
        began: it.began,
        resolved: it.closed.filter(|_| is_answered),
        outcome: if is_closed { "closed" } else { "open" }.to_owned(),
        fields: json(&it.data),
        is_lost: is_closed && !is_answered && it.queue.is_some(),
        is_self_service: is_closed
            && !is_answered
            && it.queue.is_none()
            && !lifecycle.is_unserved
            && db.prepare_cached(has_bot)?.exists([number])?,
        is_answered_in_time: live::is_in_time(db, number, known_until)?,
        segments,
        ..Interaction::default()
    }))
}

/// The numbers of the conversations before this one, the newest first.
///
/// # Errors
/// The rows cannot be read.
pub fn before(db: &Connection, number: i64, limit: i64) -> rusqlite::Result<Vec<i64>> {
    all(
        db,
        "SELECT number FROM conversation WHERE number < ?1 ORDER BY 1 DESC LIMIT ?2",
        [number, limit],
        |row| row.get(0),
    )
}
