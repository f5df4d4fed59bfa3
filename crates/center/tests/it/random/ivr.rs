//! What callers press and say in flows, and what a program outside says that has their calls.

use tandem_center::flow::{Action, IvrResult, Prompt};
use tandem_center::service::{Instruct, Instruction, Question};
use tandem_center::{CallId, Command, Seen};

use super::World;
use super::directory::service;

impl World {
    pub(crate) fn ivr(&mut self) -> Command {
        // Few calls are with a program at a time: they would hardly be hit.
        let with_program = self.center.calls_of_service(&service()).next();
        let with_program = with_program.filter(|_| self.dice.one_in(3));
        let call = with_program.unwrap_or_else(|| self.call_in_flow());
        let act = self.center.call(call).and_then(|call| call.act().cloned());
        let is_awaited = act.as_ref().is_some_and(|act| matches!(act.action, Action::Await(_)));
        if is_awaited || (with_program.is_some() && self.dice.one_in(4)) {
            return self.program(call);
        }
        let seq = act.map_or(0, |act| act.seq) + u32::from(self.dice.one_in(10));
        let digits = || IvrResult::Digits { digits: "1".into() };
        let result = match self.dice.below(8) {
            6 | 7 => return Seen::Spoken { seq }.of(call),
            0 => IvrResult::NoInput,
            1 => IvrResult::Failed { reason: "broken".into() },
            2 => IvrResult::Finished,
            3 => digits(),
            4 => IvrResult::Digits { digits: self.dice.below(6).to_string() },
            5 if self.dice.one_in(2) => return Seen::Typed { seq, digits: "12".into() }.of(call),
            _ => return Seen::IvrProgress { seq, offset_ms: self.dice.below(9) as u32 }.of(call),
        };
        Seen::Ivr { seq, result }.of(call)
    }

    /// A call for which something is being done, most often: whoever has been served and is asked how
    /// it was is one of many.
    fn call_in_flow(&mut self) -> CallId {
        let acts = self.center.calls().filter(|call| call.act().is_some());
        let acts: Vec<CallId> = acts.map(|call| call.id).collect();
        if acts.is_empty() || self.dice.one_in(10) {
            self.any_call()
        } else {
            *self.dice.pick(&acts)
        }
    }

    /// What the program says that has a call.
    fn program(&mut self, call: CallId) -> Command {
        let prompts = Prompt::text("en".into(), "?").into_iter().collect();
        let instruction = match self.dice.below(8) {
            0 | 1 => Instruction::Play { prompts, barge_in: true },
            2 | 3 => Instruction::Collect(Box::new(Question {
                prompts,
                digits_max: self.dice.below(5) as u16,
                terminator: None,
                first_ms: 900,
                inter_ms: 900,
                barge_in: true,
            })),
            4 => Instruction::Set { variables: [("a".into(), "b".into())].into() },
            5 => Instruction::Transfer { number: (*self.dice.pick(&["0123", "ask", "x"])).into() },
            6 => Instruction::Continue,
            _ => Instruction::HangUp,
        };
        let (service, command) = (service(), self.any_command_id());
        Command::Instruct(Box::new(Instruct { service, call, instruction, command }))
    }
}
