//! Rules, service levels, labels, results and ratings.

use serde_json::{Value, json};
use tandem_protocol::error::ErrorBody;

use super::mail::LI;
use super::shop::{HOUR, MINUTE, Shop};
use crate::command::{ConversationList, ConversationsQuery};
use crate::figures::{figures, topics};
use crate::help_desk::HelpDesk;

impl Shop {
    fn sets(&mut self, key: &str, value: Value) -> Result<(), ErrorBody> {
        let mut settings = json!(HelpDesk::read(&self.from).unwrap());
        settings[key] = value;
        self.tries("sue", json!({ "configure": settings })).map(drop)
    }
}

fn contains(field: &str, value: &str) -> Value {
    json!({ "field": field, "test": "contains", "values": [value] })
}

#[test]
fn rules_label_route_answer_and_close_what_arrives_and_can_be_tried_on_the_past() {
    let mut shop = Shop::new();
    let past = shop.gets(LI, "Hello", json!({ "subject": "ＲＥＦＵＮＤ please" }));
    shop.writes(LI, "Something else");
    let refunds = json!({
        "name": "Refunds", "trigger": "new", "conditions": [contains("anywhere", "refund")],
        "labels": ["refund"], "queue": "support", "priority": 7, "reply": "We have number {conversation}.", "notify": ["sue"],
    });
    let trial = shop.asks("sue", |viewer| {
        viewer.try_rule(&serde_json::from_value(refunds.clone()).unwrap(), 0)
    });
    assert_eq!((trial.tried, trial.matched, trial.examples[0].number), (2, 1, past));
    let ads = json!({ "field": "from", "test": "matches", "values": ["*@ads.example"] });
    let ads = json!({ "name": "Ads", "trigger": "new", "conditions": [ads], "close": "spam" });
    let bens = json!({ "name": "Ben's", "trigger": "new", "conditions": [contains("text", "ben")], "agent": "ben" });
    shop.sets("rules", json!([ads, refunds, bens])).unwrap();
    assert!(shop.it(past).labels.is_empty());

    let number = shop.writes(LI, "A refund!");
    let it = shop.it(number);
    assert_eq!(
        (it.queue.as_deref(), it.priority, it.labels),
        (Some("support"), 7, ["refund".to_owned()].into())
    );
    assert_eq!(
        shop.sent()[0].text,
        format!("We have number {number}.\n\n-- \nSales, about {number}")
    );
    assert_eq!(shop.in_list("sue", ConversationList::Mine), [number]);
    let labelled = ConversationsQuery {
        list: ConversationList::Open,
        label: Some("refund".into()),
        ..Default::default()
    };
    assert_eq!(shop.listed("sue", &labelled), [number]);

    let second = shop.writes(LI, "Ben, my refund");
    assert_eq!((shop.is(second), shop.sent().len()), ("given ben".into(), 0));
    assert!(shop.detail(second).messages.iter().any(|event| event.text == "rule-reply-withheld"));
    let spam = shop.writes(("mail", "x@ads.example"), "refund");
    assert_eq!(
        (shop.it(spam).is_spam, shop.it(spam).labels.len(), shop.sent().len()),
        (true, 0, 0)
    );
}

#[test]
fn a_rule_about_waiting_runs_once_for_each_wait_and_also_for_those_who_wait_already() {
    let mut shop = Shop::new();
    let number = shop.writes(LI, "Hello");
    let rule = json!({ "name": "Slow", "trigger": "waiting", "minutes": 60, "conditions": [], "queue": "support", "reply": "Sorry" });
    shop.sets("rules", json!([rule])).unwrap();
    shop.after(59 * MINUTE);
    assert_eq!(shop.sent().len(), 0);
    shop.after(5 * HOUR);
    assert_eq!((shop.sent().len(), shop.it(number).queue), (1, Some("support".into())));
    shop.says("ana", number, "Yes?").unwrap();
    shop.after(5 * HOUR);
    assert_eq!(shop.sent().len(), 1, "only the answer");
    shop.gets(LI, "Well?", json!({ "conversation": number }));
    shop.after(HOUR);
    assert_eq!(shop.sent().len(), 1);
}

