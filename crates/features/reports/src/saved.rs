//! Saved reports, with their place on the dashboard and their schedule.

use rusqlite::{Connection, params};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::directory::Role;
use tandem_conversations::command::NewNotice;
use tandem_conversations::conversation::MessageFile;
use tandem_conversations::notices::{self, NoticeOutcome};
use tandem_protocol::error::ErrorBody;
use tandem_store::events::Audience;
use tandem_store::{Failure, Transaction, all, json, of_json};

use crate::definition::ReportDefinition;
use crate::period::{ReportFrequency, ReportPeriod};
use crate::{ensure, errors};

const NAME_CHARACTERS_MAX: usize = 60;
const REPORTS_MAX: i64 = 100;
const RECIPIENTS_MAX: usize = 20;

/// A report to keep.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SavedReport {
    /// Its name.
    pub name: String,
    /// What it shows.
    pub report: ReportDefinition,
    /// For which period.
    pub period: ReportPeriod,
    /// It is on the dashboard of everybody who sees it.
    #[serde(default)]
    pub on_dashboard: bool,
    /// All supervisors see it, each with the figures of their own scope.
    #[serde(default)]
    pub is_shared: bool,
    /// When and to whom it is mailed, with the figures of its owner's scope.
    pub schedule: Option<ReportSchedule>,
}

/// When and to whom a report is mailed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ReportSchedule {
    /// On which days.
    pub frequency: ReportFrequency,
    /// At which hour, 0 to 23.
    pub hour: i8,
    /// In this time zone, which is also that of the report's days.
    pub zone: String,
    /// The id of the mail channel that sends it.
    pub channel: String,
    /// The mail addresses, 20 at most.
    pub to: Vec<String>,
    /// The mail is in Chinese, not in English.
    #[serde(default)]
    pub is_chinese: bool,
}

/// A saved report with the delivery status of its mails.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub(crate) struct StoredReport {
    /// Its id.
    pub(crate) id: i64,
    /// Who saved it. Only they and administrators can change it.
    pub(crate) owner: String,
    /// What was saved.
    pub(crate) saved: SavedReport,
    /// When it is mailed next, in Unix milliseconds.
    pub(crate) next: Option<i64>,
    /// When it was last to be mailed.
    pub(crate) mailed: Option<i64>,
    /// Why that failed.
    pub(crate) problem: Option<ErrorBody>,
}

/// The reports that meet a condition.
pub(crate) fn those(
    db: &Connection,
    condition: &str,
    values: impl rusqlite::Params,
) -> rusqlite::Result<Vec<StoredReport>> {
    let text = format!(
        "SELECT id, owner, body, next_ms, mailed_ms, problem,
                (SELECT json_array(value ->> 0, detail) FROM json_each(letters) JOIN outbox ON number = value ->> 1
                 WHERE state IN ('failed', 'unknown'))
         FROM saved_report WHERE {condition} ORDER BY id"
    );
    all(db, &text, values, |row| {
        let failed = row
            .get::<_, Option<String>>(6)?
            .and_then(|text| serde_json::from_str::<(String, String)>(&text).ok());
        let problem = of_json::<Option<ErrorBody>>(row, 5)?
            .or(failed.map(|(to, why)| errors::report_not_mailed(to, why)));
        Ok(StoredReport {
            id: row.get(0)?,
            owner: row.get(1)?,
            saved: of_json(row, 2)?,
            next: row.get(3)?,
            mailed: row.get(4)?,
            problem,
        })
    })
}

pub(crate) fn seen_by(
    db: &Connection,
    person: &str,
    is_administrator: bool,
) -> rusqlite::Result<Vec<StoredReport>> {
    those(
        db,
        "owner = ?1 OR body ->> 'is_shared' OR ?2 AND next_ms NOT NULL",
        (person, is_administrator),
    )
}

/// The report, if the sender of the command may change it.
fn own(tx: &Transaction<'_>, id: i64) -> Result<StoredReport, Failure> {
    let may = |report: &StoredReport| {
        tx.by.is_none_or(|(person, role)| person == report.owner || role == Role::Administrator)
    };
    Ok(those(tx.db, "id = ?1", [id])?
        .pop()
        .filter(may)
        .ok_or_else(|| errors::report_not_found(id))?)
}

