//! A customer's calls, in their timeline and in the export of their data.

use rusqlite::Connection;
use tandem_center::numbering::is_number;
use tandem_http::cdr_view::CdrView;
use tandem_protocol::customer::LinkSource;
use tandem_protocol::words::word;
use tandem_records::cdr;
use tandem_records::condition::{Annotations, Condition};
use tandem_records::customer_links::{self, Selection};
use tandem_records::query::CdrRow;
use tandem_store::views::{TimelineItem, TimelineQuery, preview};
use tandem_store::{DataSubject, PersonalData, all, json};

/// Every agent sees a caller's calls and notes, as when the phone rings. Recordings are named only to those who may open the call.
pub(crate) fn page(
    db: &Connection,
    query: &TimelineQuery<'_>,
) -> rusqlite::Result<Vec<TimelineItem>> {
    let (mut items, readable) = (Vec::new(), Condition::readable_by(query.requester));
    // A fax is in the timeline as a conversation.
    let selection = Selection { before: query.before, limit: query.limit, with_faxes: false };
    for call in customer_links::calls_of(db, query.subject, selection)? {
        let Some(row) = cdr(db, &call)? else { continue };
        let may_open =
            readable.as_ref().is_none_or(|of| of.holds(&row.cdr, Annotations::default()));
        let kept = "SELECT recording FROM recording WHERE call = ?1 AND deleted_ms IS NULL AND ?2 ORDER BY 1";
        let call = CdrView::of(&row);
        let notes = call.other_notes.into_iter().map(|other| other.note).chain(call.note);
        let note = Vec::from_iter(notes).join("; ");
        let text = preview(&note);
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
            link: link(db, query.subject, &row)?,
            note: (note != text).then_some(note),
            text,
            order_state: None,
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
                     FROM message WHERE call IN (SELECT value FROM json_each(?1)) ORDER BY left_ms";
    let add = |data: &mut PersonalData, section, query, key: &str| {
        let records: Vec<serde_json::Value> =
            all(db, query, [key], |row| tandem_store::of_json(row, 0))?;
        records.iter().for_each(|record| data.add(section, record));
        Ok::<_, rusqlite::Error>(())
    };
    let calls = customer_links::all_calls_of(db, subject)?;
    for call in &calls {
        if let Some(row) = cdr(db, call)? {
            let mut record = serde_json::json!(CdrView::of(&row));
            record["link"] = serde_json::json!(link(db, subject, &row)?);
            data.add("calls", &record);
        }
        add(data, "call-notes", notes, call)?;
        add(data, "recordings", recordings, call)?;
    }
    add(data, "voicemail", voicemail, &json(&calls))
}

/// A call from a web chat needs no link, because it belongs to the chat's customer.
fn link(
    db: &Connection,
    subject: &DataSubject,
    row: &CdrRow,
) -> rusqlite::Result<Option<LinkSource>> {
    let stored = customer_links::read(db, &row.cdr.call.to_string())?.map(|link| link.source);
    let is_inferred = !subject.customer.is_empty() && is_number(row.customer_number());
    Ok(stored.or(is_inferred.then_some(LinkSource::Inferred)))
}
