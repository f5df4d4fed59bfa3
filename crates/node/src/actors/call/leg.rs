//! One leg of a call on this node: its dialog, its port, and its negotiated audio.
//!
//! Translates between the leg state machine of [`tandem_sip`], which reads no SDP, and the media engine, which knows no
//! SIP. It makes no decisions.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Instant;

use tandem_audio::media_engine::{CodecKind, PortKey};
use tandem_center::{AgentId, CallId, Command};
use tandem_settings::stations::Station;
use tandem_sip::leg::{Leg, LegStatus, WrongState, cseq_skip};
use tandem_sip::sdp::{self, Capabilities, Local, Negotiated, SdpError, Versions};
use tandem_sip::wire::{Message, Method, Peer, Request};

use super::super::answered::{Answer, Asked};
use super::invite::Onward;
use super::progress::Progress;
use super::wire::CommittedLeg;
use crate::node::Node;
use crate::trunks::Trunk;

/// A leg that is served here.
#[derive(Debug)]
pub(super) struct LiveLeg {
    pub(super) dialog: Leg,
    pub(super) sip_call_id: String,
    /// Our address that the far end knows.
    pub(super) sip: SocketAddr,
    pub(super) rtp_port: u16,
    pub(super) far: Far,
    /// What it has said about its early media, if we called it.
    pub(super) progress: Progress,
    pub(super) audio: Audio,
    /// The far end's rollover counter of SRTP.
    pub(super) rollover: u32,
    /// The BYE that ended the leg, and the response for its retransmissions after the call is forgotten.
    pub(super) last_answer: Option<(Asked, Answer)>,
    /// A lost node may already have sent the pending answer.
    answered_before: bool,
    /// The state of the check whether the far end is still there.
    pub(super) asked: StillThere,
    /// It has responded to a check, so its silence says little.
    pub(super) was_only_quiet: bool,
    /// The re-INVITE attempts that are left, while the far end does not know our address.
    pub(super) untold: Option<u8>,
    /// The report of the leg's end. It is proposed again while the replicated leg is alive, because it may have
    /// overtaken the arrival and been rejected.
    pub(super) farewell: Option<Command>,
    /// Its INVITE is not committed yet. The leg sends nothing until then.
    pub(super) unsaid: bool,
    /// When its trunk counts as down if it has not responded at all.
    pub(super) unheard_until: Option<Instant>,
    /// The headers that it relays to other legs, and its own route.
    pub(super) onward: Onward,
    /// The trunk at its far end, as it was configured when this actor took the leg.
    pub(super) trunk: Option<Arc<Trunk>>,
    /// The name under which its far end registers. It is needed for the last request, when the call has forgotten the leg.
    pub(super) phone: Option<AgentId>,
    /// When that phone had last registered, as far as the leg has seen.
    pub(super) registered_at_ms: Option<u64>,
}

/// The state of the check on a silent far end.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum StillThere {
    /// It has not been checked.
    Never,
    /// A check is waiting for its response.
    Now,
    /// It has answered: it is only mute.
    Answered,
}

/// What the far end of a leg is doing.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Far {
    /// Nothing is known about it.
    Silent,
    /// It is ringing.
    Ringing,
    /// In a call.
    Talking,
    /// It sent a BYE, which is answered when the end is committed.
    HangsUp,
    /// The call on this leg is over, but its last response may have to be repeated.
    Leaving,
    /// Nothing will be sent any more.
    Gone,
}

impl Far {
    pub(super) fn is_gone(self) -> bool {
        self == Self::Gone
    }
}

/// The state of the offer/answer exchange.
#[derive(Debug, Clone)]
pub(super) struct Audio {
    /// Our last description.
    pub(super) local: Vec<u8>,
    /// The far end's last description; empty while there is none.
    pub(super) remote: Vec<u8>,
    /// The negotiated result.
    pub(super) agreed: Option<Negotiated>,
    /// The versions in our `o=` lines.
    pub(super) versions: Versions,
    /// Offer/answer exchanges so far, for the port's plan.
    pub(super) rounds: u32,
    /// `local` was sent to the caller before our final response.
    pub(super) said: bool,
}

