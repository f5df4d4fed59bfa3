//! A conversation goes through a flow: the same files as for calls, by the same interpreter.
//!
//! What would be spoken is written, and what would be pressed is typed. A customer cannot be lost here: whatever a flow cannot
//! do in writing, does not understand or fails at, leads to the queue. So does asking for a person, at any step.

mod menus;
mod requests;

use std::collections::BTreeMap;

use tandem_center::flow::{
    self, Action, BotEvent, CALLER_NAME, CALLER_NUMBER, Context, Flow, HangUpCause, IvrResult,
    Next, Operation, Position,
};
use tandem_store::words::squeezed;
use tandem_store::{Failure, Transaction};

use self::menus::written;
pub use self::menus::{choices, typed_keys};
use super::bot::intent::Intent;
use super::bot::{GOODBYE, HANDING_OVER, WELCOME};
use super::command::{ConversationResult, Found, SecretAnswer};
use super::conversation::{ConversationState as State, Message, Writer};
use super::delivery::OutboxTask;
use super::setup;
use super::update::{ConversationUpdate, Step};
use crate::settings::ChannelKind;

/// Steps that wait for nothing, between two that do: announcements that go round would never end in writing.
const STEPS_MAX: usize = 32;

/// The key of a flow's last warning in the conversation's data.
const WARNING: &str = "flow_warning";

/// The only requests for a person that version 4 understands.
const PERSON: [&str; 9] =
    ["人工", "转人工", "人工客服", "人工服务", "客服", "person", "aperson", "human", "agent"];

/// A flow at work, with what it is going to say as one message.
pub(super) struct FlowRun<'a, 'b> {
    pub(super) work: &'b mut ConversationUpdate<'a>,
    pub(super) said: Message,
    pub(super) may_speak: bool,
    /// The last input was none of a menu's choices.
    pub(super) is_puzzled: bool,
    /// The bot has just failed or handed over, so the flow must not come back to it.
    pub(super) skips_bot: bool,
    /// Whether the rules are those of version 5: intents, commands at any turn, and starter topics.
    pub(super) has_intents: bool,
    /// Whether they are those of version 6: only a clear goodbye closes, and more ways lead to a person.
    pub(super) has_safeguards: bool,
    /// The format version whose limits apply.
    version: u8,
    /// What the last message wants, unless it is a question or the answer to one.
    pub(super) intent: Option<Intent>,
}

