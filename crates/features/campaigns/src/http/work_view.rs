//! What an agent sees of campaigns: their present lead, the results that they owe, and their callbacks.

use std::collections::BTreeMap;

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::Serialize;
use tandem_store::{all, of_json};

use super::CampaignQueues;
use crate::campaign::{self, Campaign};
use crate::leads::{self, CampaignLead};
use crate::outcome::CampaignOutcome;
use crate::settings::{CampaignField, CampaignResult, DialingMode};
use crate::work::{self, CallbackBooking, CampaignCallResult};
use crate::{of_word, texts};

/// What an agent has to do in campaigns.
#[derive(Serialize, JsonSchema)]
pub(super) struct CampaignWork {
    /// The lead that they talk to, have taken or been given, or else owe a result for.
    current: Option<CampaignWorkItem>,
    /// Their other conversations without a result: the newest 20.
    unfinished: Vec<CampaignWorkItem>,
    /// Their first 100 personal callbacks, the earliest first.
    callbacks: Vec<CampaignLead>,
    /// The running campaigns of their queues.
    campaigns: Vec<CampaignOfAgent>,
    /// In the answer to a result that books a callback: when that is due.
    pub(super) booked: Option<CallbackBooking>,
}

/// A campaign that an agent works in.
#[derive(Serialize, JsonSchema)]
struct CampaignOfAgent {
    /// Its number.
    number: i64,
    /// Its name.
    name: String,
    /// How its calls are started.
    mode: DialingMode,
}

/// A lead with what an agent needs for its call.
#[derive(Serialize, JsonSchema)]
struct CampaignWorkItem {
    /// The lead.
    lead: CampaignLead,
    /// The call that takes a result; none before the lead is dialled.
    call: Option<String>,
    /// The result of that call is saved.
    has_result: bool,
    /// If the calling rules forbid a callback right now: the earliest time for one.
    callback_from_ms: Option<i64>,
    /// The name of the campaign.
    campaign_name: String,
    /// What to read, with the lead's values.
    script: String,
    /// The script's variables that the lead has no value for. They stay in it as they are written.
    missing: Vec<String>,
    /// What to fill in.
    form: Vec<CampaignField>,
    /// What to choose from.
    results: Vec<CampaignResult>,
    /// The lead's ten latest attempts before this call, the newest first.
    attempts: Vec<CampaignEarlierAttempt>,
}

/// An earlier attempt to a lead.
#[derive(Serialize, JsonSchema)]
struct CampaignEarlierAttempt {
    /// When it was dialled.
    at_ms: i64,
    /// Its outcome.
    outcome: CampaignOutcome,
    /// Its agent.
    agent: Option<String>,
    /// The label of the agent's result.
    result: Option<String>,
    /// The agent's note.
    note: Option<String>,
    /// The answers to the questions or the form.
    answers: BTreeMap<String, String>,
}

/// A call if there is one, and its lead.
pub(super) type Current = Option<(Option<String>, i64)>;

fn item(
    db: &Connection,
    call: Option<String>,
    lead: i64,
    now: i64,
) -> rusqlite::Result<Option<CampaignWorkItem>> {
    let Some(lead) = leads::get(db, lead)? else { return Ok(None) };
    let Some(campaign) = campaign::get(db, lead.campaign)? else { return Ok(None) };
    let at_once = CampaignCallResult {
        callback_ms: Some(now),
        personal: true,
        ..CampaignCallResult::default()
    };
    let booking = work::booking(db, &campaign, lead.number, &at_once, now)?;
    let callback_from_ms = booking.and_then(|booking| booking.due_ms).filter(|due| *due > now);
    let settings = campaign.settings;
    let earlier = "SELECT started_ms, outcome, agent, result, note, answers FROM campaign_attempt
        WHERE lead = ?1 AND call IS NOT ?2 AND outcome IS NOT NULL ORDER BY started_ms DESC LIMIT 10";
    let attempts = all(db, earlier, (lead.number, &call), |row| {
        Ok(CampaignEarlierAttempt {
            at_ms: row.get(0)?,
            outcome: of_word(row, 1)?,
            agent: row.get(2)?,
            result: row
                .get::<_, Option<String>>(3)?
                .map(|code| settings.result_label(&code).to_owned()),
            note: row.get(4)?,
            answers: of_json(row, 5)?,
        })
    })?;
    let saved = "SELECT 1 FROM campaign_attempt WHERE call = ?1 AND result IS NOT NULL";
    let has_result = db.prepare_cached(saved)?.exists([&call])?;
    let (script, missing) = texts::script(&settings.script, &lead);
    let (campaign_name, form, results) = (settings.name, settings.form, settings.results);
    Ok(Some(CampaignWorkItem {
        lead,
        call,
        has_result,
        callback_from_ms,
        campaign_name,
        script,
        missing,
        form,
        results,
        attempts,
    }))
}

pub(super) fn work_of(
    db: &Connection,
    (agent, scope): (&str, &CampaignQueues),
    current: Current,
    now: i64,
) -> rusqlite::Result<CampaignWork> {
    let mut unfinished = Vec::new();
    for (call, lead) in work::unfinished(db, agent)? {
        if current.as_ref().is_none_or(|(shown, _)| shown.as_ref() != Some(&call)) {
            unfinished.extend(item(db, Some(call), lead, now)?);
        }
    }
    let theirs = campaign::running(db)?
        .into_iter()
        .filter(|of| of.dials_at(now) && scope.works_in(&of.settings));
    let campaigns = theirs.map(|Campaign { number, settings, .. }| CampaignOfAgent {
        number,
        name: settings.name,
        mode: settings.mode,
    });
    Ok(CampaignWork {
        current: current.map(|(call, lead)| item(db, call, lead, now)).transpose()?.flatten(),
        unfinished,
        callbacks: leads::select(
            db,
            "agent = ?1 AND state = 'callback' ORDER BY due_ms LIMIT 100",
            [agent],
        )?,
        campaigns: campaigns.collect(),
        booked: None,
    })
}
