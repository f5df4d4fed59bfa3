//! Registrations as call flows, against registrars that behave well and badly.

use tandem_sip::wire::HeaderName::{
    Authorization, Contact, Expires, MinExpires, ProxyAuthenticate, ProxyAuthorization, RetryAfter,
    ServiceRoute, WwwAuthenticate,
};

use super::script::{CHALLENGE, Header, OURS, Script};
use super::*;

const STALE: Header<'static> = (WwwAuthenticate, "Digest realm=\"p\", nonce=\"m\", stale=true");

const WITH_OLD: &str = "<sip:t0ken@192.0.2.9:5060>;expires=600, \
                        <sip:t0ken@192.0.2.8:5060>;expires=99, <sip:phone@192.0.2.7>";

#[test]
fn a_registration_answers_its_challenge_and_is_renewed_at_half_its_time_10_2() {
    let mut script = Script::new();
    let first = script.asks();
    assert_eq!(first.uri().as_str(), "sip:p.example");
    assert_eq!(first.header_str(HeaderName::To), Some("<sip:acc1@p.example>"));
    assert_eq!(first.header_str(HeaderName::Route), Some("<sip:proxy.p.example;lr>"));
    assert_eq!(first.header_str(HeaderName::Supported), Some("path"));
    assert_eq!(first.header_str(Contact), Some(OURS));
    assert_eq!(script.gets(&first, 401, &[CHALLENGE]).rests(), 0);
    let second = script.asks();
    assert!(second.header(Authorization).is_some());
    assert_eq!((second.cseq().number, second.call_id()), (2, "c"));
    let granted = (Contact, "<sip:t0ken@192.0.2.9>;expires=120");
    assert_eq!(script.gets(&second, 200, &[granted]).rests(), 60);
    assert_eq!(*script.machine.standing(), Standing::Registered);
    assert!(script.asks().header(Authorization).is_none());
}

#[test]
fn the_contact_of_a_lost_node_is_removed() {
    let mut script = Script::new();
    assert_eq!(script.is_listed(WITH_OLD).rests(), 0);
    let removal = script.asks();
    let gone = Some("<sip:t0ken@192.0.2.8:5060>;expires=0");
    assert_eq!(removal.header_str(Contact), gone);
    assert_eq!(script.gets(&removal, 401, &[CHALLENGE]).rests(), 0);
    let removal = script.asks();
    assert_eq!(removal.header_str(Contact), gone);
    assert_eq!(script.gets(&removal, 200, &[(Contact, OURS)]).rests(), 300);
    assert_eq!(script.failure(), "");
}

#[test]
fn a_contact_that_cannot_be_removed_does_not_fail_the_registration() {
    let mut script = Script::new();
    assert_eq!(script.is_listed(WITH_OLD).is_ignored().rests(), 295);
    assert_eq!(script.is_listed(WITH_OLD).is_told(403, &[]).rests(), 300);
    assert_eq!(script.is_listed(WITH_OLD).is_listed(WITH_OLD).rests(), 300);
    assert_eq!(script.failure(), "");
}

#[test]
fn if_removing_an_old_contact_removes_ours_it_is_registered_again_and_nothing_more_is_removed() {
    let mut script = Script::new();
    assert_eq!(script.is_listed(WITH_OLD).is_told(200, &[]).rests(), 0);
    let again = script.asks();
    assert_eq!(again.header_str(Contact), Some(OURS));
    assert_eq!(script.gets(&again, 200, &[(Contact, WITH_OLD)]).rests(), 300);
}

#[test]
fn our_contact_at_the_address_behind_nat_is_ours_and_is_not_removed() {
    let public = "<sip:t0ken@203.0.113.5:40000>;expires=120";
    let with_old = format!("<sip:t0ken@203.0.113.5:39000>;expires=40, {public}");
    let both = format!("<sip:t0ken@192.0.2.9:5060>;expires=120, {public}");
    let other_user = "<sip:acc1@203.0.113.5:40000>;expires=120";
    for listed in [public, &with_old, &both, other_user] {
        let mut script = Script::new();
        script.source = "203.0.113.5:40000".parse().unwrap();
        assert_eq!(script.is_listed(listed).rests(), 60, "{listed}");
        assert_eq!(script.failure(), "");
        assert_eq!(script.asks().header_str(Contact), Some(OURS));
    }
    // A router may have repaired the Via, so that nothing says which of several is ours.
    assert_eq!(Script::new().is_listed(public).rests(), 60);
    assert_eq!(Script::new().is_listed(&with_old).rests(), 20);
}

