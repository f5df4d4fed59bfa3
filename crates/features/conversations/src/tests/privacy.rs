//! One person's data stays away from another. Each changed rule is shown at version 4 and at version 5.

mod typed_details;

use serde_json::{Value, json};
use tandem_store::DataSubject;
use tandem_store::outbox::DeliveryStatus::{Accepted, Refused};
use tandem_store::testing::{erase, transaction};
use tandem_work_orders::Orders;

use super::shop::{HOUR, Shop};
use crate::command::ConversationsQuery;
use crate::conversation::{CustomerHistory, Writer};
use crate::errors;

const OFFICE: (&str, &str) = ("mail", "office@example.com");
const PHONE: &str = "+8613800138000";

impl Shop {
    fn has_customer(&self, id: &str, contacts: &[(&str, &str)]) {
        let text = "INSERT INTO customer (id, version, name, fields, changed_ms, changed_by) VALUES (?1, 1, upper(?1), '{}', 0, '')";
        self.from.execute(text, [id]).unwrap();
        let number = self.from.last_insert_rowid();
        for (place, (kind, address)) in (0..).zip(contacts) {
            let text = "INSERT INTO customer_contact VALUES (?1, ?2, ?3, ?4)";
            self.from.execute(text, (number, place, kind, address)).unwrap();
        }
    }

    fn loses_customers(&self) {
        self.from.execute_batch("DELETE FROM customer; DELETE FROM customer_contact").unwrap();
    }

    fn identifies(&mut self, number: i64, who: Value) {
        self.acts("ana", number, json!({ "verb": "identify", "who": who })).unwrap();
    }

    fn history(&self, number: i64) -> CustomerHistory {
        self.asks("ana", |viewer| {
            viewer.history(viewer.writer(number)?.unwrap(), &super::timelines(), None)
        })
    }

    /// The conversations in the history beside one.
    fn linked(&self, number: i64) -> Vec<i64> {
        let mut all: Vec<i64> =
            self.history(number).contacts.iter().map(|of| of.id.parse().unwrap()).collect();
        all.sort_unstable();
        all
    }

    fn answer_goes_to(&mut self, number: i64) -> String {
        while !self.sends(&Accepted).is_empty() {}
        self.says("ana", number, "Here it is").unwrap();
        self.sends(&Accepted).remove(0).to
    }

    fn finds(&self, words: &str) -> usize {
        self.search.follow(&self.from).unwrap();
        let query = ConversationsQuery { q: Some(words.into()), ..ConversationsQuery::default() };
        self.asks("ana", |viewer| viewer.list(&self.search, &query, 10)).len()
    }

    /// Whether a row has a key that version 4 never writes.
    fn has_new_keys(&self) -> bool {
        let text = "SELECT 1 FROM (SELECT body FROM conversation UNION ALL SELECT course FROM conversation UNION ALL
            SELECT body FROM said) AS row, json_each(row.body)
            WHERE key IN ('recipient', 'from', 'to', 'is_sealed', 'sealed', 'is_identified', 'borrowed')";
        self.from.prepare(text).unwrap().exists([]).unwrap()
    }

    fn opens_complaint(&mut self, reporter: Value) {
        let order = json!({ "type": "complaint", "text": "Rude", "reporter": reporter });
        let command = json!({ "open": { "source": "desk", "order": order } });
        self.enters::<Orders>("ben", &serde_json::from_value(command).unwrap()).unwrap();
    }
}

#[test]
fn the_second_mail_that_an_office_forwards_does_not_get_the_first_customer() {
    for version in [4, 5] {
        let mut shop = Shop::at_version(version);
        shop.has_customer("li", &[("phone", PHONE), ("email", "li@example.com")]);
        let first = shop.writes(OFFICE, "For Li");
        shop.identifies(first, json!({ "customer": "li", "phone": PHONE }));
        let second = shop.writes(OFFICE, "For Wu");
        let sender = Writer { email: Some(OFFICE.1.into()), ..Writer::default() };
        let copied = json!({ "name": "LI", "phone": PHONE, "email": OFFICE.1, "customer": "li" });
        assert_eq!(json!(shop.it(second).who), if version == 4 { copied } else { json!(sender) });
        assert_eq!(
            shop.answer_goes_to(first),
            if version == 4 { OFFICE.1 } else { "li@example.com" }
        );
        assert_eq!(shop.has_new_keys(), version == 5);
        if version == 5 {
            assert_eq!((shop.history(second).who, shop.linked(second)), (sender, vec![second]));
            assert_eq!((shop.linked(first), shop.finds("13800138000 Wu")), (vec![first], 0));
        }
    }
}

