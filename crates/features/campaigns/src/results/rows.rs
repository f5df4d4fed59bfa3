//! Reads a lead's calls, and the results in each.

use std::collections::BTreeMap;

use rusqlite::{Connection, Params};
use schemars::JsonSchema;
use serde::Serialize;
use tandem_store::{all, of_json};

use super::{CALLS, CORRECTABLE_MS};
use crate::campaign::Campaign;
use crate::settings::{CampaignResult, CampaignResultKind};
use crate::work::CampaignCallResult;
use crate::{campaign, of_word};

/// An attempt or a returned call.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct CampaignLeadCall {
    /// Its id.
    pub call: String,
    /// The campaign that the lead was in.
    pub campaign: i64,
    /// Its lead.
    pub lead: i64,
    /// The lead's number in this call.
    pub phone: String,
    /// When it began.
    pub started_ms: i64,
    /// When it ended; none while it lasts.
    pub ended_ms: Option<i64>,
    /// The outcome of an attempt that has ended, or `returned` or `dialed-by-hand`.
    pub outcome: Option<String>,
    /// The campaign did not dial it.
    pub is_returned: bool,
    /// The agent whose result counts, or else who talked last.
    pub agent: Option<String>,
    /// What counts as its revenue, in hundredths: the sum of its sales orders, or without any, the amount of its result.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub amount: Option<i64>,
    /// The answers to the questions and the form.
    pub answers: BTreeMap<String, String>,
    /// Its agents' results and their corrections, the oldest first.
    pub results: Vec<CampaignSavedResult>,
}

/// An agent's result as it was saved or corrected.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct CampaignSavedResult {
    /// None for a result of version 5, which is only in its attempt's row.
    #[serde(skip)]
    pub(super) number: Option<i64>,
    #[serde(skip)]
    pub(super) segment: Option<i64>,
    /// Whose result it is.
    pub agent: String,
    /// What its code meant then.
    pub kind: CampaignResultKind,
    /// The result.
    pub saved: CampaignCallResult,
    /// The agent, or the manager who corrected it.
    pub saved_by: String,
    /// When.
    pub at_ms: i64,
    /// No correction has replaced it.
    pub is_current: bool,
    /// It counts for the call.
    pub decides: bool,
}

impl CampaignLeadCall {
    /// The results that no correction has replaced.
    pub(crate) fn current(&self) -> impl Iterator<Item = &CampaignSavedResult> {
        self.results.iter().filter(|result| result.is_current)
    }

    pub(crate) fn result_of(&self, agent: &str) -> Option<&CampaignSavedResult> {
        self.current().find(|result| result.agent == agent)
    }

    /// The results that an agent can have. A correction may keep one that the campaign no longer offers.
    pub(crate) fn choices(&self, agent: &str, campaign: &Campaign) -> Vec<CampaignResult> {
        let own = self
            .result_of(agent)
            .filter(|own| campaign.settings.result_kind(&own.saved.result).is_none());
        let retired = own.map(|own| CampaignResult {
            code: own.saved.result.clone(),
            label: campaign.settings_with_retired().result_label(&own.saved.result).to_owned(),
            kind: own.kind,
            key: None,
        });
        campaign.settings.results.iter().cloned().chain(retired).collect()
    }

    pub(crate) fn deciding(&self) -> Option<&CampaignSavedResult> {
        self.results.iter().find(|result| result.decides)
    }
}

/// The call of this id.
pub fn get(db: &Connection, call: &str) -> rusqlite::Result<Option<CampaignLeadCall>> {
    Ok(select(db, "call = ?1", [call])?.pop())
}

/// A lead's latest calls, the newest first.
pub fn of_lead(db: &Connection, lead: i64, limit: i64) -> rusqlite::Result<Vec<CampaignLeadCall>> {
    select(db, "lead = ?1 ORDER BY started_ms DESC, place DESC LIMIT ?2", [lead, limit])
}

