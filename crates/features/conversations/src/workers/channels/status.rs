//! The status of channels at this node: what it has observed, on its way into the log, and what all nodes have reported,
//! for the API, the alarm and the metrics.
//!
//! Every error message loses its secrets here.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, MutexGuard, PoisonError, Weak};
use std::time::Duration;

use tandem_channel_api::{Answer, Push};
use tandem_host::Host;
use tandem_protocol::error::Unavailable;
use tandem_settings::clock::unix_ms;
use tandem_store::outbox::DeliveryStatus;
use tokio::time::Instant;

use crate::channel_status::{
    self, Change, ChannelPart, ChannelState, ChannelStatus, Health, Report,
};
use crate::settings::Channel;

/// How often observations are reported and the records are read. A node makes at most one entry in this time.
const REPORT_EVERY: Duration = Duration::from_millis(500);

/// An observation that could not be reported within this time is dropped: another node may know better by now.
const STALE_AFTER: Duration = Duration::from_secs(15);

/// Changes in one entry. The others wait for the next one.
const CHANGES_MAX: usize = 200;

/// Characters of an error message. The rest is cut off.
const REASON_CHARACTERS_MAX: usize = 500;

/// A failed push or send that has not repeated for this long no longer counts as failing. Otherwise one stranger's request
/// would keep a quiet channel failing for ever.
const FAILURE_EXPIRES_MS: i64 = 3_600_000;

/// What this node knows about the channels. All maps are limited by the configured channels.
#[derive(Debug, Default)]
pub(super) struct Statuses(Mutex<StatusTable>);

#[derive(Debug, Default)]
pub(super) struct StatusTable {
    /// As the records have it.
    health: BTreeMap<String, Health>,
    /// The latest unreported change of each part. A reset has no part, so it sorts first.
    pending: BTreeMap<(String, Option<ChannelPart>), (Instant, Change)>,
    /// Whether this node's last attempt to send was accepted.
    last_send: BTreeMap<String, bool>,
    /// Channels whose account should be checked because a send has failed.
    pub(super) suspect: BTreeSet<String>,
}

impl Statuses {
    pub(super) fn lock(&self) -> MutexGuard<'_, StatusTable> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl StatusTable {
    pub(super) fn health(&self, id: &str) -> Health {
        self.health.get(id).cloned().unwrap_or_default()
    }

    /// The channel has new settings, or is gone.
    pub(super) fn reset(&mut self, id: &str) {
        self.pending.retain(|(channel, _), _| channel != id);
        self.pending.insert((id.to_owned(), None), (Instant::now(), Change::Reset));
        self.last_send.remove(id);
        self.suspect.remove(id);
    }

    pub(super) fn observe(
        &mut self,
        (id, part): (&str, ChannelPart),
        state: Option<ChannelState>,
        mut error: Option<String>,
    ) {
        let key = (id.to_owned(), Some(part));
        if let Some((_, Change::Observed { error: unreported, .. })) = self.pending.remove(&key) {
            error = error.or(unreported);
        }
        self.pending.insert(key, (Instant::now(), Change::Observed { part, state, error }));
    }

    /// One failure after a success may be the recipient's fault, so it is only recorded as the last error.
    fn sent(&mut self, id: &str, error: Option<String>) {
        let was_working =
            self.last_send.insert(id.to_owned(), error.is_none()).unwrap_or_else(|| {
                self.health(id).states.get(&ChannelPart::Send) == Some(&ChannelState::Working)
            });
        let works = error.is_none() || was_working;
        if error.is_some() {
            self.suspect.insert(id.to_owned());
        }
        let state = if works { ChannelState::Working } else { ChannelState::Failing };
        self.observe((id, ChannelPart::Send), Some(state), error);
    }

    fn expire(&mut self, id: &str, now: i64) {
        let health = self.health(id);
        for part in [ChannelPart::Push, ChannelPart::Send] {
            let is_old =
                health.errors.get(&part).is_some_and(|of| now - of.at > FAILURE_EXPIRES_MS);
            let is_pending = self.pending.contains_key(&(id.to_owned(), Some(part)));
            if health.is_failing(part) && is_old && !is_pending {
                self.observe((id, part), Some(ChannelState::Unverified), None);
            }
        }
    }

