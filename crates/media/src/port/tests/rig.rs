//! A speaker, two ports joined as the media engine joins them, and a listener, under virtual time.
//!
//! The listener checks every packet that it gets: one SSRC, the agreed payload type, no sequence number
//! twice, and timestamps that neither go back nor leap.

use std::f64::consts::TAU;

use super::*;
use crate::frame::{FRAME_SAMPLES_MAX, PAYLOAD_BYTES_MAX};
use crate::rtp::{sequence_distance, timestamp_distance};

/// See the file.
pub(super) struct Rig {
    pub(super) speaker: Speaker,
    /// The speaker's port.
    pub(super) far: Leg,
    /// The listener's port.
    pub(super) near: Leg,
    /// Packets that the listener got.
    pub(super) packets: usize,
    ms: u32,
    newest: Option<(Header, u32)>,
    /// The sequence numbers that were skipped, and may still come late.
    missing: Vec<u16>,
    decoder: Decoder,
    heard: Vec<i16>,
}

/// A phone that sends a pure tone.
pub(super) struct Speaker {
    pub(super) address: SocketAddr,
    pub(super) header: Header,
    pub(super) ptime_ms: u32,
    /// Its pitch; 0 is packets of silence, and `None` is no packets.
    pub(super) hz: Option<u32>,
    encoder: Encoder,
    due_ms: u32,
}

impl Speaker {
    pub(super) fn uses(&mut self, kind: CodecKind) {
        self.encoder = Encoder::new(kind, Rate::Khz8).unwrap();
    }

    /// Its next packet, with any payload.
    pub(super) fn packet(&mut self, payload_type: u8, payload: &[u8]) -> Vec<u8> {
        let mut datagram = vec![0; 12];
        Header { payload_type, ..self.header }.write(datagram.first_chunk_mut().unwrap());
        datagram.extend(payload);
        self.header.sequence = self.header.sequence.wrapping_add(1);
        datagram
    }

    /// Its next packet of audio, if it sends any.
    pub(super) fn speaks(&mut self) -> Option<Vec<u8>> {
        let kind = self.encoder.kind();
        let ms = if kind == CodecKind::Opus { 20 } else { self.ptime_ms };
        let packet = self.hz.map(|hz| {
            let wave = |at| (TAU * f64::from(hz) * f64::from(at) / 8_000.0).sin() * 8_000.0;
            let pcm: Vec<i16> =
                (self.due_ms * 8..(self.due_ms + ms) * 8).map(|at| wave(at) as i16).collect();
            let mut payload = [0; PAYLOAD_BYTES_MAX];
            let bytes = self.encoder.encode(&pcm, &mut payload).unwrap();
            self.packet(codec(kind).send_payload_type, &payload[..bytes])
        });
        self.header.timestamp = self.header.timestamp.wrapping_add(kind.rtp_timestamp_step(ms));
        self.due_ms += ms;
        packet
    }
}

impl Rig {
    /// Both sides have agreed on this codec, and the speaker may use all others too.
    pub(super) fn new(kind: CodecKind, source: Source) -> Self {
        let (mut far, mut near) = (Leg::new(Source::Silence), Leg::new(source));
        let number = |kind| (codec(kind).receive_payload_type, Format::Audio(kind));
        far.applies(|plan| {
            (plan.codec, plan.also) = (codec(kind), CodecKind::ALL.map(number).into());
        });
        near.applies(|plan| plan.codec = codec(kind));
        let speaker = Speaker {
            address: far.port.destination().unwrap(),
            header: Header { marker: false, payload_type: 0, sequence: 0, timestamp: 0, ssrc: 1 },
            ptime_ms: 20,
            hz: Some(700),
            encoder: Encoder::new(kind, Rate::Khz8).unwrap(),
            due_ms: 0,
        };
        let decoder = Decoder::new(kind, Rate::Khz8).unwrap();
        let (missing, heard) = (Vec::new(), Vec::new());
        Self { speaker, far, near, packets: 0, ms: 0, newest: None, missing, decoder, heard }
    }

    /// Lets time pass, and returns the samples that the listener got meanwhile.
    pub(super) fn runs(&mut self, ms: u32) -> Vec<i16> {
        self.heard.clear();
        for _ in 0..ms / 10 {
            if self.speaker.due_ms <= self.ms
                && let Some(packet) = self.speaker.speaks()
            {
                self.arrives(packet);
            }
            if self.ms.is_multiple_of(20) {
                self.beats();
            }
            self.ms += 10;
            self.far.after_ms(10);
            self.near.after_ms(10);
        }
        std::mem::take(&mut self.heard)
    }

