//! Sends alarms to the operator's webhook: one POST when an alarm is raised, and one when it is cleared.
//!
//! A separate task sends them in order, and retries failures a limited number of times with backoff and jitter. However the
//! receiver behaves, the node only drops messages that overflow a bounded queue, and counts them.

use std::sync::Arc;
use std::time::Duration;

use prometheus::IntCounterVec;
use rand::RngExt as _;
use serde::Serialize;
use tandem_protocol::alarm::Alarm;
use tandem_protocol::metrics::Metrics;
use tandem_settings::config::sections::Alarms;
use tokio::sync::mpsc;

use crate::webhook::Receiver;

/// The capacity of the send queue. When it is full, a raised alarm is retried later and a cleared one is not reported.
const WAITING_MAX: usize = 128;

/// How often a message is sent before it is given up: over about two minutes.
const TRIES: u32 = 8;

/// The pause after the first failure. It doubles up to the longest, which also limits `Retry-After`.
const PAUSE: Duration = Duration::from_millis(500);
const PAUSE_MAX: Duration = Duration::from_secs(60);

/// Whether an alarm begins or ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Status {
    Raised,
    Cleared,
}

/// The body of a request.
#[derive(Clone, Debug, Serialize)]
struct Message {
    status: Status,
    #[serde(flatten)]
    alarm: Alarm,
}

impl Message {
    fn delivery(&self) -> String {
        let status = match self.status {
            Status::Raised => "raised",
            Status::Cleared => "cleared",
        };
        format!("{}-{status}", self.alarm.id)
    }
}

/// The handle of the sending task. The task ends when this is dropped and the queue is empty.
#[derive(Debug)]
pub(super) struct Webhook {
    queue: mpsc::Sender<Message>,
    results: IntCounterVec,
}

impl Webhook {
    /// Starts the task if a webhook is configured. Must be called within a Tokio runtime.
    pub(super) fn start(config: &Alarms, metrics: &Arc<Metrics>) -> Option<Self> {
        let url = config.webhook.as_ref()?;
        let timeout = Duration::from_secs(config.timeout_seconds.get().into());
        let receiver = match Receiver::new(url, config.secret.clone(), timeout) {
            Ok(receiver) => receiver,
            Err(error) => {
                tracing::error!(
                    %error,
                    "there is no HTTP client: alarms are not sent to the webhook"
                );
                return None;
            }
        };
        let (queue, messages) = mpsc::channel(WAITING_MAX);
        let results = metrics.webhook_total.clone();
        let teller = Teller { receiver, results: results.clone() };
        tokio::spawn(teller.run(messages));
        Some(Self { queue, results })
    }

    /// Queues a message. Returns false if the queue is full.
    pub(super) fn send(&self, alarm: &Alarm, status: Status) -> bool {
        let queued = self.queue.try_send(Message { status, alarm: alarm.clone() }).is_ok();
        if !queued && status == Status::Cleared {
            tracing::warn!(id = alarm.id, "too many alarms wait for the webhook: one is not sent");
            self.results.with_label_values(&["dropped"]).inc();
        }
        queued
    }
}

struct Teller {
    receiver: Receiver,
    results: IntCounterVec,
}

impl Teller {
    async fn run(self, mut messages: mpsc::Receiver<Message>) {
        while let Some(message) = messages.recv().await {
            self.tell(&message).await;
        }
    }

    async fn tell(&self, message: &Message) {
        let Ok(body) = serde_json::to_vec(message) else { return };
        let delivery = message.delivery();
        for tried in 1..=TRIES {
            match self.receiver.post(&body, &delivery).await {
                Ok(()) => {
                    self.results.with_label_values(&["sent"]).inc();
                    return;
                }
                Err((why, _)) if tried == TRIES => {
                    tracing::error!(delivery, why, "an alarm could not be sent to the webhook");
                    self.results.with_label_values(&["failed"]).inc();
                }
                Err((why, asked)) => {
                    tracing::warn!(delivery, why, tried, "the webhook failed and is tried again");
                    self.results.with_label_values(&["repeated"]).inc();
                    tokio::time::sleep(pause(tried).max(asked.min(PAUSE_MAX))).await;
                }
            }
        }
    }
}

/// The backoff, with jitter from half to all of it, so that the nodes of a cluster do not retry at the same time.
fn pause(tried: u32) -> Duration {
    let whole = (PAUSE * 2_u32.pow(tried.min(16) - 1)).min(PAUSE_MAX);
    whole.mul_f64(rand::rng().random_range(0.5..=1.0))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pauses_grow_and_have_an_end() {
        for tried in 1..TRIES {
            let whole = (PAUSE * 2_u32.pow(tried - 1)).min(PAUSE_MAX);
            let pause = pause(tried);
            assert!(pause >= whole / 2 && pause <= whole, "{tried}: {pause:?}");
        }
        let all: Duration = (1..TRIES).map(|tried| PAUSE * 2_u32.pow(tried - 1)).sum();
        assert!(all < Duration::from_secs(120));
    }
}
