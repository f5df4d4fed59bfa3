//! The routes of findings and reviews, and of the contacts that they are about.

use std::collections::BTreeSet;

use actix_web::web;
use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::who::Who;
use tandem_api::data::submit::{EditQuery, reader};
use tandem_api::routing::answer::Answer;
use tandem_api::routing::body::{LongJson, json};
use tandem_api::routing::endpoint::{Endpoint, get, post};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::{Page, rows};
use tandem_api::state::Api;
use tandem_protocol::error::ErrorBody;
use tandem_protocol::words::word;
use tandem_transcripts::transcript::Line;

use super::{BODY, QualityResult, reviewers, run, viewer};
use crate::card::ScoreCard;
use crate::command::{QualityCommand, ReviewStep};
use crate::contact::{Contact, ContactKind};
use crate::finding::{self, Finding, FindingDecision, FindingsQuery};
use crate::permissions::{QUALITY, REVIEW_QUALITY};
use crate::review::{Review, ReviewComment, ReviewState, ReviewsQuery, Viewer};
use crate::{ensure, errors};

pub(crate) static ROUTES: &[Endpoint] = &[
    get(
        "/api/v1/quality/findings",
        "What rules have found; for agents, in their own work",
        &findings,
    )
    .for_any_person(QUALITY),
    get("/api/v1/quality/findings/{finding}", "A finding", &one_finding)
        .named("getFinding")
        .for_any_person(QUALITY),
    post("/api/v1/quality/findings/{finding}", "Confirms or overrules a finding", &decide)
        .named("decideFinding")
        .needs(REVIEW_QUALITY),
    get("/api/v1/quality/reviews", "Reviews; for agents, their own results", &reviews)
        .for_any_person(QUALITY),
    post("/api/v1/quality/reviews", "Begins a review or a calibration", &begin)
        .named("createReview")
        .needs(REVIEW_QUALITY),
    get("/api/v1/quality/reviews/{review}", "A review with its score card and comments", &review)
        .named("getReview")
        .for_any_person(QUALITY),
    post(
        "/api/v1/quality/reviews/{review}",
        "Scores, comments, appeals, decides, corrects or withdraws",
        &step,
    )
    .named("actOnReview")
    .for_any_person(QUALITY),
    get(
        "/api/v1/quality/contacts/{kind}/{id}",
        "A call, conversation or order with its findings and reviews",
        &contact,
    )
    .named("getInspectedContact")
    .for_any_person(QUALITY),
];

/// A review to begin.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct NewReview {
    /// What is reviewed.
    kind: ContactKind,
    /// The id of that.
    contact: String,
    /// The id of the score card.
    card: i64,
    /// The reviewed agent; by default, the contact's last agent.
    agent: Option<String>,
    /// Who reviews; by default, you. Two or more make a calibration.
    #[serde(default)]
    reviewers: BTreeSet<String>,
}

/// A review with all that belongs to it.
#[derive(Debug, Serialize, JsonSchema)]
struct ReviewDetail {
    /// The review.
    review: Review,
    /// Its score card, in its version.
    card: ScoreCard,
    /// Its comments, the oldest first.
    comments: Vec<ReviewComment>,
}

/// A contact as reviewers see it.
#[derive(Debug, Serialize, JsonSchema)]
struct InspectedContact {
    /// Who handled it, in order.
    agents: Vec<String>,
    /// Its queue; empty if there is none.
    queue: String,
    /// When it began, in Unix milliseconds.
    began: i64,
    /// When it ended.
    ended: Option<i64>,
    /// When the recording of a call begins, if it has one. The recording has the call's id.
    recorded_from: Option<i64>,
    /// The messages of a conversation, or the request and replies of an order. A call's are in its transcript.
    lines: Vec<Line>,
    /// Whether some of what was said or written is missing.
    has_gaps: bool,
    /// Whether words could be checked in it.
    has_text: bool,
    /// The findings that you may see.
    findings: Vec<Finding>,
    /// The reviews that you may see.
    reviews: Vec<Review>,
}

