//! Events as clients of the WebSocket see them.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::{Event, Happened, MessageKind};

use super::instructions::WhatNext;
use super::view::{ScreenPop, StateChange, TalkerView};
use super::words::{OfferEnded, Outcome, Party, Reason, SessionEnded, SupervisionMode};
use crate::customer::KnownCaller;
use crate::dial_failure::DialFailure;

/// Something that happened.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "event", rename_all = "kebab-case")]
pub enum EventView {
    /// An agent's state changed.
    AgentState {
        /// The agent.
        agent: String,
        /// The new state.
        #[serde(flatten)]
        change: StateChange,
    },
    /// A call rings at an agent: the screen pop.
    Offered {
        /// The agent to whom it is offered.
        agent: String,
        /// The call, as a screen shows it.
        call: ScreenPop,
        /// The phone rings: it has to be answered there, not at the desk.
        at_phone: bool,
        /// When the offer ends.
        until: u64,
        /// What is known about the caller, for the agent to whom the call is offered. Missing if
        /// the look-up took too long: `GET /api/v1/callers/{number}` gives it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        known: Option<Box<KnownCaller>>,
        /// In a consultation: the colleague who calls, for the agent who is consulted.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        asked_by: Option<String>,
    },
    /// An offer ended without a conversation.
    OfferEnded {
        /// The agent to whom it was offered.
        agent: String,
        /// The call.
        call: String,
        /// Why.
        why: OfferEnded,
        /// Why the customer who was called back was not reached.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        failure: Option<DialFailure>,
    },
    /// An agent dials: the agent's own phone is called first.
    Dialing {
        /// The agent.
        agent: String,
        /// The call, as a screen shows it.
        call: ScreenPop,
    },
    /// The agent's own phone is connected, and the other party is being called.
    Delivered {
        /// The agent.
        agent: String,
        /// The call.
        call: String,
    },
    /// An agent talks.
    Established {
        /// The agent.
        agent: String,
        /// The call, as a screen shows it.
        call: ScreenPop,
        /// The recording that began.
        #[serde(skip_serializing_if = "Option::is_none")]
        recording: Option<String>,
    },
    /// One side puts the other on hold.
    Held {
        /// The agent in the call.
        agent: String,
        /// The call.
        call: String,
        /// The side that holds.
        by: Party,
    },
    /// The hold has ended.
    Retrieved {
        /// The agent in the call.
        agent: String,
        /// The call.
        call: String,
        /// The side that held.
        by: Party,
    },
    /// An agent consults another party, and the others wait.
    Consulting {
        /// The agent who consults.
        agent: String,
        /// The call.
        call: String,
        /// The consulted number.
        to: String,
    },
    /// The consulted party has answered.
    ConsultationAnswered {
        /// The agent who consults.
        agent: String,
        /// The call.
        call: String,
    },
    /// The consultation has ended, and the agent is back in the conversation.
    ConsultationEnded {
        /// The agent who consulted.
        agent: String,
        /// The call.
        call: String,
        /// Why.
        cause: Reason,
        /// Why the consulted number was not reached.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        failure: Option<DialFailure>,
    },
    /// An agent switched to the consulted party, or back to the others.
    Alternated {
        /// The agent.
        agent: String,
        /// The call.
        call: String,
        /// Whether the agent now talks with the consulted party.
        aside: bool,
    },
    /// A party joined the conversation, or left it while the others continue.
    Conferenced {
        /// An agent in the conversation.
        agent: String,
        /// The call.
        call: String,
        /// The number of parties now.
        parties: u32,
        /// All but this agent.
        #[serde(default)]
        others: Vec<TalkerView>,
    },
    /// An agent transferred the call.
    Transferred {
        /// The agent.
        agent: String,
        /// The call.
        call: String,
        /// The number; without it: the consulted party.
        #[serde(skip_serializing_if = "Option::is_none")]
        to: Option<String>,
    },
    /// An agent's call has ended.
    Cleared {
        /// The agent.
        agent: String,
        /// The call.
        call: String,
        /// The side that ended it.
        by: Party,
        /// Why.
        cause: Reason,
        /// Until when the wrap-up lasts.
        #[serde(skip_serializing_if = "Option::is_none")]
        wrap_up_until: Option<u64>,
        /// Why the dialled number was not reached.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        failure: Option<DialFailure>,
    },
    /// The disposition of a call was saved.
    Disposed {
        /// The agent.
        agent: String,
        /// Which call.
        call: String,
        /// The code.
        disposition: String,
    },
    /// An agent signed in at a desk.
    SignedIn {
        /// The agent.
        agent: String,
    },
    /// A session ended.
    SessionEnded {
        /// The agent.
        agent: String,
        /// Why.
        why: SessionEnded,
    },
    /// A call began.
    CallBegan {
        /// The call, as a screen shows it.
        call: ScreenPop,
    },
    /// A call entered a queue.
    CallQueued {
        /// The call.
        call: String,
        /// The queue.
        queue: String,
        /// The number of callers ahead.
        ahead: u32,
    },
    /// Another node has taken over the call.
    CallTakenOver {
        /// The call.
        call: String,
        /// The node that was lost.
        from: u64,
        /// The node that handles it now.
        to: u64,
    },
    /// A call has ended.
    CallEnded {
        /// The call.
        call: String,
        /// The last queue that it was in.
        #[serde(skip_serializing_if = "Option::is_none")]
        queue: Option<String>,
        /// The agent who talked last or dialled.
        #[serde(skip_serializing_if = "Option::is_none")]
        agent: Option<String>,
        /// The outcome.
        outcome: Outcome,
        /// The side that ended it.
        by: Party,
        /// Why.
        cause: Reason,
        /// Why the dialled number was not reached.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        failure: Option<DialFailure>,
    },
    /// A queue changed.
    QueueChanged {
        /// Which.
        queue: String,
        /// Callers in it.
        waiting: u32,
        /// Since when the first of them waits.
        #[serde(skip_serializing_if = "Option::is_none")]
        first_since: Option<u64>,
        /// Agents who could get a call from it.
        ready: u32,
    },
    /// A node was lost or came back.
    NodeChanged {
        /// Which.
        node: u64,
        /// Whether it is up.
        up: bool,
    },
    /// Another configuration is in force.
    Reconfigured,
    /// A supervisor joined an agent's call, or changed who hears them there. The agent is not
    /// informed.
    Supervising {
        /// The supervisor.
        agent: String,
        /// The agent whose conversation it is.
        of: String,
        /// The call, as a screen shows it.
        call: ScreenPop,
        /// Who hears the supervisor.
        mode: SupervisionMode,
    },
    /// An agent was muted, or the mute ended.
    Muted {
        /// The agent.
        agent: String,
        /// The call.
        call: String,
        /// Whether the agent is muted.
        muted: bool,
    },
    /// A recording was paused or resumed.
    RecordingPaused {
        /// The agent who did it.
        agent: String,
        /// The call.
        call: String,
        /// Whether it is paused.
        paused: bool,
    },
    /// An agent parked a call.
    Parked {
        /// The agent.
        agent: String,
        /// The call.
        call: String,
        /// The slot.
        slot: u16,
    },
    /// A supervisor set an agent's state, or ended the session.
    StateForced {
        /// The agent.
        agent: String,
        /// The supervisor.
        by: String,
    },
    /// A caller left a voicemail message for a queue. All clients get this event.
    MessageLeft {
        /// Which.
        message: String,
        /// The queue.
        queue: String,
        /// Unhandled messages of the queue.
        waiting: u32,
    },
    /// A message was handled. All clients get this event.
    MessageHandled {
        /// Which.
        message: String,
        /// The queue.
        queue: String,
        /// Who handled it; none if it was dropped as the oldest of too many.
        #[serde(skip_serializing_if = "Option::is_none")]
        by: Option<String>,
        /// Unhandled messages of the queue.
        waiting: u32,
    },
    /// A caller left the line and waits to be called back, or did not answer a call-back and waits
    /// again.
    ToBeCalledBack {
        /// The call, which keeps its place.
        call: String,
        /// The queue.
        queue: String,
        /// The number to call.
        number: String,
        /// How many call-backs were not answered.
        tries: u8,
        /// The next call-back is not before this time.
        #[serde(skip_serializing_if = "Option::is_none")]
        rests_until: Option<u64>,
    },
    /// For programs of services: what is next for a call?
    Asked(WhatNext),
    /// For programs of services: a call has left the service.
    Released {
        /// The service.
        service: String,
        /// The call.
        call: String,
        /// Whether it has ended; otherwise it continues elsewhere.
        has_ended: bool,
    },
    /// A supervisor changed the priority of a waiting call.
    Prioritised {
        /// The call.
        call: String,
        /// The queue.
        queue: String,
        /// Its priority now: the highest is served first.
        priority: u8,
    },
    /// A missed call, a cut-off customer or your own voicemail was added or handled. Only for clients that ask for changes.
    MailboxChanged {
        /// The id of the entry.
        message: String,
        /// `voicemail`, `missed-call` or `cut-off`.
        kind: String,
        /// The queue, if it is in a queue's mailbox.
        #[serde(skip_serializing_if = "Option::is_none")]
        queue: Option<String>,
        /// The person, if it is in a person's mailbox.
        #[serde(skip_serializing_if = "Option::is_none")]
        person: Option<String>,
        /// Whether it waits no more.
        handled: bool,
    },
    /// A person's direct calls are forwarded, or no longer. Only for clients that ask for views.
    ForwardingChanged {
        /// The person.
        agent: String,
        /// The number; missing if the forwarding has ended.
        #[serde(skip_serializing_if = "Option::is_none")]
        to: Option<String>,
    },
}