impl ConversationUpdate<'_> {
    fn flow(&self, name: &str) -> rusqlite::Result<Option<Flow>> {
        let text: Option<String> = setup::read(self.tx.db, "flow", name)?;
        let version = self.tx.version()?;
        let flow = text.and_then(|text| Some(Flow::parse(name, &text).ok()?.in_version(version)));
        Ok(flow.filter(|flow| version >= 6 || !flow.needs_version_6()))
    }

    /// Begins the flow of this name with what the customer wrote, or goes on with it.
    pub(super) fn walk(&mut self, first: Option<&str>, text: &str, may_speak: bool) -> Step {
        let place = self.lifecycle.place.clone();
        let name = place.as_ref().map(|(name, _)| name.as_str()).or(first);
        let flow = name.map(|name| self.flow(name)).transpose()?.flatten();
        let may_speak = may_speak && self.may_answer()?;
        self.becomes(State::Flow);
        if self.queue_message(may_speak)? {
            return Ok(());
        }
        let has_tasks = flow.as_ref().is_some_and(|flow| flow.tasks().next().is_some());
        if has_tasks {
            self.lifecycle.dialogue.get_or_insert_default();
        }
        self.tell_flow(text)?;
        let question = format!("{} {text}", self.it.subject).trim().to_owned();
        let mut walk = FlowRun::new(self, may_speak)?;
        if walk.has_intents {
            walk.intent =
                Intent::of(if place.is_some() { text } else { &question }, walk.has_safeguards);
        }
        let lifecycle = &mut walk.work.lifecycle;
        if walk.has_intents && place.is_none() {
            (lifecycle.question, lifecycle.is_unserved) = (None, false);
            lifecycle.bot.forget_words();
        }
        let is_for_engine = has_tasks && place.is_none() && walk.intent != Some(Intent::Restart);
        if is_for_engine && walk.intent == Some(Intent::Thanks) {
            walk.intent = Some(Intent::Greeting);
        }
        if is_for_engine || matches!(walk.intent, None | Some(Intent::PersonAndMore)) {
            lifecycle.question = Some(question);
        }
        let skips_flow = !walk.has_intents && PERSON.contains(&&*squeezed(text));
        match (flow.filter(|_| !skips_flow), place) {
            (None, _) => walk.enqueue(),
            (Some(flow), None) => walk.begins(&flow, text),
            (Some(flow), Some((_, position))) => walk.hears(&flow, &position, text),
        }
    }

    /// The number of an SMS is the customer's; one that they typed proves nothing, and is not the caller's.
    fn tell_flow(&mut self, text: &str) -> Step {
        let (it, variables) = (&self.it, &mut self.lifecycle.variables);
        let [channel, message, written_in, _] = flow::OF_CONVERSATIONS;
        if it.kind == ChannelKind::Sms {
            variables.set(CALLER_NUMBER, &it.address);
        }
        let name = it.who.name.as_deref().unwrap_or_default();
        for (variable, value) in [
            (channel, &*it.channel),
            (message, text),
            (written_in, &it.language),
            (CALLER_NAME, name),
        ] {
            variables.set(variable, value);
        }
        if let version @ 6.. = self.tx.version()? {
            // Long messages are usual, and the conversation has all of it. So the mark is enough, without a warning.
            variables.set_text(message, &flow::Limit::of_value(version).shortened(text), version);
        }
        Ok(())
    }

    /// Shows the agent the last thing that has gone wrong in the flow.
    pub(super) fn warn(&mut self, warning: Option<String>) {
        self.it.data.extend(warning.map(|text| (WARNING.to_owned(), text)));
    }

    /// Goes on with what a node has found out for a step.
    pub(super) fn resume(mut self, step: u32, found: Found) -> Result<ConversationResult, Failure> {
        let Some((name, position)) =
            self.lifecycle.place.clone().filter(|_| self.lifecycle.step == step)
        else {
            return Ok(ConversationResult::default());
        };
        self.lifecycle.step += 1;
        let (flow, may_speak) = (self.flow(&name)?, self.lifecycle.may_speak);
        let (pending, queued) = self.finish_work();
        let at_step = flow.as_ref().and_then(|flow| flow.step(&position.step));
        if matches!(found, Found::Fields(Some(_)))
            && at_step.is_some_and(flow::Step::changes_something)
            && !self.lifecycle.variables.bot_state().is_empty()
        {
            self.emit_bot(&BotEvent::CarriedOut)?;
        }
        let mut walk = FlowRun::new(&mut self, may_speak)?;
        match (flow, found, pending) {
            (Some(flow), found, Some(pending)) => {
                walk.after_turn(&flow, &position, pending, found)?;
            }
            (None, ..) | (_, Found::Turn(_), None) => walk.enqueue()?,
            (Some(flow), Found::Fields(fields), None) => walk.goes_on(&flow, &position, fields)?,
            (Some(flow), Found::Unavailable, None) => {
                let next =
                    walk.resumes(&flow, &position, IvrResult::Failed { reason: String::new() });
                walk.follow(&flow, next)?;
            }
            (Some(flow), Found::Articles(found), None) => {
                let ended = walk.bot_has_found(found)?;
                walk.after_bot(&flow, &position, ended)?;
            }
        }
        self.hear_queued(&name, queued)?;
        self.save("changed")
    }

    pub(super) fn enqueue(&mut self) -> Step {
        FlowRun::new(self, false)?.enqueue()
    }
}

impl<'a, 'b> FlowRun<'a, 'b> {
    fn new(work: &'b mut ConversationUpdate<'a>, may_speak: bool) -> Result<Self, Failure> {
        let (said, version) = (Message::default(), work.tx.version()?);
        Ok(Self {
            work,
            said,
            may_speak,
            is_puzzled: false,
            skips_bot: false,
            has_intents: version >= 5,
            has_safeguards: version >= 6,
            version,
            intent: None,
        })
    }

    pub(super) fn wants_person(&self) -> bool {
        self.intent.is_some_and(Intent::wants_person)
    }

    fn begins(&mut self, flow: &Flow, text: &str) -> Step {
        if self.intent == Some(Intent::Person) && flow.tasks().next().is_none() {
            return self.enqueue();
        }
        if !self.work.is_mail() {
            self.keeps_question(text);
        }
        // Thanks often come after the conversation that they are for was closed. Nobody needs to answer them.
        let thanks = self.intent == Some(Intent::Thanks);
        if thanks {
            self.line(self.word(WELCOME));
            self.intent = Some(Intent::Greeting);
        }
        self.starts(flow, self.command(flow, text))?;
        self.work.lifecycle.was_served |= thanks;
        Ok(())
    }

    pub(super) fn starts(&mut self, flow: &Flow, command: Option<String>) -> Step {
        if let Some(command) = command {
            self.work.tell_flow(&command)?;
        }
        let next = self.interpret(|variables, context| flow::start_after(flow, variables, context));
        self.follow(flow, next)
    }

