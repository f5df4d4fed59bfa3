//! The frames of the WebSocket, as the node's schema has them.
//!
//! Made from `docs/cti-schema.json`: do not edit by hand. Run
//! `make generated` when that has changed.

#![allow(clippy::large_enum_variant, reason = "a frame is read, handled and dropped")]

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// One agent.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Agent {
    /// The call that the state is about.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub call: Option<String>,
    /// Calls taken.
    pub calls: u32,
    /// The number to which all of the person's direct calls are forwarded.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub forwards_to: Option<String>,
    /// The name to log in with.
    pub id: String,
    /// The call that was last with this agent; its disposition can still be given.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_call: Option<String>,
    /// The name for people.
    pub name: String,
    /// The shared phone that the agent uses; missing for their own.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub phone: Option<String>,
    /// The queues served.
    pub queues: Vec<String>,
    /// Why, when logged out or not ready.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// What the person may do.
    pub role: Role,
    /// Whether a desk is signed in.
    pub signed_in: bool,
    /// Since when.
    pub since: u64,
    /// The state.
    pub state: State,
    /// When the state ends by itself: of a wrap-up, and of some that are not ready.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub until: Option<u64>,
}

/// What one agent last saved about a call.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AgentResult {
    /// The agent.
    pub agent: String,
    /// Their disposition.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub disposition: Option<String>,
    /// Their note.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
    /// The queue from which they got the call, which names its dispositions.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub queue: Option<String>,
}

/// An alarm, for people and programs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Alarm {
    /// The node that the alarm is about, if it is not the reporting node.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub about: Option<u64>,
    /// What to do.
    pub action: String,
    /// What is wrong, in words.
    pub detail: String,
    /// The id of this one alarm, the same from its beginning to its end.
    pub id: String,
    /// The kind.
    pub name: String,
    /// The node that reports it.
    pub node: u64,
    /// How urgent it is.
    pub severity: Severity,
    /// Since when, in Unix milliseconds of that node's clock.
    pub since: u64,
}

/// An alarm has ended.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AlarmCleared {
    /// The alarm's id.
    pub id: String,
}

/// A command for a call, named by its `do`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum CallAction {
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

/// A caller who waits to be called back.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CallBackView {
    /// The number to call.
    pub number: String,
    /// The next call-back is not before this time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rests_until: Option<u64>,
    /// How many call-backs were not answered.
    pub tries: u8,
}

/// The direction of a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum CallDirection {
    /// It came in.
    Inbound,
    /// An agent dialled.
    Outbound,
}

/// Why a person is in a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum CallPart {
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

/// One call.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CallView {
    /// The agent who talks or talked last.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub agent: Option<String>,
    /// When it was answered.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub answered: Option<u64>,
    /// When it began.
    pub arrived: u64,
    /// Present if the caller has left the line, keeps the place in the queue, and is to be called
    /// back.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub call_back: Option<CallBackView>,
    /// The dialled number.
    pub called: String,
    /// The caller.
    pub caller: Caller,
    /// The consultation of one of them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub consultation: Option<ConsultationView>,
    /// The direction of the call.
    pub direction: CallDirection,
    /// The expected further wait in milliseconds, if it can be estimated.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expected_wait_ms: Option<u64>,
    /// Its id.
    pub id: String,
    /// Its parties.
    pub legs: Vec<LegView>,
    /// The agents to whom it is offered: several if a queue rings all at once.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub offered_to: Vec<String>,
    /// The node that handles it.
    pub owner: u64,
    /// The legs in the conversation.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub parties: Vec<u16>,
    /// The phase of the call.
    pub phase: Phase,
    /// Its place in the queue, from 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub position: Option<u64>,
    /// The priority; a higher one is served first.
    pub priority: u8,
    /// The queue that it is or was in last.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub queue: Option<String>,
    /// The recording.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recording: Option<String>,
    /// Whether an agent has interrupted the recording.
    #[serde(default)]
    pub recording_paused: bool,
    /// What the flow has attached for the agent's screen: the `variables` of an offer.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub screen_variables: BTreeMap<String, String>,
    /// The slot in which it is parked.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub slot: Option<u16>,
    /// The supervisor in it; for supervisors.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub supervision: Option<SupervisionView>,
    /// What the IVR collected and looked up.
    pub variables: BTreeMap<String, String>,
}

/// An outside party.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Caller {
    /// The name that came with it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The number, empty or `anonymous` when hidden.
    pub number: String,
}

/// Something happened to a thing in the records, which can be read by HTTP.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Change {
    /// The number of the thing; 0 for what is configured of them all.
    pub about: i64,
    /// Whether it is this person's turn to do something about it.
    pub asks_you: bool,
    /// When, in Unix milliseconds.
    pub at: i64,
    /// Its place among all changes.
    pub number: i64,
    /// The kind of thing: `orders`.
    pub subject: String,
    /// The verb, or the deadline that has come.
    pub what: String,
}

/// What happened to things in the records.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChangesFrame {
    /// What happened, in order.
    pub changes: Vec<Change>,
    /// Where to resume from after having seen this.
    pub through: i64,
}

/// The kind of a number or address.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Channel {
    /// Calls and short messages.
    Phone,
    /// Fax.
    Fax,
    /// E-mail.
    Email,
    /// WeChat.
    Wechat,
}

