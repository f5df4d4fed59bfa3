//! Senders, threads, quotes, auto-replies and bounces.

use super::*;
use crate::Delivery;
use crate::mail::token::Tokens;

#[test]
fn a_plain_mail_is_heard_whole() {
    let mail = "From: \"Ana B.\" <Ana@Example.COM>\nMessage-ID: <A1@example.com>\nSubject: Lamp\n\n\
                It shows\n> E4 <off>\n";
    let expected = Incoming {
        id: Some("A1@example.com".to_owned()),
        from: "ana@example.com".to_owned(),
        name: "Ana B.".to_owned(),
        subject: "Lamp".to_owned(),
        text: "It shows\n> E4 <off>".to_owned(),
        html: Some("<div>It shows<br>&gt; E4 &lt;off&gt;</div>".to_owned()),
        ..Incoming::default()
    };
    assert_eq!(message(mail), expected);
}

#[test]
fn a_mail_without_id_is_known_by_its_bytes() {
    let id = |text: &str| message(&format!("From: a@example.com\n\n{text}")).id.unwrap();
    assert_eq!(id("one"), id("one"));
    assert_ne!(id("one"), id("two"));
}

#[test]
fn answers_go_to_reply_to_but_never_to_ourselves() {
    let to = |other: &str| message(&format!("{HEAD}Reply-To: {other}\n\nHello"));
    assert_eq!((&*to("b@example.com").from, &*to("b@example.com").name), ("b@example.com", "Ana"));
    assert_eq!(to("help@example.org").from, "ana@example.com");
    assert_eq!(to("undisclosed").from, "ana@example.com");
    let nameless = message("Subject: Scan\n\nPage");
    assert_eq!((&*nameless.from, nameless.is_automatic), (read::NOBODY, true));
}

#[test]
fn the_nearest_signed_id_or_the_marker_names_the_conversation() {
    let tokens = account().tokens;
    let (old, new) = (tokens.sign(7, "1-1"), tokens.sign(8, "2-1"));
    let ids = format!("In-Reply-To: <c@x>\nReferences: <a@x> <{}>\n <{}> <c@x>", old.id, new.id);
    let answer = message(&format!("{HEAD}{ids}\n\nYes"));
    assert_eq!(answer.conversation, Some(8));
    assert_eq!(answer.references, ["c@x", &new.id, &old.id, "a@x"]);
    let marked = message(&format!("{HEAD}\nYes\n\n> Well?\n> {}\n", old.marker));
    assert_eq!((marked.conversation, &*marked.text), (Some(7), "Yes"));
    for foreign in [
        old.id.replace("tandem.7.", "tandem.9."),
        Tokens::new(b"other", "help@example.org").sign(7, "1-1").id,
        Tokens::new(b"key", "sales@example.org").sign(7, "1-1").id,
    ] {
        assert_eq!(message(&format!("{HEAD}In-Reply-To: <{foreign}>\n\nYes")).conversation, None);
    }
}

#[test]
fn quotes_are_cut_from_the_text_and_stay_in_the_html() {
    for quote in [
        "On Mon, 2 Mar 2026 at 10:00, Help <help@example.org> wrote:\n\n> OLD\n>\n",
        "On Mon, Mar 2, 2026 at 10:00 AM The Help Desk <\nhelp@example.org> wrote:\n\n> OLD\n",
        "Help <help@example.org> 于2026年3月2日周一 10:00写道：\n\n> OLD\n",
        "> On 2 Mar 2026, at 10:00, Help <help@example.org> wrote:\n> \n> OLD\n",
        "________________________________\nFrom: Help\nSent: Monday\nTo: Ana\nSubject: Lamp\n\nOLD",
        "-----Original Message-----\nFrom: Help\n\nOLD",
        "------------------&nbsp;原始邮件&nbsp;------------------\n发件人: Help\n\nOLD",
        "发件人： Help\n发送时间： 2026-03-02 10:00\n收件人： Ana\n主题： 灯\nOLD",
        "在 2026-03-02 10:00:00，\"Help\" <help@example.org> 写道：\nOLD",
        "---- 回复的原邮件 ----\n| 发件人 | Help |\nOLD",
    ] {
        let mail = message(&format!("{HEAD}Subject: Re: Lamp\n\n好的\nThanks\n\n{quote}"));
        assert_eq!(mail.text, "好的\nThanks", "{quote}");
        assert!(mail.html.unwrap().contains("OLD"));
    }
}

#[test]
fn quotes_are_cut_from_mails_that_have_only_html() {
    for quote in [
        "<div class=gmail_quote><div>On 2 Mar 2026 Help wrote:<br></div><blockquote>OLD<p>OLD",
        "<blockquote type=cite><div>On 2 Mar 2026, Help wrote:</div><div>OLD</div></blockquote>",
        "<hr><div><b>From:</b> Help<br><b>Sent:</b> Monday<br><b>Subject:</b> Lamp</div><p>OLD",
        "<div>------------------&nbsp;原始邮件&nbsp;------------------</div><div>OLD</div>",
    ] {
        let body = format!("Content-Type: text/html\n\n<div>A &amp;\n B</div><div>C</div>{quote}");
        assert_eq!(
            message(&format!("{HEAD}Subject: 回复：灯\n{body}")).text,
            "A & B\nC",
            "{quote}"
        );
    }
}

