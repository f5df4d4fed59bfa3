//! Leads that need a person: which attempts mark one, and how it is offered to an idle agent.
//!
//! An offer is a claim that a node makes for the agent. The agent stays ready, so inbound calls still reach them.

use std::collections::{BTreeMap, BTreeSet};

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::dialer::Taker;
use tandem_center::{AgentId, Center, QueueId};
use tandem_protocol::error::ErrorBody;
use tandem_store::{Failure, Transaction, all};

use crate::campaign::{self, Campaign};
use crate::checks::{few, fits, within};
use crate::flows::ASKED_FOR_PERSON;
use crate::leads::{self, CampaignLead, LeadState};
use crate::outcome::CampaignOutcome;
use crate::picking::{self, Picked};
use crate::settings::CampaignSettings;
use crate::{callbacks, ensure, errors, events, word};

/// Offers in one command. Further idle agents get theirs with the next.
const OFFERS_MAX: usize = 32;

/// Which leads go to an agent.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct CampaignHandover {
    /// The outcomes after which a lead goes to an agent, once its retries are used up. `no-answer` includes `switched-off`
    /// and `suspended`.
    pub outcomes: BTreeSet<CampaignOutcome>,
    /// The answers after which it does so at once, by the names of their questions.
    pub answers: BTreeMap<String, Vec<String>>,
    /// How long an agent has to dial or take it. Then it goes to another one.
    pub offer_seconds: u32,
}

impl Default for CampaignHandover {
    fn default() -> Self {
        Self { outcomes: BTreeSet::new(), answers: BTreeMap::new(), offer_seconds: 120 }
    }
}

/// Why a lead was handed to agents.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LeadHandover {
    /// The outcome of the attempt.
    pub outcome: CampaignOutcome,
    /// The question, if an answer is the reason.
    pub question: Option<String>,
    /// That answer.
    pub answer: Option<String>,
}

/// A lead for an idle agent.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LeadOffer {
    /// The lead.
    pub lead: i64,
    /// The agent.
    pub agent: String,
}

impl CampaignHandover {
    pub(crate) fn is_used(&self) -> bool {
        !self.outcomes.is_empty() || !self.answers.is_empty()
    }

    pub(crate) fn after_outcome(&self, outcome: CampaignOutcome) -> Option<LeadHandover> {
        let is_named = self.outcomes.contains(&outcome)
            || outcome.is_announced() && self.outcomes.contains(&CampaignOutcome::NoAnswer);
        is_named.then_some(LeadHandover { outcome, question: None, answer: None })
    }

    pub(crate) fn after_answers(
        &self,
        outcome: CampaignOutcome,
        given: &BTreeMap<String, String>,
    ) -> Option<LeadHandover> {
        // A score may be keyed as 01.
        let is_same = |one: &String, other: &String| {
            one == other
                || one.parse::<u64>().is_ok_and(|number| other.parse::<u64>() == Ok(number))
        };
        let (question, answer) = given.iter().find(|(question, answer)| {
            *question == ASKED_FOR_PERSON && self.is_used()
                || self
                    .answers
                    .get(*question)
                    .is_some_and(|all| all.iter().any(|one| is_same(one, answer)))
        })?;
        Some(LeadHandover {
            outcome,
            question: Some(question.clone()),
            answer: Some(answer.clone()),
        })
    }
}

pub(crate) fn check(settings: &CampaignSettings) -> Result<(), ErrorBody> {
    let handover = &settings.handover;
    within("handover.offer_seconds", handover.offer_seconds, 15, 3_600)?;
    if settings.hands_over() {
        ensure(settings.queue.is_some(), || errors::campaign_setting_missing("queue"))?;
        ensure(settings.rules.attempts_max != 1, || {
            errors::campaign_handover_needs_attempt("rules.attempts_max")
        })?;
    }
    for outcome in [CampaignOutcome::Connected, CampaignOutcome::NotDialed] {
        ensure(!handover.outcomes.contains(&outcome), || {
            errors::campaign_handover_impossible("handover.outcomes", word(&outcome))
        })?;
    }
    few("handover.answers", handover.answers.len(), 20)?;
    for (name, answers) in &handover.answers {
        fits("handover.answers", name, 64)?;
        few("handover.answers", answers.len(), 50)?;
        let question = settings.questions.iter().find(|question| question.name == *name);
        for answer in answers {
            fits("handover.answers", answer, 40)?;
            let is_possible = settings.flow.is_some()
                || question.is_some_and(|question| question.accepts(answer));
            ensure(is_possible, || {
                errors::campaign_handover_impossible(
                    "handover.answers",
                    format_args!("{name} = {answer}"),
                )
            })?;
        }
    }
    Ok(())
}

/// The leads that agents have taken or been given.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Claims {
    /// The agents who have any lead.
    pub agents: BTreeSet<String>,
    /// The agents who have a lead that needs a person or a callback, each with its campaign.
    pub handed: BTreeMap<String, i64>,
    /// The agents whom a due callback waits for.
    pub kept: BTreeSet<AgentId>,
    /// How many callbacks are about to fall due, by queue.
    pub coming: BTreeMap<String, u32>,
}

