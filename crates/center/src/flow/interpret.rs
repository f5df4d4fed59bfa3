//! Walks a flow: from one step that takes time to the next.
//!
//! Pure and total: whatever the node reports, and whatever the variables hold, there is a
//! next thing to do. A flow that cannot go on ends the call with
//! [`HangUpCause::Failure`], which the operator sees; it never hangs in silence.

use std::collections::{BTreeMap, BTreeSet};

use super::{
    Action, Again, BotInput, Collect, Context, DIGITS_MAX, Digits, FaxStep, FeatureStep, Flow,
    HangUpCause, HttpStep, IvrResult, Limit, Listen, Menu, MessageStep, Next, Operation, Position,
    Rate, Rated, Scale, Stage, Step, StepName, StreamStep, Template, Variables, branch,
    fax::AFTER_PROMPT,
    hearing,
    render::{dialable, request, said},
    speech::{ANNOUNCED, DIALOGUE, Meaning},
};

/// Steps that one transition may pass. The checker refuses loops that nobody hears, so only a
/// very long chain of steps can meet it: the call ends with [`HangUpCause::Failure`].
pub const STEPS_PER_TRANSITION_MAX: usize = 256;

/// Begins a flow for a call. The flow's own variables are set first, except those that came in SIP headers.
pub fn start(flow: &Flow, variables: &mut Variables, mut context: Context<'_>) -> Next {
    for (name, value) in &flow.variables {
        if !variables.came_in_header(name) {
            context.store(variables, name, value, context.long_value());
        }
    }
    Walk::new(flow, (variables, context), false, String::new()).run(flow.start.clone())
}

/// Begins a flow for a caller who comes from another one: what that has set stays.
pub fn start_after(flow: &Flow, variables: &mut Variables, mut context: Context<'_>) -> Next {
    for (name, value) in &flow.variables {
        if variables.get(name).is_none() {
            context.store(variables, name, value, context.long_value());
        }
    }
    hearing::follow(flow, (None, IvrResult::Finished), variables, |_, variables| {
        go_to(flow, (flow.start.clone(), false), variables, context)
    })
}

/// Goes on at a step, when what the one before wanted could not be done; whether the flow has passed
/// an `answer` step stands beside it.
pub fn go_to(
    flow: &Flow,
    (step, answered): (StepName, bool),
    variables: &mut Variables,
    context: Context<'_>,
) -> Next {
    Walk::new(flow, (variables, context), answered, String::new()).run(step)
}

/// Goes on after the action at `position` ended with `result`.
pub fn resume(
    flow: &Flow,
    position: &Position,
    result: IvrResult,
    variables: &mut Variables,
    context: Context<'_>,
) -> Next {
    resume_in_version(crate::version::NEWEST, (flow, position), result, variables, context)
}

/// [`resume`] by the rules of a format version. They differ only for callers who speak.
pub(crate) fn resume_in_version(
    version: u8,
    (flow, position): (&Flow, &Position),
    result: IvrResult,
    variables: &mut Variables,
    context: Context<'_>,
) -> Next {
    hearing::follow(flow, (flow.step(&position.step), result), variables, |result, variables| {
        let walk = Walk::new(flow, (variables, context), position.answered, position.ahead.clone());
        after_result(version, walk, position, result)
    })
}

fn after_result(version: u8, walk: Walk<'_>, position: &Position, result: IvrResult) -> Next {
    let (flow, rules) = (walk.flow, walk.context.version());
    let meaning = match flow.speech.as_ref().zip(flow.step(&position.step)) {
        Some((speech, step)) if version < 6 => {
            speech.meaning(step, position, result, (walk.variables, rules))
        }
        Some((speech, step)) => match flow.bot_exits(&position.step) {
            Some(exits) => flow.bot_meaning(exits, position, result, (walk.variables, rules)),
            None => speech.safe_meaning((flow, step), position, result, (walk.variables, rules)),
        },
        None => Meaning::Keys(result),
    };
    match meaning {
        Meaning::Keys(result) => after_keys(walk, position, result),
        Meaning::Value(value) => walk.answered_with(position, Some(value)),
        Meaning::Invalid => walk.answered_with(position, None),
        Meaning::Stay(attempt, stage) => {
            walk.without_keys().waits(&position.step, attempt, Again::Spoken(stage))
        }
        Meaning::StayWithKeys(stage) => walk.waits(&position.step, 0, Again::Spoken(stage)),
        Meaning::Go(next) => walk.without_keys().run(next),
        Meaning::GoWithKeys(next) => walk.run(next),
    }
}

