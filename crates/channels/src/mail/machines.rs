//! Which mails no person wrote: auto-replies and lists (RFC 3834), and reports of delivery (RFC 3464). Drops none.

use mail_parser::Message;

use super::token::{Ours, Tokens};
use super::{one_line, parts};

/// What stands before the colon in the subject of an auto-reply.
const AWAY: &[&str] = &[
    "automatic reply",
    "auto reply",
    "auto-reply",
    "autoreply",
    "out of office",
    "out of office autoreply",
    "automatische antwort",
    "自动回复",
    "自动答复",
    "自動回覆",
    "qq邮箱自动回复",
];
const NO_REPLY: &[&str] = &["noreply", "donotreply", "mailerdaemon", "postmaster", "bounce"];
const BOUNCED: &[&str] = &[
    "undeliver",
    "failure",
    "failed",
    "not be delivered",
    "returned mail",
    "delivery status",
    "退信",
    "无法投递",
    "未送达",
    "投递失败",
];
const DELAYED: &[&str] = &["delay", "warning", "still being", "延迟"];

/// What a mail server says of a mail.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Report {
    /// With the reason.
    Failed(String),
    Delivered,
    /// It is delayed, or handed on.
    UnderWay,
}

/// A header's value in small letters.
fn value(header: &Message<'_>, name: &'static str) -> Option<String> {
    header.header_raw(name).map(|value| value.trim().to_lowercase())
}

fn begins(header: &Message<'_>, name: &'static str, words: &[&str]) -> bool {
    value(header, name).is_some_and(|value| words.iter().any(|word| value.starts_with(word)))
}

/// Whether it only says that somebody is away, or has read a mail.
pub(super) fn is_aside(header: &Message<'_>) -> bool {
    let subject = header.subject().unwrap_or_default().to_lowercase();
    let label = subject.split_once([':', '：']).map(|(label, _)| label.trim());
    let flags = ["X-Autoreply", "X-Autorespond", "X-QQ-AUTO-REPLY"];
    begins(header, "Auto-Submitted", &["auto-replied"])
        || begins(header, "Precedence", &["auto_reply"])
        || flags.into_iter().any(|name| value(header, name).is_some())
        || label.is_some_and(|label| AWAY.contains(&label))
        || value(header, "Content-Type").is_some_and(|it| it.contains("disposition-notification"))
}

/// Whether no machine may answer it at this address (RFC 3834 §2).
pub(super) fn is_automatic(header: &Message<'_>, address: &str) -> bool {
    let user = address.split('@').next().unwrap_or_default();
    let suppressed = value(header, "X-Auto-Response-Suppress").unwrap_or_default();
    value(header, "Auto-Submitted").is_some_and(|value| !value.starts_with("no"))
        || begins(header, "Precedence", &["bulk", "list", "junk"])
        || begins(header, "Return-Path", &["<>"])
        || ["List-Id", "List-Unsubscribe", "List-Post"].iter().any(|it| value(header, it).is_some())
        || ["all", "autoreply"].iter().any(|word| suppressed.contains(word))
        || NO_REPLY.iter().any(|word| user.replace(['-', '_', '.'], "").starts_with(word))
        || begins(header, "Content-Type", &["multipart/report"])
        || user.ends_with("noreply")
        || user.starts_with("owner-")
        || user.ends_with("-request")
}

/// What it reports, if it is a report. `sender` is its `From`.
pub(super) fn report(
    header: &Message<'_>,
    mail: &Message<'_>,
    sender: &str,
    text: &str,
) -> Option<Report> {
    let subject = header.subject().unwrap_or_default().to_lowercase();
    let is_daemon = sender.starts_with("mailer-daemon");
    // Some servers sign as `MAILER-DAEMON <>`.
    let is_server = is_daemon
        || !sender.contains('@')
        || sender.starts_with("postmaster@")
        || begins(header, "Return-Path", &["<>"]);
    // A person may forward a report, with all its parts.
    let is_report = parts::type_of(mail.parts.first()?) == "multipart/report";
    let status = mail.parts.iter().find(|part| parts::type_of(part).ends_with("delivery-status"));
    if let Some(status) = status.filter(|_| is_server || is_report) {
        let status = parts::text_of(mail, status).replace("\n ", " ").replace("\n\t", " ");
        let has = |action: &str| {
            fields(&status, "Action").any(|it| it.to_lowercase().starts_with(action))
        };
        if has("failed") || has("expired") {
            let reason = fields(&status, "Diagnostic-Code").chain(fields(&status, "Status")).next();
            let reason = reason.unwrap_or(text).trim_start_matches("smtp;");
            return Some(Report::Failed(words(reason)));
        }
        if fields(&status, "Action").next().is_some() {
            return Some(if has("delivered") { Report::Delivered } else { Report::UnderWay });
        }
    }
    // Behind the colon stands our own subject, which may say anything.
    let label = subject.split([':', '：']).next().unwrap_or_default();
    let says = |words: &[&str]| words.iter().any(|word| label.contains(word));
    if is_server && (says(DELAYED) || subject.ends_with(": delayed") && says(&["status"])) {
        return Some(Report::UnderWay);
    }
    let has_failed = is_server && says(BOUNCED)
        || is_daemon && !is_aside(header)
        || value(header, "X-Failed-Recipients").is_some();
    has_failed.then(|| Report::Failed(words(text)))
}

fn words(text: &str) -> String {
    one_line(&text.split_whitespace().take(100).collect::<Vec<_>>().join(" "), 500)
}

fn fields<'a>(text: &'a str, name: &'a str) -> impl Iterator<Item = &'a str> {
    let pairs = text.lines().filter_map(|line| line.split_once(':'));
    pairs.filter(move |(key, _)| key.trim().eq_ignore_ascii_case(name)).map(|(_, it)| it.trim())
}

/// The mail of ours that a report sends back. Its `References` name earlier ones, which have arrived.
pub(super) fn returned(mail: &Message<'_>, tokens: &Tokens) -> Option<Ours> {
    let mut texts = Vec::new();
    for part in mail.parts.iter().filter(|part| !part.is_multipart()).take(10) {
        texts.push(parts::text_of(mail, part).replace("\n ", " ").replace("\n\t", " "));
        texts.extend(part.message().and_then(|inner| inner.body_text(0)).map(String::from));
    }
    let mut ids = texts.iter().flat_map(|text| fields(text, "Message-ID")).take(100);
    ids.find_map(|id| tokens.find(id))
        .or_else(|| texts.iter().find_map(|text| tokens.find_marker(text)))
}
