//! What the program needs of this feature. Its rows hold nothing about customers.

use std::any::Any;
use std::sync::Mutex;

use rusqlite::Connection;
use tandem_center::Center;
use tandem_http::endpoint::{Area, Endpoint};
use tandem_http::feature::Feature;
use tandem_node::alarms::Condition;
use tandem_node::features::Service;
use tandem_node::node::Node;
use tandem_node::workers::{Place, Worker};
use tandem_protocol::alarm::Kind;
use tandem_store::erasure::{Batch, Erasable, ErasureReport};
use tandem_store::views::{
    EventKind, Requester, SearchHit, SearchQuery, TimelineItem, TimelineQuery, Totals, WaitingItems,
};
use tandem_store::{Audit, Data, DataSubject, Failure, Handler, PersonalData, Transaction};

use super::rows::BackupRules;
use super::{Backups, Observed, disk, observed, routes, worker};

impl Feature for Backups {
    fn area(&self) -> Area {
        Area::System
    }

    fn routes(&self) -> &'static [&'static [Endpoint]] {
        &[routes::ROUTES]
    }
}

impl Service for Backups {
    fn state(&self) -> Option<Box<dyn Any + Send + Sync>> {
        Some(Box::<Mutex<Observed>>::default())
    }

    fn workers(&self) -> Vec<Worker> {
        vec![
            // A restore that is being tried out must leave the real centre's backups alone.
            Worker::new("backups", Place::Outbound, |node| Box::pin(worker::run(node))),
            Worker::new("disk-growth", Place::Serving, |node| Box::pin(disk::watch(node))),
        ]
    }

    fn alarms(&self, node: &Node) -> Vec<Condition> {
        let failed =
            |detail| Condition { kind: Kind::BackupFailed, about: None, detail, mark: None };
        Vec::from_iter(observed(node).alarm.clone().map(failed))
    }
}

impl Data for Backups {
    fn name(&self) -> &'static str {
        "backups"
    }

    fn rules(&self) -> Vec<Handler> {
        vec![Handler::of::<BackupRules>()]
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
