//! Sending, previewing and cancelling faxes over HTTP. They are read as the messages of their conversations.

use std::sync::Arc;

use actix_web::{HttpResponse, web};
use tandem_api::auth::principal::Principal;
use tandem_api::auth::who::Who;
use tandem_api::data::attachments::require_attachable;
use tandem_api::data::submit::{EditQuery, done, reader};
use tandem_api::routing::answer::{Answer, Download};
use tandem_api::routing::body::{LongJson, json};
use tandem_api::routing::endpoint::{Endpoint, post};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_fax::{Composer, Cover, pdf};
use tandem_host::Host;
use tandem_modem_api::PAGES_MAX;
use tandem_protocol::error::{ErrorBody, Unavailable};
use tandem_store::files::FILE_BYTES_MAX;
use tokio::sync::Semaphore;

use super::{BODY, noted, reach};
use crate::channel_status::{ChannelTest, ChannelTestResult};
use crate::command::ConversationResult;
use crate::conversation::SUBJECT;
use crate::errors;
use crate::fax::{ERASED_WHOLE, FaxCommand, Faxes, NewFax};
use crate::permissions::ANSWER_CONVERSATIONS;
use crate::settings::FaxChannel;
use crate::setup::ChannelSettings;
use crate::workers::fax::compose;

/// Previews that are drawn at once, each with a file in memory. The others wait.
static PREVIEWS: Semaphore = Semaphore::const_new(2);

pub(crate) static ROUTES: &[Endpoint] = &[
    post("/api/v1/faxes", "Sends a fax", &send)
        .named("sendFax")
        .tagged("conversations")
        .needs(ANSWER_CONVERSATIONS),
    post("/api/v1/faxes/preview", "The pages that a fax would have", &preview)
        .named("previewFax")
        .tagged("conversations")
        .needs(ANSWER_CONVERSATIONS)
        .media_types(&["application/pdf"]),
    post("/api/v1/faxes/{message}/cancel", "Stops a fax that is queued or being sent", &cancel)
        .named("cancelFax")
        .tagged("conversations")
        .needs(ANSWER_CONVERSATIONS),
];

/// Reads a fax that this person may send, and puts its number into the normal form.
async fn checked(
    api: &Api,
    who: &Principal,
    payload: LongJson<NewFax>,
) -> Result<(Box<NewFax>, Arc<dyn Host>), ErrorBody> {
    let mut fax = Box::new(json(who, payload, BODY).await?);
    let id = fax.channel.clone();
    let channel = reader(api, true).await?.ask(move |db| ChannelSettings::read(db, &id)).await?;
    fax.to = fax.check(channel)?.1;
    let node = api.backend.running().ok_or(Unavailable::Stopping)?;
    if !node.can_fax_to(&fax.to) {
        return Err(errors::fax_number_not_allowed(&fax.to));
    }
    let target = fax.conversation.map(|number| (SUBJECT, number));
    require_attachable(api, who, target, fax.files.iter().map(|file| &file.hash)).await?;
    Ok((fax, node))
}

async fn send(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<EditQuery>,
    payload: LongJson<NewFax>,
) -> Answer<ConversationResult> {
    let (mut fax, _) = checked(&api, &who, payload).await?;
    if reader(&api, false).await?.ask(tandem_store::cluster_version).await? < ERASED_WHOLE {
        fax.order = None;
    }
    let command = FaxCommand::Send { fax, reach: reach(&api, &who).await? };
    Ok(Json(done::<Faxes>(&api, Some(&who), query.0.command, &command).await?))
}

async fn preview(
    api: web::Data<Api>,
    Who(who): Who,
    payload: LongJson<NewFax>,
) -> Result<Download, ErrorBody> {
    let (new, node) = checked(&api, &who, payload).await?;
    // It shows the files, so it is in the access log like a download.
    let hashes: Vec<&str> = new.files.iter().map(|file| &*file.hash).collect();
    noted(&api, &who, "previewed", hashes.join(" ")).await?;
    let (mut fax, _turn) = (new.to_fax(), PREVIEWS.acquire().await);
    fax.message.agent = Some(who.agent);
    let pages = compose::pages(&*node, &new.channel, &new.to, &fax).await?;
    Ok(Download(HttpResponse::Ok().content_type("application/pdf").body(pdf::write(pages))))
}

async fn cancel(
    api: web::Data<Api>,
    Who(who): Who,
    message: web::Path<i64>,
    query: web::Query<EditQuery>,
) -> Answer<ConversationResult> {
    let command = FaxCommand::Cancel { message: *message, reach: reach(&api, &who).await? };
    Ok(Json(done::<Faxes>(&api, Some(&who), query.0.command, &command).await?))
}

/// The test of a fax channel draws a cover page with its header.
pub(super) async fn test(channel: &FaxChannel) -> ChannelTest {
    let drawn = async {
        let mut composer = Composer::new(PAGES_MAX, FILE_BYTES_MAX)?;
        composer.introduce(Some(&Cover::default()), "").await?;
        composer.finish(&channel.header).await
    };
    let (result, detail) = match drawn.await {
        Ok(_) => {
            (ChannelTestResult::Passed, "this node can draw pages; no call was made".to_owned())
        }
        Err(error) => (ChannelTestResult::Failed, compose::refusal(error).message),
    };
    ChannelTest { result, detail }
}
