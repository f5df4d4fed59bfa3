//! SMTP: copies, aliases and international domains.

use mail_parser::MessageParser;
use tandem_channel_api::{Outgoing, Sent};
use tandem_channel_settings::mail::{Mail, Security};

use super::dovecot::Dovecot;
use super::open;
use super::sending::{accepted, relay, to};
use super::sink::Sink;

fn list(addresses: &str) -> Vec<String> {
    addresses.split(' ').map(str::to_owned).collect()
}

fn altered(sent: Sent) -> String {
    let Sent::Altered(_, how) = sent else { panic!("{sent:?}") };
    how
}

#[tokio::test]
async fn copies_are_sent_once_each_and_a_blind_one_is_in_no_header() {
    let dovecot = Dovecot::start().await;
    let message = Outgoing {
        cc: list("bo@example.com ANA@example.com cy@example.com"),
        bcc: list("secret@example.com bo@example.com"),
        ..to("ana@example.com")
    };
    accepted(open(&dovecot.settings(Security::Tls)).send(message).await);
    let all = "help@example.org ana@example.com bo@example.com cy@example.com secret@example.com";
    assert_eq!(dovecot.sink.envelope(), list(all));
    let raw = dovecot.sink.mails().remove(0);
    let mail = MessageParser::default().parse(&raw).unwrap();
    let cc: Vec<_> = mail.cc().unwrap().mailboxes().filter_map(|it| it.address()).collect();
    assert_eq!(cc, ["bo@example.com", "cy@example.com"]);
    assert!(!raw.contains("secret@") && raw.matches("From:").count() == 1, "{raw}");
}

#[tokio::test]
async fn a_copy_that_is_refused_for_good_is_named_and_the_others_are_sent() {
    let sink = Sink::start().await;
    let adapter = open(&relay(&sink));
    let send = |address, cc| adapter.send(Outgoing { cc: list(cc), ..to(address) });
    assert!(matches!(send("gone@example.com", "bo@example.com").await, Sent::Refused(_)));
    let full = send("ana@example.com", "full@example.com").await;
    assert!(matches!(&full, Sent::Later(why) if why.contains("copy to full@")), "{full:?}");
    let crowd = ["bo@example.com"; 201].join(" ");
    let many = send("ana@example.com", &crowd).await;
    assert_eq!(many, Sent::Refused("it has 201 copies, and the limit is 200".to_owned()));
    assert_eq!(sink.mails().len(), 0);
    let sent =
        send("ana@example.com", "gone@example.com a@x>\r\nDATA 张@example.com bo@example.com");
    assert_eq!(
        altered(sent.await),
        "\"a@x>  DATA\" is no mail address and got no copy. \
         The mail server refused the copy to gone@example.com (550 5.1.1 no such user). \
         The mail server refused the copy to 张@example.com (it takes only addresses in ASCII)."
    );
    assert_eq!(sink.envelope(), list("help@example.org ana@example.com bo@example.com"));
    assert!(sink.mails()[0].is_ascii());
}

#[tokio::test]
async fn a_mail_comes_from_its_alias_or_else_from_the_main_address() {
    let sink = Sink::start().await;
    let aliases = "billing@example.org at-mail@example.org at-rcpt@example.org at-dot@example.org";
    let adapter = open(&Mail { aliases: list(aliases), ..relay(&sink) });
    let send = |alias: &str, address| {
        adapter.send(Outgoing { alias: Some(alias.to_owned()), ..to(address) })
    };
    let last = || sink.mails().pop().unwrap();
    accepted(send("billing@example.org", "ana@example.com").await);
    assert_eq!(sink.envelope()[0], "billing@example.org");
    assert!(last().starts_with("From: billing@example.org\r\n") && !last().contains("Reply-To"));
    for alias in &list(aliases)[1..] {
        let how = altered(send(alias, "ana@example.com").await);
        let start =
            "Sent from help@example.org, because the mail server does not allow sending from";
        assert!(how.starts_with(&format!("{start} {alias} (5")), "{how}");
        assert_eq!(sink.envelope(), list("help@example.org ana@example.com"));
        let head =
            format!("From: help@example.org\r\nTo: ana@example.com\r\nReply-To: {alias}\r\n");
        assert!(last().starts_with(&head), "{}", last());
    }
    assert_eq!(
        altered(send("law@example.org", "ana@example.com").await),
        "Sent from help@example.org, because law@example.org is not an alias of this mailbox."
    );
    assert!(!last().contains("law@"));
    assert!(matches!(send("billing@example.org", "gone@example.com").await, Sent::Refused(_)));
    assert_eq!(sink.mails().len(), 5);
}

#[tokio::test]
async fn international_domains_are_sent_in_punycode() {
    let sink = Sink::start().await;
    let (address, aliases) = ("help@bücher.example".to_owned(), list("info@例子.example"));
    let adapter = open(&Mail { address, aliases, ..relay(&sink) });
    let alias = Some("info@例子.example".to_owned());
    let message = Outgoing { alias, cc: list("bo@例子.example"), ..to("ana@bücher.example") };
    assert!(accepted(adapter.send(message).await).ends_with("@xn--bcher-kva.example"));
    let all = "info@xn--fsqu00a.example ana@xn--bcher-kva.example bo@xn--fsqu00a.example";
    assert_eq!(sink.envelope(), list(all));
    assert!(sink.mails()[0].is_ascii());
}
