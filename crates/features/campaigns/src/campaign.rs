//! Campaigns and their lists as rows, and a campaign's way from draft to finished.

use std::collections::BTreeMap;

use rusqlite::{Connection, OptionalExtension as _, Row, params};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::dialer::CAMPAIGNS_MAX;
use tandem_store::bus::Event;
use tandem_store::{Failure, Transaction, all, json, of_json};

use crate::bus::CampaignEvent;
use crate::leads::LeadState;
use crate::results::retired;
use crate::settings::{CampaignResult, CampaignSettings};
use crate::{breaker, ensure, errors, events, of_word, word};

/// How far a campaign is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum CampaignStage {
    /// Its present settings are not approved.
    Draft,
    /// It may be started.
    Approved,
    /// It dials.
    Running,
    /// It starts no calls until it runs again.
    Paused,
    /// It is over for good.
    Finished,
}

/// An outbound campaign.
#[derive(Clone, Debug, PartialEq, Serialize, JsonSchema)]
pub struct Campaign {
    /// Its number.
    pub number: i64,
    /// How far it is.
    pub state: CampaignStage,
    /// Changes with its settings.
    pub revision: i64,
    /// How it calls.
    pub settings: CampaignSettings,
    /// The 200 latest results that were deleted or got another code. Earlier calls may have them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub retired_results: Vec<CampaignResult>,
    /// Who approved these settings.
    pub approved_by: Option<String>,
    /// When.
    pub approved_ms: Option<i64>,
    /// The log index of its last decision about a consent value.
    #[serde(skip)]
    pub(crate) consent_index: Option<i64>,
}

/// A list and how far its leads are.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct CampaignListProgress {
    /// Its number.
    pub number: i64,
    /// Its name.
    pub name: String,
    /// Its share of the calls, against the weights of the other lists.
    pub weight: u32,
    /// `loading`, `active`, `paused`, or `unchecked` while it waits for its source to answer.
    pub state: String,
    /// Its leads in each state.
    pub leads: BTreeMap<LeadState, i64>,
}

impl Campaign {
    /// Its settings for reading earlier calls: the results include the retired ones.
    pub(crate) fn settings_with_retired(&self) -> CampaignSettings {
        let mut settings = self.settings.clone();
        settings.results.extend_from_slice(&self.retired_results);
        settings
    }

    /// Whether it runs and is within its schedule.
    #[must_use]
    pub fn dials_at(&self, at: i64) -> bool {
        self.state == CampaignStage::Running
            && self.settings.from_ms.is_none_or(|from| from <= at)
            && self.settings.until_ms.is_none_or(|until| at < until)
    }
}

const SELECT: &str = "SELECT number, state, revision, settings, approved_by, approved_ms,
    (SELECT max(log_index) FROM campaign_consent WHERE campaign = number),
    coalesce((SELECT results FROM campaign_retired WHERE campaign = number), '[]') FROM campaign";

fn read(row: &Row<'_>) -> rusqlite::Result<Campaign> {
    Ok(Campaign {
        number: row.get(0)?,
        state: of_word(row, 1)?,
        revision: row.get(2)?,
        settings: of_json(row, 3)?,
        approved_by: row.get(4)?,
        approved_ms: row.get(5)?,
        consent_index: row.get(6)?,
        retired_results: of_json(row, 7)?,
    })
}

/// The campaign of this number.
pub fn get(db: &Connection, number: i64) -> rusqlite::Result<Option<Campaign>> {
    db.prepare_cached(&format!("{SELECT} WHERE number = ?1"))?.query_row([number], read).optional()
}

pub(crate) fn require(db: &Connection, number: i64) -> Result<Campaign, Failure> {
    Ok(get(db, number)?.ok_or_else(|| errors::campaign_not_found(number))?)
}

/// The campaigns that run.
pub fn running(db: &Connection) -> rusqlite::Result<Vec<Campaign>> {
    all(db, &format!("{SELECT} WHERE state = 'running' ORDER BY number"), [], read)
}

/// The campaigns that run, or that the breaker has paused.
pub(crate) fn watched(db: &Connection) -> rusqlite::Result<Vec<Campaign>> {
    let tripped = "state = 'paused' AND number IN (SELECT campaign FROM campaign_breaker WHERE resumed_ms IS NULL)";
    all(db, &format!("{SELECT} WHERE state = 'running' OR {tripped} ORDER BY number"), [], read)
}

/// At most `limit` of the wanted campaigns below a number, the newest first.
pub(crate) fn newest(
    db: &Connection,
    below: i64,
    limit: usize,
    is_wanted: impl Fn(&Campaign) -> bool,
) -> rusqlite::Result<Vec<Campaign>> {
    let mut select =
        db.prepare_cached(&format!("{SELECT} WHERE number < ?1 ORDER BY number DESC"))?;
    let rows = select.query_map([below], read)?;
    rows.filter(|row| row.as_ref().map_or(true, &is_wanted)).take(limit).collect()
}

