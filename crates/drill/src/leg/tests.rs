//! Retransmissions and the order of requests in a phone's dialog.

use super::*;

fn address(text: &str) -> SocketAddr {
    text.parse().unwrap()
}

fn caller(now: Instant) -> Leg {
    let own = (address("127.0.0.41:7000"), address("127.0.0.41:8000"));
    Leg::call(own, address("127.0.0.31:5060"), ("7001", "echo"), now)
}

fn sent(leg: &mut Leg) -> Vec<Message> {
    leg.take().0.iter().map(|(_, bytes)| Message::read(bytes).unwrap()).collect()
}

fn answer(request: &Message, status: &str) -> Message {
    let text = format!(
        "SIP/2.0 {status}\r\nVia: {}\r\nFrom: {}\r\nTo: {};tag=n\r\nCSeq: {}\r\n\
         Contact: <sip:n@127.0.0.31:5060>\r\n\r\nc=IN IP4 127.0.0.31\r\nm=audio 40000 RTP/AVP 0\r\n",
        request.header("Via"),
        request.header("From"),
        request.header("To"),
        request.header("CSeq")
    );
    Message::read(text.as_bytes()).unwrap()
}

#[test]
fn an_invite_without_an_answer_is_repeated_and_then_given_up() {
    let mut now = Instant::now();
    let mut leg = caller(now);
    let mut count = sent(&mut leg).len();
    let end = now + GIVE_UP;
    while now < end {
        now += Duration::from_millis(100);
        leg.handle_timeout(now);
        let (out, events) = leg.take();
        count += out.len();
        if now >= end {
            assert_eq!(events, [Event::Unanswered { method: "INVITE" }]);
        }
    }
    assert_eq!(count, 7, "RFC 3261 §17.1.1.2: at 0, 0.5, 1.5, 3.5, 7.5, 15.5 and 31.5 s");
}

#[test]
fn a_repeated_200_is_acknowledged_again() {
    let now = Instant::now();
    let mut leg = caller(now);
    let invite = sent(&mut leg).remove(0);
    let ok = answer(&invite, "200 OK");
    leg.handle(&ok, address("127.0.0.31:5060"), now);
    let (out, events) = leg.take();
    assert_eq!((out.len(), events), (1, vec![Event::Answered]));
    leg.handle(&ok, address("127.0.0.31:5060"), now);
    let (out, events) = leg.take();
    assert_eq!((out.len(), events, leg.repeats), (1, vec![], 1));
}

#[test]
fn a_request_that_goes_back_is_refused_and_noted() {
    let now = Instant::now();
    let node = address("127.0.0.31:5060");
    let mut leg = caller(now);
    let invite = sent(&mut leg).remove(0);
    leg.handle(&answer(&invite, "200 OK"), node, now);
    leg.take();
    let request = |cseq: u32, method: &str| {
        let text = format!(
            "{method} sip:drill@127.0.0.41:7000 SIP/2.0\r\n\
             Via: SIP/2.0/UDP 127.0.0.31:5060;branch=z9hG4bK-{cseq}-{method}\r\n\
             From: <sip:n@h>;tag=n\r\nTo: <sip:c@h>;tag=c\r\nCSeq: {cseq} {method}\r\n\r\n"
        );
        Message::read(text.as_bytes()).unwrap()
    };
    leg.handle(&request(1000, "INVITE"), node, now);
    leg.handle(&request(1, "BYE"), node, now);
    let answers = sent(&mut leg);
    assert_eq!(answers[0].status(), Some(200));
    assert_eq!(answers[1].status(), Some(500));
    assert!(leg.odd[0].1.contains("CSeq 1 behind 1000"), "{:?}", leg.odd);
    assert_eq!(leg.phase, Phase::Talking);
    leg.handle(&request(1001, "BYE"), node, now);
    let (_, events) = leg.take();
    assert_eq!(events, [Event::Ended { by: "BYE" }]);
}
