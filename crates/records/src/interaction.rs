//! A call that has ended, as an [`Interaction`].

use rusqlite::Connection;
use tandem_center::directory::PHONE_CODE_FLOW;
use tandem_center::record::Ended;
use tandem_center::timeline::{Returned, What};
use tandem_store::all;
use tandem_store::interaction::{Interaction, QueueEnd, Segment, SegmentKind};

use crate::call_rows::IS_CARRIED;

/// A call counts as resolved unless its caller enters the same queue again within this time.
pub const REPEAT_MS: i64 = 7 * 86_400_000;

/// The columns of a call's record.
struct Call<'a> {
    id: &'a str,
    direction: String,
    number: String,
    queue: String,
    agent: String,
    arrived: i64,
    ended: i64,
    outcome: String,
    transfers: i64,
    /// Its timeline has something that matters here.
    has_notes: bool,
    has_trunk: bool,
    variables: String,
}

/// A row of `segment`.
struct Stretch {
    kind: String,
    queue: String,
    agent: String,
    times: (i64, i64),
    held_ms: i64,
    end: String,
}

pub(crate) fn is_known_caller(direction: &str, number: &str) -> bool {
    direction == "inbound"
        && !["", "anonymous"].contains(&number)
        && !crate::customer_links::was_withheld(number)
}

/// The caller of this call may have called its queues before under another notation of their number. Those calls are no longer
/// resolved at first contact.
pub fn note_repeat(
    tx: &tandem_store::Transaction<'_>,
    call: &str,
    notations: &[String],
) -> rusqlite::Result<()> {
    let sql = "SELECT helped.queue, helped.ended_ms, helped.call FROM cdr CROSS JOIN segment USING (call) CROSS JOIN helped
               WHERE cdr.call = ?1 AND direction = 'inbound' AND +kind = 'queue' AND helped.queue = segment.queue AND helped.number = ?2
               AND helped.ended_ms <= arrived_ms AND helped.ended_ms > arrived_ms - ?3";
    for number in notations {
        let mut earlier: Vec<(String, i64, String)> =
            all(tx.db, sql, (call, number, REPEAT_MS), |row| row.try_into())?;
        earlier.sort_unstable();
        for (queue, ended, id) in &earlier {
            tx.run(
                "DELETE FROM helped WHERE (queue, number, ended_ms, call) = (?1, ?2, ?3, ?4)",
                (queue, number, ended, id),
            )?;
            let source = tandem_store::interaction::Source::Call;
            tx.emit(tandem_store::bus::Event::InteractionChanged { source, id })?;
        }
    }
    Ok(())
}

/// Whether a call's segments depend on this note of its timeline.
pub(crate) fn needs_timeline(note: &What) -> bool {
    matches!(note, What::Dialled { .. } | What::OfferReturned { .. } | What::Reconnects { .. })
}

/// None if the call has no record, only dialled a phone code, or carried a fax, which counts as a conversation.
///
/// # Errors
/// The rows cannot be read.
pub fn of_call(db: &Connection, id: &str, repeat_ms: i64) -> rusqlite::Result<Option<Interaction>> {
    let Some(call) = Call::read(db, id)? else { return Ok(None) };
    let text = "SELECT kind, coalesce(queue, ''), coalesce(agent, ''), began_ms, ended_ms, held_ms, came_to
                FROM segment WHERE call = ?1 ORDER BY number";
    let stretches = all(db, text, [id], |row| {
        let (kind, queue, agent, from, to, held_ms, end) = row.try_into()?;
        Ok(Stretch { kind, queue, agent, times: (from, to), held_ms, end })
    })?;
    let may_be_cut_off =
        stretches.iter().skip_while(|of| of.kind != "talk").any(|of| of.kind != "talk");
    let notes = if call.has_notes || may_be_cut_off { notes(db, id)? } else { Vec::new() };
    let is_internal = call.is_internal(&stretches, &notes);
    let mut segments =
        if is_internal { Vec::new() } else { call.segments(db, &stretches, &notes, repeat_ms)? };
    segments.extend(notes.iter().filter_map(|(at, note)| missed_offer(&stretches, *at, note)));
    add_states(db, id, &mut segments)?;
    crate::presence::remove_outages(db, id, &mut segments)?;

    let (is_inbound, last) = (call.direction == "inbound", stretches.last());
    let is_in_flow = stretches.iter().all(|of| of.kind == "ivr");
    let has_left_flow = call.outcome == "abandoned" && last.is_some_and(|of| of.kind == "ivr");
    let mut interaction = Interaction {
        channel: format!("call:{}", if is_internal { "internal" } else { &call.direction }),
        began: call.arrived,
        is_lost: is_inbound
            && !has_left_flow
            && ["abandoned", "queue-full", "waited-too-long"].contains(&&*call.outcome),
        is_self_service: is_inbound && is_in_flow && call.outcome == "ivr-completed",
        outcome: if has_left_flow { "left-in-flow".to_owned() } else { call.outcome },
        fields: call.variables,
        segments,
        ..Interaction::default()
    };
    add_results_and_ratings(db, id, &mut interaction)?;
    Ok(Some(interaction))
}

