//! What each leg's port does, described in full whenever anything changes.
//!
//! Owns the translation of what a leg should hear ([`Hears`]) and of what was agreed on for it
//! into a [`PortPlan`]. The media engine makes the difference from what the port does already.

use std::collections::BTreeSet;
use std::path::PathBuf;

use tandem_audio::media_engine;
use tandem_audio::media_engine::{
    Awaited, CodecSpec, EventSpec, Format, PortPlan, RecordTap, SendDigits, Source, Verdict,
};
use tandem_audio::recordings::PartId;
use tandem_center::call::Keys;
use tandem_center::dialer::Answerer;
use tandem_center::{Direction, Hears, LegNumber, Notice, RecordingId, Role, Seen, Wants};
use tandem_settings::config::trunk::Dtmf;
use tandem_sip::leg::LegStatus;
use tandem_sip::sdp::{self, Meaning, Negotiated};

use super::State;
use super::early_media::HEARS_NETWORKS;
use super::leg::{Far, LiveLeg, engine_codec};
use super::progress::Progress;
use super::reconcile::port_key;

/// The playback ids of music and ringback. Actions of a flow count up from 0.
const MUSIC: u64 = u64::MAX;
const RINGBACK: u64 = u64::MAX - 1;

impl State {
    /// Describes all ports again.
    pub(super) fn refresh_audio(&self) {
        if let Some(call) = &self.call {
            self.arrange_audio(&call.wants());
        }
    }

    /// Describes what each leg hears.
    pub(super) fn arrange_audio(&self, wants: &Wants) {
        let speakers: BTreeSet<LegNumber> = (wants.media.iter())
            .filter(|(number, hears)| self.is_mixed(**number, hears))
            .flat_map(|(_, hears)| hears.voices())
            .collect();
        let mut plans = Vec::new();
        for (&number, leg) in &self.legs {
            let Some(agreed) = &leg.audio.agreed else {
                self.watch_without_port(number, leg);
                continue;
            };
            let Some(hears) = wants.media.get(&number) else { continue };
            if matches!(hears, Hears::Ringback | Hears::Music) && self.plays_own_ringback(leg) {
                continue;
            }
            let plan = PortPlan {
                remote: Some(agreed.remote_rtp),
                remote_rtcp: agreed.remote_rtcp,
                negotiation: leg.audio.rounds,
                srtp: agreed.srtp.map(crate::call_encryption::engine_keys),
                rollover: leg.rollover,
                also: may_send(agreed, leg),
                events: agreed.telephone_event.map(|event| EventSpec {
                    payload_type: event.send_payload_type,
                    clock_hz: event.clock_rate,
                }),
                signals_keys: self.wants_info(number),
                direction: direction(agreed),
                source: self.source(number, hears, &speakers),
                speaks_in: speakers.contains(&number).then(|| self.conference()),
                hears_tones: self.node.in_band_dtmf
                    && agreed.telephone_event.is_none()
                    && self.tones_count(number, wants),
                detects: self.awaited(number, wants),
                streams: self.transcribed.contains_key(&number)
                    || self.greeting.stream(number).is_some()
                    || self.needs_early_audio(number)
                    || number == self.served() && self.performer.needs_audio(),
                lowered: number == self.served() && self.performer.is_interrupted(),
                mutes_keys: self.mutes_keys(number),
                patience: self.patience(leg),
                patience_if_steady: self.patience_with_agent(number, leg),
                record: wants
                    .record
                    .as_ref()
                    .filter(|_| !wants.off_record.contains(&number))
                    .map(|recording| self.tap(recording, number)),
                digits: wants
                    .keys
                    .get(&number)
                    .map(|Keys { seq, keys, .. }| SendDigits { seq: *seq, digits: keys.clone() }),
                ..PortPlan::new(codec(agreed))
            };
            let plan = self.fax_plan(number, plan);
            plans.push((port_key(self.id, number), plan));
        }
        self.node.engine.apply_under(self.local.is_none().then_some(self.confirmed), plans);
    }

    /// Whether this is a caller who has no SDP of ours, and so makes the tone itself (RFC 3960 §3.2). Only the actor that got the
    /// INVITE can know, because a 183 leaves before its commit.
    fn plays_own_ringback(&self, leg: &LiveLeg) -> bool {
        self.invited.is_some()
            && leg.dialog.status() == LegStatus::Arriving
            && !leg.dialog.has_said_sdp()
    }

