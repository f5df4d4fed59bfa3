//! Learning over HTTP.
//!
//! What may be done is decided with the rows, in [`crate`]. Every answer has all that any node has
//! acknowledged: a trainee whose node died must find their answers at the next.

mod files;

use std::collections::BTreeSet;

use actix_web::{HttpResponse, web};
use schemars::JsonSchema;
use serde::Serialize;
use tandem_http::backend::{Freshness, read};
use tandem_http::body::json;
use tandem_http::endpoint::{Area, Content, Endpoint, Permission, get, post};
use tandem_http::principal::Principal;
use tandem_http::routes::Who;
use tandem_http::shared::Api;
use tandem_http::submit::{EditQuery, done, reader};
use tandem_protocol::error::ErrorBody;
use tandem_protocol::scope::Scope;

use crate::analysis::{self, ExamAnalysis};
use crate::command::{LearningAct, LearningResult, TrainingCommand};
use crate::errors;
use crate::items::{LearningThing, Stored};
use crate::paper::{self, SittingPaper};
use crate::question::ExamQuestion;
use crate::samples::LearningSamples;
use crate::setup::{self, LearningSetup};
use crate::trainee::{Files, Trainee, TraineeFile, TraineeSummary};
use crate::{Learning, bank};

/// Bytes of a request: the longest question in Chinese with all its characters escaped, or a plan with all its people.
const BODY: (usize, &str) = (256 << 10, "a request");

/// Bytes of samples, which are one entry.
const SAMPLES: (usize, &str) = (900 << 10, "a set of samples");

