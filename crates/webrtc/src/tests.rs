//! A bridge between str0m as the browser and a socket as the call, and the choice of codecs.

use std::net::{SocketAddr, UdpSocket};
use std::sync::Arc;
use std::time::{Duration, Instant};

use str0m::change::SdpAnswer;
use str0m::media::{Direction, MediaKind, Mid};
use str0m::net::{Protocol, Receive};
use str0m::rtp::RtpWrite;
use str0m::{Candidate, Event, Input, Output, Rtc};
use tandem_media::rtp::Packet;
use tandem_sip::sdp::CodecKind::{self, G722, Opus, Pcma, Pcmu};
use tandem_sip::sdp::{self, Capabilities, Local};
use tandem_sip::wire::{Message, Transport};
use tokio::sync::Semaphore;

use crate::bridge::{Bridge, Status};
use crate::codec_choice::CodecChoice;
use crate::line::{Effect, Line, Place, hop};
use crate::peer::{Peer, Ways};

/// The node's default.
const ALL: [CodecKind; 4] = [Pcma, Pcmu, G722, Opus];

/// A node in an office: its own address, and that of the router. The browser reaches only the second.
const TOLD: [&str; 2] = ["192.168.1.5:8080", "198.51.100.20:8080"];

pub(crate) struct Rig {
    pub(crate) bridge: Arc<Bridge>,
    browser: Rtc,
    mid: Mid,
    home: UdpSocket,
    /// The payload types and payloads that the browser has received.
    heard: Vec<(u8, Vec<u8>)>,
}

fn socket() -> UdpSocket {
    let socket = UdpSocket::bind("127.0.0.1:0").unwrap();
    socket.set_read_timeout(Some(Duration::from_secs(10))).unwrap();
    socket
}

fn told() -> [SocketAddr; 2] {
    TOLD.map(|at| at.parse().unwrap())
}

fn browser(codecs: &[CodecKind]) -> Rtc {
    let has = |codec| codecs.contains(&codec);
    let config = Rtc::builder().set_crypto_provider(Arc::new(crate::crypto_provider()));
    let config = config.set_rtp_mode(true).clear_codecs().enable_opus(has(Opus), false);
    let config = config.enable_g722(has(G722), false).enable_pcmu(has(Pcmu), false);
    config.enable_pcma(has(Pcma), false).build(Instant::now())
}

impl Rig {
    pub(crate) fn new(fixed: Option<CodecKind>) -> Self {
        let (home, mut browser) = (socket(), browser(&ALL));
        home.set_nonblocking(true).unwrap();
        browser.add_local_candidate(
            Candidate::host(home.local_addr().unwrap(), Protocol::Udp).unwrap(),
        );
        let mut wants = browser.sdp_api();
        let mid = wants.add_media(MediaKind::Audio, Direction::SendRecv, None, None, None);
        let (offer, pending) = wants.apply().unwrap();
        let (ways, offer) = (Ways::new(fixed, &ALL).unwrap(), offer.to_sdp_string());
        let (peer, answer) =
            Peer::answer(Instant::now(), (&ways, &told()), (&offer, true)).unwrap();
        for at in told() {
            assert!(answer.contains(&format!("{} {} typ host", at.ip(), at.port())), "{answer}");
        }
        let answer = SdpAnswer::from_sdp_string(&answer).unwrap();
        browser.sdp_api().accept_answer(pending, answer).unwrap();
        let bridge = Arc::new(Bridge::new(peer, Arc::new(socket()), Arc::new(socket())));
        Self { bridge, browser, mid, home, heard: Vec::new() }
    }

    /// Connects the browser, and gives the phone a call that offers every codec. Returns the call's socket and SDP.
    fn talking() -> (Self, UdpSocket, Vec<u8>) {
        let (mut rig, call) = (Self::new(None), socket());
        rig.until(|rig| rig.bridge.is_connected() && rig.browser.is_connected());
        let offer = sdp::offer(&only(&ALL), &local(call.local_addr().unwrap()));
        let (_, agreed) = sdp::answer(&offer, &only(&ALL), &local(told()[0])).unwrap();
        rig.bridge.follow(Some((1, &agreed)));
        (rig, call, offer)
    }

