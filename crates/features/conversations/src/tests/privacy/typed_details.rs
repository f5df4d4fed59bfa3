//! A number or address that a visitor types only suggests a customer. Each entrance is shown with a new conversation, and with
//! one that version 6 stored, before and after the upgrade's job.

use serde_json::{Value, json};
use tandem_store::bus::Event;
use tandem_store::jobs::{self, Jobs};
use tandem_store::testing::{erase, transaction};
use tandem_store::{DataSubject, PersonalData};
use tandem_work_orders::{Orders, reported_by};

use super::{PHONE, Shop};
use crate::conversation::ContactDetail;
use crate::settings::ChannelKind;
use crate::tests::{catalog, timelines};
use crate::timeline::{conversations_of, export};

const LI: &str = "00000000000000a1";
const MAIL: &str = "li@example.com";

type Entrance = fn(&mut Shop) -> i64;

/// The ways in which a stranger can enter Li's details.
const TYPED: [Entrance; 8] = [
    in_flow,
    |shop| {
        let chat = shop.writes(("chat", "stranger"), "Hello");
        let presence =
            json!({ "channel": "chat", "address": "stranger", "presence": { "email": MAIL } });
        shop.tries("", json!({ "presence": presence })).unwrap();
        chat
    },
    |shop| shop.writes(("form", MAIL), "Hello"),
    |shop| types(shop, ("form", "stranger@example.com"), json!({ "phone": PHONE })),
    |shop| types(shop, ("wechat", "oStranger"), json!({ "phone": PHONE })),
    |shop| types(shop, ("hook", "stranger"), json!({ "phone": PHONE })),
    |shop| types(shop, ("mail", "stranger@example.com"), json!({ "phone": PHONE })),
    |shop| types(shop, ("sms", "13900139000"), json!({ "email": MAIL })),
];

/// The ways in which a conversation is known to be Li's, each with a typed or entered detail besides.
const CONFIRMED: [Entrance; 6] = [
    |shop| types(shop, ("sms", PHONE), json!({ "email": "other@example.com" })),
    |shop| types(shop, ("mail", MAIL), json!({ "phone": "13900139000" })),
    |shop| {
        shop.gets(
            ("chat", "user K1"),
            "Hello",
            json!({ "account": "K1", "who": { "phone": "13900139000" } }),
        )
    },
    |shop| {
        let chat = in_flow(shop);
        confirms(shop, chat);
        chat
    },
    |shop| {
        let new = json!({ "channel": "mail", "to": "work@example.com", "text": "Hello", "who": { "phone": PHONE } });
        shop.tries("sue", json!({ "begin": new })).unwrap().number
    },
    |shop| {
        let (chat, sms) =
            (shop.writes(("chat", "li"), "Hello"), shop.writes(("sms", PHONE), "Hello"));
        shop.acts("sue", sms, json!({ "verb": "merge", "into": chat })).unwrap();
        chat
    },
];

fn in_flow(shop: &mut Shop) -> i64 {
    ["Hello", "1", "138 0013 8000"].map(|line| shop.writes(("guided", "stranger"), line))[0]
}

fn types(shop: &mut Shop, sender: (&str, &str), who: Value) -> i64 {
    shop.gets(sender, "Hello", json!({ "who": who }))
}

fn confirms(shop: &mut Shop, number: i64) {
    let who = json!({ "customer": LI, "phone": PHONE });
    shop.acts("sue", number, json!({ "verb": "identify", "who": who })).unwrap();
}

fn li() -> DataSubject {
    let (numbers, addresses) = ([PHONE.into()].into(), [MAIL.into()].into());
    DataSubject {
        customer: LI.into(),
        account: Some("K1".into()),
        numbers,
        addresses,
        ..DataSubject::default()
    }
}

fn shop_of_li(version: u8) -> Shop {
    let shop = Shop::at_version(version);
    shop.has_customer(LI, &[("phone", PHONE), ("email", MAIL)]);
    shop.from.execute("UPDATE customer SET account = 'K1'", []).unwrap();
    shop
}

fn runs_jobs(shop: &mut Shop) {
    while let Some(step) = jobs::next_step(&shop.from).unwrap() {
        shop.enters::<Jobs>("", &step).unwrap();
        let errors = "SELECT group_concat(error) FROM job";
        assert_eq!(shop.from.query_row(errors, [], |row| row.get(0)), Ok(None::<String>));
    }
}

