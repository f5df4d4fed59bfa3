//! Turns a stored credential into a header, keeps it out of what services send back, and notes failures for the alarm.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD as BASE64;
use reqwest::header::{AUTHORIZATION, HeaderName, HeaderValue};
use reqwest::{Client, Response, Url};
use tandem_center::diagnostic::Diagnostic;
use tandem_center::flow::HttpRequest;
use tandem_center::flow::secret::MASK;
use tandem_outgoing::{Refusal, describe};
use tandem_protocol::alarm::Kind;
use tandem_settings::config::credentials::{Credential, CredentialKind};
use tandem_settings::config::types::Secret;
use tokio::time::{Instant, timeout, timeout_at};

use super::AskError;
use super::oauth::{self, Tokens};

/// How long a failure is shown if its credential is not used again.
const SHOWN_FOR: Duration = Duration::from_secs(15 * 60);

/// The bytes and the time that an error's body may take. Past either, only its status is shown.
const REFUSAL_BYTES_MAX: usize = 64 * 1024;
const REFUSAL_TIMEOUT: Duration = Duration::from_secs(1);

/// A shorter text is not masked in a saved value, where it is more likely a coincidence than a quote.
const QUOTE_BYTES_MIN: usize = 8;

tandem_center::diagnostics! {
    credential_token_issued(): "The provider has issued a token.", "提供方已签发令牌。";
    credential_token_refused(why): "There is no token: {why}", "无法获取令牌：{why}";
}

/// What a node knows of its credentials at run time.
#[derive(Debug, Default)]
pub(crate) struct Credentials {
    tokens: Tokens,
    /// The last failure of each credential that has not worked since. The configuration bounds their number.
    failures: Mutex<BTreeMap<String, (Instant, String)>>,
}

/// The header that carries a credential.
pub(super) struct Authorization {
    pub(super) name: HeaderName,
    pub(super) value: HeaderValue,
    pub(super) secrets: Secrets,
}

/// Texts that a server may quote, and that must not be shown or stored.
#[derive(Clone, Default)]
pub(super) struct Secrets(Vec<String>);

impl Credentials {
    /// The header for a request to `url`. `rejected` is the one that the service has just answered with 401.
    pub(super) async fn authorize(
        &self,
        (client, deadline): (&Client, Instant),
        credential: &Credential,
        url: &Url,
        rejected: Option<&Authorization>,
    ) -> Result<Authorization, AskError> {
        let unusable = |why: String| unusable(credential.id.as_str(), why);
        if !credential.allows(url) {
            let origin = url.origin().ascii_serialization();
            return Err(unusable(format!("it may not be sent to {origin}")));
        }
        let secret = credential.secret.as_ref().map_or("", Secret::reveal);
        let user = credential.user.as_deref().unwrap_or_default();
        let (scheme, sent) = match credential.kind {
            CredentialKind::Bearer => ("Bearer ", secret.to_owned()),
            CredentialKind::Basic => ("Basic ", basic(user, secret)),
            CredentialKind::Header => ("", secret.to_owned()),
            CredentialKind::Oauth2 => {
                let is_rejected = |token: &str| {
                    rejected.is_some_and(|old| old.value == format!("Bearer {token}"))
                };
                let token = timeout_at(deadline, self.tokens.get(client, credential, is_rejected));
                let late =
                    |_| Err("the provider has sent no token within the step's timeout".to_owned());
                ("Bearer ", token.await.unwrap_or_else(late).map_err(unusable)?.reveal().to_owned())
            }
        };
        let name = credential.header.as_ref().map_or(Some(AUTHORIZATION), |name| name.parse().ok());
        let value = HeaderValue::from_bytes(format!("{scheme}{sent}").as_bytes()).ok();
        let (name, mut value) =
            name.zip(value).ok_or_else(|| unusable("it is not valid in a header".to_owned()))?;
        value.set_sensitive(true);
        Ok(Authorization {
            name,
            value,
            secrets: Secrets::of([sent.as_str(), secret, last_word(secret)]),
        })
    }

