//! What readers and customers do and say: readings, counts, questions, suggestions, and phrasings to be approved.
//!
//! Nothing here changes what an article says. What is only counted goes when it is old.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::level::Level as _;
use tandem_protocol::error::ErrorCode;
use tandem_protocol::words::{Role, word};
use tandem_store::events::Audience;
use tandem_store::{Failure, Transaction, all, json, of_json, refuse, words};

use super::article::{self, PHRASE_CHARACTERS_MAX, line};
use super::command::{
    BotVerdict, KnowledgeDeed, KnowledgeNote, KnowledgeResult, KnowledgeSuggestion, KnowledgeTopic,
};
use super::lifecycle::seen;
use super::rights::Person;
use super::terms;
use crate::errors;
use crate::permissions::PUBLISH_KNOWLEDGE;

pub(super) const DAY_MS: i64 = 86_400_000;

/// Days for which articles are counted: a year can be compared with the one before.
pub(super) const COUNTED_DAYS: i64 = 730;

/// Days for which questions, proposals and callers' numbers are kept. They may tell of a person.
const ASKED_DAYS: i64 = 90;

/// Proposals for one article. The rarest and oldest give way.
const PROPOSED_MAX: i64 = 50;

/// Phrasings that an article has learnt.
pub(super) const LEARNT_MAX: usize = 200;

const FEEDBACK_CHARACTERS_MAX: usize = 5_000;

/// A suggestion, with what became of it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct KnowledgeFeedback {
    /// Its number.
    pub number: i64,
    /// What is suggested.
    pub suggestion: KnowledgeSuggestion,
    /// The title of its article then.
    pub title: Option<String>,
    /// Who suggests it.
    pub by: String,
    /// When.
    pub at: i64,
    /// The answer.
    pub answer: Option<String>,
    /// Who gave that.
    pub answered_by: Option<String>,
}

pub(super) fn note(tx: &Transaction<'_>, note: &KnowledgeNote) -> Result<KnowledgeResult, Failure> {
    let (who, question) = (Person::of(tx)?, note.question.as_deref().unwrap_or_default());
    if note.what == KnowledgeDeed::Missed {
        asked(tx, question, (false, true))?;
        return Ok(KnowledgeResult::default());
    }
    let Some(number) = note.article else {
        return refuse(ErrorCode::BadRequest, "which `article`?");
    };
    let (_, article) = seen(tx, who, number)?;
    let Some(published) = article.published else {
        return Err(errors::article_not_published().into());
    };
    let is_confirmed = note.what == KnowledgeDeed::Confirmed;
    if is_confirmed && note.revision.is_some_and(|read| read != published) {
        return Err(errors::article_revision_outdated().into());
    }
    if is_confirmed || note.what == KnowledgeDeed::Opened {
        tx.run(
            "INSERT INTO article_reading VALUES (?1, ?2, ?3, ?4, ?5) ON CONFLICT DO UPDATE
             SET revision = ?3, at_ms = ?4, confirmed = max(confirmed, ?5)",
            (number, who.id, published, tx.at, if is_confirmed { published } else { 0 }),
        )?;
    }
    if !is_confirmed {
        count(tx, number, &word(&note.what))?;
    }
    if note.what == KnowledgeDeed::Opened {
        asked(tx, question, (false, false))?;
        for context in contexts(&note.queue, &note.caller, &note.answers) {
            tx.run(
                "INSERT INTO article_context VALUES (?1, ?2, 1, ?3)
                 ON CONFLICT DO UPDATE SET times = times + 1, day = ?3",
                (context, number, tx.at / DAY_MS),
            )?;
        }
    }
    Ok(KnowledgeResult { number, version: article.version, ..Default::default() })
}

/// The keys of `article_context` for a call.
pub(super) fn contexts(
    queue: &Option<String>,
    caller: &Option<String>,
    answers: &Option<String>,
) -> Vec<String> {
    let answers = answers.iter().flat_map(|all| all.lines().take(10)).map(|of| ("answer", of));
    let own = [("queue", queue), ("caller", caller)];
    let own = own.into_iter().filter_map(|(kind, of)| Some((kind, of.as_deref()?)));
    let all = own.chain(answers).filter(|(_, of)| (1..=200).contains(&of.len()));
    all.map(|(kind, of)| format!("{kind} {of}")).collect()
}

