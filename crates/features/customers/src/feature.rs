//! What this feature answers and adds: to the store, to the node and to the server.

use std::sync::Arc;

use futures_util::future::LocalBoxFuture;
use rusqlite::Connection;
use tandem_api::auth::principal::Principal;
use tandem_api::feature::{CustomerLookup, Feature};
use tandem_api::routing::endpoint::{Area, Endpoint};
use tandem_api::state::Api;
use tandem_center::Center;
use tandem_center::diagnostic::Diagnostic;
use tandem_center::entry::Entry;
use tandem_history::declaration::Declaration;
use tandem_host::Host;
use tandem_host::configuration::ProposedChange;
use tandem_host::service::{Configured, Later, Service};
use tandem_protocol::happened::EventView;
use tandem_store::erasure::{Batch, Erasable, ErasureReport};
use tandem_store::jobs::JobRow;
use tandem_store::restore::Restore;
use tandem_store::views::{
    EventKind, Requester, SearchHit, SearchQuery, TimelineItem, TimelineQuery, Totals, WaitingItems,
};
use tandem_store::{Audit, Data, DataSubject, Failure, Handler, PersonalData, Transaction};

use crate::customer_data::CustomerData;
use crate::erasure_job::{self, CustomerErasure};
use crate::links::job::LinkCalls;
use crate::links::{CallLinks, job as link_job};
use crate::numbering::{self, CustomerNumbering};
use crate::permissions::CUSTOMERS;
use crate::rows::Customers;
use crate::{erasure, http, overview};

impl Data for Customers {
    fn name(&self) -> &'static str {
        "customers"
    }

    fn rules(&self) -> Vec<Handler> {
        vec![
            Handler::of::<CustomerNumbering>(),
            Handler::of::<Self>(),
            Handler::of::<CustomerData>(),
            Handler::of::<CallLinks>(),
        ]
    }

    fn files(&self, _: &Connection, _: &str, _: usize) -> rusqlite::Result<Vec<String>> {
        Ok(Vec::new())
    }

    fn caller_ids(&self, _: &Connection, _: &DataSubject) -> rusqlite::Result<Vec<String>> {
        Ok(Vec::new())
    }

    fn holds_call(&self, db: &Connection, call: &str) -> rusqlite::Result<bool> {
        crate::holds::cover_call(db, call)
    }

    fn repeat_decisions(&self, restore: &mut Restore<'_>) -> Result<(), Failure> {
        crate::restore::repeat(restore)
    }

    /// The customer's record heads the timeline, and is no item of it.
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

    /// The command that merges writes both records itself.
    fn merge(&self, _: &Transaction<'_>, _: &str, _: &str) -> Result<bool, Failure> {
        Ok(true)
    }

    fn search(&self, db: &Connection, query: &SearchQuery<'_>) -> rusqlite::Result<Vec<SearchHit>> {
        overview::search(db, query)
    }

    fn events(&self) -> Vec<EventKind> {
        Vec::new()
    }

    fn waiting(&self, _: &Center) -> Vec<WaitingItems> {
        Vec::new()
    }

    fn totals(&self, db: &Connection, _: i64) -> rusqlite::Result<Totals> {
        overview::totals(db)
    }

    fn audit(&self, _: &Connection) -> rusqlite::Result<Audit> {
        Ok(Audit::default())
    }
}

tandem_center::diagnostics! {
    will_change_country(count):
        "The stored customers ({count}) keep their numbers. Numbers without a country code will be read differently, so callers may not be recognised.",
        "已有的 {count} 位客户的号码保持不变。不带国家代码的号码将按新的规则解析，来电可能无法匹配到客户。";
}

impl Service for Customers {
    fn consequences(
        &self,
        db: &Connection,
        change: &dyn ProposedChange,
    ) -> rusqlite::Result<Vec<Diagnostic>> {
        let [old, new] = [change.before(), change.after()].map(|of| of.numbering().rule().country);
        if old.is_empty() || old == new {
            return Ok(Vec::new());
        }
        let count: i64 = db.query_row("SELECT count(*) FROM customer", [], |row| row.get(0))?;
        Ok(Vec::from_iter((count > 0).then(|| will_change_country(count))))
    }

    fn copied(&self) -> Option<Declaration> {
        Some(crate::copy::COPY)
    }

    fn setup(&self, db: &Connection, of: &Configured<'_>) -> rusqlite::Result<Option<Entry>> {
        numbering::setup(db, &of.directory.dial_plan(of.config.numbering().rule()))
    }

    fn prepare_step(
        &self,
        node: &Arc<dyn Host>,
        job: &JobRow,
    ) -> Option<Later<'static, anyhow::Result<Vec<u8>>>> {
        if job.cursor::<LinkCalls>().is_some() {
            return Some(Box::pin(std::future::ready(link_job::prepare(node))));
        }
        let cursor = job.cursor::<CustomerErasure>()?;
        Some(Box::pin(erasure_job::prepare(Arc::clone(node), cursor)))
    }
}

impl Feature for Customers {
    fn area(&self) -> Area {
        CUSTOMERS
    }

    fn routes(&self) -> Vec<&'static [Endpoint]> {
        vec![
            http::ROUTES,
            http::views::ROUTES,
            http::customer_data::ROUTES,
            http::call_customer::ROUTES,
            http::holds::ROUTES,
        ]
    }

    fn customer_lookup(&self, who: &Principal) -> Option<CustomerLookup> {
        let look_up: CustomerLookup = crate::links::named_customer;
        who.may(crate::permissions::EDIT_CUSTOMERS).then_some(look_up)
    }

    fn introduce<'a>(
        &self,
        api: &'a Api,
        agent: &'a str,
        events: &'a mut [EventView],
    ) -> LocalBoxFuture<'a, ()> {
        Box::pin(http::introduce(api, agent, events))
    }
}
