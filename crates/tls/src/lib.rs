//! The one place that chooses the cryptography of TLS.
//!
//! It is ring, which the program needs anyway. AWS-LC would add post-quantum key exchange, and a large C library to every build.

use rustls::crypto::CryptoProvider;

/// The algorithms for a TLS configuration.
#[must_use]
#[expect(deprecated, reason = "rustls deprecates ring for its lack of post-quantum algorithms")]
pub fn provider() -> CryptoProvider {
    rustls::crypto::ring::default_provider()
}

/// Makes [`provider`] the default of libraries that build their own configuration. It may be called again.
pub fn install() {
    let _installed_before = provider().install_default();
}
