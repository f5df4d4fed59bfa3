//! A port that finds out who has answered.

use super::rig::Rig;
use super::*;
use crate::frame::FRAME_SAMPLES_MAX;

fn person(ago_ms: u32) -> Output {
    Output::Answered(Awaited::Answer, Verdict::Person { ago_ms })
}

#[test]
fn a_peer_that_sends_nothing_is_a_person_but_not_after_a_screening() {
    let mut rig = Rig::new(CodecKind::Pcma, Source::Silence);
    rig.near.applies(|plan| plan.detects = Some(Awaited::Answer));
    rig.hears(0, 2_400);
    rig.near.tells(&[]);
    rig.runs(200);
    rig.near.tells(&[person(0)]);
    assert!(!rig.near.port.needs_ticks());
    rig.near.applies(|_| ());
    rig.near.tells(&[person(100)]);
    rig.near.applies(|plan| plan.detects = Some(Awaited::AfterScreening));
    rig.hears(0, 10_000);
    rig.near.tells(&[]);
    rig.near.applies(|plan| plan.detects = None);
    assert!(!rig.near.port.needs_ticks() && !rig.near.port.needs_samples());
}

#[test]
fn a_beep_is_heard_in_each_codec_though_no_packet_follows_it() {
    for kind in CodecKind::ALL {
        let Rig { mut speaker, far: mut leg, .. } = Rig::new(kind, Source::Silence);
        leg.applies(|plan| plan.detects = Some(Awaited::Answer));
        for frame in 0..40 {
            leg.after_ms(20);
            if frame < 25 {
                let packet = speaker.speaks().unwrap();
                let heard = leg.port.handle_rtp(&packet, speaker.address, leg.now).unwrap();
                let (payload, mut pcm) = (&packet[heard.payload.clone()], [0; FRAME_SAMPLES_MAX]);
                let pcm = leg.port.decode(&heard, payload, Rate::Khz8, &mut pcm).unwrap();
                leg.port.handle_pcm(pcm, leg.now);
                leg.tells(&[]);
            }
            leg.port.handle_tick(&mut [0; PACKET_BYTES_MAX], leg.now);
        }
        leg.tells(&[Output::Answered(Awaited::Answer, Verdict::Mailbox)]);
    }
}
