//! Leads: the people whom a campaign is to call.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use rusqlite::types::Value;
use rusqlite::{Connection, OptionalExtension as _, Row, params};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_store::bus::Event;
use tandem_store::{Transaction, all, json, of_json};

use crate::bus::CampaignEvent;
use crate::handover::LeadHandover;
use crate::holds::LeadHold;
use crate::{events, managing, of_word, word};

/// A lead to add to a list. Whoever makes it has checked it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewLead {
    /// Its numbers in E.164, in the order in which they are tried. At least one.
    pub phones: Vec<String>,
    /// The person's name, or nothing.
    pub name: String,
    /// The IANA time zones in which the person may be. At least one.
    pub zones: Vec<String>,
    /// The evidence of consent.
    pub consent: Option<String>,
    /// Further columns, for agents and flows.
    pub fields: BTreeMap<String, String>,
    /// Its key in the system that it came from.
    pub reference: Option<String>,
}

/// How far a lead is.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "kebab-case")]
pub enum LeadState {
    /// It is dialled once it is due.
    Waiting,
    /// It is in a call.
    Calling,
    /// An agent has talked, and has not saved a result.
    Talked,
    /// Its agent is to call at the due time.
    Callback,
    /// It was handed over, and is offered to an idle agent once it is due.
    NeedsAgent,
    /// It cannot be dialled until the campaign's settings or the trunks change.
    Held,
    /// The person was reached.
    Done,
    /// It has had all its attempts or retries.
    Exhausted,
    /// It may not be called: do-not-call, or no consent.
    Blocked,
}

impl LeadState {
    /// Whether a lead waits in a pool, from which an agent can claim it.
    pub(crate) fn is_pooled(self) -> bool {
        matches!(self, Self::Waiting | Self::NeedsAgent)
    }
}

/// A lead of a list.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CampaignLead {
    /// Its number.
    pub number: i64,
    /// Its campaign.
    pub campaign: i64,
    /// Its list.
    pub list: i64,
    /// The telephone number to dial next.
    pub phone: String,
    /// All its telephone numbers.
    pub phones: Vec<String>,
    /// The person's name.
    pub name: String,
    /// The person's possible time zones, comma-separated.
    pub zones: String,
    /// The evidence of consent.
    pub consent: Option<String>,
    /// Further columns.
    pub fields: BTreeMap<String, String>,
    /// Its key in the system that it came from.
    pub reference: Option<String>,
    /// How far it is.
    pub state: LeadState,
    /// It is not dialled before this time. 0: it has not been tried.
    pub due_ms: i64,
    /// Its attempts that count towards the caps.
    pub attempts: u32,
    /// The agent who has claimed it or booked its callback.
    pub agent: Option<String>,
    /// When the claim ends.
    pub claimed_until_ms: Option<i64>,
    /// The call of its latest attempt.
    pub last_call: Option<String>,
    /// Why it was handed over to agents. From then on only they call it.
    pub handover: Option<LeadHandover>,
    /// Why it is on hold.
    pub hold: Option<LeadHold>,
}

const COLUMNS: &str = "number, campaign, list, phone, phones, name, zones, consent, fields, reference, \
    state, due_ms, attempts, agent, claimed_until_ms, last_call, coalesce(handover, 'null'), \
    coalesce(iif(state = 'held', hold, NULL), 'null')";

fn read(row: &Row<'_>) -> rusqlite::Result<CampaignLead> {
    Ok(CampaignLead {
        number: row.get(0)?,
        campaign: row.get(1)?,
        list: row.get(2)?,
        phone: row.get(3)?,
        phones: of_json(row, 4)?,
        name: row.get(5)?,
        zones: row.get(6)?,
        consent: row.get(7)?,
        fields: of_json(row, 8)?,
        reference: row.get(9)?,
        state: of_word(row, 10)?,
        due_ms: row.get(11)?,
        attempts: row.get(12)?,
        agent: row.get(13)?,
        claimed_until_ms: row.get(14)?,
        last_call: row.get(15)?,
        handover: of_json(row, 16)?,
        hold: of_json(row, 17)?,
    })
}

/// Adds a lead that is due at once, and answers its number. Fails if there is no such list, or the lead has no number.
pub fn insert(tx: &Transaction<'_>, list: i64, lead: &NewLead) -> rusqlite::Result<i64> {
    Ok(*insert_all(tx, list, std::slice::from_ref(lead))?.start())
}

/// The same for one lead or more, whose numbers follow each other.
pub(crate) fn insert_all(
    tx: &Transaction<'_>,
    list: i64,
    leads: &[NewLead],
) -> rusqlite::Result<RangeInclusive<i64>> {
    let sql = "SELECT campaign FROM campaign_list WHERE number = ?1";
    let campaign: Option<i64> = all(tx.db, sql, [list], |row| row.get(0))?.pop();
    let row = |lead: &NewLead| -> [Value; 12] {
        let zones: BTreeSet<&str> = lead.zones.iter().map(String::as_str).collect();
        [
            campaign.into(),
            list.into(),
            lead.phones.first().cloned().into(),
            json(&lead.phones).into(),
            lead.name.clone().into(),
            Vec::from_iter(zones).join(",").into(),
            lead.consent.clone().into(),
            json(&lead.fields).into(),
            lead.reference.clone().into(),
            Value::Text("waiting".to_owned()),
            Value::Integer(0),
            Value::Integer(0),
        ]
    };
    tx.insert_all(
        "campaign_lead (campaign, list, phone, phones, name, zones, consent, fields, reference, state, due_ms, attempts)",
        &Vec::from_iter(leads.iter().map(row)),
    )?;
    let last = tx.db.last_insert_rowid();
    let numbers = last + 1 - leads.len() as i64..=last;
    managing::inherit(tx, numbers.clone())?;
    Ok(numbers)
}

