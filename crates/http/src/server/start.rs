//! The HTTP server: how it starts, and how it drains. Answers no request itself.

use std::io;
use std::net::{SocketAddr, TcpListener};
use std::sync::Arc;
use std::time::Duration;

use actix_http::HttpService;
use actix_http::error::DispatchError;
use actix_server::{GracefulShutdownSignal, Server, ServerHandle};
use actix_service::{
    IntoServiceFactory as _, ServiceFactory, ServiceFactoryExt as _, fn_service, map_config,
};
use actix_web::dev::AppConfig;
use actix_web::middleware::from_fn;
use actix_web::{App, web};
use rustix::process::{Resource, getrlimit};
use socket2::{Domain, Protocol, Socket, Type};
use tandem_api::state::{Api, ApiConfig};
use tandem_protocol::metrics::Metrics;
use tandem_protocol::token::TokenKey;
use tokio::net::TcpStream;
use tokio::sync::watch;

use super::router;
use crate::backend::server_backend::ServerBackend;
use crate::https::acceptor::Wire;
use crate::https::front::Front;
use crate::https::guard::guard;
use crate::server::state::{ServerApi as _, ServerState};

/// Connections that wait to be accepted. Full: the kernel drops the SYN, and the client tries
/// again. The desks of a lost node all come within a second.
const BACKLOG: i32 = 4096;

/// How long what was sent may stay unread or unacknowledged before the kernel ends the
/// connection. A WebSocket whose client never reads is ended by this at the latest.
const UNREAD_SECONDS: u64 = 30;

/// Threads that serve HTTP. Its work is small: commands wait for the log, not for these.
const WORKERS: usize = 2;

/// Connections per thread besides WebSockets and visitors, so that silent clients cannot use up the file descriptors that calls
/// need. Further clients wait to be accepted.
const CONNECTIONS_BESIDE: usize = 1_024;

/// How long requests in progress may take when the server stops.
const STOP_SECONDS: u64 = 5;

/// A running server. It goes on when this is dropped.
#[derive(Debug)]
pub struct ApiHandle {
    /// Where it listens.
    pub address: SocketAddr,
    /// What its handlers share, while it runs.
    pub shared: std::sync::Weak<Api>,
    draining: watch::Sender<bool>,
    server: ServerHandle,
}

impl ApiHandle {
    /// While draining, WebSocket clients are sent to other nodes and new ones are refused. HTTP requests are still served.
    pub fn drain(&self, draining: bool) {
        self.draining.send_replace(draining);
    }

    /// Drains, lets requests in progress end, and stops.
    pub async fn stop(&self) {
        self.drain(true);
        self.server.stop(true).await;
    }
}

/// Starts the server on its own threads, without TLS. Has to be called within a Tokio runtime.
///
/// # Errors
/// The address is taken, or not ours.
pub fn serve(
    config: ApiConfig,
    backend: Arc<dyn ServerBackend>,
    metrics: Metrics,
    key: TokenKey,
) -> io::Result<ApiHandle> {
    serve_behind(config, Front::default(), backend, metrics, key)
}

/// The same as [`serve`] behind a front, which may secure connections.
///
/// # Errors
/// An address is taken, or not ours.
pub fn serve_behind(
    config: ApiConfig,
    front: Front,
    backend: Arc<dyn ServerBackend>,
    metrics: Metrics,
    key: TokenKey,
) -> io::Result<ApiHandle> {
    let first = listen(config.listen)?;
    let address = first.local_addr()?;
    let further = front.redirect.map(listen).transpose()?;
    let (drain, draining) = watch::channel(false);
    let (each_worker, visitors) =
        room(getrlimit(Resource::Nofile).current, config.sessions_max, config.visitors_max);
    let mut server = Server::build()
        .workers(WORKERS)
        .max_concurrent_connections(each_worker)
        .disable_signals()
        .shutdown_timeout(STOP_SECONDS);
    let state = Box::new(ServerState::new(Arc::clone(&backend)));
    let shared =
        web::Data::new(Api::new((state, backend), (config, visitors), metrics, key, draining));
    let closing = server.graceful_shutdown_signal();
    for listener in [first].into_iter().chain(further) {
        let (shared, front, closing) = (shared.clone(), front.clone(), closing.clone());
        let serves = move || connections(&shared, &front, &closing);
        server = server.listen("http", listener, serves)?;
    }
    let server = server.run();
    let handle = server.handle();
    tokio::spawn(server);
    let shared = Arc::downgrade(&shared.into_inner());
    Ok(ApiHandle { address, shared, draining: drain, server: handle })
}