    /// Reports who has answered. The centre ignores a verdict that it no longer waits for.
    pub(super) fn answered_by(&self, awaited: Awaited, verdict: Verdict) {
        let (answerer, ago_ms) = match verdict {
            Verdict::Person { ago_ms } => (Answerer::Person, ago_ms),
            Verdict::Mailbox if matches!(awaited, Awaited::BeepOrSpeech | Awaited::BeepOnly) => {
                return self.propose(Seen::Beep.of(self.id));
            }
            Verdict::TalksOn => return self.propose(Seen::TalksOn.of(self.id)),
            Verdict::Mailbox => (Answerer::Mailbox, 0),
            Verdict::Unsure { ago_ms } => (Answerer::Screening, ago_ms),
            Verdict::Menu => (Answerer::Menu, 0),
            Verdict::DeadNumber if self.node.version() >= HEARS_NETWORKS => {
                (Answerer::DeadNumber, 0)
            }
            Verdict::Unavailable | Verdict::DeadNumber | Verdict::Congestion | Verdict::Busy => {
                (Answerer::Unavailable, 0)
            }
            Verdict::Sound => return,
        };
        let after_screening = awaited == Awaited::AfterScreening;
        self.propose(Seen::AnsweredBy { after_screening, answerer, ago_ms }.of(self.id));
    }

    /// Whether to detect in-band DTMF: only if digits are wanted, or an outside listener may be a program that
    /// understands only events. The filters cost more than all the rest of a port.
    fn tones_count(&self, number: LegNumber, wants: &Wants) -> bool {
        let is_program = |role: &Role| matches!(role, Role::Trunk(_) | Role::Target);
        let takes_events = |leg: &LiveLeg| {
            leg.audio.agreed.as_ref().is_some_and(|agreed| agreed.telephone_event.is_some())
        };
        wants.act.is_some()
            || self.awaits_key(number)
            || wants.media.iter().any(|(hearer, hears)| {
                let role = self.call.as_ref().and_then(|call| call.legs.get(hearer));
                hears.voices().any(|voice| voice == number)
                    && role.is_some_and(|leg| is_program(&leg.role))
                    && (self.legs.get(hearer).is_some_and(takes_events) || self.wants_info(*hearer))
            })
    }

    /// Whether a leg is on a trunk that takes keys in INFO only.
    fn wants_info(&self, number: LegNumber) -> bool {
        let trunk =
            self.call.as_ref().and_then(|call| match call.legs.get(&number)?.reached_as() {
                Role::Trunk(name) => Some(name),
                Role::Caller => call.came_by.clone(),
                Role::Agent(_) | Role::Target => None,
            });
        trunk.is_some_and(|name| {
            self.node.in_force().routes.trunk(&name).is_some_and(|trunk| trunk.dtmf == Dtmf::Info)
        })
    }

    /// Agents and supervisors get no keys while the recording is paused. A payment line in the conference still does.
    fn mutes_keys(&self, number: LegNumber) -> bool {
        let paused = self.call.as_ref().filter(|call| call.recording_paused);
        paused.and_then(|call| call.legs.get(&number)?.role.agent()).is_some()
    }

    /// Relayed packets are not decoded, so a leg that must not hear tones gets even a single voice from the mixer.
    fn is_mixed(&self, number: LegNumber, hears: &Hears) -> bool {
        matches!(hears, Hears::Mix(_)) || self.mutes_keys(number)
    }

    /// A call is in one conference at most: its own.
    fn conference(&self) -> u64 {
        port_key(self.id, LegNumber::FIRST).call
    }

