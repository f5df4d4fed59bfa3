//! Sales orders from placing to refund, and their work orders.

use serde_json::{Value, json};
use tandem_protocol::error::ErrorBody;
use tandem_protocol::words::Role;
use tandem_store::events;
use tandem_work_orders::command::{OrderCommand, OrderResult};
use tandem_work_orders::order::{Ending, OrderState};
use tandem_work_orders::{Orders, satisfaction};

use super::{DAY, Shop, catalog, reason};
use crate::order::{self, SalesState};

const WAREHOUSE: &str = r#"
    [[order_type]]
    id = "sales_order"
    due = 2
    checks = ["review"]
    keep_days = 30
    [[unit]]
    id = "warehouse"
    people = ["walt"]
    duties = ["sales_order"]
    [[agent]]
    id = "walt"
    role = "handler"
    password = "a test's password"
"#;

fn verb(shop: &mut Shop, number: i64, verb: &str) -> Result<OrderResult, ErrorBody> {
    let act =
        json!({ "verb": verb, "version": shop.work_order(number).version, "text": "Because" });
    shop.run::<Orders>(
        "sue",
        &OrderCommand::Act { number, act: serde_json::from_value(act).unwrap() },
    )
}

fn listed(shop: &Shop, query: Value) -> Vec<i64> {
    let found = order::list(&shop.db, &serde_json::from_value(query).unwrap(), 10).unwrap();
    found.iter().map(|order| order.number).collect()
}

#[test]
fn an_order_is_paid_shipped_delivered_partly_returned_and_refunded_without_any_setup() {
    let mut shop = Shop::new();
    let lines =
        json!([{ "product": "tea", "quantity": 4 }, { "product": "kettle", "quantity": 1 }]);
    let new = json!({ "phone": "+4930111", "name": "Alice", "address": "7 Lime Road", "call": "c1", "lines": lines });
    let number = shop.place("ana", new).unwrap();
    shop.product("tea", json!({ "name": "Green tea", "price": 9_999 })).unwrap();
    let work = shop.work_order(number);
    assert_eq!(
        (number, &*work.text, work.due.at),
        (1_001, "4 × Tea\n1 × Kettle", shop.now + 7 * DAY)
    );
    assert_eq!(shop.column("SELECT name || ', ' || address FROM customer"), ["Alice, 7 Lime Road"]);
    assert_eq!(work.reporter.customer, Some(shop.buyer(number)));
    assert_eq!(
        listed(&shop, json!({ "call": "c1", "state": "open", "balance": "unpaid" })),
        [number]
    );

    let pay = |amount| json!({ "action": "pay", "amount": amount, "method": "card" });
    assert_eq!(shop.act("ana", number, pay(5_000)).unwrap().balance, 20_000);
    for amount in [20_001, 0, -1] {
        assert_eq!(reason(shop.act("ana", number, pay(amount))), "sales_payment_invalid");
    }
    shop.act("ana", number, pay(20_000)).unwrap();
    assert_eq!(reason(shop.take_back(number, "tea", 1)), "sales_state_wrong");
    shop.act("ana", number, json!({ "action": "set-address", "address": "8 Lime Road" })).unwrap();
    shop.act("ana", number, json!({ "action": "ship", "carrier": "Post", "tracking": "RX1" }))
        .unwrap();
    let cancel = json!({ "action": "cancel", "reason": "Too late" });
    assert_eq!(reason(shop.act("ana", number, cancel)), "sales_state_wrong");
    shop.act("ana", number, json!({ "action": "deliver" })).unwrap();
    let work = shop.work_order(number);
    assert_eq!(work.ending, Some(Ending::Finished));
    assert_eq!(
        json!(work.fields),
        json!({ "address": "8 Lime Road", "carrier": "Post", "tracking": "RX1" })
    );

    let order = shop.take_back(number, "tea", 3).unwrap();
    assert_eq!((order.total, order.net, order.balance), (25_000, 21_250, -3_750));
    assert_eq!(reason(shop.take_back(number, "tea", 2)), "sales_return_too_large");
    assert_eq!(listed(&shop, json!({ "balance": "refund-due" })), [number]);
    let refund = |amount| json!({ "action": "refund", "amount": amount });
    assert_eq!(reason(shop.act("ana", number, refund(3_750))), "sales_needs_supervisor");
    assert_eq!(reason(shop.act("sue", number, refund(3_751))), "sales_refund_invalid");
    assert_eq!(shop.act("sue", number, refund(3_750)).unwrap().balance, 0);
    assert_eq!(
        shop.column("SELECT trim(what || ' ' || detail) FROM order_step ORDER BY number")
            .join("; "),
        "open sales; paid 50.00; paid 200.00; readdressed; shipped; delivered; goods-returned 3 × Tea; refunded 37.50"
    );
    shop.assert_audit();
}

