//! Bodies of several parts (RFC 5621 §3, RFC 2046 §5.1): an SDP may stand in one beside an ISUP message,
//! a location or a picture.
//!
//! Owns the finding of one part by its type. Decodes nothing: a part in `base64` or `quoted-printable` is
//! none, since SIP carries eight bits (RFC 3261 §18.4 has no other way).

use memchr::memmem;

use super::{Head, HeaderName, head::media_type_is, params::Params, scan::trim};

/// Parts of a body that are looked at. Senders have two or three.
const PARTS_MAX: usize = 16;

/// Bodies within bodies that are looked at: `multipart/alternative` in a `multipart/mixed`, and one more.
const DEPTH_MAX: usize = 3;

impl Head {
    /// The body if it is of this type, or the first part of it that is.
    pub fn part(&self, media_type: &str) -> Option<&[u8]> {
        let content_type = self.header(HeaderName::ContentType)?;
        find((content_type, self.body()), media_type, DEPTH_MAX)
    }
}

/// What is of this type in a body with its Content-Type.
fn find<'a>((is, body): (&[u8], &'a [u8]), wanted: &str, depth: usize) -> Option<&'a [u8]> {
    if media_type_is(is, wanted) {
        return Some(body);
    }
    let start = is.iter().position(|&byte| byte == b';').unwrap_or(is.len());
    let is_multipart = trim(is).get(..10).is_some_and(|it| it.eq_ignore_ascii_case(b"multipart/"));
    let boundary = Params::of(&is[start..]).get("boundary").filter(|it| !it.is_empty())?;
    if !is_multipart || depth == 0 {
        return None;
    }
    parts(body, boundary).take(PARTS_MAX).find_map(|part| {
        let (content_type, body) = read(part)?;
        find((content_type, body), wanted, depth - 1)
    })
}

/// What stands between the boundaries: the headers of each part, and its body.
fn parts<'a>(body: &'a [u8], boundary: &str) -> impl Iterator<Item = &'a [u8]> {
    let line = format!("\r\n--{boundary}");
    let mut rest = body.strip_prefix(&line.as_bytes()[2..]).or_else(|| behind(body, &line));
    std::iter::from_fn(move || {
        // Two dashes behind the boundary end the body; white space may stand there, too.
        let part = rest.take().filter(|rest| !rest.starts_with(b"--"))?;
        let part = &part[memmem::find(part, b"\r\n")?..];
        let end = memmem::find(part, line.as_bytes())?;
        rest = behind(part, &line);
        Some(&part[..end])
    })
}

fn behind<'a>(bytes: &'a [u8], line: &str) -> Option<&'a [u8]> {
    memmem::find(bytes, line.as_bytes()).map(|at| &bytes[at + line.len()..])
}

/// Content-Type and body of a part, which begins with the line end before its headers.
fn read(part: &[u8]) -> Option<(&[u8], &[u8])> {
    let end = memmem::find(part, b"\r\n\r\n")?;
    let (headers, body) = (&part[..end], &part[end + 4..]);
    let header = |name: &str| {
        headers.split(|&byte| byte == b'\n').find_map(|line| {
            let colon = line.iter().position(|&byte| byte == b':')?;
            let is_it = trim(&line[..colon]).eq_ignore_ascii_case(name.as_bytes());
            is_it.then(|| trim(line[colon + 1..].trim_ascii_end()))
        })
    };
    let is_plain = |coding: &[u8]| {
        [&b"binary"[..], b"8bit", b"7bit"].iter().any(|own| own.eq_ignore_ascii_case(coding))
    };
    let is_read = header("Content-Transfer-Encoding").is_none_or(is_plain);
    is_read.then_some((header("Content-Type")?, body))
}

#[cfg(test)]
mod tests {
    use super::super::Message;

    fn part(content_type: &str, body: &str) -> Option<String> {
        let text = format!(
            "INVITE sip:b@example.com SIP/2.0\r\nVia: SIP/2.0/UDP 192.0.2.1;branch=z9hG4bK1\r\n\
             From: <sip:a@example.com>;tag=a\r\nTo: <sip:b@example.com>\r\nCall-ID: c\r\n\
             CSeq: 1 INVITE\r\nContent-Type: {content_type}\r\nContent-Length: {}\r\n\r\n{body}",
            body.len()
        );
        let invite = Message::parse(text.as_bytes()).unwrap().into_request().unwrap();
        let part = invite.part("application/sdp").map(<[u8]>::to_vec);
        part.map(|bytes| String::from_utf8(bytes).unwrap())
    }

    #[test]
    fn an_sdp_is_found_beside_an_isup_message_5621_3() {
        let body = "--x y\r\nContent-Type: application/ISUP;version=itu-t92+\r\n\
                    Content-Disposition: signal;handling=optional\r\n\r\n\x01\x00\r\n--x y\r\n\
                    Content-Type: application/sdp\r\nContent-Length: 5\r\n\r\nv=0\r\n\r\n--x y--\r\n";
        assert_eq!(part("multipart/mixed;boundary=\"x y\"", body).unwrap(), "v=0\r\n");
        assert_eq!(part("application/sdp", "v=0\r\n").unwrap(), "v=0\r\n");
    }

    #[test]
    fn an_alternative_within_a_mixed_body_is_looked_at_and_what_is_encoded_is_not() {
        let inner = "--in\r\ncontent-type:application/sdp\r\ncontent-transfer-encoding: base64\r\n\r\n\
                     dj0w\r\n--in\r\nContent-Type: application/sdp\r\n\r\nv=0\r\n--in--";
        let body = format!(
            "some words before\r\n--out\r\nContent-Type: multipart/alternative;boundary=in\r\n\r\n\
             {inner}\r\n--out--"
        );
        assert_eq!(part("multipart/mixed;boundary=out", &body).unwrap(), "v=0");
    }

    #[test]
    fn a_body_that_is_broken_or_of_another_type_has_no_sdp() {
        for (content_type, body) in [
            ("multipart/mixed", "--x\r\nContent-Type: application/sdp\r\n\r\nv=0\r\n--x--"),
            ("multipart/mixed;boundary=x", "--x\r\nContent-Type: application/sdp\r\n\r\nv=0"),
            ("multipart/mixed;boundary=x", "--x--"),
            ("multipart/mixed;boundary=x", "--x"),
            ("multipart/mixed;boundary=x", ""),
            ("text/plain;boundary=x", "--x\r\nContent-Type: application/sdp\r\n\r\nv=0\r\n--x--"),
        ] {
            assert_eq!(part(content_type, body), None, "{content_type} {body:?}");
        }
    }
}
