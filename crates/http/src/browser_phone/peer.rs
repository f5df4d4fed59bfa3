//! The browser's side of a phone: ICE, DTLS-SRTP and one audio stream, as a machine.
//!
//! Owns the WebRTC connection of one page (RFC 8834); sockets and clocks are its user's. The node is
//! "lite" (RFC 8445 §2.5): it says where it is and answers the checks of the browser, which finds the
//! way. Packets go on as they are, so nothing is decoded here.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Instant;

use rand::distr::{Alphanumeric, SampleString as _};
use str0m::change::SdpOffer;
use str0m::config::{CryptoProvider, DtlsCert};
use str0m::media::{MediaKind, Mid, Pt};
use str0m::net::{Protocol, Receive, TcpType};
use str0m::rtp::RtpWrite;
use str0m::{Candidate, Event, IceCreds, Input, Output, Rtc};
use tandem_media::rtp::{HEADER_BYTES, Header, Packet};
use tandem_sip::sdp::CodecKind;
use thiserror::Error;

use super::seam::Seam;
use super::{Remote, crypto};

/// Characters of the names by which a browser's first packet is told from others' (RFC 8839 §5.4).
const FRAGMENT: usize = 16;

/// Characters of the password of the checks; 22 are the least.
const PASSWORD: usize = 24;

/// What all connections of a node have in common.
#[derive(Clone, Debug)]
pub(super) struct Ways {
    provider: Arc<CryptoProvider>,
    certificate: DtlsCert,
    pub(super) codec: CodecKind,
}

/// A page cannot be connected.
#[derive(Debug, Error)]
pub enum PeerError {
    /// Its offer is none, or nothing in it can be used.
    #[error("the offer cannot be answered: {0}")]
    Offer(String),
    /// The certificate cannot be made.
    #[error("no certificate: {0}")]
    Certificate(String),
    /// The address is none that a browser could send to.
    #[error("browsers cannot send to {0}")]
    Address(SocketAddr),
    /// The machine has no address.
    #[error("this machine has no address that browsers could send to")]
    Nowhere,
}

/// See the file.
pub(super) struct Peer {
    rtc: Rtc,
    here: SocketAddr,
    stream: Option<(Mid, Pt)>,
    seam: Seam,
    /// By what its first packet names it.
    pub(super) fragment: String,
    /// ICE and DTLS have succeeded.
    pub(super) has_connected: bool,
}

impl std::fmt::Debug for Peer {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Peer").field("stream", &self.stream).finish_non_exhaustive()
    }
}

/// What a connection wants.
#[derive(Debug)]
pub(super) enum Effect {
    /// Send this to the browser.
    Send(Remote, Vec<u8>),
    /// The person says something.
    Heard(Header, Arc<[u8]>),
    /// Audio can flow from now on.
    Connected,
    /// Nothing until then.
    Wait(Instant),
    /// It is over.
    Gone,
}

impl Ways {
    /// Makes the certificate of this process.
    pub(super) fn new(codec: CodecKind) -> Result<Self, PeerError> {
        let made = crypto::certificate();
        let certificate = made.map_err(|error| PeerError::Certificate(error.to_string()))?;
        Ok(Self { provider: Arc::new(crypto::provider()), certificate, codec })
    }
}

impl Peer {
    /// Answers the offer of a page, which is told these addresses. All lead to one socket, so that
    /// what comes by any of them counts as come by the first.
    pub(super) fn answer(
        now: Instant,
        (ways, told): (&Ways, &[SocketAddr]),
        offer: &str,
    ) -> Result<(Self, String), PeerError> {
        let random = |length| Alphanumeric.sample_string(&mut rand::rng(), length);
        let names = IceCreds { ufrag: random(FRAGMENT), pass: random(PASSWORD) };
        let fragment = names.ufrag.clone();
        let of = |kind| ways.codec == kind;
        let mut rtc = Rtc::builder()
            .set_crypto_provider(Arc::clone(&ways.provider))
            .set_dtls_cert(ways.certificate.clone())
            .set_local_ice_credentials(names)
            .set_ice_lite(true)
            .set_rtp_mode(true)
            .clear_codecs()
            .enable_opus(of(CodecKind::Opus), false)
            .enable_g722(of(CodecKind::G722), false)
            .enable_pcma(of(CodecKind::Pcma), false)
            .enable_pcmu(of(CodecKind::Pcmu), false)
            .build(now);
        let here = *told.first().ok_or(PeerError::Nowhere)?;
        for &at in told {
            // TCP has the lower priority, so a browser uses it only where UDP fails.
            let tcp = Candidate::builder().tcp().host(at).tcptype(TcpType::Passive).build();
            for candidate in [Candidate::host(at, Protocol::Udp), tcp] {
                rtc.add_local_candidate(candidate.map_err(|_| PeerError::Address(at))?);
            }
        }
        let wrong = |error: &dyn std::fmt::Display| PeerError::Offer(error.to_string());
        let offer = SdpOffer::from_sdp_string(offer).map_err(|error| wrong(&error))?;
        let answer = rtc.sdp_api().accept_offer(offer).map_err(|error| wrong(&error))?;
        let seam = Seam::new(ways.codec.clock_rate());
        Ok((
            Self { rtc, here, stream: None, seam, fragment, has_connected: false },
            answer.to_sdp_string(),
        ))
    }

