//! The routes of the settings, and of trying a rule.

use std::collections::BTreeMap;
use std::time::Duration;

use actix_web::web;
use schemars::JsonSchema;
use serde::Serialize;
use tandem_api::auth::staff::Staff;
use tandem_api::auth::who::Who;
use tandem_api::data::submit::{EditQuery, reader};
use tandem_api::routing::answer::Answer;
use tandem_api::routing::body::{LongJson, json};
use tandem_api::routing::endpoint::{Endpoint, get, post, put};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_protocol::scope::Scope;
use tandem_training::shared::course_titles;

use super::{BODY, QualityResult, reviewers, run};
use crate::command::QualityCommand;
use crate::permissions::{QUALITY, REVIEW_QUALITY};
use crate::rule::{InspectionCheck, InspectionRule};
use crate::setup::QualitySetup;
use crate::trial::{self, ASKED_MAX, InspectionTrial};
use crate::{ensure, errors, model};

const TRIAL_TIMEOUT: Duration = Duration::from_secs(60);

pub(crate) static ROUTES: &[Endpoint] = &[
    get("/api/v1/quality/setup", "Score cards, inspection rules and sampling rules", &read)
        .needs(REVIEW_QUALITY),
    put("/api/v1/quality/setup", "Saves score cards and rules", &save).needs(REVIEW_QUALITY),
    post(
        "/api/v1/quality/trials",
        "Tries a rule on the latest 10,000 contacts of each kind, or a question on 3",
        &try_rule,
    )
    .named("tryInspectionRule")
    .needs(REVIEW_QUALITY),
    get("/api/v1/quality/choices", "The names of people, queues and courses", &choices)
        .for_any_person(QUALITY),
];

/// What the pages of quality inspection offer and name.
#[derive(Debug, Serialize, JsonSchema)]
struct QualityChoices {
    /// The people whose work you may see, and all reviewers.
    staff: Staff,
    /// Who may review.
    reviewers: Vec<String>,
    /// The titles of courses, by number.
    courses: BTreeMap<String, String>,
    /// Whether this node has a language model, which questions need.
    has_model: bool,
    /// Whether this node transcribes calls, which checks of their words need.
    has_transcripts: bool,
}

fn has_model(api: &Api) -> bool {
    api.backend.running().is_some_and(|node| node.config().model.url.is_some())
}

async fn read(api: web::Data<Api>) -> Answer<QualitySetup> {
    Ok(Json(reader(&api, true).await?.ask(QualitySetup::read).await?))
}

async fn save(
    api: web::Data<Api>,
    Who(who): Who,
    edit: web::Query<EditQuery>,
    payload: LongJson<QualitySetup>,
) -> Answer<QualityResult> {
    let setup = json(&who, payload, BODY).await?;
    let (known, reviewers) =
        (Staff::within(&api, &Scope::Everybody).await?.queues, reviewers(&api));
    let queues = setup
        .rules
        .iter()
        .map(|rule| &rule.queues)
        .chain(setup.samplings.iter().map(|rule| &rule.queues));
    for queue in queues.flatten() {
        ensure(known.contains_key(queue), || {
            errors::quality_queue_unknown(format_args!("{queue:.64}"))
        })?;
    }
    for person in setup.samplings.iter().flat_map(|rule| &rule.reviewers) {
        ensure(reviewers.contains_key(person), || {
            errors::quality_reviewer_unknown(format_args!("{person:.64}"))
        })?;
    }
    let asks =
        setup.rules.iter().any(|rule| rule.check == InspectionCheck::Question && !rule.is_off);
    ensure(!asks || has_model(&api), errors::quality_no_model)?;
    run(&api, &who, edit.0, &QualityCommand::SetUp(setup)).await
}

async fn try_rule(
    api: web::Data<Api>,
    Who(who): Who,
    payload: LongJson<InspectionRule>,
) -> Answer<InspectionTrial> {
    let rule = json(&who, payload, BODY).await?;
    rule.validate()?;
    let (scope, now, records) =
        (who.scope(), api.backend.now().0.cast_signed(), reader(&api, false).await?);
    if rule.check != InspectionCheck::Question {
        return Ok(Json(
            records.ask_within(TRIAL_TIMEOUT, move |db| trial::run(db, &rule, &scope, now)).await?,
        ));
    }
    let node =
        api.backend.running().filter(|_| has_model(&api)).ok_or_else(errors::quality_no_model)?;
    let question = rule.question.clone();
    let contacts = records.ask_within(TRIAL_TIMEOUT, move |db| {
        let mut found = Vec::new();
        trial::each(db, (&rule, &scope), |contact| {
            found.extend(Some(contact).filter(|contact| !contact.lines.is_empty()));
            Ok(found.len() < ASKED_MAX)
        })?;
        Ok(found)
    });
    let mut trial = InspectionTrial::default();
    for contact in contacts.await? {
        let verdict = model::ask(&*node, &question, &contact).await;
        trial.add(&contact, verdict.unwrap_or_else(|_| model::unclear(&contact, "model-failed")));
    }
    Ok(Json(trial))
}

async fn choices(api: web::Data<Api>, Who(who): Who) -> Answer<QualityChoices> {
    let (mut scope, reviewers) = (who.scope(), Vec::from_iter(reviewers(&api).into_keys()));
    if let Scope::Only(only) = &mut scope {
        only.agents.extend(reviewers.iter().cloned());
    }
    let courses = reader(&api, false).await?.ask(course_titles).await?;
    let transcribes = |node: std::sync::Arc<dyn tandem_host::Host>| {
        node.config().speech.transcribe
            && node.speech().current().is_some_and(|of| of.status.live_model.is_some())
    };
    Ok(Json(QualityChoices {
        staff: Staff::within(&api, &scope).await?,
        reviewers,
        courses,
        has_model: has_model(&api),
        has_transcripts: api.backend.running().is_some_and(transcribes),
    }))
}