impl<'a> Call<'a> {
    fn read(db: &Connection, id: &'a str) -> rusqlite::Result<Option<Self>> {
        let text = "SELECT direction, from_number, coalesce(queue, ''), coalesce(agent, ''), arrived_ms, ended_ms, outcome, transfers,
                           redirects > 0 OR direction = 'outbound' AND trunk IS NULL, trunk NOT NULL, variables
                    FROM cdr WHERE call = ?1 AND coalesce(flow, '') NOT GLOB 'fax:*' AND flow IS NOT ?2";
        let found = all(db, text, [id, PHONE_CODE_FLOW], |row| {
            let (
                direction,
                number,
                queue,
                agent,
                arrived,
                ended,
                outcome,
                transfers,
                has_notes,
                has_trunk,
                variables,
            ) = row.try_into()?;
            Ok(Self {
                id,
                direction,
                number,
                queue,
                agent,
                arrived,
                ended,
                outcome,
                transfers,
                has_notes,
                has_trunk,
                variables,
            })
        });
        Ok(found?.pop())
    }

    /// An agent has called a colleague, or the echo.
    fn is_internal(&self, stretches: &[Stretch], notes: &[(i64, What)]) -> bool {
        let Some((_, What::Dialled { agent })) = notes.first() else { return false };
        let is_colleague = |of: &Stretch| !of.agent.is_empty() && of.agent != agent.as_str();
        let has_reached_one =
            match stretches.iter().find(|of| ["talk", "queue", "echo"].contains(&&*of.kind)) {
                Some(first) => first.kind == "echo" || is_colleague(first),
                None => notes.iter().any(|(_, note)| matches!(note, What::Offered { .. })),
            };
        !self.has_trunk && has_reached_one
    }

    /// The waits in queues and the talks. A call without either has one segment.
    ///
    /// A customer who was cut off from an agent has been answered already, so the wait to be reconnected is no new entry.
    fn segments(
        &self,
        db: &Connection,
        stretches: &[Stretch],
        notes: &[(i64, What)],
        repeat_ms: i64,
    ) -> rusqlite::Result<Vec<Segment>> {
        let has_queues = stretches.iter().any(|of| of.kind == "queue");
        let is_cut_off = |talk: &Stretch| {
            notes
                .iter()
                .any(|(at, note)| matches!(note, What::Reconnects { .. }) && *at == talk.times.1)
        };
        let mut segments: Vec<Segment> = Vec::new();
        for (place, stretch) in stretches.iter().enumerate() {
            let later = &stretches[place + 1..];
            if stretch.kind == "queue" {
                let talk = stretches[..place].iter().rfind(|of| of.kind == "talk");
                if talk.is_some_and(is_cut_off) {
                    continue;
                }
                let end = queue_end(&stretch.end);
                let answering = later.first().filter(|_| end == QueueEnd::Answered);
                let is_repeated = stretches[..place]
                    .iter()
                    .any(|of| of.kind == "talk" && of.queue == stretch.queue);
                let is_known = answering.is_some()
                    && !is_repeated
                    && is_known_caller(&self.direction, &self.number);
                let is_first_contact =
                    is_known.then(|| self.stays_away(db, &stretch.queue, repeat_ms)).transpose()?;
                let kind = SegmentKind::Queue { end, is_first_contact };
                segments.push(Segment::new(
                    kind,
                    stretch.times,
                    &stretch.queue,
                    answering.map_or("", |of| &of.agent),
                ));
            } else if stretch.kind == "talk" && !stretch.agent.is_empty() {
                let goes_on =
                    later.iter().any(|of| ["queue", "ringing", "talk"].contains(&&*of.kind));
                let is_transferred = self.transfers > 0
                    && goes_on
                    && later[0].kind != "park"
                    && !is_cut_off(stretch);
                let kind = SegmentKind::Talk { held_ms: stretch.held_ms, is_transferred };
                // A campaign's call has the campaign's queue without waiting in it.
                let queue = if has_queues { &stretch.queue } else { &self.queue };
                segments.push(Segment::new(kind, stretch.times, queue, &stretch.agent));
            }
        }
        if segments.is_empty() {
            segments.push(Segment::new(
                SegmentKind::Unattended,
                (self.arrived, self.ended),
                &self.queue,
                &self.agent,
            ));
        }
        Ok(segments)
    }

