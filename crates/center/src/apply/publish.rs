//! Who may change the configuration, and the directories that a leader derives from the one in force.

use crate::directory::Role;
use crate::turn::Turn;
use crate::{AgentId, Center, Directory, Index, Rejected, Reply};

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

    pub(crate) fn check_publisher(&self, by: &AgentId, over: Index) -> Result<(), Rejected> {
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
