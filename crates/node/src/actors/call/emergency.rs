//! Authenticates emergency callers. A phone's password is enough: it need not be registered, or have anybody signed in.

use tandem_center::AgentId;
use tandem_sip::wire::{Peer, Request, Response};

use super::State;
use super::dial_out::Dialler;

impl State {
    /// The agent who sends this INVITE, or the unattended shared phone if it dials an emergency number.
    ///
    /// # Errors
    /// The response that asks for the password.
    pub(super) fn dialler(
        &self,
        invite: &Request,
        peer: &Peer,
        called: &str,
    ) -> Result<Dialler, Box<Response>> {
        let node = &self.node;
        if !node.is_emergency_number(called) {
            return self.dialling_agent(invite, peer, called);
        }
        let is_ours =
            node.replica.read_local(|it| it.center().directory().route_of(called).is_some());
        if is_ours && !node.is_emergency_call(invite, peer) {
            // Callers still reach our own number with these digits. Naming an unproven phone would open the route.
            return self
                .dialling_agent(invite, peer, called)
                .map(|who| Dialler { phone: None, ..who });
        }
        let user = node.authenticate(invite, peer, called)?;
        // The centre gives the route only to the names of phones, so a web visitor does not get it.
        let phone = self.agent_at(&user).or_else(|| AgentId::parse(&user).ok());
        Ok(Dialler { phone, is_stranger: false })
    }
}
