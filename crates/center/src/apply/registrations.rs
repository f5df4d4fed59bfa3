//! Phones register, leave and expire, and their agents are offered calls or none.
//!
//! Of the contacts it reads only which nodes reach them.

use crate::call::WIRE_BYTES_MAX;
use crate::directory::Directory;
use crate::registration::Registration;
use crate::turn::Turn;
use crate::{AgentId, Center, NodeId, Rejected, Reply};

impl Center {
    /// The registered phones of an agent. Some of them may have expired.
    #[must_use]
    pub fn registration(&self, agent: &AgentId) -> Option<&Registration> {
        self.registrations.get(agent)
    }

    /// All registrations by agent.
    pub fn registrations(&self) -> impl ExactSizeIterator<Item = (&AgentId, &Registration)> {
        self.registrations.iter()
    }

    /// Whether a phone of this agent could ring, as far as nodes have said.
    #[must_use]
    pub fn can_ring(&self, agent: &AgentId) -> bool {
        let desk = self.agents.get(agent).and_then(|agent| agent.phone.as_ref());
        let known = self.registrations.get(desk.unwrap_or(agent));
        self.device_of(agent).is_some()
            && known.is_none_or(|known| *known != Registration::nowhere() && self.reaches(known))
    }

    fn reaches(&self, known: &Registration) -> bool {
        let is_up = |node: &u8| *node == 0 || self.is_up(NodeId((*node).into()));
        self.version() < 6 || known.nodes().is_empty() || known.nodes().iter().any(is_up)
    }

    /// A node is lost or back, and with it the phones that only it reaches.
    pub(super) fn follow_phones_at(&mut self, turn: &mut Turn, node: NodeId) {
        let is_there =
            |known: &Registration| known.nodes().iter().any(|at| u64::from(*at) == node.0);
        let phones =
            self.registrations.iter().filter(|(_, known)| self.version() >= 6 && is_there(known));
        for phone in Vec::from_iter(phones.map(|(phone, _)| phone.clone())) {
            if let Some(user) = self.user_of(&phone).map(|(user, _)| user.clone()) {
                self.move_agent(turn, &user);
            }
            turn.outcome.touched.registrations.insert(phone);
        }
    }

    pub(crate) fn registered(
        &mut self,
        turn: &mut Turn,
        agent: AgentId,
        registration: Registration,
    ) -> Result<Reply, Rejected> {
        let size = registration.contacts.0.len();
        if size > WIRE_BYTES_MAX {
            return Err(Rejected::TooLarge { what: "registration", size, max: WIRE_BYTES_MAX });
        }
        if !self.directory.has_phone(&agent) {
            return Err(Rejected::NoSuchAgent { agent });
        }
        self.forget_expired(turn);
        let lives = self.registrations.get(&agent).is_some_and(|known| known.until > turn.at);
        if lives && registration == Registration::nowhere() {
            // It has registered since this was found.
            return Ok(Reply::Already);
        }
        turn.outcome.touched.registrations.insert(agent.clone());
        if registration.contacts.0.is_empty() {
            self.registrations.remove(&agent);
        } else {
            self.registrations.insert(agent.clone(), registration);
        }
        if let Some(user) = self.user_of(&agent).map(|(user, _)| user.clone()) {
            self.move_agent(turn, &user);
        }
        Ok(Reply::Done)
    }

    /// That a phone has not registered says nothing of the new address that the configuration has given it.
    pub(super) fn forget_missing_phones(&mut self, turn: &mut Turn, old: &Directory) {
        if self.version() < 5 {
            return;
        }
        let address = |directory: &Directory, name: &AgentId| {
            let own = directory.agents.get(name).map(|config| &config.device);
            own.or(directory.phones.get(name)).cloned()
        };
        self.registrations.retain(|name, known| {
            let is_outdated = *known == Registration::nowhere()
                && address(old, name) != address(&self.directory, name);
            turn.outcome.touched.registrations.extend(is_outdated.then(|| name.clone()));
            !is_outdated
        });
    }

