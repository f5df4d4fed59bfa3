//! Tickets, which stand in for the bearer token where a browser cannot send one, as in the address of an `<audio>` element.
//!
//! An address can be copied and logged, so a ticket does not contain the token, and admits only `GET` requests for one path.
//! It ends with its token, and each request checks the holder's session and rights as it would for the token.

use actix_web::http::Method;
use actix_web::{HttpRequest, web};
use serde::Deserialize;
use tandem_protocol::error::ErrorBody;
use tandem_protocol::token::Claims;

use super::credentials::{bearer, has_key};
use super::principal::Principal;
use super::tokens::{Standing, holder_of};
use crate::state::Api;

tandem_protocol::errors! {
    ticket_needs_person(): WrongRole, "an API key gets no ticket: send the key with each request", "API 密钥不能获取票据，请在每个请求中发送密钥";
    ticket_invalid(): NotLoggedIn, "the ticket is not valid for this request", "该票据不适用于此请求";
    pub(super) ticket_expired(): NotLoggedIn, "the ticket has expired: ask for a new one", "票据已过期，请重新获取";
}

/// The part of a query that has a ticket.
#[derive(Deserialize)]
struct WithTicket {
    ticket: String,
}

/// A ticket with which the sender of this request may get `path`.
pub fn issue(api: &Api, request: &HttpRequest, path: &str) -> Result<String, ErrorBody> {
    if has_key(request) {
        return Err(ticket_needs_person());
    }
    let said = api.key.read(&bearer(request), api.backend.now());
    Ok(api.key.seal(&purpose(&Method::GET, path), &said.map_err(|_| ticket_expired())?))
}

/// The ticket of a request, and what it is presented for.
#[derive(Clone)]
pub(super) struct Presented {
    ticket: String,
    purpose: String,
}

impl Presented {
    pub(super) fn by(request: &HttpRequest) -> Option<Self> {
        let query = web::Query::<WithTicket>::from_query(request.query_string()).ok()?;
        let purpose = purpose(request.method(), request.path());
        Some(Self { ticket: query.into_inner().ticket, purpose })
    }

    /// The person who got it, with their current role.
    pub(super) async fn holder(&self, api: &Api) -> Result<(Principal, Standing), ErrorBody> {
        let said = api.key.unseal::<(Claims, Option<String>)>(&self.purpose, &self.ticket);
        let (claims, mark) = said.ok_or_else(ticket_invalid)?;
        if claims.expires <= api.backend.now().0 / 1_000 {
            return Err(ticket_expired());
        }
        holder_of(api, claims, mark).await
    }
}

fn purpose(method: &Method, path: &str) -> String {
    format!("ticket {method} {path}")
}