    /// The listener hears this pitch for so long without a gap; 0 is silent packets.
    #[track_caller]
    pub(super) fn hears(&mut self, hz: u32, ms: u32) {
        let pcm = self.runs(ms);
        // Up to one packet of the speaker is on its way when the time is over.
        let slack = if self.speaker.ptime_ms == 20 { 0 } else { self.speaker.ptime_ms.max(20) };
        let heard_ms = pcm.len() as u32 / 8;
        assert!(heard_ms.abs_diff(ms) <= slack, "{heard_ms} ms of audio in {ms} ms");
        let loud: Vec<i16> = pcm.iter().copied().filter(|it| it.unsigned_abs() > 500).collect();
        let crossings = loud.windows(2).filter(|pair| (pair[0] < 0) != (pair[1] < 0)).count();
        let pitch = crossings as u32 * 500 / heard_ms;
        assert!(pitch.abs_diff(hz) <= hz / 8, "{pitch} Hz instead of {hz} Hz");
    }

    /// A packet of the speaker reaches its port.
    pub(super) fn arrives(&mut self, mut datagram: Vec<u8>) {
        let (far, near, now) = (&mut self.far.port, &mut self.near.port, self.near.now);
        let Ok(heard) = far.handle_rtp(&datagram, self.speaker.address, now) else { return };
        let payload = datagram[heard.payload.clone()].to_vec();
        far.handle_voice(&heard, &payload, now);
        if !matches!(near.plan().source, Source::Relay(_) | Source::Early { .. }) {
            return;
        }
        near.handle_early_media(&heard, &payload, now);
        if heard.what != What::Audio || heard.codec == near.plan().codec.kind {
            let sent = near.relay(&heard, &mut datagram, now);
            return sent.into_iter().for_each(|sent| self.gets(&datagram[sent]));
        }
        let (rate, mut pcm) = (near.rate_from(heard.codec), [0; FRAME_SAMPLES_MAX]);
        let Some(pcm) = far.decode(&heard, &payload, rate, &mut pcm) else { return };
        near.translate(&heard, pcm, rate);
        let mut out = [0; PACKET_BYTES_MAX];
        while let Some(bytes) = self.near.port.poll_translated(&mut out, now) {
            self.gets(&out[..bytes]);
        }
    }

    fn beats(&mut self) {
        let (near, now) = (&mut self.near.port, self.near.now);
        let mut out = [0; PACKET_BYTES_MAX];
        if near.needs_ticks()
            && let Some(bytes) = near.handle_tick(&mut out, now)
        {
            self.gets(&out[..bytes]);
        }
        if let Some(voice) = self.far.port.take_voice(now)
            && let Some(bytes) = self.near.port.hear_mix(voice, &mut out, now)
        {
            self.gets(&out[..bytes]);
        }
    }

    fn gets(&mut self, packet: &[u8]) {
        let (header, payload) = read(packet);
        let agreed = self.near.port.plan().codec;
        assert_eq!(header.ssrc, 9);
        self.packets += 1;
        self.follows(header);
        // Comfort noise and keys.
        if [13, 101].contains(&header.payload_type) {
            return;
        }
        assert_eq!(header.payload_type, agreed.send_payload_type);
        if self.decoder.kind() != agreed.kind {
            self.decoder = Decoder::new(agreed.kind, Rate::Khz8).unwrap();
        }
        let mut pcm = [0; FRAME_SAMPLES_MAX];
        let samples = self.decoder.decode(&payload, &mut pcm).unwrap();
        self.heard.extend(&pcm[..samples]);
    }

    fn follows(&mut self, header: Header) {
        if let Some((newest, at_ms)) = self.newest {
            let distance = sequence_distance(newest.sequence, header.sequence);
            if distance <= 0 {
                let missed = self.missing.iter().position(|number| *number == header.sequence);
                self.missing.remove(missed.expect("a sequence number is used once"));
                return;
            }
            assert!(distance < 3_000, "{newest:?}, then {header:?}");
            let skipped = 1..distance.unsigned_abs();
            self.missing.extend(skipped.map(|step| newest.sequence.wrapping_add(step)));
            let ticks = timestamp_distance(newest.timestamp, header.timestamp);
            // The packets of a key all have the timestamp of its beginning, perhaps on another clock.
            let ms_max = if newest.payload_type == 101 { 6_000 } else { self.ms - at_ms + 600 };
            let ticks_max = self.near.port.plan().codec.kind.rtp_timestamp_step(ms_max) as i32;
            assert!((0..=ticks_max).contains(&ticks), "{newest:?}, then {header:?}");
        }
        self.newest = Some((header, self.ms));
    }
}
