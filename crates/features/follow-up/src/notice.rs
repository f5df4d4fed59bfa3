//! The SMS or mail for people whom a campaign could not reach.
//!
//! The subscriber notes a lead when it is exhausted without anybody having answered. One command then checks the do-not-call
//! list, queues the message and marks the lead, so nobody gets it twice.

use std::collections::BTreeMap;

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_campaigns::leads::{self, CampaignLead, LeadState};
use tandem_campaigns::{campaign, do_not_call, shared};
use tandem_conversations::command::NewNotice;
use tandem_conversations::notices::{self, NoticeOutcome};
use tandem_conversations::settings::ChannelKind;
use tandem_conversations::setup::of_inbox;
use tandem_customers::command::Channel;
use tandem_customers::rows::{self, Lookup};
use tandem_protocol::error::ErrorBody;
use tandem_protocol::words::word;
use tandem_store::{Failure, Transaction, all, json, of_json};

use crate::command::FollowUpCommand;
use crate::context::Log;
use crate::{errors, of_word};

const TEXT_CHARACTERS_MAX: usize = 2_000;

/// Notices of one command.
const LEADS_MAX: usize = 10;

/// Failures that are named.
const FAILURES_MAX: usize = 20;

/// What people get who were not reached.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct UnreachedNotice {
    /// The id of an SMS or mail channel.
    pub channel: String,
    /// The id of a template.
    pub template: Option<String>,
    /// Or else a text. It may have `{name}`, `{phone}`, `{campaign}`, `{caller_id}`, `{reference}` and the lead's fields.
    #[serde(default)]
    pub text: String,
}

/// The outcome of a lead's notice.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "kebab-case")]
pub enum UnreachedState {
    /// It has not left yet.
    Waiting,
    /// The provider has taken it, or may have.
    Sent,
    /// A number of the lead is on the do-not-call list, or its consent is withdrawn.
    DoNotCall,
    /// The lead has no address on the channel.
    NoAddress,
    /// The person wants no notices on the channel.
    OptedOut,
    /// It could not be written or delivered.
    Failed,
}

/// A campaign's notice and its outcomes.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct UnreachedNoticeStatus {
    /// None if nothing is sent.
    pub notice: Option<UnreachedNotice>,
    /// Leads by state, without the states that have none.
    pub counts: BTreeMap<UnreachedState, i64>,
    /// The last 20 that failed.
    pub failures: Vec<UnreachedFailure>,
}

/// A notice that failed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct UnreachedFailure {
    /// The lead's number.
    pub lead: i64,
    /// Its telephone number.
    pub phone: String,
    /// Why.
    pub error: String,
}

fn get(db: &Connection, campaign: i64) -> rusqlite::Result<Option<UnreachedNotice>> {
    let sql = "SELECT notice FROM follow_up_notice WHERE campaign = ?1";
    Ok(all(db, sql, [campaign], |row| of_json(row, 0))?.pop())
}

/// The notice of a campaign, with its counts.
pub fn status(db: &Connection, campaign: i64) -> rusqlite::Result<UnreachedNoticeStatus> {
    let fates = "SELECT lead, coalesce(error, detail, '') AS error, CASE
          WHEN own.state = 'sent' AND outbox.state IN ('waiting', 'sending') THEN 'waiting'
          WHEN own.state = 'sent' AND outbox.state = 'failed' THEN 'failed' ELSE own.state END AS fate
        FROM follow_up_unreached AS own LEFT JOIN outbox ON outbox.number = letter WHERE campaign = ?1";
    let sql = format!("SELECT fate, count(*) FROM ({fates}) GROUP BY fate");
    let counts = all(db, &sql, [campaign], |row| Ok((of_word(row, 0)?, row.get(1)?)))?;
    let sql = format!("SELECT lead, error FROM ({fates}) WHERE fate = 'failed' ORDER BY lead DESC");
    let mut statement = db.prepare_cached(&sql)?;
    let failures = statement.query_map([campaign], |row| {
        let (lead, error) = row.try_into()?;
        Ok(leads::get(db, lead)?.map(|found| UnreachedFailure { lead, phone: found.phone, error }))
    })?;
    let failures =
        failures.filter_map(Result::transpose).take(FAILURES_MAX).collect::<Result<_, _>>()?;
    Ok(UnreachedNoticeStatus {
        notice: get(db, campaign)?,
        counts: counts.into_iter().collect(),
        failures,
    })
}