#[test]
fn a_deleted_customer_does_not_come_back_on_any_channel() {
    for (version, sender) in [4, 5].into_iter().flat_map(|version| {
        [
            OFFICE,
            ("form", OFFICE.1),
            ("sms", "13900139000"),
            ("chat", "li"),
            ("wechat", "o1"),
            ("hook", "li"),
        ]
        .map(|sender| (version, sender))
    }) {
        let mut shop = Shop::at_version(version);
        shop.has_customer("li", &[("phone", PHONE)]);
        let first = shop.writes(sender, "Hello");
        for act in
            [json!({ "verb": "identify", "who": { "phone": PHONE } }), json!({ "verb": "close" })]
        {
            shop.acts("sue", first, act).unwrap();
        }
        shop.loses_customers();
        shop.after(HOUR);
        let second = shop.writes(sender, "Again");
        assert_eq!(
            shop.it(second).who.name.as_deref(),
            (version == 4).then_some("LI"),
            "{sender:?}"
        );
        if version == 5 && sender.0 != "form" {
            let who = shop.history(second).who;
            assert_eq!((who.name, who.customer), (None, None), "{sender:?}");
            assert_ne!(who.phone.as_deref(), Some(PHONE));
        }
    }
}

#[test]
fn no_history_joins_two_customers_by_the_address_of_their_office() {
    for version in [4, 5] {
        let mut shop = Shop::at_version(version);
        shop.has_customer("li", &[("phone", PHONE), ("email", OFFICE.1)]);
        shop.has_customer("wu", &[("email", OFFICE.1)]);
        let [li, wu, typed, unknown] = [(); 4].map(|()| shop.writes(OFFICE, "Forwarded"));
        shop.identifies(li, json!({ "customer": "li" }));
        shop.identifies(wu, json!({ "customer": "wu" }));
        shop.identifies(typed, json!({ "name": "Ma", "phone": "13900139000", "email": OFFICE.1 }));
        assert_eq!([typed, unknown].map(|of| shop.linked(of)), [[typed], [unknown]]);
        assert_eq!(shop.history(unknown).who.name, None);
        // The office's address is in both records, so what nobody has identified may be either's.
        assert_eq!([li, wu].map(|of| shop.linked(of)), [[li, unknown], [wu, unknown]]);
    }
}

#[test]
fn a_customer_who_writes_from_an_address_of_their_record_is_known_and_answered_there() {
    let mut shop = Shop::new();
    shop.has_customer("li", &[("email", "home@example.com"), ("email", OFFICE.1)]);
    let [first, second] = [(); 2].map(|()| shop.writes(OFFICE, "Hello"));
    assert_eq!(shop.it(second).who.customer.as_deref(), Some("li"));
    shop.identifies(first, json!({ "customer": "li", "email": "home@example.com" }));
    assert_eq!(
        (&*shop.answer_goes_to(first), shop.linked(second)),
        (OFFICE.1, vec![first, second])
    );
}

