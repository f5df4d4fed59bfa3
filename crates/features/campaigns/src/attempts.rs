//! Attempts as the centre reports them, and what each does to its lead.

use std::collections::BTreeMap;

use rusqlite::{OptionalExtension as _, params};
use tandem_center::dialer::{self, AttemptEvent, AttemptOutcome, AttemptRecord};
use tandem_center::{AgentId, Millis};
use tandem_store::bus::Event;
use tandem_store::interaction::{Interaction, Source};
use tandem_store::{Failure, Rules, Transaction, all, json, of_json};

use crate::bus::CampaignEvent;
use crate::flows::{ANSWER_PREFIX, OPT_OUT};
use crate::handover::LeadHandover;
use crate::leads::{self, CampaignLead, LeadState};
use crate::outcome::CampaignOutcome;
use crate::results::{deciding, rows};
use crate::settings::{CampaignResultKind, CampaignSettings};
use crate::{
    DAY_MS, MINUTE_MS, audit, breaker, callbacks, campaign, do_not_call, events, managing,
    opt_outs, outage, surveys, texts, word,
};

/// How far apart two times of day must be to count as different.
const OTHER_TIME_MS: i64 = 180 * MINUTE_MS;

/// How long a lead waits after an outage, if its campaign has no rule for congestion.
const OUTAGE_MINUTES: u32 = 5;

/// The subject under which the centre reports attempts. It refuses nothing: the calls have happened.
#[derive(Debug)]
pub struct Attempts;

impl Rules for Attempts {
    const NAME: &str = dialer::ATTEMPTS;
    const SCHEMA: &str = include_str!("surveys/schema.sql");
    const IS_BINARY: bool = true;
    type Command = Vec<AttemptEvent>;
    type Output = ();

    fn describe(events: &Vec<AttemptEvent>) -> (String, String) {
        ("report".to_owned(), events.len().to_string())
    }

    fn apply(tx: &Transaction<'_>, events: Vec<AttemptEvent>) -> Result<(), Failure> {
        for event in events {
            match event {
                AttemptEvent::Started { call, campaign, lead, number, caller_id, agent } => {
                    let (call, agent) = (call.to_string(), agent.as_ref().map(AgentId::as_str));
                    // The lead may have been erased since it was read.
                    tx.run(
                        "INSERT OR IGNORE INTO campaign_attempt
                           (call, campaign, list, lead, revision, phone, caller_id, agent, started_ms, log_index, agent_first)
                         VALUES (?1, ?2, coalesce((SELECT list FROM campaign_lead WHERE number = ?3 AND campaign = ?2),
                           (SELECT list FROM campaign_lead_departure WHERE lead = ?3 AND campaign = ?2),
                           (SELECT list FROM campaign_lead WHERE number = ?3), 0), ?3,
                           coalesce((SELECT revision FROM campaign WHERE number = ?2), 0), ?4, ?5, ?6, ?7, ?8, ?7 IS NOT NULL)",
                        params![call, campaign, lead, &*number, &*caller_id, agent, tx.at, tx.index],
                    )?;
                    // A claim ends with the call, and a personal callback stays the agent's.
                    tx.run(
                        "UPDATE campaign_lead SET state = 'calling', attempts = attempts + 1, last_call = ?2,
                           agent = iif(state = 'callback', agent, NULL), claimed_until_ms = NULL WHERE number = ?1",
                        params![lead, call],
                    )?;
                    tx.run("DELETE FROM campaign_lead_result WHERE lead = ?1", [lead])?;
                    audit::note_start(tx, &call, lead)?;
                    callbacks::started(tx, lead, &call)?;
                    events::work(tx, campaign, agent)?;
                    events::progress(tx, campaign)?;
                }
                AttemptEvent::Ended(record) => {
                    end(tx, &record)?;
                    deciding::settle(tx, &record.call.to_string())?;
                }
            }
        }
        Ok(())
    }

