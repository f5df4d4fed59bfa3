//! Programs outside control calls: their instructions take the place of a flow's steps.
//!
//! The call stays at the step that gave it to the program. What is said to it, and what the caller
//! presses, is done by the node as any step's action; after each the program is asked what is next,
//! and has so many milliseconds to say it. Then the flow goes on as if the step had failed.
//!
//! Each question has a number, and an answer to that number is done once: two processes of one program
//! can stand in for each other without knowing of each other.

use super::resolve::Origin;
use crate::call::{Act, FlowKey, InFlow, Meanwhile};
use crate::event::{Audience, Event, Happened};
use crate::flow::{Action, Again, HangUpCause, IvrResult, Next, Position};
use crate::service::{Control, Ended, Given, INSTRUCTIONS_KEPT, Instruct, Instruction};
use crate::timeline::What;
use crate::turn::Turn;
use crate::{Call, CallId, Center, Phase, Rejected, Reply, ServiceId};

impl Center {
    pub(super) fn instruct(
        &mut self,
        turn: &mut Turn,
        instruct: Instruct,
    ) -> Result<Reply, Rejected> {
        let Instruct { service, call: id, instruction, command } = instruct;
        let call = self.looked_up(id)?;
        let is_this = |given: &&Given| given.command == command && given.service == service;
        if call.instructions.iter().any(|given| is_this(&given)) {
            return Ok(Reply::Done);
        }
        let is_full = call.instructions.len() == INSTRUCTIONS_KEPT;
        let oldest = call.instructions.front().filter(|_| is_full);
        if oldest.is_some_and(|oldest| command.seen() < oldest.index) {
            return Err(Rejected::LateInstruction { call: id });
        }
        let place = call.in_flow().filter(|place| place.service() == Some(&service)).cloned();
        let config = self.directory.services.get(&service);
        let (Some(place), Some(config)) = (place, config) else {
            return Err(Rejected::NotWithService { call: id, service });
        };
        let limit = crate::flow::Limit::of_value(self.version());
        config.allows(&instruction, &call.variables, &self.directory, limit)?;
        self.check_leads_on(&instruction)?;

        let (at, index) = (turn.at, turn.index);
        self.edit_call(turn, id, |call| {
            let (service, what) = (service.clone(), instruction.name().into());
            call.timeline.note(at, What::Instructed { service, what });
            if call.instructions.len() == INSTRUCTIONS_KEPT {
                call.instructions.pop_front();
            }
            let service = place.service().expect("it was filtered by that").clone();
            call.instructions.push_back(Given { service, command: command.clone(), index });
        });
        let control = Control { service, instruction: Some(command) };
        self.obey(turn, id, (place, control), instruction);
        Ok(Reply::Done)
    }

    /// Whoever is sent somewhere finds somebody there.
    fn check_leads_on(&self, instruction: &Instruction) -> Result<(), Rejected> {
        match instruction {
            Instruction::Enqueue { queue, .. } if !self.directory.queues.contains_key(queue) => {
                Err(Rejected::NoSuchQueue { queue: queue.clone() })
            }
            Instruction::Transfer { number }
                if self.resolve(Origin::Settings, number).is_none() =>
            {
                Err(Rejected::NoWayTo { number: number.clone() })
            }
            Instruction::Play { .. }
            | Instruction::Collect(_)
            | Instruction::Set { .. }
            | Instruction::Enqueue { .. }
            | Instruction::Transfer { .. }
            | Instruction::Continue
            | Instruction::HangUp => Ok(()),
        }
    }

    fn obey(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        (place, control): (InFlow, Control),
        instruction: Instruction,
    ) {
        let InFlow { flow: key, position, .. } = place;
        let answered = position.answered;
        let next = match instruction {
            Instruction::Play { prompts, barge_in } => {
                let position = Position { again: Again::Told(control), offset_ms: 0, ..position };
                return self.speak(turn, id, (key, position), Action::Play { prompts, barge_in });
            }
            Instruction::Collect(question) => {
                let ahead = position.ahead.clone();
                let (again, offset_ms, none) = (Again::Told(control), 0, String::new());
                let position = Position { again, offset_ms, ahead: none, ..position };
                return self.speak(turn, id, (key, position), question.ask(ahead));
            }
            Instruction::Set { variables } => {
                let version = self.version();
                return self.edit_call(turn, id, |call| {
                    for (name, value) in &variables {
                        call.variables.set_text(name, value, version);
                    }
                });
            }
            Instruction::Enqueue { queue, priority, data } => {
                Next::Enqueue { queue: queue.to_string(), priority, data, answered }
            }
            Instruction::Transfer { number } => {
                Next::Transfer { number: number.to_string(), route: None, answered }
            }
            Instruction::Continue => {
                return self.go_on(turn, id, (key, position), IvrResult::Finished);
            }
            Instruction::HangUp => Next::HangUp { cause: HangUpCause::Normal, answered },
        };
        self.leads(turn, id, key, next);
    }

