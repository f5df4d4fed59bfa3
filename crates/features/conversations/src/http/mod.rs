//! Conversations over HTTP: for desks here, for the visitors of a web chat in `visitors`, for services and forms in `services`.
//!
//! Who may do and see what is decided with the rows, by the queues that the directory gives a person. Who opens a conversation or
//! searches is written down before they are answered.

pub(crate) mod channel_status;
pub(crate) mod fax;
pub(crate) mod help_desk;
pub(crate) mod privacy;
pub(crate) mod services;
pub(crate) mod visitors;

use actix_web::web;
use schemars::JsonSchema;
use serde::Deserialize;
use tandem_api::auth::principal::Principal;
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::data::access_log::record_read;
use tandem_api::data::attachments::{download, require_attachable};
use tandem_api::data::records::normalise;
use tandem_api::data::submit::{EditQuery, done, reader};
use tandem_api::routing::answer::{Answer, Download};
use tandem_api::routing::body::{LongJson, json};
use tandem_api::routing::endpoint::{Endpoint, get, post};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::{Page, rows};
use tandem_api::state::Api;
use tandem_center::task::TaskId;
use tandem_center::{AgentId, Center, QueueId};
use tandem_customers::permissions::EDIT_CUSTOMERS;
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_settings::config::permissions::{READ_REPORTS, SUPERVISE_CALLS};
use tandem_store::search::Search;
use tandem_store::{Reader, Rules as _};

use crate::command::{
    ConversationAct, ConversationCommand, ConversationResult, ConversationVerb, ConversationsQuery,
    NewConversation, NewNotice, VisibleQueues,
};
use crate::conversation::{CALLER, ConversationDetail, CustomerHistory, InboxSetup, Writer};
use crate::figures::{ChannelFiguresQuery, TopicFigures, topics};
use crate::live::{LiveConversations, live};
use crate::permissions::{ANSWER_CONVERSATIONS, MANAGE_CONVERSATIONS};
use crate::query::{Viewer, place};
use crate::view::ConversationView;
use crate::{Conversations, errors, setup};

/// Bytes of a request: the longest text in Chinese, with all its characters escaped.
const BODY: (usize, &str) = (256 << 10, "a message");

pub(crate) static ROUTES: &[Endpoint] = &[
    get("/api/v1/conversations", "Lists and finds the conversations that you may see", &list)
        .needs(ANSWER_CONVERSATIONS),
    post("/api/v1/conversations", "Writes to a customer first", &begin).needs(ANSWER_CONVERSATIONS),
    get("/api/v1/conversations/setup", "The channels, and the canned answers", &of_inbox)
        .needs(ANSWER_CONVERSATIONS),
    get(
        "/api/v1/conversations/live",
        "The service level of conversations, and which each agent has",
        &on_floor,
    )
    .named("getLiveConversations")
    .needs(SUPERVISE_CALLS),
    get("/api/v1/conversations/{conversation}", "A conversation with its messages", &detail)
        .needs(ANSWER_CONVERSATIONS),
    post("/api/v1/conversations/{conversation}", "Does something with a conversation", &act)
        .needs(ANSWER_CONVERSATIONS),
    get("/api/v1/conversations/{conversation}/files/{hash}", "A file of a conversation", &file)
        .needs(ANSWER_CONVERSATIONS),
    post("/api/v1/notices", "Sends a notice", &notify)
        .named("sendNotice")
        .tagged("conversations")
        .needs(MANAGE_CONVERSATIONS),
    get("/api/v1/history", "The calls, conversations and work orders of a customer", &history)
        .named("getCustomerHistory")
        .tagged("customers")
        .needs(ANSWER_CONVERSATIONS),
    get(
        "/api/v1/reports/conversation-topics",
        "How many conversations have each label and result",
        &topic_report,
    )
    .named("getConversationTopics")
    .needs(READ_REPORTS),
];

/// Which messages.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct MessagesBefore {
    /// Those before this one.
    before: Option<i64>,
}

/// Whose history: one of these.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct HistoryQuery {
    /// Of who writes in this conversation.
    conversation: Option<i64>,
    /// Of the customer with this id.
    customer: Option<String>,
    /// Of who has this telephone number, in any notation.
    phone: Option<String>,
}

/// Since when the service level is counted.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct LiveConversationsQuery {
    /// In Unix milliseconds, usually the beginning of today. An earlier time than 48 hours ago counts as 48 hours ago.
    from: i64,
}

/// The queues that somebody serves or supervises.
async fn reach(api: &Api, who: &Principal) -> Result<VisibleQueues, ErrorBody> {
    Ok(tandem_api::auth::mailbox_access::heard_by(api, who)
        .await?
        .map(|queues| queues.into_iter().collect()))
}

