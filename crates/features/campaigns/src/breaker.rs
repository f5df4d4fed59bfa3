//! The circuit breaker: pauses a campaign whose calls are all refused, and gives their leads back.
//!
//! A wrong prefix, a barred caller ID or an empty account looks like a list of bad numbers, and needs a person. Congestion
//! ends by itself, and is left to [`crate::outage`]. Runs are counted in the order of dialling, because refusals end first.

use std::collections::BTreeSet;

use rusqlite::{Connection, OptionalExtension as _};
use tandem_store::bus::Event;
use tandem_store::interaction::Source;
use tandem_store::{Transaction, all};

use crate::bus::CampaignEvent;
use crate::leads::{self, LeadState};
use crate::{DAY_MS, MINUTE_MS, events};

/// Leads that are refused in a row. If half of a list's numbers are bad, chance gives that once in a million calls.
const RUN: usize = 20;

/// The same if no call has got through since the campaign was resumed after a run, or within a day.
const FIRST_RUN: usize = 10;

/// Attempts that one run gives back at once, the earliest first. Calls that end later are given back one by one.
const ATTEMPTS_MAX: i64 = 500;

/// SQL: the network refused the attempt. Busy and unavailable count only if they came too soon for anybody to have been rung.
const REFUSED: &str = "coalesce(outcome IN ('invalid-number', 'rejected', 'failed')
    OR outcome IN ('busy', 'no-answer') AND sip_status != 487 AND ended_ms - started_ms < 3000, 0)";

/// SQL: the attempt is in progress, or its outcome says whether the carrier takes our calls.
const TELLS: &str = "coalesce(outcome NOT IN ('not-dialed', 'congestion'), 1)";

/// A call that has lasted this long has got through.
const THROUGH_MS: i64 = 10_000;

/// The run that has paused a campaign.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Tripped {
    pub(crate) sip_status: Option<u16>,
}

/// None once the campaign has been resumed.
pub(crate) fn tripped(db: &Connection, campaign: i64) -> rusqlite::Result<Option<Tripped>> {
    let select =
        "SELECT sip_status FROM campaign_breaker WHERE campaign = ?1 AND resumed_ms IS NULL";
    let mut select = db.prepare_cached(select)?;
    select.query_row([campaign], |row| Ok(Tripped { sip_status: row.get(0)? })).optional()
}

/// Looks at an attempt that has just ended.
pub(crate) fn check(tx: &Transaction<'_>, campaign: i64, call: &str) -> rusqlite::Result<()> {
    let select = format!(
        "SELECT started_ms, sip_status FROM campaign_attempt WHERE call = ?1 AND {REFUSED}"
    );
    let refused: Option<(i64, Option<u16>)> =
        all(tx.db, &select, [call], |row| row.try_into())?.pop();
    let Some((started, sip_status)) = refused else { return Ok(()) };
    if tx.version()? < 6 {
        return Ok(());
    }
    let select = "SELECT resumed_ms FROM campaign_breaker WHERE campaign = ?1";
    let resumed: Option<i64> =
        all(tx.db, select, [campaign], |row| row.get(0))?.pop().unwrap_or(Some(0));
    let Some(resumed) = resumed.filter(|resumed| *resumed <= started) else {
        return give_back(tx, call);
    };
    let from = resumed.max(tx.at - DAY_MS);
    if !is_in_run(tx, campaign, (started, call), from)? {
        return Ok(());
    }
    let select = format!(
        "SELECT started_ms FROM campaign_attempt WHERE campaign = ?1 AND started_ms >= ?2 AND started_ms < ?3
           AND outcome IS NOT NULL AND {TELLS} AND NOT {REFUSED} ORDER BY started_ms DESC LIMIT 1"
    );
    let since =
        all(tx.db, &select, [campaign, from, started], |row| row.get(0))?.pop().unwrap_or(from);
    let select = format!(
        "SELECT call FROM campaign_attempt WHERE campaign = ?1 AND started_ms >= ?2 AND {REFUSED} AND NOT trunk_fault
         ORDER BY started_ms, call LIMIT ?3"
    );
    let calls: Vec<String> =
        all(tx.db, &select, [campaign, since, ATTEMPTS_MAX], |row| row.get(0))?;
    // Backwards, so that a lead with several numbers returns to the first that was refused.
    calls.iter().rev().try_for_each(|call| give_back(tx, call))?;
    tx.run(
        "INSERT OR REPLACE INTO campaign_breaker VALUES (?1, ?2, ?3, NULL)",
        (campaign, since, sip_status),
    )?;
    tx.run("UPDATE campaign SET state = 'paused', error = NULL WHERE number = ?1 AND state = 'running'", [campaign])?;
    if tx.db.changes() > 0 {
        tx.emit(Event::Own(&CampaignEvent::StateChanged { campaign }))?;
    }
    events::changed(tx, campaign)
}

