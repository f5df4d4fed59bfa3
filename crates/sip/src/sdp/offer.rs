//! Offers, first and later ones (RFC 3264 §5, §8), and the writing of descriptions.

use std::net::IpAddr;

use super::{
    Capabilities, CodecKind, Direction, Local, Meaning, SdpError,
    description::{Description, PROFILE, SECURE_PROFILES},
    sdes::Crypto,
};

/// The first payload type for DTMF events that we offer; where it is taken, the next free one.
const TELEPHONE_EVENT: u8 = 101;

/// The dynamic payload types (RFC 3551 §3), those first that others rarely give to something else:
/// an answer may number anew, and its numbers are to mean one thing.
const DYNAMIC: [std::ops::RangeInclusive<u8>; 2] = [102..=127, 96..=101];

/// Makes a first offer: one audio stream with all that we can.
pub fn offer(capabilities: &Capabilities, local: &Local) -> Vec<u8> {
    let formats = Formats::of(capabilities, &[]);
    let mut out = Writer::session(local, "t=0 0\r\n");
    if let Some(srtp) = &capabilities.srtp {
        out.keys = srtp.offer();
        if srtp.is_required {
            SECURE_PROFILES[0].clone_into(&mut out.profile);
        }
    }
    out.audio(local, &formats, capabilities.ptime_ms, local.direction);
    out.text.into_bytes()
}

/// Makes a later offer from what we said last, offer or answer: the same streams in their order,
/// those without us still disabled, and no payload type with another meaning (RFC 3264 §8).
/// After T.38 it offers audio again.
pub fn reoffer(
    last: &[u8],
    capabilities: &Capabilities,
    local: &Local,
) -> Result<Vec<u8>, SdpError> {
    let last = Description::parse(last)?;
    let Some((audio, stream)) = last.audio() else { return after_fax(&last, capabilities, local) };
    let taken: Vec<(u8, Meaning)> = stream
        .formats()
        .iter()
        .filter_map(|format| Some((format.payload_type, format.meaning()?)))
        .collect();
    let formats = Formats::of(capabilities, &taken);
    let mut out = Writer::session(local, "t=0 0\r\n");
    for (at, stream) in last.streams().enumerate() {
        if at == audio {
            out.profile.clone_from(&stream.media().proto);
            out.keys = stream.keys().collect();
            out.audio(local, &formats, capabilities.ptime_ms, local.direction);
        } else {
            out.disabled(&stream.media().media, &stream.media().proto, &stream.media().fmt);
        }
    }
    Ok(out.text.into_bytes())
}

fn after_fax(
    last: &Description,
    capabilities: &Capabilities,
    local: &Local,
) -> Result<Vec<u8>, SdpError> {
    let audio = super::t38::place_of_audio(last).ok_or(SdpError::NoAudio)?;
    let formats = Formats::of(capabilities, &[]);
    // T.38 runs only on legs without encryption, so there are no keys to keep.
    let mut out = Writer::session(local, "t=0 0\r\n");
    for (at, stream) in last.streams().enumerate() {
        if at == audio {
            out.audio(local, &formats, capabilities.ptime_ms, local.direction);
        } else {
            out.disabled(&stream.media().media, &stream.media().proto, &stream.media().fmt);
        }
    }
    Ok(out.text.into_bytes())
}

/// Payload types with their meanings, in the order of preference.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(super) struct Formats(pub(super) Vec<(u8, Meaning)>);

impl Formats {
    /// All that we can; what has a payload type already keeps it.
    fn of(capabilities: &Capabilities, taken: &[(u8, Meaning)]) -> Self {
        let mut formats = Self::default();
        for kind in &capabilities.codecs {
            formats.add(Meaning::Codec(*kind), kind.payload_type(), taken);
        }
        if capabilities.telephone_event {
            let mut rates: Vec<u32> = capabilities.codecs.iter().map(|k| k.clock_rate()).collect();
            rates.sort_unstable();
            rates.dedup();
            for rate in rates {
                formats.add(Meaning::Event(rate), TELEPHONE_EVENT, taken);
            }
        }
        formats
    }

    fn add(&mut self, meaning: Meaning, preferred: u8, taken: &[(u8, Meaning)]) {
        let kept = taken.iter().find(|(_, its)| *its == meaning).map(|(number, _)| *number);
        let is_free = |number: &u8| {
            let used = taken.iter().chain(&self.0).any(|(other, _)| other == number);
            !used && !CodecKind::ALL.iter().any(|kind| kind.payload_type() == *number)
        };
        let own = Some(preferred)
            .filter(|number| !taken.iter().chain(&self.0).any(|(other, _)| other == number));
        if let Some(number) = kept.or(own).or_else(|| DYNAMIC.into_iter().flatten().find(is_free)) {
            self.0.push((number, meaning));
        }
    }
}

/// Writes a description.
#[derive(Debug)]
pub(super) struct Writer {
    pub(super) text: String,
    /// Of the audio stream: an answer and a later offer keep it.
    pub(super) profile: String,
    pub(super) keys: Vec<Crypto>,
}

impl Writer {
    /// The session's lines. `times` are whole lines.
    pub(super) fn session(local: &Local, times: &str) -> Self {
        let Local { ip, session_id, version, .. } = local;
        let family = family(*ip);
        let text = format!(
            "v=0\r\no=- {session_id} {version} IN {family} {ip}\r\ns=-\r\nc=IN {family} {ip}\r\n{times}"
        );
        Self { text, profile: PROFILE.to_owned(), keys: Vec::new() }
    }

    /// Our audio stream.
    pub(super) fn audio(
        &mut self,
        local: &Local,
        formats: &Formats,
        ptime_ms: u16,
        direction: Direction,
    ) {
        let numbers: Vec<String> = formats.0.iter().map(|(number, _)| number.to_string()).collect();
        let (port, profile) = (local.rtp_port, &self.profile);
        self.line(&format!("m=audio {port} {profile} {}", numbers.join(" ")));
        for (number, meaning) in &formats.0 {
            match meaning {
                Meaning::Codec(kind) => {
                    self.line(&format!("a=rtpmap:{number} {}", kind.encoding()));
                    if let Some(fmtp) = kind.own_fmtp() {
                        self.line(&format!("a=fmtp:{number} {fmtp}"));
                    }
                }
                Meaning::Event(rate) => {
                    self.line(&format!("a=rtpmap:{number} telephone-event/{rate}"));
                    // The keys and nothing else (RFC 4733 §2.4.1).
                    self.line(&format!("a=fmtp:{number} 0-15"));
                }
            }
        }
        for key in std::mem::take(&mut self.keys) {
            self.line(&key.line());
        }
        self.line(&format!("a=ptime:{ptime_ms}"));
        self.line(&format!("a={}", direction.as_str()));
    }

    /// A stream that we do not take: its line with port 0 (RFC 3264 §6). A format must be named
    /// and means nothing.
    pub(super) fn disabled(&mut self, media: &str, proto: &str, formats: &str) {
        let first = formats.split_ascii_whitespace().next().unwrap_or("0");
        self.line(&format!("m={media} 0 {proto} {first}"));
    }

    fn line(&mut self, line: &str) {
        self.text.push_str(line);
        self.text.push_str("\r\n");
    }
}

fn family(ip: IpAddr) -> &'static str {
    match ip {
        IpAddr::V4(_) => "IP4",
        IpAddr::V6(_) => "IP6",
    }
}
