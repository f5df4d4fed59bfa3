//! The timeline of a call: what was decided, when, and why.
//!
//! Bounded: of a long call the beginning and the latest are kept.

mod words;

use std::collections::VecDeque;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::call::Cause;
use crate::dial_failure::DialFailure;
use crate::flow::{FlowName, FlowVersion};
use crate::ids::{AgentId, CallId, Index, LegNumber, Millis, NodeId, QueueId, ServiceId};
use crate::record::{CallResult, Side};
use crate::supervision::SupervisionMode;
use crate::target_set::TargetSet;

/// Notes of one call: the first [`NOTES_FIRST`] and the latest. Full: the oldest after the first
/// ones is dropped and counted.
pub const NOTES_MAX: usize = 48;

/// The index of a note whose command is not over. The first command of a log has 1.
const UNSTAMPED: Index = 0;

/// Notes from the beginning of a call that are never dropped.
pub const NOTES_FIRST: usize = 16;

/// Ready agents behind the chosen one that a note names, best first. More are counted only.
pub const NEXT_MAX: usize = 4;

/// What a call has been through.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Timeline {
    first: Vec<Note>,
    latest: VecDeque<Note>,
    dropped: u32,
}

/// One thing that happened.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Note {
    /// When.
    pub at: Millis,
    /// The command that made it so: its place in the log.
    pub index: Index,
    /// What. `Display` says it in words.
    pub what: What,
}