    fn fire(tx: &Transaction<'_>, campaign: i64, _: &str) -> Result<(), Failure> {
        Ok(events::progress_is_due(tx, campaign)?)
    }
}

fn end(tx: &Transaction<'_>, record: &AttemptRecord) -> rusqlite::Result<()> {
    let (call, is_version_6) = (record.call.to_string(), tx.version()? >= 6);
    let select = "SELECT campaign, lead, phone, answers, result FROM campaign_attempt WHERE call = ?1 AND outcome IS NULL";
    let found = tx.db.prepare_cached(select)?.query_row([&call], |row| {
        Ok((
            row.get(0)?,
            row.get(1)?,
            row.get::<_, String>(2)?,
            of_json::<BTreeMap<String, String>>(row, 3)?,
            row.get::<_, Option<String>>(4)?,
        ))
    });
    let Some((campaign, lead, phone, mut answers, result)) = found.optional()? else {
        return Ok(());
    };
    let settings =
        campaign::get(tx.db, campaign)?.map(|campaign| campaign.settings).unwrap_or_default();
    let (ended, lead) =
        (CampaignEvent::AttemptEnded { call: call.to_string(), lead }, leads::get(tx.db, lead)?);
    let outcome =
        if is_version_6 { surveys::outcome(&settings, record) } else { record.outcome.into() };
    let mut given = flow_answers(record, &settings, lead.as_ref(), is_version_6);
    // A mailbox that was recognised late has answered nothing.
    if is_version_6 && matches!(outcome, CampaignOutcome::Mailbox | CampaignOutcome::MessageLeft) {
        given.clear();
    }
    answers.extend(given);
    store_end(tx, record, outcome, &answers)?;
    surveys::note_transfer(tx, record)?;
    if let Some(lead) = &lead {
        tandem_customers::links::link_lead(
            tx,
            &call,
            (&lead.name, lead.reference.as_deref()),
            &lead.phones,
        )?;
    }
    tx.emit(Event::Own(&ended))?;
    tx.emit(Event::InteractionChanged { source: Source::Call, id: &call })?;
    events::work(tx, campaign, record.agent.as_ref().map(AgentId::as_str))?;
    if result.and_then(|code| settings.result_kind(&code)) == Some(CampaignResultKind::Mailbox) {
        mark_mailbox(tx, &call)?;
    }
    let opts_out =
        record.variables.iter().any(|(name, value)| name == OPT_OUT && !value.is_empty());
    // An erasure during the call leaves no number.
    if opts_out && !phone.is_empty() {
        let source = format!("call {call}");
        do_not_call::add_for(tx, &phone, &source, settings.purpose)?;
        if let Some(lead) = lead.as_ref().filter(|_| is_version_6) {
            opt_outs::of_lead(tx, lead, &source, settings.purpose)?;
        }
    }
    let Some(mut lead) = lead else { return Ok(()) };
    lead.attempts = lead.attempts.saturating_sub(u32::from(!record.counts()));
    // A result or a withdrawal of consent may have decided during the call.
    if opts_out {
        lead.close(LeadState::Blocked);
    } else if lead.state == LeadState::Calling {
        follow_outcome(tx, (campaign, &settings), &mut lead, (record, outcome), &answers)?;
    }
    leads::update(tx, &lead)?;
    breaker::check(tx, campaign, &call)
}

fn follow_outcome(
    tx: &Transaction<'_>,
    (campaign, settings): (i64, &CampaignSettings),
    lead: &mut CampaignLead,
    (record, outcome): (&AttemptRecord, CampaignOutcome),
    answers: &BTreeMap<String, String>,
) -> rusqlite::Result<()> {
    let is_trunk_fault = outcome == CampaignOutcome::Congestion
        && !record.counts()
        && (record.sip_status.is_none() || outage::next_trial(tx.db, campaign, tx.at)?.is_some());
    if is_trunk_fault {
        tx.run(
            "UPDATE campaign_attempt SET trunk_fault = 1 WHERE call = ?1",
            [record.call.to_string()],
        )?;
    }
    if callbacks::ended(tx, lead, record)? {
        // The promise is still open, and has a new time.
    } else if record.outcome == AttemptOutcome::Connected {
        lead.state = LeadState::Talked;
    } else if is_trunk_fault {
        let minutes =
            settings.retries.get(&outcome).map_or(OUTAGE_MINUTES, |rule| rule.after_minutes);
        lead.wait_until(tx.at + i64::from(minutes) * MINUTE_MS);
    } else if let Some(reason) = surveys::handover(settings, outcome, answers) {
        hand_over(tx, lead, reason)?;
    } else {
        retry(tx, settings, lead, outcome)?;
    }
    Ok(())
}

