//! Scores and segments as orders arrive and time passes.

use std::time::Instant;

use serde_json::{Value, json};
use tandem_center::CustomerId;
use tandem_customers::command::Edit;
use tandem_customers::rows::{self, Customers, Lookup};
use tandem_store::Data as _;
use tandem_store::testing::Random;

use super::{Shop, reason};
use crate::segments::{self, STANDARD};
use crate::value::{ValueScores, profile};

/// The scores and the segment, as in `532 loyal`.
fn rating(shop: &Shop, customer: &str) -> String {
    let value = profile(&shop.db, customer, shop.now).unwrap().value.unwrap();
    let ValueScores { recency, frequency, money } = value.scores;
    format!("{recency}{frequency}{money} {}", value.segment)
}

fn segment(id: &str, rule: Value) -> Value {
    json!({ "put-segment": { "id": id, "rule": rule } })
}

fn sizes(shop: &Shop) -> Vec<String> {
    let sizes = segments::sizes(&shop.db, shop.now).unwrap().into_iter();
    sizes
        .filter(|of| of.customers > 0)
        .map(|of| format!("{} {} {}", of.id, of.customers, of.money))
        .collect()
}

#[test]
fn a_customer_moves_between_segments_with_orders_returns_time_and_thresholds() {
    let mut shop = Shop::new();
    let first = shop.sold("+4930111", "kettle", 1, 100);
    let alice = shop.buyer(first);
    assert_eq!(rating(&shop, &alice), "312 needs_attention");
    for _ in 0..3 {
        shop.sold("+4930111", "kettle", 1, 95);
    }
    assert_eq!(rating(&shop, &alice), "333 loyal");
    let last = shop.sold("+4930111", "kettle", 1, 30);
    assert_eq!(rating(&shop, &alice), "544 champions");
    shop.now += 1;
    assert_eq!(rating(&shop, &alice), "444 champions");
    shop.take_back(last, "kettle", 1).unwrap();
    assert_eq!(rating(&shop, &alice), "333 loyal", "the order before is the last one again");
    shop.wait(100);
    assert_eq!(sizes(&shop), ["at_risk 1 80000"]);
    let thresholds = |money: [i64; 4]| json!({ "set-thresholds": { "recency_days": [365, 180, 90, 30], "frequency": [2, 3, 5, 10], "money": money } });
    assert_eq!(reason(shop.command("ana", thresholds([1, 2, 3, 4]))), "sales_needs_supervisor");
    assert_eq!(reason(shop.command("sue", thresholds([1, 3, 3, 4]))), "sales_thresholds_invalid");
    shop.command("sue", thresholds([1, 2, 3, 4])).unwrap();
    assert_eq!(rating(&shop, &alice), "235 cannot_lose");
    shop.assert_audit();
}

#[test]
fn all_scores_lead_to_a_standard_segment_and_every_segment_is_reached() {
    let scores = |cell: u8| ValueScores {
        recency: cell / 25 + 1,
        frequency: cell / 5 % 5 + 1,
        money: cell % 5 + 1,
    };
    let reached: std::collections::BTreeSet<_> =
        (0..125).map(scores).map(segments::standard).collect();
    assert_eq!(reached, STANDARD.into());
}

#[test]
fn custom_segments_choose_by_scores_and_items_and_are_paged() {
    let mut shop = Shop::new();
    let tea = ["+491", "+492", "+493", "+494"].map(|phone| shop.sold(phone, "tea", 1, 10));
    shop.sold("+495", "tea", 1, 400);
    shop.sold("+491", "kettle", 1, 10);
    shop.take_back(tea[1], "tea", 1).unwrap();
    let drinkers = json!({ "name": "Tea drinkers", "recency": [4, 5], "category": "Drinks" });
    shop.command("sue", segment("drinkers", drinkers)).unwrap();
    shop.command("sue", segment("kettles", json!({ "name": "Kettles", "product": "kettle" })))
        .unwrap();
    assert_eq!(
        sizes(&shop),
        ["new 2 2500", "promising 1 21250", "lost 1 1250", "drinkers 3 23750", "kettles 1 21250"]
    );
    let page = |shop: &Shop, after: &str| -> Vec<String> {
        let members = segments::members(&shop.db, "drinkers", shop.now, after, 2).unwrap().unwrap();
        members.into_iter().map(|member| member.customer.name).collect()
    };
    assert_eq!(page(&shop, ""), ["+491", "+493"]);
    assert_eq!(page(&shop, &shop.buyer(tea[2])), ["+494"]);

    let told =
        crate::step::caller(&shop.db, &Lookup::Number("+493".into()), shop.now).unwrap().unwrap();
    assert_eq!(json!([told["customer_segment"], told["customer_recency"]]), json!(["new", 5]));
    assert_eq!(told["customer_in"], json!({ "drinkers": "yes", "kettles": "no" }));
    let told =
        crate::step::caller(&shop.db, &Lookup::Number("+492".into()), shop.now).unwrap().unwrap();
    assert_eq!(json!([told["customer_segment"], told["customer_money"]]), json!(["none", 0]));

    let customer = CustomerId::parse(&shop.buyer(tea[0])).unwrap();
    let over = rows::find(&shop.db, &Lookup::Id(customer), (0, 1)).unwrap()[0].version;
    shop.run::<Customers>("sue", &Edit::Remove { customer, over }).unwrap();
    assert_eq!(page(&shop, ""), ["+493", "+494"]);
    shop.command("sue", json!({ "delete-segment": { "id": "drinkers" } })).unwrap();
    assert_eq!(segments::members(&shop.db, "drinkers", shop.now, "", 2), Ok(None));
    for (id, rule, expected) in [
        ("loyal", json!({ "name": "A" }), "sales_segment_standard"),
        ("a", json!({ "name": "A", "money": [4, 3] }), "sales_scores_invalid"),
        ("a", json!({ "name": "A", "money": [0, 3] }), "sales_scores_invalid"),
        ("a", json!({ "name": "A", "product": "coffee" }), "sales_product_unknown"),
        ("a", json!({ "name": "A", "category": "Food" }), "sales_category_unknown"),
    ] {
        assert_eq!(reason(shop.command("sue", segment(id, rule))), expected);
    }
}