impl Audio {
    pub(super) fn none() -> Self {
        let (local, remote) = (Vec::new(), Vec::new());
        Self { local, remote, agreed: None, versions: Versions::NONE, rounds: 0, said: false }
    }
}

/// Where a leg lives: the node that serves it and the address that it is served at.
#[derive(Debug, Clone, Copy)]
pub(super) struct Here<'a> {
    pub(super) node: &'a Arc<Node>,
    pub(super) station: &'a Station,
}

/// Our side of a description.
pub(super) fn local(station: &Station, port: u16, key: PortKey, version: u64) -> Local {
    Local {
        ip: station.media_name,
        rtp_port: port,
        // One session id for a leg's whole life, here and after an adoption (RFC 3264 §8).
        session_id: key.call ^ u64::from(key.leg),
        version,
        direction: sdp::Direction::SendRecv,
    }
}

/// The capabilities with this codec first.
pub(super) fn prefer(capabilities: &Capabilities, codec: Option<sdp::CodecKind>) -> Capabilities {
    let mut capabilities = capabilities.clone();
    if let Some(codec) = codec {
        capabilities.codecs.sort_by_key(|known| *known != codec);
    }
    capabilities
}

/// What we offer and accept on a leg: the trunk's codecs if it has its own, else the node's.
pub(super) fn capabilities(node: &Node, trunk: Option<&Trunk>) -> Capabilities {
    let mut capabilities = node.capabilities.clone();
    if let Some(trunk) = trunk.filter(|trunk| !trunk.codecs.is_empty()) {
        capabilities.codecs.clone_from(&trunk.codecs);
    }
    capabilities
}

impl LiveLeg {
    /// The far end is this trunk. Its provider may challenge any request of ours, whichever side
    /// began the call. Passwords are not committed, so this is called again after a takeover.
    pub(super) fn set_trunk(&mut self, trunk: Option<Arc<Trunk>>) {
        self.dialog.set_credentials(trunk.as_ref().and_then(|trunk| trunk.credentials.clone()));
        self.trunk = trunk;
    }

    /// Where the leg lives, as its far end sees it.
    pub(super) fn seen(&self, station: &Station) -> Station {
        station.toward(&Peer { local: self.sip, ..self.dialog.peer() })
    }

    /// A leg for a new INVITE, with no description yet.
    pub(super) fn incoming(dialog: Leg, sip: SocketAddr, rtp_port: u16) -> Self {
        Self::new(dialog, sip, rtp_port, Audio::none())
    }

    /// A leg with defaults for all other fields.
    pub(super) fn new(dialog: Leg, sip: SocketAddr, rtp_port: u16, audio: Audio) -> Self {
        Self {
            sip_call_id: dialog.call_id().to_owned(),
            dialog,
            sip,
            rtp_port,
            far: Far::Silent,
            progress: Progress::default(),
            audio,
            rollover: 0,
            last_answer: None,
            answered_before: false,
            asked: StillThere::Never,
            was_only_quiet: false,
            untold: None,
            farewell: None,
            unsaid: false,
            unheard_until: None,
            onward: Onward::default(),
            trunk: None,
            phone: None,
            registered_at_ms: None,
        }
    }