fn store_end(
    tx: &Transaction<'_>,
    record: &AttemptRecord,
    outcome: CampaignOutcome,
    answers: &BTreeMap<String, String>,
) -> rusqlite::Result<()> {
    let call = record.call.to_string();
    let ms = |time: Option<Millis>| time.map(|time| time.0 as i64);
    tx.run(
        "UPDATE campaign_attempt SET outcome = ?2, answered_ms = ?3, greeted_ms = ?4, connected_ms = ?5, ended_ms = ?6,
           talk_ms = ?7, abandoned = ?8, counts = ?9, sip_status = ?10, answers = ?11,
           agent = iif(result IS NULL, coalesce(?12, agent), agent), log_index = ?13 WHERE call = ?1",
        params![
            call,
            word(&outcome),
            ms(record.answered),
            ms(record.greeted),
            ms(record.connected),
            record.ended.0 as i64,
            record.talk_ms as i64,
            record.abandoned,
            record.counts(),
            record.sip_status,
            json(answers),
            record.agent.as_ref().map(AgentId::as_str), tx.index
        ],
    )
}

/// Makes a call that of its campaign, if it has an attempt, and gives each agent's segment their result.
///
/// # Errors
/// The rows cannot be read.
pub fn complete(
    db: &rusqlite::Connection,
    call: &str,
    interaction: &mut Interaction,
) -> rusqlite::Result<()> {
    let text = "SELECT campaign, abandoned IS 1, answers, result, coalesce(agent, ''), counts FROM campaign_attempt WHERE call = ?1";
    let found: Option<(i64, bool, String, Option<String>, String, bool)> =
        all(db, text, [call], |row| row.try_into())?.pop();
    let others = rows::results(db, call)?.into_iter().filter(|result| result.is_current);
    let mut results = Vec::from_iter(others.map(|result| (result.agent, result.saved.result)));
    if let Some((campaign, is_lost, answers, result, agent, has_left)) = found {
        (interaction.channel, interaction.is_lost, interaction.fields) =
            (format!("campaign:{campaign}"), is_lost, answers);
        results.extend(result.map(|result| (agent, result)));
        if !has_left {
            interaction.segments.retain(|segment| !segment.counts());
        }
    }
    for (agent, result) in results {
        if let Some(segment) = interaction.segment_of(&agent) {
            segment.result = result;
        }
    }
    Ok(())
}

/// An agent says that a call which has ended was answered by a mailbox. An abandoned call stays one.
pub(crate) fn mark_mailbox(tx: &Transaction<'_>, call: &str) -> rusqlite::Result<()> {
    tx.run("UPDATE campaign_attempt SET outcome = 'mailbox' WHERE call = ?1 AND outcome = 'connected' AND NOT abandoned", [call])
}

fn hand_over(
    tx: &Transaction<'_>,
    lead: &mut CampaignLead,
    reason: LeadHandover,
) -> rusqlite::Result<()> {
    (lead.handover, lead.agent) = (Some(reason), None);
    lead.wait_until(tx.at);
    tx.run("UPDATE campaign_attempt SET handed_over = 1 WHERE call = ?1", [&lead.last_call])
}

