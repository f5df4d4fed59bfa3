//! How a route is written down: what it takes and gives, for the server and for its description. Lists none.

use actix_web::Route;
use schemars::{Schema, SchemaGenerator};
use tandem_center::recordings::Action;
use tandem_protocol::words::Role;
pub use tandem_settings::config::permissions::{Area, Permission};

use crate::staff::preset;

type SchemaOf = fn(&mut SchemaGenerator) -> Schema;

/// One route.
#[derive(Debug)]
pub struct Endpoint {
    pub method: Method,
    pub path: &'static str,
    pub summary: &'static str,
    /// Its `operationId`, if the one that follows from its method and path reads badly.
    pub name: Option<&'static str>,
    /// Its tag, if that is not the first word of its path.
    pub tag: Option<&'static str>,
    /// Who is let in. The router checks tokens and API keys; the handler checks any other proof.
    pub authorization: Authorization,
    /// Whether it can change something, so that a read-only key is refused.
    pub writes: bool,
    /// What it does to the recording in its path, whose own access log then also has the refusals.
    pub recording_action: Option<Action>,
    /// The parameters of its path that are integers. The others are strings.
    pub integers: &'static [&'static str],
    pub query: Option<SchemaOf>,
    pub body: Option<Body>,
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

impl Method {
    /// As OpenAPI writes it.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Get => "get",
            Self::Post => "post",
            Self::Delete => "delete",
            Self::Put => "put",
        }
    }
}

/// What a request proves its sender with.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Authorization {
    /// The default: every request is refused.
    Nobody,
    /// Nothing, or something that OpenAPI cannot describe.
    Public,
    /// A person or an API key with this permission.
    Permission(Permission),
    /// Any person. What they get depends on their permissions in this area.
    Person(Area),
    /// Any person or service, at the phone.
    PersonOrService,
    /// Any token, or the cookie of a browser.
    TokenOrCookie,
    /// The secret of a web chat's visitor.
    Visitor,
    /// A partner's signature of the body.
    Partner,
}

impl Authorization {
    /// If the router checks the sender: the route's area, and the role that they need there.
    pub(crate) fn level(self) -> Option<(Area, Role)> {
        match self {
            Self::Permission(permission) => {
                let (area, least) = permission.level();
                Some((area, preset(least)))
            }
            Self::Person(area) => Some((area, Role::Handler)),
            Self::PersonOrService => Some((Area::Phone, Role::Service)),
            Self::Nobody | Self::Public | Self::TokenOrCookie | Self::Visitor | Self::Partner => {
                None
            }
        }
    }
}

/// What a request holds.
#[derive(Clone, Copy, Debug)]
pub enum Body {
    /// JSON of this schema.
    Json(SchemaOf),
    /// The same, or its fields as a browser sends a form.
    Form(SchemaOf),
    /// The bytes of a file.
    File,
}

/// What a success holds.
#[derive(Debug)]
pub enum Content {
    Json(SchemaOf),
    /// JSON that is described elsewhere.
    Document,
    Text,
    /// A file of one of these media types.
    Download(&'static [&'static str]),
    /// Whatever was uploaded.
    File,
    /// Comma-separated values, or a workbook.
    Sheet,
    Nothing,
    WebSocket,
}

pub const fn get(path: &'static str, summary: &'static str, handler: fn() -> Route) -> Endpoint {
    Endpoint {
        method: Method::Get,
        path,
        summary,
        name: None,
        tag: None,
        authorization: Authorization::Nobody,
        writes: false,
        recording_action: None,
        integers: &[],
        query: None,
        body: None,
        answer: Content::Text,
        handler,
    }
}

pub const fn post(path: &'static str, summary: &'static str, handler: fn() -> Route) -> Endpoint {
    Endpoint { method: Method::Post, writes: true, ..get(path, summary, handler) }
}

pub const fn delete(path: &'static str, summary: &'static str, handler: fn() -> Route) -> Endpoint {
    Endpoint { method: Method::Delete, writes: true, ..get(path, summary, handler) }
}

pub const fn put(path: &'static str, summary: &'static str, handler: fn() -> Route) -> Endpoint {
    Endpoint { method: Method::Put, writes: true, ..get(path, summary, handler) }
}

impl Endpoint {
    pub const fn needs(self, permission: Permission) -> Self {
        self.authorized_by(Authorization::Permission(permission))
    }

    pub const fn for_any_person(self, area: Area) -> Self {
        self.authorized_by(Authorization::Person(area))
    }

    pub(crate) const fn for_people_and_services(self) -> Self {
        self.authorized_by(Authorization::PersonOrService)
    }

    pub const fn public(self) -> Self {
        self.authorized_by(Authorization::Public)
    }

    /// For a query that needs a body.
    pub const fn only_reads(self) -> Self {
        Self { writes: false, ..self }
    }

    pub(crate) const fn acts_on_recording(self, action: Action) -> Self {
        Self { recording_action: Some(action), ..self }
    }

    pub const fn authorized_by(self, authorization: Authorization) -> Self {
        Self { authorization, ..self }
    }

    pub const fn named(self, name: &'static str) -> Self {
        Self { name: Some(name), ..self }
    }

    pub const fn tagged(self, tag: &'static str) -> Self {
        Self { tag: Some(tag), ..self }
    }

    pub const fn with_integers(self, integers: &'static [&'static str]) -> Self {
        Self { integers, ..self }
    }

    pub const fn asks(self, query: SchemaOf) -> Self {
        Self { query: Some(query), ..self }
    }

    pub const fn takes(self, body: SchemaOf) -> Self {
        Self { body: Some(Body::Json(body)), ..self }
    }

    pub const fn takes_form(self, body: SchemaOf) -> Self {
        Self { body: Some(Body::Form(body)), ..self }
    }

    pub const fn takes_file(self) -> Self {
        Self { body: Some(Body::File), ..self }
    }

    pub const fn gives(self, answer: Content) -> Self {
        Self { answer, ..self }
    }
}
