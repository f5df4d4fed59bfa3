//! Senders, threads, auto-replies and bounces.

use tandem_channel_api::{Delivery, Envelope};

use super::*;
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
        envelope: Some(Envelope::default()),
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
fn machines_are_marked_and_never_dropped() {
    let exchange = "X-Auto-Response-Suppress: All\nX-MS-Exchange-Inbox-Rules-Loop: a@example.com";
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
        ("Subject: 自动回复：灯", (false, false)),
        ("Subject: Out of office: stop my paper until June", (false, false)),
        ("Auto-Submitted: auto-generated\nSubject: Out of office: from a form", (true, false)),
        ("X-Autoreply: yes\nSubject: Poissa", (true, true)),
        ("X-Autoreply: no", (false, false)),
        ("Precedence: auto_reply", (true, true)),
        (exchange, (true, true)),
        (&format!("{exchange}\nSubject: FW: Lamp"), (true, false)),
        (&format!("{exchange}\nResent-From: bo@example.org"), (true, false)),
        ("Return-Path: <>\nSubject: Automatic reply: Payment failed", (true, true)),
    ] {
        let mail = message(&format!("{HEAD}{header}\n\nWords"));
        assert_eq!((mail.is_automatic, mail.is_aside), expected, "{header}");
        assert_eq!(mail.text, "Words");
    }
    let own = message("From: HELP@example.org\nReply-To: ana@example.com\n\nForm");
    assert_eq!((&*own.from, own.is_automatic), ("ana@example.com", true));
}

#[test]
fn the_subject_of_an_auto_reply_counts_on_an_answer_to_our_mail() {
    let ours = account().tokens.sign(7, "1-1").id;
    for (subject, is_aside) in [
        ("Réponse automatique\u{a0}: Lampe", true),
        ("Automatische Antwort: Lampe", true),
        ("自动回复：灯", true),
        ("Out of office: Lamp\nAuto-Submitted: auto-generated", true),
        ("Out of office: please deliver in June", false),
        ("Re: Automatic reply: Lamp", false),
    ] {
        let to = |id: &str| message(&format!("{HEAD}In-Reply-To: <{id}>\nSubject: {subject}\n\nA"));
        assert_eq!([to(&ours).is_aside, to("other@x").is_aside], [is_aside, false], "{subject}");
    }
}

#[test]
fn a_bounce_names_the_recipients_that_failed() {
    let id = account().tokens.sign(7, "1-2").id;
    let failed = |detail: &str| Heard::Receipt {
        id: id.clone(),
        delivery: Delivery::Failed,
        detail: detail.to_owned(),
    };
    let recipients = "delayed\nFinal-Recipient: rfc822; ana@example.com\nDiagnostic-Code: smtp; 451 busy\n\n\
        Original-Recipient: rfc822;Bo@example.com\nFinal-Recipient: rfc822; b@example.net\nAction: failed\nStatus: 5.2.2\n\n\
        Final-Recipient: rfc822; <cy@xn--bcher-kva.example>\nAction: failed";
    let bounce = report(recipients, &format!("\nMessage-ID: <{id}>"));
    assert_eq!(hear(&bounce), failed("bo@example.com, cy@bücher.example: 5.2.2; 550 no such user"));
    let head = format!("From: Mailer-Daemon@x.org\nIn-Reply-To: <{id}>\n");
    let exim = format!("{head}X-Failed-Recipients: bo@example.com\n\nGone");
    assert_eq!(hear(&exim), failed("bo@example.com: Gone"));
    assert!(message(&format!("{head}Subject: Status\n\nTHIS IS A WARNING ONLY.")).is_aside);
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
