//! The routes with which planners add and watch sources, and set a campaign's notice.

use std::collections::{BTreeMap, BTreeSet};

use actix_web::web;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::principal::Principal;
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::data::submit::{EditQuery, done, reader};
use tandem_api::routing::answer::Answer;
use tandem_api::routing::body::{LongJson, json};
use tandem_api::routing::endpoint::{Endpoint, delete, get, post, put};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_campaigns::campaign::Campaign;
use tandem_campaigns::lists::{check_name_and_weight, planned};
use tandem_campaigns::permissions::MANAGE_CAMPAIGNS;
use tandem_conversations::conversation::{InboxChannel, InboxTemplate};
use tandem_conversations::setup::of_inbox;
use tandem_protocol::error::ErrorBody;
use tandem_protocol::scope::Scope;

use crate::command::{FollowUp, FollowUpCommand};
use crate::context::Context;
use crate::filling::{self, SourcePreview};
use crate::notice::{self, UnreachedNotice, UnreachedNoticeStatus};
use crate::postgres::{self, DatabaseTable};
use crate::source::{ListSource, SourceOrigin};
use crate::status::{self, ListSourceStatus};
use crate::{errors, records};

const BODY: (usize, &str) = (32 << 10, "a request");

const NOTICE_PATH: &str = "/api/v1/campaigns/{campaign}/unreached-notice";

pub(crate) static ROUTES: &[Endpoint] = &[
    get(
        "/api/v1/campaigns/{campaign}/sources",
        "The sources of a campaign's lists, and what fails",
        &list,
    )
    .named("listCampaignSources")
    .needs(MANAGE_CAMPAIGNS),
    post("/api/v1/campaigns/{campaign}/sources", "Adds a list that is filled from a source", &add)
        .named("addCampaignSource")
        .needs(MANAGE_CAMPAIGNS),
    post(
        "/api/v1/campaigns/{campaign}/sources/preview",
        "What a source would add to a campaign",
        &preview,
    )
    .named("previewCampaignSource")
    .needs(MANAGE_CAMPAIGNS),
    put(
        "/api/v1/campaigns/{campaign}/sources/{list}",
        "Stops a source, or resumes it and tries again what has failed",
        &change,
    )
    .named("changeCampaignSource")
    .needs(MANAGE_CAMPAIGNS),
    get(
        NOTICE_PATH,
        "The message for people who were not reached, and how many got it",
        &show_notice,
    )
    .named("getUnreachedNotice")
    .needs(MANAGE_CAMPAIGNS),
    put(NOTICE_PATH, "Sets the message for people who are not reached from now on", &put_notice)
        .named("setUnreachedNotice")
        .needs(MANAGE_CAMPAIGNS),
    delete(NOTICE_PATH, "Stops writing to people who are not reached", &delete_notice)
        .named("deleteUnreachedNotice")
        .needs(MANAGE_CAMPAIGNS),
    get("/api/v1/follow-up/choices", "What sources and notices can name", &choices)
        .named("getFollowUpChoices")
        .needs(MANAGE_CAMPAIGNS),
    get(
        "/api/v1/follow-up/databases/{database}/tables",
        "The tables and views of a configured database",
        &tables,
    )
    .named("listDatabaseTables")
    .needs(MANAGE_CAMPAIGNS),
];

/// A list that is filled from a source.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct NewListSource {
    /// The list's name, up to 100 characters. Only a preview needs none.
    #[serde(default)]
    name: String,
    /// The list's share of the campaign's calls, from 1 to 1,000; 1 by default.
    weight: Option<u32>,
    /// What is read.
    from: SourceOrigin,
    /// Reads again after so many seconds, 5 to 86,400. Without it, the source is read once.
    every_seconds: Option<u32>,
    /// The evidence of consent for rows that have no column or field for it.
    consent: Option<String>,
    /// Also loads numbers that their country's numbering plan does not have.
    #[serde(default)]
    allow_unknown_numbers: bool,
    /// Reads nothing until it is resumed.
    #[serde(default)]
    stopped: bool,
}

/// A change of a source.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct ListSourceChange {
    /// Whether it adds no further leads. Results are still written back.
    stopped: bool,
}

