//! The sender of a request, as the router hands it to a handler.

use std::future::{Ready, ready};

use actix_web::dev::Payload;
use actix_web::{FromRequest, HttpMessage as _, HttpRequest};
use tandem_protocol::error::ErrorBody;

use crate::auth::principal::Principal;

/// The sender whom the router has admitted, with their role in the route's area.
#[derive(Clone, Debug)]
pub struct Who(pub Principal);

impl FromRequest for Who {
    type Error = ErrorBody;
    type Future = Ready<Result<Self, ErrorBody>>;

    fn from_request(request: &HttpRequest, _: &mut Payload) -> Self::Future {
        ready(request.extensions().get().cloned().ok_or_else(route_admits_nobody))
    }
}

/// Refuses a read-only API key.
pub fn require_writable(who: &Principal) -> Result<(), ErrorBody> {
    let key = who.key.as_ref().filter(|key| key.is_read_only);
    key.map_or(Ok(()), |key| Err(api_key_read_only(&key.name)))
}

tandem_protocol::errors! {
    pub route_admits_nobody(): Internal, "this route does not declare who may use it", "该接口未声明访问权限";
    api_key_read_only(name): WrongRole, "the API key \"{name}\" may only read", "API 密钥“{name}”为只读";
}
