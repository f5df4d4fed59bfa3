//! The sessions of simulated people who work by HTTP, at one node until that fails.

use std::collections::BTreeMap;
use std::sync::OnceLock;

use tandem_http::client::{ClientError, Server};
use tandem_protocol::error::ErrorCode;

use crate::solutions::logged_in;

/// See the file.
#[derive(Debug)]
pub(super) struct Desks {
    servers: Vec<String>,
    sessions: BTreeMap<String, Server>,
    /// Visitors share a client, because making one reads all certificate authorities.
    visitors: OnceLock<Server>,
}

impl Desks {
    pub(super) fn new(servers: Vec<String>) -> Self {
        Self { servers, sessions: BTreeMap::new(), visitors: OnceLock::new() }
    }

    pub(super) async fn of(&mut self, person: &str) -> anyhow::Result<&Server> {
        if !self.sessions.contains_key(person) {
            self.sessions.insert(person.to_owned(), logged_in(&self.servers[0], person).await?);
        }
        Ok(&self.sessions[person])
    }

    /// The browser of a visitor of the web chat.
    pub(super) fn of_visitor(&self, secret: String) -> anyhow::Result<Server> {
        let known = self.visitors.get().cloned();
        let server = known.map_or_else(|| Server::new(&self.servers[0]), Ok)?;
        Ok(self.visitors.get_or_init(|| server).clone().with_visitor(secret))
    }

    /// Goes to another node, unless this one says that the request was wrong.
    pub(super) fn recover_from(&mut self, error: &anyhow::Error) {
        if let Some(ClientError::Refused(refusal)) = error.downcast_ref()
            && refusal.code == ErrorCode::BadRequest
        {
            return tracing::warn!(%error, "a simulated person has made a mistake");
        }
        tracing::debug!(%error, "simulated people go to another node");
        self.servers.rotate_left(1);
        self.sessions.clear();
        self.visitors.take();
    }
}
