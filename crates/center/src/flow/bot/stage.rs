//! A `bot` step alternates between two stages: the engine thinks, and the customer hears its turn.
//!
//! Both are committed, so a node that takes over runs the engine on the same input, or asks the same question. A turn can only set
//! its step's slots and take its step's exits.

use serde::{Deserialize, Serialize};

use super::{
    BOT_LANGUAGE, BOT_STATE_BYTES_MAX, BotInput, BotTurn, Expected, SLOT_DIGITS_MAX, Then,
};
use crate::flow::speech::{ANNOUNCED, Meaning, remember, words};
use crate::flow::{
    Action, Again, Expect, FeatureStep, Flow, IvrResult, Limit, Position, Prompt, Speech,
    SpokenTurn, Stage, Step, StepName, Utterance, Variables, secret,
};

/// Milliseconds in which a caller has to begin an answer.
const ANSWER_MS: u32 = 7_000;

/// Milliseconds after which a number ends without the hash key.
const BETWEEN_DIGITS_MS: u32 = 3_000;

/// How far a `bot` step is in its present turn.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum BotStage {
    /// The engine has to react to this.
    Thinking(BotInput),
    /// The customer hears the lines.
    Speaking { language: String, lines: Vec<String>, then: Then },
}

impl Stage {
    /// The stage at which the engine has to react to this input.
    pub(crate) fn thinking(input: BotInput) -> Self {
        Self::Bot(Box::new(BotStage::Thinking(input)))
    }
}

impl Position {
    /// The answer that the bot waits for, if it does.
    #[must_use]
    pub fn bot_expects(&self) -> Option<&Expected> {
        let BotStage::Speaking { then: Then::Listen(expected), .. } = self.bot_stage()? else {
            return None;
        };
        Some(expected)
    }

    /// Whether a dialogue goes on here without having left its step.
    pub(crate) fn continues_dialogue(&self) -> bool {
        !matches!(self.bot_stage(), None | Some(BotStage::Thinking(BotInput::Replied { .. })))
    }

    pub(in crate::flow) fn bot_stage(&self) -> Option<&BotStage> {
        if let Again::Spoken(Stage::Bot(stage)) = &self.again { Some(stage) } else { None }
    }
}

impl BotStage {
    pub(in crate::flow) fn action(
        &self,
        speech: &Speech,
        ahead: &str,
        variables: &Variables,
    ) -> Action {
        let (language, lines, then) = match self {
            Self::Thinking(input) => return Action::Bot(input.clone()),
            Self::Speaking { language, lines, then } => (language.clone(), lines, then),
        };
        let mut prompts: Vec<Prompt> =
            lines.iter().filter_map(|line| Prompt::text(language.clone(), line)).collect();
        let Then::Listen(expected) = then else { return Action::Play { prompts, barge_in: false } };
        // A number does not end at its expected length: a digit too many would answer the next question, perhaps with "yes".
        let fallback = Action::Collect {
            prompts: prompts.clone(),
            digits_max: expected.digits.map_or(1, |_| SLOT_DIGITS_MAX + 1),
            terminator: expected.digits.map(|_| '#'),
            first_ms: ANSWER_MS,
            inter_ms: BETWEEN_DIGITS_MS,
            barge_in: true,
            ahead: ahead.to_owned(),
        };
        if expected.keys_only {
            return fallback;
        }
        prompts.splice(..0, speech.notice(&language, variables));
        let (words, mut phrases) = (words::of(&language), expected.phrases.clone());
        let mut common = speech.common_phrases(words);
        common.retain(|phrase| !phrases.contains(phrase));
        phrases.append(&mut common);
        let expect = expected.digits.map_or(Expect::Sentence, |_| Expect::Digits);
        let turn = SpokenTurn { prompts, language, expect, phrases, only_phrases: false, fallback };
        Action::Listen(Box::new(turn))
    }
}

impl Flow {
    /// What the engine has to react to at this position, if it has to run.
    #[must_use]
    pub fn bot_input(&self, position: &Position) -> Option<BotInput> {
        self.bot_exits(&position.step)?;
        if let Some(BotStage::Thinking(input)) = position.bot_stage() {
            return Some(input.clone());
        }
        (position.again == Again::First).then(|| BotInput::Entered { text: String::new() })
    }

    /// Whether this step may take this turn. Otherwise the turn counts as a failure of the engine.
    #[must_use]
    pub fn accepts_turn(&self, step: &str, turn: &BotTurn) -> bool {
        turn.state.len() <= BOT_STATE_BYTES_MAX && self.target_of(step, &turn.then).is_some()
    }

    pub(in crate::flow) fn bot_exits(&self, step: &str) -> Option<&FeatureStep> {
        let Step::Feature(exits) = self.step(step)? else { return None };
        self.bots.steps.contains_key(step).then_some(exits)
    }

