//! A bot with tasks in writing: queued messages, secrets, hand-overs, and changes in the middle of a dialogue.

use serde_json::json;
use tandem_center::flow::Flow;
use tandem_center::flow::secret::{MASK, token};
use tandem_store::outbox::{Outbox, OutboxCommand};

use super::flows::{says_all, stocked};
use super::shop::{MINUTE, Shop};
use crate::command::{Found, Received};
use crate::engine::secrets::mask_volunteered;
use crate::secret_input::Question;
use crate::setup::ChannelSettings;
use crate::update::{self, Lifecycle};

const LI: (&str, &str) = ("guided", "li");

const FLOW: &str = r#"
start = "bot"
[steps]
bot = { do = "bot", tasks = ["block", "balance", "fire"], next = "bye", on_failure = "person" }
block = { do = "http", url = "http://localhost/block/{card}", on_ok = "blocked", on_error = "person" }
blocked = { do = "reply", text = "Card {card} is blocked.", next = "bot" }
look = { do = "http", url = "http://localhost/{card}/{code}", save = { sum = "/sum" }, on_ok = "told", on_error = "person" }
told = { do = "reply", text = "Card {card} has {sum}.", next = "bot" }
urgent = { do = "enqueue", queue = "billing", priority = 9 }
person = { do = "enqueue", queue = "support" }
bye = { do = "hang_up" }
[tasks.block]
title = "Block a card"
examples = ["block my card", "it was stolen", "我要挂失"]
keywords = ["block"]
confirm = true
step = "block"
slots = [{ name = "card", type = "number", label = "card" }]
[tasks.balance]
title = "Check the balance"
examples = ["my balance", "how much is left"]
keywords = ["balance"]
confirm = false
step = "look"
slots = [{ name = "card", type = "number", label = "card" }, { name = "code", type = "secret", label = "code", digits_min = 4, digits_max = 4 }]
[tasks.fire]
title = "Report a fire"
examples = ["there is a fire", "I see smoke"]
keywords = ["fire"]
urgent = true
step = "urgent"
"#;

#[test]
fn messages_are_heard_in_order_and_a_yes_before_the_confirmation_does_not_confirm() {
    let mut shop = with_tasks();
    let [chat, ..] = ["block my card", "4701", "yes", "1"].map(|text| shop.writes(LI, text));
    shop.settles();
    assert!(shop.told(chat).starts_with("Please check: Block a card.\nCard: 4701"));
    assert_eq!(blocked(&shop), 0);
    shop.writes(LI, "yes");
    shop.takes(None);
    says_all(&mut shop, LI, &["my balance"]);
    assert_eq!((blocked(&shop), &*shop.told(chat)), (1, "What is the code?"));
}

#[test]
fn a_yes_does_not_confirm_what_is_still_in_the_outbox() {
    let (mut shop, phone) = (with_tasks(), ("sms", "13800138000"));
    shop.writes(phone, "block my card 4701");
    shop.takes(None);
    for times in [0, 1] {
        says_all(&mut shop, phone, &["yes"]);
        assert_eq!(blocked(&shop), times);
    }
}

#[test]
fn an_emergency_in_the_first_message_reaches_its_task() {
    let mut shop = with_tasks();
    let chat = says_all(&mut shop, LI, &["my car is on fire"]);
    assert_eq!((shop.it(chat).queue.as_deref(), shop.it(chat).priority), (Some("billing"), 9));
    assert_eq!(
        shop.told(chat),
        "If anybody is in danger, call the emergency services now.\nI will pass you to a colleague."
    );
    let chat = says_all(&mut shop, ("guided", "wu"), &["人工"]);
    assert!(shop.is(chat) == "waiting" && shop.told(chat).starts_with("正在为您转接"));
}

#[test]
fn a_bot_without_tasks_puts_an_emergency_first_from_version_7() {
    let flow = r#"
start = "bot"
[steps]
bot = { do = "bot", next = "bye", on_failure = "person" }
person = { do = "enqueue", queue = "support" }
bye = { do = "hang_up" }
"#;
    for (version, text, priority) in [
        (6, "my car is on fire", 0),
        (7, "my car is on fire", 9),
        (7, "my father has stopped breathing", 9),
        (7, "转人工查余额", 0),
    ] {
        let mut shop = Shop::at_version(version);
        shop.publishes(flow);
        let chat = says_all(&mut shop, LI, &[text]);
        assert_eq!((&*shop.is(chat), shop.it(chat).priority), ("waiting", priority), "{text}");
    }
}

#[test]
fn a_turn_that_was_lost_with_its_node_is_taken_again_after_five_seconds() {
    let mut shop = with_tasks();
    let chat = shop.writes(LI, "block my card 4701");
    assert_eq!(shop.enters::<Outbox>("", &OutboxCommand::Take).unwrap().len(), 1);
    for _ in 0..5 {
        shop.now += 1_000;
        shop.takes(None);
    }
    assert!(shop.told(chat).starts_with("Please check: Block a card."));
}

#[test]
fn every_way_to_a_person_brings_the_task_and_drops_the_state() {
    let mut shop = with_tasks();
    for way in ["request", "picture", "silence", "agent", "flood", "failure", "removal"] {
        let visitor = ("guided", way);
        let chat = says_all(&mut shop, visitor, &["block my card 4701"]);
        match way {
            "request" => _ = shop.writes(visitor, "I want to talk to a human"),
            "picture" => _ = shop.writes(visitor, ""),
            "silence" => shop.after(11 * MINUTE),
            "agent" => _ = shop.says("sue", chat, "Let me help").unwrap(),
            "flood" => (0..12).for_each(|_| _ = shop.writes(visitor, "hello")),
            "failure" => {
                shop.writes(visitor, "yes");
                resumes(&mut shop, chat, &Found::Unavailable);
            }
            _ => {
                shop.publishes("start = 'bye'\nsteps.bye.do = 'hang_up'");
                shop.writes(visitor, "yes");
            }
        }
        shop.settles();
        let data = json!({ "bot_status": "open", "bot_task": "Block a card", "Card": "4701" });
        assert_eq!(json!(shop.it(chat).data), data, "{way}");
        assert_eq!(lifecycle(&shop, chat).variables.bot_state(), "", "{way}");
    }
    assert_eq!(blocked(&shop), 0);
}