    fn until(&mut self, is_done: impl Fn(&Self) -> bool) {
        let began = Instant::now();
        while !is_done(self) {
            assert!(began.elapsed() < Duration::from_secs(30), "it never happens");
            self.exchange();
        }
    }

    fn exchange(&mut self) {
        let (source, destination) = (told()[1], self.home.local_addr().unwrap());
        let mut buffer = [0; 2_048];
        let input = match self.home.recv(&mut buffer) {
            Ok(length) => {
                let came = Receive::new(Protocol::Udp, source, destination, &buffer[..length]);
                Input::Receive(Instant::now(), came.unwrap())
            }
            Err(_) => Input::Timeout(Instant::now()),
        };
        self.browser.handle_input(input).unwrap();
        loop {
            match self.browser.poll_output().unwrap() {
                Output::Timeout(_) => break,
                Output::Transmit(sent) if sent.destination == source => {
                    self.bridge.receive_from_browser((Protocol::Udp, destination), &sent.contents);
                }
                Output::Event(Event::RtpPacket(packet)) => {
                    self.heard.push((*packet.header.payload_type, packet.payload.to_vec()));
                }
                Output::Transmit(_) | Output::Event(_) => (),
            }
        }
    }

    fn says(&mut self, payload_type: u8, sequence: u32) {
        let (number, payload) = (u64::from(sequence).into(), [payload_type; 40]);
        let write = RtpWrite::new(
            payload_type.into(),
            number,
            sequence * 160,
            Instant::now(),
            &payload[..],
        );
        self.browser.direct_api().stream_tx_by_mid(self.mid, None).unwrap().write_rtp(write);
        self.exchange();
    }
}

fn only(codecs: &[CodecKind]) -> Capabilities {
    Capabilities { codecs: codecs.to_vec(), ..Capabilities::default() }
}

fn local(at: SocketAddr) -> Local {
    let direction = sdp::Direction::SendRecv;
    Local { ip: at.ip(), rtp_port: at.port(), session_id: 1, version: 1, direction }
}

#[test]
fn only_a_page_that_can_switch_gets_several_codecs() {
    let agreed = |fixed, allowed: &[CodecKind], offered: &[CodecKind], switches| {
        let mut browser = browser(offered);
        let mut wants = browser.sdp_api();
        wants.add_media(MediaKind::Audio, Direction::SendRecv, None, None, None);
        let (ways, offer) =
            (Ways::new(fixed, allowed).unwrap(), wants.apply().unwrap().0.to_sdp_string());
        let answered = Peer::answer(Instant::now(), (&ways, &told()), (&offer, switches));
        answered.map(|(peer, _)| peer.codecs()).map_err(|error| error.to_string())
    };
    assert_eq!(agreed(None, &ALL, &ALL, true).unwrap(), ALL);
    assert_eq!(agreed(None, &ALL, &[Opus, Pcmu], true).unwrap(), [Pcmu, Opus]);
    assert_eq!(agreed(None, &ALL, &ALL, false).unwrap(), [Opus]);
    assert_eq!(agreed(None, &[Pcmu], &ALL, false).unwrap(), [Pcmu], "calls could not use Opus");
    assert_eq!(agreed(Some(G722), &ALL, &ALL, true).unwrap(), [G722]);
    let refusal = agreed(Some(Opus), &ALL, &[Pcmu], true).unwrap_err();
    assert_eq!(refusal, "the offer cannot be answered: it has no audio in opus");
}

