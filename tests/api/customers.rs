//! Customers over HTTP, and what an agent sees of a caller when the call rings.

use reqwest::Method;
use serde_json::{Value, json};
use tandem_settings::config::numbering::Numbering;
use tandem_store::Reader;
use tempfile::TempDir;

use crate::http::is_described;
use crate::script::{Desk, Script};

const ALICE: &str = "00000000000000a1";

/// A centre in Germany whose records are kept in a file.
struct Office {
    script: Script,
    folder: TempDir,
}

impl Office {
    fn new() -> Self {
        Self::at_version(tandem_center::version::NEWEST)
    }

    fn at_version(version: u8) -> Self {
        let script = Script::new();
        let (country_code, national_prefix) = ("49".parse().ok(), "0".parse().ok());
        let germany = Numbering { country_code, national_prefix, ..Numbering::default() };
        script.gives(tandem_center::Command::Number(Box::new(germany.rule())));
        let folder = tempfile::tempdir().unwrap();
        script
            .backend
            .keep_records_of_version(folder.path(), tandem::features::FEATURES.catalog(), version)
            .unwrap();
        Self { script, folder }
    }

    async fn asks(
        &self,
        who: &str,
        method: Method,
        path: &str,
        body: impl Into<Vec<u8>>,
    ) -> Answer {
        let token = self.script.logged_in(who).await.token().unwrap().to_owned();
        let url = format!("{}/api/v1/{path}", self.script.base());
        let request = reqwest::Client::new().request(method, url).bearer_auth(token);
        let request = request.header("content-type", "application/json").body(body.into());
        let answer = request.send().await.unwrap();
        (answer.status().as_u16(), answer.text().await.unwrap())
    }

    /// Who did what, in the records.
    fn entries(&self) -> Vec<String> {
        let records = Reader::of_node(self.folder.path()).connect().unwrap();
        let mut rows = records.prepare("SELECT agent || ' ' || what FROM customer_access").unwrap();
        let rows = rows.query_map([], |row| row.get(0)).unwrap();
        rows.collect::<Result<_, _>>().unwrap()
    }

    async fn gets(&self, who: &str, path: &str) -> Value {
        let (status, text) = self.asks(who, Method::GET, path, "").await;
        assert_eq!(status, 200, "{text}");
        serde_json::from_str(&text).unwrap()
    }

    async fn puts(&self, who: &str, path: &str, body: Value) -> (u16, Value) {
        let path = format!("customers/{path}");
        let (status, text) = self.asks(who, Method::PUT, &path, body.to_string()).await;
        (status, serde_json::from_str(&text).unwrap())
    }

    async fn has_alice(&self) -> u64 {
        let contacts = json!([{ "channel": "phone", "address": "0301 / 23 456" }]);
        let alice = json!({ "name": "Alice Smith", "account": "42", "contacts": contacts,
            "class": "gold" });
        let (status, kept) = self.puts("ana", ALICE, alice).await;
        assert_eq!(status, 200, "{kept}");
        is_described("/api/v1/customers/{id}", "put", "200", &kept);
        assert_eq!(kept["contacts"][0]["address"], "+4930123456");
        assert_eq!(kept["changed_by"], "ana");
        kept["version"].as_u64().unwrap()
    }
}

type Answer = (u16, String);

#[tokio::test]
async fn agents_find_and_edit_customers_and_do_not_overwrite_each_other() {
    let office = Office::new();
    let version = office.has_alice().await;
    for wanted in ["number=%2B4930123456", "number=030123456", "account=42", "q=smi", "q=4"] {
        let found = office.gets("ben", &format!("customers?{wanted}")).await;
        is_described("/api/v1/customers", "get", "200", &found);
        assert_eq!(found["items"][0]["id"], ALICE, "{wanted}");
    }
    assert_eq!(office.gets("ben", "customers?q=bob").await["items"], json!([]));
    let edit = |name: &str| json!({ "name": name, "version": version });
    let once = format!("{ALICE}?command=once");
    let (status, kept) = office.puts("ben", &once, edit("Alice Jones")).await;
    assert_eq!((status, &kept["name"]), (200, &json!("Alice Jones")));
    let (status, error) = office.puts("ana", ALICE, edit("Alice Brown")).await;
    assert_eq!((status, &error["code"]), (409, &json!("conflict")));
    // Ben's desk did not get the answer, and repeats.
    let (status, kept) = office.puts("ben", &once, edit("Alice Jones")).await;
    assert_eq!((status, &kept["name"]), (200, &json!("Alice Jones")));
    let (status, error) = office.puts("ana", "00000000000000a2", json!({ "nam": "Bob" })).await;
    assert_eq!((status, &error["code"]), (400, &json!("bad-request")), "{error}");
    let path = format!("customers/{ALICE}?version={}", kept["version"]);
    assert_eq!(office.asks("sue", Method::DELETE, &path, "").await.0, 403);
    assert_eq!(office.asks("root", Method::DELETE, &path, "").await.0, 204);
    assert_eq!(office.asks("ana", Method::GET, &format!("customers/{ALICE}"), "").await.0, 404);
}

