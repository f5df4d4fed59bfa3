//! A session description as offer and answer need it: which streams, from where, which formats.

use std::net::{IpAddr, SocketAddr};

use sdp_types::{Attribute, Media, Session, Time};

use super::sdes::Crypto;
use super::{CodecKind, Direction, Meaning, PTIME_MS_USUAL, SDP_BYTES_MAX, STREAMS_MAX, SdpError};

/// The profile that we offer.
pub(super) const PROFILE: &str = "RTP/AVP";

/// The same with early feedback (RFC 4585), which some phones offer and none needs.
const PROFILE_WITH_FEEDBACK: &str = "RTP/AVPF";

/// The same two with SRTP.
pub(super) const SECURE_PROFILES: [&str; 2] = ["RTP/SAVP", "RTP/SAVPF"];

/// The shortest and the longest packet that we make, in milliseconds, whatever is asked.
const PTIME_MS: std::ops::RangeInclusive<u16> = 10..=60;

/// A parsed description.
#[derive(Debug)]
pub(super) struct Description {
    session: Session,
}

/// One media stream of it.
#[derive(Clone, Copy, Debug)]
pub(super) struct Stream<'a> {
    session: &'a Session,
    media: &'a Media,
}

/// One format of a stream.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Format<'a> {
    pub(super) payload_type: u8,
    encoding: Option<&'a str>,
    pub(super) fmtp: &'a str,
}

impl Description {
    pub(super) fn parse(bytes: &[u8]) -> Result<Self, SdpError> {
        if bytes.len() > SDP_BYTES_MAX {
            return Err(SdpError::TooLarge);
        }
        // Free text (s=, i=) may be in any character set; it is not needed.
        let text = String::from_utf8_lossy(bytes);
        let session = Session::parse(text.as_bytes())
            .map_err(|error| SdpError::Malformed(error.to_string()))?;
        if session.medias.len() > STREAMS_MAX {
            return Err(SdpError::TooLarge);
        }
        Ok(Self { session })
    }

    /// When the session is, which an answer repeats (RFC 3264 §6).
    pub(super) fn times(&self) -> &[Time] {
        &self.session.times
    }

    pub(super) fn streams(&self) -> impl Iterator<Item = Stream<'_>> {
        self.session.medias.iter().map(|media| Stream { session: &self.session, media })
    }

    pub(super) fn stream(&self, at: usize) -> Option<Stream<'_>> {
        self.session.medias.get(at).map(|media| Stream { session: &self.session, media })
    }

    /// The first audio stream that is in use, and its place.
    pub(super) fn audio(&self) -> Option<(usize, Stream<'_>)> {
        self.streams().enumerate().find(|(_, stream)| stream.is_usable())
    }

    /// The stream of an offer that we answer: an encrypted one if possible.
    pub(super) fn choose_audio(
        &self,
        srtp: Option<&super::Sdes>,
    ) -> Result<(usize, Stream<'_>), SdpError> {
        let usable = || self.streams().enumerate().filter(|(_, stream)| stream.is_usable());
        let plain = usable().find(|(_, stream)| !stream.is_secure());
        let Some(srtp) = srtp else {
            return plain
                .ok_or_else(|| self.audio().map_or(SdpError::NoAudio, |_| SdpError::SrtpOff));
        };
        let encrypted = usable().find(|(_, stream)| stream.keys().next().is_some());
        let has_audio =
            self.streams().any(|stream| stream.media.media == "audio" && stream.media.port != 0);
        let error = if has_audio { SdpError::SrtpRequired } else { SdpError::NoAudio };
        encrypted.or(plain.filter(|_| !srtp.is_required)).ok_or(error)
    }
}