    /// Restores a leg that another actor or node served before. Each epoch of the call has its own range of CSeqs and
    /// SDP versions, because an intermediate owner may have died without committing what it sent.
    pub(super) fn restore(
        now: Instant,
        committed: CommittedLeg,
        epoch: u32,
    ) -> Result<Self, tandem_sip::leg::RestoreError> {
        let CommittedLeg {
            dialog,
            sip_call_id,
            sip,
            rtp_port,
            sdp_local,
            sdp_remote,
            agreed,
            sdp_version,
            rollover,
        } = committed;
        let mut dialog = Leg::restore(now, dialog, cseq_skip(epoch))?;
        dialog.hold_ack();
        dialog.refresh_soon(now);
        let far = match dialog.status() {
            // Early media was agreed on: it rings there, and is heard.
            LegStatus::Calling if agreed.is_some() => Far::Ringing,
            LegStatus::Arriving | LegStatus::Calling | LegStatus::Cancelling => Far::Silent,
            LegStatus::Talking | LegStatus::HangingUp => Far::Talking,
            LegStatus::ByeReceived => Far::HangsUp,
            LegStatus::Over => Far::Leaving,
            LegStatus::Terminated => Far::Gone,
        };
        let (local, remote, said) = (sdp_local, sdp_remote, dialog.has_said_sdp());
        let versions = Versions::adopted(sdp_version, epoch.saturating_add(1));
        let audio = Audio { local, remote, agreed, versions, rounds: 1, said };
        Ok(Self { sip_call_id, far, rollover, ..Self::new(dialog, sip, rtp_port, audio) })
    }

    /// A lost node may have answered the INVITE or re-INVITE. The 200 is sent again, but its ACK is not required,
    /// because it may have gone to that node.
    pub(super) fn was_answered(&mut self) {
        self.answered_before = true;
    }

    /// Sends the answer to a re-INVITE or UPDATE.
    pub(super) fn answer_reoffer(&mut self, now: Instant) {
        let sdp = self.audio.local.clone();
        if self.dialog.has_queued_offer() {
            // Ours gave way to theirs, and would bring back an older version (RFC 3264 §8).
            expected(self.dialog.reoffer(now, sdp.clone()));
        }
        expected(if std::mem::take(&mut self.answered_before) {
            self.dialog.answer_reoffer_again(now, sdp)
        } else {
            self.dialog.answer_reoffer(now, sdp)
        });
    }

    /// The leg as it is now, to be committed.
    pub(super) fn committed(&self, now: Instant) -> CommittedLeg {
        committed(&self.dialog, self, now)
    }

    /// Whether this is another try of a caller whom we have refused: the same Call-ID, and a new
    /// transaction (RFC 3261 §8.1.3.5).
    pub(super) fn is_called_anew(&self, request: &Request) -> bool {
        let is_over = matches!(self.dialog.status(), LegStatus::Over | LegStatus::Terminated);
        is_over
            && *request.method() == Method::Invite
            && request.to_tag().is_none()
            // Excludes an INVITE of ours that is routed back to us.
            && request.from_tag() != Some(self.dialog.local_tag())
            && !self.dialog.owns(request)
    }

    /// Stores this message if it is the 200 to the BYE that ends the leg.
    pub(super) fn keep_last_answer(&mut self, peer: &Peer, bytes: &[u8]) {
        if self.far != Far::HangsUp || !bytes.starts_with(b"SIP/2.0 200") {
            return;
        }
        let response = Message::parse(bytes).ok().and_then(Message::into_response);
        if let Some(response) = response.filter(|response| response.cseq().method == Method::Bye) {
            let answer = Answer::Sent(*peer, bytes.to_vec());
            self.last_answer = Some((Asked::of(&response), answer));
        }
    }

    /// The version of our last description.
    pub(super) fn version(&self) -> u64 {
        self.audio.versions.last()
    }

    /// The codec that was agreed on.
    pub(super) fn codec(&self) -> Option<sdp::CodecKind> {
        self.audio.agreed.as_ref().map(|agreed| agreed.codec.kind)
    }

    /// Sends 100, once.
    pub(super) fn proceed(&mut self, now: Instant) {
        expected(self.dialog.trying(now));
    }

    /// Sends 180.
    pub(super) fn ring(&mut self, now: Instant) {
        if self.dialog.status() == LegStatus::Arriving {
            expected(self.dialog.ring(now, None));
        }
    }