fn after_keys(mut walk: Walk<'_>, position: &Position, result: IvrResult) -> Next {
    match walk.flow.step(&position.step) {
        Some(Step::Play { next, .. } | Step::Music { next, .. }) => {
            walk.ahead = pressed(result).unwrap_or_default();
            walk.skipped.insert(position.step.clone());
            walk.run(next.clone())
        }
        Some(Step::Menu(menu)) => {
            walk.ahead.clear(); // The action counted them as gathered.
            let went = walk.choose(menu, position.attempt, pressed(result));
            walk.goes(&position.step, went)
        }
        Some(Step::Collect(collect)) => {
            if let IvrResult::Digits { digits } = &result
                && walk.flow.is_secret_answer(&position.step, digits, walk.context.version())
            {
                return walk.answered_with(position, Some(digits.clone()));
            }
            walk.ahead.clear();
            let went = walk.collect(collect, position.attempt, pressed(result));
            walk.goes(&position.step, went)
        }
        Some(
            Step::Http(HttpStep { save, on_ok: next, on_error, .. })
            | Step::Stream(StreamStep { save, next, on_error, .. }),
        ) => {
            let IvrResult::Http { ok: true, fields } = result else {
                return walk.run(on_error.clone());
            };
            walk.save(save, fields, false).run(next.clone())
        }
        Some(Step::Feature(step)) => walk.after_feature(step, result),
        Some(Step::Record(step)) => match result {
            IvrResult::Left { message } => {
                if let Some(variable) = &step.variable {
                    walk.variables.set(variable, &message);
                }
                walk.run(step.next.clone())
            }
            IvrResult::Finished
            | IvrResult::Digits { .. }
            | IvrResult::NoInput
            | IvrResult::Http { .. }
            | IvrResult::Heard(_)
            | IvrResult::Turn(_)
            | IvrResult::Failed { .. } => walk.run(step.on_failure.clone()),
        },
        Some(Step::Service { next, on_error, .. }) => {
            // What was pressed for the program is not for the flow.
            walk.ahead.clear();
            walk.run(if result == IvrResult::Finished { next } else { on_error }.clone())
        }
        Some(Step::Fax(fax)) => walk.after_fax(fax, position, &result),
        Some(Step::Branch { cases, otherwise }) => {
            // Without the verdicts, any way on could be the one for a right PIN.
            let IvrResult::Http { ok: true, fields } = result else {
                return walk.hangs_up(HangUpCause::Failure);
            };
            let next = branch::taken(cases, &fields, walk.variables, &walk.context);
            walk.run(next.unwrap_or(otherwise).clone())
        }
        // The position was not made by this flow.
        Some(
            Step::Answer { .. }
            | Step::Set { .. }
            | Step::Enqueue { .. }
            | Step::Transfer { .. }
            | Step::HangUp { .. }
            | Step::Rate(_)
            | Step::Reply(_)
            | Step::CallBack { .. },
        )
        | None => walk.hangs_up(HangUpCause::Failure),
    }
}

/// The action that a call waits for at `position`, made anew from the same values.
#[must_use]
pub fn action_at(flow: &Flow, position: &Position, variables: &Variables) -> Option<Action> {
    let step = flow.step(&position.step)?;
    if let Some(stage) = position.bot_stage() {
        flow.bot_exits(&position.step)?;
        return Some(stage.action(flow.speech.as_ref()?, &position.ahead, variables));
    }
    let keys = action_by_keys(step, position, variables)?;
    Some(match &flow.speech {
        Some(speech) => speech.action(step, position, keys, variables),
        None => keys,
    })
}

