//! Picks contacts for review, and gives each to a reviewer.

use std::collections::BTreeMap;

use rusqlite::Connection;
use serde::{Deserialize, Serialize};
use tandem_protocol::scope::Scope;
use tandem_protocol::words::word;
use tandem_store::{Failure, Transaction};

use crate::contact::{Contact, ContactKind};
use crate::finding::Inspection;
use crate::review::Review;
use crate::rule::SamplingRule;
use crate::setup::QualitySetup;

const WEEK_MS: i64 = 7 * 86_400_000;

/// A contact that was picked.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sample {
    /// The name of the sampling rule.
    pub rule: String,
    pub agent: String,
    /// The id and the version of the score card.
    pub card: (i64, i64),
    pub weekly_max: Option<u16>,
    /// The rule's reviewers who may review it.
    pub reviewers: Vec<String>,
}

/// The lot follows from the contact's id, so a second inspection draws the same.
pub(crate) fn pick(
    db: &Connection,
    (setup, supervisors): (&QualitySetup, &BTreeMap<String, Scope>),
    contact: &Contact,
    flagged: Option<&str>,
) -> rusqlite::Result<Option<Sample>> {
    for rule in setup.samplings.iter().filter(|rule| is_drawn(rule, contact)) {
        let flagged = flagged.filter(|agent| contact.has_part_in(agent, &rule.queues));
        let Some(agent) = flagged.or_else(|| contact.agent_in(&rule.queues)) else { continue };
        let may = |person: &&String| {
            *person != agent
                && supervisors
                    .get(*person)
                    .is_some_and(|scope| scope.has(contact.queue_of(agent), agent))
        };
        let Some(card) = setup.card(&rule.card) else { continue };
        if (flagged.is_some() || !rule.needs_finding)
            && has_room(db, (agent, contact.began), rule.weekly_max)?
        {
            return Ok(Some(Sample {
                rule: rule.name.clone(),
                agent: agent.to_owned(),
                card: (card.id, card.version),
                weekly_max: rule.weekly_max,
                reviewers: rule.reviewers.iter().filter(may).cloned().collect(),
            }));
        }
    }
    Ok(None)
}

fn is_drawn(rule: &SamplingRule, contact: &Contact) -> bool {
    // FNV-1a. Its last bytes hardly reach the high bits, so they are mixed once more.
    let bytes = rule.name.bytes().chain(contact.id.bytes());
    let hash = bytes.fold(0xcbf2_9ce4_8422_2325_u64, |hash, byte| {
        (hash ^ u64::from(byte)).wrapping_mul(0x100_0000_01b3)
    });
    let lot = ((hash ^ (hash >> 29)).wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 32) % 100;
    let is_long = contact.kind != ContactKind::Call
        || contact.talk_ms() >= i64::from(rule.seconds_min) * 1_000;
    rule.kind == contact.kind && is_long && lot < u64::from(rule.percent)
}

fn has_room(
    db: &Connection,
    (agent, began): (&str, i64),
    most: Option<u16>,
) -> rusqlite::Result<bool> {
    let Some(most) = most else { return Ok(true) };
    let text = "SELECT count(*) < ?3 FROM quality_review WHERE agent = ?1 AND at_ms > ?2 AND NOT is_calibration AND state <> 'withdrawn'";
    db.prepare_cached(text)?.query_row((agent, began - WEEK_MS, most), |row| row.get(0))
}

pub(crate) fn assign(
    tx: &Transaction<'_>,
    inspection: &Inspection,
    sample: &Sample,
) -> Result<(), Failure> {
    let Inspection { kind, contact, queue, began, .. } = inspection.clone();
    let text = "SELECT 1 FROM quality_review WHERE kind = ?1 AND contact = ?2";
    let is_reviewed = tx.db.prepare_cached(text)?.exists((word(&kind), &contact))?;
    // Several contacts of one agent may be picked in one command.
    if is_reviewed || !has_room(tx.db, (&sample.agent, began), sample.weekly_max)? {
        return Ok(());
    }
    let text = "SELECT count(*) FROM quality_review WHERE state IN ('open', 'appealed') AND state = 'open' AND reviewer = ?1";
    let mut loads = Vec::new();
    for reviewer in &sample.reviewers {
        loads.push((
            tx.db.prepare_cached(text)?.query_row([reviewer], |row| row.get::<_, i64>(0))?,
            reviewer,
        ));
    }
    let mut review = Review {
        kind,
        contact,
        queue,
        began,
        agent: sample.agent.clone(),
        card: sample.card.0,
        card_version: sample.card.1,
        reviewer: loads.into_iter().min().map(|(_, reviewer)| reviewer.clone()),
        sampled_by: Some(sample.rule.clone()),
        ..Review::default()
    };
    Ok(review.save(tx, "assigned")?)
}
