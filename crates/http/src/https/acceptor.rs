//! Connections of browsers, programs and other nodes. The first byte tells TLS from plain HTTP, and the server name tells a
//! node, which must show its certificate, from other clients.
//!
//! This module performs the handshake and limits it. A client that sends nothing, or stalls midway, is disconnected after the
//! same timeout as for a missing request.

use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use rustls::ServerConfig;
use rustls::server::Acceptor;
use tandem_keyring::{Keyring, is_node_name};
use tandem_node::certificate::Shown;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::TcpStream;
use tokio::sync::Semaphore;
use tokio::time::timeout;
use tokio_rustls::LazyConfigAcceptor;
use tokio_rustls::server::TlsStream;

/// What a TLS connection begins with: a record of the handshake (RFC 8446 §5.1). No method of HTTP does.
const HANDSHAKE: u8 = 22;

/// How long a connection may take to begin, and then to be secured: as long as a request may take.
const TIMEOUT: Duration = Duration::from_secs(5);

/// Handshakes at a time. Each costs a millisecond of a core; more wait their turn, within the same
/// [`TIMEOUT`].
const HANDSHAKES_MAX: usize = 256;

/// Accepts TLS and plain connections on one port.
pub struct TlsAcceptor {
    for_clients: Arc<ServerConfig>,
    for_nodes: Arc<ServerConfig>,
    places: Semaphore,
}

impl std::fmt::Debug for TlsAcceptor {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("TlsAcceptor").field("places", &self.places).finish_non_exhaustive()
    }
}

/// A connection.
#[derive(Debug)]
pub enum Wire {
    /// Unencrypted.
    Plain(TcpStream),
    /// TLS.
    Secured(Box<TlsStream<TcpStream>>),
}

/// What a request knows of its connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Security {
    /// Plain HTTP.
    Plain,
    /// HTTPS.
    Tls,
    /// TLS with the certificate of a node.
    Node,
}

impl TlsAcceptor {
    /// Uses whichever certificate is current at each handshake.
    #[must_use]
    pub fn new(shown: Arc<Shown>, keyring: &Keyring) -> Self {
        let builder = ServerConfig::builder_with_provider(Arc::new(tandem_tls::provider()));
        let builder = builder
            .with_safe_default_protocol_versions()
            .expect("the provider knows both versions of TLS");
        let mut config = builder.with_no_client_auth().with_cert_resolver(shown);
        // WebSockets need it, and each has a connection of its own.
        config.alpn_protocols = vec![b"http/1.1".to_vec()];
        Self {
            for_clients: Arc::new(config),
            for_nodes: keyring.server(),
            places: Semaphore::new(HANDSHAKES_MAX),
        }
    }

    /// Detects the protocol, and performs the handshake if it is TLS.
    ///
    /// # Errors
    /// The client sends nothing in time, or nothing valid.
    pub async fn accept(&self, stream: TcpStream) -> io::Result<Wire> {
        let late = |_| io::Error::from(io::ErrorKind::TimedOut);
        let mut first = [0];
        let length = timeout(TIMEOUT, stream.peek(&mut first)).await.map_err(late)??;
        if length == 0 || first[0] != HANDSHAKE {
            return Ok(Wire::Plain(stream));
        }
        let secured = timeout(TIMEOUT, self.secure(stream)).await.map_err(late)??;
        Ok(Wire::Secured(Box::new(secured)))
    }

    async fn secure(&self, stream: TcpStream) -> io::Result<TlsStream<TcpStream>> {
        let _place = self.places.acquire().await.map_err(io::Error::other)?;
        let begun = LazyConfigAcceptor::new(Acceptor::default(), stream).await?;
        if !begun.client_hello().server_name().is_some_and(is_node_name) {
            return begun.into_stream(Arc::clone(&self.for_clients)).await;
        }
        let secured = begun.into_stream(Arc::clone(&self.for_nodes)).await?;
        secured.get_ref().0.set_nodelay(true)?;
        Ok(secured)
    }
}

impl Wire {
    /// The security of the requests on this connection.
    #[must_use]
    pub fn security(&self) -> Security {
        match self {
            Self::Plain(_) => Security::Plain,
            // Only nodes are asked for a certificate.
            Self::Secured(tls) if tls.get_ref().1.peer_certificates().is_some() => Security::Node,
            Self::Secured(_) => Security::Tls,
        }
    }

    /// The socket below.
    #[must_use]
    pub fn socket(&self) -> &TcpStream {
        match self {
            Self::Plain(stream) => stream,
            Self::Secured(stream) => stream.get_ref().0,
        }
    }
}

impl AsyncRead for Wire {
    fn poll_read(
        self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        match self.get_mut() {
            Self::Plain(stream) => Pin::new(stream).poll_read(context, buffer),
            Self::Secured(stream) => Pin::new(stream).poll_read(context, buffer),
        }
    }
}

impl AsyncWrite for Wire {
    fn poll_write(
        self: Pin<&mut Self>,
        context: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        match self.get_mut() {
            Self::Plain(stream) => Pin::new(stream).poll_write(context, bytes),
            Self::Secured(stream) => Pin::new(stream).poll_write(context, bytes),
        }
    }

    fn poll_flush(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        match self.get_mut() {
            Self::Plain(stream) => Pin::new(stream).poll_flush(context),
            Self::Secured(stream) => Pin::new(stream).poll_flush(context),
        }
    }

    fn poll_shutdown(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        match self.get_mut() {
            Self::Plain(stream) => Pin::new(stream).poll_shutdown(context),
            Self::Secured(stream) => Pin::new(stream).poll_shutdown(context),
        }
    }
}