    /// What a result means at a `bot` step. A call that version 5 has left in one of its stages goes on with the engine.
    pub(in crate::flow) fn bot_meaning(
        &self,
        exits: &FeatureStep,
        position: &Position,
        result: IvrResult,
        (variables, version): (&mut Variables, u8),
    ) -> Meaning {
        let failed = || {
            let target = exits.on_unavailable.as_ref();
            Meaning::Go(target.unwrap_or_else(|| self.or_person(&exits.on_failure)).clone())
        };
        let (stage, expected) = (position.bot_stage(), position.bot_expects());
        if matches!(result, IvrResult::Heard(_) | IvrResult::Digits { .. } | IvrResult::NoInput) {
            variables.set(ANNOUNCED, "yes");
        }
        let input = match (result, stage) {
            (IvrResult::Turn(turn), _) => {
                return self.take_turn(position, *turn, variables, version).unwrap_or_else(failed);
            }
            (_, Some(BotStage::Speaking { then, .. })) if expected.is_none() => {
                return self
                    .leave_bot(&position.step, then, variables)
                    .map_or_else(failed, Meaning::Go);
            }
            (IvrResult::Heard(said), _) => return self.hear(*said, variables, version),
            (IvrResult::Digits { digits }, _) => {
                if self.asks_secret(position) && !secret::is_command(&digits) {
                    BotInput::Secret { token: digits }
                } else {
                    BotInput::Keys { digits }
                }
            }
            (IvrResult::NoInput, _) => BotInput::Silence,
            _ if expected.is_some_and(|expected| !expected.keys_only) => BotInput::CannotListen,
            (_, Some(_)) => return failed(),
            (result, None) => {
                let Again::Spoken(Stage::Searching { question, .. }) = &position.again else {
                    return Meaning::Keys(result);
                };
                BotInput::Said { text: question.clone(), phrase: None, digits: None }
            }
        };
        Meaning::Stay(0, Stage::thinking(input))
    }

    fn hear(&self, said: Utterance, variables: &mut Variables, version: u8) -> Meaning {
        remember(&said.text, variables, version);
        let opts_out = ["en", "zh"].iter().any(|tag| said.is_one_of(words::of(tag).do_not_call));
        let do_not_call = self.speech.as_ref().and_then(|speech| speech.do_not_call.as_ref());
        if let Some(target) = do_not_call.filter(|_| opts_out) {
            return Meaning::Go(target.clone());
        }
        let Utterance { text, phrase, digits } = said;
        Meaning::Stay(0, Stage::thinking(BotInput::Said { text, phrase, digits }))
    }

    fn take_turn(
        &self,
        position: &Position,
        turn: BotTurn,
        variables: &mut Variables,
        version: u8,
    ) -> Option<Meaning> {
        let step = &position.step;
        if !self.accepts_turn(step, &turn) {
            return None;
        }
        let BotTurn { state, language, lines, set, hand_over, mut then, is_urgent, .. } = turn;
        variables.remember_bot(state, &hand_over, is_urgent, Limit::of_value(version));
        for (name, value) in &set {
            if name == BOT_LANGUAGE || self.slots_at(step).any(|slot| slot.name == *name) {
                variables.set_text(name, value, version);
            }
        }
        if let Then::Listen(expected) = &mut then {
            // Otherwise the node would report the same at once, again and again.
            expected.keys_only |= self.bot_input(position) == Some(BotInput::CannotListen);
        } else if lines.is_empty() {
            return self.leave_bot(step, &then, variables).map(Meaning::GoWithKeys);
        }
        // The flow's own tag, such as `zh-TW`, chooses the voice.
        let own = self.spoken_language(variables);
        let language =
            if own.starts_with("zh") == language.starts_with("zh") { own } else { language };
        Some(Meaning::StayWithKeys(Stage::Bot(Box::new(BotStage::Speaking {
            language,
            lines,
            then,
        }))))
    }

    fn leave_bot(&self, step: &str, then: &Then, variables: &mut Variables) -> Option<StepName> {
        if *then == Then::Restart {
            variables.forget_bot();
        }
        self.target_of(step, then).cloned()
    }

    /// The step that follows a turn; nothing if this step has no such exit.
    fn target_of(&self, step: &str, then: &Then) -> Option<&StepName> {
        let (exits, (own, bot)) = (self.bot_exits(step)?, self.bots.steps.get_key_value(step)?);
        match then {
            Then::Listen(_) => Some(own),
            Then::Run { task } => Some(&self.task(task).filter(|_| bot.tasks.contains(task))?.step),
            Then::Accept { reply } => {
                let Step::Reply(reply) = self.step(reply)? else { return None };
                reply.on_yes.as_ref().filter(|_| reply.next == *own)
            }
            Then::Done | Then::Goodbye => Some(&exits.next),
            Then::Restart => Some(&self.start),
            Then::Person => {
                Some(self.speech.as_ref()?.person.as_ref().unwrap_or(&exits.on_failure))
            }
            Then::GiveUp => Some(self.or_person(&exits.on_failure)),
        }
    }
}
