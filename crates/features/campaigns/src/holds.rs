//! Leads that cannot be dialled as things are: no trunk leads to their number, they lack a value that is spoken, or
//! their consent is unclear.
//!
//! A lead is held under a fingerprint of the campaign's settings and the routes. When that changes, the lead is released and
//! judged again, so a corrected prefix or text needs no further step.

use std::hash::{DefaultHasher, Hash as _, Hasher as _};

use rusqlite::{Connection, params};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::Center;
use tandem_store::bus::Event;
use tandem_store::{Transaction, json};

use crate::bus::CampaignEvent;
use crate::campaign::Campaign;
use crate::dialing::Egresses;
use crate::leads::{self, CampaignLead, LeadState};
use crate::picking::Picked;
use crate::{events, word};

/// Leads that one command releases. The next one goes on.
const RELEASES_MAX: i64 = 250;

/// SQL: the leads of campaign `?1` that are held under another fingerprint than `?2`.
const OUTDATED: &str = "
    SELECT number FROM campaign_lead INDEXED BY campaign_lead_held WHERE campaign = ?1 AND state = 'held' AND held_under < ?2
    UNION ALL
    SELECT number FROM campaign_lead INDEXED BY campaign_lead_held WHERE campaign = ?1 AND state = 'held' AND held_under > ?2";

/// Why a lead is on hold.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LeadHold {
    /// The cause.
    pub cause: LeadHoldCause,
    /// The variable that the lead has no usable value for.
    pub field: Option<String>,
}

/// What keeps a lead from being dialled.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum LeadHoldCause {
    /// No trunk that allows the caller ID leads to its number, or a call limit has closed it.
    NoRoute,
    /// A spoken text needs a value that it lacks, or that is too long. With the field `consent`: its consent is unclear.
    MissingValue,
}

/// A lead to put on hold.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HeldLead {
    /// The lead.
    pub lead: i64,
    /// Why.
    pub hold: LeadHold,
}

impl LeadHold {
    pub(crate) fn is_for_consent(&self) -> bool {
        self.field.as_deref() == Some(crate::consent::FIELD)
    }
}

impl HeldLead {
    pub(crate) fn new(lead: &CampaignLead, cause: LeadHoldCause, field: Option<String>) -> Self {
        Self { lead: lead.number, hold: LeadHold { cause, field } }
    }
}

/// Changes with everything that can end a hold. Another build may compute another one, which only releases the leads once.
#[must_use]
pub fn fingerprint(center: &Center, campaign: &Campaign, egress: &Egresses) -> i64 {
    let (directory, mut hasher) = (center.directory(), DefaultHasher::new());
    (
        campaign.revision,
        &egress.usual.trunks,
        json(&directory.outbound),
        json(&directory.numbering),
    )
        .hash(&mut hasher);
    tandem_center::hash::of_value(center.call_limits()).hash(&mut hasher);
    egress.regional.iter().for_each(|(egress, _)| egress.trunks.hash(&mut hasher));
    campaign.consent_index.hash(&mut hasher);
    hasher.finish() as i64
}

impl Picked {
    /// Chooses each lead's caller ID, and moves the leads that none of these trunks leads to among the held ones.
    pub fn hold_unroutable(&mut self, center: &Center, egress: &Egresses) {
        let unroutable = self.leads.extract_if(.., |picked| {
            let chosen = egress.for_lead(center, &picked.lead);
            picked.egress = chosen.filter(|chosen| **chosen != egress.usual).cloned();
            chosen.is_none()
        });
        self.held.extend(
            unroutable.map(|picked| HeldLead::new(&picked.lead, LeadHoldCause::NoRoute, None)),
        );
    }
}

/// Below version 6, a personal callback stays in its agent's list, who gets the error when they dial.
pub(crate) fn hold(tx: &Transaction<'_>, held: &[HeldLead], under: i64) -> rusqlite::Result<()> {
    let holds_callbacks = tx.version()? >= 6;
    let can_hold = |lead: &CampaignLead| {
        lead.state.is_pooled() || holds_callbacks && lead.state == LeadState::Callback
    };
    for HeldLead { lead, hold } in held {
        let Some(mut lead) = leads::get(tx.db, *lead)?.filter(can_hold) else {
            continue;
        };
        if lead.claimed_until_ms.is_some() {
            lead.due_ms = lead.due_ms.min(tx.at);
        }
        lead.close(LeadState::Held);
        leads::update(tx, &lead)?;
        tx.run(
            "UPDATE campaign_lead SET hold = ?2, held_under = ?3 WHERE number = ?1",
            params![lead.number, json(hold), under],
        )?;
        let values = params![lead.number, lead.campaign, lead.phone, tx.at, word(&hold.cause)];
        tx.run("INSERT INTO campaign_refusal VALUES (?1, ?2, ?3, ?4, ?5)", values)?;
    }
    Ok(())
}

/// Whether a campaign has leads that were held under another fingerprint.
pub fn any_outdated(db: &Connection, campaign: i64, under: i64) -> rusqlite::Result<bool> {
    db.prepare_cached(OUTDATED)?.exists([campaign, under])
}

pub(crate) fn release(tx: &Transaction<'_>, campaign: i64, under: i64) -> rusqlite::Result<()> {
    let update = format!(
        "UPDATE campaign_lead SET state = iif(handover IS NULL, 'waiting', 'needs-agent'), hold = NULL, held_under = NULL
         WHERE number IN ({OUTDATED} LIMIT {RELEASES_MAX}) RETURNING number"
    );
    for lead in tandem_store::all(tx.db, &update, [campaign, under], |row| row.get(0))? {
        tx.emit(Event::Own(&CampaignEvent::LeadStateChanged { lead, is_exhausted: false }))?;
    }
    events::progress(tx, campaign)
}

/// Why one of a campaign's leads is on hold, if any is.
pub(crate) fn example(db: &Connection, campaign: i64) -> rusqlite::Result<Option<LeadHold>> {
    let condition = "number IN (SELECT number FROM campaign_lead INDEXED BY campaign_lead_held
        WHERE campaign = ?1 AND state = 'held' LIMIT 1)";
    Ok(leads::select(db, condition, [campaign])?.pop().and_then(|lead| lead.hold))
}
