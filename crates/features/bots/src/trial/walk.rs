//! Runs a flow under test until it waits for something outside. It takes the bot's turns and follows transfers to other flows.

use std::collections::BTreeMap;
use std::sync::Arc;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::Route;
use tandem_center::flow::{
    self, Action, BotInput, BotTurn, Context, Flow, HangUpCause, IvrResult, Next, Position, Then,
    Variables,
};
use tandem_conversations::{TurnRequest, bot_turn};
use tandem_dialogue::Outcome;
use tandem_host::Host;
use tandem_protocol::error::{ErrorBody, Unavailable};
use tandem_settings::config::destination::VOICEMAIL;

use crate::errors;

/// Transfers and turns of the bot that may follow each other without a wait.
const MOVES_MAX: usize = 16;

/// What stays the same during a test.
#[derive(Clone, Copy)]
pub(super) struct Conditions<'a> {
    /// Without a node there is no bot, and no other flow.
    pub(super) node: Option<&'a dyn Host>,
    pub(super) is_voice: bool,
    /// Whether the calendars are open.
    pub(super) is_open: bool,
    pub(super) uses_model: bool,
}

/// A flow under test.
pub(super) struct Walk<'a> {
    pub(super) conditions: Conditions<'a>,
    pub(super) flow: Arc<Flow>,
    /// The flow to which a transfer has led.
    pub(super) entered: Option<String>,
    pub(super) variables: Variables,
    /// The written message that no step has answered yet.
    pub(super) unanswered: String,
    /// The steps that have spoken, waited or asked for something, for the driver to take.
    pub(super) steps: Vec<String>,
    /// The bot's turns with their steps, for the driver to take.
    pub(super) outcomes: Vec<(String, Outcome)>,
    /// Whether a conversation waits for a person even if its flow hangs up.
    needs_person: bool,
    next: Next,
}

/// Where a walk needs its driver.
pub(super) enum Stop {
    Waiting(Position, Box<Action>),
    Ended(TrialEnd),
}

/// How a flow ended.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "end", rename_all = "kebab-case")]
pub(super) enum TrialEnd {
    /// The caller waits for an agent.
    Queue {
        /// The queue.
        queue: String,
        /// What the agent sees.
        data: BTreeMap<String, String>,
    },
    /// The caller is connected.
    Number {
        /// The number, or a destination such as `person:ID`.
        number: String,
    },
    /// The call has ended.
    HungUp {
        /// The cause, as in the step `hang_up`.
        cause: String,
    },
    /// The caller hangs up and is called back.
    CallBack {
        /// The number to call; without it, the caller's own.
        number: Option<String>,
    },
}

impl<'a> Walk<'a> {
    /// The given variables take precedence over the flow's own.
    pub(super) fn start(conditions: Conditions<'a>, flow: Arc<Flow>, variables: Variables) -> Self {
        let (entered, unanswered, steps, outcomes) = Default::default();
        let next = hang_up(HangUpCause::Failure);
        let mut walk = Self {
            conditions,
            flow,
            entered,
            variables,
            unanswered,
            steps,
            outcomes,
            needs_person: false,
            next,
        };
        walk.interpret(flow::start_after);
        walk
    }

    pub(super) async fn advance(&mut self) -> Result<Stop, ErrorBody> {
        for _ in 0..MOVES_MAX {
            let end = match self.next.clone() {
                Next::Act(position, action) => {
                    if let Some(input) = self.flow.bot_input(&position) {
                        self.take_turn(&position, input).await?;
                        continue;
                    }
                    self.steps.push(position.step.to_string());
                    let action = self.flow.safeguarded(&position, action, &self.variables);
                    return Ok(Stop::Waiting(position, Box::new(action)));
                }
                Next::Enqueue { queue, data, .. } => TrialEnd::Queue { queue, data },
                Next::HangUp {
                    cause: cause @ (HangUpCause::Normal | HangUpCause::Rejected),
                    ..
                } if !self.needs_person => hung_up(cause),
                // A conversation is never lost: it goes to the queue of its channel.
                Next::HangUp { .. } | Next::Transfer { .. } | Next::CallBack { .. }
                    if !self.conditions.is_voice =>
                {
                    TrialEnd::Queue { queue: String::new(), data: self.variables.hand_over() }
                }
                Next::Transfer { route: Some(Route::Flow(name)), .. } => {
                    let Some(flow) = self.published(&name) else { break };
                    (self.flow, self.entered) = (Arc::new(flow), Some(name.to_string()));
                    self.variables.forget_bot();
                    self.interpret(flow::start);
                    continue;
                }
                Next::Transfer { route: Some(Route::Queue(queue)), .. } => {
                    TrialEnd::Queue { queue: queue.to_string(), data: BTreeMap::new() }
                }
                Next::Transfer { number, .. } => TrialEnd::Number { number },
                Next::HangUp { cause, .. } => hung_up(cause),
                Next::CallBack { number, .. } => TrialEnd::CallBack { number },
            };
            return Ok(Stop::Ended(end));
        }
        Ok(Stop::Ended(hung_up(HangUpCause::Failure)))
    }

