//! The rows of promises. A call takes its lead's promise, and gives it back if it never reached the customer's phone.
//!
//! Only [`book`] has to ask for the version: without a promise, the others write nothing.

use rusqlite::{Connection, params};
use serde_json::Value;
use tandem_center::dialer::AttemptRecord;
use tandem_store::bus::Event;
use tandem_store::{Transaction, all, json, of_json};

use super::GRACE_MINUTES;
use crate::MINUTE_MS;
use crate::bus::CampaignEvent;
use crate::leads::{self, CampaignLead, LeadState};
use crate::work::CampaignCallResult;

/// Each call that never left adds this much to the wait before the next, since each takes an agent's time.
const RETRY_STEP_MS: i64 = 15_000;
const RETRY_MS_MAX: i64 = 5 * MINUTE_MS;

/// Whether the lead's next call is a promised callback.
pub fn is_promised(db: &Connection, lead: i64) -> rusqlite::Result<bool> {
    db.prepare_cached("SELECT 1 FROM campaign_callback WHERE lead = ?1 AND broken_by IS NULL")?
        .exists([lead])
}

/// Books the callback of a result. The caller writes the lead.
pub(crate) fn book(
    tx: &Transaction<'_>,
    lead: &mut CampaignLead,
    result: &CampaignCallResult,
) -> rusqlite::Result<()> {
    lead.agent = tx.person().filter(|_| result.personal).map(str::to_owned);
    lead.wait_until(result.callback_ms.unwrap_or(tx.at));
    // An erased lead has no numbers.
    if tx.version()? < 6 || lead.phones.is_empty() {
        return Ok(());
    }
    cancel(tx, lead.number)?;
    drop_added_phone(tx, lead)?;
    if let Some(phone) = &result.callback_phone {
        add_phone(tx, lead.number, phone)?;
        lead.phone.clone_from(phone);
    }
    tx.run(
        "INSERT INTO campaign_callback (lead, campaign, promised_ms, booked_by, phone) VALUES (?1, ?2, ?3, ?4, ?5)",
        params![lead.number, lead.campaign, lead.due_ms, tx.person(), result.callback_phone],
    )
}

/// Makes a number one of the lead's, so that an opt-out, a returned call and an erasure find it.
fn add_phone(tx: &Transaction<'_>, lead: i64, phone: &str) -> rusqlite::Result<()> {
    let update = "UPDATE campaign_lead SET phones = json_insert(phones, '$[#]', ?2)
        WHERE number = ?1 AND ?2 NOT IN (SELECT value FROM json_each(phones))";
    if tx.db.execute(update, (lead, phone))? > 0 {
        tx.run("INSERT OR IGNORE INTO campaign_callback_phone VALUES (?1, ?2)", (lead, phone))?;
    }
    Ok(())
}

/// Drops the lead's promise, if it has one. The lead stays as it is.
pub(crate) fn cancel(tx: &Transaction<'_>, lead: i64) -> rusqlite::Result<()> {
    tx.run("DELETE FROM campaign_callback WHERE lead = ?1", [lead])
}

/// A booking is replaced. The number that it added goes with it unless it was called, since it may have been mistyped.
pub(crate) fn drop_added_phone(
    tx: &Transaction<'_>,
    lead: &mut CampaignLead,
) -> rusqlite::Result<()> {
    let delete = "DELETE FROM campaign_callback_phone
        WHERE lead = ?1 AND phone NOT IN (SELECT phone FROM campaign_attempt WHERE lead = ?1) RETURNING phone";
    let unused: Vec<String> = all(tx.db, delete, [lead.number], |row| row.get(0))?;
    if unused.is_empty() || lead.phones.iter().all(|phone| unused.contains(phone)) {
        return Ok(());
    }
    lead.phones.retain(|phone| !unused.contains(phone));
    if unused.contains(&lead.phone) {
        lead.phone.clone_from(&lead.phones[0]);
    }
    let update = "UPDATE campaign_lead SET phones = ?2 WHERE number = ?1";
    tx.run(update, (lead.number, json(&lead.phones)))
}

/// A rule is about to close the lead. Its promise stays in the managers' list until one of them cancels it.
pub(crate) fn mark_broken(tx: &Transaction<'_>, lead: i64, rule: &str) -> rusqlite::Result<()> {
    tx.run("UPDATE campaign_callback SET broken_by = ?2 WHERE lead = ?1", (lead, rule))
}

