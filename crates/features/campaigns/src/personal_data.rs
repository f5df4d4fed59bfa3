//! What campaigns know of one person: the items of their timeline, their export and their erasure.
//!
//! A lead belongs to the customer of its first call, or else to whoever has one of its numbers.
//! Erased rows stay under pseudonyms, so that results, the
//! compliance report and the audit do not change.

use std::collections::BTreeMap;

use rusqlite::Connection;
use serde::{Deserialize, Serialize};
use tandem_center::Command;
use tandem_center::erasure::{ERASED, PSEUDONYM_PREFIX};
use tandem_store::bus::Event;
use tandem_store::erasure::{Batch, Erasable, ErasureReport, ROWS_MAX, Reason};
use tandem_store::interaction::Source;
use tandem_store::views::{TimelineItem, TimelineQuery, preview};
use tandem_store::{DataSubject, Failure, PersonalData, Transaction, all, json, of_json};

use crate::bus::CampaignEvent;
use crate::reports::OUTCOME;
use crate::results::{self, saving};
use crate::{callbacks, do_not_call, has_version_6, leads, opt_outs};

/// The numbers of the person `?1`; see [`person`].
const NUMBERS: &str = "SELECT value FROM json_each(?1, '$.numbers')";

/// The customer of `item.lead`. An agent's choice says who answered, not who was meant.
const OWNER: &str = "(SELECT customer FROM campaign_attempt AS first CROSS JOIN call_customer AS link USING (call)
    WHERE first.lead = item.lead AND customer <> '' AND link.agent IS NULL ORDER BY first.rowid LIMIT 1)";

/// Leads that one command erases. Each has rows in several tables and indexes.
const LEADS_MAX: i64 = 50;

/// What the last step of an erasure has done.
const AFTER_ROWS: i64 = 1;
const AFTER_VOIDING: i64 = 2;

const DO_NOT_CALL: Reason = (
    "do-not-call",
    "The person's number stays on the do-not-call list, so that no campaign calls it after a later import.",
);

const OTHER_NUMBER: Reason = (
    "lead-other-number",
    "These erased leads had a number that the customer's record lacks. Call records and recordings under it were kept.",
);

tandem_protocol::errors! {
    /// The job tries again by itself.
    erasure_waits_for_call(call): Unavailable, "the erasure waits for the end of the campaign's call {call}", "须等待外呼任务的通话 {call} 结束后才能删除";
}

/// The parameter `?1` of the queries here.
fn person<'a>(customer: &str, numbers: impl IntoIterator<Item = &'a String>) -> String {
    json(&serde_json::json!({ "customer": customer, "numbers": Vec::from_iter(numbers) }))
}

/// SQL for the person's leads that are not erased.
fn their_leads() -> String {
    format!(
        "SELECT lead FROM campaign_lead_phone AS item WHERE phone IN ({NUMBERS}) AND coalesce({OWNER} = ?1 ->> 'customer', true)
         UNION SELECT lead FROM call_customer CROSS JOIN campaign_attempt AS item USING (call) CROSS JOIN campaign_lead ON number = lead
         WHERE customer = nullif(?1 ->> 'customer', '') AND phones <> '[]' AND {OWNER} = customer"
    )
}

/// The numbers of a person's leads.
pub(crate) fn leads_of(
    db: &Connection,
    customer: &str,
    numbers: &[String],
) -> rusqlite::Result<Vec<i64>> {
    all(db, &their_leads(), [person(customer, numbers)], |row| row.get(0))
}

