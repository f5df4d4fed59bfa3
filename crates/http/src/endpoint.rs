//! How a route is written down: what it takes and gives, for the server and for its description. Lists none.

use actix_web::Route;
use schemars::{Schema, SchemaGenerator};
use tandem_protocol::words::Role;

type SchemaOf = fn(&mut SchemaGenerator) -> Schema;

/// One route.
pub(super) struct Endpoint {
    pub(super) method: Method,
    pub(super) path: &'static str,
    pub(super) summary: &'static str,
    /// The least role that is let in; nobody has to log in without one.
    pub(super) role: Option<Role>,
    pub(super) query: Option<SchemaOf>,
    pub(super) body: Option<SchemaOf>,
    pub(super) answer: Content,
    pub(super) handler: fn() -> Route,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Method {
    Get,
    Post,
    Delete,
    Put,
}

/// What a success holds.
pub(super) enum Content {
    Json(SchemaOf),
    /// JSON that is described elsewhere.
    Document,
    Text,
    Wav,
    /// Whatever was uploaded.
    File,
    /// Comma-separated values, or a workbook.
    Sheet,
    Nothing,
    WebSocket,
}

pub(super) const fn get(
    path: &'static str,
    summary: &'static str,
    handler: fn() -> Route,
) -> Endpoint {
    let method = Method::Get;
    let (role, query, body, answer) = (None, None, None, Content::Text);
    Endpoint { method, path, summary, role, query, body, answer, handler }
}

pub(super) const fn post(
    path: &'static str,
    summary: &'static str,
    handler: fn() -> Route,
) -> Endpoint {
    Endpoint { method: Method::Post, ..get(path, summary, handler) }
}

pub(super) const fn delete(
    path: &'static str,
    summary: &'static str,
    handler: fn() -> Route,
) -> Endpoint {
    Endpoint { method: Method::Delete, ..get(path, summary, handler) }
}

pub(super) const fn put(
    path: &'static str,
    summary: &'static str,
    handler: fn() -> Route,
) -> Endpoint {
    Endpoint { method: Method::Put, ..get(path, summary, handler) }
}

impl Endpoint {
    pub(super) const fn of_role(self, role: Role) -> Self {
        Self { role: Some(role), ..self }
    }

    pub(super) const fn asks(self, query: SchemaOf) -> Self {
        Self { query: Some(query), ..self }
    }

    pub(super) const fn takes(self, body: SchemaOf) -> Self {
        Self { body: Some(body), ..self }
    }

    pub(super) const fn gives(self, answer: Content) -> Self {
        Self { answer, ..self }
    }
}
