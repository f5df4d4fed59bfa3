//! What an agent does between conversations: breaks, calls of their own, offers, and what remains to
//! be done after a call.

use tandem_center::call::Stage;
use tandem_center::entry::{Care, Entry};
use tandem_center::recordings::{Doing, Reading, Use};
use tandem_center::{
    Agent, AgentCommand, AgentState, CallId, Command, Millis, RecordingId, WantedState, Wire,
};

use super::{Desk, Habit, View, Wish};
use crate::SECOND;
use crate::random::Random;

/// What an agent does who is in no call.
#[derive(Clone, Copy, Debug)]
enum Act {
    TakeABreak,
    Dial,
    PickUp,
    HandleMessage,
    ChangePhone,
}

/// Of a thousand looks at the screen, so many lead to this.
const ACTS: [(u64, Act); 5] = [
    (8, Act::TakeABreak),
    (12, Act::Dial),
    (60, Act::PickUp),
    (20, Act::HandleMessage),
    (10, Act::ChangePhone),
];

impl Desk {
    /// What is next, by what the screen shows. Who is not busy does only what must be done.
    pub(super) fn work(
        &mut self,
        view: &View<'_>,
        agent: &Agent,
        random: &mut Random,
    ) -> Option<Wish> {
        let is_busy = self.habit == Habit::Busy;
        let done = match &agent.state {
            AgentState::NotReady { until: None, .. } if !is_busy || random.percent(15) => {
                let (agent, command) = self.signed();
                Some(AgentCommand::SetState { state: WantedState::Ready }.by(agent, command))
            }
            AgentState::Ready { .. } if is_busy => {
                self.supervise(view, random).or_else(|| self.pass_time(view, random))
            }
            AgentState::Ringing { call, .. } => self.consider(view, *call, random),
            AgentState::Talking { call, .. } | AgentState::Held { call, .. } if is_busy => {
                return self.converse(view, *call, random);
            }
            AgentState::WrapUp { call, .. } if is_busy => {
                return self.finish(view, *call, random);
            }
            AgentState::WrapUp { .. } => self.ends_wrap_up(random),
            AgentState::LoggedOut { .. }
            | AgentState::NotReady { .. }
            | AgentState::Ready { .. }
            | AgentState::Reserved { .. }
            | AgentState::Talking { .. }
            | AgentState::Held { .. } => None,
        };
        Some(self.give(view.now, done?))
    }

    /// Nothing rings.
    fn pass_time(&self, view: &View<'_>, random: &mut Random) -> Option<Command> {
        let (agent, command) = self.signed();
        Some(match random.one_of(&ACTS)? {
            Act::TakeABreak => {
                let state = WantedState::NotReady { reason: "lunch".into() };
                AgentCommand::SetState { state }.by(agent, command)
            }
            Act::Dial => {
                let to = (*random.of(&["0123", "service", "sales"])).into();
                let (call, owner, salt) = (view.new_call, view.node, random.next());
                AgentCommand::Dial { call, salt, to, owner }.by(agent, command)
            }
            Act::PickUp => {
                let slot = view.center.calls().find_map(|call| call.slot())?;
                AgentCommand::PickUp { slot }.by(agent, command)
            }
            Act::HandleMessage => {
                let queues = &view.center.directory().agents.get(&agent)?.queues;
                let message = queues.iter().find_map(|queue| view.center.messages(queue).next())?;
                AgentCommand::HandleMessage { message: message.id.clone() }.by(agent, command)
            }
            Act::ChangePhone => {
                let phone = random.percent(60).then(|| crate::directory::agent("desk"));
                AgentCommand::UsePhone { phone }.by(agent, command)
            }
        })
    }

    /// It rings: some accept, some decline or send it elsewhere, some are not there.
    fn consider(&mut self, view: &View<'_>, id: CallId, random: &mut Random) -> Option<Command> {
        let is_busy = self.habit == Habit::Busy;
        let offer = view.center.call(id)?.offer_to(&self.agent)?;
        let (agent, command) = self.signed();
        match offer.stage {
            Stage::Desk => {}
            // The phone is to be answered, not the desk.
            Stage::Phone(_) if is_busy && random.permille(10) => {
                return Some(self.deflects(id, random));
            }
            Stage::Phone(_) | Stage::Accepted(_) | Stage::CallsBack { .. } => return None,
        }
        let wait = if is_busy { random.about(3 * SECOND) } else { 0 };
        let due = match self.decided {
            Some((of, due)) if of == id => due,
            Some(_) | None => self.decided.insert((id, view.now + wait)).1,
        };
        if view.now < due {
            return None;
        }
        match random.below(20) {
            0 if is_busy => Some(AgentCommand::DeclineOffer { call: id }.by(agent, command)),
            1 if is_busy => {
                self.decided = Some((id, view.now + 60 * SECOND));
                None
            }
            2 if is_busy => Some(self.deflects(id, random)),
            _ => Some(AgentCommand::AcceptOffer { call: id }.by(agent, command)),
        }
    }

    fn deflects(&self, call: CallId, random: &mut Random) -> Command {
        let (agent, command) = self.signed();
        let to = (*random.of(&["quiet", "service", "ana", "eve"])).into();
        AgentCommand::Deflect { call, to }.by(agent, command)
    }

    /// After a call: what it came to, its recording, and perhaps a customer.
    fn finish(&mut self, view: &View<'_>, call: CallId, random: &mut Random) -> Option<Wish> {
        if self.disposed == Some(call) && self.heard != Some(call) {
            return Some(self.use_recording(call));
        }
        let (agent, command) = self.signed();
        let done = if random.percent(10) {
            AgentCommand::ExtendWrapUp { seconds: 2 }.by(agent, command)
        } else if self.disposed != Some(call) {
            self.disposed = Some(call);
            let (disposition, note) = ("sold".into(), None);
            AgentCommand::Dispose { call, disposition, note }.by(agent, command)
        } else if random.percent(5) {
            // A customer is removed, as version 3 has it, too.
            let bytes = Wire::from(&[1, random.below(9) as u8, 0][..]);
            let (by, care, subject) = (Some(agent), Care::Once, "customers".into());
            Command::Entry(Box::new(Entry::new(by, command, care, subject, bytes)))
        } else {
            self.ends_wrap_up(random)?
        };
        Some(self.give(view.now, done))
    }

    fn ends_wrap_up(&self, random: &mut Random) -> Option<Command> {
        let (agent, command) = self.signed();
        random.percent(10).then_some(AgentCommand::EndWrapUp.by(agent, command))
    }

    /// Hears, holds, releases or deletes the recording of the call before this wrap-up.
    fn use_recording(&mut self, call: CallId) -> Wish {
        self.heard = Some(call);
        let recording = RecordingId(call.to_string().into());
        let (reason, why, detail) = ("".into(), "".into(), "".into());
        let what = match call.0 % 4 {
            0 => Doing::Hold { recording, reason },
            1 => Doing::Release { recording },
            2 => Doing::Read { how: Reading::Listen, recording: Some(recording), detail },
            _ => Doing::Delete { recordings: vec![(recording, Millis(0))], why, directory: None },
        };
        let used = Use { by: Some(self.agent.clone()), from: "".into(), what };
        Wish::Tell(Command::Recordings(Box::new(used)))
    }
}
