//! The sites of the members, so that the two copies of a file are not lost together.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::{Files, lock};

/// The site of each member that has one. All others share a site.
pub(crate) type Sites = BTreeMap<u64, Arc<str>>;

impl Files {
    /// Sets the members' sites. A change starts a pass.
    pub fn set_sites(&self, sites: Sites) {
        let mut known = lock(&self.sites);
        if *known != sites {
            *known = sites;
            self.check_soon();
        }
    }

    pub(crate) fn share_site(&self, one: u64, other: u64) -> bool {
        let sites = lock(&self.sites);
        sites.get(&one) == sites.get(&other)
    }

    /// The members to try for the second copy of a new file: those at other sites first, silent ones last.
    pub(crate) fn receivers(&self) -> Vec<u64> {
        let mut others = self.peers.others();
        others.sort_by_cached_key(|node| {
            (!self.peers.silent_for(*node).is_zero(), self.share_site(self.node, *node))
        });
        others
    }
}