    /// Sends 183 with our SDP, so that the caller hears early media.
    pub(super) fn ring_aloud(&mut self, now: Instant) {
        self.audio.said = true;
        expected(self.dialog.ring(now, Some(self.audio.local.clone())));
    }

    /// Sends 200 with the committed SDP.
    pub(super) fn answer(&mut self, now: Instant) {
        if self.dialog.status() == LegStatus::Arriving {
            self.far = Far::Talking;
            let sdp = self.audio.local.clone();
            expected(if std::mem::take(&mut self.answered_before) {
                self.dialog.answer_again(now, sdp)
            } else {
                self.dialog.answer(now, sdp)
            });
        }
    }

    /// A final refusal.
    pub(super) fn refuse(&mut self, now: Instant, status: u16) {
        if self.dialog.status() == LegStatus::Arriving {
            self.far = Far::Leaving;
            let retry = [("Retry-After", "5")];
            let headers: &[(&str, &str)] = if status == 503 { &retry } else { &[] };
            expected(self.dialog.refuse(now, status, "", headers));
        }
    }

    /// Tells the phone before the BYE that its transfer is committed and the call has left it (RFC 3515 §2.4.4). Does
    /// nothing if the phone sent no REFER.
    pub(super) fn transfer_is_done(&mut self, now: Instant) {
        let _may_be_accepted = self.dialog.accept_refer(now);
        // The phone may have declined the subscription (RFC 4488).
        let _may_be_quiet = self.dialog.notify_refer(now, 200);
    }

    /// Ends the leg, whatever it is doing.
    pub(super) fn end(&mut self, now: Instant) {
        // A caller who was answered can only be released by a BYE, so the 200 is sent again first.
        if self.answered_before {
            self.answer(now);
        }
        match self.dialog.status() {
            LegStatus::ByeReceived => expected(self.dialog.accept_bye(now)),
            LegStatus::Arriving | LegStatus::Calling | LegStatus::Talking => {
                self.dialog.hang_up(now);
            }
            LegStatus::Cancelling | LegStatus::HangingUp | LegStatus::Over => (),
            LegStatus::Terminated => self.far = Far::Gone,
        }
    }

    /// Prepares the answer to the caller's offer, or an offer for a caller who made none.
    pub(super) fn prepare(
        &mut self,
        here: Here<'_>,
        key: PortKey,
        prefer_codec: Option<sdp::CodecKind>,
    ) -> Result<(), SdpError> {
        let prefer_codec = self.said_codec().or(prefer_codec);
        // The same description has the same version (RFC 3264 §8), so that a caller hears the
        // same answer however often it is given (RFC 3261 §13.2.1).
        let is_first = self.audio.local.is_empty();
        let versions = &mut self.audio.versions;
        let version = if is_first { versions.raise() } else { versions.last() };
        let (mut local, mut agreed) = self.describe(here, key, prefer_codec, version)?;
        let in_doubt =
            self.audio.versions.is_doubtful() && self.dialog.status() != LegStatus::Arriving;
        if !is_first && (local != self.audio.local || in_doubt) {
            let next = self.audio.versions.raise();
            (local, agreed) = self.describe(here, key, prefer_codec, next)?;
        }
        self.audio.local = local;
        if agreed.is_some() {
            self.audio.agreed = agreed;
            self.audio.rounds = self.audio.rounds.max(1);
        }
        Ok(())
    }

    /// The codec that the caller was told before our final response: we stay with it, and the node
    /// transcodes if the other leg has another one.
    fn said_codec(&self) -> Option<sdp::CodecKind> {
        let is_arriving = self.dialog.status() == LegStatus::Arriving;
        if !is_arriving || !self.audio.said {
            return None;
        }
        let first = |offer: Vec<sdp::CodecKind>| offer.first().copied();
        self.codec().or_else(|| sdp::offered_codecs(&self.audio.local).ok().and_then(first))
    }

