//! A state that begins again elsewhere, restored from a backup.
//!
//! No command: nobody else has this state yet. What was of the old place ends here, so that the new
//! one neither speaks to callers who talk with the old one nor takes its addresses: the calls, each
//! with its record, and the nodes with their service addresses and registrations. What people
//! configured, queues' figures, messages and phones stay. The centre begins as a trial.

use std::sync::Arc;

use super::end::End;
use crate::directory::PasswordHash;
use crate::leg::Cause;
use crate::record::{CallResult, Side};
use crate::timeline::What;
use crate::turn::Turn;
use crate::version::NEWEST;
use crate::{AgentId, CallId, Center, Index, NodeId, Outcome, OwnPassword, Record};

/// Who ends the calls, in their timelines.
const ENDED_BY: &str = "restore";

impl Center {
    /// Leaves the old place, as if by a command at this index. The outcome has the records.
    ///
    /// # Panics
    /// Never: the name is one.
    pub fn begin_elsewhere(&mut self, index: Index) -> Outcome {
        self.index = index;
        let mut turn = Turn::new(index, self.at);
        let nodes: Vec<NodeId> = self.nodes.keys().copied().collect();
        for node in &nodes {
            self.node_lost(&mut turn, *node, 0);
            self.forget_what_it_saw(&mut turn, *node);
        }
        let calls: Vec<CallId> = self.calls.keys().copied().collect();
        let by = AgentId::parse(ENDED_BY).expect("it is a name");
        for id in &calls {
            if self.calls.get(id).is_none_or(|call| call.has_ended()) {
                continue;
            }
            let at = turn.at;
            self.edit_call(&mut turn, *id, |call| {
                // It does not go back to who sent it away.
                (call.recall, call.cut_off_from, call.rings_for) = (None, None, None);
                call.timeline.note(at, What::EndedByHand { by: by.clone() });
            });
            let end = End(Side::System, Cause::Lost, CallResult::Failed);
            self.end_call(&mut turn, *id, end);
        }
        self.settle_supervisions(&mut turn);
        self.note_deserted(&mut turn);
        self.distribute(&mut turn);
        self.settle_charges(&mut turn);
        self.stamp_timelines(&mut turn);
        for id in calls {
            self.remove_call(&mut turn, id);
        }
        self.nodes.clear();
        self.homes.clear();
        self.trunk_standings.clear();
        self.trunk_statuses.clear();
        self.is_trial = true;
        turn.outcome
    }

    /// Raises a restored state to this build's version, as if by a command at the next index. The outcome has the records.
    pub fn upgrade_restored(&mut self) -> Outcome {
        if self.version() == NEWEST {
            return Outcome::default();
        }
        (self.index, self.version) = (self.index + 1, NEWEST);
        Outcome { records: vec![Record::Agreed { version: NEWEST }], ..Outcome::default() }
    }

    /// Gives the people of a restored state the passwords, second factors and signed-out sessions that they have in a later
    /// one. Returns how many passwords that changes.
    pub fn take_credentials_from(&mut self, later: &Self) -> usize {
        let mut changed = 0;
        for person in Arc::clone(&self.directory).agents.keys() {
            let Some(password) = later.password_of(person) else { continue };
            if self.password_of(person) != Some(password) {
                self.replace_password(person, password.clone());
                changed += 1;
            }
            self.accounts.extend(later.accounts.get(person).map(|of| (person.clone(), of.clone())));
            self.revoked.extend(later.revoked.get(person).map(|of| (person.clone(), of.clone())));
        }
        changed
    }

    /// Leaves a person of a restored state without a password, until somebody gives them a new one.
    pub fn clear_password(&mut self, person: &AgentId) {
        self.replace_password(person, PasswordHash::default());
    }

    fn replace_password(&mut self, person: &AgentId, own: PasswordHash) {
        let Some(config) = self.directory.agents.get(person) else { return };
        let given = config.password.clone();
        self.own_passwords.insert(person.clone(), OwnPassword { given, own });
    }
}
