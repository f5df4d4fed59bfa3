//! A person's conversations in an erasure, an export and a merge of customers.

use rusqlite::StatementStatus;
use serde_json::json;
use tandem_store::bus::Event;
use tandem_store::outbox::DeliveryStatus::Accepted;
use tandem_store::testing::{erase, transaction};
use tandem_store::{Data as _, DataSubject, PersonalData, all, json};

use super::catalog;
use super::shop::Shop;
use crate::erasure::conversation_erased;
use crate::fax::Faxes;
use crate::figures::figures;
use crate::{Conversations, timeline};

const PHONE: &str = "+8613800138000";
const MAIL: &str = "wang@example.com";

fn wang() -> DataSubject {
    let (numbers, addresses) = ([PHONE.into()].into(), [MAIL.into(), "oWang".into()].into());
    DataSubject {
        customer: "00000000000000a1".into(),
        numbers,
        addresses,
        ..DataSubject::default()
    }
}

#[test]
fn a_long_conversation_is_erased_in_parts_and_its_figures_stay() {
    let (mut shop, catalog) = (Shop::new(), catalog());
    let sms = shop.writes(("sms", PHONE), "secret");
    shop.says("sue", sms, "secret answer").unwrap();
    shop.sends(&Accepted);
    for _ in 0..450 {
        shop.writes(("sms", PHONE), "secret");
    }
    shop.writes(("wechat", "oWang"), "secret");
    let before = figures(&shop.from, (0, i64::MAX)).unwrap();
    let (report, steps) = erase(&transaction(&shop.from, &catalog, shop.now), &wang()).unwrap();
    assert_eq!((report.erased["conversations"], steps), (2, 4));
    let texts =
        "SELECT body FROM said UNION ALL SELECT address || body || course FROM conversation";
    let texts: String = all(&shop.from, texts, [], |row| row.get::<_, String>(0)).unwrap().concat();
    assert_eq!(["secret", "138001", "oWang"].map(|trace| texts.contains(trace)), [false; 3]);
    let statuses = "SELECT body ->> 'fate' FROM said WHERE who = 'agent'";
    let statuses: Vec<String> = all(&shop.from, statuses, [], |row| row.get(0)).unwrap();
    assert_eq!((shop.is(sms), statuses), ("closed".into(), vec!["accepted".into()]));
    let closed = before.into_iter().map(|of| crate::figures::ChannelFigures { open: 0, ..of });
    assert_eq!(figures(&shop.from, (0, i64::MAX)).unwrap(), closed.collect::<Vec<_>>());
    shop.brings_wants();
    shop.is_sound();
}

#[test]
fn a_nameless_conversation_does_not_pass_to_the_last_owner_of_a_shared_number() {
    let (mut shop, catalog) = (Shop::at_version(6), catalog());
    let sms = shop.writes(("sms", PHONE), "secret");
    let of_wang = |shop: &Shop| timeline::conversations_of(&shop.from, &wang()).unwrap();
    assert_eq!(of_wang(&shop), [sms]);
    let owners = &[wang(), DataSubject { customer: "00000000000000a2".into(), ..wang() }];
    catalog
        .emit(&shop.from, (1_000, shop.now), &[Event::SharedContactChanging { owners }])
        .unwrap();
    assert_eq!(of_wang(&shop), [0; 0]);
    shop.acts("sue", sms, json!({ "verb": "identify", "who": { "phone": PHONE } })).unwrap();
    assert_eq!(of_wang(&shop), [sms]);
}

