//! The job that writes a checked list. Nobody is called from the list until its last step.
//!
//! Each step looks again for duplicates and forbidden numbers, which may have been added since the check. New leads
//! come first, and cancelling removes them. Once the job has changed anything else, it runs to its end.

use std::collections::HashSet;

use rusqlite::Connection;
use serde::{Deserialize, Serialize};
use tandem_center::directory::Role;
use tandem_store::jobs::{Job, NewJob, Next, Step};
use tandem_store::{Failure, Transaction, json, of_json};

use super::parts::STEP_NUMBERS;
use super::plan::{Plan, called_count};
use super::report::{ListCounts, RowSkipReason};
use crate::leads::{self, CampaignLead, LeadState, NewLead};
use crate::{callbacks, do_not_call, errors, events, managing};

/// What one step writes. A job has them in this order, and the last two since version 6.
#[derive(Debug, Serialize, Deserialize)]
pub(super) enum Part {
    Leads(Vec<NewLead>),
    DoNotCall(Vec<String>),
    Updates(Vec<LeadUpdate>),
    Close(Vec<(i64, LeadState)>),
}

/// A change of an existing lead.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct LeadUpdate {
    pub(super) lead: i64,
    /// Of the lead as it was checked, so that a later edit or withdrawal of consent is not overwritten.
    pub(super) digest: u64,
    pub(super) data: Option<NewLead>,
    pub(super) resets: bool,
}

/// The job.
#[derive(Debug)]
pub struct ListImport;

/// The result of the job.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LoadedList {
    /// The new list; none if no row became a lead.
    pub list: Option<i64>,
    /// The rows, counted by outcome.
    pub counts: ListCounts,
}

/// The list to make, and how far the job is.
#[derive(Debug, Serialize, Deserialize)]
pub struct ListCursor {
    campaign: i64,
    name: String,
    weight: u32,
    result: LoadedList,
    /// The next part of the input.
    part: u32,
}

impl ListImport {
    /// The job that loads a plan as a new list.
    #[must_use]
    pub fn job(campaign: i64, name: &str, weight: u32, plan: &Plan) -> NewJob {
        let counts = plan.report.counts.clone();
        let total = (counts.loaded + counts.updated + counts.reset).into();
        let result = LoadedList {
            list: None,
            counts: ListCounts { added_to_do_not_call: 0, reset: 0, closed: 0, ..counts },
        };
        let cursor = ListCursor { campaign, name: name.to_owned(), weight, result, part: 0 };
        NewJob::of::<Self>(&format!("campaign {campaign}"), total, &cursor)
    }
}

impl Job for ListImport {
    const KIND: &str = "campaign-list-import";
    const ROLE: Role = Role::Supervisor;
    type Cursor = ListCursor;
    type Output = LoadedList;

    fn step(
        tx: &Transaction<'_>,
        step: &mut Step<'_>,
        cursor: &mut ListCursor,
    ) -> Result<Next<LoadedList>, Failure> {
        match step.part(tx, cursor.part)? {
            Some(Part::Leads(leads)) => {
                step.done += leads.len() as i64;
                add_leads(tx, cursor, leads)?;
            }
            Some(Part::DoNotCall(phones)) => {
                // A request not to be called is not taken back.
                step.commit();
                for phone in phones {
                    let is_new = do_not_call::add(tx, &phone, "list status")?;
                    cursor.result.counts.added_to_do_not_call += u32::from(is_new);
                }
            }
            Some(Part::Updates(updates)) => {
                step.commit();
                for update in updates {
                    step.done += i64::from(update.data.is_some()) + i64::from(update.resets);
                    update_lead(tx, &mut cursor.result.counts, update)?;
                }
            }
            Some(Part::Close(closed)) => {
                step.commit();
                for (number, state) in closed {
                    let Some(mut lead) = leads::get(tx.db, number)?.filter(can_close) else {
                        continue;
                    };
                    if state == LeadState::Blocked {
                        managing::note_withdrawal(tx, number)?;
                    }
                    lead.close(state);
                    leads::update(tx, &lead)?;
                    callbacks::cancel(tx, number)?;
                    cursor.result.counts.closed += 1;
                }
            }
            None => {
                let sql = "UPDATE campaign_list SET state = 'active' WHERE number = ?1";
                tx.run(sql, [cursor.result.list])?;
                events::list(tx, cursor.campaign)?;
                return Ok(Next::Done(cursor.result.clone()));
            }
        }
        cursor.part += 1;
        Ok(Next::Continue)
    }

    fn undo(tx: &Transaction<'_>, _: i64, cursor: &mut ListCursor) -> Result<bool, Failure> {
        let Some(list) = cursor.result.list else { return Ok(true) };
        let sql = "DELETE FROM campaign_lead WHERE number IN
                   (SELECT number FROM campaign_lead WHERE list = ?1 ORDER BY number LIMIT ?2)";
        if tx.db.prepare_cached(sql)?.execute([list, STEP_NUMBERS as i64])? > 0 {
            return Ok(false);
        }
        tx.run("DELETE FROM campaign_lead_count WHERE list = ?1", [list])?;
        tx.run("DELETE FROM campaign_list WHERE number = ?1", [list])?;
        events::list(tx, cursor.campaign)?;
        Ok(true)
    }
}