/// A frame from a client.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "kebab-case")]
pub enum ClientFrame {
    /// The first frame of a connection.
    Hello {
        /// Asks for `changes` frames: the `through` of the last one that was received, at any node, or -1 to begin now.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        changes_from: Option<i64>,
        /// The last index whose events were received: later ones follow. Without it, or when it is too
        /// long ago, a snapshot comes first.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        resume_from: Option<u64>,
        /// The session of an earlier connection, to continue it: the agent's state stays.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        session: Option<String>,
        /// Whether the agent signs in at this desk. Without it agents do, and those with another
        /// role only watch.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        sign_in: Option<bool>,
        /// What to receive; without it everything that the role may see. When resuming, the same as
        /// before: events that were not subscribed then do not follow.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        subscribe: Option<Subscription>,
        /// The token of the log-in, unless the upgrade request had it in `Authorization`.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        token: Option<String>,
        /// The version of this protocol: 1.
        version: u32,
    },
    /// Do something.
    Command {
        /// The last index that the client had received when it gave the command: of a reply, events, a
        /// snapshot or a pong. A node that was frozen or cut off may read the command much later, after
        /// it was repeated elsewhere and 64 other commands followed. Its first result is no longer
        /// known then, and only this field shows that it is late. Repeat it unchanged.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        after: Option<u64>,
        /// What to do.
        command: Do,
        /// Different for each command of an agent, 1 to 64 bytes, such as a random UUID. A command that
        /// is repeated with the same id, here or at another node, is not done again and gets the first
        /// result.
        id: String,
    },
    /// Answered with `pong`, for clients that cannot send a ping of the WebSocket.
    Ping,
    /// Change what this client receives. A snapshot of it follows.
    Subscribe {
        /// Agents by name; agents can name only themselves.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        agents: Vec<String>,
        /// Calls by id.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        calls: Vec<String>,
        /// Queues with their callers, for supervisors.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        queues: Vec<String>,
        /// All agents of these queues, for supervisors.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        teams: Vec<String>,
    },
}

/// Why the node ends a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum CloseReason {
    /// The agent signed out.
    SignedOut,
    /// The agent signed in, or continued the session, elsewhere: do not connect again.
    SignedInElsewhere,
    /// The session ended while the client was disconnected.
    ConnectionLost,
    /// The agent is not configured any more.
    Reconfigured,
    /// A supervisor signed the agent out: do not connect again automatically.
    ForcedOut,
    /// The node is stopping: connect to another one at once.
    GoingAway,
    /// The client did not read: connect again and resume.
    TooSlow,
    /// Nothing was heard from the client.
    Silent,
    /// Too many frames were wrong.
    TooManyErrors,
    /// The log-in or hello failed; the error came before.
    Refused,
}

/// Why the connection ends.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Closing {
    /// Why.
    pub why: CloseReason,
}

/// A colleague. Supervisors find more in `/api/v1/agents`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Colleague {
    /// The name to use for a consultation.
    pub agent: String,
    /// The name for people.
    pub name: String,
    /// Whether they have no phone that could ring, so that they are offered no calls.
    #[serde(default)]
    pub no_phone: bool,
    /// The state.
    pub state: State,
}

/// A consultation during a conversation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ConsultationView {
    /// Whether the consulted party has answered.
    pub answered: bool,
    /// Whether the agent talks with the consulted party now; otherwise with the others, while the
    /// consulted party waits.
    pub aside: bool,
    /// The leg of the agent who consults.
    pub by: u16,
    /// The leg of the consulted party, if there is one yet.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub with: Option<u16>,
}

/// A number or address.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ContactView {
    /// Numbers may be written in any way, and are kept with the country's code.
    pub address: String,
    /// The kind of number or address.
    pub channel: Channel,
}

/// Where the customer is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum CustomerState {
    /// In the conversation.
    Connected,
    /// They hear music.
    OnHold,
    /// Their own phone holds the call.
    Holding,
    /// They have hung up, and others still talk.
    Left,
}

/// A customer as it is now.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CustomerView {
    /// The customer's account number in other systems; it is unique.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub account: Option<String>,
    /// The postal address, in lines.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub address: Option<String>,
    /// When it was edited last.
    pub changed: u64,
    /// Who edited it last.
    pub changed_by: String,
    /// The class of the customer, such as `gold`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub class: Option<String>,
    /// Where to reach them, the preferred first.
    pub contacts: Vec<ContactView>,
    /// Further fields by name.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub fields: BTreeMap<String, String>,
    /// The id.
    pub id: String,
    /// The name.
    pub name: String,
    /// A free note.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
    /// The version, to be sent with an edit that is based on it.
    pub version: u64,
}

/// A call as one person's desk shows it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeskCall {
    /// The agent who talks or talked last.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub agent: Option<String>,
    /// When it began.
    pub arrived: u64,
    /// The number of a caller who is to be called back.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub call_back: Option<String>,
    /// The dialled number.
    pub called: String,
    /// The same without a trunk's prefix, if an outbound call was dialled with one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub called_customer: Option<String>,
    /// The caller.
    pub caller: Caller,
    /// The direction of the call.
    pub direction: CallDirection,
    /// Its id.
    pub id: String,
    /// The agents to whom it is offered.
    pub offered_to: Vec<String>,
    /// Present if this person is in the call.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub own: Option<OwnView>,
    /// The phase of the call; `offered` also while it rings from a queue.
    pub phase: Phase,
    /// The priority; a higher one is served first.
    pub priority: u8,
    /// The queue that it is or was in last.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub queue: Option<String>,
    /// The queue's name for people.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub queue_name: Option<String>,
    /// The state of its recording.
    pub recording: RecordingState,
    /// Since when the agent talks; until then, when it began.
    pub since: u64,
    /// What the flow has attached for the agent's screen.
    pub variables: BTreeMap<String, String>,
}

/// Why a call to a trunk or a SIP address was not answered.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DialFailure {
    /// The Q.850 cause in that response's Reason header.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub q850_cause: Option<u8>,
    /// Whether the called phone rang, or may have: 180 or early media came first.
    pub rang: bool,
    /// What the status and the cause mean.
    pub reason: FailureReason,
    /// The final SIP status as it was received; missing if no final response came.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sip_status: Option<u16>,
}