/// The claims that hold at this time.
pub fn claims(db: &Connection, now: i64) -> rusqlite::Result<Claims> {
    let select = "SELECT agent, campaign, state = 'needs-agent' OR number IN (SELECT lead FROM campaign_callback)
        FROM campaign_lead INDEXED BY campaign_lead_claimed
        WHERE claimed_until_ms > ?1 AND agent IS NOT NULL";
    let mut claims = Claims::default();
    for (agent, campaign, is_handed) in
        all(db, select, [now], |row| <(String, i64, bool)>::try_from(row))?
    {
        claims.handed.extend(is_handed.then(|| (agent.clone(), campaign)));
        claims.agents.insert(agent);
    }
    Ok(claims)
}

/// The ready agents of a campaign's queue, in the order in which the queue would offer them a call.
pub(crate) fn ready<'a>(center: &'a Center, settings: &CampaignSettings) -> Vec<&'a AgentId> {
    let id = settings.queue.as_deref().and_then(|queue| QueueId::parse(queue).ok());
    id.and_then(|id| center.queue(&id)).map_or_else(Vec::new, |queue| queue.ready().collect())
}

/// The agents who can be offered a lead: they are ready at a desk, have no lead, and are not kept for inbound calls.
/// No caller waits for a ready agent, or the ACD would have offered the call.
#[must_use]
pub fn idle(center: &Center, settings: &CampaignSettings, claims: &Claims) -> Vec<AgentId> {
    let mut free = ready(center, settings);
    free.retain(|id| !claims.agents.contains(id.as_str()) && !claims.kept.contains(*id));
    let room = free.len().saturating_sub(settings.inbound_reserve as usize);
    let has_desk = |id: &&AgentId| center.agent(id).is_some_and(|agent| agent.session.is_some());
    free.into_iter().filter(has_desk).take(room).cloned().collect()
}

/// The leads that need a person and may be called now, one for each of these agents at most.
pub fn pick(
    db: &Connection,
    campaign: &Campaign,
    idle: &[AgentId],
    now: i64,
) -> rusqlite::Result<Picked> {
    let takers: Vec<_> = idle.iter().take(OFFERS_MAX).cloned().map(Taker::Asking).collect();
    picking::pick_of(db, campaign, LeadState::NeedsAgent, &takers, (now, now as u64))
}

/// Gives each lead to the first agent who has not just let it lapse, or else back to that one.
#[must_use]
pub fn offers(picked: &Picked, mut idle: Vec<AgentId>) -> Vec<LeadOffer> {
    let offers = picked.leads.iter().take(idle.len()).map(|picked| {
        let other = idle.iter().position(|id| Some(id.as_str()) != picked.lead.agent.as_deref());
        LeadOffer { lead: picked.lead.number, agent: idle.remove(other.unwrap_or(0)).to_string() }
    });
    offers.collect()
}

/// Skips offers that are out of date, so that two job leaders give no agent two leads and no lead to two agents.
pub(crate) fn offer(
    tx: &Transaction<'_>,
    campaign: i64,
    offers: &[LeadOffer],
) -> Result<(), Failure> {
    let seconds = campaign::require(tx.db, campaign)?.settings.handover.offer_seconds;
    let mut busy = claims(tx.db, tx.at)?.agents;
    for LeadOffer { lead, agent } in offers {
        let Some(mut lead) = leads::get(tx.db, *lead)? else { continue };
        let is_callback = tx.version()? >= 6
            && lead.claimed_until_ms.unwrap_or(lead.due_ms) <= tx.at
            && is_callback(tx, &lead)?;
        if (lead.state == LeadState::NeedsAgent || is_callback)
            && lead.claimant(tx.at).is_none()
            && busy.insert(agent.clone())
        {
            // A personal callback is offered only after its grace, and is anybody's from then on.
            if lead.state == LeadState::Callback {
                lead.agent = None;
                lead.wait_until(tx.at);
            }
            lead.claim(agent, tx.at + i64::from(seconds) * 1_000);
            leads::update(tx, &lead)?;
            events::handover(tx, &lead)?;
        }
    }
    Ok(())
}

/// Whether a lead waits for a personal or a promised callback.
fn is_callback(tx: &Transaction<'_>, lead: &CampaignLead) -> rusqlite::Result<bool> {
    Ok(lead.state == LeadState::Callback
        || lead.state.is_pooled() && callbacks::is_promised(tx.db, lead.number)?)
}

/// Gives a callback to an agent, or to anybody. It stays due at the agreed time.
pub(crate) fn reassign(
    tx: &Transaction<'_>,
    (campaign, number): (i64, i64),
    agent: Option<String>,
) -> Result<(), Failure> {
    let lead = leads::get(tx.db, number)?.filter(|lead| lead.campaign == campaign);
    let mut lead = lead.ok_or_else(|| errors::campaign_has_no_lead(number))?;
    ensure(is_callback(tx, &lead)?, errors::campaign_lead_no_callback)?;
    lead.agent = agent;
    // A claim has put its own end in place of the due time.
    let is_claimed = lead.state.is_pooled() && lead.claimed_until_ms.is_some();
    lead.wait_until(if is_claimed { tx.at } else { lead.due_ms });
    leads::update(tx, &lead)?;
    if lead.agent.is_some() {
        events::handover(tx, &lead)?;
    }
    Ok(())
}
