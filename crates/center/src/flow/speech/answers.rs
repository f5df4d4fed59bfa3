//! What the result of a turn means for its step.

use super::asking::{ANSWER, GUESS};
use super::words::{self, Words};
use super::{ANNOUNCED, DIALOGUE, Expect, HEARD, Speech, Spoken, Stage, Utterance};
use crate::flow::{
    Again, FeatureStep, IvrResult, Operation, Position, Step, StepName, VALUE_BYTES_MAX, Variables,
};

/// Questions in a row without an answer, after which a person is better.
const MISSES_MAX: u8 = 2;

/// Questions in one `bot` step. A line that echoes would otherwise keep the bot answering itself.
const QUESTIONS_MAX: u8 = 20;

/// What the interpreter does next.
#[derive(Debug)]
pub(in crate::flow) enum Meaning {
    /// What the step does with this result by keys.
    Keys(IvrResult),
    /// The keys of a menu's choice, or the value of a collection.
    Value(String),
    /// The caller was not understood, and is asked again if attempts are left.
    Invalid,
    /// The step goes on at this attempt and stage.
    Stay(u8, Stage),
    Go(StepName),
    /// The bot cannot help. This is its `on_failure`.
    GiveUp(StepName),
}

impl Speech {
    /// Judges a result, and notes what the caller said.
    pub(in crate::flow) fn meaning(
        &self,
        step: &Step,
        position: &Position,
        result: IvrResult,
        variables: &mut Variables,
    ) -> Meaning {
        let words = words::of(&self.language.render(variables));
        let spoken = self.steps.get(&position.step);
        let bot = if let Step::Feature(step) = step {
            Some(step).filter(|step| step.operation == Operation::Bot)
        } else {
            None
        };
        let listens = spoken.is_some()
            || bot.is_some()
            || matches!(step, Step::Play { barge_in: true, .. })
                && !self.steps.is_empty()
                && self.person.is_some();
        if listens && !matches!(result, IvrResult::Http { .. } | IvrResult::Failed { .. }) {
            variables.set(ANNOUNCED, "yes");
        }
        if let IvrResult::Heard(utterance) = &result {
            remember(&utterance.text, variables);
            // A step's own phrases come first.
            let is_own = spoken.is_some_and(|spoken| spoken.value_of(utterance).is_some());
            if let Some(target) = self.escape(step, utterance, words).filter(|_| !is_own) {
                return Meaning::Go(target.clone());
            }
        }
        match (bot, spoken, &position.again, result) {
            (Some(bot), _, _, result) => self.after_bot(bot, position, result, words),
            (_, _, Again::Spoken(Stage::Confirming { value, .. }), result) => {
                confirmed(value, result, words)
            }
            (_, Some(spoken), _, IvrResult::Heard(utterance)) => {
                spoken.judge(&utterance, step, position.attempt)
            }
            (.., result) => Meaning::Keys(result),
        }
    }

    /// Where the phrases lead that work at any time.
    fn escape<'a>(
        &'a self,
        step: &'a Step,
        utterance: &Utterance,
        words: &Words,
    ) -> Option<&'a StepName> {
        if utterance.is_one_of(words.do_not_call) {
            return self.do_not_call.as_ref();
        }
        utterance.is_one_of(words.person).then(|| self.person.as_ref().or(step.on_failure()))?
    }

    fn after_bot(
        &self,
        step: &FeatureStep,
        position: &Position,
        result: IvrResult,
        words: &Words,
    ) -> Meaning {
        let stage = if let Again::Spoken(stage) = &position.again { Some(stage) } else { None };
        let (misses, has_answered) = match stage {
            Some(Stage::Searching { misses, .. } | Stage::Missed { misses }) => (*misses, false),
            Some(Stage::Answering { .. }) => (0, true),
            Some(Stage::Guessing { misses, .. }) => (*misses, true),
            Some(Stage::Confirming { .. }) | None => (0, false),
        };
        let is_searching = matches!(stage, Some(Stage::Searching { .. }));
        let missed = || match misses + 1 {
            misses if misses < MISSES_MAX => {
                Meaning::Stay(position.attempt, Stage::Missed { misses })
            }
            _ => Meaning::GiveUp(step.on_failure.clone()),
        };
        match result {
            IvrResult::Heard(said)
                if said.is_one_of(words.done) || has_answered && said.is_just(words.no) =>
            {
                Meaning::Go(step.next.clone())
            }
            IvrResult::Heard(said) if position.attempt < QUESTIONS_MAX => Meaning::Stay(
                position.attempt + 1,
                Stage::Searching { question: cut(&said.text), misses },
            ),
            IvrResult::Http { ok, mut fields } if is_searching => {
                let is_guess = fields.get(GUESS).is_some_and(|guess| guess == "yes");
                match fields.remove(ANSWER).filter(|_| ok) {
                    Some(_) if is_guess && misses >= MISSES_MAX => missed(),
                    Some(answer) if is_guess => Meaning::Stay(
                        position.attempt,
                        Stage::Guessing { answer: cut(&answer), misses: misses + 1 },
                    ),
                    Some(answer) => {
                        Meaning::Stay(position.attempt, Stage::Answering { answer: cut(&answer) })
                    }
                    None => missed(),
                }
            }
            IvrResult::NoInput if has_answered => Meaning::Go(step.next.clone()),
            IvrResult::NoInput => missed(),
            IvrResult::Digits { digits } if digits == "0" => {
                Meaning::Go(self.person.as_ref().unwrap_or(&step.on_failure).clone())
            }
            IvrResult::Heard(_) | IvrResult::Digits { .. } => {
                Meaning::GiveUp(step.on_failure.clone())
            }
            IvrResult::Finished
            | IvrResult::Http { .. }
            | IvrResult::Failed { .. }
            | IvrResult::Left { .. } => Meaning::Keys(result),
        }
    }
}

