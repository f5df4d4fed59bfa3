//! Buyers who share a number, are merged, ask for their data, or are erased.

use serde_json::json;
use tandem_center::CustomerId;
use tandem_customers::command::{Channel, Contact, Customer, Edit};
use tandem_customers::rows::Customers;
use tandem_store::testing::{erase, transaction};
use tandem_store::{Data as _, DataSubject, PersonalData};
use tandem_work_orders::Orders;
use tandem_work_orders::command::OrderCommand;

use super::{Shop, catalog, reason};
use crate::order::SalesState;
use crate::value::profile;
use crate::{Sales, personal_data, products};

#[test]
fn a_shared_number_needs_a_name_or_a_customer() {
    let mut shop = Shop::new();
    for (id, name) in [(100, "Alice"), (101, "Bob")] {
        let contacts = vec![Contact { channel: Channel::Phone, address: "+491".into() }];
        let customer =
            Customer { id: CustomerId(id), name: name.into(), contacts, ..Customer::default() };
        shop.run::<Customers>("ana", &Edit::Put { customer, over: 0 }).unwrap();
    }
    let order = |name| json!({ "phone": "+491", "name": name, "lines": [{ "product": "tea", "quantity": 1 }] });
    assert_eq!(reason(shop.place("ana", order("Carol"))), "sales_buyer_ambiguous");
    let number = shop.place("ana", order("bob")).unwrap();
    assert_eq!(shop.buyer(number), CustomerId(101).to_string());
}

#[test]
fn merging_adds_up_the_value_in_short_steps() {
    let mut shop = Shop::new();
    let kept = shop.sold("+491", "kettle", 1, 50);
    let duplicate = [(); 12].map(|()| shop.sold("+492", "tea", 1, 5))[0];
    let (kept, duplicate, catalog) = (shop.buyer(kept), shop.buyer(duplicate), catalog());
    let tx = transaction(&shop.db, &catalog, shop.now);
    assert_eq!([(); 2].map(|()| Sales.merge(&tx, &duplicate, &kept).unwrap()), [false, true]);
    let merged = profile(&shop.db, &kept, shop.now).unwrap();
    let value = merged.value.unwrap();
    assert_eq!(
        (value.orders, value.money, value.scores.recency, merged.items.len()),
        (13, 35_000, 5, 2)
    );
    assert_eq!(profile(&shop.db, &duplicate, shop.now).unwrap().value, None);
    shop.assert_audit();
}

#[test]
fn an_export_has_the_orders_and_an_erasure_keeps_only_the_sales_figures() {
    let mut shop = Shop::new();
    let lines = json!([{ "product": "tea", "quantity": 1 }]);
    let new = json!({ "phone": "+4930555", "name": "Alice", "address": "7 Lime Road", "call": "call-7", "lines": lines });
    let number = [(); 11].map(|()| shop.place("ana", new.clone()).unwrap())[0];
    shop.act("ana", number, json!({ "action": "ship", "tracking": "RX99" })).unwrap();
    shop.act("ana", number, json!({ "action": "pay", "amount": 1, "method": "Alice's card" }))
        .unwrap();
    let (customer, mut data) = (shop.buyer(number), PersonalData::default());
    personal_data::export(&shop.db, &customer, shop.now, &mut data).unwrap();
    assert_eq!(data.sections["sales-orders"].len(), 11);
    assert_eq!(data.sections["customer-value"][0]["value"]["money"], 13_750);

    let (sales, catalog) = (products::list(&shop.db).unwrap(), catalog());
    let subject =
        DataSubject { customer: customer.clone(), name: "Alice".into(), ..DataSubject::default() };
    let (report, _) = erase(&transaction(&shop.db, &catalog, shop.now), &subject).unwrap();
    assert_eq!((report.erased["sales-orders"], report.erased["orders"]), (11, 11));
    let left = shop.column(
        "SELECT body FROM sales_order UNION SELECT body FROM work_order UNION SELECT detail || text FROM order_step
         UNION SELECT customer FROM sales_value UNION SELECT customer FROM sales_item UNION SELECT about || came_to FROM entry",
    );
    for trace in [&*customer, "Alice", "Lime", "RX99", "call-7", "4930555"] {
        assert!(!left.concat().contains(trace), "{trace}");
    }
    assert_eq!(products::list(&shop.db).unwrap(), sales);
    shop.act("ana", number + 1, json!({ "action": "cancel", "reason": "Erased" })).unwrap();
    shop.assert_audit();
}

#[test]
fn deleting_the_content_of_the_work_order_cancels_the_sale_and_drops_its_buyer() {
    let mut shop = Shop::new();
    let number = shop.sell("+491", "tea", 1);
    shop.run::<Orders>("admin", &OrderCommand::Delete { number }).unwrap();
    shop.assert_audit();
    shop.wait(0);
    let order = shop.order(number);
    assert_eq!((order.state, order.customer), (SalesState::Cancelled, None));
    shop.assert_audit();
}