/// What can happen to a call.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum What {
    /// It came in at this node.
    Arrived { node: NodeId },
    /// An agent dialled.
    Dialled { agent: AgentId },
    /// The screening list refuses the caller.
    Screened { status: u16 },
    /// It entered this flow, in this version.
    EnteredFlow { flow: FlowName, version: FlowVersion },
    /// The flow came to this step.
    Step { step: Arc<str> },
    /// The IVR's action failed.
    ActionFailed { reason: Arc<str> },
    /// It entered this queue, with so many ahead.
    Enqueued { queue: QueueId, ahead: u32 },
    /// The queue was full.
    QueueFull { queue: QueueId },
    /// It waited longer than the queue allows.
    WaitedTooLong { queue: QueueId },
    /// It goes on to this number, or to where its queue overflows.
    SentOn { to: Arc<str> },
    /// This agent is asked to take it.
    Offered { agent: AgentId, why: Why },
    /// The agent accepted at the desk.
    Accepted { agent: AgentId },
    /// The agent declined, did not answer, or could not.
    OfferReturned { agent: AgentId, why: Returned },
    /// A leg is invited.
    Invited { leg: LegNumber, target: Arc<str> },
    /// A leg rings.
    Rings { leg: LegNumber },
    /// A leg answered.
    Answered { leg: LegNumber },
    /// A leg refused or could not be reached.
    LegFailed { leg: LegNumber, status: u16 },
    /// A leg ended.
    LegEnded { leg: LegNumber, cause: Cause },
    /// Two legs talk.
    Bridged { a: LegNumber, b: LegNumber },
    /// A leg's side put the other on hold.
    Held { leg: LegNumber, by_phone: bool },
    /// The hold is over.
    Retrieved { leg: LegNumber },
    /// A node was lost; this one takes the call over.
    TakenOver { from: NodeId, to: NodeId, epoch: u32 },
    /// It ended.
    Ended { by: Side, cause: Cause, result: CallResult },
    /// A leg's side asks this number.
    Consults { leg: LegNumber, to: Arc<str> },
    /// Who asks is with the one who is asked, or back with the others.
    Alternates { leg: LegNumber, aside: bool },
    /// The consultation is over without a transfer.
    ConsultationEnded { leg: LegNumber },
    /// This leg, which was asked, joins the conversation.
    Joins { leg: LegNumber },
    /// This leg left, the conversation goes on.
    Leaves { leg: LegNumber, cause: Cause },
    /// A leg's side leaves the call to this number, or to the one who was asked.
    Transfers { leg: LegNumber, to: Option<Arc<str>> },
    /// It could not go where it was transferred: this agent gets it back.
    Recalled { agent: AgentId },
    /// It waits for this agent first, who talked with the caller last.
    WaitsFor { agent: AgentId },
    /// It has waited so long that the agents of this ring of its queue may take it.
    Widened { queue: QueueId, ring: u8 },
    /// Too few agents of this queue are there to wait for.
    NoAgents { queue: QueueId },
    /// The caller is of this class.
    Classed { class: Arc<str> },
    /// A leg's agent is not heard, or is heard again.
    Muted { leg: LegNumber, muted: bool },
    /// So many keys were pressed for those who hear the leg. Which is nobody's business.
    Pressed { leg: LegNumber, count: u32 },
    /// The recording is interrupted, or goes on.
    RecordingPaused { by: AgentId, paused: bool },
    /// An agent sent the call that rang on to this number.
    Deflected { agent: AgentId, to: Arc<str> },
    /// An agent left it in this slot.
    Parked { by: AgentId, slot: u16 },
    /// An agent takes it from this slot.
    PickedUp { by: AgentId, slot: u16 },
    /// A supervisor is called into this agent's conversation, or is heard there in another way.
    Supervises { by: AgentId, of: AgentId, mode: SupervisionMode },
    /// The supervisor is gone.
    SupervisionEnded { by: AgentId, cause: Cause },
    /// The supervisor took this agent's place.
    SupervisorTakes { by: AgentId, of: AgentId },
    /// A supervisor changed its priority.
    Prioritised { by: AgentId, priority: u8 },
    /// A supervisor moves it to this queue.
    Moved { by: AgentId, queue: QueueId },
    /// A leg leaves by this trunk.
    GoesBy { leg: LegNumber, trunk: Arc<str> },
    /// The trunk that it came by carries what it may.
    TrunkFull { trunk: Arc<str> },
    /// Every trunk to this number carries what it may, or rests.
    NoTrunkFree { number: Arc<str> },
    /// This leg came from another call, in which its phone asked for that.
    CameFrom { leg: LegNumber, call: CallId },
    /// Whoever its phone talked or waited with goes on in this call.
    WentTo { call: CallId },
    /// The plan of this number sends it there: by this rule, counted from 1, or since none fits.
    Planned { number: Arc<str>, rule: Option<u16>, to: Arc<str> },
    /// The queue is closed.
    QueueClosed { queue: QueueId },
    /// The caller gave a score.
    Rated { question: Arc<str>, score: u8 },
    /// The caller left a message for the agents of this queue.
    LeftMessage { queue: QueueId },
    /// The caller was let go, keeps the place, and is to be called at this number.
    ToBeCalledBack { to: Arc<str> },
    /// The caller called again: it has the place that this call kept for them.
    TakesPlaceOf { call: CallId },
    /// A program outside says what is next.
    Instructed { service: ServiceId, what: Arc<str> },
    /// It could not go where this agent sent it, and they cannot take it back now.
    NotTakenBack { agent: AgentId },
    /// An agent let this leg out of a conference.
    Dropped { leg: LegNumber, by: AgentId },
    /// A supervisor ended it, whatever it was doing.
    EndedByHand { by: AgentId },
    /// An outgoing call failed. Another way may be tried next. From version 5 on.
    DialFailed { failure: DialFailure },
    /// This leg tries another server, or a contact of a redirect. From version 5 on.
    Redirected { leg: LegNumber, targets: Box<TargetSet> },
    /// The detector's verdict on a campaign's call. From version 5 on.
    AnsweredBy { answerer: crate::dialer::Answerer },
    /// A call limit refused or ended an outgoing leg. From version 5 on.
    Limited { limited: crate::fraud::Limited },
    /// The call will end this way once the caller has been told why. From version 6 on.
    EndAnnounced { by: Side, cause: Cause, result: CallResult },
    /// An agent or a shared phone dialled an emergency number. From version 6 on.
    Emergency { by: AgentId, number: Arc<str> },
    /// A leg's far end does not respond, or does again. This and the following are from version 6 on.
    Unreachable { leg: LegNumber, unreachable: bool },
    /// This agent's side was lost, and the customer is kept.
    Reconnects { agent: AgentId },
    /// The settings or the phone of this person send it on.
    Forwarded { agent: AgentId, to: Arc<str> },
    /// It was to be forwarded to or by this person, and is not.
    NotForwarded { agent: AgentId, why: Arc<str> },
    /// An agent takes it while it rings for somebody else.
    PickedUpRinging { by: AgentId },
    /// The flow has cut a value or skipped a request. The text quotes no value. From version 6 on.
    Warning { text: Arc<str> },
    /// An emergency service calls this agent or shared phone back. This and the following are from version 7 on.
    EmergencyCallBack { to: AgentId },
    /// The network's tones or announcement say this of a leg.
    NetworkSays { leg: LegNumber, reason: crate::FailureReason },
}

