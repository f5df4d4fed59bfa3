//! The backlog of one destination delays no other.

use std::net::TcpListener;

use rusqlite::Connection;
use serde_json::json;
use tandem_store::Reader;

use crate::support::inside::Inside;
use crate::support::person::A_MINUTE;
use crate::support::wait_until;

#[test]
fn a_partner_that_hangs_holds_only_its_own_places() {
    let [hanging, other] = [(); 2].map(|()| TcpListener::bind("127.0.36.4:0").unwrap());
    let partner = |id: &str, at: &TcpListener| {
        format!(
            "[[partner]]\nid = '{id}'\nwebhook = 'http://{}/'\nsecret = 'sixteen bytes or more'\n",
            at.local_addr().unwrap()
        )
    };
    let centre = "order_type = [{ id = 'fault' }]
        agent = [{ id = 'sue', password = 'sue', role = 'supervisor' }]";
    let partners = partner("hanging", &hanging) + &partner("other", &other);
    let node = Inside::serving("127.0.36.4", &format!("{centre}\n{partners}"), &[]);
    let sue = node.person("sue");
    sue.sees("orders/setup", "/types/0/id", "fault");

    // The other partner's delivery is the last of all. Any command makes the node look at the outbox.
    let records = Connection::open(Reader::of_node(node.data()).file()).unwrap();
    let backlog = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 2000)
        INSERT INTO outbox SELECT NULL, 1, 'test', i, '', iif(i < 2000, 'hanging', 'other'), '{}', 1, 'waiting', 0, i, '' FROM n";
    records.execute(backlog, []).unwrap();
    sue.posts("orders", &json!({ "type": "fault", "text": "No water" }));
    let count = |condition: &str| -> i64 {
        let query =
            format!("SELECT count(*) FROM outbox WHERE partner = 'hanging' AND {condition}");
        records.query_row(&query, [], |row| row.get(0)).unwrap()
    };
    other.set_nonblocking(true).unwrap();
    wait_until("the other partner is called", A_MINUTE, || other.accept().is_ok());
    assert_eq!(count("detail <> ''"), 0, "it has not waited for a timeout");
    wait_until("the places are in use", A_MINUTE, || count("state = 'sending'") == 128);

    drop(hanging);
    wait_until("freed places are used again", A_MINUTE, || count("tries > 0") > 300);
}
