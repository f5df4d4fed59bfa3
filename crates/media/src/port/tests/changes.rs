//! Whatever changes in a stream, the listener soon hears the speaker again.
//!
//! `TANDEM_SEEDS` sets the number of random calls, and `TANDEM_SEED` the first of them.

use super::rig::Rig;
use super::*;
use crate::testing::Random;

/// Rounds of a random call. Each has up to three changes in quick succession.
const ROUNDS: usize = 12;

#[test]
fn no_change_of_codec_costs_a_packet_whatever_the_sequence_numbers_are() {
    for (from, to) in CodecKind::ALL.into_iter().flat_map(|a| CodecKind::ALL.map(|b| (a, b))) {
        for sequence in [0, 20_000, 40_000, 65_530] {
            for change in [Change::SpeakerReinvites, Change::SecondCodec, Change::ListenerReinvites]
            {
                let mut call = Rig::new(from, Source::Relay(PEER));
                call.speaker.header.sequence = sequence;
                call.hears(700, 200);
                for kind in [to, from] {
                    change.happens(&mut call, kind, &mut Random::new(0));
                    // A new encoder and decoder take a moment to settle.
                    call.runs(60);
                    call.hears(700, 200);
                }
                assert_eq!(call.packets, 36, "{change:?} from {from} to {to} at {sequence}");
            }
        }
    }
}

#[test]
fn comfort_noise_does_not_silence_a_translated_call() {
    for sequence in [0, 20_000, 40_000] {
        let mut call = Rig::new(CodecKind::Pcmu, Source::Relay(PEER));
        call.near.applies(|plan| plan.codec = codec(CodecKind::Pcma));
        call.speaker.header.sequence = sequence;
        for _ in 0..2 {
            let noise = call.speaker.packet(13, &[70]);
            call.arrives(noise);
            call.hears(700, 200);
        }
    }
}

#[test]
fn what_is_said_during_a_hold_is_not_heard_after_it() {
    let mut call = Rig::new(CodecKind::Pcmu, Source::Relay(PEER));
    call.speaker.ptime_ms = 60;
    call.near.applies(|plan| {
        (plan.codec, plan.direction) = (codec(CodecKind::Pcma), Direction::Inactive);
    });
    assert_eq!(call.runs(1_200), []);
    call.near.applies(|plan| plan.direction = Direction::SendReceive);
    call.speaker.hz = Some(0);
    call.hears(0, 240);
}

#[test]
fn a_late_packet_in_the_former_codec_does_not_change_the_codec_back() {
    let mut leg = Leg::new(Source::Silence);
    leg.applies(|plan| plan.also = vec![(0, Format::Audio(CodecKind::Pcmu))]);
    leg.hears(audio(0, b"x")).unwrap();
    leg.hears(packet(0, 2, 320, b"x")).unwrap();
    assert_eq!(leg.hears(audio(1, b"x")).unwrap_err(), Refused::Stale);
}

#[test]
fn the_speaker_is_heard_again_after_any_changes_of_the_stream() {
    let number = |name, or| std::env::var(name).map_or(or, |text| text.parse::<u64>().unwrap());
    let first = number("TANDEM_SEED", 0);
    for seed in first..first + number("TANDEM_SEEDS", 40) {
        let mut done = Vec::new();
        let call = std::panic::AssertUnwindSafe(|| random_call(seed, &mut done));
        assert!(std::panic::catch_unwind(call).is_ok(), "TANDEM_SEED={seed}: {done:?}");
    }
}

fn random_call(seed: u64, done: &mut Vec<Vec<(Change, CodecKind)>>) {
    let random = &mut Random::new(seed);
    let mut call = Rig::new(pick(random, &CodecKind::ALL), Source::Relay(PEER));
    call.speaker.header.sequence = random.next() as u16;
    call.speaker.header.timestamp = random.next() as u32;
    for round in 0..ROUNDS {
        // A new pitch, so that nothing old can pass for the speaker.
        let hz = [500, 800, 1_200][round % 3];
        call.speaker.hz = Some(hz);
        let changes: Vec<_> = (0..=random.next() % 3)
            .map(|_| (pick(random, &Change::ALL), pick(random, &CodecKind::ALL)))
            .collect();
        done.push(changes.clone());
        for (change, kind) in &changes {
            change.happens(&mut call, *kind, random);
            call.runs(pick(random, &[0, 0, 20, 60]));
        }
        // A jitter buffer has to fill again.
        let filling_ms = if call.near.port.plan().conference().is_some() { 300 } else { 0 };
        let gap_ms: u32 = changes.iter().map(|(change, _)| change.gap_ms()).sum();
        call.runs(gap_ms + filling_ms + 60);
        call.hears(hz, 240);
    }
}

fn pick<T: Copy>(random: &mut Random, among: &[T]) -> T {
    among[random.next() as usize % among.len()]
}

