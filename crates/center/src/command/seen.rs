//! What the node that has a call sees of it on the wire.
//!
//! Says nothing of which call, and since when the node has it: that is on the envelope,
//! [`super::Command::Report`].

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::call::{Cause, Party, Wire};
use crate::dial_failure::InviteFailure;
use crate::flow::IvrResult;
use crate::ids::{AgentId, CallId, HomeId, LegNumber, NodeId};
use crate::leg::Elsewhere;

/// An INVITE that came in.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Arrived {
    /// The call's id, chosen by the owner.
    pub call: CallId,
    /// Random, for the identifiers of our own legs.
    pub salt: u64,
    /// The node that received it.
    pub owner: NodeId,
    /// The service address that it came to, and the epoch in which that was; none if it does not
    /// move. In another epoch the INVITE is not taken any more: the caller repeats it, and whoever
    /// holds the address now may have a call of it already.
    pub home: Option<(HomeId, u32)>,
    /// The trunk that it came by, if its sender is one.
    pub trunk: Option<Arc<str>>,
    /// The agent whose phone calls, if it is one.
    pub phone: Option<AgentId>,
    /// Who calls.
    pub caller: Party,
    /// The user part of the request URI.
    pub called: Arc<str>,
    /// The dialog as the node needs it to answer, from anywhere, with the prepared answer in it.
    pub wire: Wire,
    /// The answer (SDP) in `wire` is ready, so the call may be answered by this commit alone.
    pub answer_ready: bool,
    /// The variables that the call begins with. Since version 5.
    #[serde(
        default,
        skip_serializing_if = "BTreeMap::is_empty",
        deserialize_with = "crate::legacy::appended::read"
    )]
    pub variables: BTreeMap<String, String>,
    /// It comes from an unknown address, without a password. Since version 7.
    #[serde(default, skip_serializing_if = "std::ops::Not::not", with = "tandem_codec::added")]
    pub is_stranger: bool,
}

/// What happens to a call that is there.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Seen {
    // Of legs.
    /// An invited leg rings. It changes an agent's state, and keeps an outgoing call from failing
    /// over to another trunk.
    LegRinging { leg: LegNumber },
    /// A leg is in a call: an invited one answered, or an arriving one is about to be sent its
    /// 200. `wires` has the dialogs as they are then, of this leg and of any other that changed
    /// with it; the arriving leg's among them means that its answer is ready, too.
    LegAnswered { leg: LegNumber, wires: Vec<(LegNumber, Wire)> },
    /// An invited leg did not come about. `status` is what it was refused with; 408 when
    /// nothing came, 503 when it could not be reached. Of an arriving leg: the node cannot
    /// answer it (488, 503), and it is to be refused so.
    LegFailed { leg: LegNumber, status: u16 },
    /// An invited leg behind a trunk did not come about. `status` is what the trunk said, 408 when
    /// it said nothing: by it another trunk is tried or not. `relayed` is what the caller is to hear
    /// of it if not. With a 503, `retry_after_seconds` is how long the trunk wants to be left alone.
    TrunkFailed { leg: LegNumber, status: u16, relayed: u16, retry_after_seconds: Option<u32> },
    /// An invited leg did not come about where it was called, and whom it invites is elsewhere, too.
    /// `status` and `relayed` are as in [`Self::TrunkFailed`], should nobody wait for it any more.
    LegElsewhere { leg: LegNumber, status: u16, relayed: u16, to: Elsewhere },
    /// A leg ended by itself ([`Cause::HungUp`], [`Cause::Cancelled`], [`Cause::Lost`]), or one
    /// that was to be ended is gone from the wire while its call goes on.
    LegEnded { leg: LegNumber, cause: Cause },
    /// The far end of a leg hung up, or was lost, so many milliseconds before this was proposed:
    /// until then nothing could be committed. The call ended then.
    LegEndedBefore { leg: LegNumber, cause: Cause, ago_ms: u32 },
    /// A leg's phone holds (`sendonly`, `inactive`) or takes back.
    LegHeld { leg: LegNumber, held: bool },
    /// The dialog or the SDPs of a leg changed.
    WireChanged { leg: LegNumber, wire: Wire },
    /// Nothing is heard of a caller who waits, and they do not answer whether they are there; or they do again.
    CallerSilent { silent: bool },
    /// The phone of a leg asks for a transfer to this number (REFER, RFC 3515).
    Referred { leg: LegNumber, to: Arc<str> },
    /// The phone of a leg asks for a transfer to whom it reached in another call of its own (REFER
    /// with Replaces, RFC 3891). Its node has checked that the phone is in that dialog.
    ReferredWith { leg: LegNumber, other: CallId },

    // In a flow.
    /// The IVR's action `seq` ended.
    Ivr { seq: u32, result: IvrResult },
    /// The prompts of action `seq` have been heard up to here, in milliseconds. Optional: another
    /// node goes on where they should be by its clock, which is wrong when they began late.
    IvrProgress { seq: u32, offset_ms: u32 },
    /// The caller says something to the action `seq`, which records: it is a message from now on,
    /// however the call ends.
    Spoken { seq: u32 },
    /// The call is about to go to another node, and this is what the action `seq` has gathered of
    /// keys so far: whoever has the call next goes on behind them.
    Typed { seq: u32, digits: Arc<str> },

    // Since version 5.
    /// The node drains, and no SIP transaction of this call is open: it goes to another node, if
    /// [`crate::Center::next_owner`] still names one.
    HandedOver,
    /// The INVITE of a leg to a trunk or a SIP address failed. Replaces [`Self::TrunkFailed`] and
    /// [`Self::LegElsewhere`] where a response came or was waited for.
    InviteFailed { leg: LegNumber, report: Box<InviteFailure> },
    /// The verdict on a [`crate::dialer::Listen`]. A person's greeting ended `ago_ms` before it.
    AnsweredBy { after_screening: bool, answerer: crate::dialer::Answerer, ago_ms: u32 },
    /// The far end is a fax machine: it has sent its calling tone, or offered T.38.
    FaxTone,

    // Since version 6.
    /// A mailbox's beep has ended after the first verdict.
    Beep,
    /// The far end keeps talking after the first verdict, as a mailbox's greeting does.
    TalksOn,
    /// The far end of an answered leg does not respond to a re-INVITE; or it has responded after all.
    LegUnreachable { leg: LegNumber, unreachable: bool },
    /// An agent's phone redirects its call to this number (302).
    Forwarded { leg: LegNumber, to: Arc<str> },
    /// A trusted trunk asks for a transfer to this number, with the Replaces header for the new call if it is attended.
    ReferredByTrunk { leg: LegNumber, to: Arc<str>, replaces: Option<Arc<str>> },

    // Since version 7.
    /// The leg was not invited, because its number is on the do-not-call list, or its campaign may no longer call it.
    OnDoNotCallList { leg: LegNumber },
    /// Before the answer, the network's tones or announcement say why the called party cannot be reached.
    NetworkSays { leg: LegNumber, reason: crate::FailureReason },
    /// The headers of a REFER on this leg give these variables. The report of the transfer follows.
    ReferredVariables { leg: LegNumber, variables: BTreeMap<String, String> },
}

impl Seen {
    /// A far end that hung up or gave up has been let go, whoever has the call.
    pub(super) fn holds_in_any_epoch(&self) -> bool {
        matches!(
            self,
            Self::LegEnded { cause: Cause::HungUp | Cause::Cancelled, .. }
                | Self::LegEndedBefore { cause: Cause::HungUp | Cause::Cancelled, .. }
        )
    }
}