/// A command.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "do", rename_all = "kebab-case")]
pub enum Do {
    /// Get ready: be offered calls. During a call: afterwards.
    Ready {
        /// Another agent; for supervisors.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        agent: Option<String>,
    },
    /// Be not ready: be offered no calls.
    NotReady {
        /// Another agent; for supervisors.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        agent: Option<String>,
        /// A code of the snapshot's `reasons`, or anything if it lists none.
        reason: String,
    },
    /// Accept the call that rings at this desk.
    Accept {
        /// The call's id.
        call: String,
    },
    /// Decline the call that rings at this desk.
    Decline {
        /// The call's id.
        call: String,
    },
    /// Hold the other party.
    Hold {
        /// The call's id.
        call: String,
    },
    /// Talk to the held party again.
    Retrieve {
        /// The call's id.
        call: String,
    },
    /// End the call, or give up dialling.
    HangUp {
        /// The call's id.
        call: String,
    },
    /// Call a number: the agent's own phone rings first.
    Dial {
        /// The number.
        to: String,
    },
    /// Consult an agent, a target or an outside number while the other party waits.
    Consult {
        /// The call's id.
        call: String,
        /// The number.
        to: String,
    },
    /// Switch between the consulted party and the others.
    Alternate {
        /// The call's id.
        call: String,
    },
    /// End the consultation, or the attempt to call, and talk to the others again.
    Reconnect {
        /// The call's id.
        call: String,
    },
    /// Add the consulted party to the conversation.
    Conference {
        /// The call's id.
        call: String,
    },
    /// Remove one of the others from a conference. In a conversation of two, hang up instead.
    DropParty {
        /// The call's id.
        call: String,
        /// The leg, as in `conferenced` and the call's `parties`.
        leg: u16,
    },
    /// Transfer the call to the consulted party or, with `to`, to any number. If there is no
    /// answer, it comes back.
    Transfer {
        /// The call's id.
        call: String,
        /// The number, or `mailbox:PERSON` for a voicemail; without it: the consulted party.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        to: Option<String>,
    },
    /// Give the disposition of a call, during it or after.
    Dispose {
        /// The call's id.
        call: String,
        /// A code of the queue's dispositions, or anything if it lists none. Empty: only the note is
        /// saved, and the earlier disposition stays.
        disposition: String,
        /// A free note.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        note: Option<String>,
    },
    /// End the wrap-up before its time.
    EndWrapUp,
    /// Sign out. Refused during a call. Supervisors can sign out others also during a call, which
    /// continues at the phone.
    SignOut {
        /// Another agent; for supervisors.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        agent: Option<String>,
    },
    /// For supervisors: listen to an agent's conversation with your own phone, or change who hears
    /// you there. `hang-up` ends it.
    Supervise {
        /// The agent's name.
        agent: String,
        /// Who hears the supervisor.
        mode: SupervisionMode,
    },
    /// For supervisors: take over the conversation that you supervise from its agent.
    TakeOver {
        /// The agent's name.
        agent: String,
    },
    /// For supervisors: change the priority of a waiting call.
    Prioritise {
        /// The call's id.
        call: String,
        /// Higher is served first; without it: high enough to be the first.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        priority: Option<u8>,
    },
    /// For supervisors: move a waiting call to another queue.
    MoveToQueue {
        /// The call's id.
        call: String,
        /// The queue's id.
        queue: String,
    },
    /// Mute the agent for everybody in the call.
    Mute {
        /// The call's id.
        call: String,
    },
    /// End the mute.
    Unmute {
        /// The call's id.
        call: String,
    },
    /// Send key tones to the other parties.
    SendKeys {
        /// The call's id.
        call: String,
        /// `0`–`9`, `*`, `#`, `A`–`D`, at most 32.
        keys: String,
    },
    /// Pause the recording, for example for a card number.
    PauseRecording {
        /// The call's id.
        call: String,
    },
    /// Resume the recording.
    ResumeRecording {
        /// The call's id.
        call: String,
    },
    /// Send the ringing call to another number.
    Deflect {
        /// The call's id.
        call: String,
        /// The number.
        to: String,
    },
    /// Park the other party in a slot, from which any agent can pick it up.
    Park {
        /// The call's id.
        call: String,
    },
    /// Take the call in a slot: the agent's own phone is called.
    PickUp {
        /// 1 to 99.
        slot: u16,
    },
    /// Extend the wrap-up, as far as the queue of the call allows.
    ExtendWrapUp {
        /// Additional seconds, up to the queue's limit.
        seconds: u32,
    },
    /// Use a shared phone until signing out.
    UsePhone {
        /// Its name, as `/api/v1/phones` lists it; without it: the agent's own phone.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        phone: Option<String>,
    },
    /// Mark a voicemail message as handled.
    HandleMessage {
        /// The message's id.
        message: String,
    },
    /// For programs of services: play prompts to a caller.
    Play {
        /// Whether a key ends them; the key counts for the next question. Without it: yes.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        barge_in: Option<bool>,
        /// The call's id.
        call: String,
        /// 1 to 32, one after the other.
        prompts: Vec<Prompt>,
    },
    /// For programs of services: ask a caller for digits.
    Collect {
        /// Whether keys count while the prompts play. Without it: yes.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        barge_in: Option<bool>,
        /// Milliseconds from key to key; without it 3,000.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        between_digits_ms: Option<u32>,
        /// The call's id.
        call: String,
        /// The answer is complete at this number of digits, 1 to 64.
        digits_max: u16,
        /// Milliseconds to the first key after the prompts, 100 to 60,000; without it 5,000.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        first_digit_ms: Option<u32>,
        /// Prompts to play first, at most 32.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        prompts: Vec<Prompt>,
        /// The key that ends the answer and is not part of it; without it `#`, empty: none.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        terminator: Option<String>,
    },
    /// For programs of services: let a caller wait for an agent.
    Enqueue {
        /// The call's id.
        call: String,
        /// What the agent sees: names and texts.
        #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
        data: BTreeMap<String, String>,
        /// 0 to 9, higher is served first; without it 0.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        priority: Option<u8>,
        /// The queue's id.
        queue: String,
    },
    /// For programs of services: set variables of a call.
    Set {
        /// The call's id.
        call: String,
        /// Name and text.
        variables: BTreeMap<String, String>,
    },
    /// For programs of services: give a call back to its flow.
    Continue {
        /// The call's id.
        call: String,
    },
    /// For supervisors: end any call that you can see, in any state, for example one that hangs.
    EndCall {
        /// The call's id.
        call: String,
    },
    /// Leave a note for the colleagues who get the call next: in your own conversation, or as a
    /// supervisor on any call that you can see.
    LeaveNote {
        /// The call's id.
        call: String,
        /// At most 4,000 characters. It replaces an earlier note; an empty one removes it.
        note: String,
    },
    /// Forward all of a person's direct calls, or end that. Calls of queues still ring.
    Forward {
        /// Another agent; for supervisors.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        agent: Option<String>,
        /// The number or colleague; without it the forwarding ends.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        to: Option<String>,
    },
}