    /// The changes to report. They stay pending until they are [`Self::reported`].
    fn news(&mut self, now: i64) -> Vec<(String, Change)> {
        let (mut reset, health) = (None, &self.health);
        self.pending.retain(|(id, part), (since, change)| {
            if part.is_none() {
                reset = Some(id.clone());
            }
            let is_news = health.get(id).is_some_and(|health| health.is_news(change, now));
            since.elapsed() < STALE_AFTER
                && (is_news || reset.as_ref() == Some(id) || !health.contains_key(id))
        });
        let news = self.pending.iter().take(CHANGES_MAX);
        news.map(|((id, _), (_, change))| (id.clone(), change.clone())).collect()
    }

    fn reported(&mut self, changes: &[(String, Change)]) {
        self.pending.retain(|(id, _), (_, change)| {
            !changes.iter().any(|(channel, done)| channel == id && done == change)
        });
    }
}

/// An error message as people may see it: one line of limited length, without the channel's secrets.
pub(crate) fn shown(channel: &Channel, reason: &str) -> String {
    let reason = channel.secrets().redact(reason);
    let printable = |c: char| if c.is_control() { ' ' } else { c };
    reason.chars().take(REASON_CHARACTERS_MAX).map(printable).collect()
}

/// Whether a request looks like a provider's. Crawlers and uptime monitors send neither a query nor a body.
pub(super) fn has_content(push: &Push) -> bool {
    !push.query.is_empty() || !push.body.is_empty()
}

pub(super) fn statuses(node: &dyn Host) -> MutexGuard<'_, StatusTable> {
    crate::workers::state(node).adapters.statuses.lock()
}

/// Records the outcome of an attempt to send, and returns it without the channel's secrets.
pub(crate) fn note_send(node: &dyn Host, id: &str, mut fate: DeliveryStatus) -> DeliveryStatus {
    let in_force = node.in_force();
    let Some(channel) = in_force.config.find::<Channel>(id) else { return fate };
    let error = match &mut fate {
        DeliveryStatus::Accepted
        | DeliveryStatus::Named(_)
        | DeliveryStatus::Shortened(..)
        | DeliveryStatus::Altered(..) => None,
        DeliveryStatus::Refused(why)
        | DeliveryStatus::Later(why)
        | DeliveryStatus::Postponed(why, _)
        | DeliveryStatus::Unknown(why) => {
            *why = channel.secrets().redact(why);
            Some(shown(channel, why))
        }
    };
    statuses(node).sent(id, error);
    fate
}

/// Records how a push was answered.
pub(super) fn note_push(node: &dyn Host, id: &str, answer: &Answer) {
    let in_force = node.in_force();
    let Some(channel) = in_force.config.find::<Channel>(id) else { return };
    let (state, error) = match answer.status {
        200..=299 => (ChannelState::Working, None),
        // The channel takes no such requests, so this was not its provider.
        404 | 405 => return,
        status => {
            let reason = format!("a push was answered with {status}: {}", answer.body);
            (ChannelState::Failing, Some(shown(channel, &reason)))
        }
    };
    statuses(node).observe((id, ChannelPart::Push), Some(state), error);
}

/// For each failing channel: a number that identifies this failure at every node, the node that noticed it, and why.
pub(crate) fn failing_channels(node: &dyn Host) -> Vec<(u64, u64, String)> {
    let failure = |(id, health): (&String, &Health)| {
        let ((since, node), error) = (health.failing?, health.last_error()?);
        let mark = ((since as u64 / 1_000) << 32) | u64::from(crc32fast::hash(id.as_bytes()));
        Some((mark, node, format!("channel {id}: {}", error.reason)))
    };
    statuses(node).health.iter().filter_map(failure).collect()
}

/// Reports what is pending.
pub(super) async fn report_statuses(node: &dyn Host) -> anyhow::Result<()> {
    let now = unix_ms() as i64;
    let changes = statuses(node).news(now);
    if changes.is_empty() {
        return Ok(());
    }
    let report = Report { node: node.id().0, changes: changes.clone() };
    node.execute::<ChannelStatus>(&report).await?;
    statuses(node).reported(&changes);
    Ok(())
}

