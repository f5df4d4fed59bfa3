//! Brings this node's alarms into the log, from where they are delivered like all events.
//!
//! The most urgent alarms are raised when nothing can be committed. The node then posts them itself, to the endpoints that its
//! rows know, and commits them later. The receiver gets both copies with the same id.

use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::time::Duration;

use serde_json::{Value, json};
use tandem_host::Host;
use tandem_host::workers::POLL_EVERY;
use tandem_protocol::alarm::{Alarm, Facts, Severity};
use tandem_settings::clock::unix_ms;
use tandem_store::{all, of_json};
use tokio::task::JoinHandle;
use tokio::time::{sleep, timeout};

use crate::command::Command;
use crate::endpoint::{self, WebhookEndpoint};
use crate::events::{Event, given};
use crate::{Webhooks, sender};

tandem_protocol::alarms! {
    /// Events do not reach a webhook endpoint.
    pub(crate) ENDPOINT_FAILING = Facts {
        name: "endpoint-failing",
        severity: Severity::Ticket,
        of_cluster: false,
        raise_after_ms: 0,
        action: "Open Webhooks at the desk to see the error. Repair the receiver. Waiting deliveries then follow by \
                 themselves; replay those that have failed.",
    };
}

/// Uncommitted events. Beyond this, the oldest is dropped and counted.
const WAITING_MAX: usize = 128;
const DETAIL_CHARACTERS_MAX: usize = 1_000;

/// How long a commit may take, and the pause before the next try.
const TIMEOUT: Duration = Duration::from_secs(2);

/// The events that are not committed, each with the endpoints that have accepted it directly.
#[derive(Clone, Default)]
pub(crate) struct Uncommitted(Arc<Mutex<Events>>);

type Events = VecDeque<(Event, Vec<i64>)>;

impl Uncommitted {
    fn lock(&self) -> MutexGuard<'_, Events> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    async fn post_directly(self, to: WebhookEndpoint) {
        let events = self.lock().clone();
        for (event, _) in
            events.iter().filter(|(it, has)| to.wants(&it.name) && !has.contains(&to.id))
        {
            if let Err(failure) = sender::post(&to, &event.id, &event.body).await {
                tracing::warn!(
                    endpoint = to.name,
                    failure.error,
                    "an alarm did not reach a webhook endpoint"
                );
                return;
            }
            self.lock()
                .iter_mut()
                .filter(|(it, _)| it.id == event.id)
                .for_each(|(_, has)| has.push(to.id));
        }
    }
}

pub(crate) fn note(node: &dyn Host, alarm: &Alarm, is_raised: bool) {
    let (status, at) = if is_raised { ("raised", alarm.since) } else { ("cleared", unix_ms()) };
    let (id, name) = (format!("{}-{status}", alarm.id), format!("alarm.{status}"));
    let detail: String = alarm.detail.chars().take(DETAIL_CHARACTERS_MAX).collect();
    let Alarm { severity, about, since, action, .. } = alarm;
    let values = json!([alarm.id, alarm.name, severity, alarm.node, about, since, detail, action]);
    let mut events = node.features().state::<Uncommitted>().lock();
    if events.iter().all(|(event, _)| event.id != id) {
        events
            .push_back((Event::new(id, &name, at.cast_signed(), given(&name, values)), Vec::new()));
    }
    if events.len() > WAITING_MAX {
        events.pop_front();
        tracing::warn!("too many alarms wait for webhook endpoints: the oldest is dropped");
        node.metrics().webhook_total.with_label_values(&["dropped"]).inc();
    }
}

/// A node's own alarms end with its process, which could not say so. Those that still hold are raised under new ids.
async fn clear_earlier(node: &dyn Host) -> Option<()> {
    let text = "SELECT DISTINCT min(body) -> 'data' FROM outbox INDEXED BY webhook_by_item
        WHERE subject = 'webhooks' AND about IN (SELECT id FROM webhook_endpoint) AND partner BETWEEN 'alarm:' AND 'alarm;'
          AND instr(partner, ?1) GROUP BY partner HAVING min(occasion) = 'alarm.raised'";
    let own = format!("-by-{}-", node.id().0);
    let raised = node.ask_promptly(move |db| all(db, text, [own], |row| of_json::<Value>(row, 0)));
    for mut data in raised.await.ok()? {
        data["id"] = data["alarm"].take();
        let has_ended = |alarm: &Alarm| node.alarms().iter().all(|of| of.id != alarm.id);
        if let Some(alarm) = serde_json::from_value(data).ok().filter(has_ended) {
            note(node, &alarm, false);
        }
    }
    Some(())
}

pub(crate) async fn run(node: Weak<dyn Host>) {
    let mut posting = BTreeMap::<i64, JoinHandle<()>>::new();
    let mut has_cleared = false;
    loop {
        tandem_host::workers::tick(POLL_EVERY).await;
        let Some(node) = node.upgrade() else { return };
        has_cleared = has_cleared || clear_earlier(&*node).await.is_some();
        let uncommitted = node.features().state::<Uncommitted>();
        let events: Vec<_> = uncommitted.lock().iter().map(|(event, _)| event.clone()).collect();
        if events.is_empty() {
            continue;
        }
        // A node whose rows are quarantined cannot know who wants its alarms, and leaves that to the others.
        let endpoints = node.ask_promptly(endpoint::list).await.ok();
        let wants = |to: &WebhookEndpoint| events.iter().any(|event| to.wants(&event.name));
        let is_wanted = endpoints.as_ref().is_none_or(|all| all.iter().any(wants));
        if !is_wanted || node.is_trial() || commit(&*node, &events).await {
            uncommitted.lock().retain(|(event, _)| events.iter().all(|done| done.id != event.id));
            continue;
        }
        posting.retain(|_, task| !task.is_finished());
        for to in endpoints.into_iter().flatten().filter(|to| !to.paused) {
            posting
                .entry(to.id)
                .or_insert_with(|| tokio::spawn(uncommitted.clone().post_directly(to)));
        }
        drop(node);
        sleep(TIMEOUT).await;
    }
}

async fn commit(node: &dyn Host, events: &[Event]) -> bool {
    let entry = tandem_store::entry::<Webhooks>(None, &Command::Alarms(events.to_vec()));
    let command = tandem_center::Command::Entry(Box::new(entry));
    matches!(timeout(TIMEOUT, node.propose(&command)).await, Ok(Ok(answer)) if answer.reply.is_ok())
}
