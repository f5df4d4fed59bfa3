//! What a packet thread does with packets and beats.
//!
//! The path of a relayed packet: one read, the port's machine, the header rewritten in place by
//! the machine of the port that hears it, one write. Decoding happens for those who need
//! samples only: a listener with another codec, the detectors, a conference.

use std::mem;
use std::net::SocketAddr;
use std::time::Duration;

use tandem_media::frame::{FRAME_SAMPLES_8K, FRAME_SAMPLES_MAX, Rate};
use tandem_media::mix::Mixer;
use tandem_media::port::{
    FaxInput, FaxOutput, FaxTransport, Heard, PACKET_BYTES_MAX, Port, PortKey, Refused, Source,
    What,
};
use tandem_media::rtcp::REPORT_BYTES_MAX;
use tandem_media::rtp::DATAGRAM_BYTES_MAX;

use super::event::PortEvent;
use super::local::Packets;
use super::wheel::Beat;
use super::worker::{Worker, slot_mut};

/// How long the housekeeping takes to visit every port: reports, keep-alives, silent peers.
const HOUSEKEEPING: Duration = Duration::from_secs(1);
/// The pieces in which it does so. Recorded packets wait for the next piece, and a crash can take them.
const HOUSEKEEPING_STEPS: u32 = 20;

/// The rates at which somebody may want samples.
const RATES: [Rate; 3] = [Rate::Khz8, Rate::Khz16, Rate::Khz48];

/// What a thread works in.
#[derive(Debug)]
pub(super) struct Buffers {
    /// One byte more than is taken, so that a longer datagram is seen to be longer.
    pub(super) datagram: [u8; DATAGRAM_BYTES_MAX + 1],
    pub(super) local: Packets,
    packet: [u8; PACKET_BYTES_MAX],
    report: [u8; REPORT_BYTES_MAX],
    pcm: Box<[i16; FRAME_SAMPLES_MAX]>,
    mixer: Mixer,
    beats: Vec<Beat>,
}

impl Buffers {
    pub(super) fn new() -> Self {
        Self {
            datagram: [0; DATAGRAM_BYTES_MAX + 1],
            local: Packets::default(),
            packet: [0; PACKET_BYTES_MAX],
            report: [0; REPORT_BYTES_MAX],
            pcm: Box::new([0; FRAME_SAMPLES_MAX]),
            mixer: Mixer::new(),
            beats: Vec::new(),
        }
    }
}

/// A packet's samples.
#[derive(Clone, Copy)]
struct Sound<'a> {
    heard: &'a Heard,
    pcm: &'a [i16],
    rate: Rate,
}

impl Worker {
    /// A socket is readable.
    pub(super) fn handle_ready(&mut self, index: u32, rtcp: bool, buffers: &mut Buffers) {
        let received = self.slot(index).and_then(|slot| slot.receive(rtcp, &mut buffers.datagram));
        let Some((bytes, source)) = received else {
            return;
        };
        self.guard(index, |worker| {
            let datagram = &mut buffers.datagram[..bytes];
            let Some(bytes) = worker.slot(index).and_then(|slot| slot.encryption.receive(datagram))
            else {
                return worker.round.malformed += 1;
            };
            if rtcp {
                worker.handle_rtcp(index, &buffers.datagram[..bytes], source);
            } else {
                worker.handle_rtp(index, bytes, source, buffers);
            }
        });
    }

    /// Peers in this process have sent packets.
    pub(super) fn handle_local(&mut self, buffers: &mut Buffers) {
        let mut packets = mem::take(&mut buffers.local);
        self.local.take(&mut packets);
        for (key, source, packet) in packets.iter() {
            if let Some(index) = self.links.index(key) {
                buffers.datagram[..packet.len()].copy_from_slice(packet);
                self.guard(index, |worker| worker.handle_rtp(index, packet.len(), source, buffers));
            }
        }
        buffers.local = packets;
    }

    /// Those whose 20 ms are over speak.
    pub(super) fn handle_beats(&mut self, buffers: &mut Buffers) {
        let mut beats = mem::take(&mut buffers.beats);
        while self.wheel.take_due(self.now, &mut beats) {
            for beat in &beats {
                match *beat {
                    Beat::Port(index) => {
                        self.guard(index, |worker| worker.tick(index, buffers));
                    }
                    Beat::Conference(conference) => self.mix(conference, buffers),
                }
            }
        }
        buffers.beats = beats;
    }

