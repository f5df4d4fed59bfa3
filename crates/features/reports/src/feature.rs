//! What this feature answers and adds: to the store, to the node and to the server.

use rusqlite::Connection;
use tandem_api::auth::level::Level as _;
use tandem_api::auth::staff::Staff;
use tandem_api::feature::Feature;
use tandem_api::routing::endpoint::{Area, Endpoint};
use tandem_center::Center;
use tandem_center::entry::Entry;
use tandem_history::declaration::Declaration;
use tandem_host::service::{Configured, Service};
use tandem_host::workers::{Place, Worker};
use tandem_protocol::scope::Scope;
use tandem_settings::config::Config;
use tandem_settings::config::permissions::{READ_REPORTS, REPORTS};
use tandem_store::erasure::{Batch, Erasable, ErasureReport};
use tandem_store::matching::is_in_title;
use tandem_store::views::{
    self, EventKind, Requester, SearchHit, SearchQuery, TimelineItem, TimelineQuery, Totals,
    WaitingItems,
};
use tandem_store::{
    Audit, Data, DataSubject, Failure, Handler, PersonalData, Rules as _, Transaction,
};

use crate::command::{self, Calendars, ReportCommand, TeamChanges};
use crate::{DAY_MS, Reports, counting, http, mailing, metrics, saved, targets, teams, trends};

impl Data for Reports {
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

    /// Its rows name contacts, but no customers.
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

    fn search(&self, db: &Connection, query: &SearchQuery<'_>) -> rusqlite::Result<Vec<SearchHit>> {
        if !query.requester.role.has(READ_REPORTS) {
            return Ok(Vec::new());
        }
        let found = saved::seen_by(db, &query.requester.user, false)?
            .into_iter()
            .filter(|of| is_in_title(query.text, &of.saved.name));
        let hits = found.map(|of| SearchHit {
            kind: "report",
            id: of.id.to_string(),
            title: of.saved.name,
            ..SearchHit::default()
        });
        Ok(hits.take(query.limit).collect())
    }

    fn totals(&self, db: &Connection, now: i64) -> rusqlite::Result<Totals> {
        let mut totals = views::totals(
            db,
            "SELECT count(*) AS surges FROM trend_alert WHERE at_ms > ?1",
            [now - DAY_MS],
        )?;
        let failed = saved::those(db, "mailed_ms NOT NULL", [])?
            .into_iter()
            .filter(|report| report.problem.is_some());
        totals.insert("reports_not_mailed".to_owned(), failed.count() as i64);
        Ok(totals)
    }

    fn audit(&self, db: &Connection) -> rusqlite::Result<Audit> {
        if !db.table_exists(None, "contact_sum")? {
            return Ok(Audit::default());
        }
        let text = "SELECT span_ms FROM contact_sum GROUP BY detail, span_ms HAVING (sum(contacts), sum(handled), sum(talk_ms), sum(score))
                    <> (SELECT count(*), total(handled), total(talk_ms), total(score) FROM contact)";
        let wrong = |row: &rusqlite::Row<'_>| {
            Ok(format!(
                "the reports' sums over {} ms differ from their contacts",
                row.get::<_, i64>(0)?
            ))
        };
        Ok(Audit { proven: None, findings: tandem_store::all(db, text, [], wrong)? })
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

impl Service for Reports {
    /// The figures of an archived call cannot be computed again, so none moves before all are counted.
    fn needs_call(&self, db: &Connection, _: &str) -> rusqlite::Result<bool> {
        Ok(!counting::has_calls_from(db, 0)?)
    }

    fn copied(&self) -> Option<Declaration> {
        Some(*crate::copy::COPY)
    }

    fn setup(&self, db: &Connection, of: &Configured<'_>) -> rusqlite::Result<Option<Entry>> {
        let has_teams =
            of.config.agent.iter().any(|person| person.team.is_some()) || teams::has_history(db)?;
        let staff = has_teams.then(|| Staff::of(of.directory, Some(of.config), &Scope::Everybody));
        let teams = staff.map(|staff| TeamChanges::of(db, staff, of.seen)).transpose()?.flatten();
        let targets = targets::changes(db, of.config)?;
        let calendars = Calendars::changed(db, of.directory)?;
        let is_known = targets.is_empty() && calendars.is_empty();
        let command = if is_known || tandem_store::cluster_version(db)? < 6 {
            teams.map(ReportCommand::SetTeams)
        } else {
            Some(ReportCommand::SetUp { targets, teams, calendars })
        };
        Ok(command.map(|command| tandem_store::entry::<Self>(None, &command)))
    }

    /// Empty without teams, as it is in releases that have none.
    fn fingerprint(&self, config: &Config) -> Vec<u8> {
        let members =
            config.agent.iter().filter_map(|of| Some(format!("{} {}\n", of.id, of.team.as_ref()?)));
        String::from_iter(std::collections::BTreeSet::from_iter(members)).into_bytes()
    }

    fn workers(&self) -> Vec<Worker> {
        vec![
            Worker::new("contact-counting", Place::Serving, |node| Box::pin(counting::run(node))),
            Worker::new("report-mails", Place::Outbound, |node| Box::pin(mailing::run(node))),
            Worker::new("report-metrics", Place::Serving, |node| Box::pin(metrics::run(node))),
            Worker::new("trends", Place::Serving, |node| Box::pin(trends::watch(node))),
        ]
    }
}

impl Feature for Reports {
    fn area(&self) -> Area {
        REPORTS
    }

    fn routes(&self) -> Vec<&'static [Endpoint]> {
        vec![http::ROUTES, http::calls::ROUTES, http::forecast::ROUTES, http::tabs::ROUTES]
    }
}
