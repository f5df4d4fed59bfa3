//! Tells operators about running campaigns: the job leader's alarms and metrics, and the dialer's errors.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use tandem_center::Millis;
use tandem_host::Host;
use tandem_host::alarms::Condition;

use crate::alarms;
use crate::answers;
use crate::callbacks::listing;
use crate::campaign::{self, Campaign};
use crate::command::{CampaignCommand, Campaigns};
use crate::dialing::CallerIds;
use crate::live::CampaignLines;
use crate::status::{self, CampaignSummary};
use crate::worker::read;

/// Campaigns that one alarm names. The others are counted.
const NAMED_MAX: usize = 5;

/// The alarms of this node, which has some only while it is the job leader.
#[derive(Debug, Default)]
pub(crate) struct Alarms(Mutex<Vec<Condition>>);

pub(crate) fn alarms(node: &dyn Host) -> Vec<Condition> {
    node.features().state::<Alarms>().0.lock().unwrap_or_else(PoisonError::into_inner).clone()
}

/// Replaces the alarms, and empties the metrics.
pub(crate) fn reset(node: &dyn Host, stalled: &[String], abandoning: &[String]) {
    let kinds = [(alarms::CAMPAIGN_STALLED, stalled), (alarms::CAMPAIGN_ABANDONS, abandoning)];
    let conditions =
        kinds.into_iter().filter(|(_, lines)| !lines.is_empty()).map(|(kind, lines)| {
            let mut detail = lines[..lines.len().min(NAMED_MAX)].join(" ");
            if lines.len() > NAMED_MAX {
                detail += &format!(" And {} more.", lines.len() - NAMED_MAX);
            }
            Condition { kind, about: None, detail, mark: None }
        });
    *node.features().state::<Alarms>().0.lock().unwrap_or_else(PoisonError::into_inner) =
        conditions.collect();
    node.metrics().campaign_calls.reset();
    node.metrics().campaign_stalled.reset();
    node.metrics().campaign_callbacks_late.reset();
    node.metrics().campaign_abandoned_ratio.reset();
    node.metrics().campaign_abandon_limit_ratio.reset();
}

/// Looks at every campaign that should be running. `errors` are what this node's dialer has last met, by campaign.
pub(crate) async fn look(
    node: &dyn Host,
    errors: &BTreeMap<i64, String>,
    now: i64,
) -> anyhow::Result<()> {
    let facts = node.ask(move |db| {
        let watched = campaign::watched(db)?.into_iter();
        watched.map(|campaign| status::facts(db, campaign, now)).collect::<Result<Vec<_>, _>>()
    });
    let (facts, caller_ids) = (facts.await?, CallerIds::of_config(&node.in_force().config));
    let (mut stalled, mut abandoning, mut figures) = (Vec::new(), Vec::new(), Vec::new());
    for facts in &facts {
        let Campaign { number, settings, .. } = &facts.campaign;
        let error = errors.get(number).cloned();
        if error != facts.error {
            node.execute::<Campaigns>(&CampaignCommand::NoteError { campaign: *number, error })
                .await?;
        }
        let (summary, lines, budget) = read(node, |center| {
            let budget = center.campaign(*number).map(|state| state.budget).unwrap_or_default();
            let (at, summary) = (Millis(now as u64), facts.summary(center, &caller_ids, now));
            (summary, CampaignLines::of(center, *number), budget.at(at, at))
        });
        let CampaignSummary { name, status, .. } = summary;
        let (mut answered, abandoned) = (budget.answered as i64, budget.abandoned as i64);
        if abandoned > 0 {
            let campaign = facts.campaign.clone();
            let answers = node.ask(move |db| answers::today(db, &campaign, now)).await?;
            answered = abandoned.max(answered - i64::from(answers.mailboxes));
        }
        let limit = settings.rules.abandon_percent;
        if status.needs_attention {
            stalled.push(format!("Campaign {number} ({name}): {}", status.text));
        }
        if settings.rules.is_near_abandon_limit(abandoned, answered) {
            abandoning.push(format!(
                "Campaign {number} ({name}) abandoned {abandoned} of {answered} answered calls today; its limit is {limit} %."
            ));
        }
        let ratio = abandoned as f64 / answered.max(1) as f64;
        figures.push((number.to_string(), lines, status.needs_attention, ratio, limit / 100.0));
    }
    let late = node.ask(move |db| {
        let count = |number| Ok((number, listing::counts(db, number, now)?.1));
        listing::campaigns(db)?.into_iter().map(count).collect::<rusqlite::Result<Vec<_>>>()
    });
    let late = late.await?;
    reset(node, &stalled, &abandoning);
    for (number, late) in late {
        let number = number.to_string();
        node.metrics().campaign_callbacks_late.with_label_values(&[number.as_str()]).set(late);
    }
    for (number, lines, is_stalled, ratio, limit) in figures {
        let (metrics, number) = (node.metrics(), number.as_str());
        metrics.campaign_calls.with_label_values(&[number, "ringing"]).set(lines.ringing.into());
        metrics.campaign_calls.with_label_values(&[number, "talking"]).set(lines.talking.into());
        metrics.campaign_stalled.with_label_values(&[number]).set(is_stalled.into());
        metrics.campaign_abandoned_ratio.with_label_values(&[number]).set(ratio);
        metrics.campaign_abandon_limit_ratio.with_label_values(&[number]).set(limit);
    }
    Ok(())
}
