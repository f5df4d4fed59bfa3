//! The settings that SMPP and CMPP have in common: where to connect, and how fast to send.

use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, ServerName};

use super::violations;

/// Where a service listens.
#[derive(Debug)]
pub struct Peer {
    pub host: String,
    pub port: u16,
    /// With TLS: the certificates to trust, in PEM. Empty: those of the system.
    pub tls: Option<String>,
}

impl Peer {
    pub(super) fn problems(&self) -> Vec<String> {
        let is_pem = |pem: &String| pem.is_empty() || !certificates(pem).is_empty();
        let is_host = ServerName::try_from(self.host.as_str()).is_ok();
        violations([
            (is_host, "host must be a name or an IP address, without a port"),
            (self.port != 0, "port must not be 0"),
            (
                self.tls.as_ref().is_none_or(is_pem),
                "trusted_certificates holds no certificate in PEM",
            ),
        ])
    }
}

/// The limits and intervals of a session. [`super::Smpp`] describes them.
#[derive(Clone, Copy, Debug)]
pub struct Tuning {
    pub window: u16,
    pub parts_per_second: u16,
    pub keep_alive_seconds: u16,
    pub parts_wait_seconds: u16,
}

impl Tuning {
    pub(super) fn problems(self) -> Vec<String> {
        let within = |value, max| (1..=max).contains(&value);
        violations([
            (within(self.window, 500), "window must be from 1 to 500"),
            (within(self.keep_alive_seconds, 600), "keep_alive_seconds must be from 1 to 600"),
            (within(self.parts_wait_seconds, 3600), "parts_wait_seconds must be from 1 to 3600"),
        ])
    }
}

/// The valid certificates in a PEM text, which may be indented.
pub fn certificates(pem: &str) -> Vec<CertificateDer<'static>> {
    let lines: String = pem.lines().flat_map(|line| [line.trim(), "\n"]).collect();
    CertificateDer::pem_slice_iter(lines.as_bytes()).flatten().collect()
}
