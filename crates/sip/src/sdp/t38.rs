//! Offer and answer for fax over UDPTL (T.38 Annex D). The image stream takes the place and the port of the audio.

use std::net::SocketAddr;

use super::description::{Description, Stream};
use super::offer::Writer;
use super::{Local, SdpError};

const BIT_RATE_MAX: u32 = 14_400;

/// The largest datagram that we take, and what we assume of a far end that names none.
const DATAGRAM_BYTES_MAX: u32 = 400;

/// The largest datagram that is relayed: a port's buffer holds 1,500 bytes.
const RELAYED_BYTES_MAX: u32 = 1_400;

/// Parameters that are passed on, and bytes of each.
const PARAMETERS_MAX: usize = 16;
const PARAMETER_BYTES_MAX: usize = 80;

/// What the far end has said about its T.38 stream.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct T38 {
    /// Where it receives.
    pub remote: SocketAddr,
    /// The fastest modem that both ends have.
    pub bit_rate_max: u32,
    /// The largest datagram that it takes.
    pub datagram_bytes_max: usize,
}

impl T38 {
    /// The T.38 stream of an offer or an answer, if it has one that is in use.
    pub fn find(sdp: &[u8]) -> Option<Self> {
        let description = Description::parse(sdp).ok()?;
        let stream = description.streams().find(is_active_fax)?;
        Some(Self {
            remote: stream.rtp().ok()?,
            bit_rate_max: bit_rate(&stream),
            datagram_bytes_max: number(&stream, "T38FaxMaxDatagram").unwrap_or(DATAGRAM_BYTES_MAX)
                as usize,
        })
    }

    /// Our description with T.38 as its only active stream. `before` is the offer to answer, or our last description
    /// if this is an offer. Its streams keep their places (RFC 3264 §6, §8).
    pub fn describe(before: &[u8], local: &Local) -> Result<Vec<u8>, SdpError> {
        Self::write(before, local, |stream| {
            format!(
                "a=T38FaxVersion:0\r\na=T38MaxBitRate:{}\r\n\
                 a=T38FaxRateManagement:transferredTCF\r\na=T38FaxMaxBuffer:2000\r\n\
                 a=T38FaxMaxDatagram:{DATAGRAM_BYTES_MAX}\r\na=T38FaxUdpEC:t38UDPRedundancy\r\n",
                bit_rate(stream)
            )
        })
    }

    /// The same with the parameters of the `other` leg's description, for a fax that only passes through.
    pub fn relay(before: &[u8], other: &[u8], local: &Local) -> Result<Vec<u8>, SdpError> {
        let other = Description::parse(other)?;
        let stream = other.streams().find(is_active_fax).ok_or(SdpError::NoAudio)?;
        Self::write(before, local, |_| parameters(&stream))
    }

    fn write(
        before: &[u8],
        local: &Local,
        attributes: impl Fn(&Stream<'_>) -> String,
    ) -> Result<Vec<u8>, SdpError> {
        let before = Description::parse(before)?;
        let audio = before.audio().map(|(at, _)| at);
        let place = before.streams().position(|stream| is_active_fax(&stream)).or(audio);
        let place = place.ok_or(SdpError::NoAudio)?;
        let mut out = Writer::session(local, "t=0 0\r\n");
        for (at, stream) in before.streams().enumerate() {
            if at != place {
                out.disabled(&stream.media().media, &stream.media().proto, &stream.media().fmt);
                continue;
            }
            out.text += &format!("m=image {} udptl t38\r\n{}", local.rtp_port, attributes(&stream));
        }
        Ok(out.text.into_bytes())
    }
}

/// The lines of a stream's T.38 parameters.
fn parameters(stream: &Stream<'_>) -> String {
    let is_large = number(stream, "T38FaxMaxDatagram").is_some_and(|max| max > RELAYED_BYTES_MAX);
    let lines = stream.media().attributes.iter().map(|line| match (&line.attribute, &line.value) {
        (name, _) if is_large && name.eq_ignore_ascii_case("T38FaxMaxDatagram") => {
            format!("{name}:{RELAYED_BYTES_MAX}")
        }
        (name, Some(value)) => format!("{name}:{value}"),
        (name, None) => name.clone(),
    });
    let passes = |line: &String| {
        line.get(..3).is_some_and(|start| start.eq_ignore_ascii_case("T38"))
            && line.len() <= PARAMETER_BYTES_MAX
            && !line.contains(char::is_control)
    };
    lines.filter(passes).take(PARAMETERS_MAX).map(|line| format!("a={line}\r\n")).collect()
}

/// Where audio goes in an offer that ends T.38: into its old place if that was kept, or else into that of the fax.
pub(super) fn place_of_audio(last: &Description) -> Option<usize> {
    let fax = last.streams().position(|stream| is_active_fax(&stream))?;
    Some(last.streams().position(|stream| stream.media().media == "audio").unwrap_or(fax))
}

fn is_active_fax(stream: &Stream<'_>) -> bool {
    let media = stream.media();
    media.media == "image" && media.proto.eq_ignore_ascii_case("udptl") && media.port != 0
}

/// A value below the slowest modem's is no rate in bit/s.
fn bit_rate(stream: &Stream<'_>) -> u32 {
    let said = number(stream, "T38MaxBitRate").filter(|rate| *rate >= 2_400);
    said.unwrap_or(BIT_RATE_MAX).min(BIT_RATE_MAX)
}

/// Gateways differ in the case of these names.
fn number(stream: &Stream<'_>, name: &str) -> Option<u32> {
    let mut attributes = stream.media().attributes.iter();
    let found = attributes.find(|attribute| attribute.attribute.eq_ignore_ascii_case(name))?;
    found.value.as_deref()?.trim().parse().ok().filter(|number| *number > 0)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sdp::Direction;

    const AUDIO: &str = "v=0\r\no=- 1 1 IN IP4 192.0.2.1\r\ns=-\r\nc=IN IP4 192.0.2.1\r\nt=0 0\r\nm=audio 4000 RTP/AVP 8\r\n";

    fn streams_and_rate(before: &str) -> Vec<String> {
        let ip = [192, 0, 2, 9].into();
        let local =
            Local { ip, rtp_port: 6000, session_id: 1, version: 2, direction: Direction::SendRecv };
        let ours = String::from_utf8(T38::describe(before.as_bytes(), &local).unwrap()).unwrap();
        ours.lines()
            .filter(|line| line.starts_with("m=") || line.contains("BitRate"))
            .map(Into::into)
            .collect()
    }

    #[test]
    fn our_offer_replaces_the_audio() {
        assert_eq!(streams_and_rate(AUDIO), ["m=image 6000 udptl t38", "a=T38MaxBitRate:14400"]);
    }

    #[test]
    fn an_offer_of_audio_and_image_is_answered_with_the_image_at_its_speed() {
        let offer = format!(
            "{AUDIO}m=image 4002 UDPTL t38\r\na=T38maxBitRate:9600\r\na=T38FaxMaxDatagram: 72\r\n"
        );
        let remote = "192.0.2.1:4002".parse().unwrap();
        assert_eq!(
            T38::find(offer.as_bytes()),
            Some(T38 { remote, bit_rate_max: 9_600, datagram_bytes_max: 72 })
        );
        assert_eq!(
            streams_and_rate(&offer),
            ["m=audio 0 RTP/AVP 8", "m=image 6000 udptl t38", "a=T38MaxBitRate:9600"]
        );
    }

    #[test]
    fn port_zero_declines() {
        assert_eq!(T38::find(format!("{AUDIO}m=image 0 udptl t38\r\n").as_bytes()), None);
    }
}
