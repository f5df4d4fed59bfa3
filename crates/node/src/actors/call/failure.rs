//! Reports to the cluster that an outgoing INVITE has failed.
//!
//! Extracts the status, the Q.850 cause, whether the far end rang, and alternative targets. `center` decides what to try next.

use tandem_center::call::TEXT_BYTES_MAX;
use tandem_center::{Command, Elsewhere, InviteFailure, Leg, LegNumber, Role, Seen};
use tandem_dns::Hop;
use tandem_sip::b2bua::{q850_cause, redirect_targets, relayed_status};
use tandem_sip::leg::Refused;
use tandem_sip::wire::{Scheme, Transport, Uri};

use super::State;

impl State {
    /// A provisional response came. After 180 the phone rings; early media may be its ringback
    /// tone. That is committed, so that a node that takes the call over does not ring it again.
    pub(super) fn note_ringing(&mut self, number: LegNumber, status: u16, has_media: bool) {
        if (status == 180 || has_media)
            && self.role_of(number).is_some_and(Role::is_outside)
            && let Some(leg) = self.legs.get_mut(&number)
            && !std::mem::replace(&mut leg.onward.rang, true)
        {
            self.propose(Seen::LegRinging { leg: number }.of(self.id));
        }
    }

    /// The report of an invited leg that was refused, or got no response.
    pub(super) fn report_of_refusal(&self, number: LegNumber, refused: &Refused) -> Command {
        let (call, leg, status) = (self.id, number, refused.status);
        let relayed = relayed_status(status);
        if let Some(leg) = self.legs.get(&number) {
            leg.report_refusal(&self.node, status);
        }
        if !self.role_of(number).is_some_and(Role::is_outside) {
            return self.refusal_of_agent(number, refused).of(call);
        }
        let retry_after_seconds = refused.retry_after_seconds;
        let mut report = InviteFailure {
            received: !(refused.reason.is_empty() && matches!(status, 408 | 503)),
            q850_cause: refused.cause.as_deref().and_then(q850_cause),
            rang: self.legs.get(&number).is_some_and(|leg| leg.onward.rang),
            retry_after_seconds,
            ..InviteFailure::of_status(status, relayed)
        };
        if !report.reached_callee() {
            self.node.note_refusal(self.role_of(number), refused);
        }
        // An emergency service's call back is for this very phone, whatever is set on it (RFC 7090).
        let is_call_back = self.call.as_ref().is_some_and(|call| call.returns_emergency_call);
        report.alternatives = match status {
            // RFC 3261 §21.3: not 305, which names a proxy, and not 380, which names a service.
            300..=302 if !is_call_back => self.contacts(number, refused),
            _ => self.next_server(number, &report).into_iter().collect(),
        };
        Seen::InviteFailed { leg, report: Box::new(report) }.of(call)
    }

    /// Of a redirect, only the number counts: a phone does not choose which host is called.
    fn refusal_of_agent(&self, leg: LegNumber, refused: &Refused) -> Seen {
        let (status, relayed) = (refused.status, relayed_status(refused.status));
        if self.call.as_ref().and_then(|call| call.legs.get(&leg)).is_some_and(Leg::is_mobile) {
            return Seen::TrunkFailed { leg, status, relayed, retry_after_seconds: None };
        }
        let is_redirect = matches!(status, 300..=302);
        let contact =
            redirect_targets(&refused.contacts).into_iter().next().filter(|_| is_redirect);
        let to = contact.and_then(|uri| super::refer::called_number(uri.as_str()));
        match to.filter(|to| to.len() <= TEXT_BYTES_MAX) {
            Some(to) => Seen::Forwarded { leg, to },
            None => Seen::LegFailed { leg, status: relayed },
        }
    }

    /// RFC 3263 §4.3: the host's next server, if this one cannot be reached, is silent or answers 503.
    fn next_server(&self, number: LegNumber, report: &InviteFailure) -> Option<Elsewhere> {
        let is_down = report.status == 503 || report.status == 408 && !report.received;
        if !is_down || report.reached_callee() {
            return None;
        }
        let (peer, name) = self.legs.get(&number)?.onward.hop.as_ref()?;
        let hop = Hop { transport: peer.transport, address: peer.remote };
        self.node.in_force().routes.has_failed(name, hop).then_some(Elsewhere::Address)
    }

    /// The contacts of a redirect that can be called, best first. A `tel:` URI, or a SIP URI in the
    /// trunk's own domain, is another number of the trunk.
    fn contacts(&self, number: LegNumber, refused: &Refused) -> Vec<Elsewhere> {
        let in_force = self.node.in_force();
        let leg = self.call.as_ref().and_then(|call| call.legs.get(&number));
        let trunk = leg.and_then(|leg| in_force.routes.trunk(leg.trunk()?));
        let is_of_trunk = |uri: &Uri| {
            trunk.is_some_and(|trunk| {
                let transport = trunk.address.transport().unwrap_or(Transport::Udp);
                let port = trunk.address.port().unwrap_or(transport.default_port());
                uri.host().eq_ignore_ascii_case(trunk.address.host())
                    && uri.port().is_none_or(|its| its == port)
            })
        };
        let number_in = |uri: &Uri| {
            let number = String::from_utf8(uri.user_unescaped()?).ok()?;
            Some(Elsewhere::Number(number.into()))
        };
        let is_encrypted =
            self.legs.get(&number).is_some_and(|leg| leg.dialog.peer().transport.is_encrypted());
        let target = |uri: &Uri| match uri.scheme() {
            Scheme::Sip if is_of_trunk(uri) => number_in(uri),
            Scheme::Sips if is_encrypted && is_of_trunk(uri) => number_in(uri),
            Scheme::Sip if is_encrypted && uri.transport() != Some(Transport::Tls) => None,
            Scheme::Sip | Scheme::Sips => Some(Elsewhere::Uri(uri.as_str().into())),
            Scheme::Tel => trunk.and_then(|_| number_in(uri)),
            Scheme::Other => None,
        };
        redirect_targets(&refused.contacts).iter().filter_map(target).collect()
    }
}
