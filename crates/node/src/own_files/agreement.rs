//! Decides whose configuration files are in force.
//!
//! While nothing is published, files take effect only when all nodes have the same ones. So a new leader changes nothing,
//! whatever its files contain, and a change comes into force when the last node has it.

use std::sync::{Arc, PoisonError};

use tandem_center::{Center, Command, Directory, Files, NodeId};

use super::OwnFiles;
use crate::node::Node;

impl Node {
    /// The current configuration in this node's files.
    pub(crate) fn own_files(&self) -> OwnFiles {
        self.files.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Takes the new directory after the flows on disk have changed.
    pub fn take_files(&self, directory: Directory) {
        let own = OwnFiles::new(&self.config, directory, &self.features);
        *self.files.lock().unwrap_or_else(PoisonError::into_inner) = own;
    }

    /// This node's fingerprints. That of the retention rule may come from a published configuration.
    pub(crate) fn own_marks(&self) -> Files {
        let records = super::mark_of_retention(&self.in_force().config);
        Files { records, ..self.files.lock().unwrap_or_else(PoisonError::into_inner).marks }
    }

    /// The command that reports this node's fingerprints, if the cluster does not have them yet.
    pub(crate) fn files_to_tell(&self) -> Option<Command> {
        let (node, files) = (self.id, self.own_marks());
        let is_known = |center: &Center| center.node(node).is_some_and(|node| node.files == files);
        let is_told = self.replica.read_local(|machine| is_known(machine.center()));
        let command = Command::FilesSay { node, files };
        let can_be_told = !is_told && command.encode(self.version()).is_ok();
        can_be_told.then_some(command)
    }

    /// The fingerprints of the other nodes, without removed nodes and witnesses, which have none.
    fn others_files(&self) -> Vec<Files> {
        let members = self.replica.status().members;
        let all = members.voters.iter().chain(&members.learners).map(|id| NodeId(*id));
        self.replica.read_local(|machine| {
            let said = |node| machine.center().node(node).copied().unwrap_or_default();
            let others = all.filter(|node| *node != self.id).map(said);
            others.filter(|node| !node.witness).map(|node| node.files).collect()
        })
    }

    /// The fingerprints of the call centre's configuration, if all nodes' files agree. The retention of records is not
    /// compared.
    pub(crate) fn agreed_files(&self) -> Option<Files> {
        let own = self.own_marks();
        let is_same = |other: &Files| Files { records: own.records, ..*other } == own;
        self.others_files().iter().all(is_same).then_some(own)
    }

    /// Whether all nodes agree on the retention of records; none while a node has not reported its rule.
    pub(crate) fn agree_on_records(&self) -> Option<bool> {
        let (own, others) = (self.own_marks().records, self.others_files());
        let have_said = others.iter().all(|other| other.records != 0);
        have_said.then(|| others.iter().all(|other| other.records == own))
    }

    /// The leader proposes the rule by which numbers are compared, once all nodes read it.
    pub(crate) fn say_how_numbers_are_written(&self) {
        let held =
            self.replica.read_local(|machine| machine.center().directory().numbering.clone());
        let Some(in_force) = self.current_in_force() else { return };
        let own = in_force.config.numbering().rule();
        let is_published = in_force.revision != 0 && in_force.config.centre.numbering.is_some();
        if held.is_some_and(|held| *held == own || !is_published && self.agreed_files().is_none()) {
            return;
        }
        let command = Command::Number(Box::new(own));
        if command.encode(self.version()).is_ok() {
            self.propose_then(&command, |outcome| {
                if let Err(error) = outcome {
                    tracing::warn!(%error, "how numbers are written is not committed");
                }
            });
        }
    }

    /// The names of the sections in which this node's files differ from the configuration in force. Empty while a configuration
    /// is published, because the files are then ignored.
    pub(crate) fn files_differ(&self) -> Vec<&'static str> {
        let (held, leader) = self.replica.read_local(|machine| {
            let center = machine.center();
            let leader = self.replica.status().role.leader;
            let leader = leader.and_then(|leader| center.node(NodeId(leader)).copied());
            (center.published().is_none().then(|| Arc::clone(center.directory())), leader)
        });
        let Some(held) = held.filter(|held| !held.is_unset() && !self.is_witness()) else {
            return Vec::new();
        };
        let mut own = self.files.lock().unwrap_or_else(PoisonError::into_inner);
        let mut differ = own.differences(held);
        let secrets = leader.map(|leader| leader.files.secrets).filter(|secrets| *secrets != 0);
        if secrets.is_some_and(|secrets| secrets != own.marks.secrets) {
            differ.push("passwords of phones, trunks or services");
        }
        if leader.is_some_and(|leader| ![0, own.marks.orders].contains(&leader.files.orders)) {
            differ.push(
                "[[order_type]], [[unit]], [[partner]], [[channel]], [[template]], [[capacity]], [[call_limit]], [[web_origin]], [[call_page]], [centre], emergency numbers, sign-in, teams or sites",
            );
        }
        differ
    }
}
