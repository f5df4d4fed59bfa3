//! TLS for SIP: which certificates this node shows and trusts, and why a handshake failed.
//!
//! Phones see the certificate of `[https]`. A trunk has its own client certificate, because public authorities no longer
//! issue certificates that clients may use. A trunk's files are read for each connection, so a renewal needs no restart.

mod verifier;

use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::{fs, io};

use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, ServerName};
use rustls::sign::SingleCertAndKey;
use rustls::{AlertDescription as Alert, CertificateError, ClientConfig, Error, ServerConfig};
use tandem_dns::Hop;
use tandem_settings::clock::unix_ms;
use tandem_settings::config::{Config, trunk};
use tandem_sip::wire::Transport;
use tokio::net::TcpStream;
use tokio_rustls::{TlsAcceptor, TlsConnector, client};
use verifier::Verifier;

use crate::certificate::identity::Identity;
use crate::node::Node;
use crate::routes::Routes;
use crate::trunks::Trunk;

/// A bundle of all public authorities has a quarter of this.
const FILE_BYTES_MAX: u64 = 1 << 20;

/// The TLS settings of a trunk.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TrunkTls {
    name: Option<String>,
    authority: Option<PathBuf>,
    /// The client certificate and its key.
    identity: Option<(PathBuf, PathBuf)>,
}

/// How to open one connection.
#[derive(Debug)]
pub struct TlsClient {
    /// The name that the server's certificate must have.
    name: String,
    settings: TrunkTls,
    /// The trunk's server, for a call whose own connection is gone and cannot be opened again.
    pub fallback: Option<SocketAddr>,
}

impl TrunkTls {
    pub fn new(config: &Config, trunk: &trunk::Trunk) -> Self {
        let path = |path: &Option<PathBuf>| path.as_ref().map(|path| config.input(path));
        Self {
            name: trunk.tls_name.as_ref().map(|name| name.as_str().to_owned()),
            authority: path(&trunk.tls_authority),
            identity: path(&trunk.tls_certificate).zip(path(&trunk.tls_key)),
        }
    }

    fn authorities(&self) -> io::Result<Option<Vec<CertificateDer<'static>>>> {
        let Some(file) = &self.authority else { return Ok(None) };
        let found: Vec<_> = CertificateDer::pem_slice_iter(&read(file)?).flatten().collect();
        if found.is_empty() {
            return Err(io::Error::other(format!(
                "{} has no certificate in PEM format",
                file.display()
            )));
        }
        Ok(Some(found))
    }

    fn identity(&self) -> io::Result<Option<Identity>> {
        let Some((certificate, key)) = &self.identity else { return Ok(None) };
        let unusable = |error| {
            io::Error::other(format!("{} with {}: {error}", certificate.display(), key.display()))
        };
        Identity::read(&read(certificate)?, &read(key)?).map(Some).map_err(unusable)
    }

    fn client_config(&self) -> io::Result<ClientConfig> {
        let builder = ClientConfig::builder_with_provider(Arc::new(tandem_tls::provider()))
            .with_safe_default_protocol_versions()
            .map_err(io::Error::other)?
            .dangerous()
            .with_custom_certificate_verifier(Arc::new(Verifier::new(self.authorities()?)?));
        Ok(match self.identity()? {
            Some(identity) => {
                builder.with_client_cert_resolver(Arc::new(SingleCertAndKey::from(identity.key)))
            }
            None => builder.with_no_client_auth(),
        })
    }
}

impl TlsClient {
    pub(crate) fn of(trunk: &Trunk) -> Self {
        let name = trunk.tls.name.clone().unwrap_or_else(|| trunk.next_hop().host().to_owned());
        Self { name, settings: trunk.tls.clone(), fallback: None }
    }

    pub async fn connect(self, stream: TcpStream) -> io::Result<client::TlsStream<TcpStream>> {
        let name = ServerName::try_from(self.name.trim_matches(['[', ']']).to_owned())
            .map_err(io::Error::other)?;
        let config = tokio::task::spawn_blocking(move || self.settings.client_config()).await??;
        TlsConnector::from(Arc::new(config)).connect(name, stream).await
    }
}

impl Node {
    pub(crate) fn tls_acceptor(&self) -> io::Result<TlsAcceptor> {
        if self.https.identity().is_none() {
            return Err(io::Error::other("this node has no certificate yet"));
        }
        let mut config = ServerConfig::builder_with_provider(Arc::new(tandem_tls::provider()))
            .with_safe_default_protocol_versions()
            .map_err(io::Error::other)?
            .with_no_client_auth()
            .with_cert_resolver(self.https.clone());
        // Connections last for days, so sessions are not resumed.
        config.session_storage = Arc::new(rustls::server::NoServerSessionStorage {});
        Ok(TlsAcceptor::from(Arc::new(config)))
    }