impl EventView {
    /// What is shown of an event.
    #[must_use]
    #[expect(clippy::too_many_lines, reason = "one arm for each event, each straight")]
    pub fn of(event: &Event) -> Self {
        match &event.what {
            Happened::AgentChanged { agent, state } => {
                Self::AgentState { agent: agent.to_string(), change: StateChange::of(state) }
            }
            Happened::Offered { agent, call, at_phone, until } => Self::Offered {
                agent: agent.to_string(),
                call: ScreenPop::of(call),
                at_phone: *at_phone,
                until: until.0,
                known: None,
                asked_by: None,
            },
            Happened::OfferEnded { agent, call, why, failure } => Self::OfferEnded {
                agent: agent.to_string(),
                call: call.to_string(),
                why: (*why).into(),
                failure: failure.map(Into::into),
            },
            Happened::Dialing { agent, call } => {
                Self::Dialing { agent: agent.to_string(), call: ScreenPop::of(call) }
            }
            Happened::Delivered { agent, call } => {
                Self::Delivered { agent: agent.to_string(), call: call.to_string() }
            }
            Happened::Established { agent, call, recording } => Self::Established {
                agent: agent.to_string(),
                call: ScreenPop::of(call),
                recording: recording.as_ref().map(ToString::to_string),
            },
            Happened::Held { agent, call, by } => {
                Self::Held { agent: agent.to_string(), call: call.to_string(), by: (*by).into() }
            }
            Happened::Retrieved { agent, call, by } => Self::Retrieved {
                agent: agent.to_string(),
                call: call.to_string(),
                by: (*by).into(),
            },
            Happened::Consulting { agent, call, to } => Self::Consulting {
                agent: agent.to_string(),
                call: call.to_string(),
                to: to.to_string(),
            },
            Happened::ConsultationAnswered { agent, call } => {
                Self::ConsultationAnswered { agent: agent.to_string(), call: call.to_string() }
            }
            Happened::ConsultationEnded { agent, call, cause, failure } => {
                Self::ConsultationEnded {
                    agent: agent.to_string(),
                    call: call.to_string(),
                    cause: (*cause).into(),
                    failure: failure.map(Into::into),
                }
            }
            Happened::Alternated { agent, call, aside } => {
                Self::Alternated { agent: agent.to_string(), call: call.to_string(), aside: *aside }
            }
            Happened::Conferenced { agent, call, talkers } => Self::Conferenced {
                agent: agent.to_string(),
                call: call.to_string(),
                parties: u32::try_from(talkers.len()).unwrap_or(u32::MAX),
                others: talkers
                    .iter()
                    .filter(|talker| talker.agent.as_ref() != Some(agent))
                    .map(TalkerView::of)
                    .collect(),
            },
            Happened::Transferred { agent, call, to } => Self::Transferred {
                agent: agent.to_string(),
                call: call.to_string(),
                to: to.as_deref().map(str::to_owned),
            },
            Happened::Cleared { agent, call, by, cause, wrap_up_until, failure } => Self::Cleared {
                agent: agent.to_string(),
                call: call.to_string(),
                by: (*by).into(),
                cause: (*cause).into(),
                wrap_up_until: wrap_up_until.map(|until| until.0),
                failure: failure.map(Into::into),
            },
            Happened::Disposed { agent, call, disposition } => Self::Disposed {
                agent: agent.to_string(),
                call: call.to_string(),
                disposition: disposition.to_string(),
            },
            Happened::SignedIn { agent, .. } => Self::SignedIn { agent: agent.to_string() },
            Happened::SessionEnded { agent, why, .. } => {
                Self::SessionEnded { agent: agent.to_string(), why: (*why).into() }
            }
            Happened::CallBegan { call } => Self::CallBegan { call: ScreenPop::of(call) },
            Happened::CallQueued { call, queue, ahead } => {
                Self::CallQueued { call: call.to_string(), queue: queue.to_string(), ahead: *ahead }
            }
            Happened::CallTakenOver { call, from, to, .. } => {
                Self::CallTakenOver { call: call.to_string(), from: from.0, to: to.0 }
            }
            Happened::CallEnded { call, queue, agent, result, by, cause, failure } => {
                Self::CallEnded {
                    call: call.to_string(),
                    queue: queue.as_ref().map(ToString::to_string),
                    agent: agent.as_ref().map(ToString::to_string),
                    outcome: (*result).into(),
                    by: (*by).into(),
                    cause: (*cause).into(),
                    failure: failure.map(Into::into),
                }
            }
            Happened::QueueChanged { queue, waiting, first_since, ready } => Self::QueueChanged {
                queue: queue.to_string(),
                waiting: *waiting,
                first_since: first_since.map(|since| since.0),
                ready: *ready,
            },
            Happened::NodeChanged { node, up } => Self::NodeChanged { node: node.0, up: *up },
            Happened::Reconfigured { .. } | Happened::PersonChanged { .. } => Self::Reconfigured,
            Happened::Supervising { agent, of, call, mode } => Self::Supervising {
                agent: agent.to_string(),
                of: of.to_string(),
                call: ScreenPop::of(call),
                mode: (*mode).into(),
            },
            Happened::Muted { agent, call, muted } => {
                Self::Muted { agent: agent.to_string(), call: call.to_string(), muted: *muted }
            }
            Happened::RecordingPaused { agent, call, paused } => Self::RecordingPaused {
                agent: agent.to_string(),
                call: call.to_string(),
                paused: *paused,
            },
            Happened::Parked { agent, call, slot } => {
                Self::Parked { agent: agent.to_string(), call: call.to_string(), slot: *slot }
            }
            Happened::StateForced { agent, by } => {
                Self::StateForced { agent: agent.to_string(), by: by.to_string() }
            }
            Happened::MessageLeft { message, queue, .. }
            | Happened::MessageHandled { message, queue, .. }
                if queue.person().is_some()
                    || MessageKind::of(message) != MessageKind::Voicemail =>
            {
                Self::MailboxChanged {
                    message: message.to_string(),
                    kind: MessageKind::of(message).name().to_owned(),
                    queue: queue.person().is_none().then(|| queue.to_string()),
                    person: queue.person().map(|person| person.to_string()),
                    handled: matches!(event.what, Happened::MessageHandled { .. }),
                }
            }
            Happened::MessageLeft { message, queue, waiting } => Self::MessageLeft {
                message: message.to_string(),
                queue: queue.to_string(),
                waiting: *waiting,
            },
            Happened::MessageHandled { message, queue, by, waiting } => Self::MessageHandled {
                message: message.to_string(),
                queue: queue.to_string(),
                by: by.as_ref().map(ToString::to_string),
                waiting: *waiting,
            },
            Happened::ToBeCalledBack { call, queue, number, tries, rests_until } => {
                Self::ToBeCalledBack {
                    call: call.to_string(),
                    queue: queue.to_string(),
                    number: number.to_string(),
                    tries: *tries,
                    rests_until: rests_until.map(|until| until.0),
                }
            }
            Happened::Asked { service, call, turn, ended, until } => {
                Self::Asked(WhatNext::of((service, call), *turn, ended.as_deref(), *until))
            }
            Happened::Released { service, call, has_ended } => Self::Released {
                service: service.to_string(),
                call: call.to_string(),
                has_ended: *has_ended,
            },
            Happened::Prioritised { call, queue, priority } => Self::Prioritised {
                call: call.to_string(),
                queue: queue.to_string(),
                priority: *priority,
            },
            Happened::ForwardingChanged { agent, to } => Self::ForwardingChanged {
                agent: agent.to_string(),
                to: to.as_deref().map(str::to_owned),
            },
        }
    }
}
