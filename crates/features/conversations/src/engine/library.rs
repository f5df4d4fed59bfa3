//! The public articles of the knowledge base, as the engine reads them.

use std::cell::Cell;

use jiff::civil::Date;
use rusqlite::Connection;
use tandem_dialogue::{Article, ArticleMatch, Bot, Library, Outcome, Proposal, Situation};
use tandem_knowledge::bot::{self, BotAnswer, Candidate, Meaning};
use tandem_store::search::Search;
use tandem_understanding::embedding::Embedding;
use tandem_understanding::subjects::Subjects;

use super::TurnRequest;

/// The library of one turn.
pub(crate) struct Articles<'a> {
    db: &'a Connection,
    search: &'a Search,
    meaning: Option<Meaning<'a>>,
    now: i64,
    error: Cell<Option<anyhow::Error>>,
}

impl<'a> Articles<'a> {
    pub(crate) fn new(
        db: &'a Connection,
        search: &'a Search,
        meaning: Option<Meaning<'a>>,
        now: i64,
    ) -> Self {
        Self { db, search, meaning, now, error: Cell::new(None) }
    }

    /// Fails if any read has failed, because "I don't know" would hide the fault.
    pub(crate) fn turn(
        self,
        bot: &Bot,
        request: &TurnRequest,
        today: Date,
        proposal: Option<&Proposal>,
    ) -> anyhow::Result<Outcome> {
        let situation = Situation {
            variables: &request.variables,
            is_voice: request.is_voice,
            language: &request.language,
            today,
            can_sms: request.can_sms,
            library: &self,
            proposal,
            embedding: self.meaning.map(|of| of.0),
        };
        let outcome = bot.turn(&request.input, situation);
        self.error.take().map_or(Ok(outcome), Err)
    }

    fn checked<T: Default>(&self, result: Result<T, impl Into<anyhow::Error>>) -> T {
        result.map_err(|error| self.error.set(Some(error.into()))).unwrap_or_default()
    }
}

impl Library for Articles<'_> {
    fn search(
        &self,
        (question, embedding): (&str, Option<&Embedding>),
        language: &str,
        topic: Option<i64>,
    ) -> Vec<ArticleMatch> {
        let (records, meaning) =
            ((self.db, self.search), embedding.zip(self.meaning.map(|of| of.1)));
        let found = bot::scored_follow_up(records, (question, language), meaning, topic, self.now);
        self.checked(found).into_iter().map(matched).collect()
    }

    fn subjects(&self, article: i64) -> Subjects {
        let texts = self.checked(bot::texts(self.db, article, self.now));
        Subjects::of(&texts.unwrap_or_default().join("\n"))
    }

    fn topics(&self, language: &str) -> Vec<ArticleMatch> {
        let topics = self.checked(bot::topics(self.db, language, self.now));
        topics.into_iter().map(|of| matched((of, 0.0))).collect()
    }

    fn read(&self, article: i64) -> Option<Article> {
        let BotAnswer { revision, title, text } =
            self.checked(bot::answer(self.db, article, self.now))?;
        Some(Article { revision, title, text })
    }
}

fn matched((Candidate { article, title, is_sure, .. }, score): (Candidate, f32)) -> ArticleMatch {
    ArticleMatch { article, title, is_sure, score }
}