fn action_by_keys(step: &Step, position: &Position, variables: &Variables) -> Option<Action> {
    match step {
        Step::Play { prompts, barge_in, .. } => {
            Some(Action::Play { prompts: said(prompts, variables), barge_in: *barge_in })
        }
        Step::Menu(menu) => Some(listening(&menu.listen, menu.digits(), position, variables)),
        Step::Collect(collect) => {
            Some(listening(&collect.listen, collect.digits, position, variables))
        }
        Step::Http(http) => request(http, variables).ok().map(Action::Http),
        Step::Feature(step) => step.request(variables).map(Action::Feature),
        Step::Record(MessageStep { queue, max_ms, silence_ms, terminator, .. }) => {
            let (queue, terminator) = (queue.clone(), *terminator);
            Some(Action::Record { queue, terminator, max_ms: *max_ms, silence_ms: *silence_ms })
        }
        Step::Music { seconds, .. } => Some(Action::Music { ms: seconds.saturating_mul(1_000) }),
        Step::Fax(step) => Some(step.action(position, variables)),
        Step::Service { .. } => Some(Action::Await(None)),
        Step::Stream(step) => Some(Action::Stream(Box::new(step.request(variables)))),
        Step::Branch { cases, .. } => branch::request(cases, variables).map(Action::Feature),
        Step::Answer { .. }
        | Step::Set { .. }
        | Step::Enqueue { .. }
        | Step::Transfer { .. }
        | Step::HangUp { .. }
        | Step::Rate(_)
        | Step::Reply(_)
        | Step::CallBack { .. } => None,
    }
}

/// A key of a telephone (RFC 4733 §3.2, events 0 to 15).
pub(crate) fn is_key(key: char) -> bool {
    matches!(key, '0'..='9' | '*' | '#' | 'A'..='D')
}

/// The keys of a result. Anything but keys counts as no input: a menu whose prompt could not
/// be played asks again, and in the end goes where it goes on failure.
fn pressed(result: IvrResult) -> Option<String> {
    match result {
        IvrResult::Digits { digits } => {
            Some(digits.chars().filter(|key| is_key(*key)).take(usize::from(DIGITS_MAX)).collect())
        }
        IvrResult::Finished
        | IvrResult::NoInput
        | IvrResult::Http { .. }
        | IvrResult::Failed { .. }
        | IvrResult::Heard(_)
        | IvrResult::Turn(_)
        | IvrResult::Left { .. } => None,
    }
}

fn listening(
    listen: &Listen,
    digits: Digits,
    position: &Position,
    variables: &Variables,
) -> Action {
    let mut prompts = match position.again {
        Again::First | Again::Told(_) | Again::Spoken(_) => vec![],
        Again::Invalid => said(&listen.invalid, variables),
        Again::NoInput => said(&listen.no_input, variables),
    };
    prompts.extend(said(&listen.prompts, variables));
    Action::Collect {
        prompts,
        digits_max: digits.max,
        terminator: digits.terminator,
        first_ms: listen.first_ms,
        inter_ms: listen.inter_ms,
        barge_in: listen.barge_in,
        ahead: position.ahead.clone(),
    }
}

type Texts = BTreeMap<String, String>;

/// One transition on its way.
struct Walk<'a> {
    flow: &'a Flow,
    variables: &'a mut Variables,
    context: Context<'a>,
    answered: bool,
    /// Keys that were pressed during a prompt and that no step has taken yet.
    ahead: String,
    /// Prompts that these keys passed over: each once, so that a loop of prompts is heard
    /// again.
    skipped: BTreeSet<StepName>,
}

/// Where a step that listens leads.
enum Went {
    To(StepName),
    Again { attempt: u8, again: Again },
}

impl<'a> Walk<'a> {
    fn new(
        flow: &'a Flow,
        (variables, context): (&'a mut Variables, Context<'a>),
        answered: bool,
        ahead: String,
    ) -> Self {
        flow.mask_suspected(variables, context.version());
        Self { flow, variables, context, answered, ahead, skipped: BTreeSet::new() }
    }