/// The lead of this number.
pub fn get(db: &Connection, number: i64) -> rusqlite::Result<Option<CampaignLead>> {
    let sql = format!("SELECT {COLUMNS} FROM campaign_lead WHERE number = ?1");
    db.prepare_cached(&sql)?.query_row([number], read).optional()
}

/// The leads for which this holds. The condition must use an index.
pub(crate) fn select(
    db: &Connection,
    condition: &'static str,
    values: impl rusqlite::Params,
) -> rusqlite::Result<Vec<CampaignLead>> {
    all(db, &format!("SELECT {COLUMNS} FROM campaign_lead WHERE {condition}"), values, read)
}

/// A page of a list's leads that have this text in their name or reference, or its digits in a number.
pub fn of_list(
    db: &Connection,
    list: i64,
    asked: &str,
    (after, limit): (i64, i64),
) -> rusqlite::Result<Vec<CampaignLead>> {
    let digits = asked.replace(|sign: char| "+-(). ".contains(sign), "");
    let digits = Some(digits.trim_start_matches('0')).filter(|digits| !digits.is_empty());
    let condition = "list = ?1 AND number > ?2 AND (?4 = '' OR instr(lower(name), lower(?4)) OR reference = ?4 OR instr(phones, ?5))
        ORDER BY number LIMIT ?3";
    select(db, condition, (list, after, limit, asked.trim(), digits))
}

/// A lead needs no call any more.
pub fn withdraw(tx: &Transaction<'_>, lead: i64) -> rusqlite::Result<()> {
    tx.run("UPDATE campaign_lead SET state = 'done', agent = NULL, claimed_until_ms = NULL WHERE number = ?1", [lead])?;
    tx.emit(Event::Own(&CampaignEvent::LeadStateChanged { lead, is_exhausted: false }))
}

/// The campaign of a lead who was called but never reached.
pub fn campaign_of_unreached(db: &Connection, lead: i64) -> rusqlite::Result<Option<i64>> {
    let text = "SELECT max(campaign) FROM campaign_attempt WHERE lead = ?1
                HAVING count(*) > 0 AND NOT total(outcome IN ('connected', 'reached', 'partial'))";
    Ok(all(db, text, [lead], |row| row.get(0))?.pop())
}

/// Writes what calls and agents change of a lead, and tells its former and its present agent.
pub(crate) fn update(tx: &Transaction<'_>, lead: &CampaignLead) -> rusqlite::Result<()> {
    if lead.campaign == managing::REMOVED {
        // A late result must not make it due again.
        let update = "UPDATE campaign_lead SET attempts = ?2, state = iif(?3 OR state = 'blocked', 'blocked', 'done') WHERE number = ?1";
        return tx.run(update, (lead.number, lead.attempts, lead.state == LeadState::Blocked));
    }
    let former = "SELECT agent, state FROM campaign_lead WHERE number = ?1";
    let former: Option<(Option<String>, String)> =
        all(tx.db, former, [lead.number], |row| row.try_into())?.pop();
    let (former, state) = former.unwrap_or_default();
    tx.run(
        "UPDATE campaign_lead SET phone = ?2, state = ?3, due_ms = ?4, attempts = ?5, agent = ?6,
           claimed_until_ms = ?7, last_call = ?8, handover = ?9 WHERE number = ?1",
        params![
            lead.number,
            lead.phone,
            word(&lead.state),
            lead.due_ms,
            lead.attempts,
            lead.agent,
            lead.claimed_until_ms,
            lead.last_call,
            lead.handover.as_ref().map(json)
        ],
    )?;
    if tx.db.changes() > 0 && word(&lead.state) != state && lead.state != LeadState::Calling {
        tx.emit(Event::Own(&CampaignEvent::LeadStateChanged {
            lead: lead.number,
            is_exhausted: lead.state == LeadState::Exhausted,
        }))?;
    }
    if lead.state == LeadState::Callback {
        events::remind_of_callback(tx, lead)?;
    }
    events::work(tx, lead.campaign, former.iter().chain(&lead.agent).map(String::as_str))?;
    events::progress(tx, lead.campaign)
}

impl CampaignLead {
    /// The agent whose claim holds at this time.
    #[must_use]
    pub fn claimant(&self, at: i64) -> Option<&str> {
        self.agent.as_deref().filter(|_| self.claimed_until_ms.is_some_and(|until| until > at))
    }

    /// It is due again when the claim ends, so nothing has to release it.
    pub(crate) fn claim(&mut self, agent: &str, until: i64) {
        (self.agent, self.claimed_until_ms, self.due_ms) =
            (Some(agent.to_owned()), Some(until), until);
    }

    /// It is to be called again: by its own agent if it has one, and never by the dialer once it was handed over.
    pub(crate) fn wait_until(&mut self, due_ms: i64) {
        self.state = match (&self.agent, &self.handover) {
            (Some(_), _) => LeadState::Callback,
            (None, Some(_)) => LeadState::NeedsAgent,
            (None, None) => LeadState::Waiting,
        };
        (self.due_ms, self.claimed_until_ms) = (due_ms, None);
    }

    /// Nobody is to call it again.
    pub(crate) fn close(&mut self, state: LeadState) {
        (self.state, self.agent, self.claimed_until_ms) = (state, None, None);
    }

    /// Its other numbers, beginning after the present one.
    pub(crate) fn other_phones(&self) -> impl Iterator<Item = &String> {
        let after =
            self.phones.iter().position(|phone| *phone == self.phone).map_or(0, |at| at + 1);
        let (before, after) = self.phones.split_at(after);
        after.iter().chain(before).filter(|phone| **phone != self.phone)
    }
}