/// An attempt has its row, and takes the lead's promise.
pub(crate) fn started(tx: &Transaction<'_>, lead: i64, call: &str) -> rusqlite::Result<()> {
    let insert = "INSERT OR IGNORE INTO campaign_callback_call SELECT ?2, lead, promised_ms, booked_by, phone, failures
        FROM campaign_callback WHERE lead = ?1 AND broken_by IS NULL RETURNING phone";
    let taken: Vec<Option<String>> = all(tx.db, insert, (lead, call), |row| row.get(0))?;
    // An edit may have replaced the lead's numbers since the booking.
    taken.iter().flatten().try_for_each(|phone| add_phone(tx, lead, phone))?;
    cancel(tx, lead)
}

/// Opens the promise of this call again. Answers its time and its failures, if the call had one.
fn reopen(
    tx: &Transaction<'_>,
    lead: &CampaignLead,
    call: &str,
) -> rusqlite::Result<Option<(i64, i64)>> {
    let insert = "INSERT OR IGNORE INTO campaign_callback SELECT lead, ?2, promised_ms, booked_by, phone, failures + 1, NULL
        FROM campaign_callback_call WHERE call = ?1 RETURNING promised_ms, failures";
    Ok(all(tx.db, insert, (call, lead.campaign), |row| row.try_into())?.pop())
}

/// Whether the attempt was a callback that never left. The lead is then due again soon, and the caller writes it.
pub(crate) fn ended(
    tx: &Transaction<'_>,
    lead: &mut CampaignLead,
    record: &AttemptRecord,
) -> rusqlite::Result<bool> {
    if record.counts() || lead.state != LeadState::Calling {
        return Ok(false);
    }
    let Some((promised_ms, failures)) = reopen(tx, lead, &record.call.to_string())? else {
        return Ok(false);
    };
    // Its agent may be ready at a phone that nobody answers.
    if tx.at >= promised_ms + i64::from(GRACE_MINUTES) * MINUTE_MS {
        lead.agent = None;
    }
    lead.wait_until(promised_ms.max(tx.at + (failures * RETRY_STEP_MS).min(RETRY_MS_MAX)));
    Ok(true)
}

/// A closed lead needs no callback, and one that the breaker gives back has not had it.
pub(super) fn follow(tx: &Transaction<'_>, event: Event<'_>) -> rusqlite::Result<()> {
    if let Some(&CampaignEvent::LeadStateChanged { lead, .. }) = event.of() {
        let delete = "DELETE FROM campaign_callback WHERE lead = ?1 AND broken_by IS NULL
            AND (SELECT state FROM campaign_lead WHERE number = ?1) IN ('done', 'exhausted', 'blocked')";
        tx.run(delete, [lead])?;
    } else if let Some(&CampaignEvent::LeadGivenBack { lead }) = event.of() {
        let condition = "number = ?1 AND state IN ('waiting', 'needs-agent', 'callback', 'exhausted')
            AND phones != '[]' AND (SELECT trunk_fault FROM campaign_attempt WHERE call = last_call)";
        for lead in leads::select(tx.db, condition, [lead])? {
            reopen(tx, &lead, lead.last_call.as_deref().unwrap_or_default())?;
        }
    }
    Ok(())
}

pub(crate) fn erase_lead(tx: &Transaction<'_>, lead: i64) -> rusqlite::Result<()> {
    tx.run("DELETE FROM campaign_callback_phone WHERE lead = ?1", [lead])?;
    tx.run("UPDATE campaign_callback_call SET phone = NULL WHERE lead = ?1", [lead])?;
    cancel(tx, lead)
}

pub(crate) fn export_lead(db: &Connection, lead: i64) -> rusqlite::Result<Vec<Value>> {
    let select = "SELECT json_object('callback_ms', promised_ms, 'phone', phone, 'call', call) FROM (
        SELECT promised_ms, phone, call FROM campaign_callback_call WHERE lead = ?1
        UNION ALL SELECT promised_ms, phone, NULL FROM campaign_callback WHERE lead = ?1) ORDER BY promised_ms";
    all(db, select, [lead], |row| of_json(row, 0))
}
