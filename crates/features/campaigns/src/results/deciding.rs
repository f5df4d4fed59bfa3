//! Which of a call's results counts, and what that does to the lead.
//!
//! A sale counts before anything else, so that a transfer to a colleague cannot undo it. Otherwise the agent who talked
//! last decides. The order of the talks is known only from the call's record, so a call is settled again when it ends.

use rusqlite::params;
use tandem_center::directory::Role;
use tandem_store::bus::Event;
use tandem_store::{Transaction, all, json};

use super::rows::{self, CampaignLeadCall, CampaignSavedResult};
use super::{CALLS, orders};
use crate::bus::CampaignEvent;
use crate::leads::{self, CampaignLead, LeadState};
use crate::outcome::CampaignOutcome;
use crate::settings::CampaignResultKind::{
    Callback, DoNotCall, Done, Mailbox, PassedOn, Retry, Sale,
};
use crate::settings::CampaignSettings;
use crate::{attempts, callbacks, campaign, managing};

/// Brings a call's row and its lead into line with its results. Does nothing if `campaign_result` has none.
pub(crate) fn settle(tx: &Transaction<'_>, id: &str) -> rusqlite::Result<()> {
    if rows::results(tx.db, id)?.is_empty() {
        return Ok(());
    }
    tx.run(
        "UPDATE campaign_result AS own SET segment = (SELECT max(talk.number) FROM segment AS talk
           WHERE talk.call = ?1 AND +talk.agent = own.agent) WHERE call = ?1 AND segment IS NULL",
        [id],
    )?;
    let Some(call) = rows::get(tx.db, id)? else { return Ok(()) };
    let talks = "SELECT agent FROM segment WHERE call = ?1 AND +kind = 'talk' ORDER BY number";
    let talkers: Vec<Option<String>> = all(tx.db, talks, [id], |row| row.get(0))?;
    let owing = talkers.iter().flatten().next_back().filter(|last| call.result_of(last).is_none());
    let awaits_closer = !call.is_returned && (call.ended_ms.is_none() || owing.is_some());
    let mut ranked = Vec::from_iter(call.current());
    ranked.sort_by_key(|result| {
        (result.kind == Sale, result.kind != PassedOn, result.segment, result.number)
    });
    let new = ranked.last().copied().filter(|result| result.kind != PassedOn || !awaits_closer);
    write_call(tx, &call, &ranked, new, owing)?;
    // There is none below version 7.
    let ordered = orders::of_call(tx.db, id)?;
    ordered.map_or(Ok(()), |ordered| orders::write(tx, &call, ordered))?;
    let has_ordered = ordered.is_some_and(|ordered| ordered.is_sale);
    if new != call.deciding() {
        tx.run(
            "UPDATE campaign_result SET decides = number IS ?2, log_index = ?3 WHERE call = ?1",
            (id, new.and_then(|result| result.number), tx.index),
        )?;
        tx.emit(Event::Own(&CampaignEvent::AttemptResultSaved {
            call: id.to_owned(),
            lead: call.lead,
        }))?;
        let mut new = new.cloned();
        // A closer outside the centre saves no result.
        if let Some(result) =
            new.as_mut().filter(|result| result.kind == PassedOn && talkers.last() == Some(&None))
        {
            result.kind = Done;
        }
        // A buyer is not dialled again, unless that was promised.
        if let Some(result) =
            new.as_mut().filter(|of| matches!(of.kind, Retry | Mailbox | PassedOn))
            && has_ordered
        {
            result.kind = Done;
        }
        if new.is_some() || !has_ordered {
            decide_lead(tx, &call, new.as_ref())?;
        }
    }
    Ok(())
}

/// The answers are those of the flow and of all current results.
fn write_call(
    tx: &Transaction<'_>,
    call: &CampaignLeadCall,
    ranked: &[&CampaignSavedResult],
    new: Option<&CampaignSavedResult>,
    owing: Option<&String>,
) -> rusqlite::Result<()> {
    let mut answers = call.answers.clone();
    answers.retain(|name, _| {
        call.results.iter().all(|result| !result.saved.answers.contains_key(name))
    });
    answers.extend(ranked.iter().flat_map(|result| result.saved.answers.clone()));
    let table = if call.is_returned { "campaign_return" } else { "campaign_attempt" };
    let (saved, kind) = (new.map(|result| &result.saved), new.map(|result| result.kind));
    tx.run(
        &format!(
            "UPDATE {table} SET result = ?2, is_sale = ?3, amount = ?4, note = ?5, answers = ?6, agent = coalesce(?7, agent),
               log_index = ?8 WHERE call = ?1"
        ),
        params![
            call.call,
            saved.map(|saved| &saved.result),
            kind == Some(Sale),
            saved.and_then(|saved| saved.amount),
            saved.and_then(|saved| saved.note.as_ref()),
            json(&answers),
            new.map(|result| &result.agent).or(owing),
            tx.index
        ],
    )?;
    if kind == Some(Mailbox) {
        attempts::mark_mailbox(tx, &call.call)?;
    } else if call.deciding().is_some_and(|former| former.kind == Mailbox) {
        let update = "UPDATE campaign_attempt SET outcome = 'connected' WHERE call = ?1 AND outcome = 'mailbox' AND connected_ms NOT NULL";
        tx.run(update, [&call.call])?;
    }
    Ok(())
}

