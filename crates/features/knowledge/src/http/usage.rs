//! The use of knowledge over HTTP: what readers do and suggest, what the bot would say, and the figures of both.

use actix_web::web;
use schemars::JsonSchema;
use serde::Deserialize;
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::data::records::normalise;
use tandem_api::data::submit::{EditQuery, reader};
use tandem_api::routing::answer::Answer;
use tandem_api::routing::body::{LongJson, json};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::{Page, rows};
use tandem_api::state::Api;
use tandem_center::Center;
use tandem_protocol::error::Unavailable;

use super::{ask, enter, no_article};
use crate::bot::{self, BotAnswer, Candidate};
use crate::command::{
    BotVerdict, KnowledgeCommand, KnowledgeNote, KnowledgeResult, KnowledgeSuggestion,
};
use crate::errors;
use crate::reports::{
    ArticleReader, BotProposal, KnowledgeDuties, KnowledgeFeedback, KnowledgeFigures,
};

/// Bytes of a suggestion or its answer: the longest in Chinese, with all its characters escaped.
const WORDS: (usize, &str) = (64 << 10, "a suggestion");

/// Which suggestions.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(super) struct KnowledgeFeedbackQuery {
    /// Only those without an answer.
    open: bool,
    /// The number of rows, 1,000 at most; 100 by default.
    limit: Option<usize>,
    /// The `next` of the previous page.
    after: Option<i64>,
}

/// The answer to a suggestion.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct KnowledgeAnswer {
    /// 5,000 characters at most.
    text: String,
}

/// What a customer asks.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(super) struct BotQuery {
    /// Their words, of which the first 300 characters count.
    q: String,
    /// The language that is preferred.
    language: String,
    /// Also weaker matches, as suggestions for an agent.
    for_agent: bool,
    /// The article that was told last, or 0 for none. With it, the result is what a customer gets: the question may refer to that
    /// article, articles in other languages are left out if there are any in `language`, and `for_agent` has no effect.
    topic: Option<i64>,
}

/// Of which days.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(super) struct KnowledgeFiguresQuery {
    /// So many of the latest, in UTC; 30 by default. Questions are kept for 90, counts of articles for 730.
    days: Option<i64>,
}

pub(super) async fn note(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<EditQuery>,
    note: Json<Box<KnowledgeNote>>,
) -> Answer<KnowledgeResult> {
    let mut note = note.into_inner();
    normalise(&api, &mut note.caller);
    enter(&api, &who, query, KnowledgeCommand::Note(note)).await
}

pub(super) async fn duties(api: web::Data<Api>, Who(who): Who) -> Answer<KnowledgeDuties> {
    Ok(Json(ask(&api, who, |viewer| viewer.duties()).await?))
}

pub(super) async fn readers(
    api: web::Data<Api>,
    Who(who): Who,
    number: web::Path<i64>,
) -> Answer<Vec<ArticleReader>> {
    let people = |center: &Center| -> Vec<_> {
        center.directory().agents.iter().map(|(id, of)| (id.to_string(), of.role.into())).collect()
    };
    let (number, people) =
        (number.into_inner(), read(&*api.backend, Freshness::Local, people).await?);
    let found = ask(&api, who, move |viewer| viewer.readers(number, &people)).await?;
    Ok(Json(found.ok_or_else(|| no_article(number))?))
}

pub(super) async fn feedback(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<KnowledgeFeedbackQuery>,
) -> Answer<Page<KnowledgeFeedback>> {
    let (open, after, limit) = (query.open, query.after, rows(query.limit));
    let found = ask(&api, who, move |viewer| viewer.feedback(open, after, limit + 1)).await?;
    Ok(Json(Page::of(found.into_iter(), limit, |of| of.number.to_string())))
}

pub(super) async fn suggest(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<EditQuery>,
    payload: LongJson<KnowledgeSuggestion>,
) -> Answer<KnowledgeResult> {
    enter(&api, &who, query, KnowledgeCommand::Suggest(json(&who, payload, WORDS).await?)).await
}

pub(super) async fn answer(
    api: web::Data<Api>,
    Who(who): Who,
    number: web::Path<i64>,
    query: web::Query<EditQuery>,
    payload: LongJson<KnowledgeAnswer>,
) -> Answer<KnowledgeResult> {
    let KnowledgeAnswer { text } = json(&who, payload, WORDS).await?;
    enter(&api, &who, query, KnowledgeCommand::Answer { number: number.into_inner(), text }).await
}

pub(super) async fn proposals(api: web::Data<Api>, Who(who): Who) -> Answer<Vec<BotProposal>> {
    Ok(Json(ask(&api, who, |viewer| viewer.proposals()).await?))
}

pub(super) async fn judge(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<EditQuery>,
    verdict: Json<BotVerdict>,
) -> Answer<KnowledgeResult> {
    enter(&api, &who, query, KnowledgeCommand::Judge(verdict.into_inner())).await
}

pub(super) async fn candidates(
    api: web::Data<Api>,
    query: web::Query<BotQuery>,
) -> Answer<Vec<Candidate>> {
    let (records, now) = (reader(&api, false).await?, api.backend.now().0 as i64);
    let (search, BotQuery { q, language, for_agent, topic }) =
        (api.following.search(&records), query.into_inner());
    let found = records
        .ask(move |from| {
            Ok(match topic {
                Some(_) => bot::follow_up(from, &search, (&q, &language), topic, now),
                None => bot::nearest(from, &search, (&q, &language), now, for_agent),
            })
        })
        .await?;
    let found = found.inspect_err(|error| tracing::error!(%error, "articles cannot be searched"));
    Ok(Json(found.map_err(|_| Unavailable::Store)?))
}

pub(super) async fn said(api: web::Data<Api>, number: web::Path<i64>) -> Answer<BotAnswer> {
    let (number, now) = (number.into_inner(), api.backend.now().0 as i64);
    let found = reader(&api, false).await?.ask(move |from| bot::answer(from, number, now)).await?;
    let missing = || errors::article_not_public(number);
    Ok(Json(found.ok_or_else(missing)?))
}

pub(super) async fn figures(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<KnowledgeFiguresQuery>,
) -> Answer<KnowledgeFigures> {
    let days = query.days.unwrap_or(30);
    Ok(Json(ask(&api, who, move |viewer| viewer.figures(days)).await?))
}
