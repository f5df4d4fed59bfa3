//! What this feature answers and adds: to the store, to the node and to the server.

use futures_util::future::LocalBoxFuture;
use rusqlite::Connection;
use tandem_api::auth::principal::Principal;
use tandem_api::feature::Feature;
use tandem_api::routing::endpoint::{Area, Endpoint};
use tandem_api::state::Api;
use tandem_center::Center;
use tandem_host::service::Service;
use tandem_protocol::error::ErrorBody;
use tandem_store::erasure::{Batch, Erasable, ErasureReport};
use tandem_store::views::{
    EventKind, Requester, SearchHit, SearchQuery, TimelineItem, TimelineQuery, Totals, WaitingItems,
};
use tandem_store::{Audit, Data, DataSubject, Failure, Handler, PersonalData, Transaction};

use crate::permissions::KNOWLEDGE;
use crate::{Knowledge, erasure, events, http, overview};

impl Data for Knowledge {
    fn name(&self) -> &'static str {
        "knowledge"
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

    /// Reading an article is no contact with the customer.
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
        erasure::export(db, subject, data)
    }

    fn erasable(
        &self,
        db: &Connection,
        subject: &DataSubject,
        _: i64,
    ) -> rusqlite::Result<Erasable> {
        erasure::find(db, subject)
    }

    fn erase(
        &self,
        tx: &Transaction<'_>,
        batch: &Batch,
        report: &mut ErasureReport,
    ) -> Result<(), Failure> {
        erasure::erase(tx, batch, report)
    }

    /// No row has a customer's id.
    fn merge(&self, _: &Transaction<'_>, _: &str, _: &str) -> Result<bool, Failure> {
        Ok(true)
    }

    fn search(&self, db: &Connection, query: &SearchQuery<'_>) -> rusqlite::Result<Vec<SearchHit>> {
        overview::search(db, query)
    }

    fn events(&self) -> Vec<EventKind> {
        events::all()
    }

    fn waiting(&self, _: &Center) -> Vec<WaitingItems> {
        Vec::new()
    }

    fn totals(&self, db: &Connection, now: i64) -> rusqlite::Result<Totals> {
        overview::totals(db, now)
    }

    fn audit(&self, _: &Connection) -> rusqlite::Result<Audit> {
        Ok(Audit::default())
    }
}

impl Service for Knowledge {}

impl Feature for Knowledge {
    fn area(&self) -> Area {
        KNOWLEDGE
    }

    fn routes(&self) -> Vec<&'static [Endpoint]> {
        vec![http::ROUTES]
    }

    fn can_read_file<'a>(
        &self,
        api: &'a Api,
        who: &'a Principal,
        number: i64,
        hash: &'a str,
    ) -> LocalBoxFuture<'a, Result<bool, ErrorBody>> {
        Box::pin(http::can_read_file(api, who, number, hash.to_owned()))
    }
}
