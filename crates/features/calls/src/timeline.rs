//! A customer's calls, in their timeline and in the export of their data.

use rusqlite::Connection;
use serde_json::Value;
use tandem_api::data::cdr_view::CdrView;
use tandem_center::numbering::is_number;
use tandem_protocol::customer::LinkSource;
use tandem_protocol::words::word;
use tandem_records::archive::{self, Summary};
use tandem_records::cdr;
use tandem_records::condition::{Annotations, Condition};
use tandem_records::customer_links::{self, Selection};
use tandem_records::messages::{IS_VOICEMAIL, is_private};
use tandem_records::query::CdrRow;
use tandem_store::views::{Requester, TimelineItem, TimelineQuery, preview};
use tandem_store::{DataSubject, PersonalData, all, json, of_json};

/// Every agent sees a caller's calls and notes, as when the phone rings. Recordings are named only to those who may open the call.
pub(crate) fn page(
    db: &Connection,
    query: &TimelineQuery<'_>,
) -> rusqlite::Result<Vec<TimelineItem>> {
    let (mut items, readable) = (Vec::new(), Condition::readable_by(query.requester));
    // A fax is in the timeline as a conversation.
    let selection = Selection { before: query.before, limit: query.limit, with_faxes: false };
    let calls = customer_links::calls_of(db, query.subject, selection)?;
    archive::prefetch(db, &calls)?;
    for call in calls {
        let Some(row) = cdr(db, &call)? else {
            items.extend(archive::summary(db, &call)?.map(without_record));
            continue;
        };
        let may_open =
            readable.as_ref().is_none_or(|of| of.holds(&row.cdr, Annotations::default()));
        let call = CdrView::of(&row);
        let notes = call.other_notes.into_iter().map(|other| other.note).chain(call.note);
        let note = Vec::from_iter(notes).join("; ");
        let text = preview(&note);
        items.push(TimelineItem {
            kind: "call",
            recordings: if may_open {
                recordings(db, &call.call, query.requester)?
            } else {
                Vec::new()
            },
            id: call.call,
            at: call.arrived as i64,
            category: word(&call.direction),
            state: row.cdr.shown_outcome().to_owned(),
            queue: call.queue,
            agent: call.agent,
            disposition: call.disposition,
            results: call.results,
            failure: call.failure,
            link: link(db, query.subject, &row)?,
            note: (note != text).then_some(note),
            text,
            order_state: None,
        });
    }
    Ok(items)
}

/// An archived call that cannot be read keeps its place, so that the pages of the timeline do not change.
fn without_record(call: Summary) -> TimelineItem {
    TimelineItem {
        kind: "call",
        id: call.call,
        at: call.arrived,
        category: call.direction,
        state: call.outcome,
        queue: call.queue,
        agent: call.agent,
        disposition: call.disposition,
        ..TimelineItem::default()
    }
}

/// The recordings of a call, without the voicemail for other people.
fn recordings(db: &Connection, call: &str, who: &Requester) -> rusqlite::Result<Vec<String>> {
    let text = "SELECT recording FROM recording WHERE call = ?1 AND deleted_ms IS NULL ORDER BY 1";
    let open = |row: &rusqlite::Row<'_>| {
        let recording: String = row.get(0)?;
        Ok((!is_private(db, &recording, who)?).then_some(recording))
    };
    Ok(all(db, text, [call], open)?.into_iter().flatten().collect())
}

pub(crate) fn export(
    db: &Connection,
    (subject, who): (&DataSubject, &Requester),
    data: &mut PersonalData,
) -> rusqlite::Result<()> {
    let messages = format!(
        "SELECT json_object('call', call, 'recording', recording, 'queue', queue, 'number', number, 'name', name,
           'left', left_ms, 'length_ms', length_ms), recording
         FROM message WHERE call IN (SELECT value FROM json_each(?1)) AND {IS_VOICEMAIL} ORDER BY left_ms"
    );
    let calls = customer_links::all_calls_of(db, subject)?;
    for (place, call) in calls.iter().enumerate() {
        if place.is_multiple_of(archive::FETCHED_MAX) {
            archive::prefetch(db, &calls[place..calls.len().min(place + archive::FETCHED_MAX)])?;
        }
        if let Some(row) = cdr(db, call)? {
            let mut record = serde_json::json!(CdrView::of(&row));
            record["link"] = serde_json::json!(link(db, subject, &row)?);
            data.add("calls", &record);
        } else if let Some(lost) = archive::summary(db, call)? {
            data.add("lost-calls", &without_record(lost));
        }
        for archive::Note { at, agent, disposition, note, .. } in archive::notes(db, call)? {
            let note = serde_json::json!({ "call": call, "at": at, "agent": agent, "disposition": disposition, "note": note });
            data.add("call-notes", &note);
        }
        for recording in recordings(db, call, who)? {
            data.add("recordings", &serde_json::json!({ "call": call, "recording": recording }));
        }
    }
    let read = |row: &rusqlite::Row<'_>| Ok((of_json::<Value>(row, 0)?, row.get::<_, String>(1)?));
    for (message, id) in all(db, &messages, [json(&calls)], read)? {
        if !is_private(db, &id, who)? {
            data.add("voicemail", &message);
        }
    }
    Ok(())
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
