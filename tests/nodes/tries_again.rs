//! A caller who was refused tries again as the same attempt (RFC 3261 §8.1.3.5).

use std::io::{BufRead as _, BufReader, Write as _};
use std::net::TcpStream;
use std::sync::Barrier;
use std::time::Duration;

use tandem_sip::wire::{Message, Peer, Transport};

use crate::support::inside::Inside;
use crate::support::line::PATIENCE;
use crate::support::wait_until;

const ENTRIES: &str = "[[number]]\nnumber = \"bob\"\ntarget = \"sip:bob@127.0.0.30:5070\"\n\
                       [[number]]\nnumber = \"echo\"\necho = true\n\
                       [[number]]\nnumber = \"full\"\nreject = 503\n";

/// Well below the 32 s of Timers H and J.
const SOON: Duration = Duration::from_secs(20);

#[test]
fn a_second_try_after_a_refusal_is_a_call_like_any_other() {
    let node = Inside::start("127.0.0.25", ENTRIES, &[]);
    for acknowledges in [true, false] {
        let mut caller = node.phone();
        let offer = caller.sdp("sendrecv");
        caller.calls("alice", "full", &offer);
        caller.is_told(503);
        for number in ["full", "nobody"] {
            if acknowledges {
                caller.acks_refusal();
            }
            caller.tries_again(number, &offer);
            caller.is_told(if number == "full" { 503 } else { 404 });
        }
        // Refused without a commit.
        caller.tries_again("echo", "v=0\r\nno SDP\r\n");
        caller.is_told(400);
        caller.tries_again("echo", &offer);
        caller.is_told(200);
        caller.acks("");
        // The last try's actor stops a moment after the answer. One that waited for an ACK would stay for 32 s.
        wait_until("nothing waits for an old ACK", SOON, || node.node().router.calls_active() == 1);
        caller.hangs_up();
        // A BYE that comes again within Timer J is answered without an actor.
        wait_until("the calls are gone", SOON, || {
            node.node().router.calls_active() == 0 && node.node().router.dialogs_bound() == 0
        });
    }
}

#[test]
fn a_second_try_right_after_a_cancel_waits_for_the_end_of_the_first() {
    let node = Inside::start("127.0.0.30", ENTRIES, &[]);
    let mut bob = node.phone_at(5070);
    for _ in 0..10 {
        let mut caller = node.phone();
        let offer = caller.sdp("sendrecv");
        caller.calls("alice", "bob", &offer);
        bob.is_invited();
        bob.answers(180, "", "");
        caller.is_told(180);
        caller.cancels();
        caller.is_told(487);
        caller.tries_again("echo", &offer);
        caller.is_told(200);
        caller.acks("");
        caller.hangs_up();
        bob.is_cancelled();
    }
}

#[test]
fn a_retry_over_tcp_is_answered_when_it_arrives_with_the_ack_of_the_refusal() {
    let node = Inside::start("127.0.0.25", ENTRIES, &[]);
    let mut stream = TcpStream::connect(node.sip()).unwrap();
    stream.set_read_timeout(Some(PATIENCE)).unwrap();
    let (here, uri) = (stream.local_addr().unwrap(), format!("sip:echo@{}", node.sip()));
    let request = |method: &str, cseq: u32, to: &str, sdp: &str| {
        format!(
            "{method} {uri} SIP/2.0\r\nVia: SIP/2.0/TCP {here};branch=z9hG4bK-{cseq}\r\n\
             From: <sip:alice@{here}>;tag=a\r\n{to}\r\nCall-ID: retries\r\nCSeq: {cseq} {method}\r\n\
             Max-Forwards: 70\r\nContact: <sip:alice@{here};transport=tcp>\r\n\
             Content-Type: application/sdp\r\nContent-Length: {}\r\n\r\n{sdp}",
            sdp.len()
        )
    };
    let lines = BufReader::new(stream.try_clone().unwrap()).lines();
    let mut lines = lines.map(|line| line.expect("the INVITE is answered"));
    let offer = node.phone().sdp("sendrecv");
    let unknown_codec = offer.replace("AVP 0", "AVP 3").replace("0 PCMU", "3 GSM");
    let mut ack = String::new();
    for cseq in 1..=20 {
        let (sdp, status) = if cseq < 20 { (&unknown_codec, "488") } else { (&offer, "200") };
        let invite = request("INVITE", cseq, &format!("To: <{uri}>"), sdp);
        stream.write_all((ack + &invite).as_bytes()).unwrap();
        let is_final = |line: &String| line.starts_with("SIP/") && !line.starts_with("SIP/2.0 1");
        assert_eq!(lines.find(is_final).unwrap().split(' ').nth(1), Some(status));
        ack = request("ACK", cseq, &lines.find(|line| line.starts_with("To:")).unwrap(), "");
    }
}

#[test]
fn copies_of_an_invite_that_are_dispatched_at_once_start_one_call() {
    const COPIES: usize = 4;
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let inside = Inside::start("127.0.0.25", ENTRIES, &[]);
    let (node, mut phone) = (inside.node(), inside.phone());
    let (remote, local, sdp) = (phone.address(), inside.sip(), phone.sdp("sendrecv"));
    let peer = Peer { transport: Transport::Udp, remote, local, connection: None };
    for call in 1..=30 {
        let invite = format!(
            "INVITE sip:echo@{local} SIP/2.0\r\nVia: SIP/2.0/UDP {remote};branch=z9hG4bK-{call}\r\n\
             From: <sip:alice@{remote}>;tag=a\r\nTo: <sip:echo@{local}>\r\nCall-ID: copy-{call}\r\nCSeq: 1 INVITE\r\n\
             Max-Forwards: 70\r\nContact: <sip:alice@{remote}>\r\n\
             Content-Type: application/sdp\r\nContent-Length: {}\r\n\r\n{sdp}",
            sdp.len()
        );
        let together = Barrier::new(COPIES);
        let dispatch = || {
            let _entered = runtime.enter();
            let invite = Message::parse(invite.as_bytes()).unwrap().into_request().unwrap();
            together.wait();
            node.dispatcher().request(invite, peer);
        };
        let started = node.metrics.calls_total.with_label_values(&["inbound"]);
        // A busy node may refuse all copies.
        wait_until("the call is started", PATIENCE, || {
            std::thread::scope(|threads| (0..COPIES).for_each(|_| drop(threads.spawn(dispatch))));
            started.get() >= call
        });
        assert_eq!(started.get(), call);
    }
}
