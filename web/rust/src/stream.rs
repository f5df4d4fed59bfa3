//! The way to a node: TCP, and TLS over it where the address begins with `https://`.
//!
//! Owns whom a client believes: what the machine trusts, or the file that `SSL_CERT_FILE` names.

use std::io;
use std::sync::Arc;

use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::rustls::crypto::ring;
use tokio_rustls::rustls::pki_types::ServerName;
use tokio_rustls::rustls::{ClientConfig, RootCertStore};

const SECURED: &str = "https://";
const PLAIN: &str = "http://";

/// Either way.
pub(crate) trait Stream: AsyncRead + AsyncWrite + Unpin + Send {}

impl<T: AsyncRead + AsyncWrite + Unpin + Send> Stream for T {}

/// A server as it is kept: host and port, behind `https://` if it is to be secured, and then a proxy's path.
pub(crate) fn address(server: &str) -> String {
    let server = server.trim_end_matches('/');
    let (scheme, rest, port) = match server.strip_prefix(SECURED) {
        Some(rest) => (SECURED, rest, 443),
        None => ("", server.strip_prefix(PLAIN).unwrap_or(server), 80),
    };
    let (host, path) = (host(rest), prefix(rest));
    let has_port = host.rsplit_once(':').is_some_and(|(_, port)| port.parse::<u16>().is_ok());
    if has_port { format!("{scheme}{host}{path}") } else { format!("{scheme}{host}:{port}{path}") }
}

/// Another node that `server` names: it is spoken to in the same way.
pub(crate) fn beside(server: &str, other: &str) -> String {
    let scheme = if server.starts_with(SECURED) { SECURED } else { "" };
    address(&format!("{scheme}{other}"))
}

/// The host and the port, as requests name them.
pub(crate) fn host(server: &str) -> &str {
    host_and_prefix(server).0
}

/// The path below which a proxy serves the node, or nothing.
pub(crate) fn prefix(server: &str) -> &str {
    host_and_prefix(server).1
}

fn host_and_prefix(server: &str) -> (&str, &str) {
    let rest = server.strip_prefix(SECURED).unwrap_or(server);
    rest.split_at(rest.find('/').unwrap_or(rest.len()))
}

/// Connects, and secures the connection if it is to be.
pub(crate) async fn connect(server: &str) -> io::Result<Box<dyn Stream>> {
    let host = host(server);
    let stream = TcpStream::connect(host).await?;
    if !server.starts_with(SECURED) {
        return Ok(Box::new(stream));
    }
    let name = host.rsplit_once(':').map_or(host, |(name, _)| name).trim_matches(['[', ']']);
    let name = ServerName::try_from(name.to_owned()).map_err(io::Error::other)?;
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(rustls_native_certs::load_native_certs().certs);
    #[expect(
        deprecated,
        reason = "ring has no post-quantum algorithms, but AWS-LC is a large C library"
    )]
    let builder = ClientConfig::builder_with_provider(Arc::new(ring::default_provider()));
    let builder = builder.with_safe_default_protocol_versions().map_err(io::Error::other)?;
    let config = builder.with_root_certificates(roots).with_no_client_auth();
    Ok(Box::new(TlsConnector::from(Arc::new(config)).connect(name, stream).await?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_is_host_and_port_and_says_whether_it_is_secured() {
        for (given, kept) in [
            ("127.0.0.1:8080", "127.0.0.1:8080"),
            ("http://desk.lan/", "desk.lan:80"),
            ("https://desk.lan", "https://desk.lan:443"),
            ("https://[::1]:8443/", "https://[::1]:8443"),
            ("https://[::1]", "https://[::1]:443"),
            ("https://desk.lan/calls/", "https://desk.lan:443/calls"),
            ("http://desk.lan:81/a/b", "desk.lan:81/a/b"),
        ] {
            assert_eq!(address(given), kept);
        }
        assert_eq!(beside("https://desk.lan:443", "10.0.0.2:8080"), "https://10.0.0.2:8080");
        assert_eq!(beside("10.0.0.1:8080", "10.0.0.2:8080"), "10.0.0.2:8080");
    }
}
