//! What browsers need beside the API: a log-in that outlives a reload, pages that nobody can smuggle a
//! script into, and answers that no other site can read.

use reqwest::header::{AUTHORIZATION, CONTENT_SECURITY_POLICY, COOKIE, ORIGIN, SET_COOKIE};
use reqwest::{Client, Method, StatusCode};
use serde_json::{Value, json};
use tandem_http::backend::memory::MemoryBackend;

use crate::script::Script;

async fn token(client: &Client, script: &Script) -> String {
    let login = client.post(format!("{}/api/v1/login", script.base()));
    let answer = login.json(&json!({ "user": "ana", "password": "ana" })).send().await.unwrap();
    let answer: Value = answer.json().await.unwrap();
    answer["token"].as_str().unwrap().to_owned()
}

#[tokio::test]
async fn a_reload_finds_who_was_logged_in_and_nothing_else_takes_the_cookie() {
    let (script, client) = (Script::new(), Client::new());
    let session = format!("{}/api/v1/session", script.base());
    let token = token(&client, &script).await;
    let renewed = client.get(&session).bearer_auth(token).send().await.unwrap();
    assert_eq!(renewed.status(), StatusCode::OK);
    let cookie = renewed.headers()[SET_COOKIE].to_str().unwrap().to_owned();
    for part in ["HttpOnly", "SameSite=Strict", "Path=/api/v1/session"] {
        assert!(cookie.contains(part), "{cookie}");
    }
    let kept = cookie.split(';').next().unwrap().to_owned();
    let after_reload = client.get(&session).header(COOKIE, &kept).send().await.unwrap();
    let answer: Value = after_reload.json().await.unwrap();
    assert_eq!(answer["agent"], "ana");

    // Another site could make a browser send it, if it were good for anything.
    let status = format!("{}/api/v1/status", script.base());
    let asked = client.get(&status).header(COOKIE, &kept).send().await.unwrap();
    assert_eq!(asked.status(), StatusCode::UNAUTHORIZED);
    let forged = client.get(&session).header(COOKIE, "tandem=forged").send().await.unwrap();
    assert_eq!(forged.status(), StatusCode::UNAUTHORIZED);
    let forgotten = client.delete(&session).header(COOKIE, &kept).send().await.unwrap();
    assert!(forgotten.headers()[SET_COOKIE].to_str().unwrap().contains("Max-Age=0"));
}

#[tokio::test]
async fn pages_run_only_their_own_scripts() {
    let script = Script::new();
    let page = reqwest::get(script.base()).await.unwrap();
    assert_eq!(page.status(), StatusCode::OK);
    let policy = page.headers()[CONTENT_SECURITY_POLICY].to_str().unwrap();
    let scripts = policy.split("; ").find(|part| part.starts_with("script-src")).unwrap();
    assert_eq!(scripts, "script-src 'self'");
    for part in ["default-src 'none'", "frame-ancestors 'none'", "form-action 'none'"] {
        assert!(policy.contains(part), "{policy}");
    }
    assert_eq!(page.headers()["x-content-type-options"], "nosniff");
    let outside = format!("{}/assets/..%2F..%2F..%2Fpackage.json", script.base());
    let outside = reqwest::get(outside).await.unwrap();
    assert_eq!(outside.status(), StatusCode::NOT_FOUND);
}

#[tokio::test]
async fn pages_of_the_nodes_read_answers_and_other_sites_do_not() {
    let (script, client) = (Script::new(), Client::new());
    let token = token(&client, &script).await;
    let status = format!("{}/api/v1/status", script.base());
    let ask = async |method: Method, origin: &str| {
        let request = client.request(method, &status).header(ORIGIN, origin);
        let request = request.header(AUTHORIZATION, format!("Bearer {token}"));
        let answer = request.send().await.unwrap();
        let allowed = answer.headers().get("access-control-allow-origin");
        allowed.map(|value| value.to_str().unwrap().to_owned())
    };
    let ours = format!("http://{}", MemoryBackend::HTTP);
    assert_eq!(ask(Method::GET, &ours).await.as_ref(), Some(&ours));
    assert_eq!(ask(Method::OPTIONS, &ours).await.as_ref(), Some(&ours));
    assert_eq!(ask(Method::GET, "http://elsewhere.example").await, None);
    assert_eq!(ask(Method::OPTIONS, "http://elsewhere.example").await, None);
}

#[tokio::test]
async fn a_node_without_phones_for_browsers_says_so() {
    let script = Script::new();
    let answer = reqwest::get(format!("{}/phone", script.base())).await.unwrap();
    assert_eq!(answer.status(), StatusCode::SERVICE_UNAVAILABLE);
}
