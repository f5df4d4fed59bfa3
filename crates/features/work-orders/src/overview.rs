//! Work orders in the search across features and in the live totals.

use rusqlite::Connection;
use tandem_center::Center;
use tandem_center::task::Medium;
use tandem_store::views::{self, SearchHit, SearchQuery, Totals, WaitingItems, preview};

use crate::query::{OrdersQuery, Viewer};
use crate::timeline::status;

/// The same as the list of orders finds and masks, by words and by the reporter's number.
pub(crate) fn search(db: &Connection, query: &SearchQuery<'_>) -> rusqlite::Result<Vec<SearchHit>> {
    let who = query.requester;
    let viewer = Viewer::new(db, (&who.user, who.role), who.now)?;
    let by_words = OrdersQuery { q: Some(query.text.to_owned()), ..OrdersQuery::default() };
    let by_phone =
        query.phone().map(|phone| OrdersQuery { phone: Some(phone), ..OrdersQuery::default() });
    let mut hits: Vec<SearchHit> = Vec::new();
    for wanted in [by_words].into_iter().chain(by_phone) {
        for order in viewer.list(query.index, &wanted, query.limit)? {
            let (id, title) = (order.number.to_string(), preview(&order.text));
            if hits.iter().all(|hit| hit.id != id) {
                hits.push(SearchHit {
                    kind: "order",
                    id,
                    title,
                    detail: status(&order),
                    at: Some(order.opened),
                });
            }
        }
    }
    Ok(hits)
}

pub(crate) fn waiting(center: &Center) -> Vec<WaitingItems> {
    WaitingItems::tasks(center, Medium::Order)
}

/// An order that waits for its call back is answered, so it is not overdue.
pub(crate) fn totals(db: &Connection, now: i64) -> rusqlite::Result<Totals> {
    let text = "SELECT count(*) AS open, count(*) FILTER (WHERE holder GLOB 'unit *') AS with_unit,
                       count(*) FILTER (WHERE holder <> 'agent' AND next_due_ms <= ?1) AS overdue,
                       (SELECT count(*) FROM work_order WHERE opened_ms >= ?1 - 3600000) AS opened_last_hour
                FROM work_order INDEXED BY order_open WHERE holder IS NOT NULL";
    views::totals(db, text, [now])
}
