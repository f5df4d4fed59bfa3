//! SMTP: what is sent, and what is said of it.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use futures_util::future::join_all;
use mail_parser::MessageParser;
use tandem_channel_api::{Attachment, Delivery, Heard, Outgoing, Sent};
use tandem_channel_settings::mail::{Mail, Security};

use super::dovecot::Dovecot;
use super::kept::Kept;
use super::proxy::{self, Step};
use super::sink::Sink;
use super::{open, secret};
use crate::open::Open as _;

pub(crate) fn to(address: &str) -> Outgoing {
    Outgoing {
        delivery: "12-3".to_owned(),
        conversation: 7,
        to: address.to_owned(),
        subject: "台灯".to_owned(),
        text: "Hello\n.\n..dots".to_owned(),
        ..Outgoing::default()
    }
}

pub(crate) fn accepted(sent: Sent) -> String {
    let Sent::Accepted(mut ids) = sent else { panic!("{sent:?}") };
    ids.remove(0)
}

/// A mailbox that sends straight to the sink.
pub(crate) fn relay(sink: &Sink) -> Mail {
    Mail {
        address: "help@example.org".to_owned(),
        imap_host: "127.0.0.1".to_owned(),
        smtp_host: "127.0.0.1".to_owned(),
        smtp_port: sink.port,
        smtp_security: Security::Plain,
        smtp_login: false,
        ..Mail::default()
    }
}

#[tokio::test]
async fn a_mail_arrives_as_written_and_a_repetition_has_its_id() {
    let dovecot = Dovecot::start().await;
    let content = b"a\nb\r\n\xff".to_vec();
    let message = Outgoing {
        files: vec![Attachment { name: "说明 \"书\".pdf".to_owned(), content: content.clone() }],
        references: ["b@x", "no-id:1", "a@x"].map(str::to_owned).to_vec(),
        ..to("ana@example.com")
    };
    let mut ids = Vec::new();
    for security in [Security::Tls, Security::Starttls, Security::Plain] {
        let settings = Mail { name: "客服, \"Lamps\"".to_owned(), ..dovecot.settings(security) };
        ids.push(accepted(open(&settings).send(message.clone()).await));
    }
    assert_eq!(ids, [&*ids[0]; 3]);
    let raw = dovecot.sink.mails().remove(0);
    let mail = MessageParser::default().parse(&raw).unwrap();
    assert_eq!((mail.message_id(), mail.subject()), (Some(&*ids[0]), Some("Re: 台灯")));
    assert_eq!(mail.from().unwrap().first().unwrap().name(), Some("客服, \"Lamps\""));
    assert!(raw.contains("In-Reply-To: <b@x>\r\nReferences: <a@x> <b@x>\r\n"), "{raw}");
    assert!(!raw.contains("Auto-Submitted"));
    let text = format!("Hello\r\n.\r\n..dots\r\n\r\n[{}]", ids[0].split('@').next().unwrap());
    assert_eq!(mail.body_text(0).unwrap().trim_end(), text);
    let file = mail.attachments().next().unwrap();
    assert_eq!((file.attachment_name(), &*file.decoded()), (Some("说明 \"书\".pdf"), &*content));
}

#[tokio::test]
async fn answers_bounces_and_our_own_auto_reply_are_known_when_they_come_back() {
    let (dovecot, kept) = (Dovecot::start().await, Kept::new());
    let adapter = open(&dovecot.settings(Security::Tls));
    let references = vec!["a@x".to_owned()];
    let automatic = Outgoing { is_automatic: true, references, ..to("ana@example.com") };
    let id = accepted(adapter.send(automatic).await);
    let sent = dovecot.sink.mails().remove(0);
    assert!(sent.contains("X-Auto-Response-Suppress: All\r\n"));
    // As another centre would get it.
    dovecot.got(&sent.replace("From: help@example.org", "From: help@example.net"), 0);
    let head = "From: MAILER-DAEMON@example.org\nContent-Type: multipart/mixed; boundary=b\n\n";
    dovecot
        .got(&format!("{head}--b\n\nGone\n--b\nContent-Type: message/rfc822\n\n{sent}--b--\n"), 0);
    dovecot.got(&format!("From: ana@example.com\nSubject: Yes\nIn-Reply-To: <{id}>\n\nYes"), 0);
    let _node = kept.served_by(adapter);
    kept.up_to("Yes").await;
    let [own, answer] = &kept.messages()[..] else { panic!("{:?}", kept.messages()) };
    assert_eq!((own.is_automatic, own.is_aside), (true, true));
    assert_eq!((answer.conversation, answer.is_automatic), (Some(7), false));
    let failed = Heard::Receipt { id, delivery: Delivery::Failed, detail: "Gone".to_owned() };
    assert_eq!(kept.heard.lock().unwrap()[1], failed);
}

