//! Copies, forwards, threads, failed answers, splitting and spam.

use serde_json::{Value, json};
use tandem_channel_api::Outgoing;
use tandem_store::outbox::DeliveryStatus;

use super::shop::{HOUR, Shop};
use crate::command::{ConversationList, ConversationsQuery};
use crate::figures::figures;

pub(super) const LI: (&str, &str) = ("sales", "li@example.com");
const TOM: (&str, &str) = ("sales", "tom@example.com");

impl Shop {
    pub(super) fn sent(&mut self) -> Vec<Outgoing> {
        let mut all = Vec::new();
        loop {
            let some = self.sends(&DeliveryStatus::Accepted);
            if some.is_empty() {
                return all;
            }
            all.extend(some);
        }
    }

    /// Answers as `cy`, who has seen everything.
    pub(super) fn replies(&mut self, number: i64, text: &str, mut more: Value) -> i64 {
        (more["verb"], more["text"], more["seen"]) = (json!("say"), json!(text), json!(i64::MAX));
        self.acts("cy", number, more).unwrap().message.unwrap()
    }

    pub(super) fn listed(&self, who: &str, query: &ConversationsQuery) -> Vec<i64> {
        self.search.follow(&self.from).unwrap();
        let found = self.asks(who, |viewer| viewer.list(&self.search, query, 50));
        found.into_iter().map(|it| it.number).collect()
    }

    pub(super) fn in_list(&self, who: &str, list: ConversationList) -> Vec<i64> {
        self.listed(who, &ConversationsQuery { list, ..Default::default() })
    }

    pub(super) fn found(&self, words: &str) -> Vec<i64> {
        self.listed("sue", &ConversationsQuery { q: Some(words.into()), ..Default::default() })
    }
}

fn with_copy_to_tom() -> Value {
    let envelope =
        json!({ "to": ["offers@example.org"], "cc": [TOM.1], "alias": "offers@example.org" });
    json!({ "id": "a@x", "subject": "Oven", "quoted": "> The thermostat melted", "envelope": envelope, "others": [TOM.1] })
}

#[test]
fn an_answer_comes_from_the_alias_with_copies_a_signature_and_the_quoted_mail() {
    let mut shop = Shop::new();
    let number = shop.gets(LI, "See below", with_copy_to_tom());
    assert_eq!(shop.found("thermostat"), [number]);
    let wrong = json!({ "verb": "say", "text": "x", "seen": 99, "cc": ["tom, eve"] });
    assert_eq!(shop.acts("cy", number, wrong).unwrap_err().message, "tom, eve is no mail address");
    let copies = json!({ "cc": ["Tom@example.com ", LI.1], "bcc": ["boss@example.org", TOM.1], "markdown": true, "quote": true });
    shop.replies(number, "**Sorry**", copies);
    let mail = shop.sent().remove(0);
    assert_eq!((mail.alias.as_deref(), mail.is_markdown), (Some("offers@example.org"), true));
    assert_eq!(
        (&*mail.to, mail.cc, mail.bcc),
        (LI.1, vec![TOM.1.to_owned()], vec!["boss@example.org".to_owned()])
    );
    assert_eq!(mail.text, format!("**Sorry**\n\n-- \nCY, about {number}"));
    assert_eq!(
        mail.quoted,
        "On 2054-03-02 02:00 UTC, li@example.com wrote:\n> See below\n> > The thermostat melted"
    );
}

#[test]
fn a_third_party_replies_into_the_conversation_and_is_never_quoted_to_the_customer() {
    let mut shop = Shop::new();
    let number = shop.gets(LI, "It is broken", with_copy_to_tom());
    shop.acts("cy", number, json!({ "verb": "whisper", "text": "A secret" })).unwrap();
    shop.acts(
        "cy",
        number,
        json!({ "verb": "forward", "to": "maker@example.net", "text": "Yours?" }),
    )
    .unwrap();
    let forward = shop.sent().remove(0);
    assert_eq!((&*forward.to, &*forward.subject), ("maker@example.net", "Fwd: Oven"));
    assert!(forward.quoted.contains("> It is broken") && !forward.quoted.contains("secret"));
    assert_eq!((shop.is(number), shop.it(number).first_answered), ("waiting".into(), None));

    let maker = json!({ "conversation": number, "who": { "name": "Maker" } });
    assert_eq!(shop.gets(("sales", "maker@example.net"), "Our cost is 5", maker), number);
    assert_eq!(shop.gets(TOM, "Mine too", json!({ "references": ["a@x"] })), number);
    assert_eq!(shop.it(number).who.name, None);
    shop.replies(number, "We replace it", json!({ "quote": true }));
    let answer = shop.sent().remove(0);
    assert_eq!(answer.to, LI.1);
    assert!(
        answer.quoted.contains("broken") && !answer.quoted.contains("cost"),
        "{}",
        answer.quoted
    );
}

