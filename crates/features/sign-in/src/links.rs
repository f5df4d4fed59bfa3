//! Invitations and password resets: single-use links with which a person chooses a password.
//!
//! The account keeps one digest of the link's secret, the password, the mail address and the epoch. So the link ends with the
//! command that changes any of them, and two uses cannot both succeed. A link never skips the second factor.

use actix_web::{HttpRequest, web};
use ring::digest;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::audit;
use tandem_api::auth::passwords::{hash_new_password, replace_password};
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::feature::{LINK_SECRET_PREFIX, SecretMail};
use tandem_api::routing::answer::Answer;
use tandem_api::routing::endpoint::{Endpoint, post};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_center::directory::PasswordHash;
use tandem_center::{AgentId, PasswordChange, Rejected};
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_settings::config::entries::Agent;
use tandem_settings::config::permissions::ADMINISTER;
use tandem_settings::config::types::Secret;

use crate::account::Credentials;

/// People are often invited the week before they start.
const INVITATION_HOURS: u32 = 7 * 24;
const RESET_HOURS: u32 = 24;

pub(crate) static ROUTES: &[Endpoint] = &[
    post("/api/v1/sign-in/accounts/{id}/link", "Creates an invitation or a password link", &create)
        .named("createPasswordLink")
        .needs(ADMINISTER)
        .stores_answer(),
    post("/api/v1/sign-in/link", "Checks a link, or uses it to set a password", &redeem)
        .named("usePasswordLink")
        .public(),
];

tandem_protocol::errors! {
    password_link_invalid(): NotFound, "this link was used, has expired or was replaced: ask an administrator for a new one", "该链接已使用、已过期或已被替换，请向管理员索取新链接";
    password_link_refused(person): NotAllowed, "{person} is suspended or uses single sign-on, and cannot set a password", "{person} 已停用或使用单点登录，不能设置密码";
}

/// What an account keeps of its link.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct Link {
    pub(crate) digest: String,
    pub(crate) expires: u64,
}

/// How a link is sent.
#[derive(Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct NewPasswordLink {
    /// `zh` for a mail in Chinese; otherwise it is in English.
    language: String,
}

/// A new link. It replaces the person's earlier one, and cannot be shown again.
#[derive(Serialize, JsonSchema)]
struct PasswordLink {
    /// The link, on the address of this request.
    url: String,
    /// When it expires, in Unix milliseconds.
    expires: u64,
    /// Where it was mailed. Without it, pass it on yourself.
    mailed_to: Option<String>,
    /// Why mailing it failed.
    mail_problem: Option<String>,
}

/// The use of a link.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct PasswordLinkUse {
    /// The last part of the link.
    token: Secret,
    /// The new password. Without it, the link is only checked.
    password: Option<Secret>,
}

/// Whose link it is.
#[derive(Serialize, JsonSchema)]
struct PasswordLinkOwner {
    /// The name to sign in with.
    login: String,
}

/// A person who may set a password, as of now.
pub(crate) struct Owner {
    pub(crate) id: AgentId,
    person: Agent,
    pub(crate) password: PasswordHash,
    account: Credentials,
}

impl Owner {
    pub(crate) async fn of(api: &Api, id: &str) -> Result<Self, ErrorBody> {
        let (id, in_force) = (AgentId::parse(id)?, crate::sso::newest(api).await?);
        let person = in_force.config.agent.iter().find(|person| person.id.as_str() == id.as_str());
        let person = person.ok_or_else(|| Rejected::NoSuchAgent { agent: id.clone() })?.clone();
        if person.suspended || person.identity.is_some() {
            return Err(password_link_refused(person.login()));
        }
        let owner = read(&*api.backend, Freshness::Local, move |center| {
            let password = center.password_of(&id).cloned().unwrap_or_default();
            Ok(Self {
                account: Credentials::of(center, &id)?,
                id,
                person: Agent::clone(&person),
                password,
            })
        });
        owner.await?
    }

    fn digest(&self, token: &str) -> String {
        let bound =
            tandem_store::json(&(token, &self.password, &self.person.email, self.account.epoch));
        hex::encode(digest::digest(&digest::SHA256, bound.as_bytes()).as_ref())
    }

