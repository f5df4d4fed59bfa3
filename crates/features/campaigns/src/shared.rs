//! What other features need of campaigns, so that none of them names these tables.

use std::collections::BTreeMap;

use rusqlite::Connection;
use tandem_store::bus::Payload;
use tandem_store::{Transaction, all, json, of_json};

/// A campaign as webhooks describe it.
pub const CAMPAIGN: Payload =
    Payload("SELECT number AS campaign, state FROM campaign WHERE number = ?1");

/// A call with a lead as webhooks describe it.
pub const ATTEMPT: Payload = Payload("SELECT call, campaign, lead, (SELECT reference FROM campaign_lead WHERE number = lead) AS reference, phone AS
     [to], agent, outcome, result, amount FROM campaign_attempt WHERE call = ?1
     UNION ALL SELECT call, campaign, lead, (SELECT reference FROM campaign_lead WHERE number = lead), phone, agent, outcome, result,
     amount FROM campaign_return WHERE call = ?1");

/// The leads that can be withdrawn at the time `?2`. One that an agent has taken or promised to call, or that was handed
/// over because of an answer, stays.
const OPEN: &str = "state IN ('waiting', 'held', 'needs-agent') AND coalesce(claimed_until_ms, 0) <= ?2 AND reference IS NOT NULL
    AND NOT EXISTS (SELECT 1 FROM campaign_callback WHERE lead = campaign_lead.number AND broken_by IS NULL)
    AND (state != 'needs-agent' OR NOT EXISTS
      (SELECT 1 FROM campaign_attempt WHERE lead = campaign_lead.number AND outcome IN ('connected', 'reached', 'partial')))";

/// The number and name of every campaign.
pub fn names(db: &Connection) -> rusqlite::Result<Vec<(i64, String)>> {
    all(db, "SELECT number, settings ->> 'name' FROM campaign", [], |row| row.try_into())
}

/// The code and label of every campaign's results, those of later campaigns last.
pub fn result_labels(db: &Connection) -> rusqlite::Result<Vec<(String, String)>> {
    let sql = "SELECT value ->> 'code', value ->> 'label' FROM campaign, json_each(settings, '$.results') ORDER BY number";
    all(db, sql, [], |row| row.try_into())
}

/// A campaign's time zone, and whether it is not finished.
pub fn zone_and_is_open(
    db: &Connection,
    campaign: i64,
) -> rusqlite::Result<Option<(String, bool)>> {
    let sql =
        "SELECT settings ->> 'time_zone', state != 'finished' FROM campaign WHERE number = ?1";
    Ok(all(db, sql, [campaign], |row| row.try_into())?.pop())
}

/// The numbers of the campaigns that are not finished.
pub fn unfinished(db: &Connection) -> rusqlite::Result<Vec<i64>> {
    all(db, "SELECT number FROM campaign WHERE state != 'finished'", [], |row| row.get(0))
}

/// Adds an empty, active list, and returns its number.
pub fn add_list(
    tx: &Transaction<'_>,
    campaign: i64,
    name: &str,
    weight: u32,
) -> rusqlite::Result<i64> {
    let sql =
        "INSERT INTO campaign_list (campaign, name, weight, state) VALUES (?1, ?2, ?3, 'active')";
    tx.run(sql, (campaign, name, weight))?;
    Ok(tx.db.last_insert_rowid())
}

/// A list's name.
pub fn list_name(db: &Connection, list: i64) -> rusqlite::Result<String> {
    db.query_row("SELECT name FROM campaign_list WHERE number = ?1", [list], |row| row.get(0))
}

/// Suspends an active list because its leads cannot be checked.
pub fn suspend_unchecked(tx: &Transaction<'_>, list: i64) -> rusqlite::Result<()> {
    tx.run(
        "UPDATE campaign_list SET state = 'unchecked' WHERE number = ?1 AND state = 'active'",
        [list],
    )
}

/// Undoes [`suspend_unchecked`].
pub fn resume_checked(tx: &Transaction<'_>, list: i64) -> rusqlite::Result<()> {
    tx.run(
        "UPDATE campaign_list SET state = 'active' WHERE number = ?1 AND state = 'unchecked'",
        [list],
    )
}

/// A lead that can still be withdrawn.
#[derive(Debug)]
pub struct OpenLead {
    /// Its number.
    pub number: i64,
    /// Its key in its source.
    pub key: String,
    /// The number to dial next.
    pub phone: String,
    /// It is not dialled before this time.
    pub due_ms: i64,
}

/// The numbers of a list's leads that can be withdrawn at this time.
pub fn open_in_list(db: &Connection, list: i64, now: i64) -> rusqlite::Result<Vec<i64>> {
    let sql = format!(
        "SELECT number FROM campaign_lead INDEXED BY campaign_lead_due WHERE list = ?1 AND {OPEN}"
    );
    all(db, &sql, [list, now], |row| row.get(0))
}

/// Those of these leads that can be withdrawn at this time.
pub fn open_leads(db: &Connection, numbers: &[i64], now: i64) -> rusqlite::Result<Vec<OpenLead>> {
    let sql = format!(
        "SELECT number, reference, phone, due_ms FROM campaign_lead WHERE number IN (SELECT value FROM json_each(?1)) AND {OPEN}"
    );
    all(db, &sql, (json(&numbers), now), |row| {
        Ok(OpenLead {
            number: row.get(0)?,
            key: row.get(1)?,
            phone: row.get(2)?,
            due_ms: row.get(3)?,
        })
    })
}

/// Keeps a lead from being dialled before this time.
pub fn delay_lead(tx: &Transaction<'_>, lead: i64, until: i64) -> rusqlite::Result<()> {
    tx.run("UPDATE campaign_lead SET due_ms = max(due_ms, ?2) WHERE number = ?1", [lead, until])
}

/// Whether a campaign made this call.
pub fn is_attempt(db: &Connection, call: &str) -> rusqlite::Result<bool> {
    db.prepare_cached("SELECT 1 FROM campaign_attempt WHERE call = ?1")?.exists([call])
}

/// The number that a lead was last called from.
pub fn last_caller_id(db: &Connection, lead: i64) -> rusqlite::Result<Option<String>> {
    let sql = "SELECT caller_id FROM campaign_attempt WHERE lead = ?1 ORDER BY rowid DESC LIMIT 1";
    Ok(all(db, sql, [lead], |row| row.get(0))?.pop())
}

/// The outcome of the calls to a lead.
#[derive(Debug, Default)]
pub struct LeadResults {
    /// The outcome of the last call that has ended.
    pub outcome: Option<String>,
    /// When that call was dialled.
    pub called_ms: Option<i64>,
    /// Its agent.
    pub agent: Option<String>,
    /// The last result that an agent chose.
    pub result: Option<String>,
    /// Its amount, in hundredths.
    pub amount: Option<i64>,
    /// Its note.
    pub note: Option<String>,
    /// The last answer to each question.
    pub answers: BTreeMap<String, String>,
}

/// Sums up a lead's calls. A returned call about something else does not hide a sale.
pub fn results(db: &Connection, lead: i64) -> rusqlite::Result<LeadResults> {
    let sql = format!(
        "SELECT outcome, started_ms, agent, result, amount, note, answers, is_sale, is_returned FROM {}
         WHERE lead = ?1 AND outcome IS NOT 'not-dialed' ORDER BY started_ms, place",
        crate::results::CALLS
    );
    let (mut last, mut has_bought) = (LeadResults::default(), false);
    all(db, &sql, [lead], |row| {
        let (is_sale, is_returned): (bool, bool) = (row.get(7)?, row.get(8)?);
        if has_bought && is_returned && !is_sale {
            return Ok(());
        }
        if let Some(outcome) = row.get(0)? {
            (last.outcome, last.called_ms, last.agent) = (Some(outcome), row.get(1)?, row.get(2)?);
        }
        if let Some(result) = row.get(3)? {
            (last.result, last.amount, last.note) = (Some(result), row.get(4)?, row.get(5)?);
            has_bought = is_sale;
        }
        let answers: BTreeMap<String, String> = of_json(row, 6)?;
        last.answers.extend(answers.into_iter().filter(|(_, answer)| !answer.is_empty()));
        Ok(())
    })?;
    Ok(last)
}