#[test]
fn closing_and_deleting_drop_the_state() {
    let mut shop = with_tasks();
    let chat = says_all(&mut shop, LI, &["block my card 4701", "yes", "bye"]);
    assert_eq!((&*shop.is(chat), lifecycle(&shop, chat).variables.bot_state()), ("closed", ""));
    assert_eq!(crate::figures::figures(&shop.from, (0, i64::MAX)).unwrap()[0].by_bot, 1);
    let chat = says_all(&mut shop, LI, &["block my card 4702"]);
    shop.writes(LI, "no, 4703");
    shop.tries("admin", json!({ "delete": { "number": chat } })).unwrap();
    shop.settles();
    assert!(!json!(lifecycle(&shop, chat)).to_string().contains("470"));
}

#[test]
fn a_secret_is_encrypted_and_the_card_can_still_be_corrected() {
    let mut shop = with_tasks();
    let chat = says_all(&mut shop, LI, &["hello"]);
    for (text, logged, told) in [
        (
            "my balance, card 4701, code 7391",
            "my balance, card 4701, code ••••",
            "What is the code?",
        ),
        ("739", MASK, "The code has 4 digits."),
        ("sorry, the card is 4702", "sorry, the card is 4702", "I have changed that."),
        ("the code of my card is 7391", MASK, "Card 4702 has 86.40."),
    ] {
        let mut message = Received { text: text.to_owned(), ..Received::default() };
        let question =
            Question::of(&shop.from, &ChannelSettings::default(), &lifecycle(&shop, chat));
        if let Some(question) = question.unwrap() {
            question.screen(&mut message, token);
        }
        mask_volunteered(&Flow::parse("guide", FLOW).unwrap(), &mut message);
        assert_eq!(message.text, logged);
        shop.gets(
            LI,
            logged,
            json!({ "secret": message.secret, "is_screened": message.is_screened }),
        );
        shop.settles();
        assert!(shop.told(chat).starts_with(told), "{text}: {}", shop.told(chat));
    }
    assert_eq!(lifecycle(&shop, chat).variables.get("code"), Some(&*token("7391")));
}

#[test]
fn a_secret_that_overtakes_its_question_is_masked_and_none_is_asked_by_mail() {
    let mut shop = with_tasks();
    shop.writes(LI, "my balance, card 4701");
    let chat = says_all(&mut shop, LI, &["7391"]);
    assert_eq!(shop.sees(LI).messages[1].text, MASK);
    assert!(shop.told(chat).ends_with("What is the code?"));
    let mail = says_all(&mut shop, ("mail", "li@example.com"), &["my balance, card 4701"]);
    assert_eq!((&*shop.is(mail), &*shop.told(mail)), ("waiting", "We have your mail."));
    assert_eq!(shop.it(mail).data["Card"], "4701");
}

#[test]
fn a_turn_is_taken_again_if_its_flow_has_changed() {
    let mut shop = with_tasks();
    let chat = says_all(&mut shop, LI, &["block my card"]);
    shop.writes(LI, "4701");
    let stale = shop.turn(chat, lifecycle(&shop, chat).step);
    shop.publishes(&FLOW.replace("Block a card", "Freeze a card"));
    resumes(&mut shop, chat, &stale);
    shop.settles();
    assert!(shop.told(chat).starts_with("Please check: Freeze a card.\nCard: 4701"));
}

#[test]
fn a_dialogue_goes_on_when_the_version_rises() {
    let mut shop = stocked(Shop::at_version(5));
    let chat = says_all(&mut shop, LI, &["hi", "2"]);
    shop.writes(LI, "the lamp flickers at night");
    assert!(lifecycle(&shop, chat).dialogue.is_none());
    shop.agrees_on(6);
    shop.settles();
    for (text, told) in [("1", "Bring the lamp back."), ("When are you open?", "From nine")] {
        says_all(&mut shop, LI, &[text]);
        assert!(shop.told(chat).contains(told), "{text}");
    }
    assert_ne!(lifecycle(&shop, chat).variables.bot_state(), "");
}

fn with_tasks() -> Shop {
    let shop = Shop::at_version(6);
    shop.publishes(FLOW);
    let guide = "UPDATE channel_setup SET body = json_set(body, '$.flow', 'guide') WHERE name IN ('channel mail', 'channel sms')";
    assert_eq!(shop.from.execute(guide, []), Ok(2));
    shop
}

fn lifecycle(shop: &Shop, chat: i64) -> Lifecycle {
    update::read(&shop.from, chat).unwrap().unwrap().1
}

fn resumes(shop: &mut Shop, chat: i64, found: &Found) {
    let step = lifecycle(shop, chat).step;
    shop.tries("", json!({ "resume": { "number": chat, "step": step, "found": found } })).unwrap();
}

/// Requests to block a card.
fn blocked(shop: &Shop) -> i64 {
    let sql = "SELECT count(*) FROM outbox WHERE instr(body, '/block/')";
    shop.from.query_row(sql, [], |row| row.get(0)).unwrap()
}