/// An error.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ErrorBody {
    /// What went wrong, for programs.
    pub code: ErrorCode,
    /// What went wrong, for people.
    pub message: String,
    /// The state that was needed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub needed: Option<String>,
    /// Exactly which error this is. Not every error has a reason.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<Box<ErrorReason>>,
    /// The present state, which does not allow it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub state: Option<String>,
}

/// What went wrong, for programs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ErrorCode {
    /// Not JSON, or not of the form that the schema asks for.
    BadRequest,
    /// A type of frame that does not exist.
    UnknownFrame,
    /// A command that does not exist.
    UnknownCommand,
    /// The version of the protocol is not served here.
    WrongVersion,
    /// More bytes than are taken.
    TooLarge,
    /// No token, or one that is wrong or has expired: log in.
    NotLoggedIn,
    /// Wrong name or password.
    WrongPassword,
    /// Too many wrong passwords: wait.
    Locked,
    /// The role does not allow it.
    WrongRole,
    /// No session: send `hello`, and sign in.
    NotSignedIn,
    /// It does not exist, or no longer.
    NotFound,
    /// The call is not with this agent.
    NotYourCall,
    /// The agent's state does not allow it.
    WrongState,
    /// The call's phase does not allow it.
    WrongPhase,
    /// Not one of the configured values.
    NotAllowed,
    /// No rule says how to dial this number, or the agent has no phone.
    CannotDial,
    /// It exists already, with other contents.
    Conflict,
    /// The configuration is wrong.
    BadConfiguration,
    /// Temporarily not possible; repeat it, here or at another node.
    Unavailable,
    /// It may have been done; repeat it with the same id.
    Unknown,
    /// An internal error of the node.
    Internal,
}

/// Something was not done.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ErrorFrame {
    /// The error.
    pub error: ErrorBody,
    /// The client's id of the command, if it could be read.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub id: Option<String>,
}

/// A stable code for one error, with the values that its message contains.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ErrorReason {
    /// One of the codes in `docs/reference/errors.md`. Later releases add codes.
    pub code: String,
    /// The values, by name.
    pub params: BTreeMap<String, String>,
}