    /// The message, as it is or without capitals and punctuation, if the flow's opening branches treat it specially.
    pub(super) fn command(&self, flow: &Flow, text: &str) -> Option<String> {
        let usual = self.has_intents.then(|| self.opening(flow, "-"))?;
        let forms = [text.to_owned(), squeezed(text)];
        forms.into_iter().find(|form| !form.is_empty() && self.opening(flow, form) != usual)
    }

    /// The steps that a first message would lead through until the flow waits or ends. Changes nothing.
    fn opening(&self, flow: &Flow, message: &str) -> Vec<String> {
        let (tx, mut variables) = (self.work.tx, self.work.lifecycle.variables.clone());
        let [_, name, ..] = flow::OF_CONVERSATIONS;
        variables.set(name, message);
        let (open, mut rated, mut steps) = (|of: &str| is_open(tx, of), Vec::new(), Vec::new());
        let mut next = flow::start_after(
            flow,
            &mut variables,
            Context { open: &open, rated: &mut rated, warnings: None },
        );
        while let Next::Act(position, action) = &next {
            steps.push(position.step.to_string());
            if steps.len() == STEPS_MAX || !matches!(action, Action::Play { .. }) {
                break;
            }
            let context = Context { open: &open, rated: &mut rated, warnings: None };
            next = flow::resume(flow, position, IvrResult::Finished, &mut variables, context);
        }
        if let Next::Enqueue { queue, .. } = next {
            steps.push(queue);
        }
        steps
    }

    pub(super) fn says_goodbye(&mut self) -> Step {
        self.line(self.word(GOODBYE));
        self.speak()?;
        self.work.closes()
    }

    /// A flow that ends with a reply to something other than small talk has helped.
    fn hangs_up(&mut self) -> Step {
        let is_small_talk = matches!(self.intent, Some(Intent::Greeting | Intent::Goodbye));
        self.work.lifecycle.bot.has_helped |=
            self.has_intents && !is_small_talk && !self.said.text.is_empty();
        self.work.emit_bot(&BotEvent::Finished)?;
        self.speak()?;
        self.work.closes()
    }

