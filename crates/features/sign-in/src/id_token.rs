//! Verifies an ID token as OpenID Connect Core §3.1.3.7 says. No I/O.
//!
//! The library checks only the signature. Its own verifier parses every standard claim first, and refuses a token for one
//! that we never read, such as an `address` that is a string.

use data_encoding::BASE64URL_NOPAD;
use openidconnect::core::{CoreJsonWebKey, CoreJsonWebKeySet, CoreJwsSigningAlgorithm};
use openidconnect::{JsonWebKey as _, JwsSigningAlgorithm as _};
use serde::Deserialize;
use serde_json::{Map, Value};

use crate::settings::IdentityProvider;

pub(crate) type Claims = Map<String, Value>;

pub(crate) const GOOGLE: &str = "https://accounts.google.com";

pub(crate) struct Verifier<'a> {
    pub(crate) config: &'a IdentityProvider,
    pub(crate) keys: CoreJsonWebKeySet,
    /// Those in the provider's discovery document.
    pub(crate) algorithms: Vec<String>,
}

#[derive(Deserialize)]
struct Header {
    alg: String,
    kid: Option<String>,
    crit: Option<Value>,
}

impl Verifier<'_> {
    /// The subject and all claims of a valid token, or what is wrong with it.
    pub(crate) fn id_token(
        &self,
        token: &str,
        nonce: &str,
        now_ms: u64,
    ) -> Result<(String, Claims), String> {
        let claims = self.signed(token)?;
        let claim = |name: &str| claims.get(name).unwrap_or(&Value::Null);
        let (issuer, client) = (self.config.issuer.as_str(), self.config.client_id.as_str());
        // Google's guide to OpenID Connect allows both forms.
        if claim("iss") != issuer && !(issuer == GOOGLE && claim("iss") == "accounts.google.com") {
            return Err(format!("its issuer is {}, not {issuer}", claim("iss")));
        }
        let audiences =
            claim("aud").as_array().map_or(std::slice::from_ref(claim("aud")), Vec::as_slice);
        if !audiences.iter().any(|audience| audience == client) {
            return Err(format!("its audience is {}, not {client}", claim("aud")));
        }
        // Zitadel lists the project and all its clients as audiences, and names the one that asked in `azp` (its page "Claims").
        let is_shared = audiences.iter().any(|audience| audience != client);
        if (is_shared || !claim("azp").is_null()) && claim("azp") != client {
            return Err(format!("its authorized party (azp) is {}, not {client}", claim("azp")));
        }
        let expires = claim("exp").as_f64().or_else(|| claim("exp").as_str()?.parse().ok());
        let expires = expires.filter(|at| at.is_finite()).ok_or("it has no expiry time")?;
        if expires * 1e3 <= now_ms as f64 {
            return Err("the ID token expired; check the clocks".to_owned());
        }
        if claim("nonce") != nonce {
            return Err("nonce mismatch".to_owned());
        }
        // OpenID Connect Core §2.
        let subject = claim("sub").as_str().filter(|subject| (1..=255).contains(&subject.len()));
        Ok((subject.ok_or("its subject must have 1 to 255 bytes")?.to_owned(), claims))
    }

    /// The claims of a JWT that the provider has signed.
    pub(crate) fn signed(&self, token: &str) -> Result<Claims, String> {
        let parts: Option<Vec<Vec<u8>>> =
            token.split('.').map(|part| BASE64URL_NOPAD.decode(part.as_bytes()).ok()).collect();
        let Some([header, payload, signature]) = parts.as_deref() else {
            return Err("it is not a signed JWT; encrypted tokens are not supported".to_owned());
        };
        let header: Header =
            serde_json::from_slice(header).map_err(|error| format!("its header: {error}"))?;
        // RFC 7515 §4.1.11.
        if header.crit.is_some() {
            return Err("it has critical header fields, which are not supported".to_owned());
        }
        let is_allowed = header.alg != "none" && self.algorithms.contains(&header.alg);
        let algorithm = serde_json::from_value(Value::from(header.alg.as_str())).ok();
        let algorithm: CoreJwsSigningAlgorithm = (algorithm.filter(|_| is_allowed))
            .ok_or_else(|| format!("the algorithm {} is not allowed", header.alg))?;
        let keys = if algorithm.uses_shared_secret() {
            // Never a published key, which anybody could sign with.
            let secret = self.config.secret.iter().map(|secret| secret.reveal());
            Vec::from_iter(
                secret
                    .filter(|secret| !secret.is_empty())
                    .map(|secret| CoreJsonWebKey::new_symmetric(secret.into())),
            )
        } else {
            let is_named = |key: &&CoreJsonWebKey| {
                header.kid.is_none() || key.key_id().map(|id| id.as_str()) == header.kid.as_deref()
            };
            self.keys.keys().iter().filter(is_named).cloned().collect()
        };
        let text = token.rsplit_once('.').unwrap_or_default().0.as_bytes();
        if !keys.iter().any(|key| key.verify_signature(&algorithm, text, signature).is_ok()) {
            return Err("its signature matches none of the provider's keys".to_owned());
        }
        serde_json::from_slice(payload).map_err(|error| format!("its claims: {error}"))
    }
}

