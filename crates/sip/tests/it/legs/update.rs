//! UPDATE with an offer, in confirmed and early dialogs (RFC 3311 §5.2).

use tandem_sip::{
    leg::{Leg, LegEvent, Output},
    wire::{HeaderName, Message},
};

use super::script::{
    ANSWER, HELD, OFFER, Script, Way, each_way, on_one_machine, settings, timed_settings,
};

const RELIABLE: &str = "Require: 100rel\nRSeq: 1";

#[test]
fn an_offer_in_an_update_is_answered_and_needs_no_ack_3311_5_2() {
    each_way(|way| {
        let mut call = way.answered();
        assert!(call.invite_answer().lists(HeaderName::Allow, "UPDATE"));
        call.far_contact("<sip:new@192.0.2.55:5099>");
        call.far_asks("UPDATE", "", HELD).gives(&["Reoffered+sdp"]);
        call.after_ms(400).far_repeats().is_silent();
        answers(&mut call, &version(2)).gives(&["200 UPDATE+sdp"]);
        assert_eq!(call.last_response().body(), version(2).as_bytes());
        call.far_repeats().gives(&["200 UPDATE+sdp"]);
        call.after_ms(60_000).is_silent();
        call.hangs_up().gives(&["BYE"]);
        assert_eq!(call.last_request("BYE").uri().as_str(), "sip:new@192.0.2.55:5099");
    });
}

#[test]
fn a_refused_update_leaves_the_session_as_it_was_3311_5_2() {
    each_way(|way| {
        let mut call = way.answered();
        call.far_asks("UPDATE", "", HELD).gives(&["Reoffered+sdp"]);
        call.does(|leg, now| leg.refuse_reoffer(now, 488).unwrap()).gives(&["488 UPDATE"]);
        call.far_asks("UPDATE", "", OFFER).gives(&["200 UPDATE+sdp"]);
        assert_eq!(call.last_response().body(), ANSWER.as_bytes());
    });
}

#[test]
fn an_update_with_the_same_offer_refreshes_the_session_4028_7_4() {
    each_way(|way| {
        let timer = "Supported: timer\r\nSession-Expires: 600;refresher=uac\r\n";
        let mut call = way.answered_with(timer, timed_settings());
        for _ in 0..4 {
            call.after_ms(300_000).far_asks("UPDATE", timer, OFFER).gives(&["200 UPDATE+sdp"]);
        }
        call.after_ms(568_000).gives(&["Ended SessionExpired", "BYE"]);
    });
}

#[test]
fn an_offer_that_crosses_ours_gets_491_3311_5_2() {
    each_way(|way| {
        let mut call = way.answered();
        call.does(|leg, now| leg.reoffer(now, version(2).into()).unwrap()).gives(&["INVITE+sdp"]);
        call.far_asks("UPDATE", "", HELD).gives(&["491 UPDATE"]);
        call.far_asks("UPDATE", "", "").gives(&["200 UPDATE"]);
        // Both sides back off. Theirs comes first, and ours follows it.
        call.far_says("INVITE", 491, "", "").gives(&["ACK"]);
        call.far_asks("UPDATE", "", HELD).gives(&["Reoffered+sdp"]);
        assert!(call.leg.has_queued_offer());
        answers(&mut call, &version(3)).gives(&["200 UPDATE+sdp", "INVITE+sdp"]);

        // Our offer is in a 200 whose ACK has not come.
        let mut call = way.callee_with("", None, settings());
        call.answers().gives(&["200 INVITE+sdp"]);
        call.far_asks("UPDATE", "", HELD).gives(&["491 UPDATE"]);
    });
}

#[test]
fn an_offer_while_we_owe_an_answer_gets_500_and_retry_after_3311_5_2() {
    each_way(|way| {
        for (first, second, sdp) in [
            ("INVITE", "UPDATE", OFFER),
            ("UPDATE", "UPDATE", OFFER),
            ("UPDATE", "UPDATE", ""),
            ("UPDATE", "INVITE", OFFER),
        ] {
            let mut call = way.answered();
            call.far_asks(first, "", HELD).gives(&["Reoffered+sdp"]);
            call.far_asks(second, "", sdp).gives(&[&format!("500 {second}")]);
            is_postponed(&call);
            answers(&mut call, ANSWER).gives(&[&format!("200 {first}+sdp")]);
        }
    });
}