#[test]
fn a_200_that_registers_nothing_is_a_failure() {
    for (header, seconds) in [
        ((Contact, "<sip:t0ken@192.0.2.9>;expires=0"), 0),
        ((Expires, "0"), 0),
        ((Contact, "<sip:t0ken@192.0.2.9>;expires=1"), 1),
    ] {
        let mut script = Script::new();
        assert_eq!([5, 10, 20], [(); 3].map(|()| script.is_told(200, &[header]).rests()));
        assert_eq!(script.failure(), format!("the provider grants a registration of {seconds} s"));
    }
    let mut script = Script::new();
    assert_eq!(script.is_listed("<sip:phone@192.0.2.7>;expires=2").rests(), 15);
    let why = "the provider accepts the registration but lists only other contacts";
    assert_eq!(script.failure(), why);
}

#[test]
fn a_node_that_stops_unregisters_at_the_server_that_holds_the_registration_10_2_2() {
    let mut script = Script::new();
    script.servers = vec![1, 2];
    script.is_told(503, &[]).is_told(200, &[]);
    script.machine.leave();
    let last = script.asks();
    assert_eq!((last.expires(), script.server), (Some(0), 2));
    script.machine.leave();
    assert!(!script.machine.has_left());
    script.gets(&last, 200, &[]).after(900);
    script.machine.leave();
    assert!(script.machine.has_left() && !script.machine.is_due(script.now));
}

#[test]
fn a_wrong_password_is_not_tried_again_and_again() {
    let mut script = Script::new();
    script.servers = vec![1, 2];
    assert_eq!(script.is_told(401, &[CHALLENGE]).is_told(401, &[CHALLENGE]).rests(), 60);
    assert_eq!(script.failure(), "401 Unauthorized: the user or the password is wrong");
    script.servers = vec![1];
    assert_eq!(script.is_told(403, &[]).rests(), 120);
    assert_eq!(script.is_told(503, &[(RetryAfter, "7")]).rests(), 7);
    assert_eq!(script.is_told(423, &[(MinExpires, "900")]).rests(), 0);
    assert_eq!(script.asks().expires(), Some(900));
}

#[test]
fn the_answer_to_a_challenge_goes_to_the_server_that_sent_it() {
    let mut script = Script::new();
    script.servers = vec![1, 2];
    script.is_told(401, &[CHALLENGE]);
    script.servers = vec![2, 1];
    script.is_listed(OURS);
    assert_eq!(script.server, 1);
    assert_eq!(script.machine.binding().unwrap().server, Script::hop(1));
}

#[test]
fn after_a_503_or_silence_the_next_server_is_tried_without_the_old_nonce_3263_4_3() {
    let mut script = Script::new();
    script.servers = vec![1, 2, 3];
    script.is_told(401, &[CHALLENGE]).is_told(503, &[(RetryAfter, "300")]);
    let error = "503 Service Unavailable; trying 198.51.100.2:5060 instead";
    assert_eq!(script.machine.poll_error().as_deref(), Some(error));
    let second = script.asks();
    assert_eq!((script.server, second.header(Authorization)), (2, None));
    assert_eq!(script.after(5).is_listed(OURS).rests(), 300);
    assert_eq!((script.server, script.failure()), (3, ""));
}

#[test]
fn when_every_server_has_failed_a_pause_follows() {
    let mut script = Script::new();
    script.servers = (1..=16).collect();
    for pause in [5, 10] {
        (1..8).for_each(|_| assert_eq!(script.is_ignored().rests(), 0));
        assert_eq!(script.is_ignored().rests(), pause);
        assert_eq!(script.failure(), "no answer from 198.51.100.8:5060");
    }
}

#[test]
fn endless_stale_nonces_end_after_four_requests() {
    let mut script = Script::new();
    for pause in [60, 120] {
        (0..3).for_each(|_| assert_eq!(script.is_told(401, &[STALE]).rests(), 0));
        assert_eq!(script.is_told(401, &[STALE]).rests(), pause);
    }
    let why = "401 Unauthorized: the provider challenges every answer again (stale nonce)";
    assert_eq!(script.failure(), why);
    script.is_told(401, &[CHALLENGE]).is_told(401, &[STALE]).is_listed(OURS);
    assert_eq!(script.failure(), "");
}

#[test]
fn retry_after_makes_a_pause_longer_but_never_shorter_20_33() {
    let pause = |status, value| Script::new().is_told(status, &[(RetryAfter, value)]).rests();
    assert_eq!([pause(503, "0"), pause(403, "0"), pause(503, "soon")], [5, 60, 5]);
    assert_eq!(pause(503, "120 (maintenance);duration=60"), 120);
    assert_eq!(pause(480, "99999999999999999999999"), 3_600);
}

#[test]
fn a_proxy_and_the_registrar_behind_it_both_get_their_answer_22_3() {
    let mut script = Script::new();
    let proxy = (ProxyAuthenticate, "Digest realm=\"edge\", nonce=\"e\", qop=\"auth\"");
    let third = script.is_told(407, &[proxy]).is_told(401, &[CHALLENGE]).asks();
    assert!(third.header_str(ProxyAuthorization).unwrap().contains("nc=00000002"));
    assert!(third.header_str(Authorization).unwrap().contains("realm=\"p\""));
    // The proxy takes a nonce only once.
    assert_eq!(script.gets(&third, 407, &[proxy]).is_listed(OURS).failure(), "");
}