pub(crate) fn can_send(kind: ChannelKind) -> bool {
    matches!(kind, ChannelKind::Sms | ChannelKind::Mail)
}

pub(crate) fn set(
    tx: &Transaction<'_>,
    campaign: i64,
    notice: Option<UnreachedNotice>,
) -> Result<(), Failure> {
    let Some(notice) = notice else {
        return Ok(tx.run("DELETE FROM follow_up_notice WHERE campaign = ?1", [campaign])?);
    };
    if !of_inbox(tx.db)?.channels.iter().any(|of| of.id == notice.channel && can_send(of.kind)) {
        return Err(errors::notice_channel_unknown(&notice.channel).into());
    }
    let length = notice.text.trim().chars().count();
    if notice.template.is_some() == (length > 0) || length > TEXT_CHARACTERS_MAX {
        return Err(errors::notice_text_invalid(TEXT_CHARACTERS_MAX).into());
    }
    let variables = notices::variables(tx.db, notice.template.as_deref(), &notice.text)??;
    if let Some(name) = variables.iter().find(|name| !tandem_center::flow::is_variable_name(name)) {
        return Err(errors::notice_variable_invalid(name).into());
    }
    Ok(tx.run(
        "INSERT OR REPLACE INTO follow_up_notice VALUES (?1, ?2)",
        (campaign, json(&notice)),
    )?)
}

/// The leads for the next command of [`send_due`].
fn due(db: &Connection) -> rusqlite::Result<Vec<i64>> {
    let sql = "SELECT lead, 1 FROM follow_up_unreached WHERE state = 'waiting'
        UNION ALL SELECT lead, 0 FROM outbox INDEXED BY outbox_by_next CROSS JOIN follow_up_unreached AS own ON letter = outbox.number
        WHERE next_ms IS NOT NULL AND outbox.state = 'waiting' AND own.state = 'sent'";
    let mut statement = db.prepare_cached(sql)?;
    let due = statement.query_map([], |row| {
        let (number, is_unsent): (i64, bool) = row.try_into()?;
        let is_due = is_unsent
            || leads::get(db, number)?.map_or(Ok(false), |lead| is_forbidden(db, &lead))?;
        Ok(is_due.then_some(number))
    })?;
    due.filter_map(Result::transpose).take(LEADS_MAX).collect()
}

/// Sends the notices that are due, and cancels those that still wait in the outbox but are forbidden by now.
pub async fn send_due(log: &(impl Log + ?Sized)) -> Result<(), ErrorBody> {
    loop {
        let leads = log.query(due).await?;
        let is_last = leads.len() < LEADS_MAX;
        if !leads.is_empty() {
            log.commit(FollowUpCommand::Notify { leads }).await?;
        }
        if is_last {
            return Ok(());
        }
    }
}

