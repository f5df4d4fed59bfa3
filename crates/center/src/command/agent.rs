//! Orders: what a person or a program at a desk wants.
//!
//! Says nothing of who wants it, and of repetitions: that is on the envelope,
//! [`super::Command::Desk`].

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::call::RecordingId;
use crate::ids::{AgentId, CallId, LegNumber, NodeId, QueueId, SessionId};
use crate::own_password::PasswordChange;
use crate::supervision::SupervisionMode;

/// What somebody at a desk wants.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum AgentCommand {
    // Of people themselves.
    /// An agent signs in at a desk. The password was checked by the node. Another session of
    /// the same agent ends.
    SignIn { session: SessionId, node: NodeId },
    /// An agent signs out. Refused in a call.
    SignOut { session: SessionId },
    /// An agent says what they are free for. In a call it holds for afterwards.
    SetState { state: WantedState },
    /// The agent sits down at this phone of the directory; none: uses their own.
    UsePhone { phone: Option<AgentId> },
    /// Somebody chooses another password for themselves.
    ChangePassword { change: Box<PasswordChange> },

    // Before a conversation.
    /// The desk accepts the call that it is offered.
    AcceptOffer { call: CallId },
    /// The desk declines it: the agent becomes not ready.
    DeclineOffer { call: CallId },
    /// The agent sends a call that rings to another number.
    Deflect { call: CallId, to: Arc<str> },
    /// The agent dials: first their own phone is invited, then `to`.
    /// `owner` drives the call, and has chosen its id and the `salt` for the identifiers of its legs.
    Dial { call: CallId, salt: u64, to: Arc<str>, owner: NodeId },
    /// The agent takes the call in a slot.
    PickUp { slot: u16 },

    // In it.
    /// The agent holds the other party.
    Hold { call: CallId },
    /// The agent takes it back.
    Retrieve { call: CallId },
    /// The agent hangs up, or gives up dialling.
    HangUp { call: CallId },
    /// The agent is not heard by anybody, or is again.
    Mute { call: CallId, muted: bool },
    /// The agent presses keys for those who hear them.
    SendKeys { call: CallId, keys: Arc<str> },
    /// The agent interrupts the recording, or lets it go on.
    PauseRecording { call: CallId, paused: bool },
    /// The agent asks somebody else, whom the others in the conversation do not hear. A number that
    /// leads to a person: an agent, a target, or outside.
    Consult { call: CallId, to: Arc<str> },
    /// The agent goes back to the conversation while the one who was asked waits, or to them.
    Alternate { call: CallId },
    /// The agent lets the one who was asked go, and is back in the conversation.
    Reconnect { call: CallId },
    /// The one who was asked joins the conversation.
    Conference { call: CallId },
    /// The agent lets one of the others out of a conference.
    DropParty { call: CallId, leg: LegNumber },
    /// The agent leaves the call: to a number, or to the one who was asked.
    Transfer { call: CallId, to: Option<Arc<str>> },
    /// The agent leaves the other party in a slot.
    Park { call: CallId },
    /// The agent, or a supervisor, leaves a note for whoever gets the call next.
    LeaveNote { call: CallId, note: Arc<str> },

    // After it.
    /// The agent says what the call came to, during it or after.
    Dispose { call: CallId, disposition: Arc<str>, note: Option<Arc<str>> },
    /// The agent ends their wrap-up before its time.
    EndWrapUp,
    /// The agent needs a longer wrap-up.
    ExtendWrapUp { seconds: u32 },
    /// The agent has dealt with a message.
    HandleMessage { message: RecordingId },

    // Of supervisors.
    /// A supervisor listens to another's conversation, or is heard in it otherwise than before.
    Supervise { of: AgentId, mode: SupervisionMode },
    /// A supervisor takes the place of the agent whose conversation they supervise.
    TakeOver { of: AgentId },
    /// A supervisor says what another is free for.
    ForceState { of: AgentId, state: WantedState },
    /// A supervisor ends another's session.
    ForceLogOut { of: AgentId },
    /// A supervisor changes the priority of a call that waits; none: before all others.
    Prioritise { call: CallId, priority: Option<u8> },
    /// A supervisor moves a call that waits to another queue.
    MoveToQueue { call: CallId, queue: QueueId },
    /// A supervisor ends a call, whatever it is doing.
    EndCall { call: CallId },

    // Since version 7.
    /// All direct calls to a person go to this number, or no longer. The person or their supervisor says so.
    Forward { of: AgentId, to: Option<Arc<str>> },
}

/// What an agent may ask to be.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum WantedState {
    /// To be offered calls.
    Ready,
    /// Not to be, for this reason: a code of the directory if it lists any.
    NotReady { reason: Arc<str> },
}
