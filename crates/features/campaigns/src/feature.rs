//! What this feature answers and adds: to the store, to the node and to the server.

use std::any::Any;

use rusqlite::Connection;
use tandem_api::feature::Feature;
use tandem_api::routing::endpoint::{Area, Endpoint};
use tandem_center::Center;
use tandem_center::diagnostic::Diagnostic;
use tandem_center::objects::ObjectKey;
use tandem_history::declaration::Declaration;
use tandem_host::Host;
use tandem_host::alarms::Condition;
use tandem_host::configuration::ProposedChange;
use tandem_host::service::Service;
use tandem_host::workers::{Place, Worker};
use tandem_settings::config::references::ObjectUse;
use tandem_store::contact::{Contact, Refusal};
use tandem_store::erasure::{Batch, Erasable, ErasureReport};
use tandem_store::restore::Restore;
use tandem_store::views::{
    EventKind, Requester, SearchHit, SearchQuery, TimelineItem, TimelineQuery, Totals, WaitingItems,
};
use tandem_store::{Audit, Data, DataSubject, Failure, Handler, PersonalData, Transaction};

use crate::attempts::Attempts;
use crate::permissions::CAMPAIGNS;
use crate::reports::http::Exports;
use crate::{
    Campaigns, Guards, audit, callbacks, events, http, managing, opt_outs, overview, personal_data,
    reports, results, watch, worker,
};

impl Data for Campaigns {
    fn name(&self) -> &'static str {
        "campaigns"
    }

    fn rules(&self) -> Vec<Handler> {
        vec![
            Handler::of::<Self>(),
            Handler::of::<Guards>(),
            Handler::of::<Attempts>(),
            Handler::of::<Exports>(),
            Handler::of::<managing::Managing>(),
            Handler::of::<results::Results>(),
            Handler::of::<callbacks::Callbacks>(),
            Handler::of::<opt_outs::OptOuts>(),
        ]
    }

    fn files(&self, _: &Connection, _: &str, _: usize) -> rusqlite::Result<Vec<String>> {
        Ok(Vec::new())
    }

    fn caller_ids(&self, _: &Connection, _: &DataSubject) -> rusqlite::Result<Vec<String>> {
        Ok(Vec::new())
    }

    fn refusals(&self, db: &Connection, contact: Contact<'_>) -> rusqlite::Result<Vec<Refusal>> {
        match contact {
            Contact::Call { number } | Contact::Campaign { number, .. } => {
                crate::do_not_call::refusals(db, number)
            }
            Contact::Attempt { call } => {
                let is_allowed = crate::last_check::allows(db, call)?;
                Ok(Vec::from_iter((!is_allowed).then_some(Refusal::Attempt)))
            }
            Contact::Message { .. } => Ok(Vec::new()),
        }
    }

    fn repeat_decisions(&self, restore: &mut Restore<'_>) -> Result<(), Failure> {
        crate::restore::repeat(restore)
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
        _: &Requester,
        data: &mut PersonalData,
    ) -> rusqlite::Result<()> {
        personal_data::export(db, subject, data)
    }

    fn erasable(
        &self,
        db: &Connection,
        subject: &DataSubject,
        after: i64,
    ) -> rusqlite::Result<Erasable> {
        personal_data::erasable(db, subject, after)
    }

    fn erase(
        &self,
        tx: &Transaction<'_>,
        batch: &Batch,
        report: &mut ErasureReport,
    ) -> Result<(), Failure> {
        personal_data::erase(tx, batch, report)
    }

    /// Leads are known by their telephone numbers, not by a customer's id.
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

    fn audit(&self, db: &Connection) -> rusqlite::Result<Audit> {
        audit::audit(db)
    }
}

impl Service for Campaigns {
    fn consequences(
        &self,
        db: &Connection,
        change: &dyn ProposedChange,
    ) -> rusqlite::Result<Vec<Diagnostic>> {
        callbacks::leavers::consequences(db, change)
    }

    fn uses(&self, db: &Connection, target: &ObjectKey) -> rusqlite::Result<Vec<ObjectUse>> {
        let key @ ("queue" | "flow") = &*target.kind else { return Ok(Vec::new()) };
        let text = "SELECT number, settings ->> 'name' FROM campaign
                    WHERE state <> 'finished' AND settings ->> ?1 = ?2 ORDER BY number";
        tandem_store::all(db, text, [key, &*target.id], |row| {
            let (id, name) = (row.get::<_, i64>(0)?.to_string(), row.get(1)?);
            Ok(ObjectUse { kind: "campaign".to_owned(), id, key: key.to_owned(), name })
        })
    }

    fn copied(&self) -> Option<Declaration> {
        Some(crate::copy::COPY)
    }

    fn state(&self) -> Option<Box<dyn Any + Send + Sync>> {
        Some(Box::new(watch::Alarms::default()))
    }

    fn alarms(&self, node: &dyn Host) -> Vec<Condition> {
        watch::alarms(node)
    }

    fn workers(&self) -> Vec<Worker> {
        vec![Worker::new("campaigns", Place::Outbound, |node| Box::pin(worker::run(node)))]
    }
}

impl Feature for Campaigns {
    fn area(&self) -> Area {
        CAMPAIGNS
    }

    fn routes(&self) -> Vec<&'static [Endpoint]> {
        // Planning comes last: its `{campaign}` would take the fixed paths of the others.
        vec![
            opt_outs::http::ROUTES,
            callbacks::http::ROUTES,
            results::http::ROUTES,
            managing::http::ROUTES,
            reports::http::ROUTES,
            http::agents::ROUTES,
            crate::lists::http::ROUTES,
            http::do_not_call::ROUTES,
            http::supervising::ROUTES,
            http::consent::ROUTES,
            http::planning::ROUTES,
        ]
    }
}
