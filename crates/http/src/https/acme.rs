//! One certificate order by ACME (RFC 8555), validated with the HTTP challenge (§8.3).
//!
//! This module talks to the authority, but does not decide when an order is due. An account is saved as soon as it exists, since
//! authorities limit how many one address may create.

use std::time::Duration;

use instant_acme::{
    Account, AccountCredentials, AuthorizationStatus, ChallengeType, Identifier, NewAccount,
    NewOrder, OrderStatus, RetryPolicy,
};
use rcgen::{CertificateParams, DistinguishedName, KeyPair};
use serde::{Deserialize, Serialize};
use tandem_node::certificate::Shown;
use tandem_node::certificate::identity::IdentityError;
use tandem_outgoing::{describe, hide_passwords};
use tandem_settings::config::https::Https;
use thiserror::Error;

use super::acme_transport::Transport;
use super::shared::Office;

/// How long the authority may take to validate the challenges, and then to issue the certificate.
const TIMEOUT: Duration = Duration::from_secs(120);

/// How long a whole order may take; one that hangs would keep the next from being tried.
const ORDER_WITHIN: Duration = Duration::from_secs(600);

/// The result of an order, which the next order starts from.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SavedCertificate {
    /// The authority that knows the account.
    pub directory: String,
    /// The account with its key, as the library writes it.
    pub account: String,
    /// PEM.
    pub certificate: String,
    /// PEM.
    pub key: String,
}

impl std::fmt::Debug for SavedCertificate {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Kept").field("directory", &self.directory).finish_non_exhaustive()
    }
}

/// An account at an authority.
#[derive(Serialize, Deserialize)]
pub(super) struct SavedAccount {
    /// The authority.
    pub(super) directory: String,
    /// The account with its key, as the library writes it.
    pub(super) account: String,
}