#[test]
fn an_agent_changes_the_recipient_whose_reply_continues_the_conversation() {
    let mut shop = Shop::new();
    let mail = shop.writes(OFFICE, "Forwarded");
    shop.sends(&Accepted);
    let redirect = |to| json!({ "verb": "redirect", "to": to });
    let seen = shop.says("ana", mail, "To the office").unwrap().message;
    shop.acts("sue", mail, redirect(" Wu@Example.com")).unwrap();
    assert_eq!(shop.sends(&Accepted)[0].to, OFFICE.1, "what waits keeps its recipient");
    let late = shop.acts("ana", mail, json!({ "verb": "say", "text": "Secret", "seen": seen }));
    assert_eq!(late, Err(errors::recipient_changed().between("unseen", "seen")));
    assert_eq!(shop.answer_goes_to(mail), "wu@example.com");
    assert_eq!(shop.detail(mail).messages.pop().unwrap().to.unwrap(), "wu@example.com");
    let reply = json!({ "conversation": mail });
    assert_eq!(shop.gets(("mail", "wu@example.com"), "Thanks", reply.clone()), mail);
    assert_eq!(shop.detail(mail).messages.pop().unwrap().from.unwrap(), "wu@example.com");
    assert_ne!(
        shop.gets(OFFICE, "Another customer's, whose answer Wu must not get", reply.clone()),
        mail
    );
    shop.acts("ana", mail, redirect(OFFICE.1)).unwrap();
    assert_eq!((shop.it(mail).recipient, &*shop.answer_goes_to(mail)), (None, OFFICE.1));
    assert_eq!(shop.gets(("mail", "wu@example.com"), "And?", reply), mail);
    assert_eq!(shop.answer_goes_to(mail), OFFICE.1, "a third party does not become the recipient");

    let (two, chat) = ("a@example.com, b@example.com", shop.writes(("chat", "li"), "?"));
    assert_eq!(shop.acts("ana", mail, redirect(two)), Err(errors::recipient_invalid(two)));
    assert_eq!(shop.acts("ana", chat, redirect(OFFICE.1)), Err(errors::recipient_is_fixed()));
}

#[test]
fn what_names_a_number_goes_there_although_its_conversation_is_redirected() {
    let mut shop = Shop::new();
    let sms = shop.writes(("sms", PHONE), "For my mother");
    shop.identifies(sms, json!({ "phone": "13900139000" }));
    assert_eq!(shop.answer_goes_to(sms), PHONE);
    shop.acts("ana", sms, json!({ "verb": "redirect", "to": "139 0013 9000" })).unwrap();
    assert_eq!(shop.answer_goes_to(sms), "+8613900139000");
    for (who, verb) in [("sue", "notify"), ("ana", "begin")] {
        shop.tries(who, json!({ verb: { "channel": "sms", "to": PHONE, "text": "Yours" } }))
            .unwrap();
        assert_eq!(shop.sends(&Accepted)[0].to, PHONE, "{verb}");
    }
}

#[test]
fn a_merge_that_is_undone_leaves_nothing_of_the_other_customer() {
    for version in [4, 5] {
        let mut shop = Shop::at_version(version);
        let (chat, mail) = (shop.writes(("chat", "li"), "?"), shop.writes(OFFICE, "?"));
        shop.identifies(chat, json!({ "name": "Li", "phone": PHONE }));
        let before = [chat, mail].map(|of| shop.it(of).who);
        shop.acts("ana", chat, json!({ "verb": "merge", "into": mail })).unwrap();
        assert_eq!(shop.it(mail).who.phone.as_deref(), Some(PHONE));
        assert_eq!(shop.it(chat).who.email.as_deref(), (version == 4).then_some(OFFICE.1));
        shop.acts("ana", chat, json!({ "verb": "take" })).unwrap();
        assert_eq!([chat, mail].map(|of| shop.it(of).who) == before, version == 5);
        assert_eq!(shop.has_new_keys(), version == 5);
    }
}

#[test]
fn only_its_recipient_reads_the_notice_of_a_confidential_order() {
    for version in [4, 5] {
        let mut shop = Shop::at_version(version);
        shop.opens_complaint(json!({ "email": "li@example.com" }));
        let sent = shop.sends(&Refused("mailbox full".into())).remove(0);
        assert_eq!(sent.subject, "Order 1001");
        assert!(sent.text.starts_with("Order 1001 is ready."));
        let failed = shop.detail(1).messages[0].number;
        shop.acts("ana", 1, json!({ "verb": "resend", "message": failed })).unwrap();
        let again = shop.sends(&Accepted).remove(0);
        assert_eq!((again.subject, again.text), (sent.subject, sent.text));
        let seen = json!([json!(shop.detail(1)), json!(shop.history(1))]).to_string();
        assert_eq!([seen.contains("Order 1001"), shop.finds("1001") > 0], [version == 4; 2]);
        assert_eq!(shop.has_new_keys(), version == 5);
    }
}