#[test]
fn cancelling_or_a_refused_parcel_closes_the_work_order_and_no_verb_does() {
    let mut shop = Shop::new();
    let [cancelled, refused] = [1, 2].map(|quantity| shop.sell("+4930111", "tea", quantity));
    for word in ["close", "refuse", "answer", "edit", "merge", "split"] {
        assert_eq!(reason(verb(&mut shop, cancelled, word)), "order_state_wrong", "{word}");
    }
    verb(&mut shop, cancelled, "note").unwrap();
    shop.act("ana", cancelled, json!({ "action": "pay", "amount": 1_000 })).unwrap();
    let cancel = |reason| json!({ "action": "cancel", "reason": reason });
    assert_eq!(reason(shop.act("ana", cancelled, cancel(" "))), "sales_reason_missing");
    let order = shop.act("ana", cancelled, cancel("Changed her mind")).unwrap();
    assert_eq!((order.state, order.net, order.balance), (SalesState::Cancelled, 0, -1_000));
    assert_eq!(reason(verb(&mut shop, cancelled, "reopen")), "order_state_wrong");
    shop.act("ana", refused, json!({ "action": "ship" })).unwrap();
    assert_eq!(shop.take_back(refused, "tea", 2).unwrap().state, SalesState::Returned);
    assert_eq!(
        [cancelled, refused].map(|of| shop.work_order(of).ending),
        [Some(Ending::Refused); 2]
    );
    assert_eq!(shop.column("SELECT customer FROM sales_value"), [""; 0]);
    assert_eq!(listed(&shop, json!({ "after": refused })), [cancelled]);
    shop.assert_audit();
}

#[test]
fn a_configured_type_brings_review_a_unit_deadlines_and_expiry() {
    let mut shop = Shop::new();
    let earlier = shop.sell("+4930111", "tea", 1);
    shop.configure(WAREHOUSE);
    let number = shop.sell("+4930111", "kettle", 1);
    let ship = json!({ "action": "ship" });
    assert_eq!(reason(shop.act("walt", number, ship.clone())), "sales_order_not_found");
    assert_eq!(reason(shop.act("ana", number, ship.clone())), "sales_awaits_review");
    verb(&mut shop, number, "review").unwrap();
    let work = shop.work_order(number);
    assert_eq!((work.state, work.unit.as_deref()), (OrderState::Assigned, Some("warehouse")));
    shop.wait(3);
    assert_eq!(
        shop.column("SELECT '' || work_order FROM order_step WHERE what = 'overdue'"),
        ["1002"]
    );
    shop.act("walt", number, ship).unwrap();
    shop.act("walt", number, json!({ "action": "deliver" })).unwrap();
    shop.wait(31);
    assert_eq!(listed(&shop, json!({})), [earlier]);
    assert_eq!(shop.column("SELECT '' || money FROM sales_value"), ["1250"]);
    shop.assert_audit();
}

#[test]
fn a_past_order_keeps_its_date_and_price_and_comes_once() {
    let mut shop = Shop::new();
    shop.product("tea", json!({ "name": "Tea", "price": 1_250, "retired": true })).unwrap();
    let (at, lines) =
        (shop.now - 400 * DAY, json!([{ "product": "tea", "quantity": 2, "price": 999 }]));
    let past = json!({ "phone": "+4930111", "lines": lines, "at": at, "reference": "A-1" });
    assert_eq!(reason(shop.place("ana", past.clone())), "sales_needs_supervisor");
    assert_eq!([(); 2].map(|()| shop.place("sue", past.clone()).unwrap()), [1_001; 2]);
    let (order, work) = (shop.order(1_001), shop.work_order(1_001));
    assert_eq!(
        (order.state, order.at, order.paid, order.balance),
        (SalesState::Delivered, at, 1_998, 0)
    );
    assert_eq!((work.opened, work.closed), (at, Some(at)));
    assert_eq!(shop.column("SELECT kind FROM deadline"), [""; 0]);
    shop.assert_audit();
}

#[test]
fn a_bad_order_names_its_cause_and_leaves_nothing_behind() {
    let mut shop = Shop::new();
    shop.product("old", json!({ "name": "Old", "price": 1, "retired": true })).unwrap();
    let line = |product, quantity| json!({ "product": product, "quantity": quantity });
    let priced = |price: i64| json!([{ "product": "tea", "quantity": 100_000, "price": price }]);
    for (key, value, expected) in [
        ("lines", json!([]), "sales_lines_invalid"),
        ("lines", json!([line("tea", 0)]), "sales_lines_invalid"),
        ("lines", json!([line("tea", 1), line("tea", 2)]), "sales_lines_invalid"),
        ("lines", json!([line("coffee", 1)]), "sales_product_unknown"),
        ("lines", json!([line("old", 1)]), "sales_product_retired"),
        ("lines", priced(-1), "sales_price_invalid"),
        ("lines", priced(10_000_000_000), "sales_total_too_large"),
        ("phone", Value::Null, "sales_buyer_missing"),
        ("customer", json!("00000000000000ff"), "sales_buyer_unknown"),
        ("at", json!(shop.now / 1_000), "sales_date_invalid"),
        ("at", json!(shop.now + 1), "sales_date_invalid"),
        ("address", json!("x".repeat(2_001)), "order_text_too_long"),
    ] {
        let mut order = json!({ "phone": "+4930111", "lines": [line("tea", 1)] });
        order[key] = value;
        assert_eq!(reason(shop.place("sue", order)), expected, "{key}");
    }
    assert_eq!(shop.column("SELECT id FROM customer"), [""; 0]);
    assert_eq!(reason(shop.product("a/b", json!({ "name": "A", "price": 1 }))), "sales_id_invalid");
    assert_eq!(reason(shop.product("a", json!({ "name": " ", "price": 1 }))), "sales_name_invalid");
    assert_eq!(shop.sell("+4930111", "tea", 1), 1_001);
}

