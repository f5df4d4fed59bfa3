//! Flows and the bot in front of the queue.

use serde_json::json;
use tandem_knowledge::command::KnowledgeCommand;
use tandem_knowledge::{Knowledge, samples};
use tandem_store::files::{Files, StoredFile};

use super::shop::{MINUTE, Shop};
use crate::bot::Bot;
use crate::figures::figures;

const LI: (&str, &str) = ("guided", "li");

pub(super) fn says_all(shop: &mut Shop, visitor: (&str, &str), lines: &[&str]) -> i64 {
    let write = |line: &&str| (shop.writes(visitor, line), shop.settles()).0;
    lines.iter().map(write).max().unwrap()
}

/// A bot without tasks behaves alike with the rules of version 5 and with the engine.
fn with_articles() -> [Shop; 2] {
    [5, 6].map(|version| stocked(Shop::at_version(version)))
}

pub(super) fn stocked(mut shop: Shop) -> Shop {
    let article = |key, title, body, phrasing| json!({ "key": key, "faq": true, "en": { "title": title, "body": body, "phrasings": [phrasing] } });
    let articles = json!([
        article("hours", "Opening hours", "From **nine** to five.", "when are you open"),
        article("lamp", "Returning a lamp", "Bring the lamp back.", "my lamp is broken"),
    ]);
    for batch in samples::batches(serde_json::from_value(articles).unwrap(), "sue").unwrap() {
        let file = StoredFile::of(&batch);
        file.parts(&batch).for_each(|part| shop.enters::<Files>("", &part).unwrap());
        shop.enters::<Knowledge>("admin", &KnowledgeCommand::Import { file: file.hash }).unwrap();
    }
    shop
}

#[test]
fn a_flow_asks_and_routes_by_keys_clicks_and_words() {
    let mut shop = Shop::new();
    let chat = shop.writes(LI, "Hello");
    let offered: Vec<_> =
        shop.sees(LI).messages[1].choices.iter().map(|of| of.label.clone()).collect();
    assert_eq!(offered, ["Invoices", "A question", "My balance"]);
    says_all(&mut shop, LI, &["invoices", "１３８ 0013 8000"]);
    let it = shop.it(chat);
    assert_eq!(
        (shop.is(chat), it.queue.as_deref(), it.priority),
        ("waiting".into(), Some("billing"), 2)
    );
    assert_eq!((it.who.phone.as_deref(), it.data.len()), (Some("+8613800138000"), 1));
    let other = says_all(&mut shop, ("guided", "wu"), &["Hello", "３"]);
    assert_eq!((shop.told(other), shop.is(other)), ("It is 86.40.".into(), "closed".into()));
}

#[test]
fn a_list_says_what_the_customer_asked_after_a_flow_has_answered() {
    let mut shop = Shop::new();
    says_all(&mut shop, LI, &["My lamp is broken", "转人工"]);
    let query = serde_json::from_value(json!({ "list": "waiting" })).unwrap();
    let listed = shop.asks("sue", |viewer| viewer.list(&shop.search, &query, 10));
    assert_eq!(listed[0].first_text.as_deref(), Some("My lamp is broken"));
    assert_eq!(crate::timeline::title(&listed[0]), "My lamp is broken");
}

#[test]
fn whom_a_flow_does_not_understand_or_cannot_serve_gets_a_person_and_is_never_hung_up_on() {
    let mut shop = Shop::new();
    let puzzled =
        says_all(&mut shop, ("guided", "a"), &["My lamp", "is broken, 2 times", "it is dark"]);
    let wrong_keys = says_all(&mut shop, ("guided", "b"), &["Hello", "7", "8"]);
    let impatient = says_all(&mut shop, ("guided", "c"), &["你好", "转人工！"]);
    let (silent, failed) =
        (shop.writes(("guided", "d"), "My lamp"), shop.writes(("guided", "e"), "Hello"));
    shop.writes(("guided", "e"), "3");
    shop.takes(None);
    shop.after(10 * MINUTE);
    assert_eq!(
        [puzzled, wrong_keys, impatient, silent, failed].map(|number| shop.is(number)),
        ["waiting"; 5]
    );
}

