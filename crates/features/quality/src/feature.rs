//! What this feature answers and adds: to the store, to the node and to the server.

use rusqlite::Connection;
use tandem_api::feature::Feature;
use tandem_api::routing::endpoint::{Area, Endpoint};
use tandem_center::Center;
use tandem_host::service::Service;
use tandem_host::workers::{Place, Worker};
use tandem_store::erasure::{Batch, Erasable, ErasureReport};
use tandem_store::views::{
    self, EventKind, Requester, SearchHit, SearchQuery, TimelineItem, TimelineQuery, Totals,
    WaitingItems,
};
use tandem_store::{
    Audit, Data, DataSubject, Failure, Handler, PersonalData, Rules as _, Transaction,
};

use crate::permissions::QUALITY;
use crate::{Quality, command, http, personal_data, worker};

impl Data for Quality {
    fn name(&self) -> &'static str {
        Self::NAME
    }

    fn rules(&self) -> Vec<Handler> {
        vec![Handler::of::<Self>()]
    }

    fn files(&self, _: &Connection, _: &str, _: usize) -> rusqlite::Result<Vec<String>> {
        Ok(Vec::new())
    }

    fn caller_ids(&self, _: &Connection, _: &DataSubject) -> rusqlite::Result<Vec<String>> {
        Ok(Vec::new())
    }

    fn timeline(
        &self,
        db: &Connection,
        query: &TimelineQuery<'_>,
    ) -> rusqlite::Result<Vec<TimelineItem>> {
        personal_data::timeline(db, query)
    }

    fn export(
        &self,
        db: &Connection,
        subject: &DataSubject,
        requester: &Requester,
        data: &mut PersonalData,
    ) -> rusqlite::Result<()> {
        personal_data::export(db, subject, requester, data)
    }

    fn search(&self, db: &Connection, query: &SearchQuery<'_>) -> rusqlite::Result<Vec<SearchHit>> {
        personal_data::search(db, query)
    }

    fn totals(&self, db: &Connection, _: i64) -> rusqlite::Result<Totals> {
        let text = "SELECT (SELECT count(*) FROM quality_pending) AS contacts_to_inspect,
                           (SELECT count(*) FROM quality_finding WHERE state IN ('open', 'unclear')) AS open_findings,
                           count(*) FILTER (WHERE state = 'open') AS open_reviews, count(*) FILTER (WHERE state = 'appealed') AS appeals
                    FROM quality_review WHERE state IN ('open', 'appealed')";
        views::totals(db, text, [])
    }

    fn audit(&self, _: &Connection) -> rusqlite::Result<Audit> {
        Ok(Audit::default())
    }

    /// The subscriber erases the comments on a contact together with it.
    fn erasable(&self, _: &Connection, _: &DataSubject, _: i64) -> rusqlite::Result<Erasable> {
        Ok(Erasable::default())
    }

    fn erase(&self, _: &Transaction<'_>, _: &Batch, _: &mut ErasureReport) -> Result<(), Failure> {
        Ok(())
    }

    fn merge(&self, _: &Transaction<'_>, _: &str, _: &str) -> Result<bool, Failure> {
        Ok(true)
    }

    fn events(&self) -> Vec<EventKind> {
        EventKind::changes(Self::NAME, command::EVENTS)
    }

    fn waiting(&self, _: &Center) -> Vec<WaitingItems> {
        Vec::new()
    }
}

impl Service for Quality {
    /// Reviews and open findings show their call, and change its figures.
    fn needs_call(&self, db: &Connection, call: &str) -> rusqlite::Result<bool> {
        let text = "SELECT 1 FROM quality_review WHERE kind = 'call' AND contact = ?1
                    UNION ALL SELECT 1 FROM quality_pending WHERE kind = 'call' AND contact = ?1
                    UNION ALL SELECT 1 FROM quality_finding WHERE kind = 'call' AND contact = ?1 AND +state IN ('open', 'unclear')";
        db.prepare_cached(text)?.exists([call])
    }

    fn workers(&self) -> Vec<Worker> {
        vec![
            Worker::new("inspection", Place::Serving, |node| Box::pin(worker::quick(node))),
            Worker::new("slow-inspection", Place::Outbound, |node| Box::pin(worker::slow(node))),
        ]
    }
}

impl Feature for Quality {
    fn area(&self) -> Area {
        QUALITY
    }

    fn routes(&self) -> Vec<&'static [Endpoint]> {
        vec![http::setup::ROUTES, http::reviews::ROUTES]
    }
}
