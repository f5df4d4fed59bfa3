//! The SIP messages of recent calls. Each node keeps its own in memory, and the node that is asked collects them.
//!
//! Keeping a message costs one copy. Searching and blanking happen when somebody reads a trace.

use std::collections::VecDeque;
use std::time::Duration;

use futures_util::future::join_all;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::{CallId, Millis};
use tandem_sip::wire::Peer;

use super::redact::redacted;
use super::{lock, unix_us};
use crate::node::Node;

/// Where a node asks another for its part. The call's id follows.
pub const ROUTE: &str = "/node/v1/sip-traces/";

/// Bytes that a node gives of the beginning of a call, and again of its end. Messages between them are only counted.
const HALF_BYTES_MAX: usize = 128 << 10;

const ANSWER_WITHIN: Duration = Duration::from_secs(3);

/// The SIP messages of all legs of a call.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct SipTrace {
    /// The messages, the oldest first.
    pub messages: Vec<TracedMessage>,
    /// How many messages in the middle are left out, because the trace is too long.
    pub omitted: usize,
    /// Nodes that did not answer. Their messages are missing.
    pub unreachable_nodes: Vec<u64>,
    /// Nodes whose memory does not reach back to the beginning of the call, or that keep no traces.
    pub expired_nodes: Vec<u64>,
}

/// One SIP message.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct TracedMessage {
    /// When, in Unix microseconds by the node's clock.
    pub at_us: u64,
    /// The node that had the call.
    pub node: u64,
    /// Whether the node received or sent it.
    pub direction: SipDirection,
    /// `udp`, `tcp` or `tls`.
    pub transport: String,
    /// The node's address.
    pub local: String,
    /// The address of the phone or trunk.
    pub remote: String,
    /// The message, with its secrets blanked.
    pub text: String,
}

/// Whether a message was received or sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum SipDirection {
    /// Received.
    In,
    /// Sent.
    Out,
}

#[derive(Clone, Debug)]
pub(super) struct Captured {
    pub(super) call: CallId,
    pub(super) at_us: u64,
    pub(super) direction: SipDirection,
    pub(super) peer: Peer,
    pub(super) bytes: Box<[u8]>,
}

impl Captured {
    /// The ring may have twice as many slots as messages.
    fn size(&self) -> usize {
        2 * size_of::<Self>() + self.bytes.len()
    }
}

/// The newest messages of all calls.
#[derive(Debug)]
pub(super) struct Ring {
    messages: VecDeque<Captured>,
    bytes: usize,
    complete_since_us: u64,
}

impl Default for Ring {
    fn default() -> Self {
        Self { messages: VecDeque::new(), bytes: 0, complete_since_us: unix_us() }
    }
}

impl Ring {
    pub(super) fn push(&mut self, message: Captured, bytes_max: usize) {
        self.bytes += message.size();
        self.messages.push_back(message);
        while self.bytes > bytes_max
            && let Some(oldest) = self.messages.pop_front()
        {
            self.bytes -= oldest.size();
            self.complete_since_us = oldest.at_us;
        }
    }

    /// The messages of a call, and how many are left out.
    fn of_call(&self, call: CallId) -> (Vec<Captured>, usize) {
        let all = || self.messages.iter().filter(|message| message.call == call);
        let total: usize = all().map(Captured::size).sum();
        let (mut kept, mut omitted, mut before) = (Vec::new(), 0, 0);
        for message in all() {
            if before + message.size() <= HALF_BYTES_MAX || total - before <= HALF_BYTES_MAX {
                kept.push(message.clone());
            } else {
                omitted += 1;
            }
            before += message.size();
        }
        (kept, omitted)
    }
}

/// What one node has of a call.
#[derive(Debug, Serialize, Deserialize)]
struct Part {
    messages: Vec<TracedMessage>,
    omitted: usize,
    complete_since_us: u64,
}

impl Node {
    /// Collects the trace of a call from all nodes.
    pub async fn sip_trace(&self, call: CallId, began: Millis) -> SipTrace {
        let (peers, target) = (self.file_store.peers(), &format!("{ROUTE}{call}"));
        let others = peers.others().into_iter().map(|node| async move {
            let answer = peers.call(node, target, None, ANSWER_WITHIN).await.ok();
            (node, answer.and_then(|(_, bytes)| postcard::from_bytes::<Part>(&bytes).ok()))
        });
        let mut parts = join_all(others).await;
        parts.push((self.id.0, Some(self.own_part(call))));
        parts.sort_by_key(|(node, _)| *node);
        let mut trace = SipTrace::default();
        for (node, part) in parts {
            let Some(part) = part else {
                trace.unreachable_nodes.push(node);
                continue;
            };
            trace.expired_nodes.extend((part.complete_since_us / 1_000 >= began.0).then_some(node));
            trace.omitted += part.omitted;
            trace.messages.extend(part.messages);
        }
        trace.messages.sort_by_key(|message| message.at_us);
        trace
    }

    /// The answer to another node at [`ROUTE`].
    pub fn sip_trace_part(&self, call: CallId) -> Vec<u8> {
        postcard::to_vec(&self.own_part(call)).expect("every field has a postcard form")
    }

    /// After an erasure. A person's number may stand in any call, such as one that was transferred to them.
    pub(crate) fn forget_sip_traces(&self) {
        let _freed_without_the_lock = std::mem::take(&mut *lock(&self.diagnostics.trace));
    }

    fn own_part(&self, call: CallId) -> Part {
        let ring = lock(&self.diagnostics.trace);
        let (messages, omitted) = ring.of_call(call);
        let is_off = self.config.sip.trace_mb.get() == 0;
        let complete_since_us = if is_off { u64::MAX } else { ring.complete_since_us };
        drop(ring);
        let shown = |Captured { at_us, direction, peer, bytes, .. }| TracedMessage {
            at_us,
            node: self.id.0,
            direction,
            transport: peer.transport.uri_name().to_owned(),
            local: peer.local.to_string(),
            remote: peer.remote.to_string(),
            text: String::from_utf8_lossy(&redacted(&bytes)).into_owned(),
        };
        Part { messages: messages.into_iter().map(shown).collect(), omitted, complete_since_us }
    }
}

#[cfg(test)]
mod tests {
    use tandem_sip::wire::Transport;

    use super::*;

    #[test]
    fn the_oldest_messages_go_and_a_long_trace_keeps_its_beginning_and_its_end() {
        let local = "127.0.0.1:5060".parse().unwrap();
        let peer = Peer { transport: Transport::Udp, remote: local, local, connection: None };
        let mut ring = Ring::default();
        for at_us in 0..40 {
            let (call, bytes) = (CallId(at_us % 2), vec![0; 50_000].into());
            ring.push(Captured { call, at_us, direction: SipDirection::In, peer, bytes }, 1 << 20);
        }
        assert_eq!((ring.messages.len(), ring.complete_since_us), (20, 19));
        let (kept, omitted) = ring.of_call(CallId(0));
        assert_eq!(
            (Vec::from_iter(kept.iter().map(|of| of.at_us)), omitted),
            (vec![20, 22, 36, 38], 6)
        );
    }
}
