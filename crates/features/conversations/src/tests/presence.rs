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
