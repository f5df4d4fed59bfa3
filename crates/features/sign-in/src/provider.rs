//! Talks to an OpenID Connect provider: discovery, the authorization URL, and from a code to verified claims.
//!
//! The discovery document and the keys are fetched for each sign-in, so a rotated or withdrawn key takes effect at once.
//! Only the fields that we need are read, so an odd value in another one refuses nobody.

use std::time::Duration;

use openidconnect::url::form_urlencoded;
use openidconnect::{CsrfToken, Nonce, PkceCodeChallenge, RedirectUrl};
use reqwest::header::{ACCEPT, CONTENT_TYPE};
use reqwest::{Client, RequestBuilder, Url};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use tandem_api::configuration::TestResult;
use tandem_center::names::tidied;
use tandem_outgoing::{Refusal, describe, hide_passwords};
use tandem_protocol::error::ErrorBody;
use tokio::sync::Semaphore;

use crate::errors;
use crate::id_token::{Claims, GOOGLE, Verifier};
use crate::mapping::Profile;
use crate::settings::{IdentityProvider, is_confidential};

/// For one request, with its wait for a turn.
const TIMEOUT: Duration = Duration::from_secs(5);

/// Bytes of an answer. A longer one fails the sign-in.
const ANSWER_BYTES_MAX: usize = 1 << 20;

/// Requests to providers at a time. Anybody can start a sign-in, so more must wait.
static TURNS: Semaphore = Semaphore::const_new(64);

/// The random values that tie a provider's answer to one request.
#[derive(Serialize, Deserialize)]
pub(crate) struct Challenge {
    pub(crate) state: String,
    nonce: Nonce,
    verifier: String,
    redirect: RedirectUrl,
}

/// OpenID Connect Discovery §3.
#[derive(Deserialize)]
struct Metadata {
    issuer: String,
    authorization_endpoint: Url,
    token_endpoint: Url,
    jwks_uri: Url,
    userinfo_endpoint: Option<String>,
    token_endpoint_auth_methods_supported: Option<Vec<String>>,
    id_token_signing_alg_values_supported: Vec<String>,
}

/// The answer of the token endpoint (RFC 6749 §5.1 and §5.2).
#[derive(Deserialize)]
struct Tokens {
    id_token: Option<String>,
    access_token: Option<String>,
    error: Option<String>,
    error_description: Option<String>,
}

/// A provider that has just answered.
pub(crate) struct Provider<'a> {
    config: &'a IdentityProvider,
    client: Client,
    metadata: Metadata,
    verifier: Verifier<'a>,
}

impl<'a> Provider<'a> {
    pub(crate) async fn discover(config: &'a IdentityProvider) -> Result<Self, ErrorBody> {
        // A code can be sent only once, so it must not meet a connection that the provider has just closed.
        // The limit of `send` ends first, because its error says how long we waited.
        let mut builder = tandem_outgoing::client(TIMEOUT * 2).idle_max(0);
        if let Some(pem) = &config.ca_pem {
            let found = tandem_outgoing::certificates(pem.as_bytes());
            builder = builder.only_authorities(found.map_err(|why| failed("ca_pem", why))?);
        }
        let client = builder.build().map_err(|error| failed("HTTP", describe(&error)))?;
        let issuer = config.issuer.as_str();
        let url = format!("{}/.well-known/openid-configuration", issuer.trim_end_matches('/'));
        let metadata: Metadata = send(client.get(url)).await?.json()?;
        if metadata.issuer != issuer {
            return Err(failed(issuer, format!("it calls its issuer {}", metadata.issuer)));
        }
        let keys = send(client.get(metadata.jwks_uri.clone())).await?.json()?;
        let algorithms = metadata.id_token_signing_alg_values_supported.clone();
        Ok(Self { config, client, metadata, verifier: Verifier { config, keys, algorithms } })
    }