pub(super) fn count(tx: &Transaction<'_>, article: i64, what: &str) -> rusqlite::Result<()> {
    forget_the_old(tx)?;
    tx.run(
        "INSERT INTO article_count SELECT ?1, number, ?3, 1 FROM article WHERE number = ?2
         ON CONFLICT DO UPDATE SET times = times + 1",
        (tx.at / DAY_MS, article, what),
    )
}

pub(super) fn asked(
    tx: &Transaction<'_>,
    question: &str,
    (of_bot, is_missed): (bool, bool),
) -> rusqlite::Result<()> {
    let text = kept(question).to_lowercase();
    if text.is_empty() {
        return Ok(());
    }
    forget_the_old(tx)?;
    tx.run(
        "INSERT INTO article_question VALUES (?1, ?2, ?3, 1, ?4)
         ON CONFLICT DO UPDATE SET asked = asked + 1, missed = missed + ?4",
        (tx.at / DAY_MS, text, of_bot, is_missed),
    )
}

fn forget_the_old(tx: &Transaction<'_>) -> rusqlite::Result<()> {
    let today = tx.at / DAY_MS;
    tx.run("DELETE FROM article_count WHERE day < ?1", [today - COUNTED_DAYS])?;
    tx.run("DELETE FROM article_question WHERE day < ?1", [today - ASKED_DAYS])?;
    tx.run("DELETE FROM article_context WHERE day < ?1", [today - ASKED_DAYS])?;
    let text = "DELETE FROM article_phrasing WHERE state = 'proposed' AND at_ms < ?1";
    tx.run(text, [tx.at - ASKED_DAYS * DAY_MS])
}

/// A question as it is kept: its beginning, without numbers of telephones and cards or addresses of mail.
fn kept(question: &str) -> String {
    let characters: Vec<char> = question.chars().take(PHRASE_CHARACTERS_MAX).collect();
    let is_plain =
        |character: &char| words::narrow(*character).is_ascii_graphic() && *character != '，';
    let mut kept = String::new();
    for run in characters.chunk_by(|left, right| is_plain(left) == is_plain(right)) {
        match run.contains(&'@') {
            true => kept.push('#'),
            false => kept.extend(run),
        }
    }
    let characters: Vec<char> = std::mem::take(&mut kept).chars().collect();
    let is_of_number =
        |character: &char| matches!(words::narrow(*character), '0'..='9' | ' ' | '-');
    for run in characters.chunk_by(|left, right| is_of_number(left) == is_of_number(right)) {
        match is_of_number(&run[0]) && run.iter().filter(|of| of.is_numeric()).count() > 6 {
            true => kept.push_str(" # "),
            false => kept.extend(run),
        }
    }
    line("", &kept, usize::MAX).unwrap_or_default()
}

/// A question led to an article, or with a negative `vote` did not after all.
pub(super) fn propose(
    tx: &Transaction<'_>,
    number: i64,
    question: &str,
    vote: i64,
) -> rusqlite::Result<()> {
    let (text, gist) = (kept(question), terms::gist(question));
    let known = "SELECT phrasings FROM article WHERE number = ?1";
    let known: Option<String> = all(tx.db, known, [number], |row| row.get(0))?.pop();
    let is_new = known.is_some_and(|known| known.lines().all(|of| terms::gist(of) != gist));
    if !is_new || gist.chars().count() < 2 || question.chars().count() > PHRASE_CHARACTERS_MAX {
        return Ok(());
    }
    tx.run(
        "INSERT INTO article_phrasing VALUES (?1, ?2, 'proposed', ?3, ?4)
         ON CONFLICT DO UPDATE SET times = times + ?3, at_ms = ?4",
        (number, text, vote, tx.at),
    )?;
    tx.run(
        "DELETE FROM article_phrasing WHERE article = ?1 AND state = 'proposed' AND (times < 1 OR text IN
           (SELECT text FROM article_phrasing WHERE article = ?1 AND state = 'proposed'
            ORDER BY times DESC, at_ms DESC, text LIMIT -1 OFFSET ?2))",
        (number, PROPOSED_MAX),
    )
}

