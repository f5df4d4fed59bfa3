//! Checks an agent's result or a correction, and stores it.

use rusqlite::params;
use tandem_api::auth::level::Level as _;
use tandem_center::erasure::PSEUDONYM_PREFIX;
use tandem_protocol::error::ErrorBody;
use tandem_store::bus::Event;
use tandem_store::interaction::Source;
use tandem_store::{Failure, Transaction, json};

use super::rows::{self, CampaignLeadCall, CampaignSavedResult};
use super::{CORRECTABLE_MS, Correction, ReturnedCall, deciding, transfers};
use crate::leads::{self, LeadState};
use crate::permissions::{MANAGE_CAMPAIGNS, WORK_IN_CAMPAIGNS};
use crate::settings::{CampaignResultKind, CampaignSettings};
use crate::work::CampaignCallResult;
use crate::{attempts, campaign, do_not_call, ensure, errors, events, opt_outs, word};

/// Results and corrections of one call. Each save reads them all.
const RESULTS_MAX: usize = 100;

/// `is_talking`: the centre has the call, and the agent has talked in it. `opts_out`: the centre was told of an opt-out.
pub(crate) fn save(
    tx: &Transaction<'_>,
    call: &str,
    result: &CampaignCallResult,
    is_talking: bool,
    opts_out: bool,
) -> Result<(), Failure> {
    let (agent, has_segments) = (tx.person().unwrap_or_default(), tx.version()? >= 6);
    let call = rows::get(tx.db, call)?.ok_or_else(errors::campaign_attempt_not_yours)?;
    let is_theirs = is_talking
        || call.agent.as_deref() == Some(agent)
        || (has_segments && rows::has_talked(tx.db, &call.call, agent)?);
    ensure(is_theirs, errors::campaign_attempt_not_yours)?;
    let saved = if has_segments { call.result_of(agent) } else { call.deciding() };
    ensure(saved.is_none(), errors::campaign_result_saved)?;
    let settings = campaign::require(tx.db, call.campaign)?.settings;
    let kind = result.check(&settings, tx.at)?;
    // The results were changed on the way, and the centre has not been told that this one forbids calls.
    ensure(opts_out || kind != CampaignResultKind::DoNotCall, errors::campaign_changed)?;
    let new = new_result(tx, agent, kind, result);
    if has_segments {
        store(tx, &settings, &call, new)
    } else {
        Ok(store_in_version_5(tx, &settings, &call, &new)?)
    }
}

/// The first result makes the call one of the lead's campaign.
pub(crate) fn save_returned(
    tx: &Transaction<'_>,
    returned: &ReturnedCall,
    result: &CampaignCallResult,
    opts_out: bool,
) -> Result<(), Failure> {
    ensure(tx.version()? >= 6, errors::campaigns_need_upgrade)?;
    let ReturnedCall { call, lead, phone, is_inbound, started_ms } = returned;
    if rows::get(tx.db, call)?.is_none() {
        let lead = leads::get(tx.db, *lead)?.filter(|lead| !lead.phones.is_empty());
        let lead = lead.ok_or_else(errors::campaign_attempt_not_yours)?;
        // Scripts are kept only for the revisions under which calls were dialled.
        tx.run(
            "INSERT INTO campaign_return (call, campaign, list, lead, revision, phone, outcome, started_ms, log_index)
             VALUES (?1, ?2, ?3, ?4, (SELECT coalesce(max(revision), 0) FROM campaign_rules WHERE campaign = ?2), ?5,
               iif(?6, 'returned', 'dialed-by-hand'), ?7, ?8)",
            params![call, lead.campaign, lead.list, lead.number, phone, is_inbound, started_ms, tx.index],
        )?;
        complete_return(tx, call)?;
        transfers::keep_talks(tx, call)?;
        tandem_customers::links::link_lead(
            tx,
            call,
            (&lead.name, lead.reference.as_deref()),
            &lead.phones,
        )?;
    }
    save(tx, call, result, true, opts_out)
}

/// Takes the times of a returned call from its record. False if it is none, or has not ended.
pub(super) fn complete_return(tx: &Transaction<'_>, call: &str) -> rusqlite::Result<bool> {
    if !tx.db.prepare_cached("SELECT 1 FROM campaign_return WHERE call = ?1")?.exists([call])? {
        return Ok(false);
    }
    let update = "UPDATE campaign_return SET ended_ms = cdr.ended_ms, talk_ms = cdr.talk_ms + hold_ms, log_index = ?2
        FROM cdr WHERE cdr.call = ?1 AND campaign_return.call = ?1";
    Ok(tx.db.prepare_cached(update)?.execute((call, tx.index))? > 0)
}

/// Why an agent cannot correct their own result, if so.
pub(super) fn check_own(call: &CampaignLeadCall, agent: &str, now: i64) -> Result<(), ErrorBody> {
    let own = call.result_of(agent).ok_or_else(super::campaign_result_not_found)?;
    ensure(now - call.started_ms < CORRECTABLE_MS, super::campaign_result_too_old)?;
    ensure(own.saved_by == agent, super::campaign_result_corrected_by_manager)
}

