//! The cluster's certificate authority, this node's certificate, and the TLS settings that use them.
//!
//! Every node derives the authority from the secret and issues its own certificate, for a key that exists only in memory.
//! Dates are not checked. They would stop nobody who has the secret, and a node with a wrong clock must still reach the others,
//! from which it learns the time.

use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use rcgen::{
    BasicConstraints, CertificateParams, CertifiedIssuer, DnType, IsCa, KeyPair, PKCS_ED25519,
};
use ring::hkdf;
use rustls::client::{ResolvesClientCert, Resumption, verify_server_name};
use rustls::crypto::ring::{cipher_suite, sign};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::{ClientHello, ParsedCertificate, ResolvesServerCert, WebPkiClientVerifier};
use rustls::sign::CertifiedKey;
use rustls::time_provider::TimeProvider;
use rustls::version::TLS13;
use rustls::{ClientConfig, RootCertStore, ServerConfig, SignatureScheme};

use crate::{lock, random};

/// Separates the authority's key from other uses of the secret.
const PURPOSE: &[u8] = b"tandem node authority 1";

/// Never resolves (RFC 6761 §6.4). Nodes are reached by their addresses.
const DOMAIN: &str = ".tandem.invalid";

/// What precedes the 32 bytes of an Ed25519 key in PKCS #8 (RFC 8410 §7).
const PKCS8_PREFIX: &[u8] = b"\x30\x2e\x02\x01\x00\x30\x05\x06\x03\x2b\x65\x70\x04\x22\x04\x20";

/// A handshake gets a new key and certificate if the last ones are this old.
const RENEW_AFTER: Duration = Duration::from_secs(3_600);

type Authority = CertifiedIssuer<'static, KeyPair>;

/// The name in a node's certificate.
pub fn node_name(node: u64) -> String {
    format!("node-{node}{DOMAIN}")
}

/// Whether a TLS client asks for a node, not for the name that browsers use.
pub fn is_node_name(name: &str) -> bool {
    name.ends_with(DOMAIN)
}

/// Whether a verified certificate names this node.
pub fn is_certificate_of(certificate: &CertificateDer<'_>, node: u64) -> bool {
    let name = ServerName::try_from(node_name(node)).ok();
    let parsed = ParsedCertificate::try_from(certificate).ok();
    parsed.zip(name).is_some_and(|(parsed, name)| verify_server_name(&parsed, &name).is_ok())
}

pub(crate) fn configure(
    node: u64,
    secrets: &[&[u8]],
    recovery: &str,
) -> (Arc<ClientConfig>, Arc<ServerConfig>) {
    let own = authority(secrets.first().copied().unwrap_or(&random::<32>()), recovery);
    let others = secrets.iter().skip(1).map(|secret| authority(secret, recovery).der().clone());
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(others.chain([own.der().clone()]));
    let identity = Arc::new(Identity { node, authority: own, issued: Mutex::default() });
    let mut provider = tandem_tls::provider();
    provider.cipher_suites = vec![cipher_suite::TLS13_AES_128_GCM_SHA256];
    let (roots, provider) = (Arc::new(roots), Arc::new(provider));

    let mut client = ClientConfig::builder_with_details(provider.clone(), Arc::new(FixedTime))
        .with_protocol_versions(&[&TLS13])
        .expect("ring has TLS 1.3")
        .with_root_certificates(roots.clone())
        .with_client_cert_resolver(identity.clone());
    client.resumption = Resumption::disabled();
    let verifier = WebPkiClientVerifier::builder_with_provider(roots, provider.clone()).build();
    let mut server = ServerConfig::builder_with_details(provider, Arc::new(FixedTime))
        .with_protocol_versions(&[&TLS13])
        .expect("ring has TLS 1.3")
        .with_client_cert_verifier(verifier.expect("there is an authority"))
        .with_cert_resolver(identity);
    server.send_tls13_tickets = 0;
    (Arc::new(client), Arc::new(server))
}

