//! Checks a SIP server's certificate as a browser would, unless the trunk's `tls_authority` holds that very certificate.
//!
//! Gateways often have a self-signed certificate without a usable name. Pinning it is safe, and spares us a switch that
//! turns verification off. Many of those certificates are X.509 version 1, which webpki cannot read, so the handshake's
//! signature is checked with their key here.

use std::io;
use std::sync::{Arc, LazyLock};

use rustls::client::WebPkiServerVerifier;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::verify_tls13_signature_with_raw_key;
use rustls::pki_types::{CertificateDer, ServerName, SignatureVerificationAlgorithm, UnixTime};
use rustls::{CertificateError, DigitallySignedStruct, Error, RootCertStore, SignatureScheme};
use x509_parser::prelude::{FromDer as _, SubjectPublicKeyInfo, X509Certificate, X509Version};

static SYSTEM_ROOTS: LazyLock<Arc<RootCertStore>> =
    LazyLock::new(|| store(&rustls_native_certs::load_native_certs().certs));

#[derive(Debug)]
pub(super) struct Verifier {
    pinned: Vec<CertificateDer<'static>>,
    chains: Arc<WebPkiServerVerifier>,
}

impl Verifier {
    /// Trusts only these certificates, or else the machine's authorities.
    pub(super) fn new(trusted: Option<Vec<CertificateDer<'static>>>) -> io::Result<Self> {
        let roots = trusted.as_deref().map_or_else(|| Arc::clone(&SYSTEM_ROOTS), store);
        let chains =
            WebPkiServerVerifier::builder_with_provider(roots, Arc::new(tandem_tls::provider()))
                .build();
        let chains = chains.map_err(|_| {
            io::Error::other(
                "every authority is unknown: install ca-certificates, or set tls_authority",
            )
        })?;
        Ok(Self { pinned: trusted.unwrap_or_default(), chains })
    }

    /// The key of a certificate that is pinned and of version 1.
    fn version_1_key(&self, certificate: &CertificateDer<'_>) -> Option<SubjectPublicKeyInfo<'_>> {
        let pinned = self.pinned.iter().find(|pinned| pinned[..] == certificate[..])?;
        let (_, read) = X509Certificate::from_der(pinned).ok()?;
        (read.version() == X509Version::V1).then_some(read.tbs_certificate.subject_pki)
    }
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        certificate: &CertificateDer<'_>,
        chain: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        ocsp: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        if self.pinned.iter().any(|pinned| pinned[..] == certificate[..]) {
            return Ok(ServerCertVerified::assertion());
        }
        self.chains.verify_server_cert(certificate, chain, name, ocsp, now)
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let Some(key) = self.version_1_key(certificate) else {
            return self.chains.verify_tls12_signature(message, certificate, signature);
        };
        // A scheme of TLS 1.2 does not name the curve, so it has several algorithms.
        let schemes = tandem_tls::provider().signature_verification_algorithms.mapping.iter();
        let of_scheme = schemes.filter(|(scheme, _)| *scheme == signature.scheme);
        let mut algorithms = of_scheme.flat_map(|(_, algorithms)| algorithms.iter());
        algorithms
            .any(|algorithm| has_signed(&key, *algorithm, message, signature.signature()))
            .then(HandshakeSignatureValid::assertion)
            .ok_or_else(|| CertificateError::BadSignature.into())
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let Some(key) = self.version_1_key(certificate) else {
            return self.chains.verify_tls13_signature(message, certificate, signature);
        };
        let algorithms = tandem_tls::provider().signature_verification_algorithms;
        verify_tls13_signature_with_raw_key(message, &key.raw.into(), signature, &algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.chains.supported_verify_schemes()
    }
}

fn has_signed(
    key: &SubjectPublicKeyInfo<'_>,
    algorithm: &dyn SignatureVerificationAlgorithm,
    message: &[u8],
    signature: &[u8],
) -> bool {
    let (kind, bits) = (algorithm.public_key_alg_id(), &*key.subject_public_key.data);
    // The kind of key stands before the key itself.
    let head = &key.raw[..key.raw.len().saturating_sub(bits.len())];
    head.windows(kind.len()).any(|bytes| bytes == &*kind)
        && algorithm.verify_signature(bits, message, signature).is_ok()
}

fn store(certificates: &[CertificateDer<'static>]) -> Arc<RootCertStore> {
    let mut store = RootCertStore::empty();
    store.add_parsable_certificates(certificates.iter().cloned());
    Arc::new(store)
}