/// Asks the records with somebody's rights, at one moment.
async fn ask<T: Send + 'static>(
    (api, who): (&Api, &Principal),
    records: Reader,
    question: impl FnOnce(&Viewer<'_>, &Search) -> rusqlite::Result<T> + Send + 'static,
) -> Result<T, ErrorBody> {
    let (search, reach, person) =
        (api.following.search(&records), reach(api, who).await?, who.agent.clone());
    let asked = move |from: &rusqlite::Connection| {
        let _moment = from.unchecked_transaction()?;
        question(&Viewer { from, person: &person, reach: &reach }, &search)
    };
    Ok(records.ask(asked).await?)
}

/// Writes down that somebody reads, and answers with records that have all that was acknowledged before.
async fn noted(api: &Api, who: &Principal, how: &str, about: String) -> Result<Reader, ErrorBody> {
    let entry = ConversationCommand::Read { how: how.to_owned(), about };
    record_read::<Conversations>(api, who, &entry).await
}

async fn position(api: &Api, number: i64) -> Option<usize> {
    read(&*api.backend, Freshness::Local, move |center| {
        center.task_position(TaskId::Conversation(number))
    })
    .await
    .ok()?
}

fn missing(number: i64) -> ErrorBody {
    errors::conversation_not_found(number)
}

async fn list(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<ConversationsQuery>,
) -> Answer<Page<ConversationView>> {
    let (limit, query) = (rows(query.limit), query.into_inner());
    if query.after.is_some() && query.place().is_none() {
        return Err(ErrorBody::new(ErrorCode::BadRequest, "invalid cursor in `after`"));
    }
    let records = match query.q.clone() {
        Some(question) => noted(&api, &who, "searched", question).await?,
        None => reader(&api, false).await?,
    };
    // One more tells whether there is a next page.
    let most = limit + usize::from(query.q.is_none());
    let found =
        ask((&api, &who), records, move |viewer, search| viewer.list(search, &query, most)).await?;
    let Page { items, next } = Page::of(found.into_iter(), limit, place);
    let items = items.into_iter().map(ConversationView::from).collect();
    Ok(Json(Page { items, next }))
}

async fn of_inbox(api: web::Data<Api>) -> Answer<InboxSetup> {
    let named = |center: &Center| {
        center
            .directory()
            .queues
            .iter()
            .map(|(id, of)| (id.to_string(), of.label.to_string()))
            .collect()
    };
    let queues = read(&*api.backend, Freshness::Local, named).await?;
    Ok(Json(InboxSetup { queues, ..reader(&api, false).await?.ask(setup::of_inbox).await? }))
}

async fn detail(
    api: web::Data<Api>,
    Who(who): Who,
    number: web::Path<i64>,
    query: web::Query<MessagesBefore>,
) -> Answer<ConversationDetail> {
    let number = number.into_inner();
    // A desk asks again with each message, and is not to wait for the log each time.
    let records = match api.waiting.has_looked(&who.agent, number) {
        true => reader(&api, false).await?,
        false => noted(&api, &who, "looked", number.to_string()).await?,
    };
    api.waiting.looks(&who.agent, number);
    let found =
        ask((&api, &who), records, move |viewer, _| viewer.detail(number, query.before)).await?;
    let found = found.ok_or_else(|| missing(number))?;
    Ok(Json(ConversationDetail { position: position(&api, number).await, ..found }))
}

async fn file(
    api: web::Data<Api>,
    Who(who): Who,
    path: web::Path<(i64, String)>,
) -> Result<Download, ErrorBody> {
    let (number, hash) = path.into_inner();
    let records = noted(&api, &who, "downloaded", format!("{number} {hash}")).await?;
    let found = ask((&api, &who), records, move |viewer, _| viewer.file(number, &hash)).await?;
    download(&api, found).await
}

/// Whether this person can download this file of a conversation.
pub(crate) async fn can_read_file(
    api: &Api,
    who: &Principal,
    number: i64,
    hash: String,
) -> Result<bool, ErrorBody> {
    if !who.may(ANSWER_CONVERSATIONS) {
        return Ok(false);
    }
    let records = reader(api, false).await?;
    Ok(ask((api, who), records, move |viewer, _| viewer.file(number, &hash)).await?.is_some())
}

