//! The reports on campaigns over HTTP: their forms, their files, and who gets which.

use rusqlite::Connection;
use serde_json::{Value, json};
use tandem_center::directory::QueueConfig;
use tandem_center::{AgentId, QueueId};
use tandem_store::Reader;
use tandem_store::sheets::workbook;

use crate::http::{is_described, refused};
use crate::recordings::configure;
use crate::script::Script;

const REPORTS: &str = "/api/v1/reports/campaigns";

const ROWS: &str = r#"
INSERT INTO campaign (number, state, revision, settings)
VALUES (1, 'paused', 1, '{"name": "=Winter", "queue": "sales", "time_zone": "UTC", "rules": {}}');
INSERT INTO campaign_attempt (call, campaign, list, lead, revision, phone, caller_id, started_ms, outcome, answers)
VALUES ('a', 1, 1, 1, 1, '+49305551', '+4930100', 36000000, 'connected', '{"colour": "red"}')"#;

#[tokio::test]
async fn supervisors_get_the_reports_of_their_campaigns_and_exports_are_logged() {
    let (script, folder) = (Script::new(), tempfile::tempdir().unwrap());
    script.backend.keep_records(folder.path(), tandem::features::FEATURES.catalog()).unwrap();
    let db = Connection::open(Reader::of_node(folder.path()).file()).unwrap();
    db.execute_batch(ROWS).unwrap();
    let sue = script.logged_in("sue").await;
    let get = async |rest: &str| sue.get::<Value>(&format!("{REPORTS}{rest}")).await;
    for (path, query, pointer, expected) in [
        ("", "by=hour", "/groups/0/key", json!("10")),
        ("/answers", "campaign=1", "/questions/0/answers/0/answer", json!("red")),
        ("/compliance", "from=1&to=2", "/campaigns/0/days/0/answered", json!(1)),
    ] {
        let report = get(&format!("{path}?{query}")).await.unwrap();
        is_described(&format!("{REPORTS}{path}"), "get", "200", &report);
        assert_eq!(report.pointer(pointer), Some(&expected), "{report}");
    }
    assert_eq!(refused(get("?from=2&to=1").await)["code"], "bad-request");

    let file = async |query: &str| {
        let url = format!("{}{REPORTS}/export?{query}", script.base());
        let answer = reqwest::Client::new().get(url).bearer_auth(sue.token().unwrap()).send();
        answer.await.unwrap().error_for_status().unwrap().bytes().await.unwrap()
    };
    let days = String::from_utf8(file("sheet=days").await.to_vec()).unwrap();
    assert!(days.ends_with("1,'=Winter,1970-01-01,1,0,1,0,0.00,3.00,true\r\n"), "{days}");
    let attempts = file("sheet=attempts&format=xlsx").await;
    let rows = workbook::rows(&attempts, |_| true).unwrap().unwrap();
    assert_eq!([&rows[0].cells[9], &rows[1].cells[9]], ["phone", "+49305551"]);
    let logged = "SELECT count(*) FROM entry WHERE subject = 'campaign-exports'";
    assert_eq!(db.query_row(logged, [], |row| row.get::<_, i64>(0)).unwrap(), 1);

    configure(&script, |directory| {
        let rest = QueueId::parse("rest").unwrap();
        directory.queues.insert(rest.clone(), QueueConfig::default());
        directory.agents.get_mut(&AgentId::parse("sue").unwrap()).unwrap().supervises = vec![rest];
    });
    assert_eq!(get("").await.unwrap()["groups"], json!([]));
    assert_eq!(refused(get("/export?campaign=1&sheet=attempts").await)["code"], "not-found");
}
