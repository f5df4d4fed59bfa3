//! How a route is written down: what it takes and gives, for the server and for its description. Lists none.

use actix_web::Route;
use schemars::{Schema, SchemaGenerator};
use tandem_protocol::words::Role;

type SchemaOf = fn(&mut SchemaGenerator) -> Schema;

/// One route.
#[derive(Debug)]
pub struct Endpoint {
    pub method: Method,
    pub path: &'static str,
    pub summary: &'static str,
    /// The least role that is let in; nobody has to log in without one.
    pub role: Option<Role>,
    pub query: Option<SchemaOf>,
    pub body: Option<SchemaOf>,
    pub answer: Content,
    pub handler: fn() -> Route,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Method {
    Get,
    Post,
    Delete,
    Put,
}

/// What a success holds.
#[derive(Debug)]
pub enum Content {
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

pub const fn get(path: &'static str, summary: &'static str, handler: fn() -> Route) -> Endpoint {
    let method = Method::Get;
    let (role, query, body, answer) = (None, None, None, Content::Text);
    Endpoint { method, path, summary, role, query, body, answer, handler }
}

pub const fn post(path: &'static str, summary: &'static str, handler: fn() -> Route) -> Endpoint {
    Endpoint { method: Method::Post, ..get(path, summary, handler) }
}

pub const fn delete(path: &'static str, summary: &'static str, handler: fn() -> Route) -> Endpoint {
    Endpoint { method: Method::Delete, ..get(path, summary, handler) }
}

pub const fn put(path: &'static str, summary: &'static str, handler: fn() -> Route) -> Endpoint {
    Endpoint { method: Method::Put, ..get(path, summary, handler) }
}

impl Endpoint {
    pub const fn of_role(self, role: Role) -> Self {
        Self { role: Some(role), ..self }
    }

    pub const fn asks(self, query: SchemaOf) -> Self {
        Self { query: Some(query), ..self }
    }

    pub const fn takes(self, body: SchemaOf) -> Self {
        Self { body: Some(body), ..self }
    }

    pub const fn gives(self, answer: Content) -> Self {
        Self { answer, ..self }
    }
}