#[test]
fn settings_that_cannot_work_are_refused_with_the_cause() {
    let mut shop = Shop::new();
    let mut refusal = |key, value| shop.sets(key, value).unwrap_err().message;
    assert_eq!(
        refusal("rules", json!([{ "name": "A", "trigger": "new", "conditions": [] }])),
        "the rule “A” has no action"
    );
    assert!(
        refusal(
            "rules",
            json!([{ "name": "A", "trigger": "waiting", "conditions": [], "priority": 1 }])
        )
        .contains("minutes")
    );
    assert!(refusal("rules", json!([{ "name": "A", "trigger": "new", "conditions": [contains("text", " ")], "priority": 1 }])).contains("empty"));
    assert!(refusal("service_levels", json!([{ "name": "A" }])).contains("minutes"));
    assert!(refusal("labels", json!(["a", "a"])).contains("occur once"));
    assert!(refusal("version", json!(7)).contains("meanwhile"));
}

#[test]
fn service_levels_count_working_hours_and_not_the_customers_turn() {
    let mut shop = Shop::new();
    let level = json!({ "name": "All", "answer_minutes": 120, "resolution_minutes": 300, "calendar": "day" });
    shop.sets("service_levels", json!([level])).unwrap();
    shop.after(10 * HOUR);
    // It is 20:00, and the calendar is open from 8:00 to 21:00.
    let (start, late, prompt) = (shop.now, shop.writes(LI, "One"), shop.writes(LI, "Two"));
    let service = shop.it(late).service.unwrap();
    assert_eq!(
        (service.answer_by, service.resolve_by),
        (Some(start + 13 * HOUR), Some(start + 16 * HOUR))
    );
    shop.after(HOUR / 2);
    shop.replies(prompt, "Which?", json!({}));
    shop.after(12 * HOUR);
    assert_eq!(shop.in_list("sue", ConversationList::Overdue), [0; 0]);
    shop.after(6 * HOUR);
    assert_eq!(shop.in_list("sue", ConversationList::Overdue), [late]);
    shop.gets(LI, "That", json!({ "conversation": prompt }));
    assert_eq!(shop.it(prompt).service.unwrap().resolve_by, Some(shop.now + 270 * MINUTE));
    for number in [prompt, late] {
        shop.replies(number, "Done", json!({ "closes": true }));
    }
    let report = figures(&shop.from, (0, i64::MAX)).unwrap().remove(0);
    assert_eq!(
        (report.in_time, report.late, shop.in_list("sue", ConversationList::Overdue).len()),
        (1, 1, 0)
    );
}

#[test]
fn a_conversation_ends_with_a_result_and_is_rated_once() {
    let mut shop = Shop::new();
    shop.sets("results", json!(["Solved"])).unwrap();
    shop.sets("requires_result", json!(true)).unwrap();
    shop.sets("labels", json!(["VIP"])).unwrap();
    shop.sets("rated_channels", json!(["sales"])).unwrap();
    let [happy, angry] = ["One", "Two"].map(|text| shop.writes(LI, text));
    shop.acts("cy", happy, json!({ "verb": "label", "add_labels": ["vip "] })).unwrap();
    assert!(
        shop.acts("cy", happy, json!({ "verb": "close" })).unwrap_err().message.contains("result")
    );
    for number in [happy, angry] {
        shop.replies(number, "Done", json!({ "closes": true, "result": "Solved" }));
    }
    assert_eq!(
        shop.sent().iter().filter(|mail| mail.text.contains("\n5 Very satisfied")).count(),
        2
    );
    shop.gets(LI, "５\n\nSent from my phone", json!({ "conversation": happy }));
    shop.gets(LI, "2\nIt still leaks", json!({ "conversation": angry }));
    assert_eq!(
        (shop.it(happy).rating, shop.is(happy), shop.it(happy).last_text),
        (Some(5), "closed cy".into(), "Done".into())
    );
    assert_eq!((shop.it(angry).rating, shop.is(angry)), (Some(2), "waiting".into()));
    shop.replies(angry, "Now", json!({ "closes": true }));
    assert_eq!(shop.sent().len(), 1);

    let report = figures(&shop.from, (0, i64::MAX)).unwrap().remove(0);
    assert_eq!((report.rated, report.satisfied), (2, 1));
    let topics = topics(&shop.from, &None, (0, i64::MAX)).unwrap();
    assert_eq!(
        Vec::from_iter(topics.iter().map(|of| (&*of.name, of.conversations))),
        [("Solved", 2), ("VIP", 1)]
    );
}

