//! How sentence embeddings change the articles' scores, and which sentences stand for an article.

use std::collections::BTreeMap;

use rusqlite::Connection;
use tandem_store::all;
use tandem_understanding::embedding::Embedding;

use super::SAYABLE;
use crate::search::{Found, SearchScope};

/// Articles that are compared for their meaning alone.
const BY_MEANING: usize = 8;

/// An article without an embedding gets this share of its score as its bonus, which is about what its meaning would add.
const ESTIMATE: f32 = 0.5;

/// The mean embedding of each article's sentences, by its number.
pub type ArticleEmbeddings = BTreeMap<i64, Embedding>;

/// A question's embedding, and those that it is compared with.
pub type Meaning<'a> = (&'a Embedding, &'a ArticleEmbeddings);

/// Adds the articles that mean nearly the same as the question, and the bonus for meaning to every score.
pub(super) fn add(
    shelves: &SearchScope<'_>,
    (question, articles): Meaning<'_>,
    found: &mut Vec<Found>,
) -> rusqlite::Result<()> {
    let bonuses: BTreeMap<_, _> =
        articles.iter().map(|(number, mean)| (*number, question.bonus(mean))).collect();
    let mut nearest = Vec::from_iter(&bonuses);
    nearest.sort_by(|a, b| b.1.total_cmp(a.1));
    let nearest = nearest.into_iter().take(BY_MEANING).map(|(number, _)| (*number, 0.0));
    let new = nearest.filter(|(number, _)| found.iter().all(|of| of.number != *number)).collect();
    found.extend(shelves.rows(&new)?);
    for one in found {
        one.score += bonuses.get(&one.number).copied().unwrap_or(ESTIMATE * one.score);
    }
    Ok(())
}

/// The number, the last change and the family of articles that the bot may say: the FAQ first, then the newest.
///
/// # Errors
/// The file cannot be read.
pub fn versions(
    from: &Connection,
    now_ms: i64,
    limit: usize,
) -> rusqlite::Result<Vec<(i64, i64, String)>> {
    let query = format!(
        "SELECT number, written, family FROM article WHERE number IN
           (SELECT number FROM article WHERE {SAYABLE} ORDER BY kind = 'faq' DESC, number DESC LIMIT {limit})"
    );
    all(from, &query, [now_ms], |row| row.try_into())
}

/// An article's phrasings, one on each line, and its body as plain text. None if the bot may not say it.
///
/// # Errors
/// The file cannot be read.
pub fn texts(
    from: &Connection,
    article: i64,
    now_ms: i64,
) -> rusqlite::Result<Option<[String; 2]>> {
    let Some(answer) = super::answer(from, article, now_ms)? else { return Ok(None) };
    let query = "SELECT phrasings FROM article WHERE number = ?1";
    let phrasings: Vec<String> = all(from, query, [article], |row| row.get(0))?;
    Ok(Some([phrasings.concat(), answer.text]))
}
