//! Several phones of one person that ring together: one leg, several INVITEs, one winner
//! (RFC 3261 §16.6, §16.7).

use tandem_sip::{
    leg::{Callee, LegStatus},
    wire::{HeaderName, Message, Method, Peer, Request, Transport},
};

use super::script::{ANSWER, HELD, OFFER, Script, Way, each_way, outgoing, settings, udp};

const DESK: (&str, u16) = ("desk", 5061);
const MOBILE: (&str, u16) = ("mobile", 5062);

fn callee((name, port): (&str, u16)) -> Callee {
    let remote = format!("192.0.2.1:{port}").parse().unwrap();
    let peer = Peer { remote, ..udp() };
    Callee {
        target: format!("sip:{name}@{remote}"),
        routes: Vec::new(),
        peer,
        contact: "sip:leg@198.51.100.9:5060".into(),
        sent_by: "198.51.100.9:5060".into(),
        sdp: OFFER.into(),
    }
}

/// The phone that was called first is `bob`.
fn ringing(way: Way, phones: &[(&str, u16)]) -> Script {
    let mut call = way.caller_with(&outgoing(settings()));
    for phone in phones {
        call.does(|leg, now| leg.ring_too(now, &callee(*phone)).unwrap());
    }
    call.gives(&vec!["INVITE+sdp"; phones.len() + 1]);
    call
}

impl Script {
    /// The last request of this kind to a phone.
    fn to_phone(&self, method: &Method, name: &str) -> (usize, &Request) {
        let is_it = |message: &Message| match message {
            Message::Request(request) => {
                request.method() == method && request.uri().user() == Some(name)
            }
            Message::Response(_) => false,
        };
        let at = self.sent.iter().rposition(|(_, message)| is_it(message)).unwrap();
        let Message::Request(request) = &self.sent[at].1 else { unreachable!() };
        (at, request)
    }

    /// A phone answers its INVITE.
    fn phone_says(&mut self, name: &str, status: u16, sdp: &str) -> &mut Self {
        let (at, _) = self.to_phone(&Method::Invite, name);
        let (_, port) = [("bob", 5060), DESK, MOBILE].into_iter().find(|p| p.0 == name).unwrap();
        let contact = format!("<sip:{name}@192.0.2.1:{port}>");
        let bytes = self.response_to(at, status, (name, "", sdp));
        let text = String::from_utf8(bytes).unwrap();
        let text = text.replace("<sip:bob@192.0.2.1:5060>", &contact);
        self.far_sends(text.into_bytes())
    }

    fn phone_says_to(&mut self, method: Method, name: &str, status: u16) -> &mut Self {
        let (at, _) = self.to_phone(&method, name);
        let bytes = self.response_to(at, status, (name, "", ""));
        self.far_sends(bytes)
    }
}

#[test]
fn each_phone_is_called_by_an_invite_of_its_own_and_they_are_one_call() {
    let call = ringing(Way::Straight, &[DESK]);
    let (_, first) = call.to_phone(&Method::Invite, "bob");
    let (at, second) = call.to_phone(&Method::Invite, "desk");
    assert_eq!(second.uri().as_str(), "sip:desk@192.0.2.1:5061");
    assert_eq!(call.sent[at].0.remote.port(), 5061);
    assert_ne!(second.branch(), first.branch());
    for name in [HeaderName::From, HeaderName::To, HeaderName::CallId, HeaderName::CSeq] {
        assert_eq!(second.header(name), first.header(name), "{name}");
    }
    assert_eq!(second.body(), OFFER.as_bytes());
}

#[test]
fn the_first_to_answer_wins_and_the_others_are_told_that_it_was_answered_elsewhere() {
    each_way(|way| {
        let mut call = ringing(way, &[DESK, MOBILE]);
        for phone in ["bob", "desk", "mobile"] {
            call.phone_says(phone, 180, "").gives(&["Ringing 180"]);
        }
        call.phone_says("desk", 200, ANSWER).gives(&["ACK", "CANCEL", "CANCEL", "Answered+sdp"]);
        let (at, _) = call.to_phone(&Method::Ack, "desk");
        assert_eq!(call.sent[at].0.remote.port(), 5061);
        for phone in ["bob", "mobile"] {
            let (_, cancel) = call.to_phone(&Method::Cancel, phone);
            let why = cancel.header_str(HeaderName::Reason).unwrap();
            assert_eq!(why, "SIP;cause=200;text=\"Call completed elsewhere\"");
            call.phone_says_to(Method::Cancel, phone, 200).is_silent();
            call.phone_says(phone, 487, "").gives(&["ACK"]);
        }
        assert_eq!(call.leg.status(), LegStatus::Talking);
        call.hangs_up().gives(&["BYE"]);
        let (at, _) = call.to_phone(&Method::Bye, "desk");
        assert_eq!(call.sent[at].0.remote.port(), 5061);
        call.phone_says_to(Method::Bye, "desk", 200).gives(&["Ended WeHungUp"]);
    });
}