    /// The certificate must be for the name that was looked up, not for a server that DNS named (RFC 5922 §7.3).
    pub(crate) fn tls_client(&self, remote: SocketAddr) -> io::Result<TlsClient> {
        let routes = &self.in_force().routes;
        let Some(trunk) = routes.tls_trunk_at(remote) else {
            if let Some(trunk) = self.unsaved_tls_trunk_at(remote) {
                return Ok(TlsClient::of(&trunk));
            }
            let name = routes.names().host_of(Hop { transport: Transport::Tls, address: remote });
            let name = name.unwrap_or_else(|| remote.ip().to_string());
            return Ok(TlsClient { name, settings: TrunkTls::default(), fallback: None });
        };
        let servers =
            routes.servers(trunk, None).unwrap_or_default().into_iter().map(|hop| hop.address);
        let nearest = servers.min_by_key(|server| (*server != remote, server.ip() != remote.ip()));
        Ok(TlsClient {
            fallback: nearest.filter(|server| *server != remote),
            ..TlsClient::of(trunk)
        })
    }

    /// Changed settings apply at once. Otherwise a mistake would show only when the connection is next opened.
    pub(crate) fn follow_tls_settings(&self, before: &Routes) {
        let of = |routes: &Routes, remote| {
            routes
                .tls_trunk_at(remote)
                .map(|trunk| (trunk.tls.clone(), trunk.next_hop().host().to_owned()))
        };
        let now = &self.in_force().routes;
        self.sockets.disconnect_tls(|remote| {
            of(now, remote).is_some_and(|new| of(before, remote) != Some(new))
        });
    }
}

/// The trunks' certificates that cannot be used or expire soon. Reads their files.
pub fn certificate_problems(config: &Config) -> Vec<String> {
    let problem = |trunk: &trunk::Trunk| {
        let tls = TrunkTls::new(config, trunk);
        let problem = match tls.authorities().and_then(|_| tls.identity()) {
            Err(error) => error.to_string(),
            Ok(identity) => {
                format!("its client certificate {}", identity?.expires_soon(unix_ms())?)
            }
        };
        Some(format!("trunk {}: {problem}", trunk.name))
    };
    config.trunk.iter().filter_map(problem).collect()
}

/// The cause of a failure, and what to do about it.
#[expect(
    clippy::wildcard_enum_match_arm,
    reason = "rustls has dozens of errors, and explains the rest itself"
)]
pub(crate) fn explain(error: &io::Error) -> String {
    let Some(error) = error.get_ref().and_then(|inner| inner.downcast_ref::<Error>()) else {
        return match error.kind() {
            io::ErrorKind::UnexpectedEof | io::ErrorKind::ConnectionReset => {
                "it closed the connection during the handshake: check the port, and the certificates of both sides".to_owned()
            }
            io::ErrorKind::TimedOut => "it did not answer the handshake: check that this port speaks TLS".to_owned(),
            _ => error.to_string(),
        };
    };
    let cause = match error {
        Error::InvalidCertificate(
            CertificateError::UnknownIssuer
            | CertificateError::BadSignature
            | CertificateError::Other(_),
        ) => {
            "its certificate is from an unknown authority, or lacks an intermediate: set tls_authority"
        }
        Error::InvalidCertificate(
            CertificateError::Expired | CertificateError::ExpiredContext { .. },
        ) => "its certificate has expired",
        Error::InvalidCertificate(
            CertificateError::NotValidForName | CertificateError::NotValidForNameContext { .. },
        ) => "its certificate is for another name: correct the address, or set tls_name",
        Error::AlertReceived(Alert::CertificateRequired) => {
            "it asks for a client certificate: set tls_certificate and tls_key"
        }
        Error::AlertReceived(Alert::CertificateExpired) => {
            "it says that our certificate has expired"
        }
        Error::AlertReceived(Alert::UnsupportedCertificate) => {
            "our certificate may not be used for this purpose"
        }
        Error::AlertReceived(
            Alert::UnknownCA
            | Alert::BadCertificate
            | Alert::CertificateUnknown
            | Alert::DecryptError,
        ) => "it does not trust our certificate",
        Error::AlertReceived(Alert::HandshakeFailure) => {
            "it asks for a client certificate, or has only outdated ciphers"
        }
        Error::AlertReceived(Alert::ProtocolVersion) | Error::PeerIncompatible(_) => {
            "it needs TLS 1.2 or newer, with ECDHE and AES-GCM or ChaCha20"
        }
        Error::InvalidMessage(_) => "it does not speak TLS on this connection",
        _ => return error.to_string(),
    };
    format!("{cause} ({error})")
}

fn read(file: &Path) -> io::Result<Vec<u8>> {
    let bytes = fs::metadata(file).and_then(|found| {
        match found.is_file() && found.len() <= FILE_BYTES_MAX {
            true => fs::read(file),
            false => Err(io::Error::other("it is not a file of at most 1 MiB")),
        }
    });
    let bytes = bytes
        .map_err(|error| io::Error::other(format!("{} cannot be read: {error}", file.display())))?;
    Ok(bytes.strip_prefix("\u{feff}".as_bytes()).unwrap_or(&bytes).to_vec())
}
