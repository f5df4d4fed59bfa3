//! Talks to an OpenID Connect provider: discovery, the authorization URL, and from a code to verified claims.
//!
//! The discovery document and the keys are fetched for each sign-in, so a rotated or withdrawn key takes effect at once.

use std::collections::BTreeMap;
use std::pin::Pin;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;
use std::{error, io};

use anyhow::{Context as _, ensure};
use data_encoding::BASE64URL_NOPAD;
use openidconnect::core::{
    CoreAuthenticationFlow, CoreClient, CoreClientAuthMethod, CoreErrorResponseType,
    CoreGenderClaim, CoreProviderMetadata, CoreTokenResponse,
};
use openidconnect::{
    AdditionalClaims, AsyncHttpClient, AuthType, AuthorizationCode, ClientId, ClientSecret,
    CsrfToken, EndpointMaybeSet, EndpointNotSet, EndpointSet, HttpRequest, HttpResponse, IssuerUrl,
    Nonce, OAuth2TokenResponse as _, PkceCodeChallenge, PkceCodeVerifier, RedirectUrl,
    RequestTokenError, Scope, TokenResponse as _,
};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use tandem_center::names::tidied;
use tandem_http::directory::TestResult;
use tandem_protocol::error::ErrorBody;
use tandem_settings::config::sign_in::{IdentityProvider, is_confidential};
use tokio::sync::Semaphore;

use crate::errors;
use crate::mapping::Profile;

/// For one request, with its wait for a turn.
const TIMEOUT: Duration = Duration::from_secs(5);

/// Bytes of an answer. A longer one fails the sign-in.
const ANSWER_BYTES_MAX: usize = 1 << 20;

/// Requests to providers at a time. Anybody can start a sign-in, so more must wait.
static TURNS: Semaphore = Semaphore::const_new(64);

/// HTTP clients by their certificate authorities, which are slow to load. When it is full, it is emptied.
static CLIENTS: Mutex<BTreeMap<Option<String>, reqwest::Client>> = Mutex::new(BTreeMap::new());
const CLIENTS_MAX: usize = 16;

type Client = CoreClient<
    EndpointSet,
    EndpointNotSet,
    EndpointNotSet,
    EndpointNotSet,
    EndpointMaybeSet,
    EndpointMaybeSet,
>;

/// The random values that tie a provider's answer to one request.
#[derive(Serialize, Deserialize)]
pub(crate) struct Challenge {
    pub(crate) state: String,
    nonce: Nonce,
    verifier: String,
    redirect: RedirectUrl,
}

#[derive(Debug, Serialize, Deserialize)]
struct OtherClaims {
    #[serde(flatten)]
    claims: Map<String, Value>,
}

impl AdditionalClaims for OtherClaims {}

/// A provider that has just answered.
pub(crate) struct Provider<'a> {
    config: &'a IdentityProvider,
    client: Client,
    web: Web,
}

impl<'a> Provider<'a> {
    pub(crate) async fn discover(config: &'a IdentityProvider) -> Result<Self, ErrorBody> {
        let web = Web::new(config.ca_pem.clone())
            .map_err(|error| errors::sso_provider_failed(causes(&*error)))?;
        let issuer = IssuerUrl::new(config.issuer.to_string()).map_err(failed)?;
        let metadata = CoreProviderMetadata::discover_async(issuer, &web).await.map_err(failed)?;
        let methods = metadata.token_endpoint_auth_methods_supported();
        let has_basic =
            methods.is_none_or(|all| all.contains(&CoreClientAuthMethod::ClientSecretBasic));
        let secret =
            config.secret.as_ref().map(|secret| ClientSecret::new(secret.reveal().to_owned()));
        let client = Client::from_provider_metadata(
            metadata,
            ClientId::new(config.client_id.clone()),
            secret,
        )
        .set_auth_type(if has_basic { AuthType::BasicAuth } else { AuthType::RequestBody });
        Ok(Self { config, client, web })
    }