#[test]
fn an_answer_to_a_merged_conversation_reaches_the_one_that_goes_on() {
    let mut shop = Shop::new();
    let [first, second] = ["One", "Two"].map(|text| shop.writes(LI, text));
    let chat = shop.writes(("chat", "visitor"), "Three");
    shop.acts("sue", second, json!({ "verb": "merge", "into": first })).unwrap();
    shop.replies(first, "Done", json!({ "closes": true }));
    assert_eq!(shop.gets(LI, "Again", json!({ "conversation": second })), first);
    assert_eq!((shop.is(first), shop.it(second).merged_into), ("waiting".into(), Some(first)));

    shop.acts("sue", first, json!({ "verb": "merge", "into": chat })).unwrap();
    shop.acts("sue", chat, json!({ "verb": "close" })).unwrap();
    shop.gets(LI, "By mail", json!({ "conversation": second }));
    assert_eq!((shop.is(chat), shop.it(second).merged_into), ("waiting".into(), Some(first)));
    assert!(shop.detail(chat).messages.iter().any(|message| message.text == "By mail"));
    assert!(
        shop.sees(("chat", "visitor")).messages.iter().all(|message| message.text != "By mail")
    );
}

#[test]
fn a_refusal_or_a_bounce_brings_a_closed_conversation_back() {
    let mut shop = Shop::new();
    let number = shop.writes(LI, "Hello");
    let answer = shop.replies(number, "Bye", json!({ "closes": true, "cc": [TOM.1] }));
    shop.sends(&DeliveryStatus::Refused("550 no such user".into()));
    assert_eq!((shop.is(number), shop.it(number).is_undelivered), ("waiting".into(), true));
    assert_eq!(shop.in_list("cy", ConversationList::Mine), [number]);

    shop.acts("cy", number, json!({ "verb": "redirect", "to": "li@example.net" })).unwrap();
    shop.acts("cy", number, json!({ "verb": "resend", "message": answer })).unwrap();
    assert_eq!((shop.is(number), shop.it(number).is_undelivered), ("answered cy".into(), false));
    let again = shop.sends(&DeliveryStatus::Named(vec!["m2".into()])).remove(0);
    assert_eq!((&*again.to, again.cc), ("li@example.net", vec![TOM.1.to_owned()]));
    shop.after(72 * HOUR);
    assert_eq!(shop.is(number), "closed cy");
    shop.hears(
        "sales",
        json!({ "receipt": { "id": "m2", "delivery": "failed", "detail": "full" } }),
    );
    assert_eq!(shop.is(number), "waiting");
}

#[test]
fn a_failed_acknowledgement_reopens_nothing() {
    let mut shop = Shop::new();
    let number = shop.writes(("mail", LI.1), "Hello");
    shop.acts("ana", number, json!({ "verb": "close" })).unwrap();
    assert_eq!(shop.sends(&DeliveryStatus::Refused("550".into())).len(), 1);
    assert_eq!(shop.is(number), "closed");
}

#[test]
fn a_mail_about_another_matter_is_split_off() {
    let mut shop = Shop::new();
    shop.comes("cy");
    let old = shop.gets(LI, "Oven", json!({ "subject": "Oven" }));
    let first = shop.detail(old).messages[0].number;
    let only = shop.acts("cy", old, json!({ "verb": "split", "message": first }));
    assert!(only.unwrap_err().message.contains("only message"));
    shop.replies(old, "Fixed", json!({}));
    shop.gets(LI, "And my fridge", json!({ "conversation": old }));
    let message =
        shop.detail(old).messages.into_iter().find(|of| of.text.contains("fridge")).unwrap().number;
    let new = shop
        .acts("cy", old, json!({ "verb": "split", "message": message, "text": "Cooling" }))
        .unwrap()
        .number;
    assert_eq!((shop.is(old), shop.is(new)), ("answered cy".into(), "open cy".into()));
    assert_eq!(
        (shop.it(new).subject, shop.it(new).who.email),
        ("Cooling".into(), Some(LI.1.into()))
    );
    assert_eq!(shop.found("fridge"), [new]);
}

#[test]
fn a_blocked_sender_reaches_nobody_until_it_is_no_spam() {
    let (mut shop, spammer) = (Shop::new(), ("mail", "win@example.com"));
    let number = shop.writes(spammer, "You have won");
    shop.sent();
    shop.acts("ana", number, json!({ "verb": "spam", "blocks": true })).unwrap();
    shop.after(48 * HOUR);
    assert_eq!(
        [shop.writes(spammer, "Again"), shop.writes(("form", spammer.1), "Here too")],
        [number; 2]
    );
    assert_eq!((shop.is(number), shop.sent().len()), ("closed".into(), 0));
    assert_eq!(shop.in_list("ana", ConversationList::Spam), [number]);
    assert_eq!(shop.in_list("ana", ConversationList::Closed), [0; 0]);
    assert_eq!(figures(&shop.from, (0, i64::MAX)).unwrap(), []);
    shop.acts("ana", number, json!({ "verb": "not-spam" })).unwrap();
    assert_eq!(shop.is(number), "waiting");
    assert_ne!(shop.writes(spammer, "New"), number);
}

