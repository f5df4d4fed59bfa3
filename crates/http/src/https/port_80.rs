//! A small server on port 80, where ACME authorities check a name (RFC 8555 §8.3). It redirects browsers to the desk.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;

use actix_server::ServerHandle;
use actix_web::http::header::{HOST, LOCATION};
use actix_web::{App, HttpRequest, HttpResponse, HttpServer, web};

use super::guard::secure_url;
use super::shared::{ANSWERS, Office, answer};

const PORT: u16 = 80;
const CONNECTIONS_MAX: usize = 128;

/// It stops when this is dropped.
#[derive(Debug)]
pub(super) struct Port80(ServerHandle);

impl Port80 {
    /// Listens beside the main server. None if that one has port 80 itself.
    pub(super) fn open(main: SocketAddr, office: Arc<Office>) -> io::Result<Option<Self>> {
        if main.port() == PORT {
            return Ok(None);
        }
        let app = move || {
            let others =
                move |request: HttpRequest| std::future::ready(redirect(&request, main.port()));
            App::new()
                .app_data(web::Data::from(Arc::clone(&office)))
                .route(&format!("{ANSWERS}{{token}}"), web::get().to(answer))
                .route("/{path:.*}", web::get().to(others))
        };
        let server = HttpServer::new(app)
            .workers(1)
            .max_connections(CONNECTIONS_MAX)
            .keep_alive(actix_http::KeepAlive::Disabled)
            .disable_signals()
            .bind((main.ip(), PORT))?
            .run();
        let handle = server.handle();
        tokio::spawn(server);
        Ok(Some(Self(handle)))
    }
}

impl Drop for Port80 {
    fn drop(&mut self) {
        // The command is sent at once; the future only waits for the end.
        drop(self.0.stop(false));
    }
}

fn redirect(request: &HttpRequest, port: u16) -> HttpResponse {
    let host = request.headers().get(HOST).and_then(|host| host.to_str().ok());
    let target = request.uri().path_and_query().map_or("/", |target| target.as_str());
    match host.and_then(|host| secure_url(host, port, target)) {
        Some(url) => HttpResponse::TemporaryRedirect().insert_header((LOCATION, url)).finish(),
        None => HttpResponse::BadRequest().finish(),
    }
}