impl SavedReport {
    pub(crate) fn check(&self) -> Result<(), ErrorBody> {
        let fits = !self.name.trim().is_empty()
            && self.name.chars().count() <= NAME_CHARACTERS_MAX
            && !self.name.contains(char::is_control);
        ensure(fits, || errors::report_name_invalid(NAME_CHARACTERS_MAX))?;
        if let Some(ReportSchedule { hour, to, .. }) = &self.schedule {
            let fits = (0..24).contains(hour) && (1..=RECIPIENTS_MAX).contains(&to.len());
            ensure(fits, || errors::report_schedule_invalid(RECIPIENTS_MAX))?;
            for address in to {
                ensure(tandem_conversations::is_mail_address(address), || {
                    errors::report_address_invalid(format_args!("{address:.80}"))
                })?;
            }
        }
        self.report.check()
    }
}

/// It was checked before the log.
pub(crate) fn save(
    tx: &Transaction<'_>,
    id: Option<i64>,
    report: &SavedReport,
    next: Option<i64>,
) -> Result<i64, Failure> {
    let id = match id {
        Some(id) => {
            own(tx, id)?;
            tx.run("UPDATE saved_report SET body = ?2, next_ms = ?3, letters = '[]', problem = 'null' WHERE id = ?1", (id, json(report), next))?;
            id
        }
        None => {
            let count: i64 = tx.db.query_row(
                "SELECT count(*) FROM saved_report WHERE owner = ?1",
                [tx.person()],
                |row| row.get(0),
            )?;
            ensure(count < REPORTS_MAX, || errors::reports_too_many(REPORTS_MAX))?;
            tx.run(
                "INSERT INTO saved_report VALUES (NULL, ?1, ?2, ?3, NULL, '[]', 'null')",
                (tx.person(), json(report), next),
            )?;
            tx.db.last_insert_rowid()
        }
    };
    tx.publish(id, "saved", &Audience::default())?;
    Ok(id)
}

pub(crate) fn delete(tx: &Transaction<'_>, id: i64) -> Result<(), Failure> {
    own(tx, id)?;
    tx.run("DELETE FROM saved_report WHERE id = ?1", [id])?;
    Ok(tx.publish(id, "saved", &Audience::default())?)
}

/// One mail of a report to all its recipients.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Mailing {
    pub report: i64,
    /// The time that it was due at, and the next one. None if somebody sends it by hand.
    pub turn: Option<(i64, Option<i64>)>,
    pub mail: Result<ReportMail, ErrorBody>,
}

/// What each recipient gets.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ReportMail {
    /// Its first line is the subject.
    pub text: String,
    /// The spreadsheet.
    pub file: MessageFile,
}

/// A turn is mailed once, whichever nodes propose it. Agents cannot read the mails in the inbox.
pub(crate) fn mail(
    tx: &Transaction<'_>,
    Mailing { report, turn, mail }: Mailing,
) -> Result<(), Failure> {
    let stored = own(tx, report)?;
    if turn.is_some_and(|(due, _)| Some(due) != stored.next) {
        return Ok(());
    }
    let schedule = stored.saved.schedule.ok_or_else(errors::report_not_scheduled)?;
    let (mut letters, mut problem) = (Vec::new(), mail.clone().err());
    for (to, ReportMail { text, file }) in schedule.to.iter().zip(mail.iter().cycle()) {
        let notice = NewNotice {
            channel: schedule.channel.clone(),
            text: text.clone(),
            ..NewNotice::default()
        };
        let why = match notices::send_with_files(
            tx,
            (None, Some(to)),
            (notice, vec![file.clone()]),
            true,
        )? {
            NoticeOutcome::Queued(letter) => {
                letters.push((to, letter));
                continue;
            }
            NoticeOutcome::NoAddress => errors::report_mailbox_unknown(&schedule.channel).message,
            NoticeOutcome::OptedOut => "they have opted out of notices".to_owned(),
            NoticeOutcome::Undeliverable(why) | NoticeOutcome::Refused(why) => why,
        };
        problem = Some(errors::report_not_mailed(to, why));
    }
    let text = "UPDATE saved_report SET next_ms = ?2, mailed_ms = ?3, letters = ?4, problem = ?5 WHERE id = ?1";
    tx.run(
        text,
        params![
            report,
            turn.map_or(stored.next, |(_, next)| next),
            tx.at,
            json(&letters),
            json(&problem)
        ],
    )?;
    let asked = problem.iter().map(|_| stored.owner.clone()).collect();
    Ok(tx.publish(
        report,
        if problem.is_some() { "not-mailed" } else { "mailed" },
        &Audience { asked, ..Audience::default() },
    )?)
}
