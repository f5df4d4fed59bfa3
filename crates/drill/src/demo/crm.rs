//! A simulated CRM with webhooks and an API key, so that their logs have something to show.

use std::net::TcpListener;

use actix_web::{App, HttpResponse, HttpServer, web};
use serde_json::{Value, json};
use tokio::sync::watch;

use crate::solutions::logged_in;

/// Starts when somebody first looks.
pub(super) async fn play(server: String, mut watched: watch::Receiver<bool>) {
    if watched.wait_for(|is_watched| *is_watched).await.is_err() {
        return;
    }
    if let Err(error) = receive(&server).await {
        tracing::warn!(%error, "the simulated CRM receives no webhooks");
    }
}

async fn receive(server: &str) -> anyhow::Result<()> {
    let listener = TcpListener::bind("127.0.0.1:0")?;
    let url = format!("http://{}/tandem", listener.local_addr()?);
    let events = ["call.answered", "call.ended", "call.wrapped_up", "order.*", "alarm.*"];
    let admin = logged_in(server, "admin").await?;
    let endpoint = json!({ "name": "CRM", "url": url, "events": events });
    let added: Value = admin.post("/api/v1/webhooks", &endpoint).await?;
    admin.post::<Value>(&format!("/api/v1/webhooks/{}/test", added["id"]), &json!({})).await?;
    let key = json!({ "name": "CRM", "scopes": ["take-calls"], "acts_for": ["*"] });
    let (key, mut crm): (Value, _) = (admin.post("/api/v1/api-keys", &key).await?, admin);
    crm.set_token(key["secret"].as_str().unwrap_or_default().to_owned());
    crm.get::<Value>("/api/v1/queues").await?;
    let app = || {
        App::new()
            .default_service(web::to(async |_: web::Bytes| HttpResponse::NoContent().finish()))
    };
    let running = HttpServer::new(app).workers(1).disable_signals().listen(listener)?.run();
    Ok(running.await?)
}
