//! Connections of browsers and programs: secured or in clear, told by their first byte.
//!
//! Owns the handshake and its bounds. Whoever connects and says nothing, or stops in the middle, is let
//! go as a request is that does not come.

use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use rustls::ServerConfig;
use rustls::crypto::ring;
use tandem_node::certificate::Shown;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::TcpStream;
use tokio::sync::Semaphore;
use tokio::time::timeout;
use tokio_rustls::TlsAcceptor;
use tokio_rustls::server::TlsStream;

/// What a TLS connection begins with: a record of the handshake (RFC 8446 §5.1). No method of HTTP does.
const HANDSHAKE: u8 = 22;

/// How long a connection may take to begin, and then to be secured: as long as a request may take.
const TIMEOUT: Duration = Duration::from_secs(5);

/// Handshakes at a time. Each costs a millisecond of a core; past it connections are closed, and
/// browsers try again.
const HANDSHAKES_MAX: usize = 256;

/// See the file.
pub struct Door {
    acceptor: TlsAcceptor,
    places: Semaphore,
}

impl std::fmt::Debug for Door {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Door").field("places", &self.places).finish_non_exhaustive()
    }
}

/// A connection.
#[derive(Debug)]
pub enum Wire {
    /// Everybody on the way reads it.
    Plain(TcpStream),
    /// TLS.
    Secured(Box<TlsStream<TcpStream>>),
}

/// What a request knows of its connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct IsSecured(pub bool);

impl Door {
    /// With whatever certificate is shown at the time.
    #[must_use]
    pub fn new(shown: Arc<Shown>) -> Self {
        let builder = ServerConfig::builder_with_provider(Arc::new(ring::default_provider()));
        let builder = builder
            .with_safe_default_protocol_versions()
            .expect("the provider knows both versions of TLS");
        let mut config = builder.with_no_client_auth().with_cert_resolver(shown);
        // WebSockets need it, and each has a connection of its own.
        config.alpn_protocols = vec![b"http/1.1".to_vec()];
        let acceptor = TlsAcceptor::from(Arc::new(config));
        Self { acceptor, places: Semaphore::new(HANDSHAKES_MAX) }
    }

    /// Looks what a connection is, and secures it if it wants to be.
    ///
    /// # Errors
    /// It says nothing in time, or nothing that can be understood.
    pub async fn enter(&self, stream: TcpStream) -> io::Result<Wire> {
        let late = |_| io::Error::from(io::ErrorKind::TimedOut);
        let mut first = [0];
        let length = timeout(TIMEOUT, stream.peek(&mut first)).await.map_err(late)??;
        if length == 0 || first[0] != HANDSHAKE {
            return Ok(Wire::Plain(stream));
        }
        let busy = |_| io::Error::from(io::ErrorKind::ConnectionRefused);
        let _place = self.places.try_acquire().map_err(busy)?;
        let secured = timeout(TIMEOUT, self.acceptor.accept(stream)).await.map_err(late)??;
        Ok(Wire::Secured(Box::new(secured)))
    }
}

impl Wire {
    /// For the requests that come by it.
    #[must_use]
    pub fn is_secured(&self) -> IsSecured {
        IsSecured(matches!(self, Self::Secured(_)))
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