pub(super) fn judge(
    tx: &Transaction<'_>,
    verdict: &BotVerdict,
) -> Result<KnowledgeResult, Failure> {
    let (who, number) = (Person::of(tx)?, verdict.article);
    let (library, mut article) = seen(tx, who, number)?;
    if !who.is_in(&library.approvers) {
        return Err(errors::library_approval_forbidden().into());
    }
    let text = line("a phrasing", &verdict.text, PHRASE_CHARACTERS_MAX)?;
    if text.is_empty() {
        return Err(errors::phrasing_empty().into());
    }
    tx.run(
        "INSERT INTO article_phrasing VALUES (?1, ?2, ?3, 1, ?4) ON CONFLICT DO UPDATE SET state = ?3",
        (number, text, if verdict.approved { "approved" } else { "rejected" }, tx.at),
    )?;
    let learnt = "SELECT 1 FROM article_phrasing WHERE article = ?1 AND state = 'approved'
                  LIMIT 1 OFFSET ?2";
    if tx.db.prepare_cached(learnt)?.exists((number, LEARNT_MAX as i64))? {
        return Err(errors::phrasings_too_many(LEARNT_MAX).into());
    }
    article::keep(tx, &mut article)?;
    Ok(KnowledgeResult { number, version: article.version, ..Default::default() })
}

fn words_of(text: &str) -> Result<String, Failure> {
    match text.trim().chars().count() {
        1..=FEEDBACK_CHARACTERS_MAX => Ok(text.trim().to_owned()),
        _ => Err(errors::feedback_length_invalid(FEEDBACK_CHARACTERS_MAX).into()),
    }
}

pub(super) fn suggest(
    tx: &Transaction<'_>,
    said: &KnowledgeSuggestion,
) -> Result<KnowledgeResult, Failure> {
    let who = Person::of(tx)?;
    let suggestion = KnowledgeSuggestion { text: words_of(&said.text)?, ..said.clone() };
    let (mut audience, mut title) =
        (Audience { asks_supervisors: true, ..Audience::default() }, None);
    if let Some(number) = said.article {
        let (library, article) = seen(tx, who, number)?;
        audience.asks_supervisors = Person { id: "", role: Role::Supervisor }.looks_after(&library);
        audience.asked = library.reviewers.people.into_iter().chain([article.owner]).collect();
        title = super::title(tx.db, number)?;
        if said.topic == KnowledgeTopic::Wrong {
            count(tx, number, "wrong")?;
        }
    }
    tx.run("INSERT INTO article_feedback VALUES (NULL, ?1, ?2, 0, '')", (said.article, who.id))?;
    let (number, by, at) = (tx.db.last_insert_rowid(), who.id.to_owned(), tx.at);
    let (answer, answered_by) = (None, None);
    let feedback = KnowledgeFeedback { number, suggestion, title, by, at, answer, answered_by };
    keep(tx, &feedback, "suggest", &audience)
}

pub(super) fn answer(
    tx: &Transaction<'_>,
    number: i64,
    text: &str,
) -> Result<KnowledgeResult, Failure> {
    let (who, found) = (Person::of(tx)?, "SELECT body FROM article_feedback WHERE number = ?1");
    let found: Option<KnowledgeFeedback> = all(tx.db, found, [number], |of| of_json(of, 0))?.pop();
    let Some(mut feedback) = found else {
        return Err(errors::suggestion_not_found(number).into());
    };
    let article = feedback.suggestion.article.map(|of| seen(tx, who, of)).transpose()?;
    let leads = who.role.has(PUBLISH_KNOWLEDGE);
    if !article.map_or(leads, |(library, article)| who.works_on(&library, &article)) {
        return Err(errors::suggestion_forbidden().into());
    }
    if let Some(other) = feedback.answered_by.filter(|by| by != who.id) {
        return Err(errors::suggestion_answered(other).into());
    }
    (feedback.answer, feedback.answered_by) = (Some(words_of(text)?), Some(who.id.to_owned()));
    let asked = BTreeSet::from([feedback.by.clone()]);
    keep(tx, &feedback, "answer", &Audience { asked, ..Audience::default() })
}

fn keep(
    tx: &Transaction<'_>,
    feedback: &KnowledgeFeedback,
    what: &str,
    audience: &Audience,
) -> Result<KnowledgeResult, Failure> {
    tx.run(
        "UPDATE article_feedback SET answered = ?2, body = ?3 WHERE number = ?1",
        (feedback.number, feedback.answer.is_some(), json(feedback)),
    )?;
    tx.publish(feedback.suggestion.article.unwrap_or(0), what, audience)?;
    Ok(KnowledgeResult { number: feedback.number, ..Default::default() })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_question_is_kept_without_what_tells_of_a_person() {
        assert_eq!(kept("我的手机138 0013 8000收不到\n12328短信"), "我的手机 # 收不到 12328短信");
        assert_eq!(kept("发票请寄到wang@example.com，谢谢"), "发票请寄到#，谢谢");
    }
}