#[test]
fn the_bot_offers_articles_says_one_as_it_is_published_and_hands_over_with_all_that_was_said() {
    for mut shop in with_articles() {
        let chat = says_all(&mut shop, LI, &["Hello", "2", "the lamp flickers at night"]);
        let offered = shop.sees(LI).messages.pop().unwrap().choices;
        assert_eq!(
            (&*offered[0].label, &*offered.last().unwrap().label),
            ("Returning a lamp", "A person")
        );
        says_all(&mut shop, LI, &["1"]);
        assert_eq!(shop.told(chat), "Returning a lamp\n\nBring the lamp back.\n\nDid this help?");
        assert_eq!(
            shop.sees(LI).messages.pop().unwrap().article.map(|(_, revision)| revision),
            Some(1)
        );
        shop.comes("ana");
        says_all(&mut shop, LI, &["No, a person please"]);
        assert_eq!(
            (
                shop.is(chat),
                shop.asks("ana", |viewer| viewer.detail(chat, None)).unwrap().messages.len()
            ),
            ("given ana".into(), 10)
        );

        let helped = says_all(&mut shop, ("guided", "wu"), &["Hello", "2", "When are you open?"]);
        assert!(
            shop.told(helped).contains("From nine to five."),
            "what is sure is answered at once"
        );
        says_all(&mut shop, ("guided", "wu"), &["Thanks!"]);
        let lost = says_all(&mut shop, ("guided", "xu"), &["Hello", "2", "qqq", "zzz"]);
        assert_eq!([shop.is(helped), shop.is(lost)], ["closed", "given ana"]);
    }
}

fn bot(shop: &Shop, number: i64) -> Bot {
    crate::update::read(&shop.from, number).unwrap().unwrap().1.bot
}

fn labels(shop: &Shop, visitor: (&str, &str)) -> Vec<String> {
    shop.sees(visitor).messages.pop().unwrap().choices.into_iter().map(|of| of.label).collect()
}

#[test]
fn a_sentence_that_asks_for_a_person_reaches_the_queue_at_any_turn() {
    for mut shop in with_articles() {
        for (visitor, lines) in [
            ("first", &["I need to speak to somebody about my lamp"][..]),
            ("menu", &["你好", "我要找人工客服"]),
            ("ask", &["Hello", "1", "I want to talk to a human"]),
            ("bot", &["Hello", "2", "Can I talk to a real person?"]),
        ] {
            let chat = says_all(&mut shop, ("guided", visitor), lines);
            assert_eq!(shop.is(chat), "waiting", "{visitor}");
        }
        let chat = says_all(&mut shop, LI, &["Hello", "2", "I don't need a human", "人工智能"]);
        assert_eq!(shop.is(chat), "flow");
        assert!(shop.told(chat).starts_with("抱歉，这个问题我还不会回答。"));
    }
}

#[test]
fn small_talk_repeats_what_is_open_and_is_never_a_miss() {
    for mut shop in with_articles() {
        let chat = says_all(&mut shop, LI, &["Hello", "hello?", "thanks", "2", "Good morning!"]);
        assert_eq!(shop.told(chat), "What would you like to know?");
        assert_eq!(labels(&shop, LI), ["Opening hours", "Returning a lamp", "A person"]);
        says_all(&mut shop, LI, &["Thank you very much"]);
        assert_eq!(shop.told(chat), "You're welcome.");
        says_all(&mut shop, LI, &["the lamp flickers at night", "are you there?"]);
        assert_eq!(labels(&shop, LI), ["Returning a lamp", "A person"]);
        says_all(&mut shop, LI, &["none of these"]);
        assert_eq!(shop.told(chat), "Could you say it in other words?");
        says_all(&mut shop, LI, &["start over"]);
        assert_eq!(labels(&shop, LI), ["Invoices", "A question", "My balance"]);
        says_all(&mut shop, LI, &["ok, bye"]);
        assert_eq!((shop.told(chat), shop.is(chat)), ("Goodbye.".into(), "closed".into()));
        let chat = says_all(&mut shop, LI, &["thanks"]);
        assert!(shop.told(chat).starts_with("You're welcome.\nWhat is it about?"));
    }
}

