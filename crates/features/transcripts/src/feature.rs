//! What this feature answers and adds: to the store, to the node and to the server.

use std::any::Any;
use std::sync::Arc;

use rusqlite::Connection;
use serde_json::json;
use tandem_api::feature::Feature;
use tandem_api::routing::endpoint::{Area, Endpoint};
use tandem_center::Center;
use tandem_host::service::{Later, Service};
use tandem_host::workers::{Place, Worker};
use tandem_host::{Host, speech};
use tandem_protocol::alarm::Kind;
use tandem_settings::config::permissions::CALLS;
use tandem_store::erasure::{Batch, Erasable, ErasureReport};
use tandem_store::outbox::{DeliveryAttempt, DeliveryStatus, Destination, OutboundDelivery};
use tandem_store::views::{
    self, EventKind, Requester, SearchHit, SearchQuery, TimelineItem, TimelineQuery, Totals,
    WaitingItems,
};
use tandem_store::{
    Audit, Data, DataSubject, Failure, Handler, PersonalData, Rules as _, Transaction, all,
};

use crate::mail::rules::VoicemailMail;
use crate::transcript::Transcript;
use crate::{Transcripts, http, live, mail, rules, search, second_pass};

/// Each fault that the audit looks for, with the query for the first 100 that have it.
const FAULTS: [(&str, &str); 2] = [
    (
        "the transcript of {} has outlived its recording",
        "SELECT recording FROM transcript LEFT JOIN recording AS its USING (recording)
         WHERE deleted_ms IS NOT NULL OR its.call IS NULL AND transcript.call IN (SELECT call FROM cdr) LIMIT 100",
    ),
    (
        "lines remain of transcript {}, which is deleted",
        "SELECT DISTINCT CAST(transcript AS TEXT) FROM transcript_line
         WHERE transcript NOT IN (SELECT number FROM transcript) LIMIT 100",
    ),
];

impl Data for Transcripts {
    fn name(&self) -> &'static str {
        Self::NAME
    }

    fn rules(&self) -> Vec<Handler> {
        vec![Handler::of::<Self>(), Handler::of::<VoicemailMail>()]
    }

    fn files(&self, _: &Connection, _: &str, _: usize) -> rusqlite::Result<Vec<String>> {
        Ok(Vec::new())
    }

    fn caller_ids(&self, _: &Connection, _: &DataSubject) -> rusqlite::Result<Vec<String>> {
        Ok(Vec::new())
    }

    /// The item of a call names its recordings.
    fn timeline(
        &self,
        _: &Connection,
        _: &TimelineQuery<'_>,
    ) -> rusqlite::Result<Vec<TimelineItem>> {
        Ok(Vec::new())
    }

    fn export(
        &self,
        db: &Connection,
        subject: &DataSubject,
        who: &Requester,
        data: &mut PersonalData,
    ) -> rusqlite::Result<()> {
        let text = "SELECT recording, call FROM transcript WHERE call IN (SELECT value FROM json_each(?1)) ORDER BY number";
        let calls = tandem_store::json(&tandem_records::customer_links::all_calls_of(db, subject)?);
        for (recording, call) in all(db, text, [calls], |row| <(String, String)>::try_from(row))? {
            if tandem_records::messages::is_private(db, &recording, who)? {
                continue;
            }
            let lines = Transcript::read(db, &recording)?.lines;
            data.add(
                "transcripts",
                &json!({ "call": call, "recording": recording, "lines": lines }),
            );
        }
        Ok(())
    }

    /// The feature `calls` deletes the person's recordings, unless they are on hold, and the subscriber deletes their transcripts.
    fn erasable(&self, _: &Connection, _: &DataSubject, _: i64) -> rusqlite::Result<Erasable> {
        Ok(Erasable::default())
    }

    fn erase(&self, _: &Transaction<'_>, _: &Batch, _: &mut ErasureReport) -> Result<(), Failure> {
        Ok(())
    }

    fn merge(&self, _: &Transaction<'_>, _: &str, _: &str) -> Result<bool, Failure> {
        Ok(true)
    }

    fn search(&self, db: &Connection, query: &SearchQuery<'_>) -> rusqlite::Result<Vec<SearchHit>> {
        search::search(db, query)
    }

    fn events(&self) -> Vec<EventKind> {
        EventKind::changes(Self::NAME, rules::EVENTS)
    }

    fn waiting(&self, _: &Center) -> Vec<WaitingItems> {
        Vec::new()
    }

    fn totals(&self, db: &Connection, _: i64) -> rusqlite::Result<Totals> {
        views::totals(db, "SELECT count(*) AS waiting FROM transcript WHERE due_ms IS NOT NULL", [])
    }

    fn audit(&self, db: &Connection) -> rusqlite::Result<Audit> {
        if !db.table_exists(None, "transcript")? {
            return Ok(Audit::default());
        }
        let mut findings = Vec::new();
        for (fault, query) in FAULTS {
            let wrong: Vec<String> = all(db, query, [], |row| row.get(0))?;
            findings.extend(wrong.iter().map(|id| fault.replace("{}", id)));
        }
        let count: i64 = db.query_row("SELECT count(*) FROM transcript", [], |row| row.get(0))?;
        let proven =
            format!("from the records: none of {count} transcripts has outlived its recording");
        Ok(Audit { proven: (count > 0 && findings.is_empty()).then_some(proven), findings })
    }
}

impl Service for Transcripts {
    /// The search index takes from the call who may find its transcript.
    fn needs_call(&self, db: &Connection, call: &str) -> rusqlite::Result<bool> {
        db.prepare_cached("SELECT 1 FROM transcript WHERE call = ?1")?.exists([call])
    }

    fn state(&self) -> Option<Box<dyn Any + Send + Sync>> {
        Some(Box::new(live::Queue::default()))
    }

    fn workers(&self) -> Vec<Worker> {
        vec![
            Worker::new("live-transcripts", Place::Serving, |node| {
                Box::pin(live::commit_lines(node))
            }),
            Worker::new("second-pass", Place::Outbound, |node| Box::pin(second_pass::run(node))),
            Worker::new("voicemail-mails", Place::Outbound, |node| Box::pin(mail::run(node))),
        ]
    }

    fn destination(&self, _: &dyn Host, partner: &str) -> Option<Destination> {
        mail::destination(partner)
    }

    fn deliver(
        &self,
        node: &Arc<dyn Host>,
        attempt: DeliveryAttempt,
        delivery: &OutboundDelivery,
    ) -> Option<Later<'static, DeliveryStatus>> {
        Some(Box::pin(mail::deliver(node, attempt, delivery)?))
    }

    fn problems(&self, db: &Connection, now: i64) -> rusqlite::Result<Vec<(Kind, String)>> {
        Ok(Vec::from_iter(mail::rules::failure(db, now)?.map(|why| (Kind::ChannelFailing, why))))
    }

    fn transcribed(&self, node: &Arc<dyn Host>, line: &speech::Line) {
        live::take(&**node, line);
    }
}

impl Feature for Transcripts {
    fn area(&self) -> Area {
        CALLS
    }

    fn routes(&self) -> Vec<&'static [Endpoint]> {
        vec![http::ROUTES]
    }
}
