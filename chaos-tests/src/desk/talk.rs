//! What an agent does in a conversation. What is possible follows from the call that the screen
//! shows; how often each of it comes is a table.

use std::sync::Arc;

use tandem_center::{Agent, AgentCommand, AgentId, Call, CallId, WantedState};

use super::{Desk, View, Wish};
use crate::ends::Asks;
use crate::random::Random;
use crate::server::end_of;

/// What an agent does in a conversation.
#[derive(Clone, Copy, Debug)]
pub(super) enum Act {
    HangUp,
    Hold,
    Retrieve,
    /// Says what they are free for afterwards.
    SayReady,
    Mute,
    SendKeys,
    PauseRecording,
    Park,
    Consult,
    Alternate,
    Reconnect,
    Conference,
    /// Lets one of the others out of a conference.
    DropParty,
    /// Leaves the other party to a number.
    Transfer,
    /// Leaves the call to the one who was asked.
    Leave,
    /// Holds the other party at the phone.
    HoldAtPhone,
    RetrieveAtPhone,
    /// The phone asks that the other party be sent to a number.
    Refer,
    /// The phone calls somebody else on another line,
    CallBeside,
    /// and asks that the other party get whom it has reached there.
    ReferWith,
    /// A supervisor is heard by others from now on.
    ChangeMode,
    /// A supervisor takes the agent's place.
    TakeOver,
}

/// Of a thousand looks at the screen, so many lead to this.
type Acts = &'static [(u64, Act)];

/// Two talk.
const TALKS: Acts = &[
    (15, Act::HangUp),
    (30, Act::Hold),
    (10, Act::SayReady),
    (15, Act::Mute),
    (10, Act::SendKeys),
    (10, Act::PauseRecording),
    (10, Act::Park),
    (10, Act::Transfer),
    (50, Act::Consult),
    (5, Act::HoldAtPhone),
    (8, Act::Refer),
    (30, Act::CallBeside),
];

/// Two talk, and the phone has another call.
const TALKS_TWICE: Acts = &[(60, Act::ReferWith), (5, Act::HangUp), (10, Act::Hold)];

/// They hold the other party.
const HOLDS: Acts = &[(200, Act::Retrieve), (20, Act::Consult), (5, Act::HangUp)];

/// The same, at the phone.
const HOLDS_AT_PHONE: Acts = &[(120, Act::RetrieveAtPhone), (50, Act::CallBeside)];

/// It rings at the one who is to be asked.
const CALLS_SOMEBODY: Acts = &[(5, Act::Reconnect), (8, Act::Leave), (2, Act::HangUp)];

/// Somebody was asked, and has answered.
const ASKS: Acts = &[
    (50, Act::Alternate),
    (60, Act::Conference),
    (40, Act::Leave),
    (20, Act::Reconnect),
    (10, Act::HangUp),
    (10, Act::Hold),
];

/// They are asked by another, or another in the conversation asks somebody.
const STANDS_BY: Acts = &[(8, Act::HangUp), (10, Act::Mute), (10, Act::Hold)];

/// More than two talk.
const CONFERS: Acts = &[
    (20, Act::HangUp),
    (15, Act::Hold),
    (15, Act::Mute),
    (10, Act::SendKeys),
    (20, Act::Consult),
    // Refused: that is for two.
    (3, Act::Park),
    (3, Act::Transfer),
    (10, Act::DropParty),
];

/// The phone of a supervisor is in another's conversation.
const SUPERVISES: Acts =
    &[(60, Act::ChangeMode), (25, Act::TakeOver), (10, Act::HangUp), (10, Act::Mute)];

/// Nobody has answered the call that they dialled.
const DIALS: Acts = &[(10, Act::HangUp)];

fn acts(call: &Call, agent: &AgentId, calls_twice: bool) -> Acts {
    if call.supervision.as_ref().is_some_and(|supervision| supervision.by == *agent) {
        return SUPERVISES;
    }
    let Some((leg, (parties, asked))) = call.talking_leg_of(agent).zip(call.conversation()) else {
        return DIALS;
    };
    match asked {
        None if parties.len() == 2 && calls_twice => TALKS_TWICE,
        _ if call.legs[&leg].held => HOLDS_AT_PHONE,
        _ if call.legs[&leg].holds() => HOLDS,
        Some(asked) if asked.by == leg && asked.reach.talking().is_some() => ASKS,
        Some(asked) if asked.by == leg => CALLS_SOMEBODY,
        Some(_) => STANDS_BY,
        None if parties.len() > 2 => CONFERS,
        None => TALKS,
    }
}

