//! What editors learn from use: what is asked and not found, what is read and does not help, who has read what,
//! and what waits for an answer. Each list has only articles that the asker looks after.

use std::collections::BTreeMap;

use rusqlite::params_from_iter;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::level::Level as _;
use tandem_protocol::words::Role;
use tandem_store::{all, of_json};

pub use super::notes::KnowledgeFeedback;
use super::notes::{COUNTED_DAYS, DAY_MS};
use super::query::{ArticleTray, ArticlesQuery, CONFIRMED, Viewer};
use crate::permissions::PUBLISH_KNOWLEDGE;

/// Rows of each list of the figures.
const ROWS: usize = 50;

/// Proposals that are shown at a time.
const PROPOSALS: usize = 200;

/// The figures of some days.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct KnowledgeFigures {
    /// How many questions were asked.
    pub asked: i64,
    /// For how many nothing was found or taken.
    pub missed: i64,
    /// The questions that were missed most.
    pub not_found: Vec<KnowledgeQuestion>,
    /// Those that were asked most.
    pub most_asked: Vec<KnowledgeQuestion>,
    /// The articles that were used most.
    pub most_used: Vec<ArticleFigures>,
    /// Those that most often did not help, or were called wrong.
    pub unhelpful: Vec<ArticleFigures>,
}

/// A question that was asked.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct KnowledgeQuestion {
    /// Its words.
    pub text: String,
    /// How often.
    pub asked: i64,
    /// Of these, by customers.
    pub of_bot: i64,
    /// How often nothing was found or taken.
    pub missed: i64,
}

/// What was done with an article.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ArticleFigures {
    /// Its number.
    pub number: i64,
    /// Its title.
    pub title: String,
    /// Opened at a desk.
    pub opened: i64,
    /// Chosen by a customer.
    pub chosen: i64,
    /// Sent by an agent.
    pub sent: i64,
    /// Said to have helped.
    pub helped: i64,
    /// Said not to have.
    pub unhelpful: i64,
    /// Called wrong.
    pub wrong: i64,
}

/// Somebody who reads an article's library.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ArticleReader {
    /// Their log-in.
    pub person: String,
    /// The latest revision that they opened.
    pub revision: Option<i64>,
    /// When they last did.
    pub at: Option<i64>,
    /// Whether they have confirmed what is published now, in any language.
    pub has_confirmed: bool,
}

/// A question that led to an article, and may become one of its phrasings.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BotProposal {
    /// The article.
    pub article: i64,
    /// Its title.
    pub title: String,
    /// The question.
    pub text: String,
    /// How often it was chosen, sent or said to help, less how often it did not.
    pub times: i64,
}

/// What waits for somebody.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct KnowledgeDuties {
    /// Announcements to confirm.
    pub unread: i64,
    /// Revisions to review, approve or publish.
    pub waiting: i64,
}