pub(crate) fn send(tx: &Transaction<'_>, leads: &[i64]) -> rusqlite::Result<()> {
    for &number in leads {
        let sql = "SELECT letter FROM follow_up_unreached AS own WHERE lead = ?1 AND (state = 'waiting'
            OR state = 'sent' AND EXISTS (SELECT 1 FROM outbox WHERE number = letter AND outbox.state = 'waiting'))";
        let Some(letter) = all(tx.db, sql, [number], |row| row.get::<_, Option<i64>>(0))?.pop()
        else {
            continue;
        };
        let lead = leads::get(tx.db, number)?;
        let notice = lead.as_ref().map(|lead| get(tx.db, lead.campaign)).transpose()?.flatten();
        let (state, letter, error) = match (lead, notice, letter) {
            (Some(lead), _, letter) if is_forbidden(tx.db, &lead)? => {
                letter.map_or(Ok(()), |letter| {
                    tx.cancel_delivery(letter, "the number must not be called")
                })?;
                (UnreachedState::DoNotCall, letter, None)
            }
            (_, _, Some(_)) => continue,
            (Some(lead), Some(notice), None) => match write(tx, &lead, notice)? {
                NoticeOutcome::Queued(letter) => (UnreachedState::Sent, letter, None),
                NoticeOutcome::NoAddress => (UnreachedState::NoAddress, None, None),
                NoticeOutcome::OptedOut => (UnreachedState::OptedOut, None, None),
                NoticeOutcome::Undeliverable(why) | NoticeOutcome::Refused(why) => {
                    (UnreachedState::Failed, None, Some(why))
                }
            },
            (None, _, None) | (_, None, None) => (
                UnreachedState::Failed,
                None,
                Some("the notice or the lead was removed".to_owned()),
            ),
        };
        let sql =
            "UPDATE follow_up_unreached SET state = ?2, letter = ?3, error = ?4 WHERE lead = ?1";
        tx.run(sql, (number, word(&state), letter, error))?;
    }
    Ok(())
}

fn is_forbidden(db: &Connection, lead: &CampaignLead) -> rusqlite::Result<bool> {
    let purpose = campaign::get(db, lead.campaign)?.and_then(|of| of.settings.purpose);
    let listed =
        |found: bool, phone: &String| Ok(found || do_not_call::blocks(db, phone, purpose)?);
    lead.phones.iter().try_fold(lead.state == LeadState::Blocked, listed)
}

fn write(
    tx: &Transaction<'_>,
    lead: &CampaignLead,
    notice: UnreachedNotice,
) -> rusqlite::Result<NoticeOutcome> {
    let names = match notices::variables(tx.db, notice.template.as_deref(), &notice.text)? {
        Ok(names) => names,
        Err(error) => return Ok(NoticeOutcome::Refused(error.message)),
    };
    let caller_id = shared::last_caller_id(tx.db, lead.number)?;
    let campaign = campaign::get(tx.db, lead.campaign)?.map(|campaign| campaign.settings.name);
    let phone = lead.phones.first();
    // A provider may get the values, so only those are given that the text needs.
    let mut values = BTreeMap::new();
    for name in names {
        let value = match name.as_str() {
            "name" => Some(&lead.name),
            "phone" => phone,
            "campaign" => campaign.as_ref(),
            "caller_id" => caller_id.as_ref(),
            "reference" => lead.reference.as_ref(),
            field => lead.fields.get(field),
        };
        let Some(value) = value else {
            return Ok(NoticeOutcome::Refused(format!("the lead has no value for {{{name}}}")));
        };
        values.insert(name, value.clone());
    }
    let email = mail_address(tx.db, lead)?;
    let UnreachedNotice { channel, template, text } = notice;
    let new = NewNotice { channel, template, text, values, ..NewNotice::default() };
    notices::send(tx, (phone.map(String::as_str), email.as_deref()), new, false)
}

/// The lead's own mail address, or else that of the only customer who has its number.
fn mail_address(db: &Connection, lead: &CampaignLead) -> rusqlite::Result<Option<String>> {
    if let Some(address) =
        ["email", "e_mail", "mail"].iter().find_map(|name| lead.fields.get(*name))
    {
        return Ok(Some(address.clone()));
    }
    let owners = rows::find(db, &Lookup::Number(lead.phone.clone()), (0, 2))?;
    let [owner] = owners.as_slice() else { return Ok(None) };
    let mail = owner.customer.contacts.iter().find(|of| of.channel == Channel::Email);
    Ok(mail.map(|of| of.address.clone()))
}
