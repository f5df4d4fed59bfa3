//! The job leader's loop that mails reports when they are due. One that was missed is mailed once, late.

use std::sync::{Arc, Weak};
use std::time::Duration;

use rusqlite::Connection;
use tandem_api::auth::staff::{Staff, scopes_of_holders};
use tandem_api::data::records::{not_written, read_zone};
use tandem_conversations::conversation::MessageFile;
use tandem_host::Host;
use tandem_host::workers::when_due;
use tandem_protocol::error::{ErrorBody, Unavailable};
use tandem_protocol::scope::Scope;
use tandem_settings::clock::unix_ms;
use tandem_settings::config::permissions::READ_REPORTS;

use crate::asker::Asker;
use crate::command::ReportCommand;
use crate::mail_text::{self, Names};
use crate::saved::{self, Mailing, ReportMail, ReportSchedule, StoredReport};
use crate::{Reports, errors};

pub(crate) const REPORT_TIMEOUT: Duration = Duration::from_secs(60);

pub(crate) async fn run(node: Weak<dyn Host>) {
    let next = |db: &Connection| {
        db.prepare_cached("SELECT min(next_ms) FROM saved_report")?.query_row([], |row| row.get(0))
    };
    when_due(node, next, |node: Arc<dyn Host>| async move {
        let now = unix_ms().cast_signed();
        let Some(report) =
            node.ask(move |db| saved::those(db, "next_ms <= ?1", [now])).await?.pop()
        else {
            return Ok(false);
        };
        let due = report.next.unwrap_or(now);
        let turn = Some((
            due,
            report.saved.schedule.as_ref().and_then(|schedule| schedule.next(now).ok()),
        ));
        let mailing = Mailing { report: report.id, turn, mail: write(&*node, report, due).await };
        node.execute::<Reports>(&ReportCommand::Mail(mailing)).await.map(|_| true)
    })
    .await;
}

impl ReportSchedule {
    pub(crate) fn next(&self, now: i64) -> Result<i64, ErrorBody> {
        self.frequency
            .next(self.hour, now, &read_zone(Some(&self.zone))?)
            .ok_or_else(errors::report_period_invalid)
    }
}

/// The mail of a report for the period that it has at this time.
pub(crate) async fn write(
    node: &dyn Host,
    StoredReport { owner, saved, .. }: StoredReport,
    at: i64,
) -> Result<ReportMail, ErrorBody> {
    let schedule = saved.schedule.clone().ok_or_else(errors::report_not_scheduled)?;
    let scope = scopes_of_holders(node, READ_REPORTS)
        .remove(&owner)
        .ok_or_else(|| errors::report_owner_gone(&owner))?;
    let (in_force, zone) = (node.in_force(), read_zone(Some(&schedule.zone))?);
    let period = saved.period.at(at, &zone).ok_or_else(errors::report_period_invalid)?;
    let (directory, objects) =
        node.read(|center| (center.directory().clone(), center.published().objects.clone()));
    let staff = Staff::of(&directory, Some(&in_force.config), &Scope::Everybody);
    let asker = Asker::new(scope, staff, zone, unix_ms().cast_signed());
    let asker = asker.supervising(&owner, &in_force.config);
    let written = node.records().ask_within(REPORT_TIMEOUT, move |db| {
        let names = Names::read(
            db,
            &asker.staff,
            (Some(&in_force.config), &*objects),
            schedule.is_chinese,
        )?;
        Ok(asker.run(db, &saved.report, period)?.map(|result| {
            let workbook = mail_text::workbook(&saved.report, &result, &names, &asker.zone);
            (mail_text::of(&saved, &result, &names, &asker.zone), workbook)
        }))
    });
    let (text, workbook) = written.await??;
    let (name, content) = workbook.map_err(|error| not_written(&error))?;
    let stored = tandem_host::attachments::store(node, content).await.map_err(|error| {
        tracing::warn!(%error, "a report's spreadsheet cannot be stored");
        Unavailable::Store
    })?;
    Ok(ReportMail { text, file: MessageFile { name, hash: stored.hash, ..MessageFile::default() } })
}
