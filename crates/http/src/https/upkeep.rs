//! Keeps the stored keys safe: retires an authority that can sign for any site, and seals keys under the present secret.
//!
//! The job leader proposes these changes. Each names the certificate that it is about, so a late one does nothing.

use std::collections::BTreeSet;

use tandem_node::certificate::constraints::Permitted;
use tandem_node::certificate::setup::{Setup, SetupChange, Source};

use super::authority::{Constraints, new_root};
use super::sealing::Seals;

/// The next change that the row needs. `node_names` are those of the nodes, which a new authority covers too.
pub(super) fn due(
    setup: &Setup,
    seals: &Seals,
    node_names: &BTreeSet<String>,
) -> anyhow::Result<Option<SetupChange>> {
    if let Some(root) = &setup.root
        && Permitted::by(&root.certificate) == Permitted::Anything
    {
        let successor = match &setup.source {
            Some(Source::Authority(chosen)) => {
                let names = chosen.iter().chain(node_names).cloned().collect();
                Some(seals.seal(new_root(&names, Constraints::Critical)?)?)
            }
            Some(Source::Upload(_) | Source::Acme(..)) | None => None,
        };
        return Ok(Some(SetupChange::RetireRoot(root.certificate.clone(), successor)));
    }
    let mut outdated = setup.keys().filter(|stored| !seals.is_current(stored));
    let clear = outdated.find_map(|stored| seals.open(stored));
    clear.map(|clear| seals.seal(clear).map(SetupChange::Reseal)).transpose()
}
