//! Lists of orders as exports.

use jiff::tz::TimeZone;
use serde_json::{Value, json};
use tandem_protocol::scope::Scope;
use tandem_store::sheets::{FieldColumns, Format, InMemory, Row, read_all};

use super::hotline::Hotline;
use super::import::imports;
use crate::export::OrderExport;
use crate::import::Origin;
use crate::{errors, sheets};

impl Hotline {
    /// What a person exports, in pages of this size.
    pub(super) fn exports(&self, who: &str, query: &Value, limit: usize) -> InMemory {
        let query = serde_json::from_value(query.clone()).unwrap();
        let (viewer, scope) = (self.viewer(who), Scope::Everybody);
        let orders = OrderExport::new(&viewer, &self.search, query, scope, TimeZone::UTC);
        read_all(&self.from, orders.unwrap(), limit).unwrap()
    }

    /// The headings and an order's row, whoever may see it.
    pub(super) fn sheet(&self, number: i64, for_unit: bool) -> Vec<Row> {
        let (order, mut fields) = (self.order(number), FieldColumns::default());
        fields.add(order.fields.keys().cloned()).unwrap();
        let row = sheets::row(order, &fields, for_unit, &TimeZone::UTC).unwrap();
        vec![sheets::headings(&fields), row]
    }
}

#[test]
fn pages_of_any_size_have_the_orders_of_the_list_in_its_order() {
    let mut line = Hotline::new();
    let began = line.now;
    for (place, unit) in ["bus", "", "bus", "", ""].into_iter().enumerate() {
        line.now += 1_000;
        let order = line.opens(json!({ "text": format!("A pothole, report {place}") }));
        if !unit.is_empty() {
            line.plays(order, "rui review");
            line.tries("rui", "assign", order, json!({ "unit": unit })).unwrap();
        }
    }
    for (query, count) in [
        (json!({}), 5),
        (json!({ "tray": "open" }), 5),
        (json!({ "unit": "bus" }), 2),
        (json!({ "from": began + 2_000, "to": began + 5_000 }), 3),
        (json!({ "to": began }), 0),
        (json!({ "q": "pothole" }), 5),
        (json!({ "sort": "due" }), 5),
        (json!({ "sort": "state" }), 5),
        (json!({ "sort": "unit", "descending": true, "offset": 1 }), 4),
    ] {
        let listed = line.lists("sue", query.clone());
        assert_eq!(listed.len(), count, "{query}");
        for limit in [1, 2, 5] {
            let rows = line.exports("sue", &query, limit).rows;
            let numbers = rows.iter().map(|row| row[0].parse::<i64>().unwrap());
            assert_eq!(Vec::from_iter(numbers), listed, "{query} {limit}");
        }
    }
}

#[test]
fn an_export_adds_nothing_to_its_own_centre_and_everything_to_another() {
    let (mut line, mut other) = (Hotline::new(), Hotline::new());
    let order = line.opens(json!({ "text": "A pothole" }));
    let mut origin = Origin::default();
    other.now = line.now + 3_600_000;
    origin.clock.now = other.now;
    assert_eq!(other.opens(json!({ "text": "A late bus" })), order);
    let csv = line.exports("sue", &json!({}), 1).file(Format::Csv).unwrap();
    let edited = String::from_utf8(csv.clone()).unwrap().replace("A pothole", "Two potholes");
    let chinese = line.exports("sue", &json!({ "language": "zh" }), 1).file(Format::Xlsx).unwrap();
    for file in [&csv, edited.as_bytes(), &chinese] {
        let (taken, notes) = imports(&mut line, file, &origin).unwrap();
        assert!(taken == 0 && notes.contains(&errors::order_row_exported(order)), "{notes:?}");
    }
    assert_eq!(imports(&mut other, &csv, &origin).unwrap().0, 1);
    assert_eq!(other.order(order + 1).text, "A pothole");
}

#[test]
fn a_step_of_the_survey_reads_few_orders_even_if_none_matches() {
    let mut line = Hotline::new();
    for _ in 0..5 {
        line.now += 1_000;
        line.opens(json!({}));
    }
    let query = serde_json::from_value(json!({ "state": "closed" })).unwrap();
    let mut left = 0..i64::MAX;
    let found = line.viewer("sue").outlines((&query, None), (&mut left, i64::MAX), 2).unwrap();
    assert_eq!((found, left), (vec![], 0..line.now - 1_000));
}
