//! What the result of a turn means for its step.

use super::words::{self, Words};
use super::{ANNOUNCED, DIALOGUE, Expect, HEARD, Speech, Spoken, Stage, Utterance};
use crate::flow::variables::cut;
use crate::flow::{
    Again, CHARACTERS_VERSION, IvrResult, Limit, Operation, Position, Step, StepName, Variables,
};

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
    /// Like [`Self::Stay`], but keys that were pressed ahead still count.
    StayWithKeys(Stage),
    /// Like [`Self::Go`], but keys that were pressed ahead still count.
    GoWithKeys(StepName),
}

impl Speech {
    /// Judges a result, and notes what the caller said.
    pub(in crate::flow) fn meaning(
        &self,
        step: &Step,
        position: &Position,
        result: IvrResult,
        (variables, version): (&mut Variables, u8),
    ) -> Meaning {
        let words = words::of(&self.language.render(variables));
        let spoken = self.steps.get(&position.step);
        let bot = if let Step::Feature(step) = step {
            Some(step).filter(|step| step.operation == Operation::BOT)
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
            remember(&utterance.text, variables, version);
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
                spoken.judge(&utterance, step, position.attempt, version)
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
}

impl Spoken {
    fn value_of(&self, utterance: &Utterance) -> Option<&(String, String)> {
        self.phrases.iter().find(|(phrase, _)| Some(phrase) == utterance.phrase.as_ref())
    }

    fn judge(&self, utterance: &Utterance, step: &Step, attempt: u8, version: u8) -> Meaning {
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
                (Expect::Sentence, _) if version < CHARACTERS_VERSION => {
                    Some(cut(utterance.bare()))
                }
                (Expect::Sentence, _) => Some(Limit::of_value(version).shortened(utterance.bare())),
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
    pub(in crate::flow) fn is_one_of(&self, phrases: &[&str]) -> bool {
        self.phrase.as_deref().is_some_and(|phrase| phrases.contains(&phrase))
    }

    /// Whether the whole utterance is one of these.
    pub(super) fn is_just(&self, phrases: &[&str]) -> bool {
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
        | IvrResult::Turn(_)
        | IvrResult::Left { .. } => Meaning::Keys(IvrResult::NoInput),
    }
}

/// When the dialogue outgrows its variable, its beginning is replaced by an ellipsis.
pub(in crate::flow) fn remember(text: &str, variables: &mut Variables, version: u8) {
    variables.set_text(HEARD, text, version);
    let all = variables
        .get(DIALOGUE)
        .map_or_else(|| text.to_owned(), |before| format!("{before} / {text}"));
    let all = Limit::of_value(version).end_of(&all);
    variables.set_text(DIALOGUE, &all, version);
}