#[test]
fn a_web_chat_is_rated_with_buttons_and_thanked_from_version_7() {
    let old = ["How satisfied are you with our service? Reply with a number.", "Satisfied"];
    let new =
        ["How satisfied are you with our service?", "Satisfied", "Thank you for your feedback."];
    for (version, expected) in [(6, &old[..]), (7, &new[..])] {
        let (mut shop, visitor) = (Shop::at_version(version), ("chat", "visitor"));
        shop.sets("rated_channels", json!(["chat"])).unwrap();
        let number = shop.writes(visitor, "Hello");
        shop.says("ana", number, "Done").unwrap();
        shop.acts("ana", number, json!({ "verb": "close" })).unwrap();
        shop.writes(visitor, "Satisfied");
        assert_eq!(&shop.texts(visitor)[2..], expected);
        let it = shop.it(number);
        assert_eq!((it.rating, &*it.last_text, &*shop.is(number)), (Some(4), "Done", "closed ana"));
    }
}

#[test]
fn a_sentence_that_begins_with_a_digit_is_no_rating() {
    let read = |text| crate::rating::read(text).map(|(score, _)| score);
    assert_eq!(
        ["4", "4 Satisfied", "不满意", "4 screws are missing", "45", ""].map(read),
        [Some(4), Some(4), Some(2), None, None, None]
    );
}

#[test]
fn a_rating_reopens_its_conversation_unless_only_courtesies_follow() {
    let mut shop = Shop::new();
    shop.sets("rated_channels", json!(["sales"])).unwrap();
    let (closed, waiting) = ("closed cy", "waiting");
    for (rest, state) in [
        ("Thanks! One more thing: please cancel my order 778 before it ships tomorrow.", waiting),
        ("Thanks\nCANCEL ORDER 778", waiting),
        ("Thanks, and the invoice?", waiting),
        ("Leaking", waiting),
        ("Best regards\nRita\nP.S. The lid came loose", waiting),
        ("谢谢，请取消订单", waiting),
        ("谢谢\n还在漏水", waiting),
        ("", closed),
        ("Best regards\nRita Four\nACME Ltd", closed),
        ("Best regards / Rita Four / ACME Ltd", closed),
        ("Thank you very much for your help, Cy! 🙂", closed),
        ("Rita Four\nHead of Sales\nTel: +44 20 7946 0000 | https://acme.example", closed),
        ("-- \nR. Four\nrita@acme.example", closed),
        ("非常感谢！\n张三\n示例科技有限公司\n电话：138 0013 8000", closed),
    ] {
        for score in [3, 5] {
            let number = shop.gets(LI, "Hello", json!({ "who": { "name": "Rita Four" } }));
            shop.replies(number, "Done", json!({ "closes": true }));
            shop.gets(LI, &format!("{score}\n\n{rest}"), json!({ "conversation": number }));
            assert_eq!((shop.it(number).rating, &*shop.is(number)), (Some(score), state), "{rest}");
        }
    }
}

