//! Sends the letters of the outbox to partners, and knows the partners' own by their signatures.
//!
//! When a letter is tried again, or given up, is the outbox's to say.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use tandem_settings::config::orders::Partner;
use tandem_store::outbox::{
    self, DeliveryAttempt, DeliveryStatus, OutboundDelivery, Outbox, OutboxCommand,
};
use tokio::sync::{Semaphore, SemaphorePermit};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout_at};

use crate::node::Node;
use crate::webhook::{Receiver, is_signed};

/// How long a partner may take. A third of the lease, so that there is time to say what came of it.
const TIMEOUT: Duration = Duration::from_secs(10);

const LEASE: Duration = Duration::from_millis(outbox::LEASE_MS as u64);

/// Letters that are under way. Those of a partner that hangs leave room for the others'.
static UNDER_WAY: Semaphore = Semaphore::const_new(16 * outbox::AT_ONCE as usize);

/// What came of letters is said together if it comes within this time: none waits for one that hangs.
const TOGETHER: Duration = Duration::from_millis(50);

/// Takes what is due and begins to send it. Says whether there was anything.
pub(super) async fn send(node: Arc<Node>) -> anyhow::Result<bool> {
    let mut has_taken = false;
    loop {
        let mut places = UNDER_WAY.acquire_many(outbox::AT_ONCE as u32).await?;
        let taken = node.execute::<Outbox>(&OutboxCommand::Take).await?;
        let (count, sender) = (taken.len(), Arc::clone(&node));
        let Some(places) = places.split(count).filter(|_| count > 0) else { return Ok(has_taken) };
        tokio::spawn(async move { send_taken(&sender, taken, places).await });
        has_taken = true;
        // Each look at the records waits for all entries before it, so more is taken without one.
        if count < outbox::AT_ONCE as usize || !node.is_job_leader() {
            return Ok(true);
        }
    }
}

/// Of letters that cannot be read, and of one whose sending panics, nobody knows, which the end of their lease says.
async fn send_taken(
    node: &Arc<Node>,
    taken: Vec<DeliveryAttempt>,
    mut places: SemaphorePermit<'_>,
) {
    let deliveries = node.ask(move |from| outbox::letters(from, &taken)).await;
    let mut sending = deliver(node, deliveries.unwrap_or_default());
    while let Some(first) = sending.join_next().await {
        let (mut statuses, then) = (Vec::from_iter(first.ok()), Instant::now() + TOGETHER);
        while let Ok(Some(next)) = timeout_at(then, sending.join_next()).await {
            statuses.extend(next.ok());
        }
        let (report, until) = (OutboxCommand::Report(statuses), Instant::now() + LEASE);
        while node.execute::<Outbox>(&report).await.is_err() && Instant::now() < until {
            sleep(Duration::from_millis(250)).await;
        }
        // A mail that takes minutes holds only its own place.
        drop(places.split(places.num_permits().saturating_sub(sending.len())));
    }
}

fn deliver(
    node: &Arc<Node>,
    deliveries: Vec<(DeliveryAttempt, OutboundDelivery)>,
) -> JoinSet<(DeliveryAttempt, DeliveryStatus)> {
    let (mut receivers, mut sending) = (BTreeMap::new(), JoinSet::new());
    for (of, outbound) in deliveries {
        let services = &node.features.services;
        if let Some(own) = services.iter().find_map(|service| service.deliver(node, of, &outbound))
        {
            sending.spawn(async move { (of, own.await) });
            continue;
        }
        let OutboundDelivery { delivery, partner, body, needs_hand_over } = outbound;
        let receiver = receivers.entry(partner).or_insert_with_key(|id| {
            let partner = node.partner(id)?;
            Receiver::new(&partner.webhook?, partner.secret, TIMEOUT).ok()
        });
        let (receiver, node) = (receiver.clone(), Arc::clone(node));
        sending.spawn(async move {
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

    fn partner(&self, id: &str) -> Option<Partner> {
        self.in_force().config.partner.iter().find(|partner| partner.id.as_str() == id).cloned()
    }

    /// Whether this partner has signed this body so.
    pub fn is_from_partner(&self, id: &str, body: &[u8], signature: &str) -> bool {
        self.partner(id)
            .and_then(|partner| partner.secret)
            .is_some_and(|secret| is_signed(&secret, body, signature))
    }
}