#[test]
fn of_two_that_answer_at_once_the_second_is_acknowledged_and_ended() {
    each_way(|way| {
        let mut call = ringing(way, &[DESK]);
        call.phone_says("bob", 180, "").phone_says("desk", 180, "");
        call.gives(&["Ringing 180", "Ringing 180"]);
        call.phone_says("desk", 200, ANSWER).gives(&["ACK", "CANCEL", "Answered+sdp"]);
        call.phone_says("bob", 200, ANSWER).gives(&["ACK", "BYE"]);
        let (at, _) = call.to_phone(&Method::Bye, "bob");
        assert_eq!(call.sent[at].0.remote.port(), 5060);
        call.phone_says_to(Method::Bye, "bob", 200).is_silent();
        // The call itself goes on where it was.
        call.hangs_up().gives(&["BYE"]);
        call.to_phone(&Method::Bye, "desk");
    });
}

#[test]
fn one_that_is_busy_leaves_the_others_ringing() {
    each_way(|way| {
        let mut call = ringing(way, &[DESK]);
        call.phone_says("desk", 180, "").gives(&["Ringing 180"]);
        call.phone_says("bob", 486, "").gives(&["ACK"]);
        call.phone_says("desk", 200, ANSWER).gives(&["ACK", "Answered+sdp"]);
    });
}

#[test]
fn when_all_refuse_the_refusal_counts_that_says_most_16_7() {
    let mut call = ringing(Way::Straight, &[DESK, MOBILE]);
    call.phone_says("bob", 480, "").gives(&["ACK"]);
    call.phone_says("desk", 486, "").gives(&["ACK"]);
    call.phone_says("mobile", 503, "").gives(&["ACK", "Refused 486"]);
    call.ends(&["Terminated"]);
}

#[test]
fn who_does_not_want_the_call_anywhere_ends_it_everywhere_16_7() {
    let mut call = ringing(Way::Straight, &[DESK, MOBILE]);
    call.phone_says("bob", 180, "").gives(&["Ringing 180"]);
    call.phone_says("desk", 603, "").gives(&["ACK", "CANCEL", "Refused 603"]);
    // One that is heard only now is let go then.
    call.phone_says("mobile", 180, "").gives(&["CANCEL"]);
}

#[test]
fn a_phone_that_is_not_there_holds_up_nobody() {
    // It has left its port.
    let mut call = ringing(Way::Straight, &[DESK]);
    call.phone_says("bob", 180, "").gives(&["Ringing 180"]);
    call.does(|leg, now| leg.handle_unreachable(now, callee(DESK).peer)).is_silent();
    call.phone_says("bob", 200, ANSWER).gives(&["ACK", "Answered+sdp"]);
    // It has lost its power: the refusal of the other one waits for two seconds.
    let mut call = ringing(Way::Straight, &[DESK]);
    call.phone_says("bob", 486, "").gives(&["ACK"]);
    call.after_ms(1_999).gives(&["INVITE+sdp"; 2]);
    call.after_ms(1).gives(&["Refused 486"]);
}

#[test]
fn a_silent_phone_holds_up_who_takes_the_leg_over_as_briefly() {
    let mut call = ringing(Way::Straight, &[DESK]);
    call.phone_says("bob", 486, "").gives(&["ACK"]);
    // What was refused is not in what is kept.
    let kept = postcard::to_vec(&call.leg.export(call.now)).unwrap();
    call.is_adopted(postcard::from_bytes(&kept).unwrap()).after_ms(2_000);
    call.gives(&["INVITE+sdp", "INVITE+sdp", "Refused 480"]);
}

#[test]
fn a_phone_that_wakes_up_when_another_has_answered_is_let_go() {
    each_way(|way| {
        let mut call = ringing(way, &[DESK]);
        call.phone_says("bob", 200, ANSWER).gives(&["ACK", "Answered+sdp"]);
        call.phone_says("desk", 180, "").gives(&["CANCEL"]);
        let (_, cancel) = call.to_phone(&Method::Cancel, "desk");
        assert!(cancel.header(HeaderName::Reason).is_some());
        call.phone_says("desk", 487, "").gives(&["ACK"]);
    });
}

