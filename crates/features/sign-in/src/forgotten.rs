//! "Forgot password": anybody may have a password link mailed to the address that an account already has.
//!
//! The request is answered before the account is looked up, so neither the answer nor its timing tells whether there is one.
//! Nothing changes for the person until a link is used.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use actix_web::http::header::{FORWARDED, X_FORWARDED_FOR};
use actix_web::{HttpRequest, web};
use schemars::JsonSchema;
use serde::Deserialize;
use tandem_api::auth::audit;
use tandem_api::auth::grants::id_of_login;
use tandem_api::clients::address::neighbours;
use tandem_api::feature::SecretMail;
use tandem_api::routing::answer::NoContent;
use tandem_api::routing::endpoint::{Endpoint, post};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_settings::config::Config;
use tandem_settings::config::http::Network;
use tandem_settings::config::types::Secret;

use crate::account::Credentials;
use crate::links::{Link, Owner};

const ACTION: &str = "request-password-link";
const LINK_HOURS: u32 = 2;
/// Valid links of one person, on all nodes together. Beyond it no mail is sent, and those that they have keep working.
const LINKS_MAX: usize = 3;
/// Within this time after a link, a request counts as a repetition, and no mail is sent.
const REPETITION_MS: u64 = 60_000;
const WINDOW_MINUTES: u64 = 15;
/// Requests of one network to one node in a window. Further ones are refused. A whole office may share an address.
const REQUESTS_MAX: u32 = 20;
/// Networks that are counted in a window. Further ones are refused.
const NETWORKS_MAX: usize = 1_000;

pub(crate) static ROUTES: &[Endpoint] = &[post(
    "/api/v1/sign-in/forgot-password",
    "Mails a password link, if the account can have one",
    &request_link,
)
.named("requestPasswordLink")
.public()];

tandem_protocol::errors! {
    password_links_not_mailed(): NotAllowed, "this centre cannot mail password links: ask an administrator for one", "本中心无法通过邮件发送密码链接，请向管理员索取";
    password_requests_too_many(minutes): Locked, "too many password links were requested: try again in {minutes} minutes", "申请密码链接的次数过多，请 {minutes} 分钟后重试";
    password_request_unusable(): NotFound, "no link was sent: there is no active account of this name with a password and an email address", "未发送链接：没有使用此名称且设有密码和邮箱的有效账号";
    password_links_pending(count): Locked, "no link was sent: {count} earlier ones are still valid", "未发送链接：之前的 {count} 个链接仍然有效";
    password_link_just_sent(): Locked, "no link was sent: one was requested less than a minute ago", "未发送链接：一分钟内已申请过";
    /// `problem` is in English.
    password_link_mail_failed(problem): Unavailable, "the link could not be mailed: {problem}", "链接邮件发送失败：{problem}";
}

/// The account whose password was forgotten.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct PasswordLinkRequest {
    /// Their login or mail address.
    user: String,
    /// `zh` for a mail in Chinese; otherwise it is in English.
    #[serde(default)]
    language: String,
}

/// The requests of the current window, by network.
struct Requests {
    window: u64,
    counts: BTreeMap<Network, u32>,
}

static REQUESTS: Mutex<Requests> = Mutex::new(Requests::NONE);

impl Requests {
    const NONE: Self = Self { window: 0, counts: BTreeMap::new() };

    fn admit(&mut self, from: Network, now_ms: u64) -> bool {
        let window = now_ms / (WINDOW_MINUTES * 60_000);
        if self.window != window {
            *self = Self { window, ..Self::NONE };
        }
        if self.counts.len() >= NETWORKS_MAX && !self.counts.contains_key(&from) {
            return false;
        }
        let count = self.counts.entry(from).or_default();
        *count = count.saturating_add(1);
        *count <= REQUESTS_MAX
    }
}

/// Where a mailed link leads. None without a mailbox, or behind a proxy whose address is not configured.
///
/// The sender of the request is unknown, so its headers must not choose the address: the link would give them the token.
pub(crate) fn desk_address(api: &Api, request: &HttpRequest) -> Option<String> {
    // A mail is sent only when its future is awaited.
    let probe =
        SecretMail { to: String::new(), subject: String::new(), text: Secret::new(String::new()) };
    let has_mailbox = api.config.features.0.iter().any(|of| of.mail_secret(api, &probe).is_some());
    let node = api.backend.running().filter(|_| has_mailbox)?;
    let member = api.backend.cluster().members.into_iter().find(|of| of.node == node.id());
    let listen = Some(api.config.listen).filter(|listen| !listen.ip().is_unspecified());
    let own = member.and_then(|of| of.http).or_else(|| Some(listen?.to_string()));
    // Behind a proxy, the node's own address is of no use to a browser.
    let is_proxied =
        [X_FORWARDED_FOR, FORWARDED].iter().any(|name| request.headers().contains_key(name));
    let own = own.filter(|_| !is_proxied && api.prefix_of(request).is_empty());
    // HTTPS that was turned on at the desk is not in the configuration.
    let is_https = node.config().https.is_on() || request.connection_info().scheme() == "https";
    configured_address(node.config(), own, if is_https { "https" } else { "http" })
}

