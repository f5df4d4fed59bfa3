//! SRTP on a port: when its session and its stream start again, and what its call has to know.
//!
//! It lies outside the port's machine, so a machine that is rebuilt after a panic cannot repeat an index.

use tandem_media::port::{Port, PortPlan, PortState};
use tandem_media::srtp::{PROTECTED_BYTES_MAX, Rejected, Session};

/// After a second of packets that all fail, the peer's key is wrong. A change of keys costs only a few.
const FAILURES_MAX: u32 = 50;

/// What a call hears about the encryption of a leg.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SrtpEvent {
    /// The peer's rollover counter has risen to this. Another node needs it to take the call over.
    RolledOver(u32),
    /// The peer's audio cannot be decrypted. Reported once.
    Undecryptable,
}

/// Passes packets unchanged while the port has no keys.
#[derive(Debug, Default)]
pub(super) struct Encryption {
    session: Option<Box<Session>>,
    reported_rollover: u32,
    failures: u32,
    has_reported_failures: bool,
}

impl Encryption {
    /// To be called before the port gets this plan.
    pub(super) fn follow(&mut self, plan: &PortPlan, port: &mut Port) {
        let Some(keys) = plan.srtp else { return self.session = None };
        let needs_new_stream = if let Some(session) = &mut self.session {
            session.set_keys(keys);
            // A peer with a new key or address may have forgotten our rollover counter. A new SSRC starts at 0.
            session.has_rolled_over()
                && (plan.srtp, plan.remote) != (port.plan().srtp, port.plan().remote)
        } else {
            // Another node may have used this key, and nobody knows how far it came.
            self.session = Some(Box::new(Session::new(keys, plan.rollover)));
            self.reported_rollover = plan.rollover;
            true
        };
        if needs_new_stream {
            // Far from the first rollover, which the peer must not miss (RFC 4568 §6.4).
            let sequence = rand::random_range(1 << 8..1 << 14);
            port.resume(&PortState { ssrc: rand::random(), sequence, ..port.state() });
        }
    }

    /// Hands `send` the packet as it goes on the wire. False if it was not sent.
    pub(super) fn send(&mut self, packet: &[u8], send: impl FnOnce(&[u8]) -> bool) -> bool {
        match &mut self.session {
            Some(session) => {
                session.protect(packet, &mut [0; PROTECTED_BYTES_MAX]).is_some_and(send)
            }
            None => send(packet),
        }
    }

    /// Decrypts in place. The length of the packet, or none if it is to be dropped.
    pub(super) fn receive(&mut self, datagram: &mut [u8]) -> Option<usize> {
        let Some(session) = &mut self.session else { return Some(datagram.len()) };
        let result = session.unprotect(datagram);
        match result {
            Ok(_) => self.failures = 0,
            Err(Rejected::Unauthentic | Rejected::Replayed) => {
                self.failures = self.failures.saturating_add(1);
            }
            Err(Rejected::Malformed) => (),
        }
        result.ok()
    }

    /// Asked once a second, which limits the commits that a peer can cause.
    pub(super) fn poll_event(&mut self) -> Option<SrtpEvent> {
        let rollover = self.session.as_ref()?.rollover();
        if std::mem::replace(&mut self.reported_rollover, rollover) != rollover {
            return Some(SrtpEvent::RolledOver(rollover));
        }
        let is_news = self.failures >= FAILURES_MAX
            && !std::mem::replace(&mut self.has_reported_failures, true);
        is_news.then_some(SrtpEvent::Undecryptable)
    }
}

#[cfg(test)]
mod tests {
    use std::time::Instant;

    use tandem_media::codec::CodecKind;
    use tandem_media::port::CodecSpec;
    use tandem_media::srtp::Keys;

    use super::super::PortKey;
    use super::super::slot::new_port;
    use super::*;

    #[test]
    fn the_ssrc_changes_with_each_session_and_when_the_peer_may_have_lost_our_counter() {
        let codec = CodecSpec {
            kind: CodecKind::Pcmu,
            send_payload_type: 0,
            receive_payload_type: 0,
            ptime_ms: 20,
        };
        let plan = |key| PortPlan {
            srtp: Some(Keys { send: [0; 30], receive: [key; 30], tag_bytes: 10, mki_bytes: 0 }),
            ..PortPlan::new(codec)
        };
        let mut port = new_port(PortKey { call: 1, leg: 0 }, plan(1), None, Instant::now());
        let mut changes = |encryption: &mut Encryption, key| {
            let before = port.state().ssrc;
            encryption.follow(&plan(key), &mut port);
            port.apply(plan(key), Instant::now());
            port.state().ssrc != before
        };
        let mut encryption = Encryption::default();
        assert_eq!([1, 1, 2].map(|key| changes(&mut encryption, key)), [true, false, false]);
        for sequence in [0xff, 0] {
            assert!(
                encryption.send(&[0x80, 0, sequence, sequence, 0, 0, 0, 0, 0, 0, 0, 1], |_| true)
            );
        }
        assert_eq!([2, 3].map(|key| changes(&mut encryption, key)), [false, true]);
        assert!(changes(&mut Encryption::default(), 3));
    }
}
