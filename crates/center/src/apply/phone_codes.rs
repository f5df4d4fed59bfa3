//! What the codes do that agents dial at a desk phone. Since version 6.
//!
//! The node has asked the phone for its password. The call does not bind the agent, who only hears what came of the code.

use super::announcement::Announcement;
use crate::agent::{After, Shift, reasons};
use crate::directory::{PHONE_CODE_FLOW, PhoneCode, Role};
use crate::event::SessionEnd;
use crate::timeline::Returned;
use crate::turn::Turn;
use crate::{AgentId, AgentState, Call, CallId, Center, Link};

/// Calls come after this time, when the phone has been put down. Until then it might answer that it is busy.
const READY_AFTER_SECONDS: u32 = 6;

const READY: Announcement =
    Announcement { name: "ready", english: "You are ready for calls.", chinese: "您已就绪。" };
const PAUSED: Announcement =
    Announcement { name: "paused", english: "You are paused.", chinese: "您已暂停接听。" };
const SIGNED_OUT: Announcement =
    Announcement { name: "signed_out", english: "You are signed out.", chinese: "您已签出。" };
const SIGN_IN_FIRST: Announcement = Announcement {
    name: "sign_in_first",
    english: "You are not signed in. Dial star 4 5 first.",
    chinese: "您尚未签入，请先拨星号 4 5。",
};
const FORWARDED: Announcement = Announcement {
    name: "forwarded",
    english: "Your calls are now forwarded. Dial star 7 3 to turn that off.",
    chinese: "呼叫转移已开启，拨星号 7 3 可以取消。",
};
const NOT_FORWARDED: Announcement = Announcement {
    name: "not_forwarded",
    english: "Your calls are no longer forwarded.",
    chinese: "呼叫转移已取消。",
};
const CANNOT_FORWARD: Announcement = Announcement {
    name: "cannot_forward",
    english: "Your calls cannot be forwarded there. Dial star 7 2 and the number in one go.",
    chinese: "无法转移到该号码，请连续拨星号 7 2 和号码。",
};

impl Center {
    /// The code that an arriving call has dialled, and whose phone that was.
    pub(super) fn phone_code(&self, call: &Call) -> Option<(AgentId, PhoneCode)> {
        let agent = call.dialled_by.as_ref().filter(|_| self.version() >= 6)?;
        let code = self.directory.phone_code(&call.called)?;
        let is_new = matches!(code, PhoneCode::LeaveMessage(_) | PhoneCode::Forward(_));
        (self.version() >= 7 || !is_new).then(|| (agent.clone(), code))
    }

    pub(super) fn run_phone_code(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        agent: &AgentId,
        code: PhoneCode,
    ) {
        self.edit_call(turn, id, |call| call.flow = Some(PHONE_CODE_FLOW.into()));
        let Some(config) = self.config_of(agent).filter(|config| config.role != Role::Handler)
        else {
            return self.refuse(turn, id, 403);
        };
        let is_always_ready = config.always_ready;
        let is_signed_in = self.agents.get(agent).is_some_and(|agent| agent.is_signed_in());
        let said = match code {
            PhoneCode::Voicemail => return self.play_next_voicemail(turn, id),
            PhoneCode::LeaveMessage(person) => return self.take_voicemail(turn, id, &person),
            PhoneCode::Forward(to) => {
                let done = if to.is_some() { FORWARDED } else { NOT_FORWARDED };
                self.forward_all(turn, (agent, agent), to).map_or(CANNOT_FORWARD, |_| done)
            }
            PhoneCode::Ready => self.ready_by_code(turn, agent),
            PhoneCode::SignOut if !is_always_ready => self.sign_out_by_code(turn, agent),
            _ if !is_signed_in => SIGN_IN_FIRST,
            PhoneCode::Pause | PhoneCode::SignOut => {
                self.set_by_code(turn, agent, After::NotReady { reason: reasons::PAUSED.into() });
                PAUSED
            }
            PhoneCode::PickUp(of) => return self.pick_up_ringing(turn, id, agent, of.as_ref()),
            PhoneCode::Slot(slot) => return self.pick_up_parked(turn, id, agent, slot),
        };
        self.announce(turn, id, &said);
    }

    fn ready_by_code(&mut self, turn: &mut Turn, id: &AgentId) -> Announcement {
        // The session of a desk that was just closed would sign them out again.
        let session = self.agents.get(id).and_then(|agent| self.sessions.get(&agent.session?));
        if let Some(lost) =
            session.filter(|session| session.link != Link::Live).map(|session| session.id)
        {
            self.log_out(turn, lost, SessionEnd::ConnectionLost, reasons::CONNECTION_LOST);
        }
        if self.agents.get(id).is_some_and(|agent| !agent.is_signed_in()) {
            self.edit_agent(turn, id, |agent| agent.shift = Shift::default());
        }
        self.set_by_code(turn, id, After::Ready);
        READY
    }

    /// In a call, or while its disposition is missing, it holds for afterwards.
    fn set_by_code(&mut self, turn: &mut Turn, id: &AgentId, after: After) {
        let Some(agent) = self.agents.get(id).cloned() else { return };
        let is_ready = after == After::Ready;
        let needs_no_sign_in =
            is_ready && self.config_of(id).is_some_and(|config| config.always_ready);
        let at_phone = agent.session.is_none() && !needs_no_sign_in;
        self.edit_agent(turn, id, |agent| (agent.after, agent.at_phone) = (after, at_phone));
        if agent.state.call().is_some() || self.check_disposed(&agent).is_err() {
            return;
        }
        if !is_ready {
            self.become_ready(turn, id);
        } else if !matches!(agent.state, AgentState::Ready { .. }) {
            let (since, until) = (turn.at, Some(turn.at.plus_seconds(READY_AFTER_SECONDS)));
            self.set_agent(
                turn,
                id,
                AgentState::NotReady { since, reason: reasons::SIGNED_IN.into(), until },
            );
        }
    }

    fn sign_out_by_code(&mut self, turn: &mut Turn, id: &AgentId) -> Announcement {
        if let Some(session) = self.agents.get(id).and_then(|agent| agent.session) {
            self.log_out(turn, session, SessionEnd::SignedOut, reasons::SIGNED_OUT);
        }
        self.sign_out_of_phone(turn, id, reasons::SIGNED_OUT);
        SIGNED_OUT
    }

    /// Signs out somebody who signed in by code. A conversation goes on, and they are signed out when it ends.
    pub(super) fn sign_out_of_phone(&mut self, turn: &mut Turn, id: &AgentId, reason: &str) {
        let Some(agent) = self.agents.get(id).filter(|agent| agent.at_phone).cloned() else {
            return;
        };
        self.edit_agent(turn, id, |agent| agent.at_phone = false);
        if let Some(call) = self.offer_of(&agent) {
            self.return_offer(turn, call, id, Returned::SignedOut);
        } else if agent.state.call().is_none()
            && self.config_of(id).is_some_and(|config| config.always_ready)
        {
            self.release_agent(turn, id, None);
        } else if agent.state.call().is_none() {
            self.set_agent(
                turn,
                id,
                AgentState::LoggedOut { since: turn.at, reason: reason.into() },
            );
        }
    }
}
