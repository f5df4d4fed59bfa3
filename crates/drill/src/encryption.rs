//! TLS and SRTP of the drill's callers, and the certificate that the nodes show them.

use std::io;
use std::path::Path;
use std::sync::Arc;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;
use rustls::{ClientConfig, RootCertStore};
use tandem_http::https::authority;
use tandem_media::srtp::{Keys, PROTECTED_BYTES_MAX, Session};

use super::addresses::{Addresses, NODES};

pub(crate) const TLS_PORT: u16 = 5061;

/// The nodes' section for the files that [`make_certificate`] writes.
pub(crate) const SECTION: &str =
    "[https]\nplain = true\ncertificate = \"certificate.pem\"\nkey = \"key.pem\"\n\n";

/// A caller's first packets each skip ten minutes of sequence numbers. So its counter has rolled over at least twice
/// before the fault, and the node that takes over cannot guess it.
const SKIPS: u16 = 5;
const SKIP: u16 = 30_000;

/// The SRTP of one call.
#[derive(Debug)]
pub(crate) struct Srtp {
    key: [u8; 30],
    session: Option<Box<Session>>,
    skips: u16,
}

/// Writes the nodes' certificate, and returns what a phone needs to trust it.
pub(crate) fn make_certificate(
    folder: &Path,
    addresses: Addresses,
) -> anyhow::Result<Arc<ClientConfig>> {
    let names = (0..NODES).map(|node| addresses.service(node).to_string()).collect();
    let mut roots = RootCertStore::empty();
    roots.add(
        CertificateDer::from_pem_file(authority::make(folder, &names)?.authority)
            .map_err(io::Error::other)?,
    )?;
    let builder = ClientConfig::builder_with_provider(Arc::new(tandem_tls::provider()));
    Ok(Arc::new(
        builder
            .with_safe_default_protocol_versions()?
            .with_root_certificates(roots)
            .with_no_client_auth(),
    ))
}

impl Srtp {
    pub(crate) fn new() -> Self {
        Self { key: rand::random(), session: None, skips: 0 }
    }

    /// That of a callee, which skips nothing: its first packets may overtake its key.
    pub(crate) fn answering(offer: &str) -> Self {
        let mut srtp = Self { skips: SKIPS, ..Self::new() };
        srtp.learn(offer);
        srtp
    }

    /// Adds our key to a plain description.
    pub(crate) fn describe(&self, plain: &str) -> String {
        let (secure, key) = (plain.replace("RTP/AVP", "RTP/SAVP"), STANDARD.encode(self.key));
        format!("{secure}a=crypto:1 AES_CM_128_HMAC_SHA1_80 inline:{key}\r\n")
    }

    /// Takes the node's key from its first description. A node that changed it later would not be heard.
    pub(crate) fn learn(&mut self, description: &str) {
        let key = description
            .split_once("inline:")
            .and_then(|(_, rest)| STANDARD.decode(rest.get(..40)?).ok()?.try_into().ok());
        if let (None, Some(receive)) = (&self.session, key) {
            self.session = Some(Box::new(Session::new(
                Keys { send: self.key, receive, tag_bytes: 10, mki_bytes: 0 },
                0,
            )));
        }
    }

    pub(crate) fn protect(&mut self, mut packet: Vec<u8>) -> Option<Vec<u8>> {
        let sequence =
            u16::from_be_bytes([packet[2], packet[3]]).wrapping_add(self.skips.wrapping_mul(SKIP));
        packet[2..4].copy_from_slice(&sequence.to_be_bytes());
        self.skips = SKIPS.min(self.skips + 1);
        self.session.as_mut()?.protect(&packet, &mut [0; PROTECTED_BYTES_MAX]).map(<[u8]>::to_vec)
    }

    /// The length of the plain packet. What is not authentic, or repeats an index, is not heard.
    pub(crate) fn unprotect(&mut self, packet: &mut [u8]) -> Option<usize> {
        self.session.as_mut()?.unprotect(packet).ok()
    }
}
