//! What a caller hears in a turn, and which phrases are listened for.

use std::collections::BTreeMap;

use super::{ANNOUNCED, Expect, Speech, Spoken, SpokenTurn, Stage, words};
use crate::flow::render::said;
use crate::flow::{
    Action, Again, Collect, FeatureStep, Listen, Menu, Operation, Position, Prompt, Step, Variables,
};

/// The argument and the result field of a bot's search.
pub(super) const QUESTION: &str = "question";
pub(super) const ANSWER: &str = "answer";

/// The result field that is `yes` if the bot is not sure of its answer. Version 5 does not ask for it.
pub(super) const GUESS: &str = "guess";

/// Milliseconds to say yes or no.
const CONFIRM_MS: u32 = 5_000;

/// A turn before the notice and the phrases that work everywhere are added.
struct Question {
    prompts: Vec<Prompt>,
    expect: Expect,
    phrases: Vec<String>,
    fallback: Action,
}

impl Speech {
    /// The action of a step whose action by keys is `keys`.
    pub(in crate::flow) fn action(
        &self,
        step: &Step,
        position: &Position,
        keys: Action,
        variables: &Variables,
    ) -> Action {
        let language = self.language.render(variables);
        let question = match (step, self.steps.get(&position.step), &position.again) {
            (_, Some(spoken), Again::Spoken(Stage::Confirming { said, value })) => {
                let is_number = spoken.expect == Expect::Digits && said == value;
                confirming(said, is_number, &language)
            }
            (
                Step::Menu(Menu { listen, .. }) | Step::Collect(Collect { listen, .. }),
                Some(spoken),
                _,
            ) => Question {
                prompts: asking(listen, spoken, position, (&language, variables)),
                expect: spoken.expect,
                phrases: spoken.phrases.iter().map(|(phrase, _)| phrase.clone()).collect(),
                fallback: keys,
            },
            (Step::Feature(FeatureStep { operation: Operation::Bot, .. }), _, again) => {
                if let Again::Spoken(Stage::Searching { question, .. }) = again {
                    return searching(keys, question, language);
                }
                bot(again, keys, &language)
            }
            // A prompt that a key may interrupt can also be interrupted by asking for a person.
            (Step::Play { prompts, barge_in: true, .. }, ..)
                if !self.steps.is_empty() && self.person.is_some() =>
            {
                Question {
                    prompts: said(prompts, variables),
                    expect: Expect::Choice,
                    phrases: Vec::new(),
                    fallback: keys,
                }
            }
            _ => return keys,
        };
        let Question { mut prompts, expect, mut phrases, fallback } = question;
        let words = words::of(&language);
        if self.announce && variables.get(ANNOUNCED).is_none() {
            prompts.splice(..0, Prompt::text(language.clone(), words.notice));
        }
        phrases.extend(self.common_phrases(words));
        let only_phrases = matches!(fallback, Action::Play { .. })
            || matches!(step, Step::Menu(menu) if menu.listen.retries == 0);
        Action::Listen(Box::new(SpokenTurn {
            prompts,
            language,
            expect,
            phrases,
            only_phrases,
            fallback,
        }))
    }

    /// The phrases that work in every turn.
    pub(super) fn common_phrases(&self, words: &words::Words) -> Vec<String> {
        let opt_outs = owned(words.do_not_call).filter(|_| self.do_not_call.is_some());
        owned(words.person).chain(opt_outs).collect()
    }

    /// The sentences that any call may hear, so that they can be rendered beforehand.
    pub(in crate::flow) fn fixed_prompts(&self) -> Vec<Prompt> {
        let Some(language) = self.language.as_fixed() else { return Vec::new() };
        let of = words::of(language);
        let texts = [
            of.notice,
            of.not_understood,
            of.heard,
            of.is_it_right,
            of.ask,
            of.nothing_found,
            of.anything_else,
        ];
        spoken(language, &texts)
    }
}

/// The last attempt offers keys. So does the second for a number, which recognition rarely gets right after missing it once.
fn asking(
    listen: &Listen,
    step: &Spoken,
    position: &Position,
    (language, variables): (&str, &Variables),
) -> Vec<Prompt> {
    let mut prompts = match position.again {
        Again::Invalid if listen.invalid.is_empty() => {
            spoken(language, &[words::of(language).not_understood])
        }
        Again::Invalid => said(&listen.invalid, variables),
        Again::NoInput => said(&listen.no_input, variables),
        Again::First | Again::Told(_) | Again::Spoken(_) => Vec::new(),
    };
    let offers_keys = position.attempt > 0
        && (position.attempt >= listen.retries || step.expect == Expect::Digits);
    let by_keys = offers_keys || step.prompts.is_empty();
    prompts.extend(said(if by_keys { &listen.prompts } else { &step.prompts }, variables));
    prompts
}

fn confirming(said: &str, is_number: bool, language: &str) -> Question {
    let words = words::of(language);
    let read = if is_number { Prompt::spelled } else { Prompt::text };
    let mut prompts = spoken(language, &[words.heard]);
    prompts.extend(read(language.to_owned(), said));
    prompts.extend(spoken(language, &[words.is_it_right]));
    let fallback = Action::Collect {
        prompts: prompts.clone(),
        digits_max: 1,
        terminator: None,
        first_ms: CONFIRM_MS,
        inter_ms: CONFIRM_MS,
        barge_in: true,
        ahead: String::new(),
    };
    let phrases = owned(words.yes).chain(owned(words.no)).collect();
    Question { prompts, expect: Expect::Choice, phrases, fallback }
}

/// Without speech the feature is asked without a question, and the flow goes to `on_failure`.
fn bot(again: &Again, keys: Action, language: &str) -> Question {
    let words = words::of(language);
    let greeting = if let Action::Feature(request) = &keys { request.argument("text") } else { "" };
    let prompts = match again {
        Again::Spoken(Stage::Answering { answer } | Stage::Guessing { answer, .. }) => {
            spoken(language, &[answer, words.anything_else])
        }
        Again::Spoken(Stage::Missed { .. }) => spoken(language, &[words.nothing_found]),
        Again::Spoken(Stage::Confirming { .. } | Stage::Searching { .. })
        | Again::First
        | Again::Invalid
        | Again::NoInput
        | Again::Told(_) => {
            spoken(language, &[if greeting.is_empty() { words.ask } else { greeting }])
        }
    };
    Question {
        prompts,
        expect: Expect::Sentence,
        phrases: owned(words.done).collect(),
        fallback: keys,
    }
}

fn searching(mut action: Action, question: &str, language: String) -> Action {
    if let Action::Feature(request) = &mut action {
        request.arguments.insert(QUESTION.to_owned(), question.to_owned());
        request.arguments.insert("language".to_owned(), language);
        request.save = BTreeMap::from([(ANSWER.to_owned(), format!("/{ANSWER}"))]);
    }
    action
}

fn spoken(language: &str, texts: &[&str]) -> Vec<Prompt> {
    texts.iter().filter_map(|text| Prompt::text(language.to_owned(), text)).collect()
}

fn owned(phrases: &[&str]) -> impl Iterator<Item = String> {
    phrases.iter().map(|phrase| (*phrase).to_owned())
}