/// SQL for the rows of the person's attempts, returned calls or refusals.
fn theirs(table: &str) -> String {
    let by_number = format!(
        "SELECT rowid FROM {table} AS item WHERE rowid IN
         (SELECT rowid FROM {table} WHERE phone IN ({NUMBERS}) UNION SELECT rowid FROM {table} WHERE lead IN ({}))",
        their_leads()
    );
    if table == "campaign_refusal" {
        return format!("{by_number} AND coalesce({OWNER} = ?1 ->> 'customer', true)");
    }
    format!(
        "{by_number} AND NOT EXISTS (SELECT 1 FROM call_customer WHERE call = item.call AND customer <> ?1 ->> 'customer')
         UNION SELECT linked.rowid FROM call_customer CROSS JOIN {table} AS linked USING (call)
         WHERE customer = nullif(?1 ->> 'customer', '') AND phone NOT GLOB 'erased-*'"
    )
}

/// Calls that have ended, refusals to dial, and opt-outs. Every agent sees them, like the notes of calls.
pub(crate) fn timeline(
    db: &Connection,
    query: &TimelineQuery<'_>,
) -> rusqlite::Result<Vec<TimelineItem>> {
    let calls = |table: &str, state: &str, end: &str| {
        format!(
            "SELECT call AS id, started_ms AS at, {state} AS state, agent, result, note, campaign, rowid AS row
             FROM {table} WHERE {end} IS NOT NULL"
        )
    };
    let kinds = [
        ("campaign-attempt", "campaign_attempt", calls("campaign_attempt", OUTCOME, "outcome")),
        ("campaign-attempt", "campaign_return", calls("campaign_return", "outcome", "ended_ms")),
        (
            "campaign-refusal",
            "campaign_refusal",
            "SELECT lead || '-' || at_ms || '-' || rule AS id, at_ms AS at, rule AS state, NULL AS agent, NULL AS result,
               NULL AS note, campaign, rowid AS row FROM campaign_refusal".to_owned(),
        ),
    ];
    let mut items = opt_outs::timeline(db, query)?;
    for (kind, table, rows) in kinds {
        let theirs = theirs(table);
        let sql = format!(
            "SELECT DISTINCT id, at, item.state, agent,
               coalesce((SELECT value ->> 'label' FROM json_each(settings, '$.results') WHERE value ->> 'code' = result),
                 (SELECT value ->> 'label' FROM campaign_retired AS retired, json_each(results)
                  WHERE retired.campaign = item.campaign AND value ->> 'code' = result), result),
               note, settings ->> 'name', settings ->> 'queue'
             FROM ({rows}) AS item LEFT JOIN campaign ON number = item.campaign
             WHERE item.row IN ({theirs}) AND (at, '{kind}.' || id) < (?2, ?3)
             ORDER BY at DESC, id DESC LIMIT ?4"
        );
        let values = (
            person(&query.subject.customer, &query.subject.numbers),
            query.before.0,
            query.before.1,
            query.limit as i64,
        );
        items.extend(all(db, &sql, values, |row| {
            let (note, name): (Option<String>, Option<String>) = (row.get(5)?, row.get(6)?);
            let text: Vec<&str> = name
                .iter()
                .chain(&note)
                .map(String::as_str)
                .filter(|text| !text.is_empty())
                .collect();
            Ok(TimelineItem {
                kind,
                id: row.get(0)?,
                at: row.get(1)?,
                state: row.get(2)?,
                agent: row.get(3)?,
                disposition: row.get(4)?,
                queue: row.get(7)?,
                text: preview(&text.join(": ")),
                category: name.unwrap_or_default(),
                ..TimelineItem::default()
            })
        })?);
    }
    Ok(items)
}