#[test]
fn only_a_clear_goodbye_closes_and_requests_and_repeated_misses_reach_a_person() {
    let mut shops = with_articles();
    let vague = "the lamp flickers at night";
    for (lines, states) in [
        (&["hi", "2", "我的卡没有了"][..], ["flow", "flow"]),
        (&["hi", "2", "怎么没有了"], ["closed", "flow"]),
        (&["hi", "2", "机器没有了"], ["closed", "flow"]),
        (&["hi", "2", "That's all?"], ["closed", "flow"]),
        (&["hi", "2", "没有了，谢谢"], ["closed", "closed"]),
        (&["hi", "2", "别说了赶紧给我转人工"], ["waiting", "waiting"]),
        (&["hi", "2", "怎么还不转人工"], ["flow", "waiting"]),
        (&["hi", "转人工查余额"], ["flow", "waiting"]),
        (&["hi", "Let me talk to a human immediately"], ["flow", "waiting"]),
        (&["hi", "I need an ambulance"], ["flow", "waiting"]),
        (&["hi", "2", vague, vague], ["flow", "flow"]),
        (&["hi", "2", vague, vague, vague], ["flow", "waiting"]),
    ] {
        let reached = shops.each_mut().map(|shop| {
            let chat = says_all(shop, ("guided", &lines.concat()), lines);
            shop.is(chat)
        });
        assert_eq!(reached, states, "{lines:?}");
    }
}

#[test]
fn only_visitors_who_were_helped_count_as_resolved_by_the_bot() {
    let hours = "When are you open?";
    for mut shop in with_articles() {
        for (visitor, lines, state, by_bot) in [
            ("leaves the menu", &["Hello", "bye"][..], "closed", 0),
            ("leaves the bot", &["Hello", "2", "再见"], "closed", 0),
            ("gives up", &["Hello", "2", "qqq", "never mind"], "closed", 0),
            ("only thanks", &["Thank you!"], "closed", 0),
            ("rejects", &["Hello", "2", hours, "0"], "waiting", 0),
            ("asks more", &["Hello", "2", hours, "qqq"], "waiting", 0),
            ("reads", &["Hello", "2", hours], "closed", 1),
            ("reads and leaves", &["Hello", "2", hours, "bye"], "closed", 1),
            ("takes a topic", &["Hello", "2", "1", "great, thanks"], "closed", 1),
            ("gets the balance", &["Hello", "3"], "closed", 1),
        ] {
            let (began, chat) = (shop.now, says_all(&mut shop, ("guided", visitor), lines));
            shop.after(11 * MINUTE);
            let report = figures(&shop.from, (began, i64::MAX)).unwrap().remove(0);
            assert_eq!((&*shop.is(chat), report.by_bot), (state, by_bot), "{visitor}");
        }
    }
}

