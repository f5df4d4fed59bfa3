//! What one mail says, as the inbox takes it. Whatever its bytes are, something is heard.

use mail_parser::{Message, MessageParser, TextList};
use sha2::{Digest, Sha256};
use tandem_channel_api::{Delivery, Heard, Incoming};

use super::envelope::{Parties, Person, parties};
use super::machines::{self, Report};
use super::{Account, charset, html, one_line, parts, quotes};

/// The sender of a mail that names none (RFC 2606).
pub(super) const NOBODY: &str = "nobody@unknown.invalid";
/// What an id begins with that no mail has in its header.
pub(super) const MADE_UP: &str = "no-id:";
const REFERENCES_MAX: usize = 100;
const ID_BYTES_MAX: usize = 900;
/// The parser's time and memory grow with these. A mail is read up to the first that it reaches.
const TYPES_MAX: usize = 1000;
const BOUNDARIES_MAX: usize = 50_000;
const LINES_MAX: usize = 2_000_000;

/// `is_cut`: these are only its first bytes.
pub(super) fn read(account: &Account, raw: &[u8], is_cut: bool) -> Heard {
    let bounded = bounded(raw);
    let is_cut = is_cut || bounded.len() < raw.len();
    let mended = charset::mend(raw);
    let parser = MessageParser::default();
    let (Some(header), Some(mail)) = (parser.parse_headers(&mended), parser.parse(bounded)) else {
        return unparsed(raw);
    };
    // The parser takes a first paragraph without any field for a header, and drops it.
    let has_no_form = mail.body_text(0).is_none() || !header.headers().has_known();
    if header.from().is_none() && header.subject().is_none() && has_no_form {
        return unparsed(raw);
    }
    let mut incoming = of_header(account, &header);
    let mut content = parts::content(&mail, is_cut);
    let tokens = &account.tokens;
    let sender = header.from().and_then(|from| from.first()?.address()).unwrap_or_default();
    if let Some(report) = machines::report(&header, &mail, &sender.to_lowercase(), &content.text) {
        let parent = || tokens.find(header.in_reply_to()?.last()?);
        let ours = machines::returned(&mail, tokens).or_else(parent);
        incoming.is_automatic = true;
        incoming.is_aside = !matches!(report, Report::Failed(_));
        match (report, ours) {
            (Report::Failed(detail), Some(ours)) => {
                return Heard::Receipt { id: ours.id, delivery: Delivery::Failed, detail };
            }
            (Report::Delivered, Some(ours)) => {
                let (delivery, detail) = (Delivery::Delivered, String::new());
                return Heard::Receipt { id: ours.id, delivery, detail };
            }
            (_, Some(ours)) => incoming.conversation = Some(ours.conversation),
            (_, None) => (),
        }
    }
    let marker = || tokens.find_marker(&content.text).or_else(|| tokens.find_marker(&content.html));
    incoming.conversation = incoming.conversation.or_else(|| Some(marker()?.conversation));
    let is_answer = !incoming.references.is_empty()
        || incoming.conversation.is_some()
        || quotes::is_reply(&incoming.subject);
    if incoming.conversation.is_some() && machines::has_auto_reply_subject(&header) {
        (incoming.is_automatic, incoming.is_aside) = (true, true);
    }
    (incoming.text, incoming.quoted) = match is_answer && !quotes::is_forward(&incoming.subject) {
        true => quotes::split(&content.text),
        false => (content.text.trim().to_owned(), String::new()),
    };
    if is_cut {
        content.notes.push("This mail is too large: the rest is only in the mailbox.".to_owned());
    }
    for note in content.notes {
        incoming.text = format!("{}\n\n[{note}]", incoming.text).trim_start().to_owned();
        content.html += &html::of_text(&format!("[{note}]"));
    }
    incoming.id.get_or_insert_with(|| hash(raw));
    Heard::Message(Box::new(Incoming {
        html: Some(content.html),
        files: content.files,
        ..incoming
    }))
}

