//! Hands a call to another node while this one drains, in clusters whose addresses do not move.
//!
//! This module only picks the moment. The call is served here until a commit names its next owner, which then sends the
//! re-INVITEs.

use tandem_center::Seen;
use tandem_sip::leg::LegStatus;

use super::State;
use super::leg::LiveLeg;

impl State {
    /// Does nothing during a fax, or while a far end waits for a response, or has yet to learn this node's address.
    /// The node asks again for as long as it has the call.
    pub(super) fn hand_over(&self) {
        let is_idle = |leg: &LiveLeg| {
            let talks = leg.dialog.status() == LegStatus::Talking;
            leg.far.is_gone() || talks && !leg.dialog.awaits_reanswer() && leg.untold.is_none()
        };
        if self.legs.values().all(is_idle) && !self.fax.is_running() {
            self.hand_over_keys();
            self.propose(Seen::HandedOver.of(self.id));
        }
    }
}
