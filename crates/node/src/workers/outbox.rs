//! Sends the deliveries of the outbox to partners.
//!
//! The outbox decides when a delivery is retried or given up. Each destination has its own slots for deliveries in progress, so
//! a slow one delays no other.

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};
use std::time::Duration;

use tandem_host::workers::{POLL_EVERY, RETRY_AFTER, wait_for_entry};
use tandem_settings::clock::unix_ms;
use tandem_store::outbox::{
    self, DeliveryAttempt, DeliveryStatus, Destination, OutboundDelivery, Outbox, OutboxCommand,
};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout_at};

use super::places::Places;
use crate::node::Node;
use crate::webhook::Receiver;

/// How long a partner may take. A third of the lease, which leaves time to commit the outcome.
const TIMEOUT: Duration = Duration::from_secs(10);

const LEASE: Duration = Duration::from_millis(outbox::LEASE_MS as u64);

/// The slots of a destination for which no feature sets a limit. Each may be a connection.
const PLACES: usize = 128;

/// Outcomes that arrive within this time are committed together, so that none waits for a delivery that hangs.
const TOGETHER: Duration = Duration::from_millis(50);

type Sending = JoinSet<(DeliveryAttempt, DeliveryStatus)>;

/// The job leader's loop. A slot is freed before its outcome is reported, and that command wakes the loop.
pub(super) async fn run(node: Weak<Node>) {
    let Some(mut entries) = node.upgrade().map(|node| node.events.entries()) else { return };
    let (places, mut due, mut leads) = (Places::default(), None, false);
    loop {
        wait_for_entry(&mut entries, leads).await;
        let Some(node) = node.upgrade() else { return };
        leads = node.is_job_leader();
        if !leads || !(is_due(due) || entries.has_changed().unwrap_or_default()) {
            continue;
        }
        entries.mark_unchanged();
        let next = send(&node, &places).await;
        drop(node);
        match next {
            Ok(next) => due = next,
            Err(error) => {
                tracing::info!(%error, "deliveries have to wait");
                entries.mark_changed();
                sleep(RETRY_AFTER).await;
            }
        }
    }
}

fn is_due(time: Option<i64>) -> bool {
    time.is_some_and(|time| time <= unix_ms() as i64)
}

/// Starts the due deliveries that have a free slot. Returns when the first delivery was or will be due.
async fn send(node: &Arc<Node>, places: &Places) -> anyhow::Result<Option<i64>> {
    let next = node.ask(outbox::next).await?;
    while is_due(next) && node.is_job_leader() {
        let Some(command) = choose(node, places).await? else { break };
        let taken = node.execute::<Outbox>(&command).await?;
        let count = taken.len();
        if count == 0 {
            // Leases have ended, or the leader's clock is behind.
            sleep(POLL_EVERY).await;
            break;
        }
        // If they cannot be read, the end of their lease settles them.
        let deliveries = node.records.ask(move |from| outbox::letters(from, &taken)).await?;
        tokio::spawn(report(Arc::clone(node), deliver(node, deliveries, places)));
        if count < outbox::AT_ONCE as usize {
            break;
        }
    }
    Ok(next)
}

/// The command that takes the next deliveries, unless none has a free slot.
async fn choose(node: &Arc<Node>, places: &Places) -> anyhow::Result<Option<OutboxCommand>> {
    let (in_use, own) = (places.in_use(), Arc::clone(node));
    // The rows have our last command already, so this need not wait for later ones.
    let chosen = node.records.ask(move |from| {
        outbox::choose(from, unix_ms() as i64, &in_use, |partner| destination(&own, partner))
    });
    Ok(Some(chosen.await?).filter(|chosen| !chosen.is_empty()).map(OutboxCommand::TakeChosen))
}

fn destination(node: &Node, partner: &str) -> Destination {
    let named = node.features.services.iter().find_map(|of| of.destination(node, partner));
    named.unwrap_or_else(|| Destination { name: partner.to_owned(), places: PLACES })
}

/// Commits the outcomes. A delivery whose sending panics has none, and the end of its lease settles it.
async fn report(node: Arc<Node>, mut sending: Sending) {
    while let Some(first) = sending.join_next().await {
        let (mut statuses, then) = (Vec::from_iter(first.ok()), Instant::now() + TOGETHER);
        while let Ok(Some(next)) = timeout_at(then, sending.join_next()).await {
            statuses.extend(next.ok());
        }
        let (report, until) = (OutboxCommand::Report(statuses), Instant::now() + LEASE);
        while node.execute::<Outbox>(&report).await.is_err() && Instant::now() < until {
            sleep(Duration::from_millis(250)).await;
        }
    }
}

fn deliver(
    node: &Arc<Node>,
    deliveries: Vec<(DeliveryAttempt, OutboundDelivery)>,
    places: &Places,
) -> Sending {
    let (mut receivers, mut sending) = (BTreeMap::new(), JoinSet::new());
    for (of, outbound) in deliveries {
        let place = places.occupy(destination(node, &outbound.partner).name);
        let services = &node.features.services;
        if let Some(own) =
            services.iter().find_map(|service| service.deliver(&node.host(), of, &outbound))
        {
            sending.spawn(async move {
                let _place = place;
                (of, own.await)
            });
            continue;
        }
        let OutboundDelivery { delivery, partner, body, needs_hand_over } = outbound;
        let receiver = receivers.entry(partner).or_insert_with_key(|id| {
            let config = &node.in_force().config;
            let (url, secret) =
                services.iter().find_map(|service| service.partner_webhook(config, id))?;
            Receiver::new(&url, secret, TIMEOUT).ok()
        });
        let (receiver, node) = (receiver.clone(), Arc::clone(node));
        sending.spawn(async move {
            let _place = place;
            if needs_hand_over && let Err(error) = node.hand_over_delivery(of).await {
                return (of, DeliveryStatus::Later(error.to_string()));
            }
            match receiver {
                Some(receiver) => (of, receiver.deliver(body.as_bytes(), &delivery).await),
                None => (of, DeliveryStatus::Later("no webhook is configured for it".to_owned())),
            }
        });
    }
    sending
}

impl Node {
    /// Commits that a delivery may reach its partner from now on. After an error it must not be sent.
    pub async fn hand_over_delivery(&self, of: DeliveryAttempt) -> anyhow::Result<()> {
        let held = self.execute::<Outbox>(&OutboxCommand::HandOver(of)).await?;
        anyhow::ensure!(!held.is_empty(), "its lease has ended");
        Ok(())
    }
}
