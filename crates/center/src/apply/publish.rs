//! Somebody publishes a configuration: it holds if it was made of the one that does.

use super::at_most;
use crate::directory::Role;
use crate::publication::{NOTE_BYTES_MAX, Publication, Revision, published_bytes_max};
use crate::turn::Turn;
use crate::{AgentId, Center, Directory, Index, Record, Rejected, Reply};

impl Center {
    /// A leader proposes what the files of its node say.
    pub(super) fn configure_by_files(
        &mut self,
        turn: &mut Turn,
        directory: Directory,
    ) -> Result<Reply, Rejected> {
        if self.published.is_none() { self.configure(turn, directory) } else { Ok(Reply::Already) }
    }

    /// A leader proposes what follows from what was published.
    pub(super) fn reconfigure(
        &mut self,
        turn: &mut Turn,
        of: Index,
        directory: Directory,
    ) -> Result<Reply, Rejected> {
        if self.published.revision == of {
            self.configure(turn, directory)
        } else {
            Ok(Reply::Already)
        }
    }

    pub(super) fn publish(
        &mut self,
        turn: &mut Turn,
        publication: Publication,
    ) -> Result<Reply, Rejected> {
        let Publication { agent, over, text, note, directory, .. } = publication;
        self.check_publisher(&agent, over)?;
        at_most("configuration", text.0.len(), published_bytes_max(self.version()))?;
        at_most("note", note.len(), NOTE_BYTES_MAX)?;
        let (flows, written) = (directory.flows.clone(), text.clone());
        self.configure(turn, directory)?;
        self.published.revision = if text.0.is_empty() { 0 } else { turn.index };
        self.published.text = text;
        turn.outcome.touched.directory = true;
        let revision = Revision { at: turn.at, by: agent, note, text: written, flows };
        turn.outcome.records.push(Record::Published(Box::new(revision)));
        Ok(Reply::Recorded { index: turn.index })
    }

    pub(super) fn check_publisher(&self, by: &AgentId, over: Index) -> Result<(), Rejected> {
        // No person has a colon in their id. The node has authorised such a publisher, as at a first sign-in.
        if self.version() < 5 || !by.as_str().contains(':') {
            self.check_administrator(by)?;
        }
        let revision = self.published.revision;
        if over == revision { Ok(()) } else { Err(Rejected::PublishedMeanwhile { revision }) }
    }

    pub(super) fn check_administrator(&self, agent: &AgentId) -> Result<(), Rejected> {
        let known = self.directory.agents.get(agent);
        let known = known.ok_or_else(|| Rejected::NoSuchAgent { agent: agent.clone() })?;
        if known.role == Role::Administrator {
            return Ok(());
        }
        Err(Rejected::NoAdministrator { agent: agent.clone() })
    }
}
