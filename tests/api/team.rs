//! What a desk learns of a large staff without fetching all of it: pushed changes, searches, names by id, and compression.

use std::io::Read as _;
use std::time::Duration;

use flate2::read::GzDecoder;
use serde_json::{Value, json};

use crate::script::Script;

/// With 300 more agents, who are always ready, and two who are signed out.
fn large_centre() -> Script {
    let ready = (0..300)
        .map(|n| format!("[[agent]]\nid = 'p{n:03}'\nname = 'Zhang {n}'\nalways_ready = true\n"));
    let away = "[[agent]]\nid = 'wei'\nname = '张伟'\n[[agent]]\nid = 'zhang'\nname = 'Émile'\n";
    Script::with_more(&(ready.collect::<String>() + away), |_| ())
}

fn column(page: &Value, field: &str) -> Value {
    page["items"].as_array().unwrap().iter().map(|item| item[field].clone()).collect()
}

#[tokio::test]
async fn a_page_is_told_what_changes_among_its_colleagues_and_in_its_queues() {
    let script = Script::with(|api| api.patience.beat = Duration::from_millis(200));
    let mut ana = script.page("ana").await;
    let first = ana.receives("team").await;
    assert_eq!(first["colleagues"], json!([]));
    assert_eq!(first["queues"], json!([{ "id": "sales", "waiting": 0 }]));
    assert!(first["names"].is_string() && first["without_phone"].is_array(), "{first}");

    script.alice_calls("sales");
    let queues = json!([{ "id": "sales", "waiting": 1 }]);
    assert_eq!(ana.receives("team").await, json!({ "type": "team", "queues": queues }));
    let _ben = script.desk("ben").await;
    let colleagues = json!([{ "agent": "ben", "name": "ben", "state": "not-ready" }]);
    assert_eq!(ana.receives("team").await, json!({ "type": "team", "colleagues": colleagues }));
}

#[tokio::test]
async fn a_page_gets_eight_colleagues_however_many_there_are_and_a_supervisor_still_every_event() {
    let script = large_centre();
    let mut sue = script.page("sue").await;
    let first = sue.receives("team").await;
    assert_eq!(first["colleagues"].as_array().unwrap().len(), 8);
    let _ana = script.ready_desk("ana").await;
    sue.happens("signed-in", json!({ "agent": "ana" })).await;
    sue.happens("agent-state", json!({ "state": "not-ready" })).await;
    sue.happens("agent-state", json!({ "state": "ready" })).await;
}

#[tokio::test]
async fn people_and_numbers_are_found_by_any_part_of_their_names_and_names_by_their_ids() {
    let script = large_centre();
    let ana = script.logged_in("ana").await;
    let get = async |path: &str| ana.get::<Value>(&format!("/api/v1/{path}")).await.unwrap();
    for (query, found) in [
        ("q=ZHANG&limit=3", json!(["zhang", "p000", "p001"])),
        ("q=ng%20299", json!(["p299"])),
        ("q=%E4%BC%9F", json!(["wei"])),
        ("q=%E4%BC%9F&signed_in=true", json!([])),
        ("q=%C3%A9mile&signed_in=true", json!(["zhang"])),
        ("limit=2", json!(["p000", "p001"])),
        ("agent=ben", json!(["ben"])),
        ("agent=hal", json!([])),
    ] {
        assert_eq!(column(&get(&format!("team?{query}")).await, "agent"), found, "{query}");
    }
    assert_eq!(get("team").await["items"].as_array().unwrap().len(), 306);
    assert_eq!(column(&get("numbers?q=SALES").await, "number"), json!(["sales"]));
    assert_eq!(column(&get("numbers").await, "number"), json!(["booking", "main", "sales"]));
    assert_eq!(
        get("names?ids=wei,sales,hal,nobody,sold").await,
        json!({
            "people": { "wei": "张伟" }, "queues": { "sales": "Sales" }, "numbers": { "sales": "Sales" },
            "objects": { "agent": { "hal": { "name": "hal" }, "wei": { "name": "张伟" } }, "queue": { "sales": { "name": "Sales" } } },
            "results": { "sold": { "sales": "Sold" } },
        })
    );
    let handler = script.logged_in("hal").await;
    assert_eq!(
        handler.get::<Value>("/api/v1/names?ids=wei,main,sold").await.unwrap(),
        json!({ "people": {}, "queues": {}, "numbers": {}, "objects": { "agent": { "wei": { "name": "张伟" } } }, "results": {} })
    );
    let many = Vec::from_iter((0..201).map(|id| id.to_string())).join(",");
    let refused = ana.get::<Value>(&format!("/api/v1/names?ids={many}")).await.unwrap_err();
    assert!(refused.to_string().contains("at most 200"), "{refused}");
}

#[tokio::test]
async fn only_large_answers_to_a_bearer_who_accepts_gzip_are_compressed() {
    let script = large_centre();
    let ana = script.logged_in("ana").await;
    let get = async |path: &str, encodings: &str| {
        let request = reqwest::Client::new().get(format!("{}/api/v1/{path}", script.base()));
        let request =
            request.bearer_auth(ana.token().unwrap()).header("Accept-Encoding", encodings);
        let answer = request.send().await.unwrap().error_for_status().unwrap();
        (answer.headers().contains_key("Content-Encoding"), answer.bytes().await.unwrap())
    };
    let ((is_packed, packed), (_, plain)) =
        (get("team", "gzip, br").await, get("team", "identity").await);
    let mut unpacked = Vec::new();
    GzDecoder::new(&*packed).read_to_end(&mut unpacked).unwrap();
    assert!(is_packed && unpacked == plain && packed.len() * 5 < plain.len());
    for (path, encodings) in
        [("team", "gzip;q=0"), ("team?limit=1", "gzip"), ("openapi.json", "gzip")]
    {
        assert!(!get(path, encodings).await.0, "{path} {encodings}");
    }
}

#[tokio::test]
async fn a_browser_that_has_the_branding_is_not_sent_it_again() {
    let script = Script::new();
    let get = || reqwest::Client::new().get(format!("{}/api/v1/branding", script.base()));
    let tag = get().send().await.unwrap().headers()["ETag"].clone();
    assert_eq!(get().header("If-None-Match", tag).send().await.unwrap().status(), 304);
    assert_eq!(get().header("If-None-Match", "\"other\"").send().await.unwrap().status(), 200);
}
