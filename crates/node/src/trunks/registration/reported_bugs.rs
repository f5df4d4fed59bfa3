//! Registrars from the public bug reports of other SIP software. Addresses and names are replaced.

use tandem_sip::wire::HeaderName::{Authorization, Expires, MinExpires, WwwAuthenticate};

use super::script::{CHALLENGE, OURS, Script};

/// <https://github.com/asterisk/asterisk/issues/452>: the registrar sees another source address than the
/// Contact has, and grants less than was asked for.
#[test]
fn a_shorter_grant_counts_when_the_registrar_sees_another_address() {
    let mut script = Script::new();
    script.source = "10.9.9.211:5060".parse().unwrap();
    assert_eq!(script.is_listed("<sip:t0ken@192.0.2.9:5060>;expires=120").rests(), 60);
    assert_eq!(script.failure(), "");
}

/// <https://github.com/asterisk/asterisk/issues/702>: each grant is a second shorter than the request. A
/// client that asks for its last grant ends below the registrar's minimum.
#[test]
fn the_requested_time_does_not_shrink_with_the_grants() {
    let mut script = Script::new();
    for _ in 0..3 {
        assert_eq!(script.is_listed("<sip:t0ken@192.0.2.9:5060>;expires=599").rests(), 299);
        let request = script.asks();
        assert_eq!(request.expires(), Some(600));
        script.gets(&request, 200, &[]).rests();
    }
}

/// <https://github.com/pjsip/pjproject/issues/534>: the registrar returns another Contact than it was sent.
#[test]
fn a_changed_contact_in_the_200_is_still_a_registration_with_its_own_time() {
    for changed in ["<sip:t0ken@192.0.2.9:1024>", "<sip:acc1@192.0.2.9>", "<sip:t0ken@p.example>"] {
        let mut script = Script::new();
        assert_eq!(script.is_listed(&format!("{changed};expires=60")).rests(), 30, "{changed}");
        assert_eq!(script.failure(), "");
    }
    assert_eq!(Script::new().is_told(200, &[(Expires, "60")]).rests(), 30);
}

/// <https://github.com/onsip/SIP.js/issues/868>: several contacts have our user, and another one has the
/// longest time.
#[test]
fn the_longer_time_of_another_contact_does_not_delay_the_renewal() {
    let listed = "<sip:t0ken@203.0.113.5:1>;expires=3600, <sip:t0ken@203.0.113.5:2>;expires=60";
    assert_eq!(Script::new().is_listed(listed).rests(), 30);
}

/// <https://github.com/sipsorcery-org/sipsorcery/issues/299>: OpenScape Voice answers 401, then 423, then
/// 401 again. <https://github.com/pjsip/pjproject/issues/4038> has a minimum of an hour.
#[test]
fn a_new_challenge_after_a_423_is_no_wrong_password() {
    let mut script = Script::new();
    script.is_told(401, &[CHALLENGE]).is_told(423, &[(MinExpires, "3600")]);
    let again = [(WwwAuthenticate, "Digest realm=\"p\", nonce=\"second\"")];
    let last = script.is_told(401, &again).asks();
    assert_eq!(last.expires(), Some(3_600));
    assert!(last.header_str(Authorization).unwrap().contains("nonce=\"second\""));
    assert_eq!(script.gets(&last, 200, &[]).rests(), 1_800);
}

/// <https://github.com/baresip/baresip/issues/717>: a FRITZ!Box challenges each renewal with a new nonce and
/// never says `stale=true`.
#[test]
fn each_renewal_answers_a_new_challenge() {
    let mut script = Script::new();
    for nonce in 0..3 {
        let challenge = format!("Digest realm=\"fritz.box\", nonce=\"{nonce}\"");
        script.is_told(401, &[(WwwAuthenticate, &challenge)]).is_listed(OURS);
        assert_eq!((script.rests(), script.failure()), (300, ""));
    }
}