#[test]
fn who_gives_up_cancels_all_and_is_told_when_all_have_said_so() {
    each_way(|way| {
        let mut call = ringing(way, &[DESK, MOBILE]);
        call.phone_says("bob", 180, "").phone_says("desk", 180, "");
        call.gives(&["Ringing 180", "Ringing 180"]);
        call.hangs_up().gives(&["CANCEL", "CANCEL"]);
        let (_, cancel) = call.to_phone(&Method::Cancel, "bob");
        assert_eq!(cancel.header(HeaderName::Reason), None);
        call.phone_says("mobile", 180, "").gives(&["CANCEL"]);
        call.phone_says("bob", 487, "").gives(&["ACK"]);
        call.phone_says("mobile", 487, "").gives(&["ACK"]);
        assert_eq!(call.leg.status(), LegStatus::Cancelling);
        call.phone_says("desk", 487, "").gives(&["ACK", "Ended WeHungUp"]);
    });
}

#[test]
fn who_rings_in_vain_since_a_colleague_has_the_call_has_not_missed_it() {
    let mut call = ringing(Way::Straight, &[]);
    call.phone_says("bob", 180, "").gives(&["Ringing 180"]);
    call.does(|leg, _| leg.is_taken_elsewhere()).hangs_up().gives(&["CANCEL"]);
    let why = call.last_request("CANCEL").header_str(HeaderName::Reason);
    assert_eq!(why, Some("SIP;cause=200;text=\"Call completed elsewhere\""));
}

#[test]
fn an_answer_that_a_cancel_has_missed_is_ended_and_the_others_are_cancelled_all_the_same() {
    let mut call = ringing(Way::Straight, &[DESK]);
    call.phone_says("bob", 180, "").phone_says("desk", 180, "");
    call.gives(&["Ringing 180", "Ringing 180"]);
    call.hangs_up().gives(&["CANCEL", "CANCEL"]);
    call.phone_says("desk", 200, ANSWER).gives(&["ACK", "BYE"]);
    call.phone_says("bob", 200, ANSWER).gives(&["ACK", "BYE"]);
    call.to_phone(&Method::Bye, "bob");
}

#[test]
fn each_phone_is_told_the_transport_that_it_is_reached_by() {
    each_way(|way| {
        let mut call = ringing(way, &[]);
        let mut desk = callee(DESK);
        (desk.peer.transport, desk.peer.connection) = (Transport::Tcp, Some(9));
        desk.target.push_str(";transport=tcp");
        call.does(|leg, now| leg.ring_too(now, &desk).unwrap()).gives(&["INVITE+sdp"]);
        let contact = |request: &Request| request.contact().unwrap().uri().as_str().to_owned();
        assert_eq!(contact(call.to_phone(&Method::Invite, "bob").1), "sip:leg@198.51.100.9:5060");
        let (_, invite) = call.to_phone(&Method::Invite, "desk");
        assert_eq!(contact(invite), "sip:leg@198.51.100.9:5060;transport=tcp");
        assert_eq!(invite.via_top().transport(), Some(Transport::Tcp));
        call.phone_says("desk", 200, ANSWER).gives(&["ACK", "Answered+sdp"]);
        let (at, _) = call.to_phone(&Method::Ack, "desk");
        assert_eq!(
            (call.sent[at].0.transport, call.sent[at].0.connection),
            (Transport::Tcp, Some(9))
        );
    });
}

#[test]
fn who_is_in_another_network_is_told_the_address_that_is_reached_from_there() {
    each_way(|way| {
        let mut call = ringing(way, &[]);
        let mut desk = callee(DESK);
        (desk.contact, desk.sent_by) = ("sip:leg@10.0.0.9:5060".into(), "10.0.0.9:5060".into());
        desk.sdp = HELD.into();
        call.does(|leg, now| leg.ring_too(now, &desk).unwrap()).gives(&["INVITE+sdp"]);
        let (_, invite) = call.to_phone(&Method::Invite, "desk");
        assert_eq!((invite.via_top().host(), invite.body()), ("10.0.0.9", HELD.as_bytes()));
        call.phone_says("desk", 180, "").gives(&["Ringing 180"]);
        call.phone_says("desk", 200, ANSWER).gives(&["ACK", "Answered+sdp"]);
        for method in [Method::Ack, Method::Bye] {
            if method == Method::Bye {
                call.hangs_up().gives(&["BYE"]);
            }
            assert_eq!(call.to_phone(&method, "desk").1.via_top().host(), "10.0.0.9");
        }
    });
}
