//! More calls than SIPp can make on these cores. Each calls the echo, repeats its INVITE until it is answered, and hangs up at once.

use std::net::UdpSocket;
use std::sync::atomic::{AtomicBool, AtomicU8, Ordering};
use std::time::{Duration, Instant};

const HERE: &str = "127.0.0.21:5060";
const SDP: &str = "v=0\r\no=- 1 1 IN IP4 127.0.0.21\r\ns=-\r\nc=IN IP4 127.0.0.21\r\nt=0 0\r\nm=audio 9 RTP/AVP 8\r\n";

/// When an INVITE is repeated (RFC 3261 §17.1.1.2), as far as it matters here.
const REPEATED_AFTER_MS: [usize; 3] = [500, 1_500, 3_500];

/// What a call has heard.
const PROCEEDING: u8 = 1;
const ANSWERED: u8 = 2;
const REFUSED: u8 = 4;

/// The results of a flood.
pub(crate) struct Flood {
    pub(crate) per_second: f64,
    pub(crate) answered_per_second: f64,
    pub(crate) answered_and_refused: usize,
}

/// Calls the node at this rate while `meanwhile` runs, for at most so many seconds.
pub(crate) fn flood<T>(
    node: &str,
    rate: usize,
    seconds_max: usize,
    meanwhile: impl FnOnce() -> T,
) -> (Flood, T) {
    let socket = UdpSocket::bind(HERE).unwrap();
    rustix::net::sockopt::set_socket_recv_buffer_size(&socket, 8 << 20).unwrap();
    socket.connect(node).unwrap();
    socket.set_read_timeout(Some(Duration::from_secs(2))).unwrap();
    let calls = Vec::from_iter((0..rate * seconds_max).map(|_| AtomicU8::new(0)));
    let is_over = AtomicBool::new(false);
    let ((sent, seconds), result) = std::thread::scope(|scope| {
        let sender = scope.spawn(|| invite(&socket, node, rate, &calls, &is_over));
        scope.spawn(|| answer(&socket, node, &calls));
        let result = meanwhile();
        is_over.store(true, Ordering::Relaxed);
        (sender.join().unwrap(), result)
    });
    let count = |all: u8| calls.iter().filter(|it| it.load(Ordering::Relaxed) & all == all).count();
    let (per_second, answered_per_second) =
        (sent as f64 / seconds, count(ANSWERED) as f64 / seconds);
    (
        Flood { per_second, answered_per_second, answered_and_refused: count(ANSWERED | REFUSED) },
        result,
    )
}

/// Returns how many calls began, and in how many seconds.
fn invite(
    socket: &UdpSocket,
    node: &str,
    rate: usize,
    calls: &[AtomicU8],
    is_over: &AtomicBool,
) -> (usize, f64) {
    let (began, mut next) = (Instant::now(), 0);
    let (target, to) = (format!("sip:echo@{node}"), format!("To: <sip:echo@{node}>"));
    while next < calls.len() && !is_over.load(Ordering::Relaxed) {
        if next as f64 > began.elapsed().as_secs_f64() * rate as f64 {
            std::thread::sleep(Duration::from_millis(1));
            continue;
        }
        let earlier = REPEATED_AFTER_MS.iter().filter_map(|ms| next.checked_sub(rate * ms / 1_000));
        for call in earlier.chain([next]).filter(|it| calls[*it].load(Ordering::Relaxed) == 0) {
            let _full =
                socket.send(request(("INVITE", 1, "i"), call, (&target, &to), SDP).as_bytes());
        }
        next += 1;
    }
    (next, began.elapsed().as_secs_f64())
}

/// Until the node has been silent for a while.
fn answer(socket: &UdpSocket, node: &str, calls: &[AtomicU8]) {
    let mut buffer = [0; 4_096];
    while let Ok(length) = socket.recv(&mut buffer) {
        let text = String::from_utf8_lossy(&buffer[..length]);
        let header = |name: &str| text.lines().find(|line| line.starts_with(name)).unwrap_or("");
        let call = header("Call-ID: ").rsplit(' ').next().and_then(|it| it.parse::<usize>().ok());
        let is_response = text.starts_with("SIP/2.0 ") && header("CSeq: ").ends_with("INVITE");
        let Some(call) = call.filter(|_| is_response) else { continue };
        let send = |kind, target: &str| {
            drop(socket.send(request(kind, call, (target, header("To: ")), "").as_bytes()));
        };
        let heard = match &text[8..9] {
            "1" => PROCEEDING,
            "2" => {
                let contact = header("Contact: ").split(['<', '>']).nth(1).unwrap();
                send(("ACK", 1, "a"), contact);
                send(("BYE", 2, "b"), contact);
                ANSWERED
            }
            _ => {
                send(("ACK", 1, "i"), &format!("sip:echo@{node}"));
                REFUSED
            }
        };
        calls[call].fetch_or(heard, Ordering::Relaxed);
    }
}

fn request(
    (method, cseq, branch): (&str, u8, &str),
    call: usize,
    (target, to): (&str, &str),
    sdp: &str,
) -> String {
    let kind = if sdp.is_empty() { "" } else { "Content-Type: application/sdp\r\n" };
    format!(
        "{method} {target} SIP/2.0\r\nVia: SIP/2.0/UDP {HERE};branch=z9hG4bK{branch}{call}\r\n\
         From: <sip:flood@{HERE}>;tag={call}\r\n{to}\r\nCall-ID: {call}\r\nCSeq: {cseq} {method}\r\n\
         Max-Forwards: 70\r\nContact: <sip:flood@{HERE}>\r\n{kind}Content-Length: {}\r\n\r\n{sdp}",
        sdp.len()
    )
}