/// Why this agent was chosen.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Why {
    /// Ready longest, since `since`, among so many ready agents of the queue; `next` would have
    /// been the next ones, in this order.
    LongestIdle { since: Millis, ready: u32, next: Vec<Candidate> },
    /// The agent became ready, and of the calls waiting in their queues this one was first:
    /// highest priority, then longest waiting.
    FirstWaiting { waiting: u32 },
    /// The agent's own number was dialled.
    Called,
    /// An agent in a conversation asks this one.
    Consulted,
    /// The agent transferred it, and it came back.
    Recalled,
    /// The next in turn of so many ready agents; `after` was asked last.
    RoundRobin { after: Option<AgentId>, ready: u32 },
    /// So many agents are asked at once, of so many ready ones.
    RingAll { agents: u32, ready: u32 },
    /// Drawn by lot: this one fell to the agent, of a total of the ready agents' weights.
    WeightedRandom { lot: u64, total: u64, ready: u32 },
    /// The best by what the queue's strategy compares, among so many ready agents with this or a
    /// higher penalty; `next` would have been the next ones, in this order.
    Best { by: Figure, penalty: u16, ready: u32, next: Vec<Rival> },
    /// The caller waits for this agent, who talked with them last.
    LastAgent,
    /// The agent is at the call's site, and the strategy's choice is not. Since version 5.
    SameSite { site: Arc<str>, instead_of: AgentId },
}

/// What a strategy compares of an agent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Figure {
    /// Since when they were idle.
    IdleSince(Millis),
    /// Calls since they signed in.
    Calls(u64),
    /// Milliseconds of conversation since they signed in.
    TalkMs(u64),
    /// Their rank in the queue.
    Rank(u64),
    /// Their levels in what the queue asks for, added up.
    Level(u64),
}

/// A ready agent who was not the best.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rival {
    /// Who.
    pub agent: AgentId,
    /// What was compared.
    pub by: Figure,
    /// Compared before that.
    pub penalty: u16,
}

/// A ready agent who was not chosen.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Candidate {
    /// Who.
    pub agent: AgentId,
    /// Since when they were idle, which is their rank.
    pub since: Millis,
}

/// Why an offer came back.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Returned {
    /// No answer in time.
    NoAnswer,
    /// The agent declined at the desk.
    Declined,
    /// The phone refused with this status.
    Refused { status: u16 },
    /// The agent's desk was lost or signed out.
    SignedOut,
    /// The agent, or the queue, is not configured any more.
    Reconfigured,
    /// The customer who was to be called back was not reached: this status, or 408 if nothing came.
    NotReached { status: u16 },
}