/// The answers to the questions, or what a configured flow has set.
fn flow_answers(
    record: &AttemptRecord,
    settings: &CampaignSettings,
    lead: Option<&CampaignLead>,
    is_version_6: bool,
) -> Vec<(String, String)> {
    let answer = |(name, value): &(String, String)| {
        let is_given = ["caller_number", "caller_name", "called_number", "announced", "heard"]
            .contains(&name.as_str())
            || name.starts_with(texts::VARIABLE_PREFIX)
            || lead.is_none_or(|lead| lead.fields.get(name) == Some(value));
        let own = (settings.flow.is_some() && !is_given).then_some(name.as_str());
        Some((name.strip_prefix(ANSWER_PREFIX).or(own)?.to_owned(), value.clone()))
    };
    record
        .variables
        .iter()
        .filter(|(name, _)| !(is_version_6 && surveys::is_internal(name)))
        .filter_map(answer)
        .collect()
}

/// Applies the retry rule of the outcome of a lead's last call.
pub(crate) fn retry(
    tx: &Transaction<'_>,
    settings: &CampaignSettings,
    lead: &mut CampaignLead,
    outcome: CampaignOutcome,
) -> rusqlite::Result<()> {
    let select = "SELECT phone, outcome, started_ms >= ?3 FROM campaign_attempt WHERE lead = ?1 AND call IS NOT ?2
        AND outcome IS NOT NULL AND NOT trunk_fault";
    let values = (lead.number, &lead.last_call, managing::pass_began(tx.db, lead.number)?);
    let earlier: Vec<(String, CampaignOutcome, bool)> =
        all(tx.db, select, values, |row| Ok((row.get(0)?, crate::of_word(row, 1)?, row.get(2)?)))?;
    let is_valid = |phone: &&String| {
        !earlier.iter().any(|(dialled, before, _)| {
            dialled == *phone && *before == CampaignOutcome::InvalidNumber
        })
    };
    let next_phone = lead.other_phones().find(is_valid).cloned();
    let retries =
        earlier.iter().filter(|(_, before, is_in_pass)| *is_in_pass && *before == outcome).count();
    let (wait_ms, takes_next) = match settings.retry_rule(outcome) {
        Some(rule) if retries < rule.max as usize => {
            let wait_ms = i64::from(rule.after_minutes) * MINUTE_MS;
            (
                Some(if rule.other_time_of_day { at_other_time_of_day(wait_ms) } else { wait_ms }),
                rule.next_number,
            )
        }
        None if outcome == CampaignOutcome::NotDialed => (Some(MINUTE_MS), false),
        None if outcome == CampaignOutcome::InvalidNumber && next_phone.is_some() => {
            (Some(0), true)
        }
        Some(_) | None => (None, false),
    };
    let may_hand_over = settings.hands_over() && lead.handover.is_none();
    // The caps hold for agents too, so the last attempt is kept for them.
    let kept = u32::from(may_hand_over && lead.agent.is_none());
    let has_attempts =
        settings.rules.attempts_max == 0 || lead.attempts + kept < settings.rules.attempts_max;
    let reason = settings.handover.after_outcome(outcome).filter(|_| may_hand_over);
    match (wait_ms.filter(|_| has_attempts), reason) {
        (Some(wait_ms), _) => {
            lead.wait_until(tx.at + wait_ms);
            if let Some(phone) = next_phone.filter(|_| takes_next) {
                lead.phone = phone;
            }
        }
        (None, Some(reason)) => hand_over(tx, lead, reason)?,
        (None, None)
            if matches!(outcome, CampaignOutcome::Reached | CampaignOutcome::MessageLeft) =>
        {
            lead.close(LeadState::Done);
        }
        (None, None) => lead.close(LeadState::Exhausted),
    }
    Ok(())
}

/// The shortest wait of at least this length that ends at another time of day.
fn at_other_time_of_day(wait_ms: i64) -> i64 {
    let shift = (wait_ms + OTHER_TIME_MS) % DAY_MS;
    if (1..2 * OTHER_TIME_MS).contains(&shift) {
        wait_ms + 2 * OTHER_TIME_MS - shift
    } else {
        wait_ms
    }
}