/// The lists of a campaign.
pub fn lists(db: &Connection, campaign: i64) -> rusqlite::Result<Vec<CampaignListProgress>> {
    let counts = "SELECT state, sum(leads) FROM campaign_lead_count WHERE list = ?1 AND leads > 0 GROUP BY state";
    let lists =
        "SELECT number, name, weight, state FROM campaign_list WHERE campaign = ?1 ORDER BY number";
    all(db, lists, [campaign], |row| {
        let number = row.get(0)?;
        let leads = all(db, counts, [number], |row| Ok((of_word(row, 0)?, row.get(1)?)))?;
        let leads = leads.into_iter().collect();
        Ok(CampaignListProgress {
            number,
            name: row.get(1)?,
            weight: row.get(2)?,
            state: row.get(3)?,
            leads,
        })
    })
}

pub(crate) fn create(tx: &Transaction<'_>, settings: &CampaignSettings) -> Result<i64, Failure> {
    let count = "SELECT count(*) FROM campaign WHERE state != 'finished'";
    let unfinished: i64 = tx.db.query_row(count, [], |row| row.get(0))?;
    ensure(unfinished < CAMPAIGNS_MAX as i64, || errors::campaigns_too_many(CAMPAIGNS_MAX))?;
    let insert = "INSERT INTO campaign (state, revision, settings) VALUES ('draft', ?1, ?2)";
    tx.run(insert, params![tx.index, json(settings)])?;
    let number = tx.db.last_insert_rowid();
    events::changed(tx, number)?;
    Ok(number)
}

/// Changed settings make it a draft again.
pub(crate) fn change(
    tx: &Transaction<'_>,
    number: i64,
    revision: i64,
    settings: &CampaignSettings,
) -> Result<(), Failure> {
    let campaign = require(tx.db, number)?;
    ensure(campaign.state != CampaignStage::Finished, errors::campaign_is_finished)?;
    ensure(campaign.revision == revision, errors::campaign_changed)?;
    if campaign.settings != *settings {
        retired::keep(tx, &campaign, settings)?;
        crate::costs::keep(tx, number, campaign.settings.costs, settings.costs)?;
        tx.run(
            "UPDATE campaign SET state = 'draft', revision = ?2, settings = ?3, approved_by = NULL, approved_ms = NULL
             WHERE number = ?1",
            params![number, tx.index, json(settings)],
        )?;
        if campaign.state != CampaignStage::Draft {
            tx.emit(Event::Own(&CampaignEvent::StateChanged { campaign: number }))?;
        }
        events::changed(tx, number)?;
    }
    Ok(())
}

pub(crate) fn set_state(
    tx: &Transaction<'_>,
    number: i64,
    revision: Option<i64>,
    wanted: CampaignStage,
) -> Result<(), Failure> {
    use CampaignStage::{Approved, Draft, Finished, Paused, Running};
    let Campaign { state, revision: present, .. } = require(tx.db, number)?;
    ensure(revision.is_none_or(|revision| revision == present), errors::campaign_changed)?;
    if state == wanted {
        return Ok(());
    }
    let is_step = matches!(
        (state, wanted),
        (Draft, Approved) | (Approved | Paused, Running) | (Running, Paused) | (_, Finished)
    );
    ensure(is_step, || errors::campaign_state_unreachable(word(&state), word(&wanted)))?;
    if wanted == Running {
        breaker::reset(tx, number)?;
    }
    if wanted == Approved {
        let approve = "UPDATE campaign SET approved_by = ?2, approved_ms = ?3 WHERE number = ?1";
        tx.run(approve, params![number, tx.person(), tx.at])?;
    }
    events::changed(tx, number)?;
    let is_new = !tx
        .db
        .prepare_cached("SELECT 1 FROM campaign WHERE number = ?1 AND state = ?2")?
        .exists((number, word(&wanted)))?;
    tx.run(
        "UPDATE campaign SET state = ?2, error = NULL WHERE number = ?1",
        (number, word(&wanted)),
    )?;
    if is_new {
        tx.emit(Event::Own(&CampaignEvent::StateChanged { campaign: number }))?;
    }
    Ok(())
}

pub(crate) fn change_list(
    tx: &Transaction<'_>,
    (campaign, list): (i64, i64),
    paused: Option<bool>,
    weight: Option<u32>,
) -> Result<(), Failure> {
    let select = "SELECT state FROM campaign_list WHERE number = ?1 AND campaign = ?2";
    let state: Option<String> =
        tx.db.query_row(select, [list, campaign], |row| row.get(0)).optional()?;
    let state = state.ok_or_else(|| errors::campaign_has_no_list(list))?;
    ensure(state != "loading", errors::campaign_list_still_loading)?;
    crate::checks::within("weight", weight.unwrap_or(1), 1, 1_000)?;
    let state = paused.map(|paused| if paused { "paused" } else { "active" });
    let update = "UPDATE campaign_list SET state = coalesce(?2, state), weight = coalesce(?3, weight) WHERE number = ?1";
    events::list(tx, campaign)?;
    Ok(tx.run(update, params![list, state, weight])?)
}