impl Timeline {
    /// Adds a note, dropping one from the middle when full. Its index is stamped when the command
    /// is over.
    pub fn note(&mut self, at: Millis, what: What) {
        let note = Note { at, index: UNSTAMPED, what };
        if self.first.len() < NOTES_FIRST {
            self.first.push(note);
            return;
        }
        if self.latest.len() == NOTES_MAX - NOTES_FIRST {
            self.latest.pop_front();
            self.dropped = self.dropped.saturating_add(1);
        }
        self.latest.push_back(note);
    }

    /// Whether the call came to this step before, in the flow that it is in now.
    pub(crate) fn knows_step(&self, step: &str) -> bool {
        let newest_first = self.latest.iter().rev().chain(self.first.iter().rev());
        let is_of_flow = |note: &&Note| !matches!(note.what, What::EnteredFlow { .. });
        let is_it =
            |note: &Note| matches!(&note.what, What::Step { step: known } if **known == *step);
        newest_first.take_while(is_of_flow).any(is_it)
    }

    /// The queue that the call entered last, by an earlier command, and the place that this gave it.
    pub(crate) fn last_place(&self) -> Option<(&QueueId, (Index, Millis))> {
        let newest_first = self.latest.iter().rev().chain(self.first.iter().rev());
        let mut stamped = newest_first.filter(|note| note.index != UNSTAMPED);
        stamped.find_map(|note| {
            let What::Enqueued { queue, .. } = &note.what else { return None };
            Some((queue, (note.index, note.at)))
        })
    }

    /// The target set of a leg that was redirected.
    pub(crate) fn targets_of(&self, number: LegNumber) -> Option<&TargetSet> {
        self.notes().find_map(|note| {
            let What::Redirected { leg, targets } = &note.what else { return None };
            (*leg == number).then_some(&**targets)
        })
    }

    /// Whether the last command added notes.
    pub(crate) fn is_fresh(&self) -> bool {
        let last = self.latest.back().or(self.first.last());
        last.is_some_and(|note| note.index == UNSTAMPED)
    }

    /// Gives the notes of the last command its index.
    pub(crate) fn stamp(&mut self, index: Index) {
        let newest_first = self.latest.iter_mut().rev().chain(self.first.iter_mut().rev());
        for note in newest_first.take_while(|note| note.index == UNSTAMPED) {
            note.index = index;
        }
    }

    /// Gives all notes this index, because the commands that made them were not in the log.
    pub(crate) fn restamp(&mut self, index: Index) {
        self.first.iter_mut().chain(&mut self.latest).for_each(|note| note.index = index);
    }

    /// The notes in order.
    pub fn notes(&self) -> impl Iterator<Item = &Note> {
        self.first.iter().chain(&self.latest)
    }

    /// Removes every number, address and foreign text from the notes. What happened and when stays.
    pub fn anonymise(&mut self) {
        for Note { what, .. } in self.first.iter_mut().chain(&mut self.latest) {
            if let What::ActionFailed { reason: text }
            | What::SentOn { to: text }
            | What::Invited { target: text, .. }
            | What::Consults { to: text, .. }
            | What::Transfers { to: Some(text), .. }
            | What::Deflected { to: text, .. }
            | What::Forwarded { to: text, .. }
            | What::NoTrunkFree { number: text }
            | What::Planned { to: text, .. }
            | What::ToBeCalledBack { to: text }
            | What::Instructed { what: text, .. } = what
            {
                *text = crate::erasure::ERASED.into();
            } else if let What::Redirected { targets, .. } = what {
                **targets = TargetSet::default();
            }
        }
    }

    /// The times of the notes.
    pub(crate) fn times_mut(&mut self) -> impl Iterator<Item = &mut Millis> {
        self.first.iter_mut().chain(&mut self.latest).map(|note| &mut note.at)
    }

    /// How many notes were dropped, all of them after the first [`NOTES_FIRST`].
    #[must_use]
    pub fn dropped(&self) -> u32 {
        self.dropped
    }
}