#[test]
fn a_hand_over_keeps_the_question_and_not_greetings_keys_or_the_request_for_a_person() {
    let hours = "When are you open?";
    for mut shop in with_articles() {
        let both = "I was charged twice and need to speak to somebody";
        for (visitor, lines, question) in [
            ("rejects", &["hi", "2", hours, "0"][..], Some(hours)),
            ("insists", &["hi", "2", hours, "7", "This is silly. Human!"], Some(hours)),
            ("asks more", &["hi", "2", hours, "qqq", "转人工"], Some("qqq")),
            ("takes a topic", &["hi", "2", "1", "no"], Some("Opening hours")),
            (
                "tells the menu",
                &["hi", "My bill is wrong", "1", "13800138000"],
                Some("My bill is wrong"),
            ),
            (
                "begins with it",
                &["My bill is wrong", "This is silly. Human!"],
                Some("My bill is wrong"),
            ),
            ("both at the menu", &["hi", both], Some(both)),
            ("both at the bot", &["hi", "2", both], Some(both)),
            ("asks nothing", &["hi", "2", "human"], None),
        ] {
            let chat = says_all(&mut shop, ("guided", visitor), lines);
            let kept = shop.it(chat).question;
            assert_eq!((&*shop.is(chat), kept.as_deref()), ("waiting", question), "{visitor}");
        }
    }
}

/// The toll service's flow, in which a few commands lead to services and all else to the bot.
fn with_bot_first() -> Shop {
    let shop = stocked(Shop::at_version(6));
    let flow = include_str!("../../../../../tests/released/5/flows/etc-written.toml");
    shop.publishes(flow);
    shop
}

#[test]
fn a_visitor_who_greets_the_bot_and_leaves_is_neither_queued_nor_counted() {
    let mut shop = with_bot_first();
    let chat = says_all(&mut shop, LI, &["hi", "anyone there?"]);
    shop.after(11 * MINUTE);
    let report = figures(&shop.from, (0, i64::MAX)).unwrap().remove(0);
    assert_eq!((&*shop.is(chat), report.conversations, report.by_bot), ("closed", 1, 0));
}

#[test]
fn the_commands_of_a_flow_work_at_any_turn_in_any_spelling() {
    let mut shop = with_bot_first();
    for (line, answer) in [
        ("hi", "What would you like to know?"),
        ("BALANCE!", "What is the number of your card?"),
        ("进度", "What is the number of your order?"),
        ("back to the menu", "What would you like to know?"),
        ("When are you open?", "Did this help?"),
        ("余额？", "What is the number of your card?"),
        ("4701", "And its query code of four digits?"),
    ] {
        let chat = says_all(&mut shop, LI, &[line]);
        assert!(shop.told(chat).ends_with(answer), "{line}: {}", shop.told(chat));
    }
}

#[test]
fn version_4_keeps_its_rules() {
    let mut shop = stocked(Shop::at_version(4));
    let chat = says_all(&mut shop, LI, &["Hello", "2"]);
    assert_eq!(labels(&shop, LI), ["A person"]);
    says_all(&mut shop, LI, &["I want to talk to a human"]);
    assert!(shop.told(chat).starts_with("I found nothing on that."));
    says_all(&mut shop, LI, &["When are you open?"]);
    let stored = json!(bot(&shop, chat));
    let keys: Vec<_> = stored.as_object().unwrap().keys().collect();
    assert_eq!(keys.len(), 4, "{keys:?}");
}

#[test]
fn an_agent_sees_that_the_flow_has_cut_a_value_from_version_6_on() {
    let flow = r#"
        start = "find"
        steps.find = { do = "http", url = "http://crm.example/", save = { sum = "/sum" }, on_ok = "person", on_error = "person" }
        steps.person = { do = "enqueue", queue = "billing", data = { sum = "{sum}" } }
    "#;
    for (version, given, kept, warning) in [
        (5, 1_500, 1_024, None),
        (6, 1_500, 1_500, None),
        (6, 9_000, 8_192, Some("variable sum was cut from 9000 to 8192 bytes")),
    ] {
        let mut shop = Shop::at_version(version);
        shop.publishes(flow);
        let chat = shop.writes(LI, "My balance");
        shop.takes(Some(&"1".repeat(given)));
        let data = shop.it(chat).data;
        assert_eq!(
            (data["sum"].len(), data.get("flow_warning").map(String::as_str)),
            (kept, warning)
        );
    }
}