#[test]
fn every_codec_passes_unchanged_under_each_sides_payload_type() {
    let (mut rig, call, offer) = Rig::talking();
    let mut streams = Vec::new();
    for (sequence, (codec, of_browser)) in (1..).zip([(Pcma, 8), (Opus, 111), (Pcmu, 0), (G722, 9)])
    {
        let of_call = sdp::answer(&offer, &only(&[codec]), &local(told()[0]))
            .unwrap()
            .1
            .codec
            .send_payload_type;
        rig.says(of_browser, sequence.into());
        let mut buffer = [0; 2_048];
        let length = call.recv(&mut buffer).unwrap();
        let Packet { header, payload } = Packet::parse(&buffer[..length]).unwrap();
        assert_eq!((header.payload_type, &buffer[payload]), (of_call, &[of_browser; 40][..]));
        assert!(!streams.contains(&header.ssrc), "another clock needs another stream");
        streams.push(header.ssrc);

        rig.bridge
            .receive_from_call(&mut [0x80, of_call, 0, sequence, 0, 0, 0, 0, 0, 0, 0, 7, sequence]);
        rig.until(|rig| rig.heard.len() == usize::from(sequence));
        assert_eq!(rig.heard.last(), Some(&(of_browser, vec![sequence])));
    }
}

#[test]
fn a_link_that_loses_two_packets_in_a_hundred_is_lossy() {
    for (every, is_lossy) in [(100, false), (40, true)] {
        let (mut rig, _call, _) = Rig::talking();
        (1..=250)
            .filter(|sequence| sequence % every != 0)
            .for_each(|sequence| rig.says(8, sequence));
        let status = rig.bridge.follow(None);
        assert_eq!((status.lossy.is_some(), status.sends), (is_lossy, Some(Pcma)), "{every}");
    }
}

/// A phone in a call whose caller uses PCMU.
struct Phone {
    line: Line,
    choice: CodecChoice,
}

impl Phone {
    fn rings(places: &Arc<Semaphore>) -> Self {
        let [own, call] = told();
        let offer =
            String::from_utf8(sdp::offer(&only(&[Pcmu, Pcma, Opus]), &local(call))).unwrap();
        let invite = request("INVITE", "", &offer).into_request().unwrap();
        let (place, peer) = (Place { sip: own, rtp: own }, hop(Transport::Udp, call, own));
        let line =
            Line::rings(Instant::now(), ("ana", place), ALL.to_vec(), &invite, peer).unwrap();
        Self { line, choice: CodecChoice::new(ALL.to_vec(), Opus, Arc::clone(places)) }
    }

    fn answers(mut self) -> Self {
        self.line.answer(Instant::now());
        let answer = self.sent().pop().unwrap();
        let to = answer.lines().find(|line| line.starts_with("To:")).unwrap();
        let ack = request("ACK", &to[to.find(";tag=").unwrap()..], "");
        assert!(self.line.receive(Instant::now(), &ack, hop(Transport::Udp, told()[1], told()[0])));
        self
    }

    fn sent(&mut self) -> Vec<String> {
        let effects = std::iter::from_fn(|| self.line.poll(Instant::now()));
        let text = |effect| {
            if let Effect::Send(_, bytes) = effect { String::from_utf8(bytes).ok() } else { None }
        };
        effects.filter_map(text).collect()
    }

    /// What the page is told, and the codecs of each re-INVITE, when the link was lossy so many seconds ago.
    fn follows(
        &mut self,
        lossy: Option<u64>,
        sends: CodecKind,
    ) -> (Option<CodecKind>, Vec<Vec<CodecKind>>) {
        let status = Status {
            lossy: lossy.map(|_| Instant::now()),
            sends: Some(sends),
            ..Status::default()
        };
        let now = Instant::now() + Duration::from_secs(lossy.unwrap_or(0));
        let told = self.choice.follow(now, &status, Some(&mut self.line));
        let invites = self.sent().into_iter().filter(|text| text.starts_with("INVITE"));
        let codecs = |text: String| {
            sdp::offered_codecs(text.split_once("\r\n\r\n").unwrap().1.as_bytes()).unwrap()
        };
        (told, invites.map(codecs).collect())
    }
}

fn request(method: &str, to_tag: &str, body: &str) -> Message {
    let (call, length) = (TOLD[1], body.len());
    let text = format!(
        "{method} sip:ana@{call} SIP/2.0\r\nVia: SIP/2.0/UDP {call};branch=z9hG4bK{method}\r\n\
         From: <sip:4711@{call}>;tag=1\r\nTo: <sip:ana@{call}>{to_tag}\r\nCall-ID: call\r\nCSeq: 1 {method}\r\n\
         Max-Forwards: 70\r\nContact: <sip:{call}>\r\nContent-Type: application/sdp\r\nContent-Length: {length}\r\n\r\n{body}"
    );
    Message::parse(text.as_bytes()).unwrap()
}