/// The end of an old log may have such an erasure.
#[tokio::test]
async fn an_erasure_of_version_5_has_the_stages_of_that_release() {
    let office = Office::at_version(5);
    let body = json!({ "version": office.has_alice().await }).to_string();
    let path = format!("customers/{ALICE}/erase?background=true");
    let (_, job) = office.asks("root", Method::POST, &path, body).await;
    assert_eq!(serde_json::from_str::<Value>(&job).unwrap()["total"], 21, "{job}");
}

#[tokio::test]
async fn customers_are_listed_in_pages() {
    let office = Office::new();
    for number in 1..=5 {
        let (status, _) =
            office.puts("ana", &format!("{number:016x}"), json!({ "name": "Smith" })).await;
        assert_eq!(status, 200);
    }
    let (mut seen, mut after) = (0, String::new());
    loop {
        let page = office.gets("ana", &format!("customers?q=smith&limit=2{after}")).await;
        seen += page["items"].as_array().unwrap().len();
        let Some(next) = page["next"].as_str() else { break };
        after = format!("&after={next}");
    }
    assert_eq!(seen, 5);
}

#[tokio::test]
async fn supervisors_import_what_a_chinese_spreadsheet_saved() {
    let office = Office::new();
    let text = "客户编号,姓名,电话,生日\r\n1,王小明,010-65529988,五月\r\n2,李伟,,\r\n";
    let (file, _, _) = encoding_rs::GB18030.encode(text);
    let import = "customers/import";
    assert_eq!(office.asks("ana", Method::POST, import, &*file).await.0, 403);
    let (status, done) = office.asks("sue", Method::POST, import, &*file).await;
    let done: Value = serde_json::from_str(&done).unwrap();
    let counts = json!([done["added"], done["changed"], done["unchanged"]]);
    assert_eq!((status, counts), (200, json!([2, 0, 0])));
    assert_eq!(done["columns"][2], json!({ "heading": "电话", "becomes": "phone" }));
    is_described("/api/v1/customers/import", "post", "200", &done);
    let found = office.gets("ana", "customers?q=小明").await;
    assert_eq!(found["items"][0]["fields"]["生日"], "五月");
    let (status, again) = office.asks("sue", Method::POST, import, &*file).await;
    assert_eq!((status, again.contains("\"unchanged\":2")), (200, true), "{again}");
    let (status, wrong) = office.asks("sue", Method::POST, import, "name,phone\nBo,x\n").await;
    assert_eq!((status, wrong.contains("line 2, column 2")), (400, true), "{wrong}");
    let (status, all) = office.asks("sue", Method::GET, "customers/export", "").await;
    assert_eq!((status, all.lines().count()), (200, 3), "{all}");
    let (status, book) = office.asks("sue", Method::GET, "customers/export?format=xlsx", "").await;
    assert_eq!((status, &book[..2]), (200, "PK"));
    // Who takes everybody home is a supervisor, and written down.
    assert_eq!(office.asks("ana", Method::GET, "customers/export", "").await.0, 403);
    assert_eq!(office.asks("ana", Method::GET, "customers", "").await.0, 403);
    let entries = office.entries();
    assert_eq!(entries.iter().filter(|entry| *entry == "sue exported").count(), 2, "{entries:?}");
    assert_eq!(entries.iter().filter(|entry| *entry == "ana searched").count(), 1, "{entries:?}");
}