#[cfg(test)]
mod tests {
    use ring::hmac;
    use ring::rand::SystemRandom;
    use ring::signature::{ECDSA_P256_SHA256_FIXED_SIGNING as ES256, EcdsaKeyPair, KeyPair as _};
    use serde_json::json;

    use super::*;

    #[test]
    fn odd_claims_and_a_second_audience_are_accepted() {
        for more in [
            json!({ "address": "Berlin", "locale": 7, "updated_at": "today", "amr": "pwd", "phone_number": 110,
                    "email_verified": 1, "name": ["Eva"], "picture": null, "auth_time": "2027-01-04T12:00:00.000Z" }),
            json!({ "aud": ["tandem", "project"], "azp": "tandem" }),
            json!({ "aud": ["tandem"], "exp": "2000" }),
        ] {
            assert_eq!(verified(&more, signed_by(&KEY)), Ok("7".to_owned()), "{more}");
        }
    }

    #[test]
    fn a_token_for_somebody_else_or_another_time_is_refused() {
        for (more, why) in [
            (
                json!({ "aud": ["tandem", "wiki"] }),
                "its authorized party (azp) is null, not tandem",
            ),
            (
                json!({ "aud": ["tandem", "wiki"], "azp": "wiki" }),
                r#"its authorized party (azp) is "wiki", not tandem"#,
            ),
            (json!({ "aud": "wiki", "azp": "tandem" }), r#"its audience is "wiki", not tandem"#),
            (json!({ "aud": [] }), "its audience is [], not tandem"),
            (
                json!({ "iss": "accounts.google.com" }),
                r#"its issuer is "accounts.google.com", not https://id.example"#,
            ),
            (json!({ "exp": 1000 }), "the ID token expired; check the clocks"),
            (json!({ "exp": "NaN" }), "it has no expiry time"),
            (json!({ "nonce": null }), "nonce mismatch"),
            (json!({ "sub": "" }), "its subject must have 1 to 255 bytes"),
        ] {
            assert_eq!(verified(&more, signed_by(&KEY)), Err(why.to_owned()));
        }
    }

    #[test]
    fn only_the_providers_signature_counts() {
        let wrong = Err("its signature matches none of the provider's keys".to_owned());
        let by_secret = |secret: &'static str| {
            ("HS256", move |text: &[u8]| {
                hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, secret.as_bytes()), text)
                    .as_ref()
                    .to_vec()
            })
        };
        let plain = json!({});
        assert_eq!(verified(&plain, signed_by(&new_key())), wrong);
        assert_eq!(verified(&plain, by_secret("the secret")), Ok("7".to_owned()));
        assert_eq!(verified(&plain, by_secret("published")), wrong);
        for algorithm in ["none", "HS512"] {
            let unsigned = verified(&plain, (algorithm, |_: &[u8]| Vec::new()));
            assert_eq!(unsigned, Err(format!("the algorithm {algorithm} is not allowed")));
        }
    }

    static KEY: std::sync::LazyLock<EcdsaKeyPair> = std::sync::LazyLock::new(new_key);

    fn new_key() -> EcdsaKeyPair {
        let der = EcdsaKeyPair::generate_pkcs8(&ES256, &SystemRandom::new()).unwrap();
        EcdsaKeyPair::from_pkcs8(&ES256, der.as_ref(), &SystemRandom::new()).unwrap()
    }

    fn signed_by(key: &EcdsaKeyPair) -> (&'static str, impl Fn(&[u8]) -> Vec<u8>) {
        ("ES256", |text: &[u8]| key.sign(&SystemRandom::new(), text).unwrap().as_ref().to_vec())
    }

    /// The subject of a usual token with these changes, at second 1,000.
    fn verified(
        more: &Value,
        (algorithm, sign): (&str, impl Fn(&[u8]) -> Vec<u8>),
    ) -> Result<String, String> {
        let encode = |bytes: &[u8]| BASE64URL_NOPAD.encode(bytes);
        let config = json!({ "id": "x", "issuer": "https://id.example", "client_id": "tandem", "secret": "the secret" });
        let (x, y) = KEY.public_key().as_ref()[1..].split_at(32);
        let keys = json!({ "keys": [
            { "kty": "EC", "crv": "P-256", "x": encode(x), "y": encode(y) },
            { "kty": "oct", "k": encode(b"published") },
        ] });
        let verifier = Verifier {
            config: &serde_json::from_value(config).unwrap(),
            keys: serde_json::from_value(keys).unwrap(),
            algorithms: ["ES256", "HS256", "none"].map(str::to_owned).into(),
        };
        let mut claims = json!({ "iss": "https://id.example", "aud": "tandem", "sub": "7", "exp": 2000, "nonce": "n" });
        claims.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        let text = [json!({ "alg": algorithm }), claims]
            .map(|part| encode(part.to_string().as_bytes()))
            .join(".");
        let token = format!("{text}.{}", encode(&sign(text.as_bytes())));
        verifier.id_token(&token, "n", 1_000_000).map(|(subject, _)| subject)
    }
}
