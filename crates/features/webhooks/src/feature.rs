//! What webhooks give the store, the node and the server.

use std::any::Any;

use rusqlite::Connection;
use tandem_api::feature::{Feature, Webhook};
use tandem_api::routing::endpoint::{Area, Endpoint};
use tandem_center::Center;
use tandem_host::Host;
use tandem_host::service::Service;
use tandem_host::workers::{Place, Worker};
use tandem_protocol::alarm::{Alarm, Kind};
use tandem_settings::config::permissions::SYSTEM;
use tandem_store::erasure::{Batch, Erasable, ErasureReport};
use tandem_store::views::{
    self, EventKind, Requester, SearchHit, SearchQuery, TimelineItem, TimelineQuery, Totals,
    WaitingItems,
};
use tandem_store::{
    Audit, Data, DataSubject, Failure, Handler, PersonalData, Rules as _, Transaction, all,
};

use crate::{Webhooks, alarms, catalogue, endpoint, erasure, http, sender};

impl Feature for Webhooks {
    fn area(&self) -> Area {
        SYSTEM
    }

    fn routes(&self) -> Vec<&'static [Endpoint]> {
        vec![http::ROUTES]
    }

    fn webhooks(&self) -> Vec<Webhook> {
        catalogue::webhooks()
    }
}

impl Service for Webhooks {
    fn state(&self) -> Option<Box<dyn Any + Send + Sync>> {
        Some(Box::<alarms::Uncommitted>::default())
    }

    fn workers(&self) -> Vec<Worker> {
        vec![
            Worker::new("webhooks", Place::Outbound, |node| Box::pin(sender::run(node))),
            Worker::new("alarm-events", Place::Everywhere, |node| Box::pin(alarms::run(node))),
        ]
    }

    fn problems(&self, db: &Connection, now: i64) -> rusqlite::Result<Vec<(Kind, String)>> {
        let found: Vec<_> = endpoint::list(db)?.iter().filter_map(|to| to.problem(now)).collect();
        Ok(Vec::from_iter(
            (!found.is_empty()).then(|| (alarms::ENDPOINT_FAILING, found.join("; "))),
        ))
    }

    fn alarm_changed(&self, node: &dyn Host, alarm: &Alarm, is_raised: bool) {
        alarms::note(node, alarm, is_raised);
    }
}

impl Data for Webhooks {
    fn name(&self) -> &'static str {
        Self::NAME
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
        _: &Connection,
        _: &TimelineQuery<'_>,
    ) -> rusqlite::Result<Vec<TimelineItem>> {
        Ok(Vec::new())
    }

    /// Payloads only repeat what other features export.
    fn export(
        &self,
        _: &Connection,
        _: &DataSubject,
        _: &Requester,
        _: &mut PersonalData,
    ) -> rusqlite::Result<()> {
        Ok(())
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
        Ok(erasure::erase(tx, batch, report)?)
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

    fn totals(&self, db: &Connection, _: i64) -> rusqlite::Result<Totals> {
        let text = "SELECT coalesce(sum(waiting), 0) AS waiting, coalesce(sum(failed), 0) AS failed FROM webhook_endpoint";
        views::totals(db, text, [])
    }

    fn audit(&self, db: &Connection) -> rusqlite::Result<Audit> {
        if !db.table_exists(None, "webhook_due")? {
            return Ok(Audit::default());
        }
        let text = "SELECT 'webhook delivery ' || number || ' waits, but is not scheduled' FROM outbox
                    WHERE subject = 'webhooks' AND state = 'waiting'
                      AND NOT EXISTS (SELECT 1 FROM webhook_due WHERE endpoint = about AND item = partner) LIMIT 100";
        Ok(Audit { proven: None, findings: all(db, text, [], |row| row.get(0))? })
    }
}