fn add_leads(
    tx: &Transaction<'_>,
    cursor: &mut ListCursor,
    leads: Vec<NewLead>,
) -> Result<(), Failure> {
    require_open(tx.db, cursor.campaign)?;
    let LoadedList { list, counts } = &mut cursor.result;
    let (mut accepted, mut phones) = (Vec::new(), HashSet::new());
    for lead in leads {
        // The leads before it in this step are not in the rows yet.
        let is_repeated = lead.phones.first().is_some_and(|first| phones.contains(first));
        let reason = recheck(tx.db, cursor.campaign, &lead, Repeats::Never)?;
        if let Some(reason) = reason.or(is_repeated.then_some(RowSkipReason::AlreadyInCampaign)) {
            counts.loaded -= 1;
            *counts.skipped(reason) += 1;
        } else {
            phones.extend(lead.phones.iter().cloned());
            accepted.push(lead);
        }
    }
    if accepted.is_empty() {
        return Ok(());
    }
    let list = match *list {
        Some(number) => number,
        None => {
            let sql = "INSERT INTO campaign_list (campaign, name, weight, state) VALUES (?1, ?2, ?3, 'loading')";
            tx.run(sql, (cursor.campaign, &cursor.name, cursor.weight))?;
            *list.insert(tx.db.last_insert_rowid())
        }
    };
    let numbers = leads::insert_all(tx, list, &accepted)?;
    if counts.called_before > 0 {
        for (number, lead) in numbers.zip(&accepted) {
            let sql = "UPDATE campaign_lead SET attempts = max(attempts, ?2) WHERE number = ?1";
            tx.run(sql, (number, called_count(&lead.fields)))?;
        }
    }
    Ok(())
}

fn update_lead(
    tx: &Transaction<'_>,
    counts: &mut ListCounts,
    update: LeadUpdate,
) -> rusqlite::Result<()> {
    let Some(lead) = leads::get(tx.db, update.lead)?.filter(|lead| digest(lead) == update.digest)
    else {
        counts.updated -= u32::from(update.data.is_some());
        counts.unchanged -= u32::from(update.data.is_none());
        counts.changed_meanwhile += 1;
        return Ok(());
    };
    if let Some(data) = &update.data {
        managing::edit(tx, lead.number, data)?;
    }
    if update.resets && lead.state == LeadState::Exhausted {
        counts.reset += u32::from(managing::reset(tx, lead.number)?);
    }
    Ok(())
}

/// What a list can change of a lead.
pub(super) fn data_of(lead: &CampaignLead) -> NewLead {
    let CampaignLead { phones, name, zones, consent, fields, reference, .. } = lead.clone();
    let zones = zones.split(',').map(str::to_owned).collect();
    NewLead { phones, name, zones, consent, fields, reference }
}

/// Changes when a lead is edited, erased, or moved to another campaign.
pub(super) fn digest(lead: &CampaignLead) -> u64 {
    tandem_center::hash::of_bytes(json(&(lead.campaign, data_of(lead))).as_bytes())
}

/// A lead in a call is left to that call's end. The do-not-call list prevents the next one.
pub(super) fn can_close(lead: &CampaignLead) -> bool {
    !matches!(
        lead.state,
        LeadState::Calling | LeadState::Talked | LeadState::Done | LeadState::Blocked
    )
}

/// Whether the do-not-call list forbids this campaign's calls to a number.
pub(super) fn is_forbidden(db: &Connection, campaign: i64, phone: &str) -> rusqlite::Result<bool> {
    // Most numbers have no entry at all, which spares reading the settings.
    if !do_not_call::blocks(db, phone, None)? {
        return Ok(false);
    }
    let sql = "SELECT coalesce(max(settings -> 'purpose'), 'null') FROM campaign WHERE number = ?1";
    let purpose = db.prepare_cached(sql)?.query_row([campaign], |row| of_json(row, 0))?;
    do_not_call::blocks(db, phone, purpose)
}

/// Whether a campaign may get another lead with a number that it has had.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Repeats {
    /// No.
    Never,
    /// Once its earlier leads are closed: the new one is about another order, debt or call.
    WhenClosed,
}

/// Why a checked lead may not be added any more.
pub fn recheck(
    db: &Connection,
    campaign: i64,
    lead: &NewLead,
    repeats: Repeats,
) -> rusqlite::Result<Option<RowSkipReason>> {
    let mut all_forbidden = true;
    for phone in &lead.phones {
        all_forbidden = all_forbidden && is_forbidden(db, campaign, phone)?;
    }
    if all_forbidden {
        return Ok(Some(RowSkipReason::DoNotCall));
    }
    let is_known = is_in_campaign(db, campaign, &lead.phones[0], repeats)?;
    Ok(is_known.then_some(RowSkipReason::AlreadyInCampaign))
}

/// Refuses a campaign that is finished or gone.
pub fn require_open(db: &Connection, campaign: i64) -> Result<(), Failure> {
    let sql = "SELECT 1 FROM campaign WHERE number = ?1 AND state != 'finished'";
    let is_open = db.prepare_cached(sql)?.exists([campaign])?;
    if is_open { Ok(()) } else { Err(errors::campaign_is_finished().into()) }
}

/// Whether a lead of the campaign has this number, and forbids another.
pub(super) fn is_in_campaign(
    db: &Connection,
    campaign: i64,
    phone: &str,
    repeats: Repeats,
) -> rusqlite::Result<bool> {
    let sql = match repeats {
        Repeats::Never => "SELECT 1 FROM campaign_lead_phone WHERE phone = ?1 AND campaign = ?2",
        Repeats::WhenClosed => {
            "SELECT 1 FROM campaign_lead_phone AS known CROSS JOIN campaign_lead ON number = lead
             WHERE known.phone = ?1 AND known.campaign = ?2 AND state NOT IN ('done', 'exhausted', 'blocked', 'talked')"
        }
    };
    db.prepare_cached(sql)?.exists((phone, campaign))
}
