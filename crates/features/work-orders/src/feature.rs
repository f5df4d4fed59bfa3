//! What this feature answers and adds: to the store, to the node and to the server.

use futures_util::future::LocalBoxFuture;
use rusqlite::Connection;
use tandem_api::auth::principal::Principal;
use tandem_api::feature::Feature;
use tandem_api::routing::endpoint::{Area, Endpoint};
use tandem_api::state::Api;
use tandem_center::diagnostic::Diagnostic;
use tandem_center::entry::Entry;
use tandem_center::flow::{Flow, StepName};
use tandem_center::{Center, Directory};
use tandem_history::declaration::Declaration;
use tandem_host::Host;
use tandem_host::configuration::ProposedChange;
use tandem_host::service::{Configured, Later, Service};
use tandem_host::steps::{Step, StepResult};
use tandem_protocol::alarm::Kind;
use tandem_protocol::error::ErrorBody;
use tandem_settings::config::Config;
use tandem_settings::config::types::{HttpUrl, Secret};
use tandem_store::clock::FutureRows;
use tandem_store::erasure::{Batch, Erasable, ErasureReport};
use tandem_store::views::{
    EventKind, Requester, SearchHit, SearchQuery, TimelineItem, TimelineQuery, Totals, WaitingItems,
};
use tandem_store::{Audit, Data, DataSubject, Failure, Handler, PersonalData, Transaction};

use crate::alarms;
use crate::command::OrderCommand;
use crate::permissions::WORK_ORDERS;
use crate::settings::Partner;
use crate::setup::Setup;
use crate::{Orders, erasure, events, http, overview, query, step, timeline};

impl Data for Orders {
    fn name(&self) -> &'static str {
        "work-orders"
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
        timeline::page(db, query)
    }

    fn export(
        &self,
        db: &Connection,
        subject: &DataSubject,
        requester: &Requester,
        data: &mut PersonalData,
    ) -> rusqlite::Result<()> {
        timeline::export(db, subject, requester, data)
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
        erasure::merge(tx, duplicate, kept)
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

    fn audit(&self, db: &Connection) -> rusqlite::Result<Audit> {
        let (proven, findings) = crate::audit::audit(db)?;
        Ok(Audit { proven, findings })
    }
}

impl Service for Orders {
    fn consequences(
        &self,
        db: &Connection,
        change: &dyn ProposedChange,
    ) -> rusqlite::Result<Vec<Diagnostic>> {
        crate::preview::consequences(db, change)
    }

    fn copied(&self) -> Option<Declaration> {
        Some(crate::copy::COPY)
    }

    fn step<'a>(&self, node: &'a dyn Host, step: &'a Step) -> Option<Later<'a, StepResult>> {
        let is_own = step::ORDER.verbs.iter().any(|verb| verb.operation == step.request.operation);
        is_own.then(|| Box::pin(step::run(node, step)) as _)
    }

    fn setup(&self, db: &Connection, of: &Configured<'_>) -> rusqlite::Result<Option<Entry>> {
        let setup = Setup::of(of.config, of.directory).in_centre_zone(of.config);
        let setup = Box::new(setup.with_staff(db, of)?);
        let differs = *setup != Setup::latest(db)?.1;
        Ok(differs.then(|| {
            tandem_store::entry::<Self>(None, &OrderCommand::SetUp { setup, seen: of.seen })
        }))
    }

    fn broken_references(&self, flow: &Flow, config: &Config) -> Vec<(StepName, Diagnostic)> {
        step::broken_references(flow, config)
    }

    fn check_change(&self, before: &Config, after: &Config) -> Vec<Diagnostic> {
        crate::settings::widened_units(before, after)
    }

    fn secrets<'a>(&self, config: &'a Config) -> Vec<&'a Secret> {
        config.all::<Partner>().iter().filter_map(|partner| partner.secret.as_ref()).collect()
    }

    fn partner_webhook(&self, config: &Config, id: &str) -> Option<(HttpUrl, Option<Secret>)> {
        let partner = config.find::<Partner>(id)?;
        Some((partner.webhook.clone()?, partner.secret.clone()))
    }

    fn fingerprint(&self, config: &Config) -> Vec<u8> {
        postcard::to_vec(&Setup::of(config, &Directory::default()))
            .expect("a setup has a postcard form")
    }

    fn count_future(
        &self,
        db: &Connection,
        now: i64,
        rows: &mut FutureRows,
    ) -> rusqlite::Result<()> {
        rows.orders = crate::shared::count_after(db, now)?;
        Ok(())
    }

    fn problems(&self, db: &Connection, now: i64) -> rusqlite::Result<Vec<(Kind, String)>> {
        let unknown = query::provisional(db)?.map(|order| {
            (alarms::HOLIDAYS_UNKNOWN, format!("order {order} is due in a year without holidays"))
        });
        // An hour is more than a query waits.
        let misdated = crate::shared::first_open_after(db, now + 3_600_000)?.map(|order| {
            (alarms::ORDERS_MISDATED, format!("order {order} is dated in the future"))
        });
        Ok(unknown.into_iter().chain(misdated).collect())
    }
}

impl Feature for Orders {
    fn area(&self) -> Area {
        WORK_ORDERS
    }

    fn routes(&self) -> Vec<&'static [Endpoint]> {
        vec![http::files::ROUTES, http::table::ROUTES, http::suggestions::ROUTES, http::ROUTES]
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

    fn topics<'a>(
        &self,
        api: &'a Api,
        who: &'a Principal,
        phone: &'a str,
    ) -> LocalBoxFuture<'a, Result<String, ErrorBody>> {
        Box::pin(http::open_orders(api, who, phone))
    }
}
