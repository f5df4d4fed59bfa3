//! Listing, creating and revoking API keys, and finding the one that a request presents.

use actix_web::web;
use rand::distr::{Alphanumeric, SampleString as _};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::credentials::{ANYBODY, ApiKey, KEY_PREFIX, SHOWN_CHARACTERS};
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::data::submit::{done, reader};
use tandem_api::routing::answer::{Answer, NoContent};
use tandem_api::routing::body::{self, LongJson};
use tandem_api::routing::endpoint::{Endpoint, delete, get, post};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::Page;
use tandem_api::state::Api;
use tandem_center::{AgentId, Millis};
use tandem_protocol::error::ErrorBody;
use tandem_settings::config::permissions::{ADMINISTER, Permission};

use crate::Access;
use crate::keys::{self, ApiKeyView, DAY_MS, KeyCommand};

/// Room for a thousand logins.
const BODY_BYTES_MAX: usize = 64 << 10;
const NAME_CHARACTERS_MAX: usize = 64;
const YEARS_MAX: i64 = 10;
/// Letters and digits, which make 238 bits.
const SECRET_CHARACTERS: usize = 40;

pub(crate) static ROUTES: &[Endpoint] = &[
    get("/api/v1/api-keys", "The API keys, without their secrets", &list)
        .named("listApiKeys")
        .needs(ADMINISTER),
    post("/api/v1/api-keys", "Creates an API key, and shows its secret once", &create)
        .named("createApiKey")
        .needs(ADMINISTER)
        .stores_answer(),
    delete("/api/v1/api-keys/{number}", "Revokes an API key", &revoke)
        .named("revokeApiKey")
        .needs(ADMINISTER),
];

/// An API key to create.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct NewApiKey {
    /// Its name in the audit log: 1 to 64 characters.
    name: String,
    /// What it may do.
    scopes: Vec<Permission>,
    /// Whether it may only read within its scopes.
    #[serde(default)]
    read_only: bool,
    /// The person that it acts as without `Tandem-Act-As`; by default, you. It ends when they are removed.
    owner: Option<String>,
    /// The logins that it may name in `Tandem-Act-As`; `*` is everybody.
    #[serde(default)]
    acts_for: Vec<String>,
    /// When it expires, in Unix milliseconds: in a year by default, and in ten at most.
    expires: Option<i64>,
}

/// A new API key.
#[derive(Debug, Serialize, JsonSchema)]
struct CreatedApiKey {
    /// Send it as `Authorization: Bearer …`. It cannot be shown again.
    secret: String,
    /// What is stored.
    key: ApiKeyView,
}

async fn list(api: web::Data<Api>) -> Answer<Page<ApiKeyView>> {
    let items = tandem_api::data::records::reader(&api).await?.ask(keys::list).await?;
    Ok(Json(Page { items, next: None }))
}

async fn create(
    api: web::Data<Api>,
    Who(who): Who,
    payload: LongJson<NewApiKey>,
) -> Answer<CreatedApiKey> {
    let new = body::json(&who, payload, (BODY_BYTES_MAX, "an API key")).await?;
    let secret =
        KEY_PREFIX.to_owned() + &Alphanumeric.sample_string(&mut rand::rng(), SECRET_CHARACTERS);
    let created = api.backend.now().0 as i64;
    let mut key = ApiKeyView {
        name: new.name.trim().to_owned(),
        prefix: secret[..SHOWN_CHARACTERS].to_owned(),
        owner: new.owner.unwrap_or_else(|| who.agent.clone()),
        scopes: new.scopes,
        read_only: new.read_only,
        acts_for: new.acts_for,
        created,
        expires: new.expires.unwrap_or(created + 365 * DAY_MS),
        ..ApiKeyView::default()
    };
    check(&api, &key).await?;
    let command = KeyCommand::Create { key: key.clone(), hash: keys::hash(&secret) };
    key.number = done::<Access>(&api, Some(&who), None, &command).await?;
    Ok(Json(CreatedApiKey { secret, key }))
}

async fn check(api: &Api, key: &ApiKeyView) -> Result<(), ErrorBody> {
    if !(1..=NAME_CHARACTERS_MAX).contains(&key.name.chars().count())
        || key.name.contains(char::is_control)
    {
        return Err(api_key_name_invalid(NAME_CHARACTERS_MAX));
    }
    if key.scopes.is_empty() {
        return Err(api_key_without_scopes());
    }
    if key.expires <= key.created || key.expires > key.created + YEARS_MAX * 366 * DAY_MS {
        return Err(api_key_expiry_invalid(YEARS_MAX));
    }
    let named = key.acts_for.iter().filter(|login| *login != ANYBODY).chain([&key.owner]);
    let named: Vec<String> = named.cloned().collect();
    let unknown = read(&*api.backend, Freshness::Linear, move |center| {
        let exists = |id| center.directory().agents.contains_key(&id);
        named.into_iter().find(|login| !AgentId::parse(login).is_ok_and(exists))
    });
    unknown.await?.map_or(Ok(()), |login| Err(api_key_person_unknown(login)))
}

async fn revoke(
    api: web::Data<Api>,
    Who(who): Who,
    number: web::Path<i64>,
) -> Result<NoContent, ErrorBody> {
    let (number, all) = (*number, reader(&api, true).await?.ask(keys::list).await?);
    let key = all.into_iter().find(|key| key.number == number);
    let name = key.ok_or_else(|| api_key_not_found(number))?.name;
    done::<Access>(&api, Some(&who), None, &KeyCommand::Revoke { number, name }).await?;
    Ok(NoContent::default())
}

/// Ends all keys of this owner.
pub(crate) async fn disown(api: &Api, owner: &str) -> Result<(), ErrorBody> {
    let mut owned = reader(api, true).await?.ask(keys::list).await?;
    owned.retain(|key| key.owner == owner && !key.owner_removed);
    if !owned.is_empty() {
        let command = KeyCommand::Disown(owned.iter().map(|key| key.number).collect());
        done::<Access>(api, None, None, &command).await?;
    }
    Ok(())
}

/// The key with this secret. A node that is behind may not have a new one yet.
pub(crate) async fn find(api: &Api, secret: &str) -> Result<Option<ApiKey>, ErrorBody> {
    for linear in [false, true] {
        let hash = keys::hash(secret);
        if let Some(key) =
            reader(api, linear).await?.ask(move |db| keys::by_hash(db, &hash)).await?
        {
            let ApiKeyView { name, owner, owner_removed, scopes, acts_for, expires, .. } = key;
            let (owner, expires) = ((!owner_removed).then_some(owner), Millis(expires as u64));
            return Ok(Some(ApiKey {
                name,
                owner,
                scopes,
                acts_for,
                expires,
                read_only: key.read_only,
            }));
        }
    }
    Ok(None)
}

tandem_protocol::errors! {
    api_key_name_invalid(max): NotAllowed, "the name must be one line of 1 to {max} characters", "名称须为 1 到 {max} 个字符，且不能换行";
    api_key_without_scopes(): NotAllowed, "choose at least one scope", "请至少选择一项权限";
    api_key_expiry_invalid(years): NotAllowed, "`expires` must be within the next {years} years, in Unix milliseconds", "`expires` 须为今后 {years} 年内的时间（Unix 毫秒）";
    api_key_person_unknown(login): NotAllowed, "nobody has the login {login}", "登录名 {login} 不存在";
    api_key_not_found(number): NotFound, "there is no API key {number}", "API 密钥 {number} 不存在";
}