#[test]
fn a_mail_waits_for_a_colleague_who_is_signed_out_and_so_does_a_mention() {
    let mut shop = Shop::new();
    let number = shop.writes(("mail", LI.1), "For Ben");
    let hand = json!({ "number": number, "act": { "verb": "hand", "agent": "ben" }, "reach": null, "reserves": true });
    shop.tries("sue", json!({ "act": hand })).unwrap();
    shop.comes("ana");
    shop.after(24 * HOUR);
    assert_eq!(
        (shop.is(number), shop.in_list("ben", ConversationList::Mine)),
        ("given ben".into(), vec![number])
    );
    shop.comes("ben");
    shop.acts("ben", number, json!({ "verb": "read" })).unwrap();
    assert_eq!((shop.is(number), shop.it(number).is_reserved), ("open ben".into(), false));

    shop.acts("ben", number, json!({ "verb": "whisper", "text": "See this", "agent": "cy" }))
        .unwrap();
    shop.acts("ben", number, json!({ "verb": "close" })).unwrap();
    assert_eq!(shop.in_list("cy", ConversationList::Mine), [number]);
    shop.acts("cy", number, json!({ "verb": "read" })).unwrap();
    assert_eq!(shop.in_list("cy", ConversationList::Mine), [0; 0]);
}

#[test]
fn version_4_stores_nothing_that_its_nodes_would_not() {
    let mut shop = Shop::at_version(4);
    let number = shop.gets(LI, "See below", with_copy_to_tom());
    shop.replies(number, "Bye", json!({ "closes": true }));
    shop.sends(&DeliveryStatus::Refused("550".into()));
    let text = "SELECT group_concat(body || course) || (SELECT group_concat(body) FROM said) FROM conversation";
    let rows: String = shop.from.query_row(text, [], |row| row.get(0)).unwrap();
    assert!(
        ["thermostat", "offers@", "clock", "failures"].iter().all(|new| !rows.contains(new)),
        "{rows}"
    );
    assert_eq!(shop.is(number), "closed cy");
}

#[test]
fn a_merge_into_a_closed_conversation_says_that_it_is_closed() {
    for (version, refusal) in [
        (4, "no person has conversation 1: take it first"),
        (5, "conversation 1 is closed: reopen it first"),
    ] {
        let mut shop = Shop::at_version(version);
        let [into, merged] = ["One", "Two"].map(|text| shop.writes(LI, text));
        shop.acts("sue", into, json!({ "verb": "close" })).unwrap();
        let done = shop.acts("sue", merged, json!({ "verb": "merge", "into": into }));
        assert_eq!(done.unwrap_err().message, refusal);
    }
}

#[test]
fn the_mails_of_a_merged_sender_stay_theirs() {
    let mut shop = Shop::new();
    let envelope = json!({ "to": ["sales@example.org"] });
    let merged = shop.gets(TOM, "Mine", json!({ "subject": "Fridge", "envelope": envelope }));
    let into = shop.gets(LI, "Hello", json!({ "id": "li@x", "subject": "Oven" }));
    shop.acts("sue", merged, json!({ "verb": "merge", "into": into })).unwrap();
    shop.gets(TOM, "To all", json!({ "id": "all@x", "conversation": merged, "others": [LI.1] }));
    shop.gets(TOM, "To you", json!({ "id": "tom@x", "conversation": merged }));
    shop.replies(into, "Sorry", json!({}));
    assert_eq!(shop.sent()[0].references, ["all@x", "li@x"]);

    let first = shop.detail(into).messages.remove(0);
    assert_eq!(first.from.as_deref(), Some(TOM.1));
    let forward = json!({ "verb": "forward", "to": "maker@example.net", "text": "See", "message": first.number });
    shop.acts("cy", into, forward).unwrap();
    assert_eq!(
        shop.sent()[0].quoted,
        "From: tom@example.com\nDate: 2054-03-02 02:00 UTC\nSubject: Fridge\nTo: sales@example.org\n> Mine"
    );
}

#[test]
fn answers_inside_outlooks_quote_are_part_of_the_text() {
    let mut shop = Shop::new();
    let number = shop.writes(LI, "A lamp, please");
    shop.replies(number, "Red or blue?\nWhich size?", json!({}));
    let quoted = "From: Sales\nSent: Monday\nSubject: Lamp\n\nRed or blue?\nBlue\nWhich size?";
    let mail = json!({ "text": "See below", "quoted": quoted, "conversation": number });
    let text =
        crate::inline_answers::with_answers(&shop.from, &serde_json::from_value(mail).unwrap());
    assert_eq!(text.unwrap(), "See below\n\n> Red or blue?\nBlue");
}