    fn forget_expired(&mut self, turn: &mut Turn) {
        let touched = &mut turn.outcome.touched.registrations;
        self.registrations.retain(|agent, registration| {
            let lives = registration.until > turn.at || *registration == Registration::nowhere();
            if !lives {
                touched.insert(agent.clone());
            }
            lives
        });
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::directory::AgentConfig;
    use crate::{Command, Millis, Wire};

    fn register(
        center: &mut Center,
        at: u64,
        agent: &str,
        bytes: &[u8],
    ) -> Result<Reply, Rejected> {
        let agent = AgentId::parse(agent).unwrap();
        let (contacts, until) = (Wire::from(bytes), Millis(at + 60_000));
        let command = Command::Registered { agent, contacts, until };
        center.apply(center.index() + 1, Millis(at), command).map(|outcome| outcome.reply)
    }

    fn center() -> Center {
        let mut center = Center::new();
        let ana = AgentId::parse("ana").unwrap();
        let ben = AgentId::parse("ben").unwrap();
        let mut directory = Directory::default();
        for agent in [ana, ben] {
            directory.agents.insert(agent, agent_config());
        }
        let configure = Command::Configure(Box::new(directory));
        center.apply(1, Millis(1), configure).unwrap();
        center
    }

    pub(crate) fn agent_config() -> AgentConfig {
        AgentConfig {
            name: "".into(),
            role: crate::directory::Role::Agent,
            password: Default::default(),
            device: "".into(),
            answers_on: Default::default(),
            always_ready: false,
            queues: Vec::new(),
            shows: None,
            skills: crate::directory::Skills::new(),
            supervises: Vec::new(),
            forwarding: None,
        }
    }

    #[test]
    fn a_phone_is_known_until_it_leaves() {
        let (mut center, ana) = (center(), AgentId::parse("ana").unwrap());
        register(&mut center, 10, "ana", b"here").unwrap();
        assert_eq!(center.registration(&ana).unwrap().contacts, Wire(Arc::from(&b"here"[..])));
        assert_eq!(Center::load(&center.save()).unwrap().state_hash(), center.state_hash());
        register(&mut center, 20, "ana", b"").unwrap();
        assert_eq!(center.registration(&ana), None);
    }

    #[test]
    fn who_has_no_phone_is_offered_no_calls() {
        let (mut center, ana) = (center(), AgentId::parse("ana").unwrap());
        let mut directory = (**center.directory()).clone();
        if let Some(config) = directory.agents.get_mut(&ana) {
            (config.device, config.always_ready) = ("sip:ana@tandem".into(), true);
        }
        center.apply(2, Millis(2), Command::Configure(Box::new(directory))).unwrap();
        assert!(center.can_ring(&ana), "nobody has said otherwise");
        let nowhere = |center: &mut Center, at: u64| {
            let Registration { contacts, until } = Registration::nowhere();
            let command = Command::Registered { agent: ana.clone(), contacts, until };
            center.apply(center.index() + 1, Millis(at), command).unwrap().reply
        };
        nowhere(&mut center, 10);
        assert!(!center.is_reachable(center.agent(&ana).unwrap()));
        register(&mut center, 20, "ana", b"here").unwrap();
        assert!(center.is_reachable(center.agent(&ana).unwrap()));
        assert_eq!(nowhere(&mut center, 30), Reply::Already, "it came meanwhile");
        assert!(center.can_ring(&ana));
    }

    #[test]
    fn what_expired_goes_when_another_phone_comes() {
        let mut center = center();
        register(&mut center, 10, "ana", b"here").unwrap();
        register(&mut center, 60_011, "ben", b"there").unwrap();
        assert_eq!(center.registrations().count(), 1);
    }

    #[test]
    fn only_the_agents_of_the_directory_register() {
        let agent = AgentId::parse("eve").unwrap();
        assert_eq!(
            register(&mut center(), 10, "eve", b"here"),
            Err(Rejected::NoSuchAgent { agent })
        );
    }
}
