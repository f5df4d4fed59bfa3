//! A certificate with its private key, as served to browsers.
//!
//! Parses PEM, and defines the errors for somebody who supplied the wrong files. Does no file I/O.

use std::fmt;
use std::net::IpAddr;
use std::sync::Arc;

use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::sign::CertifiedKey;
use thiserror::Error;
use x509_parser::extensions::GeneralName;
use x509_parser::prelude::{FromDer as _, X509Certificate};

/// How long before its expiry a certificate raises an alarm. ACME certificates are renewed a month before expiry, so renewal
/// has been failing for two weeks by then.
const SOON_MS: u64 = 14 * 86_400_000;

/// A parsed certificate with its private key.
#[derive(Clone)]
pub struct Identity {
    pub(crate) key: Arc<CertifiedKey>,
    /// When it expires, in Unix milliseconds.
    pub expires_ms: u64,
    /// When it became valid.
    pub since_ms: u64,
    /// The names and addresses that it is for.
    pub names: Vec<String>,
    /// The certificate itself, used to compare identities.
    pub der: CertificateDer<'static>,
}

impl fmt::Debug for Identity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Identity").field("names", &self.names).finish_non_exhaustive()
    }
}

impl PartialEq for Identity {
    fn eq(&self, other: &Self) -> bool {
        self.der == other.der
    }
}

/// Why a certificate and key cannot be used.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum IdentityError {
    /// The text has no certificate.
    #[error("there is no certificate in it: it begins with -----BEGIN CERTIFICATE-----")]
    NoCertificate,
    /// The text has no key.
    #[error("there is no key in it, or it is protected by a password")]
    NoKey,
    /// The certificate cannot be read.
    #[error("the certificate is damaged: {0}")]
    Damaged(String),
    /// They do not belong together.
    #[error("the key is not that of the first certificate, or is of a kind that is not known: {0}")]
    NotItsKey(String),
}

impl Identity {
    /// Reads both.
    ///
    /// # Errors
    /// What is wrong with them.
    pub fn read(certificate: &[u8], key: &[u8]) -> Result<Self, IdentityError> {
        let chain: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(certificate).collect();
        let chain = chain.map_err(|error| IdentityError::Damaged(error.to_string()))?;
        let der = chain.first().ok_or(IdentityError::NoCertificate)?.clone();
        let key = PrivateKeyDer::from_pem_slice(key).map_err(|_| IdentityError::NoKey)?;
        let (_, read) = X509Certificate::from_der(&der)
            .map_err(|error| IdentityError::Damaged(error.to_string()))?;
        let ms = |seconds: i64| u64::try_from(seconds).unwrap_or(0) * 1_000;
        let expires_ms = ms(read.validity().not_after.timestamp());
        let since_ms = ms(read.validity().not_before.timestamp());
        let names = names(&read);
        let key = CertifiedKey::from_der(chain, key, &tandem_tls::provider())
            .map_err(|error| IdentityError::NotItsKey(error.to_string()))?;
        Ok(Self { key: Arc::new(key), expires_ms, since_ms, names, der })
    }

    /// When it expires, in words, if it is time to replace it.
    pub(crate) fn expires_soon(&self, now_ms: u64) -> Option<String> {
        match self.expires_ms.checked_sub(now_ms) {
            Some(left) => {
                (left < SOON_MS).then(|| format!("expires in {} days", left / 86_400_000))
            }
            None => Some("has expired".to_owned()),
        }
    }

    /// Whether it is for all of these names.
    #[must_use]
    pub fn is_for(&self, names: &[String]) -> bool {
        names.iter().all(|name| self.names.iter().any(|own| own.eq_ignore_ascii_case(name)))
    }
}

fn names(certificate: &X509Certificate<'_>) -> Vec<String> {
    let Ok(Some(names)) = certificate.subject_alternative_name() else { return Vec::new() };
    // Browsers open nothing else.
    let name = |name: &GeneralName<'_>| {
        if let GeneralName::DNSName(name) = name {
            return Some((*name).to_owned());
        }
        let GeneralName::IPAddress(bytes) = name else { return None };
        let v4 = <[u8; 4]>::try_from(*bytes).map(IpAddr::from);
        let ip = v4.or_else(|_| <[u8; 16]>::try_from(*bytes).map(IpAddr::from));
        ip.ok().map(|ip| ip.to_string())
    };
    names.value.general_names.iter().filter_map(name).collect()
}
