//! What the program needs of this feature. Its rows hold nothing about customers.

use std::any::Any;
use std::sync::{Arc, Mutex, Weak};

use rusqlite::Connection;
use tandem_api::feature::Feature;
use tandem_api::routing::endpoint::{Area, Endpoint};
use tandem_center::Center;
use tandem_host::Host;
use tandem_host::alarms::Condition;
use tandem_host::service::Service;
use tandem_host::workers::{Place, Worker};
use tandem_node::node::Node;
use tandem_settings::config::permissions::SYSTEM;
use tandem_store::erasure::{Batch, Erasable, ErasureReport};
use tandem_store::views::{
    EventKind, Requester, SearchHit, SearchQuery, TimelineItem, TimelineQuery, Totals, WaitingItems,
};
use tandem_store::{Audit, Data, DataSubject, Failure, Handler, PersonalData, Transaction};

use super::alarms;
use super::rows::BackupRules;
use super::{Backups, Observed, disk, observed, routes, worker};

impl Feature for Backups {
    fn area(&self) -> Area {
        SYSTEM
    }

    fn routes(&self) -> Vec<&'static [Endpoint]> {
        vec![routes::ROUTES]
    }
}

impl Service for Backups {
    fn state(&self) -> Option<Box<dyn Any + Send + Sync>> {
        Some(Box::<Mutex<Observed>>::default())
    }

    fn workers(&self) -> Vec<Worker> {
        vec![
            // A restore that is being tried out must leave the real centre's backups alone.
            Worker::new("backups", Place::Outbound, |host| Box::pin(worker::run(node_of(&host)))),
            Worker::new("disk-growth", Place::Serving, |host| {
                Box::pin(disk::watch(node_of(&host)))
            }),
        ]
    }

    fn alarms(&self, node: &dyn Host) -> Vec<Condition> {
        let failed =
            |detail| Condition { kind: alarms::BACKUP_FAILED, about: None, detail, mark: None };
        Vec::from_iter(observed(node).alarm.clone().map(failed))
    }
}

/// Backups are the program's own feature, and work on the whole node.
fn node_of(host: &Weak<dyn Host>) -> Weak<Node> {
    host.upgrade().and_then(Node::of_host).as_ref().map_or_else(Weak::new, Arc::downgrade)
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
