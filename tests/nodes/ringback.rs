//! What a caller hears until a trunk answers: its early media, or our ringback tone.

use crate::codec_changes::Call;
use crate::support::line::tones::PCMU;

/// The United States' tone is not the default, and sounds for 2 s at a time.
const COUNTRY: &str = "[numbering]\ncountry_code = \"1\"\n";
const TONE: [u32; 2] = [440, 480];

/// <https://github.com/signalwire/freeswitch/issues/2596>: mobile networks send a 183 with SDP, no
/// packets, and then a 180.
#[test]
fn a_183_without_packets_gives_the_countrys_ringback_until_early_media_comes_3960_3_2() {
    let mut call = Call::begin("127.0.91.5", COUNTRY);
    call.progresses("");
    call.caller.hears_tone(&TONE, || ());
    call.trunk.answers(180, "", "");
    call.caller.hears_tone(&TONE, || ());
    call.trunk.is_heard_by(&call.caller, &mut call.from_trunk, 800);
    call.is_answered("0");
    call.both_hear(1_200, PCMU);
}

#[test]
fn a_caller_gets_no_rtp_before_an_sdp() {
    let mut call = Call::begin("127.0.91.47", COUNTRY);
    call.trunk.answers(180, "", "");
    call.caller.is_told(180);
    assert!((0..5).all(|_| call.caller.hears().is_none()), "a tone of ours came after a plain 180");
    call.is_answered("0");
    call.both_hear(500, PCMU);
}

/// <https://github.com/dOpensource/dsiprouter/issues/421>: Microsoft Teams sends a 180, a 183 with
/// SDP, and a stream of silence.
#[test]
fn a_trunk_that_rings_and_sends_silence_gives_ringback() {
    let mut call = Call::begin("127.0.91.6", COUNTRY);
    call.trunk.answers(180, "", "");
    call.caller.is_told(180);
    call.progresses("");
    // Twice, since the first may be the end of what was played before the 183.
    for _ in 0..2 {
        call.caller.hears_tone(&TONE, || call.trunk.sends(&mut call.from_trunk));
    }
}

#[test]
fn p_early_media_chooses_between_the_trunks_audio_and_our_ringback_5009() {
    let mut call = Call::begin("127.0.91.7", COUNTRY);
    assert_eq!(call.invite.header("P-Early-Media"), "supported");
    call.progresses("P-Early-Media: sendonly\r\n");
    call.trunk.is_heard_by(&call.caller, &mut call.from_trunk, 800);
    call.trunk.answers(180, "P-Early-Media: inactive\r\n", "");
    call.caller.hears_tone(&TONE, || call.trunk.sends(&mut call.from_trunk));
    call.trunk.answers(183, "P-Early-Media: sendrecv, gated\r\n", "");
    call.trunk.is_heard_by(&call.caller, &mut call.from_trunk, 1_200);
    call.trunk.answers(180, "P-Early-Media: inactive\r\n", "");
    call.is_answered("0");
    call.both_hear(500, PCMU);
}