pub(crate) const ROUTES: &[Endpoint] = &[
    post("/api/v1/learning", "Sets up, reads, sits, marks or revokes", || web::post().to(act))
        .named("actOnLearning")
        .for_any_person(Area::Training)
        .asks(|schemas| schemas.subschema_for::<EditQuery>())
        .takes(|schemas| schemas.subschema_for::<LearningAct>())
        .gives(Content::Json(|schemas| schemas.subschema_for::<LearningResult>())),
    get("/api/v1/learning", "Banks, courses, exams, plans, and what waits for marks", || {
        web::get().to(set_up)
    })
    .named("getLearningSetup")
    .needs(Permission::ManageTraining)
    .gives(Content::Json(|schemas| schemas.subschema_for::<LearningSetup>())),
    post("/api/v1/learning/samples", "Makes a first bank, course, exam and plan, once", || {
        web::post().to(samples)
    })
    .named("createLearningSamples")
    .needs(Permission::AdministerTraining)
    .takes(|schemas| schemas.subschema_for::<LearningSamples>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<LearningResult>())),
    get("/api/v1/learning/banks/{bank}", "The questions of a bank", || web::get().to(bank))
        .with_integers(&["bank"])
        .needs(Permission::ManageTraining)
        .gives(Content::Json(|schemas| schemas.subschema_for::<ExamQuestions>())),
    post(
        "/api/v1/learning/banks/{bank}/import",
        "Takes the questions of a CSV or XLSX file",
        || web::post().to(files::import),
    )
    .named("importQuestions")
    .takes_file()
    .with_integers(&["bank"])
    .needs(Permission::ManageTraining)
    .asks(|schemas| schemas.subschema_for::<files::QuestionImportQuery>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<files::QuestionsImported>())),
    get("/api/v1/learning/banks/{bank}/export.{format}", "A bank as a file: csv or xlsx", || {
        web::get().to(files::export)
    })
    .named("exportQuestions")
    .with_integers(&["bank"])
    .needs(Permission::ManageTraining)
    .gives(Content::Sheet),
    get("/api/v1/learning/exams/{exam}", "An exam's results by person and by question", || {
        web::get().to(results)
    })
    .with_integers(&["exam"])
    .needs(Permission::ManageTraining)
    .gives(Content::Json(|schemas| schemas.subschema_for::<ExamAnalysis>())),
    get("/api/v1/learning/sittings/{sitting}", "Your paper; for trainers, anybody's", || {
        web::get().to(sitting)
    })
    .with_integers(&["sitting"])
    .for_any_person(Area::Training)
    .gives(Content::Json(|schemas| schemas.subschema_for::<SittingPaper>())),
    get("/api/v1/learning/trainees", "How far everybody is", || web::get().to(trainees))
        .named("listTrainees")
        .needs(Permission::ManageTraining)
        .gives(Content::Json(|schemas| schemas.subschema_for::<TraineeList>())),
    get("/api/v1/learning/trainees/{id}", "Your file; for trainers, anybody's", || {
        web::get().to(file)
    })
    .named("getTrainee")
    .for_any_person(Area::Training)
    .gives(Content::Json(|schemas| schemas.subschema_for::<TraineeFile>())),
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
    payload: web::Payload,
) -> Result<HttpResponse, ErrorBody> {
    let act: LearningAct = json(&who, payload, BODY).await?;
    if act.is_of_trainers() {
        who.require(Permission::ManageTraining)?;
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
    Ok(HttpResponse::Ok().json(done::<Learning>(&api, Some(&who), query.0.command, &entry).await?))
}

async fn samples(
    api: web::Data<Api>,
    Who(who): Who,
    payload: web::Payload,
) -> Result<HttpResponse, ErrorBody> {
    let entry = TrainingCommand::Samples(json(&who, payload, SAMPLES).await?);
    Ok(HttpResponse::Ok().json(done::<Learning>(&api, Some(&who), None, &entry).await?))
}

async fn set_up(api: web::Data<Api>, Who(who): Who) -> Result<HttpResponse, ErrorBody> {
    let scope = who.scope();
    Ok(HttpResponse::Ok().json(ask!(&api, |from| setup::read(from, &scope)).await?))
}

async fn questions(api: &Api, bank: i64) -> Result<Vec<Stored<ExamQuestion>>, ErrorBody> {
    let found = ask!(api, |from| bank::read(from, bank)).await?;
    found.ok_or_else(|| errors::bank_not_found(bank))
}

async fn bank(api: web::Data<Api>, bank: web::Path<i64>) -> Result<HttpResponse, ErrorBody> {
    Ok(HttpResponse::Ok().json(ExamQuestions { items: questions(&api, *bank).await? }))
}

async fn results(
    api: web::Data<Api>,
    Who(who): Who,
    exam: web::Path<i64>,
) -> Result<HttpResponse, ErrorBody> {
    let scope = who.scope();
    let mut found = ask!(&api, |from| analysis::read(from, *exam)).await?;
    found.sittings.retain(|sitting| scope.has_person(&sitting.person));
    Ok(HttpResponse::Ok().json(found))
}

async fn sitting(
    api: web::Data<Api>,
    Who(who): Who,
    number: web::Path<i64>,
) -> Result<HttpResponse, ErrorBody> {
    Ok(HttpResponse::Ok().json(paper_in_scope(&api, who, *number).await?))
}

async fn paper_in_scope(api: &Api, who: Principal, number: i64) -> Result<SittingPaper, ErrorBody> {
    let scope = who.scope();
    let found = ask!(api, |from| paper::read(from, (&who.agent, who.role), number)).await?;
    let found = found.filter(|paper| scope.has_person(&paper.sitting.person));
    found.ok_or_else(|| errors::attempt_not_found(number))
}

async fn trainees(api: web::Data<Api>, Who(who): Who) -> Result<HttpResponse, ErrorBody> {
    let (mut people, now) = (people(&api, None).await?, api.backend.now().0 as i64);
    let scope = who.scope();
    people.retain(|of| scope.has_person(&of.person));
    let items = ask!(&api, |from| {
        let files = Files::new(from, now)?;
        people.into_iter().map(|trainee| files.summary(trainee)).collect()
    })
    .await?;
    Ok(HttpResponse::Ok().json(TraineeList { items }))
}

async fn file(
    api: web::Data<Api>,
    Who(who): Who,
    id: web::Path<String>,
) -> Result<HttpResponse, ErrorBody> {
    let (id, now) = (id.into_inner(), api.backend.now().0 as i64);
    if id != who.agent {
        who.require(Permission::ManageTraining)?;
    }
    let missing = ErrorBody::not_found(format!("nobody has the id {id:.64}"));
    let is_within = who.scope().has_person(&id);
    let trainee = people(&api, Some(id)).await?.pop().filter(|_| is_within).ok_or(missing)?;
    Ok(HttpResponse::Ok().json(ask!(&api, |from| Files::new(from, now)?.file(trainee)).await?))
}
