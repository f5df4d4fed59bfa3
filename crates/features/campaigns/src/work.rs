//! What agents do in a campaign: take a lead, and say what came of the call.

use std::collections::BTreeMap;

use rusqlite::{Connection, OptionalExtension as _, params};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::AgentId;
use tandem_center::dialer::Taker;
use tandem_protocol::error::ErrorBody;
use tandem_store::{Failure, Transaction, json};

use crate::campaign::{self, Campaign};
use crate::checks::{fits, within};
use crate::leads::{self, CampaignLead, LeadState};
use crate::outcome::CampaignOutcome;
use crate::picking::{self, Picked};
use crate::settings::{CampaignResultKind, CampaignSettings, DialingMode};
use crate::{DAY_MS, MINUTE_MS, attempts, do_not_call, ensure, errors};

/// How long a lead is kept for the agent who took it.
const CLAIM_MS: i64 = 10 * MINUTE_MS;

/// What an agent says of a call.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CampaignCallResult {
    /// The code of one of the campaign's results.
    pub result: String,
    /// The form, by the names of its fields.
    #[serde(default)]
    pub answers: BTreeMap<String, String>,
    /// The value of a sale, in hundredths.
    pub amount: Option<i64>,
    /// A note.
    pub note: Option<String>,
    /// When to call back, in Unix milliseconds.
    pub callback_ms: Option<i64>,
    /// The callback is for this agent. Otherwise anybody gets it.
    #[serde(default)]
    pub personal: bool,
}

/// The agent's next lead: one that they have claimed, their own due callback, or the next of the lists if agents dial.
pub fn next(
    db: &Connection,
    campaign: &Campaign,
    agent: &AgentId,
    now: i64,
    turn: u64,
) -> rusqlite::Result<Picked> {
    let own = leads::select(
        db,
        "agent = ?1 AND campaign = ?2
           AND (state = 'waiting' AND claimed_until_ms > ?3 OR state = 'callback' AND due_ms <= ?3)
           AND (SELECT state FROM campaign_list WHERE number = list) = 'active'
         ORDER BY state = 'callback', due_ms LIMIT 32",
        params![agent.as_str(), campaign.number, now],
    )?;
    let (mut picked, taker) = (Picked::default(), Taker::Asking(agent.clone()));
    for lead in own {
        picked.judge(db, campaign, (lead, &taker), now)?;
        if !picked.leads.is_empty() {
            return Ok(picked);
        }
    }
    if matches!(campaign.settings.mode, DialingMode::Manual | DialingMode::Preview) {
        let fresh = picking::pick(db, campaign, &[taker], now, turn)?;
        picked.leads = fresh.leads;
        picked.refused.extend(fresh.refused);
    }
    Ok(picked)
}

/// Judges a lead that an agent wants to dial. None if it is not theirs to call.
pub fn chosen(
    db: &Connection,
    campaign: &Campaign,
    agent: &AgentId,
    lead: i64,
    now: i64,
) -> rusqlite::Result<Option<Picked>> {
    let is_theirs = |lead: &CampaignLead| match (lead.state, lead.claimant(now)) {
        (LeadState::Waiting, Some(claimant)) => claimant == agent.as_str(),
        (LeadState::Waiting, None) => campaign.settings.mode == DialingMode::Manual,
        (state, _) => state == LeadState::Callback && lead.agent.as_deref() == Some(agent.as_str()),
    };
    let condition = "number = ?1 AND campaign = ?2 AND (SELECT state FROM campaign_list WHERE number = list) = 'active'";
    let Some(lead) = leads::select(db, condition, [lead, campaign.number])?.pop().filter(is_theirs)
    else {
        return Ok(None);
    };
    let mut picked = Picked::default();
    picked.judge(db, campaign, (lead, &Taker::Asking(agent.clone())), now)?;
    Ok(Some(picked))
}

/// The call and the lead of the agent's latest conversation that has no result.
pub fn without_result(db: &Connection, agent: &str) -> rusqlite::Result<Option<(String, i64)>> {
    let select = "SELECT call, lead FROM campaign_attempt WHERE agent = ?1 AND outcome = 'connected' AND result IS NULL
        AND EXISTS (SELECT 1 FROM campaign_lead WHERE number = lead) ORDER BY started_ms DESC LIMIT 1";
    db.prepare_cached(select)?.query_row([agent], |row| Ok((row.get(0)?, row.get(1)?))).optional()
}

