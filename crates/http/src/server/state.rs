//! What the server's own handlers share, beside the [`Api`] that they share with features.

use std::any::Any;
use std::sync::Arc;
use std::sync::atomic::AtomicUsize;

use actix_web::HttpRequest;
use futures_util::future::LocalBoxFuture;
use serde_json::Value;
use tandem_api::configuration::EntryChanged;
use tandem_api::routing::endpoint::Endpoint;
use tandem_api::state::{Api, Server};
use tandem_node::node::Node;
use tandem_protocol::error::ErrorBody;

use crate::backend::server_backend::ServerBackend;
use crate::routes::configuration::directory::{Changes, put_person};
use crate::routes::telephony::names::TextObjects;
use crate::server::client_limits::Guests;
use crate::sockets::roster::Roster;

#[derive(Debug)]
pub(crate) struct ServerState {
    pub(crate) backend: Arc<dyn ServerBackend>,
    pub(crate) guests: Guests,
    pub(crate) entry_changes: Changes,
    pub(crate) roster: Roster,
    pub(crate) text_objects: TextObjects,
    /// Open WebSockets.
    pub(crate) connections: AtomicUsize,
}

impl ServerState {
    pub(crate) fn new(backend: Arc<dyn ServerBackend>) -> Self {
        Self {
            backend,
            guests: Guests::default(),
            entry_changes: Changes::default(),
            roster: Roster::default(),
            text_objects: TextObjects::default(),
            connections: AtomicUsize::new(0),
        }
    }
}

impl Server for ServerState {
    fn routes(&self) -> Vec<&'static Endpoint> {
        crate::routes::table::own().collect()
    }

    fn has_left(&self, request: &HttpRequest) -> bool {
        crate::server::connections::has_left(request)
    }

    fn put_person<'a>(
        &self,
        api: &'a Api,
        by: &'a str,
        id: &'a str,
        keys: Value,
    ) -> LocalBoxFuture<'a, Result<EntryChanged, ErrorBody>> {
        Box::pin(put_person(api, by, id, keys))
    }
}

/// What features cannot reach through an [`Api`].
pub(crate) trait ServerApi {
    fn state(&self) -> &ServerState;

    /// The whole node, if it is a real one.
    fn node(&self) -> Option<Arc<Node>>;
}

impl ServerApi for Api {
    fn state(&self) -> &ServerState {
        (&*self.server as &dyn Any).downcast_ref().expect("this server has made the `Api`")
    }

    fn node(&self) -> Option<Arc<Node>> {
        Node::of_host(self.backend.running()?)
    }
}
