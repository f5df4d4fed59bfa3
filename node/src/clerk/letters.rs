//! Sends the letters of the outbox to partners, and knows the partners' own by their signatures.
//!
//! When a letter is tried again, or given up, is the outbox's to say.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use tandem_records::platform::outbox::{self, Fate, Letter, Outbox, Post, Try};
use tandem_settings::config::orders::Partner;
use tokio::sync::Semaphore;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};

use crate::node::Node;
use crate::webhook::{Receiver, is_signed};

/// How long a partner may take. A third of the lease, so that there is time to say what came of it.
const PATIENCE: Duration = Duration::from_secs(10);

const LEASE: Duration = Duration::from_millis(outbox::LEASE_MS as u64);

/// Batches that are under way: those of a partner that hangs leave room for the others'.
static UNDER_WAY: Semaphore = Semaphore::const_new(4);

/// Takes what is due and begins to send it. Says whether there was anything.
pub(super) async fn send(node: Arc<Node>) -> anyhow::Result<bool> {
    let place = UNDER_WAY.acquire().await?;
    let until = Instant::now() + LEASE;
    let taken = node.enter::<Outbox>(&Post::Take).await?;
    let letters = node.ask(move |from| outbox::letters(from, &taken)).await?;
    if letters.is_empty() {
        return Ok(false);
    }
    tokio::spawn(async move {
        let _place = place;
        let report = Post::Report(deliver(&node, letters).await);
        while node.enter::<Outbox>(&report).await.is_err() && Instant::now() < until {
            sleep(Duration::from_millis(250)).await;
        }
    });
    Ok(true)
}

async fn deliver(node: &Node, letters: Vec<(Try, Letter)>) -> Vec<(Try, Fate)> {
    let (mut receivers, mut sending) = (BTreeMap::new(), JoinSet::new());
    for (of, Letter { delivery, partner, body }) in letters {
        let receiver = receivers.entry(partner).or_insert_with_key(|id| {
            let partner = node.partner(id)?;
            Receiver::new(&partner.webhook?, partner.secret, PATIENCE).ok()
        });
        let receiver = receiver.clone();
        sending.spawn(async move {
            match receiver {
                Some(receiver) => (of, receiver.deliver(body.as_bytes(), &delivery).await),
                None => (of, Fate::Later("no webhook is configured for it".to_owned())),
            }
        });
    }
    sending.join_all().await
}

impl Node {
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