    fn source(&self, me: LegNumber, hears: &Hears, speakers: &BTreeSet<LegNumber>) -> Source {
        match hears {
            Hears::Nothing => Source::Silence,
            Hears::Leg(number) if !self.is_mixed(me, hears) => {
                Source::Relay(port_key(self.id, *number))
            }
            Hears::Leg(_) | Hears::Mix(_) => {
                let legs: BTreeSet<LegNumber> = hears.voices().collect();
                let left_out = speakers.difference(&legs).filter(|number| **number != me);
                let without = left_out.map(|number| port_key(self.id, *number)).collect();
                Source::Mix { conference: self.conference(), without }
            }
            Hears::Music => self.music(),
            Hears::Notice(notice @ Notice::Reconnecting) => {
                self.notice(me, *notice).unwrap_or_else(|| self.music())
            }
            Hears::Notice(notice @ Notice::PressToAccept) => {
                self.notice(me, *notice).unwrap_or(Source::Silence)
            }
            Hears::Ringback => match self.early_leg() {
                Some((number, leg)) => Source::Early {
                    from: port_key(self.id, number),
                    ringback: self.node.ringback(),
                    alerting: leg.progress.alerting,
                },
                None => repeated(RINGBACK, &self.node.ringback()),
            },
            Hears::Prompts { .. } => self.performer.source(),
            Hears::Echo => Source::Echo,
        }
    }

    fn music(&self) -> Source {
        self.own_music().unwrap_or_else(|| repeated(MUSIC, &self.node.music))
    }

    /// A leg that is not answered but may send early media: its tones and announcements are better
    /// than ours.
    fn early_leg(&self) -> Option<(LegNumber, &LiveLeg)> {
        let is_early = |leg: &LiveLeg| {
            leg.audio.agreed.is_some() && leg.far == Far::Ringing && !leg.progress.barred
        };
        // What a mobile network tells whoever calls an agent is not for the customer.
        self.legs
            .iter()
            .find(|(number, leg)| is_early(leg) && !self.awaits_key(**number))
            .map(|(number, leg)| (*number, leg))
    }

    /// Reads what a message says about the early media of a leg that we are calling.
    pub(super) fn note_progress(&mut self, number: LegNumber, read: impl FnOnce(&mut Progress)) {
        let is_called = |leg: &&mut LiveLeg| leg.dialog.status() == LegStatus::Calling;
        let Some(leg) = self.legs.get_mut(&number).filter(is_called) else { return };
        let before = leg.progress.clone();
        read(&mut leg.progress);
        if leg.progress != before && leg.audio.agreed.is_some() {
            self.refresh_audio();
        }
    }

    /// The caller's side is the left channel, everybody else the right one. What an agent dialled
    /// and transferred keeps the customer on the right.
    pub(super) fn tap(&self, recording: &RecordingId, number: LegNumber) -> RecordTap {
        let epoch = self.call.as_ref().map_or(0, |call| call.epoch);
        let is_left = self.call.as_ref().is_none_or(|call| match call.direction {
            Direction::Inbound => number == call.called_back.unwrap_or(LegNumber::FIRST),
            Direction::Outbound if call.served == LegNumber::FIRST => number == LegNumber::FIRST,
            Direction::Outbound => number != call.served,
        });
        let path: PathBuf = self.node.recordings.path(&PartId::first(recording, epoch));
        RecordTap { path, channel: u8::from(!is_left), epoch }
    }
}

fn repeated(seq: u64, clip: &media_engine::Clip) -> Source {
    Source::Play { seq, clips: vec![clip.clone()], repeat: true, from_ms: 0 }
}

/// What the far end may send besides the codec that was chosen.
fn may_send(agreed: &Negotiated, leg: &LiveLeg) -> Vec<(u8, Format)> {
    let formats = if agreed.may_send.is_empty() {
        // The leg was committed before this field existed.
        sdp::may_send(&leg.audio.local, &leg.audio.remote)
    } else {
        agreed.may_send.clone()
    };
    let format = |meaning| match meaning {
        Meaning::Codec(kind) => Format::Audio(engine_codec(kind)),
        Meaning::Event(_) => Format::Event,
    };
    formats.into_iter().map(|(number, meaning)| (number, format(meaning))).collect()
}

fn codec(agreed: &Negotiated) -> CodecSpec {
    CodecSpec {
        kind: engine_codec(agreed.codec.kind),
        send_payload_type: agreed.codec.send_payload_type,
        receive_payload_type: agreed.codec.receive_payload_type,
        ptime_ms: agreed.ptime_ms,
    }
}

fn direction(agreed: &Negotiated) -> media_engine::Direction {
    match agreed.direction {
        sdp::Direction::SendRecv => media_engine::Direction::SendReceive,
        sdp::Direction::SendOnly => media_engine::Direction::SendOnly,
        sdp::Direction::RecvOnly => media_engine::Direction::ReceiveOnly,
        sdp::Direction::Inactive => media_engine::Direction::Inactive,
    }
}
