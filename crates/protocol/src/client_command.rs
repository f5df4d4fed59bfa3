//! The commands of clients and what they carry, as JSON. Says nothing of who may give them.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::instructions::{Collect, Enqueue, Play, SetVariables};
use super::words::SupervisionMode;

/// A command.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "do", rename_all = "kebab-case")]
#[schemars(rename = "Do")] // Released clients have this name.
pub enum ClientCommand {
    /// Get ready: be offered calls. During a call: afterwards.
    Ready(Whom),
    /// Be not ready: be offered no calls.
    NotReady(NotReady),
    /// Accept the call that rings at this desk.
    Accept(OfCall),
    /// Decline the call that rings at this desk.
    Decline(OfCall),
    /// Hold the other party.
    Hold(OfCall),
    /// Talk to the held party again.
    Retrieve(OfCall),
    /// End the call, or give up dialling.
    HangUp(OfCall),
    /// Call a number: the agent's own phone rings first.
    Dial(To),
    /// Consult an agent, a target or an outside number while the other party waits.
    Consult(Asked),
    /// Switch between the consulted party and the others.
    Alternate(OfCall),
    /// End the consultation, or the attempt to call, and talk to the others again.
    Reconnect(OfCall),
    /// Add the consulted party to the conversation.
    Conference(OfCall),
    /// Remove one of the others from a conference. In a conversation of two, hang up instead.
    DropParty(OfParty),
    /// Transfer the call to the consulted party or, with `to`, to any number. If there is no
    /// answer, it comes back.
    Transfer(Left),
    /// Give the disposition of a call, during it or after.
    Dispose(Disposition),
    /// End the wrap-up before its time.
    EndWrapUp(Nothing),
    /// Sign out. Refused during a call. Supervisors can sign out others also during a call, which
    /// continues at the phone.
    SignOut(Whom),
    /// For supervisors: listen to an agent's conversation with your own phone, or change who hears
    /// you there. `hang-up` ends it.
    Supervise(Supervise),
    /// For supervisors: take over the conversation that you supervise from its agent.
    TakeOver(OfAgent),
    /// For supervisors: change the priority of a waiting call.
    Prioritise(Prioritise),
    /// For supervisors: move a waiting call to another queue.
    MoveToQueue(MoveToQueue),
    /// Mute the agent for everybody in the call.
    Mute(OfCall),
    /// End the mute.
    Unmute(OfCall),
    /// Send key tones to the other parties.
    SendKeys(SendKeys),
    /// Pause the recording, for example for a card number.
    PauseRecording(OfCall),
    /// Resume the recording.
    ResumeRecording(OfCall),
    /// Send the ringing call to another number.
    Deflect(Asked),
    /// Park the other party in a slot, from which any agent can pick it up.
    Park(OfCall),
    /// Take the call in a slot: the agent's own phone is called.
    PickUp(Slot),
    /// Extend the wrap-up, as far as the queue of the call allows.
    ExtendWrapUp(ExtendWrapUp),
    /// Use a shared phone until signing out.
    UsePhone(UsePhone),
    /// Mark a voicemail message as handled.
    HandleMessage(OfMessage),
    /// For programs of services: play prompts to a caller.
    Play(Play),
    /// For programs of services: ask a caller for digits.
    Collect(Collect),
    /// For programs of services: let a caller wait for an agent.
    Enqueue(Enqueue),
    /// For programs of services: set variables of a call.
    Set(SetVariables),
    /// For programs of services: give a call back to its flow.
    Continue(OfCall),
    /// For supervisors: end any call that you can see, in any state, for example one that hangs.
    EndCall(OfCall),
    /// Leave a note for the colleagues who get the call next: in your own conversation, or as a
    /// supervisor on any call that you can see.
    LeaveNote(LeftNote),
    /// Forward all of a person's direct calls, or end that. Calls of queues still ring.
    Forward(Forward),
}

/// Whose direct calls go where.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Forward {
    /// The number or colleague; without it the forwarding ends.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub to: Option<String>,
    /// Another agent; for supervisors.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub agent: Option<String>,
}

/// A note for the next colleague.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct LeftNote {
    /// The call's id.
    pub call: String,
    /// At most 4,000 characters. It replaces an earlier note; an empty one removes it.
    pub note: String,
}

/// The agent whose state changes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Whom {
    /// Another agent; for supervisors.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub agent: Option<String>,
}

/// Why not ready.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NotReady {
    /// A code of the snapshot's `reasons`, or anything if it lists none.
    pub reason: String,
    /// Another agent; for supervisors.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub agent: Option<String>,
}

/// Which call is meant.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct OfCall {
    /// The call's id.
    pub call: String,
}

/// Which party of a call is meant.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct OfParty {
    /// The call's id.
    pub call: String,
    /// The leg, as in `conferenced` and the call's `parties`.
    pub leg: u16,
}

/// Whom to call.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct To {
    /// The number.
    pub to: String,
}

/// Whom to consult during a call.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Asked {
    /// The call's id.
    pub call: String,
    /// The number.
    pub to: String,
}

/// Where to transfer a call.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Left {
    /// The call's id.
    pub call: String,
    /// The number, or `mailbox:PERSON` for a voicemail; without it: the consulted party.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub to: Option<String>,
}

/// The disposition of a call.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Disposition {
    /// The call's id.
    pub call: String,
    /// A code of the queue's dispositions, or anything if it lists none. Empty: only the note is
    /// saved, and the earlier disposition stays.
    pub disposition: String,
    /// A free note.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
}

/// Whose conversation is meant.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct OfAgent {
    /// The agent's name.
    pub agent: String,
}

/// Whose conversation is supervised, and how.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Supervise {
    /// The agent's name.
    pub agent: String,
    /// Who hears the supervisor.
    pub mode: SupervisionMode,
}

/// The new priority of a waiting call.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Prioritise {
    /// The call's id.
    pub call: String,
    /// Higher is served first; without it: high enough to be the first.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub priority: Option<u8>,
}

/// The new queue of a waiting call.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct MoveToQueue {
    /// The call's id.
    pub call: String,
    /// The queue's id.
    pub queue: String,
}

/// Which keys are pressed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SendKeys {
    /// The call's id.
    pub call: String,
    /// `0`–`9`, `*`, `#`, `A`–`D`, at most 32.
    pub keys: String,
}

/// Which message is meant.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct OfMessage {
    /// The message's id.
    pub message: String,
}

/// A place for a parked call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Slot {
    /// 1 to 99.
    pub slot: u16,
}

/// By how much a wrap-up is extended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ExtendWrapUp {
    /// Additional seconds, up to the queue's limit.
    pub seconds: u32,
}

/// The phone that an agent uses.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct UsePhone {
    /// Its name, as `/api/v1/phones` lists it; without it: the agent's own phone.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub phone: Option<String>,
}

/// Nothing more than its type.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Nothing {}
