//! What managers do with leads: find, edit, reset, move, remove and export them. Changes need version 6.
//!
//! [`filter`] finds leads, and [`view`] and [`export`] show them with their [`reasons`]. `changes` changes one,
//! `guards` says when that is not allowed, and [`job`] does both for many.
//!
//! A lead keeps its number and its count of attempts wherever it goes. A removed lead or list moves to campaign 0, where
//! past reports, the audit and erasure still find it.

mod changes;
mod errors;
pub mod export;
pub mod filter;
mod guards;
pub(crate) mod http;
pub mod job;
pub mod reasons;
pub mod view;

use rusqlite::Connection;
use serde::{Deserialize, Serialize};
use tandem_api::auth::level::Level as _;
use tandem_center::entry::Care;
use tandem_store::jobs::JobKind;
use tandem_store::{Failure, Rules, Transaction, all};

pub(crate) use self::changes::inherit;
pub use self::changes::{edit, reset};
pub use self::guards::{LeadSkipReason, can_reset, is_withdrawn};
use self::job::{LeadChange, LeadChangeJob};
use crate::errors::{
    campaign_forbidden, campaign_has_no_list, campaign_list_still_loading, campaigns_need_upgrade,
};
use crate::leads::NewLead;
use crate::permissions::MANAGE_CAMPAIGNS;
use crate::{ensure, events, has_version_6, word};

/// The campaign and the list of a removed lead.
pub(crate) const REMOVED: i64 = 0;

/// The rules of managing leads.
#[derive(Debug)]
pub struct Managing;

/// What a manager does. Texts and numbers are checked before the log.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(tag = "do", rename_all = "kebab-case")]
pub enum LeadCommand {
    /// Replaces a lead's data.
    Edit { campaign: i64, lead: i64, data: Box<NewLead> },
    /// Starts a job that changes about `total` leads.
    Change { campaign: i64, change: Box<LeadChange>, total: i64 },
    /// Renames a list.
    RenameList { campaign: i64, list: i64, name: String },
    /// Starts a job that removes a list with its leads.
    RemoveList { campaign: i64, list: i64 },
}

impl Rules for Managing {
    const NAME: &str = "campaign-leads";
    const SCHEMA: &str = include_str!("schema.sql");
    const JOBS: &[JobKind] = &[JobKind::of::<LeadChangeJob>()];
    type Command = LeadCommand;
    /// The job that was started, or 0.
    type Output = i64;

    fn care(_: &LeadCommand) -> Care {
        Care::Once
    }

    fn describe(command: &LeadCommand) -> (String, String) {
        match command {
            LeadCommand::Edit { lead, .. } => ("edit-lead".to_owned(), lead.to_string()),
            LeadCommand::Change { campaign, change, total } => {
                let to = change.to.as_ref().map(|to| format!(" to campaign {}", to.campaign));
                let about = format!("{total} of campaign {campaign}{}", to.unwrap_or_default());
                (format!("{}-leads", word(&change.action)), about)
            }
            LeadCommand::RenameList { list, .. } => ("rename-list".to_owned(), list.to_string()),
            LeadCommand::RemoveList { list, .. } => ("remove-list".to_owned(), list.to_string()),
        }
    }

    fn apply(tx: &Transaction<'_>, command: LeadCommand) -> Result<i64, Failure> {
        ensure(has_version_6(tx.db)?, campaigns_need_upgrade)?;
        ensure(tx.by.is_some_and(|(_, role)| role.has(MANAGE_CAMPAIGNS)), campaign_forbidden)?;
        match command {
            LeadCommand::Edit { campaign, lead, data } => {
                guards::check_edit(tx.db, (campaign, lead), &data)?;
                edit(tx, lead, &data)?;
                Ok(0)
            }
            LeadCommand::Change { campaign, change, total } => {
                job::start(tx, campaign, *change, total)
            }
            LeadCommand::RenameList { campaign, list, name } => {
                require_list(tx.db, campaign, list)?;
                tx.run("UPDATE campaign_list SET name = ?2 WHERE number = ?1", (list, name))?;
                events::list(tx, campaign)?;
                Ok(0)
            }
            LeadCommand::RemoveList { campaign, list } => job::remove_list(tx, campaign, list),
        }
    }

    fn fire(tx: &Transaction<'_>, _: i64, _: &str) -> Result<(), Failure> {
        Ok(changes::delete_removed(tx)?)
    }
}

/// Refuses a list that is not the campaign's, or is still loading.
fn require_list(db: &Connection, campaign: i64, list: i64) -> Result<(), Failure> {
    let select = "SELECT state FROM campaign_list WHERE number = ?1 AND campaign = ?2";
    let state: Option<String> = all(db, select, [list, campaign], |row| row.get(0))?.pop();
    let state = state.ok_or_else(|| campaign_has_no_list(list))?;
    Ok(ensure(state != "loading", campaign_list_still_loading)?)
}

/// When a lead was last reset, in Unix milliseconds, or 0.
pub fn pass_began(db: &Connection, lead: i64) -> rusqlite::Result<i64> {
    let select = "SELECT began_ms FROM campaign_lead_pass WHERE lead = ?1";
    Ok(all(db, select, [lead], |row| row.get(0))?.pop().unwrap_or(0))
}

/// Records that a lead has refused calls, so that no later evidence of consent reopens it.
pub(crate) fn note_withdrawal(tx: &Transaction<'_>, lead: i64) -> rusqlite::Result<()> {
    let insert = "INSERT OR IGNORE INTO campaign_lead_withdrawal VALUES (?1)";
    if has_version_6(tx.db)? { tx.run(insert, [lead]) } else { Ok(()) }
}

/// Records that another feature fills this list, and withdraws its leads.
pub fn note_source(tx: &Transaction<'_>, list: i64) -> rusqlite::Result<()> {
    let insert = crate::note_sources!("VALUES (?1)");
    if has_version_6(tx.db)? { tx.run(insert, [list]) } else { Ok(()) }
}

/// SQL that does [`note_source`] for the lists that a query selects.
#[macro_export]
macro_rules! note_sources {
    ($lists:literal) => {
        concat!("INSERT OR IGNORE INTO campaign_list_source ", $lists)
    };
}

/// Whether a list was removed.
pub fn is_list_removed(db: &Connection, list: i64) -> rusqlite::Result<bool> {
    db.prepare_cached("SELECT 1 FROM campaign_list WHERE number = ?1 AND campaign = ?2")?
        .exists([list, REMOVED])
}
