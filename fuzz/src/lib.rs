//! The fuzz targets. Each feeds arbitrary bytes to a parser, uses the result as a node would, and panics on a fault.
//!
//! To add one, name it in [`target`] and put a valid input into `fuzz/seeds/NAME`.

// It is private to the modem.
#[path = "../../crates/modem/src/udptl.rs"]
mod udptl;

use std::hint::black_box;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};

use tandem_center::flow::Flow;
use tandem_cluster::wire::Frame;
use tandem_media::{rtcp, rtp, srtp, wav};
use tandem_sip::auth::{Authenticator, challenges};
use tandem_sip::sdp;
use tandem_sip::wire::{Message, Response, StreamFramer, Via};

const SOURCE: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::new(192, 0, 2, 1)), 5060);

/// The target of this name.
pub fn target(name: &str) -> Option<fn(&[u8])> {
    Some(match name {
        "sip-message" => sip_message,
        "sip-stream" => sip_stream,
        "sdp" => session_description,
        "rtp" => rtp_packet,
        "rtcp" => |bytes| _ = black_box(rtcp::parts(bytes).map(Vec::from_iter)),
        "srtp" => srtp_packet,
        "udptl" => udptl_datagrams,
        "wav" => wav_file,
        "flow" => |bytes| _ = black_box(Flow::parse("fuzz", &String::from_utf8_lossy(bytes))),
        "link-frame" => link_frame,
        _ => return None,
    })
}

fn sip_message(bytes: &[u8]) {
    let message = match Message::parse(bytes) {
        Ok(message) => message,
        Err(malformed) => return drop(black_box(malformed.reply(SOURCE))),
    };
    let head = message.head();
    for address in [head.from(), head.to()].into_iter().chain(head.contacts()).chain(head.routes())
    {
        let uri = address.uri();
        black_box((
            address.display(),
            address.tag(),
            uri.user_unescaped(),
            uri.address_of_record(),
        ));
    }
    for via in head.vias() {
        black_box(Via::parse(via).expect("it was checked").reply_address(SOURCE));
    }
    match message {
        Message::Request(request) => {
            let request = request.with_source(SOURCE);
            _ = black_box(Authenticator::new("example.com", b"key").verify(&request, 1, |_| None));
            let answer = Response::to_request(&request, 200, Some("ours")).build();
            let answer = Message::parse(answer.as_bytes()).expect("our answer is well-formed");
            assert_eq!(answer.head().call_id(), request.call_id());
        }
        Message::Response(response) => _ = black_box(challenges(&response)),
    }
}

/// The messages must not depend on how TCP cuts the stream. The first byte is the size of the segments.
fn sip_stream(bytes: &[u8]) {
    let Some((size, bytes)) = bytes.split_first() else { return };
    let messages = |size: usize| {
        let (mut framer, mut found) = (StreamFramer::new(), Vec::new());
        for segment in bytes.chunks(size + 1) {
            framer.push(segment);
            while !framer.is_broken()
                && let Some(next) = framer.next().transpose()
            {
                found.extend(next.map(|message| message.head().as_bytes().to_vec()));
            }
        }
        found
    };
    assert_eq!(messages(usize::from(*size)), messages(bytes.len()));
}

fn session_description(bytes: &[u8]) {
    let (ip, direction) = (SOURCE.ip(), sdp::Direction::SendRecv);
    let local = sdp::Local { ip, rtp_port: 40_000, session_id: 1, version: 1, direction };
    let srtp = Some(sdp::Sdes::new(false, [[1; 30], [2; 30]], bytes));
    let capabilities = sdp::Capabilities { srtp, ..sdp::Capabilities::default() };
    let offer = sdp::offer(&capabilities, &local);
    _ = black_box((sdp::accept(&offer, bytes, &local), sdp::T38::find(bytes)));
    if let Ok((answer, _)) = sdp::answer(bytes, &capabilities, &local) {
        _ = black_box(sdp::reoffer(&answer, &capabilities, &local));
    }
}

fn rtp_packet(bytes: &[u8]) {
    let Ok(packet) = rtp::Packet::parse(bytes) else { return };
    let mut relayed = bytes.to_vec();
    let range = packet.header.rewrite(&mut relayed, packet.payload.clone());
    assert_eq!(relayed[range][rtp::HEADER_BYTES..], bytes[packet.payload]);
}

fn srtp_packet(bytes: &[u8]) {
    let keys = srtp::Keys { send: [1; 30], receive: [1; 30], tag_bytes: 10, mki_bytes: 0 };
    _ = black_box(srtp::Session::new(keys, 3).unprotect(&mut bytes.to_vec()));
    let (mut session, mut buffer) = (srtp::Session::new(keys, 0), [0; srtp::PROTECTED_BYTES_MAX]);
    let Some(mut sent) = session.protect(bytes, &mut buffer).map(<[u8]>::to_vec) else { return };
    assert_eq!(session.unprotect(&mut sent).map(|length| &sent[..length]), Ok(bytes));
}

/// Each datagram follows a byte with its length.
fn udptl_datagrams(mut bytes: &[u8]) {
    let mut line = udptl::Udptl::new(400);
    while let Some((length, rest)) = bytes.split_first() {
        let (datagram, rest) = rest.split_at(rest.len().min(usize::from(*length)));
        for (_, packet) in line.decode(datagram).unwrap_or_default() {
            black_box(line.encode(packet));
        }
        bytes = rest;
    }
}

fn wav_file(bytes: &[u8]) {
    black_box(wav::read_part(bytes, bytes.len() as u64));
    if let Ok(audio) = wav::read(bytes) {
        assert_eq!(audio.frames() * audio.channels(), audio.samples().len());
    }
}

fn link_frame(bytes: &[u8]) {
    let Ok(frame) = Frame::decode(bytes) else { return };
    let mut encoded = Vec::new();
    frame.encode(&mut encoded);
    assert_eq!(Frame::read(&mut &encoded[..], &mut Vec::new()).ok(), Some(frame));
}
