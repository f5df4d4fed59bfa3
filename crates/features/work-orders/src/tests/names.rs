//! Names in orders: of a customer who is renamed or merged, and in a file for people.

use serde_json::json;
use tandem_center::CustomerId;
use tandem_customers::command::{Channel, Contact, Customer, Edit};
use tandem_customers::rows::Customers;
use tandem_settings::config::centre::Language;
use tandem_store::testing::transaction;

use super::catalog;
use super::hotline::{Hotline, shipped};
use crate::setup::Setup;
use crate::{erasure, sheets};

/// Returns the customer's new version.
fn saves(line: &mut Hotline, (id, over): (u64, u64), name: &str, phone: &str) -> u64 {
    let contacts = vec![Contact { channel: Channel::Phone, address: phone.into() }];
    let customer =
        Customer { id: CustomerId(id), name: name.into(), contacts, ..Customer::default() };
    line.enters::<Customers>("sue", &Edit::Put { customer, over }).unwrap();
    line.log.len() as u64
}

#[test]
fn orders_in_a_customers_name_follow_a_rename_and_a_merge_from_version_7_on() {
    for (version, renamed, merged) in [(6, "王小明", "王小明"), (7, "王大明", "赵六")] {
        let (mut line, phone) = (Hotline::at_version(&shipped(), version), "+8613800138000");
        let [id, kept] = [1, 2].map(|id| CustomerId(id).to_string());
        let first = saves(&mut line, (1, 0), "王小明", phone);
        saves(&mut line, (2, 0), "赵六", "+8613900139999");
        let orders = [
            json!({ "name": "王小明", "customer": id }),
            json!({ "name": "王小明", "phone": phone }),
            json!({ "name": "李四", "customer": id }),
            json!({ "name": "王小明", "phone": "+8613700137000" }),
        ]
        .map(|reporter| line.opens(json!({ "text": "王小明投诉", "reporter": reporter })));
        saves(&mut line, (1, first), "王大明", phone);
        let names = orders.map(|order| line.order(order).reporter.name.unwrap());
        assert_eq!(names, [renamed, renamed, "李四", "王小明"]);
        assert_eq!(line.order(orders[0]).for_unit().text, "***投诉");

        erasure::merge(&transaction(&line.from, &catalog(), line.now), &id, &kept).unwrap();
        let names = [orders[0], orders[2]].map(|order| line.order(order).reporter.name.unwrap());
        assert_eq!(names, [merged, "李四"]);
    }
}

#[test]
fn a_file_for_people_has_names_that_an_import_knows() {
    let mut line = Hotline::new();
    let order = line.opens(json!({}));
    line.plays(order, "rui review");
    line.tries("rui", "assign", order, json!({ "unit": "bus" })).unwrap();
    let (_, setup) = Setup::latest(&line.from).unwrap();
    let for_programs = line.sheet(order, false);
    let (kind, unit) = (setup.kind("complaint").unwrap(), line.order(order).unit);
    let unit = setup.unit(unit.as_deref()).unwrap();
    for (language, names, state, sector) in [
        (Language::En, [&kind.name, &unit.name], "Assigned", "Taxi"),
        (Language::Zh, [&kind.name_zh, &unit.name_zh], "待签收", "出租汽车"),
    ] {
        let mut rows = for_programs.clone();
        sheets::translate(&mut rows, &setup, language);
        let [kind, unit] = names.map(|name| name.as_deref().unwrap());
        assert_eq!([3, 8, 9, 14].map(|at| rows[1][at].as_str()), [kind, state, unit, sector]);
        assert_eq!(sheets::state(state), "assigned");
        for (heading, column) in rows[0].iter().zip(&for_programs[0]).take(14) {
            assert_eq!(sheets::column(heading), Some(column.as_str()));
        }
    }
    let desk = std::fs::read_to_string("../../../web/desk/src/orders/words.ts").unwrap();
    for (state, [english, chinese]) in sheets::STATES {
        assert!(desk.contains(&format!("{state}: [\"{english}\", \"{chinese}\"]")), "{state}");
    }
}
