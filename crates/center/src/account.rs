//! What signing in keeps of a person besides the password, such as their second factor.
//!
//! It is here and not in the records, so that people can sign in at a node whose records need repair, and so that sessions end
//! with the command that removes the person. The centre orders the changes and does not read them.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::turn::Turn;
use crate::{AgentId, Center, Directory, Rejected, Reply};

/// Bytes of an account's data. More is refused.
const DATA_BYTES_MAX: usize = 2048;

/// One person's account. `Debug` never shows its data.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Account {
    /// Random, and new with every change.
    pub revision: u64,
    /// The person's sessions end when this changes.
    pub epoch: u64,
    /// What the nodes have written.
    pub data: String,
}

impl fmt::Debug for Account {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Account({})", self.revision)
    }
}

/// Replaces an account, unless it has changed since it was read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccountChange {
    /// Whose.
    pub agent: AgentId,
    /// The revision that was read; 0 if there was no account.
    pub over: u64,
    /// The new account.
    pub to: Account,
}

impl Center {
    /// This person's account, if anything was written to it.
    #[must_use]
    pub fn account(&self, agent: &AgentId) -> Option<&Account> {
        self.accounts.get(agent)
    }

    pub(crate) fn change_account(
        &mut self,
        turn: &mut Turn,
        AccountChange { agent, over, to }: AccountChange,
    ) -> Result<Reply, Rejected> {
        let size = to.data.len();
        if size > DATA_BYTES_MAX {
            return Err(Rejected::TooLarge { what: "account", size, max: DATA_BYTES_MAX });
        }
        if !self.directory.agents.contains_key(&agent) {
            return Err(Rejected::NoSuchAgent { agent });
        }
        let revision = self.account(&agent).map_or(0, |account| account.revision);
        if revision == to.revision {
            return Ok(Reply::Already);
        }
        if revision != over {
            return Err(Rejected::PasswordChanged { agent });
        }
        turn.outcome.touched.accounts.insert(agent.clone());
        self.accounts.insert(agent, to);
        Ok(Reply::Done)
    }

    /// Gives each new login an epoch of its own, so that the tokens of an earlier login of that name stay invalid.
    pub(crate) fn open_new_accounts(
        &mut self,
        turn: &mut Turn,
        old: &Directory,
        people: &[AgentId],
    ) {
        let is_first = old.agents.is_empty() && old.numbers.is_empty();
        if self.version() < 5 || is_first {
            return;
        }
        for agent in people.iter().filter(|id| !old.agents.contains_key(*id)) {
            self.end_tokens(turn, agent.clone());
        }
    }

    /// Begins a new epoch. The second factor stays, and a change that read the old epoch is refused.
    pub(crate) fn end_tokens(&mut self, turn: &mut Turn, agent: AgentId) {
        let revision = if self.version() >= 6 { turn.index } else { 0 };
        let account = self.accounts.entry(agent.clone()).or_default();
        (account.epoch, account.revision) = (turn.index, revision);
        turn.outcome.touched.accounts.insert(agent);
    }

    pub(crate) fn forget_removed_accounts(&mut self, turn: &mut Turn) {
        self.accounts.retain(|agent, _| {
            let exists =
                self.directory.agents.contains_key(agent) || self.published.remembers(agent);
            if !exists {
                turn.outcome.touched.accounts.insert(agent.clone());
            }
            exists
        });
    }
}
