//! Runs an administrator's ACME order and its renewals on the job leader, and commits the outcome.
//!
//! A first order is tried once, because somebody waits for its result. A renewal is repeated until it succeeds.

use std::sync::{Arc, Weak};

use tandem_node::certificate::Shown;
use tandem_node::certificate::setup::{FailedOrder, KeyedCertificate, Order, Setup, SetupChange};
use tandem_node::node::Node;
use tandem_settings::clock::unix_ms;
use tandem_settings::config::https::Https;
use tokio::time::sleep;

use super::acme;
use super::managed::{Managed, POLL_EVERY};
use super::renewal::is_due;

/// Between two renewals, whatever their outcome. Authorities limit how often a name is ordered.
const RENEW_AGAIN_MS: u64 = 3_600_000;
const REASON_CHARACTERS_MAX: usize = 1_000;

pub(super) async fn run(managed: Arc<Managed>, node: Weak<Node>) {
    let mut tried_ms = 0;
    loop {
        sleep(POLL_EVERY).await;
        let Some(node) = node.upgrade() else { return };
        let (setup, _) = managed.current().await;
        // A restored centre on trial does not have the names yet, so it orders only what an administrator asks for.
        if !node.may_reach_outside() && setup.pending.is_none() {
            continue;
        }
        let order = due(&setup, (&node.https, managed.has_lost_key(&setup)), tried_ms, unix_ms());
        let Some(order) = order.filter(|_| node.is_job_leader()) else { continue };
        let withdrawn = async {
            while managed.current().await.0.order() == Some(order) {
                sleep(POLL_EVERY).await;
            }
        };
        let outcome = tokio::select! {
            outcome = place(&managed, &node.https, order) => outcome,
            () = withdrawn => continue,
        };
        tried_ms = unix_ms();
        let change = match outcome.and_then(|issued| managed.stored(&node, issued)) {
            Ok(certificate) => SetupChange::Issued(order.clone(), certificate),
            Err(error) => {
                tracing::error!(%error, "no certificate by ACME");
                let problem = managed.current().await.1.map(|problem| problem + "; ");
                let reason = format!("{}{error}", problem.unwrap_or_default());
                let reason = reason.chars().take(REASON_CHARACTERS_MAX).collect();
                SetupChange::Failed(FailedOrder { order: order.clone(), at_ms: tried_ms, reason })
            }
        };
        // Ordering again instead would use up the authority's limits.
        while let Err(error) = node.as_host().execute_patiently::<Setup>(&change).await {
            tracing::warn!(%error, "the outcome of the ACME order is not stored yet");
            sleep(30 * POLL_EVERY).await;
        }
        managed.refresh(&node).await;
    }
}

/// `is_lost` says that the key of the present certificate cannot be opened.
fn due<'a>(
    setup: &'a Setup,
    (shown, is_lost): (&Shown, bool),
    tried_ms: u64,
    now_ms: u64,
) -> Option<&'a Order> {
    let last_ms = setup.failed.as_ref().map_or(0, |failed| failed.at_ms).max(tried_ms);
    let may_renew = now_ms.abs_diff(last_ms) >= RENEW_AGAIN_MS;
    setup
        .order()
        .filter(|_| setup.pending.is_some() || may_renew && (is_lost || is_due(shown, &[], now_ms)))
}

async fn place(
    managed: &Managed,
    shown: &Shown,
    order: &Order,
) -> anyhow::Result<KeyedCertificate> {
    // The authority may ask any node, so all get the time to open port 80.
    sleep(POLL_EVERY * 3 / 2).await;
    // The ACME library reads a root only from a file.
    let root = tempfile::NamedTempFile::new()?;
    std::fs::write(root.path(), order.root.as_deref().unwrap_or_default())?;
    let https = Https {
        names: order.names.clone(),
        acme: Some(order.directory.parse()?),
        email: order.email.clone(),
        acme_root: order.root.is_some().then(|| root.path().to_owned()),
        ..Https::default()
    };
    let issued = acme::order(&https, &managed.office, shown).await?;
    let issued = KeyedCertificate { certificate: issued.certificate, key: issued.key };
    issued.identity()?;
    Ok(issued)
}

#[cfg(test)]
mod tests {
    use tandem_node::certificate::setup::Source;

    use super::*;
    use crate::https::authority::{Constraints, issue, new_root};

    #[test]
    fn a_certificate_is_renewed_in_its_last_third_and_at_most_hourly() {
        let names = vec!["calls.example.com".to_owned()];
        let root = new_root(&names.iter().cloned().collect(), Constraints::Critical).unwrap();
        let certificate = issue(&root, names.clone()).unwrap();
        let shown = Shown::default();
        shown.show(certificate.identity().unwrap());
        let order = Order { names, directory: String::new(), email: None, root: None };
        let setup = Setup { source: Some(Source::Acme(order, certificate)), ..Setup::default() };
        let [early, late] = [540, 550].map(|days| unix_ms() + days * 86_400_000);
        let cases = [(0, early), (0, late), (late - 3_599_999, late), (late - 3_600_000, late)];
        let renews = cases.map(|(tried, now)| due(&setup, (&shown, false), tried, now).is_some());
        assert_eq!(renews, [false, true, false, true]);
        assert!(due(&setup, (&shown, true), 0, early).is_some(), "a lost key is replaced");
    }
}
