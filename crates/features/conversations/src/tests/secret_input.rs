//! A flow asks for a secret in writing.

use serde_json::json;
use tandem_center::flow::secret::{MASK, token};

use super::shop::Shop;
use crate::command::Received;
use crate::secret_input::{Question, Sender};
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
    asked_by(version, FLOW)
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

fn asked_by(version: u8, flow: &str) -> (Shop, i64) {
    let mut shop = Shop::at_version(version);
    let replace = "UPDATE channel_setup SET body = ?1 WHERE name = 'flow guide'";
    assert_eq!(shop.from.execute(replace, [json!(flow).to_string()]), Ok(1));
    let chat = shop.writes(LI, "My balance");
    (shop, chat)
}

/// What the log gets of a message that answers no secret question.
fn unasked(shop: &Shop, text: &str) -> String {
    let mut message = Received { text: text.to_owned(), ..Received::default() };
    Sender::read(&shop.from, LI.0, LI.1.to_owned(), "new").unwrap().mask_unasked(&mut message);
    message.text
}

const UNMARKED: &str = r#"
start = "code"
[steps]
code = { do = "ask", text = "Enter your PIN", variable = "code", next = "check", on_failure = "person" }
check = { do = "branch", cases = [{ variable = "code", equals = "7391", next = "right" }], otherwise = "person" }
right = { do = "enqueue", queue = "billing", data = { code = "{code}" } }
person = { do = "enqueue", queue = "support" }
"#;

#[test]
fn an_unmarked_question_for_a_pin_is_secret_from_version_7_on() {
    for (version, shown) in [(6, "7391"), (7, MASK)] {
        let (mut shop, chat) = asked_by(version, UNMARKED);
        if version >= 7 {
            assert_eq!(answer(&mut shop, chat, "7391"), MASK);
            shop.takes(None);
        } else {
            shop.writes(LI, "7391");
        }
        assert_eq!(shop.it(chat).data["code"], shown, "only the right PIN leads to this data");
        assert_eq!(shop.sees(LI).messages[2].text, shown);
    }
    let (mut shop, chat) = asked_by(7, UNMARKED);
    answer(&mut shop, chat, "7392");
    shop.takes(None);
    assert_eq!((shop.is(chat) == "waiting", shop.it(chat).data.get("code")), (true, None));
}

#[test]
fn a_card_is_masked_unless_the_step_says_that_its_answer_is_no_secret() {
    let open = UNMARKED.replace("do = \"ask\",", "do = \"ask\", secret_input = false,");
    assert_eq!(unasked(&asked_by(7, &open).0, "4111111111111111"), "4111111111111111");
    let plain = UNMARKED.replace("Enter your PIN", "Yes?");
    assert_eq!(unasked(&asked_by(7, &plain).0, "4111111111111111"), "••••••••••••1111");
}

#[test]
fn a_code_that_is_typed_instead_of_a_longer_number_is_masked() {
    let card = r#"card = { do = "collect", prompts = ["Card?"], variable = "card", digits_min = 20, digits_max = 20, next = "pin", on_failure = "person" }"#;
    let (shop, _) = asked_by(7, &(FLOW.replace("start = \"pin\"", "start = \"card\"") + card));
    assert_eq!(unasked(&shop, "7391"), MASK);
    assert_eq!(unasked(&shop, "44012345678901234567"), "44012345678901234567");
}

#[test]
fn a_long_chinese_answer_is_kept_whole_and_a_cut_is_shown() {
    let flow = r#"
        start = "ask"
        steps.ask = { do = "ask", text = "Yes?", variable = "story", next = "person", on_failure = "person" }
        steps.person = { do = "enqueue", queue = "billing", data = { story = "{story}" } }
    "#;
    for (version, given, kept, warning) in [
        (6, 395, "长".repeat(339) + "[…]", Some("variable story was cut from 1185 to 1024 bytes")),
        (7, 4_000, "长".repeat(4_000), None),
        (
            7,
            4_001,
            "长".repeat(3_997) + "[…]",
            Some("variable story was cut from 4001 to 4000 characters"),
        ),
    ] {
        let (mut shop, chat) = asked_by(version, flow);
        shop.writes(LI, &"长".repeat(given));
        let data = shop.it(chat).data;
        assert_eq!(
            (&data["story"], data.get("flow_warning").map(String::as_str)),
            (&kept, warning)
        );
    }
}