    /// A datagram from the browser, or from somebody who would like to be it.
    pub(super) fn receive(&mut self, now: Instant, (proto, source): Remote, datagram: &[u8]) {
        let Ok(contents) = datagram.try_into() else { return };
        let destination = self.here;
        let receive = Receive { proto, source, destination, contents };
        self.take(Input::Receive(now, receive));
    }

    pub(super) fn handle_timeout(&mut self, now: Instant) {
        self.take(Input::Timeout(now));
    }

    fn take(&mut self, input: Input<'_>) {
        if let Err(error) = self.rtc.handle_input(input) {
            tracing::debug!(%error, "a browser's packet is not taken");
        }
    }

    /// An RTP packet of the call, for the person's ear.
    pub(super) fn say(&mut self, now: Instant, datagram: &[u8]) {
        let Some((mid, payload_type)) = self.stream else { return };
        let Ok(packet) = Packet::parse(datagram) else { return };
        let Some(place) = self.seam.place(&packet.header, now) else { return };
        let payload = &datagram[packet.payload];
        if let Some(stream) = self.rtc.direct_api().stream_tx_by_mid(mid, None) {
            let (sequence, time) = (place.sequence.into(), place.timestamp);
            let write = RtpWrite::new(payload_type, sequence, time, now, payload);
            stream.write_rtp(write.marker(packet.header.marker));
        }
    }

    /// What is next; to be asked again until it waits or is gone.
    pub(super) fn poll(&mut self) -> Effect {
        loop {
            match self.rtc.poll_output() {
                Ok(Output::Timeout(due)) if self.rtc.is_alive() => return Effect::Wait(due),
                Ok(Output::Timeout(_)) | Err(_) => return Effect::Gone,
                Ok(Output::Transmit(transmit)) => {
                    return Effect::Send(
                        (transmit.proto, transmit.destination),
                        transmit.contents.into(),
                    );
                }
                Ok(Output::Event(Event::MediaAdded(added))) if added.kind == MediaKind::Audio => {
                    let media = self.rtc.media(added.mid);
                    let payload_type = media.and_then(|media| media.remote_pts().first().copied());
                    self.stream = payload_type.map(|payload_type| (added.mid, payload_type));
                }
                Ok(Output::Event(Event::RtpPacket(packet))) => {
                    let header = Header {
                        marker: packet.header.marker,
                        payload_type: 0,
                        sequence: packet.header.sequence_number,
                        timestamp: packet.header.timestamp,
                        ssrc: 0,
                    };
                    return Effect::Heard(header, packet.payload);
                }
                Ok(Output::Event(Event::Connected)) => {
                    self.has_connected = true;
                    return Effect::Connected;
                }
                Ok(Output::Event(_)) => (),
            }
        }
    }
}

/// The RTP packet with this header.
pub(super) fn datagram(header: &Header, payload: &[u8]) -> Vec<u8> {
    let mut bytes = vec![0; HEADER_BYTES + payload.len()];
    if let Some(room) = bytes.first_chunk_mut() {
        header.write(room);
    }
    bytes[HEADER_BYTES..].copy_from_slice(payload);
    bytes
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use str0m::change::SdpAnswer;
    use str0m::media::Direction;

    use super::*;

    /// A node in an office: its own address, and that of the router.
    const TOLD: [&str; 2] = ["192.168.1.5:8080", "198.51.100.20:8080"];

    #[test]
    fn a_page_is_told_every_address_and_talks_by_the_one_that_it_reaches() {
        let mut now = Instant::now();
        let told = TOLD.map(|at| at.parse().unwrap());
        let home: SocketAddr = "192.168.7.7:40000".parse().unwrap();
        let ways = Ways::new(CodecKind::Opus).unwrap();
        let mut browser = Rtc::builder().set_crypto_provider(Arc::clone(&ways.provider)).build(now);
        browser.add_local_candidate(Candidate::host(home, Protocol::Udp).unwrap());
        let mut wants = browser.sdp_api();
        wants.add_media(MediaKind::Audio, Direction::SendRecv, None, None, None);
        let (offer, pending) = wants.apply().unwrap();
        let offered = offer.to_sdp_string();
        let (mut peer, answer) = Peer::answer(now, (&ways, &told), &offered).unwrap();
        for at in told {
            assert!(answer.contains(&format!("{} {} typ host", at.ip(), at.port())), "{answer}");
        }
        let answer = SdpAnswer::from_sdp_string(&answer).unwrap();
        browser.sdp_api().accept_answer(pending, answer).unwrap();

        let outside = told[1];
        for _ in 0..2_000 {
            loop {
                match browser.poll_output().unwrap() {
                    Output::Event(Event::Connected) => return,
                    Output::Event(_) => (),
                    Output::Timeout(_) => break,
                    // Nobody outside reaches the other one.
                    Output::Transmit(sent) if sent.destination == outside => {
                        peer.receive(now, (Protocol::Udp, home), &sent.contents);
                    }
                    Output::Transmit(_) => (),
                }
            }
            while let effect @ (Effect::Send(..) | Effect::Connected) = peer.poll() {
                let Effect::Send(_, bytes) = effect else { continue };
                let contents = bytes.as_slice().try_into().unwrap();
                let (proto, source, destination) = (Protocol::Udp, outside, home);
                let came = Receive { proto, source, destination, contents };
                browser.handle_input(Input::Receive(now, came)).unwrap();
            }
            now += Duration::from_millis(10);
            browser.handle_input(Input::Timeout(now)).unwrap();
            peer.handle_timeout(now);
        }
        panic!("they never connect");
    }
}