#[test]
fn words_between_quotes_and_forwarded_mails_are_kept() {
    let text = |subject: &str, body: &str| {
        message(&format!("{HEAD}In-Reply-To: <a@x>\nSubject: {subject}\n\n{body}")).text
    };
    assert_eq!(text("Re: A", "Help wrote:\n> Colour?\nRed\n> Size?\nSmall"), "Red\nSmall");
    for (subject, whole) in [
        ("FW: A", "See\nFrom: Bo\nSent: Monday\nSubject: A\nOLD"),
        ("Re: A", "See\n---- Forwarded message ----\nFrom: Bo\nDate: Monday\nSubject: A\nOLD"),
        ("Re: A", "My ticket:\nFrom: Beijing\nTo: Xi'an\nDate: Monday"),
        ("Re: A", "The shop wrote:\nit is broken"),
        ("Re: A", "> only a quote"),
    ] {
        assert_eq!(text(subject, whole), whole);
    }
}

#[test]
fn machines_are_marked_and_never_dropped() {
    for (header, expected) in [
        ("Auto-Submitted: no", (false, false)),
        ("Subject: Out of office hours, who answers?", (false, false)),
        ("Auto-Submitted: auto-generated", (true, false)),
        ("List-Id: <news.example.com>", (true, false)),
        ("Precedence: Bulk", (true, false)),
        ("Return-Path: <>", (true, false)),
        ("X-Auto-Response-Suppress: All", (true, false)),
        ("Reply-To: no-reply@example.com", (true, false)),
        ("auto-submitted: Auto-Replied (vacation)", (true, true)),
        ("Subject: 自动回复：灯", (true, true)),
        ("Return-Path: <>\nSubject: Automatic reply: Payment failed", (true, true)),
    ] {
        let mail = message(&format!("{HEAD}{header}\n\nWords"));
        assert_eq!((mail.is_automatic, mail.is_aside), expected, "{header}");
        assert_eq!(mail.text, "Words");
    }
    let own = message("From: HELP@example.org\nReply-To: ana@example.com\n\nForm");
    assert_eq!((&*own.from, own.is_automatic), ("ana@example.com", true));
}

pub(super) fn report(action: &str, returned: &str) -> String {
    let status = format!(
        "Content-Type: message/delivery-status\n\nReporting-MTA: dns; example.org\n\n\
         Action: {action}\nStatus: 5.1.1\nDiagnostic-Code: smtp; 550 no such\n user\n"
    );
    let body = multipart("report; report-type=delivery-status", &["\nSorry", &status, returned]);
    format!("From: MAILER-DAEMON@example.org\nSubject: Report\n{body}")
}

#[test]
fn a_bounce_fails_the_mail_that_bounced_and_not_those_before_it() {
    let tokens = account().tokens;
    let (before, ours) = (tokens.sign(7, "1-1"), tokens.sign(7, "1-2"));
    let failed = |detail: &str| {
        let (id, detail) = (ours.id.clone(), detail.to_owned());
        Heard::Receipt { id, delivery: Delivery::Failed, detail }
    };
    let header = format!("References: <{}>\nMessage-ID:\n <{}>\n", before.id, ours.id);
    let marked = encoded("text/plain", ours.marker.as_bytes());
    for returned in [
        format!("Content-Type: message/rfc822\n\n{header}\nText"),
        format!("Content-Type: text/rfc822-headers\n\n{header}"),
        format!("Content-Type: message/rfc822\n\nMessage-ID: <changed@x>\n{marked}"),
    ] {
        assert_eq!(hear(&report("failed", &returned)), failed("550 no such user"), "{returned}");
    }
    let original = encoded("application/octet-stream; name=a.eml", header.as_bytes());
    let body = multipart("mixed", &["\n收件人不存在", &original]);
    let qq = format!("From: PostMaster@qq.com\nSubject: 来自qq.com的退信\n{body}");
    assert_eq!(hear(&qq), failed("收件人不存在"));
    let bare = "From: MAILER-DAEMON <>\nSubject: Mail delivery failed";
    assert_eq!(hear(&format!("{bare}\nIn-Reply-To: <{}>\n\nGone", ours.id)), failed("Gone"));
}

#[test]
fn a_delay_is_no_failure_and_a_strange_bounce_is_shown() {
    let id = account().tokens.sign(7, "1-2").id;
    let returned = format!("Content-Type: text/rfc822-headers\n\nMessage-ID: <{id}>\n");
    let plain =
        format!("From: Mailer-Daemon@x.org\nSubject: Warning: delayed\n\nMessage-ID: <{id}>");
    for delay in [message(&report("delayed", &returned)), message(&plain)] {
        assert_eq!((delay.conversation, delay.is_automatic, delay.is_aside), (Some(7), true, true));
    }
    let strange = message(&report("failed", "\nnothing of ours"));
    assert_eq!((strange.conversation, strange.is_automatic, strange.is_aside), (None, true, false));
    let person =
        format!("From: postmaster@x.org\nSubject: Re: It failed\nIn-Reply-To: <{id}>\n\nOh");
    assert_eq!(message(&person).text, "Oh");
}
