//! The routes of the inbox's settings, and of a person's views and canned answers.

use actix_web::web;
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::data::submit::{done, reader};
use tandem_api::routing::answer::Answer;
use tandem_api::routing::body::{LongJson, json};
use tandem_api::routing::endpoint::{Endpoint, get, post, put};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_center::{AgentId, Center, QueueId};
use tandem_protocol::error::ErrorBody;

use super::{ask, noted, reach};
use crate::command::ConversationCommand;
use crate::help_desk::HelpDesk;
use crate::permissions::{ANSWER_CONVERSATIONS, MANAGE_CONVERSATIONS};
use crate::preferences::Preferences;
use crate::rules::Rule;
use crate::rules::condition::Field;
use crate::rules::trial::Trial;
use crate::{Conversations, errors};

const BODY: (usize, &str) = (256 << 10, "the settings");

pub(crate) static ROUTES: &[Endpoint] = &[
    get(
        "/api/v1/inbox/settings",
        "The labels, results, rules and service levels of the inbox",
        &settings,
    )
    .named("getInboxSettings")
    .tagged("conversations")
    .needs(MANAGE_CONVERSATIONS),
    put("/api/v1/inbox/settings", "Replaces the inbox's settings", &configure)
        .named("putInboxSettings")
        .tagged("conversations")
        .needs(MANAGE_CONVERSATIONS),
    post(
        "/api/v1/inbox/rule-trials",
        "Which past conversations a rule applies to; changes nothing",
        &try_rule,
    )
    .named("tryInboxRule")
    .tagged("conversations")
    .needs(MANAGE_CONVERSATIONS),
    get("/api/v1/inbox/preferences", "Your saved views and canned answers", &preferences)
        .named("getInboxPreferences")
        .tagged("conversations")
        .needs(ANSWER_CONVERSATIONS),
    put("/api/v1/inbox/preferences", "Replaces your saved views and canned answers", &prefer)
        .named("putInboxPreferences")
        .tagged("conversations")
        .needs(ANSWER_CONVERSATIONS),
];

async fn settings(api: web::Data<Api>) -> Answer<HelpDesk> {
    Ok(Json(reader(&api, true).await?.ask(HelpDesk::read).await?))
}

async fn configure(
    api: web::Data<Api>,
    Who(who): Who,
    payload: LongJson<Box<HelpDesk>>,
) -> Answer<HelpDesk> {
    // A rule can give anybody any conversation.
    if reach(&api, &who).await?.is_some() {
        return Err(errors::inbox_settings_restricted());
    }
    let new = json(&who, payload, BODY).await?;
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

async fn try_rule(api: web::Data<Api>, Who(who): Who, payload: LongJson<Rule>) -> Answer<Trial> {
    let rule = json(&who, payload, BODY).await?;
    rule.check_conditions()?;
    let (records, now) =
        (noted(&api, &who, "tried-rule", String::new()).await?, api.backend.now().0 as i64);
    Ok(Json(ask((&api, &who), records, move |viewer, _| viewer.try_rule(&rule, now)).await?))
}

async fn preferences(api: web::Data<Api>, Who(who): Who) -> Answer<Preferences> {
    let records = reader(&api, false).await?;
    Ok(Json(records.ask(move |db| Preferences::read(db, &who.agent)).await?))
}

async fn prefer(
    api: web::Data<Api>,
    Who(who): Who,
    payload: LongJson<Box<Preferences>>,
) -> Answer<Preferences> {
    let new = json(&who, payload, BODY).await?;
    done::<Conversations>(&api, Some(&who), None, &ConversationCommand::Prefer(new.clone()))
        .await?;
    Ok(Json(*new))
}