    /// Runs to the next step that takes time, beginning with `name`.
    fn run(mut self, mut name: StepName) -> Next {
        let flow = self.flow;
        for _ in 0..STEPS_PER_TRANSITION_MAX {
            let Some(step) = flow.step(&name) else {
                return self.hangs_up(HangUpCause::Failure);
            };
            name = match step {
                Step::Answer { next } => {
                    self.answered = true;
                    next.clone()
                }
                Step::Play { barge_in: true, next, .. } | Step::Music { next, .. }
                    if !self.ahead.is_empty() && self.skipped.insert(name.clone()) =>
                {
                    next.clone()
                }
                Step::Play { .. } | Step::Music { .. } => {
                    self.ahead.clear(); // Keys do not get past a prompt that must be heard.
                    return self.waits(&name, 0, Again::First);
                }
                Step::Menu(menu) => {
                    let Some(keys) = self.take_ahead(menu.digits()) else {
                        return self.waits(&name, 0, Again::First);
                    };
                    match self.choose(menu, 0, Some(keys)) {
                        Went::To(next) => next,
                        Went::Again { attempt, again } => return self.waits(&name, attempt, again),
                    }
                }
                Step::Collect(collect) => {
                    let Some(keys) = self.take_ahead(collect.digits) else {
                        return self.waits(&name, 0, Again::First);
                    };
                    match self.collect(collect, 0, Some(keys)) {
                        Went::To(next) => next,
                        Went::Again { attempt, again } => return self.waits(&name, attempt, again),
                    }
                }
                Step::Http(http) => match request(http, self.variables) {
                    Ok(_) => return self.waits(&name, 0, Again::First),
                    Err(why) => self.skip(&name, &why, &http.on_error),
                },
                Step::Feature(step) => match step.request(self.variables) {
                    Some(_) => return self.waits(&name, 0, Again::First),
                    None => self.skip(&name, "its values are too long", &step.on_failure),
                },
                Step::Service { service, .. } => return self.waits(&name, 0, Again::by(service)),
                Step::Set { variables, next } => self.set(variables, next),
                Step::Branch { cases, otherwise } => {
                    match branch::decided(cases, otherwise, self.variables, &self.context) {
                        Some(next) => next.clone(),
                        None => return self.waits(&name, 0, Again::First),
                    }
                }
                Step::Rate(rate) => self.rate(rate),
                Step::Reply(reply) => return self.replies(name, &reply.next),
                Step::Record(_) | Step::Stream(_) | Step::Fax(_) => {
                    self.answered |= matches!(step, Step::Fax(_));
                    self.ahead.clear(); // What was pressed before is no part of a message.
                    return self.waits(&name, 0, Again::First);
                }
                Step::CallBack { number, on_failure } => match self.number(number.as_ref()) {
                    Some(None) => on_failure.clone(),
                    number => return self.wants_call_back(number.flatten(), on_failure),
                },
                Step::Enqueue { .. } | Step::Transfer { .. } | Step::HangUp { .. } => {
                    return self.leaves(step);
                }
            };
        }
        self.hangs_up(HangUpCause::Failure)
    }

    /// Goes to the exit of a step whose request cannot be made.
    fn skip(&mut self, step: &StepName, why: &str, exit: &StepName) -> StepName {
        self.context.warn(format!("step {step} sent nothing: {why}"));
        exit.clone()
    }

    /// Returns to a bot through a `reply` step.
    fn replies(self, step: StepName, bot: &StepName) -> Next {
        let stage = Stage::thinking(BotInput::Replied { step });
        self.waits(bot, 0, Again::Spoken(stage))
    }

    /// The number that a step names, if it names one; the inner value is none if it cannot be dialled.
    fn number(&self, number: Option<&Template>) -> Option<Option<String>> {
        number.map(|number| dialable(&number.render(self.variables)))
    }

