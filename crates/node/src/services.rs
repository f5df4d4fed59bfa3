//! Notifies external services by webhook that a call waits for them.
//!
//! A connected service already knows. This is for those that connect, or act at all, only when there is a call. Retries happen
//! here, but nothing here changes a call: its timeout for the service runs in the replicated state.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use prometheus::IntCounterVec;
use serde::Serialize;
use tandem_center::ServiceId;
use tandem_protocol::instructions::WhatNext;
use tandem_protocol::metrics::Metrics;
use tandem_settings::config::Config;
use tandem_settings::config::sections::MemberRole;
use tokio::sync::Semaphore;
use tokio::time::{Instant, sleep_until};

use crate::webhook::Receiver;

/// The most concurrent notifications. Beyond it a call's service is not notified; unless the service is connected, the call
/// goes to its fallback.
const TOLD_AT_ONCE_MAX: usize = 512;

/// The pause between two attempts. A service that was just restarted is back after a moment.
const AGAIN_AFTER: Duration = Duration::from_millis(250);

/// The services that want notifications.
#[derive(Debug)]
pub struct Services {
    receivers: BTreeMap<ServiceId, Receiver>,
    /// Where programs connect, this node first.
    servers: Vec<String>,
    places: Arc<Semaphore>,
    results: IntCounterVec,
}

/// The body of a request.
#[derive(Debug, Serialize)]
struct Message<'a> {
    #[serde(flatten)]
    asked: &'a WhatNext,
    servers: &'a [String],
}

impl Services {
    /// Those of the configuration.
    ///
    /// # Errors
    /// There is no HTTP client.
    pub fn new(config: &Config, metrics: &Metrics) -> Result<Self, reqwest::Error> {
        let mut receivers = BTreeMap::new();
        for service in &config.service {
            let Some(url) = &service.webhook else { continue };
            let patience = Duration::from_millis(service.patience_ms.get().into());
            let receiver = Receiver::new(url, service.secret.clone(), patience)?;
            receivers.insert(service.service_id(), receiver);
        }
        let own = |id: u8| id == config.node.id.get();
        let mut members: Vec<_> = config.cluster.member.iter().collect();
        members.retain(|member| member.role == MemberRole::Calls && !own(member.id.get()));
        let others = members.iter().filter_map(|member| member.http.clone());
        let own = config.cluster.member.iter().find(|member| own(member.id.get()));
        let own = own.and_then(|member| member.http.clone()).unwrap_or(config.http.listen.into());
        let servers =
            [own.on_this_machine()].into_iter().chain(others).map(|at| at.to_string()).collect();
        let places = Arc::new(Semaphore::new(TOLD_AT_ONCE_MAX));
        let results = metrics.ivr_http_requests_total.clone();
        Ok(Self { receivers, servers, places, results })
    }

    /// Notifies a service of a call, retrying until that succeeds or `within` has passed. Must be called within a Tokio
    /// runtime.
    pub fn tell(&self, asked: &WhatNext, within: Duration) {
        let service = ServiceId::parse(&asked.service).ok();
        let Some(receiver) = service.and_then(|id| self.receivers.get(&id)).cloned() else {
            return;
        };
        let count = |result| self.results.with_label_values(&[result]);
        let Ok(place) = self.places.clone().try_acquire_owned() else {
            tracing::warn!(
                asked.service,
                "too many messages to programs are under way: one is not sent"
            );
            return count("failed").inc();
        };
        let body = serde_json::to_vec(&Message { asked, servers: &self.servers });
        let body = body.expect("it is text and numbers");
        // The id is the same if another node sends the same notification.
        let delivery = format!("{}-{}", asked.call.id, asked.turn);
        let (told, failed) = (count("ok"), count("failed"));
        let (service, until) = (asked.service.clone(), Instant::now() + within);
        tokio::spawn(async move {
            let _place = place;
            while Instant::now() < until {
                let Err((why, asked)) = receiver.post(&body, &delivery).await else {
                    return told.inc();
                };
                tracing::warn!(service, why, "a program was not told of a call");
                failed.inc();
                sleep_until(until.min(Instant::now() + AGAIN_AFTER.max(asked))).await;
            }
        });
    }
}