pub(crate) fn export(
    db: &Connection,
    subject: &DataSubject,
    data: &mut PersonalData,
) -> rusqlite::Result<()> {
    let person = person(&subject.customer, &subject.numbers);
    for number in all(db, &their_leads(), [&person], |row| row.get(0))? {
        leads::get(db, number)?.iter().for_each(|lead| data.add("campaign-leads", lead));
        callbacks::export_lead(db, number)?
            .iter()
            .for_each(|row| data.add("campaign-callbacks", row));
    }
    let name = "(SELECT settings ->> 'name' FROM campaign WHERE number = item.campaign)";
    let calls = "'call', call, 'agent', agent, 'started_ms', started_ms, 'ended_ms', ended_ms,
        'outcome', outcome, 'result', result, 'amount', amount, 'answers', json(answers), 'note', note";
    let attempts = format!("{calls}, 'caller_id', caller_id, 'consent', consent");
    for (section, table, columns) in [
        ("campaign-attempts", "campaign_attempt", attempts.as_str()),
        ("campaign-returned-calls", "campaign_return", calls),
        ("campaign-refusals", "campaign_refusal", "'at_ms', at_ms, 'rule', rule"),
    ] {
        let sql = format!(
            "SELECT json_object('campaign', campaign, 'campaign_name', {name}, 'lead', lead, 'phone', phone, {columns})
             FROM {table} AS item WHERE rowid IN ({}) ORDER BY rowid",
            theirs(table)
        );
        let records: Vec<serde_json::Value> = all(db, &sql, [&person], |row| of_json(row, 0))?;
        for mut record in records {
            let saved = results::rows::results(db, record["call"].as_str().unwrap_or_default())?;
            if !saved.is_empty() {
                record["results"] = serde_json::json!(saved);
            }
            data.add(section, &record);
        }
    }
    for number in &subject.numbers {
        do_not_call::entries(db, number)?.iter().for_each(|entry| data.add("do-not-call", entry));
    }
    Ok(())
}

/// One step of an erasure. The command finds the rows itself, by index, so it misses none that were written meanwhile.
#[derive(Debug, Serialize, Deserialize)]
struct Step {
    /// The person's numbers, each with its pseudonym.
    pseudonyms: BTreeMap<String, String>,
    salt: u32,
    #[serde(default)]
    customer: String,
}

/// When no rows are left, the centre voids the tickets that were read before, and one more step erases what they started.
pub(crate) fn erasable(
    db: &Connection,
    subject: &DataSubject,
    after: i64,
) -> rusqlite::Result<Erasable> {
    let sql = format!(
        "{} UNION ALL SELECT 1 FROM ({}) UNION ALL SELECT 1 FROM ({}) UNION ALL SELECT 1 FROM ({})",
        their_leads(),
        theirs("campaign_return"),
        theirs("campaign_attempt"),
        theirs("campaign_refusal")
    );
    let has_rows =
        db.prepare_cached(&sql)?.exists([person(&subject.customer, &subject.numbers)])?;
    let pseudonyms = subject.pseudonyms().map(|(number, pseudonym)| (number.to_owned(), pseudonym));
    let step = Step {
        pseudonyms: pseudonyms.collect(),
        salt: subject.salt,
        customer: subject.customer.clone(),
    };
    let (commands, next) = match (has_rows, after) {
        (true, _) => (Vec::new(), Some(AFTER_ROWS)),
        (false, AFTER_ROWS) => {
            (vec![Command::ForgetCaller { numbers: Vec::new() }], Some(AFTER_VOIDING))
        }
        (false, _) => (Vec::new(), None),
    };
    Ok(Erasable { batch: Batch::of(&step), commands, next })
}

