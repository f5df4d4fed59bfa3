//! The route that uploads a file to be attached.

use actix_web::{HttpRequest, web};
use tandem_api::auth::who::Who;
use tandem_api::data::attachments::store;
use tandem_api::routing::answer::Answer;
use tandem_api::routing::body::{RawBody, whole};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_store::files::{FILE_BYTES_MAX, StoredFile};

use crate::errors;

/// `POST /api/v1/files`.
pub(crate) async fn upload(
    api: web::Data<Api>,
    Who(who): Who,
    request: HttpRequest,
    RawBody(payload): RawBody,
) -> Answer<StoredFile> {
    let said = request
        .headers()
        .get("content-length")
        .and_then(|of| of.to_str().ok()?.parse::<usize>().ok());
    if said > Some(FILE_BYTES_MAX) {
        return Err(errors::attachment_too_large(FILE_BYTES_MAX));
    }
    let content = whole(&who, payload, (FILE_BYTES_MAX, "a file")).await?;
    Ok(Json(store(&api, &who, content).await?))
}