    /// The caller hears something, for which they have to be answered.
    fn speak(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        (key, position): (FlowKey, Position),
        action: Action,
    ) {
        self.answer(turn, id);
        self.begin_act(turn, id, (key, Position { answered: true, ..position }), action);
    }

    /// What a program asked for has ended: it is asked what is next.
    pub(super) fn ask_service(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        place: InFlow,
        result: IvrResult,
    ) {
        let control = place.position.control();
        let instruction = control.and_then(|control| control.instruction.clone());
        let ended = instruction.map(|instruction| Ended { instruction, result });
        let at = (place.flow, place.position);
        self.begin_act(turn, id, at, Action::Await(ended.map(Box::new)));
    }

    /// Why a call cannot come to the program of this position, if it cannot.
    pub(super) fn is_turned_away(&self, position: &Position) -> Option<String> {
        let service = &position.control()?.service;
        let Some(config) = self.directory.services.get(service) else {
            return Some(format!("there is no service {service}"));
        };
        let calls = self.calls_of_service(service).count();
        let is_full = config.calls_max > 0 && calls >= config.calls_max as usize;
        is_full.then(|| format!("service {service} has {calls} calls, as many as it may"))
    }

    /// The calls that a program has.
    pub fn calls_of_service(&self, service: &ServiceId) -> impl Iterator<Item = CallId> {
        self.service_calls.get(service).into_iter().flatten().copied()
    }

    /// What the program that has a call is asked now.
    #[must_use]
    pub fn asked(&self, id: CallId) -> Option<Happened> {
        let call = self.calls.get(&id)?;
        let place = call.in_flow()?;
        let Action::Await(ended) = &place.act.action else { return None };
        let mut screen = self.screen(&Turn::new(self.index, self.at), call);
        let variables = call.variables.shown();
        screen.variables = variables.map(|(name, of)| (name.to_owned(), of.to_owned())).collect();
        Some(Happened::Asked {
            service: place.service()?.clone(),
            call: screen,
            turn: place.act.seq,
            ended: ended.clone(),
            until: place.until,
        })
    }

    /// A call comes to a program, or leaves it, whatever the reason.
    pub(crate) fn move_service(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        (before, after): (Option<ServiceId>, Option<ServiceId>),
    ) {
        if let Some(service) = before {
            if let Some(calls) = self.service_calls.get_mut(&service) {
                calls.remove(&id);
                if calls.is_empty() {
                    self.service_calls.remove(&service);
                }
            }
            let is_over = |call: &Call| matches!(call.phase, Phase::Ended { .. });
            let has_ended = self.calls.get(&id).is_none_or(|call| is_over(call));
            let what = Happened::Released { service: service.clone(), call: id, has_ended };
            turn.outcome.events.push(Event { audience: Audience::Service(service), what });
        }
        if let Some(service) = after {
            self.service_calls.entry(service).or_default().insert(id);
        }
    }

    /// The node does this for the call from now on, once.
    pub(super) fn begin_act(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        (flow, position): (FlowKey, Position),
        action: Action,
    ) {
        let at = turn.at;
        let patience = position.control().filter(|_| matches!(action, Action::Await(_)));
        let config = patience.and_then(|control| self.directory.services.get(&control.service));
        let until = match config {
            Some(config) => at.plus_ms(config.patience_ms.into()),
            None => at.plus_seconds(super::ivr::ACT_SECONDS_MAX),
        };
        self.edit_call(turn, id, |call| {
            let act = Act { seq: call.next_act, action };
            call.next_act += 1;
            call.tried_people.clear();
            let place = Box::new(InFlow { flow, position, act, heard_at: at, until });
            if let Phase::Queued { meanwhile, .. } = &mut call.phase {
                meanwhile.becomes(Meanwhile::InFlow(place));
            } else {
                call.phase = Phase::Ivr(place);
            }
        });
        if let Some(what) = self.asked(id)
            && let Happened::Asked { service, .. } = &what
        {
            let audience = Audience::Service(service.clone());
            turn.outcome.events.push(Event { audience, what });
        }
    }
}
