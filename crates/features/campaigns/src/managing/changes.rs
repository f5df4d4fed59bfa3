//! Edits, resets, moves and removes one lead.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use rusqlite::params;
use tandem_store::bus::Event;
use tandem_store::{Transaction, all, json};

use super::guards::{can_reset, has_bought, has_source, is_erased, is_withdrawn};
use super::{REMOVED, note_withdrawal};
use crate::bus::CampaignEvent;
use crate::leads::{self, CampaignLead, LeadState, NewLead};
use crate::{MINUTE_MS, callbacks, regions};

/// How long a reset lead waits, so that its source can withdraw it first.
const SOURCE_CHECK_MS: i64 = 5 * MINUTE_MS;

/// How long a removed lead stays, in case the dialer had just picked it.
const DELETE_AFTER_MS: i64 = MINUTE_MS;

/// Leads that one command deletes.
const DELETED_MAX: i64 = 250;

/// Replaces a lead's data and releases its hold. Returns whether anything has changed. A lead that has opted out keeps
/// its numbers and consent, and one that only lacked consent is judged again when it gets some, or may have left its region.
pub fn edit(tx: &Transaction<'_>, lead: i64, data: &NewLead) -> rusqlite::Result<bool> {
    let Some(before) = leads::get(tx.db, lead)?.filter(|lead| !is_erased(lead)) else {
        return Ok(false);
    };
    let zones =
        Vec::from_iter(BTreeSet::from_iter(data.zones.iter().map(String::as_str))).join(",");
    let mut lead = CampaignLead {
        name: data.name.clone(),
        fields: data.fields.clone(),
        zones,
        ..before.clone()
    };
    if !has_source(tx.db, lead.list)? {
        lead.reference.clone_from(&data.reference);
    }
    let has_opted_out = is_withdrawn(tx.db, &before)?;
    if !has_opted_out {
        (lead.phones, lead.consent) = (data.phones.clone(), data.consent.clone());
    }
    if lead == before {
        return Ok(false);
    }
    tx.run(
        "UPDATE campaign_lead SET phones = ?2, name = ?3, zones = ?4, consent = ?5, fields = ?6, reference = ?7 WHERE number = ?1",
        params![lead.number, json(&lead.phones), lead.name, lead.zones, lead.consent, json(&lead.fields), lead.reference],
    )?;
    let starts_over = lead.last_call.is_none()
        && lead.phones != before.phones
        && !callbacks::is_promised(tx.db, lead.number)?;
    if let Some(first) =
        lead.phones.first().filter(|_| starts_over || !lead.phones.contains(&lead.phone))
    {
        lead.phone = first.clone();
    }
    if lead.state == LeadState::Held {
        lead.wait_until(lead.due_ms);
    }
    let may_be_allowed = lead.consent.is_some() && lead.consent != before.consent
        || lead.phone != before.phone
        || regions::stated(&lead.fields) != regions::stated(&before.fields);
    if lead.state == LeadState::Blocked && !has_opted_out && may_be_allowed {
        restart(tx, &mut lead)?;
    } else {
        leads::update(tx, &lead)?;
    }
    if lead.phones != before.phones {
        inherit(tx, lead.number..=lead.number)?;
    }
    Ok(true)
}

/// Makes a lead due again with fresh retries. Returns false if a [`super::LeadSkipReason`] prevents that.
pub fn reset(tx: &Transaction<'_>, lead: i64) -> rusqlite::Result<bool> {
    match leads::get(tx.db, lead)? {
        Some(mut lead) if can_reset(tx.db, &lead)? => restart(tx, &mut lead).map(|()| true),
        _ => Ok(false),
    }
}

pub(super) fn restart(tx: &Transaction<'_>, lead: &mut CampaignLead) -> rusqlite::Result<()> {
    (lead.agent, lead.handover) = (None, None);
    lead.wait_until(if has_source(tx.db, lead.list)? { tx.at + SOURCE_CHECK_MS } else { 0 });
    tx.run("INSERT OR REPLACE INTO campaign_lead_pass VALUES (?1, ?2)", [lead.number, tx.at])?;
    tx.emit(Event::Own(&CampaignEvent::LeadGivenBack { lead: lead.number }))?;
    leads::update(tx, lead)
}

/// Within its campaign a lead keeps its state. In another one it starts again, unless a callback was promised.
pub(super) fn move_to(
    tx: &Transaction<'_>,
    mut lead: CampaignLead,
    (campaign, list): (i64, i64),
) -> rusqlite::Result<()> {
    if campaign == lead.campaign {
        return tx.run("UPDATE campaign_lead SET list = ?2 WHERE number = ?1", [lead.number, list]);
    }
    depart(tx, &lead, (campaign, list))?;
    (lead.campaign, lead.list) = (campaign, list);
    if callbacks::is_promised(tx.db, lead.number)? {
        // Its campaign has finished, and its agent may not work in the new one.
        tx.run(
            "UPDATE campaign_callback SET campaign = ?2 WHERE lead = ?1",
            [lead.number, campaign],
        )?;
        lead.agent = None;
        lead.wait_until(lead.due_ms);
        leads::update(tx, &lead)?;
    } else {
        callbacks::cancel(tx, lead.number)?;
        restart(tx, &mut lead)?;
    }
    inherit(tx, lead.number..=lead.number)
}