/// Erases attempts and refusals first, because their leads lead to them.
pub(crate) fn erase(
    tx: &Transaction<'_>,
    batch: &Batch,
    report: &mut ErasureReport,
) -> Result<(), Failure> {
    let step: Step = batch.read()?;
    let person = person(&step.customer, step.pseudonyms.keys());
    // The end of a call would write its answers.
    let sql = format!(
        "SELECT call FROM campaign_attempt WHERE rowid IN ({}) AND outcome IS NULL",
        theirs("campaign_attempt")
    );
    if let Some(call) = all(tx.db, &sql, [&person], |row| row.get::<_, String>(0))?.pop() {
        return Err(erasure_waits_for_call(call).into());
    }
    for number in step.pseudonyms.keys() {
        if do_not_call::blocks(tx.db, number, None)? {
            report.keep(DO_NOT_CALL, None);
        }
    }
    let mut room = ROWS_MAX;
    let content = format!(", answers = '{{}}', note = NULL, log_index = {}", tx.index);
    // That an attempt had consent stays, for the audit.
    let with_consent = format!("{content}, consent = iif(consent IS NULL, NULL, '{ERASED}')");
    for (kind, table, content) in [
        ("campaign-attempts", "campaign_attempt", with_consent.as_str()),
        ("campaign-returned-calls", "campaign_return", content.as_str()),
        ("campaign-refusals", "campaign_refusal", ""),
    ] {
        let sql = format!(
            "SELECT rowid, lead, phone FROM {table} WHERE rowid IN ({}) AND phone NOT GLOB '{PSEUDONYM_PREFIX}*' ORDER BY rowid LIMIT ?2",
            theirs(table)
        );
        let rows: Vec<(i64, i64, String)> =
            all(tx.db, &sql, (&person, room as i64), |row| row.try_into())?;
        for (row, lead, phone) in &rows {
            let sql = format!("UPDATE {table} SET phone = ?2{content} WHERE rowid = ?1");
            tx.run(&sql, (row, step.pseudonym(tx.db, *lead, phone, *row)?))?;
            if table != "campaign_refusal" {
                let sql = format!("SELECT call FROM {table} WHERE rowid = ?1");
                let call: String =
                    tx.db.prepare_cached(&sql)?.query_row([row], |row| row.get(0))?;
                saving::erase(tx, &call)?;
                tx.emit(Event::InteractionChanged { source: Source::Call, id: &call })?;
            }
        }
        report.count(kind, rows.len());
        room -= rows.len();
    }
    if room > 0 {
        erase_leads(tx, &step, &person, report)?;
    }
    Ok(())
}

fn erase_leads(
    tx: &Transaction<'_>,
    step: &Step,
    person: &str,
    report: &mut ErasureReport,
) -> rusqlite::Result<()> {
    let sql = format!("{} ORDER BY 1 LIMIT ?2", their_leads());
    for number in all(tx.db, &sql, (person, LEADS_MAX), |row| row.get(0))? {
        let Some(lead) = leads::get(tx.db, number)? else { continue };
        if lead.phones.iter().any(|phone| !step.pseudonyms.contains_key(phone)) {
            report.keep(OTHER_NUMBER, Some(number.to_string()));
        }
        tx.run(
            "UPDATE campaign_lead SET phone = ?2, phones = '[]', name = ?3, fields = '{}', reference = NULL,
               consent = NULL, agent = NULL, claimed_until_ms = NULL, handover = json_remove(handover, '$.question', '$.answer'),
               state = iif(state IN ('done', 'exhausted'), state, 'blocked')
             WHERE number = ?1",
            (number, step.pseudonym(tx.db, number, &lead.phone, 0)?, ERASED),
        )?;
        callbacks::erase_lead(tx, number)?;
        opt_outs::erase_lead(tx, number)?;
        tx.emit(Event::Own(&CampaignEvent::LeadErased { lead: number }))?;
        report.count("campaign-leads", 1);
    }
    Ok(())
}

impl Step {
    /// A number that only the lead has gets a pseudonym of its own. Two numbers never share one.
    fn pseudonym(
        &self,
        db: &Connection,
        lead: i64,
        phone: &str,
        row: i64,
    ) -> rusqlite::Result<String> {
        if let Some(pseudonym) = self.pseudonyms.get(phone) {
            return Ok(pseudonym.clone());
        }
        let phones = leads::get(db, lead)?.map(|lead| lead.phones).unwrap_or_default();
        // From version 6, a lead can have had several numbers that it no longer has.
        let former = phones.len() + if has_version_6(db)? { row as usize } else { 0 };
        let place = phones.iter().position(|other| other == phone).unwrap_or(former);
        Ok(format!("{PSEUDONYM_PREFIX}{:08x}-{lead}-{place}", self.salt))
    }
}