    /// Where to send the browser. With `other_account`, the provider asks who is there although it has a session.
    pub(crate) fn authorize(
        self,
        redirect: RedirectUrl,
        other_account: bool,
    ) -> (String, Challenge) {
        let (challenge, verifier) = PkceCodeChallenge::new_random_sha256();
        let (state, nonce) = (CsrfToken::new_random().into_secret(), Nonce::new_random());
        let scopes = self.config.scopes.iter().map(String::as_str).filter(|of| *of != "openid");
        let scope = Vec::from_iter(["openid"].into_iter().chain(scopes)).join(" ");
        // OpenID Connect Core §3.1.2.1. Google's guide does not list `login`.
        let prompt = if self.config.issuer.as_str() == GOOGLE { "select_account" } else { "login" };
        let mut url = self.metadata.authorization_endpoint;
        url.query_pairs_mut()
            .extend_pairs([
                ("response_type", "code"),
                ("client_id", &self.config.client_id),
                ("redirect_uri", redirect.as_str()),
                ("scope", &scope),
                ("state", &state),
                ("nonce", nonce.secret()),
                ("code_challenge", challenge.as_str()),
                ("code_challenge_method", "S256"),
            ])
            .extend_pairs(other_account.then_some(("prompt", prompt)));
        (url.into(), Challenge { state, nonce, verifier: verifier.into_secret(), redirect })
    }

    /// Who has signed in.
    pub(crate) async fn redeem(
        &self,
        code: &str,
        challenge: &Challenge,
        now_ms: u64,
    ) -> Result<Profile, ErrorBody> {
        let proof =
            [("redirect_uri", challenge.redirect.as_str()), ("code_verifier", &challenge.verifier)];
        let tokens = self.exchange(code, &proof).await?;
        match tokens.error.as_deref() {
            Some("invalid_grant") => return Err(errors::sso_replayed()),
            Some(error) => {
                let text = format!("{error} {}", tokens.error_description.unwrap_or_default());
                return Err(errors::sso_provider_refused(tidied(&text)));
            }
            None => (),
        }
        let token =
            tokens.id_token.ok_or_else(|| errors::sso_token_invalid("there is no ID token"))?;
        let verified = self.verifier.id_token(&token, challenge.nonce.secret(), now_ms);
        let (subject, claims) = verified.map_err(|why| errors::sso_token_invalid(tidied(&why)))?;
        let identity = format!("{}#{subject}", self.config.issuer);
        let mut profile = Profile { identity, claims, userinfo_failure: None };
        if !profile.is_complete(self.config)
            && let Some((url, token)) =
                self.metadata.userinfo_endpoint.as_ref().zip(tokens.access_token)
        {
            match self.userinfo(url, &token, &subject).await {
                Ok(claims) => profile.add(claims),
                // AD FS refuses an access token that is for another resource (MSIS9921), and would give only `sub` anyway.
                Err(error) => {
                    tracing::info!(why = %error.message, "a sign-in goes on without userinfo");
                    profile.userinfo_failure = Some(error);
                }
            }
        }
        Ok(profile)
    }

    async fn exchange(&self, code: &str, proof: &[(&str, &str)]) -> Result<Tokens, ErrorBody> {
        let mut form = form_urlencoded::Serializer::new(String::new());
        form.extend_pairs([("grant_type", "authorization_code"), ("code", code)])
            .extend_pairs(proof);
        let mut request = self.client.post(self.metadata.token_endpoint.clone());
        let methods = self.metadata.token_endpoint_auth_methods_supported.as_ref();
        let has_basic = methods.is_none_or(|all| all.iter().any(|of| of == "client_secret_basic"));
        let (id, secret) =
            (&self.config.client_id, self.config.secret.as_ref().map(|of| of.reveal()));
        if let Some(secret) = secret.filter(|_| has_basic) {
            // RFC 6749 §2.3.1.
            let encoded =
                |text: &str| String::from_iter(form_urlencoded::byte_serialize(text.as_bytes()));
            request = request.basic_auth(encoded(id), Some(encoded(secret)));
        } else {
            form.append_pair("client_id", id).extend_pairs(secret.map(|of| ("client_secret", of)));
        }
        let request = request.header(CONTENT_TYPE, "application/x-www-form-urlencoded");
        let answer = send(request.body(form.finish())).await?;
        let refusal = serde_json::from_slice::<Tokens>(&answer.body).ok();
        refusal.filter(|tokens| tokens.error.is_some()).map_or_else(|| answer.json(), Ok)
    }