impl Viewer {
    fn sees(&self, finding: &Finding) -> bool {
        self.scope.has(&finding.queue, &finding.evidence.agent)
    }

    fn finding(
        &self,
        db: &Connection,
        number: i64,
    ) -> rusqlite::Result<Result<Finding, ErrorBody>> {
        let found = Finding::read(db, number)?.filter(|finding| self.sees(finding));
        Ok(found.ok_or_else(|| errors::quality_finding_not_found(number)))
    }

    /// An agent sees a contact here only once there is a finding or a review of their work in it.
    fn contact(
        &self,
        db: &Connection,
        kind: ContactKind,
        id: &str,
    ) -> rusqlite::Result<Option<InspectedContact>> {
        let Some(contact) = Contact::load(db, kind, id)? else { return Ok(None) };
        let reviews =
            self.reviews(db, "kind = ?1 AND contact = ?2 ORDER BY number", (word(&kind), id))?;
        let mut findings = Finding::of_contact(db, kind, id)?;
        findings.retain(|finding| self.sees(finding));
        let supervises = self.is_supervisor
            && contact.agents.iter().any(|agent| self.scope.has(contact.queue_of(agent), agent));
        Ok((supervises || !reviews.is_empty() || !findings.is_empty()).then(|| InspectedContact {
            has_text: !contact.lines.is_empty(),
            lines: if kind == ContactKind::Call { Vec::new() } else { contact.lines },
            agents: contact.agents,
            queue: contact.queue,
            began: contact.began,
            ended: contact.ended,
            recorded_from: contact.call.recorded_from,
            has_gaps: contact.has_gaps,
            findings,
            reviews,
        }))
    }
}

async fn findings(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<FindingsQuery>,
) -> Answer<Page<Finding>> {
    let (scope, limit) = (viewer(&who).scope, rows(query.limit));
    let found = reader(&api, true)
        .await?
        .ask(move |db| finding::list(db, &scope, query.0, limit + 1))
        .await?;
    Ok(Json(Page::of(found.into_iter(), limit, |finding| finding.number.to_string())))
}

async fn one_finding(
    api: web::Data<Api>,
    Who(who): Who,
    number: web::Path<i64>,
) -> Answer<Finding> {
    let viewer = viewer(&who);
    Ok(Json(reader(&api, true).await?.ask(move |db| viewer.finding(db, *number)).await??))
}

async fn decide(
    api: web::Data<Api>,
    Who(who): Who,
    number: web::Path<i64>,
    edit: web::Query<EditQuery>,
    payload: LongJson<FindingDecision>,
) -> Answer<QualityResult> {
    let (finding, decision, viewer) = (*number, json(&who, payload, BODY).await?, viewer(&who));
    reader(&api, true).await?.ask(move |db| viewer.finding(db, finding)).await??;
    run(&api, &who, edit.0, &QualityCommand::Decide { finding, decision }).await
}

async fn reviews(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<ReviewsQuery>,
) -> Answer<Page<Review>> {
    let (viewer, limit) = (viewer(&who), rows(query.limit));
    let found =
        reader(&api, true).await?.ask(move |db| viewer.list(db, query.0, limit + 1)).await?;
    Ok(Json(Page::of(found.into_iter(), limit, |review| review.number.to_string())))
}