/// Something that happened.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "event", rename_all = "kebab-case")]
pub enum EventView {
    /// An agent's state changed.
    AgentState {
        /// The agent.
        agent: String,
        /// The call that the state is about.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        call: Option<String>,
        /// Why, when logged out or not ready.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reason: Option<String>,
        /// Since when.
        since: u64,
        /// The state.
        state: State,
        /// When the state ends by itself.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        until: Option<u64>,
    },
    /// A call rings at an agent: the screen pop.
    Offered {
        /// The agent to whom it is offered.
        agent: String,
        /// In a consultation: the colleague who calls, for the agent who is consulted.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        asked_by: Option<String>,
        /// The phone rings: it has to be answered there, not at the desk.
        at_phone: bool,
        /// The call, as a screen shows it.
        call: ScreenPop,
        /// What is known about the caller, for the agent to whom the call is offered. Missing if
        /// the look-up took too long: `GET /api/v1/callers/{number}` gives it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        known: Option<KnownCaller>,
        /// When the offer ends.
        until: u64,
    },
    /// An offer ended without a conversation.
    OfferEnded {
        /// The agent to whom it was offered.
        agent: String,
        /// The call.
        call: String,
        /// Why the customer who was called back was not reached.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        failure: Option<DialFailure>,
        /// Why.
        why: OfferEnded,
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
        #[serde(default, skip_serializing_if = "Option::is_none")]
        recording: Option<String>,
    },
    /// One side puts the other on hold.
    Held {
        /// The agent in the call.
        agent: String,
        /// The side that holds.
        by: Party,
        /// The call.
        call: String,
    },
    /// The hold has ended.
    Retrieved {
        /// The agent in the call.
        agent: String,
        /// The side that held.
        by: Party,
        /// The call.
        call: String,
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
        /// Whether the agent now talks with the consulted party.
        aside: bool,
        /// The call.
        call: String,
    },
    /// A party joined the conversation, or left it while the others continue.
    Conferenced {
        /// An agent in the conversation.
        agent: String,
        /// The call.
        call: String,
        /// All but this agent.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        others: Vec<TalkerView>,
        /// The number of parties now.
        parties: u32,
    },
    /// An agent transferred the call.
    Transferred {
        /// The agent.
        agent: String,
        /// The call.
        call: String,
        /// The number; without it: the consulted party.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        to: Option<String>,
    },
    /// An agent's call has ended.
    Cleared {
        /// The agent.
        agent: String,
        /// The side that ended it.
        by: Party,
        /// The call.
        call: String,
        /// Why.
        cause: Reason,
        /// Why the dialled number was not reached.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        failure: Option<DialFailure>,
        /// Until when the wrap-up lasts.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        wrap_up_until: Option<u64>,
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
        /// The number of callers ahead.
        ahead: u32,
        /// The call.
        call: String,
        /// The queue.
        queue: String,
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
        /// The agent who talked last or dialled.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        agent: Option<String>,
        /// The side that ended it.
        by: Party,
        /// The call.
        call: String,
        /// Why.
        cause: Reason,
        /// Why the dialled number was not reached.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        failure: Option<DialFailure>,
        /// The outcome.
        outcome: Outcome,
        /// The last queue that it was in.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        queue: Option<String>,
    },
    /// A queue changed.
    QueueChanged {
        /// Since when the first of them waits.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        first_since: Option<u64>,
        /// Which.
        queue: String,
        /// Agents who could get a call from it.
        ready: u32,
        /// Callers in it.
        waiting: u32,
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
        /// The call, as a screen shows it.
        call: ScreenPop,
        /// Who hears the supervisor.
        mode: SupervisionMode,
        /// The agent whose conversation it is.
        of: String,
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
        /// Who handled it; none if it was dropped as the oldest of too many.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        by: Option<String>,
        /// Which.
        message: String,
        /// The queue.
        queue: String,
        /// Unhandled messages of the queue.
        waiting: u32,
    },
    /// A caller left the line and waits to be called back, or did not answer a call-back and waits
    /// again.
    ToBeCalledBack {
        /// The call, which keeps its place.
        call: String,
        /// The number to call.
        number: String,
        /// The queue.
        queue: String,
        /// The next call-back is not before this time.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        rests_until: Option<u64>,
        /// How many call-backs were not answered.
        tries: u8,
    },
    /// For programs of services: what is next for a call?
    Asked(WhatNext),
    /// For programs of services: a call has left the service.
    Released {
        /// The call.
        call: String,
        /// Whether it has ended; otherwise it continues elsewhere.
        has_ended: bool,
        /// The service.
        service: String,
    },
    /// A supervisor changed the priority of a waiting call.
    Prioritised {
        /// The call.
        call: String,
        /// Its priority now: the highest is served first.
        priority: u8,
        /// The queue.
        queue: String,
    },
    /// A missed call, a cut-off customer or your own voicemail was added or handled. Only for clients that ask for changes.
    MailboxChanged {
        /// Whether it waits no more.
        handled: bool,
        /// `voicemail`, `missed-call` or `cut-off`.
        kind: String,
        /// The id of the entry.
        message: String,
        /// The person, if it is in a person's mailbox.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        person: Option<String>,
        /// The queue, if it is in a queue's mailbox.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        queue: Option<String>,
    },
    /// A person's direct calls are forwarded, or no longer. Only for clients that ask for views.
    ForwardingChanged {
        /// The person.
        agent: String,
        /// The number; missing if the forwarding has ended.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        to: Option<String>,
    },
    /// Something that a newer node says.
    #[serde(other)]
    Unknown,
}

/// What happened at an index.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Events {
    /// The leader's clock then.
    pub at: u64,
    /// What happened, in order.
    pub events: Vec<EventView>,
    /// The index: where to resume from after having seen this.
    pub index: u64,
}

/// The kind of failure of an outgoing call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum FailureReason {
    /// The called party is in another call.
    Busy,
    /// Nobody answered, or the network gives no other reason.
    NoAnswer,
    /// The number does not exist, has changed or is incomplete.
    InvalidNumber,
    /// The called party or the provider refused the call.
    Rejected,
    /// The network has no capacity, or the trunk is full or does not respond.
    Congestion,
    /// Anything else, such as wrong credentials or no common codec.
    Error,
    /// A daily limit of calls or minutes is reached.
    CallLimit,
    /// A call limit has closed the number.
    NumberClosed,
    /// The network says that the phone is switched off or out of coverage.
    SwitchedOff,
    /// The network says that the line is suspended, as for an unpaid bill.
    Suspended,
}

/// An instruction that took time has ended.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct InstructionEnded {
    /// The program's id of it.
    pub instruction: String,
    /// How.
    pub result: InstructionResult,
}

/// How an instruction ended.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "is", rename_all = "kebab-case")]
pub enum InstructionResult {
    /// The prompts are over, or a key ended them.
    Finished,
    /// The caller pressed these keys, without the terminator; they may be empty.
    Digits {
        /// The keys.
        digits: String,
    },
    /// The caller pressed nothing in time.
    NoInput,
    /// It could not be done.
    Failed {
        /// Why, in words.
        reason: String,
    },
    /// Something that a newer node says.
    #[serde(other)]
    Unknown,
}

/// What is known about a caller.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KnownCaller {
    /// The customers with this number, if there are several; ten at most.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub candidates: Vec<CustomerView>,
    /// The customer with this number, if there is exactly one; otherwise the one with the account
    /// number that the flow collected as `account`. An agent's choice for the call comes before both.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub customer: Option<CustomerView>,
    /// The customer's latest calls, or else those with the number that belong to no customer. The newest first.
    pub history: Vec<PastCall>,
}

