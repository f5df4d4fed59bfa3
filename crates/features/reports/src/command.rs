//! The commands of reports. Times of schedules, texts of mails and trends are computed before the log.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use tandem_api::auth::level::Level as _;
use tandem_center::entry::Care;
use tandem_settings::config::permissions::READ_REPORTS;
use tandem_store::bus::Subscriber;
use tandem_store::events::Audience;
use tandem_store::{Failure, Migration, Rules, Transaction, json};

use crate::appraisal::AppraisalFormula;
pub use crate::business_hours::Calendars;
pub use crate::months::{Closing, Month};
pub use crate::period::{ReportFrequency, ReportPeriod};
pub use crate::saved::{Mailing, ReportMail, ReportSchedule, SavedReport};
pub use crate::targets::Targets;
pub use crate::teams::TeamChanges;
use crate::trends::{self, Trend};
use crate::{Reports, counting, ensure, errors, months, saved, subscriber, targets, version_5};

pub(crate) const EVENTS: &[(&str, &str)] = &[
    (
        "saved",
        "A report was saved or deleted, the formula of the appraisal has changed, or a month was closed or reopened.",
    ),
    ("mailed", "A saved report was handed to its mail channel."),
    ("not-mailed", "A saved report could not be mailed."),
    ("surge", "Many contacts of the last hour have the same topic, place or word."),
];

/// A command.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ReportCommand {
    /// Counts the next interactions that an earlier version has stored.
    Count,
    /// Records changes of teams and their members.
    SetTeams(TeamChanges),
    /// Saves a new report or a changed one, which is next mailed at this time.
    Save { id: Option<i64>, report: Box<SavedReport>, next: Option<i64> },
    /// Deletes a saved report.
    Delete(i64),
    /// Mails one.
    Mail(Mailing),
    /// Changes how appraisals are computed.
    SetFormula(AppraisalFormula),
    /// Tells these people of a surge.
    Alert { trends: Vec<Trend>, asked: BTreeSet<String> },
    /// Records new service targets and calendars, and changes of teams. Since version 6.
    SetUp {
        targets: Targets,
        teams: Option<TeamChanges>,
        #[serde(default)]
        calendars: Calendars,
    },
    /// Makes a month's appraisal final. Since version 6.
    CloseMonth(Month),
    /// Undoes that.
    ReopenMonth(i64, i64),
}

impl Rules for Reports {
    const NAME: &str = "reports";
    const SCHEMA: &str = include_str!("schema.sql");
    const MIGRATIONS: &[Migration] = &[version_5::START, counting::START];
    const ACCESS_LOGS: &[tandem_store::AccessLog] = &[crate::copy::REMOVED];
    const VERSION_5_TRIGGERS: &str = include_str!("version_5.sql");
    const SUBSCRIBER: Option<Subscriber> = Some(subscriber::handle);
    type Command = ReportCommand;
    /// The id of a report that was saved; otherwise 0.
    type Output = i64;

    fn care(command: &ReportCommand) -> Care {
        match command {
            ReportCommand::Count
            | ReportCommand::SetTeams(_)
            | ReportCommand::SetUp { .. }
            | ReportCommand::Alert { .. }
            | ReportCommand::Mail(Mailing { turn: Some(_), .. }) => Care::Repeatable,
            ReportCommand::Save { .. }
            | ReportCommand::Delete(_)
            | ReportCommand::Mail(_)
            | ReportCommand::CloseMonth(_)
            | ReportCommand::ReopenMonth(..)
            | ReportCommand::SetFormula(_) => Care::Once,
        }
    }

    fn describe(command: &ReportCommand) -> (String, String) {
        let (verb, id) = match command {
            ReportCommand::Count => ("count", None),
            ReportCommand::SetTeams(_) => ("set-teams", None),
            ReportCommand::SetUp { .. } => ("set-up", None),
            ReportCommand::CloseMonth(month) => ("close-month", Some(month.period.0)),
            ReportCommand::ReopenMonth(from, _) => ("reopen-month", Some(*from)),
            ReportCommand::Save { id, .. } => ("save", *id),
            ReportCommand::Delete(id) => ("delete", Some(*id)),
            ReportCommand::Mail(mailing) => ("mail", Some(mailing.report)),
            ReportCommand::SetFormula(_) => ("set-formula", None),
            ReportCommand::Alert { .. } => ("alert", None),
        };
        (verb.to_owned(), id.map(|id| id.to_string()).unwrap_or_default())
    }

    fn apply(tx: &Transaction<'_>, command: ReportCommand) -> Result<i64, Failure> {
        ensure(tx.by.is_none_or(|(_, role)| role.has(READ_REPORTS)), errors::report_forbidden)?;
        match command {
            ReportCommand::Count => counting::step(tx)?,
            ReportCommand::SetTeams(changes) => changes.apply(tx)?,
            ReportCommand::SetUp { targets, teams, calendars } => {
                calendars.store(tx)?;
                targets::set(tx, &targets)?;
                teams.map_or(Ok(()), |changes| changes.apply(tx))?;
            }
            ReportCommand::Save { id, report, next } => return saved::save(tx, id, &report, next),
            ReportCommand::CloseMonth(month) => months::close(tx, &month)?,
            ReportCommand::ReopenMonth(from, to) => months::reopen(tx, (from, to))?,
            ReportCommand::Delete(id) => saved::delete(tx, id)?,
            ReportCommand::Mail(mailing) => saved::mail(tx, mailing)?,
            ReportCommand::SetFormula(formula) => {
                formula.check()?;
                tx.run(
                    "INSERT OR REPLACE INTO appraisal_formula VALUES (1, ?1)",
                    [json(&formula)],
                )?;
                tx.publish(0, "saved", &Audience::default())?;
            }
            ReportCommand::Alert { trends, asked } => trends::alert(tx, &trends, asked)?,
        }
        Ok(0)
    }
}
