//! What handlers return. Each type is both a response and its description in OpenAPI.

use std::marker::PhantomData;

use actix_web::body::BoxBody;
use actix_web::error::JsonPayloadError;
use actix_web::http::header::{ContentType, LOCATION};
use actix_web::{HttpRequest, HttpResponse, HttpResponseBuilder, Responder};
use schemars::JsonSchema;
use serde::Serialize;
use tandem_protocol::error::ErrorBody;
use tandem_store::jobs::JobView;

use crate::routing::json::Json;
use crate::routing::signature::{Content, Described, documented};

/// The media type of a workbook.
pub const XLSX: &str = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet";

/// The result of most handlers.
pub type Answer<T> = Result<Json<T>, ErrorBody>;

impl<T: JsonSchema> Described for Json<T> {
    const CONTENT: Content = Content::Json(documented::<T>());
}

impl<T: Serialize> Responder for Json<T> {
    type Body = BoxBody;

    fn respond_to(self, _: &HttpRequest) -> HttpResponse {
        json_response(serde_json::to_vec(&self.0))
    }
}

fn json_response(body: serde_json::Result<Vec<u8>>) -> HttpResponse {
    match body {
        Ok(body) => HttpResponse::Ok().insert_header(ContentType::json()).body(body),
        Err(error) => HttpResponse::from_error(JsonPayloadError::Serialize(error)),
    }
}

/// JSON with headers or cookies of its own.
#[derive(Debug)]
pub struct WithHeaders<T>(HttpResponse, PhantomData<T>);

impl<T: Serialize> WithHeaders<T> {
    pub fn new(response: &mut HttpResponseBuilder, value: &T) -> Self {
        Self(response.json(value), PhantomData)
    }

    /// For a status without a body, such as 304.
    pub fn without_body(response: &mut HttpResponseBuilder) -> Self {
        Self(response.finish(), PhantomData)
    }
}

impl<T: JsonSchema> Described for WithHeaders<T> {
    const CONTENT: Content = Json::<T>::CONTENT;
}

impl<T> Responder for WithHeaders<T> {
    type Body = BoxBody;

    fn respond_to(self, _: &HttpRequest) -> HttpResponse {
        self.0
    }
}

/// The answer of a route that can leave its work to a job.
#[derive(Debug)]
pub enum MaybeJob<T, Started = JobView> {
    /// 200: the work is done.
    Done(T),
    /// 202: the job with this id goes on.
    Started(i64, Box<Started>),
}

impl<T: JsonSchema, Started: JsonSchema> Described for MaybeJob<T, Started> {
    const CONTENT: Content =
        Content::Job { done: documented::<T>(), started: documented::<Started>() };
}

impl<T: Serialize, Started: Serialize> Responder for MaybeJob<T, Started> {
    type Body = BoxBody;

    fn respond_to(self, _: &HttpRequest) -> HttpResponse {
        match self {
            Self::Done(result) => json_response(serde_json::to_vec(&result)),
            Self::Started(id, job) => {
                let location = (LOCATION, format!("/api/v1/jobs/{id}"));
                HttpResponse::Accepted().insert_header(location).json(job)
            }
        }
    }
}

impl Described for &'static str {
    const CONTENT: Content = Content::Text;
}

/// Declares answers whose response the handler builds itself.
macro_rules! responses {
    ($($(#[$comment:meta])* $name:ident: $content:expr;)*) => {$(
        $(#[$comment])*
        #[derive(Debug)]
        pub struct $name(pub HttpResponse);

        impl Described for $name {
            const CONTENT: Content = $content;
        }

        impl Responder for $name {
            type Body = BoxBody;

            fn respond_to(self, _: &HttpRequest) -> HttpResponse {
                self.0
            }
        }
    )*};
}

responses! {
    /// A file or a stream. The route declares its [media types](crate::routing::endpoint::Endpoint::media_types) if it knows them.
    Download: Content::File(&["*/*"]);
    /// Comma-separated values, or a workbook.
    Sheet: Content::File(&["text/csv", XLSX]);
    /// Plain text.
    Text: Content::Text;
    /// JSON that is described elsewhere, such as a schema.
    Document: Content::Document;
    /// The response that opens a WebSocket.
    WebSocket: Content::WebSocket;
    /// 204.
    NoContent: Content::Nothing;
}

impl Default for NoContent {
    fn default() -> Self {
        Self(HttpResponse::NoContent().finish())
    }
}
