//! Phones of agents that dial outside: with their password only.
//!
//! Calls outside cost money, and both From and the address of a datagram can be forged. So a phone that
//! dials such a number is challenged (RFC 3261 §22.2), and the centre hears of it only when it has said
//! the password that it registers with. Inside everybody may call without one.

use std::sync::PoisonError;

use tandem_center::AgentId;
use tandem_center::directory::Destination;
use tandem_settings::clock::unix_ms;
use tandem_sip::auth::Secret;
use tandem_sip::wire::{Peer, Request, Response};

use super::State;
use crate::actors::sip_transport::tag_of;

impl State {
    /// The agent whose phone sends this INVITE, if it is one.
    ///
    /// # Errors
    /// It has to say its password first: the answer that asks for it.
    pub(super) fn dialling_agent(
        &self,
        invite: &Request,
        peer: &Peer,
        called: &str,
    ) -> Result<Option<AgentId>, Box<Response>> {
        let Some(agent) = self.phone_of(invite, peer) else { return Ok(None) };
        let leads_outside = self.node.replica.read_local(|machine| {
            let directory = machine.center().directory();
            // A number of ours may lead outside, too: that is the operator's will, for any caller.
            directory.route_of(called).is_none()
                && matches!(directory.destination(called), Some(Destination::Outside(_)))
        });
        if !leads_outside {
            return Ok(Some(agent));
        }
        let in_force = self.node.in_force();
        let password = |user: &str| in_force.phones.get(user).cloned().map(Secret::Password);
        let now = unix_ms();
        let mut authenticator = self.node.dial_out.lock().unwrap_or_else(PoisonError::into_inner);
        match authenticator.verify(invite, now, password) {
            Ok(user) => Ok(self.agent_at(&user)),
            Err(denied) => Err(Box::new(authenticator.deny(invite, denied, now, &tag_of(invite)))),
        }
    }

    /// Who sits at the phone that registers as this user.
    fn agent_at(&self, user: &str) -> Option<AgentId> {
        let phone = AgentId::parse(user).ok()?;
        self.node
            .replica
            .read_local(|machine| machine.center().user_of(&phone).map(|(agent, _)| agent.clone()))
    }
}
