//! Blanks the secrets in a SIP message: credentials, media keys, and keys pressed by INFO, which may be a PIN.
//!
//! Each secret byte becomes an `X`, so Content-Length stays right and other programs can parse the message.

/// Headers with one of these words in their name carry credentials. That covers providers' own headers.
const SECRET_HEADERS: [&[u8]; 5] = [b"auth", b"token", b"secret", b"password", b"key"];

/// Challenges are no secret, and explain why a login fails.
const CHALLENGES: [&[u8]; 2] = [b"www-authenticate", b"proxy-authenticate"];

/// Lines of a body whose whole value is secret.
const SECRET_LINES: [&[u8]; 4] = [b"k=", b"a=key-mgmt:", b"a=ice-pwd:", b"signal"];

pub(super) fn redacted(message: &[u8]) -> Vec<u8> {
    let mut message = message.to_vec();
    let is_info = message.trim_ascii_start().starts_with(b"INFO ");
    let start = message.len() - message.trim_ascii_start().len();
    let mut rest = &mut message[start..];
    while !matches!(rest, [] | [b'\n', ..] | [b'\r', b'\n', ..]) {
        // A line that begins with a space continues the header (RFC 3261 §7.3.1).
        let end = rest.windows(2).position(|two| two[0] == b'\n' && !b" \t".contains(&two[1]));
        let (header, after) = rest.split_at_mut(end.map_or(rest.len(), |end| end + 1));
        redact_header(header);
        rest = after;
    }
    for line in rest.split_mut(|byte| *byte == b'\n') {
        let indent = line.len() - line.trim_ascii_start().len();
        let line = &mut line[indent..];
        if let Some(name) = SECRET_LINES.iter().find(|name| begins(line, name)) {
            blank(&mut line[name.len()..]);
        } else if begins(line, b"a=crypto") {
            let keys = after(line, b"inline:").unwrap_or(b"a=crypto".len());
            blank(&mut line[keys..]);
        } else if is_info && !begins(line, b"duration") {
            blank(line);
        }
    }
    message
}

fn redact_header(header: &mut [u8]) {
    let Some(colon) = after(header, b":") else { return };
    let (name, mut value) = header.split_at_mut(colon);
    if !SECRET_HEADERS.iter().any(|word| after(name, word).is_some())
        || CHALLENGES.iter().any(|challenge| begins(name, challenge))
        || begins(name, b"SIP/")
    {
        return;
    }
    if !begins(value.trim_ascii_start(), b"digest") {
        return blank(value);
    }
    while let Some(start) = after(value, b"response") {
        value = &mut value[start..];
        if value.trim_ascii_start().starts_with(b"=") {
            let end = value.iter().position(|byte| *byte == b',').unwrap_or(value.len());
            blank(&mut value[..end]);
        }
    }
}

fn blank(secret: &mut [u8]) {
    secret.iter_mut().filter(|byte| !b" \t\r\n=\"".contains(byte)).for_each(|byte| *byte = b'X');
}

fn begins(text: &[u8], word: &[u8]) -> bool {
    text.get(..word.len()).is_some_and(|start| start.eq_ignore_ascii_case(word))
}

/// Where the first occurrence of a word ends.
fn after(text: &[u8], word: &[u8]) -> Option<usize> {
    Some(text.windows(word.len()).position(|part| part.eq_ignore_ascii_case(word))? + word.len())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn secrets_are_blanked_however_they_are_written_and_nothing_else_is() {
        for expected in [
            "INVITE sip:key@x SIP/2.0\r\nAuthorization: Digest username=\"responses\",response=\"XXX\", nc=1\r\n\r\n",
            "\r\nBYE sip:a@x SIP/2.0\r\nproxy-authorization : DIGEST nc=1,\r\n\tRESPONSE =\r\n XXX\r\nTo: a\r\n\r\n",
            "INVITE sip:a@x SIP/2.0\nx-api-key: XXX\nAuthorization: XXX XXX\n\nv=0\nk=XXX\na=ice-pwd:XXX",
            "SIP/2.0 200 OK\r\n\r\na=crypto:1 AES_CM_128_HMAC_SHA1_80 INLINE:XXX XXX\r\na=sendrecv\r\n",
            "SIP/2.0 401 Unauthorized: no\r\nWWW-Authenticate: Bearer realm=\"a\"\r\n\r\n",
            "INFO sip:a@x SIP/2.0\r\n\r\nSignal= XXX\r\nDuration=160\r\n",
            "INFO sip:a@x SIP/2.0\r\n\r\nXXX",
        ] {
            let message = expected.replace("XXX", "7/f");
            assert_eq!(String::from_utf8(redacted(message.as_bytes())).unwrap(), expected);
            for end in 0..message.len() {
                assert_eq!(redacted(&message.as_bytes()[..end]).len(), end);
            }
        }
    }
}
