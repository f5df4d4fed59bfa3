//! What an agent sees of campaigns: their present lead, the results that they owe, and their callbacks.

use std::collections::BTreeMap;

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::Serialize;
use tandem_api::auth::principal::Principal;
use tandem_api::backend::{Freshness, read};
use tandem_api::data::submit::reader;
use tandem_api::state::Api;
use tandem_protocol::error::ErrorBody;

use super::{CampaignQueues, now};
use crate::callbacks::{self, CallbackBooking};
use crate::campaign::{self, Campaign, CampaignStage};
use crate::leads::{self, CampaignLead};
use crate::outcome::CampaignOutcome;
use crate::results::AgentCalls;
use crate::results::rows::{self, CampaignLeadCall};
use crate::settings::{CampaignField, CampaignResult, CampaignSettings, DialingMode};
use crate::work::{self, CampaignCallResult};
use crate::{calling_rules, has_version_6, shared, texts};

/// What an agent has to do in campaigns.
#[derive(Serialize, JsonSchema)]
pub(crate) struct CampaignWork {
    /// The lead that they talk to, have taken or been given, or else owe a result for.
    current: Option<CampaignWorkItem>,
    /// Their other conversations without a result: 20 at most. A returned call is here for ten minutes.
    unfinished: Vec<CampaignWorkItem>,
    /// Their five latest results that they can still correct, the newest first.
    recent: Vec<CampaignWorkItem>,
    /// Their first 100 personal callbacks, the earliest first.
    callbacks: Vec<CampaignLead>,
    /// The running campaigns of their queues.
    campaigns: Vec<CampaignOfAgent>,
    /// In the answer to a result that books a callback: when that is due.
    pub(crate) booked: Option<CallbackBooking>,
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
    /// The agent's result of that call is saved.
    has_result: bool,
    /// That result.
    saved: Option<CampaignCallResult>,
    /// What other agents have saved in that call.
    colleagues: Vec<CampaignColleagueResult>,
    /// The lead rang, or was dialled by hand. A result is optional, since the call may be about something else.
    is_returned: bool,
    /// The agent can leave the campaign's message on a mailbox now.
    can_leave_message: bool,
    /// While the call lasts: what the lead answered before a survey transferred them.
    survey_answers: BTreeMap<String, String>,
    /// The texts of the campaign's spoken questions, by their names.
    question_texts: BTreeMap<String, String>,
    /// If the calling rules forbid a callback right now: the earliest time for one.
    callback_from_ms: Option<i64>,
    /// The time of the lead's open callback. It is personal if the lead's state is `callback`.
    promised_ms: Option<i64>,
    /// The name of the campaign.
    campaign_name: String,
    /// What to read, with the lead's values.
    script: String,
    /// The same as text and links.
    script_parts: Vec<texts::CampaignScriptPart>,
    /// The script's variables that the lead has no value for. They stay in it as they are written.
    missing: Vec<String>,
    /// What to fill in.
    form: Vec<CampaignField>,
    /// What to choose from.
    results: Vec<CampaignResult>,
    /// The lead's ten latest other calls, the newest first.
    attempts: Vec<CampaignEarlierAttempt>,
}

/// Another agent's result in the same call.
#[derive(Serialize, JsonSchema)]
struct CampaignColleagueResult {
    /// The agent.
    agent: String,
    /// The label of their result.
    result: String,
    /// Their note.
    note: Option<String>,
    /// What they filled in.
    answers: BTreeMap<String, String>,
}

/// An earlier call with a lead.
#[derive(Serialize, JsonSchema)]
struct CampaignEarlierAttempt {
    /// When it was dialled.
    at_ms: i64,
    /// Its outcome.
    outcome: CampaignOutcome,
    /// The lead rang, or was dialled by hand.
    is_returned: bool,
    /// Its agent.
    agent: Option<String>,
    /// The label of the agent's result.
    result: Option<String>,
    /// Its agents' notes, each on a new line.
    note: Option<String>,
    /// The answers to the questions or the form.
    answers: BTreeMap<String, String>,
}