impl Desk {
    pub(super) fn converse(
        &mut self,
        view: &View<'_>,
        id: CallId,
        random: &mut Random,
    ) -> Option<Wish> {
        let value = view.center.call(id)?;
        let beside = view
            .center
            .calls()
            .find(|other| other.dialled_by.as_ref() == Some(&self.agent) && !other.has_ended());
        let act = random.one_of(acts(value, &self.agent, beside.is_some()))?;
        let phone = value.leg_of(&self.agent).map(|leg| end_of(value, leg))?;
        let ((agent, command), call) = (self.signed(), id);
        let done = match act {
            Act::HangUp => AgentCommand::HangUp { call }.by(agent, command),
            Act::Hold => AgentCommand::Hold { call }.by(agent, command),
            Act::Retrieve => AgentCommand::Retrieve { call }.by(agent, command),
            Act::SayReady => {
                AgentCommand::SetState { state: WantedState::Ready }.by(agent, command)
            }
            Act::Mute => AgentCommand::Mute { call, muted: random.percent(50) }.by(agent, command),
            Act::SendKeys => AgentCommand::SendKeys { call, keys: "12#".into() }.by(agent, command),
            Act::PauseRecording => {
                AgentCommand::PauseRecording { call, paused: random.percent(50) }.by(agent, command)
            }
            Act::Park => AgentCommand::Park { call }.by(agent, command),
            Act::Consult => {
                let to = somebody(view, &agent, random);
                AgentCommand::Consult { call, to }.by(agent, command)
            }
            Act::Alternate => AgentCommand::Alternate { call }.by(agent, command),
            Act::Reconnect => AgentCommand::Reconnect { call }.by(agent, command),
            Act::Conference => AgentCommand::Conference { call }.by(agent, command),
            Act::DropParty => {
                let (parties, _) = value.conversation()?;
                AgentCommand::DropParty { call, leg: *random.of(parties) }.by(agent, command)
            }
            Act::Transfer => {
                let to = Some((*random.of(&TRANSFERS)).into());
                AgentCommand::Transfer { call, to }.by(agent, command)
            }
            Act::Leave => AgentCommand::Transfer { call, to: None }.by(agent, command),
            Act::HoldAtPhone => return Some(Wish::Ask(phone, Asks::Hold(true))),
            Act::RetrieveAtPhone => return Some(Wish::Ask(phone, Asks::Hold(false))),
            Act::Refer => {
                let to = (*random.of(&TRANSFERS)).into();
                return Some(Wish::Ask(phone, Asks::Refer(to)));
            }
            Act::CallBeside => {
                let number: &str = random.of::<&str>(&BESIDE);
                return Some(Wish::CallFromPhone(number));
            }
            Act::ReferWith => return Some(Wish::Ask(phone, Asks::ReferWith(beside?.id))),
            Act::ChangeMode => {
                let of = value.supervision.as_ref()?.of.clone();
                AgentCommand::Supervise { of, mode: super::supervisor::mode(random) }
                    .by(agent, command)
            }
            Act::TakeOver => {
                let of = value.supervision.as_ref()?.of.clone();
                AgentCommand::TakeOver { of }.by(agent, command)
            }
        };
        Some(self.give(view.now, done))
    }
}

/// Where agents send callers without asking.
const TRANSFERS: [&str; 8] = ["sales", "support", "quiet", "service", "ana", "eve", "0123", "menu"];

/// Whom their phones call on another line.
const BESIDE: [&str; 6] = ["service", "service", "service", "ana", "eve", "sales"];

/// Who is asked: most often a colleague who is in no call.
fn somebody(view: &View<'_>, me: &AgentId, random: &mut Random) -> Arc<str> {
    let is_free = |other: &&Arc<Agent>| {
        other.id != *me && other.is_signed_in() && other.state.call().is_none()
    };
    let free: Vec<&Arc<Agent>> = view.center.agents().filter(is_free).collect();
    if free.is_empty() || random.percent(30) {
        return (*random.of(&["service", "0123", "sales"])).into();
    }
    random.of(&free).id.as_str().into()
}
