//! Calls in the search across features and in the live totals.

use rusqlite::Connection;
use tandem_api::auth::level::Level as _;
use tandem_center::directory::PHONE_CODE_FLOW;
use tandem_center::{CallId, Center, Direction, Queue};
use tandem_records::cdrs;
use tandem_records::condition::Condition;
use tandem_records::query::{CdrQuery, CdrRow};
use tandem_settings::config::permissions::READ_OWN_CALLS;
use tandem_store::views::{self, SearchHit, SearchQuery, Totals, WaitingItems};

/// Finds ended calls by their id and by a whole number, among those whose records the requester may open.
pub(crate) fn search(db: &Connection, query: &SearchQuery<'_>) -> rusqlite::Result<Vec<SearchHit>> {
    let (call, phone) = (CallId::parse(query.text).ok(), query.phone());
    if !query.requester.role.has(READ_OWN_CALLS) || call.is_none() && phone.is_none() {
        return Ok(Vec::new());
    }
    let mut wanted = CdrQuery {
        call,
        limit: query.limit,
        condition: Condition::readable_by(query.requester),
        ..CdrQuery::default()
    };
    if let Some(phone) = phone.filter(|_| call.is_none()) {
        wanted.only(Condition::Number(phone).in_any_writing(query.plan));
    }
    let hit = |CdrRow { cdr, .. }| SearchHit {
        kind: "call",
        detail: cdr.shown_outcome().to_owned(),
        id: cdr.call.to_string(),
        title: if cdr.direction == Direction::Inbound { cdr.from.number } else { cdr.to }
            .to_string(),
        at: Some(cdr.arrived.0 as i64),
    };
    Ok(cdrs(db, &wanted)?.into_iter().map(hit).collect())
}

pub(crate) fn waiting(center: &Center) -> Vec<WaitingItems> {
    let of_queue = |queue: &Queue| {
        let voicemail = center.messages(&queue.id).filter(|message| message.is_voicemail());
        let oldest = voicemail.map(|message| message.left).min();
        [
            ("call", queue.length(), queue.first_since()),
            ("voicemail", center.message_count(&queue.id), oldest),
        ]
        .map(|(kind, count, since)| WaitingItems {
            kind: kind.to_owned(),
            queue: queue.id.to_string(),
            count,
            since: since.map(|since| since.0),
        })
    };
    center.queues().flat_map(of_queue).collect()
}

/// Of the ended calls that arrived within the last hour.
pub(crate) fn totals(db: &Connection, now: i64) -> rusqlite::Result<Totals> {
    let text = "SELECT count(*) AS ended_last_hour, count(*) FILTER (WHERE outcome = 'answered') AS answered_last_hour,
                       count(*) FILTER (WHERE outcome = 'abandoned') AS abandoned_last_hour
                FROM cdr INDEXED BY cdr_by_arrival WHERE arrived_ms >= ?1 - 3600000 AND flow IS NOT ?2";
    views::totals(db, text, (now, PHONE_CODE_FLOW))
}