    /// A new link on the desk at `address`: its URL, and what the account has to keep.
    pub(crate) fn new_link(&self, address: &str, expires: u64) -> (String, Link) {
        let secret = hex::encode(rand::random::<[u8; 16]>());
        let token = format!("{}.{LINK_SECRET_PREFIX}{secret}", self.id);
        // In the fragment, the token reaches no proxy's log.
        (format!("{address}/#/set-password/{token}"), Link { digest: self.digest(&token), expires })
    }

    pub(crate) fn mail(&self, url: &str, hours: u32, language: &str) -> Option<SecretMail> {
        let (name, login) = (self.person.display_name(), self.person.login());
        let (subject, text) = match language {
            "zh" => (
                "设置您的 Tandem 密码",
                format!(
                    "{name}，您好：\n\n您的登录名是 {login}。请在此设置密码：\n\n{url}\n\n\
                     该链接 {hours} 小时内有效，只能使用一次。请勿转发或回复本邮件。\n\
                     如果您不需要该链接，请忽略本邮件，您的账号不会有任何变化。\n"
                ),
            ),
            _ => (
                "Choose your Tandem password",
                format!(
                    "Hello {name},\n\nYour login is {login}. Choose your password here:\n\n{url}\n\n\
                     The link works once, within {hours} hours. Do not forward or answer this mail.\n\
                     If you do not need it, ignore this mail. Your account then stays as it is.\n"
                ),
            ),
        };
        Some(SecretMail {
            to: self.person.email.clone()?,
            subject: subject.to_owned(),
            text: Secret::new(text),
        })
    }
}

async fn create(
    api: web::Data<Api>,
    Who(who): Who,
    request: HttpRequest,
    id: web::Path<String>,
    body: Json<NewPasswordLink>,
) -> Answer<PasswordLink> {
    let owner = Owner::of(&api, &id).await?;
    let hours = if owner.password.0.is_empty() { INVITATION_HOURS } else { RESET_HOURS };
    let expires = api.backend.now().plus_seconds(hours * 3600).0;
    let (url, stored) = owner.new_link(&api.url_of(&request), expires);
    let store = |account: &mut Credentials| {
        account.link = Some(stored.clone());
        Ok(())
    };
    Credentials::change(&api, &owner.id, store).await?;
    audit::done(&api, &request, Some(&who.agent), "create-password-link", &id).await;

    let mail = owner.mail(&url, hours, &body.language);
    let mut link = PasswordLink { url, expires, mailed_to: None, mail_problem: None };
    if let Some(mail) = &mail
        && let Some(sending) =
            api.config.features.0.iter().find_map(|of| of.mail_secret(&api, mail))
    {
        match sending.await {
            Ok(()) => link.mailed_to = Some(mail.to.clone()),
            Err(problem) => link.mail_problem = Some(problem),
        }
    }
    Ok(Json(link))
}

async fn redeem(
    api: web::Data<Api>,
    request: HttpRequest,
    body: Json<PasswordLinkUse>,
) -> Answer<PasswordLinkOwner> {
    const ACTION: &str = "use-password-link";
    let PasswordLinkUse { token, password } = body.into_inner();
    let (token, now) = (token.reveal(), api.backend.now().0);
    let is_valid = |owner: &Owner| {
        let mut links = owner.account.link.iter().chain(&owner.account.requested_links);
        links.any(|link| link.expires > now && link.digest == owner.digest(token))
    };
    let owner = match Owner::of(&api, token.rsplit_once('.').unwrap_or_default().0).await {
        Ok(owner) if is_valid(&owner) => owner,
        Err(error) if error.code == ErrorCode::Unavailable => return Err(error),
        Ok(_) | Err(_) => {
            return Err(audit::refused(
                &api,
                &request,
                None,
                (ACTION, ""),
                password_link_invalid(),
            )
            .await);
        }
    };
    let login = owner.person.login().to_owned();
    if let Some(password) = password {
        let to = PasswordHash(hash_new_password(&api, password, &login)?.await?.into());
        replace_password(&api, owner.id.clone(), PasswordChange { from: owner.password, to })
            .await?;
        audit::done(&api, &request, Some(owner.id.as_str()), ACTION, "").await;
        // Otherwise the link would work again if an administrator brought the old hash back.
        let forget = |account: &mut Credentials| {
            (account.link, account.requested_links) = (None, Vec::new());
            Ok(())
        };
        Credentials::change(&api, &owner.id, forget).await?;
    }
    Ok(Json(PasswordLinkOwner { login }))
}
