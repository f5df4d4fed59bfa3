//! Lists of orders as exports.

use jiff::tz::TimeZone;
use serde_json::{Value, json};
use tandem_protocol::scope::Scope;
use tandem_store::sheets::{FieldColumns, InMemory, Row, read_all};

use super::hotline::Hotline;
use crate::export::OrderExport;
use crate::sheets;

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
    for (place, unit) in ["bus", "", "bus", "", ""].into_iter().enumerate() {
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
