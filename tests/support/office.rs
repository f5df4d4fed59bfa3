//! Steps that tests of phone functions share: placing and taking scripted calls, and waiting for a node's state.

use tandem_center::{AgentId, Call, Center};

use super::inside::Inside;
use super::line::{Line, Message, PATIENCE};
use super::person::A_MINUTE;
use super::side::Side;
use super::wait_until;

/// G.711 µ-law: what callers and agents say.
const CALLER: u8 = 0x11;
const AGENT: u8 = 0x22;

/// An agent who is always ready, with a phone at this port and further keys.
pub fn agent(id: &str, (ip, port): (&str, u16), keys: &str) -> String {
    format!(
        "[[agent]]\nid = '{id}'\ndevice = 'sip:{id}@{ip}:{port}'\nalways_ready = true\n{keys}\n"
    )
}

impl Inside {
    /// A new caller, who has sent the INVITE.
    pub fn is_dialled(&self, from: &str, number: &str) -> Line {
        let mut line = self.phone();
        line.dials(from, number);
        line
    }

    pub fn until(&self, what: &str, holds: impl Fn(&Center) -> bool) {
        wait_until(what, A_MINUTE, || self.looks_at(&holds));
    }

    pub fn until_a_call(&self, what: &str, holds: impl Fn(&Call) -> bool) {
        self.until(what, |center| center.calls().any(|call| holds(call)));
    }

    /// Waits until a call's timeline has a line with these words.
    pub fn until_noted(&self, words: &str) {
        self.until_a_call(words, |call| {
            call.timeline.notes().any(|note| note.what.to_string().contains(words))
        });
    }

    pub fn until_no_call(&self) {
        self.until("all calls are over", |center| center.calls().all(|call| call.has_ended()));
    }

    pub fn state_of(&self, agent: &str) -> &'static str {
        let agent = AgentId::parse(agent).unwrap();
        self.looks_at(|center| center.agent(&agent).unwrap().state.name())
    }

    pub fn until_state(&self, agent: &str, state: &str) {
        wait_until(&format!("{agent} is {state}"), A_MINUTE, || self.state_of(agent) == state);
    }
}

impl Line {
    pub fn dials(&mut self, from: &str, number: &str) {
        let offer = self.sdp("sendrecv");
        self.calls(from, number, &offer);
    }

    /// Waits until the call that it has placed is answered.
    pub fn gets_through(mut self) -> Side {
        let audio = self.is_told(200).audio();
        self.acks("");
        Side { line: self, audio, voice: CALLER }
    }

    /// Waits for a new call, and lets it ring.
    pub fn rings(&mut self) -> Message {
        let invite = self.is_called_within(PATIENCE);
        self.answers(180, "", "");
        invite
    }

    /// Answers the call that rings.
    pub fn accepts(mut self, invite: &Message) -> Side {
        let answer = self.sdp("sendrecv");
        self.answers(200, "", &answer);
        self.is_acked();
        Side { line: self, audio: invite.audio(), voice: AGENT }
    }

    /// Waits for a new call, and answers it.
    pub fn takes_a_call(mut self) -> Side {
        let invite = self.rings();
        self.accepts(&invite)
    }

    /// Waits for a new call, and refuses it with this status.
    pub fn refuses_a_call(&mut self, status: u16) {
        self.rings();
        self.answers(status, "", "");
        self.is_acked();
    }
}

impl Side {
    /// Waits for audio that is not constant, as speech and music are, and silence and other sides are not.
    pub fn hears_a_sound(&mut self) {
        self.line.has_come(0);
        wait_until("a sound is heard", PATIENCE, || {
            self.line.speaks(self.audio, self.voice);
            let packet = self.line.hears().unwrap_or_default();
            packet.iter().collect::<std::collections::BTreeSet<_>>().len() > 20
        });
    }
}
