//! A customer's calls: those from their numbers, and those that were dialled to them.

use rusqlite::Connection;
use tandem_center::CallId;
use tandem_http::cdr_view::CdrView;
use tandem_protocol::words::{Role, word};
use tandem_records::cdrs;
use tandem_records::condition::{Annotations, Condition};
use tandem_records::query::{CdrQuery, CdrRow};
use tandem_store::views::{Requester, TimelineItem, TimelineQuery, preview};
use tandem_store::{DataSubject, PersonalData, all, json};

/// The calls with the number `?1`. The other side of each is one of the centre's own numbers.
pub(crate) const SIDES: [&str; 2] = [
    "cdr INDEXED BY cdr_by_caller WHERE from_number = ?1 AND direction = 'inbound'",
    "cdr INDEXED BY cdr_by_called WHERE to_number = ?1 AND direction = 'outbound'",
];

/// A fax is in the timeline as a conversation, so its calls are left out.
const NOT_A_FAX: &str = "coalesce(flow, '') NOT GLOB 'fax:*'";

/// Which call records somebody may open; `None` means all.
pub(crate) fn readable(requester: &Requester) -> Option<Condition> {
    if requester.role < Role::Supervisor {
        return Some(Condition::Agent(requester.user.clone()));
    }
    requester.scope.limits().cloned().map(Condition::Of)
}

/// Every agent sees a caller's calls and notes, as when the phone rings. Recordings are named only to those who may open the call.
pub(crate) fn page(
    db: &Connection,
    query: &TimelineQuery<'_>,
) -> rusqlite::Result<Vec<TimelineItem>> {
    let (mut items, readable) = (Vec::new(), readable(query.requester));
    for call in latest(db, query.subject, query.before, query.limit as i64, NOT_A_FAX)? {
        let Some(row) = record(db, &call)? else { continue };
        let may_open =
            readable.as_ref().is_none_or(|of| of.holds(&row.cdr, Annotations::default()));
        let kept = "SELECT recording FROM recording WHERE call = ?1 AND deleted_ms IS NULL AND ?2 ORDER BY 1";
        let call = CdrView::of(&row);
        items.push(TimelineItem {
            kind: "call",
            recordings: all(db, kept, (&call.call, may_open), |row| row.get(0))?,
            id: call.call,
            at: call.arrived as i64,
            category: word(&call.direction),
            state: word(&call.outcome),
            queue: call.queue,
            agent: call.agent,
            disposition: call.disposition,
            failure: call.failure,
            text: preview(&call.note.unwrap_or_default()),
        });
    }
    Ok(items)
}

pub(crate) fn export(
    db: &Connection,
    subject: &DataSubject,
    data: &mut PersonalData,
) -> rusqlite::Result<()> {
    let notes = "SELECT json_object('call', call, 'at', at_ms, 'agent', agent, 'disposition', disposition, 'note', note)
                 FROM disposition WHERE call = ?1 ORDER BY log_index";
    let recordings = "SELECT json_object('call', call, 'recording', recording) FROM recording
                      WHERE call = ?1 AND deleted_ms IS NULL ORDER BY recording";
    let voicemail = "SELECT json_object('call', call, 'recording', recording, 'queue', queue, 'number', number, 'name', name,
                       'left', left_ms, 'length_ms', length_ms)
                     FROM message WHERE number IN (SELECT value FROM json_each(?1)) ORDER BY left_ms";
    let add = |data: &mut PersonalData, section, query, key: &str| {
        let records: Vec<serde_json::Value> =
            all(db, query, [key], |row| tandem_store::of_json(row, 0))?;
        records.iter().for_each(|record| data.add(section, record));
        Ok::<_, rusqlite::Error>(())
    };
    for call in latest(db, subject, (i64::MAX, ""), i64::MAX, "true")? {
        record(db, &call)?.iter().for_each(|row| data.add("calls", &CdrView::of(row)));
        add(data, "call-notes", notes, &call)?;
        add(data, "recordings", recordings, &call)?;
    }
    add(data, "voicemail", voicemail, &json(&subject.numbers))
}

/// One look at an index for each notation and direction, so a number with many calls costs no more than others.
fn latest(
    db: &Connection,
    subject: &DataSubject,
    (at, key): (i64, &str),
    limit: i64,
    condition: &str,
) -> rusqlite::Result<Vec<String>> {
    let mut found: Vec<(i64, String)> = Vec::new();
    for side in SIDES {
        let text = format!(
            "SELECT arrived_ms, call FROM {side} AND {condition} AND arrived_ms <= ?2 AND (arrived_ms < ?2 OR 'call.' || call < ?3)
             ORDER BY arrived_ms DESC, call DESC LIMIT ?4"
        );
        for number in &subject.numbers {
            found.extend(all(db, &text, (number, at, key, limit), |row| {
                Ok((row.get(0)?, row.get(1)?))
            })?);
        }
    }
    found.sort_unstable();
    Ok(found.into_iter().rev().take(limit as usize).map(|(_, call)| call).collect())
}

fn record(db: &Connection, call: &str) -> rusqlite::Result<Option<CdrRow>> {
    let Ok(call) = CallId::parse(call) else { return Ok(None) };
    Ok(cdrs(db, &CdrQuery { call: Some(call), limit: 1, ..CdrQuery::default() })?.pop())
}