#[test]
fn mail_that_was_forwarded_for_somebody_else_and_an_opt_out_are_kept_and_reported() {
    let (mut shop, catalog) = (Shop::new(), catalog());
    let forwarded = shop.writes(("mail", MAIL), "From my neighbour");
    let own = shop.writes(("mail", MAIL), "From me");
    shop.says("sue", own, "Thank you").unwrap();
    let identify = json!({ "verb": "identify", "who": { "email": "li@example.com" } });
    shop.acts("sue", forwarded, identify).unwrap();
    let sms = shop.writes(("sms", PHONE), "STOP");
    // A bridge's ids are no telephone numbers.
    let bridged = shop.writes(("hook", PHONE), "From a stranger");
    let mut data = PersonalData::default();
    timeline::export(&shop.from, &wang(), &mut data).unwrap();
    let exported = data.sections["conversations"].iter().map(|it| it["number"].as_i64().unwrap());
    assert_eq!((exported.collect(), data.sections["opt-outs"].len()), (vec![own, sms], 1));
    let (report, _) = erase(&transaction(&shop.from, &catalog, shop.now), &wang()).unwrap();
    assert_eq!(report.kept["other-customer"].items, [forwarded.to_string()]);
    assert_eq!(report.kept["opt-out"].items, ["sms"]);
    let addresses = [forwarded, own, sms, bridged].map(|number| shop.it(number).address);
    assert_eq!(addresses, [MAIL, "[erased]", "[erased]", PHONE]);
    assert_eq!(shop.fates(own), ["failed"], "the answer is no longer sent");
}

#[test]
fn somebody_who_only_got_copies_is_erased_from_the_envelopes() {
    let (mut shop, catalog) = (Shop::new(), catalog());
    let copied = json!({ "envelope": { "cc": [MAIL] }, "others": [MAIL] });
    let number = shop.gets(super::mail::LI, "Mine", copied);
    shop.replies(number, "Here it is", json!({ "bcc": [MAIL] }));
    shop.sent();
    let (report, _) = erase(&transaction(&shop.from, &catalog, shop.now), &wang()).unwrap();
    assert_eq!(report.erased, [("recipients".into(), 1)].into());
    let left = json!(shop.detail(number)).to_string();
    assert!(!left.contains("wang") && left.contains("Mine"), "{left}");
}

#[test]
fn an_address_that_somebody_elses_answers_went_to_is_erased_there_too() {
    let (mut shop, catalog) = (Shop::new(), catalog());
    let redirect = |to| json!({ "verb": "redirect", "to": to });
    let [corrected, current] = [(); 2].map(|()| shop.writes(("mail", "li@example.com"), "Mine"));
    for number in [corrected, current] {
        shop.acts("sue", number, redirect(MAIL)).unwrap();
        shop.says("sue", number, "Here it is").unwrap();
    }
    shop.gets(("mail", MAIL), "Wang says: not mine", json!({ "conversation": corrected }));
    shop.acts("sue", corrected, redirect("li@example.com")).unwrap();
    let (report, _) = erase(&transaction(&shop.from, &catalog, shop.now), &wang()).unwrap();
    assert_eq!(report.erased, [("messages".into(), 1), ("recipients".into(), 2)].into());
    let left = json!([shop.detail(corrected), shop.detail(current)]).to_string();
    assert!(!left.to_lowercase().contains("wang") && left.matches("Mine").count() >= 2, "{left}");
    assert_eq!(shop.it(current).recipient, None);
    shop.brings_wants();
    shop.is_sound();
}

#[test]
fn an_anonymous_chat_of_the_same_visitor_is_kept_and_reported() {
    let (mut shop, catalog) = (Shop::new(), catalog());
    let [own, later, _stranger] =
        ["a", "b", "c"].map(|visitor| shop.writes(("chat", visitor), "Hello"));
    let identify = "UPDATE conversation SET customer = ?2, body = json_set(body, '$.who.customer', ?2) WHERE number = ?1";
    shop.from.execute(identify, (own, wang().customer)).unwrap();
    shop.from.execute("UPDATE conversation SET address = 'a' WHERE number = ?1", [later]).unwrap();
    let (report, _) = erase(&transaction(&shop.from, &catalog, shop.now), &wang()).unwrap();
    assert_eq!(report.erased["conversations"], 1);
    assert_eq!(report.kept["same-visitor"].items, [later.to_string()]);
    shop.brings_wants();
}

