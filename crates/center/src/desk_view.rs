//! What one person's desk shows of a call: who hears whom, and what they can do now.
//!
//! Derived from the call alone, so it is the same after a reload or a failover. Tests hold the actions against `apply`.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::call::{Consultation, PARTIES_MAX, Stage};
use crate::timeline::What;
use crate::{AgentId, Call, Hears, LegNumber};

/// See the file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DeskView {
    /// Why the person is in the call.
    pub part: Part,
    /// The legs that they hear.
    pub hears: BTreeSet<LegNumber>,
    /// The legs that hear them. A supervisor is never among these.
    pub heard_by: BTreeSet<LegNumber>,
    /// None before a conversation, and between colleagues.
    pub customer: Option<Customer>,
    /// Whether their voice is being recorded.
    pub recording: Recording,
    /// What was dialled for the present consultation.
    pub consulted: Option<Arc<str>>,
    /// The commands that would change something now.
    pub actions: BTreeSet<Action>,
}

/// Why a person is in a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    /// It is offered to them.
    Offered,
    /// They dial, or wait to be connected.
    Waiting,
    /// They are in its conversation.
    Party,
    /// A colleague consults them.
    Consulted,
    /// They supervise it.
    Supervisor,
}

/// Where the customer is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Customer {
    /// In the conversation.
    Connected,
    /// They hear music.
    OnHold,
    /// Their own side holds the call, or is transferring it.
    Holding,
    /// They have hung up, and others still talk.
    Left,
}

/// The state of a call's recording.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Recording {
    /// There is none.
    Off,
    /// It runs.
    On,
    /// An agent has paused it.
    Paused,
    /// It rests during a consultation.
    Consultation,
}

/// A command of a desk for its call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[expect(missing_docs, reason = "each is named after its `AgentCommand`")]
pub enum Action {
    Accept,
    Decline,
    Deflect,
    HangUp,
    Hold,
    Retrieve,
    Mute,
    Unmute,
    SendKeys,
    PauseRecording,
    ResumeRecording,
    Consult,
    Alternate,
    Reconnect,
    Conference,
    DropParty,
    /// To a number.
    Transfer,
    /// To the consulted party.
    CompleteTransfer,
    Park,
    TakeOver,
}

impl Call {
    /// None if the person is not in this call.
    #[must_use]
    pub fn desk_view(&self, person: &AgentId) -> Option<DeskView> {
        let (part, leg) = (self.part_of(person)?, self.leg_of(person));
        let is_connected = |leg: &LegNumber| self.legs[leg].state.is_answered();
        let me = leg.filter(is_connected);
        let hears_me = |other: &LegNumber| {
            !self.is_supervisor(*other)
                && self.hears(*other).voices().any(|voice| Some(voice) == me)
        };
        Some(DeskView {
            part,
            hears: me.map(|me| self.hears(me).voices().collect()).unwrap_or_default(),
            heard_by: self.legs.keys().copied().filter(is_connected).filter(hears_me).collect(),
            customer: self.customer_state(),
            recording: self.recording_state(),
            consulted: self.consulted(),
            actions: self.actions(person, part),
        })
    }

    fn part_of(&self, person: &AgentId) -> Option<Part> {
        if let Some(offer) = self.offer_to(person) {
            return Some(if offer.stage.customer().is_some() {
                Part::Waiting
            } else {
                Part::Offered
            });
        }
        let leg = self.leg_of(person)?;
        Some(match self.conversation() {
            _ if self.is_supervisor(leg) => Part::Supervisor,
            Some((parties, _)) if parties.contains(&leg) => Part::Party,
            Some(_) => Part::Consulted,
            None => Part::Waiting,
        })
    }

    fn customer_state(&self) -> Option<Customer> {
        let (parties, _) = self.conversation()?;
        let transfers = self.transferring_leg();
        let leg = self.customer_leg.or_else(|| self.first_customer_of(parties))?;
        Some(match self.legs.get(&leg).filter(|_| parties.contains(&leg)) {
            None => Customer::Left,
            Some(found) if found.held || transfers == Some(leg) => Customer::Holding,
            Some(_) if self.hears_apart(leg) == Hears::Music => Customer::OnHold,
            Some(_) => Customer::Connected,
        })
    }

