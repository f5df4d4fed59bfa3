//! The reports on campaigns over HTTP: their forms, their files, and who gets which.

use rusqlite::Connection;
use serde_json::{Value, json};
use tandem_center::directory::QueueConfig;
use tandem_center::{AgentId, QueueId};
use tandem_sheets::workbook;
use tandem_store::Reader;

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
        ("", "by=script&campaigns=1", "/groups/0/key", json!("1.1")),
        ("/answers", "campaign=1", "/questions/0/answers/0/answer", json!("red")),
        ("/compliance", "from=1&to=2", "/campaigns/0/days/0/answered", json!(1)),
    ] {
        let report = get(&format!("{path}?{query}")).await.unwrap();
        is_described(&format!("{REPORTS}{path}"), "get", "200", &report);
        assert_eq!(report.pointer(pointer), Some(&expected), "{report}");
    }
    assert_eq!(refused(get("?from=2&to=1").await)["code"], "bad-request");

    assert_eq!(refused(get("?campaigns=1,2").await)["code"], "not-found");

    let file = async |query: &str| {
        let url = format!("{}{REPORTS}/export?{query}", script.base());
        let answer = reqwest::Client::new().get(url).bearer_auth(sue.token().unwrap()).send();
        answer.await.unwrap().error_for_status().unwrap().bytes().await.unwrap()
    };
    let days = String::from_utf8(file("sheet=days").await.to_vec()).unwrap();
    assert!(days.ends_with("1,'=Winter,1970-01-01,1,0,1,0,0.00,3.00,true\r\n"), "{days}");
    let attempts = file("sheet=attempts&format=xlsx").await;
    let rows = workbook::read(&attempts).unwrap().remove(0).rows;
    assert_eq!([rows[0].cells[9].shown(), rows[1].cells[9].shown()], ["phone", "+49305551"]);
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

const RUNNING: &str = r#"
INSERT INTO campaign (number, state, revision, settings)
VALUES (1, 'running', 1, '{"name": "Care", "queue": "sales", "time_zone": "UTC", "script": "Hello {name}, {amount}"}');
INSERT INTO campaign_list (number, campaign, name, weight, state) VALUES (1, 1, 'List', 1, 'active');
INSERT INTO campaign_lead (campaign, list, phone, phones, name, zones, fields, state, due_ms, attempts, agent, claimed_until_ms, handover)
VALUES (1, 1, '+49305551', '[]', 'Zoe', 'UTC', '{}', 'needs-agent', 0, 1, 'ana', 9000000000000, '{"outcome": "busy"}'),
       (1, 1, '+49305552', '[]', 'Bo', 'UTC', '{}', 'callback', 0, 1, 'ana', NULL, NULL)"#;

#[tokio::test]
async fn the_floor_and_the_agent_see_a_lead_that_needs_a_person() {
    let (script, folder) = (Script::new(), tempfile::tempdir().unwrap());
    script.backend.keep_records(folder.path(), tandem::features::FEATURES.catalog()).unwrap();
    Connection::open(Reader::of_node(folder.path()).file())
        .unwrap()
        .execute_batch(RUNNING)
        .unwrap();
    let (sue, ana) = (script.logged_in("sue").await, script.logged_in("ana").await);
    for (who, path, query, pointer, expected) in [
        (&sue, "live", "", "/items/0/leads_for_agents", json!(1)),
        (&sue, "live", "", "/items/0/status/code", json!("no-caller-id")),
        (&sue, "choices", "", "/queues", json!(["sales"])),
        (&sue, "{campaign}/open-leads", "state=needs-agent", "/items/0/name", json!("Zoe")),
        (&sue, "{campaign}/open-leads", "state=callback", "/items/0/name", json!("Bo")),
        (&ana, "work", "", "/current/lead/handover/outcome", json!("busy")),
        (&ana, "work", "", "/current/script", json!("Hello Zoe, {amount}")),
        (&ana, "work", "", "/campaigns/0/name", json!("Care")),
    ] {
        let path = format!("/api/v1/campaigns/{path}");
        let answer: Value =
            who.get(&format!("{}?{query}", path.replace("{campaign}", "1"))).await.unwrap();
        is_described(&path, "get", "200", &answer);
        assert_eq!(answer.pointer(pointer), Some(&expected), "{answer}");
    }
    let outsider = json!({ "agent": "hal" });
    let answer = sue.put::<Value>("/api/v1/campaigns/1/leads/2/agent", &outsider).await;
    assert_eq!(refused(answer)["code"], "bad-request");
}

#[tokio::test]
async fn a_route_names_the_trunk_by_which_a_campaign_dials_a_number() {
    let script = Script::new();
    let trial = json!({ "from": "", "to": "9305551234" });
    let way: Value = script.logged_in("sue").await.post("/api/v1/route", &trial).await.unwrap();
    assert_eq!(way["outbound"], json!({ "carrier": "305551234" }), "{way}");
}