/// The health of all configured channels.
pub(super) async fn read_statuses(
    node: &dyn Host,
) -> Result<BTreeMap<String, Health>, Unavailable> {
    let in_force = node.in_force();
    let ids: Vec<String> =
        in_force.config.all::<Channel>().iter().map(|of| of.id.to_string()).collect();
    if ids.is_empty() {
        return Ok(BTreeMap::new());
    }
    node.ask(move |from| {
        ids.iter().map(|id| Ok((id.clone(), channel_status::read(from, id)?))).collect()
    })
    .await
}

fn show_statuses(node: &dyn Host, health: BTreeMap<String, Health>) {
    let (mut known, gauge) = (statuses(node), &node.metrics().channel_failing);
    for gone in known.health.keys().filter(|id| !health.contains_key(*id)) {
        drop(gauge.remove_label_values(&[gone]));
    }
    for (id, health) in &health {
        gauge.with_label_values(&[id]).set(health.failing.is_some().into());
    }
    known.health = health;
}

/// Reports and reads statuses for as long as the node runs.
pub(crate) async fn follow(node: Weak<dyn Host>) {
    loop {
        tandem_host::workers::tick(REPORT_EVERY).await;
        let Some(node) = node.upgrade() else { return };
        if node.is_job_leader() {
            let (mut known, now) = (statuses(&*node), unix_ms() as i64);
            for id in Vec::from_iter(known.health.keys().cloned()) {
                known.expire(&id, now);
            }
        }
        if let Err(error) = report_statuses(&*node).await {
            tracing::debug!(%error, "the status of channels is not reported yet");
        }
        if let Ok(health) = read_statuses(&*node).await {
            show_statuses(&*node, health);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Reports what is pending, and returns the state and the last error of the channel `sms`.
    fn report(known: &mut StatusTable, now: i64) -> (ChannelState, Option<String>) {
        let changes = known.news(now);
        for (id, change) in changes.clone() {
            known.health.entry(id).or_default().apply(change, 1, (now, 0));
        }
        known.reported(&changes);
        let health = known.health("sms");
        (health.state(), health.last_error().map(|error| error.reason.clone()))
    }

    fn error(reason: &str) -> Option<String> {
        Some(reason.to_owned())
    }

    #[test]
    fn one_refusal_after_a_success_is_only_the_last_error_and_the_second_is_a_failure() {
        let mut known = StatusTable::default();
        known.sent("sms", error("403"));
        assert_eq!(report(&mut known, 1), (ChannelState::Failing, error("403")));
        known.sent("sms", None);
        assert_eq!(report(&mut known, 2), (ChannelState::Working, error("403")));
        known.sent("sms", error("no such number"));
        assert_eq!(report(&mut known, 3), (ChannelState::Working, error("no such number")));
        known.sent("sms", error("no credit"));
        assert_eq!(report(&mut known, 4), (ChannelState::Failing, error("no credit")));
    }

    #[test]
    fn an_error_between_two_reports_is_kept_and_successes_cause_no_entries() {
        let mut known = StatusTable::default();
        known.sent("sms", error("503"));
        known.sent("sms", None);
        assert_eq!(report(&mut known, 1), (ChannelState::Working, error("503")));
        known.sent("sms", None);
        assert_eq!(known.news(2), []);
    }

    #[test]
    fn a_failure_that_does_not_repeat_becomes_unverified_and_not_working() {
        let mut known = StatusTable::default();
        known.observe(("sms", ChannelPart::Check), Some(ChannelState::Working), None);
        known.observe(("sms", ChannelPart::Push), Some(ChannelState::Failing), error("401"));
        report(&mut known, 0);
        known.expire("sms", FAILURE_EXPIRES_MS);
        assert_eq!(report(&mut known, 1).0, ChannelState::Failing);
        known.expire("sms", FAILURE_EXPIRES_MS + 1);
        assert_eq!(report(&mut known, 2), (ChannelState::Unverified, error("401")));
    }

    #[test]
    fn what_is_observed_after_a_reset_is_reported_even_if_it_was_so_before() {
        let mut known = StatusTable::default();
        known.sent("sms", None);
        report(&mut known, 1);
        known.reset("sms");
        known.sent("sms", None);
        assert_eq!(report(&mut known, 2), (ChannelState::Working, None));
    }
}