pub(super) fn remove(tx: &Transaction<'_>, mut lead: CampaignLead) -> rusqlite::Result<()> {
    if !matches!(lead.state, LeadState::Blocked | LeadState::Exhausted | LeadState::Done) {
        lead.close(LeadState::Done);
        leads::update(tx, &lead)?;
    }
    tx.emit(Event::Own(&CampaignEvent::LeadGivenBack { lead: lead.number }))?;
    if lead.last_call.is_none() {
        tx.run("INSERT INTO campaign_lead_removal VALUES (?1, ?2)", [tx.at, lead.number])?;
    }
    callbacks::cancel(tx, lead.number)?;
    depart(tx, &lead, (REMOVED, REMOVED))
}

fn depart(
    tx: &Transaction<'_>,
    lead: &CampaignLead,
    (campaign, list): (i64, i64),
) -> rusqlite::Result<()> {
    tx.run(
        "DELETE FROM campaign_lead_departure WHERE lead = ?1 AND campaign = ?2",
        [lead.number, campaign],
    )?;
    tx.run(
        "INSERT INTO campaign_lead_departure VALUES (?1, ?2, ?3)",
        [lead.number, lead.campaign, lead.list],
    )?;
    // Setting `phones` makes a trigger file its numbers under the new campaign.
    tx.run(
        "UPDATE campaign_lead SET campaign = ?2, list = ?3, phones = phones WHERE number = ?1",
        [lead.number, campaign, list],
    )
}

/// Gives each lead the attempts, the sale and the opt-out of those that had one of its numbers and have left its campaign.
pub(crate) fn inherit(tx: &Transaction<'_>, numbers: RangeInclusive<i64>) -> rusqlite::Result<()> {
    let select = "SELECT own.number, known.lead FROM campaign_lead AS own CROSS JOIN json_each(own.phones)
        CROSS JOIN campaign_lead_phone AS known CROSS JOIN campaign_lead_departure AS gone
        WHERE own.number BETWEEN ?1 AND ?2 AND known.phone = value AND gone.lead = known.lead AND gone.campaign = own.campaign";
    let pairs: Vec<(i64, i64)> = all(tx.db, select, numbers.into_inner(), |row| row.try_into())?;
    for (number, earlier) in pairs {
        let Some((earlier, mut lead)) = leads::get(tx.db, earlier)?.zip(leads::get(tx.db, number)?)
        else {
            continue;
        };
        lead.attempts = lead.attempts.max(earlier.attempts);
        if is_withdrawn(tx.db, &earlier)? {
            lead.close(LeadState::Blocked);
            note_withdrawal(tx, number)?;
        } else if lead.state == LeadState::Waiting && has_bought(tx.db, &lead)? {
            lead.close(LeadState::Done);
        }
        leads::update(tx, &lead)?;
    }
    Ok(())
}

/// Deletes some removed leads that no report, cap or opt-out needs.
pub(super) fn delete_removed(tx: &Transaction<'_>) -> rusqlite::Result<()> {
    let due = "SELECT at_ms, lead FROM campaign_lead_removal WHERE at_ms <= ?1 ORDER BY at_ms, lead LIMIT ?2";
    let delete = "DELETE FROM campaign_lead WHERE number = ?1 AND last_call IS NULL AND attempts = 0 AND state != 'blocked'
        AND NOT EXISTS (SELECT 1 FROM campaign_refusal WHERE lead = ?1) AND NOT EXISTS (SELECT 1 FROM campaign_return WHERE lead = ?1)";
    let due: Vec<(i64, i64)> =
        all(tx.db, due, [tx.at - DELETE_AFTER_MS, DELETED_MAX], |row| row.try_into())?;
    for (at, lead) in due {
        tx.run("DELETE FROM campaign_lead_removal WHERE at_ms = ?1 AND lead = ?2", [at, lead])?;
        if tx.db.prepare_cached(delete)?.execute([lead])? > 0 {
            tx.run("DELETE FROM campaign_lead_departure WHERE lead = ?1", [lead])?;
            tx.run("DELETE FROM campaign_lead_pass WHERE lead = ?1", [lead])?;
            tx.emit(Event::Own(&CampaignEvent::LeadErased { lead }))?;
        }
    }
    schedule_deletion(tx)
}

pub(super) fn schedule_deletion(tx: &Transaction<'_>) -> rusqlite::Result<()> {
    let first = "SELECT at_ms FROM campaign_lead_removal ORDER BY at_ms LIMIT 1";
    let deadline = all(tx.db, first, [], |row| {
        Ok(("delete".to_owned(), (row.get::<_, i64>(0)? + DELETE_AFTER_MS).max(tx.at + 1)))
    })?;
    tx.set_deadlines(REMOVED, &deadline)
}
