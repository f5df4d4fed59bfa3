//! What a caller hears in a turn, and which phrases are listened for.

use super::{ANNOUNCED, Expect, Speech, Spoken, SpokenTurn, Stage, bot_version_5, words};
use crate::flow::render::said;
use crate::flow::{
    Action, Again, Collect, FeatureStep, Listen, Menu, Operation, Position, Prompt, Step, Variables,
};

/// Milliseconds to say yes or no.
const CONFIRM_MS: u32 = 5_000;

/// A turn before the notice and the phrases that work everywhere are added.
pub(super) struct Question {
    pub(super) prompts: Vec<Prompt>,
    pub(super) expect: Expect,
    pub(super) phrases: Vec<String>,
    pub(super) fallback: Action,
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
            (Step::Feature(FeatureStep { operation: Operation::BOT, .. }), _, again) => {
                if let Again::Spoken(Stage::Searching { question, .. }) = again {
                    return bot_version_5::searching(keys, question, language);
                }
                bot_version_5::question(again, keys, &language)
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
        prompts.splice(..0, self.notice(&language, variables));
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

    /// The notice that a machine speaks, if it is due.
    pub(in crate::flow) fn notice(&self, language: &str, variables: &Variables) -> Option<Prompt> {
        let is_due = self.announce && variables.get(ANNOUNCED).is_none();
        Prompt::text(language.to_owned(), words::of(language).notice).filter(|_| is_due)
    }

    /// The phrases that work in every turn.
    pub(in crate::flow) fn common_phrases(&self, words: &words::Words) -> Vec<String> {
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

pub(super) fn spoken(language: &str, texts: &[&str]) -> Vec<Prompt> {
    texts.iter().filter_map(|text| Prompt::text(language.to_owned(), text)).collect()
}

pub(super) fn owned(phrases: &[&str]) -> impl Iterator<Item = String> {
    phrases.iter().map(|phrase| (*phrase).to_owned())
}
