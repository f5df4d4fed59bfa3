//! What a process answers over HTTP before it runs a node: that it is alive, why it is not ready, and its metrics.
//!
//! A standby waits for the shared directory, a node with an empty disk for the other members, and old data for its conversion.

use std::io;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex, PoisonError};

use actix_web::dev::ServerHandle;
use actix_web::{App, HttpRequest, HttpResponse, HttpServer, web};
use tandem_http::server::metrics_access::is_from_loopback;
use tandem_protocol::metrics::Metrics;

/// Requests in progress are short; whoever asks again is answered by the API.
const STOP_SECONDS: u64 = 1;

/// A waiting process has no keys to check. Other machines get only these metrics, which alert rules need. Like `/readyz`,
/// they say how the wait goes, and nothing about the centre.
const PUBLIC_METRICS: [&str; 2] = ["tandem_shared_", "tandem_raft_has_leader"];

/// Why the process waits.
#[derive(Clone, Debug, Default)]
pub(crate) struct Says(Arc<Mutex<String>>);

impl Says {
    pub(crate) fn set(&self, text: String) {
        *self.0.lock().unwrap_or_else(PoisonError::into_inner) = text;
    }

    pub(crate) fn get(&self) -> String {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }
}

/// Starts the server. Its answers begin with the `state`.
pub(crate) fn serve(
    listen: SocketAddr,
    state: &'static str,
    says: Says,
    metrics: Arc<Metrics>,
) -> io::Result<ServerHandle> {
    let shared = web::Data::new((says, metrics, state));
    let server = HttpServer::new(move || {
        App::new()
            .app_data(shared.clone())
            .route("/healthz", web::get().to(healthz))
            .route("/readyz", web::get().to(readyz))
            .route("/metrics", web::get().to(figures))
            .default_service(web::to(readyz))
    })
    .workers(1)
    .disable_signals()
    .shutdown_timeout(STOP_SECONDS)
    .bind(listen)?
    .run();
    let handle = server.handle();
    tokio::spawn(server);
    Ok(handle)
}

type Shared = web::Data<(Says, Arc<Metrics>, &'static str)>;

async fn healthz(shared: Shared) -> String {
    format!("ok: {}\n", shared.2)
}

async fn readyz(shared: Shared) -> HttpResponse {
    HttpResponse::ServiceUnavailable().body(format!("{}: {}\n", shared.2, shared.0.get()))
}

async fn figures(shared: Shared, request: HttpRequest) -> HttpResponse {
    let (all, is_local) = (shared.1.render(), is_from_loopback(&request));
    let is_public =
        |line: &[u8]| PUBLIC_METRICS.iter().any(|name| line.starts_with(name.as_bytes()));
    let lines =
        all.split_inclusive(|byte| *byte == b'\n').filter(|line| is_local || is_public(line));
    let kind = "text/plain; version=0.0.4; charset=utf-8";
    HttpResponse::Ok().content_type(kind).body(Vec::from_iter(lines).concat())
}

#[cfg(test)]
mod tests {
    use actix_web::body::to_bytes;
    use actix_web::test::TestRequest;

    use super::*;

    #[tokio::test]
    async fn other_machines_see_only_how_the_wait_goes() {
        let shared = web::Data::new((Says::default(), Arc::new(Metrics::new()), "standby"));
        shared.1.shared_generation.set(3);
        for (peer, sees_all) in [("127.0.0.1:50000", true), ("192.0.2.7:50000", false)] {
            let request = TestRequest::default().peer_addr(peer.parse().unwrap());
            let request = request.insert_header(("Host", "localhost")).to_http_request();
            let body = to_bytes(figures(shared.clone(), request).await.into_body()).await.unwrap();
            let text = String::from_utf8_lossy(&body);
            assert!(text.contains("tandem_shared_generation 3\n"), "{text}");
            assert_eq!(text.contains("tandem_start_time_seconds"), sees_all, "{text}");
        }
    }
}
