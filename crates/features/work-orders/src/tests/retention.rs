//! Closed orders are kept for as long as their types say now.

use serde_json::json;

use super::hotline::{DAY, Hotline, shipped};

fn keeping(days: u32) -> String {
    shipped().replace("\ndue = 5", &format!("\ndue = 5\nkeep_days = {days}"))
}

/// Whether the order is there after two days, and after three.
fn is_kept(line: &mut Hotline, order: i64) -> [bool; 2] {
    [2, 1].map(|days| {
        line.waits_until(line.now + days * DAY);
        crate::order::read(&line.from, order).unwrap().is_some()
    })
}

#[test]
fn a_longer_period_protects_orders_that_are_already_closed() {
    for (version, later, expected) in [
        (5, keeping(3), [false, false]),
        (6, keeping(3), [true, false]),
        (6, shipped(), [true, true]),
    ] {
        let mut line = Hotline::at_version(&keeping(1), version);
        let order = line.opens(json!({}));
        line.plays(order, "ana answer");
        line.publishes(&later);
        assert_eq!(is_kept(&mut line, order), expected);
    }
}

#[test]
fn a_merged_order_keeps_the_period_of_its_own_type() {
    let other =
        "[[order_type]]\nid = 'other'\ncounted_in = 'days'\nconfidential = true\nkeep_days = 3";
    let mut line = Hotline::at_version(&(keeping(1) + other), 6);
    let target = line.opens(json!({}));
    let merged = line.opens(json!({ "type": "other", "fields": {} }));
    line.tries("rui", "merge", merged, json!({ "into": target })).unwrap();
    line.plays(target, "ana answer");
    assert_eq!(is_kept(&mut line, merged), [true, false]);
}

#[test]
fn a_legal_hold_keeps_a_customers_order_from_expiry_and_deletion() {
    let mut line = Hotline::at_version(&keeping(1), 7);
    let rows = "INSERT INTO customer (number, id, version, name, fields, changed_ms, changed_by)
                VALUES (1, '00000000000000a1', 1, 'Wang', '{}', 0, '');
                INSERT INTO customer_contact VALUES (1, 0, 'phone', '+8613800138000');
                INSERT INTO customer_hold VALUES ('00000000000000a1', 'Case 17', 0, NULL)";
    line.from.execute_batch(rows).unwrap();
    let held = line.opens(json!({}));
    let other = line.opens(json!({ "reporter": { "phone": "+8613900139999" } }));
    let edited = json!({ "edited": { "text": "Again", "reporter": { "name": "nobody" } } });
    let refusal = line.tries("sue", "edit", held, edited).err();
    assert_eq!(refusal, Some(tandem_customers::holds::customer_on_hold().code));
    for order in [held, other] {
        line.plays(order, "ana answer");
    }
    let deleted = line.says("sue", json!({ "delete": { "number": held } }));
    assert_eq!(deleted.err(), Some(tandem_customers::holds::customer_on_hold()));
    assert_eq!(is_kept(&mut line, held), [true, true]);
    assert!(crate::order::read(&line.from, other).unwrap().is_none());
    line.from.execute_batch("DELETE FROM customer_hold").unwrap();
    assert_eq!(is_kept(&mut line, held), [false, false]);
}
