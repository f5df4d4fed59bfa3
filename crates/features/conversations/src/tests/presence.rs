//! Visitors who leave, and what the bot gets credit for.

use serde_json::{Value, json};
use tandem_center::task::{Medium, TaskId};

use super::shop::{HOUR, MINUTE, Shop};
use crate::figures::figures;
use crate::presence::needs_renewal;

const VISITOR: (&str, &str) = ("chat", "visitor");

impl Shop {
    fn page_says(&mut self, presence: &Value) {
        let command = json!({ "channel": VISITOR.0, "address": VISITOR.1, "presence": presence });
        self.tries("", json!({ "presence": command })).unwrap();
    }

    pub(super) fn texts(&self, visitor: (&str, &str)) -> Vec<String> {
        self.sees(visitor).messages.into_iter().map(|message| message.text).collect()
    }

    fn medium(&self, number: i64) -> Medium {
        self.center
            .tasks()
            .find(|(id, _)| **id == TaskId::Conversation(number))
            .unwrap()
            .1
            .ask
            .medium
    }
}

#[test]
fn a_chat_waits_like_a_mail_while_its_visitor_is_away() {
    let mut shop = Shop::new();
    let number = shop.writes(VISITOR, "Hello?");
    assert!(needs_renewal(&shop.from, VISITOR, shop.now).unwrap());
    shop.page_says(&json!("here"));
    let version = shop.it(number).version;
    for _ in 0..5 {
        assert!(!needs_renewal(&shop.from, VISITOR, shop.now).unwrap());
        shop.page_says(&json!("leaving"));
        shop.after(10_000);
        shop.page_says(&json!("here"));
    }
    assert_eq!((shop.medium(number), shop.it(number).version), (Medium::Chat, version));
    shop.after(2 * MINUTE);
    assert_eq!((shop.medium(number), shop.it(number).visitor_left.is_some()), (Medium::Mail, true));
    shop.page_says(&json!("here"));
    assert_eq!((shop.medium(number), shop.it(number).visitor_left), (Medium::Chat, None));
}

#[test]
fn answers_that_a_visitor_has_not_seen_are_sent_by_mail_once() {
    let mut shop = Shop::new();
    shop.comes("ana");
    let number = shop.writes(VISITOR, "Is it in stock?");
    assert!(shop.sees(VISITOR).takes_email);
    shop.page_says(&json!({ "email": "Li@example.com" }));
    shop.page_says(&json!("leaving"));
    shop.says("ana", number, "One moment").unwrap();
    shop.says("ana", number, "It is").unwrap();
    assert_eq!(shop.sent().len(), 0);
    shop.after(MINUTE);
    let [mail] = &shop.sent()[..] else { panic!("one mail") };
    assert_eq!((&*mail.to, &*mail.text), ("li@example.com", "It is\n\n-- \nThe shop"));
    assert!(mail.quoted.contains("> One moment") && mail.quoted.contains("> Is it in stock?"));
    shop.says("ana", number, "In red too").unwrap();
    assert_eq!((shop.sent().len(), shop.is(number)), (1, "answered ana".into()));
    assert!(shop.sees(VISITOR).messages.iter().all(|message| message.to.is_none()));
}

#[test]
fn who_only_greets_the_bot_was_not_helped_by_it() {
    let mut shop = Shop::new();
    for (visitor, choice) in [("greets", "2"), ("asks", "3")] {
        shop.writes(("guided", visitor), "hi");
        shop.writes(("guided", visitor), choice);
        shop.takes(Some("5"));
    }
    shop.after(HOUR);
    let report = figures(&shop.from, (0, i64::MAX)).unwrap().remove(0);
    assert_eq!((report.conversations, report.by_bot), (2, 1));
}

#[test]
fn a_reply_to_a_mailed_answer_joins_the_chat_from_version_7() {
    for version in [6, 7] {
        let mut shop = Shop::at_version(version);
        let number = shop.writes(VISITOR, "Is it in stock?");
        shop.page_says(&json!({ "email": "li@example.com" }));
        shop.page_says(&json!("leaving"));
        shop.after(MINUTE);
        shop.says("ana", number, "It is").unwrap();
        let named = json!({ "conversation": shop.sent()[0].conversation });
        assert_ne!(shop.gets(("mail", "eve@example.com"), "Me too", named.clone()), number);
        assert_eq!(shop.sent()[0].to, "eve@example.com", "her new conversation is acknowledged");
        let joined = shop.gets(("mail", "li@example.com"), "Two, please", named);
        assert_eq!(joined == number, version == 7);
        if version == 7 {
            assert_eq!(
                (&*shop.is(number), &*shop.it(number).last_text),
                ("waiting", "Two, please")
            );
            shop.says("ana", number, "On their way").unwrap();
            assert_eq!(shop.sent()[0].to, "li@example.com");
            assert_eq!(shop.texts(VISITOR), ["Is it in stock?", "It is", "On their way"]);
        }
    }
}

#[test]
fn both_visitors_of_merged_chats_get_the_answer_from_version_7() {
    for version in [6, 7] {
        let (mut shop, other) = (Shop::at_version(version), ("chat", "other"));
        let (kept, merged) = (shop.writes(VISITOR, "One"), shop.writes(other, "Two"));
        shop.says("ana", kept, "Before").unwrap();
        shop.acts("sue", merged, json!({ "verb": "merge", "into": kept })).unwrap();
        let seen = shop.sees(other).version;
        shop.says("ana", kept, "Answer").unwrap();
        assert_eq!(shop.texts(VISITOR), ["One", "Before", "Answer"]);
        if version == 6 {
            assert_eq!(shop.texts(other), ["Two"]);
            continue;
        }
        assert_eq!(shop.texts(other), ["Two", "Answer"]);
        assert!(shop.sees(other).version > seen && shop.sees(other).state == shop.it(kept).state);
        assert_eq!(shop.writes(other, "Three"), merged);
        assert!(shop.it(kept).due_since.is_some());
        let messages = shop.detail(kept).messages;
        let count = |text| messages.iter().filter(|message| message.text == text).count();
        assert_eq!(["Answer", "Three"].map(count), [1, 1]);
        shop.acts("sue", merged, json!({ "verb": "take" })).unwrap();
        shop.says("ana", kept, "Only for one").unwrap();
        assert_eq!(shop.texts(other), ["Two", "Answer", "Three"]);
    }
}