/// How far one party of a call is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum LegPhase {
    /// The caller is not answered.
    Arriving,
    /// The caller is being answered.
    Answering,
    /// Called.
    Dialing,
    /// It rings there.
    Ringing,
    /// In the call.
    Answered,
    /// The caller is being refused.
    Refusing,
    /// Being ended.
    Ending,
    /// Ended.
    Ended,
}

/// The kind of a party.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum LegRole {
    /// The caller.
    Caller,
    /// An agent's phone.
    Agent,
    /// A number behind a trunk.
    Trunk,
    /// A SIP address.
    Target,
}

/// One party of a call.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LegView {
    /// The agent, if it is an agent's phone.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub agent: Option<String>,
    /// Whether its phone holds the call.
    pub held: bool,
    /// Whether its agent is muted.
    #[serde(default)]
    pub muted: bool,
    /// Its number in the call.
    pub number: u16,
    /// The kind of party.
    pub role: LegRole,
    /// The state of the leg.
    pub state: LegPhase,
    /// The called address; empty for the caller.
    pub target: String,
}

/// Why an offer ended without a conversation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum OfferEnded {
    /// Not answered in time: the agent is not ready now.
    NoAnswer,
    /// Declined at the desk.
    Declined,
    /// The phone refused.
    PhoneRefused,
    /// The agent signed out or was lost.
    SignedOut,
    /// No longer configured.
    Reconfigured,
    /// The caller left.
    CallerLeft,
    /// The call ended otherwise.
    CallEnded,
    /// Another agent to whom it was offered at the same time accepted or deflected it first.
    TakenByAnother,
    /// The agent sent it to another number.
    Deflected,
    /// The customer who was called back did not answer.
    NotReached,
}

/// Somebody else in a call.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OtherParty {
    /// Whether they hear you.
    pub hears_you: bool,
    /// Whether they are consulted, and not in the conversation.
    pub is_consulted: bool,
    /// Whether you hear them.
    pub is_heard: bool,
    /// The leg, for `drop-party`.
    pub leg: u16,
    /// The agent, or else the number or address.
    pub name: String,
}

/// The outcome of a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Outcome {
    /// Two parties talked.
    Answered,
    /// The caller left before.
    Abandoned,
    /// Refused: by screening, as there is no such number, or because the number refuses calls.
    Rejected,
    /// The called party is busy.
    Busy,
    /// The called party did not answer in time.
    NoAnswer,
    /// The flow served the caller completely.
    IvrCompleted,
    /// The caller waited longer than the queue allows.
    WaitedTooLong,
    /// The queue was full.
    QueueFull,
    /// Something went wrong.
    Failed,
    /// The queue was closed.
    Closed,
    /// The caller could not be reached for a call-back.
    NotReached,
    /// The caller left a message and did not talk to an agent.
    LeftMessage,
}

/// A consultation in the person's call.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OwnConsultation {
    /// Whether the consulted party has answered.
    pub answered: bool,
    /// Whether the others wait; otherwise the consulted party does.
    pub aside: bool,
    /// The agent who consults; missing if an outside party does.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub by: Option<String>,
    /// The consulted colleague, or else what was dialled.
    pub to: String,
}

/// A call that rings for the person.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OwnOffer {
    /// Whether it has to be answered at the phone.
    pub at_phone: bool,
    /// Whether the person has transferred or parked the call, and nobody has taken it.
    pub is_returned: bool,
    /// When the offer began.
    pub since: u64,
    /// When the offer ends.
    pub until: u64,
}

/// Whom the person supervises.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OwnSupervision {
    /// Who hears the supervisor.
    pub mode: SupervisionMode,
    /// The agent.
    pub of: String,
}

/// A person's own part in a call.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OwnView {
    /// The commands that would change something now.
    pub actions: Vec<CallAction>,
    /// Present while a party consults somebody.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub consultation: Option<OwnConsultation>,
    /// Missing before a conversation, and between colleagues.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub customer: Option<CustomerState>,
    /// Whether the person is muted.
    pub muted: bool,
    /// Present while the call is offered to the person.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub offer: Option<OwnOffer>,
    /// The other parties of the conversation, and a consulted party who has answered. Never a supervisor.
    pub others: Vec<OtherParty>,
    /// Why the person is in the call.
    pub part: CallPart,
    /// Present if the person supervises the call.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub supervision: Option<OwnSupervision>,
}

/// One side of a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Party {
    /// The caller.
    Caller,
    /// The agent.
    Agent,
    /// The called party.
    Called,
    /// The centre.
    System,
}

/// A call that has ended.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PastCall {
    /// The agent who talked last or dialled.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub agent: Option<String>,
    /// When.
    pub arrived: u64,
    /// The call.
    pub call: String,
    /// The direction of the call.
    pub direction: CallDirection,
    /// The disposition that the agent gave.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub disposition: Option<String>,
    /// Why the dialled number was not reached.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failure: Option<DialFailure>,
    /// The agent's note.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
    /// The outcome.
    pub outcome: Outcome,
    /// The queue that it was in last.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub queue: Option<String>,
    /// Each agent's own disposition and note, in the order in which they talked.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub results: Vec<AgentResult>,
    /// Milliseconds of conversation.
    pub talk_ms: u64,
}

/// The phase of a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Phase {
    /// It came in, and its destination is being determined.
    Arriving,
    /// In a flow.
    Ivr,
    /// In a queue.
    Queued,
    /// It is offered to an agent without a queue.
    Offered,
    /// A number is being called.
    Dialing,
    /// Two parties talk.
    Bridged,
    /// One of them consults another party.
    Consulting,
    /// Three or more talk.
    Conference,
    /// The caller hears their own voice.
    Echo,
    /// Over.
    Ended,
    /// In a slot, to be picked up.
    Parked,
}