/// Shops at version 7 with a conversation that came in this way, and whether its row is up to date.
fn shops(entrance: Entrance) -> [(Shop, i64, bool); 3] {
    [(7, true), (6, true), (6, false)].map(|(version, is_current)| {
        let mut shop = shop_of_li(version);
        let number = entrance(&mut shop);
        if version == 6 {
            assert_eq!(shop.it(number).who.customer.as_deref(), Some(LI));
            assert!(shop.it(number).unconfirmed.is_empty());
            shop.agrees_on(7);
        }
        if is_current {
            runs_jobs(&mut shop);
        }
        (shop, number, is_current)
    })
}

fn exported(shop: &Shop) -> Vec<i64> {
    let mut data = PersonalData::default();
    export(&shop.from, &li(), &mut data).unwrap();
    let conversations = data.sections.get("conversations").into_iter().flatten();
    conversations.map(|it| it["number"].as_i64().unwrap()).collect()
}

/// The customer of the history beside a conversation, and whether they are only suggested.
fn suggestion(shop: &Shop, number: i64) -> (Option<String>, bool) {
    shop.asks("sue", |viewer| {
        let history = viewer.history(viewer.writer(number)?.unwrap(), &timelines(), None)?;
        let is_suggested = viewer.is_suggested(number, &history, &timelines())?;
        Ok((history.who.customer, is_suggested))
    })
}

#[test]
fn a_strangers_conversation_is_not_exported_or_erased_with_the_customer() {
    for (place, entrance) in TYPED.into_iter().enumerate() {
        for (mut shop, number, is_current) in shops(entrance) {
            let (before, catalog) = (shop.it(number), catalog());
            assert_eq!(exported(&shop), [0; 0], "entrance {place}");
            assert_eq!(suggestion(&shop, number), (Some(LI.into()), true), "entrance {place}");
            if is_current {
                assert_eq!(before.who.customer, None, "entrance {place}");
                // In the other channels, a name that version 6 stored may be the visitor's own.
                if matches!(before.kind, ChannelKind::Chat | ChannelKind::Sms | ChannelKind::Wechat)
                {
                    assert_eq!(before.who.name, None, "entrance {place}");
                }
                assert!(!before.unconfirmed.is_empty(), "entrance {place}");
            }
            let (report, _) = erase(&transaction(&shop.from, &catalog, shop.now), &li()).unwrap();
            assert_eq!(report.kept["unconfirmed"].items, [number.to_string()], "entrance {place}");
            assert_eq!(shop.it(number), before, "entrance {place}");
            confirms(&mut shop, number);
            assert_eq!((exported(&shop), shop.it(number).unconfirmed), (vec![number], [].into()));
        }
    }
}

#[test]
fn a_confirmed_conversation_is_exported_and_erased_with_the_customer() {
    for (place, entrance) in CONFIRMED.into_iter().enumerate() {
        for (mut shop, number, _) in shops(entrance) {
            assert_eq!(shop.it(number).who.customer.as_deref(), Some(LI), "entrance {place}");
            assert_eq!(suggestion(&shop, number), (Some(LI.into()), false), "entrance {place}");
            assert!(exported(&shop).contains(&number), "entrance {place}");
            erase(&transaction(&shop.from, &catalog(), shop.now), &li()).unwrap();
            assert_eq!(shop.it(number).address, "[erased]", "entrance {place}");
            shop.brings_wants();
        }
    }
}

#[test]
fn neither_a_changed_contact_nor_a_merge_of_customers_confirms_a_typed_detail() {
    for (place, entrance) in TYPED.into_iter().enumerate() {
        for (mut shop, _, _) in shops(entrance) {
            let (catalog, owner) = (catalog(), &li());
            catalog
                .emit(&shop.from, (1_000, shop.now), &[Event::ContactChanging { owner }])
                .unwrap();
            crate::erasure::merge(&transaction(&shop.from, &catalog, shop.now), LI, "kept")
                .unwrap();
            let kept = DataSubject { customer: "kept".into(), ..li() };
            assert_eq!(conversations_of(&shop.from, &kept).unwrap(), [0; 0], "entrance {place}");
            shop.brings_wants();
        }
    }
}