impl CampaignWork {
    pub(crate) fn can_leave_message(&self, call: &str) -> bool {
        self.current
            .as_ref()
            .is_some_and(|item| item.can_leave_message && item.call.as_deref() == Some(call))
    }
}

/// What a view has as its current item.
pub(crate) enum Shown {
    Nothing,
    /// A lead, with its call if it has one.
    Lead(Option<String>, i64),
    /// Whatever the agent is working on.
    Present,
}

pub(crate) async fn agent_calls(api: &Api, who: &Principal) -> Result<AgentCalls, ErrorBody> {
    let agent = who.agent_id();
    Ok(read(&*api.backend, Freshness::Local, move |center| AgentCalls::of(center, &agent)).await?)
}

pub(crate) async fn view(
    api: &Api,
    who: &Principal,
    shown: Shown,
) -> Result<CampaignWork, ErrorBody> {
    let (calls, scope) = (agent_calls(api, who).await?, CampaignQueues::of(api, who).await?);
    // The lead of an attempt is shown at once, also without a majority.
    let records = reader(api, matches!(shown, Shown::Present) && calls.attempt().is_none()).await?;
    let viewer = Viewer { agent: who.agent.clone(), calls, scope, now: now(api) };
    Ok(records.ask(move |db| viewer.work(db, shown)).await?)
}

struct Viewer {
    agent: String,
    calls: AgentCalls,
    scope: CampaignQueues,
    now: i64,
}

impl Viewer {
    fn work(&self, db: &Connection, shown: Shown) -> rusqlite::Result<CampaignWork> {
        let Self { agent, calls, scope, now } = self;
        let mut unfinished = calls.unfinished(db, |settings| scope.works_in(settings), *now)?;
        let current = match shown {
            Shown::Nothing => None,
            Shown::Lead(call, lead) => self.item(db, call, lead, false)?,
            Shown::Present => self.present(db, &unfinished)?,
        };
        unfinished.retain(|(call, _)| {
            current.as_ref().is_none_or(|shown| shown.call.as_ref() != Some(call))
        });
        unfinished.truncate(20);
        let theirs = campaign::running(db)?
            .into_iter()
            .filter(|campaign| campaign.dials_at(*now) && scope.works_in(&campaign.settings));
        let campaigns = theirs.map(|Campaign { number, settings, .. }| CampaignOfAgent {
            number,
            name: settings.name,
            mode: settings.mode,
        });
        Ok(CampaignWork {
            current,
            unfinished: self.items(db, unfinished)?,
            recent: self.items(db, rows::correctable(db, agent, *now)?)?,
            callbacks: leads::select(
                db,
                "agent = ?1 AND state = 'callback' ORDER BY due_ms LIMIT 100",
                [agent],
            )?,
            campaigns: campaigns.collect(),
            booked: None,
        })
    }

    fn present(
        &self,
        db: &Connection,
        unfinished: &[(String, i64)],
    ) -> rusqlite::Result<Option<CampaignWorkItem>> {
        let Self { agent, calls, scope, now } = self;
        if let Some((call, lead)) = calls.attempt() {
            return self.item(db, Some(call), lead, false);
        }
        if let Some((call, lead)) = calls.present(db, |settings| scope.works_in(settings), *now)? {
            return self.item(db, Some(call), lead, true);
        }
        if let Some(lead) = work::claimed(db, agent, *now)?
            && campaign::get(db, lead.campaign)?
                .is_some_and(|of| of.state != CampaignStage::Finished)
        {
            return self.item(db, None, lead.number, false);
        }
        let wrap_up = unfinished.iter().find(|(call, _)| calls.wraps_up(call));
        let item = self.items(db, Vec::from_iter(wrap_up.or(unfinished.first()).cloned()))?.pop();
        Ok(item.filter(|item| wrap_up.is_some() || !item.is_returned))
    }

    fn items(
        &self,
        db: &Connection,
        calls: Vec<(String, i64)>,
    ) -> rusqlite::Result<Vec<CampaignWorkItem>> {
        let mut items = Vec::new();
        for (call, lead) in calls {
            let is_returned = !shared::is_attempt(db, &call)?;
            items.extend(self.item(db, Some(call), lead, is_returned)?);
        }
        Ok(items)
    }

