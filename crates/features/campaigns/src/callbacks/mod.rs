//! Callbacks are promises: they go before all other leads, with an agent on the line. From version 6.
//!
//! `booking` says when one can be kept, `promises` keeps the rows, [`dispatch`] finds agents for the due ones, and
//! [`listing`] shows them to managers. `leavers` knows whose agent is gone. This file has the managers' commands.

mod booking;
pub mod dispatch;
pub(crate) mod http;
pub(crate) mod leavers;
pub mod listing;
mod promises;

use serde::{Deserialize, Serialize};
use tandem_api::auth::level::Level as _;
use tandem_center::entry::Care;
use tandem_store::bus::Subscriber;
use tandem_store::{Failure, Migration, Rules, Transaction};

pub(crate) use self::booking::as_dialed;
pub use self::booking::{CallbackBooking, booking};
pub use self::promises::is_promised;
pub(crate) use self::promises::{
    book, cancel, drop_added_phone, ended, erase_lead, export_lead, mark_broken, started,
};
use crate::leads::{self, LeadState};
use crate::permissions::MANAGE_CAMPAIGNS;
use crate::{DAY_MS, ensure, errors, events};

/// For so long after it is due, a personal callback waits for its agent. Then any agent gets it.
pub const GRACE_MINUTES: u32 = 10;

/// How far ahead a callback can be booked.
const AHEAD_MS_MAX: i64 = 365 * DAY_MS;

/// Version 5 kept no promises. They are the waiting leads whose last result was a callback.
const ADOPT: Migration = Migration {
    version: 6,
    sql: "INSERT OR IGNORE INTO campaign_callback (lead, campaign, promised_ms, booked_by)
        SELECT lead.number, lead.campaign, due_ms, attempt.agent
        FROM campaign_attempt AS attempt NOT INDEXED CROSS JOIN campaign_lead AS lead ON lead.number = attempt.lead
        WHERE result IS NOT NULL AND (attempt.campaign, result) IN (
            SELECT number, value ->> 'code' FROM campaign, json_each(settings, '$.results')
            WHERE state != 'finished' AND value ->> 'kind' = 'callback')
          AND last_call = call AND lead.state IN ('waiting', 'callback', 'needs-agent', 'held')",
};

tandem_protocol::errors! {
    callback_not_open(): NotFound, "the lead has no open callback; it may just have been dialled", "此名单记录没有待处理的回呼，可能刚刚已拨出";
    callback_time_invalid(): BadRequest, "a callback needs a time within the next 365 days", "回呼时间须在未来 365 天内";
    callback_number_blocked(phone): NotAllowed, "{phone} is on the do-not-call list", "{phone} 在禁呼名单中";
    callback_number_unroutable(phone): NotAllowed, "the campaign's trunks cannot call {phone}", "此外呼活动的中继无法呼叫 {phone}";
    callback_too_many_numbers(limit): TooLarge, "the lead already has {limit} numbers: choose one of them", "此名单记录已有 {limit} 个号码，请从中选择";
}

/// What managers do with a callback.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "do", rename_all = "kebab-case")]
pub enum CallbackCommand {
    /// Gives it another time.
    Reschedule { campaign: i64, lead: i64, at_ms: i64 },
    /// Drops it. Its lead is done, unless a rule has closed it already.
    Cancel { campaign: i64, lead: i64 },
}

/// The subject of those commands.
#[derive(Debug)]
pub struct Callbacks;

impl Rules for Callbacks {
    const NAME: &str = "campaign-callbacks";
    const SCHEMA: &str = include_str!("schema.sql");
    const MIGRATIONS: &[Migration] = &[ADOPT];
    const SUBSCRIBER: Option<Subscriber> = Some(promises::follow);
    type Command = CallbackCommand;
    type Output = ();

    fn care(_: &CallbackCommand) -> Care {
        Care::Once
    }

    fn describe(command: &CallbackCommand) -> (String, String) {
        let (verb, lead) = match command {
            CallbackCommand::Reschedule { lead, .. } => ("reschedule-callback", lead),
            CallbackCommand::Cancel { lead, .. } => ("cancel-callback", lead),
        };
        (verb.to_owned(), lead.to_string())
    }

    fn apply(tx: &Transaction<'_>, command: CallbackCommand) -> Result<(), Failure> {
        let is_manager = tx.by.is_some_and(|(_, role)| role.has(MANAGE_CAMPAIGNS));
        ensure(is_manager, errors::campaign_forbidden)?;
        let (CallbackCommand::Reschedule { campaign, lead, .. }
        | CallbackCommand::Cancel { campaign, lead }) = command;
        let condition =
            "number = (SELECT lead FROM campaign_callback WHERE lead = ?1 AND campaign = ?2)";
        let found = leads::select(tx.db, condition, [lead, campaign])?.pop();
        let mut lead = found.ok_or_else(callback_not_open)?;
        let is_open = is_promised(tx.db, lead.number)?;
        if let CallbackCommand::Reschedule { at_ms, .. } = command {
            ensure(is_open, callback_not_open)?;
            let update =
                "UPDATE campaign_callback SET promised_ms = ?2, failures = 0 WHERE lead = ?1";
            tx.run(update, [lead.number, at_ms])?;
            // In any other state, the agent has only been offered the lead.
            if lead.state != LeadState::Callback {
                lead.agent = None;
            }
            lead.wait_until(at_ms);
        } else {
            cancel(tx, lead.number)?;
            if !is_open {
                return Ok(events::progress(tx, campaign)?);
            }
            lead.close(LeadState::Done);
        }
        Ok(leads::update(tx, &lead)?)
    }
}