/// A sign of life.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pong {
    /// Everything up to here has been sent.
    pub index: u64,
}

/// What a caller hears: exactly one of `text`, `spell` and `file`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Prompt {
    /// A file in the folder of prompts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub file: Option<String>,
    /// The language of the text; without it `en`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub language: Option<String>,
    /// Text to be spoken character by character, as a number by its digits.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub spell: Option<String>,
    /// Text to be spoken.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub text: Option<String>,
}

/// How many callers wait in a queue.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct QueueLoad {
    /// The expected wait of a new caller in milliseconds, if somebody waits and it can be estimated.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expected_wait_ms: Option<u64>,
    /// The queue's id.
    pub id: String,
    /// Callers in it.
    pub waiting: u64,
}

/// One queue.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct QueueView {
    /// Of them, given up by the caller.
    pub abandoned: u64,
    /// Of them, answered by an agent.
    pub answered: u64,
    /// The average wait of answered callers in milliseconds.
    pub answered_wait_ms: u64,
    /// Of them, those who are ready, in a call or in wrap-up.
    pub available: u32,
    /// The dispositions that an agent can give: code and name. Empty: anything.
    pub dispositions: BTreeMap<String, String>,
    /// Calls that entered since it was configured.
    pub entered: u64,
    /// The expected wait of a new caller in milliseconds, if it can be estimated.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expected_wait_ms: Option<u64>,
    /// Since when the first of them waits.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first_since: Option<u64>,
    /// Its id.
    pub id: String,
    /// Unhandled voicemail messages.
    #[serde(default)]
    pub messages: u64,
    /// The name for people.
    pub name: String,
    /// Of them, overflowed or ended by the queue.
    pub overflowed: u64,
    /// Agents who could get a call from it.
    pub ready: u64,
    /// Agents who serve it and are signed in.
    pub signed_in: u32,
    /// Of them, those who have left the line and are to be called back.
    #[serde(default)]
    pub to_call_back: u64,
    /// Callers in it.
    pub waiting: u64,
}

/// Why a leg or a call ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Reason {
    /// A party hung up.
    HungUp,
    /// The caller gave up before the answer.
    Cancelled,
    /// Refused with a SIP status.
    Refused,
    /// No answer in time.
    NoAnswer,
    /// The connection was lost.
    Lost,
    /// The other party left.
    PeerGone,
    /// The offer went elsewhere.
    Withdrawn,
    /// The flow ended it.
    FlowEnded,
    /// Waited too long.
    WaitedTooLong,
    /// What the call needs is no longer configured, such as its queue.
    Reconfigured,
    /// A failure here.
    Failed,
    /// The agent transferred the call.
    Transferred,
}

/// The state of a call's recording.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum RecordingState {
    /// Nothing is recorded.
    Off,
    /// It runs.
    On,
    /// An agent has paused it.
    Paused,
    /// It rests during a consultation.
    Consultation,
}

/// A command was done.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReplyFrame {
    /// The client's id of the command.
    pub id: String,
    /// The index at which it was done, or was found to be done. Its events may come before or
    /// after this.
    pub index: u64,
    /// The result.
    pub result: ResultView,
}

/// The result of a command.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "is", rename_all = "kebab-case")]
pub enum ResultView {
    /// Done.
    Done,
    /// There was nothing to do.
    Already,
    /// The call that was begun.
    Dialing {
        /// The call's id.
        call: String,
    },
    /// Signed in.
    SignedIn,
    /// It takes effect after the present call and its wrap-up.
    Afterwards,
    /// The call waits in this slot.
    Parked {
        /// 1 to 99.
        slot: u16,
    },
    /// Something that a newer node says.
    #[serde(other)]
    Unknown,
}

/// The permissions of a person or program. Each role of a person includes those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Role {
    /// A program: controls the calls of its service, and sees nothing else.
    Service,
    /// Works on the orders of their units, and sees no calls or customers.
    Handler,
    /// Takes and makes calls.
    Agent,
    /// Sees every agent, queue, call and record, and sets the states of agents.
    Supervisor,
    /// Sees and changes the cluster.
    Administrator,
}

/// A ringing or connected call, as a screen shows it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScreenPop {
    /// When it began.
    pub arrived: u64,
    /// For a call-back: the number that is called when an agent accepts. There is no caller on the
    /// line yet.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub call_back: Option<String>,
    /// The dialled number.
    pub called: String,
    /// The caller.
    pub caller: Caller,
    /// The direction of the call.
    pub direction: CallDirection,
    /// The call.
    pub id: String,
    /// Its priority.
    pub priority: u8,
    /// The queue that it came through.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub queue: Option<String>,
    /// The queue's name for people.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub queue_name: Option<String>,
    /// What the IVR collected and looked up.
    pub variables: BTreeMap<String, String>,
    /// Milliseconds in queues so far.
    pub wait_ms: u64,
}

/// A frame to a client.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "kebab-case")]
pub enum ServerFrame {
    /// The answer to hello.
    Welcome(Welcome),
    /// Everything, as of an index. Replaces what the client knew.
    Snapshot(Snapshot),
    /// What happened at an index: all of it in one frame.
    Events(Events),
    /// A command was done.
    Reply(ReplyFrame),
    /// A command failed, or a frame was not valid.
    Error(ErrorFrame),
    /// The answer to ping, and a sign of life every few seconds. Everything up to its index has
    /// been sent, so the client can resume from there.
    Pong(Pong),
    /// An alarm begins; for supervisors. Alarms that are already active follow the snapshot.
    AlarmRaised(Alarm),
    /// An alarm has ended.
    AlarmCleared(AlarmCleared),
    /// What happened to work orders and the like, if hello asked for it.
    Changes(ChangesFrame),
    /// What has changed among colleagues and in the own queues, if the connection was opened as `/cti?team=true`.
    Team(TeamFrame),
    /// The calls that look different now, if the connection was opened as `/cti?views=true`.
    Views(ViewsFrame),
    /// The kinds of data that anybody has written, if the connection was opened as `/cti?written=true`.
    Written(WrittenFrame),
    /// The connection ends after this.
    Closing(Closing),
    /// Something that a newer node says.
    #[serde(other)]
    Unknown,
}

