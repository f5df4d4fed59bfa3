//! What an import asks instead of guessing. Each word is asked about once, however many rows have it.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_protocol::error::ErrorBody;

use crate::{Table, errors};

/// Words that one question lists. The rows of further ones are refused without a question.
const WORDS_MAX: usize = 100;

/// A longer cell is not asked about, and its row is refused.
const WORD_CHARACTERS_MAX: usize = 120;

/// Words of a file that need an answer, and what they can mean.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ImportQuestion {
    /// What is asked, such as `state` or `date-order`.
    pub topic: String,
    /// The possible answers.
    pub choices: Vec<String>,
    /// The first 100 words, including those that are answered.
    pub words: Vec<UnknownWord>,
}

/// A word that the import does not know.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct UnknownWord {
    /// Its key in the parameter `answers`.
    pub key: String,
    /// The first cell that has it.
    pub text: String,
    /// The given answer, if it is one of the choices.
    pub answer: Option<String>,
}

/// The answers and the questions of one file.
#[derive(Debug, Default)]
pub struct Questions {
    answers: BTreeMap<String, String>,
    asked: Mutex<Vec<ImportQuestion>>,
}

impl Questions {
    pub(crate) fn with(answers: Option<&str>) -> Result<Self, ErrorBody> {
        let answers = serde_json::from_str(answers.unwrap_or("{}"))
            .map_err(|_| errors::sheet_answers_invalid())?;
        Ok(Self { answers, asked: Mutex::default() })
    }

    pub(crate) fn asked(&self) -> MutexGuard<'_, Vec<ImportQuestion>> {
        self.asked.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn answer(&self, key: &str) -> Option<&str> {
        self.answers.get(key).map(String::as_str)
    }

    pub(crate) fn ask(
        &self,
        topic: &str,
        key: String,
        text: &str,
        choices: impl IntoIterator<Item: ToString>,
    ) -> Option<String> {
        let mut asked = self.asked();
        let place =
            asked.iter().position(|question| question.topic == topic).unwrap_or_else(|| {
                let choices = choices.into_iter().map(|choice| choice.to_string()).collect();
                asked.push(ImportQuestion { topic: topic.to_owned(), choices, words: Vec::new() });
                asked.len() - 1
            });
        let ImportQuestion { choices, words, .. } = &mut asked[place];
        let answer = self.answers.get(&key).filter(|answer| choices.contains(answer)).cloned();
        if words.len() < WORDS_MAX && words.iter().all(|word| word.key != key) {
            words.push(UnknownWord {
                key,
                text: format!("{text:.WORD_CHARACTERS_MAX$}"),
                answer: answer.clone(),
            });
        }
        answer
    }
}

impl Table {
    /// The user's choice for an unknown word. Without one, the preview asks, and the caller refuses the row.
    pub fn ask(
        &self,
        topic: &str,
        word: &str,
        choices: impl IntoIterator<Item: ToString>,
    ) -> Option<String> {
        if word.is_empty() || word.chars().count() > WORD_CHARACTERS_MAX {
            return None;
        }
        self.questions.ask(topic, format!("{topic}:{}", word.to_lowercase()), word, choices)
    }

    /// What a word means, by a vocabulary of meanings with their words, or else by the user's choice.
    pub fn look_up(
        &self,
        topic: &str,
        word: &str,
        vocabulary: &[(&'static str, &str)],
    ) -> Result<&'static str, ErrorBody> {
        let key = tandem_store::words::squeezed(word);
        let known = vocabulary.iter().find(|(_, words)| crate::cells::is_among(&key, words));
        let mut meanings = vocabulary.iter().map(|(meaning, _)| *meaning);
        let chosen = || {
            let answer = self.ask(topic, word, meanings.clone())?;
            meanings.find(|meaning| *meaning == answer)
        };
        let meaning = known.map(|(meaning, _)| *meaning).or_else(chosen);
        meaning.ok_or_else(|| errors::cell_word_unknown(format_args!("{word:.40}")))
    }
}
