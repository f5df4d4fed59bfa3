//! What the bot knows: which articles a question may mean, and what they say. It holds no conversation.
//!
//! Only what is published, valid and in a public library is ever named. The index brings some dozens; they are
//! ranked by the angle between the question and all phrasings of each, over characters, pairs, words and their synonyms.

use std::collections::{BTreeMap, BTreeSet};

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_store::search::{Key, Search};
use tandem_store::{Failure, Rules as _, Transaction, all, matching};

use super::search::{
    CHARACTERS_MAX, Found, SearchScope, has_word, head, of_index, searchable, words_of,
};
use super::{Knowledge, notes, synonyms, terms};

/// Articles that are offered.
const OFFERED: usize = 3;

/// Articles that are compared for their phrasings, and for their bodies.
const BY_HEAD: usize = 40;
const BY_BODY: usize = 10;

/// Terms of a question that the index is asked for.
const TERMS_MAX: usize = 96;

/// What a pair counts beside a single character, the likest phrasing beside all, and the body. The weights and
/// thresholds were chosen on the tuning questions and the BQ corpus: docs/reference/benchmarks.md.
const PAIR: f32 = 0.45;
const LIKEST: f32 = 0.3;
const BODY: f32 = 0.3;

/// What a word counts beside its group of synonyms, and what a weak word counts.
const SYNONYM: f32 = 0.5;
const WEAK: f32 = 0.4;

/// The exponent of a term's inverse document frequency.
const RARITY: f32 = 0.35;

/// The best article is said at once if it has this score, and this much more than the next.
const SURE: f32 = 0.85;
const SURE_LEAD: f32 = 0.25;

/// Added to the score of an article that has the question as a phrasing.
const SAME: f32 = 10.0;

/// Days of feedback by which starter topics are chosen.
const TOPIC_DAYS: i64 = 30;

/// Below this an article is not near; the same question as its only phrasing has 1.3.
const NEAR: f32 = 0.17;

/// Nothing is offered unless the best has this much. With [`NEAR`] alone, half of all questions about other
/// things got an offer.
const NEAR_ENOUGH: f32 = 0.31;

/// The same for an agent, who can ignore a weak suggestion, and whose caller wraps the question in other words.
const NEAR_ENOUGH_FOR_AGENT: f32 = 0.24;

/// Without a word or a pair in common it takes this much.
const NEAR_BY_LETTERS: f32 = 0.25;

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

type Vector<'a> = BTreeMap<&'a str, f32>;

/// Three at most, the best first; none if nothing is near. `language` is a preference.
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
    let question = matching::composed(&format!("{question:.CHARACTERS_MAX$}"));
    let shelves = public(from, search, now_ms)?;
    let mut found = gathered(&shelves, &question)?;
    score(&shelves, &question, &mut found)?;
    let gist = terms::gist(&question);
    let is_same =
        |of: &Found| !gist.is_empty() && of.phrasings.lines().any(|of| terms::gist(of) == gist);
    found.iter_mut().filter(|of| is_same(of)).for_each(|of| of.score += SAME);
    // "Thank you" and "好的" ask nothing, whatever letters they share with a phrasing.
    let asks =
        words_of(&question).iter().any(|word| terms::is_telling(word) || terms::is_plain(word));
    let enough = if is_for_agent { NEAR_ENOUGH_FOR_AGENT } else { NEAR_ENOUGH };
    let is_any = found.iter().any(|of| of.score >= enough);
    found.retain(|of| is_any && of.score > 0.0 && (asks || is_same(of)));
    if found.is_empty() && asks && gist.len() > 3 {
        found = shelves.meant(&question, OFFERED)?;
        // A likeness of sound or spelling is never enough for a direct answer.
        found.iter_mut().for_each(|of| of.score *= NEAR);
    }
    let worth = |of: &Found| of.score * if of.language == language { 1.15 } else { 1.0 };
    found.sort_by(|a, b| worth(b).total_cmp(&worth(a)).then(a.number.cmp(&b.number)));
    let mut families = BTreeSet::new();
    found.retain(|of| families.insert(of.family.clone()));
    let [best, next] = [0, 1].map(|at| found.get(at).map_or(0.0, |of| of.score));
    // A single word names a topic, and is no question yet.
    let is_sentence = words_of(&question).len() > 1;
    let is_sure =
        next < SAME && (best >= SAME || is_sentence && best >= SURE && best - next >= SURE_LEAD);
    let offered = found.into_iter().take(OFFERED).enumerate().map(|(at, of)| Candidate {
        is_sure: is_sure && at == 0,
        article: of.number,
        revision: of.revision,
        title: of.title,
    });
    Ok(offered.collect())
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
    let condition = format!("until_ms > max(?1, 0) AND library IN ({public})");
    Ok(SearchScope {
        from,
        view: search.view(),
        marks: vec![marks],
        condition: (condition, vec![now_ms.into()]),
    })
}

/// All that is worth a comparison.
fn gathered(shelves: &SearchScope<'_>, question: &str) -> rusqlite::Result<Vec<Found>> {
    let in_head = |term: &String| {
        synonyms::members(term).map(|of| (Key::Mark(head(of)), weight(term))).collect()
    };
    let terms = with_synonyms(terms::of(question));
    let mut found =
        shelves.ranked(terms.iter().take(TERMS_MAX).map(in_head).collect(), 1, BY_HEAD)?;
    let mut words = words_of(question);
    words.extend(matching::compounds(question));
    // A question of small words alone can still be a phrasing.
    if words.iter().any(|word| terms::is_telling(word)) {
        words.retain(|word| terms::is_telling(word));
    }
    let mut in_body = Vec::new();
    for word in &words {
        let is_known = shelves.view.marked(&head(terms::stem(word))).map_err(of_index)? > 0;
        let near = (!is_known && terms::errors(word) > 0 && in_body.len() < 8)
            .then(|| (Key::Near(word.clone(), 1), 1.0));
        in_body.push([(Key::Word(word.clone()), 1.0)].into_iter().chain(near).collect());
    }
    found.extend(shelves.ranked(in_body, 1, BY_BODY)?);
    found.extend(shelves.scanned(&words, 1, BY_HEAD)?);
    found.sort_by_key(|of| of.number);
    found.dedup_by_key(|of| of.number);
    Ok(found)
}

