//! Which certificates of the database's server are believed.

use std::path::Path;
use std::sync::Arc;

use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::verify_server_cert_signed_by_trust_anchor;
use rustls::crypto::{CryptoProvider, verify_tls12_signature, verify_tls13_signature};
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::{ClientConfig, DigitallySignedStruct, RootCertStore, SignatureScheme};
use tandem_postgres_address::{Address, Verify};

use crate::database::Error;

/// `authority` is trusted beside the address's own authorities, or else beside the system's.
pub(crate) fn config(address: &Address, authority: Option<&Path>) -> Result<ClientConfig, Error> {
    let provider = Arc::new(tandem_tls::provider());
    let builder = ClientConfig::builder_with_provider(Arc::clone(&provider))
        .with_safe_default_protocol_versions()
        .map_err(|error| Error::Database(format!("cannot be asked by TLS: {error}")))?;
    let files = address.roots.as_deref().into_iter().chain(authority);
    let roots = match address.verify {
        Verify::Nothing => None,
        // Never the system's: anybody can get a certificate from those for some name.
        Verify::Authority => Some(roots(files)?),
        Verify::Name => {
            let mut roots = roots(files)?;
            if address.roots.is_none() {
                roots.add_parsable_certificates(rustls_native_certs::load_native_certs().certs);
            }
            return Ok(builder.with_root_certificates(roots).with_no_client_auth());
        }
    };
    let verifier = Arc::new(AnyName { provider, roots });
    Ok(builder.dangerous().with_custom_certificate_verifier(verifier).with_no_client_auth())
}

fn roots<'a>(files: impl Iterator<Item = &'a Path>) -> Result<RootCertStore, Error> {
    let mut roots = RootCertStore::empty();
    for path in files {
        let wrong = |why: String| Error::Authority { path: path.to_owned(), why };
        let certificates = CertificateDer::pem_file_iter(path)
            .and_then(Iterator::collect::<Result<Vec<_>, _>>)
            .map_err(|error| wrong(error.to_string()))?;
        if roots.add_parsable_certificates(certificates).0 == 0 {
            return Err(wrong("none is readable".into()));
        }
    }
    Ok(roots)
}

/// Believes a certificate for any name. Without roots it believes every one, which is still better than no encryption.
#[derive(Debug)]
struct AnyName {
    provider: Arc<CryptoProvider>,
    roots: Option<RootCertStore>,
}

impl ServerCertVerifier for AnyName {
    fn verify_server_cert(
        &self,
        certificate: &CertificateDer<'_>,
        chain: &[CertificateDer<'_>],
        _: &ServerName<'_>,
        _: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        if let Some(roots) = &self.roots {
            let algorithms = self.provider.signature_verification_algorithms.all;
            let certificate = ParsedCertificate::try_from(certificate)?;
            verify_server_cert_signed_by_trust_anchor(&certificate, roots, chain, now, algorithms)?;
        }
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        let algorithms = &self.provider.signature_verification_algorithms;
        verify_tls12_signature(message, certificate, signed, algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        let algorithms = &self.provider.signature_verification_algorithms;
        verify_tls13_signature(message, certificate, signed, algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.provider.signature_verification_algorithms.supported_schemes()
    }
}
