//! The start of a connection: TCP if we open it, and the TLS handshake.

use std::io;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use tandem_settings::dscp::Dscp;
use tandem_sip::wire::{Peer, Transport};
use tokio::net::TcpStream;
use tokio::sync::mpsc::Receiver;
use tokio::time::timeout;
use tokio_rustls::TlsStream;

use super::Inbound;
use super::streams::{open_tcp, serve_stream};

/// How long TCP may take to open: below the 32 s of a transaction.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);

/// How long a server may take for the handshake. The test of a trunk waits a little longer, to learn the reason.
const SERVER_TIMEOUT: Duration = Duration::from_secs(3);

/// The same for a client. Desk phones are slow at it.
const CLIENT_TIMEOUT: Duration = Duration::from_secs(10);

/// Serves a connection until it ends. Without an accepted stream, opens one.
pub(super) async fn serve(
    accepted: Option<TcpStream>,
    (peer, dscp): (Peer, Dscp),
    (to_send, has_spoken): (&mut Receiver<Vec<u8>>, &AtomicBool),
    inbound: &Arc<impl Inbound>,
) {
    if peer.transport == Transport::Tcp {
        let stream = match accepted {
            Some(stream) => Some(stream),
            None => connect(peer, dscp).await,
        };
        if let Some(stream) = stream {
            let _ended = serve_stream(stream, peer, (to_send, has_spoken), inbound).await;
        }
        return;
    }
    let opened = match accepted {
        // The channel closes when the connection has to make room for another.
        Some(stream) => tokio::select! {
            opened = accept_tls(stream, inbound) => opened,
            _ = to_send.recv() => return,
        },
        None => connect_tls(peer, dscp, inbound).await,
    };
    let failure = match opened {
        // In TLS 1.3, a server refuses our certificate after the handshake.
        Ok(Some(stream)) => serve_stream(stream, peer, (to_send, has_spoken), inbound)
            .await
            .err()
            .filter(|error| error.kind() == io::ErrorKind::InvalidData),
        Ok(None) => None,
        Err(error) => Some(error),
    };
    failure.iter().for_each(|error| inbound.tls_failed(peer.remote, error));
}

async fn connect(peer: Peer, dscp: Dscp) -> Option<TcpStream> {
    timeout(CONNECT_TIMEOUT, open_tcp(peer.local, peer.remote, dscp)).await.ok()?.ok()
}

/// None if the client sends nothing, as a load balancer's health check does.
async fn accept_tls(
    stream: TcpStream,
    inbound: &Arc<impl Inbound>,
) -> io::Result<Option<TlsStream<TcpStream>>> {
    if !matches!(timeout(CLIENT_TIMEOUT, stream.peek(&mut [0])).await, Ok(Ok(1))) {
        return Ok(None);
    }
    Ok(Some(timeout(CLIENT_TIMEOUT, inbound.tls_acceptor()?.accept(stream)).await??.into()))
}

/// None if TCP cannot be opened.
async fn connect_tls(
    peer: Peer,
    dscp: Dscp,
    inbound: &Arc<impl Inbound>,
) -> io::Result<Option<TlsStream<TcpStream>>> {
    let client = inbound.tls_client(peer.remote)?;
    for remote in [peer.remote].into_iter().chain(client.fallback) {
        if let Some(stream) = connect(Peer { remote, ..peer }, dscp).await {
            return Ok(Some(timeout(SERVER_TIMEOUT, client.connect(stream)).await??.into()));
        }
    }
    Ok(None)
}
