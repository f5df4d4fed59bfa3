//! The one place that admits a request: it enforces what the route declares, before the handler runs.
//!
//! A route that declares nothing admits nobody. Handlers check only what depends on the request's content, such as its scope.

use std::future::{Ready, ready};

use actix_web::body::BoxBody;
use actix_web::dev::{Payload, ServiceRequest, ServiceResponse};
use actix_web::middleware::Next;
use actix_web::{FromRequest, HttpMessage as _, HttpRequest, web};
use tandem_center::RecordingId;
use tandem_protocol::error::ErrorBody;
use tandem_protocol::words::Role;

use crate::access::Viewer;
use crate::credentials::has_key;
use crate::endpoint::{Authorization, Endpoint};
use crate::principal::Principal;
use crate::rights::of_request;
use crate::shared::Api;
use crate::up_to_date;

tandem_protocol::errors! {
    route_admits_nobody(): Internal, "this route does not declare who may use it", "该接口未声明访问权限";
    api_key_read_only(name): WrongRole, "the API key \"{name}\" may only read", "API 密钥“{name}”为只读";
}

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

/// A refusal is a response, so that the audit log sees it.
pub(crate) async fn enforce(
    endpoint: &Endpoint,
    request: ServiceRequest,
    next: Next<BoxBody>,
) -> Result<ServiceResponse, actix_web::Error> {
    match admit(endpoint, request.request()).await {
        Ok(()) => next.call(request).await,
        Err(refusal) => Ok(request.error_response(refusal)),
    }
}

/// Refuses a read-only API key.
pub(crate) fn require_writable(who: &Principal) -> Result<(), ErrorBody> {
    let key = who.key.as_ref().filter(|key| key.is_read_only);
    key.map_or(Ok(()), |key| Err(api_key_read_only(&key.name)))
}

async fn admit(endpoint: &Endpoint, request: &HttpRequest) -> Result<(), ErrorBody> {
    if endpoint.authorization == Authorization::Nobody {
        return Err(route_admits_nobody());
    }
    if endpoint.authorization == Authorization::Monitoring {
        return crate::metrics_access::admit(request).await;
    }
    if endpoint.authorization == Authorization::Public {
        return Ok(());
    }
    let api = request.app_data::<web::Data<Api>>().ok_or_else(route_admits_nobody)?;
    if !endpoint.describes_node {
        // A command needs a majority anyway, unless it dials an emergency number.
        let is_command = endpoint.authorization == Authorization::PersonOrService;
        if has_key(request) && !is_command {
            up_to_date::require(api).await?;
        } else {
            up_to_date::wait(api).await?;
        }
    }
    let Some((area, least)) = endpoint.authorization.level() else { return Ok(()) };
    let who = Who(of_request(request).await?.0.in_area(area));
    // It is the sender's turn until the request is dropped.
    let turn = api.guests.turn(&who.0.agent).await?;
    request.extensions_mut().insert(turn);
    let role = who.0.role_in(area);
    request.extensions_mut().insert(role);
    if let Some(action) = endpoint.recording_action
        && (Role::Agent..least).contains(&role)
        && let id = RecordingId(request.match_info().query("id").into())
        && id.call().is_some()
    {
        return Err(Viewer::new(api, &who, request).refused(action, &id).await);
    }
    who.0.require_level(area, least)?;
    if endpoint.writes {
        require_writable(&who.0)?;
    }
    request.extensions_mut().insert(who);
    Ok(())
}

#[cfg(test)]
mod tests {
    use actix_web::test::TestRequest;

    use super::*;
    use crate::endpoint::get;

    #[tokio::test]
    async fn a_route_without_a_declaration_admits_nobody() {
        let request = TestRequest::default().to_http_request();
        let route = get("/new", "", &crate::routes::healthz);
        assert_eq!(admit(&route, &request).await, Err(route_admits_nobody()));
        assert_eq!(admit(&route.public(), &request).await, Ok(()));
        assert_eq!(Who::extract(&request).await.err(), Some(route_admits_nobody()));
    }
}