    /// OpenID Connect Core §5.3.2: JSON or a signed JWT, about the ID token's subject.
    async fn userinfo(&self, url: &str, token: &str, subject: &str) -> Result<Claims, ErrorBody> {
        let answer = send(self.client.get(url).bearer_auth(token)).await?;
        let text = String::from_utf8_lossy(answer.body.trim_ascii());
        let claims = match answer.refusal.is_none() && !text.starts_with('{') {
            true => self.verifier.signed(&text).map_err(|why| failed(url, why))?,
            false => answer.json()?,
        };
        if claims.get("sub").and_then(Value::as_str) != Some(subject) {
            return Err(failed(url, "it describes somebody else than the ID token"));
        }
        Ok(claims)
    }
}

tandem_center::diagnostics! {
    sso_test_discovered(): "the provider's settings and signing keys were found", "已获取身份提供方的配置和签名密钥";
    sso_test_client_wrong(): "the provider rejects the client ID or the secret", "身份提供方拒绝了客户端 ID 或密钥";
    sso_test_client_not_rejected(): "the client ID and the secret were not rejected; sign in once to check the rest", "客户端 ID 和密钥未被拒绝；其余设置请通过一次实际登录来确认";
}

/// Redeems a made-up code. The error then tells a wrong client from a wrong code (RFC 6749 §5.2).
pub(crate) async fn test(config: &IdentityProvider) -> Vec<TestResult> {
    let provider = match Provider::discover(config).await {
        Ok(provider) => provider,
        Err(error) => return vec![Err(error.into())],
    };
    let client = match provider.exchange("test", &[]).await {
        Ok(Tokens { error: Some(error), .. })
            if ["invalid_client", "unauthorized_client"].contains(&&*error) =>
        {
            Err(sso_test_client_wrong().into())
        }
        Ok(_) => Ok(sso_test_client_not_rejected().into()),
        Err(error) => Err(error.into()),
    };
    vec![Ok(sso_test_discovered().into()), client]
}

fn failed(place: &str, why: impl std::fmt::Display) -> ErrorBody {
    errors::sso_provider_failed(tidied(&format!("{}: {why}", hide_passwords(place))))
}

struct Answer {
    url: String,
    /// None for a success.
    refusal: Option<Refusal>,
    body: Vec<u8>,
}

impl Answer {
    fn json<T: DeserializeOwned>(&self) -> Result<T, ErrorBody> {
        match &self.refusal {
            Some(refusal) => Err(failed(&self.url, refusal)),
            None => serde_json::from_slice(&self.body).map_err(|error| failed(&self.url, error)),
        }
    }
}

/// Follows no redirect.
async fn send(request: RequestBuilder) -> Result<Answer, ErrorBody> {
    let (client, request) = request.header(ACCEPT, "application/json").build_split();
    let request = request.map_err(|error| failed("its endpoint", describe(&error)))?;
    let url = request.url().to_string();
    if !is_confidential(request.url()) {
        return Err(failed(&url, "it does not use HTTPS"));
    }
    let exchange = async {
        let _turn = TURNS.acquire().await;
        let response = client.execute(request).await.map_err(|error| describe(&error))?;
        let (status, headers) = (response.status(), response.headers().clone());
        let body = tandem_outgoing::body(response, ANSWER_BYTES_MAX).await;
        let body = body.map_err(|error| error.to_string())?;
        Ok(((!status.is_success()).then(|| Refusal::new(status, &headers, &body)), body))
    };
    let answer = tokio::time::timeout(TIMEOUT, exchange).await;
    let answer = answer.unwrap_or_else(|_| Err(format!("no answer within {TIMEOUT:?}")));
    let (refusal, body) = answer.map_err(|why| failed(&url, why))?;
    Ok(Answer { url, refusal, body })
}