/// The sources of a campaign.
#[derive(Serialize, JsonSchema)]
struct ListSources {
    /// The oldest first.
    sources: Vec<ListSourceStatus>,
}

/// What sources and notices can name.
#[derive(Serialize, JsonSchema)]
struct FollowUpChoices {
    /// The ids of the databases that you may use.
    databases: Vec<String>,
    /// The types of work orders that are not confidential.
    order_types: Vec<OrderTypeChoice>,
    /// The queues that you supervise.
    queues: BTreeSet<String>,
    /// The SMS and mail channels.
    channels: Vec<InboxChannel>,
    /// The templates.
    templates: Vec<InboxTemplate>,
}

/// A type of work orders.
#[derive(Serialize, JsonSchema)]
struct OrderTypeChoice {
    id: String,
    name: Option<String>,
    name_zh: Option<String>,
}

/// What a database's user may read.
#[derive(Serialize, JsonSchema)]
struct DatabaseTables {
    /// By schema and name.
    tables: Vec<DatabaseTable>,
}

fn context(api: &Api, who: &Principal) -> Context {
    let without_node = || Context {
        now: api.backend.now().0 as i64,
        numbering: api.numbering(),
        databases: BTreeMap::new(),
        callers: BTreeSet::new(),
    };
    api.backend.running().map_or_else(without_node, |node| Context::of_person(&*node, who))
}

/// The queues that somebody supervises, and whether there may be others.
async fn queues(api: &Api, who: &Principal) -> Result<(BTreeSet<String>, bool), ErrorBody> {
    if let Scope::Only(only) = who.scope() {
        return Ok((only.shown_queues().cloned().collect(), true));
    }
    let queues = read(&*api.backend, Freshness::Local, move |center| {
        (center.directory().queues.keys().map(ToString::to_string).collect(), false)
    });
    Ok(queues.await?)
}

/// Checks a new source, and tries it out.
async fn checked(
    api: &Api,
    who: &Principal,
    campaign: &Campaign,
    new: NewListSource,
) -> Result<ListSource, ErrorBody> {
    let NewListSource { mut from, every_seconds, consent, allow_unknown_numbers, .. } = new;
    if let SourceOrigin::MissedCalls(from) = &mut from {
        let (own, is_limited) = queues(api, who).await?;
        if let Some(queue) = from.queues.iter().find(|queue| !own.contains(*queue)) {
            return Err(errors::source_queue_unknown(queue));
        }
        if from.queues.is_empty() && is_limited {
            from.queues.extend(own);
        }
    }
    let source = ListSource { from, every_seconds, consent, allow_unknown_numbers };
    source.check(&campaign.settings)?;
    filling::try_out(&reader(api, true).await?, &context(api, who), &source).await?;
    Ok(source)
}

async fn execute(
    api: &Api,
    who: &Principal,
    id: Option<String>,
    command: FollowUpCommand,
) -> Result<i64, ErrorBody> {
    done::<FollowUp>(api, Some(who), id, &command).await
}

async fn sources(api: &Api, campaign: Campaign) -> Result<Vec<ListSourceStatus>, ErrorBody> {
    Ok(reader(api, false).await?.ask(move |db| status::of_campaign(db, &campaign)).await?)
}

async fn one(api: &Api, campaign: Campaign, list: i64) -> Answer<ListSourceStatus> {
    let found = sources(api, campaign).await?.into_iter().find(|source| source.list == list);
    Ok(Json(found.ok_or_else(|| errors::source_not_found(list))?))
}

async fn list(api: web::Data<Api>, Who(who): Who, campaign: web::Path<i64>) -> Answer<ListSources> {
    let campaign = planned(&api, &who, *campaign).await?;
    Ok(Json(ListSources { sources: sources(&api, campaign).await? }))
}

