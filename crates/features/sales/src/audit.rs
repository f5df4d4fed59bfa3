//! Checks the sales orders against their work orders, and recomputes all totals from them.

use rusqlite::Connection;
use tandem_store::{Audit, all};
use tandem_work_orders::shared::{is_closed, of_sales};

/// Findings of one kind that are named.
const NAMED_MAX: usize = 100;

/// The units and the money that buyers have kept, line by line.
const KEPT: &str = "WITH kept AS (
    SELECT customer, value ->> 'product' AS product, (value ->> 'quantity') - (value ->> 'returned') AS quantity,
           value ->> 'price' AS price FROM sales_order, json_each(body, '$.lines') WHERE counts AND quantity > 0)";

/// Each fault, with the query for what has it.
const FAULTS: [(&str, &str); 3] = [
    (
        "the value of customer {} differs from their orders",
        ", sums AS (SELECT customer, max(at_ms), count(*), sum(net) FROM sales_order
                    WHERE counts AND customer IS NOT NULL GROUP BY 1)
         SELECT customer FROM (SELECT * FROM sums EXCEPT SELECT * FROM sales_value)
         UNION SELECT customer FROM (SELECT * FROM sales_value EXCEPT SELECT * FROM sums)",
    ),
    (
        "the items of customer {} differ from their orders",
        ", sums AS (SELECT customer, product, sum(quantity), sum(quantity * price) FROM kept
                    WHERE customer IS NOT NULL GROUP BY 1, 2)
         SELECT customer FROM (SELECT * FROM sums EXCEPT SELECT * FROM sales_item)
         UNION SELECT customer FROM (SELECT * FROM sales_item EXCEPT SELECT * FROM sums)",
    ),
    (
        "the sales of product {} differ from its orders",
        ", sums AS (SELECT product, sum(quantity) AS units, sum(quantity * price) AS money FROM kept GROUP BY 1)
         SELECT id FROM sales_product LEFT JOIN sums ON product = id
         WHERE sold <> coalesce(units, 0) OR revenue <> coalesce(money, 0)",
    ),
];

/// Sales orders and work orders that do not match. An order with a deadline is about to follow its work order.
/// A partner's feedback may close a work order before the delivery is recorded, which is no fault.
fn unmatched(db: &Connection) -> rusqlite::Result<Vec<String>> {
    let _snapshot = tandem_store::snapshot(db)?;
    let text = "SELECT number, state NOT IN ('open', 'shipped') FROM sales_order
                WHERE NOT EXISTS (SELECT 1 FROM deadline WHERE subject = 'sales' AND about = number)";
    let (mut sales, mut orders) = (Vec::new(), Vec::new());
    for (number, has_ended) in all(db, text, [], |row| <(i64, bool)>::try_from(row))? {
        if sales.len() < NAMED_MAX
            && is_closed(db, number)?.is_none_or(|closed| has_ended && !closed)
        {
            sales.push(format!(
                "sales order {number} has no work order, or has ended without closing it"
            ));
        }
    }
    let mut sale = db.prepare("SELECT 1 FROM sales_order WHERE number = ?1")?;
    for number in of_sales(db)? {
        if orders.len() < NAMED_MAX && !sale.exists([number])? {
            orders.push(format!("work order {number} has no sales order"));
        }
    }
    Ok([sales, orders].concat())
}

pub(crate) fn audit(db: &Connection) -> rusqlite::Result<Audit> {
    if !db.table_exists(None, "sales_order")? {
        return Ok(Audit::default());
    }
    let mut findings = unmatched(db)?;
    for (fault, query) in FAULTS {
        let text = format!(
            "WITH wrong (id) AS ({KEPT} {query}) SELECT CAST(id AS TEXT) FROM wrong LIMIT {NAMED_MAX}"
        );
        let ids: Vec<String> = all(db, &text, [], |row| row.get(0))?;
        findings.extend(ids.iter().map(|id| fault.replace("{}", id)));
    }
    let count: i64 = db.query_row("SELECT count(*) FROM sales_order", [], |row| row.get(0))?;
    let proven = format!(
        "from the records: {count} sales orders match their work orders and the totals of customers and products"
    );
    Ok(Audit { proven: (count > 0 && findings.is_empty()).then_some(proven), findings })
}
