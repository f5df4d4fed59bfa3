//! Listing a person's sessions, and ending one of them.

use actix_web::{HttpRequest, web};
use schemars::JsonSchema;
use serde::Serialize;
use tandem_api::auth::audit;
use tandem_api::auth::principal::Principal;
use tandem_api::auth::tokens::Standing;
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::data::submit::submit_patiently;
use tandem_api::routing::answer::{Answer, NoContent};
use tandem_api::routing::endpoint::{Endpoint, delete, get};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::Page;
use tandem_api::state::Api;
use tandem_center::revocation::Revocation;
use tandem_center::sign_ins::SignIn;
use tandem_center::{AgentId, Command, Rejected, hash};
use tandem_protocol::error::ErrorBody;
use tandem_settings::config::permissions::{ADMINISTER, SYSTEM};

pub(crate) static ROUTES: &[Endpoint] = &[
    get("/api/v1/sign-in/me/sessions", "Your sessions", &list)
        .named("listOwnSessions")
        .for_any_person(SYSTEM),
    delete("/api/v1/sign-in/me/sessions/{session}", "Ends one of your sessions", &end)
        .named("endOwnSession")
        .for_any_person(SYSTEM),
    get("/api/v1/sign-in/accounts/{id}/sessions", "A person's sessions", &list)
        .named("listSessions")
        .needs(ADMINISTER),
    delete("/api/v1/sign-in/accounts/{id}/sessions/{session}", "Ends a person's session", &end)
        .named("endOneSession")
        .needs(ADMINISTER),
];

tandem_protocol::errors! {
    sign_in_session_unknown(): NotFound, "this session has already ended", "该会话已结束";
}

/// A session that began with one sign-in.
#[derive(Serialize, JsonSchema)]
struct SignInSession {
    /// Its id.
    id: String,
    /// When it began, in Unix milliseconds.
    began: u64,
    /// The client's latest address.
    address: String,
    /// The client's `User-Agent`.
    client: String,
    /// Whether this request belongs to it.
    is_current: bool,
}

/// The person in the path, or else the sender, with their valid sessions.
async fn sessions(
    api: &Api,
    request: &HttpRequest,
    who: &Principal,
) -> Result<(AgentId, Vec<SignIn>), ErrorBody> {
    let agent = AgentId::parse(request.match_info().get("id").unwrap_or(&who.agent))?;
    let now = api.backend.now();
    let found = read(&*api.backend, Freshness::Linear, move |center| {
        let Some(standing) = Standing::of(center, &agent) else {
            return Err(Rejected::NoSuchAgent { agent });
        };
        let credentials = hash::of_value(&standing.mark());
        let valid =
            center.sign_ins(&agent).filter(|of| of.credentials == credentials && of.expires > now);
        Ok((agent.clone(), valid.cloned().collect()))
    });
    Ok(found.await??)
}

async fn list(
    api: web::Data<Api>,
    request: HttpRequest,
    Who(who): Who,
) -> Answer<Page<SignInSession>> {
    let (_, found) = sessions(&api, &request, &who).await?;
    let items = found.into_iter().rev().map(|of| SignInSession {
        id: of.session.to_string(),
        began: of.began.0,
        address: of.address,
        client: of.client,
        is_current: of.session == who.claims.session,
    });
    Ok(Json(Page { items: items.collect(), next: None }))
}

async fn end(
    api: web::Data<Api>,
    request: HttpRequest,
    Who(who): Who,
) -> Result<NoContent, ErrorBody> {
    let (login, found) = sessions(&api, &request, &who).await?;
    let found =
        found.iter().find(|of| of.session.to_string() == request.match_info().query("session"));
    let SignIn { session, address, .. } = found.ok_or_else(sign_in_session_unknown)?;
    let (about, expires) =
        (format!("{login} {address}"), api.backend.now().plus_seconds(api.config.token_seconds));
    submit_patiently(&api, Command::Revoke(Revocation { login, session: *session, expires }))
        .await?;
    audit::describe(&request, None);
    audit::done(&api, &request, Some(&who.agent), "sign-out", &about).await;
    Ok(NoContent::default())
}
