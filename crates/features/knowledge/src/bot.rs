//! What the bot knows: which articles a question may mean, and what they say. It holds no conversation.
//!
//! Only what is published, valid and in a public library is ever named.

mod follow_ups;
mod meanings;
mod scoring;

use std::collections::{BTreeMap, BTreeSet};

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_store::search::Search;
use tandem_store::{Failure, Transaction, all, matching};

use super::search::{CHARACTERS_MAX, Found, SearchScope, words_of};
use super::{notes, terms};
pub use follow_ups::{follow_up, scored_follow_up};
pub use meanings::{ArticleEmbeddings, Meaning, texts, versions};

/// Articles that are offered.
const OFFERED: usize = 3;

/// Articles that a language model chooses from.
const SHORTLISTED: usize = 30;

/// The best article is said at once if it has this score, and the next has at most this share of it.
const SURE: f32 = 0.6;
const RUNNER_UP_SHARE: f32 = 0.7;

/// With embeddings, scores are higher, and the next must be this much behind.
const LEAD_BY_MEANING: f32 = 0.2;

/// It must also contain this share of the question. In a small library, one shared word is enough to lead.
const SURE_COVERAGE: f32 = 0.3;

/// Added to the score of an article that has the question as a phrasing.
const SAME: f32 = 10.0;

/// Days of feedback by which starter topics are chosen.
const TOPIC_DAYS: i64 = 30;

/// Below this an article is not offered.
const NEAR: f32 = 0.2;

/// Nothing is offered unless the best has this much.
const NEAR_ENOUGH: f32 = 0.33;

/// The same for an agent, who can ignore a weak suggestion, and whose caller wraps the question in other words.
const NEAR_ENOUGH_FOR_AGENT: f32 = 0.22;

/// The condition for articles that the bot may say at the time `?1`.
const SAYABLE: &str =
    "until_ms > max(?1, 0) AND library IN (SELECT number FROM article_library WHERE public)";

/// The condition for articles in the language `?2` or a variant of it, such as `zh-cn`.
const IN_LANGUAGE: &str = "instr(language || '-', ?2 || '-') = 1";

/// An article that a question may mean.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "BotCandidate")]
pub struct Candidate {
    /// Its number.
    pub article: i64,
    /// Its published revision.
    pub revision: i64,
    /// Its title.
    pub title: String,
    /// Whether the bot answers with it at once: it is very near the question, and no other is.
    pub is_sure: bool,
}

/// What the bot says.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BotAnswer {
    /// The revision that says it.
    pub revision: i64,
    /// Its title.
    pub title: String,
    /// Its body as plain text.
    pub text: String,
}

/// What came of a question.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum BotOutcome {
    /// No article was offered or taken.
    Nothing,
    /// The bot answered at once.
    Answered,
    /// The customer chose this one.
    Chosen(i64),
    /// They said that it helped.
    Helped(i64),
    /// They said that it did not.
    NotHelped(i64),
    /// An agent answered with it.
    SentByAgent(i64),
}

/// Three at most, the best first; none if nothing is near. `language` is only a preference, unlike in [`follow_up`].
///
/// # Errors
/// The records or the index cannot be read.
pub fn candidates(
    from: &Connection,
    search: &Search,
    question: &str,
    language: &str,
    now_ms: i64,
) -> anyhow::Result<Vec<Candidate>> {
    nearest(from, search, (question, language), now_ms, false)
}

pub(crate) fn nearest(
    from: &Connection,
    search: &Search,
    (question, language): (&str, &str),
    now_ms: i64,
    is_for_agent: bool,
) -> anyhow::Result<Vec<Candidate>> {
    let question = shortened(question);
    let enough = if is_for_agent { NEAR_ENOUGH_FOR_AGENT } else { NEAR_ENOUGH };
    let found = ranked(&public(from, search, now_ms)?, (&question, None), language, enough)?;
    Ok(offered(&found, is_sure(&found, &question, false)).into_iter().map(|of| of.0).collect())
}

fn shortened(question: &str) -> String {
    matching::composed(&format!("{question:.CHARACTERS_MAX$}"))
}