    /// Visits some ports: reports, keep-alives, silent peers. Hands over what was recorded. Whether it was time to.
    pub(super) fn keep_house(&mut self, buffers: &mut Buffers) -> bool {
        if self.visit_due > self.now {
            return false;
        }
        self.visit_due = self.now + HOUSEKEEPING / HOUSEKEEPING_STEPS;
        self.recorder.flush();
        let slots = self.slots.len();
        for _ in 0..slots.div_ceil(HOUSEKEEPING_STEPS as usize) {
            self.visited = (self.visited + 1) % slots;
            let index = self.visited as u32;
            if self.slot(index).is_some() {
                self.guard(index, |worker| worker.visit(index, buffers));
            }
        }
        true
    }

    pub(super) fn tell_quality(&self, slot: &super::slot::Slot) {
        if let Some(quality) = slot.port.quality().map(Box::new) {
            self.tell(PortEvent::Closed { key: slot.key, quality });
        }
    }

    /// Tells the peer's RTCP that the stream ends.
    pub(super) fn say_goodbye(&mut self, index: u32) {
        let (ntp, now) = (self.ntp(), self.now);
        self.guard(index, |worker| {
            let mut report = [0; REPORT_BYTES_MAX];
            if let Some(slot) = worker.slot(index)
                && let Some(bytes) = slot.port.poll_report(&mut report, ntp, true, now)
            {
                slot.send_rtcp(&report[..bytes]);
            }
        });
    }

    fn handle_rtp(&mut self, index: u32, bytes: usize, source: SocketAddr, buffers: &mut Buffers) {
        let datagram = &buffers.datagram[..bytes];
        let Some(slot) = slot_mut(&mut self.slots, index) else {
            return;
        };
        slot.trip();
        if slot.port.plan().fax.is_some() {
            let key = slot.key;
            if let Some(input) = slot.port.handle_fax(datagram, source, self.now) {
                self.round.packets_in += 1;
                self.pass_fax(index, key, input);
            }
            return;
        }
        let heard = match slot.port.handle_rtp(datagram, source, self.now) {
            Ok(heard) => heard,
            Err(Refused::Rtcp) => return self.handle_rtcp(index, datagram, source),
            Err(Refused::Stray) => return self.round.strays += 1,
            Err(Refused::Malformed) => return self.round.malformed += 1,
            Err(Refused::Stale | Refused::Unwanted) => return,
        };
        self.round.packets_in += 1;
        self.round.lost += u64::from(heard.lost);
        slot.record(&heard, datagram, &mut self.recorder, self.now);
        slot.port.handle_voice(&heard, &datagram[heard.payload.clone()], self.now);
        let listens = slot.port.needs_samples() && heard.what == What::Audio;
        // Back in place below; after a panic the call is linked anew.
        let listeners = mem::take(&mut slot.listeners);
        let mut wanted = [listens, false, false];
        for listener in &listeners {
            self.working = *listener;
            self.relay(*listener, &heard, &mut buffers.datagram[..bytes], &mut wanted);
        }
        if wanted.contains(&true) {
            self.working = index;
            self.decode(&heard, &listeners, &wanted, buffers);
        }
        self.working = index;
        if let Some(slot) = self.slot(index) {
            slot.listeners = listeners;
        }
    }

    /// T.38 goes to the port that this one relays, if there is one. Everything else is for the call's modem.
    fn pass_fax(&mut self, index: u32, key: PortKey, input: FaxInput) {
        let source = self.slot(index).map(|slot| slot.port.plan().source.clone());
        match (input, source) {
            (FaxInput::Udptl(datagram), Some(Source::Relay(other))) => {
                if let Some(other) = self.links.index(other) {
                    self.send_fax(other, vec![FaxOutput::Udptl(datagram)]);
                }
            }
            (input, _) => self.tell(PortEvent::Fax { key, input }),
        }
    }