    pub(super) fn resume(&mut self, position: &Position, mut result: IvrResult) {
        if let Some(expected) = position.bot_expects().filter(|expected| expected.is_secret) {
            result = expected.conceal(result, |_| flow::secret::token("test"));
        }
        self.interpret(|flow, variables, context| {
            flow::resume(flow, position, result, variables, context)
        });
    }

    pub(super) async fn take_turn(
        &mut self,
        position: &Position,
        mut input: BotInput,
    ) -> Result<(), ErrorBody> {
        let Conditions { node, is_voice, uses_model, .. } = self.conditions;
        if let BotInput::Entered { text } = &mut input {
            *text = std::mem::take(&mut self.unanswered);
        }
        if let BotInput::Replied { step } = &input {
            self.steps.push(step.to_string());
        }
        self.steps.push(position.step.to_string());
        let request = TurnRequest {
            flow: Arc::clone(&self.flow),
            step: position.step.clone(),
            variables: self.variables.clone(),
            is_voice,
            language: self.language(),
            input,
            can_sms: is_voice && self.flow.bot(&position.step).is_some_and(|bot| bot.sms.is_some()),
            uses_model,
            is_trial: true,
        };
        let outcome = bot_turn(node.ok_or(Unavailable::Store)?, request).await;
        let outcome = outcome.map_err(errors::test_bot_failed)?;
        if is_voice {
            self.resume(position, IvrResult::Turn(Box::new(outcome.turn.clone())));
        } else {
            self.follow_in_writing(position, outcome.turn.clone());
        }
        self.outcomes.push((position.step.to_string(), outcome));
        Ok(())
    }

    /// As in a conversation, the lines are no prompts, a goodbye closes, and `on_failure` leads to a person.
    fn follow_in_writing(&mut self, position: &Position, mut turn: BotTurn) {
        let is_goodbye = turn.then == Then::Goodbye;
        self.needs_person = matches!(turn.then, Then::Person | Then::GiveUp);
        if is_goodbye || self.needs_person {
            turn.then = Then::Listen(flow::Expected::default());
        }
        turn.lines.clear();
        self.resume(position, IvrResult::Turn(Box::new(turn)));
        if is_goodbye {
            self.next = hang_up(HangUpCause::Normal);
        } else if self.needs_person
            && let Some(flow::Step::Feature(bot)) = self.flow.step(&position.step)
        {
            let exit = (bot.on_failure.clone(), true);
            self.interpret(|flow, variables, context| flow::go_to(flow, exit, variables, context));
        }
    }

    pub(super) fn shown_variables(&self) -> BTreeMap<String, String> {
        self.variables.shown().map(|(name, value)| (name.to_owned(), value.to_owned())).collect()
    }

    fn language(&self) -> String {
        let [_, _, written_in, _] = flow::OF_CONVERSATIONS;
        if self.conditions.is_voice {
            return self.flow.spoken_language(&self.variables);
        }
        self.variables.get(written_in).unwrap_or("en").to_owned()
    }

    fn interpret(&mut self, run: impl FnOnce(&Flow, &mut Variables, Context<'_>) -> Next) {
        let is_open = self.conditions.is_open;
        let context = Context {
            open: &|_| is_open,
            rated: &mut Vec::new(),
            warnings: Some(&mut flow::Warnings::default()),
        };
        self.next = run(&self.flow, &mut self.variables, context);
    }

    fn published(&self, name: &str) -> Option<Flow> {
        let node = self.conditions.node?;
        let text = match name.strip_prefix(VOICEMAIL) {
            Some(id) => {
                let config = &node.in_force().config;
                config.voicemail_flow(config.queue.iter().find(|queue| queue.id.as_str() == id)?)
            }
            None => {
                let directory = node.read(|center| Arc::clone(center.directory()));
                directory.flows.get(name)?.to_string()
            }
        };
        Flow::parse(name, &text).ok()
    }
}

fn hang_up(cause: HangUpCause) -> Next {
    Next::HangUp { cause, answered: true }
}

fn hung_up(cause: HangUpCause) -> TrialEnd {
    TrialEnd::HungUp { cause: cause.name().to_owned() }
}
