//! What a called party's signalling says about its early media: that it rings (180), and whether its
//! network lets the caller hear it (`P-Early-Media`, RFC 5009).
//!
//! Does not know whether any audio arrives: the port does. Is not committed, so a node that adopts a
//! ringing call goes by the packets alone until the next provisional response.

use tandem_sip::wire::{Head, HeaderName, Method, Request, Response};

/// The values of `P-Early-Media` that are directions, and whether each lets the sender of the header
/// be heard.
const DIRECTIONS: [(&str, bool); 4] =
    [("sendrecv", true), ("sendonly", true), ("recvonly", false), ("inactive", false)];

/// What the called party has signalled about its early media.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Progress {
    /// A 180 has come, from any fork.
    pub(super) alerting: bool,
    /// The last direction in `P-Early-Media` does not authorize audio towards the caller.
    pub(super) barred: bool,
    /// The tag of the early dialog whose SDP came last, and whose audio the port therefore expects.
    fork: Option<String>,
}

impl Progress {
    /// A response to the INVITE, or to a PRACK or UPDATE, before the call is answered.
    pub(super) fn handle_response(&mut self, response: &Response) {
        if response.cseq().method == Method::Invite && response.status() == 180 {
            self.alerting = true;
        }
        if (101..300).contains(&response.status()) {
            self.read(response, response.to_tag());
        }
    }

    /// A request in an early dialog.
    pub(super) fn handle_request(&mut self, request: &Request) {
        if *request.method() == Method::Update {
            self.read(request, request.from_tag());
        }
    }

    /// An authorization holds for one early dialog, until a message of that dialog has another.
    fn read(&mut self, message: &Head, tag: Option<&str>) {
        let is_another = self.fork.is_some() && self.fork.as_deref() != tag;
        if !message.body().is_empty() {
            self.barred &= !is_another;
            self.fork = tag.map(str::to_owned);
        } else if is_another {
            return;
        }
        // There is a direction for each media line, and our offer has one line.
        let direction = message.values(HeaderName::PEarlyMedia).find_map(|value| {
            DIRECTIONS.iter().find(|(name, _)| value.eq_ignore_ascii_case(name.as_bytes()))
        });
        if let Some((_, is_heard)) = direction {
            self.barred = !is_heard;
        }
    }
}

#[cfg(test)]
mod tests {
    use tandem_sip::wire::Message;

    use super::*;

    #[test]
    fn the_first_direction_of_p_early_media_counts_until_another_comes_5009() {
        let mut progress = Progress::default();
        for (value, barred) in [
            ("gated", false),
            ("inactive", true),
            ("", true),
            ("gated, SendOnly, inactive", false),
            ("recvonly", true),
            ("sendrecv", false),
        ] {
            progress.handle_response(&response(183, "a", value, "v=0"));
            assert_eq!((progress.barred, progress.alerting), (barred, false), "{value}");
        }
        let update = message("UPDATE sip:us@x SIP/2.0", ("a", "us", "UPDATE"), "inactive", "");
        progress.handle_request(&update.into_request().unwrap());
        assert!(progress.barred);
    }

    #[test]
    fn p_early_media_of_one_fork_does_not_bar_the_audio_of_another_5009() {
        let mut progress = Progress::default();
        progress.handle_response(&response(183, "announcer", "sendonly", "v=0"));
        progress.handle_response(&response(180, "phone", "inactive", ""));
        assert_eq!((progress.barred, progress.alerting), (false, true));
        progress.handle_response(&response(183, "phone", "inactive", "v=0"));
        assert!(progress.barred);
        progress.handle_response(&response(183, "mailbox", "", "v=0"));
        assert!(!progress.barred);
    }

    fn response(status: u16, tag: &str, value: &str, body: &str) -> Response {
        let first = format!("SIP/2.0 {status} Progress");
        message(&first, ("us", tag, "INVITE"), value, body).into_response().unwrap()
    }

    fn message(first: &str, names: (&str, &str, &str), value: &str, body: &str) -> Message {
        let (from, to, method) = names;
        let text = format!(
            "{first}\r\nVia: SIP/2.0/UDP x;branch=z9hG4bK1\r\nFrom: <sip:a@x>;tag={from}\r\n\
             To: <sip:b@x>;tag={to}\r\nCall-ID: 1\r\nCSeq: 1 {method}\r\nMax-Forwards: 70\r\n\
             P-Early-Media: {value}\r\nContent-Type: application/sdp\r\n\
             Content-Length: {}\r\n\r\n{body}",
            body.len()
        );
        Message::parse(text.as_bytes()).unwrap()
    }
}