/// The near articles, the best first and without their translations; none unless one scores `enough`.
fn ranked(
    shelves: &SearchScope<'_>,
    (question, meaning): (&str, Option<Meaning<'_>>),
    language: &str,
    enough: f32,
) -> rusqlite::Result<Vec<Found>> {
    let mut found = scoring::scored(shelves, question)?;
    if let Some(meaning) = meaning {
        meanings::add(shelves, meaning, &mut found)?;
    }
    let gist = terms::gist(question);
    let is_same =
        |of: &Found| !gist.is_empty() && of.phrasings.lines().any(|of| terms::gist(of) == gist);
    found.iter_mut().filter(|of| is_same(of)).for_each(|of| of.score += SAME);
    // "Thank you" and "好的" ask nothing, whatever letters they share with a phrasing.
    let asks =
        words_of(question).iter().any(|word| terms::is_telling(word) || terms::is_plain(word));
    let is_any = found.iter().any(|of| of.score >= enough);
    found.retain(|of| is_any && of.score >= NEAR && (asks || is_same(of)));
    if found.is_empty() && asks && gist.len() > 3 {
        found = shelves.meant(question, OFFERED)?;
        // A likeness of sound or spelling is never enough for a direct answer.
        found.iter_mut().for_each(|of| of.score *= NEAR);
    }
    Ok(sorted(found, language))
}

fn sorted(mut found: Vec<Found>, language: &str) -> Vec<Found> {
    let worth = |of: &Found| of.score * if of.language == language { 1.15 } else { 1.0 };
    found.sort_by(|a, b| worth(b).total_cmp(&worth(a)).then(a.number.cmp(&b.number)));
    let mut families = BTreeSet::new();
    found.retain(|of| families.insert(of.family.clone()));
    found
}

/// Whether the first may be told without asking.
fn is_sure(found: &[Found], question: &str, has_meaning: bool) -> bool {
    let [best, next] = [0, 1].map(|at| found.get(at).map_or(0.0, |of| of.score));
    // A single word names a topic, and is no question yet. "How much is it?" names none.
    let is_complete =
        words_of(question).len() > 1 && !terms::of(question).iter().all(|of| terms::is_general(of));
    let is_near = found.first().is_some_and(|of| of.score >= SURE && of.coverage >= SURE_COVERAGE);
    let next_max = if has_meaning { best - LEAD_BY_MEANING } else { RUNNER_UP_SHARE * best };
    let is_same = |score: f32| score >= SAME - 1.0;
    !is_same(next) && (is_same(best) || is_complete && is_near && next <= next_max)
}

/// With their scores. What the library offers for another reason, such as the last topic, gets the least score that would do.
fn offered(found: &[Found], is_sure: bool) -> Vec<(Candidate, f32)> {
    let candidates = found.iter().take(OFFERED).enumerate().map(|(at, of)| {
        let (is_sure, title) = (is_sure && at == 0, of.title.clone());
        let least = if is_sure {
            SURE
        } else if at == 0 {
            NEAR_ENOUGH
        } else {
            0.0
        };
        (
            Candidate { is_sure, article: of.number, revision: of.revision, title },
            of.score.max(least),
        )
    });
    candidates.collect()
}

/// Replaces articles in other languages by their translations, and drops those that have none. If the bot has no article at all
/// in `language`, they stay.
fn translated(
    shelves: &SearchScope<'_>,
    found: Vec<Found>,
    language: &str,
    now_ms: i64,
) -> rusqlite::Result<Vec<Found>> {
    let in_language = format!("SELECT number FROM article WHERE {SAYABLE} AND {IN_LANGUAGE}");
    if found.iter().all(|of| of.language == language)
        || !shelves.from.prepare_cached(&in_language)?.exists((now_ms, language))?
    {
        return Ok(found);
    }
    let (in_family, mut kept) = (format!("{in_language} AND family = ?3 LIMIT 1"), Vec::new());
    for one in found {
        let scores: Vec<(i64, f32)> =
            all(shelves.from, &in_family, (now_ms, language, &one.family), |row| {
                Ok((row.get(0)?, one.score))
            })?;
        for mut translation in shelves.rows(&BTreeMap::from_iter(scores))? {
            translation.coverage = one.coverage;
            kept.push(translation);
        }
    }
    Ok(kept)
}

/// The numbers and titles of up to 30 articles for a language model to choose from: the nearest, however far, and then others in
/// the customer's language.
///
/// # Errors
/// The records or the index cannot be read.
pub fn shortlist(
    from: &Connection,
    search: &Search,
    (question, language): (&str, &str),
    now_ms: i64,
) -> anyhow::Result<Vec<(i64, String)>> {
    let shelves = public(from, search, now_ms)?;
    let found = sorted(scoring::scored(&shelves, &shortened(question))?, language);
    let found = translated(&shelves, found, language, now_ms)?;
    let query = format!(
        "SELECT number, title FROM article WHERE {SAYABLE} AND {IN_LANGUAGE} LIMIT {SHORTLISTED}"
    );
    let others: Vec<(i64, String)> = all(from, &query, (now_ms, language), |row| row.try_into())?;
    let mut seen = BTreeSet::new();
    let listed = found.into_iter().map(|of| (of.number, of.title)).chain(others);
    Ok(listed.filter(|(number, _)| seen.insert(*number)).take(SHORTLISTED).collect())
}

/// The number, revision and language of articles that the bot may say: the FAQ first, then the newest.
///
/// # Errors
/// The file cannot be read.
pub fn sayable(
    from: &Connection,
    now_ms: i64,
    limit: usize,
) -> rusqlite::Result<Vec<(i64, i64, String)>> {
    // The inner query needs only an index.
    let order = "ORDER BY kind = 'faq' DESC, number DESC";
    let query = format!(
        "SELECT number, published, language FROM article
         WHERE number IN (SELECT number FROM article WHERE {SAYABLE} {order} LIMIT {limit}) {order}"
    );
    all(from, &query, [now_ms], |row| row.try_into())
}

/// What to offer before any question: the articles that helped most lately, then the first FAQ. It depends on the rows alone.
///
/// # Errors
/// The file cannot be read.
pub fn topics(from: &Connection, language: &str, now_ms: i64) -> rusqlite::Result<Vec<Candidate>> {
    let columns = "SELECT number, published, title FROM";
    let is_sayable = "language = ?1 AND until_ms > ?2
                      AND library IN (SELECT number FROM article_library WHERE public)";
    let helpful = format!(
        "{columns} (SELECT article, sum(iif(what = 'helped', times, -times)) AS votes FROM article_count
           WHERE day > ?2 / {} - {TOPIC_DAYS} AND what IN ('helped', 'unhelpful') GROUP BY article)
         CROSS JOIN article ON number = article
         WHERE votes > 0 AND {is_sayable} ORDER BY votes DESC, number LIMIT {OFFERED}",
        notes::DAY_MS
    );
    let faq = format!(
        "{columns} article WHERE kind = 'faq' AND {is_sayable} ORDER BY number LIMIT {OFFERED}"
    );
    let (mut topics, mut seen) = (Vec::new(), BTreeSet::new());
    for text in [helpful, faq] {
        topics.extend(all(from, &text, (language, now_ms), |row| {
            let (article, revision, title) = row.try_into()?;
            Ok(Candidate { article, revision, title, is_sure: false })
        })?);
    }
    topics.retain(|of| seen.insert(of.article));
    topics.truncate(OFFERED);
    Ok(topics)
}

