//! How a connection between nodes begins, and why it is refused.
//!
//! ```text
//! dialer                         acceptor
//!   ◀─  mutual TLS 1.3  ─▶
//!   ◀─  identities  ─▶            see `introduction`; not with release 1.0
//!   purpose, own node number  ─▶
//!   ◀─  one byte
//! ```
//!
//! Each side accepts the connection's datagram keys before it writes, and sends with them once it has read. So a new connection
//! loses no beat.

use std::io::{self, Error, Read as _, Write as _};
use std::net::TcpStream;
use std::sync::Arc;

use rustls::{
    AlertDescription, CertificateError, ClientConfig, ClientConnection, ServerConnection,
};
use tandem_cluster::NodeId;
use tandem_cluster::wire::{HandshakeError, Purpose};
use tandem_keyring::{Keyring, Session, is_certificate_of, node_name};

use super::common::Common;
use super::introduction::{self, PROTOCOL};
use super::stream::Stream;

/// The first byte of a TLS connection (RFC 8446 §5.1).
const TLS_HANDSHAKE: u8 = 22;

/// The first byte that a release of version 3 or 4 sends.
const UNENCRYPTED_HELLO: u8 = b't';

/// A purpose is sent as its index.
const PURPOSES: [Purpose; 3] = [Purpose::Messages, Purpose::Snapshot, Purpose::Records];

/// The purpose of a node with an empty disk, which only asks what we know of the cluster. Older releases hang up.
pub(crate) const FOUNDING: u8 = 3;

/// The answer of a node with an empty disk to every other purpose. A running node answers 0.
pub(crate) const EMPTY: u8 = 1;

/// A cause that an operator has to remove.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum LinkFailure {
    /// The certificate authorities differ.
    #[error(
        "it is a node with another secret, or only one of the two was recovered: compare [cluster] \
         secret and recovery on both"
    )]
    WrongSecret,
    /// The certificate names another node.
    #[error("the address belongs to another node: check the addresses in [[cluster.member]]")]
    WrongNode,
    /// A release of format version 3 or 4.
    #[error(
        "it does not use TLS, so its release is too old to run beside this one: stop all nodes, and upgrade them together"
    )]
    NotEncrypted,
    /// See [`crate::founding`].
    #[error("its data directory is empty, and its /readyz says what it waits for")]
    Empty,
    /// One side does not admit the other: see [`tandem_cluster::identity`].
    #[error("{0}")]
    Refused(String),
    /// The resolver's error.
    #[error("its name is not found ({0})")]
    Name(String),
    /// Something else answers.
    #[error("the handshake failed: {0}")]
    Protocol(String),
}

impl LinkFailure {
    /// `None` for failures of the network.
    pub(crate) fn of(error: &Error) -> Option<Self> {
        use rustls::Error::{AlertReceived, InvalidCertificate};
        let cause = error.get_ref()?;
        if let Some(plain) = cause.downcast_ref::<HandshakeError>() {
            return Some(match plain {
                HandshakeError::WrongSecret => Self::WrongSecret,
                HandshakeError::WrongNode { .. } => Self::WrongNode,
                HandshakeError::NotTandem | HandshakeError::NoRandom => {
                    Self::Protocol(plain.to_string())
                }
            });
        }
        match cause.downcast_ref() {
            Some(
                InvalidCertificate(CertificateError::UnknownIssuer)
                | AlertReceived(AlertDescription::UnknownCA),
            ) => Some(Self::WrongSecret),
            Some(
                InvalidCertificate(CertificateError::NotValidForNameContext { .. })
                | AlertReceived(AlertDescription::BadCertificate),
            ) => Some(Self::WrongNode),
            Some(other) => Some(Self::Protocol(other.to_string())),
            None => cause.downcast_ref().cloned(),
        }
    }
}

/// The dialer's side of TLS.
pub(crate) fn connect(
    config: Arc<ClientConfig>,
    socket: TcpStream,
    node: NodeId,
) -> io::Result<Stream> {
    let name = node_name(node).try_into().map_err(Error::other)?;
    let tls = ClientConnection::new(config, name).map_err(Error::other)?;
    Stream::secure(socket, tls.into())
}

/// What the dialer writes first.
pub(crate) fn hello(purpose: u8, own: NodeId) -> Vec<u8> {
    [&[purpose][..], &own.to_le_bytes()].concat()
}

