//! A call's fax: listening for the calling tone, and moving the call to T.38 or G.711 for the modem.
//!
//! The modem always starts in audio, so a refused re-INVITE needs no fallback. Its state cannot move to another node: an
//! actor that finds a fax in progress ends the call, and the fax feature goes on from the committed pages.
//!
//! A fax between two parties needs no modem: see [`relay`].

mod relay;

use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_center::flow::{Action, FlowName, IvrResult};
use tandem_center::numbering::is_number;
use tandem_center::{LegNumber, Seen, Wants};
use tandem_host::fax::FaxCall;
use tandem_media::fax_tone::FaxToneDetector;
use tandem_media::port::{FaxInput, FaxTransport, PortPlan};
use tandem_modem_api::{Mode, ToModem};
use tandem_sip::sdp::{CodecKind, T38};
use tokio::sync::mpsc;

use super::leg::{Here, expected};
use super::reconcile::port_key;
use super::{Message, State};
use crate::fax::FaxLeg;

/// How long a flow listens for the tone, which comes every 3.5 s.
const LISTEN_FOR: Duration = Duration::from_secs(30);

/// When the receiver and the sender offer T.38. The receiver goes first, and both are ahead of the first T.30 command.
const OFFER_AFTER: [Duration; 2] = [Duration::from_millis(500), Duration::from_secs(3)];

/// How long the far end's T.38 offer may wait for the modem. Then it is refused.
const OFFER_WAITS: Duration = Duration::from_secs(15);

/// A message to a call's actor about its fax.
#[derive(Debug)]
pub enum FaxMessage {
    /// The modem runs.
    Started { modem: mpsc::Sender<ToModem>, mode: Mode },
    /// It is our turn to offer T.38.
    Offer,
    /// The far end's offer has waited long enough.
    OfferExpired,
    /// A page is through.
    Page,
    /// The modem has ended.
    Ended { failure: Option<String> },
    /// The feature has recorded the outcome, so the call can end.
    Done,
    /// T.38 between two parties may need a next step.
    FollowRelay,
}

#[derive(Debug, Default)]
pub(super) struct Fax {
    /// The flow for which it was last decided whether to listen.
    flow: Option<FlowName>,
    listening: Option<(FaxToneDetector, Instant)>,
    /// A T.38 offer that came before the modem. Only the modem's mode says how to answer it.
    early_offer: Option<Vec<u8>>,
    line: Option<Box<Line>>,
    relay: relay::Relay,
}

#[derive(Debug)]
struct Line {
    /// None once the far end has left T.38, which ends the fax.
    modem: Option<mpsc::Sender<ToModem>>,
    mode: Mode,
    t38: Option<T38>,
    /// Our T.38 offer, until it is answered.
    offer: Option<Vec<u8>>,
    result: IvrResult,
}

impl Fax {
    pub(super) fn is_running(&self) -> bool {
        self.line.is_some()
    }

    /// The plan for the far end's port.
    pub(super) fn plan(&self, voice: PortPlan) -> PortPlan {
        let Some(line) = &self.line else {
            return PortPlan { streams: voice.streams || self.listening.is_some(), ..voice };
        };
        let (fax, remote) = match line.t38 {
            Some(t38) => (FaxTransport::T38, Some(t38.remote)),
            None => (FaxTransport::G711, voice.remote),
        };
        // T.30 has its own timers, and a receiver is silent for whole pages.
        PortPlan { fax: Some(fax), remote, patience: None, ..voice }
    }

    pub(super) fn handle_input(&self, input: FaxInput) {
        let Some(line) = &self.line else { return };
        line.tell(match input {
            FaxInput::Audio { sequence, timestamp, pcm } => {
                ToModem::Audio { sequence, timestamp, pcm }
            }
            FaxInput::Udptl(datagram) => ToModem::Udptl(datagram),
        });
    }
}

impl Line {
    fn tell(&self, message: ToModem) {
        drop(self.modem.as_ref().map(|modem| modem.try_send(message)));
    }

    fn use_t38(&mut self, t38: T38) {
        let T38 { bit_rate_max, datagram_bytes_max, .. } = t38;
        self.tell(ToModem::UseT38 { bit_rate_max, datagram_bytes_max });
        (self.t38, self.offer) = (Some(t38), None);
    }
}

impl State {
    /// The plan for a leg's port, as its fax needs it.
    pub(super) fn fax_plan(&self, number: LegNumber, voice: PortPlan) -> PortPlan {
        let plan = if self.fax.is_running() { voice } else { self.relay_plan(number, voice) };
        if number == self.served() { self.fax.plan(plan) } else { plan }
    }

