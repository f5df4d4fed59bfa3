//! One subscription (RFC 6665): its dialog, its expiry, and its NOTIFYs, of which one is under way at a time.

use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};
use tandem_center::{HomeId, NodeId};
use tandem_sip::dialog::Dialog;
use tandem_sip::transaction::{Clock, GIVE_UP_MS, NonInviteClient, Output};
use tandem_sip::wire::{Method, Peer, Response};

use super::TICK;
use super::lamp::{Lamp, Topic};
use crate::node::Node;

/// What another node needs to continue a subscription.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Stored {
    /// The name that the subscriber has authenticated as.
    pub(super) phone: String,
    pub(super) topic: Topic,
    /// The Event header, which may have an `id`.
    pub(super) event: String,
    /// The URI that was subscribed to.
    pub(super) entity: String,
    pub(super) dialog: Dialog,
    pub(super) peer: Peer,
    pub(super) node: NodeId,
    pub(super) home: Option<HomeId>,
    pub(super) began_ms: u64,
}

#[derive(Debug)]
pub(super) struct Subscription {
    pub(super) stored: Stored,
    expires: Instant,
    /// The lamp in the last NOTIFY. None forces a new NOTIFY.
    shown: Option<Lamp>,
    notify: Option<(Clock, NonInviteClient)>,
    is_terminated: bool,
}

impl Subscription {
    pub(super) fn new(stored: Stored, expires: Instant) -> Self {
        Self { stored, expires, shown: None, notify: None, is_terminated: false }
    }

    /// Continues after whatever another node may have sent. A tick sends one NOTIFY at most, so the age gives a CSeq, and
    /// with it a document version, that is higher than any before.
    pub(super) fn resume(&mut self, now_ms: u64) {
        let ticks = now_ms.saturating_sub(self.stored.began_ms) / TICK.as_millis() as u64;
        self.stored.dialog.skip_cseq_to(u32::try_from(ticks + 1).unwrap_or(u32::MAX));
        self.start_over();
    }

    pub(super) fn refresh(&mut self, expires: Instant) {
        self.expires = expires;
        self.start_over();
    }

    /// Notifies the phone again, without waiting for the response to the last NOTIFY.
    fn start_over(&mut self) {
        (self.shown, self.notify) = (None, None);
    }

    pub(super) fn is_terminated(&self) -> bool {
        self.is_terminated
    }

    /// Whether it can be forgotten: its last NOTIFY is answered, or could not be sent.
    pub(super) fn is_over(&self, now: Instant) -> bool {
        self.is_terminated && self.notify.is_none()
            || now > self.expires + Duration::from_millis(GIVE_UP_MS)
    }

    pub(super) fn is_due(&self, lamp: Option<Lamp>, now: Instant) -> bool {
        !self.is_terminated
            && self.notify.is_none()
            && (lamp.is_none() || lamp != self.shown || now >= self.expires)
    }

    /// Begins a NOTIFY. Without a lamp it ends the subscription.
    pub(super) fn notify(&mut self, node: &Node, lamp: Option<Lamp>, now: Instant) {
        let Stored { dialog, peer, event, entity, topic, .. } = &mut self.stored;
        (self.shown, self.is_terminated) = (lamp, lamp.is_none() || now >= self.expires);
        let state = match lamp {
            None => "terminated;reason=noresource".to_owned(),
            Some(_) if self.is_terminated => "terminated;reason=timeout".to_owned(),
            Some(_) => format!("active;expires={}", (self.expires - now).as_secs().max(1)),
        };
        let (cseq, mut bytes) = (dialog.next_cseq(), Vec::new());
        let (transport, host, branch) =
            (peer.transport.via_name(), host(node, peer), rand::random::<u64>());
        let via = format!("SIP/2.0/{transport} {host};rport;branch=z9hG4bK{branch:x}");
        dialog.write_head(&mut bytes, &Method::Notify, cseq, &via);
        let body = lamp.map(|lamp| lamp.body(entity, cseq - 1)).unwrap_or_default();
        let (contact, content_type, length) =
            (contact(node, peer), topic.content_type(), body.len());
        let rest = format!(
            "Contact: {contact}\r\nEvent: {event}\r\nSubscription-State: {state}\r\n\
             Content-Type: {content_type}\r\nContent-Length: {length}\r\n\r\n{body}"
        );
        bytes.extend(rest.as_bytes());
        let clock = Clock::start(now);
        let client = NonInviteClient::new(clock.read(now), bytes, peer.transport.is_reliable());
        self.notify = Some((clock, client));
    }

    /// The NOTIFY, if it is to be sent now, for the first time or again.
    pub(super) fn poll_transmit(&mut self, now: Instant) -> Option<Vec<u8>> {
        let (clock, client) = self.notify.as_mut()?;
        client.handle_timeout(clock.read(now));
        match client.poll_output()? {
            Output::Transmit(bytes) => Some(bytes),
            Output::TimedOut => {
                (self.notify, self.is_terminated) = (None, true);
                None
            }
        }
    }

    /// After a failure, the phone's next refresh gets 481 and it subscribes again.
    pub(super) fn handle_response(&mut self, response: &Response) {
        if !response.is_provisional() && response.cseq().number == self.stored.dialog.last_cseq() {
            self.notify = None;
            self.is_terminated |= !response.is_success();
        }
    }
}

fn host(node: &Node, peer: &Peer) -> String {
    node.stations.at(peer.local).toward(peer).host
}

pub(super) fn contact(node: &Node, peer: &Peer) -> String {
    format!("<sip:{};transport={}>", host(node, peer), peer.transport.uri_name())
}