fn authority(secret: &[u8], recovery: &str) -> Authority {
    let (mut seed, info) = ([0; 32], [recovery.as_bytes()]);
    let extracted = hkdf::Salt::new(hkdf::HKDF_SHA256, PURPOSE).extract(secret);
    let filled = extracted.expand(&info, hkdf::HKDF_SHA256).and_then(|key| key.fill(&mut seed));
    filled.expect("SHA-256 gives 32 bytes");
    let pkcs8 = [PKCS8_PREFIX, &seed].concat().into();
    let key = KeyPair::from_pkcs8_der_and_sign_algo(&pkcs8, &PKCS_ED25519)
        .expect("any 32 bytes are an Ed25519 key");
    // With a name of its own, another cluster's authority is reported as unknown, not as a bad signature.
    let id = hex::encode(&key.public_key_raw()[..8]);
    let mut params = CertificateParams::default();
    params.distinguished_name.push(DnType::CommonName, format!("Tandem cluster {id}"));
    params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
    Authority::self_signed(params, key).expect("the parameters are fixed and valid")
}

/// A moment within the validity that rcgen gives every certificate.
#[derive(Debug)]
struct FixedTime;

impl TimeProvider for FixedTime {
    fn current_time(&self) -> Option<UnixTime> {
        Some(UnixTime::since_unix_epoch(Duration::from_secs(1 << 31)))
    }
}

/// This node's certificate, for both ends of connections.
struct Identity {
    node: u64,
    authority: Authority,
    issued: Mutex<Option<(Instant, Arc<CertifiedKey>)>>,
}

impl std::fmt::Debug for Identity {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&node_name(self.node))
    }
}

impl Identity {
    fn at(&self, now: Instant) -> Arc<CertifiedKey> {
        let mut issued = lock(&self.issued);
        issued.take_if(|(at, _)| now.saturating_duration_since(*at) >= RENEW_AFTER);
        Arc::clone(&issued.get_or_insert_with(|| (now, Arc::new(self.issue()))).1)
    }

    fn issue(&self) -> CertifiedKey {
        let key = KeyPair::generate_for(&PKCS_ED25519).expect("the system has random numbers");
        let mut params = CertificateParams::new([node_name(self.node)]).expect("the name is ASCII");
        params.distinguished_name.push(DnType::CommonName, node_name(self.node));
        let certificate =
            params.signed_by(&key, &self.authority).expect("the parameters are valid");
        let key =
            sign::any_eddsa_type(&key.serialize_der().into()).expect("ring reads its own key");
        CertifiedKey::new(vec![certificate.der().clone()], key)
    }
}

impl ResolvesServerCert for Identity {
    fn resolve(&self, _: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        Some(self.at(Instant::now()))
    }
}

impl ResolvesClientCert for Identity {
    fn resolve(&self, _: &[&[u8]], _: &[SignatureScheme]) -> Option<Arc<CertifiedKey>> {
        Some(self.at(Instant::now()))
    }

    fn has_certs(&self) -> bool {
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_certificate_is_renewed_after_an_hour_and_names_only_its_node() {
        let identity = Identity { node: 2, authority: authority(b"s", ""), issued: None.into() };
        let now = Instant::now();
        let [first, same, next] = [0, 3_599, 3_600]
            .map(|seconds| identity.at(now + Duration::from_secs(seconds)).cert[0].clone());
        assert!(first == same && first != next);
        assert!(is_certificate_of(&next, 2) && !is_certificate_of(&next, 3));
    }

    /// Otherwise two releases could not share a cluster. The value was computed with OpenSSL.
    #[test]
    fn the_authority_of_a_secret_never_changes() {
        let key = authority(b"secret", "code").key().public_key_raw()[..8].to_vec();
        assert_eq!(key, 0xaed5_d848_f5e8_5d0b_u64.to_be_bytes());
    }
}