    /// Where to send the browser.
    pub(crate) fn authorize(self, redirect: RedirectUrl) -> (String, Challenge) {
        let (challenge, verifier) = PkceCodeChallenge::new_random_sha256();
        let scopes = self.config.scopes.iter().filter(|scope| *scope != "openid");
        let client = self.client.set_redirect_uri(redirect.clone());
        let (url, state, nonce) = client
            .authorize_url(
                CoreAuthenticationFlow::AuthorizationCode,
                CsrfToken::new_random,
                Nonce::new_random,
            )
            .add_scopes(scopes.cloned().map(Scope::new))
            .set_pkce_challenge(challenge)
            .url();
        (
            url.into(),
            Challenge {
                state: state.into_secret(),
                nonce,
                verifier: verifier.into_secret(),
                redirect,
            },
        )
    }

    /// Who has signed in.
    pub(crate) async fn redeem(
        &self,
        code: &str,
        challenge: &Challenge,
    ) -> Result<Profile, ErrorBody> {
        let tokens = self.exchange(code, challenge).await?;
        let token =
            tokens.id_token().ok_or_else(|| errors::sso_token_invalid("there is no ID token"))?;
        let verified = token.claims(&self.client.id_token_verifier(), &challenge.nonce);
        let subject =
            verified.map_err(|error| errors::sso_token_invalid(causes(&error)))?.subject();
        // OpenID Connect Core §2.
        if !(1..=255).contains(&subject.len()) {
            return Err(errors::sso_token_invalid("its subject must have 1 to 255 bytes"));
        }
        let claims = payload(&token.to_string())
            .ok_or_else(|| errors::sso_token_invalid("it is not JSON"))?;
        let mut profile =
            Profile { identity: format!("{}#{}", self.config.issuer, **subject), claims };
        if !profile.is_complete(self.config)
            && let Ok(request) =
                self.client.user_info(tokens.access_token().clone(), Some(subject.clone()))
        {
            let info = request.request_async::<OtherClaims, _, CoreGenderClaim>(&self.web).await;
            if let Value::Object(mut claims) =
                serde_json::to_value(info.map_err(failed)?).map_err(failed)?
            {
                claims.append(&mut profile.claims);
                profile.claims = claims;
            }
        }
        Ok(profile)
    }

    async fn exchange(
        &self,
        code: &str,
        challenge: &Challenge,
    ) -> Result<CoreTokenResponse, ErrorBody> {
        let request = self
            .client
            .exchange_code(AuthorizationCode::new(code.to_owned()))
            .map_err(failed)?
            .set_redirect_uri(std::borrow::Cow::Borrowed(&challenge.redirect))
            .set_pkce_verifier(PkceCodeVerifier::new(challenge.verifier.clone()));
        request.request_async(&self.web).await.map_err(|error| {
            let RequestTokenError::ServerResponse(answer) = &error else { return failed(error) };
            match *answer.error() == CoreErrorResponseType::InvalidGrant {
                true => errors::sso_replayed(),
                false => errors::sso_provider_refused(tidied(&answer.to_string())),
            }
        })
    }
}

tandem_center::diagnostics! {
    sso_test_discovered(): "the provider's settings and signing keys were found", "已获取身份提供方的配置和签名密钥";
    sso_test_client_wrong(): "the provider rejects the client ID or the secret", "身份提供方拒绝了客户端 ID 或密钥";
    sso_test_client_not_rejected(): "the client ID and the secret were not rejected; sign in once to check the rest", "客户端 ID 和密钥未被拒绝；其余设置请通过一次实际登录来确认";
}

