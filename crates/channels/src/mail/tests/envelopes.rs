//! Recipients, aliases, groups and international domains.

use tandem_channel_api::Envelope;

use super::*;

fn envelope(header: &str) -> Envelope {
    message(&format!("{HEAD}{header}\n\nHello")).envelope.unwrap()
}

#[test]
fn recipients_alias_and_date_are_kept() {
    let header = "To: Bo <BO@example.com>, billing@example.org\nCc: Team: cy@example.com, broken;\n\
                  Cc: help@example.org, cy@example.com\nDate: Thu, 1 Jan 2026 01:00:00 +0100";
    let expected = Envelope {
        to: ["bo@example.com", "billing@example.org"].map(str::to_owned).to_vec(),
        cc: ["cy@example.com", "help@example.org"].map(str::to_owned).to_vec(),
        alias: Some("billing@example.org".to_owned()),
        date: Some(1_767_225_600_000),
        ..Envelope::default()
    };
    assert_eq!(envelope(header), expected);
    let many: String = (0..150).map(|n| format!("c{n}@example.com, ")).collect();
    let crowded = envelope(&format!("To: {many}billing@example.org\nDate: soon"));
    assert_eq!((crowded.to.len(), crowded.alias, crowded.date), (100, expected.alias, None));
}

#[test]
fn the_alias_is_the_first_own_address_that_was_written_to() {
    let billing = Some("billing@example.org");
    for (header, expected) in [
        ("To: help@example.org\nCc: billing@example.org", None),
        ("To: bo@example.com\nCc: billing@example.org", billing),
        ("Delivered-To: help@example.org\nDelivered-To: billing@example.org", billing),
        ("Delivered-To: help@example.org\nX-Original-To: billing@example.org", billing),
        ("To: sales@example.org\nDelivered-To: help@example.org", None),
        ("To: help@xn--bcher-kva.example", Some("help@bücher.example")),
    ] {
        assert_eq!(envelope(header).alias.as_deref(), expected, "{header}");
    }
}

#[test]
fn the_author_of_a_mail_through_a_group_is_the_customer() {
    let google = "From: \"'Ana B' via Team\" <team@example.net>";
    let mailman = "List-Post: <mailto:team@example.net>\nPrecedence: list";
    for header in [
        format!("{google}\nX-Original-From: Ana B <ana@example.com>\nReply-To: team@example.net"),
        format!("{google}\nX-Original-Sender: ana@example.com"),
        format!("{google}\nReply-To: ana@example.com"),
        format!("{google}\nX-Original-From: form@example.net\nReply-To: ana@example.com"),
        "From: Ana B <ana@example.com>\nX-Original-Sender: bounces@example.com\n\
         Mailing-list: list team@example.net; contact owners@example.net"
            .to_owned(),
        "From: Ana B <ana@example.com>\nList-Id: <t.example.net>\nReply-To: team@example.net"
            .to_owned(),
        format!("{mailman}\nFrom: Ana B <ana@example.com>\nReply-To: team@example.net"),
        format!("{mailman}\n{google}\nReply-To: team@example.net, Ana B <ana@example.com>"),
        format!(
            "{mailman}\n{google}\nReply-To: team@example.net\nCc: b@x.org, Ana B <ana@example.com>"
        ),
        format!("{mailman}\nFrom: Ana B via groups <ana=example.com@example.net>"),
    ] {
        let mail = message(&format!("{header}\nTo: team@example.net\n\nHello"));
        let via = mail.envelope.unwrap().via;
        let heard = (&*mail.from, &*mail.name, via.as_deref(), mail.is_aside);
        assert_eq!(
            heard,
            ("ana@example.com", "Ana B", Some("team@example.net"), false),
            "{header}"
        );
    }
}

#[test]
fn a_form_is_answered_at_its_reply_to_and_our_own_mail_is_known_behind_a_group() {
    let form =
        message("From: form@example.net\nReply-To: ana@example.com\nCc: ana@example.com\n\nA");
    let via = form.envelope.unwrap().via;
    assert_eq!((&*form.from, via.as_deref()), ("ana@example.com", Some("form@example.net")));
    let own =
        message("From: Help via Team <t@example.net>\nX-Original-From: help@example.org\n\nA");
    assert_eq!((&*own.from, own.is_automatic), ("help@example.org", true));
}

#[test]
fn domains_are_heard_in_unicode() {
    for (written, heard) in [
        ("Ana@XN--BCHER-KVA.example", "ana@bücher.example"),
        ("ana@BÜCHER.example", "ana@bücher.example"),
        ("张三@xn--fsqu00a.example", "张三@例子.example"),
        ("ana@xn--0.example", "ana@xn--0.example"),
    ] {
        let mail = message(&format!("From: <{written}>\nCc: {written}\n\nHello"));
        assert_eq!([mail.from, mail.envelope.unwrap().cc.concat()], [heard; 2]);
    }
}
