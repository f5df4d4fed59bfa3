//! Takes the reports of where nodes, agents and trunks are. [`crate::sites`] says what follows from them.

use std::sync::Arc;

use super::{at_most, check_text};
use crate::sites::SitesCommand;
use crate::turn::Turn;
use crate::{Center, Rejected, Reply};

/// Agents and trunks with a site. More are rejected; no directory holds that many.
const ASSIGNMENTS_MAX: usize = 200_000;

impl Center {
    pub(super) fn change_sites(
        &mut self,
        turn: &mut Turn,
        command: SitesCommand,
    ) -> Result<Reply, Rejected> {
        match command {
            SitesCommand::Locate(node, location) => {
                self.nodes.get(&node).ok_or(Rejected::NoSuchNode { node })?;
                let texts = [&location.site, &location.network, &location.public_address];
                texts.into_iter().flatten().try_for_each(|text| check_text(text))?;
                if self.sites.nodes.get(&node) == Some(&location) {
                    return Ok(Reply::Already);
                }
                Arc::make_mut(&mut self.sites).nodes.insert(node, location);
                // An address that had nowhere to go may work on this node.
                self.adopt_orphans(turn, 0);
            }
            SitesCommand::Assign(all) => {
                at_most("list of sites", all.agents.len() + all.trunks.len(), ASSIGNMENTS_MAX)?;
                if self.sites.assignments == all {
                    return Ok(Reply::Already);
                }
                Arc::make_mut(&mut self.sites).assignments = all;
            }
        }
        // Sites are stored with the directory, and change as rarely.
        turn.outcome.touched.directory = true;
        Ok(Reply::Done)
    }
}
