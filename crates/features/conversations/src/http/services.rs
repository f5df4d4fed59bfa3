//! What comes to a channel from outside by HTTP: the requests of its service, which its adapter judges, and web forms.

use std::borrow::Cow;

use actix_web::http::header::LOCATION;
use actix_web::http::{Method, StatusCode};
use actix_web::{HttpMessage as _, HttpRequest, HttpResponse, web};
use schemars::JsonSchema;
use serde_json::{Map, Value};
use tandem_api::data::submit::done;
use tandem_api::errors::bad_request;
use tandem_api::routing::answer::Text;
use tandem_api::routing::body::{FormBody, RawBody, whole_of};
use tandem_api::routing::endpoint::{Endpoint, get, post};
use tandem_api::state::Api;
use tandem_channel_api::Push;
use tandem_protocol::error::{ErrorBody, ErrorCode, Unavailable};
use tandem_store::files::StoredFile;

use super::BODY;
use super::visitors::{brought, configured, network};
use crate::command::{ChannelEvent, ConversationCommand, Received};
use crate::conversation::{MessageFile, Writer};
use crate::workers::channels::Channels;
use crate::{Conversations, check, is_mail_address};

/// Bytes of a service's request: the largest file in Base64.
const PUSH_BYTES_MAX: usize = 36 << 20;

pub(crate) static ROUTES: &[Endpoint] = &[
    get("/api/v1/channels/{id}/hook", "A request of a channel's service", &pushed).public(),
    post(
        "/api/v1/channels/{id}/hook",
        "A request of a channel's service, with a body in the service's own format",
        &pushed,
    )
    .named("postChannelHook")
    .public(),
    post(
        "/api/v1/channels/{id}/form",
        "A web form with `email` and `text`, as browsers send it or in JSON",
        &form,
    )
    .named("submitForm")
    .public(),
];

/// A form that a visitor has filled in. What they left out is empty.
#[derive(Debug)]
pub struct FormSubmission {
    /// Their name.
    pub name: String,
    /// Where answers go.
    pub email: String,
    /// Their phone number.
    pub phone: String,
    /// What it is about.
    pub subject: String,
    /// Their message.
    pub text: String,
    /// Its files, which are stored already.
    pub files: Vec<MessageFile>,
    /// A hash of the content. The same form counts once a day, since people click twice or reload the page.
    pub digest: String,
}

impl FormSubmission {
    /// Starts a conversation on a form channel.
    ///
    /// # Errors
    /// The message is empty or too long, or cannot be committed.
    pub async fn submit(self, api: &Api, channel: &str) -> Result<(), ErrorBody> {
        let Self { name, email, phone, subject, text, files, digest } = self;
        check(&text, &files)?;
        let [name, phone] =
            [name, phone].map(|typed| Some(typed).filter(|typed| !typed.is_empty()));
        let mut message = Received {
            id: format!("{} {digest}", api.backend.now().0 / 86_400_000),
            from: email.to_lowercase(),
            who: Writer { name, phone, ..Writer::default() },
            subject,
            text,
            files,
            ..Received::default()
        };
        // A form answers no flow's question.
        crate::secret_input::screen(None, channel, &mut message).await?;
        let entry = ConversationCommand::Hear {
            channel: channel.to_owned(),
            news: vec![ChannelEvent::Message(Box::new(message))],
            cursor: None,
        };
        done::<Conversations>(api, None, None, &entry).await.map(drop)
    }
}

/// Further fields are appended to the text.
struct FormFields;

impl JsonSchema for FormFields {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> Cow<'static, str> {
        "FormSubmission".into()
    }

    fn json_schema(_: &mut schemars::SchemaGenerator) -> schemars::Schema {
        let text = serde_json::json!({ "type": "string" });
        schemars::json_schema!({
            "title": "FormSubmission",
            "type": "object",
            "properties": { "email": text, "name": text, "phone": text, "subject": text, "text": text },
            "required": ["email"],
            "additionalProperties": text,
        })
    }
}

async fn pushed(
    api: web::Data<Api>,
    id: web::Path<String>,
    request: HttpRequest,
    RawBody(payload): RawBody,
) -> Result<Text, ErrorBody> {
    configured(&api, &id, |channel| channel.chat.is_none() && channel.form.is_none())?;
    let web::Query(query) =
        web::Query::from_query(request.query_string()).map_err(|error| bad_request(&error))?;
    let headers = request
        .headers()
        .iter()
        .filter_map(|(name, value)| Some((name.to_string(), value.to_str().ok()?.to_owned())));
    let body = whole_of(network(&api, &request), payload, (PUSH_BYTES_MAX, "a request")).await?;
    let push = Push {
        is_post: request.method() == Method::POST,
        query,
        headers: headers.collect(),
        body: body.to_vec(),
    };
    let answer =
        api.backend.running().map(Channels).ok_or(Unavailable::Witness)?.pushed(&id, push).await;
    let status = StatusCode::from_u16(answer.status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
    Ok(Text(
        HttpResponse::build(status)
            .content_type(answer.media_type)
            .insert_header(("X-Content-Type-Options", "nosniff"))
            .body(answer.body),
    ))
}

async fn form(
    api: web::Data<Api>,
    id: web::Path<String>,
    request: HttpRequest,
    body: FormBody<FormFields>,
) -> Result<Text, ErrorBody> {
    let thanks =
        configured(&api, &id, |channel| channel.form.is_some())?.form.and_then(|form| form.thanks);
    let body = brought(&api, &request, body.0, BODY).await?;
    let is_json = request.content_type() == "application/json";
    let mut fields: Vec<(String, String)> = if is_json {
        let fields: Map<_, _> =
            serde_json::from_slice(&body).map_err(|error| bad_request(&error))?;
        let text = |value: Value| value.as_str().map_or_else(|| value.to_string(), str::to_owned);
        fields
            .into_iter()
            .filter(|(_, value)| !value.is_null())
            .map(|(name, value)| (name, text(value)))
            .collect()
    } else if request.content_type().starts_with("multipart/") {
        return Err(ErrorBody::new(
            ErrorCode::BadRequest,
            "a form carries no files: leave out its enctype",
        ));
    } else {
        web::Query::from_query(&String::from_utf8_lossy(&body))
            .map_err(|error| bad_request(&error))?
            .0
    };
    fields.retain(|(_, value)| !value.trim().is_empty());
    let [email, name, phone, subject, text] =
        ["email", "name", "phone", "subject", "text"].map(|known| {
            let at = fields.iter().position(|(name, _)| name.eq_ignore_ascii_case(known))?;
            Some(fields.remove(at).1.trim().replace("\r\n", "\n"))
        });
    let Some(email) = email.filter(|address| is_mail_address(address)) else {
        return Err(ErrorBody::new(
            ErrorCode::BadRequest,
            "`email` is no mail address: go back, and correct it",
        ));
    };
    let text = text
        .into_iter()
        .chain(fields.iter().map(|(name, value)| format!("{name}: {value}")))
        .collect::<Vec<_>>()
        .join("\n");
    let [name, phone, subject] = [name, phone, subject].map(Option::unwrap_or_default);
    let (files, digest) = (Vec::new(), StoredFile::of(&body).hash);
    FormSubmission { name, email, phone, subject, text, files, digest }.submit(&api, &id).await?;
    Ok(Text(match thanks.filter(|_| !is_json) {
        Some(page) => HttpResponse::SeeOther().insert_header((LOCATION, page.as_str())).finish(),
        None => HttpResponse::Ok()
            .content_type("text/plain; charset=utf-8")
            .body("Thank you, we have your message. 谢谢，我们已收到您的留言。"),
    }))
}