async fn act(
    api: web::Data<Api>,
    Who(who): Who,
    number: web::Path<i64>,
    query: web::Query<EditQuery>,
    payload: LongJson<Box<ConversationAct>>,
) -> Answer<ConversationResult> {
    let (reach, act) = (reach(&api, &who).await?, json(&who, payload, BODY).await?);
    let taker = (act.verb == ConversationVerb::Take).then(|| who.agent.clone());
    let (agent, queue, verb) = (taker.or(act.agent.clone()), act.queue.clone(), act.verb);
    let reserves = move |center: &Center| {
        if let Some(name) = queue
            .filter(|name| QueueId::parse(name).ok().and_then(|id| center.queue(&id)).is_none())
        {
            return Err(format!("there is no queue {name}"));
        }
        let Some(name) = agent else { return Ok(false) };
        let agent = AgentId::parse(&name).ok().and_then(|id| center.agent(&id));
        match agent.map(|agent| agent.session.is_some()) {
            Some(false) if verb == ConversationVerb::Hand => Ok(true),
            Some(is_here)
                if is_here || !matches!(verb, ConversationVerb::Hand | ConversationVerb::Take) =>
            {
                Ok(false)
            }
            Some(_) | None => Err(format!("{name} is not signed in")),
        }
    };
    let reserves =
        read(&*api.backend, Freshness::Local, reserves).await?.map_err(ErrorBody::not_found)?;
    let target = Some((Conversations::NAME, *number));
    require_attachable(&api, &who, target, act.files.iter().map(|file| &file.hash)).await?;
    enter(
        &api,
        &who,
        query.0,
        &ConversationCommand::Act { number: number.into_inner(), act, reach, reserves },
    )
    .await
}

async fn begin(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<EditQuery>,
    payload: LongJson<Box<NewConversation>>,
) -> Answer<ConversationResult> {
    let new = json(&who, payload, BODY).await?;
    require_attachable(&api, &who, None, new.files.iter().map(|file| &file.hash)).await?;
    require_recipient(&api, &who, &new.channel, &new.to).await?;
    enter(&api, &who, query.0, &ConversationCommand::Begin(new)).await
}

async fn notify(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<EditQuery>,
    payload: LongJson<Box<NewNotice>>,
) -> Answer<ConversationResult> {
    let notice = json(&who, payload, BODY).await?;
    require_recipient(&api, &who, &notice.channel, &notice.to).await?;
    enter(&api, &who, query.0, &ConversationCommand::Notify(notice)).await
}

/// On most channels a customer has one open conversation, and a message to them joins it.
async fn require_recipient(
    api: &Api,
    who: &Principal,
    channel: &str,
    to: &str,
) -> Result<(), ErrorBody> {
    if reach(api, who).await?.is_none() {
        return Ok(());
    }
    let (records, channel, to) = (reader(api, true).await?, channel.to_owned(), to.to_owned());
    let may = ask((api, who), records, move |viewer, _| viewer.may_write_to(&channel, &to)).await?;
    if may { Ok(()) } else { Err(errors::recipient_in_other_queue()) }
}

async fn enter(
    api: &Api,
    who: &Principal,
    query: EditQuery,
    entry: &ConversationCommand,
) -> Answer<ConversationResult> {
    Ok(Json(done::<Conversations>(api, Some(who), query.command, entry).await?))
}

async fn history(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<HistoryQuery>,
) -> Answer<CustomerHistory> {
    let HistoryQuery { conversation, customer, mut phone } = query.into_inner();
    let conversation = conversation.or_else(|| phone.as_ref()?.strip_prefix(CALLER)?.parse().ok());
    let dialled = phone.clone();
    normalise(&api, &mut phone);
    let Some(about) =
        conversation.map(|number| number.to_string()).or(customer.clone()).or(phone.clone())
    else {
        return Err(ErrorBody::new(
            ErrorCode::BadRequest,
            "say `conversation`, `customer` or `phone`",
        ));
    };
    let records = noted(&api, &who, "history", about).await?;
    let timelines = tandem_customers::timeline::Timelines::of(&api, &who).await?;
    let archive = api.backend.archive();
    let found = ask((&api, &who), records, move |viewer, _| {
        let given = (Writer { customer, phone, ..Writer::default() }, String::new(), String::new());
        let whose = conversation.map_or(Ok(Some(given)), |number| viewer.writer(number))?;
        let Some(whose) = whose else { return Ok(None) };
        let found = archive.read(|| viewer.history(whose, &timelines, dialled.as_deref()))?;
        let is_suggested = conversation
            .map_or(Ok(false), |number| viewer.is_suggested(number, &found.value, &timelines))?;
        Ok(Some(CustomerHistory {
            is_suggested,
            older_missing: found.is_incomplete,
            ..found.value
        }))
    });
    let mut history = found.await?.ok_or_else(|| missing(conversation.unwrap_or_default()))?;
    if !who.may(EDIT_CUSTOMERS) {
        history.hide_details();
    }
    Ok(Json(history))
}

async fn on_floor(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<LiveConversationsQuery>,
) -> Answer<LiveConversations> {
    let (queues, from, now) = (reach(&api, &who).await?, query.from, api.backend.now().0 as i64);
    Ok(Json(reader(&api, false).await?.ask(move |db| live(db, &queues, from, now)).await?))
}

async fn topic_report(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<ChannelFiguresQuery>,
) -> Answer<Vec<TopicFigures>> {
    let (queues, period) = (reach(&api, &who).await?, (query.from, query.to));
    Ok(Json(reader(&api, false).await?.ask(move |db| topics(db, &queues, period)).await?))
}
