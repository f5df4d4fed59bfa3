//! What this feature answers and adds: to the store, to the node and to the server.

use rusqlite::Connection;
use tandem_api::feature::Feature;
use tandem_api::routing::endpoint::{Area, Endpoint};
use tandem_center::Center;
use tandem_host::service::Service;
use tandem_store::erasure::{Batch, Erasable, ErasureReport};
use tandem_store::views::{
    self, EventKind, Requester, SearchHit, SearchQuery, TimelineItem, TimelineQuery, Totals,
    WaitingItems,
};
use tandem_store::{
    Audit, Data, DataSubject, Failure, Handler, PersonalData, Rules as _, Transaction,
};

use crate::absence::Absences;
use crate::permissions::WORKFORCE;
use crate::{Workforce, command, http, shift};

impl Data for Workforce {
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

    /// Shifts are about staff, and have nothing about customers.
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

    fn search(&self, _: &Connection, _: &SearchQuery<'_>) -> rusqlite::Result<Vec<SearchHit>> {
        Ok(Vec::new())
    }

    fn totals(&self, db: &Connection, now: i64) -> rusqlite::Result<Totals> {
        let (shifts, absences) =
            (shift::between(db, (now, now + 1))?, Absences::around(db, (now, now))?);
        let parts = shifts.iter().flat_map(|shift| absences.expected(shift));
        let count = parts.filter(|(from, to)| (*from..*to).contains(&now)).count();
        views::totals(db, "SELECT ?1 AS people_on_shift", [count as i64])
    }

    fn audit(&self, _: &Connection) -> rusqlite::Result<Audit> {
        Ok(Audit::default())
    }

    fn erase(&self, _: &Transaction<'_>, _: &Batch, _: &mut ErasureReport) -> Result<(), Failure> {
        Ok(())
    }

    fn merge(&self, _: &Transaction<'_>, _: &str, _: &str) -> Result<bool, Failure> {
        Ok(true)
    }

    fn events(&self) -> Vec<EventKind> {
        EventKind::changes(Self::NAME, command::EVENTS)
    }

    fn waiting(&self, _: &Center) -> Vec<WaitingItems> {
        Vec::new()
    }
}

impl Service for Workforce {}

impl Feature for Workforce {
    fn area(&self) -> Area {
        WORKFORCE
    }

    fn routes(&self) -> Vec<&'static [Endpoint]> {
        vec![crate::import::ROUTES, http::ROUTES]
    }
}