impl<'a> Stream<'a> {
    /// The line `m=` itself.
    pub(super) fn media(&self) -> &'a Media {
        self.media
    }

    /// Audio, not disabled (port 0, RFC 3264 §5.1), in a profile that we speak.
    fn is_usable(&self) -> bool {
        let is_spoken = [PROFILE, PROFILE_WITH_FEEDBACK].contains(&&*self.media.proto)
            || self.is_secure() && self.keys().next().is_some();
        self.media.media == "audio" && self.media.port != 0 && is_spoken
    }

    /// Whether its profile allows only SRTP.
    pub(super) fn is_secure(&self) -> bool {
        SECURE_PROFILES.contains(&&*self.media.proto)
    }

    /// The `a=crypto` lines that we support, the preferred one first.
    pub(super) fn keys(&self) -> impl Iterator<Item = Crypto> {
        let lines = self.media.attributes.iter().filter(|line| line.attribute == "crypto");
        lines.filter_map(|line| Crypto::parse(line.value.as_deref()?))
    }

    /// The formats in the order of preference. What is no payload type is left out.
    pub(super) fn formats(&self) -> Vec<Format<'a>> {
        self.media
            .fmt
            .split_ascii_whitespace()
            .filter_map(|word| word.parse::<u8>().ok().filter(|number| *number < 128))
            .map(|payload_type| Format {
                payload_type,
                encoding: self.about("rtpmap", payload_type),
                fmtp: self.about("fmtp", payload_type).unwrap_or_default(),
            })
            .collect()
    }

    /// The value of `a=name:payload-type value`.
    fn about(&self, name: &str, payload_type: u8) -> Option<&'a str> {
        self.media.attributes.iter().filter(|attribute| attribute.attribute == name).find_map(
            |attribute| {
                let (number, value) = attribute.value.as_deref()?.split_once(' ')?;
                (number.parse() == Ok(payload_type)).then(|| value.trim())
            },
        )
    }

    /// Which way the other side wants it: the stream's attribute, the session's, or both ways;
    /// an unspecified address is how RFC 2543 put on hold (RFC 3264 §8.4).
    pub(super) fn direction(&self) -> Direction {
        let find = |attributes: &[Attribute]| {
            attributes.iter().find_map(|a| Direction::from_attribute(&a.attribute))
        };
        let said = find(&self.media.attributes)
            .or_else(|| find(&self.session.attributes))
            .unwrap_or(Direction::SendRecv);
        match self.ip() {
            Some(ip) if ip.is_unspecified() => Direction::new(said.sends(), false),
            Some(_) | None => said,
        }
    }

    fn ip(&self) -> Option<IpAddr> {
        let connection = self.media.connections.first().or(self.session.connection.as_ref())?;
        connection.connection_address.parse().ok()
    }

    /// Where its RTP goes. Names are not looked up, and audio for a group is not ours to send.
    pub(super) fn rtp(&self) -> Result<SocketAddr, SdpError> {
        let ip = self.ip().filter(|ip| !ip.is_multicast()).ok_or(SdpError::NoAddress)?;
        Ok(SocketAddr::new(ip, self.media.port))
    }

    /// Where its RTCP goes: as the attribute says (RFC 3605 §2.1), else to the next port.
    pub(super) fn rtcp(&self, rtp: SocketAddr) -> Option<SocketAddr> {
        let mut words = self.attribute("rtcp").unwrap_or_default().split_ascii_whitespace();
        let port = words.next().and_then(|port| port.parse::<u16>().ok()).filter(|port| *port != 0);
        let ip =
            words.nth(2).and_then(|ip| ip.parse().ok()).filter(|ip: &IpAddr| !ip.is_multicast());
        let port = port.or_else(|| rtp.port().checked_add(1))?;
        Some(SocketAddr::new(ip.unwrap_or(rtp.ip()), port))
    }

    /// How much audio the other side wants in a packet.
    pub(super) fn ptime_ms(&self) -> u16 {
        let number = |name| self.attribute(name).and_then(|value| value.trim().parse::<u16>().ok());
        let wanted = number("ptime").filter(|ms| *ms > 0).unwrap_or(PTIME_MS_USUAL);
        let limit = number("maxptime").filter(|ms| *ms > 0).unwrap_or(*PTIME_MS.end());
        // Codecs work in steps of 10 ms.
        (wanted.min(limit) / 10 * 10).clamp(*PTIME_MS.start(), *PTIME_MS.end())
    }

    fn attribute(&self, name: &str) -> Option<&'a str> {
        let found = self.media.attributes.iter().find(|attribute| attribute.attribute == name)?;
        found.value.as_deref()
    }
}

impl Format<'_> {
    /// The codec; rtpmap says more than the static table.
    pub(super) fn kind(&self) -> Option<CodecKind> {
        match self.encoding {
            Some(encoding) => CodecKind::from_encoding(encoding),
            None => CodecKind::from_static(self.payload_type),
        }
    }

    /// What it stands for, if that is anything that we know.
    pub(super) fn meaning(&self) -> Option<Meaning> {
        let codec = self.kind().map(Meaning::Codec);
        codec.or_else(|| self.telephone_event_rate().map(Meaning::Event))
    }

    /// The rate, when these are DTMF events.
    pub(super) fn telephone_event_rate(&self) -> Option<u32> {
        let (name, rest) = self.encoding?.split_once('/')?;
        let rate = rest.split('/').next()?.trim().parse().ok()?;
        name.eq_ignore_ascii_case("telephone-event").then_some(rate)
    }
}

/// Adds what formats stand for, each once.
pub(super) fn add_meanings(known: &mut Vec<(u8, Meaning)>, formats: &[Format<'_>]) {
    for format in formats {
        let meaning = format.meaning().map(|meaning| (format.payload_type, meaning));
        if let Some(meaning) = meaning.filter(|meaning| !known.contains(meaning)) {
            known.push(meaning);
        }
    }
}