    /// A field that the answer lacks is empty: what an earlier answer left must not pass for this one's.
    fn save(mut self, save: &Texts, fields: Texts, is_typed: bool) -> Self {
        let limit = if is_typed {
            Limit::of_value(self.context.version())
        } else {
            self.context.long_value()
        };
        for name in save.keys() {
            let value = fields.get(name).map_or("", String::as_str);
            self.context.store(self.variables, name, value, limit);
        }
        self
    }

    fn after_feature(self, step: &FeatureStep, result: IvrResult) -> Next {
        if let IvrResult::Http { ok: true, fields } = result {
            // What customers write goes into URLs, titles and messages, which have limits of their own.
            let is_typed = step.operation == Operation::ASK;
            return self.save(&step.save, fields, is_typed).run(step.next.clone());
        }
        let unavailable =
            step.on_unavailable.as_ref().filter(|_| matches!(result, IvrResult::Failed { .. }));
        self.run(unavailable.unwrap_or(&step.on_failure).clone())
    }

    fn after_fax(self, step: &FaxStep, position: &Position, result: &IvrResult) -> Next {
        if step.is_prompting(position) {
            return self.waits(&position.step, AFTER_PROMPT, Again::First);
        }
        let is_complete = *result == IvrResult::Finished;
        self.hangs_up(if is_complete { HangUpCause::Normal } else { HangUpCause::Failure })
    }

    /// Keys that were pressed before the caller spoke instead count for nothing.
    fn without_keys(mut self) -> Self {
        self.ahead.clear();
        self
    }

    /// A menu or a collection was answered in words: with this value, or not understandably.
    fn answered_with(mut self, position: &Position, value: Option<String>) -> Next {
        self.ahead.clear();
        let went = match (self.flow.step(&position.step), value) {
            (Some(Step::Menu(menu)), value) => {
                self.choose(menu, position.attempt, value.or(Some(String::new())))
            }
            (Some(Step::Collect(collect)), Some(value)) => {
                self.variables.set_text(&collect.variable, &value, self.context.version());
                Went::To(collect.next.clone())
            }
            (Some(Step::Collect(collect)), None) => {
                self.ask_again(&collect.listen, position.attempt, Again::Invalid)
            }
            _ => return self.hangs_up(HangUpCause::Failure),
        };
        self.goes(&position.step, went)
    }

    /// Judges the keys of a menu.
    fn choose(&mut self, menu: &Menu, attempt: u8, keys: Option<String>) -> Went {
        match keys {
            Some(keys) => match menu.choices.get(&keys) {
                Some(next) => Went::To(next.clone()),
                None => self.ask_again(&menu.listen, attempt, Again::Invalid),
            },
            None => self.ask_again(&menu.listen, attempt, Again::NoInput),
        }
    }

    /// Judges the digits of a collection and keeps them.
    fn collect(&mut self, collect: &Collect, attempt: u8, keys: Option<String>) -> Went {
        match keys {
            Some(digits) if digits.len() >= usize::from(collect.digits.min) => {
                self.variables.set(&collect.variable, &digits);
                Went::To(collect.next.clone())
            }
            Some(_) => self.ask_again(&collect.listen, attempt, Again::Invalid),
            None => self.ask_again(&collect.listen, attempt, Again::NoInput),
        }
    }

    fn ask_again(&mut self, listen: &Listen, attempt: u8, again: Again) -> Went {
        // After a mistake, what was pressed behind it is a mistake, too.
        self.ahead.clear();
        if attempt < listen.retries {
            Went::Again { attempt: attempt + 1, again }
        } else {
            Went::To(listen.on_failure.clone())
        }
    }

    fn goes(self, from: &StepName, went: Went) -> Next {
        match went {
            Went::To(next) => self.run(next),
            Went::Again { attempt, again } => self.waits(from, attempt, again),
        }
    }

    /// The keys pressed ahead, if they are all that the step wants. Fewer stay where they
    /// are: the action counts them as gathered.
    fn take_ahead(&mut self, digits: Digits) -> Option<String> {
        let max = usize::from(digits.max);
        let end = digits.terminator.and_then(|key| self.ahead.find(key)).filter(|at| *at <= max);
        let (taken, rest) = match end {
            Some(at) => (at, at + 1),
            None if max > 0 && self.ahead.len() >= max => (max, max),
            None => return None,
        };
        let keys = self.ahead[..taken].to_owned();
        self.ahead.drain(..rest);
        Some(keys)
    }

