//! People change their own passwords, and the administrator's next one resets them.
//!
//! Refuses nothing about a password but its size: nodes hash and check them.

use crate::directory::PasswordHash;
use crate::own_password::{OwnPassword, PasswordChange};
use crate::turn::Turn;
use crate::{AgentId, Center, Rejected, Reply};

/// Bytes of a password's hash in PHC string format. Argon2's have about a hundred.
const HASH_BYTES_MAX: usize = 512;

impl Center {
    /// The password with which somebody logs in.
    #[must_use]
    pub fn password_of(&self, agent: &AgentId) -> Option<&PasswordHash> {
        let given = &self.directory.agents.get(agent)?.password;
        let chosen = self.own_passwords.get(agent).filter(|chosen| chosen.given == *given);
        Some(chosen.map_or(given, |chosen| &chosen.own))
    }

    /// Those who have chosen their own.
    pub fn own_passwords(&self) -> impl Iterator<Item = &AgentId> {
        self.own_passwords.keys()
    }

    pub(crate) fn change_password(
        &mut self,
        turn: &mut Turn,
        agent: AgentId,
        change: PasswordChange,
    ) -> Result<Reply, Rejected> {
        let size = change.to.0.len();
        if size > HASH_BYTES_MAX {
            return Err(Rejected::TooLarge { what: "password", size, max: HASH_BYTES_MAX });
        }
        let config = self.directory.agents.get(&agent);
        let given =
            config.ok_or_else(|| Rejected::NoSuchAgent { agent: agent.clone() })?.password.clone();
        if self.password_of(&agent) != Some(&change.from) {
            return Err(Rejected::PasswordChanged { agent });
        }
        turn.outcome.touched.own_passwords.insert(agent.clone());
        self.own_passwords.insert(agent, OwnPassword { given, own: change.to });
        Ok(Reply::Done)
    }

    /// With another directory, those that were reset are over for ever.
    pub(crate) fn forget_reset_passwords(&mut self, turn: &mut Turn) {
        let people = &self.directory.agents;
        let touched = &mut turn.outcome.touched.own_passwords;
        self.own_passwords.retain(|agent, chosen| {
            let holds = match people.get(agent) {
                Some(config) => config.password == chosen.given,
                None => self.published.remembers(agent),
            };
            if !holds {
                touched.insert(agent.clone());
            }
            holds
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::apply::registrations::tests::agent_config;
    use crate::ids::CommandId;
    use crate::{AgentCommand, Command, Directory, Millis};

    fn configured(center: &mut Center, password: &str) {
        let config = crate::directory::AgentConfig { password: hash(password), ..agent_config() };
        let mut directory = Directory::default();
        directory.agents.insert(ana(), config);
        let index = center.index() + 1;
        center.apply(index, Millis(index), Command::Configure(Box::new(directory))).unwrap();
    }

    fn changes(center: &mut Center, from: &str, to: &str) -> Result<Reply, Rejected> {
        let index = center.index() + 1;
        let command = CommandId::parse(&format!("change-{index}")).unwrap();
        let change = Box::new(PasswordChange { from: hash(from), to: hash(to) });
        let command = AgentCommand::ChangePassword { change }.by(ana(), command);
        center.apply(index, Millis(index), command).map(|outcome| outcome.reply)
    }

    fn ana() -> AgentId {
        AgentId::parse("ana").unwrap()
    }

    fn hash(of: &str) -> PasswordHash {
        PasswordHash(of.into())
    }

    #[test]
    fn an_account_takes_one_of_two_changes_and_ends_only_with_its_person() {
        use crate::account::{Account, AccountChange};
        let mut center = Center::new();
        center.begin(5);
        configured(&mut center, "given");
        let mut writes = |index, revision| {
            let to = Account { revision, ..Account::default() };
            let command = Command::Account(Box::new(AccountChange { agent: ana(), over: 0, to }));
            center.apply(index, Millis(index), command).map(|outcome| outcome.reply)
        };
        assert_eq!([writes(2, 7), writes(3, 7)], [Ok(Reply::Done), Ok(Reply::Already)]);
        assert_eq!(writes(4, 8), Err(Rejected::PasswordChanged { agent: ana() }));

        let mut stored = Center::load(&center.save()).unwrap();
        configured(&mut stored, "reset");
        assert_eq!(stored.account(&ana()).unwrap().revision, 7);
        stored.apply(stored.index() + 1, Millis(6), Command::Configure(Box::default())).unwrap();
        assert_eq!(stored.account(&ana()), None);
    }

    #[test]
    fn ones_own_password_holds_until_the_administrator_gives_another() {
        let mut center = Center::new();
        center.begin(4);
        configured(&mut center, "given");
        changes(&mut center, "given", "own").unwrap();
        let refused = changes(&mut center, "given", "other");
        assert_eq!(refused, Err(Rejected::PasswordChanged { agent: ana() }));

        let mut stored = Center::load(&center.save()).unwrap();
        assert_eq!(stored.state_hash(), center.state_hash());
        configured(&mut stored, "given");
        assert_eq!(stored.password_of(&ana()), Some(&hash("own")), "nothing was said of it");
        configured(&mut stored, "reset");
        configured(&mut stored, "given");
        assert_eq!(stored.password_of(&ana()), Some(&hash("given")), "it was reset in between");
    }
}