impl Viewer<'_> {
    /// Of so many days, today included. Questions belong to no library: supervisors have them.
    ///
    /// # Errors
    /// Here and below: the file cannot be read.
    pub fn figures(&self, days: i64) -> rusqlite::Result<KnowledgeFigures> {
        let since = self.now / DAY_MS - days.clamp(1, COUNTED_DAYS);
        let asked_since = if self.who.role.has(PUBLISH_KNOWLEDGE) { since } else { i64::MAX };
        let questions = |by: &str| {
            let text = format!(
                "SELECT text, sum(asked), sum(asked * of_bot), sum(missed) FROM article_question WHERE day > ?1
                 GROUP BY text HAVING sum({by}) > 0 ORDER BY sum({by}) DESC, max(day) DESC, text LIMIT {ROWS}"
            );
            all(self.from, &text, [asked_since], |row| {
                let (text, asked, of_bot, missed) = row.try_into()?;
                Ok(KnowledgeQuestion { text, asked, of_bot, missed })
            })
        };
        let sums = ["opened", "chosen", "sent", "helped", "unhelpful", "wrong"]
            .map(|what| format!("sum(times * (what = '{what}')) AS {what}"))
            .join(", ");
        let within = self.within(|of| self.who.looks_after(of));
        let articles = |by: &str| {
            let text = format!(
                "SELECT number, title, {sums} FROM article_count CROSS JOIN article ON number = article
                 WHERE day > ?1 AND {within} GROUP BY number HAVING {by} > 0 ORDER BY {by} DESC, number LIMIT {ROWS}"
            );
            all(self.from, &text, [since], |row| {
                let (number, title, opened, chosen, sent, helped, unhelpful, wrong) =
                    row.try_into()?;
                Ok(ArticleFigures { number, title, opened, chosen, sent, helped, unhelpful, wrong })
            })
        };
        let text = "SELECT coalesce(sum(asked), 0), coalesce(sum(missed), 0) FROM article_question WHERE day > ?1";
        let (asked, missed) = self.from.query_row(text, [asked_since], |row| row.try_into())?;
        Ok(KnowledgeFigures {
            asked,
            missed,
            not_found: questions("missed")?,
            most_asked: questions("asked")?,
            most_used: articles("opened + chosen + sent")?,
            unhelpful: articles("unhelpful + wrong")?,
        })
    }

    /// For who works on an article: who has opened it, and which of these people could and have not.
    pub fn readers(
        &self,
        number: i64,
        people: &[(String, Role)],
    ) -> rusqlite::Result<Option<Vec<ArticleReader>>> {
        let Some((library, _, true)) = self.seen(number)? else { return Ok(None) };
        let nobody = |person: &String| ArticleReader {
            person: person.clone(),
            revision: None,
            at: None,
            has_confirmed: false,
        };
        let people = people.iter().filter(|(id, role)| library.is_read_by(id, *role));
        let mut readers: BTreeMap<String, _> =
            people.map(|(id, _)| (id.clone(), nobody(id))).collect();
        let text = "SELECT person, revision, at_ms FROM article_reading WHERE article = ?1";
        for (person, revision, at) in all(self.from, text, [number], |row| row.try_into())? {
            readers
                .insert(String::clone(&person), ArticleReader { revision, at, ..nobody(&person) });
        }
        for person in
            all(self.from, &format!("{CONFIRMED} AND one.number = ?1"), [number], |row| row.get(0))?
        {
            readers.entry(person).and_modify(|reader| reader.has_confirmed = true);
        }
        Ok(Some(readers.into_values().collect()))
    }

    /// The phrasings that wait for their approval, the commonest first.
    pub fn proposals(&self) -> rusqlite::Result<Vec<BotProposal>> {
        let text = format!(
            "SELECT number, title, text, times FROM article_phrasing AS its CROSS JOIN article ON number = article
             WHERE its.state = 'proposed' AND {} ORDER BY times DESC, at_ms DESC, text LIMIT {PROPOSALS}",
            self.within(|of| self.who.is_in(&of.approvers))
        );
        all(self.from, &text, [], |row| {
            let (article, title, text, times) = row.try_into()?;
            Ok(BotProposal { article, title, text, times })
        })
    }

    /// Their own suggestions and those that they may answer, the newest first.
    pub fn feedback(
        &self,
        only_open: bool,
        after: Option<i64>,
        limit: usize,
    ) -> rusqlite::Result<Vec<KnowledgeFeedback>> {
        let text = format!(
            "SELECT body FROM article_feedback AS its LEFT JOIN article ON article.number = article
             WHERE (agent = ?1 OR owner = ?1 AND {} OR {} OR article IS NULL AND ?2)
             AND NOT (answered AND ?3) AND its.number < ?4 ORDER BY its.number DESC LIMIT {limit}",
            self.within(|_| true),
            self.within(|of| self.who.looks_after(of)),
        );
        let values = (
            self.who.id,
            self.who.role.has(PUBLISH_KNOWLEDGE),
            only_open,
            after.unwrap_or(i64::MAX),
        );
        all(self.from, &text, values, |row| of_json(row, 0))
    }

    /// What waits for them.
    pub fn duties(&self) -> rusqlite::Result<KnowledgeDuties> {
        let count = |what: &str, tray| {
            let (condition, values) =
                self.conditions(&ArticlesQuery { tray, ..Default::default() });
            let text = format!("SELECT count({what}) FROM article WHERE {condition}");
            self.from.query_row(&text, params_from_iter(values), |row| row.get(0))
        };
        Ok(KnowledgeDuties {
            unread: count("DISTINCT family", ArticleTray::Unread)?,
            waiting: count("*", ArticleTray::Waiting)?,
        })
    }
}