fn with_synonyms(mut terms: BTreeSet<String>) -> BTreeSet<String> {
    let groups: Vec<_> = terms.iter().filter_map(|term| synonyms::group(term)).collect();
    terms.extend(groups.into_iter().map(str::to_owned));
    terms
}

fn weight(term: &str) -> f32 {
    let is_pair = !terms::is_spaced(term) && term.chars().count() == 2;
    [(is_pair, PAIR), (synonyms::group(term).is_some(), SYNONYM), (terms::is_weak(term), WEAK)]
        .into_iter()
        .filter_map(|(applies, factor)| applies.then_some(factor))
        .product()
}

/// Gives each its score, and 0 to what is not near.
fn score(shelves: &SearchScope<'_>, question: &str, found: &mut [Found]) -> rusqlite::Result<()> {
    let phrasings = |of: &Found| {
        of.phrasings.lines().chain([&*of.keywords]).map(terms::of).map(with_synonyms).collect()
    };
    let heads: Vec<Vec<BTreeSet<String>>> = found.iter().map(phrasings).collect();
    let mut counts: BTreeMap<&str, u64> = BTreeMap::new();
    for phrasings in &heads {
        let own: BTreeSet<&String> = phrasings.iter().flatten().collect();
        own.into_iter().for_each(|term| *counts.entry(term).or_default() += 1);
    }
    let asked: BTreeSet<String> =
        with_synonyms(terms::of(question).into_iter().map(|of| spelt(of, &counts)).collect());
    asked.iter().for_each(|term| _ = counts.entry(term).or_default());
    let marked = |mark: &str| shelves.view.marked(mark).map_err(of_index);
    let articles = marked(Knowledge::NAME)?.max(found.len() as u64) as f32;
    let mut weights = Vector::new();
    for (term, here) in counts {
        let with = synonyms::members(term)
            .try_fold(here, |most, of| marked(&head(of)).map(|with| with.max(most)))?;
        let with = (with as f32).min(articles);
        // Of a few articles, every term is in many.
        let rarity = ((articles.max(20.0) + 1.0) / (with + 0.5)).ln();
        weights.insert(term, weight(term) * rarity.powf(RARITY));
    }
    let vector = |terms: &BTreeSet<String>| {
        unit(
            terms
                .iter()
                .filter_map(|term| weights.get_key_value(&**term))
                .map(|(a, b)| (*a, *b))
                .collect(),
        )
    };
    let question = vector(&asked);
    let likeness = |of: &Vector<'_>| {
        question.iter().filter_map(|(term, a)| Some(a * of.get(term)?)).sum::<f32>()
    };
    let telling: Vector<'_> = question
        .iter()
        .filter(|(of, _)| terms::is_telling(of) && (terms::is_plain(of) || of.contains(' ')))
        .map(|(a, b)| (*a, *b))
        .collect();
    let body =
        "SELECT substr(body, 1, 20000) FROM article_revision WHERE article = ?1 AND revision = ?2";
    for (one, phrasings) in found.iter_mut().zip(&heads) {
        let (mut together, mut likest) = (Vector::new(), 0.0_f32);
        for phrasing in phrasings.iter().map(vector) {
            likest = likest.max(likeness(&phrasing));
            phrasing.into_iter().for_each(|(term, of)| *together.entry(term).or_default() += of);
        }
        let body: Vec<String> =
            all(shelves.from, body, [one.number, one.revision], |row| row.get(0))?;
        let body = searchable(&body.concat());
        let is_in_body = |term| synonyms::members(term).any(|of| has_word(&body, of));
        let in_body: f32 =
            telling.iter().filter(|(term, _)| is_in_body(term)).map(|(_, of)| of).sum();
        let shares = in_body > 0.0
            || question.keys().any(|of| terms::is_telling(of) && together.contains_key(of));
        let in_body = in_body / telling.values().sum::<f32>().max(f32::MIN_POSITIVE);
        let score = likeness(&unit(together)) + LIKEST * likest + BODY * in_body;
        one.score = if score >= if shares { NEAR } else { NEAR_BY_LETTERS } { score } else { 0.0 };
    }
    Ok(())
}

/// A word that no phrasing has is taken for one that differs by a letter.
fn spelt(term: String, known: &BTreeMap<&str, u64>) -> String {
    let is_known = known.contains_key(&*term) || synonyms::group(&term).is_some();
    if term.len() < 5 || terms::errors(&term) == 0 || is_known {
        return term;
    }
    let is_near = |of: &&&str| strsim::osa_distance(of, &term) == 1;
    known.keys().find(is_near).map_or_else(|| term.clone(), |of| (*of).to_owned())
}

fn unit(mut vector: Vector<'_>) -> Vector<'_> {
    let length = vector.values().map(|of| of * of).sum::<f32>().sqrt().max(f32::MIN_POSITIVE);
    vector.values_mut().for_each(|of| *of /= length);
    vector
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
