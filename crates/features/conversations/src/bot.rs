//! The step `bot`: a question, three candidates and a person; then the article as it is published, and whether it helped.
//!
//! It has no words of its own but those here. Which articles are near is a node's to find, whose index may differ from
//! another's; whether one may be said, and what it says, is read from the records at the moment of saying.

use serde::{Deserialize, Serialize};
use tandem_knowledge::bot::{self, BotOutcome, Candidate};
use tandem_store::Failure;
use tandem_store::words::squeezed;

use super::conversation::MessageChoice;
use super::delivery::OutboxTask;
use super::flow::FlowRun;
use super::update::{Step, cut};

/// Characters of a question that count.
const QUESTION_CHARACTERS_MAX: usize = 300;

/// Questions in a row without a candidate, after which a person is better.
const MISSES_MAX: u8 = 2;

type Words = [&'static str; 2];

const ASK: Words = ["What would you like to know?", "请问您想了解什么？"];
const WHICH: Words = ["Do you mean one of these?", "您想问的是不是："];
const NOTHING: Words = [
    "I found nothing on that. Could you say it in other words?",
    "没有找到相关内容，请换一种说法。",
];
const HELPED: Words = ["Did this help?", "以上内容是否解决了您的问题？"];
const YES: Words = ["Yes", "已解决"];
const NO: Words = ["No, a person please", "未解决，转人工"];
const PERSON: Words = ["A person", "转人工"];

/// What alone asks nothing.
const GREETINGS: [&str; 10] =
    ["", "hi", "hello", "hey", "你好", "您好", "在吗", "在不在", "喂", "help"];
const THANKS: [&str; 9] = ["1", "yes", "thanks", "thankyou", "ok", "已解决", "是", "谢谢", "好的"];
const DENIALS: [&str; 6] = ["0", "no", "noapersonplease", "未解决转人工", "未解决", "没有"];

/// Where the bot stands with a customer.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Bot {
    /// The customer's last question. A choice, a greeting or a request for a person does not replace it.
    pub(super) question: Option<String>,
    offered: Vec<Candidate>,
    /// The article that was said last, while nobody knows whether it helped.
    said: Option<i64>,
    misses: u8,
    /// The customer said that an article helped, or was given one and did not reject it.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(super) has_helped: bool,
    /// `has_helped` before the last article, which a rejection restores.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    had_helped: bool,
}

impl Bot {
    /// Drops all that the customer wrote, and keeps whether they were helped.
    pub(super) fn forget_words(&mut self) {
        *self = Self { has_helped: self.has_helped, ..Self::default() };
    }
}

/// Whether it has helped; none while it goes on.
type Ended = Result<Option<bool>, Failure>;

impl FlowRun<'_, '_> {
    fn word(&self, words: Words) -> &'static str {
        words[usize::from(self.work.it.language == "zh")]
    }

    fn asks(&mut self, question: Words, choices: impl IntoIterator<Item = String>, last: Words) {
        self.line(self.word(question));
        let choices = (1..).zip(choices).chain([(0, self.word(last).to_owned())]);
        self.said.choices = choices
            .map(|(key, label): (u8, _)| MessageChoice { key: key.to_string(), label })
            .collect();
    }

    fn notes(&self, came_to: BotOutcome) -> Step {
        self.work
            .lifecycle
            .bot
            .question
            .as_ref()
            .map_or(Ok(()), |question| bot::heard(self.work.tx, question, came_to))
    }

    pub(super) fn bot_begins(&mut self, greeting: &str) -> Step {
        self.work.lifecycle.bot.forget_words();
        self.line(greeting);
        match self
            .work
            .lifecycle
            .question
            .take()
            .filter(|text| !GREETINGS.contains(&&*squeezed(text)))
        {
            Some(question) => self.looks_for(&question),
            None => {
                self.asks(if greeting.is_empty() { ASK } else { [""; 2] }, [], PERSON);
                // Who says hello and goes away has asked for nothing.
                self.work.lifecycle.was_served = self.work.it.unread < 2;
                Ok(())
            }
        }
    }

    fn looks_for(&mut self, question: &str) -> Step {
        let (question, language) =
            (cut(question, QUESTION_CHARACTERS_MAX), self.work.it.language.clone());
        let lifecycle = &mut self.work.lifecycle;
        (lifecycle.bot, lifecycle.was_served) = (
            Bot {
                question: Some(question.clone()),
                misses: lifecycle.bot.misses,
                has_helped: lifecycle.bot.has_helped,
                ..Bot::default()
            },
            false,
        );
        self.sends_for(true, |number, step| OutboxTask::Find { number, step, question, language })
    }

    pub(super) fn bot_hears(&mut self, text: &str) -> Ended {
        let (word, bot) = (squeezed(text), &self.work.lifecycle.bot);
        self.work.lifecycle.question = None;
        if let Some(article) =
            bot.said.filter(|_| THANKS.contains(&&*word) || DENIALS.contains(&&*word))
        {
            let has_helped = THANKS.contains(&&*word);
            self.notes(if has_helped {
                BotOutcome::Helped(article)
            } else {
                BotOutcome::NotHelped(article)
            })?;
            let bot = &mut self.work.lifecycle.bot;
            bot.has_helped &= has_helped || bot.had_helped;
            return Ok(Some(has_helped));
        }
        let mut offered = (1u8..).zip(&bot.offered);
        if let Some((_, chosen)) =
            offered.find(|(key, of)| word == key.to_string() || word == squeezed(&of.title))
        {
            let article = chosen.article;
            self.notes(BotOutcome::Chosen(article))?;
            return self.answers(article);
        }
        // A picture or a voice note is for a person.
        if word == "0" || text.is_empty() {
            return Ok(Some(false));
        }
        self.looks_for(text).map(|()| None)
    }

    pub(super) fn bot_has_found(&mut self, found: Vec<Candidate>) -> Ended {
        let (tx, mut offered) = (self.work.tx, Vec::new());
        for candidate in found.into_iter().take(3) {
            let published = bot::answer(tx.db, candidate.article, tx.at)?;
            offered.extend(published.map(|of| Candidate { title: of.title, ..candidate }));
        }
        match offered.first() {
            Some(best) if best.is_sure => return self.answers(best.article),
            Some(_) => self.asks(WHICH, offered.iter().map(|of| of.title.clone()), PERSON),
            None => {
                self.notes(BotOutcome::Nothing)?;
                self.work.lifecycle.bot.misses += 1;
                if self.work.lifecycle.bot.misses >= MISSES_MAX {
                    return Ok(Some(false));
                }
                self.asks(NOTHING, [], PERSON);
            }
        }
        self.work.lifecycle.bot.offered = offered;
        Ok(None)
    }

    fn answers(&mut self, article: i64) -> Ended {
        let Some(answer) = bot::answer(self.work.tx.db, article, self.work.tx.at)? else {
            return Ok(Some(false));
        };
        self.line(&format!("{}\n\n{}\n", answer.title, answer.text.trim()));
        self.said.article = Some((article, answer.revision));
        self.asks(HELPED, [self.word(YES).to_owned()], NO);
        let lifecycle = &mut self.work.lifecycle;
        (lifecycle.bot.said, lifecycle.bot.misses, lifecycle.was_served) = (Some(article), 0, true);
        lifecycle.bot.offered.clear();
        lifecycle.bot.had_helped = lifecycle.bot.has_helped;
        lifecycle.bot.has_helped = self.work.tx.version()? >= 5;
        Ok(None)
    }
}