#[derive(Clone, Copy, Debug)]
enum Change {
    SpeakerReinvites,
    ListenerReinvites,
    /// The speaker uses another codec of the answer, without signalling.
    SecondCodec,
    /// A re-INVITE or a 200 names another media server, which has a stream of its own.
    MediaServer,
    /// A NAT gives the speaker another port.
    Rebinding,
    Ssrc,
    Sequence,
    /// The sequence numbers go back by so little that they look like duplicates.
    SequenceBack,
    Timestamp,
    PacketLength,
    Loss,
    Reordering,
    ComfortNoise,
    Hold,
    Music,
    Key,
    /// The two join a conference, or leave it.
    Conference,
}

impl Change {
    const ALL: [Self; 17] = [
        Self::SpeakerReinvites,
        Self::ListenerReinvites,
        Self::SecondCodec,
        Self::MediaServer,
        Self::Rebinding,
        Self::Ssrc,
        Self::Sequence,
        Self::SequenceBack,
        Self::Timestamp,
        Self::PacketLength,
        Self::Loss,
        Self::Reordering,
        Self::ComfortNoise,
        Self::Hold,
        Self::Music,
        Self::Key,
        Self::Conference,
    ];

    /// For how long the listener may miss the speaker afterwards, with packets of up to 60 ms.
    fn gap_ms(self) -> u32 {
        match self {
            // Half a second of silence at the old address, then three packets from the new one.
            Self::Rebinding => 680,
            Self::Key => 240,
            Self::SequenceBack | Self::Reordering => 180,
            Self::Sequence => 60,
            Self::SpeakerReinvites
            | Self::ListenerReinvites
            | Self::SecondCodec
            | Self::MediaServer
            | Self::Ssrc
            | Self::Timestamp
            | Self::PacketLength
            | Self::Loss
            | Self::ComfortNoise
            | Self::Hold
            | Self::Music
            | Self::Conference => 0,
        }
    }

    fn happens(self, call: &mut Rig, kind: CodecKind, random: &mut Random) {
        let reinvite = |plan: &mut PortPlan| {
            plan.codec = codec(kind);
            plan.negotiation += 1;
        };
        let (speaker, number) = (&mut call.speaker, random.next());
        let header = &mut speaker.header;
        match self {
            Self::SpeakerReinvites => {
                call.far.applies(reinvite);
                speaker.uses(kind);
            }
            Self::ListenerReinvites => call.near.applies(reinvite),
            Self::SecondCodec => speaker.uses(kind),
            Self::MediaServer => {
                speaker.address = SocketAddr::new([198, 51, 100, number as u8].into(), 4_000);
                call.far.applies(|plan| plan.remote = Some(speaker.address));
                for change in [Self::SpeakerReinvites, Self::Ssrc, Self::Sequence, Self::Timestamp]
                {
                    change.happens(call, kind, random);
                }
            }
            Self::Rebinding => speaker.address.set_port(speaker.address.port() + 2),
            Self::Ssrc => header.ssrc = number as u32,
            Self::Sequence => {
                header.sequence = header.sequence.wrapping_add(number as u16 % 65_000);
            }
            Self::SequenceBack => {
                header.sequence = header.sequence.wrapping_sub(number as u16 % 80);
            }
            Self::Timestamp => header.timestamp = number as u32,
            Self::PacketLength => speaker.ptime_ms = pick(random, &[10, 20, 30, 40, 60]),
            Self::Loss => {
                let lost = (0..=number % 4).filter_map(|_| speaker.speaks()).count();
                call.runs(lost as u32 * 60);
            }
            Self::Reordering => {
                let packets = [speaker.speaks(), speaker.speaks()];
                packets.into_iter().flatten().rev().for_each(|packet| call.arrives(packet));
            }
            Self::ComfortNoise => {
                let (noise, hz) = (speaker.packet(13, &[70]), speaker.hz.take());
                call.arrives(noise);
                call.runs(pick(random, &[20, 1_000]));
                call.speaker.hz = hz;
            }
            Self::Hold => for_a_while(call, |plan| plan.direction = Direction::ReceiveOnly),
            Self::Music => for_a_while(call, |plan| plan.source = play(1, &[clip(3)], true)),
            Self::Key => call.near.applies(|plan| {
                plan.digits = Some(SendDigits { seq: number, digits: "1".into() });
            }),
            Self::Conference => {
                let joins = call.far.port.plan().speaks_in.is_none();
                let mix = Source::Mix { conference: 1, without: Vec::new() };
                call.far.applies(|plan| plan.speaks_in = joins.then_some(1));
                call.near
                    .applies(|plan| plan.source = if joins { mix } else { Source::Relay(PEER) });
            }
        }
    }
}

/// The listener's port has another plan for 200 ms.
fn for_a_while(call: &mut Rig, change: impl FnOnce(&mut PortPlan)) {
    let before = call.near.port.plan().clone();
    call.near.applies(change);
    call.runs(200);
    call.near.applies(|plan| *plan = before);
}