async fn begin(
    api: web::Data<Api>,
    Who(who): Who,
    edit: web::Query<EditQuery>,
    payload: LongJson<NewReview>,
) -> Answer<QualityResult> {
    let NewReview { kind, contact, card, agent, reviewers: mut chosen } =
        json(&who, payload, BODY).await?;
    let found = reader(&api, true).await?.ask(move |db| Contact::load(db, kind, &contact)).await?;
    let contact = found.ok_or_else(errors::quality_contact_not_found)?;
    let agent = agent.unwrap_or_else(|| contact.agent().to_owned());
    ensure(
        viewer(&who).scope.has(contact.queue_of(&agent), &agent),
        errors::quality_contact_not_found,
    )?;
    ensure(contact.agents.contains(&agent), errors::quality_agent_not_involved)?;
    ensure(
        contact.ended.is_some() || kind != ContactKind::Call,
        errors::quality_contact_not_ended,
    )?;
    let known = reviewers(&api);
    for person in &chosen {
        let may =
            known.get(person).is_some_and(|scope| scope.has(contact.queue_of(&agent), &agent));
        ensure(may, || errors::quality_reviewer_unknown(format_args!("{person:.64}")))?;
    }
    if chosen.is_empty() {
        chosen.insert(who.agent.clone());
    }
    let queue = contact.queue_of(&agent).clone();
    let Contact { id, began, .. } = contact;
    let review = Review {
        kind,
        contact: id,
        queue,
        began,
        agent,
        card,
        is_calibration: chosen.len() > 1,
        ..Review::default()
    };
    run(&api, &who, edit.0, &QualityCommand::Begin { review: Box::new(review), reviewers: chosen })
        .await
}

async fn review(
    api: web::Data<Api>,
    Who(who): Who,
    number: web::Path<i64>,
) -> Answer<ReviewDetail> {
    let (number, viewer) = (*number, viewer(&who));
    let found =
        reader(&api, true)
            .await?
            .ask(move |db| {
                let Some(review) = viewer.review(db, number)? else { return Ok(None) };
                let is_hidden = review.is_calibration
                    && review.score.is_none()
                    && review.state != ReviewState::Open;
                let comments = if is_hidden { Vec::new() } else { review.comments(db)? };
                Ok(ScoreCard::read(db, review.card, review.card_version)?
                    .map(|card| ReviewDetail { review, card, comments }))
            })
            .await?;
    Ok(Json(found.ok_or_else(|| errors::quality_review_not_found(number))?))
}

async fn step(
    api: web::Data<Api>,
    Who(who): Who,
    number: web::Path<i64>,
    edit: web::Query<EditQuery>,
    payload: LongJson<ReviewStep>,
) -> Answer<QualityResult> {
    let (review, step, viewer) = (*number, json(&who, payload, BODY).await?, viewer(&who));
    let found = reader(&api, true).await?.ask(move |db| viewer.review(db, review)).await?;
    let found = found.ok_or_else(|| errors::quality_review_not_found(review))?;
    if let ReviewStep::Withdraw { agent: Some(agent), .. } = &step {
        let records = reader(&api, true).await?;
        let contact = records.ask(move |db| Contact::load(db, found.kind, &found.contact)).await?;
        let contact = contact.ok_or_else(errors::quality_contact_not_found)?;
        ensure(contact.agents.contains(agent), errors::quality_agent_not_involved)?;
        ensure(
            who.scope().has(contact.queue_of(agent), agent),
            errors::quality_agent_not_supervised,
        )?;
    }
    run(&api, &who, edit.0, &QualityCommand::Step { review, step }).await
}

async fn contact(
    api: web::Data<Api>,
    Who(who): Who,
    path: web::Path<(String, String)>,
) -> Answer<InspectedContact> {
    let ((kind, id), viewer) = (path.into_inner(), viewer(&who));
    let kind =
        serde_json::from_value(kind.into()).map_err(|_| errors::quality_contact_not_found())?;
    let records = reader(&api, true).await?;
    let read = records.ask(move |db| {
        let is_archived = tandem_records::archive::summary(db, &id)?.is_some();
        Ok((viewer.contact(db, kind, &id)?, is_archived))
    });
    match read.await? {
        (Some(found), _) => Ok(Json(found)),
        (None, true) => Err(errors::quality_call_archived()),
        (None, false) => Err(errors::quality_contact_not_found()),
    }
}
