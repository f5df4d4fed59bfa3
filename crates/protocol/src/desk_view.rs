//! Calls as a desk shows them, with what its person can do now. A client draws these, and needs no rules of its own.
//!
//! A view has nothing that changes with time alone, nor anything about a supervisor other than the viewer. So an agent is sent
//! nothing when a supervisor begins to listen.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::call::Stage;
use tandem_center::desk_view::{self as derived, Action, Customer, Part, Recording};
use tandem_center::{AgentId, Call, Center, Direction, LegNumber, LegState, Millis, Role};

use crate::view::Caller;
use crate::words::{CallDirection, Phase, SupervisionMode, words};

/// The calls whose views have changed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ViewsFrame {
    /// Whether these are all calls, so that any other is gone.
    pub is_complete: bool,
    /// Each replaces the earlier view of its call.
    pub calls: Vec<DeskCall>,
    /// The calls that have ended, or that this client sees no longer.
    pub gone: Vec<String>,
}

/// A call as one person's desk shows it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
pub struct DeskCall {
    /// Its id.
    pub id: String,
    /// The direction of the call.
    pub direction: CallDirection,
    /// The caller.
    pub caller: Caller,
    /// The dialled number.
    pub called: String,
    /// The same without a trunk's prefix, if an outbound call was dialled with one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub called_customer: Option<String>,
    /// The phase of the call; `offered` also while it rings from a queue.
    pub phase: Phase,
    /// When it began.
    pub arrived: u64,
    /// Since when the agent talks; until then, when it began.
    pub since: u64,
    /// The queue that it is or was in last.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub queue: Option<String>,
    /// The queue's name for people.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub queue_name: Option<String>,
    /// The agent who talks or talked last.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub agent: Option<String>,
    /// The agents to whom it is offered.
    pub offered_to: Vec<String>,
    /// The priority; a higher one is served first.
    pub priority: u8,
    /// What the flow has attached for the agent's screen.
    pub variables: BTreeMap<String, String>,
    /// The number of a caller who is to be called back.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub call_back: Option<String>,
    /// The state of its recording.
    pub recording: RecordingState,
    /// Present if this person is in the call.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub own: Option<OwnView>,
}

/// A person's own part in a call.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
pub struct OwnView {
    /// Why the person is in the call.
    pub part: CallPart,
    /// The commands that would change something now.
    pub actions: Vec<CallAction>,
    /// Whether the person is muted.
    pub muted: bool,
    /// The other parties of the conversation, and a consulted party who has answered. Never a supervisor.
    pub others: Vec<OtherParty>,
    /// Missing before a conversation, and between colleagues.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub customer: Option<CustomerState>,
    /// Present while the call is offered to the person.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub offer: Option<OwnOffer>,
    /// Present while a party consults somebody.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub consultation: Option<OwnConsultation>,
    /// Present if the person supervises the call.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub supervision: Option<OwnSupervision>,
}

/// Somebody else in a call.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
pub struct OtherParty {
    /// The leg, for `drop-party`.
    pub leg: u16,
    /// The agent, or else the number or address.
    pub name: String,
    /// Whether they are consulted, and not in the conversation.
    pub is_consulted: bool,
    /// Whether you hear them.
    pub is_heard: bool,
    /// Whether they hear you.
    pub hears_you: bool,
}

/// A call that rings for the person.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
pub struct OwnOffer {
    /// Whether it has to be answered at the phone.
    pub at_phone: bool,
    /// When the offer began.
    pub since: u64,
    /// When the offer ends.
    pub until: u64,
    /// Whether the person has transferred or parked the call, and nobody has taken it.
    pub is_returned: bool,
}

/// A consultation in the person's call.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
pub struct OwnConsultation {
    /// The agent who consults; missing if an outside party does.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub by: Option<String>,
    /// The consulted colleague, or else what was dialled.
    pub to: String,
    /// Whether the consulted party has answered.
    pub answered: bool,
    /// Whether the others wait; otherwise the consulted party does.
    pub aside: bool,
}

/// Whom the person supervises.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
pub struct OwnSupervision {
    /// The agent.
    pub of: String,
    /// Who hears the supervisor.
    pub mode: SupervisionMode,
}