    /// Passes a packet on to a port that hears it, or notes the rate at which it wants samples.
    fn relay(
        &mut self,
        listener: u32,
        heard: &Heard,
        datagram: &mut [u8],
        wanted: &mut [bool; RATES.len()],
    ) {
        let Some(slot) = slot_mut(&mut self.slots, listener) else {
            return;
        };
        slot.port.handle_early_media(heard, &datagram[heard.payload.clone()], self.now);
        if heard.what == What::Audio && heard.codec != slot.port.plan().codec.kind {
            let rate = slot.port.rate_from(heard.codec);
            wanted[RATES.iter().position(|other| *other == rate).unwrap_or(0)] = true;
            return;
        }
        if let Some(packet) = slot.port.relay(heard, datagram, self.now) {
            let sent = slot.send(&datagram[packet], self.now);
            self.count_sent(sent);
        }
    }

    /// Decodes a packet of the working port once for each rate that somebody wants.
    fn decode(
        &mut self,
        heard: &Heard,
        listeners: &[u32],
        wanted: &[bool; RATES.len()],
        buffers: &mut Buffers,
    ) {
        let Buffers { datagram, packet, pcm, .. } = buffers;
        let payload = &datagram[heard.payload.clone()];
        let (index, now) = (self.working, self.now);
        for (rate, _) in RATES.into_iter().zip(wanted).filter(|(_, wanted)| **wanted) {
            self.working = index;
            let Some(slot) = self.slot(index) else {
                return;
            };
            let Some(pcm) = slot.port.decode(heard, payload, rate, pcm) else {
                continue;
            };
            if rate == Rate::Khz8 && slot.port.needs_samples() {
                slot.port.handle_pcm(pcm, now);
                if slot.port.plan().streams {
                    let key = slot.key;
                    self.tell(PortEvent::Audio { key, pcm: pcm.to_vec() });
                }
            }
            for listener in listeners {
                self.working = *listener;
                self.translate(*listener, &Sound { heard, pcm, rate }, packet);
            }
        }
    }

    /// Encodes samples for a port that speaks another codec and wants them at this rate.
    fn translate(&mut self, listener: u32, sound: &Sound<'_>, packet: &mut [u8; PACKET_BYTES_MAX]) {
        let Sound { heard, pcm, rate } = *sound;
        let now = self.now;
        let Some(slot) = self.slot(listener) else {
            return;
        };
        if slot.port.plan().codec.kind == heard.codec || slot.port.rate_from(heard.codec) != rate {
            return;
        }
        slot.port.translate(heard, pcm, rate);
        while let Some(slot) = self.slot(listener)
            && let Some(bytes) = slot.port.poll_translated(packet, now)
        {
            let sent = slot.send(&packet[..bytes], now);
            self.count_sent(sent);
        }
    }

    pub(super) fn send_fax(&mut self, index: u32, outputs: Vec<FaxOutput>) {
        let now = self.now;
        for output in outputs {
            if let Some(slot) = self.slot(index)
                && let Some(datagram) = slot.port.send_fax(output, now)
            {
                let sent = slot.send(&datagram, now);
                self.count_sent(sent);
            }
        }
    }

    /// The peer told keys by its signalling.
    pub(super) fn handle_keys(&mut self, index: u32, keys: &[char]) {
        let now = self.now;
        if let Some(slot) = self.slot(index) {
            keys.iter().for_each(|key| slot.port.handle_key(*key, now));
        }
    }

    /// A key goes down or up at a port: whoever hears it hears that, each in the form that it takes.
    pub(super) fn pass_key(&mut self, index: u32, press: &mut dyn FnMut(&mut Port)) {
        let Some(slot) = self.slot(index) else {
            return;
        };
        let (key, mut hearers) = (slot.key, slot.listeners.clone());
        if let Some(conference) = slot.port.plan().speaks_in {
            let hears = |party: &&u32| {
                let slot = self.slots.get(**party as usize).and_then(Option::as_ref);
                **party != index
                    && slot.is_some_and(|slot| match &slot.port.plan().source {
                        Source::Mix { without, .. } => !without.contains(&key),
                        Source::Silence
                        | Source::Relay(_)
                        | Source::Early { .. }
                        | Source::Play { .. }
                        | Source::Live(_)
                        | Source::Echo => false,
                    })
            };
            hearers.extend(self.links.parties(conference).iter().filter(hears));
        }
        for hearer in hearers {
            self.guard(hearer, |worker| {
                if let Some(slot) = worker.slot(hearer) {
                    press(&mut slot.port);
                }
            });
        }
    }