/// What stands for a mail that cannot be had. Its id is not the mail's, so that the mail itself can still come.
pub(super) fn notice(account: &Account, header: &[u8], number: &str) -> Heard {
    let mended = charset::mend(header);
    let header = MessageParser::default().parse_headers(&mended);
    let mut incoming = header.map_or_else(of_nobody, |header| of_header(account, &header));
    incoming.id = Some(format!("{MADE_UP}{}", incoming.id.as_deref().unwrap_or(number)));
    incoming.text = format!(
        "[A mail could not be read. It is in the mailbox as number {number}, and follows here if a later try succeeds.]"
    );
    incoming.html = Some(html::of_text(&incoming.text));
    incoming.is_aside = false;
    Heard::Message(Box::new(incoming))
}

/// Whether this is what Exchange serves in place of a mail that it cannot retrieve at the moment.
pub(super) fn is_placeholder(heard: &Heard) -> bool {
    let subject = "Retrieval using the IMAP4 protocol failed for the following message";
    matches!(heard, Heard::Message(it) if it.from == NOBODY && it.subject.starts_with(subject))
}

/// When the last server on its way took it, in Unix seconds.
pub(super) fn received(header: &[u8]) -> Option<i64> {
    let mended = charset::mend(header);
    let header = MessageParser::default().parse_headers(&mended)?;
    let date = header.all_received().next()?.date()?;
    date.is_valid().then(|| date.to_timestamp())
}

/// What the header says.
fn of_header(account: &Account, header: &Message<'_>) -> Incoming {
    let Parties { customer, is_own, envelope } = parties(&account.settings, header);
    let Person { address: from, name } =
        customer.unwrap_or_else(|| Person { address: NOBODY.to_owned(), name: String::new() });
    let mut references = Vec::new();
    for id in ids(header.in_reply_to()).chain(ids(header.references())) {
        if references.len() < REFERENCES_MAX && !references.contains(&id) {
            references.push(id);
        }
    }
    let ours = references.iter().find_map(|id| account.tokens.find(id));
    let is_aside = machines::is_aside(header);
    Incoming {
        id: ids(header.headers().value("Message-ID").and_then(|value| value.as_text_list())).next(),
        subject: one_line(header.subject().unwrap_or_default(), 500),
        conversation: ours.map(|ours| ours.conversation),
        is_automatic: is_aside || is_own || from == NOBODY || machines::is_automatic(header, &from),
        is_aside,
        envelope: Some(envelope),
        references,
        from,
        name,
        ..Incoming::default()
    }
}

/// A header's ids, the last first.
fn ids(list: Option<TextList<'_>>) -> impl Iterator<Item = String> {
    let ids = list.into_iter().flat_map(|list| list.iter().rev());
    let is_id = |id: &String| (1..=ID_BYTES_MAX).contains(&id.len()) && id != "<>";
    ids.map(|id| one_line(id, ID_BYTES_MAX + 1)).filter(is_id)
}

fn of_nobody() -> Incoming {
    Incoming { from: NOBODY.to_owned(), is_automatic: true, ..Incoming::default() }
}

fn unparsed(raw: &[u8]) -> Heard {
    let beginning = charset::guess(&raw[..raw.len().min(64 << 10)]).replace('\0', "");
    let text = format!("[This mail has no form that can be read. It begins:]\n{beginning}");
    let html = Some(html::of_text(&text));
    Heard::Message(Box::new(Incoming { id: Some(hash(raw)), text, html, ..of_nobody() }))
}

fn hash(raw: &[u8]) -> String {
    format!("{MADE_UP}{}", hex::encode(&Sha256::digest(raw)[..16]))
}

fn bounded(raw: &[u8]) -> &[u8] {
    let (mut length, mut types, mut boundaries) = (0, 0, 0);
    for line in raw.split_inclusive(|byte| *byte == b'\n').take(LINES_MAX) {
        let is_type = line.get(..12).is_some_and(|it| it.eq_ignore_ascii_case(b"content-type"));
        types += usize::from(is_type);
        boundaries += usize::from(line.starts_with(b"--"));
        if types > TYPES_MAX || boundaries > BOUNDARIES_MAX {
            break;
        }
        length += line.len();
    }
    &raw[..length]
}