#[test]
fn the_reason_says_what_to_change() {
    let why = |status, headers: &[Header<'_>]| {
        Script::new().is_told(status, headers).failure().split_once(": ").unwrap().1.to_owned()
    };
    let moved = [(Contact, "<sip:new.p.example>")];
    assert_eq!(why(302, &moved), "the provider redirects to sip:new.p.example; change `address`");
    assert_eq!(why(423, &[]), "it names no usable minimum; raise `register_seconds`");
    let aka = [(WwwAuthenticate, "Digest realm=\"p\", nonce=\"n\", algorithm=AKAv1-MD5")];
    assert_eq!(why(401, &aka), "the provider asks for an unsupported kind of authentication");
    let mut script = Script::new();
    script.account.credentials = None;
    let why = "401 Unauthorized: the trunk needs `user` and `password`";
    assert_eq!(script.is_told(401, &[CHALLENGE]).failure(), why);
}

/// The registrar gives the same status for an hour, each time with the headers that invite another request.
#[test]
fn every_answer_has_a_bounded_retry_and_a_reason() {
    for status in (100..700).filter(|status| !(200..300).contains(status)) {
        for new_realms in [false, true] {
            let mut script = Script::new();
            let (end, mut requests) = (script.now + Duration::from_secs(3_600), 0);
            while script.now < end {
                requests += 1;
                assert!(requests <= 42, "{status}");
                let realm = if new_realms { requests } else { 0 };
                let stale = format!("Digest realm=\"{realm}\", nonce=\"{requests}\", stale=true");
                let least = (600 + requests).to_string();
                let headers =
                    [(WwwAuthenticate, &*stale), (MinExpires, &*least), (RetryAfter, "0")];
                script.is_told(status, &headers).after(if status < 200 { 5 } else { 0 }).rests();
            }
            let why = if status < 200 { "no answer".to_owned() } else { status.to_string() };
            assert!(script.failure().starts_with(&why), "{status}: {}", script.failure());
        }
    }
}

#[test]
fn a_renewal_can_be_brought_forward_once_a_minute() {
    let mut script = Script::new();
    script.is_listed(OURS).after(1);
    assert!(script.machine.renew(script.now));
    script.is_listed(OURS).after(10);
    for _ in 0..100 {
        assert!(!script.machine.renew(script.now));
    }
    assert_eq!(script.rests(), 50);
    assert_eq!(script.is_listed(OURS).rests(), 300);
}

#[test]
fn a_pause_can_be_ended_once_a_minute_but_not_before_retry_after() {
    let mut script = Script::new();
    script.is_told(403, &[]);
    assert!(script.machine.renew(script.now));
    script.is_told(403, &[]).after(59);
    assert!(!script.machine.renew(script.now));
    assert_eq!(script.rests(), 61);
    script.is_told(503, &[(RetryAfter, "900")]).after(899);
    assert!(!script.machine.renew(script.now));
}

#[test]
fn the_service_route_is_that_of_the_last_200_and_ends_with_the_registration_3608_6_1() {
    let route = [(ServiceRoute, "<sip:a;lr>, <sip:orig@b:6060;lr>"), (ServiceRoute, "<sip:c;lr>")];
    let all = ["<sip:a;lr>", "<sip:orig@b:6060;lr>", "<sip:c;lr>"];
    let mut script = Script::new();
    script.is_told(200, &route).rests();
    assert_eq!(script.is_told(503, &[]).service_route(), all, "the registration still holds");
    assert!(script.after(300).service_route().is_empty(), "it has expired");
    script.is_told(200, &route).rests();
    assert!(script.is_told(200, &[]).service_route().is_empty());
    script.rests();
    script.is_told(200, &route).rests();
    assert!(script.is_told(403, &[]).service_route().is_empty());
    script.rests();
    let long = format!("<sip:{}@a;lr>", "x".repeat(2_048));
    assert!(script.is_told(200, &[(ServiceRoute, &long)]).service_route().is_empty());
    assert!(script.failure().contains("Service-Route is malformed or too long"));
}

#[test]
fn a_registration_that_expires_during_its_renewal_is_no_longer_called_registered() {
    let mut script = Script::new();
    script.servers = vec![1, 2, 3];
    script.is_listed("<sip:t0ken@192.0.2.9>;expires=16").rests();
    assert_eq!(script.is_ignored().failure(), "");
    let why = "the registration expired before the provider renewed it";
    assert_eq!(script.is_ignored().failure(), why);
    assert_eq!(script.is_listed(OURS).failure(), "");
}
