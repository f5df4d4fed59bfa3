//! Tests of a draft flow: the designer's test `call`, the test `chat` and the saved `dialogues`. All three use one `walk`.
//!
//! Nothing is stored: each request brings all that the customer has done so far. No step with an effect is performed.

mod call;
mod chat;
pub(crate) mod dialogues;
mod skipped;
mod speech;
mod walk;

use std::sync::Arc;
use std::time::Duration;

use tandem_api::routing::endpoint::{Endpoint, post};
use tandem_api::state::Api;
use tandem_center::flow::Flow;
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_settings::config::permissions::ADMINISTER;

use crate::errors;

/// Of a request. It has room for the largest flow and a long test.
const BODY_BYTES_MAX: usize = 20 << 20;

/// How long one test, or all saved dialogues of a flow, may take.
const TIMEOUT: Duration = Duration::from_secs(30);

pub(crate) static ROUTES: &[Endpoint] = &[
    post("/api/v1/flows/try", "A test of a flow: what a caller would hear", &call::tried)
        .named("tryFlow")
        .needs(ADMINISTER),
    post(
        "/api/v1/flows/try/speech",
        "Recognises a WAV file of at most 20 seconds and 2 MiB, for a test of a flow",
        &speech::recognized,
    )
    .named("tryFlowSpeech")
    .needs(ADMINISTER),
    post(
        "/api/v1/flows/try/chat",
        "A test chat with a flow: its replies, and their reasons",
        &chat::tried,
    )
    .named("tryFlowChat")
    .needs(ADMINISTER),
    post("/api/v1/flows/try/dialogues", "Runs the saved dialogues of a flow", &dialogues::tried)
        .named("tryFlowDialogues")
        .needs(ADMINISTER),
];

/// The flow under test, or its first error.
fn draft(api: &Api, text: &str) -> Result<Arc<Flow>, ErrorBody> {
    let around = api.backend.surroundings();
    Flow::parse_in("trial", text, &around.unwrap_or_default()).map(Arc::new).map_err(|errors| {
        let message = errors.first().map(ToString::to_string).unwrap_or_default();
        ErrorBody::new(ErrorCode::BadConfiguration, message)
    })
}

async fn in_time<T>(test: impl Future<Output = Result<T, ErrorBody>>) -> Result<T, ErrorBody> {
    tokio::time::timeout(TIMEOUT, test)
        .await
        .map_err(|_| errors::test_too_slow(TIMEOUT.as_secs()))?
}