#[test]
fn a_typed_detail_stays_unconfirmed_in_a_merge_and_in_a_split() {
    let entrance: Entrance = |shop| {
        let (form, chat) =
            (shop.writes(("form", MAIL), "Hello"), shop.writes(("chat", "a"), "Hello"));
        shop.acts("sue", form, json!({ "verb": "merge", "into": chat })).unwrap();
        chat
    };
    for (shop, _, _) in shops(entrance) {
        assert_eq!(exported(&shop), [0; 0]);
    }
    let mut shop = shop_of_li(7);
    let (typed, other) = (in_flow(&mut shop), shop.writes(("chat", "a"), "Hello"));
    shop.acts("sue", typed, json!({ "verb": "merge", "into": other })).unwrap();
    assert_eq!(shop.it(other).unconfirmed, [ContactDetail::Phone].into());
    let form = shop.writes(("form", MAIL), "Hello");
    let message = shop.detail(form).messages[0].number;
    shop.says("sue", form, "Who is this?").unwrap();
    let split = shop.acts("sue", form, json!({ "verb": "split", "message": message })).unwrap();
    assert_eq!(shop.it(split.number).unconfirmed, [ContactDetail::Email].into());
    assert_eq!(exported(&shop), [0; 0]);
    shop.acts("sue", typed, json!({ "verb": "take" })).unwrap();
    assert_eq!((shop.it(other).who.phone, shop.it(other).unconfirmed), (None, [].into()));
}

#[test]
fn an_order_with_a_typed_number_is_the_customers_only_after_the_confirmation() {
    for source in ["flow", "desk"] {
        let mut shop = shop_of_li(7);
        let chat = in_flow(&mut shop);
        let order = json!({ "type": "repair", "text": "Broken", "reporter": { "conversation": chat, "phone": PHONE } });
        let open = serde_json::from_value(json!({ "open": { "source": source, "order": order } }));
        shop.enters::<Orders>(if source == "desk" { "ben" } else { "" }, &open.unwrap()).unwrap();
        assert_eq!(reported_by(&shop.from, &li()).unwrap(), [], "{source}");
        confirms(&mut shop, chat);
        assert_eq!(reported_by(&shop.from, &li()).unwrap().len(), 1, "{source}");
    }
}

#[test]
fn the_erasure_report_lists_each_order_of_an_unconfirmed_conversation_once() {
    let mut shop = shop_of_li(7);
    let (typed, other) = (in_flow(&mut shop), shop.writes(("chat", "a"), "Hello"));
    let reporters = [
        json!({ "conversation": typed }),
        json!({ "conversation": typed, "phone": PHONE }),
        json!({ "conversation": other }),
    ];
    let [without_number, with_number, _] = reporters.map(|reporter| {
        let order = json!({ "type": "repair", "text": "Broken", "reporter": reporter });
        let open = serde_json::from_value(json!({ "open": { "source": "flow", "order": order } }));
        shop.enters::<Orders>("", &open.unwrap()).unwrap().number.to_string()
    });
    let (report, _) = erase(&transaction(&shop.from, &catalog(), shop.now), &li()).unwrap();
    assert_eq!(report.kept["unconfirmed-order"].items, [without_number]);
    assert_eq!(report.kept["other-requester"].items, [with_number]);
}

#[test]
fn a_notice_to_a_number_does_not_reach_a_visitor_who_typed_it() {
    let mut shop = shop_of_li(7);
    let stranger = types(&mut shop, ("hook", "stranger"), json!({ "phone": PHONE }));
    let notice = json!({ "notify": { "channel": "hook", "to": PHONE, "text": "Your refund" } });
    let refusal = crate::errors::recipient_unknown_on_channel(PHONE, "hook");
    assert_eq!(shop.tries("sue", notice.clone()), Err(refusal));
    // The notices of an order that they made there still reach them.
    let visitor = |channel| crate::shared::visitor(&shop.from, Some(stranger), channel).unwrap();
    assert_eq!(["hook", "sms"].map(visitor), [Some("stranger".into()), None]);
    confirms(&mut shop, stranger);
    assert_eq!(shop.tries("sue", notice).unwrap().number, stranger);
}