fn configured_address(config: &Config, own: Option<String>, scheme: &str) -> Option<String> {
    if let Some(url) = &config.node.url {
        return Some(url.as_str().trim_end_matches('/').to_owned());
    }
    let own = own?;
    let named = config.https.names.first().zip(own.rsplit_once(':'));
    let named = named.map(|(name, (_, port))| format!("{name}:{port}"));
    Some(format!("{scheme}://{}", named.unwrap_or(own)))
}

async fn request_link(
    api: web::Data<Api>,
    request: HttpRequest,
    body: Json<PasswordLinkRequest>,
) -> Result<NoContent, ErrorBody> {
    let address = desk_address(&api, &request).ok_or_else(password_links_not_mailed)?;
    let is_admitted = api.client_of(&request).is_some_and(|from| {
        let mut requests = REQUESTS.lock().unwrap_or_else(PoisonError::into_inner);
        requests.admit(neighbours(from), api.backend.now().0)
    });
    if !is_admitted {
        let error = password_requests_too_many(WINDOW_MINUTES);
        return Err(audit::refused(&api, &request, None, (ACTION, ""), error).await);
    }
    let (mut origin, body) = (audit::origin(&api, &request, None), body.into_inner());
    actix_web::rt::spawn(async move {
        let result = async {
            let owner = owner_of(&api, body.user.trim()).await?;
            // An unknown name is left out of the log: it may be a mistyped password.
            origin.person = Some(owner.id.to_string());
            mail_link(&api, &owner, &address, &body.language).await
        };
        let refusal = result.await.err();
        audit::record(&api, audit::event(origin, ACTION, "", refusal.as_ref())).await;
    });
    Ok(NoContent::default())
}

async fn owner_of(api: &Api, user: &str) -> Result<Owner, ErrorBody> {
    let id = id_of_login(api, user).await?.ok_or_else(password_request_unusable)?;
    match Owner::of(api, id.as_str()).await {
        // Only an administrator decides who gets a first password.
        Ok(owner) if !owner.password.0.is_empty() => Ok(owner),
        Err(error) if error.code == ErrorCode::Unavailable => Err(error),
        Ok(_) | Err(_) => Err(password_request_unusable()),
    }
}

async fn mail_link(
    api: &Api,
    owner: &Owner,
    address: &str,
    language: &str,
) -> Result<(), ErrorBody> {
    let now = api.backend.now();
    let (url, link) = owner.new_link(address, now.plus_seconds(LINK_HOURS * 3600).0);
    let mail = owner.mail(&url, LINK_HOURS, language).ok_or_else(password_request_unusable)?;
    let store = |account: &mut Credentials| add(&mut account.requested_links, link.clone(), now.0);
    Credentials::change(api, &owner.id, store).await?;
    let sending = api.config.features.0.iter().find_map(|of| of.mail_secret(api, &mail));
    sending.ok_or_else(password_links_not_mailed)?.await.map_err(password_link_mail_failed)
}

fn add(links: &mut Vec<Link>, link: Link, now_ms: u64) -> Result<(), ErrorBody> {
    links.retain(|link| link.expires > now_ms);
    if links.iter().any(|earlier| earlier.expires.abs_diff(link.expires) < REPETITION_MS) {
        return Err(password_link_just_sent());
    }
    if links.len() >= LINKS_MAX {
        return Err(password_links_pending(LINKS_MAX));
    }
    links.push(link);
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::net::Ipv4Addr;

    use super::*;

    #[test]
    fn a_network_is_limited_for_one_window_and_others_are_not() {
        let (mut requests, network) =
            (Requests::NONE, |n: u32| neighbours(Ipv4Addr::from(n).into()));
        assert_eq!((0..99).filter(|_| requests.admit(network(0), 0)).count(), 20);
        assert_eq!((1..2_000).filter(|n| requests.admit(network(*n), 0)).count(), 999);
        assert_eq!([899_999, 900_000].map(|now| requests.admit(network(0), now)), [false, true]);
    }

    #[test]
    fn a_further_request_never_ends_a_valid_link() {
        let mut links = Vec::new();
        let mut asks = |minute: u64| {
            let link = Link { digest: String::new(), expires: (minute + 120) * 60_000 };
            add(&mut links, link, minute * 60_000).err()
        };
        let (repeated, full) = (Some(password_link_just_sent()), Some(password_links_pending(3)));
        assert_eq!([0, 0, 1, 2, 119, 120].map(&mut asks), [None, repeated, None, None, full, None]);
        assert_eq!(Vec::from_iter(links.iter().map(|link| link.expires / 60_000)), [121, 122, 240]);
    }
}
