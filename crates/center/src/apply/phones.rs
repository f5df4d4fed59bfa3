//! Which phone an agent uses: the own one, or that of a desk at which they sit.
//!
//! A phone of a desk is of one agent at a time, from when they say so until they go home. What rings
//! there is theirs, and so are the calls that it makes.

use std::sync::Arc;

use crate::turn::Turn;
use crate::{AgentId, Center, Rejected, Reply};

impl Center {
    /// What is called when an agent is, if they have a phone.
    #[must_use]
    pub fn device_of(&self, agent: &AgentId) -> Option<&Arc<str>> {
        let desk = self.agents.get(agent).and_then(|agent| agent.phone.as_ref());
        let desk = desk.and_then(|phone| self.directory.phones.get(phone));
        let own = self.directory.agents.get(agent).map(|config| &config.device);
        desk.or(own).filter(|device| !device.is_empty())
    }

    /// The phone that is called first when an agent dials or supervises.
    pub(super) fn connected_phone(&self, agent: &AgentId) -> Result<&Arc<str>, Rejected> {
        let device =
            self.device_of(agent).ok_or_else(|| Rejected::NoDevice { agent: agent.clone() })?;
        if self.version() >= 7 && !self.can_ring(agent) {
            return Err(Rejected::PhoneNotConnected { agent: agent.clone() });
        }
        Ok(device)
    }

    /// Who calls from the phone of this name, and what that phone is called by: whoever sits at it, or
    /// the agent whose own it is.
    #[must_use]
    pub fn user_of(&self, phone: &AgentId) -> Option<(&AgentId, &Arc<str>)> {
        if let Some(device) = self.directory.phones.get(phone) {
            return Some((self.seated.get(phone)?, device));
        }
        let (agent, config) = self.directory.agents.get_key_value(phone)?;
        Some((agent, &config.device))
    }

    /// An agent sits down at a phone, or goes back to the own one.
    pub(super) fn use_phone(
        &mut self,
        turn: &mut Turn,
        id: &AgentId,
        phone: Option<AgentId>,
    ) -> Result<Reply, Rejected> {
        let agent = self.in_no_call(id)?;
        if let Some(phone) =
            phone.as_ref().filter(|phone| !self.directory.phones.contains_key(*phone))
        {
            return Err(Rejected::NoSuchPhone { phone: phone.clone() });
        }
        let user = phone.as_ref().and_then(|phone| Some((phone, self.seated.get(phone)?)));
        if let Some((phone, by)) = user.filter(|(_, by)| *by != id) {
            return Err(Rejected::PhoneTaken { phone: phone.clone(), by: by.clone() });
        }
        if agent.phone == phone {
            return Ok(Reply::Already);
        }
        self.edit_agent(turn, id, |agent| agent.phone = phone);
        Ok(Reply::Done)
    }
}
