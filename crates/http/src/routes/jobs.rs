//! The routes that list, read and cancel jobs.

use actix_web::web;
use schemars::JsonSchema;
use serde::Deserialize;
use tandem_api::auth::who::Who;
use tandem_api::backend::catch_up;
use tandem_api::data::jobs::view;
use tandem_api::data::submit::{done, reader, submit};
use tandem_api::routing::answer::Answer;
use tandem_api::routing::endpoint::{Endpoint, get, post};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::{Page, rows};
use tandem_api::state::Api;
use tandem_protocol::words::Role;
use tandem_settings::config::permissions::SYSTEM;
use tandem_store::jobs::{self, JobCommand, JobView, Jobs, errors};

pub(crate) static ROUTES: &[Endpoint] = &[
    get("/api/v1/jobs", "Your jobs, the newest first; for administrators all jobs", &list)
        .for_any_person(SYSTEM),
    get("/api/v1/jobs/{job}", "A job with its progress and result", &one).for_any_person(SYSTEM),
    post("/api/v1/jobs/{job}/cancel", "Cancels a job", &cancel).for_any_person(SYSTEM),
];

/// Which page of jobs.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct JobsQuery {
    /// The number of rows, 1,000 at most; 100 by default.
    limit: Option<usize>,
    /// The `next` of the previous page.
    after: Option<i64>,
}

async fn list(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<JobsQuery>,
) -> Answer<Page<JobView>> {
    let owner = (who.role < Role::Administrator).then(|| who.agent.clone());
    if owner.is_none() {
        submit::<Jobs>(&api, Some(&who), None, &JobCommand::Read { job: None }).await?;
    }
    catch_up(&*api.backend).await?;
    let (before, limit) = (query.after.unwrap_or(i64::MAX), rows(query.limit));
    let records = reader(&api, false).await?;
    // One more tells whether there is a next page.
    let found = records.ask(move |db| jobs::list(db, owner.as_deref(), before, limit + 1)).await?;
    Ok(Json(Page::of(found.into_iter(), limit, |job| job.id.to_string())))
}

async fn one(api: web::Data<Api>, Who(who): Who, id: web::Path<i64>) -> Answer<JobView> {
    let job = view(&api, *id).await?;
    if job.owner.as_ref() != Some(&who.agent) {
        if who.role < Role::Administrator {
            return Err(errors::job_not_found(*id));
        }
        submit::<Jobs>(&api, Some(&who), None, &JobCommand::Read { job: Some(*id) }).await?;
    }
    Ok(Json(job))
}

async fn cancel(api: web::Data<Api>, Who(who): Who, id: web::Path<i64>) -> Answer<JobView> {
    // Where there is a job, all nodes can read the command.
    view(&api, *id).await?;
    done::<Jobs>(&api, Some(&who), None, &JobCommand::Cancel { job: *id }).await?;
    Ok(Json(view(&api, *id).await?))
}
