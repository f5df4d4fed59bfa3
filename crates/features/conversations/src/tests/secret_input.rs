//! A flow asks for a secret in writing.

use serde_json::json;
use tandem_center::flow::secret::{MASK, token};

use super::shop::Shop;
use crate::command::Received;
use crate::secret_input::Question;
use crate::setup::ChannelSettings;
use crate::update;

const LI: (&str, &str) = ("guided", "li");

const FLOW: &str = r#"
start = "pin"
[steps]
pin = { do = "collect", secret_input = true, prompts = ["PIN?"], invalid = ["Wrong."], variable = "pin", digits_min = 4, digits_max = 4, next = "word", on_failure = "person" }
word = { do = "ask", secret_input = true, text = "Password?", variable = "word", next = "check", on_failure = "person" }
check = { do = "http", url = "http://localhost/{pin}/{word}", on_ok = "person", on_error = "person" }
person = { do = "enqueue", queue = "support" }
"#;

fn asked_at(version: u8) -> (Shop, i64) {
    let mut shop = Shop::at_version(version);
    let replace = "UPDATE channel_setup SET body = ?1 WHERE name = 'flow guide'";
    assert_eq!(shop.from.execute(replace, [json!(FLOW).to_string()]), Ok(1));
    let chat = shop.writes(LI, "My balance");
    (shop, chat)
}

/// Sends a message as a node does, with a cipher that changes nothing. Returns its text in the log.
fn answer(shop: &mut Shop, chat: i64, text: &str) -> String {
    let (_, lifecycle) = update::read(&shop.from, chat).unwrap().unwrap();
    let question = Question::of(&shop.from, &ChannelSettings::default(), &lifecycle);
    let mut message = Received { text: text.to_owned(), ..Received::default() };
    question.unwrap().unwrap().conceal(&mut message, token);
    shop.gets(LI, &message.text, json!({ "secret": message.secret }));
    message.text
}

fn variables(shop: &Shop, chat: i64) -> [String; 3] {
    let (_, lifecycle) = update::read(&shop.from, chat).unwrap().unwrap();
    ["pin", "word", "message"].map(|name| lifecycle.variables.get(name).unwrap_or("").to_owned())
}

#[test]
fn answers_are_masked_and_forgotten_when_the_flow_ends() {
    let (mut shop, chat) = asked_at(6);
    for (text, told) in
        [("739", "Wrong.\nPIN?"), ("it is 7391", "Wrong.\nPIN?"), ("７３ 91#", "Password?")]
    {
        assert_eq!(answer(&mut shop, chat, text), MASK);
        assert_eq!(shop.told(chat), told);
    }
    assert_eq!(answer(&mut shop, chat, "hello"), MASK);
    assert_eq!(variables(&shop, chat), [token("7391"), token("hello"), MASK.to_owned()]);
    shop.takes(None);
    assert_eq!(variables(&shop, chat), [MASK; 3]);
}

#[test]
fn a_customer_can_still_ask_for_a_person() {
    for (text, stored) in [("转人工", "转人工"), ("7391, I want to talk to a human", MASK)] {
        let (mut shop, chat) = asked_at(6);
        assert_eq!(answer(&mut shop, chat, text), stored);
        assert_eq!(shop.is(chat), "waiting");
    }
}

#[test]
fn an_answer_that_no_node_has_encrypted_is_masked_and_asked_for_again() {
    let (mut shop, chat) = asked_at(6);
    shop.writes(LI, "7391");
    let texts: Vec<_> = shop.sees(LI).messages.into_iter().map(|message| message.text).collect();
    assert_eq!(texts, ["My balance", "PIN?", MASK, "Wrong.\nPIN?"]);
    assert_eq!(variables(&shop, chat), ["", "", MASK]);
}

#[test]
fn nobody_is_asked_by_mail_or_below_version_6() {
    let (shop, chat) = asked_at(5);
    assert_eq!(shop.is(chat), "waiting");
    let (mut shop, _) = asked_at(6);
    let guide = "UPDATE channel_setup SET body = json_set(body, '$.flow', 'guide') WHERE name = 'channel mail'";
    assert_eq!(shop.from.execute(guide, []), Ok(1));
    let mail = shop.writes(("mail", "li@example.com"), "My balance");
    assert_eq!(shop.is(mail), "waiting");
}