/// Declares a choice whose variants have the names of the centre's.
macro_rules! same_words {
    ($(#[$doc:meta])* $name:ident from $of:ident { $($(#[$about:meta])* $word:ident,)* }) => {
        words!($(#[$doc])* $name { $($(#[$about])* $word,)* });

        impl From<$of> for $name {
            fn from(of: $of) -> Self {
                match of {
                    $($of::$word => Self::$word,)*
                }
            }
        }
    };
}

same_words!(
    /// Why a person is in a call.
    CallPart from Part {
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
);

same_words!(
    /// Where the customer is.
    CustomerState from Customer {
        /// In the conversation.
        Connected,
        /// They hear music.
        OnHold,
        /// Their own phone holds the call.
        Holding,
        /// They have hung up, and others still talk.
        Left,
    }
);

same_words!(
    /// The state of a call's recording.
    RecordingState from Recording {
        /// Nothing is recorded.
        Off,
        /// It runs.
        On,
        /// An agent has paused it.
        Paused,
        /// It rests during a consultation.
        Consultation,
    }
);

same_words!(
    /// A command for a call, named by its `do`.
    CallAction from Action {
        /// Accept the offer.
        Accept,
        /// Decline the offer.
        Decline,
        /// Send the offered call elsewhere.
        Deflect,
        /// Leave the call.
        HangUp,
        /// Hold the others.
        Hold,
        /// End the hold.
        Retrieve,
        /// Mute yourself.
        Mute,
        /// End the mute.
        Unmute,
        /// Send key tones.
        SendKeys,
        /// Pause the recording.
        PauseRecording,
        /// Resume the recording.
        ResumeRecording,
        /// Consult somebody.
        Consult,
        /// Switch between the consulted party and the others.
        Alternate,
        /// End the consultation.
        Reconnect,
        /// Add the consulted party.
        Conference,
        /// Remove a party from the conference.
        DropParty,
        /// `transfer` with `to`.
        Transfer,
        /// `transfer` without `to`.
        CompleteTransfer,
        /// Park the other party.
        Park,
        /// Take the supervised call over.
        TakeOver,
    }
);

impl DeskCall {
    /// What `person` is shown of a call. Whether they may see it is for the caller to decide.
    #[must_use]
    pub fn of(call: &Call, person: &AgentId, center: &Center) -> Self {
        let queue = call.queue.as_ref().and_then(|id| center.directory().queues.get(id));
        let offers = call.offers();
        let phase = if offers.is_empty() || call.conversation().is_some() {
            Phase::from(&call.phase)
        } else {
            Phase::Offered
        };
        Self {
            id: call.id.to_string(),
            direction: call.direction.into(),
            caller: Caller::of(&call.caller),
            called: call.called.to_string(),
            called_customer: (call.direction == Direction::Outbound)
                .then(|| center.directory().customer_behind_prefix(&call.called))
                .flatten(),
            phase,
            arrived: call.arrived.0,
            since: talks_since(call, person).unwrap_or(call.arrived).0,
            queue: call.queue.as_ref().map(ToString::to_string),
            queue_name: queue.map(|queue| queue.label.to_string()),
            agent: call.agent.as_ref().map(ToString::to_string),
            offered_to: offers.iter().map(|offer| offer.agent.to_string()).collect(),
            priority: call.priority,
            variables: call.screen_variables(),
            call_back: call.call_back().map(|back| back.number.to_string()),
            recording: call.recording_state().into(),
            own: call.desk_view(person).map(|view| OwnView::of(call, person, &view)),
        }
    }
}

/// When the person, or else the call's agent, and the first other party had both answered.
fn talks_since(call: &Call, person: &AgentId) -> Option<Millis> {
    let (parties, _) = call.conversation()?;
    let own = call.talking_leg_of(person).or_else(|| call.talking_leg_of(call.agent.as_ref()?))?;
    let answered = |number: &LegNumber| {
        let LegState::Answered { at } = call.legs.get(number)?.state else { return None };
        Some(at)
    };
    let first_other = parties.iter().filter(|leg| **leg != own).filter_map(answered).min();
    answered(&own).max(first_other)
}

impl OwnView {
    fn of(call: &Call, person: &AgentId, view: &derived::DeskView) -> Self {
        let (parties, consultation) = call.conversation().unwrap_or_default();
        let me = call.leg_of(person);
        let agent_at = |number: LegNumber| call.legs.get(&number)?.role.agent();
        let consulted = consultation.and_then(|consultation| consultation.reach.talking());
        let other = |number: LegNumber| {
            let leg = call.legs.get(&number).filter(|_| Some(number) != me)?;
            let address = if leg.role == Role::Caller { &call.caller.number } else { &leg.target };
            Some(OtherParty {
                leg: number.0,
                name: leg.role.agent().map_or_else(|| address.to_string(), ToString::to_string),
                is_consulted: Some(number) == consulted,
                is_heard: view.hears.contains(&number),
                hears_you: view.heard_by.contains(&number),
            })
        };
        let offer = call.offer_to(person).filter(|_| view.part == Part::Offered);
        let supervision = call.supervision.as_ref().filter(|supervision| supervision.by == *person);
        Self {
            part: view.part.into(),
            actions: view.actions.iter().map(|action| CallAction::from(*action)).collect(),
            muted: me.and_then(|me| call.legs.get(&me)).is_some_and(|leg| leg.muted),
            others: parties.iter().copied().chain(consulted).filter_map(other).collect(),
            customer: view.customer.map(Into::into),
            offer: offer.map(|offer| OwnOffer {
                at_phone: matches!(offer.stage, Stage::Phone(_)),
                since: offer.since.0,
                until: offer.until.0,
                is_returned: call.recall.as_ref() == Some(person),
            }),
            consultation: consultation.map(|consultation| OwnConsultation {
                by: agent_at(consultation.by).map(ToString::to_string),
                to: match consulted.and_then(agent_at) {
                    Some(colleague) => colleague.to_string(),
                    None => view.consulted.as_deref().unwrap_or_default().to_owned(),
                },
                answered: consulted.is_some(),
                aside: consultation.aside,
            }),
            supervision: supervision.map(|supervision| OwnSupervision {
                of: supervision.of.to_string(),
                mode: supervision.mode.into(),
            }),
        }
    }
}
