//! What this feature answers and adds: to the store, to the node and to the server.

use rusqlite::Connection;
use tandem_api::feature::Feature;
use tandem_api::routing::endpoint::{Area, Endpoint};
use tandem_campaigns::permissions::CAMPAIGNS;
use tandem_center::Center;
use tandem_host::Host;
use tandem_host::service::{Later, Service};
use tandem_host::steps::{Step, StepResult};
use tandem_store::erasure::{Batch, Erasable, ErasureReport};
use tandem_store::views::{
    EventKind, Requester, SearchHit, SearchQuery, TimelineItem, TimelineQuery, Totals, WaitingItems,
};
use tandem_store::{Audit, Data, DataSubject, Failure, Handler, PersonalData, Transaction};

use crate::{Sales, audit, http, personal_data, step};

impl Data for Sales {
    fn name(&self) -> &'static str {
        "sales"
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

    /// The work order stands for a sales order, here and in the search, the events and the totals.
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
        requester: &Requester,
        data: &mut PersonalData,
    ) -> rusqlite::Result<()> {
        personal_data::export(db, &subject.customer, requester.now, data)
    }

    fn erasable(
        &self,
        db: &Connection,
        subject: &DataSubject,
        after: i64,
    ) -> rusqlite::Result<Erasable> {
        personal_data::find(db, &subject.customer, after)
    }

    fn erase(
        &self,
        tx: &Transaction<'_>,
        batch: &Batch,
        report: &mut ErasureReport,
    ) -> Result<(), Failure> {
        Ok(personal_data::erase(tx, batch, report)?)
    }

    fn merge(&self, tx: &Transaction<'_>, duplicate: &str, kept: &str) -> Result<bool, Failure> {
        Ok(personal_data::merge(tx, duplicate, kept)?)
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

    fn audit(&self, db: &Connection) -> rusqlite::Result<Audit> {
        audit::audit(db)
    }
}

impl Service for Sales {
    fn step<'a>(&self, node: &'a dyn Host, step: &'a Step) -> Option<Later<'a, StepResult>> {
        (step.request.operation == step::CUSTOMER).then(|| Box::pin(step::run(node, step)) as _)
    }
}

impl Feature for Sales {
    fn area(&self) -> Area {
        CAMPAIGNS
    }

    fn routes(&self) -> Vec<&'static [Endpoint]> {
        vec![http::ROUTES, crate::import::ROUTES]
    }
}