/// Serves a connection: the TLS handshake if the client starts one, and then its requests. Slow headers time out after 5 s, and
/// so does an idle connection.
fn connections(
    shared: &web::Data<Api>,
    front: &Front,
    closing: &GracefulShutdownSignal,
) -> impl ServiceFactory<TcpStream, Config = (), Response = (), Error = DispatchError, InitError = ()>
+ use<> {
    let (shared, front, closing) = (shared.clone(), front.clone(), closing.clone());
    let (acceptor, features) = (front.acceptor.clone(), shared.config.features);
    let (phones, stopping) = (shared.state().backend.browser_phones(), closing.clone());
    let app = App::new()
        .app_data(shared)
        .configure(|config| front.configure(config))
        .configure(|config| router::configure(config, features))
        .wrap(from_fn(tandem_api::clients::proxy::adapt))
        .wrap(from_fn(guard))
        .wrap(from_fn(super::request_log::identify));
    let app = app.into_factory().map_err(|error: actix_web::Error| error.error_response());
    let requests = HttpService::build()
        .graceful_shutdown_signal(move || {
            let closing = closing.clone();
            async move { closing.notified().await }
        })
        .on_connect_ext(|wire: &Wire, data| {
            data.insert(wire.security());
            super::connections::watch(wire, data);
        })
        .h1(map_config(app, |()| AppConfig::default()));
    let enters = move |stream: TcpStream| {
        let acceptor = acceptor.clone();
        async move {
            let peer = stream.peer_addr().ok();
            let wire = match acceptor {
                Some(acceptor) => acceptor.accept(stream).await.map_err(DispatchError::Io)?,
                None => Wire::Plain(stream),
            };
            Ok((wire, peer))
        }
    };
    let diverts = move |stream: TcpStream| {
        let (phones, stopping) = (phones.clone(), stopping.clone());
        async move {
            let Some(phones) = phones else { return Ok(stream) };
            tokio::select! {
                biased;
                stream = phones.divert(stream) => stream.map_err(DispatchError::Io),
                () = stopping.notified() => Err(DispatchError::Io(io::ErrorKind::Interrupted.into())),
            }
        }
    };
    fn_service(diverts).and_then(fn_service(enters)).and_then(requests)
}

fn listen(address: SocketAddr) -> io::Result<TcpListener> {
    let socket = Socket::new(Domain::for_address(address), Type::STREAM, Some(Protocol::TCP))?;
    socket.set_reuse_address(true)?;
    // Accepted sockets inherit it.
    socket.set_tcp_user_timeout(Some(Duration::from_secs(UNREAD_SECONDS)))?;
    socket.set_nonblocking(true)?;
    socket.bind(&address.into())?;
    socket.listen(BACKLOG)?;
    Ok(socket.into())
}

/// How many connections a thread takes, and how many of all may be waiting visitors. Each needs two files, and a quarter of those
/// that the process may have stays for calls and the records: without one, the node would end.
fn room(files: Option<u64>, sessions: usize, visitors: usize) -> (usize, usize) {
    let most = files.map_or(usize::MAX, |files| files as usize * 3 / 8);
    ((sessions + visitors + CONNECTIONS_BESIDE).min(most / WORKERS), visitors.min(most / 4 * 3))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn connections_leave_files_for_the_node_and_visitors_leave_connections_for_desks() {
        assert_eq!(room(Some(20_000), 5_000, 100_000), (3_750, 5_625));
        assert_eq!(room(Some(524_288), 5_000, 20_000), (26_024, 20_000));
        assert_eq!(room(None, 5_000, 5_000), (11_024, 5_000));
    }

    #[test]
    fn the_defaults_let_one_node_serve_5_250_people_with_two_tabs_and_a_phone_each() {
        let unit = include_str!("../../../../packaging/tandem.service");
        let files = unit.lines().find_map(|line| line.strip_prefix("LimitNOFILE=")?.parse().ok());
        let config = ApiConfig::from(&tandem_settings::config::http::Http::default());
        let (each_worker, visitors) = room(files, config.sessions_max, config.visitors_max);
        assert!(config.sessions_max >= 3 * 5_250);
        assert!(
            each_worker * WORKERS
                >= config.sessions_max
                    + visitors
                    + tandem_api::auth::password_attempts::WAITING_MAX
        );
        // What 5,000 calls and the node itself need.
        assert!(files.unwrap() / 4 >= 22_048);
    }
}