/// Why there is no certificate.
#[derive(Debug, Error)]
pub enum AcmeError {
    /// It does not answer, or refuses.
    #[error("the authority {}: {}", hide_passwords(.0), describe(.1))]
    Authority(String, instant_acme::Error),
    /// `acme_root` cannot be read, or there is no HTTP client.
    #[error("{0}")]
    Client(String),
    /// The authority offers no challenge that we support.
    #[error("the authority does not offer the check by HTTP for {0}")]
    NoProof(String),
    /// The validation failed.
    #[error(
        "the authority could not verify {names}: {why}. It connects by plain HTTP to port 80 of \
         each name, which has to reach a node"
    )]
    NotProved {
        /// The names of the order.
        names: String,
        /// What the authority says.
        why: String,
    },
    /// It takes too long.
    #[error("the authority has not finished within {} s", ORDER_WITHIN.as_secs())]
    Late,
    /// The issued certificate is unusable.
    #[error("its certificate cannot be used: {0}")]
    Unusable(#[from] IdentityError),
    /// No key or request could be made.
    #[error("a request cannot be made: {0}")]
    Request(#[from] rcgen::Error),
    /// A saved account cannot be read, or a new one cannot be written.
    #[error("the account cannot be kept: {0}")]
    Account(#[from] serde_json::Error),
}

/// Orders a certificate for the names.
///
/// # Errors
/// The order failed. It is retried later.
pub async fn order(
    https: &Https,
    office: &Office,
    shown: &Shown,
) -> Result<SavedCertificate, AcmeError> {
    let ordered = tokio::time::timeout(ORDER_WITHIN, converse(https, office, shown)).await;
    shown.forget_answers();
    ordered.unwrap_or(Err(AcmeError::Late))
}

async fn converse(
    https: &Https,
    office: &Office,
    shown: &Shown,
) -> Result<SavedCertificate, AcmeError> {
    let directory = https.acme.as_ref().map(ToString::to_string).unwrap_or_default();
    let lost = |error| AcmeError::Authority(directory.clone(), error);
    let (mut account, mut credentials) = open(https, office, office.account(&directory)).await?;
    let names: Vec<Identifier> = https.names.iter().cloned().map(Identifier::Dns).collect();
    let mut order = account.new_order(&NewOrder::new(&names)).await;
    if order.as_ref().is_err_and(is_unknown_account) {
        tracing::warn!(directory, "the authority no longer knows our account: a new one is made");
        (account, credentials) = open(https, office, None).await?;
        order = account.new_order(&NewOrder::new(&names)).await;
    }
    let mut order = order.map_err(lost)?;
    let mut authorizations = order.authorizations();
    while let Some(authorization) = authorizations.next().await {
        let mut authorization = authorization.map_err(lost)?;
        // A successful validation stays valid for some weeks.
        if authorization.status == AuthorizationStatus::Valid {
            continue;
        }
        let name = authorization.identifier().to_string();
        let challenge = authorization.challenge(ChallengeType::Http01);
        let mut challenge = challenge.ok_or(AcmeError::NoProof(name))?;
        shown.answer(&challenge.token, challenge.key_authorization().as_str().to_owned());
        challenge.set_ready().await.map_err(lost)?;
    }
    let patience = RetryPolicy::new().timeout(TIMEOUT);
    let refusal = match order.poll_ready(&patience).await {
        Ok(OrderStatus::Ready | OrderStatus::Valid) => None,
        Ok(_) => Some(reason(&mut order).await),
        Err(instant_acme::Error::Api(problem)) => Some(problem.to_string()),
        Err(error) => return Err(lost(error)),
    };
    if let Some(why) = refusal {
        return Err(AcmeError::NotProved { names: https.names.join(", "), why });
    }
    let key = KeyPair::generate()?;
    let mut wanted = CertificateParams::new(https.names.clone())?;
    wanted.distinguished_name = DistinguishedName::new();
    let request = wanted.serialize_request(&key)?;
    order.finalize_csr(request.der()).await.map_err(lost)?;
    let certificate = order.poll_certificate(&patience).await.map_err(lost)?;
    Ok(SavedCertificate { account: credentials, certificate, key: key.serialize_pem(), directory })
}

/// The authority's error for the first name that failed validation.
async fn reason(order: &mut instant_acme::Order) -> String {
    let mut authorizations = order.authorizations();
    while let Some(Ok(authorization)) = authorizations.next().await {
        let said = authorization.challenges.iter().find_map(|challenge| challenge.error.as_ref());
        if let Some(problem) = said {
            return format!("{}: {problem}", authorization.identifier());
        }
    }
    "it gives no reason".to_owned()
}

/// RFC 8555 §7.3.1.
fn is_unknown_account(error: &instant_acme::Error) -> bool {
    let instant_acme::Error::Api(problem) = error else { return false };
    problem.r#type.as_deref() == Some("urn:ietf:params:acme:error:accountDoesNotExist")
}

/// The saved account, or a new one.
async fn open(
    https: &Https,
    office: &Office,
    saved: Option<String>,
) -> Result<(Account, String), AcmeError> {
    let directory = https.acme.as_ref().map(ToString::to_string).unwrap_or_default();
    let lost = |error| AcmeError::Authority(directory.clone(), error);
    let transport = Transport::new(https.acme_root.as_deref()).map_err(AcmeError::Client)?;
    let builder = Account::builder_with_http(Box::new(transport));
    if let Some(saved) = saved {
        let credentials: AccountCredentials = serde_json::from_str(&saved)?;
        let account = builder.from_credentials(credentials).await.map_err(lost)?;
        return Ok((account, saved));
    }
    let contact = https.email.as_ref().map(|email| format!("mailto:{email}"));
    let contact: Vec<&str> = contact.iter().map(String::as_str).collect();
    let new = NewAccount {
        contact: &contact,
        terms_of_service_agreed: true,
        only_return_existing: false,
    };
    let created = builder.create(&new, directory.clone(), None).await;
    let (account, credentials) = created.map_err(lost)?;
    let saved = SavedAccount { directory, account: serde_json::to_string(&credentials)? };
    office.save_account(&saved);
    Ok((account, saved.account))
}