/// The acceptor's side of TLS.
pub(crate) fn greet(keyring: &Keyring, socket: TcpStream) -> io::Result<Stream> {
    // The keyring's configuration also serves HTTP.
    let mut config = Arc::unwrap_or_clone(keyring.server());
    config.alpn_protocols = vec![PROTOCOL.to_vec()];
    let tls = ServerConnection::new(config.into()).map_err(Error::other)?;
    Stream::secure(socket, tls.into())
}

/// Returns the dialer and its purpose.
pub(crate) fn read_hello(stream: &mut Stream) -> io::Result<(NodeId, u8)> {
    let mut hello = [0; 9];
    stream.read_exact(&mut hello)?;
    let [purpose, node @ ..] = hello;
    let node = NodeId::from_le_bytes(node);
    check_certificate(stream, node).map(|()| (node, purpose))
}

pub(super) fn check_certificate(stream: &Stream, node: NodeId) -> io::Result<()> {
    let certificate = stream.tls().peer_certificates().and_then(<[_]>::first);
    let is_its = certificate.is_some_and(|certificate| is_certificate_of(certificate, node));
    is_its.then_some(()).ok_or_else(|| Error::other(HandshakeError::NotTandem))
}

pub(super) fn dial_tls(
    common: &Common,
    socket: TcpStream,
    node: NodeId,
    purpose: Purpose,
) -> io::Result<Stream> {
    let mut config = Arc::unwrap_or_clone(common.keyring.client());
    config.alpn_protocols = vec![PROTOCOL.to_vec()];
    let mut stream = connect(config.into(), socket, node)?;
    introduction::as_dialer(common, &mut stream, node)?;
    let session = datagram_session(common, &stream, node, purpose)?;
    let index = PURPOSES.iter().position(|listed| *listed == purpose).expect("all are listed");
    stream.write_all(&hello(index as u8, common.node))?;
    let mut answer = [0];
    stream.read_exact(&mut answer)?;
    if answer == [EMPTY] {
        return Err(Error::other(LinkFailure::Empty));
    }
    if let Some(session) = session {
        common.admission.while_admitted(node, stream.run, || common.keyring.send_with(session))?;
    }
    Ok(stream)
}

/// Finds out which node has connected, and what it wants. `None` if it has only asked about the cluster.
pub(super) fn accept(
    common: &Common,
    socket: TcpStream,
) -> io::Result<Option<(Stream, NodeId, Purpose)>> {
    let mut first = [0];
    match (socket.peek(&mut first)?, first) {
        (0, _) => return Err(io::ErrorKind::UnexpectedEof.into()),
        (_, [TLS_HANDSHAKE]) => (),
        (_, [UNENCRYPTED_HELLO]) => return Err(Error::other(LinkFailure::NotEncrypted)),
        _ => return Err(Error::other(HandshakeError::NotTandem)),
    }
    let mut stream = greet(&common.keyring, socket)?;
    if let Some(card) = introduction::read_card(&mut stream)? {
        introduction::as_acceptor(common, &mut stream, &card)?;
    }
    let (node, purpose) = read_hello(&mut stream)?;
    if purpose == FOUNDING {
        let standing = common.standing().clone();
        return introduction::write(&mut stream, &standing).map(|()| None);
    }
    if stream.run.is_none() {
        introduction::accept_without_card(common, &mut stream, node)?;
    }
    let purpose = PURPOSES.get(usize::from(purpose));
    let purpose = *purpose.ok_or_else(|| Error::other(HandshakeError::NotTandem))?;
    if let Some(session) = datagram_session(common, &stream, node, purpose)? {
        common.admission.while_admitted(node, stream.run, || common.keyring.send_with(session))?;
    }
    stream.write_all(&[0])?;
    Ok(Some((stream, node, purpose)))
}

/// Only the long-lived connections bring new keys.
fn datagram_session(
    common: &Common,
    stream: &Stream,
    node: NodeId,
    purpose: Purpose,
) -> io::Result<Option<Arc<Session>>> {
    if purpose != Purpose::Messages {
        return Ok(None);
    }
    let receive = || common.keyring.receive_with(node, stream.tls());
    common.admission.while_admitted(node, stream.run, receive)?.map(Some).map_err(Error::other)
}