pub(crate) fn claim(tx: &Transaction<'_>, lead: i64) -> Result<(), Failure> {
    let is_free = |lead: &CampaignLead| {
        lead.state == LeadState::Waiting
            && lead.claimant(tx.at).is_none_or(|agent| Some(agent) == tx.person())
    };
    let mut lead =
        leads::get(tx.db, lead)?.filter(is_free).ok_or_else(errors::campaign_lead_taken)?;
    // It is due again when the claim ends, so nothing has to release it.
    lead.due_ms = tx.at + CLAIM_MS;
    (lead.agent, lead.claimed_until_ms) = (tx.person().map(str::to_owned), Some(lead.due_ms));
    Ok(leads::update(tx, &lead)?)
}

impl CampaignCallResult {
    fn check(&self, settings: &CampaignSettings, at: i64) -> Result<CampaignResultKind, ErrorBody> {
        let kind = settings.result_kind(&self.result);
        let kind = kind
            .ok_or_else(|| errors::campaign_result_unknown(format_args!("{:.64}", self.result)))?;
        fits("note", self.note.as_deref().unwrap_or_default(), 2_000)?;
        within("amount", self.amount.unwrap_or(0), 0, 1_000_000_000_000)?;
        for (name, answer) in &self.answers {
            let field = settings.form.iter().find(|field| field.name == *name);
            let is_valid = field
                .is_some_and(|field| field.choices.is_empty() || field.choices.contains(answer));
            ensure(is_valid, || errors::campaign_answer_invalid(format_args!("{name:.64}")))?;
            fits(name, answer, 500)?;
        }
        for field in
            settings.form.iter().filter(|field| field.required && kind == CampaignResultKind::Sale)
        {
            let is_given =
                self.answers.get(&field.name).is_some_and(|answer| !answer.trim().is_empty());
            ensure(is_given, || errors::campaign_setting_missing(&field.name))?;
        }
        let has_valid_time = match self.callback_ms {
            Some(due) => {
                kind == CampaignResultKind::Callback && (at..at + 365 * DAY_MS).contains(&due)
            }
            None => kind != CampaignResultKind::Callback,
        };
        ensure(has_valid_time, errors::campaign_callback_time_invalid)?;
        Ok(kind)
    }
}

pub(crate) fn save_result(
    tx: &Transaction<'_>,
    call: &str,
    result: &CampaignCallResult,
    is_talking: bool,
    opts_out: bool,
) -> Result<(), Failure> {
    let select = "SELECT campaign, lead, result IS NOT NULL FROM campaign_attempt WHERE call = ?1 AND (?2 OR agent = ?3)";
    let values = params![call, is_talking, tx.person()];
    let found = tx
        .db
        .query_row(select, values, |row| Ok((row.get(0)?, row.get(1)?, row.get::<_, bool>(2)?)));
    let (campaign, lead, has_result) =
        found.optional()?.ok_or_else(errors::campaign_attempt_not_yours)?;
    ensure(!has_result, errors::campaign_result_saved)?;
    let settings = campaign::require(tx.db, campaign)?.settings;
    let kind = result.check(&settings, tx.at)?;
    // The results were changed on the way, and the centre has not been told that this one forbids calls.
    ensure(opts_out || kind != CampaignResultKind::DoNotCall, errors::campaign_changed)?;
    let is_sale = kind == CampaignResultKind::Sale;
    tx.run(
        "UPDATE campaign_attempt SET result = ?2, is_sale = ?3, amount = ?4, answers = json_patch(answers, ?5), note = ?6,
           agent = ?7, log_index = ?8 WHERE call = ?1",
        params![call, result.result, is_sale, result.amount, json(&result.answers), result.note, tx.person(), tx.index],
    )?;
    let Some(mut lead) = leads::get(tx.db, lead)? else { return Ok(()) };
    let is_decided = lead.last_call.as_deref() != Some(call) || lead.state == LeadState::Blocked;
    match kind {
        CampaignResultKind::DoNotCall => {
            for phone in &lead.phones {
                do_not_call::add(tx, phone, &format!("call {call}"))?;
            }
            lead.close(LeadState::Blocked);
        }
        _ if is_decided => {}
        CampaignResultKind::Sale | CampaignResultKind::Done => lead.close(LeadState::Done),
        CampaignResultKind::Retry => {
            (lead.agent, lead.claimed_until_ms) = (None, None);
            attempts::retry(tx, &settings, &mut lead, CampaignOutcome::Connected)?;
        }
        CampaignResultKind::Callback => {
            lead.state = if result.personal { LeadState::Callback } else { LeadState::Waiting };
            lead.agent = tx.person().filter(|_| result.personal).map(str::to_owned);
            (lead.due_ms, lead.claimed_until_ms) = (result.callback_ms.unwrap_or(tx.at), None);
        }
    }
    Ok(leads::update(tx, &lead)?)
}
