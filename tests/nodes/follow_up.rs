//! A survey whose list is a table in PostgreSQL, on three nodes.

use std::collections::BTreeMap;
use std::time::Duration;

use serde_json::{Value, json};

use crate::personal_data::postgres;
use crate::support::cluster::{Cluster, others};
use crate::support::line::Line;
use crate::support::person::Person;
use crate::support::wait_until;

const A_MINUTE: Duration = Duration::from_secs(60);

const TABLE: &str = "
    CREATE TABLE repairs (id int PRIMARY KEY, phone text, name text, state text, outcome text, called timestamptz, score int);
    INSERT INTO repairs VALUES (1, '+493055510001', 'Ann'), (2, 'none', 'Bo')";

fn source() -> Value {
    json!({
        "name": "Repairs", "every_seconds": 5,
        "from": {
            "kind": "database", "database": "shop", "table": "repairs", "key_column": "id",
            "phone_columns": ["phone"], "name_column": "name",
            "write_back": [
                { "column": "state", "value": "state" }, { "column": "outcome", "value": "outcome" },
                { "column": "called", "value": "called-at" },
                { "column": "score", "value": "answer", "question": "score" },
            ],
        },
    })
}

/// `shop` has the default, `open` is opened to planners, and `closed` is for flows only.
fn databases(address: &str) -> String {
    let entries = [("shop", ""), ("open", "flows_only = false"), ("closed", "flows_only = true")];
    entries
        .map(|(id, more)| format!("\n[[database]]\nid = '{id}'\naddress = '{address}'\n{more}\n"))
        .concat()
}

/// Every route that takes a database's id refuses one that the person may not use.
fn is_refused(who: &Person, database: &str) {
    let mut source = source();
    source["from"]["database"] = database.into();
    for (method, path, body) in [
        ("GET", format!("follow-up/databases/{database}/tables"), String::new()),
        ("POST", "campaigns/1/sources/preview".to_owned(), source.to_string()),
        ("POST", "campaigns/1/sources".to_owned(), source.to_string()),
    ] {
        let (status, answer) = who.tries(method, &path, &body);
        assert_eq!(
            (status, &answer["reason"]["code"]),
            (404, &json!("source-database-unknown")),
            "{path}"
        );
    }
}

fn starts_survey(sue: &Person, admin: &Person) {
    let days = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];
    let hours: BTreeMap<_, _> = days.into_iter().map(|day| (day, "00:00-24:00")).collect();
    let settings = json!({
        "name": "Survey", "mode": "agentless", "message": "Hello.", "retries": {}, "rules": { "hours": hours },
        "questions": [{ "name": "score", "text": "How was it?", "choices": { "4": "4" } }],
    });
    sue.posts("campaigns", &settings);
    assert_eq!(sue.gets("follow-up/choices")["databases"], json!(["open"]));
    assert_eq!(admin.gets("follow-up/choices")["databases"], json!(["open", "shop"]));
    for (who, database) in [(sue, "shop"), (sue, "closed"), (admin, "closed")] {
        is_refused(who, database);
    }
    assert_eq!(
        sue.gets("follow-up/databases/open/tables")["tables"][0]["columns"][1]["name"],
        "phone"
    );
    let mut opened = source();
    opened["from"]["database"] = "open".into();
    let counts = &sue.posts("campaigns/1/sources/preview", &opened)["counts"];
    assert_eq!((&counts["loaded"], &counts["invalid"]), (&json!(1), &json!(1)));
    admin.posts("campaigns/1/sources", &source());
    for state in ["approved", "running"] {
        sue.posts("campaigns/1/state", &json!({ "state": state }));
    }
}

#[test]
fn a_survey_fills_its_table_and_goes_on_when_the_job_leader_is_killed() {
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let database = runtime.block_on(postgres::Server::start(&[]));
    let client = runtime.block_on(database.ask());
    runtime.block_on(client.batch_execute(TABLE)).unwrap();
    let row = |id: i32| -> String {
        let sql = "SELECT concat_ws(' ', state, outcome, score, called > now() - interval '5 min') FROM repairs WHERE id = $1";
        runtime.block_on(client.query_one(sql, &[&id])).unwrap().get(0)
    };
    let mut cluster = Cluster::start_with("127.0.9.3", 15, |_, text| {
        let text = text.replace("prefix = \"9\"\nstrip_prefix = true", "shows = \"+493055500000\"");
        let text = text.replace("127.0.0.1:5090", "127.0.0.1:5092");
        text + &databases(&database.address())
    });
    let leader = cluster.leader();
    let mut trunk = Line::at("127.0.0.1:5092".parse().unwrap(), cluster.sip(leader));
    let sue = Person::at(cluster.http(leader), "sue");
    starts_survey(&sue, &Person::at(cluster.http(leader), "admin"));

    let invite = trunk.is_invited();
    trunk.goes_on_at(&invite);
    let answer = trunk.sdp("sendrecv");
    trunk.answers(200, "", &answer);
    trunk.is_acked();
    // The first key ends the greeting, and the next answers the question.
    trunk.presses('4');
    trunk.presses('4');
    trunk.is_hung_up();
    wait_until("the answer is in the table", A_MINUTE, || row(1) == "done reached 4 t");
    wait_until("the invalid row is marked", A_MINUTE, || row(2) == "invalid");

    let [one, two] = others(leader);
    cluster.nodes[one.min(two) - 1].kill();
    runtime
        .block_on(client.batch_execute("INSERT INTO repairs VALUES (3, '+493055510003', 'Cy')"))
        .unwrap();
    sue.sees("campaigns/1/sources", "/sources/0/counts/rows", 3);
    let invite = trunk.is_invited();
    assert!(invite.header("To").contains("+493055510003"), "{}", invite.header("To"));
    trunk.goes_on_at(&invite);
    trunk.answers(486, "", "");
    wait_until("the outcome is in the table", A_MINUTE, || row(3) == "exhausted busy t");
    sue.sees("campaigns/1/sources", "/sources/0/writes/written", 3);
    let source = &sue.gets("campaigns/1/sources")["sources"][0];
    assert_eq!((&source["counts"]["rows"], &source["errors"]), (&json!(3), &json!([])));
}
