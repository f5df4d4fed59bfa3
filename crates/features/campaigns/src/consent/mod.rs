//! Whether a lead has consented: by known [`words`], or by what a planner has said that another value means.
//!
//! A lead is judged when it is loaded and again before each call, so lists that an earlier release loaded need no migration.
//! Rules never read words: all of this but `decide` runs before the log.

mod dates;
pub(crate) mod flags;
mod headings;
pub(crate) mod requests;
pub mod words;

use std::cmp::Reverse;
use std::collections::BTreeMap;

use rusqlite::{Connection, OptionalExtension as _};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_store::{Failure, Transaction, of_json};

use self::words::Reading;
use crate::leads::CampaignLead;
use crate::{campaign, ensure, errors, events};

/// The first format version that stores what values mean.
pub(crate) const VERSION: u8 = 6;

/// What a lead lacks that is on hold for its unclear consent.
pub(crate) const FIELD: &str = "consent";

/// Different values that are listed. All further ones are counted under [`OTHERS`].
const LISTED_MAX: usize = 50;

/// The limit up to which values that read like a refusal are still listed.
const REQUESTS_LISTED_MAX: usize = 250;

/// Stands for every unclear value that has no decision of its own. It never allows calls to one that reads like a refusal.
const OTHERS: &str = "*";

/// Decisions of one campaign. Another one is refused.
const DECISIONS_MAX: i64 = 1_000;

/// A value of the consent column that is neither a known yes nor a known no, or `column = value` for a column that looks like
/// a request not to be called. Its leads are on hold until a planner says what it means.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ConsentValue {
    /// As one lead has it. Others may differ in case, dates and long numbers. `*` stands for all further values.
    pub value: String,
    /// How many leads have it.
    pub leads: u32,
    /// What a planner has said that it means. None: nobody has.
    pub is_consent: Option<bool>,
}

/// What a decision is stored under. A hash, because evidence may name a person, and the decision outlasts their erasure.
#[must_use]
pub fn key(value: &str) -> i64 {
    let mut text = value.trim().to_lowercase();
    // Short numbers may be codes with different meanings.
    if text.contains(char::is_alphabetic) && text.bytes().filter(u8::is_ascii_digit).count() >= 4 {
        text.retain(|sign| !sign.is_ascii_digit());
    }
    tandem_center::hash::of_bytes(text.as_bytes()) as i64
}

pub(crate) fn decision(
    db: &Connection,
    campaign: i64,
    value: &str,
) -> rusqlite::Result<Option<bool>> {
    let select = "SELECT is_consent, value = ?2 FROM campaign_consent WHERE campaign = ?1 AND value IN (?2, ?3)
        ORDER BY value = ?3 LIMIT 1";
    let found: Option<(bool, bool)> = db
        .prepare_cached(select)?
        .query_row([campaign, key(value), key(OTHERS)], |row| row.try_into())
        .optional()?;
    Ok(found
        .filter(|&(is_consent, is_own)| {
            is_own || !is_consent || !requests::is_request(value, false)
        })
        .map(|(is_consent, _)| is_consent))
}

/// Everything that a planner is asked about a lead with these values.
pub(crate) fn doubts(consent: Option<&str>, fields: &BTreeMap<String, String>) -> Vec<String> {
    let (reading, value) = words::of_lead(consent, fields);
    let mut doubts = flags::questions(consent, fields);
    doubts.extend((reading == Reading::Unclear).then(|| value.to_owned()));
    doubts
}

/// What holds for a stored lead. It is unclear while one of its [`flags`] has no answer. An answer never gives it consent.
pub(crate) fn of(db: &Connection, lead: &CampaignLead) -> rusqlite::Result<Reading> {
    let mut reading = without_flags(db, lead)?;
    for question in flags::questions(lead.consent.as_deref(), &lead.fields) {
        match decision(db, lead.campaign, &question)? {
            Some(false) => return Ok(reading.max(Reading::Objects)),
            None if reading < Reading::Objects => reading = Reading::Unclear,
            Some(true) | None => {}
        }
    }
    Ok(reading)
}

/// The flags among a row's fields that its lead lacks, except those that a planner has said allow calls.
pub(crate) fn new_flags(
    db: &Connection,
    lead: &CampaignLead,
    fields: &BTreeMap<String, String>,
) -> rusqlite::Result<BTreeMap<String, String>> {
    let mut added = BTreeMap::new();
    for (name, value) in flags::suspects(None, fields) {
        if lead.fields.get(name) != Some(value)
            && decision(db, lead.campaign, &flags::question(name, value))? != Some(true)
        {
            added.insert(name.clone(), value.clone());
        }
    }
    Ok(added)
}

/// A row's unclear consent value, unless a planner has said that it is consent, or it would replace an open question.
pub(crate) fn new_value(
    db: &Connection,
    lead: &CampaignLead,
    value: Option<&str>,
) -> rusqlite::Result<Option<String>> {
    let Some(value) = value.filter(|value| words::read(value) == Reading::Unclear) else {
        return Ok(None);
    };
    let value = words::stored(value.to_owned());
    let is_new = lead.consent.as_ref() != Some(&value)
        && without_flags(db, lead)? != Reading::Unclear
        && decision(db, lead.campaign, &value)? != Some(true);
    Ok(is_new.then_some(value))
}