    /// Gives the call to the fax feature.
    pub(super) fn begin_fax(&mut self, seq: u32, channel: &str, resumes: bool) {
        let Some(call) = self.call.as_ref().filter(|_| !resumes) else {
            return self.act_ended(seq, failed("the fax was interrupted by a takeover"));
        };
        let number =
            if call.served == LegNumber::FIRST { &call.caller.number } else { &call.called };
        let leg = FaxLeg {
            node: Arc::clone(&self.node),
            actor: self.me.clone(),
            port: port_key(self.id, call.served),
        };
        let fax = FaxCall {
            call: self.id,
            channel: channel.to_owned(),
            number: is_number(number)
                .then(|| self.node.in_force().config.numbering().rule().normal(number)),
            is_outbound: call.sends_fax(),
            line: Arc::new(leg.clone()),
        };
        let running =
            self.node.features.services.iter().find_map(|of| of.fax(&self.node.host(), &fax));
        tokio::spawn(async move {
            if let Some(running) = running {
                let _a_panic_ends_the_call_too = tokio::spawn(running).await;
            }
            leg.tell(FaxMessage::Done);
        });
    }

    /// Ends the modem with its step, and listens for the tone in each flow that asks for it.
    pub(super) fn follow_fax(&mut self, now: Instant, wants: &Wants) {
        if wants.act.is_none() {
            self.fax.line = None;
        }
        self.follow_relay(now);
        let Some(call) = self.call.as_ref().filter(|call| call.answered.is_some()) else { return };
        if call.flow != self.fax.flow {
            self.fax.flow.clone_from(&call.flow);
            self.fax.listening =
                self.detects_fax().then(|| (FaxToneDetector::default(), now + LISTEN_FOR));
        }
    }

    pub(super) fn listen_for_fax(&mut self, pcm: &[i16]) {
        let Some((detector, until)) = &mut self.fax.listening else { return };
        if detector.handle_pcm(pcm) {
            self.propose(Seen::FaxTone.of(self.id));
        } else if *until < Instant::now() {
            self.fax.listening = None;
            self.refresh_audio();
        }
    }

    pub(super) fn handle_fax(&mut self, now: Instant, message: FaxMessage) {
        let number = self.served();
        match (message, self.fax_seq()) {
            (FaxMessage::OfferExpired, _) => {
                if let Some(leg) = self.fax.early_offer.take().and(self.legs.get_mut(&number)) {
                    expected(leg.dialog.refuse_reoffer(now, 488));
                }
            }
            (FaxMessage::FollowRelay, _) => self.follow_relay(now),
            (_, None) => {}
            (FaxMessage::Started { modem, mode }, _) => self.modem_started(now, modem, mode),
            (FaxMessage::Offer, _) => self.offer_t38(now),
            // A fax may take longer than any other action.
            (FaxMessage::Page, Some(seq)) => {
                self.propose(Seen::IvrProgress { seq, offset_ms: 0 }.of(self.id));
            }
            (FaxMessage::Ended { failure }, _) => {
                if let Some(line) = &mut self.fax.line {
                    line.result = failure.as_deref().map_or(IvrResult::Finished, failed);
                }
            }
            (FaxMessage::Done, Some(seq)) => {
                let result = self.fax.line.as_ref().map(|line| line.result.clone());
                self.act_ended(seq, result.unwrap_or_else(|| failed("the fax did not start")));
            }
        }
    }

    /// Takes a re-INVITE that concerns T.38. False if it is to be answered as audio.
    pub(super) fn fax_reoffered(
        &mut self,
        now: Instant,
        number: LegNumber,
        sdp: Option<&[u8]>,
    ) -> bool {
        self.modem_reoffered(now, number, sdp)
            || !self.fax.is_running() && self.relay_reoffered(now, number, sdp)
    }

    fn modem_reoffered(&mut self, now: Instant, number: LegNumber, sdp: Option<&[u8]>) -> bool {
        if number != self.served() {
            return false;
        }
        let offered = sdp.and_then(T38::find);
        let Some(line) = &mut self.fax.line else {
            let is_fax = offered.is_some() && (self.fax_seq().is_some() || self.detects_fax());
            if is_fax {
                self.fax.early_offer = sdp.map(<[u8]>::to_vec);
                self.propose(Seen::FaxTone.of(self.id));
                drop(self.me.send_after(OFFER_WAITS, || Message::Fax(FaxMessage::OfferExpired)));
            }
            return is_fax;
        };
        let Some(leg) = self.legs.get_mut(&number) else { return false };
        match (sdp, offered.filter(|_| line.mode == Mode::T38)) {
            (Some(offer), Some(t38)) => {
                let Ok(answer) = leg.describe_t38(&self.station, port_key(self.id, number), offer)
                else {
                    return false;
                };
                (leg.audio.local, leg.audio.remote) = (answer, offer.to_vec());
                leg.audio.rounds += 1;
                line.use_t38(t38);
            }
            // A session refresh.
            (None, _) if line.t38.is_some() => {}
            (Some(_) | None, _) => {
                if line.t38.take().is_some() {
                    line.modem = None;
                }
                return false;
            }
        }
        // No commit comes first, because no other node could go on with this stream.
        leg.answer_reoffer(now);
        self.refresh_audio();
        true
    }