    /// Notes how a request with this credential has ended. A failure that says nothing about it changes nothing.
    pub(super) fn note(&self, id: &str, error: Option<&AskError>) {
        let mut failures = self.failures.lock().unwrap_or_else(PoisonError::into_inner);
        let why = match error {
            Some(error @ AskError::Credential { .. }) => error.to_string(),
            Some(error) if error.is_unauthorized() => {
                format!("credential {id}: {}", error.without_quote())
            }
            None | Some(AskError::Refused(_)) => return drop(failures.remove(id)),
            Some(
                AskError::Request(_)
                | AskError::TimedOut { .. }
                | AskError::Connection(_)
                | AskError::NoJson(_),
            ) => return,
        };
        failures.insert(id.to_owned(), (Instant::now(), why));
    }

    /// The alarm, with the latest failure.
    pub(crate) fn alarm(&self) -> Option<(Kind, String)> {
        let mut failures = self.failures.lock().unwrap_or_else(PoisonError::into_inner);
        failures.retain(|_, (at, _)| at.elapsed() < SHOWN_FOR);
        let (_, latest) = failures.values().max()?;
        let detail = match failures.len() - 1 {
            0 => latest.clone(),
            more => format!("{latest} (and {more} more)"),
        };
        Some((Kind::CredentialFailing, detail))
    }
}

impl Secrets {
    pub(super) fn of<'a>(texts: impl IntoIterator<Item = &'a str>) -> Self {
        let texts = texts.into_iter().filter(|text| !text.is_empty());
        // Some JSON libraries escape slashes.
        Self(texts.flat_map(|text| [text.to_owned(), text.replace('/', "\\/")]).collect())
    }

    /// Also the places where a flow's own text may have a key: its headers and its query.
    pub(super) fn with_those_of(mut self, request: &HttpRequest) -> Self {
        let headers = request.headers.iter().map(|(_, value)| last_word(value));
        let query = request.url.split(['?', '&']).skip(1);
        let texts = headers.chain(query.filter_map(|pair| Some(pair.split_once('=')?.1)));
        self.0.extend(Self::of(texts.filter(|text| text.len() >= QUOTE_BYTES_MIN)).0);
        self
    }

    pub(super) fn mask(&self, text: &str) -> String {
        self.0.iter().fold(text.to_owned(), |text, secret| text.replace(secret, MASK))
    }

    pub(super) fn mask_in_value(&self, value: &str) -> String {
        let long = self.0.iter().filter(|secret| secret.len() >= QUOTE_BYTES_MIN);
        Self(long.cloned().collect()).mask(value)
    }

    /// Reads an error. Secrets are masked before its text is shortened, which could leave a part of one.
    pub(super) async fn refusal(&self, answer: Response) -> Refusal {
        let (status, headers) = (answer.status(), answer.headers().clone());
        let body = timeout(REFUSAL_TIMEOUT, tandem_outgoing::body(answer, REFUSAL_BYTES_MAX)).await;
        let body = body.ok().and_then(Result::ok).unwrap_or_default();
        Refusal::new(status, &headers, self.mask(&String::from_utf8_lossy(&body)).as_bytes())
    }
}

/// Asks an OAuth provider for a token, which is not kept. Nothing for the other kinds, which only a request can test.
pub async fn test_credential(credential: &Credential) -> Option<Result<Diagnostic, Diagnostic>> {
    if credential.kind != CredentialKind::Oauth2 {
        return None;
    }
    let token = match super::client() {
        Ok(client) => oauth::fetch(client, credential.clone()).await.token,
        Err(error) => Err(describe(&error)),
    };
    Some(token.map(|_| credential_token_issued()).map_err(credential_token_refused))
}

pub(super) fn unusable(id: &str, why: String) -> AskError {
    AskError::Credential { id: id.to_owned(), why }
}

/// What follows `Basic` in the header (RFC 7617 §2).
pub(super) fn basic(user: &str, password: &str) -> String {
    BASE64.encode(format!("{user}:{password}"))
}

/// The key in a value such as `Token 4711`.
fn last_word(value: &str) -> &str {
    value.rsplit(' ').next().unwrap_or(value)
}
