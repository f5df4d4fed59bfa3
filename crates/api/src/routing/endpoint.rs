//! How a route is declared: its path, its summary, its handler, and who may use it. The routes are listed elsewhere.
//!
//! What it takes and gives follows from the handler's [signature](crate::routing::signature).

use std::any::Any;

use actix_web::dev::Payload;
use actix_web::{HttpRequest, Route, web};
use tandem_center::recordings::Action;
use tandem_protocol::words::Role;
pub use tandem_settings::config::permissions::{Area, Permission};
use tandem_settings::config::permissions::{PHONE, WATCH_SYSTEM};

use crate::auth::staff::preset;
use crate::routing::signature::{Body, Content, Handler, Input, Response, SchemaOf};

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
    /// See [`Self::describes_node()`].
    pub describes_node: bool,
    /// See [`Self::stores_answer()`].
    pub stores_answer: bool,
    /// What it does to the recording in its path, whose own access log then also has the refusals.
    pub recording_action: Option<Action>,
    /// For each parameter of its path, whether it is an integer.
    integers: &'static [bool],
    pub query: Option<SchemaOf>,
    pub body: Option<Body>,
    pub answer: Content,
    handler: &'static (dyn Any + Send + Sync),
    call: fn(&'static dyn Any, HttpRequest, Payload) -> Response,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Method {
    Get,
    Post,
    Delete,
    Put,
    Patch,
}

impl Method {
    /// As OpenAPI writes it.
    pub fn name(self) -> &'static str {
        match self {
            Self::Get => "get",
            Self::Post => "post",
            Self::Delete => "delete",
            Self::Put => "put",
            Self::Patch => "patch",
        }
    }
}

/// How a request is authenticated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Authorization {
    /// The default: every request is refused.
    Nobody,
    /// Nothing, or something that OpenAPI cannot describe.
    Public,
    /// A person or an API key with this permission.
    Permission(Permission),
    /// A program on this machine, or a person or an API key that may watch the whole system.
    Monitoring,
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
    pub fn level(self) -> Option<(Area, Role)> {
        match self {
            Self::Permission(permission) => {
                let (area, least) = permission.level();
                Some((area, preset(least)))
            }
            Self::Monitoring => Self::Permission(WATCH_SYSTEM).level(),
            Self::Person(area) => Some((area, Role::Handler)),
            Self::PersonOrService => Some((PHONE, Role::Service)),
            Self::Nobody | Self::Public | Self::TokenOrCookie | Self::Visitor | Self::Partner => {
                None
            }
        }
    }
}

pub const fn get<A, H: Handler<A>>(
    path: &'static str,
    summary: &'static str,
    handler: &'static H,
) -> Endpoint {
    Endpoint::new(Method::Get, path, summary, handler)
}

pub const fn post<A, H: Handler<A>>(
    path: &'static str,
    summary: &'static str,
    handler: &'static H,
) -> Endpoint {
    Endpoint::new(Method::Post, path, summary, handler)
}

pub const fn delete<A, H: Handler<A>>(
    path: &'static str,
    summary: &'static str,
    handler: &'static H,
) -> Endpoint {
    Endpoint::new(Method::Delete, path, summary, handler)
}

pub const fn put<A, H: Handler<A>>(
    path: &'static str,
    summary: &'static str,
    handler: &'static H,
) -> Endpoint {
    Endpoint::new(Method::Put, path, summary, handler)
}

pub const fn patch<A, H: Handler<A>>(
    path: &'static str,
    summary: &'static str,
    handler: &'static H,
) -> Endpoint {
    Endpoint::new(Method::Patch, path, summary, handler)
}

impl Endpoint {
    const fn new<A, H: Handler<A>>(
        method: Method,
        path: &'static str,
        summary: &'static str,
        handler: &'static H,
    ) -> Self {
        let writes = !matches!(method, Method::Get);
        let mut endpoint = Self {
            method,
            path,
            summary,
            name: None,
            tag: None,
            authorization: Authorization::Nobody,
            writes,
            describes_node: false,
            stores_answer: matches!(method, Method::Put | Method::Patch | Method::Delete),
            recording_action: None,
            integers: &[],
            query: None,
            body: None,
            answer: H::CONTENT,
            handler,
            call: H::call,
        };
        let mut inputs = H::INPUTS;
        while let [input, rest @ ..] = inputs {
            match *input {
                Input::Path(integers) => endpoint.integers = integers,
                Input::Query(query) => endpoint.query = Some(query),
                Input::Body(body) if writes => endpoint.body = Some(body),
                // OpenAPI gives a GET no body, though a WebSocket's frames arrive as one.
                Input::Body(_) | Input::Context => (),
            }
            inputs = rest;
        }
        endpoint
    }

    /// Its handler, for the router.
    pub fn route(&self) -> Route {
        let route = match self.method {
            Method::Get => web::get(),
            Method::Post => web::post(),
            Method::Delete => web::delete(),
            Method::Put => web::put(),
            Method::Patch => web::patch(),
        };
        let (handler, call) = (self.handler, self.call);
        route.to(move |request, payload: web::Payload| call(handler, request, payload.into_inner()))
    }

    /// The names of its path's parameters, each with whether it is an integer.
    pub fn path_parameters(&self) -> impl Iterator<Item = (&'static str, bool)> {
        let names =
            self.path.split('/').filter_map(|part| part.split_once('{')?.1.strip_suffix('}'));
        names.zip(self.integers.iter().copied().chain(std::iter::repeat(false)))
    }

    pub const fn needs(self, permission: Permission) -> Self {
        self.authorized_by(Authorization::Permission(permission))
    }

    pub const fn for_any_person(self, area: Area) -> Self {
        self.authorized_by(Authorization::Person(area))
    }

    pub const fn for_people_and_services(self) -> Self {
        self.authorized_by(Authorization::PersonOrService)
    }

    pub const fn public(self) -> Self {
        self.authorized_by(Authorization::Public)
    }

    /// For a query that needs a body.
    pub const fn only_reads(self) -> Self {
        Self { writes: false, ..self }
    }

    /// For what an operator asks of a node in trouble. It is answered even while the node is behind the others.
    pub const fn describes_node(self) -> Self {
        Self { describes_node: true, ..self }
    }

    /// Takes `Idempotency-Key`, as every PUT, PATCH and DELETE does. A POST that is one command of a feature takes
    /// [`EditQuery`](crate::data::submit::EditQuery) instead. The handler still runs twice if a repetition overtakes the first request, or
    /// a node fails before it has stored the answer, so that must do no harm.
    pub const fn stores_answer(self) -> Self {
        Self { stores_answer: true, ..self }
    }

    /// For a request with a password, of which not even a hash is to be stored.
    pub const fn never_stores_answer(self) -> Self {
        Self { stores_answer: false, ..self }
    }

    pub const fn acts_on_recording(self, action: Action) -> Self {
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

    /// The media types of the file that its handler answers.
    pub const fn media_types(self, media_types: &'static [&'static str]) -> Self {
        assert!(matches!(self.answer, Content::File(_)), "the handler answers no file");
        Self { answer: Content::File(media_types), ..self }
    }
}