#[tokio::test]
async fn nothing_that_is_typed_begins_a_header() {
    let dovecot = Dovecot::start().await;
    let adapter = open(&dovecot.settings(Security::Tls));
    let more = "a\r\nBcc: bo@example.com";
    let message = Outgoing {
        subject: more.to_owned(),
        references: vec![more.to_owned()],
        files: vec![Attachment { name: more.to_owned(), content: vec![1] }],
        ..to("ana@example.com")
    };
    accepted(adapter.send(message).await);
    for address in ["ana@example.com>\r\nRCPT TO:<bo@example.com", "a@x, b@x", "13800138000", ""] {
        let sent = adapter.send(to(address)).await;
        assert!(matches!(&sent, Sent::Refused(why) if why.contains("no mail address")), "{sent:?}");
    }
    let [mail] = &dovecot.sink.mails()[..] else { panic!("one mail") };
    assert!(!mail.contains("\nBcc") && !mail.contains("In-Reply-To"), "{mail}");
}

#[tokio::test]
async fn replies_say_later_or_never() {
    let dovecot = Dovecot::with("auth_mechanisms = login\nsubmission_max_mail_size = 100k").await;
    let settings = dovecot.settings(Security::Starttls);
    let adapter = open(&settings);
    let full = adapter.send(to("full@example.com")).await;
    assert!(matches!(&full, Sent::Later(why) if why.contains("452 4.2.2")), "{full:?}");
    let with = |bytes| {
        let files = vec![Attachment { name: "a".to_owned(), content: vec![0; bytes] }];
        Outgoing { files, ..to("ana@example.com") }
    };
    for (sent, cause) in [
        (adapter.send(to("gone@example.com")).await, "no such user"),
        (adapter.send(to("spam@example.com")).await, "554 5.7.1"),
        (adapter.send(with(200_000)).await, "552"),
        (adapter.send(with((25 << 20) + 1)).await, "larger than 25 MiB"),
    ] {
        assert!(matches!(&sent, Sent::Refused(why) if why.contains(cause)), "{sent:?}");
    }
    assert_eq!(dovecot.sink.mails(), [""; 0]);
}

#[tokio::test]
async fn mails_wait_for_the_right_password_and_do_not_each_try_the_wrong_one() {
    let (dovecot, logins) = (Dovecot::start().await, Arc::new(AtomicU32::new(0)));
    let (settings, counted) = (dovecot.settings(Security::Plain), logins.clone());
    let rule = move |line: &str| {
        counted.fetch_add(line.starts_with("AUTH").into(), Ordering::SeqCst);
        Step::Pass
    };
    let settings = Mail { smtp_port: proxy::before(settings.smtp_port, rule).await, ..settings };
    let wrong = settings.open(&secret("wrong")).unwrap();
    for _ in 0..3 {
        let sent = wrong.send(to("ana@example.com")).await;
        assert!(
            matches!(&sent, Sent::Later(why) if why.contains("the login is refused: 535")),
            "{sent:?}"
        );
    }
    assert_eq!(logins.load(Ordering::SeqCst), 1);
    let sent = open(&Mail { smtp_login: false, ..settings }).send(to("ana@example.com")).await;
    assert!(matches!(&sent, Sent::Later(why) if why.contains("530")), "{sent:?}");
}

