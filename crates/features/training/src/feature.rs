//! What this feature answers and adds: to the store, to the node and to the server.

use std::sync::Arc;

use rusqlite::Connection;
use tandem_api::feature::Feature;
use tandem_api::routing::endpoint::{Area, Endpoint};
use tandem_center::task::Roster;
use tandem_center::{AgentId, Center};
use tandem_host::service::Service;
use tandem_store::erasure::{Batch, Erasable, ErasureReport};
use tandem_store::views::{
    EventKind, Requester, SearchHit, SearchQuery, TimelineItem, TimelineQuery, Totals, WaitingItems,
};
use tandem_store::{Audit, Data, DataSubject, Failure, Handler, PersonalData, Transaction};

use crate::permissions::TRAINING;
use crate::{Learning, certified, events, http, overview};

impl Data for Learning {
    fn name(&self) -> &'static str {
        "training"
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

    /// Training is about staff, and has nothing about customers.
    fn timeline(
        &self,
        _: &Connection,
        _: &TimelineQuery<'_>,
    ) -> rusqlite::Result<Vec<TimelineItem>> {
        Ok(Vec::new())
    }

    fn export(
        &self,
        _: &Connection,
        _: &DataSubject,
        _: &Requester,
        _: &mut PersonalData,
    ) -> rusqlite::Result<()> {
        Ok(())
    }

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
        overview::search(db, query)
    }

    fn events(&self) -> Vec<EventKind> {
        events::all()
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

impl Service for Learning {
    fn amend_roster(&self, db: &Connection, roster: &mut Roster) -> rusqlite::Result<()> {
        let passed = certified(db)?.into_iter().filter_map(|(person, names)| {
            Some((AgentId::parse(&person).ok()?, names.into_iter().map(Arc::from).collect()))
        });
        roster.certified = passed.collect();
        Ok(())
    }
}

impl Feature for Learning {
    fn area(&self) -> Area {
        TRAINING
    }

    fn routes(&self) -> Vec<&'static [Endpoint]> {
        vec![http::ROUTES]
    }
}
