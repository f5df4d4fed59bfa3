//! What is said to whoever gave a command: its reply, or why it was rejected.
//!
//! What the command changed is not here: that is its [`crate::Outcome`].

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::call::RecordingId;
use crate::directory::DirectoryError;
use crate::flow::FlowError;
use crate::ids::{
    AgentId, CallId, HomeId, Index, LegNumber, NodeId, QueueId, ServiceId, SessionId,
};
use crate::service::InstructionError;

/// The answer to whoever gave the command. Remembered for commands of desks.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reply {
    /// Done.
    #[default]
    Done,
    /// Nothing was left to do: it was so already, or what it speaks of is over. A late or
    /// repeated report of a node ends here.
    Already,
    /// The call that the agent's dialling began.
    Dialing { call: CallId },
    /// The session that the agent is signed in with.
    SignedIn { session: SessionId },
    /// What was asked for holds when the present call and its wrap-up are over.
    Afterwards,
    /// The call waits in this slot.
    Parked { slot: u16 },
    /// What came of it stands in the records, under this index.
    Recorded { index: Index },
    /// So many tickets of a batch became calls. `refused` says why the first of the others did not. Since version 5.
    Dialed { started: u16, refused: Option<crate::dialer::Refusal> },
}

/// Why a command was rejected. It changed nothing.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Rejected {
    /// The password that was said to be the present one is not, any more.
    #[error("the password of {agent} has just been changed")]
    PasswordChanged { agent: AgentId },
    /// No such call: it never was, or it is over and forgotten.
    #[error("there is no call {call}")]
    NoSuchCall { call: CallId },
    /// A call with this id is there already and is another one.
    #[error("there is a call {call} already")]
    CallExists { call: CallId },
    /// No such agent in the directory.
    #[error("there is no agent {agent}")]
    NoSuchAgent { agent: AgentId },
    /// No such session: it ended.
    #[error("there is no session {session}")]
    NoSuchSession { session: SessionId },
    /// The session belongs to somebody else.
    #[error("session {session} is not of agent {agent}")]
    NotYourSession { session: SessionId, agent: AgentId },
    /// The call does not wait for, ring at or connect this agent.
    #[error("call {call} is not with agent {agent}")]
    NotYourCall { call: CallId, agent: AgentId },
    /// Since its node read the command, 64 others of its agent were done: if it was one of them, or
    /// older, that is forgotten. Not for clients that have no more than 64 under way.
    #[error(
        "the command comes too late: it is no longer known whether agent {agent} gave it before"
    )]
    Late { agent: AgentId },
    /// The agent is in a state in which the command makes no sense.
    #[error("agent {agent} is {is}, the command needs {needs}")]
    WrongState { agent: AgentId, is: &'static str, needs: &'static str },
    /// The call is in a phase in which the command makes no sense.
    #[error("call {call} is {is}, the command needs {needs}")]
    WrongPhase { call: CallId, is: &'static str, needs: &'static str },
    /// The hold was made at the phone; only the phone can end it.
    #[error("call {call} is held at the phone of agent {agent}")]
    HeldAtPhone { call: CallId, agent: AgentId },
    /// Not a reason code of the directory.
    #[error("{reason:?} is no reason for not being ready")]
    NoSuchReason { reason: Arc<str> },
    /// Not a disposition of the call's queue.
    #[error("{disposition:?} is no disposition of queue {queue}")]
    NoSuchDisposition { disposition: Arc<str>, queue: QueueId },
    /// Nothing in the directory says where this number leads.
    #[error("cannot dial {number:?}: {}", why_no_way(.number))]
    NoWayTo { number: Arc<str> },
    /// The number leads to a flow or a tone, where nobody can be asked.
    #[error("{number:?} cannot be consulted")]
    NotAPerson { number: Arc<str> },
    /// The agent has no phone configured.
    #[error("agent {agent} has no phone")]
    NoDevice { agent: AgentId },
    /// There is no room for one more call.
    #[error("there are {max} calls, no more are taken")]
    TooManyCalls { max: usize },
    /// A lost node may not own calls until it is up again.
    #[error("node {node} was lost and is not up again")]
    NodeIsLost { node: NodeId },
    /// No such node: it never said that it is up.
    #[error("there is no node {node}")]
    NoSuchNode { node: NodeId },
    /// Nobody is there who could take over from it, and nobody ever was.
    #[error("node {node} is the only one: its calls have nowhere to go")]
    OnlyNode { node: NodeId },
    /// All the others are lost.
    #[error("no other node can take over from node {node}: all others are lost or removed")]
    LastNode { node: NodeId },
    /// The others that are up are to be stopped, too.
    #[error("no other node can take over from node {node}: the others that are up are draining")]
    NobodyTakesOver { node: NodeId },
    /// The address that an INVITE came to has moved meanwhile: it is whose it is now.
    #[error("home {home} has moved since the call came in")]
    AddressMoved { home: HomeId },
    /// The call has gone on at another node, or began anew at this one, since this was reported.
    #[error("call {call} has moved since this was reported")]
    CallMoved { call: CallId },
    /// The phone that asks for a transfer is no agent's.
    #[error("leg {leg} of call {call} may not transfer it")]
    MayNotRefer { call: CallId, leg: LegNumber },
    /// Keys are pressed that no telephone has, or too many at once.
    #[error("keys are 1 to {max} of 0-9, *, # and A-D")]
    NotKeys { max: usize },
    /// All slots are taken.
    #[error("all {max} slots are taken")]
    NoSlot { max: u16 },
    /// Nothing is parked there.
    #[error("nothing is parked in slot {slot}")]
    EmptySlot { slot: u16 },
    /// Not of a lower role, or in none of the queues that are supervised.
    #[error("{supervisor} may not supervise {agent}")]
    NotYourAgent { supervisor: AgentId, agent: AgentId },
    /// The queue is not among those that are supervised, or nothing is.
    #[error("{supervisor} may not supervise queue {queue}")]
    NotYourQueue { supervisor: AgentId, queue: QueueId },
    /// No such queue in the directory.
    #[error("there is no queue {queue}")]
    NoSuchQueue { queue: QueueId },
    /// A part of the command is larger than its bound.
    #[error("the {what} has {size}, at most {max} are taken")]
    TooLarge { what: &'static str, size: usize, max: usize },
    /// Only administrators publish configurations.
    #[error("{agent} is no administrator")]
    NoAdministrator { agent: AgentId },
    /// Somebody else published one since this was begun.
    #[error(
        "somebody else has published revision {revision} since you began: review your changes again"
    )]
    PublishedMeanwhile { revision: Index },
    /// The directory contradicts itself.
    #[error("the directory is wrong: {0}")]
    Directory(#[from] DirectoryError),
    /// A flow of the directory is wrong.
    #[error("flow {flow} has {} errors, the first: {}", errors.len(), first_of(errors))]
    Flow { flow: Arc<str>, errors: Vec<FlowError> },
    /// Every trunk that leads there carries what it may, or rests.
    #[error("no trunk to {number:?} takes a call now")]
    NoTrunkFree { number: Arc<str> },
    /// A call limit forbids the call.
    #[error("{0}")]
    Limited(crate::fraud::Limited),
    /// Nobody of the queue is ready to be asked.
    #[error("no agent of queue {queue} is ready")]
    NobodyReady { queue: QueueId },
    /// The queue of the call wants to know what it came to, before the wrap-up ends.
    #[error("agent {agent} must first give a disposition for call {call}")]
    DispositionMissing { agent: AgentId, call: CallId },
    /// No such phone in the directory at which agents may sit down.
    #[error("there is no phone {phone}")]
    NoSuchPhone { phone: AgentId },
    /// Somebody sits there.
    #[error("agent {by} is using phone {phone}")]
    PhoneTaken { phone: AgentId, by: AgentId },
    /// The wrap-up is as long as its queue allows.
    #[error("the wrap-up of agent {agent} is extended by at most {max} s")]
    NoLongerWrapUp { agent: AgentId, max: u32 },
    /// No message of this name waits: somebody has dealt with it, or it never was.
    #[error("no message {message} waits to be handled")]
    NoSuchMessage { message: RecordingId },
    /// The message is for a queue that the agent neither serves nor supervises.
    #[error("message {message} is for queue {queue}, which {agent} neither serves nor supervises")]
    NotYourMessage { message: RecordingId, queue: QueueId, agent: AgentId },
    /// Somebody holds it, for a dispute perhaps.
    #[error("recording {recording} is held")]
    Held { recording: RecordingId },
    /// Its recording may still be written.
    #[error("call {call} is not over, or not for long enough")]
    NotOver { call: CallId },
    /// The call is not with this program: it left, or never came.
    #[error("call {call} is not with service {service}")]
    NotWithService { call: CallId, service: ServiceId },
    /// As [`Self::Late`], of an instruction.
    #[error(
        "the instruction comes too late: it is no longer known whether it was given for call \
         {call} before"
    )]
    LateInstruction { call: CallId },
    /// An instruction that cannot be done.
    #[error(transparent)]
    Instruction(#[from] InstructionError),
    /// Another call is parked there.
    #[error("slot {slot} is taken")]
    SlotTaken { slot: u16 },
    /// The agent has a phone or headset, but it is not connected.
    #[error("no phone or headset of agent {agent} is connected")]
    PhoneNotConnected { agent: AgentId },
    /// The number is the person's own, is an emergency number, or leads nowhere.
    #[error(
        "calls cannot be forwarded to {number:?}: it is your own or an emergency number, or leads nowhere"
    )]
    CannotForward { number: Arc<str> },
}

fn first_of(errors: &[FlowError]) -> String {
    errors.first().map(ToString::to_string).unwrap_or_default()
}

/// What to do about a number that leads nowhere.
fn why_no_way(number: &str) -> &'static str {
    if crate::numbering::is_number(number) {
        "no trunk takes this number; an administrator has to add a trunk (`[[trunk]]`) whose \
         `prefix` is empty or matches it"
    } else {
        "it is not a phone number, and no agent or number here has this name"
    }
}