    /// Our description in this version: the answer to the far end's, or an offer where it made
    /// none.
    fn describe(
        &self,
        here: Here<'_>,
        key: PortKey,
        codec: Option<sdp::CodecKind>,
        version: u64,
    ) -> Result<(Vec<u8>, Option<Negotiated>), SdpError> {
        let Here { node, station } = here;
        let local = local(&self.seen(station), self.rtp_port, key, version);
        if self.audio.remote.is_empty() {
            return Ok((self.offer(node, &local, codec), None));
        }
        let capabilities = self.capabilities(node);
        let (answer, agreed) = answer_preferring(&capabilities, &self.audio.remote, &local, codec)
            .inspect_err(|error| self.report_sdp_error(node, error))?;
        Ok((answer, Some(agreed)))
    }

    /// An offer with this codec first. After an earlier description it keeps that one's streams and
    /// payload types (RFC 3264 §8): carriers refuse it otherwise.
    fn offer(&self, node: &Node, local: &Local, codec: Option<sdp::CodecKind>) -> Vec<u8> {
        let capabilities = prefer(&self.capabilities(node), codec);
        sdp::reoffer(&self.audio.local, &capabilities, local)
            .unwrap_or_else(|_none_yet| sdp::offer(&capabilities, local))
    }

    /// Offers what was agreed on once more, from where we are now.
    pub(super) fn offer_again(
        &mut self,
        now: Instant,
        here: Here<'_>,
        key: PortKey,
    ) -> Result<(), WrongState> {
        let version = self.audio.versions.raise();
        let local = local(&self.seen(here.station), self.rtp_port, key, version);
        self.audio.local = self.offer(here.node, &local, self.codec());
        self.dialog.reoffer(now, self.audio.local.clone())
    }

    /// Offers only the codecs that carry a fax.
    pub(super) fn offer_g711(&mut self, now: Instant, here: Here<'_>, key: PortKey) {
        let codecs = vec![sdp::CodecKind::Pcma, sdp::CodecKind::Pcmu];
        let g711 = prefer(&Capabilities { codecs, ..self.capabilities(here.node) }, self.codec());
        let version = self.audio.versions.raise();
        let local = local(&self.seen(here.station), self.rtp_port, key, version);
        self.audio.local = sdp::reoffer(&self.audio.local, &g711, &local)
            .unwrap_or_else(|_| sdp::offer(&g711, &local));
        expected(self.dialog.reoffer(now, self.audio.local.clone()));
    }

    /// Our T.38 description after `before`, in a new version unless it is the one in force.
    pub(super) fn describe_t38(
        &mut self,
        station: &Station,
        key: PortKey,
        before: &[u8],
    ) -> Result<Vec<u8>, SdpError> {
        let mut local = local(&self.seen(station), self.rtp_port, key, self.version());
        if sdp::T38::describe(before, &local)? != self.audio.local {
            local.version = self.audio.versions.raise();
        }
        sdp::T38::describe(before, &local)
    }

    /// Takes the far end's answer to our offer.
    pub(super) fn accept(
        &mut self,
        here: Here<'_>,
        key: PortKey,
        answer: Vec<u8>,
    ) -> Result<(), SdpError> {
        let version = self.audio.versions.last();
        let local = local(&self.seen(here.station), self.rtp_port, key, version);
        let is_early = matches!(self.far, Far::Silent | Far::Ringing);
        let agreed = match self.dialog.local_sdp().filter(|_| is_early).map(<[u8]>::to_vec) {
            // Until our INVITE is answered, only the answer to an UPDATE raises our version.
            Some(first) if version > 1 => self.accept_after_update(first, &answer, &local),
            // Phones that ring together have an offer each, with its own keys.
            Some(own) => sdp::accept(&own, &answer, &local).inspect(|_| self.audio.local = own),
            None => sdp::accept(&self.audio.local, &answer, &local),
        };
        let agreed = agreed.and_then(|agreed| self.check_encryption(agreed));
        let agreed = agreed.inspect_err(|error| self.report_sdp_error(here.node, error))?;
        self.audio.remote = answer;
        self.audio.agreed = Some(agreed);
        self.audio.rounds += 1;
        Ok(())
    }