#[tokio::test]
async fn the_final_dot_needs_a_permit_and_only_silence_after_it_is_unknown() {
    let sink = Sink::start().await;
    let adapter = open(&relay(&sink));
    assert_eq!(adapter.send_timeout(), Duration::from_secs(1800));
    let (limit, mail) = (Duration::from_secs(3), to("slow@example.com"));
    let sent = tokio::join!(
        adapter.send_within(mail.clone(), limit, Box::pin(async { anyhow::bail!("no lease") })),
        adapter.send_within(mail.clone(), limit, Box::pin(std::future::pending())),
        adapter.send_within(mail, limit, Box::pin(async { Ok(()) })),
    );
    let why = |why| format!("SMTP at 127.0.0.1:{}: {why}", sink.port);
    let (refused, slow) =
        (why("the cluster did not confirm this try: no lease"), why("the server is too slow"));
    assert_eq!(sent, (Sent::Later(refused), Sent::Later(slow.clone()), Sent::Unknown(slow)));
    assert_eq!(sink.mails().len(), 1);
}

#[tokio::test]
async fn a_broken_line_is_unknown_only_after_the_final_dot() {
    let dovecot = Dovecot::start().await;
    let breaking = async |at: &'static str| {
        let settings = dovecot.settings(Security::Plain);
        let rule = move |line: &str| if line == at { Step::BreakAfter(0) } else { Step::Pass };
        let smtp_port = proxy::before(settings.smtp_port, rule).await;
        open(&Mail { smtp_port, ..settings }).send(to("ana@example.com")).await
    };
    assert!(matches!(breaking("AUTH PLAIN").await, Sent::Later(_)));
    assert!(matches!(breaking("DATA").await, Sent::Later(_)));
    assert_eq!(dovecot.sink.mails().len(), 0);
    assert!(matches!(breaking(".").await, Sent::Unknown(_)));
    assert_eq!(dovecot.sink.mails().len(), 1);
    assert!(matches!(breaking("QUIT").await, Sent::Accepted(_)));
}

#[tokio::test]
async fn no_password_goes_to_a_server_that_hides_starttls() {
    let dovecot = Dovecot::with("ssl = no").await;
    let sent = open(&dovecot.settings(Security::Starttls)).send(to("ana@example.com")).await;
    assert!(matches!(&sent, Sent::Later(why) if why.contains("not offer STARTTLS")), "{sent:?}");
}

#[tokio::test]
async fn many_mails_at_once_keep_to_three_connections() {
    // A connection that has said QUIT is counted for a moment longer.
    let dovecot = Dovecot::with("mail_max_userip_connections = 8").await;
    let adapter = open(&dovecot.settings(Security::Tls));
    let all = join_all((0..12).map(|n| adapter.send(to(&format!("c{n}@example.com"))))).await;
    let waits = Sent::Later("other mails are being sent".to_owned());
    let gone: Vec<_> = all.into_iter().filter(|sent| *sent != waits).map(accepted).collect();
    assert!(gone.len() >= 3);
    assert_eq!(dovecot.sink.mails().len(), gone.len());
}

#[tokio::test]
async fn a_sending_limit_postpones_the_mail_and_pauses_the_mailbox() {
    let sink = Sink::start().await;
    for (provider, code) in
        [("gmail", "5.4.5"), ("relay", "5.7.1"), ("tenant", "5.7.233"), ("exchange", "5.2.0")]
    {
        let mailbox = open(&relay(&sink));
        let sent = mailbox.send(to(&format!("{provider}@limit.example"))).await;
        assert!(
            matches!(&sent, Sent::Postponed(why, wait) if why.contains(code) && wait.as_secs() == 1_800),
            "{sent:?}"
        );
        assert_eq!(mailbox.send(to("ana@example.com")).await, sent);
    }
    assert_eq!(sink.mails(), [""; 0]);
    // The quota of a recipient is not ours.
    let sent = open(&relay(&sink)).send(to("stuffed@example.com")).await;
    assert!(matches!(sent, Sent::Refused(_)), "{sent:?}");
}