/// What its known columns say. A value that a planner has called a refusal blocks it even if its campaign needs no consent.
pub(crate) fn without_flags(db: &Connection, lead: &CampaignLead) -> rusqlite::Result<Reading> {
    let (reading, value) = words::of_lead(lead.consent.as_deref(), &lead.fields);
    let decided =
        if reading == Reading::Unclear { decision(db, lead.campaign, value)? } else { None };
    Ok(decided
        .map_or(reading, |is_consent| if is_consent { Reading::Yes } else { Reading::Objects }))
}

/// Whether an open lead with this number has consent, or a value that a planner may accept as consent.
pub(crate) fn is_given(db: &Connection, campaign: i64, phone: &str) -> rusqlite::Result<bool> {
    let select = "SELECT consent, fields FROM campaign_lead_phone AS known CROSS JOIN campaign_lead ON number = lead
        WHERE known.phone = ?1 AND known.campaign = ?2 AND state NOT IN ('done', 'exhausted', 'blocked', 'talked')";
    let readings = tandem_store::all(db, select, (phone, campaign), |row| {
        let consent: Option<String> = row.get(0)?;
        Ok(words::of_lead(consent.as_deref(), &of_json(row, 1)?).0)
    })?;
    Ok(readings.into_iter().any(|reading| reading < Reading::No))
}

pub(crate) fn decide(
    tx: &Transaction<'_>,
    campaign: i64,
    key: i64,
    is_consent: bool,
) -> Result<(), Failure> {
    ensure(tx.version()? >= VERSION, errors::campaign_consent_needs_upgrade)?;
    campaign::require(tx.db, campaign)?;
    let count = "SELECT count(*) FROM campaign_consent WHERE campaign = ?1 AND value != ?2";
    let others: i64 = tx.db.query_row(count, [campaign, key], |row| row.get(0))?;
    ensure(others < DECISIONS_MAX, || {
        errors::campaign_too_many_items("consent-values", DECISIONS_MAX)
    })?;
    tx.run(
        "INSERT OR REPLACE INTO campaign_consent VALUES (?1, ?2, ?3, ?4)",
        (campaign, key, is_consent, tx.index),
    )?;
    Ok(events::changed(tx, campaign)?)
}

/// Counts unclear values.
#[derive(Debug, Default)]
pub(crate) struct Tally(BTreeMap<i64, ConsentValue>);

impl Tally {
    /// Counts what is unclear about a lead. Returns whether it has consent.
    pub(crate) fn add_lead(
        &mut self,
        db: &Connection,
        campaign: i64,
        consent: Option<&str>,
        fields: &BTreeMap<String, String>,
    ) -> rusqlite::Result<bool> {
        let (reading, value) = words::of_lead(consent, fields);
        for question in flags::questions(consent, fields) {
            self.add(db, campaign, &question)?;
        }
        Ok(reading == Reading::Yes
            || reading == Reading::Unclear && self.add(db, campaign, value)?)
    }

    /// Returns whether the value counts as consent.
    pub(crate) fn add(
        &mut self,
        db: &Connection,
        campaign: i64,
        value: &str,
    ) -> rusqlite::Result<bool> {
        let is_listed = self.0.len() < LISTED_MAX
            || self.0.contains_key(&key(value))
            || self.0.len() < REQUESTS_LISTED_MAX && requests::is_request(value, false);
        let shown = if is_listed { value } else { OTHERS };
        let is_consent = decision(db, campaign, shown)?;
        let new = || ConsentValue { value: shown.to_owned(), leads: 0, is_consent };
        self.0.entry(key(shown)).or_insert_with(new).leads += 1;
        Ok(Some(true) == if is_listed { is_consent } else { decision(db, campaign, value)? })
    }

    /// The most frequent first.
    pub(crate) fn finish(self) -> Vec<ConsentValue> {
        let mut values = Vec::from_iter(self.0.into_values());
        values.sort_by_key(|of| (of.value == OTHERS, Reverse(of.leads), of.value.clone()));
        values
    }
}

/// The unclear values of the leads that a campaign may still call. Reads all of them.
pub fn unclear(db: &Connection, campaign: i64) -> rusqlite::Result<Vec<ConsentValue>> {
    let mut select = db.prepare_cached(
        "SELECT consent, fields FROM campaign_lead WHERE list IN (SELECT number FROM campaign_list WHERE campaign = ?1)
           AND state IN ('held', 'waiting', 'callback', 'needs-agent')",
    )?;
    let (mut rows, mut tally) = (select.query([campaign])?, Tally::default());
    while let Some(row) = rows.next()? {
        let (consent, fields): (Option<String>, _) = (row.get(0)?, of_json(row, 1)?);
        tally.add_lead(db, campaign, consent.as_deref(), &fields)?;
    }
    Ok(tally.finish())
}
