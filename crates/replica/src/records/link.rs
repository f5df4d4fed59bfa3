//! The messages that nodes exchange about their records. Each request gets one reply.
//!
//! Messages are JSON, so that a later build can add fields.
//!
//! ```text
//! a round:    begin ─▶ ready     digest ─▶ digests     conclude ─▶ done
//! a repair:   fetch ─▶ copy, then its chunks and their checksum
//! ```

use std::collections::BTreeSet;
use std::io::{Error, Result, Write as _};
use std::time::Duration;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use tandem_cluster::records::comparison::Participant;
use tandem_cluster::records::digest::{Digests, Question};
use tandem_cluster::wire::{Frame, Purpose};
use tandem_cluster::{Index, NodeId};

use super::RecordsHandle;
use crate::links::dial::dial;
use crate::links::stream::Stream;

/// A peer that is silent for this long has failed.
const SILENCE: Duration = Duration::from_secs(15);

const CONNECT_TIMEOUT: Duration = Duration::from_secs(1);

#[derive(Serialize, Deserialize)]
pub(super) enum Request {
    /// Hold the rows as they are now, and also at the sender's marker of this sequence.
    Begin { marker: u64 },
    /// Digest one of the two, and release both.
    Digest { at_marker: bool, question: Question },
    /// Why the majority contradicts the recipient, if it does. The leader also sends the quarantined nodes.
    Conclude { outvoted: Option<String>, quarantined: Option<BTreeSet<NodeId>> },
    /// An operator wants the addressee's records replaced by those of this node.
    Replace { from: NodeId },
    /// Send a copy that has everything up to this index.
    Fetch { at_least: Index },
}

#[derive(Serialize, Deserialize)]
pub(super) enum Reply {
    /// The rows are held at this index.
    Ready { index: Index, participant: Participant },
    /// The node's records are faulty, for this reason.
    Faulty(String),
    /// The answer to the question.
    Digests(Digests),
    /// A copy of this size follows.
    Copy { bytes: u64 },
    /// The request was carried out.
    Done,
    /// It was not, for this reason.
    Failed(String),
}

/// A connection to another node.
pub(super) struct Link {
    stream: Stream,
    buffer: Vec<u8>,
}

impl Link {
    pub(super) fn new(stream: Stream) -> Result<Self> {
        stream.socket().set_read_timeout(Some(SILENCE))?;
        stream.socket().set_write_timeout(Some(SILENCE))?;
        // The receiver of a copy reads nothing while it syncs its disk.
        rustix::net::sockopt::set_tcp_user_timeout(stream.socket(), SILENCE.as_millis() as u32)?;
        Ok(Self { stream, buffer: Vec::new() })
    }

    pub(super) fn dial(own: &RecordsHandle, node: NodeId) -> Result<Self> {
        let address = own.checks.state().addresses.get(&node).copied();
        let address = address.ok_or_else(|| Error::other("it is not a member"))?;
        if !own.common.present.hears(node) {
            return Err(Error::other("it is not reachable"));
        }
        Self::new(dial(&own.common, (node, address), Purpose::Records, CONNECT_TIMEOUT)?)
    }

    pub(super) fn send(&mut self, message: &impl Serialize) -> Result<()> {
        self.send_frame(&Frame::Chunk(serde_json::to_vec(message)?))
    }

    pub(super) fn receive<T: DeserializeOwned>(&mut self) -> Result<T> {
        let Frame::Chunk(bytes) = self.receive_frame()? else { return Err(unexpected()) };
        Ok(serde_json::from_slice(&bytes)?)
    }

    pub(super) fn send_frame(&mut self, frame: &Frame) -> Result<()> {
        self.buffer.clear();
        frame.encode(&mut self.buffer);
        self.stream.write_all(&self.buffer)
    }

    pub(super) fn receive_frame(&mut self) -> Result<Frame> {
        Frame::read(&mut self.stream, &mut self.buffer).map_err(Error::other)
    }
}

impl Reply {
    /// The error of a reply that is not the expected one.
    pub(super) fn into_error(self) -> Error {
        match self {
            Self::Faulty(why) | Self::Failed(why) => Error::other(why),
            Self::Ready { .. } | Self::Digests(_) | Self::Copy { .. } | Self::Done => unexpected(),
        }
    }
}

pub(super) fn unexpected() -> Error {
    Error::other("it sent an unexpected message")
}
