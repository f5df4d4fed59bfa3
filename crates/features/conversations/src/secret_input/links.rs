//! Removes password links from messages. An invitation comes back to the shared inbox in replies, bounces and attachments.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use tandem_api::feature::LINK_SECRET_PREFIX;
use tandem_channel_api::Incoming;

/// Hexadecimal digits of a link's secret.
const SECRET_DIGITS: usize = 32;
/// How many layers of Base64 are searched. Each mail that is attached to another may add one.
const LAYERS_MAX: usize = 5;
/// A line of Base64 in a mail is longer than this, except the last.
const ENCODED_LINE_MIN: usize = 40;

/// Removes the links from a message and drops the files that have one. The text says which.
pub(crate) fn remove_from_message(message: &mut Incoming) {
    let had_link = [&mut message.text, &mut message.quoted, &mut message.subject].map(remove);
    // Tags may split a link in any place.
    message.html.take_if(|html| had_link.contains(&true) || has_link(html.as_bytes(), LAYERS_MAX));
    for file in message.files.extract_if(.., |file| has_link(&file.content, LAYERS_MAX)) {
        let note = format!("[{} has a password link and is not shown.]", file.name);
        message.text = format!("{}\n\n{note}", message.text).trim_start().to_owned();
        message.html = None;
    }
}

/// Replaces each link's secret by an ellipsis. Returns whether there was one.
pub(crate) fn remove(text: &mut String) -> bool {
    if !has_link(text.as_bytes(), LAYERS_MAX) {
        return false;
    }
    let (places, bytes): (Vec<usize>, Vec<u8>) = significant(text.as_bytes()).unzip();
    let secrets = Vec::from_iter((0..bytes.len()).filter_map(|at| {
        let length = secret_length(&bytes[at..])?;
        Some(places[at]..places[at + length - 1] + 1)
    }));
    for secret in secrets.into_iter().rev() {
        text.replace_range(secret, "…");
    }
    if has_link(text.as_bytes(), LAYERS_MAX) {
        // A bounce may quote the mail as it was sent, in Base64.
        let is_encoded = |line: &str| encoded(line.as_bytes()).len() >= ENCODED_LINE_MIN;
        *text = Vec::from_iter(text.lines().map(|line| if is_encoded(line) { "…" } else { line }))
            .join("\n");
    }
    true
}

/// The bytes and their places, without those that wrapping, quoting, quoted-printable and UTF-16 put into a word.
fn significant(content: &[u8]) -> impl Iterator<Item = (usize, u8)> {
    content.iter().copied().enumerate().filter(|(_, byte)| !b"\0\t\r\n >=".contains(byte))
}

/// The length of the secret that these bytes begin with, with its prefix.
fn secret_length(bytes: &[u8]) -> Option<usize> {
    let (prefix, rest) = bytes.split_at_checked(LINK_SECRET_PREFIX.len())?;
    if !prefix.eq_ignore_ascii_case(LINK_SECRET_PREFIX.as_bytes()) {
        return None;
    }
    let digits =
        rest.iter().take(SECRET_DIGITS).take_while(|byte| byte.is_ascii_hexdigit()).count();
    (digits > 0).then_some(prefix.len() + digits)
}

fn has_link(content: &[u8], layers: usize) -> bool {
    let bytes = Vec::from_iter(significant(content).map(|(_, byte)| byte));
    if (0..bytes.len()).any(|at| secret_length(&bytes[at..]).is_some()) {
        return true;
    }
    let lines = Vec::from_iter(content.split(|byte| *byte == b'\n').map(encoded));
    let blocks = lines.split(|line| line.is_empty()).filter(|_| layers > 0);
    blocks.map(<[&[u8]]>::concat).any(|mut block: Vec<u8>| {
        // A bounce may end in the middle of a block.
        block.truncate(block.len() / 4 * 4);
        BASE64_STANDARD.decode(block).is_ok_and(|decoded| has_link(&decoded, layers - 1))
    })
}

/// A line of Base64 without quotation marks and padding; empty for any other line.
fn encoded(line: &[u8]) -> &[u8] {
    let start = line.iter().take_while(|byte| b"> ".contains(byte)).count();
    let mut line = line[start..].trim_ascii_end();
    while let Some(unpadded) = line.strip_suffix(b"=") {
        line = unpadded;
    }
    let is_encoded = line.iter().all(|byte| byte.is_ascii_alphanumeric() || b"+/".contains(byte));
    if is_encoded { line } else { &[] }
}

#[cfg(test)]
mod tests {
    use tandem_channel_api::Attachment;

    use super::*;

    const LINK: &str =
        "https://desk.example/#/set-password/ana.tdmlink00112233445566778899aabbccddeeff";

    fn as_base64_mail(body: &str) -> String {
        let encoded = BASE64_STANDARD.encode(body);
        let lines = encoded.as_bytes().chunks(76).map(String::from_utf8_lossy);
        format!(
            "Content-Transfer-Encoding: base64\r\n\r\n{}\r\n",
            Vec::from_iter(lines).join("\r\n")
        )
    }

    #[test]
    fn a_quoted_link_loses_its_secret_wherever_it_is_wrapped() {
        for wrap in ["", "\n> ", "=\r\n"] {
            for at in LINK.find("tdm").unwrap() + 1..LINK.len() {
                let mut reply = Incoming {
                    subject: LINK.into(),
                    quoted: format!("> {}{wrap}{}\n> Bye", &LINK[..at], &LINK[at..]),
                    html: Some(format!("{}<wbr>{}", &LINK[..at], &LINK[at..])),
                    ..Incoming::default()
                };
                remove_from_message(&mut reply);
                assert_eq!(reply.quoted, "> https://desk.example/#/set-password/ana.…\n> Bye");
                assert_eq!(reply.subject, "https://desk.example/#/set-password/ana.…");
                assert_eq!(reply.html, None);
            }
        }
    }

    #[test]
    fn a_bounce_loses_the_encoded_copy_of_the_mail() {
        let mut bounce = format!(
            "No such user.\n\n{}",
            as_base64_mail(&format!("请在此设置密码：{LINK}\n请勿转发或回复本邮件。"))
        );
        assert!(remove(&mut bounce));
        assert!(
            bounce.starts_with("No such user.\n\nContent-Transfer-Encoding: base64\n\n…\n…"),
            "{bounce}"
        );
        assert!(!has_link(bounce.as_bytes(), LAYERS_MAX));
    }

    #[test]
    fn a_file_with_a_link_is_dropped_and_named() {
        let mail = format!("Choose your password:\n{LINK}\nBye");
        for content in [
            mail.replace("tdml", "tdm=\r\nl").into_bytes(),
            as_base64_mail(&mail).into_bytes(),
            as_base64_mail(&as_base64_mail(&mail)).into_bytes(),
            mail.encode_utf16().flat_map(u16::to_le_bytes).collect(),
        ] {
            let other = as_base64_mail("An invoice").into_bytes();
            let files = [("invitation.eml", content), ("other.eml", other)];
            let files = files.map(|(name, content)| Attachment { name: name.into(), content });
            let mut message = Incoming {
                text: "Is this real?".into(),
                files: files.into(),
                ..Incoming::default()
            };
            remove_from_message(&mut message);
            assert_eq!(Vec::from_iter(message.files.iter().map(|file| &*file.name)), ["other.eml"]);
            assert_eq!(
                message.text,
                "Is this real?\n\n[invitation.eml has a password link and is not shown.]"
            );
        }
    }
}
