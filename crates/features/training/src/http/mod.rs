//! Learning over HTTP.
//!
//! What may be done is decided with the rows, in [`crate`]. Every answer has all that any node has
//! acknowledged: a trainee whose node died must find their answers at the next.

mod files;

use std::collections::BTreeSet;

use actix_web::web;
use schemars::JsonSchema;
use serde::Serialize;
use tandem_api::auth::principal::Principal;
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::data::submit::{EditQuery, done, reader};
use tandem_api::routing::answer::Answer;
use tandem_api::routing::body::{LongJson, json};
use tandem_api::routing::endpoint::{Endpoint, get, post};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_protocol::error::ErrorBody;
use tandem_protocol::scope::Scope;

use crate::analysis::{self, ExamAnalysis};
use crate::command::{LearningAct, LearningResult, TrainingCommand};
use crate::items::{LearningThing, Stored};
use crate::paper::{self, SittingPaper};
use crate::permissions::{ADMINISTER_TRAINING, MANAGE_TRAINING, TRAINING};
use crate::question::ExamQuestion;
use crate::samples::LearningSamples;
use crate::setup::{self, LearningSetup};
use crate::trainee::{Files, Trainee, TraineeFile, TraineeSummary};
use crate::{Learning, bank, errors};

/// Bytes of a request: the longest question in Chinese with all its characters escaped, or a plan with all its people.
const BODY: (usize, &str) = (256 << 10, "a request");

/// Bytes of samples, which are one entry.
const SAMPLES: (usize, &str) = (900 << 10, "a set of samples");

pub(crate) static ROUTES: &[Endpoint] = &[
    post("/api/v1/learning", "Sets up, reads, sits, marks or revokes", &act)
        .named("actOnLearning")
        .for_any_person(TRAINING),
    get("/api/v1/learning", "Banks, courses, exams, plans, and what waits for marks", &set_up)
        .named("getLearningSetup")
        .needs(MANAGE_TRAINING),
    post("/api/v1/learning/samples", "Makes a first bank, course, exam and plan, once", &samples)
        .named("createLearningSamples")
        .needs(ADMINISTER_TRAINING)
        .stores_answer(),
    get("/api/v1/learning/banks/{bank}", "The questions of a bank", &bank).needs(MANAGE_TRAINING),
    post(
        "/api/v1/learning/banks/{bank}/import",
        "Takes the questions of a CSV or XLSX file",
        &files::import,
    )
    .named("importQuestions")
    .needs(MANAGE_TRAINING),
    get(
        "/api/v1/learning/banks/{bank}/export.{format}",
        "A bank as a file: csv or xlsx",
        &files::export,
    )
    .named("exportQuestions")
    .needs(MANAGE_TRAINING),
    get("/api/v1/learning/exams/{exam}", "An exam's results by person and by question", &results)
        .needs(MANAGE_TRAINING),
    get("/api/v1/learning/sittings/{sitting}", "Your paper; for trainers, anybody's", &sitting)
        .for_any_person(TRAINING),
    get("/api/v1/learning/trainees", "How far everybody is", &trainees)
        .named("listTrainees")
        .needs(MANAGE_TRAINING),
    get("/api/v1/learning/trainees/{id}", "Your file; for trainers, anybody's", &file)
        .named("getTrainee")
        .for_any_person(TRAINING),
];

/// The questions of a bank.
#[derive(Serialize, JsonSchema)]
struct ExamQuestions {
    /// All of them.
    items: Vec<Stored<ExamQuestion>>,
}

/// How far everybody is.
#[derive(Serialize, JsonSchema)]
struct TraineeList {
    /// The people whom you supervise.
    items: Vec<TraineeSummary>,
}

/// Asks the records as they are at one moment.
macro_rules! ask {
    ($api:expr, |$from:ident| $question:expr) => {
        reader($api, true).await?.ask(move |from| {
            let $from = &from.unchecked_transaction()?;
            $question
        })
    };
}

/// The people of the configuration, by their ids: all, or one.
async fn people(api: &Api, only: Option<String>) -> Result<Vec<Trainee>, ErrorBody> {
    let people = read(&*api.backend, Freshness::Local, move |center| {
        (center.directory().agents.iter())
            .filter(|(id, _)| only.as_ref().is_none_or(|only| only == id.as_str()))
            .map(|(id, of)| Trainee {
                person: id.to_string(),
                name: of.name.to_string(),
                role: of.role.into(),
            })
            .collect()
    });
    Ok(people.await?)
}