    /// Takes the answer to a T.38 offer of ours. False if it answers something else.
    pub(super) fn fax_answered(&mut self, now: Instant, number: LegNumber, answer: &[u8]) -> bool {
        if !self.fax.is_running() {
            return self.relay_answered(now, number, answer);
        }
        let is_served = number == self.served();
        let line = self
            .fax
            .line
            .as_mut()
            .filter(|line| is_served && (line.offer.is_some() || line.t38.is_some()));
        let Some((line, leg)) = line.zip(self.legs.get_mut(&number)) else { return false };
        let offer = line.offer.take();
        if let Some(t38) = T38::find(answer) {
            leg.audio.local = offer.unwrap_or_else(|| leg.audio.local.clone());
            leg.audio.remote = answer.to_vec();
            leg.audio.rounds += 1;
            line.use_t38(t38);
            self.refresh_audio();
        } else if offer.is_some() {
            // A 200 that declines the stream leaves the call without any.
            leg.offer_g711(
                now,
                Here { node: &self.node, station: &self.station },
                port_key(self.id, number),
            );
        }
        true
    }

    /// A re-INVITE of ours was refused, and the audio goes on as before.
    pub(super) fn fax_refused(&mut self, now: Instant, number: LegNumber, status: u16) {
        self.relay_refused(now, number, status);
        if self.fax.line.as_mut().is_some_and(|line| line.offer.take().is_some()) {
            self.ensure_g711(now);
        }
    }

    fn modem_started(&mut self, now: Instant, modem: mpsc::Sender<ToModem>, mode: Mode) {
        // T.38 has no encryption.
        let is_encrypted = self.legs.get(&self.served()).is_some_and(|leg| leg.is_encrypted());
        let mode = if is_encrypted { Mode::G711 } else { mode };
        let (modem, result) = (Some(modem), failed("the fax was stopped"));
        self.fax.line = Some(Box::new(Line { modem, mode, t38: None, offer: None, result }));
        if let Some(offer) = self.fax.early_offer.take() {
            self.far_reoffers(now, self.served(), Some(offer));
        }
        if mode == Mode::T38 {
            let sends = self.call.as_ref().is_some_and(|call| call.sends_fax());
            drop(
                self.me.send_after(OFFER_AFTER[usize::from(sends)], || {
                    Message::Fax(FaxMessage::Offer)
                }),
            );
        } else {
            self.ensure_g711(now);
        }
        self.refresh_audio();
    }

    fn offer_t38(&mut self, now: Instant) {
        let number = self.served();
        let line = self.fax.line.as_mut().filter(|line| line.t38.is_none() && line.modem.is_some());
        let Some((line, leg)) = line.zip(self.legs.get_mut(&number)) else { return };
        let last = leg.audio.local.clone();
        let offer = leg.describe_t38(&self.station, port_key(self.id, number), &last).ok();
        line.offer = offer.filter(|offer| leg.dialog.reoffer(now, offer.clone()).is_ok());
    }

    /// No other codec carries a modem's signal.
    fn ensure_g711(&mut self, now: Instant) {
        let number = self.served();
        let Some(leg) = self.legs.get_mut(&number) else { return };
        if matches!(leg.codec(), Some(CodecKind::G722 | CodecKind::Opus)) {
            leg.offer_g711(
                now,
                Here { node: &self.node, station: &self.station },
                port_key(self.id, number),
            );
        }
    }

    fn fax_seq(&self) -> Option<u32> {
        let act = self.call.as_ref()?.act()?;
        matches!(act.action, Action::Fax { .. }).then_some(act.seq)
    }

    fn detects_fax(&self) -> bool {
        let Some(call) = &self.call else { return false };
        self.node.replica.read_local(|machine| machine.center().detects_fax(call))
    }
}

fn failed(reason: &str) -> IvrResult {
    IvrResult::Failed { reason: reason.to_owned() }
}
