//! What this feature answers and adds: to the store, to the node and to the server.

use rusqlite::Connection;
use tandem_api::feature::Feature;
use tandem_api::routing::endpoint::{Area, Endpoint};
use tandem_center::Center;
use tandem_history::declaration::Declaration;
use tandem_host::service::Service;
use tandem_settings::config::permissions::CALLS;
use tandem_store::erasure::{Batch, Erasable, ErasureReport};
use tandem_store::restore::Restore;
use tandem_store::views::{
    EventKind, Requester, SearchHit, SearchQuery, TimelineItem, TimelineQuery, Totals, WaitingItems,
};
use tandem_store::{Audit, Data, DataSubject, Failure, Handler, PersonalData, Transaction};

use crate::{Calls, erasure, events, http, overview, timeline};

impl Data for Calls {
    fn name(&self) -> &'static str {
        "calls"
    }

    fn rules(&self) -> Vec<Handler> {
        (self.node_rules)()
    }

    fn files(&self, _: &Connection, _: &str, _: usize) -> rusqlite::Result<Vec<String>> {
        Ok(Vec::new())
    }

    fn caller_ids(&self, _: &Connection, _: &DataSubject) -> rusqlite::Result<Vec<String>> {
        Ok(Vec::new())
    }

    fn repeat_decisions(&self, restore: &mut Restore<'_>) -> Result<(), Failure> {
        crate::restore::repeat(restore)
    }

    fn timeline(
        &self,
        db: &Connection,
        query: &TimelineQuery<'_>,
    ) -> rusqlite::Result<Vec<TimelineItem>> {
        timeline::page(db, query)
    }

    fn export(
        &self,
        db: &Connection,
        subject: &DataSubject,
        who: &Requester,
        data: &mut PersonalData,
    ) -> rusqlite::Result<()> {
        timeline::export(db, (subject, who), data)
    }

    fn erasable(
        &self,
        db: &Connection,
        subject: &DataSubject,
        after: i64,
    ) -> rusqlite::Result<Erasable> {
        erasure::find(db, subject, after)
    }

    fn erase(
        &self,
        tx: &Transaction<'_>,
        batch: &Batch,
        report: &mut ErasureReport,
    ) -> Result<(), Failure> {
        erasure::erase(tx, batch, report)
    }

    fn merge(&self, tx: &Transaction<'_>, duplicate: &str, kept: &str) -> Result<bool, Failure> {
        Ok(tandem_records::customer_links::merge(tx, duplicate, kept)?)
    }

    fn search(&self, db: &Connection, query: &SearchQuery<'_>) -> rusqlite::Result<Vec<SearchHit>> {
        overview::search(db, query)
    }

    fn events(&self) -> Vec<EventKind> {
        events::all()
    }

    fn waiting(&self, center: &Center) -> Vec<WaitingItems> {
        overview::waiting(center)
    }

    fn totals(&self, db: &Connection, now: i64) -> rusqlite::Result<Totals> {
        overview::totals(db, now)
    }

    fn audit(&self, _: &Connection) -> rusqlite::Result<Audit> {
        Ok(Audit::default())
    }
}

impl Service for Calls {
    fn copied(&self) -> Option<Declaration> {
        Some(crate::copy::COPY)
    }
}

impl Feature for Calls {
    fn area(&self) -> Area {
        CALLS
    }

    fn routes(&self) -> Vec<&'static [Endpoint]> {
        vec![http::ROUTES]
    }
}