/// Redeems a made-up code. The error then tells a wrong client from a wrong code (RFC 6749 §5.2).
pub(crate) async fn test(config: &IdentityProvider) -> Vec<TestResult> {
    use CoreErrorResponseType::{InvalidClient, UnauthorizedClient};
    let provider = match Provider::discover(config).await {
        Ok(provider) => provider,
        Err(error) => return vec![Err(error.into())],
    };
    let answer = match provider.client.exchange_code(AuthorizationCode::new("test".to_owned())) {
        Ok(request) => request.request_async(&provider.web).await,
        Err(error) => return vec![Err(failed(error).into())],
    };
    let client = match answer {
        Err(RequestTokenError::ServerResponse(answer))
            if matches!(answer.error(), InvalidClient | UnauthorizedClient) =>
        {
            Err(sso_test_client_wrong().into())
        }
        Ok(_) | Err(RequestTokenError::ServerResponse(_)) => {
            Ok(sso_test_client_not_rejected().into())
        }
        Err(error) => Err(failed(error).into()),
    };
    vec![Ok(sso_test_discovered().into()), client]
}

/// All claims of a token that has been verified. The library keeps only the standard ones.
fn payload(token: &str) -> Option<Map<String, Value>> {
    serde_json::from_slice(&BASE64URL_NOPAD.decode(token.split('.').nth(1)?.as_bytes()).ok()?).ok()
}

fn failed(error: impl error::Error) -> ErrorBody {
    errors::sso_provider_failed(causes(&error))
}

fn causes(error: &dyn error::Error) -> String {
    let chain = std::iter::successors(Some(error), |error| error.source());
    tidied(&chain.map(ToString::to_string).collect::<Vec<_>>().join(": ")).into_owned()
}

/// HTTP with limits, and without redirects.
struct Web(reqwest::Client);

impl Web {
    fn new(authorities: Option<String>) -> anyhow::Result<Self> {
        let mut clients = CLIENTS.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(client) = clients.get(&authorities) {
            return Ok(Self(client.clone()));
        }
        let _already_chosen = rustls::crypto::ring::default_provider().install_default();
        // A code can be sent only once, so it must not meet a connection that the provider has just closed.
        let builder = || {
            reqwest::Client::builder()
                .redirect(reqwest::redirect::Policy::none())
                .pool_max_idle_per_host(0)
        };
        let client = if let Some(pem) = &authorities {
            let found = reqwest::Certificate::from_pem_bundle(pem.as_bytes()).unwrap_or_default();
            ensure!(!found.is_empty(), "ca_pem holds no certificate");
            builder().tls_certs_only(found).build()?
        } else {
            // A machine without certificate authorities can still use plain HTTP.
            builder().build().or_else(|_| builder().tls_certs_only([]).build())?
        };
        if clients.len() >= CLIENTS_MAX {
            clients.clear();
        }
        clients.insert(authorities, client.clone());
        Ok(Self(client))
    }

    async fn send(&self, request: HttpRequest) -> anyhow::Result<HttpResponse> {
        let request = reqwest::Request::try_from(request)?;
        ensure!(is_confidential(request.url()), "it does not use HTTPS");
        let _turn = TURNS.acquire().await?;
        let mut response = self.0.execute(request).await?;
        let mut answer = HttpResponse::default();
        (*answer.status_mut(), *answer.headers_mut()) =
            (response.status(), response.headers().clone());
        while let Some(chunk) = response.chunk().await? {
            answer.body_mut().extend(chunk);
            ensure!(
                answer.body().len() <= ANSWER_BYTES_MAX,
                "the answer has more than {ANSWER_BYTES_MAX} bytes"
            );
        }
        Ok(answer)
    }
}

impl<'c> AsyncHttpClient<'c> for Web {
    type Error = io::Error;
    type Future = Pin<Box<dyn Future<Output = io::Result<HttpResponse>> + 'c>>;

    fn call(&'c self, request: HttpRequest) -> Self::Future {
        Box::pin(async move {
            let url = request.uri().clone();
            let answer = tokio::time::timeout(TIMEOUT, self.send(request)).await.ok();
            let answer = answer
                .with_context(|| format!("no answer within {TIMEOUT:?}"))
                .and_then(|answer| answer);
            answer.map_err(|error| io::Error::other(format!("{url}: {}", error.root_cause())))
        })
    }
}