#[tokio::test]
async fn an_import_is_tried_first_and_gives_bad_rows_back() {
    let office = Office::new();
    office.has_alice().await;
    let file = "name,Mobile Phone\nAlice Smith-Jones,0301 23 456\nBob,0301234567\nCy,x\n";
    let asks = |how: &str| {
        let path = format!("customers/import?{how}");
        let office = &office;
        async move {
            let (status, text) = office.asks("sue", Method::POST, &path, file).await;
            (status, serde_json::from_str::<Value>(&text).unwrap())
        }
    };
    let (status, tried) = asks("dry_run=true").await;
    is_described("/api/v1/customers/import", "post", "200", &tried);
    assert_eq!(
        (status, &tried["added"], &tried["changed"]),
        (200, &json!(1), &json!(1)),
        "{tried}"
    );
    assert_eq!((&tried["by_number"], &tried["refused"]), (&json!(1), &json!(1)));
    assert_eq!(tried["first"][0]["before"], "Alice Smith");
    assert_eq!(
        office.gets("ana", "customers?q=bob").await["items"],
        json!([]),
        "nothing is changed"
    );
    assert_eq!(asks("").await.0, 400, "all or nothing, unless it is said");
    let (status, done) = asks("skip_bad=true").await;
    assert_eq!((status, &done["added"], &done["changed"]), (200, &json!(1), &json!(1)), "{done}");
    assert!(done["to_mend"].as_str().unwrap().contains("is no telephone number"), "{done}");
    // By the last digits, in small letters, and by name.
    for (wanted, name) in
        [("q=3456", "Alice Smith-Jones"), ("q=030 123 4567", "Bob"), ("q=BOB", "Bob")]
    {
        let found = office.gets("ana", &format!("customers?{wanted}")).await;
        assert_eq!(found["items"][0]["name"], name, "{wanted}");
    }
    for (order, name) in [("newest", "Bob"), ("name", "Alice Smith-Jones")] {
        let first = office.gets("sue", &format!("customers?order={order}&limit=1")).await;
        assert_eq!(first["items"][0]["name"], name, "{order}");
        let after = first["next"].as_str().unwrap();
        let second =
            office.gets("sue", &format!("customers?order={order}&limit=1&after={after}")).await;
        assert_ne!(second["items"][0]["name"], name, "{order}");
        assert_eq!(second["next"], json!(null));
    }
}

#[tokio::test]
async fn who_calls_is_on_the_screen_when_it_rings() {
    let office = Office::new();
    let script = &office.script;
    office.has_alice().await;
    let mut ana = script.ready_desk("ana").await;
    let first = script.calls("Alice", "sales");
    let offered = ana.happens("offered", json!({})).await;
    // Her number is +4930123 here, which nobody has.
    assert_eq!(offered["known"], json!({ "history": [] }));
    script.leg_hangs_up(first, 0);
    let contacts = json!([{ "channel": "phone", "address": "+4930123" }]);
    let bob = json!({ "name": "Bob", "contacts": contacts });
    assert_eq!(office.puts("ana", "00000000000000b0", bob.clone()).await.0, 200);
    let second = script.calls("Alice", "sales");
    let mut offered = ana.happens_at_last("offered").await;
    while offered["call"]["id"] != second.to_string() {
        offered = ana.happens_at_last("offered").await;
    }
    assert_eq!(offered["known"]["customer"]["name"], "Bob");
    let past = &offered["known"]["history"][0];
    assert_eq!((&past["call"], &past["outcome"]), (&json!(first.to_string()), &json!("abandoned")));
    // A desk that resumes gets it from its own node.
    let index = offered["index"].as_u64().unwrap() - 1;
    let other = script.another_server();
    let (mut again, _) = other.hello("ana", json!({ "resume_from": index })).await;
    assert_eq!(again.happens_at_last("offered").await["known"]["customer"]["name"], "Bob");
    let asked = office.gets("ana", "callers/+4930123").await;
    is_described("/api/v1/callers/{number}", "get", "200", &asked);
    assert_eq!(asked["history"].as_array().unwrap().len(), 1);
    // Two with one number: both are shown.
    assert_eq!(office.puts("ana", "00000000000000b1", bob).await.0, 200);
    let asked = office.gets("ana", "callers/+4930123").await;
    assert_eq!(
        (asked["candidates"].as_array().unwrap().len(), &asked["customer"]),
        (2, &json!(null))
    );
}

#[tokio::test]
async fn pages_hear_of_a_write_but_not_of_a_read_which_is_recorded_once() {
    let office = Office::new();
    let server = office.script.logged_in("ben").await;
    let mut page = Desk::new(server.connect_at("/cti?written=true").await.unwrap(), "ben");
    let hello = json!({ "type": "hello", "version": 1, "token": server.token(), "sign_in": false });
    page.sends(hello).await;
    page.receives("welcome").await;
    page.receives("snapshot").await;

    office.has_alice().await;
    assert_eq!(next_topics(&mut page).await, ["customers"]);

    let written = office.entries().len();
    for who in ["ana", "ana", "ben", "ana"] {
        office.gets(who, &format!("customers/{ALICE}")).await;
    }
    assert_eq!(office.entries()[written..], ["ana looked", "ben looked"]);
    office.script.alice_calls("sales");
    assert_eq!(next_topics(&mut page).await, ["calls"]);
}

/// Without `system`, under which the audit log has the test's sign-ins.
async fn next_topics(page: &mut Desk) -> Vec<Value> {
    loop {
        let mut topics = page.receives("written").await["topics"].as_array().unwrap().clone();
        topics.retain(|topic| topic != "system");
        if !topics.is_empty() {
            return topics;
        }
    }
}
