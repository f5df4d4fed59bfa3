//! A work order as an [`Interaction`]. It counts for whoever opened it.

use rusqlite::Connection;
use tandem_protocol::words::word;
use tandem_store::interaction::{Interaction, Segment, SegmentKind, rating_of_five};
use tandem_store::{all, json};

use crate::order::{self, Ending};

/// None if there is no such order, or it was imported closed and without any date.
///
/// # Errors
/// The rows cannot be read.
pub fn of(db: &Connection, number: i64) -> rusqlite::Result<Option<Interaction>> {
    let Some(order) = order::read(db, number)? else { return Ok(None) };
    let known_times = crate::past::known_times(db, number)?;
    if known_times == Some(0) {
        return Ok(None);
    }
    let is_timed = known_times != Some(1);
    let person = order.opened_by.as_ref().or(order.handler.as_ref());
    let person = person.filter(|_| known_times.is_none()).map_or("", String::as_str);
    let (is_answered, until) = (order.answered.is_some(), order.answered.unwrap_or(order.opened));
    let wait =
        SegmentKind::Wait { is_answered, is_in_time: order.answered.map(|at| at <= order.due.at) };
    let wait = if is_timed { wait } else { SegmentKind::Unattended };
    let rating = order.rating.map(rating_of_five);
    let mut segments =
        vec![Segment { rating, ..Segment::new(wait, (order.opened, until), "", person) }];
    segments.extend(is_answered.then(|| {
        Segment::new(SegmentKind::Reply { is_transferred: false }, (until, until), "", person)
    }));
    let was_concealed = "SELECT 1 FROM order_step WHERE work_order = ?1 AND what = 'reveal'";
    Ok(Some(Interaction {
        channel: format!("order:{}", order.kind),
        began: order.opened,
        resolved: order
            .closed
            .filter(|_| is_timed && is_answered && order.ending == Some(Ending::Finished)),
        outcome: order.ending.as_ref().map_or_else(|| "open".to_owned(), word),
        unit: order.unit.clone().unwrap_or_default(),
        area: order.fields.get("area").cloned().unwrap_or_default(),
        fields: json(&order.fields),
        is_confidential: order.concealed || db.prepare_cached(was_concealed)?.exists([number])?,
        segments,
        ..Interaction::default()
    }))
}

/// The numbers of the orders before this one, the newest first.
///
/// # Errors
/// The rows cannot be read.
pub fn before(db: &Connection, number: i64, limit: i64) -> rusqlite::Result<Vec<i64>> {
    all(
        db,
        "SELECT number FROM work_order WHERE number < ?1 ORDER BY 1 DESC LIMIT ?2",
        [number, limit],
        |row| row.get(0),
    )
}
