//! What agents and supervisors do.

use serde_json::json;
use tandem_center::task::TaskId;
use tandem_protocol::error::ErrorCode;
use tandem_work_orders::Orders;

use super::shop::{HOUR, MINUTE, Shop};
use crate::command::{ConversationList, ConversationsQuery};
use crate::conversation::Writer;
use crate::figures::figures;

const LI: (&str, &str) = ("chat", "li");

fn listed(shop: &Shop, who: &str, list: ConversationList, q: Option<&str>) -> Vec<i64> {
    shop.search.follow(&shop.from).unwrap();
    let query =
        ConversationsQuery { list, q: q.map(str::to_owned), ..ConversationsQuery::default() };
    shop.asks(who, |viewer| viewer.list(&shop.search, &query, 100))
        .iter()
        .map(|it| it.number)
        .collect()
}

#[test]
fn a_chat_waits_is_given_answered_costs_nothing_and_comes_back_to_its_agent() {
    let mut shop = Shop::new();
    let chat = shop.writes(LI, "灯坏了");
    assert_eq!(
        (shop.is(chat), listed(&shop, "ben", ConversationList::Waiting, None)),
        ("waiting".into(), vec![chat])
    );
    shop.comes("ana");
    shop.comes("ben");
    assert_eq!(shop.is(chat), "given ana");
    shop.says("ana", chat, "哪一盏？").unwrap();
    assert_eq!(
        (shop.is(chat), shop.sees(LI).read > 0, shop.fates(chat)),
        ("open ana".into(), true, vec!["accepted".to_owned()])
    );
    shop.tries(
        "",
        json!({ "sign": { "channel": "chat", "address": "li", "typing": true, "read": i64::MAX } }),
    )
    .unwrap();
    assert_eq!(shop.fates(chat), ["read"]);
    shop.after(2 * MINUTE);
    assert_eq!((shop.is(chat), shop.center.tasks().len()), ("answered ana".into(), 0));
    assert_eq!(
        (shop.writes(LI, "厨房的"), shop.is(chat)),
        (chat, "given ana".into()),
        "though Ben has waited longer"
    );
    shop.acts(
        "ana",
        chat,
        json!({ "verb": "say", "text": "好的", "seen": i64::MAX, "closes": true }),
    )
    .unwrap();
    assert_eq!(shop.writes(LI, "谢谢"), chat);
    shop.acts("ana", chat, json!({ "verb": "close" })).unwrap();
    shop.after(HOUR);
    assert_eq!(
        (shop.writes(LI, "又坏了"), shop.sees(LI).messages.len()),
        (chat + 1, 6),
        "a new one, and they see all"
    );
    let [of_chat] = &figures(&shop.from, (0, i64::MAX)).unwrap()[..] else { panic!("one channel") };
    assert_eq!(
        (of_chat.conversations, of_chat.answered, of_chat.open, of_chat.received, of_chat.sent),
        (2, 1, 1, 4, 2)
    );
}

#[test]
fn who_goes_home_gives_back_what_is_unanswered_at_its_first_time_of_waiting() {
    let mut shop = Shop::new();
    shop.comes("ana");
    let (first, since, answered) =
        (shop.writes(LI, "?"), shop.now, shop.writes(("chat", "wu"), "?"));
    shop.says("ana", answered, "!").unwrap();
    shop.acts("ana", first, json!({ "verb": "read" })).unwrap();
    shop.after(MINUTE);
    shop.goes("ana");
    assert_eq!(
        (shop.is(first), shop.it(first).due_since, shop.is(answered)),
        ("waiting".into(), Some(since), "answered ana".into())
    );
    shop.comes("ben");
    shop.writes(("chat", "wu"), "and?");
    assert_eq!([shop.is(first), shop.is(answered)], ["given ben"; 2]);
}

#[test]
fn of_two_who_answer_at_once_the_second_sees_the_first_and_a_whisper_stays_inside() {
    let mut shop = Shop::new();
    shop.comes("ana");
    let chat = shop.writes(LI, "How much?");
    let say = |text| json!({ "verb": "say", "text": text, "seen": 2 });
    assert_eq!(shop.acts("ben", chat, say("5")).unwrap_err().message, "ana has this conversation");
    shop.acts("sue", chat, say("6")).unwrap();
    let refusal = shop.acts("ana", chat, say("7")).unwrap_err();
    assert_eq!(refusal.message, "sue has answered meanwhile");
    assert_eq!(refusal.state.as_deref(), Some("unseen"));
    assert_eq!(
        shop.acts("cy", chat, json!({ "verb": "join" })).unwrap_err().code,
        ErrorCode::NotFound,
        "of another queue"
    );
    assert_eq!(listed(&shop, "cy", ConversationList::Open, Some("much")), [0; 0]);
    shop.acts("ana", chat, json!({ "verb": "whisper", "text": "Is it 6?", "agent": "cy" }))
        .unwrap();
    assert_eq!(
        [None, Some("much")].map(|q| listed(&shop, "cy", ConversationList::Mine, q)),
        [[chat]; 2]
    );
    assert_eq!(
        shop.sees(LI).messages.iter().map(|message| &*message.text).collect::<Vec<_>>(),
        ["How much?", "6"]
    );
    shop.writes(LI, "Wait");
    assert_eq!(
        shop.acts("ana", chat, json!({ "verb": "close", "seen": 4 })).unwrap_err().code,
        ErrorCode::Conflict
    );
}

