//! The commands of this feature. Planners give the first four; the job leader gives the others, and may repeat them.

use serde::{Deserialize, Serialize};
use tandem_api::auth::level::Level as _;
use tandem_campaigns::events;
use tandem_campaigns::lists::job::require_open;
use tandem_campaigns::permissions::MANAGE_CAMPAIGNS;
use tandem_campaigns::shared::{add_list, resume_checked, suspend_unchecked};
use tandem_center::entry::Care;
use tandem_protocol::error::ErrorBody;
use tandem_protocol::words::word;
use tandem_store::bus::Subscriber;
use tandem_store::{Failure, Migration, Rules, Transaction, json};

use crate::filling::{self, CheckedPage};
use crate::notice::{self, UnreachedNotice};
use crate::source::{self, ListSource};
use crate::status::SourceDuty;
use crate::write_back::{self, WriteReport};
use crate::{VERSION, errors, withdrawal};

/// Sources of one campaign that are being read. A further one is refused.
const SOURCES_MAX: usize = 20;

/// What can be done. Sources and notices are checked before the log.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(tag = "do", rename_all = "kebab-case")]
pub enum FollowUpCommand {
    /// Makes a list with a source, and answers its number.
    AddSource { campaign: i64, name: String, weight: u32, source: Box<ListSource>, stopped: bool },
    /// Stops the reading, or resumes it and tries failed writes again.
    StopSource { campaign: i64, list: i64, stopped: bool },
    /// Changes nothing: the access log says who has seen people's data.
    Preview { campaign: i64 },
    /// Sets or removes a campaign's notice.
    SetNotice { campaign: i64, notice: Option<UnreachedNotice> },
    /// Takes a page, and answers 1; or 0 if it is not the source's next one.
    AddPage { list: i64, page: Box<CheckedPage> },
    /// Closes leads that need no call, and delays those that may turn out to need none.
    Withdraw { list: i64, leads: Vec<i64>, delayed: Vec<i64> },
    /// Notes what was written back, and rates work orders.
    Written { list: i64, rows: Vec<WriteReport> },
    /// A duty fails, or works again.
    Report { list: i64, duty: SourceDuty, error: Option<ErrorBody> },
    /// Sends the notices of these leads, or cancels those that are forbidden by now.
    Notify { leads: Vec<i64> },
}

impl FollowUpCommand {
    fn is_of_planner(&self) -> bool {
        match self {
            Self::AddSource { .. }
            | Self::StopSource { .. }
            | Self::Preview { .. }
            | Self::SetNotice { .. } => true,
            Self::AddPage { .. }
            | Self::Withdraw { .. }
            | Self::Written { .. }
            | Self::Report { .. }
            | Self::Notify { .. } => false,
        }
    }
}

/// The feature.
#[derive(Debug)]
pub struct FollowUp;

impl Rules for FollowUp {
    const NAME: &str = "follow-up";
    const SCHEMA: &str = include_str!("schema.sql");
    const MIGRATIONS: &[Migration] = &[Migration {
        version: 6,
        sql: tandem_campaigns::note_sources!("SELECT list FROM follow_up_source"),
    }];
    const VERSION_5_TRIGGERS: &str = include_str!("version_5.sql");
    const SUBSCRIBER: Option<Subscriber> = Some(crate::subscriber::handle);
    type Command = FollowUpCommand;
    type Output = i64;

    fn care(command: &FollowUpCommand) -> Care {
        if command.is_of_planner() { Care::Once } else { Care::Repeatable }
    }

    fn describe(command: &FollowUpCommand) -> (String, String) {
        let (verb, about) = match *command {
            FollowUpCommand::AddSource { campaign, .. } => ("add-source", campaign),
            FollowUpCommand::StopSource { list, stopped: true, .. } => ("stop-source", list),
            FollowUpCommand::StopSource { list, stopped: false, .. } => ("resume-source", list),
            FollowUpCommand::Preview { campaign } => ("preview", campaign),
            FollowUpCommand::SetNotice { campaign, .. } => ("set-notice", campaign),
            FollowUpCommand::AddPage { list, .. } => ("add-page", list),
            FollowUpCommand::Withdraw { list, .. } => ("withdraw", list),
            FollowUpCommand::Written { list, .. } => ("written", list),
            FollowUpCommand::Report { list, .. } => ("report", list),
            FollowUpCommand::Notify { ref leads } => ("notify", leads.len() as i64),
        };
        (verb.to_owned(), about.to_string())
    }