#[test]
fn an_update_that_overtakes_the_ack_is_answered() {
    on_one_machine(|way| {
        let mut call = way.callee();
        call.answers().gives(&["200 INVITE+sdp"]);
        call.far_asks("UPDATE", "", HELD).gives(&["Reoffered+sdp"]);
        answers(&mut call, &version(2)).gives(&["200 UPDATE+sdp"]);
        call.far_acks("").gives(&["Acked"]);
    });
}

#[test]
fn an_update_that_waits_when_the_call_ends_gets_487() {
    each_way(|way| {
        let mut call = way.answered();
        call.far_asks("UPDATE", "", HELD).gives(&["Reoffered+sdp"]);
        call.hangs_up().gives(&["487 UPDATE", "BYE"]);
    });
}

#[test]
fn a_callee_moves_its_early_media_by_update_3311_5_2() {
    each_way(|way| {
        let mut call = with_early_media(way);
        assert!(call.last_request("INVITE").lists(HeaderName::Allow, "UPDATE"));
        updates_early(&mut call, &version(2), Ok(HELD)).gives(&["200 UPDATE+sdp"]);
        assert_eq!(call.last_response().body(), HELD.as_bytes());
        // Later responses repeat the first answer (RFC 3261 §13.2.1), which is out of date.
        assert_eq!(sdp_told(&mut call, 180, ("far", ANSWER)), version(2));
        assert_eq!(sdp_told(&mut call, 200, ("far", ANSWER)), version(2));
    });
}

#[test]
fn an_update_of_one_fork_does_not_change_another() {
    each_way(|way| {
        let mut call = with_early_media(way);
        updates_early(&mut call, &version(2), Ok(HELD)).gives(&["200 UPDATE+sdp"]);
        call.far_tag("two").far_says("INVITE", 180, "", "").gives(&["Ringing 180"]);
        call.far_asks("UPDATE", "", HELD).gives(&["491 UPDATE"]);
        assert_eq!(sdp_told(&mut call, 200, ("two", ANSWER)), ANSWER);
        assert_eq!(call.leg.local_sdp(), Some(OFFER.as_bytes()));
    });
}

/// <https://github.com/signalwire/freeswitch/issues/2630>
#[test]
fn a_newer_version_of_the_answer_in_the_200_is_followed() {
    each_way(|way| {
        let mut call = with_early_media(way);
        assert_eq!(sdp_told(&mut call, 200, ("far", &version(2))), version(2));
    });
}

/// <https://github.com/pjsip/pjproject/issues/3135>
#[test]
fn an_early_offer_that_is_refused_does_not_end_the_call_3311_5_2() {
    each_way(|way| {
        let mut call = with_early_media(way);
        updates_early(&mut call, &version(2), Err(488)).gives(&["488 UPDATE"]);
        assert_eq!(sdp_told(&mut call, 200, ("far", "")), ANSWER);

        let mut call = ringing_reliably(way);
        updates_early(&mut call, HELD, Err(488)).gives(&["488 UPDATE"]);
        call.answers();
        assert_eq!(call.last_response().status(), 200);
    });
}

#[test]
fn a_caller_changes_its_offer_by_update_before_we_answer_3311_5_2() {
    each_way(|way| {
        let mut call = ringing_reliably(way);
        updates_early(&mut call, HELD, Ok(&version(2))).gives(&["200 UPDATE+sdp"]);
        call.answers().gives(&["200 INVITE"]);
        call.far_acks("").gives(&["Acked"]);
        call.far_asks("INVITE", "", HELD).gives(&["200 INVITE+sdp"]);
        assert_eq!(call.last_response().body(), version(2).as_bytes());
    });
}

