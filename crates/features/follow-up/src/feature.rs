//! What this feature answers and adds: to the store, to the node and to the server.

use rusqlite::Connection;
use tandem_api::feature::Feature;
use tandem_api::routing::endpoint::{Area, Endpoint};
use tandem_campaigns::permissions::CAMPAIGNS;
use tandem_center::Center;
use tandem_host::service::Service;
use tandem_host::workers::{Place, Worker};
use tandem_protocol::alarm::Kind;
use tandem_store::erasure::{Batch, Erasable, ErasureReport};
use tandem_store::views::{
    EventKind, Requester, SearchHit, SearchQuery, TimelineItem, TimelineQuery, Totals, WaitingItems,
};
use tandem_store::{
    Audit, Data, DataSubject, Failure, Handler, PersonalData, Rules as _, Transaction,
};

use crate::alarms;
use crate::{FollowUp, http, personal_data, status, worker};

impl Data for FollowUp {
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

    /// Calls and notices are in the timeline as items of campaigns and conversations.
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
        _: &Requester,
        data: &mut PersonalData,
    ) -> rusqlite::Result<()> {
        personal_data::export(db, subject, data)
    }

    fn erasable(
        &self,
        db: &Connection,
        subject: &DataSubject,
        _: i64,
    ) -> rusqlite::Result<Erasable> {
        personal_data::erasable(db, subject)
    }

    fn erase(
        &self,
        tx: &Transaction<'_>,
        batch: &Batch,
        report: &mut ErasureReport,
    ) -> Result<(), Failure> {
        Ok(personal_data::erase(tx, batch, report)?)
    }

    fn merge(&self, _: &Transaction<'_>, _: &str, _: &str) -> Result<bool, Failure> {
        Ok(true)
    }

    fn search(&self, _: &Connection, _: &SearchQuery<'_>) -> rusqlite::Result<Vec<SearchHit>> {
        Ok(Vec::new())
    }

    fn events(&self) -> Vec<EventKind> {
        Vec::new()
    }

    fn waiting(&self, _: &Center) -> Vec<WaitingItems> {
        Vec::new()
    }

    fn totals(&self, _: &Connection, _: i64) -> rusqlite::Result<Totals> {
        Ok(Totals::default())
    }

    fn audit(&self, _: &Connection) -> rusqlite::Result<Audit> {
        Ok(Audit::default())
    }
}

impl Service for FollowUp {
    fn workers(&self) -> Vec<Worker> {
        vec![Worker::new("follow-up", Place::Outbound, |node| Box::pin(worker::run(node)))]
    }

    fn problems(&self, db: &Connection, now: i64) -> rusqlite::Result<Vec<(Kind, String)>> {
        let failing = status::alarms(db, now)?;
        let more = match failing.len() {
            0 | 1 => String::new(),
            count => format!(" (and {} more)", count - 1),
        };
        Ok(Vec::from_iter(
            failing.first().map(|first| (alarms::LIST_SOURCE_FAILING, format!("{first}{more}"))),
        ))
    }
}

impl Feature for FollowUp {
    fn area(&self) -> Area {
        CAMPAIGNS
    }

    fn routes(&self) -> Vec<&'static [Endpoint]> {
        vec![http::ROUTES]
    }
}
