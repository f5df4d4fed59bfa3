//! Closed conversations are kept for as long as their channel says now.

use serde_json::json;
use tandem_customers::holds::customer_on_hold;
use tandem_settings::config::Config;
use tandem_store::DataSubject;
use tandem_store::testing::{erase, transaction};

use super::shop::{CENTRE, HOUR, Shop};
use crate::Conversations;
use crate::command::ConversationCommand;
use crate::setup::Setup;

fn keeps_for(shop: &mut Shop, days: u32) {
    let text = CENTRE.replace("id = \"guided\"", &format!("id = 'guided'\nkeep_days = {days}"));
    let config = Config::parse(&text, "test.toml".as_ref()).unwrap();
    let setup = Box::new(Setup::of(&config, shop.center.directory()));
    let command = ConversationCommand::SetUp { setup, seen: i64::MAX, key: "key".into() };
    shop.enters::<Conversations>("", &command).unwrap();
}

#[test]
fn a_longer_period_protects_conversations_that_are_already_closed() {
    for (version, expected) in [(5, [false, false]), (6, [true, false])] {
        let mut shop = Shop::at_version(version);
        keeps_for(&mut shop, 1);
        let chat = shop.writes(("guided", "li"), "bye");
        assert_eq!(shop.is(chat), "closed");
        keeps_for(&mut shop, 3);
        let is_kept = [71, 1].map(|hours| {
            shop.after(hours * HOUR);
            crate::update::read(&shop.from, chat).unwrap().is_some()
        });
        assert_eq!(is_kept, expected);
    }
}

#[test]
fn a_legal_hold_keeps_later_conversations_from_expiry_deletion_and_erasures_of_others() {
    let (mut shop, catalog) = (Shop::at_version(7), super::catalog());
    let rows = "INSERT INTO customer (number, id, version, name, fields, changed_ms, changed_by)
                VALUES (1, '00000000000000a1', 1, 'Wang', '{}', 0, '');
                INSERT INTO customer_contact VALUES (1, 0, 'email', 'wang@example.com');
                INSERT INTO customer_hold VALUES ('00000000000000a1', 'Case 17', 0, NULL)";
    let before = shop.writes(("mail", "wang@example.com"), "From before I was a customer");
    shop.acts("sue", before, json!({ "verb": "close" })).unwrap();
    shop.from.execute_batch(rows).unwrap();
    let [later, other] = ["wang@example.com", "li@example.com"].map(|from| {
        let number = shop.writes(("mail", from), "Hello");
        shop.acts("sue", number, json!({ "verb": "close" })).unwrap();
        number
    });
    let deleted = shop.tries("admin", json!({ "delete": { "number": later } }));
    assert_eq!(deleted.err(), Some(customer_on_hold()));
    let bo = "INSERT INTO customer (number, id, version, name, fields, changed_ms, changed_by)
              VALUES (2, '00000000000000b2', 1, 'Bo', '{}', 0, '')";
    shop.from.execute_batch(bo).unwrap();
    let identify = json!({ "verb": "identify", "who": { "customer": "00000000000000b2" } });
    assert_eq!(shop.acts("sue", later, identify).err(), Some(customer_on_hold()));

    let copied = "INSERT INTO conversation_recipient VALUES (?1, 'bo@example.com')";
    shop.from.execute(copied, [later]).unwrap();
    let bo = DataSubject { addresses: ["bo@example.com".into()].into(), ..DataSubject::default() };
    let (report, _) = erase(&transaction(&shop.from, &catalog, shop.now), &bo).unwrap();
    assert_eq!(report.kept["held-conversation"].items, [later.to_string()]);

    let kept = |shop: &Shop| {
        [before, later, other].map(|of| crate::update::read(&shop.from, of).unwrap().is_some())
    };
    shop.after(40 * 24 * HOUR);
    assert_eq!(kept(&shop), [true, true, false]);
    shop.from.execute_batch("DELETE FROM customer_hold").unwrap();
    shop.after(25 * HOUR);
    assert_eq!(kept(&shop), [false; 3]);
}
