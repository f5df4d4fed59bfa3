//! One of our messages as a mail (RFC 5322). Nothing that a person typed can begin a header.

use anyhow::{Context, Result, ensure};
use lettre::address::Envelope;
use lettre::message::header::{
    self, ContentDisposition, ContentTransferEncoding, ContentType, HeaderName, HeaderValue,
    Headers,
};
use lettre::message::{Body, Mailbox, Mailboxes, Message, MessageBuilder, MultiPart, SinglePart};
use tandem_channel_api::{Attachment, Outgoing};
use tandem_channel_settings::mail::Mail;
use tandem_channel_settings::mail::address::on_wire;

use super::{Account, FILE_BYTES_MAX, markdown, names, one_line, parts, quotes, read};

/// How many ids `References` names: the first of the thread and the nearest.
const REFERENCES_MAX: usize = 20;
/// `Cc` and `Bcc` together: enough to answer all of a mail whose `To` and `Cc` are both full.
const COPIES_MAX: usize = 200;

/// A mail whose sender and copies still depend on the server. Its addresses are as on the wire.
pub(super) struct Composed {
    pub id: String,
    pub alias: Option<String>,
    pub to: String,
    pub cc: Vec<String>,
    pub bcc: Vec<String>,
    /// How it differs from what was asked for, in sentences.
    pub changes: Vec<String>,
    /// All that follows [`Self::head`] but the final dot (RFC 5321 §4.5.2).
    pub rest: Vec<u8>,
}

impl Composed {
    /// The headers with addresses. If it is not sent from its alias, answers still go there.
    pub(super) fn head(&self, settings: &Mail, from: &str, has_utf8: bool) -> Result<String> {
        let name = Some(settings.name.clone()).filter(|name| !name.is_empty());
        let mut headers = Headers::new();
        headers.set(header::From::from(Mailboxes::from(Mailbox::new(name, from.parse()?))));
        let mut head = format!("{headers}To: {}\r\n", self.to);
        if let Some(alias) = self.alias.as_ref().filter(|alias| *alias != from) {
            head += &format!("Reply-To: {alias}\r\n");
        }
        let cc = self.cc.iter().map(String::as_str).filter(|it| has_utf8 || it.is_ascii());
        let cc = cc.collect::<Vec<_>>().join(",\r\n ");
        if !cc.is_empty() {
            head += &format!("Cc: {cc}\r\n");
        }
        Ok(head)
    }
}

pub(super) fn compose(account: &Account, message: Outgoing) -> Result<Composed> {
    let (settings, Outgoing { to, delivery, .. }) = (&account.settings, &message);
    let to = recipient(to)?;
    let is_delivery = delivery.bytes().all(|byte| byte.is_ascii_digit() || byte == b'-');
    ensure!(is_delivery && delivery.len() <= 32, "{delivery:?} names no delivery");
    let copies = message.cc.len() + message.bcc.len();
    ensure!(copies <= COPIES_MAX, "it has {copies} copies, and the limit is {COPIES_MAX}");
    let (mut changes, mut seen) = (Vec::new(), vec![to.to_lowercase()]);
    let [cc, bcc] = [&message.cc, &message.bcc].map(|addresses| {
        let mut kept = Vec::new();
        for address in addresses {
            match recipient(address) {
                Ok(address) if seen.contains(&address.to_lowercase()) => (),
                Ok(address) => {
                    seen.push(address.to_lowercase());
                    kept.push(address);
                }
                Err(error) => changes.push(format!("{error} and got no copy.")),
            }
        }
        kept
    });
    if let Some(alias) = message.alias.as_ref().filter(|alias| !settings.is_own(alias)) {
        let (alias, main) = (one_line(alias, 254), &settings.address);
        changes.push(format!("Sent from {main}, because {alias} is not an alias of this mailbox."));
    }
    let alias = message.alias.as_ref().and_then(|alias| settings.alias(alias)).cloned();
    let ours = account.tokens.sign(message.conversation, delivery);
    // The builder insists on a sender and an envelope.
    let mail = headers(&message, &ours.id)
        .from(Mailbox::new(None, settings.address.parse()?))
        .envelope(Envelope::new(None, vec![to.parse()?])?);
    let mut mail = with_body(mail, message, &ours.marker)?;
    mail.headers_mut().remove_raw("From");
    Ok(Composed { id: ours.id, alias, to, cc, bcc, changes, rest: stuffed(&mail.formatted()) })
}

fn recipient(address: &str) -> Result<String> {
    let reachable = on_wire(address).filter(|address| address != read::NOBODY);
    reachable.with_context(|| format!("{:?} is no mail address", one_line(address, 100)))
}

fn headers(message: &Outgoing, id: &str) -> MessageBuilder {
    let references = references(&message.references);
    let mut subject = one_line(&message.subject, 500);
    if !references.is_empty() && !quotes::is_reply(&subject) && !quotes::is_forward(&subject) {
        subject.insert_str(0, "Re: ");
    }
    let mut mail = Message::builder().subject(subject).message_id(Some(format!("<{id}>")));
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
    mail
}

fn with_body(mail: MessageBuilder, message: Outgoing, marker: &str) -> Result<Message> {
    let [text, quoted] = [&message.text, &message.quoted].map(|text| {
        text.replace("\r\n", "\n").replace('\r', "\n").replace('\0', "").trim_end().to_owned()
    });
    // The first marker of a reply counts, and the history may hold older ones.
    let plain = format!("{text}\n\n{marker}\n\n{quoted}");
    let plain = SinglePart::plain(format!("{}\n", plain.trim_end()));
    let mixed = if message.is_markdown {
        let (text, quoted) = (markdown::to_html(&text), markdown::history(&quoted));
        let html = format!("{text}<p style=\"color:#888;font-size:small\">{marker}</p>\n{quoted}");
        let both = MultiPart::alternative().singlepart(plain).singlepart(SinglePart::html(html));
        if message.files.is_empty() {
            return Ok(mail.multipart(both)?);
        }
        MultiPart::mixed().multipart(both)
    } else if message.files.is_empty() {
        return Ok(mail.singlepart(plain)?);
    } else {
        MultiPart::mixed().singlepart(plain)
    };
    let files: Vec<_> = message.files.into_iter().map(attach).collect::<Result<_>>()?;
    Ok(mail.multipart(files.into_iter().fold(mixed, MultiPart::singlepart))?)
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

fn attach(file: Attachment) -> Result<SinglePart> {
    let name = parts::file_name(&file.name).unwrap_or_else(|| "file".to_owned());
    ensure!(file.content.len() <= FILE_BYTES_MAX, "the file {name:?} is larger than 25 MiB");
    let mut kind = parts::media_type(&name).to_owned();
    if !name.is_ascii() {
        kind += &format!("; name=\"{}\"", names::as_words(&name));
    }
    let part = SinglePart::builder()
        .header(ContentDisposition::attachment(&name))
        .header(ContentType::parse(&kind)?);
    // Any other encoding would change the ends of lines.
    let body = Body::new_with_encoding(file.content, ContentTransferEncoding::Base64);
    Ok(part.body(body.expect("base64 encodes all bytes")))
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