#[test]
fn an_early_offer_waits_until_the_first_one_is_answered_reliably_3311_5_2() {
    each_way(|way| {
        let mut call = way.callee();
        call.does(|leg, now| leg.ring(now, Some(ANSWER.into())).unwrap());
        call.far_asks("UPDATE", "", HELD).gives(&["183 INVITE+sdp", "500 UPDATE"]);
        is_postponed(&call);

        let mut call = way.caller();
        call.far_says("INVITE", 183, "", ANSWER).gives(&["INVITE+sdp", "Ringing 183+sdp"]);
        call.far_asks("UPDATE", "", HELD).gives(&["491 UPDATE"]);
    });
}

#[test]
fn an_early_update_that_the_node_never_answers_is_not_left_open() {
    let mut call = with_early_media(Way::Straight);
    call.far_asks("UPDATE", "", HELD).gives(&["Reoffered+sdp"]);
    call.far_says("INVITE", 200, "", "").gives(&["ACK", "Answered+sdp", "500 UPDATE"]);

    let mut call = with_early_media(Way::Restarted);
    call.far_asks("UPDATE", "", HELD).gives(&["Reoffered+sdp"]);
    call.far_repeats().gives(&["500 UPDATE"]);
    is_postponed(&call);
}

/// [`ANSWER`] in a later version, with another port.
fn version(number: u16) -> String {
    let origin = format!("o=- 2 {number}");
    ANSWER.replace("o=- 2 1", &origin).replace("5000", &(5_000 + 2 * number).to_string())
}

fn answers<'a>(call: &'a mut Script, sdp: &str) -> &'a mut Script {
    call.does(|leg, now| leg.answer_reoffer(now, sdp.into()).unwrap())
}

fn with_early_media(way: Way) -> Script {
    let mut call = way.caller();
    call.far_says("INVITE", 183, RELIABLE, ANSWER).far_says("PRACK", 200, "", "");
    call.gives(&["INVITE+sdp", "PRACK", "Ringing 183 reliably+sdp"]);
    call
}

/// An incoming call whose offer is answered in a reliable 183, before any takeover.
fn ringing_reliably(way: Way) -> Script {
    let mut call = way.callee_with("Require: 100rel\r\n", Some(OFFER), settings());
    call.does(|leg, now| leg.ring(now, Some(ANSWER.into())).unwrap());
    if way != Way::Adopted {
        call.far_asks("PRACK", "RAck: 1 1 INVITE\r\n", "").gives(&["183 INVITE+sdp", "200 PRACK"]);
    }
    call
}

/// The far end offers, and the node answers or refuses at once.
#[track_caller]
fn updates_early<'a>(
    call: &'a mut Script,
    offer: &str,
    answer: Result<&str, u16>,
) -> &'a mut Script {
    let update = call.request_text("UPDATE", "", offer);
    let (update, peer) = (Message::parse(&update).unwrap().into_request().unwrap(), call.peer);
    call.does(|leg: &mut Leg, now| {
        leg.handle_request(now, &update, peer);
        let told = LegEvent::Reoffered { sdp: Some(offer.into()) };
        assert_eq!(leg.poll_output(), Some(Output::Event(told)));
        match answer {
            Ok(sdp) => leg.answer_reoffer(now, sdp.into()).unwrap(),
            Err(status) => leg.refuse_reoffer(now, status).unwrap(),
        }
    })
}

/// The SDP that the node is told after this response of a fork to the INVITE.
fn sdp_told(call: &mut Script, status: u16, (tag, sdp): (&str, &str)) -> String {
    let response = call.response_to(0, status, (tag, "", sdp));
    call.leg
        .handle_response(call.now, &Message::parse(&response).unwrap().into_response().unwrap());
    let mut told = None;
    while let Some(output) = call.leg.poll_output() {
        if let Output::Event(LegEvent::Ringing { sdp, .. } | LegEvent::Answered { sdp }) = output {
            told = sdp;
        }
    }
    String::from_utf8(told.unwrap()).unwrap()
}

#[track_caller]
fn is_postponed(call: &Script) {
    let seconds = call.last_response().header_str(HeaderName::RetryAfter).unwrap();
    assert!(seconds.parse::<u8>().unwrap() <= 10);
}