    /// Keeps a score, or says where to go without one.
    fn rate(&mut self, rate: &Rate) -> StepName {
        let Rate { question, value, next, on_failure, scale } = rate;
        let score: Option<u8> = value.render(self.variables).trim().parse().ok();
        let Some(score) = score.filter(|score| scale.unwrap_or(Scale::FULL).contains(*score))
        else {
            return on_failure.clone();
        };
        let scale = scale.unwrap_or_else(|| Scale::implied(self.flow, rate, score));
        self.context.rated.push(Rated { question: question.clone(), score, scale });
        next.clone()
    }

    /// All texts see the variables as they were before the step, so that the order of lines
    /// in the file means nothing.
    fn set(&mut self, texts: &BTreeMap<String, Template>, next: &StepName) -> StepName {
        let values: Vec<_> = texts
            .iter()
            .map(|(name, text)| (name, text.render_with_secrets(self.variables)))
            .collect();
        for (name, value) in values {
            self.context.store(self.variables, name, &value, self.context.long_value());
        }
        next.clone()
    }

    fn waits(self, step: &StepName, attempt: u8, again: Again) -> Next {
        let Self { flow, variables, mut context, answered, ahead, skipped: _ } = self;
        let step = step.clone();
        let (offset_ms, spoken) = (0, false);
        let position = Position { step, attempt, again, offset_ms, answered, ahead, spoken };
        match action_at(flow, &position, variables) {
            Some(action) => {
                let action = context.checked((flow, &position.step), action, variables);
                Next::Act(position, action)
            }
            None => Next::HangUp { cause: HangUpCause::Failure, answered },
        }
    }

    /// The steps that take the call out of its flow.
    fn leaves(self, step: &Step) -> Next {
        let answered = self.answered;
        match step {
            Step::Enqueue { queue, priority, data } => {
                let has_listened =
                    self.flow.speech.is_some() && self.variables.get(ANNOUNCED).is_some();
                let dialogue = self.variables.get(DIALOGUE).filter(|_| has_listened);
                let dialogue = dialogue.map(|text| (DIALOGUE.to_owned(), text.to_owned()));
                let own =
                    data.iter().map(|(name, text)| (name.clone(), text.render(self.variables)));
                let data =
                    self.variables.hand_over().into_iter().chain(own).chain(dialogue).collect();
                let goes_first = *priority == 0 && self.variables.is_urgent();
                let priority = if goes_first { crate::service::PRIORITY_MAX } else { *priority };
                Next::Enqueue { queue: queue.clone(), priority, data, answered }
            }
            Step::Transfer { number } => match dialable(&number.render(self.variables)) {
                Some(dialled) => {
                    let route = number.as_fixed().and_then(crate::Route::named);
                    Next::Transfer { number: dialled, route, answered }
                }
                None => self.hangs_up(HangUpCause::NoSuchNumber),
            },
            Step::HangUp { cause } => self.hangs_up(*cause),
            Step::Answer { .. }
            | Step::Play { .. }
            | Step::Menu(_)
            | Step::Collect(_)
            | Step::Set { .. }
            | Step::Branch { .. }
            | Step::Http(_)
            | Step::Feature(_)
            | Step::Rate(_)
            | Step::Reply(_)
            | Step::Record(_)
            | Step::Music { .. }
            | Step::CallBack { .. }
            | Step::Stream(_)
            | Step::Fax(_)
            | Step::Service { .. } => self.hangs_up(HangUpCause::Failure),
        }
    }

    fn wants_call_back(self, number: Option<String>, otherwise: &StepName) -> Next {
        Next::CallBack { number, otherwise: otherwise.clone(), answered: self.answered }
    }

    fn hangs_up(self, cause: HangUpCause) -> Next {
        Next::HangUp { cause, answered: self.answered }
    }
}