#[test]
fn a_call_changes_to_opus_once_and_only_after_its_page_has() {
    let mut phone = Phone::rings(&Arc::new(Semaphore::new(1))).answers();
    assert_eq!(phone.follows(None, Pcma), (Some(Pcmu), vec![]), "the caller's codec");
    assert_eq!(phone.follows(Some(601), Pcmu), (None, vec![]), "that loss is long ago");
    assert_eq!(phone.follows(Some(0), Pcmu), (Some(Opus), vec![]));
    assert_eq!(phone.follows(Some(0), Opus), (None, vec![vec![Opus]]));
    assert_eq!(phone.follows(Some(601), Opus), (None, vec![]));
}

#[test]
fn the_next_call_on_a_lossy_link_begins_with_opus_if_there_is_room() {
    let places = Arc::new(Semaphore::new(1));
    let mut phones = [(); 2].map(|()| {
        let mut phone = Phone::rings(&places);
        phone.follows(Some(60), Opus);
        phone.answers()
    });
    assert_eq!(phones.each_ref().map(|phone| phone.line.codec()), [Some(Opus), Some(Pcmu)]);
    phones[0].choice.follow(Instant::now(), &Status::default(), None);
    assert_eq!(phones[1].follows(Some(0), Pcmu).0, Some(Opus), "the first call has left its place");
}

#[test]
fn the_sockets_of_a_node_share_the_packets_of_their_port_and_another_node_cannot_join_them() {
    let first = crate::bind_shared("127.0.0.1:0".parse().unwrap(), true).unwrap();
    let at = first.local_addr().unwrap();
    let sockets = [first, crate::bind_shared(at, false).unwrap()];
    assert_eq!(crate::bind_shared(at, true).unwrap_err().kind(), std::io::ErrorKind::AddrInUse);

    let senders = [(); 64].map(|()| UdpSocket::bind("127.0.0.1:0").unwrap());
    for sender in &senders {
        sender.send_to(b"audio", at).unwrap();
    }
    for socket in sockets {
        socket.set_read_timeout(Some(Duration::from_secs(60))).unwrap();
        assert_eq!(socket.recv(&mut [0; 8]).unwrap(), 5);
    }
}

/// A phone that has answered and has not had its ACK, at the next node.
fn resumed_after_the_answer() -> Phone {
    let (mut phone, now) = (Phone::rings(&Arc::new(Semaphore::new(1))), Instant::now());
    phone.sent();
    phone.line.answer(now);
    assert!(matches!(phone.line.poll(now), Some(Effect::Send(..))));
    assert_eq!(phone.line.poll(now), Some(Effect::Answered));
    let (kept, next) = (phone.line.keep(now, Opus).unwrap(), "192.168.1.6:4000".parse().unwrap());
    let place = Place { sip: next, rtp: next };
    Phone { line: Line::goes_on(now, ("ana", place), ALL.to_vec(), kept).unwrap(), ..phone }
}

#[test]
fn an_answer_without_an_ack_goes_on_at_the_next_node() {
    let [answer, reinvite] = <[String; 2]>::try_from(resumed_after_the_answer().sent()).unwrap();
    assert!(answer.starts_with("SIP/2.0 200") && answer.contains("ana@192.168.1.6"), "{answer}");
    assert!(reinvite.starts_with("INVITE") && reinvite.contains("IP4 192.168.1.6"), "{reinvite}");
}

#[test]
fn only_an_unconfirmed_answer_is_given_again_when_its_call_rings_again() {
    let invite = request("INVITE", "", "").into_request().unwrap();
    assert!(resumed_after_the_answer().line.is_rung_again(&invite));
    let talking = Phone::rings(&Arc::new(Semaphore::new(1))).answers();
    assert!(!talking.line.is_rung_again(&invite), "it is a retransmission");
}