#[test]
fn it_is_handed_over_moved_snoozed_merged_and_taken_apart_again() {
    let mut shop = Shop::new();
    ["ana", "ben", "cy"].into_iter().for_each(|who| shop.comes(who));
    let (chat, mail) =
        (shop.writes(LI, "Lamp"), shop.writes(("mail", "li@example.com"), "The lamp again"));
    shop.acts("ana", chat, json!({ "verb": "hand", "agent": "ben", "text": "Yours" })).unwrap();
    assert_eq!(shop.is(chat), "given ben");
    shop.acts("sue", chat, json!({ "verb": "move", "queue": "billing", "priority": 5 })).unwrap();
    assert_eq!((shop.is(chat), shop.it(chat).priority), ("given cy".into(), 5));
    shop.acts("cy", chat, json!({ "verb": "snooze", "until": shop.now + 30_000 })).unwrap();
    assert!(shop.center.task(TaskId::Conversation(chat)).is_none());
    shop.after(30_000);
    assert_eq!(shop.is(chat), "given cy");
    shop.acts("sue", chat, json!({ "verb": "merge", "into": mail })).unwrap();
    let has_both =
        |shop: &Shop| shop.detail(mail).messages.iter().any(|message| message.text == "Lamp");
    assert!(
        has_both(&shop)
            && shop.acts("sue", mail, json!({ "verb": "merge", "into": chat })).is_err()
    );
    shop.acts("cy", chat, json!({ "verb": "take" })).unwrap();
    assert_eq!((has_both(&shop), shop.is(chat)), (false, "open cy".into()));
}

#[test]
fn a_customer_who_changes_the_channel_has_one_history() {
    let mut shop = Shop::new();
    let chat = shop.writes(LI, "At night");
    let who = json!({ "phone": "138 0013 8000", "email": "Li@Example.com" });
    shop.acts("ana", chat, json!({ "verb": "identify", "who": who })).unwrap();
    for customer in [
        ("mail", "li@example.com"),
        ("sms", "13800138000"),
        ("form", "li@example.com"),
        ("sms", "13900000000"),
    ] {
        shop.after(MINUTE);
        shop.writes(customer, "Later");
    }
    let by_phone = (
        Writer { phone: Some("+8613800138000".into()), ..Writer::default() },
        String::new(),
        String::new(),
    );
    let history = shop.asks("ana", |viewer| viewer.history(by_phone, &super::timelines(), None));
    let seen: Vec<_> = history.contacts.iter().map(|of| (&*of.kind, of.text.is_empty())).collect();
    assert_eq!(
        seen,
        [("form", true), ("sms", false), ("mail", false), ("chat", false)],
        "the form waits in another queue"
    );
}

#[test]
fn a_work_order_is_given_like_a_chat_and_its_caller_gets_a_notice() {
    let mut shop = Shop::new();
    shop.comes("ben");
    let order =
        json!({ "type": "repair", "text": "Lamp", "reporter": { "phone": "+8613800138000" } });
    let enter = |shop: &mut Shop, entry| {
        shop.enters::<Orders>("ben", &serde_json::from_value(entry).unwrap()).unwrap()
    };
    let opened = enter(&mut shop, json!({ "open": { "source": "desk", "order": order } }));
    let holder = |shop: &Shop| {
        shop.center
            .task(TaskId::Order(opened.number))
            .map(|task| task.holder.clone().unwrap().to_string())
    };
    enter(&mut shop, json!({ "read": { "how": "looked", "about": opened.number.to_string() } }));
    shop.after(15 * MINUTE);
    assert_eq!(holder(&shop).as_deref(), Some("ben"));
    let inbox = |who| {
        let viewer = tandem_work_orders::query::Viewer::new(
            &shop.from,
            (who, tandem_protocol::words::Role::Agent),
            shop.now,
        )
        .unwrap();
        viewer
            .list(&shop.search, &serde_json::from_value(json!({ "tray": "inbox" })).unwrap(), 10)
            .unwrap()
            .len()
    };
    assert_eq!(["ben", "ana"].map(inbox), [1, 0]);
    enter(
        &mut shop,
        json!({ "act": { "number": opened.number, "act": { "verb": "review", "version": opened.version } } }),
    );
    assert_eq!(holder(&shop), None);
    let [(_, sms)] = &shop.takes(None)[..] else { panic!("one notice") };
    assert_eq!((&*sms.to, &*sms.text), ("+8613800138000", "【店】Order 1001 is ready."));
}

#[test]
fn the_live_floor_counts_late_chats_while_they_still_wait() {
    let mut shop = Shop::new();
    let from = shop.now;
    shop.comes("ana");
    let answered = shop.writes(LI, "Hello");
    shop.says("ana", answered, "How can I help?").unwrap();
    shop.writes(LI, "My parcel");
    let held = json!(crate::live::live(&shop.from, &None, from, shop.now).unwrap().held);
    assert_eq!(held, json!([{ "agent": "ana", "kind": "chat", "conversation": answered }]));
    shop.writes(("chat", "wu"), "Anybody?");
    shop.writes(("form", "zhao@example.com"), "An invoice, please");
    shop.after(3 * MINUTE);
    shop.writes(("chat", "sun"), "I have just come");
    let live =
        |queues| json!(crate::live::live(&shop.from, &queues, from, shop.now).unwrap().service);
    let forms = json!({ "queue": "billing", "kind": "mail", "in_time": 0, "late": 0 });
    let chats = json!({ "queue": "support", "kind": "chat", "in_time": 1, "late": 1 });
    assert_eq!(live(None), json!([forms, chats]));
    assert_eq!(live(shop.reach("cy")), json!([forms]));
}