#[test]
fn totals_match_the_orders_after_random_changes_and_the_audit_sees_if_not() {
    let (mut shop, mut random) = (Shop::new(), Random(7));
    let mut numbers = vec![shop.sell("+490", "tea", 1)];
    for _ in 0..300 {
        let (phone, product) = (format!("+49{}", random.below(5)), random.of(&["tea", "kettle"]));
        let (number, quantity) = (random.of(&numbers), 1 + random.below(3) as u32);
        match random.below(6) {
            0 => numbers.push(shop.sell(&phone, product, quantity)),
            1 => numbers.push(shop.sold(&phone, product, quantity, random.below(500) as i64)),
            2 => drop(shop.act("ana", number, json!({ "action": "ship" }))),
            3 => drop(shop.act("ana", number, json!({ "action": "cancel", "reason": "No" }))),
            _ => drop(shop.take_back(number, product, quantity)),
        }
    }
    shop.assert_audit();
    let damage = "UPDATE sales_value SET money = 1; DELETE FROM sales_item; UPDATE sales_product SET sold = 0";
    shop.db.execute_batch(damage).unwrap();
    assert_eq!(crate::Sales.audit(&shop.db).unwrap().findings.len(), 5 + 5 + 2);
}

/// `cargo test -p tandem-sales million -- --ignored --nocapture`
#[test]
#[ignore = "a measurement"]
fn a_million_orders_of_250_000_customers() {
    let mut shop = Shop::new();
    let drinkers = json!({ "name": "Tea drinkers", "money": [5, 5], "category": "Drinks" });
    let body = tandem_store::json(&crate::order::SalesOrder::default());
    let fill = format!(
        "BEGIN; CREATE TEMP TABLE n AS WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 1000000) SELECT i FROM n;
         INSERT INTO sales_order SELECT -i, printf('%016x', 100 + i % 250000), NULL, {} - i * 60000, 'delivered', 1, 1250, 0, '{body}' FROM n;
         INSERT INTO sales_value SELECT customer, max(at_ms), count(*), sum(net) FROM sales_order WHERE customer IS NOT NULL GROUP BY 1;
         INSERT INTO sales_item SELECT customer, id, 2, 2500 FROM sales_value, sales_product;
         INSERT INTO customer SELECT NULL, customer, 1, NULL, 'A', NULL, NULL, '{{}}', NULL, 0, 'sue' FROM sales_value; COMMIT",
        shop.now
    );
    shop.db.execute_batch(&fill).unwrap();
    let mut measure = |what: &str, work: &dyn Fn(&mut Shop)| {
        let start = Instant::now();
        work(&mut shop);
        println!("{what}: {:?}", start.elapsed());
    };
    let id = "0000000000000100";
    let order = json!({ "customer": id, "lines": [{ "product": "tea", "quantity": 1 }] });
    for what in ["an order that checkpoints the filled tables", "an order"] {
        measure(what, &|shop| assert!(shop.place("ana", order.clone()).is_ok()));
    }
    measure("a customer's value", &|shop| drop(rating(shop, id)));
    measure("standard sizes", &|shop| drop(sizes(shop)));
    measure("a new segment", &|shop| drop(shop.command("sue", segment("a", drinkers.clone()))));
    measure("sizes with items", &|shop| drop(sizes(shop)));
    for (id, what) in [("promising", "100 members"), ("a", "an empty segment")] {
        measure(what, &|shop| drop(segments::members(&shop.db, id, shop.now, "", 100)));
    }
    for query in
        [json!({ "balance": "unpaid" }), json!({ "state": "open" }), json!({ "customer": id })]
    {
        let asked = serde_json::from_value(query.clone()).unwrap();
        measure(&query.to_string(), &|shop| drop(crate::order::list(&shop.db, &asked, 100)));
    }
}
