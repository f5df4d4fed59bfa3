//! The one place that admits a request: it enforces what the route declares, before the handler runs.
//!
//! A route that declares nothing admits nobody. Handlers check only what depends on the request's content, such as its scope.

use actix_web::body::BoxBody;
use actix_web::dev::{ServiceRequest, ServiceResponse};
use actix_web::middleware::Next;
use actix_web::{HttpMessage as _, HttpRequest, web};
use tandem_api::auth::credentials::has_key;
use tandem_api::auth::recording_access::Viewer;
use tandem_api::auth::tokens::of_request;
use tandem_api::auth::up_to_date;
use tandem_api::auth::who::{Who, require_writable, route_admits_nobody};
use tandem_api::routing::endpoint::{Authorization, Endpoint};
use tandem_api::state::Api;
use tandem_center::RecordingId;
use tandem_protocol::error::ErrorBody;
use tandem_protocol::words::Role;

use crate::server::state::ServerApi as _;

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

async fn admit(endpoint: &Endpoint, request: &HttpRequest) -> Result<(), ErrorBody> {
    if endpoint.authorization == Authorization::Nobody {
        return Err(route_admits_nobody());
    }
    if endpoint.authorization == Authorization::Monitoring {
        return crate::server::metrics_access::admit(request).await;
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
    // The request holds one of the sender's slots until it is dropped.
    let turn = api.state().guests.turn(&who.0.agent).await?;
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
    use actix_web::FromRequest as _;
    use actix_web::test::TestRequest;

    use super::*;
    use tandem_api::routing::endpoint::get;

    #[tokio::test]
    async fn a_route_without_a_declaration_admits_nobody() {
        let request = TestRequest::default().to_http_request();
        let route = get("/new", "", &crate::routes::monitoring::status::healthz);
        assert_eq!(admit(&route, &request).await, Err(route_admits_nobody()));
        assert_eq!(admit(&route.public(), &request).await, Ok(()));
        assert_eq!(Who::extract(&request).await.err(), Some(route_admits_nobody()));
    }
}
