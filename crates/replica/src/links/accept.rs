//! The receiving side of all links: accepts connections, authenticates the peer and forwards its messages.

use tandem_cluster::wire::{Frame, Purpose, WireError};
use tandem_cluster::{Message, MessageType, NodeId};

use super::common::{Common, HANDSHAKE_TIMEOUT, Noted, WRITE_TIMEOUT, prompt};
use super::handshake::{self, LinkFailure};
use super::probe::probe;
use super::snapshots;
use super::stream::Stream;
use std::net::{TcpListener, TcpStream};
use std::sync::Arc;
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

/// The pause after a failed accept, usually for lack of file descriptors.
const ACCEPT_PAUSE: Duration = Duration::from_millis(200);

pub(super) fn start(common: Arc<Common>, listener: TcpListener) -> std::io::Result<JoinHandle<()>> {
    let accept = move || {
        while !common.is_stopped() {
            match listener.accept() {
                Ok((stream, _)) => serve(&common, stream),
                Err(error) => {
                    tracing::warn!(%error, "cannot accept a connection of a member");
                    std::thread::sleep(ACCEPT_PAUSE);
                }
            }
        }
    };
    std::thread::Builder::new().name("members".to_owned()).spawn(accept)
}

fn serve(common: &Arc<Common>, stream: TcpStream) {
    let Some(noted) = common.note(&stream) else {
        if let Ok(from) = stream.peer_addr()
            && !common.is_stopped()
            && common.strangers.is_news(from.ip(), Instant::now())
        {
            tracing::warn!(%from, "too many connections to the cluster's port; logged every ten minutes");
        }
        return;
    };
    let common = Arc::clone(common);
    let serve = move || {
        let _noted: Noted = noted;
        if let Err(error) = serve_connection(&common, stream)
            && !common.is_stopped()
        {
            tracing::debug!(%error, "the connection of a member ended");
        }
    };
    drop(std::thread::Builder::new().name("from a node".to_owned()).spawn(serve));
}

fn serve_connection(common: &Arc<Common>, stream: TcpStream) -> Result<(), WireError> {
    prompt(&stream)?;
    stream.set_write_timeout(Some(WRITE_TIMEOUT))?;
    stream.set_read_timeout(Some(HANDSHAKE_TIMEOUT))?;
    let from = stream.peer_addr()?;
    let accepted = handshake::accept(common, stream).inspect_err(|error| {
        // A refused identity is logged where it is refused.
        if let Some(why) = LinkFailure::of(error)
            && !matches!(why, LinkFailure::Refused(_))
            && common.strangers.is_news(from.ip(), Instant::now())
        {
            tracing::warn!(%from, %why, "a connection was refused; logged every ten minutes");
        }
    })?;
    let Some((stream, node, purpose)) = accepted else { return Ok(()) };
    match purpose {
        Purpose::Messages => {
            // Links between followers are idle. TCP's keep-alive detects a peer that is gone.
            stream.socket().set_read_timeout(None)?;
            receive(common, node, stream).inspect_err(|_| probe(common, node))
        }
        Purpose::Snapshot => snapshots::receive(common, node, stream),
        Purpose::Records => Ok(crate::records::serve(common, node, stream)?),
    }
}

fn receive(common: &Common, node: NodeId, mut stream: Stream) -> Result<(), WireError> {
    let mut buffer = Vec::new();
    loop {
        let frame = Frame::read(&mut stream, &mut buffer)?;
        common.check_admitted(node, &stream)?;
        match frame {
            Frame::Messages(messages) => {
                check(common, node, &messages)?;
                common.inbox.messages(messages);
            }
            Frame::Copied { batch, messages } => {
                check(common, node, &messages)?;
                if common.received.take(node, batch) {
                    common.inbox.messages(messages);
                }
            }
            Frame::Offer(_)
            | Frame::Resume { .. }
            | Frame::Chunk(_)
            | Frame::End { .. }
            | Frame::Received => return Err(WireError::Malformed("a frame out of place")),
        }
    }
}

/// Checks that this node may send these messages on its link.
pub(super) fn check(common: &Common, node: NodeId, messages: &[Message]) -> Result<(), WireError> {
    // In a forwarded request to hand over, `from` names the node that is to lead.
    let is_own = |m: &Message| m.from == node || m.get_msg_type() == MessageType::MsgTransferLeader;
    if messages.iter().any(|m| !is_own(m) || m.to != common.node) {
        return Err(WireError::Malformed("a message of another node"));
    }
    if messages.iter().any(snapshots::is_snapshot) {
        return Err(WireError::Malformed("a snapshot among the messages"));
    }
    Ok(())
}