/// Two mails, of which the first is ten minutes older.
fn two_under_a_service_level(shop: &mut Shop) -> [i64; 2] {
    let level = json!({ "name": "All", "answer_minutes": 60, "resolution_minutes": 300 });
    shop.sets("service_levels", json!([level])).unwrap();
    ["One", "Two"].map(|text| {
        shop.after(10 * MINUTE);
        shop.writes(LI, text)
    })
}

#[test]
fn a_merge_keeps_the_labels_and_the_earlier_deadlines() {
    for is_into_later in [true, false] {
        let mut shop = Shop::new();
        let [early, late] = two_under_a_service_level(&mut shop);
        let due = shop.it(early).service.unwrap();
        let (merged, into) = if is_into_later { (early, late) } else { (late, early) };
        shop.acts("sue", merged, json!({ "verb": "label", "add_labels": ["vip", "refund"] }))
            .unwrap();
        shop.acts("sue", into, json!({ "verb": "label", "add_labels": ["VIP"] })).unwrap();
        shop.acts("sue", merged, json!({ "verb": "merge", "into": into })).unwrap();
        shop.gets(LI, "Well?", json!({ "conversation": into }));
        let (it, service) = (shop.it(into), shop.it(into).service.unwrap());
        assert_eq!(Vec::from_iter(it.labels), ["VIP", "refund"]);
        assert_eq!((service.answer_by, service.resolve_by), (due.answer_by, due.resolve_by));
    }
}

#[test]
fn an_unanswered_mail_keeps_its_deadline_in_an_answered_conversation() {
    for is_in_time in [true, false] {
        let mut shop = Shop::new();
        let [merged, into] = two_under_a_service_level(&mut shop);
        let due = shop.it(merged).service.unwrap();
        shop.replies(into, "Which?", json!({}));
        shop.acts("sue", merged, json!({ "verb": "merge", "into": into })).unwrap();
        let service = shop.it(into).service.unwrap();
        assert_eq!((service.answer_by, service.resolve_by), (due.answer_by, due.resolve_by));
        if is_in_time {
            shop.replies(into, "Both done", json!({}));
        }
        shop.after(51 * MINUTE);
        assert_eq!(shop.it(into).service.unwrap().is_answer_late, !is_in_time);
        let overdue = Vec::from_iter((!is_in_time).then_some(into));
        assert_eq!(shop.in_list("sue", ConversationList::Overdue), overdue);
        shop.replies(into, "Done", json!({}));
        assert_eq!(shop.in_list("sue", ConversationList::Overdue), [0; 0]);
    }
}

#[test]
fn an_automatic_mail_is_signed_with_a_name_and_never_with_an_id() {
    let signed = |mailbox: &str, channel: &str| {
        let mut shop = Shop::new();
        shop.mailbox_name = Some(mailbox.to_owned());
        let text = "UPDATE channel_setup SET body = json_set(body, '$.name', ?1, '$.signature', '{agent}, Example Shop')
                    WHERE name = 'channel mail'";
        assert_eq!(shop.from.execute(text, [channel]), Ok(1));
        shop.writes(("mail", LI.1), "Hello");
        shop.sent()[0].text.lines().next_back().unwrap().to_owned()
    };
    assert_eq!(signed("", "mail"), "Example Shop");
    assert_eq!(signed("", "Service"), "Service, Example Shop");
    assert_eq!(signed("Help desk", "Service"), "Help desk, Example Shop");
    assert_eq!(signed("Example Shop", "mail"), "Example Shop");
    assert_eq!(
        [
            "Regards,\n{agent}\nShop",
            "Regards,\n{agent}",
            "Shop ({agent})",
            "A | {agent} | B",
            "{agent}"
        ]
        .map(crate::delivery::without_agent),
        ["Regards,\nShop", "Regards", "Shop", "A | B", ""]
    );
}