    fn handle_rtcp(&mut self, index: u32, datagram: &[u8], source: SocketAddr) {
        let now = self.now;
        if let Some(slot) = self.slot(index)
            && !slot.port.handle_rtcp(datagram, source, now)
        {
            self.round.malformed += 1;
        }
    }

    /// A port makes its packet of 20 ms.
    fn tick(&mut self, index: u32, buffers: &mut Buffers) {
        let now = self.now;
        let Some(slot) = self.slot(index) else {
            return;
        };
        slot.trip();
        if let Some(bytes) = slot.port.handle_tick(&mut buffers.packet, now) {
            let sent = slot.send(&buffers.packet[..bytes], now);
            self.count_sent(sent);
        }
        if let Some(slot) = self.slot(index)
            && !slot.port.needs_ticks()
        {
            slot.ticking = false;
            self.wheel.remove(Beat::Port(index));
        }
    }

    /// A conference makes its packets of 20 ms.
    fn mix(&mut self, conference: u64, buffers: &mut Buffers) {
        let now = self.now;
        let parties = self.links.parties(conference).to_vec();
        let Buffers { mixer, packet, .. } = buffers;
        mixer.begin(FRAME_SAMPLES_8K);
        for party in &parties {
            self.guard(*party, |worker| {
                if let Some(slot) = worker.slot(*party) {
                    slot.trip();
                    let speaks = slot.port.plan().speaks_in == Some(conference);
                    if let Some(voice) = slot.port.take_voice(now).filter(|_| speaks) {
                        mixer.add(voice);
                    }
                }
            });
        }
        for party in &parties {
            self.guard(*party, |worker| {
                let Some(slot) = worker.slot(*party) else {
                    return;
                };
                let Source::Mix { without, .. } = slot.port.plan().source.clone() else {
                    return;
                };
                let left_out = without.iter().filter_map(|key| worker.links.index(*key));
                let left_out: Vec<u32> = left_out.chain([*party]).collect();
                let voices = worker.voices(conference, &left_out);
                let voices: Vec<&[i16]> = voices.iter().map(|voice| &voice[..]).collect();
                let mut pcm = [0; FRAME_SAMPLES_8K];
                mixer.hear(&voices, &mut pcm);
                let Some(slot) = worker.slot(*party) else {
                    return;
                };
                if let Some(bytes) = slot.port.hear_mix(&pcm, packet, now) {
                    let sent = slot.send(&packet[..bytes], now);
                    worker.count_sent(sent);
                }
            });
        }
    }

    /// What those of these ports said that speak in a conference.
    fn voices(&self, conference: u64, ports: &[u32]) -> Vec<[i16; FRAME_SAMPLES_8K]> {
        let ports = ports.iter().filter_map(|index| self.slots.get(*index as usize)?.as_ref());
        let speakers = ports.filter(|slot| slot.port.plan().speaks_in == Some(conference));
        speakers.filter_map(|slot| slot.port.voice().copied()).collect()
    }

    fn visit(&mut self, index: u32, buffers: &mut Buffers) {
        let (now, ntp) = (self.now, self.ntp());
        let Some(slot) = slot_mut(&mut self.slots, index) else {
            return;
        };
        slot.port.handle_timeout(now);
        // A T.38 peer would misread reports and keep-alives.
        if slot.port.plan().fax == Some(FaxTransport::T38) {
            return;
        }
        let news =
            slot.encryption.poll_event().map(|event| PortEvent::Srtp { key: slot.key, event });
        if let Some(bytes) = slot.port.poll_report(&mut buffers.report, ntp, false, now) {
            slot.send_rtcp(&buffers.report[..bytes]);
        }
        if let Some(bytes) = slot.port.keep_alive(&mut buffers.packet, now) {
            let sent = slot.send(&buffers.packet[..bytes], now);
            self.count_sent(sent);
        }
        news.into_iter().for_each(|event| self.tell(event));
    }

    fn count_sent(&mut self, sent: bool) {
        if sent {
            self.round.packets_out += 1;
        } else {
            self.round.unsent += 1;
        }
    }
}