impl Spoken {
    fn value_of(&self, utterance: &Utterance) -> Option<&(String, String)> {
        self.phrases.iter().find(|(phrase, _)| Some(phrase) == utterance.phrase.as_ref())
    }

    fn judge(&self, utterance: &Utterance, step: &Step, attempt: u8) -> Meaning {
        let (said, value, read_back) = if let Some((phrase, value)) = self.value_of(utterance) {
            (phrase.clone(), value.clone(), self.confirm.contains(value))
        } else if let Step::Menu(menu) = step
            && let Some(key) =
                words::key(utterance.bare()).filter(|key| menu.choices.contains_key(key))
        {
            (key.clone(), key.clone(), self.confirm.contains(&key))
        } else {
            let value = match (self.expect, step) {
                (Expect::Digits, Step::Collect(collect)) => {
                    utterance.digits.clone().filter(|digits| {
                        (usize::from(collect.digits.min)..=collect.digits.max.into())
                            .contains(&digits.len())
                    })
                }
                (Expect::Sentence, _) => Some(cut(utterance.bare())),
                (Expect::Choice | Expect::Digits, _) => None,
            };
            let Some(value) = value.filter(|value| !value.is_empty()) else {
                return Meaning::Invalid;
            };
            (value.clone(), value, self.read_back)
        };
        if read_back {
            Meaning::Stay(attempt, Stage::Confirming { said, value })
        } else {
            Meaning::Value(value)
        }
    }
}

impl Utterance {
    fn is_one_of(&self, phrases: &[&str]) -> bool {
        self.phrase.as_deref().is_some_and(|phrase| phrases.contains(&phrase))
    }

    /// Whether the whole utterance is one of these.
    fn is_just(&self, phrases: &[&str]) -> bool {
        phrases.iter().any(|phrase| phrase.eq_ignore_ascii_case(self.bare()))
    }

    /// The text without the punctuation that recognition puts around it.
    fn bare(&self) -> &str {
        self.text.trim_matches(|c: char| !c.is_alphanumeric())
    }
}

fn confirmed(value: &str, result: IvrResult, words: &Words) -> Meaning {
    match result {
        IvrResult::Heard(said) if said.is_one_of(words.yes) => Meaning::Value(value.to_owned()),
        IvrResult::Digits { digits } if digits == "1" => Meaning::Value(value.to_owned()),
        IvrResult::Heard(_) | IvrResult::Digits { .. } => Meaning::Invalid,
        IvrResult::Finished
        | IvrResult::NoInput
        | IvrResult::Http { .. }
        | IvrResult::Failed { .. }
        | IvrResult::Left { .. } => Meaning::Keys(IvrResult::NoInput),
    }
}

/// When the dialogue outgrows its variable, its beginning is replaced by an ellipsis.
fn remember(text: &str, variables: &mut Variables) {
    variables.set(HEARD, text);
    let mut all = variables
        .get(DIALOGUE)
        .map_or_else(|| text.to_owned(), |before| format!("{before} / {text}"));
    if all.len() > VALUE_BYTES_MAX {
        let from = all.ceil_char_boundary(all.len() - VALUE_BYTES_MAX + '…'.len_utf8());
        all.replace_range(..from, "…");
    }
    variables.set(DIALOGUE, &all);
}

/// A stage is replicated, so it holds no more than a variable does.
fn cut(text: &str) -> String {
    text[..text.floor_char_boundary(VALUE_BYTES_MAX)].to_owned()
}
