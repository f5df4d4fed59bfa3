//! Lets a handler use other routes of its own node, in the name of whoever sent its request.
//!
//! No socket is used, so neither HTTPS nor the listening address matters. Each request passes the router, with its
//! permissions and its audit.

use actix_service::{IntoServiceFactory as _, Service as _, ServiceFactory as _};
use actix_web::body::to_bytes;
use actix_web::dev::AppConfig;
use actix_web::http::header::{
    ACCEPT_ENCODING, CONTENT_ENCODING, CONTENT_LENGTH, CONTENT_TYPE, HeaderValue,
};
use actix_web::web::{Bytes, Data};
use actix_web::{App, HttpRequest};
use reqwest::StatusCode;
use tandem_api::state::Api;
use tokio::sync::{mpsc, oneshot};

use crate::server::router;

type Answer = (StatusCode, Bytes);

/// A channel to a router, which runs until every copy of this is dropped.
#[derive(Clone, Debug)]
pub(super) struct InProcess(mpsc::Sender<(reqwest::Request, oneshot::Sender<Answer>)>);

impl InProcess {
    pub(super) fn start(api: Data<Api>, original: HttpRequest) -> Self {
        let (sender, mut requests) =
            mpsc::channel::<(reqwest::Request, oneshot::Sender<Answer>)>(1);
        actix_web::rt::spawn(async move {
            let features = api.config.features;
            let app =
                App::new().app_data(api).configure(|config| router::configure(config, features));
            let Ok(router) = app.into_factory().new_service(AppConfig::default()).await else {
                return;
            };
            while let Some((request, reply)) = requests.recv().await {
                let Some(request) = on_behalf_of(&original, &request) else { continue };
                let response = match router.call(request).await {
                    Ok(response) => response.into_parts().1,
                    Err(error) => error.error_response(),
                };
                let status = StatusCode::from_u16(response.status().as_u16());
                if let (Ok(status), Ok(body)) = (status, to_bytes(response.into_body()).await) {
                    let _gone = reply.send((status, body));
                }
            }
        });
        Self(sender)
    }

    pub(super) async fn ask(&self, request: reqwest::Request) -> Option<Answer> {
        let (reply, answer) = oneshot::channel();
        self.0.send((request, reply)).await.ok()?;
        answer.await.ok()
    }
}

/// A JSON request with the credentials and the address of the original.
fn on_behalf_of(original: &HttpRequest, request: &reqwest::Request) -> Option<actix_http::Request> {
    let body = request.body().and_then(reqwest::Body::as_bytes).unwrap_or_default();
    let mut inner: actix_http::Request = actix_http::Request::with_payload(body.to_vec().into());
    let (head, url) = (inner.head_mut(), request.url());
    let query = url.query().map(|query| format!("?{query}")).unwrap_or_default();
    head.method = request.method().as_str().parse().ok()?;
    head.uri = format!("{}{query}", url.path()).parse().ok()?;
    head.peer_addr = original.peer_addr();
    head.headers = original.headers().clone();
    head.headers.remove("idempotency-key");
    head.headers.remove(ACCEPT_ENCODING);
    head.headers.remove(CONTENT_ENCODING);
    head.headers.insert(CONTENT_LENGTH, body.len().into());
    head.headers.insert(CONTENT_TYPE, HeaderValue::from_static("application/json"));
    Some(inner)
}