#[test]
fn a_merge_moves_conversations_a_few_at_a_time() {
    let (mut shop, catalog) = (Shop::new(), catalog());
    for visitor in 0..25 {
        shop.writes(("chat", &visitor.to_string()), "Hello");
    }
    shop.from.execute("UPDATE conversation SET customer = 'duplicate'", []).unwrap();
    let tx = transaction(&shop.from, &catalog, shop.now);
    let is_done =
        [(); 2].map(|()| Conversations::WITHOUT_ADAPTERS.merge(&tx, "duplicate", "kept").unwrap());
    assert_eq!((is_done, shop.it(25).who.customer), ([false, true], Some("kept".into())));
}

#[test]
fn an_erased_conversation_takes_no_reply_and_no_other_change() {
    for version in [6, 7] {
        for sender in [("mail", MAIL), ("form", MAIL), ("sms", PHONE), ("chat", "a"), ("hook", "a")]
        {
            let mut shop = Shop::at_version(version);
            let number = shop.writes(sender, "Forget me");
            shop.tries("admin", json!({ "delete": { "number": number } })).unwrap();
            if version == 6 {
                shop.says("sue", number, "Hello").unwrap();
                shop.acts("sue", number, json!({ "verb": "take" })).unwrap();
                shop.agrees_on(7);
            }
            let (before, other) =
                (json!(shop.detail(number)), shop.writes(("sms", "13900139000"), "?"));
            for verb in [
                "say", "forward", "whisper", "take", "hand", "move", "merge", "identify",
                "redirect", "resend",
            ] {
                let act = json!({ "verb": verb, "text": "Hello", "seen": i64::MAX, "to": MAIL, "agent": "ana",
                    "queue": "billing", "into": other, "who": { "phone": PHONE }, "message": 1 });
                assert_eq!(
                    shop.acts("sue", number, act),
                    Err(conversation_erased(number)),
                    "{verb}"
                );
            }
            if sender.1 == "a" {
                let begin =
                    json!({ "begin": { "channel": sender.0, "to": "[erased]", "text": "Hello" } });
                let error = shop.tries("sue", begin).unwrap_err();
                assert!(error.message.contains("was erased"), "{error:?}");
            }
            assert_eq!(json!(shop.detail(number)), before);
            shop.acts("sue", number, json!({ "verb": "close" })).unwrap();
            assert!(shop.is(number).starts_with("closed"));
        }
    }
}

#[test]
fn an_erased_fax_conversation_takes_no_fax() {
    let mut shop = Shop::at_version(7);
    let number = shop.writes(("fax", PHONE), "Forget me");
    shop.tries("admin", json!({ "delete": { "number": number } })).unwrap();
    let fax = json!({ "channel": "fax", "to": PHONE, "conversation": number, "text": "Hello" });
    let send = serde_json::from_value(json!({ "send": { "fax": fax, "reach": null } })).unwrap();
    assert_eq!(shop.enters::<Faxes>("sue", &send).unwrap_err(), conversation_erased(number));
}

#[test]
fn finding_a_customers_conversations_reads_nobody_elses() {
    let mut shop = Shop::at_version(7);
    let own = [("sms", PHONE), ("wechat", "oWang")].map(|sender| shop.writes(sender, "Mine"));
    let steps = || {
        let (wang, mut query) = (wang(), shop.from.prepare(&timeline::candidates_query()).unwrap());
        let values = (&wang.customer, json(&wang.numbers), json(&wang.addresses));
        let found = query.query_map(values, |row| row.get::<_, i64>(1)).unwrap();
        assert_eq!(found.map(Result::unwrap).collect::<Vec<_>>(), own);
        query.get_status(StatementStatus::VmStep)
    };
    let alone = steps();
    let others = "BEGIN; WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 20000)
        INSERT INTO conversation (log_index, channel, address, phone, state, began_ms, body, course)
        SELECT 1, channel, '+86139' || i, '+86139' || i, 'closed', i, body, course FROM n, conversation WHERE number = 1";
    shop.from.execute_batch(others).unwrap();
    let among_others = steps();
    shop.from.execute_batch("ROLLBACK").unwrap();
    assert!(among_others < 2 * alone, "{among_others} steps among others, {alone} alone");
}
