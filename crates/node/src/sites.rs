//! Keeps the cluster's knowledge of sites current: this node's location and, on the leader, the sites of agents
//! and trunks. Passes the members' sites on to the file store and to `tandem check`.

pub mod layout;

use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_center::sites::{Assignments, Location, SitesCommand};
use tandem_center::{Command, Index, NodeId};
use tandem_settings::address::machine;

use self::layout::{Layout, Placed};
use crate::node::Node;

/// Between two comparisons with the replicated state. What was not committed is proposed again then.
const LOOK_EVERY: Duration = Duration::from_millis(250);

/// The state of the worker that keeps sites current.
#[derive(Debug)]
pub(crate) struct Reporter {
    location: Location,
    /// Of the configuration with this revision.
    assignments: Option<(Index, Assignments)>,
    layout: Layout,
    next_look: Instant,
}

impl Reporter {
    pub(crate) fn new(node: &Node) -> Self {
        // A node does not start on a machine whose addresses cannot be listed.
        let location = node.config.location(&machine::addresses().unwrap_or_default());
        Self { location, assignments: None, layout: Layout::default(), next_look: Instant::now() }
    }

    pub(crate) fn look(&mut self, node: &Node) {
        if Instant::now() < self.next_look {
            return;
        }
        self.next_look = Instant::now() + LOOK_EVERY;
        self.follow_layout(node);
        for command in [self.locate(node), self.assign(node)].into_iter().flatten() {
            node.propose_then(&Command::Sites(Box::new(command)), |outcome| {
                if let Ok(Err(rejected)) = outcome.map(|answer| answer.reply) {
                    tracing::warn!(%rejected, "a report of sites is rejected");
                }
            });
        }
    }

    fn locate(&self, node: &Node) -> Option<SitesCommand> {
        let own = &self.location;
        let is_due = node.replica.read_local(|machine| {
            let center = machine.center();
            let known = &center.sites().nodes;
            let matters = own.site.is_some()
                || own.public_address.is_some()
                || center.site_of(node.id).is_some()
                || !known.is_empty();
            matters && center.node(node.id).is_some() && known.get(&node.id) != Some(own)
        });
        is_due.then(|| SitesCommand::Locate(node.id, own.clone()))
    }

    fn assign(&mut self, node: &Node) -> Option<SitesCommand> {
        if node.is_witness() || !node.replica.status().role.leading {
            return None;
        }
        let (revision, held) = node.replica.read_local(|machine| {
            (machine.center().published().revision, Arc::clone(machine.center().sites()))
        });
        let in_force = node.in_force();
        if in_force.revision != revision || (revision == 0 && node.agreed_files().is_none()) {
            return None;
        }
        self.assignments.take_if(|(of, _)| *of != revision);
        let (_, own) =
            self.assignments.get_or_insert_with(|| (revision, in_force.config.site_assignments()));
        if *own == held.assignments {
            return None;
        }
        for line in self.layout.unknown_sites(&in_force.config) {
            tracing::warn!("{line}");
        }
        Some(SitesCommand::Assign(own.clone()))
    }

    fn follow_layout(&mut self, node: &Node) {
        let voters = node.replica.status().members.voters;
        let layout = Layout(voters.iter().map(|id| (*id, node.placed(*id))).collect());
        if layout == self.layout {
            return;
        }
        let sites = layout.0.iter().filter_map(|(id, of)| Some((*id, of.site.as_deref()?.into())));
        node.file_store.set_sites(sites.collect());
        if let Err(error) = layout.save(&node.config.node.data) {
            tracing::warn!(%error, "the members' sites are not saved for `tandem check`");
        }
        self.layout = layout;
    }
}

impl Node {
    /// The site and role of a member, also of one that joined after this node's file was written.
    pub fn placed(&self, member: u64) -> Placed {
        self.replica.read_local(|machine| {
            let (center, id) = (machine.center(), NodeId(member));
            let is_witness = match center.node(id) {
                Some(node) => node.witness,
                None => self.config.witnesses().any(|witness| witness == member),
            };
            Placed { site: center.site_of(id).map(ToString::to_string), is_witness }
        })
    }
}