/// Whether enough leads were refused just before and after this attempt, from the time `from` on.
fn is_in_run(
    tx: &Transaction<'_>,
    campaign: i64,
    (started, call): (i64, &str),
    from: i64,
) -> rusqlite::Result<bool> {
    let (mut leads, mut needed) = (BTreeSet::new(), FIRST_RUN);
    for (side, order, first, last) in
        [("<=", "DESC", from, started), (">", "ASC", started, i64::MAX)]
    {
        let mut select = tx.db.prepare_cached(&format!(
            "SELECT lead, phone, started_ms, {REFUSED} FROM campaign_attempt
             WHERE campaign = ?1 AND started_ms BETWEEN ?2 AND ?3 AND (started_ms != ?4 OR call {side} ?5) AND {TELLS}
             ORDER BY started_ms {order}, call {order}"
        ))?;
        let mut rows = select.query((campaign, first, last, started, call))?;
        while leads.len() < RUN
            && let Some(row) = rows.next()?
        {
            let (lead, phone, at, is_refused): (i64, String, i64, bool) = row.try_into()?;
            if !is_refused || is_known_bad(tx, campaign, &phone, at)? {
                needed = if order == "DESC" { RUN } else { needed };
                break;
            }
            leads.insert(lead);
        }
    }
    Ok(leads.len() >= needed)
}

/// Whether the number was refused before, and other calls have got through since. Then the fault is the number's, and neither
/// retries nor a block of bad numbers pause the campaign again and again.
fn is_known_bad(
    tx: &Transaction<'_>,
    campaign: i64,
    phone: &str,
    at: i64,
) -> rusqlite::Result<bool> {
    let select = format!(
        "SELECT 1 FROM campaign_attempt WHERE campaign = ?1 AND {TELLS} AND NOT {REFUSED} AND (outcome IS NOT NULL OR started_ms < ?4)
           AND started_ms > (SELECT max(started_ms) FROM campaign_attempt INDEXED BY campaign_attempt_by_phone
             WHERE phone = ?2 AND started_ms < ?3 AND campaign = ?1 AND {REFUSED})"
    );
    tx.db.prepare_cached(&select)?.exists((campaign, phone, at, tx.at - THROUGH_MS))
}

/// Undoes what a refused attempt has done to its lead. One that may have rung a phone still counts towards the caps.
fn give_back(tx: &Transaction<'_>, call: &str) -> rusqlite::Result<()> {
    let select = "SELECT lead, phone, handed_over, counts AND (outcome = 'invalid-number' OR ended_ms - started_ms < 3000)
        FROM campaign_attempt WHERE call = ?1";
    let (lead, phone, was_handed_over, is_refunded): (i64, String, bool, bool) =
        tx.db.prepare_cached(select)?.query_row([call], |row| row.try_into())?;
    tx.run(
        "UPDATE campaign_attempt SET trunk_fault = 1, handed_over = 0, counts = counts AND NOT ?2, log_index = ?3 WHERE call = ?1",
        (call, is_refunded, tx.index),
    )?;
    tx.emit(Event::InteractionChanged { source: Source::Call, id: call })?;
    tx.emit(Event::Own(&CampaignEvent::LeadGivenBack { lead }))?;
    let Some(mut lead) = leads::get(tx.db, lead)? else { return Ok(()) };
    lead.attempts = lead.attempts.saturating_sub(is_refunded.into());
    let is_last = "SELECT 1 FROM campaign_attempt WHERE call = ?1 AND trunk_fault";
    if (lead.state.is_pooled() || lead.state == LeadState::Exhausted)
        && tx.db.prepare_cached(is_last)?.exists([&lead.last_call])?
    {
        lead.handover.take_if(|_| was_handed_over);
        (lead.phone, lead.agent) = (phone, None);
        lead.wait_until(tx.at + MINUTE_MS);
    }
    leads::update(tx, &lead)
}

/// The campaign runs again. The leads that were given back wait a minute, so that others show whether calls get through.
pub(crate) fn reset(tx: &Transaction<'_>, campaign: i64) -> rusqlite::Result<()> {
    tx.run(
        "UPDATE campaign_lead SET due_ms = max(due_ms, ?2) WHERE state = 'waiting' AND number IN (
           SELECT lead FROM campaign_breaker CROSS JOIN campaign_attempt USING (campaign)
           WHERE campaign = ?1 AND resumed_ms IS NULL AND started_ms >= since_ms AND trunk_fault)",
        [campaign, tx.at + MINUTE_MS],
    )?;
    tx.run(
        "UPDATE campaign_breaker SET resumed_ms = ?2 WHERE campaign = ?1 AND resumed_ms IS NULL",
        [campaign, tx.at],
    )
}
