//! Files of past sales orders.

use serde_json::json;
use tandem_center::numbering::Numbering;
use tandem_sheets::{Clock, FileOptions, FileReport, Import};

use super::Shop;
use crate::import::file;

/// The totals of the new orders, and the report.
fn imports(shop: &mut Shop, text: &str, answers: &str) -> (Vec<i64>, FileReport) {
    let options =
        FileOptions { answers: Some(answers.to_owned()), preview: true, ..FileOptions::default() };
    let mut file = Import::new(text.as_bytes(), options);
    let clock = Clock { now: shop.now, ..Clock::default() };
    let orders = file::orders(&shop.db, &mut file, &Numbering::default(), &clock);
    let (orders, report) = file.finish_query(orders).unwrap().unwrap();
    let totals = orders.iter().map(|order| {
        let number = shop.place("sue", json!(order)).unwrap();
        shop.order(number).total
    });
    (totals.collect(), report)
}

#[test]
fn a_shops_export_gives_a_past_order_once() {
    let mut shop = Shop::new();
    let file = "Order,Date,Name,Phone,Product,Quantity,Price,Description\nS1,2026-03-01,Ann Lee,+12125550123,P1,2,12.50,Kettle\n";
    assert_eq!(imports(&mut shop, file, "{}").1.questions[0].words[0].key, "product:p1");
    assert_eq!(imports(&mut shop, file, r#"{"product:p1":"kettle"}"#).0, [2_500]);
    assert_eq!(shop.order(1001).delivered, Some(1_772_323_200_000));
    assert_eq!(shop.work_order(1001).reporter.name.unwrap(), "Ann Lee");
    assert_eq!(
        tandem_work_orders::interaction::of(&shop.db, 1001).unwrap().unwrap().resolved,
        None
    );
    assert_eq!(imports(&mut shop, file, "{}").1.sheets[0].skipped, 1);
    shop.assert_audit();
}

#[test]
fn rows_of_one_order_are_joined_and_unclear_ones_are_refused() {
    let mut shop = Shop::new();
    let file = "Order;Created at;Phone;SKU;Qty;Price;Status\nA;1.3.2026;+12125550123;Tea;2;1.200,5 €;Completed\nA;;;kettle;1;7;\n\
                B;2.3.2026;+12125550123;tea;1;5;Cancelled\nB;;;kettle;1;7;\n";
    for wrong in [
        "A;;;kettle;1;1.234",
        "A;;;kettle;1.5;7",
        "A;;;kettle;1;-7",
        "A;;;kettle;1;",
        "A;5.3.2026;;kettle;1;7",
        "C;;;kettle;1;7",
    ] {
        let (totals, report) = imports(&mut shop, &file.replace("A;;;kettle;1;7", wrong), "{}");
        assert_eq!((totals.len(), report.sheets[0].refused), (0, 1), "{wrong}");
    }
    let (totals, report) = imports(&mut shop, file, "{}");
    assert_eq!((totals, report.sheets[0].skipped), (vec![240_800], 2));
}