    pub(super) fn interpret(
        &mut self,
        run: impl FnOnce(&mut flow::Variables, Context<'_>) -> Next,
    ) -> Next {
        let tx = self.work.tx;
        let open = |calendar: &str| is_open(tx, calendar);
        let (mut rated, mut warnings) = (Vec::new(), flow::Warnings::in_version(self.version));
        let context = Context { open: &open, rated: &mut rated, warnings: warnings.as_mut() };
        let next = run(&mut self.work.lifecycle.variables, context);
        self.work.warn(warnings.and_then(|mut all| all.texts.pop()));
        self.work
            .it
            .data
            .extend(rated.iter().map(|of| (of.question.to_string(), of.score.to_string())));
        next
    }

    pub(super) fn resumes(&mut self, flow: &Flow, position: &Position, result: IvrResult) -> Next {
        self.interpret(|variables, context| {
            flow::resume(flow, position, result, variables, context)
        })
    }

    fn goes_on(
        &mut self,
        flow: &Flow,
        position: &Position,
        fields: Option<BTreeMap<String, String>>,
    ) -> Step {
        let next = self.resumes(
            flow,
            position,
            IvrResult::Http { ok: fields.is_some(), fields: fields.unwrap_or_default() },
        );
        self.follow(flow, next)
    }

    /// Whether the bot has helped, if it is done.
    pub(super) fn after_bot(
        &mut self,
        flow: &Flow,
        position: &Position,
        has_helped: Option<bool>,
    ) -> Step {
        match has_helped {
            Some(has_helped) => {
                self.is_puzzled = !has_helped;
                self.goes_on(flow, position, has_helped.then(BTreeMap::new))
            }
            None => self.speak(),
        }
    }

    fn hears(&mut self, flow: &Flow, position: &Position, text: &str) -> Step {
        if !self.may_speak {
            return self.enqueue();
        }
        if self.has_safeguards && flow.bot(&position.step).is_some() {
            return self.hear_at_bot(flow, position, text);
        }
        if let Some(answer) = self.work.secret.take() {
            return self.hears_secret(flow, position, answer);
        }
        let action = flow::action_at(flow, position, &self.work.lifecycle.variables)
            .map(Action::without_speech);
        if let Some(action) = action.as_ref().filter(|_| self.has_intents)
            && self.steers(flow, action, text)?
        {
            return Ok(());
        }
        match action {
            Some(Action::Collect { prompts, .. }) => {
                let clicked = choices(&written(&prompts))
                    .into_iter()
                    .find(|of| squeezed(&of.label) == squeezed(text));
                let digits = clicked.map_or_else(|| typed_keys(text), |choice| choice.key);
                self.is_puzzled =
                    digits.is_empty() || !digits.chars().all(|of| of.is_ascii_digit() || of == '*');
                self.work.lifecycle.question.take_if(|_| !self.is_puzzled);
                // A menu may ask for agreement, so a key counts only once the menu has been shown.
                let is_menu = matches!(flow.step(&position.step), Some(flow::Step::Menu(_)));
                if is_menu && self.work.is_early && !self.is_puzzled {
                    return Ok(());
                }
                if self.is_puzzled {
                    self.keeps_question(text);
                }
                let digits = if self.is_puzzled { String::new() } else { digits };
                let next = self.resumes(flow, position, IvrResult::Digits { digits });
                self.is_puzzled |= matches!(next, Next::HangUp { .. }) && position.attempt > 0;
                self.follow(flow, next)
            }
            Some(Action::Feature(request)) if request.operation == Operation::ASK => {
                self.work.lifecycle.question = None;
                self.goes_on(
                    flow,
                    position,
                    Some(request.save.into_keys().map(|name| (name, text.to_owned())).collect()),
                )
            }
            Some(Action::Feature(request)) if request.operation == Operation::BOT => {
                let ended = self.bot_hears(text)?;
                self.after_bot(flow, position, ended)
            }
            // A node is at work for it.
            Some(Action::Feature(_) | Action::Http(_)) => Ok(()),
            // The flow has changed under it.
            Some(_) | None => self.enqueue(),
        }
    }

    fn hears_secret(&mut self, flow: &Flow, position: &Position, answer: SecretAnswer) -> Step {
        let SecretAnswer { token, wants_person } = answer;
        (self.intent, self.work.lifecycle.question) = (None, None);
        if wants_person {
            return self.enqueue();
        }
        self.is_puzzled = token.is_empty();
        if let Some(flow::Step::Feature(ask)) = flow.step(&position.step) {
            let fields = ask.save.keys().map(|name| (name.clone(), token.clone()));
            return self.goes_on(flow, position, (!token.is_empty()).then(|| fields.collect()));
        }
        let next = self.resumes(flow, position, IvrResult::Digits { digits: token });
        self.follow(flow, next)
    }

    /// Acts on a message that does not answer the step that waits, and says whether it was one.
    fn steers(&mut self, flow: &Flow, action: &Action, text: &str) -> Result<bool, Failure> {
        let word = squeezed(text);
        let (is_menu, is_bot) =
            (matches!(action, Action::Collect { .. }), is(action, Operation::BOT));
        let is_choice = if let Action::Collect { prompts, .. } = action {
            choices(&written(prompts)).iter().any(|of| squeezed(&of.label) == word)
        } else {
            is_bot && self.bot_choice(text).is_some()
        };
        if is_choice || !word.is_empty() && word.bytes().all(|of| of.is_ascii_digit()) {
            self.intent.take_if(|intent| !is_bot || *intent != Intent::Yes);
            return Ok(false);
        }
        // Any text may answer an `ask`, so there it is no command.
        let (is_ask, takes_commands) = (is(action, Operation::ASK), is_menu || is_bot);
        let may_be_command = matches!(self.intent, None | Some(Intent::Greeting | Intent::Restart));
        let command =
            (takes_commands && may_be_command).then(|| self.command(flow, text)).flatten();
        let was_served = self.work.lifecycle.was_served;
        match self.intent {
            _ if command.is_some() => self.starts(flow, command)?,
            Some(Intent::Person) if !is_bot => self.enqueue()?,
            Some(Intent::PersonAndMore) if !is_bot && (!is_ask || self.has_safeguards) => {
                self.keeps_question(text);
                self.enqueue()?;
            }
            Some(Intent::Restart) => {
                self.work.lifecycle.question = None;
                self.starts(flow, None)?;
                self.work.lifecycle.was_served |= was_served;
            }
            Some(Intent::Goodbye) if takes_commands => self.says_goodbye()?,
            Some(Intent::Greeting) if is_menu || is_ask => self.waits_for(action.clone())?,
            Some(Intent::Thanks) if is_menu => self.waits_for(action.clone())?,
            _ => {
                self.intent.take_if(|intent| is_ask && !intent.wants_person());
                return Ok(false);
            }
        }
        Ok(true)
    }

    pub(super) fn follow(&mut self, flow: &Flow, mut next: Next) -> Step {
        for _ in 0..STEPS_MAX {
            if !self.record_opt_out()? {
                break;
            }
            let (position, action) = match next {
                Next::Act(position, action) => (position, action.without_speech()),
                Next::Enqueue { queue, priority, data, .. } => {
                    (self.work.it.queue, self.work.it.priority) = (Some(queue), priority);
                    self.work.it.data.extend(data);
                    break;
                }
                Next::HangUp { cause: HangUpCause::Normal | HangUpCause::Rejected, .. }
                    if !self.is_puzzled && self.may_speak && !self.wants_person() =>
                {
                    return self.hangs_up();
                }
                Next::HangUp { .. } | Next::Transfer { .. } | Next::CallBack { .. } => break,
            };
            if let Some(input) = flow.bot_input(&position).filter(|_| self.has_safeguards) {
                return self.enter_bot(flow, position, input);
            }
            let is_self_service =
                matches!(action, Action::Collect { .. }) || is(&action, Operation::BOT);
            let result = match action {
                // The answer would stay in the mailbox, and later mails would quote it.
                _ if flow.secrets.contains(&position.step) && self.work.is_mail() => break,
                _ if is_self_service && self.wants_person() => break,
                _ if is_self_service && self.may_speak && self.intent == Some(Intent::Goodbye) => {
                    return self.says_goodbye();
                }
                Action::Play { prompts, .. } => {
                    self.line(&written(&prompts));
                    IvrResult::Finished
                }
                Action::Music { .. } => IvrResult::Finished,
                Action::Bot(_) => break,
                Action::Await(_) | Action::Stream(_) | Action::Fax { .. } | Action::Listen(_) => {
                    IvrResult::Failed { reason: "a program controls calls only".to_owned() }
                }
                Action::Record { queue, .. } => {
                    self.work.it.queue = Some(queue);
                    break;
                }
                Action::Collect { .. } | Action::Http(_) | Action::Feature(_) => {
                    self.work.lifecycle.place = Some((flow.name.to_string(), position));
                    return self.waits_for(action);
                }
            };
            next = self.resumes(flow, &position, result);
        }
        self.enqueue()
    }

    fn waits_for(&mut self, action: Action) -> Step {
        self.work.lifecycle.was_served = false;
        if let Action::Feature(request) = action {
            return self.asks_feature(request);
        }
        if let Action::Http(request) = action {
            self.sends_for(request.may_be_repeated(), |number, step| OutboxTask::Ask {
                number,
                step,
                request,
            })?;
            return self.speak();
        }
        let Action::Collect { prompts, .. } = action else { return self.enqueue() };
        let text = written(&prompts);
        self.line(&text);
        self.said.choices = choices(&text);
        if text.is_empty() || !self.may_speak { self.enqueue() } else { self.speak() }
    }

    pub(super) fn line(&mut self, text: &str) {
        let apart = if self.said.text.is_empty() || text.is_empty() { "" } else { "\n" };
        self.said.text.extend([apart, text]);
    }

    pub(super) fn speak(&mut self) -> Step {
        let message = std::mem::take(&mut self.said);
        if self.may_speak { self.work.machine_says(message) } else { Ok(()) }
    }

    /// What the flow has asked for under the names `name`, `phone` and `email` says who the customer is.
    pub(super) fn learn_customer(&mut self) -> Step {
        let details = |name| self.work.lifecycle.variables.get(name).map(str::to_owned);
        let phone = details("phone").or(details(CALLER_NUMBER));
        let email = details("email").filter(|typed| super::is_mail_address(typed.trim()));
        let who = Writer { name: details("name"), phone, email, customer: None };
        self.work.knows(who)
    }

    pub(super) fn enqueue(&mut self) -> Step {
        let ConversationUpdate { lifecycle, terms, .. } = &mut *self.work;
        let acknowledgement = terms.acknowledgement.clone();
        lifecycle.needs = flow::skills_asked(&lifecycle.variables);
        self.said.choices.clear();
        self.line(&acknowledgement.unwrap_or_default());
        if self.said.text.is_empty() && !self.work.lifecycle.variables.hand_over().is_empty() {
            self.line(self.word(HANDING_OVER));
        }
        self.speak()?;
        self.learn_customer()?;
        self.work.waits(false)
    }
}

fn is(action: &Action, operation: Operation) -> bool {
    matches!(action, Action::Feature(request) if request.operation == operation)
}

fn is_open(tx: &Transaction<'_>, calendar: &str) -> bool {
    setup::opens(tx.db, calendar, tx.at).is_ok_and(|opens| opens == Some(tx.at))
}
