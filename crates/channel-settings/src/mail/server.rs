//! The address of an IMAP or SMTP server, and the certificate authorities that are trusted for it.

use std::fmt;

use anyhow::{Context as _, Result, ensure};
use rustls::RootCertStore;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;

use super::Security;

/// Where a server is. Its security is never `Auto`.
#[derive(Debug)]
pub struct Server<'a> {
    /// `imap` or `smtp`, with which the keys of its settings begin.
    pub kind: &'static str,
    pub host: &'a str,
    pub port: u16,
    pub security: Security,
}

impl<'a> Server<'a> {
    /// Chooses the encryption by the port if it is `Auto`.
    pub fn new(kind: &'static str, host: &'a str, port: u16, security: Security) -> Self {
        let security = match (security, port) {
            (Security::Auto, 25 | 143 | 587) => Security::Starttls,
            (Security::Auto, _) => Security::Tls,
            (told, _) => told,
        };
        Self { kind, host, port, security }
    }
}

impl fmt::Display for Server<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} at {}:{}", self.kind.to_uppercase(), self.host, self.port)
    }
}

/// The certificates of a PEM text, which may be indented.
pub fn authorities(pem: &str) -> Result<RootCertStore> {
    let pem: String = pem.lines().flat_map(|line| [line.trim(), "\n"]).collect();
    let mut roots = RootCertStore::empty();
    for certificate in CertificateDer::pem_slice_iter(pem.as_bytes()) {
        let added = certificate.ok().and_then(|certificate| roots.add(certificate).ok());
        added.context("a certificate in it is damaged")?;
    }
    ensure!(!roots.is_empty(), "it must be the text from -----BEGIN CERTIFICATE----- on");
    Ok(roots)
}
