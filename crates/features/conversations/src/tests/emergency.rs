//! An emergency that is described between the bot's hand-over and the first agent.

use serde_json::json;
use tandem_center::task::TaskId;

use super::flows::says_all;
use super::shop::Shop;
use crate::emergency::is_described;
use crate::secret_input::Sender;

const LI: (&str, &str) = ("guided", "li");
const FIRE: &str = "my kitchen is on fire and my son is trapped";
const ADVICE: &str = "call the emergency services";

const FLOW: &str = r#"
start = "bot"
[steps]
bot = { do = "bot", next = "bye", on_failure = "person" }
person = { do = "enqueue", queue = "support" }
bye = { do = "hang_up" }
"#;

#[test]
fn a_waiting_customer_is_advised_once_and_goes_first_from_version_7() {
    for (version, text, advice, expected) in [
        (7, FIRE, ADVICE, (1, 9, Some(1))),
        (7, "我家着火了，孩子被困在里面", "拨打紧急电话", (1, 9, Some(1))),
        (7, "pipe by the meter is hissing", ADVICE, (1, 9, Some(1))),
        (7, "i smel gas", ADVICE, (1, 9, Some(1))),
        (7, "I would like a copy of my invoice", ADVICE, (0, 0, Some(2))),
        (6, FIRE, ADVICE, (0, 0, Some(2))),
    ] {
        let mut shop = with_bot(version);
        says_all(&mut shop, ("guided", "wu"), &["I want a person"]);
        let chat = says_all(&mut shop, LI, &["I want a person"]);
        for _ in 0..2 {
            writes(&mut shop, LI, text);
        }
        let position = shop.center.task_position(TaskId::Conversation(chat));
        let found = (times_told(&shop, chat, advice), shop.it(chat).priority, position);
        assert_eq!(found, expected, "{version} {text}");
        assert_eq!(shop.is(chat), "waiting");
    }
}

#[test]
fn an_emergency_is_heard_while_the_bot_is_handing_over() {
    let mut shop = with_bot(7);
    let chat = says_all(&mut shop, LI, &["hello"]);
    writes(&mut shop, LI, "I want a person");
    writes(&mut shop, LI, FIRE);
    assert_eq!(shop.is(chat), "flow");
    shop.settles();
    assert_eq!((times_told(&shop, chat, ADVICE), shop.it(chat).priority), (1, 9));
}

#[test]
fn the_advice_of_the_bot_is_not_repeated() {
    let mut shop = with_bot(7);
    let chat = says_all(&mut shop, LI, &["my car is on fire"]);
    writes(&mut shop, LI, FIRE);
    assert_eq!(times_told(&shop, chat, ADVICE), 1);
}

#[test]
fn no_advice_is_given_after_an_agents_answer_or_without_a_bot() {
    let mut shop = with_bot(7);
    let answered = says_all(&mut shop, LI, &["I want a person"]);
    shop.says("sue", answered, "How can I help?").unwrap();
    let plain = shop.writes(("chat", "wu"), "Hello");
    for (visitor, chat) in [(LI, answered), (("chat", "wu"), plain)] {
        writes(&mut shop, visitor, FIRE);
        assert_eq!((times_told(&shop, chat, ADVICE), shop.it(chat).priority), (0, 0));
    }
}

fn with_bot(version: u8) -> Shop {
    let shop = Shop::at_version(version);
    shop.publishes(FLOW);
    shop
}

/// With the verdict that a node adds.
fn writes(shop: &mut Shop, visitor: (&str, &str), text: &str) {
    let sender = Sender::read(&shop.from, visitor.0, visitor.1.to_owned(), "new").unwrap();
    let is_emergency = sender.may_miss_bot && is_described(text);
    shop.gets(visitor, text, json!({ "is_emergency": is_emergency }));
}

fn times_told(shop: &Shop, chat: i64, words: &str) -> usize {
    shop.detail(chat).messages.iter().filter(|message| message.text.contains(words)).count()
}