async fn act(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<EditQuery>,
    payload: LongJson<LearningAct>,
) -> Answer<LearningResult> {
    let act = json(&who, payload, BODY).await?;
    if act.is_of_trainers() {
        who.require(MANAGE_TRAINING)?;
    }
    if let LearningAct::Save { thing: LearningThing::Plan(plan), .. } = &act {
        let known: BTreeSet<String> =
            people(&api, None).await?.into_iter().map(|of| of.person).collect();
        if let Some(stranger) = plan.people.iter().find(|person| !known.contains(*person)) {
            return Err(errors::trainee_not_found(format_args!("{stranger:.64}")));
        }
    }
    if let LearningAct::Mark { sitting, .. }
    | LearningAct::GiveBack { sitting }
    | LearningAct::Revoke { sitting, .. } = &act
        && who.scope() != Scope::Everybody
    {
        paper_in_scope(&api, who.clone(), *sitting).await?;
    }
    let entry = TrainingCommand::Act(act);
    Ok(Json(done::<Learning>(&api, Some(&who), query.0.command, &entry).await?))
}

async fn samples(
    api: web::Data<Api>,
    Who(who): Who,
    payload: LongJson<LearningSamples>,
) -> Answer<LearningResult> {
    let entry = TrainingCommand::Samples(json(&who, payload, SAMPLES).await?);
    Ok(Json(done::<Learning>(&api, Some(&who), None, &entry).await?))
}

async fn set_up(api: web::Data<Api>, Who(who): Who) -> Answer<LearningSetup> {
    let scope = who.scope();
    Ok(Json(ask!(&api, |from| setup::read(from, &scope)).await?))
}

async fn questions(api: &Api, bank: i64) -> Result<Vec<Stored<ExamQuestion>>, ErrorBody> {
    let found = ask!(api, |from| bank::read(from, bank)).await?;
    found.ok_or_else(|| errors::bank_not_found(bank))
}

async fn bank(api: web::Data<Api>, bank: web::Path<i64>) -> Answer<ExamQuestions> {
    Ok(Json(ExamQuestions { items: questions(&api, *bank).await? }))
}

async fn results(api: web::Data<Api>, Who(who): Who, exam: web::Path<i64>) -> Answer<ExamAnalysis> {
    let scope = who.scope();
    let mut found = ask!(&api, |from| analysis::read(from, *exam)).await?;
    found.sittings.retain(|sitting| scope.has_person(&sitting.person));
    Ok(Json(found))
}

async fn sitting(
    api: web::Data<Api>,
    Who(who): Who,
    number: web::Path<i64>,
) -> Answer<SittingPaper> {
    Ok(Json(paper_in_scope(&api, who, *number).await?))
}

async fn paper_in_scope(api: &Api, who: Principal, number: i64) -> Result<SittingPaper, ErrorBody> {
    let scope = who.scope();
    let found = ask!(api, |from| paper::read(from, (&who.agent, who.role), number)).await?;
    let found = found.filter(|paper| scope.has_person(&paper.sitting.person));
    found.ok_or_else(|| errors::attempt_not_found(number))
}

async fn trainees(api: web::Data<Api>, Who(who): Who) -> Answer<TraineeList> {
    let (mut people, now) = (people(&api, None).await?, api.backend.now().0 as i64);
    let scope = who.scope();
    people.retain(|of| scope.has_person(&of.person));
    let items = ask!(&api, |from| {
        let files = Files::new(from, now)?;
        people.into_iter().map(|trainee| files.summary(trainee)).collect()
    })
    .await?;
    Ok(Json(TraineeList { items }))
}

async fn file(api: web::Data<Api>, Who(who): Who, id: web::Path<String>) -> Answer<TraineeFile> {
    let (id, now) = (id.into_inner(), api.backend.now().0 as i64);
    if id != who.agent {
        who.require(MANAGE_TRAINING)?;
    }
    let missing = ErrorBody::not_found(format!("nobody has the id {id:.64}"));
    let is_within = who.scope().has_person(&id);
    let trainee = people(&api, Some(id)).await?.pop().filter(|_| is_within).ok_or(missing)?;
    Ok(Json(ask!(&api, |from| Files::new(from, now)?.file(trainee)).await?))
}
