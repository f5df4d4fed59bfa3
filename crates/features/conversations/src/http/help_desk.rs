//! The routes of the inbox's settings, and of a person's views and canned answers.

use actix_web::{HttpResponse, web};
use tandem_center::{AgentId, Center, QueueId};
use tandem_http::backend::{Freshness, read};
use tandem_http::body::json;
use tandem_http::endpoint::{Content, Endpoint, Permission, get, post, put};
use tandem_http::jobs::require_version_5;
use tandem_http::routes::Who;
use tandem_http::shared::Api;
use tandem_http::submit::{done, reader};
use tandem_protocol::error::ErrorBody;

use super::{ask, noted, reach};
use crate::command::ConversationCommand;
use crate::help_desk::HelpDesk;
use crate::preferences::Preferences;
use crate::rules::Rule;
use crate::rules::condition::Field;
use crate::rules::trial::Trial;
use crate::{Conversations, errors};

const BODY: (usize, &str) = (256 << 10, "the settings");

const SETTINGS: Content = Content::Json(|schemas| schemas.subschema_for::<HelpDesk>());
const PREFERENCES: Content = Content::Json(|schemas| schemas.subschema_for::<Preferences>());

pub(crate) const ROUTES: &[Endpoint] = &[
    get(
        "/api/v1/inbox/settings",
        "The labels, results, rules and service levels of the inbox",
        || web::get().to(settings),
    )
    .named("getInboxSettings")
    .tagged("conversations")
    .needs(Permission::ManageConversations)
    .gives(SETTINGS),
    put("/api/v1/inbox/settings", "Replaces the inbox's settings", || web::put().to(configure))
        .named("putInboxSettings")
        .tagged("conversations")
        .needs(Permission::ManageConversations)
        .takes(|schemas| schemas.subschema_for::<HelpDesk>())
        .gives(SETTINGS),
    post(
        "/api/v1/inbox/rule-trials",
        "Which past conversations a rule applies to; changes nothing",
        || web::post().to(try_rule),
    )
    .named("tryInboxRule")
    .tagged("conversations")
    .needs(Permission::ManageConversations)
    .takes(|schemas| schemas.subschema_for::<Rule>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<Trial>())),
    get("/api/v1/inbox/preferences", "Your saved views and canned answers", || {
        web::get().to(preferences)
    })
    .named("getInboxPreferences")
    .tagged("conversations")
    .needs(Permission::AnswerConversations)
    .gives(PREFERENCES),
    put("/api/v1/inbox/preferences", "Replaces your saved views and canned answers", || {
        web::put().to(prefer)
    })
    .named("putInboxPreferences")
    .tagged("conversations")
    .needs(Permission::AnswerConversations)
    .takes(|schemas| schemas.subschema_for::<Preferences>())
    .gives(PREFERENCES),
];

async fn settings(api: web::Data<Api>) -> Result<HttpResponse, ErrorBody> {
    Ok(HttpResponse::Ok().json(reader(&api, true).await?.ask(HelpDesk::read).await?))
}

async fn configure(
    api: web::Data<Api>,
    Who(who): Who,
    payload: web::Payload,
) -> Result<HttpResponse, ErrorBody> {
    // A rule can give anybody any conversation.
    if reach(&api, &who).await?.is_some() {
        return Err(errors::inbox_settings_restricted());
    }
    let new: Box<HelpDesk> = json(&who, payload, BODY).await?;
    require_version_5(&api).await?;
    let checked = move |center: &Center| check_references(center, &new).map(|()| new);
    let new = read(&*api.backend, Freshness::Local, checked).await??;
    done::<Conversations>(&api, Some(&who), None, &ConversationCommand::Configure(new)).await?;
    settings(api).await
}

/// The queues, people and calendars that the settings name have to exist.
fn check_references(center: &Center, settings: &HelpDesk) -> Result<(), ErrorBody> {
    let no_queue =
        |id: &&String| QueueId::parse(id).ok().and_then(|id| center.queue(&id)).is_none();
    let no_person =
        |id: &&String| AgentId::parse(id).ok().and_then(|id| center.agent(&id)).is_none();
    let no_calendar = |name: &&String| !center.directory().calendars.contains_key(name.as_str());
    let of_rules = settings.rules.iter().filter(|rule| !rule.is_off).map(|rule| {
        let calendars =
            rule.conditions.iter().filter(|condition| condition.field == Field::Calendar);
        let calendar = calendars.flat_map(|condition| &condition.values).find(no_calendar);
        let person = rule.agent.iter().chain(&rule.notify).find(no_person);
        (&rule.name, rule.queue.iter().find(no_queue).or(person).or(calendar))
    });
    let of_levels = settings.service_levels.iter().map(|level| {
        (&level.name, level.queue.iter().find(no_queue).or(level.calendar.iter().find(no_calendar)))
    });
    let missing = of_rules.chain(of_levels).find_map(|(name, missing)| Some((name, missing?)));
    missing.map_or(Ok(()), |(name, missing)| Err(errors::inbox_reference_unknown(name, missing)))
}

async fn try_rule(
    api: web::Data<Api>,
    Who(who): Who,
    payload: web::Payload,
) -> Result<HttpResponse, ErrorBody> {
    let rule: Rule = json(&who, payload, BODY).await?;
    rule.check_conditions()?;
    let (records, now) =
        (noted(&api, &who, "tried-rule", String::new()).await?, api.backend.now().0 as i64);
    Ok(HttpResponse::Ok()
        .json(ask((&api, &who), records, move |viewer, _| viewer.try_rule(&rule, now)).await?))
}

async fn preferences(api: web::Data<Api>, Who(who): Who) -> Result<HttpResponse, ErrorBody> {
    let records = reader(&api, false).await?;
    Ok(HttpResponse::Ok().json(records.ask(move |db| Preferences::read(db, &who.agent)).await?))
}

async fn prefer(
    api: web::Data<Api>,
    Who(who): Who,
    payload: web::Payload,
) -> Result<HttpResponse, ErrorBody> {
    let new: Box<Preferences> = json(&who, payload, BODY).await?;
    require_version_5(&api).await?;
    done::<Conversations>(&api, Some(&who), None, &ConversationCommand::Prefer(new.clone()))
        .await?;
    Ok(HttpResponse::Ok().json(new))
}
