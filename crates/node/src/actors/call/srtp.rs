//! SRTP on a call's legs: what a leg accepts, and what another node needs to decrypt it.

use std::time::Instant;

use tandem_audio::media_engine::SrtpEvent;
use tandem_center::{LegNumber, Seen};
use tandem_sip::sdp::{self, Capabilities, Sdes, SdpError};

use super::State;
use super::leg::{Far, LiveLeg, capabilities};
use crate::call_encryption::Failure;
use crate::node::Node;

impl LiveLeg {
    /// Whether its audio is encrypted.
    pub(super) fn is_encrypted(&self) -> bool {
        self.audio.agreed.as_ref().is_some_and(|agreed| agreed.srtp.is_some())
    }

    /// What it offers and accepts. Once it is encrypted, no later offer can turn that off.
    pub(super) fn capabilities(&self, node: &Node) -> Capabilities {
        let (trunk, last) = (self.trunk.as_deref(), &self.audio.local);
        let srtp = match self.is_encrypted() {
            true => Some(Sdes::new(true, rand::random(), last)),
            false => node.sdes(trunk, self.dialog.peer().transport, last),
        };
        Capabilities { srtp, ..capabilities(node, trunk) }
    }

    /// Refuses an answer that turns encryption off. Before the call is answered, each answer may be from another phone.
    pub(super) fn check_encryption(
        &self,
        agreed: sdp::Negotiated,
    ) -> Result<sdp::Negotiated, SdpError> {
        let is_downgrade = self.far == Far::Talking && self.is_encrypted() && agreed.srtp.is_none();
        if is_downgrade { Err(SdpError::SrtpRequired) } else { Ok(agreed) }
    }

    /// Tells the operator if the two sides disagree about encryption.
    pub(super) fn report_sdp_error(&self, node: &Node, error: &SdpError) {
        if matches!(error, SdpError::SrtpRequired | SdpError::SrtpOff) {
            self.report_srtp(node, &error.to_string());
        }
    }

    /// Tells the operator if the far end refuses our SRTP offer.
    pub(super) fn report_refusal(&self, node: &Node, status: u16) {
        if matches!(status, 415 | 488 | 606) && sdp::has_keys(&self.audio.local) {
            self.report_srtp(
                node,
                &format!(
                    "it refused our offer with {status}: turn SRTP on there, or check its codecs"
                ),
            );
        }
    }

    fn report_srtp(&self, node: &Node, reason: &str) {
        node.encryption_failed(
            Failure::Srtp,
            (self.dialog.peer().remote, self.trunk.as_deref()),
            reason,
        );
    }
}

impl State {
    pub(super) fn srtp_event(&mut self, number: LegNumber, event: SrtpEvent) {
        let Some(leg) = self.legs.get_mut(&number) else { return };
        match event {
            // A single node commits it too: it resumes its calls after a restart.
            SrtpEvent::RolledOver(rollover) => {
                leg.rollover = rollover;
                let wire = leg.committed(Instant::now()).encode(self.node.version());
                self.propose(Seen::WireChanged { leg: number, wire }.of(self.id));
            }
            SrtpEvent::Undecryptable => {
                leg.report_srtp(
                    &self.node,
                    &format!(
                        "its audio in call {} cannot be decrypted, or repeats sequence numbers",
                        self.id
                    ),
                );
            }
        }
    }
}