/// Why a session ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum SessionEnded {
    /// The agent signed out.
    SignedOut,
    /// The agent signed in elsewhere.
    SignedInElsewhere,
    /// The client was disconnected for longer than the grace period.
    ConnectionLost,
    /// The agent is no longer configured.
    Reconfigured,
    /// A supervisor ended it.
    ForcedOut,
}

/// How urgent it is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Severity {
    /// It can wait until the morning.
    Ticket,
    /// It needs attention now.
    Page,
}

/// Everything that a client sees, as of an index.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Snapshot {
    /// Agents: only the own one, or for supervisors all.
    pub agents: Vec<Agent>,
    /// For programs of services: their open questions, as in the event `asked`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub asked: Vec<WhatNext>,
    /// The leader's clock then.
    pub at: u64,
    /// Calls: only the own ones, or for supervisors all.
    pub calls: Vec<CallView>,
    /// The index.
    pub index: u64,
    /// Queues: only those that the agent serves, or for supervisors all.
    pub queues: Vec<QueueView>,
    /// Why an agent can be not ready: code and name. Empty: anything.
    pub reasons: BTreeMap<String, String>,
    /// The calls in place of `calls`, if this connection gets views.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub views: Option<Vec<DeskCall>>,
}

/// The state of an agent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum State {
    /// Logged out.
    LoggedOut,
    /// Logged in, but not offered calls.
    NotReady,
    /// Offered calls.
    Ready,
    /// Reserved for a call while the phone is being reached.
    Reserved,
    /// A call rings.
    Ringing,
    /// In a call.
    Talking,
    /// In a call, holding the other party.
    Held,
    /// Finishing the work of the last call.
    WrapUp,
}

/// What to receive: everything about any of these. If all are empty: everything that the role may
/// see.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Subscription {
    /// Agents by name; agents can name only themselves.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub agents: Vec<String>,
    /// Calls by id.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub calls: Vec<String>,
    /// Queues with their callers, for supervisors.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub queues: Vec<String>,
    /// All agents of these queues, for supervisors.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub teams: Vec<String>,
}

/// Who hears the supervisor. The supervisor always hears the whole conversation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum SupervisionMode {
    /// Nobody hears the supervisor.
    Listen,
    /// Only the agent hears the supervisor.
    Whisper,
    /// Everybody hears the supervisor.
    Barge,
}

/// A supervisor in an agent's conversation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SupervisionView {
    /// The supervisor.
    pub by: String,
    /// The leg of the supervisor's phone.
    pub leg: u16,
    /// Who hears the supervisor.
    pub mode: SupervisionMode,
    /// The agent.
    pub of: String,
}

/// One party of a conversation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TalkerView {
    /// The agent, if it is an agent's phone.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub agent: Option<String>,
    /// The leg.
    pub leg: u16,
    /// The number, or the address that was called.
    pub number: String,
}

/// What has changed around a desk. The first one of a connection has every field.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TeamFrame {
    /// Up to eight colleagues who are signed in, the ready ones first. Replaces the earlier list.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub colleagues: Option<Vec<Colleague>>,
    /// A digest of the names of people, queues and numbers. When it changes, names that were looked up may be out of date.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub names: Option<String>,
    /// Of the queues that this person serves, those whose figures have changed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub queues: Option<Vec<QueueLoad>>,
    /// Who has no phone that could ring: this person, and for a supervisor the ready agents in their scope. Replaces the
    /// earlier list.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub without_phone: Option<Vec<String>>,
}

/// The calls whose views have changed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ViewsFrame {
    /// Each replaces the earlier view of its call.
    pub calls: Vec<DeskCall>,
    /// The calls that have ended, or that this client sees no longer.
    pub gone: Vec<String>,
    /// Whether these are all calls, so that any other is gone.
    pub is_complete: bool,
}

/// The answer to hello.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Welcome {
    /// The person who logged in.
    pub agent: String,
    /// How long the session waits for the client when the connection is lost.
    pub grace_seconds: u32,
    /// The node that serves this connection.
    pub node: u64,
    /// Whether the session is the one that hello named.
    pub resumed: bool,
    /// The addresses of all nodes, to connect to another one if this one fails.
    pub servers: Vec<String>,
    /// The session, to be sent when connecting again. The client has to keep it secret.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub session: Option<String>,
    /// The version of the protocol.
    pub version: u32,
    /// Whether this connection gets the views of calls. A node of release 1.0.0 sends none.
    #[serde(default)]
    pub views: bool,
}

/// A program has to say what is next for a call.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WhatNext {
    /// The call, with all its variables.
    pub call: ScreenPop,
    /// The last instruction, and how it ended; missing for a new call.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ended: Option<InstructionEnded>,
    /// The service.
    pub service: String,
    /// The number of this question about the call. If the id of an instruction is made of the call
    /// and this number, it takes effect once, even if several processes of the program send it, or
    /// repeat it.
    pub turn: u32,
    /// When the call continues without the program.
    pub until: u64,
}

/// The kinds of data that were written since the last such frame. It names no item and no person.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WrittenFrame {
    /// `calls`, `configuration`, or a subject of the audit log, such as `orders`.
    pub topics: Vec<String>,
}
