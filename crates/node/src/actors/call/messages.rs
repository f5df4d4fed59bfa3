//! The start arguments and the messages of a call's actor.

use std::sync::Arc;

use tandem_audio::media_engine::PortEvent;
use tandem_center::flow::IvrResult;
use tandem_center::{AgentId, Call, CallId, Command, LegNumber, Rejected};
use tandem_replica::ProposalError;
use tandem_settings::stations::Station;
use tandem_sip::wire::{Peer, Request, Response};

use super::FaxMessage;
use crate::node::Node;
use crate::strangers::StrangersPlace;
use crate::voicemail_audio::Playlist;

/// A message to a call's actor.
#[derive(Debug)]
pub enum Message {
    /// A commit changed the call. This is its new state.
    Changed(Arc<Call>),
    /// A request of one of its dialogs, or a repeated INVITE.
    Request(Box<Request>, Peer),
    /// A response to one of its requests.
    Response(Box<Response>),
    /// One of its requests does not reach this peer, or no answer can come from there.
    Unreachable(Peer),
    /// Something happened at one of its media ports.
    Media(PortEvent),
    /// A proposal was not committed, or nobody knows whether it was.
    NotCommitted(Box<Command>, ProposalError, Option<Box<Self>>),
    /// The state machine refused a command: the state has moved on since it was proposed.
    Rejected(Box<Command>, Rejected),
    /// A REFER's variables are committed, and this report of its transfer follows.
    Transfer(Box<Command>),
    /// The command's number must not be dialled. Its request is refused with this status.
    MayNotDial(Box<Command>, u16),
    /// The prompts of an IVR action are ready to be played.
    Prompts { playing: u64, playlist: Playlist },
    /// A notice or a queue's music is ready to be played.
    Sound { index: usize, playlist: Playlist },
    /// An IVR action ended outside the call: a web service has answered.
    ActEnded { seq: u32, result: IvrResult },
    /// An event from the speech process for a turn.
    Speech { seq: u32, event: Box<tandem_speech_api::Event> },
    /// The words of a greeting have shown what has answered.
    Greeting(tandem_audio::media_engine::Verdict),
    /// The words in this leg's early media say why nobody will answer.
    Announced(LegNumber, tandem_center::FailureReason),
    /// Those words have been listened to for long enough.
    AnnouncementIsOver(LegNumber),
    /// An event of the call's fax.
    Fax(FaxMessage),
    /// A digit timer of the IVR, by its generation.
    DigitTimer { generation: u64 },
    /// A timer of a transaction or dialog may be due.
    Timer,
    /// Propose this command again, because it was not committed. The optional message is delivered after the commit.
    Again(Box<Command>, Option<Box<Self>>),
    /// The answer of this leg's far end is committed.
    AnswerKept(LegNumber),
    /// The INVITE of this leg is committed.
    InviteKept(LegNumber),
    /// It is time to commit that our 200 on this leg was acknowledged.
    CommitAck(LegNumber),
    /// The answer to a re-INVITE on this leg is committed.
    Reanswer(LegNumber),
    /// This leg was asked a while ago whether it is still there.
    StillQuiet(LegNumber),
    /// A phone has registered that may be in this call.
    PhoneRegistered,
    /// It is time to look for such a phone again.
    SeekPhones,
    /// It is time to retry the re-INVITE that gives a far end our address.
    TellAgain(LegNumber),
    /// The call's address moves to another node: drop the call without any signalling.
    Forsake,
    /// The node drains, and the call lives on no service address: give it to another node.
    HandOver,
    /// The cluster knows no such call. It has forgotten it, or does not know it yet; and it never will
    /// if the address has moved since it arrived.
    NotKnown,
    /// The disk of a single node hangs, so the call's arrival is not committed for a long time.
    DiskHangs,
    /// It is time to look whether an emergency call that waits for its commit has to become a local call.
    CheckEmergency,
    /// The format version has changed: commit the legs again in the new one.
    Recommit,
    /// Wakes an actor that is finished, so that it stops.
    Finished,
    /// Makes the actor panic, to test supervision.
    Panic,
}

/// The start arguments of a call's actor.
#[derive(Debug)]
pub enum Arguments {
    /// A new INVITE.
    Arriving {
        node: Arc<Node>,
        call: CallId,
        invite: Box<Request>,
        peer: Peer,
        /// The address and its epoch when the INVITE was found to be new. It may have moved before the actor starts.
        station: Arc<Station>,
        epoch: u64,
        place: Option<StrangersPlace>,
        /// The phone that an earlier actor has authenticated for this emergency call, which is now a local call.
        verified: Option<AgentId>,
    },
    /// A committed call: an agent has dialled it, or its last actor is gone.
    Committed { node: Arc<Node>, call: Arc<Call> },
}
