//! Requires the password of an agent's phone that dials an outside number or a feature code.
//!
//! Outside calls cost money, and both From and the source address of a datagram can be forged. So such a phone is
//! challenged (RFC 3261 §22.2), and the call reaches the centre only after the phone has authenticated with its
//! registration password. `admission` decides which other calls need a password.

use tandem_center::AgentId;
use tandem_settings::config::permissions::TAKE_CALLS;
use tandem_sip::wire::{Peer, Request, Response};

use super::State;
use crate::admission::Admission;

/// The sender of an INVITE.
pub(super) struct Dialler {
    /// The agent whose phone it is.
    pub(super) phone: Option<AgentId>,
    /// Its address is unknown, and it has shown no password.
    pub(super) is_stranger: bool,
}

impl State {
    /// Identifies the sender of this INVITE.
    ///
    /// # Errors
    /// The challenge, if the sender has to authenticate first.
    pub(super) fn dialling_agent(
        &self,
        invite: &Request,
        peer: &Peer,
        called: &str,
    ) -> Result<Dialler, Box<Response>> {
        let agent = self.phone_of(invite, peer);
        let admission = self.node.admission((invite, peer), called, agent.is_some());
        let is_challenged = admission == Admission::Challenge
            || agent.is_some() && (self.leads_outside(called) || self.is_phone_code(called));
        if !is_challenged {
            return Ok(Dialler { phone: agent, is_stranger: admission == Admission::Stranger });
        }
        let phone = self.agent_at(&self.node.authenticate(invite, peer, called)?);
        Ok(Dialler { phone, is_stranger: false })
    }

    /// Codes are only for people who may take calls. The error is the status of the refusal.
    pub(super) fn may_dial(&self, agent: Option<&AgentId>, called: &str) -> Result<(), u16> {
        let is_refused = |agent| self.is_phone_code(called) && !self.may_take_calls(agent);
        if agent.is_some_and(is_refused) { Err(403) } else { Ok(()) }
    }

    fn may_take_calls(&self, agent: &AgentId) -> bool {
        let published =
            self.node.replica.read_local(|machine| machine.center().published().clone());
        let rights = self.node.rights_under(&published);
        let own = rights.people.get(agent.as_str());
        own.is_some_and(|own| !own.is_suspended && own.permissions.has(TAKE_CALLS))
    }

    fn is_phone_code(&self, called: &str) -> bool {
        self.node.replica.read_local(|machine| {
            let directory = machine.center().directory();
            directory.phone_code(&directory.tidied(&called.into())).is_some()
        })
    }

    fn leads_outside(&self, called: &str) -> bool {
        self.node.replica.read_local(|machine| {
            // The centre routes the tidied number, so punctuation must not hide it here.
            let center = machine.center();
            center.dials_outside(&center.directory().tidied(&called.into()))
        })
    }

    /// Who sits at the phone that registers as this user.
    pub(super) fn agent_at(&self, user: &str) -> Option<AgentId> {
        let phone = AgentId::parse(user).ok()?;
        self.node
            .replica
            .read_local(|machine| machine.center().user_of(&phone).map(|(agent, _)| agent.clone()))
    }
}