/// The calls and leads of an agent's five latest results, as far as they can still correct them.
pub(crate) fn correctable(
    db: &Connection,
    agent: &str,
    now: i64,
) -> rusqlite::Result<Vec<(String, i64)>> {
    let since = now - CORRECTABLE_MS;
    let latest = "SELECT call FROM campaign_result WHERE agent = ?1 AND at_ms > ?2 AND is_current AND saved_by = agent
        ORDER BY at_ms DESC LIMIT 5";
    let mut found = Vec::new();
    for call in all(db, latest, (agent, since), |row| row.get::<_, String>(0))? {
        let call = get(db, &call)?.filter(|call| call.started_ms > since);
        found.extend(call.map(|call| (call.call, call.lead)));
    }
    Ok(found)
}

fn select(
    db: &Connection,
    condition: &str,
    values: impl Params,
) -> rusqlite::Result<Vec<CampaignLeadCall>> {
    let select = format!(
        "SELECT call, campaign, lead, phone, started_ms, ended_ms, outcome, is_returned, agent, answers, result, amount, note, is_sale
         FROM {CALLS} WHERE {condition}"
    );
    all(db, &select, values, |row| {
        let mut call = CampaignLeadCall {
            call: row.get(0)?,
            campaign: row.get(1)?,
            lead: row.get(2)?,
            phone: row.get(3)?,
            started_ms: row.get(4)?,
            ended_ms: row.get(5)?,
            outcome: row.get(6)?,
            is_returned: row.get(7)?,
            agent: row.get(8)?,
            amount: row.get(11)?,
            answers: of_json(row, 9)?,
            results: results(db, row.get_ref(0)?.as_str()?)?,
        };
        if let Some(result) = row.get::<_, Option<String>>(10)?.filter(|_| call.results.is_empty())
        {
            let (amount, note) = (row.get(11)?, row.get(12)?);
            let saved =
                CampaignCallResult { result, amount, note, ..CampaignCallResult::default() };
            call.results = vec![of_version_5(db, &call, saved, row.get(13)?)?];
        }
        Ok(call)
    })
}

pub(crate) fn results(db: &Connection, call: &str) -> rusqlite::Result<Vec<CampaignSavedResult>> {
    let select = "SELECT number, segment, agent, kind, saved, saved_by, at_ms, is_current, decides FROM campaign_result
        WHERE call = ?1 ORDER BY number";
    all(db, select, [call], |row| {
        Ok(CampaignSavedResult {
            number: row.get(0)?,
            segment: row.get(1)?,
            agent: row.get(2)?,
            kind: of_word(row, 3)?,
            saved: of_json(row, 4)?,
            saved_by: row.get(5)?,
            at_ms: row.get(6)?,
            is_current: row.get(7)?,
            decides: row.get(8)?,
        })
    })
}

fn of_version_5(
    db: &Connection,
    call: &CampaignLeadCall,
    mut saved: CampaignCallResult,
    is_sale: bool,
) -> rusqlite::Result<CampaignSavedResult> {
    use CampaignResultKind::{Done, Sale};
    let settings = campaign::get(db, call.campaign)?
        .map(|found| found.settings_with_retired())
        .unwrap_or_default();
    saved.answers = call.answers.clone();
    saved.answers.retain(|name, _| settings.form.iter().any(|field| field.name == *name));
    // The code may mean something else by now.
    let other = settings.result_kind(&saved.result).filter(|kind| *kind != Sale).unwrap_or(Done);
    let agent = call.agent.clone().unwrap_or_default();
    Ok(CampaignSavedResult {
        number: None,
        segment: None,
        saved_by: agent.clone(),
        agent,
        kind: if is_sale { Sale } else { other },
        saved,
        at_ms: call.ended_ms.unwrap_or(call.started_ms),
        is_current: true,
        decides: true,
    })
}

/// Whether the agent has talked in a call that has ended.
pub(super) fn has_talked(db: &Connection, call: &str, agent: &str) -> rusqlite::Result<bool> {
    db.prepare_cached("SELECT 1 FROM segment WHERE call = ?1 AND +agent = ?2")?
        .exists([call, agent])
}
