//! The global search when one feature fails.

use rusqlite::Connection;
use serde_json::json;
use tandem_store::Reader;

use crate::support::inside::Inside;

#[test]
fn a_feature_that_fails_is_named_and_the_others_are_found() {
    let centre = "order_type = [{ id = 'fault' }]
        agent = [{ id = 'sue', password = 'sue', role = 'supervisor' }]";
    let node = Inside::serving("127.0.36.3", centre, &[]);
    let sue = node.person("sue");
    sue.sees("orders/setup", "/types/0/id", "fault");
    sue.posts("orders", &json!({ "type": "fault", "text": "Smith has no water" }));
    let customer = json!({ "name": "Alice Smith" }).to_string();
    assert_eq!(sue.tries("PUT", "customers/00000000000000c1", &customer).0, 200);
    sue.sees("search?q=smith", "/1/hits/0/kind", "order");

    let records = Connection::open(Reader::of_node(node.data()).file()).unwrap();
    records.execute("UPDATE work_order SET body = json_set(body, '$.text', 7)", []).unwrap();
    let found = sue.gets("search?q=smith");
    assert_eq!(
        (&found[0]["hits"][0]["title"], found[0].get("error")),
        (&json!("Alice Smith"), None)
    );
    assert_eq!(
        [&found[1]["feature"], &found[1]["hits"], &found[1]["error"]["code"]],
        [&json!("work-orders"), &json!([]), &json!("unavailable")],
    );
}
