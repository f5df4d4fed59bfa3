//! The global search: asks the features side by side, and says which of them gave no answer.

use std::sync::Arc;
use std::time::Duration;

use actix_web::web;
use futures_util::{StreamExt as _, stream};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::requester::requesters;
use tandem_api::auth::who::Who;
use tandem_api::data::records::dial_plan;
use tandem_api::routing::answer::Answer;
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_protocol::error::{ErrorBody, Unavailable};
use tandem_records::archive::Partial;
use tandem_store::views::{SearchHit, SearchQuery};

use super::note;
use super::views::search_length_invalid;
use crate::command::Reading;

/// Hits of each feature, by default and at most.
const HITS: usize = 5;
const HITS_MAX: usize = 50;

/// Characters of a search.
const CHARACTERS_MAX: usize = 200;

/// Features that search at once, each with a thread and a connection.
const FEATURES_AT_ONCE: usize = 4;

/// After this time a feature's search is stopped, and reported as missing.
const FEATURE_TIMEOUT: Duration = Duration::from_secs(5);

/// What to search for.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct GlobalSearchQuery {
    /// Words, a telephone number, a mail address, or the number of an account, an order or a conversation.
    q: String,
    /// The number of hits for each feature, 50 at most; 5 by default.
    limit: Option<usize>,
}

/// What one feature has found.
#[derive(Debug, Serialize, JsonSchema)]
pub(super) struct FeatureHits {
    /// The feature.
    feature: &'static str,
    /// Its hits, the best first.
    hits: Vec<SearchHit>,
    /// Whether it has more.
    has_more: bool,
    /// Why some or all of the feature's hits are missing.
    #[serde(skip_serializing_if = "Option::is_none")]
    error: Option<ErrorBody>,
}

pub(super) async fn search(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<GlobalSearchQuery>,
) -> Answer<Vec<FeatureHits>> {
    let (text, limit) = (query.q.trim(), query.limit.unwrap_or(HITS).clamp(1, HITS_MAX));
    if !(1..=CHARACTERS_MAX).contains(&text.chars().count()) {
        return Err(search_length_invalid(CHARACTERS_MAX));
    }
    note(&api, &who, Reading::Search, text).await?;
    let (requesters, plan) = (requesters(&api, &who).await?, dial_plan(&api).await?);
    // A search box must not wait until the rows have the entry in the access log.
    let records = tandem_api::data::submit::reader(&api, false).await?;
    let shared = Arc::new((text.to_owned(), api.following.search(&records), plan));
    let searches = api.config.features.0.iter().zip(requesters).map(|(feature, requester)| {
        let (shared, archive) = (Arc::clone(&shared), api.backend.archive());
        let hits = records.ask_within(FEATURE_TIMEOUT, move |db| {
            let (text, index, plan) = &*shared;
            let query = SearchQuery { text, requester: &requester, index, plan, limit: limit + 1 };
            archive.read(|| feature.search(db, &query))
        });
        (feature.name(), hits)
    });
    Ok(Json(gather(searches, limit).await?))
}

/// The features with hits in their order, and then those that have failed. It fails only if all have.
async fn gather<F: Future<Output = Result<Partial<Vec<SearchHit>>, Unavailable>>>(
    searches: impl Iterator<Item = (&'static str, F)>,
    limit: usize,
) -> Result<Vec<FeatureHits>, Unavailable> {
    let searches = searches
        .enumerate()
        .map(|(place, (feature, hits))| async move { (place, feature, hits.await) });
    let mut answers: Vec<_> =
        stream::iter(searches).buffer_unordered(FEATURES_AT_ONCE).collect().await;
    answers.sort_by_key(|(place, _, hits)| (hits.is_err(), *place));
    if let Some((_, _, Err(error))) = answers.first() {
        return Err(*error);
    }
    let found = answers.into_iter().map(|(_, feature, hits)| {
        let (mut hits, error) = match hits {
            Ok(Partial { value, is_incomplete }) => {
                (value, is_incomplete.then_some(Unavailable::Archive))
            }
            Err(error) => (Vec::new(), Some(error)),
        };
        let has_more = hits.len() > limit;
        hits.truncate(limit);
        FeatureHits { feature, hits, has_more, error: error.map(ErrorBody::from) }
    });
    Ok(found.filter(|of| !of.hits.is_empty() || of.error.is_some()).collect())
}

#[cfg(test)]
mod tests {
    use std::future::ready;

    use super::*;

    #[tokio::test]
    async fn failed_features_come_last_and_the_search_fails_only_if_all_have() {
        let hits = |count| {
            ready(Ok(Partial { value: vec![SearchHit::default(); count], is_incomplete: false }))
        };
        let slow = || ("slow", ready(Err(Unavailable::Slow)));
        let searches = [slow(), ("many", hits(3)), ("none", hits(0)), ("few", hits(2))];
        let found = gather(searches.into_iter(), 2).await.unwrap();
        let found = found.into_iter().map(|of| (of.feature, of.hits.len(), of.has_more, of.error));
        let missing = ("slow", 0, false, Some(Unavailable::Slow.into()));
        assert_eq!(
            Vec::from_iter(found),
            [("many", 2, true, None), ("few", 2, false, None), missing]
        );
        assert_eq!(gather([slow(), slow()].into_iter(), 2).await.err(), Some(Unavailable::Slow));
    }
}