    /// The first of these legs that is no agent's.
    pub(crate) fn first_customer_of(&self, legs: &[LegNumber]) -> Option<LegNumber> {
        let is_customer =
            |leg: &LegNumber| self.legs.get(leg).is_some_and(|leg| leg.role.agent().is_none());
        legs.iter().copied().find(is_customer)
    }

    /// The state of its recording.
    #[must_use]
    pub fn recording_state(&self) -> Recording {
        match self.conversation().filter(|_| self.recording.is_some()) {
            None => Recording::Off,
            Some(_) if self.recording_paused => Recording::Paused,
            Some((_, Some(consultation))) if consultation.aside => Recording::Consultation,
            Some(_) => Recording::On,
        }
    }

    fn consulted(&self) -> Option<Arc<str>> {
        self.conversation()?.1?;
        let numbers = self.timeline.notes().filter_map(|note| {
            let What::Consults { to, .. } = &note.what else { return None };
            Some(to)
        });
        numbers.last().cloned()
    }

    fn actions(&self, person: &AgentId, part: Part) -> BTreeSet<Action> {
        let possible = match (self.offer_to(person), self.talking_leg_of(person)) {
            (Some(offer), _) => vec![
                (Action::Accept, offer.stage == Stage::Desk),
                (Action::Decline, true),
                (Action::Deflect, self.can_be_deflected(offer)),
                (Action::HangUp, offer.stage.customer().is_some()),
            ],
            (None, Some(me)) if part == Part::Party => {
                [self.own_actions(me), self.actions_of_party(me)].concat()
            }
            (None, Some(me)) => self.own_actions(me),
            (None, None) => {
                vec![(Action::HangUp, true), (Action::TakeOver, self.can_take_over(person))]
            }
        };
        possible.into_iter().filter_map(|(action, can)| can.then_some(action)).collect()
    }

    /// What anybody who talks can do.
    fn own_actions(&self, me: LegNumber) -> Vec<(Action, bool)> {
        let (leg, is_recorded) = (&self.legs[&me], self.recording.is_some());
        vec![
            (Action::HangUp, true),
            (Action::Hold, !leg.holds()),
            (Action::Retrieve, leg.held_at_desk && !leg.held),
            (Action::Mute, !leg.muted),
            (Action::Unmute, leg.muted),
            (Action::SendKeys, !self.hearers_of_keys(me).is_empty()),
            (Action::PauseRecording, is_recorded && !self.recording_paused),
            (Action::ResumeRecording, is_recorded && self.recording_paused),
        ]
    }

    fn actions_of_party(&self, me: LegNumber) -> Vec<(Action, bool)> {
        let (parties, consultation) = self.conversation().unwrap_or_default();
        let own = consultation.filter(|consultation: &&Consultation| consultation.by == me);
        let has_answered = own.is_some_and(|own| own.reach.talking().is_some());
        let is_pair = parties.len() == 2 && consultation.is_none();
        let can_consult =
            consultation.is_none() && !self.legs[&me].held && parties.len() < PARTIES_MAX;
        vec![
            (Action::Consult, can_consult),
            (Action::Alternate, has_answered),
            (Action::Conference, has_answered),
            (Action::Reconnect, own.is_some()),
            (Action::DropParty, parties.len() > 2),
            (Action::Transfer, is_pair),
            (Action::Park, is_pair),
            (Action::CompleteTransfer, self.can_leave_to_asked(me)),
        ]
    }

    fn can_take_over(&self, person: &AgentId) -> bool {
        let (parties, _) = self.conversation().unwrap_or_default();
        let own = self.supervised().filter(|supervision| supervision.by == *person);
        own.and_then(|own| self.leg_of(&own.of)).is_some_and(|leg| parties.contains(&leg))
    }
}