#[test]
fn the_upgrade_removes_copied_customers_and_keeps_those_that_an_agent_confirmed() {
    let mut shop = Shop::at_version(4);
    shop.has_customer("li", &[("phone", PHONE)]);
    let first = shop.writes(OFFICE, "For Li");
    shop.identifies(first, json!({ "customer": "li", "phone": PHONE }));
    let confirmed = shop.writes(OFFICE, "For Li again");
    shop.identifies(confirmed, json!({ "customer": "li", "phone": PHONE }));
    let own = [(); 2].map(|()| shop.writes(("form", "wu@example.com"), "Mine"));
    let copied: Vec<i64> = (0..120).map(|_| shop.writes(OFFICE, "For others")).collect();
    let kept = [first, confirmed, own[0], own[1]];
    let before = kept.map(|of| shop.it(of));
    shop.upgrades();
    assert_eq!(kept.map(|of| shop.it(of)), before);
    for number in copied {
        let mut detail = shop.detail(number);
        let sender = Writer { email: Some(OFFICE.1.into()), ..Writer::default() };
        assert_eq!(
            (detail.conversation.who, &*detail.messages.pop().unwrap().text),
            (sender, "unlinked")
        );
    }
    assert_eq!((shop.linked(first), shop.finds("Li others")), (vec![first, confirmed], 0));
}

#[test]
fn the_upgrade_hides_a_confidential_order_in_its_reporters_conversations() {
    let mut shop = Shop::at_version(4);
    let chat = shop.writes(("chat", "li"), "The driver was rude");
    shop.opens_complaint(json!({ "email": "Li@example.com", "context": { "Conversation": "1" } }));
    for text in ["Order 1001 was opened", "Parcel 91001"] {
        shop.acts("ana", chat, json!({ "verb": "whisper", "text": text })).unwrap();
    }
    let names_it = |shop: &Shop| json!(shop.detail(chat)).to_string().contains("Order 1001");
    assert_eq!((shop.finds("1001"), names_it(&shop)), (2, true));
    shop.upgrades();
    // The chat is still found by the end of the parcel's number, and the notice is not found.
    assert_eq!((shop.finds("1001"), shop.finds("91001"), names_it(&shop)), (1, 1, false));
    assert_eq!(shop.sends(&Accepted)[0].subject, "Order 1001", "what waited is still sent whole");
}

#[test]
fn an_order_made_before_its_chat_had_a_customer_is_erased_with_that_customer() {
    let mut shop = Shop::new();
    let chat = shop.writes(("chat", "visitor"), "I am Li Si");
    shop.opens_complaint(json!({ "conversation": chat }));
    shop.opens_complaint(json!({ "conversation": chat, "phone": PHONE }));
    shop.has_customer("a1", &[]);
    shop.identifies(chat, json!({ "customer": "a1" }));
    let subject = DataSubject { customer: "a1".into(), ..DataSubject::default() };
    let catalog = super::catalog();
    let (report, _) = erase(&transaction(&shop.from, &catalog, shop.now), &subject).unwrap();
    assert_eq!(report.erased["orders"], 1, "the order that names another number stays");
    shop.brings_wants();
    shop.loses_customers();
}

#[test]
fn a_conversation_has_its_customers_name_after_a_rename_and_a_merge() {
    use tandem_store::Data as _;

    let (mut shop, catalog) = (Shop::new(), super::catalog());
    shop.has_customer("wang", &[("email", "wang@example.com")]);
    shop.has_customer("zhao", &[]);
    let number = shop.writes(("mail", "wang@example.com"), "Hello");
    assert_eq!(shop.found("WANG"), [number]);
    let is_named = |name: &str| {
        let query = ConversationsQuery {
            list: crate::command::ConversationList::Open,
            ..Default::default()
        };
        let listed = shop.asks("sue", |viewer| viewer.list(&shop.search, &query, 1)).remove(0);
        for who in [listed.who, shop.it(number).who, shop.history(number).who] {
            assert_eq!(who.name.as_deref(), Some(name));
        }
        assert_eq!(shop.found(name), [number]);
    };
    shop.from.execute("UPDATE customer SET name = 'Marigold' WHERE id = 'wang'", []).unwrap();
    let saved = tandem_store::bus::Event::CustomerSaved { customer: "wang", is_new: false };
    catalog.emit(&shop.from, (1_000, shop.now), &[saved]).unwrap();
    is_named("Marigold");
    let tx = transaction(&shop.from, &catalog, shop.now);
    crate::Conversations::WITHOUT_ADAPTERS.merge(&tx, "wang", "zhao").unwrap();
    is_named("ZHAO");
}