fn public<'a>(
    from: &'a Connection,
    search: &Search,
    now_ms: i64,
) -> rusqlite::Result<SearchScope<'a>> {
    let public = "SELECT number FROM article_library WHERE public";
    let marks = all(from, public, [], |row| Ok(format!("library {}", row.get::<_, i64>(0)?)))?;
    Ok(SearchScope {
        from,
        view: search.view(),
        marks: vec![marks],
        condition: (SAYABLE.to_owned(), vec![now_ms.into()]),
    })
}

/// What an article says, if the bot may say it now. It depends on the rows alone.
///
/// # Errors
/// The file cannot be read.
pub fn answer(from: &Connection, article: i64, now_ms: i64) -> rusqlite::Result<Option<BotAnswer>> {
    let text = "SELECT revision, title, body FROM article
                JOIN article_revision ON article = number AND revision = published
                WHERE number = ?1 AND until_ms > ?2
                AND library IN (SELECT number FROM article_library WHERE public)";
    let mut found = all(from, text, [article, now_ms], |row| {
        let text = tandem_documents::plain(row.get_ref(2)?.as_str()?);
        Ok(BotAnswer { revision: row.get(0)?, title: row.get(1)?, text })
    })?;
    Ok(found.pop())
}

/// Counts what came of a question, and proposes it as a phrasing of the article that it led to. The turn may be
/// another subject's. An article that is gone is passed over.
///
/// # Errors
/// The rows cannot be written.
pub fn heard(tx: &Transaction<'_>, question: &str, came_to: BotOutcome) -> Result<(), Failure> {
    let (article, what, vote) = match came_to {
        BotOutcome::Nothing => return Ok(notes::asked(tx, question, (true, true))?),
        BotOutcome::Answered => return Ok(notes::asked(tx, question, (true, false))?),
        BotOutcome::Chosen(article) => {
            notes::asked(tx, question, (true, false))?;
            (article, "chosen", 1)
        }
        BotOutcome::Helped(article) => (article, "helped", 1),
        BotOutcome::NotHelped(article) => (article, "unhelpful", -1),
        BotOutcome::SentByAgent(article) => (article, "sent", 1),
    };
    notes::count(tx, article, what)?;
    Ok(notes::propose(tx, article, question, vote)?)
}
