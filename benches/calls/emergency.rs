//! Whether 100 emergency calls are connected, and how soon: without a majority, and in a flood of other calls.

use std::net::UdpSocket;
use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_sip::auth::Credentials;
use tandem_sip::leg::{Identity, Leg, LegEvent, Outgoing, Output, Settings};
use tandem_sip::wire::{Message, Peer, Transport};

use crate::flood::flood;
use crate::node::Node;
use crate::report::{Figure, Report};
use crate::sipp::{Sipp, percentile};

const CALLS: u32 = 100;
const CALL_EVERY: Duration = Duration::from_millis(200);

/// A caller gives up then.
const GIVES_UP: Duration = Duration::from_secs(10);

/// Ten times the highest rate of `overload::clean_rate`. `TANDEM_FLOOD_RATE` names another.
const FLOOD_RATE: usize = 40_000;

const OFFICE: &str = "[[phone]]\nname = 'hall'\npassword = 'hall'\n\
    [[trunk]]\nname = 'provider'\naddress = 'sip:127.0.0.1:5070'\nsources = ['127.0.0.21']\n\
    prefix = '9'\nemergency_numbers = ['112']\n";

/// The first call begins as two of three nodes are killed.
pub(crate) fn without_a_majority(report: &mut Report) {
    let (mut nodes, _provider) = (Node::three_with(OFFICE), Sipp::callee(&[]));
    nodes.truncate(1);
    push(
        report,
        ["emergency calls without a majority: not connected", "the median", "the longest"],
        calls(),
    );
}

pub(crate) fn in_a_flood(report: &mut Report) {
    let (_nodes, _provider) = (Node::three_with(OFFICE), Sipp::callee(&[]));
    let rate = std::env::var("TANDEM_FLOOD_RATE").map_or(FLOOD_RATE, |rate| rate.parse().unwrap());
    let (flood, times) = flood("127.0.0.11:5060", rate, 60, || {
        std::thread::sleep(Duration::from_secs(2));
        calls()
    });
    push(report, ["emergency calls in a flood: not connected", "the median", "the longest"], times);
    let row = |name, value, unit, reach| Figure { name, value, unit, reach, less: true, peer: "" };
    report.push(row("the flood: new calls", flood.per_second, "1/s", None));
    report.push(row("answered", flood.answered_per_second, "1/s", None));
    report.push(row(
        "both answered and refused",
        flood.answered_and_refused as f64,
        "calls",
        Some(0.0),
    ));
}

fn push(report: &mut Report, [failed, median, longest]: [&'static str; 3], mut times: Vec<f64>) {
    times.sort_by(f64::total_cmp);
    let row = |name, value, unit, reach| Figure { name, value, unit, reach, less: true, peer: "" };
    report.push(row(failed, f64::from(CALLS) - times.len() as f64, "calls", Some(0.0)));
    if let Some(last) = times.last() {
        report.push(row(median, percentile(&times, 0.5), "ms", None));
        report.push(row(longest, *last, "ms", Some(2_000.0)));
    }
}

/// The milliseconds that each connected call took.
fn calls() -> Vec<f64> {
    let begin = |number| {
        let call = std::thread::spawn(move || call(number));
        std::thread::sleep(CALL_EVERY);
        call
    };
    let calls = Vec::from_iter((0..CALLS).map(begin));
    calls.into_iter().filter_map(|call| call.join().unwrap()).collect()
}

/// From the first INVITE, through the challenge, to the provider's answer.
fn call(number: u32) -> Option<f64> {
    let socket = UdpSocket::bind("127.0.0.22:0").unwrap();
    socket.set_read_timeout(Some(Duration::from_millis(10))).unwrap();
    let (local, remote) = (socket.local_addr().unwrap(), "127.0.0.11:5060".parse().unwrap());
    let (peer, name) = (
        Peer { transport: Transport::Udp, remote, local, connection: None },
        format!("help{number}"),
    );
    let identity = Identity {
        tag: name.clone(),
        branch_seed: name.clone(),
        contact: format!("sip:hall@{local}"),
        sent_by: local.to_string(),
        settings: Arc::new(Settings { session_timer: None, ..Settings::default() }),
    };
    let outgoing = Outgoing {
        identity,
        call_id: name,
        target: format!("sip:112@{remote}"),
        from: format!("<sip:hall@{remote}>"),
        to: format!("<sip:112@{remote}>"),
        routes: Vec::new(),
        peer,
        sdp: b"v=0\r\no=- 1 1 IN IP4 127.0.0.22\r\ns=-\r\nc=IN IP4 127.0.0.22\r\nt=0 0\r\nm=audio 9 RTP/AVP 0 8\r\n".into(),
        credentials: Some(Credentials { username: "hall".into(), password: "hall".into() }),
        headers: Vec::new(),
        max_forwards: 70,
    };
    let began = Instant::now();
    let (mut leg, mut connected, mut buffer) = (Leg::outgoing(began, &outgoing), None, [0; 4_096]);
    while began.elapsed() < GIVES_UP {
        while let Some(output) = leg.poll_output() {
            match output {
                Output::Send { bytes, .. } => drop(socket.send_to(&bytes, remote)),
                Output::Event(LegEvent::Answered { .. }) => {
                    connected = Some(began.elapsed().as_secs_f64() * 1_000.0);
                    leg.hang_up(Instant::now());
                }
                Output::Event(LegEvent::Ended { .. } | LegEvent::Refused(_)) => return connected,
                Output::Event(_) => (),
            }
        }
        if let Ok(Ok(Message::Response(response))) =
            socket.recv(&mut buffer).map(|length| Message::parse(&buffer[..length]))
        {
            leg.handle_response(Instant::now(), &response);
        }
        leg.handle_timeout(Instant::now());
    }
    connected
}