    /// Reads the SDP of a response to our INVITE after an early UPDATE. The fork that sent the UPDATE
    /// knows our answer to it; every other fork answers the INVITE's offer, `first`.
    fn accept_after_update(
        &mut self,
        first: Vec<u8>,
        theirs: &[u8],
        local: &Local,
    ) -> Result<Negotiated, SdpError> {
        let last = self.audio.local.clone();
        let is_same_fork = sdp::compare_versions(theirs, &self.audio.remote).is_some();
        let (likely, other) = if is_same_fork { (last, first) } else { (first, last) };
        let fits = |ours: Vec<u8>| sdp::accept(&ours, theirs, local).map(|agreed| (ours, agreed));
        let (ours, agreed) = fits(likely).or_else(|_| fits(other))?;
        self.dialog.set_local_sdp(ours.clone());
        self.audio.local = ours;
        Ok(agreed)
    }

    /// Reports a request that had no effect because its challenge could not be answered.
    pub(super) fn warn_of_challenge(&self, call: CallId, method: &Method) {
        let trunk = self.trunk.as_ref().map_or("", |trunk| &*trunk.name);
        let advice = match &self.trunk {
            Some(trunk) if trunk.credentials.is_some() => "check the trunk's user and password",
            Some(_) => "give the trunk a user and a password",
            None => "add its address to the sources of a trunk with a user and a password",
        };
        let peer = self.dialog.peer().remote;
        tracing::warn!(%call, trunk, %peer, %method, "the far end rejects a request in the call as unauthorized: {advice}");
    }
}

/// Answers with this codec if the offer has it and the leg may use it, so that the legs need no
/// transcoding; else with whatever fits.
fn answer_preferring(
    capabilities: &Capabilities,
    offer: &[u8],
    local: &Local,
    codec: Option<sdp::CodecKind>,
) -> Result<(Vec<u8>, Negotiated), SdpError> {
    if let Some(codec) = codec.filter(|codec| capabilities.codecs.contains(codec)) {
        let only = Capabilities { codecs: vec![codec], ..capabilities.clone() };
        if let Ok(answered) = sdp::answer(offer, &only, local) {
            return Ok(answered);
        }
    }
    sdp::answer(offer, capabilities, local)
}

fn committed(dialog: &Leg, leg: &LiveLeg, now: Instant) -> CommittedLeg {
    CommittedLeg {
        dialog: dialog.export(now),
        sip_call_id: leg.sip_call_id.clone(),
        sip: leg.sip,
        rtp_port: leg.rtp_port,
        sdp_local: leg.audio.local.clone(),
        sdp_remote: leg.audio.remote.clone(),
        agreed: leg.audio.agreed.clone(),
        sdp_version: leg.audio.versions.last(),
        rollover: leg.rollover,
    }
}

/// Logs a command that no longer fits the leg's state. The far end acted first, and its event is among the outputs.
pub(super) fn expected(done: Result<(), WrongState>) {
    if let Err(error) = done {
        tracing::debug!(%error, "the far end was faster");
    }
}

/// The media engine's name for a codec of a description.
pub(super) fn engine_codec(kind: sdp::CodecKind) -> CodecKind {
    match kind {
        sdp::CodecKind::Pcmu => CodecKind::Pcmu,
        sdp::CodecKind::Pcma => CodecKind::Pcma,
        sdp::CodecKind::G722 => CodecKind::G722,
        sdp::CodecKind::Opus => CodecKind::Opus,
    }
}
