//! What the knowledge base has learnt about a person: articles opened during their calls, and questions, phrasings and
//! suggestions that mention them. Articles themselves are not searched.

use rusqlite::Connection;
use serde::{Deserialize, Serialize};
use tandem_center::erasure::ERASED;
use tandem_store::bus::Event;
use tandem_store::erasure::{Batch, Erasable, ErasureReport, ROWS_MAX};
use tandem_store::{DataSubject, Failure, Mentions, PersonalData, Rules as _, Transaction, all};

use crate::{Knowledge, article};

/// A row that mentions a person.
#[derive(Debug, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "kebab-case")]
enum Mention {
    Context { article: i64, text: String },
    Question { day: i64, text: String },
    Phrasing { article: i64, text: String },
    Suggestion { number: i64, text: String },
}

/// These tables are small: their rows are deleted after 90 days, or written by hand.
fn mentions(db: &Connection, subject: &DataSubject) -> rusqlite::Result<Vec<Mention>> {
    type Make = fn(i64, String) -> Mention;
    let suggestions = "SELECT number, concat_ws(char(10), body ->> '$.suggestion.text', body ->> 'answer') FROM article_feedback";
    let tables: [(&str, Make); 4] = [
        ("SELECT article, context FROM article_context", |article, text| Mention::Context {
            article,
            text,
        }),
        ("SELECT DISTINCT day, text FROM article_question", |day, text| Mention::Question {
            day,
            text,
        }),
        ("SELECT article, text FROM article_phrasing", |article, text| Mention::Phrasing {
            article,
            text,
        }),
        (suggestions, |number, text| Mention::Suggestion { number, text }),
    ];
    let (mut found, mentions) = (Vec::new(), Mentions::of(subject));
    let is_their_call =
        |text: &str| text.strip_prefix("caller ").is_some_and(|of| subject.numbers.contains(of));
    for (query, make) in tables {
        let rows: Vec<(i64, String)> = all(db, query, [], |row| row.try_into())?;
        let rows =
            rows.into_iter().filter(|(_, text)| !text.split('\n').all(|line| line == ERASED));
        let theirs = rows.filter(|(_, text)| is_their_call(text) || mentions.are_in(text, false));
        found.extend(theirs.map(|(key, text)| make(key, text)));
    }
    Ok(found)
}

/// Forgets which articles were opened for a number when it changes hands.
pub(crate) fn forget_caller(tx: &Transaction<'_>, event: Event<'_>) -> rusqlite::Result<()> {
    let Event::ContactChanging { owner } = event else { return Ok(()) };
    let sql = "DELETE FROM article_context WHERE context = 'caller ' || ?1";
    owner.numbers.iter().try_for_each(|number| tx.run(sql, [number]))
}

/// Only what was noted under their number. A text with their name may be about a namesake.
pub(crate) fn export(
    db: &Connection,
    subject: &DataSubject,
    data: &mut PersonalData,
) -> rusqlite::Result<()> {
    for number in &subject.numbers {
        let text = "SELECT article, times FROM article_context WHERE context = 'caller ' || ?1";
        let opened: Vec<(i64, i64)> = all(db, text, [number], |row| row.try_into())?;
        for (article, times) in opened {
            data.add(
                "articles-opened",
                &serde_json::json!({ "caller": number, "article": article, "times": times }),
            );
        }
    }
    Ok(())
}

pub(crate) fn find(db: &Connection, subject: &DataSubject) -> rusqlite::Result<Erasable> {
    let mut found = mentions(db, subject)?;
    let next = (found.len() > ROWS_MAX).then_some(0);
    found.truncate(ROWS_MAX);
    Ok(Erasable { batch: Batch::of(&found), commands: Vec::new(), next })
}

pub(crate) fn erase(
    tx: &Transaction<'_>,
    batch: &Batch,
    report: &mut ErasureReport,
) -> Result<(), Failure> {
    let (tx, found): (_, Vec<Mention>) = (tx.of_feature(Knowledge::NAME), batch.read()?);
    report.count("knowledge-notes", found.len());
    for mention in found {
        match mention {
            Mention::Context { article, text } => {
                tx.run("DELETE FROM article_context WHERE context = ?2 AND article = ?1", (article, text))?;
            }
            Mention::Question { day, text } => {
                // The day's count of questions stays.
                tx.run(
                    "INSERT INTO article_question SELECT day, ?3, of_bot, asked, missed FROM article_question WHERE day = ?1 AND text = ?2
                     ON CONFLICT DO UPDATE SET asked = asked + excluded.asked, missed = missed + excluded.missed",
                    (day, &text, ERASED),
                )?;
                tx.run("DELETE FROM article_question WHERE day = ?1 AND text = ?2", (day, text))?;
            }
            Mention::Phrasing { article: number, text } => {
                tx.run("DELETE FROM article_phrasing WHERE article = ?1 AND text = ?2", (number, text))?;
                if let Some(mut found) = article::read(tx.db, number)? {
                    article::keep(&tx, &mut found)?;
                }
            }
            Mention::Suggestion { number, .. } => tx.run(
                "UPDATE article_feedback SET body = json_set(body, '$.suggestion.text', ?2, '$.answer', iif(answered, ?2, NULL))
                 WHERE number = ?1",
                (number, ERASED),
            )?,
        }
    }
    Ok(())
}