#[test]
fn a_delivered_order_is_offered_for_a_satisfaction_call_until_it_is_rated() {
    let mut shop = Shop::new();
    let [open, delivered] = [1, 2].map(|quantity| shop.sell("+4930111", "tea", quantity));
    shop.act("ana", delivered, json!({ "action": "deliver" })).unwrap();
    let closed = |after| satisfaction::closed_after(&shop.db, after, 10).unwrap();
    let [(index, order)] = &closed((0, 0))[..] else { panic!("not one order") };
    assert_eq!((order.number, closed((*index, delivered)).len()), (delivered, 0));
    let catalog = catalog();
    let tx = tandem_store::testing::transaction(&shop.db, &catalog, shop.now);
    let rated = [open, delivered, delivered].map(|of| satisfaction::rate(&tx, of, 4, "").unwrap());
    assert_eq!((rated, shop.work_order(delivered).rating), ([false, true, false], Some(4)));
    assert_eq!(closed((0, 0)), []);
}

#[test]
fn supervisors_are_not_notified_of_a_sale_that_nobody_has_to_dispatch() {
    let mut shop = Shop::new();
    shop.sell("+4930111", "tea", 1);
    let news = events::after(&shop.db, 0).unwrap().into_iter();
    let told = news.filter_map(|news| {
        news.told(&tandem_store::views::Requester::with_role("sue", Role::Supervisor))
    });
    let told: Vec<_> = told.map(|change| (change.what, change.asks_you)).collect();
    assert_eq!(told, [("open".to_owned(), false)]);
}

#[test]
fn a_buyer_who_was_stored_before_the_country_was_set_is_found() {
    use tandem_customers::numbering::CustomerNumbering;
    let mut shop = Shop::new();
    let first = shop.sell("030111", "tea", 1);
    let (country, national, international) = ("49".into(), "0".into(), "00".into());
    shop.run::<CustomerNumbering>(
        "",
        &tandem_center::directory::Directory::default().dial_plan(
            tandem_center::numbering::Numbering { country, national, international, digits: 0 },
        ),
    )
    .unwrap();
    let second = shop.sell("+4930111", "tea", 1);
    assert_eq!(shop.buyer(second), shop.buyer(first));
}

#[test]
fn an_order_is_refused_if_a_price_has_changed_since_it_was_seen() {
    let mut shop = Shop::new();
    let order = |price| json!({ "phone": "+4930111", "lines": [{ "product": "tea", "quantity": 2, "expected_price": price }] });
    shop.product("tea", json!({ "name": "Tea", "price": 1_400 })).unwrap();
    let error = shop.place("ana", order(1_250)).unwrap_err();
    assert_eq!(error.message, "Tea now costs 14.00; check the order and place it again");
    let number = shop.place("ana", order(1_400)).unwrap();
    assert_eq!((number, shop.order(number).total), (1_001, 2_800));
}

#[test]
fn somebody_else_with_a_known_number_becomes_a_new_customer() {
    let mut shop = Shop::new();
    let first = shop.sell("+4930111", "tea", 1);
    let lines = json!([{ "product": "tea", "quantity": 1 }]);
    let new = json!({ "phone": "+4930111", "name": "Bo", "is_new_customer": true, "lines": lines });
    let second = shop.place("ana", new).unwrap();
    assert_ne!(shop.buyer(second), shop.buyer(first));
    assert_eq!(shop.work_order(second).reporter.name.as_deref(), Some("Bo"));
}

#[test]
fn campaigns_learn_the_sum_of_the_orders_of_a_call_from_version_7_on() {
    use tandem_campaigns::{Campaigns, results::orders};
    for version in [6, 7] {
        let catalog = tandem_store::Catalog::of(&[
            &tandem_customers::rows::Customers,
            &Orders,
            &Campaigns,
            &crate::Sales,
        ]);
        let mut shop = Shop::with(catalog, version);
        let check = |shop: &Shop, expected: (i64, bool)| {
            let found = orders::of_call(&shop.db, "c1").unwrap().map(|of| (of.amount, of.is_sale));
            assert_eq!(found, (version == 7).then_some(expected));
        };
        let [tea, kettle] = ["tea", "kettle"].map(|product| {
            let lines = json!([{ "product": product, "quantity": 1 }]);
            shop.place("ana", json!({ "phone": "+4930111", "call": "c1", "lines": lines })).unwrap()
        });
        check(&shop, (21_250, true));
        let cancel = json!({ "action": "cancel", "reason": "Too dear" });
        shop.act("ana", kettle, cancel.clone()).unwrap();
        check(&shop, (1_250, true));
        shop.act("ana", tea, cancel).unwrap();
        check(&shop, (0, false));
    }
}
