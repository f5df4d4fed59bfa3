//! Asks the customer to rate a conversation that an agent has answered and closed.
//!
//! The answer is a digit, so it works on every channel and needs no link. A web chat shows buttons instead.

use tandem_store::Failure;
use tandem_store::words::{narrow, squeezed};

use super::conversation::{
    Conversation, ConversationState as State, Message, MessageChoice, MessageSource,
};
use super::courtesy;
use super::help_desk::HelpDesk;
use super::outgoing::SendOptions;
use super::update::{ConversationUpdate, Lifecycle, Step};
use crate::settings::ChannelKind;

/// For how long a digit counts as a rating.
const ANSWER_WITHIN_MS: i64 = 7 * 86_400_000;

const QUESTION: [&str; 2] = [
    "How satisfied are you with our service? Reply with a number.",
    "请问您对本次服务是否满意？请回复数字。",
];

const QUESTION_WITH_BUTTONS: [&str; 2] =
    ["How satisfied are you with our service?", "请问您对本次服务是否满意？"];

const THANKS: [&str; 2] = ["Thank you for your feedback.", "感谢您的评价。"];

const SCORES: [(u8, [&str; 2]); 5] = [
    (5, ["Very satisfied", "非常满意"]),
    (4, ["Satisfied", "满意"]),
    (3, ["Neutral", "一般"]),
    (2, ["Dissatisfied", "不满意"]),
    (1, ["Very dissatisfied", "非常不满意"]),
];

pub(super) fn is_expected(it: &Conversation, lifecycle: &Lifecycle, now: i64) -> bool {
    let is_open = lifecycle.rating_asked.is_some_and(|asked| now - asked <= ANSWER_WITHIN_MS);
    is_open && it.state == State::Closed && it.rating.is_none()
}

/// The score in a message's first line, and the lines that follow.
pub(super) fn read(text: &str) -> Option<(u8, impl Iterator<Item = &str>)> {
    let mut lines = text.lines().filter(|line| !line.trim().is_empty());
    let first = squeezed(&lines.next()?.chars().take(60).map(narrow).collect::<String>());
    let (score, _) = SCORES.iter().find(|(score, labels)| {
        let digit = score.to_string();
        let rest = first.strip_prefix(&digit);
        rest == Some("") || labels.iter().any(|label| squeezed(label) == rest.unwrap_or(&first))
    })?;
    Some((*score, lines))
}

impl ConversationUpdate<'_> {
    /// Asks once, if its channel is set to.
    pub(super) fn ask_for_rating(&mut self) -> Step {
        let it = &self.it;
        let has_no_budget =
            it.budget.is_some_and(|budget| budget.left == 0 || budget.until <= self.tx.at);
        if it.first_answered.is_none()
            || self.lifecycle.rating_asked.is_some()
            || has_no_budget
            || self.last("customer")? == 0
            || !HelpDesk::read(self.tx.db)?.rated_channels.contains(&it.channel)
        {
            return Ok(());
        }
        let language = usize::from(it.language == "zh");
        let choices = SCORES.map(|(score, labels)| MessageChoice {
            key: score.to_string(),
            label: labels[language].to_owned(),
        });
        let text = if self.has_rating_buttons()? { QUESTION_WITH_BUTTONS } else { QUESTION };
        let question = Message {
            by: MessageSource::Bot,
            text: text[language].to_owned(),
            choices: choices.into(),
            ..Message::default()
        };
        // A person has closed it, so this is no loop of machines.
        let preview = it.last_text.clone();
        self.says(question, SendOptions::as_result(true))?;
        (self.it.last_text, self.lifecycle.rating_asked) = (preview, Some(self.tx.at));
        Ok(())
    }

    /// Takes the rating in a message. Returns whether that is all that it needs.
    pub(super) fn takes_rating(&mut self, text: &str) -> Result<bool, Failure> {
        let rating = read(text).filter(|_| is_expected(&self.it, &self.lifecycle, self.tx.at));
        let Some((score, rest)) = rating else { return Ok(false) };
        self.it.rating = Some(score);
        if let Some(turn) = self.lifecycle.turns.last_mut() {
            turn.rating = Some(score);
        }
        self.event(format!("rated {score}"))?;
        let is_all = courtesy::is_all(rest, self.it.who.name.as_deref().unwrap_or_default());
        if is_all && self.has_rating_buttons()? {
            let text = THANKS[usize::from(self.it.language == "zh")].to_owned();
            self.machine_says(Message { text, ..Message::default() })?;
        }
        Ok(is_all)
    }

    fn has_rating_buttons(&self) -> rusqlite::Result<bool> {
        Ok(self.it.kind == ChannelKind::Chat && self.tx.version()? >= 7)
    }
}
