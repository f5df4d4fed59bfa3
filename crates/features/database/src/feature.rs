//! The step, its alarm and its routes. The feature stores nothing, so it has nothing to tell the store.

use std::any::Any;

use rusqlite::Connection;
use tandem_api::database_query::DatabaseQuery;
use tandem_api::feature::Feature;
use tandem_api::routing::endpoint::{Area, Endpoint};
use tandem_center::Center;
use tandem_host::Host;
use tandem_host::alarms::Condition;
use tandem_host::service::{Later, Service};
use tandem_host::steps::{Step, StepResult};
use tandem_settings::config::permissions::SYSTEM;
use tandem_store::erasure::{Batch, Erasable, ErasureReport};
use tandem_store::views::{
    EventKind, Requester, SearchHit, SearchQuery, TimelineItem, TimelineQuery, Totals, WaitingItems,
};
use tandem_store::{Audit, Data, DataSubject, Failure, Handler, PersonalData, Transaction};

use crate::{Databases, http, step};

impl Feature for Databases {
    fn area(&self) -> Area {
        SYSTEM
    }

    fn routes(&self) -> Vec<&'static [Endpoint]> {
        vec![http::ROUTES]
    }
}

impl Service for Databases {
    fn state(&self) -> Option<Box<dyn Any + Send + Sync>> {
        Some(Box::<step::State>::default())
    }

    fn step<'a>(&self, node: &'a dyn Host, step: &'a Step) -> Option<Later<'a, StepResult>> {
        Some(Box::pin(step::run(node, step.owner(), DatabaseQuery::of(&step.request)?)))
    }

    fn alarms(&self, node: &dyn Host) -> Vec<Condition> {
        Vec::from_iter(step::alarm(node))
    }
}

impl Data for Databases {
    fn name(&self) -> &'static str {
        "database"
    }

    fn rules(&self) -> Vec<Handler> {
        Vec::new()
    }

    fn files(&self, _: &Connection, _: &str, _: usize) -> rusqlite::Result<Vec<String>> {
        Ok(Vec::new())
    }

    fn caller_ids(&self, _: &Connection, _: &DataSubject) -> rusqlite::Result<Vec<String>> {
        Ok(Vec::new())
    }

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
        Ok(Erasable { batch: Batch::default(), commands: Vec::new(), next: None })
    }

    fn erase(&self, _: &Transaction<'_>, _: &Batch, _: &mut ErasureReport) -> Result<(), Failure> {
        Ok(())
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
        Ok(Totals::new())
    }

    fn audit(&self, _: &Connection) -> rusqlite::Result<Audit> {
        Ok(Audit::default())
    }
}