    fn apply(tx: &Transaction<'_>, command: FollowUpCommand) -> Result<i64, Failure> {
        let is_allowed = match tx.by {
            Some((_, role)) => command.is_of_planner() && role.has(MANAGE_CAMPAIGNS),
            None => !command.is_of_planner(),
        };
        if !is_allowed || tx.version()? < VERSION {
            return Err(errors::source_forbidden().into());
        }
        match command {
            FollowUpCommand::AddSource { campaign, name, weight, source, stopped } => {
                return add_source(tx, campaign, (&name, weight), &source, stopped);
            }
            FollowUpCommand::StopSource { campaign, list, stopped } => {
                stop_source(tx, campaign, list, stopped)?;
            }
            FollowUpCommand::Preview { .. } => {}
            FollowUpCommand::SetNotice { campaign, notice } => notice::set(tx, campaign, notice)?,
            FollowUpCommand::AddPage { list, page } => {
                return Ok(filling::add_page(tx, list, *page)?.into());
            }
            FollowUpCommand::Withdraw { list, leads, delayed } => {
                withdrawal::withdraw(tx, list, &leads, &delayed)?;
            }
            FollowUpCommand::Written { list, rows } => write_back::settle(tx, list, rows)?,
            FollowUpCommand::Report { list, duty, error } => report(tx, list, duty, error)?,
            FollowUpCommand::Notify { leads } => notice::send(tx, &leads)?,
        }
        Ok(0)
    }
}

/// Notes that a duty fails or works again. A list rests while its leads cannot be checked, because somebody who has paid
/// meanwhile would still be reminded.
fn report(
    tx: &Transaction<'_>,
    list: i64,
    duty: SourceDuty,
    error: Option<ErrorBody>,
) -> rusqlite::Result<()> {
    if duty == SourceDuty::Check && tx.version()? >= 6 {
        let has_failed = "SELECT 1 FROM follow_up_error WHERE list = ?1 AND duty = 'check'";
        if error.is_none() {
            resume_checked(tx, list)?;
        } else if !tx.db.prepare_cached(has_failed)?.exists([list])? {
            // Only at the first failure, so that a planner can resume the list anyway.
            suspend_unchecked(tx, list)?;
        }
    }
    match error {
        Some(error) => tx.run(
            "INSERT INTO follow_up_error VALUES (?1, ?2, ?3, ?4) ON CONFLICT DO UPDATE SET error = ?3",
            (list, word(&duty), json(&error), tx.at),
        ),
        None => tx.run("DELETE FROM follow_up_error WHERE list = ?1 AND duty = ?2", (list, word(&duty))),
    }
}

fn require_room(tx: &Transaction<'_>, campaign: i64) -> Result<(), Failure> {
    let sources = source::select(tx.db, "source.campaign = ?1", [campaign])?;
    if sources.iter().filter(|source| source.reads()).count() > SOURCES_MAX {
        return Err(errors::sources_too_many(SOURCES_MAX).into());
    }
    Ok(())
}

fn add_source(
    tx: &Transaction<'_>,
    campaign: i64,
    (name, weight): (&str, u32),
    source: &ListSource,
    stopped: bool,
) -> Result<i64, Failure> {
    require_open(tx.db, campaign)?;
    let list = add_list(tx, campaign, name, weight)?;
    tandem_campaigns::managing::note_source(tx, list)?;
    let sql = "INSERT INTO follow_up_source (list, campaign, definition, state, is_stopped) VALUES (?1, ?2, ?3, 'reading', ?4)";
    tx.run(sql, (list, campaign, json(source), stopped))?;
    require_room(tx, campaign)?;
    events::list(tx, campaign)?;
    Ok(list)
}

fn stop_source(
    tx: &Transaction<'_>,
    campaign: i64,
    list: i64,
    stopped: bool,
) -> Result<(), Failure> {
    let sql = "UPDATE follow_up_source SET is_stopped = ?3, requests = requests + 1 WHERE list = ?1 AND campaign = ?2";
    if tx.db.execute(sql, (list, campaign, stopped))? == 0 {
        return Err(errors::source_not_found(list).into());
    }
    if stopped {
        return Ok(tx.run("DELETE FROM follow_up_error WHERE list = ?1 AND duty = 'read'", [list])?);
    }
    write_back::retry(tx, list)?;
    require_room(tx, campaign)
}
