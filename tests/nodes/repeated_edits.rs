//! An edit that is repeated after a colleague's later one gets its first answer, and undoes nothing.

use serde_json::{Value, json};

use crate::support::cluster::Cluster;
use crate::support::person::Person;

const CUSTOMER: &str = "customers/00000000000000a1";
const QUEUE: &str = "configuration/objects/queue/repairs";

fn with_key(who: &Person, key: &str) -> Person {
    Person { at: who.at, token: format!("{}\r\nIdempotency-Key: {key}", who.token) }
}

#[track_caller]
fn edits(who: &Person, method: &str, path: &str, body: &Value) -> Value {
    let (status, answer) = who.tries(method, path, &body.to_string());
    assert!([200, 204].contains(&status), "{method} {path}: {status} {answer}");
    answer
}

#[test]
fn a_repeated_edit_gets_its_first_answer_at_any_node() {
    let mut cluster = Cluster::start("127.0.217.1", 15);
    let (admin, colleague) =
        (Person::at(cluster.http(1), "admin"), Person::at(cluster.http(2), "admin"));
    let by_parameter = format!("{CUSTOMER}?command=create");
    // The key, the request, and what the colleague changes afterwards.
    let cases = [
        (None, "PUT", &*by_parameter, json!({ "name": "Ann" }), json!({ "name": "Bea" })),
        (Some("patch"), "PATCH", CUSTOMER, json!({ "name": "Cleo" }), json!({ "name": "Dora" })),
        (
            Some("queue"),
            "PUT",
            QUEUE,
            json!({ "value": { "name": "Mine" } }),
            json!({ "value": { "name": "Theirs" } }),
        ),
    ];
    let sender = |at, key: Option<&str>| {
        let who = Person { at, token: admin.token.clone() };
        key.map(|key| with_key(&who, key)).unwrap_or(who)
    };
    let first = cases.each_ref().map(|(key, method, path, body, later)| {
        let answer = edits(&sender(admin.at, *key), method, path, body);
        let (method, path) = if *path == QUEUE { ("PUT", QUEUE) } else { ("PATCH", CUSTOMER) };
        edits(&colleague, method, path, later);
        answer
    });
    assert_eq!([&first[0]["name"], &first[1]["name"]], ["Ann", "Cleo"]);

    cluster.nodes[0].kill();
    for ((key, method, path, body, later), first) in cases.iter().zip(&first) {
        let who = sender(cluster.http(3), *key);
        assert_eq!(&edits(&who, method, path, body), first, "{method} {path}");
        let (status, answer) = who.tries(method, path, &later.to_string());
        assert_eq!((status, &answer["reason"]["code"]), (409, &json!("request-id-reused")));
    }
    assert_eq!(colleague.gets(CUSTOMER)["name"], "Dora");
    assert_eq!(colleague.gets(QUEUE)["value"]["name"], "Theirs");

    let remover = sender(cluster.http(3), Some("remove"));
    let removed = remover.tries("DELETE", QUEUE, "");
    assert_eq!(removed.0, 200, "{removed:?}");
    colleague.posts(&format!("{QUEUE}/restore"), &json!({}));
    assert_eq!(remover.tries("DELETE", QUEUE, ""), removed);
    assert_eq!(colleague.gets(QUEUE)["archived"], false);
}

#[test]
fn an_answer_that_the_rows_remember_is_not_stored_again() {
    let cluster = Cluster::start_with("127.0.217.1", 15, |_, text| {
        text + "\n[[order_type]]\nid = 'repair'\ncounted_in = 'days'\n"
    });
    let admin = Person::at(cluster.http(1), "admin");
    admin.sees("orders/setup", "/types/0/id", "repair");
    let order = json!({ "type": "repair", "text": "It leaks" });
    assert_eq!(admin.posts("orders?command=1", &order), admin.posts("orders?command=1", &order));
    edits(&with_key(&admin, "2"), "PUT", CUSTOMER, &json!({ "name": "Ann" }));
    // This waits for the records.
    admin.gets(CUSTOMER);
    let rows = tandem_store::Reader::of_node(&cluster.nodes[0].data).connect().unwrap();
    let stored =
        rows.query_row("SELECT count(*) FROM request_answer", [], |row| row.get::<_, i64>(0));
    assert_eq!(stored.unwrap(), 1);
}
