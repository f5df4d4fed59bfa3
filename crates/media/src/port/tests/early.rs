//! Our ringback tone (425 Hz) or the called party's early media (700 Hz).

use super::rig::Rig;
use super::*;
use crate::tone::Ringback;

#[test]
fn the_tone_plays_until_early_media_arrives_3960_3_2() {
    for alerting in [false, true] {
        for kind in CodecKind::ALL {
            let mut call = ringing(alerting, None);
            call.speaker.uses(kind);
            assert_eq!(call.runs(500), []);
            call.hears(425, 1_000);
            call.hears(0, 4_000);
            call.hears(425, 400);
            call.speaker.hz = Some(700);
            call.runs(60);
            call.hears(700, 2_000);
        }
    }
}

#[test]
fn early_media_that_comes_at_once_is_heard_from_its_first_packet() {
    for alerting in [false, true] {
        let mut call = ringing(alerting, None);
        assert_eq!(call.runs(200), []);
        call.speaker.hz = Some(700);
        call.hears(700, 20);
        call.hears(700, 8_000);
    }
}

/// Microsoft Teams: <https://github.com/dOpensource/dsiprouter/issues/421>.
#[test]
fn a_stream_of_silence_is_replaced_by_the_tone_once_the_phone_rings() {
    let mut call = ringing(false, Some(0));
    call.hears(0, 2_000);
    call.near.applies(|plan| plan.source = early(true));
    call.hears(425, 1_000);
    call.speaker.hz = Some(700);
    call.runs(60);
    call.hears(700, 200);
}

#[test]
fn a_few_packets_that_open_a_nat_and_comfort_noise_are_no_early_media() {
    let mut call = ringing(false, Some(0));
    call.runs(60);
    call.speaker.hz = None;
    call.runs(480);
    for _ in 0..4 {
        let noise = call.speaker.packet(13, &[70]);
        call.arrives(noise);
        call.hears(425, 200);
    }
}

#[test]
fn the_pauses_of_the_far_end_s_own_tone_are_not_filled() {
    let mut call = ringing(true, None);
    for _ in 0..3 {
        call.speaker.hz = Some(700);
        call.hears(700, 1_000);
        call.speaker.hz = None;
        assert_eq!(call.runs(5_000), []);
    }
}

#[test]
fn an_announcement_is_followed_by_the_tone_only_if_the_phone_rings() {
    let mut call = ringing(false, Some(700));
    call.hears(700, 1_000);
    call.speaker.hz = None;
    assert_eq!(call.runs(20_000), []);
    call.near.applies(|plan| plan.source = early(true));
    call.hears(425, 1_000);
}

#[test]
fn the_answer_ends_the_tone() {
    let mut call = ringing(true, Some(0));
    call.runs(500);
    call.hears(425, 200);
    call.near.applies(|plan| plan.source = Source::Relay(PEER));
    call.hears(0, 200);
    assert!(!call.near.port.needs_ticks());
}

fn ringing(alerting: bool, hz: Option<u32>) -> Rig {
    let mut call = Rig::new(CodecKind::Pcma, early(alerting));
    call.speaker.hz = hz;
    call
}

fn early(alerting: bool) -> Source {
    Source::Early { from: PEER, ringback: Clip::from_tone(Ringback::DEFAULT), alerting }
}