async fn add(
    api: web::Data<Api>,
    Who(who): Who,
    campaign: web::Path<i64>,
    query: web::Query<EditQuery>,
    payload: LongJson<NewListSource>,
) -> Answer<ListSourceStatus> {
    let campaign = planned(&api, &who, *campaign).await?;
    let new = json(&who, payload, BODY).await?;
    check_name_and_weight(&new.name, new.weight, false)?;
    let (name, weight, stopped) =
        (new.name.trim().to_owned(), new.weight.unwrap_or(1), new.stopped);
    let source = Box::new(checked(&api, &who, &campaign, new).await?);
    let command =
        FollowUpCommand::AddSource { campaign: campaign.number, name, weight, source, stopped };
    let list = execute(&api, &who, query.into_inner().command, command).await?;
    one(&api, campaign, list).await
}

async fn preview(
    api: web::Data<Api>,
    Who(who): Who,
    campaign: web::Path<i64>,
    payload: LongJson<NewListSource>,
) -> Answer<SourcePreview> {
    let campaign = planned(&api, &who, *campaign).await?;
    let source = checked(&api, &who, &campaign, json(&who, payload, BODY).await?).await?;
    execute(&api, &who, None, FollowUpCommand::Preview { campaign: campaign.number }).await?;
    let preview =
        filling::preview(&reader(&api, false).await?, &context(&api, &who), &campaign, &source)
            .await?;
    Ok(Json(preview))
}

async fn change(
    api: web::Data<Api>,
    Who(who): Who,
    path: web::Path<(i64, i64)>,
    payload: LongJson<ListSourceChange>,
) -> Answer<ListSourceStatus> {
    let (campaign, list) = path.into_inner();
    let campaign = planned(&api, &who, campaign).await?;
    let ListSourceChange { stopped } = json(&who, payload, BODY).await?;
    execute(
        &api,
        &who,
        None,
        FollowUpCommand::StopSource { campaign: campaign.number, list, stopped },
    )
    .await?;
    one(&api, campaign, list).await
}

async fn notice_status(api: &Api, campaign: i64) -> Answer<UnreachedNoticeStatus> {
    let status = reader(api, false).await?.ask(move |db| notice::status(db, campaign)).await?;
    Ok(Json(status))
}

async fn show_notice(
    api: web::Data<Api>,
    Who(who): Who,
    campaign: web::Path<i64>,
) -> Answer<UnreachedNoticeStatus> {
    notice_status(&api, planned(&api, &who, *campaign).await?.number).await
}

async fn put_notice(
    api: web::Data<Api>,
    Who(who): Who,
    campaign: web::Path<i64>,
    payload: LongJson<UnreachedNotice>,
) -> Answer<UnreachedNoticeStatus> {
    let campaign = planned(&api, &who, *campaign).await?.number;
    let notice = Some(json(&who, payload, BODY).await?);
    execute(&api, &who, None, FollowUpCommand::SetNotice { campaign, notice }).await?;
    notice_status(&api, campaign).await
}

async fn delete_notice(
    api: web::Data<Api>,
    Who(who): Who,
    campaign: web::Path<i64>,
) -> Answer<UnreachedNoticeStatus> {
    let campaign = planned(&api, &who, *campaign).await?.number;
    execute(&api, &who, None, FollowUpCommand::SetNotice { campaign, notice: None }).await?;
    notice_status(&api, campaign).await
}

async fn choices(api: web::Data<Api>, Who(who): Who) -> Answer<FollowUpChoices> {
    let records = reader(&api, false).await?;
    let (types, mut inbox) =
        records.ask(|db| Ok((records::order_types(db)?, of_inbox(db)?))).await?;
    inbox.channels.retain(|channel| notice::can_send(channel.kind));
    let types = types.into_iter().filter(|kind| !kind.confidential);
    Ok(Json(FollowUpChoices {
        databases: context(&api, &who).databases.into_keys().collect(),
        order_types: types
            .map(|of| OrderTypeChoice { id: of.id.into(), name: of.name, name_zh: of.name_zh })
            .collect(),
        queues: queues(&api, &who).await?.0,
        channels: inbox.channels,
        templates: inbox.templates,
    }))
}

async fn tables(
    api: web::Data<Api>,
    Who(who): Who,
    database: web::Path<String>,
) -> Answer<DatabaseTables> {
    let mut client = postgres::connect(&context(&api, &who), &database).await?;
    Ok(Json(DatabaseTables { tables: postgres::tables(&mut client, None).await? }))
}