    fn stays_away(&self, db: &Connection, queue: &str, repeat_ms: i64) -> rusqlite::Result<bool> {
        // `helped` also remembers a repeat in another notation, or one that was erased since. It is complete from version 4 on.
        let came_again = "SELECT 1 WHERE NOT EXISTS (SELECT 1 FROM helped WHERE (queue, number, ended_ms, call) = (?1, ?2, ?3, ?4))";
        let is_covered = "SELECT 1 FROM cdr, agreed WHERE call = ?1 AND version >= 4 AND agreed.log_index <= cdr.log_index";
        if repeat_ms >= REPEAT_MS
            && db.prepare_cached(came_again)?.exists((queue, &self.number, self.ended, self.id))?
            && tandem_store::cluster_version(db)? >= 6
            && db.prepare_cached(is_covered)?.exists([self.id])?
        {
            return Ok(false);
        }
        let text = "SELECT 1 FROM cdr CROSS JOIN segment USING (call)
                    WHERE from_number = ?1 AND arrived_ms >= ?2 AND arrived_ms < ?2 + ?3 AND +kind = 'queue' AND +segment.queue = ?4 AND +cdr.call <> ?5";
        Ok(!db.prepare_cached(text)?.exists((
            &self.number,
            self.ended,
            repeat_ms,
            queue,
            self.id,
        ))?)
    }
}

fn queue_end(word: &str) -> QueueEnd {
    match word {
        "answered" => QueueEnd::Answered,
        "abandoned" => QueueEnd::Abandoned,
        "flowed-out" => QueueEnd::FlowedOut,
        _ => QueueEnd::Refused,
    }
}

/// Who dialled, the offers, and lost agents, with their times.
fn notes(db: &Connection, call: &str) -> rusqlite::Result<Vec<(i64, What)>> {
    let whole: Option<Vec<u8>> =
        all(db, "SELECT whole FROM timelines WHERE call = ?1", [call], |row| row.get(0))?.pop();
    let Some(ended) = whole.map(|whole| crate::unpack::<Ended>(&whole)).transpose()? else {
        return Ok(Vec::new());
    };
    let notes = ended
        .timeline
        .notes()
        .filter(|note| needs_timeline(&note.what) || matches!(note.what, What::Offered { .. }));
    Ok(notes.map(|note| (note.at.0.cast_signed(), note.what.clone())).collect())
}

fn missed_offer(stretches: &[Stretch], at: i64, note: &What) -> Option<Segment> {
    let What::OfferReturned {
        agent,
        why: Returned::NoAnswer | Returned::Declined | Returned::Refused { .. },
    } = note
    else {
        return None;
    };
    let waiting = stretches
        .iter()
        .find(|of| of.kind == "queue" && (of.times.0..=of.times.1).contains(&at))?;
    Some(Segment::new(SegmentKind::MissedOffer, (at, at), &waiting.queue, agent.as_str()))
}

/// Adds the agents' wrap-up, and their time on the call that is in none of their talks.
fn add_states(db: &Connection, call: &str, segments: &mut Vec<Segment>) -> rusqlite::Result<()> {
    let text = "SELECT agent, state = 'wrap-up', began_ms, ended_ms FROM stint
                WHERE call = ?1 AND +state IN ('talking', 'held', 'wrap-up') ORDER BY 3, 1, 4";
    for (agent, is_wrap_up, from, to) in
        all(db, text, [call], |row| <(String, bool, i64, i64)>::try_from(row))?
    {
        let talks = segments
            .iter()
            .filter(|of| matches!(of.kind, SegmentKind::Talk { .. }) && of.person == agent);
        let queue = talks
            .clone()
            .rfind(|of| of.from < from)
            .or(talks.clone().next())
            .map_or("", |of| &of.queue);
        let talked: i64 = talks.map(|of| (of.to.min(to) - of.from.max(from)).max(0)).sum();
        let segment = match is_wrap_up {
            true => Segment::new(SegmentKind::WrapUp, (from, to), queue, &agent),
            false => Segment::new(SegmentKind::Consultation, (from, to - talked), queue, &agent),
        };
        segments.extend((segment.to > segment.from).then_some(segment));
    }
    Ok(())
}

fn add_results_and_ratings(
    db: &Connection,
    call: &str,
    interaction: &mut Interaction,
) -> rusqlite::Result<()> {
    let text = format!(
        "SELECT agent, disposition FROM disposition AS its WHERE call = ?1 AND NOT {IS_CARRIED} ORDER BY log_index"
    );
    for (agent, result) in all(db, &text, [call], |row| <(String, String)>::try_from(row))? {
        if let Some(segment) = interaction.segment_of(&agent) {
            segment.result = result;
        }
    }
    for (agent, rating) in crate::ratings::of_call(db, call)? {
        if let Some(segment) = interaction.segment_of(&agent) {
            segment.rating = Some(rating);
        }
    }
    Ok(())
}
