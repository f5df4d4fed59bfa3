//! The status of channels over HTTP, and administrators' tests of them.
//!
//! Every node gives the same answers: the status is in the records, and a test is a request in the log, which the node that
//! serves the channel answers.

use std::time::Duration;

use actix_web::web;
use schemars::JsonSchema;
use serde::Serialize;
use tandem_api::auth::who::Who;
use tandem_api::data::submit::{recorded, submit};
use tandem_api::routing::answer::Answer;
use tandem_api::routing::endpoint::{Endpoint, get, post};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::Page;
use tandem_api::state::Api;
use tandem_customers::permissions::ERASE_DATA;
use tokio::time::{Instant, sleep};

use crate::channel_status::{
    self, Change, ChannelError, ChannelState, ChannelStatus, ChannelTest, ChannelTestResult, Report,
};
use crate::errors;
use crate::permissions::MANAGE_CONVERSATIONS;
use crate::settings::{Channel, ChannelKind};
use crate::workers::channels::Channels;

/// How often the records are asked for the result of a test.
const POLL_EVERY: Duration = Duration::from_millis(100);

pub(crate) static ROUTES: &[Endpoint] = &[
    get("/api/v1/channels", "The channels, each with its status and last error", &list)
        .needs(MANAGE_CONVERSATIONS),
    post(
        "/api/v1/channels/{id}/test",
        "Checks a channel's account without sending a message",
        &test,
    )
    .needs(ERASE_DATA),
];

/// A channel and its status. A form has the status of the mailbox that answers it.
#[derive(Clone, Debug, Serialize, JsonSchema)]
struct ChannelView {
    /// Its id.
    id: String,
    /// Its name for people.
    name: String,
    /// What it is.
    kind: ChannelKind,
    /// Whether it works.
    state: ChannelState,
    /// Since when it has been failing, in Unix milliseconds.
    failing_since: Option<i64>,
    /// Why it is failing. If it is not, its most recent error.
    last_error: Option<ChannelError>,
}

/// The channel whose provider account this one depends on. A chat and a fax number need none.
fn account_of(channel: &Channel) -> Option<&str> {
    let id = channel.form.as_ref().map_or(&channel.id, |form| &form.answers_by);
    (channel.chat.is_none() && channel.fax.is_none()).then_some(id.as_str())
}

async fn list(api: web::Data<Api>) -> Answer<Page<ChannelView>> {
    let (channels, health) = match api.backend.running().map(Channels) {
        Some(channels) => (channels.all(), channels.health().await?),
        None => Default::default(),
    };
    let view = |channel: &Channel| {
        let health = account_of(channel).map(|id| health.get(id).cloned().unwrap_or_default());
        let health = health.as_ref();
        ChannelView {
            id: channel.id.to_string(),
            name: channel.name.clone().unwrap_or_else(|| channel.id.to_string()),
            kind: channel.kind(),
            state: health.map_or(ChannelState::Working, |health| health.state()),
            failing_since: health.and_then(|health| health.failing).map(|(since, _)| since),
            last_error: health.and_then(|health| health.last_error()).cloned(),
        }
    };
    Ok(Json(Page { items: channels.iter().map(view).collect(), next: None }))
}

async fn test(api: web::Data<Api>, who: Who, id: web::Path<String>) -> Answer<ChannelTest> {
    let channel = api.backend.running().map(Channels).and_then(|channels| channels.configured(&id));
    let channel = channel.ok_or_else(|| errors::channel_not_found(id))?;
    if let Some(fax) = &channel.fax {
        return Ok(Json(super::fax::test(fax).await));
    }
    let Some(account) = account_of(&channel) else {
        let detail = "the nodes serve this chat themselves; it needs no provider".to_owned();
        return Ok(Json(ChannelTest { result: ChannelTestResult::Passed, detail }));
    };
    let changes = vec![(account.to_owned(), Change::TestRequested)];
    let report = Report { node: api.backend.node().0, changes };
    let index = submit::<ChannelStatus>(&api, Some(&who.0), None, &report).await?;
    let (reader, deadline) =
        (recorded(&api, index).await?, Instant::now() + Channels::TEST_TIMEOUT);
    while Instant::now() < deadline {
        let account = account.to_owned();
        let health = reader.ask(move |from| channel_status::read(from, &account)).await?;
        if let Some((_, test)) = health.tested.filter(|(request, _)| *request >= index as i64) {
            return Ok(Json(test));
        }
        sleep(POLL_EVERY).await;
    }
    Err(errors::channel_test_timed_out())
}
