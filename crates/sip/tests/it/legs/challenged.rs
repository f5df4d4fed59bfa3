//! 401 and 407 to our requests inside a dialog (RFC 3261 §22.2, §22.3).

use tandem_sip::wire::HeaderName;

use super::script::{
    ANSWER, HELD, OFFER, Script, Way, credentials, each_way, outgoing, settings, timed_settings,
};

pub(crate) const CHALLENGE: &str = "Proxy-Authenticate: Digest realm=\"carrier\", nonce=\"n1\"";
const STALE: &str = "Proxy-Authenticate: Digest realm=\"carrier\", nonce=\"n2\", stale=true";

#[test]
fn a_challenged_bye_in_an_incoming_call_is_sent_again_22_3() {
    each_way(|way| {
        let mut call = from_a_trunk(way.answered());
        call.hangs_up().gives(&["BYE"]);
        is_authorized(&mut call, "BYE", &["BYE"]);
        call.far_says("BYE", 200, "", "").gives(&["Ended WeHungUp"]);
    });
}

#[test]
fn a_challenged_re_invite_in_an_incoming_call_is_sent_again_22_3() {
    each_way(|way| {
        let mut call = from_a_trunk(way.answered());
        call.does(|leg, now| leg.reoffer(now, HELD.into()).unwrap()).gives(&["INVITE+sdp"]);
        is_authorized(&mut call, "INVITE", &["ACK", "INVITE+sdp"]);
        call.far_says("INVITE", 200, "", OFFER).gives(&["ACK", "ReofferAnswered+sdp"]);
    });
}

#[test]
fn a_challenged_session_refresh_is_sent_again_and_the_call_stays_22_3() {
    each_way(|way| {
        let mut call = from_a_trunk(way.answered_with("", timed_settings()));
        for _ in 0..3 {
            call.after_ms(300_000).gives(&["INVITE+sdp"]);
            is_authorized(&mut call, "INVITE", &["ACK", "INVITE+sdp"]);
            call.far_says("INVITE", 200, "Session-Expires: 600;refresher=uac", OFFER);
            call.gives(&["ACK"]);
        }
    });
}

#[test]
fn challenged_keys_are_sent_again_in_their_order_22_3() {
    each_way(|way| {
        let mut call = from_a_trunk(way.answered());
        let first = call.sent.len();
        for key in "41111".chars() {
            call.does(|leg, now| leg.send_key(now, key).unwrap()).gives(&["INFO"]);
        }
        for (at, key) in (first..).zip("41111".chars()) {
            let before = call.last_request("INFO").cseq().number;
            let challenge = call.response_to(at, 407, ("far", CHALLENGE, ""));
            call.far_sends(challenge).gives(&["INFO"]);
            let again = call.last_request("INFO");
            assert!(again.cseq().number > before);
            assert!(again.header(HeaderName::ProxyAuthorization).is_some());
            assert!(again.body().starts_with(format!("Signal={key}").as_bytes()));
        }
    });
}

#[test]
fn a_challenged_notify_is_sent_again_22_2() {
    each_way(|way| {
        let mut call = from_a_trunk(way.answered());
        call.far_asks("REFER", "Refer-To: <sip:x@192.0.2.9>\r\n", "");
        call.does(|leg, now| leg.accept_refer(now).unwrap());
        call.gives(&["Refer sip:x@192.0.2.9", "202 REFER", "NOTIFY"]);
        let challenge = "WWW-Authenticate: Digest realm=\"carrier\", nonce=\"n1\"";
        call.far_says("NOTIFY", 401, challenge, "").gives(&["NOTIFY"]);
        assert!(call.last_request("NOTIFY").header(HeaderName::Authorization).is_some());
    });
}

#[test]
fn the_challenged_bye_to_a_second_fork_is_sent_again_22_3() {
    each_way(|way| {
        let mut call = from_a_trunk(way.connected_with(&outgoing(settings())));
        call.far_tag("two").far_says("INVITE", 200, "", ANSWER).gives(&["ACK", "BYE"]);
        is_authorized(&mut call, "BYE", &["BYE"]);
        assert_eq!(call.last_request("BYE").to_tag(), Some("two"));
    });
}

#[test]
fn a_challenge_that_cannot_be_answered_in_a_call_is_reported() {
    each_way(|way| {
        let mut call = way.answered();
        call.does(|leg, now| leg.send_key(now, '1').unwrap()).gives(&["INFO"]);
        call.far_says("INFO", 407, CHALLENGE, "").gives(&["Unauthorized INFO"]);
        call.does(|leg, now| leg.reoffer(now, HELD.into()).unwrap()).gives(&["INVITE+sdp"]);
        call.far_says("INVITE", 407, CHALLENGE, "");
        call.gives(&["ACK", "Unauthorized INVITE", "ReofferRefused 407"]);
        // The password is wrong.
        let mut call = from_a_trunk(call);
        call.hangs_up().far_says("BYE", 407, CHALLENGE, "").gives(&["BYE", "BYE"]);
        call.far_says("BYE", 407, CHALLENGE, "").gives(&["Unauthorized BYE", "Ended WeHungUp"]);
    });
}

#[test]
fn a_nonce_that_is_always_stale_gets_three_answers() {
    let mut call = from_a_trunk(Way::Straight.answered());
    call.does(|leg, now| leg.send_key(now, '1').unwrap()).gives(&["INFO"]);
    for _ in 0..3 {
        call.far_says("INFO", 407, STALE, "").gives(&["INFO"]);
    }
    call.far_says("INFO", 407, STALE, "").gives(&["Unauthorized INFO"]);

    let mut call = from_a_trunk(Way::Straight.caller());
    call.far_says("INVITE", 183, "Require: 100rel\nRSeq: 1", ANSWER);
    call.gives(&["INVITE+sdp", "PRACK", "Ringing 183 reliably+sdp"]);
    for _ in 0..3 {
        call.far_says("PRACK", 407, STALE, "").gives(&["PRACK"]);
    }
    call.far_says("PRACK", 407, STALE, "").gives(&["Unauthorized PRACK"]);
}

fn from_a_trunk(mut call: Script) -> Script {
    call.credentials = Some(credentials());
    call.leg.set_credentials(call.credentials.clone());
    call
}

/// Challenges the last request of this method, which must come again with credentials.
#[track_caller]
fn is_authorized(call: &mut Script, method: &str, wanted: &[&str]) {
    let first = call.last_request(method).clone();
    call.far_says(method, 407, CHALLENGE, "").gives(wanted);
    let again = call.last_request(method);
    assert!(again.cseq().number > first.cseq().number);
    assert_eq!(again.body(), first.body());
    let answer = again.header_str(HeaderName::ProxyAuthorization).unwrap();
    assert!(answer.contains(&format!("uri=\"{}\"", again.uri())), "{answer}");
}