/// `call` still has the result that counted before.
fn decide_lead(
    tx: &Transaction<'_>,
    call: &CampaignLeadCall,
    new: Option<&CampaignSavedResult>,
) -> rusqlite::Result<()> {
    let Some(mut lead) = leads::get(tx.db, call.lead)? else { return Ok(()) };
    if !has_say(tx, call, &lead, new)? {
        return Ok(());
    }
    if let Some(new) = new.filter(|_| call.is_returned) {
        let values = (lead.number, &new.saved.result, call.started_ms);
        tx.run("INSERT OR REPLACE INTO campaign_lead_result VALUES (?1, ?2, ?3)", values)?;
    }
    let has_same_effect = call.deciding().zip(new).is_some_and(|(former, new)| {
        former.kind == new.kind
            && new.saved.has_callback_of(&former.saved)
            && (!new.saved.personal || former.agent == new.agent)
    });
    if has_same_effect || lead.state == LeadState::Blocked {
        return Ok(());
    }
    if new.is_none_or(|new| new.kind != Callback) {
        callbacks::cancel(tx, lead.number)?;
    }
    // A claim or a replaced callback must not make a retry personal.
    if !matches!(lead.state, LeadState::Calling | LeadState::Talked) {
        lead.agent = None;
    }
    match (new, campaign::get(tx.db, lead.campaign)?) {
        (Some(new), Some(campaign)) => apply(tx, &campaign.settings, &mut lead, new)?,
        _ if call.ended_ms.is_none() => lead.close(LeadState::Calling),
        _ => lead.close(LeadState::Talked),
    }
    leads::update(tx, &lead)
}

/// Whether a call's new result may change its lead. A later call, a move or a reset may have decided it since.
fn has_say(
    tx: &Transaction<'_>,
    call: &CampaignLeadCall,
    lead: &CampaignLead,
    new: Option<&CampaignSavedResult>,
) -> rusqlite::Result<bool> {
    let (kind, former) = (new.map(|new| new.kind), call.deciding().map(|former| former.kind));
    // Nobody is dialled after buying, however late the sale is entered.
    if kind == Some(Sale) && former != Some(Sale) {
        return Ok(true);
    }
    // The former result left it open, so its source or a manager has withdrawn it.
    if !call.is_returned
        && lead.state == LeadState::Done
        && matches!(former, Some(Retry | Mailbox | Callback))
    {
        return Ok(false);
    }
    let pass_began = managing::pass_began(tx.db, lead.number)?;
    let select = format!(
        "SELECT total(is_sale) > 0, total(started_ms > ?4 AND NOT is_returned) > 0
           OR EXISTS (SELECT 1 FROM campaign_lead_result WHERE lead = ?1 AND at_ms > ?4)
         FROM {CALLS} WHERE lead = ?1 AND call <> ?2 AND started_ms >= ?3"
    );
    let values = (lead.number, &call.call, pass_began, call.started_ms);
    let (has_bought, is_outdated): (bool, bool) =
        tx.db.prepare_cached(&select)?.query_row(values, |row| row.try_into())?;
    // A reset cannot see a returned call, so that call's first result is the later decision.
    let is_reset = call.started_ms < pass_began && !(call.is_returned && former.is_none());
    if is_outdated || is_reset || lead.campaign != call.campaign {
        return Ok(false);
    }
    let is_closed_by_sale = has_bought && lead.state == LeadState::Done;
    if !call.is_returned {
        return Ok(!is_closed_by_sale || kind == Some(Callback));
    }
    // An inconclusive returned call neither reopens a lead nor drops a promise, unless it replaces a result that decided.
    Ok(match kind {
        Some(Sale | Callback | DoNotCall) => true,
        _ if is_closed_by_sale => false,
        Some(Done) => true,
        Some(Retry | Mailbox | PassedOn) | None => {
            matches!(former, Some(Sale | Done | Callback))
                || (lead.state.is_pooled() && !callbacks::is_promised(tx.db, lead.number)?)
        }
    })
}

/// What a result does to its lead.
pub(super) fn apply(
    tx: &Transaction<'_>,
    settings: &CampaignSettings,
    lead: &mut CampaignLead,
    result: &CampaignSavedResult,
) -> rusqlite::Result<()> {
    if matches!(result.kind, Retry | PassedOn | Mailbox) {
        callbacks::drop_added_phone(tx, lead)?;
    }
    match result.kind {
        Sale | Done => lead.close(LeadState::Done),
        DoNotCall => lead.close(LeadState::Blocked),
        // "Passed on" counts only if no closer came.
        Retry | PassedOn => {
            (lead.agent, lead.claimed_until_ms) = (None, None);
            attempts::retry(tx, settings, lead, CampaignOutcome::Connected)?;
        }
        Mailbox => attempts::retry(tx, settings, lead, CampaignOutcome::Mailbox)?,
        Callback => {
            // A personal callback is the agent's, also if a manager has entered it.
            let mut as_agent = *tx;
            as_agent.by = Some((result.agent.as_str(), Role::Agent));
            callbacks::book(&as_agent, lead, &result.saved)?;
        }
    }
    Ok(())
}