pub(super) fn correct(tx: &Transaction<'_>, correction: &Correction) -> Result<(), Failure> {
    let Correction { call, agent, result, .. } = correction;
    ensure(tx.version()? >= 6, errors::campaigns_need_upgrade)?;
    let (person, role) = tx.by.ok_or_else(errors::campaign_forbidden)?;
    let call = rows::get(tx.db, call)?.ok_or_else(super::campaign_result_not_found)?;
    if !role.has(MANAGE_CAMPAIGNS) {
        ensure(role.has(WORK_IN_CAMPAIGNS) && person == agent, errors::campaign_forbidden)?;
        check_own(&call, agent, tx.at)?;
    }
    let campaign = campaign::require(tx.db, call.campaign)?;
    let settings =
        CampaignSettings { results: call.choices(agent, &campaign), ..campaign.settings };
    let Some(former) = call.result_of(agent) else {
        // A manager supplies the result that the agent never saved.
        ensure(rows::has_talked(tx.db, &call.call, agent)?, super::campaign_result_not_found)?;
        let kind = result.check(&settings, tx.at)?;
        return store(tx, &settings, &call, new_result(tx, agent, kind, result));
    };
    // The note of a callback can be corrected after its time.
    let kept = result.callback_ms.filter(|_| result.has_callback_of(&former.saved));
    let kind = result.check(&settings, kept.unwrap_or(tx.at))?;
    if (kind, result) == (former.kind, &former.saved) {
        return Ok(());
    }
    let new =
        CampaignSavedResult { segment: former.segment, ..new_result(tx, agent, kind, result) };
    store(tx, &settings, &call, new)
}

fn new_result(
    tx: &Transaction<'_>,
    agent: &str,
    kind: CampaignResultKind,
    result: &CampaignCallResult,
) -> CampaignSavedResult {
    CampaignSavedResult {
        number: None,
        segment: None,
        agent: agent.to_owned(),
        kind,
        saved: result.clone(),
        saved_by: tx.person().unwrap_or_default().to_owned(),
        at_ms: tx.at,
        is_current: true,
        decides: false,
    }
}

fn store(
    tx: &Transaction<'_>,
    settings: &CampaignSettings,
    call: &CampaignLeadCall,
    new: CampaignSavedResult,
) -> Result<(), Failure> {
    ensure(call.results.len() < RESULTS_MAX, || super::campaign_results_too_many(RESULTS_MAX))?;
    let id = call.call.as_str();
    for row in call.results.iter().filter(|row| row.number.is_none()).chain([&new]) {
        tx.run(
            "UPDATE campaign_result SET is_current = 0, log_index = ?3 WHERE call = ?1 AND +agent = ?2 AND is_current",
            (id, &row.agent, tx.index),
        )?;
        tx.run(
            "INSERT INTO campaign_result (call, agent, kind, saved, saved_by, at_ms, decides, segment, log_index, lead)
             VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10)",
            params![id, row.agent, word(&row.kind), json(&row.saved), row.saved_by, row.at_ms, row.decides, row.segment, tx.index, call.lead],
        )?;
    }
    if call.phone.starts_with(PSEUDONYM_PREFIX) {
        erase(tx, id)?;
    }
    // An opt-out holds whichever result counts.
    if new.kind == CampaignResultKind::DoNotCall {
        let source = format!("call {id}");
        if !call.phone.starts_with(PSEUDONYM_PREFIX) {
            do_not_call::add_for(tx, &call.phone, &source, settings.purpose)?;
        }
        if let Some(mut lead) = leads::get(tx.db, call.lead)? {
            opt_outs::of_lead(tx, &lead, &source, settings.purpose)?;
            crate::callbacks::cancel(tx, lead.number)?;
            lead.close(LeadState::Blocked);
            leads::update(tx, &lead)?;
        }
    }
    deciding::settle(tx, id)?;
    tx.emit(Event::InteractionChanged { source: Source::Call, id })?;
    Ok(events::progress(tx, call.campaign)?)
}

/// In version 5, a call has one result.
fn store_in_version_5(
    tx: &Transaction<'_>,
    settings: &CampaignSettings,
    call: &CampaignLeadCall,
    new: &CampaignSavedResult,
) -> rusqlite::Result<()> {
    let (id, saved, is_sale) =
        (call.call.as_str(), &new.saved, new.kind == CampaignResultKind::Sale);
    tx.run(
        "UPDATE campaign_attempt SET result = ?2, is_sale = ?3, amount = ?4, answers = json_patch(answers, ?5), note = ?6,
           agent = ?7, log_index = ?8 WHERE call = ?1",
        params![id, saved.result, is_sale, saved.amount, json(&saved.answers), saved.note, tx.person(), tx.index],
    )?;
    if new.kind == CampaignResultKind::Mailbox {
        attempts::mark_mailbox(tx, id)?;
    }
    events::work(tx, call.campaign, tx.person())?;
    let Some(mut lead) = leads::get(tx.db, call.lead)? else { return Ok(()) };
    if new.kind == CampaignResultKind::DoNotCall {
        for phone in &lead.phones {
            do_not_call::add(tx, phone, &format!("call {id}"))?;
        }
        lead.close(LeadState::Blocked);
    } else if lead.last_call.as_deref() == Some(id) && lead.state != LeadState::Blocked {
        deciding::apply(tx, settings, &mut lead, new)?;
    }
    leads::update(tx, &lead)
}

/// Removes what a call's results say about the person.
pub(crate) fn erase(tx: &Transaction<'_>, call: &str) -> rusqlite::Result<()> {
    tx.run(
        "UPDATE campaign_result SET saved = json_remove(saved, '$.answers', '$.note', '$.callback_phone'), log_index = ?2
         WHERE call = ?1",
        (call, tx.index),
    )
}
