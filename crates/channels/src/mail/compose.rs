//! One of our messages as a mail (RFC 5322). Nothing that a person typed can begin a header.

use anyhow::{Result, ensure};
use lettre::address::Envelope;
use lettre::message::header::{ContentTransferEncoding, ContentType, HeaderName, HeaderValue};
use lettre::message::{Attachment, Body, Mailbox, Message, MultiPart, SinglePart};

use super::settings::is_address;
use super::{Account, FILE_BYTES_MAX, one_line, parts, quotes, read};
use crate::Outgoing;

/// How many ids `References` names: the first of the thread and the nearest.
const REFERENCES_MAX: usize = 20;

pub(super) struct Composed {
    pub id: String,
    pub to: String,
    /// All that follows DATA but the final dot (RFC 5321 §4.5.2).
    pub data: Vec<u8>,
}

pub(super) fn compose(account: &Account, message: Outgoing) -> Result<Composed> {
    let Outgoing { to, delivery, .. } = &message;
    let is_reachable = is_address(to) && to != read::NOBODY;
    ensure!(is_reachable, "{:?} is no mail address", one_line(to, 100));
    let is_delivery = delivery.bytes().all(|byte| byte.is_ascii_digit() || byte == b'-');
    ensure!(is_delivery && delivery.len() <= 32, "{delivery:?} names no delivery");
    let ours = account.tokens.sign(message.conversation, delivery);
    let name = Some(account.settings.name.clone()).filter(|name| !name.is_empty());
    let from = Mailbox::new(name, account.settings.address.parse()?);
    let references = references(&message.references);
    let mut subject = one_line(&message.subject, 500);
    if !references.is_empty() && !quotes::is_reply(&subject) {
        subject.insert_str(0, "Re: ");
    }
    let mut mail = Message::builder()
        .envelope(Envelope::new(Some(from.email.clone()), vec![to.parse()?])?)
        .from(from)
        .to(Mailbox::new(None, to.parse()?))
        .subject(subject)
        .message_id(Some(format!("<{}>", ours.id)));
    if let Some(parent) = references.last() {
        mail = mail.in_reply_to(parent.clone()).references(references.join(" "));
    }
    if message.is_automatic {
        // RFC 3834 §5, and what Exchange obeys.
        let kind = if references.is_empty() { "auto-generated" } else { "auto-replied" };
        for (name, value) in [("Auto-Submitted", kind), ("X-Auto-Response-Suppress", "All")] {
            let name = HeaderName::new_from_ascii_str(name);
            mail = mail.raw_header(HeaderValue::new(name, value.to_owned()));
        }
    }
    let text = message.text.replace("\r\n", "\n").replace('\r', "\n").replace('\0', "");
    let text = SinglePart::plain(format!("{}\n\n{}\n", text.trim_end(), ours.marker));
    let mail = if message.files.is_empty() {
        mail.singlepart(text)?
    } else {
        let mut all = MultiPart::mixed().singlepart(text);
        for file in message.files {
            all = all.singlepart(attach(file)?);
        }
        mail.multipart(all)?
    };
    Ok(Composed { id: ours.id, to: message.to, data: stuffed(&mail.formatted()) })
}

/// The ids that can stand in a header, the oldest first (RFC 5322 §3.6.4).
fn references(nearest_first: &[String]) -> Vec<String> {
    let ids = nearest_first.iter().rev().map(|id| id.trim_matches(['<', '>']));
    let is_plain = |byte: u8| byte.is_ascii_graphic() && !b"<>".contains(&byte);
    let is_id = |id: &&str| (1..=900).contains(&id.len()) && id.bytes().all(is_plain);
    let ids = ids.filter(is_id).filter(|id| !id.starts_with(read::MADE_UP));
    let mut ids: Vec<_> = ids.map(|id| format!("<{id}>")).collect();
    if ids.len() > REFERENCES_MAX {
        ids.drain(1..=ids.len() - REFERENCES_MAX);
    }
    ids
}

fn attach(file: crate::Attachment) -> Result<SinglePart> {
    let name = parts::file_name(&file.name).unwrap_or_else(|| "file".to_owned());
    ensure!(file.content.len() <= FILE_BYTES_MAX, "the file {name:?} is larger than 25 MiB");
    let kind = ContentType::parse(parts::media_type(&name))?;
    // Any other encoding would change the ends of lines.
    let body = Body::new_with_encoding(file.content, ContentTransferEncoding::Base64);
    Ok(Attachment::new(name).body(body.expect("base64 encodes all bytes"), kind))
}

fn stuffed(mail: &[u8]) -> Vec<u8> {
    let mut data = Vec::with_capacity(mail.len() + 64);
    for line in mail.split_inclusive(|byte| *byte == b'\n') {
        if line.starts_with(b".") {
            data.push(b'.');
        }
        data.extend_from_slice(line);
    }
    if !data.ends_with(b"\r\n") {
        data.extend_from_slice(b"\r\n");
    }
    data
}
