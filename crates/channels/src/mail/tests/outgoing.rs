//! What our own mails hold.

use mail_parser::MessageParser;
use tandem_channel_api::{Attachment, Outgoing};

use super::*;
use crate::mail::{compose, markdown};

fn written(message: Outgoing) -> String {
    let (account, to) = (account(), "ana@example.com".to_owned());
    let message = Outgoing { to, conversation: 7, delivery: "1-2".to_owned(), ..message };
    let mail = compose::compose(&account, message).unwrap();
    let head = mail.head(&account.settings, "help@example.org", false).unwrap();
    head + str::from_utf8(&mail.rest).unwrap()
}

#[test]
fn markdown_becomes_html_that_runs_and_fetches_nothing() {
    for (text, html) in [
        ("**Hi**\nAna", "<strong>Hi</strong><br />\nAna"),
        ("a <b onclick=x>b</b>", "a &lt;b onclick=x&gt;b&lt;/b&gt;"),
        ("<script>\nrun()</script>", "&lt;script&gt;<br />\nrun()&lt;/script&gt;"),
        ("[a](https://example.com)", "<a href=\"https://example.com\">a</a>"),
        ("<bo@example.com>", "<a href=\"mailto:bo@example.com\">bo@example.com</a>"),
        ("[a](javascript:run) <file:///a>", "a (javascript:run) file:///a"),
        ("![logo](https://example.com/a.png)", "logo (https://example.com/a.png)"),
        ("Regards\n-- ", "Regards<br />\n--"),
    ] {
        assert_eq!(markdown::to_html(text), format!("<p>{html}</p>\n"));
    }
}

#[test]
fn the_history_stands_below_the_text_and_our_marker_in_both_parts() {
    let (ours, older) = (account().tokens.sign(7, "1-2"), account().tokens.sign(3, "1-1"));
    let quoted = format!("Ana wrote:\n> <b>Well?\n> > {}", older.marker);
    let (text, is_markdown) = ("*Yes*".to_owned(), true);
    let raw =
        written(Outgoing { text, is_markdown, quoted: quoted.clone(), ..Outgoing::default() });
    let mail = MessageParser::default().parse(&raw).unwrap();
    assert_eq!(mail.content_type().unwrap().subtype(), Some("alternative"));
    let plain = mail.body_text(0).unwrap().replace('\r', "");
    assert_eq!(plain.trim_end(), format!("*Yes*\n\n{}\n\n{quoted}", ours.marker));
    let html = mail.body_html(0).unwrap();
    assert!(html.starts_with("<p><em>Yes</em></p>"), "{html}");
    // A reply that has lost our Message-ID, from somebody who got a copy.
    let reply = message(&format!("From: cy@example.com\nContent-Type: text/html\n\n{html}"));
    assert_eq!(reply.conversation, Some(7));
    assert_eq!(reply.quoted, format!("Ana wrote:\n> <b>Well?\n>> {}", older.marker));
    assert!(markdown::history("From: Ana").starts_with("<blockquote"));
}

#[test]
fn a_long_chinese_file_name_is_sent_in_both_encodings_on_short_lines() {
    let name = format!("{}.pdf", "二〇二六年第一季度台灯退货清单".repeat(6));
    let files = vec![Attachment { name: name.clone(), content: b"PDF".to_vec() }];
    let raw = written(Outgoing { files: files.clone(), is_markdown: true, ..Outgoing::default() });
    assert!(raw.is_ascii() && raw.lines().all(|line| line.len() <= 78), "{raw}");
    assert_eq!(of_bytes(raw.as_bytes()).files, files);
    let mail = MessageParser::default().parse(&raw).unwrap();
    assert_eq!(mail.attachments().next().unwrap().attachment_name(), Some(&*name));
    assert_eq!(of_bytes(raw.replace("filename*", "other*").as_bytes()).files, files);
}

#[test]
fn a_forward_keeps_its_subject() {
    let (subject, references) = ("Fwd: Lamp".to_owned(), vec!["a@x".to_owned()]);
    let raw = written(Outgoing { subject, references, ..Outgoing::default() });
    assert!(raw.contains("Subject: Fwd: Lamp\r\n"), "{raw}");
}