    fn item(
        &self,
        db: &Connection,
        call: Option<String>,
        lead: i64,
        is_returned: bool,
    ) -> rusqlite::Result<Option<CampaignWorkItem>> {
        let Some(lead) = leads::get(db, lead)? else { return Ok(None) };
        let id = call.as_deref().unwrap_or_default();
        let stored = rows::get(db, id)?;
        // The lead may have been moved since the call.
        let number = stored.as_ref().map_or(lead.campaign, |stored| stored.campaign);
        let Some(campaign) = campaign::get(db, number)? else { return Ok(None) };
        let at_once = CampaignCallResult {
            callback_ms: Some(self.now),
            personal: true,
            ..CampaignCallResult::default()
        };
        let booking = callbacks::booking(db, &campaign, lead.number, &at_once, self.now)?;
        let earliest = booking.and_then(|booking| booking.due_ms);
        let settings = campaign.settings_with_retired();
        let choices = stored.as_ref().map(|stored| stored.choices(&self.agent, &campaign));
        let others = rows::of_lead(db, lead.number, 11)?.into_iter();
        let ended = others.filter(|other| other.call != id && other.outcome.is_some()).take(10);
        let (own, colleagues): (Vec<_>, Vec<_>) = stored
            .iter()
            .flat_map(CampaignLeadCall::current)
            .partition(|result| result.agent == self.agent);
        let (script, missing) = texts::script(&settings.script, &lead);
        Ok(Some(CampaignWorkItem {
            // In version 5, a call has one result.
            has_result: !own.is_empty() || (!colleagues.is_empty() && !has_version_6(db)?),
            saved: own.first().map(|result| result.saved.clone()),
            colleagues: Vec::from_iter(colleagues.iter().map(|result| CampaignColleagueResult {
                agent: result.agent.clone(),
                result: settings.result_label(&result.saved.result).to_owned(),
                note: result.saved.note.clone(),
                answers: result.saved.answers.clone(),
            })),
            is_returned,
            can_leave_message: self.calls.can_leave_message(id)
                && texts::can_speak(&settings.mailbox_text, &lead)
                && calling_rules::allows_recording(db, &settings, &lead)?,
            survey_answers: self.calls.answers(id),
            question_texts: BTreeMap::from_iter(
                settings.questions.iter().map(|of| (of.name.clone(), of.text.clone())),
            ),
            callback_from_ms: earliest.filter(|due| *due > self.now),
            promised_ms: promised_ms(db, lead.number)?.filter(|_| earliest.is_some()),
            attempts: ended.map(|other| earlier(&settings, other)).collect(),
            script_parts: texts::script_parts(&settings.script, &lead),
            lead,
            call,
            script,
            missing,
            campaign_name: settings.name,
            form: settings.form,
            results: choices.unwrap_or(campaign.settings.results),
        }))
    }
}

fn promised_ms(db: &Connection, lead: i64) -> rusqlite::Result<Option<i64>> {
    let select = "SELECT promised_ms FROM campaign_callback WHERE lead = ?1 AND broken_by IS NULL";
    Ok(tandem_store::all(db, select, [lead], |row| row.get(0))?.pop())
}

fn earlier(settings: &CampaignSettings, call: CampaignLeadCall) -> CampaignEarlierAttempt {
    let saved = call.deciding().map(|result| &result.saved);
    let notes = Vec::from_iter(call.current().filter_map(|result| {
        let note = result.saved.note.as_ref()?;
        Some(if result.decides { note.clone() } else { format!("{}: {note}", result.agent) })
    }));
    CampaignEarlierAttempt {
        result: saved.map(|saved| settings.result_label(&saved.result).to_owned()),
        note: (!notes.is_empty()).then(|| notes.join("\n")),
        at_ms: call.started_ms,
        // The words of returned calls are no outcomes of attempts.
        outcome: serde_json::from_value(call.outcome.into()).unwrap_or(CampaignOutcome::Connected),
        is_returned: call.is_returned,
        agent: call.agent,
        answers: call.answers,
    }
}
