//! The routes with which managers find and change leads. Each needs the right to plan the campaign.

use std::collections::BTreeSet;
use std::time::Duration;

use actix_web::web;
use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::principal::Principal;
use tandem_api::auth::who::Who;
use tandem_api::data::export::Table;
use tandem_api::data::jobs;
use tandem_api::data::records::{FileFormat, reader};
use tandem_api::data::submit::{done, submit};
use tandem_api::data::versions::require_version_7;
use tandem_api::routing::answer::{Answer, MaybeJob, Sheet};
use tandem_api::routing::body::{LongJson, json, whole};
use tandem_api::routing::endpoint::{Endpoint, get, post, put};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::{Page, rows};
use tandem_api::routing::time_filters;
use tandem_api::state::Api;
use tandem_customers::permissions::EDIT_CUSTOMERS;
use tandem_protocol::error::ErrorBody;
use tandem_store::Failure;

use super::export::LeadExport;
use super::filter::LeadFilter;
use super::job::{LeadChange, LeadChangeJob, LeadChangeReport};
use super::view::{self, LeadCustomer, LeadView, LeadViews};
use super::{LeadCommand, Managing, errors};
use crate::campaign;
use crate::errors::campaign_has_no_lead;
use crate::http::{BODY, CampaignQueues, now, planned};
use crate::leads::{self, LeadState};
use crate::lists::check_name_and_weight;
use crate::lists::plan::{self, LeadBody, Target};
use crate::permissions::MANAGE_CAMPAIGNS;
use crate::reports::http::Exports;
use crate::reports::readable::{Language, Wording};

/// How long a query may take.
const TIMEOUT: Duration = Duration::from_secs(120);

pub(crate) static ROUTES: &[Endpoint] = &[
    get("/api/v1/campaigns/{campaign}/leads", "The leads of a campaign that match a filter", &list)
        .named("findCampaignLeads")
        .needs(MANAGE_CAMPAIGNS),
    get("/api/v1/campaigns/{campaign}/lead-count", "How many leads match a filter", &count)
        .named("countCampaignLeads")
        .needs(MANAGE_CAMPAIGNS),
    get(
        "/api/v1/campaigns/{campaign}/lead-export",
        "The leads that match a filter, as a file that can be corrected and loaded again",
        &download,
    )
    .named("exportCampaignLeads")
    .needs(MANAGE_CAMPAIGNS),
    post(
        "/api/v1/campaigns/{campaign}/lead-changes",
        "Resets, moves or removes the leads that match a filter",
        &change,
    )
    .named("changeCampaignLeads")
    .needs(MANAGE_CAMPAIGNS),
    get("/api/v1/campaigns/{campaign}/leads/{lead}", "A lead with its customer", &one)
        .named("getCampaignLead")
        .needs(MANAGE_CAMPAIGNS),
    put(
        "/api/v1/campaigns/{campaign}/leads/{lead}",
        "Replaces a lead's name, numbers and fields",
        &edit,
    )
    .named("editCampaignLead")
    .needs(MANAGE_CAMPAIGNS),
    put("/api/v1/campaigns/{campaign}/lists/{list}/name", "Renames a list", &rename_list)
        .named("renameCampaignList")
        .needs(MANAGE_CAMPAIGNS),
    post(
        "/api/v1/campaigns/{campaign}/lists/{list}/removal",
        "Removes a list with its leads. It stays if a lead is in a call or has a callback",
        &remove_list,
    )
    .named("removeCampaignList")
    .needs(MANAGE_CAMPAIGNS),
    get(
        "/api/v1/campaigns/customer-leads",
        "A customer's 100 newest leads in your campaigns",
        &of_customer,
    )
    .named("listCustomerLeads")
    .needs(MANAGE_CAMPAIGNS),
];

/// Which page of leads.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct LeadSearchQuery {
    /// A `LeadFilter` as JSON.
    filter: Option<String>,
    /// The `next` of the previous page.
    after: Option<i64>,
    /// Rows: 100 by default, 1,000 at most.
    limit: Option<usize>,
}

/// Which leads to count.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct LeadCountQuery {
    /// A `LeadFilter` as JSON.
    filter: Option<String>,
}

/// Which leads to export.
#[derive(Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct LeadExportQuery {
    /// A `LeadFilter` as JSON.
    filter: Option<String>,
    /// The kind of file; CSV by default.
    format: FileFormat,
    /// For people: states, outcomes, results and reasons as words of this language. Without it they are codes.
    language: Option<Language>,
}

/// How to change leads.
#[derive(Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct LeadChangeQuery {
    /// A preview: only reports what would be changed.
    dry_run: bool,
    /// Answers 202 with the job as soon as it has started.
    background: bool,
    /// Different for each change, 1 to 64 bytes. A request that is repeated with the same id starts no second job.
    command: Option<String>,
}

/// Whose leads.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct CustomerLeadsQuery {
    /// The customer's id.
    customer: String,
}

/// How many leads match.
#[derive(Serialize, JsonSchema)]
struct LeadCount {
    /// The count.
    leads: i64,
    /// The names of the fields of each list's first leads, for further filters.
    fields: BTreeSet<String>,
}

/// A lead with its customer.
#[derive(Serialize, JsonSchema)]
struct LeadDetails {
    #[serde(flatten)]
    view: LeadView,
    /// Its customer, or two who share its number. Empty if you may not read customers.
    customers: Vec<LeadCustomer>,
}

/// A customer's place in a campaign.
#[derive(Serialize, JsonSchema)]
struct CustomerLead {
    /// The lead's number.
    number: i64,
    /// Its campaign.
    campaign: i64,
    /// The campaign's name.
    campaign_name: String,
    /// Its state.
    state: LeadState,
}

/// A list's name.
#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct CampaignListName {
    /// Up to 100 characters.
    name: String,
}

fn parse(api: &Api, filter: Option<&str>) -> Result<LeadFilter, ErrorBody> {
    let times = ["/called_from_ms", "/called_before_ms"];
    let filter = time_filters::in_json(api, filter.unwrap_or("{}").as_bytes(), &times)?;
    let filter: LeadFilter = tandem_api::routing::json::parse(&filter).map_err(|error| {
        errors::lead_filter_invalid(String::from_iter(error.message.chars().take(300)))
    })?;
    filter.check().map(|()| filter)
}

/// Reads from one snapshot of the rows.
async fn ask<T: Send + 'static>(
    api: &Api,
    question: impl FnOnce(&Connection) -> Result<T, Failure> + Send + 'static,
) -> Result<T, ErrorBody> {
    let records = reader(api).await?;
    let answer = records.ask_within(TIMEOUT, move |db| {
        let _snapshot = tandem_store::snapshot(db)?;
        match question(db) {
            Ok(answer) => Ok(Ok(answer)),
            Err(Failure::Refused(error) | Failure::Noted(error)) => Ok(Err(error)),
            Err(Failure::Store(error)) => Err(error),
        }
    });
    answer.await?
}

async fn execute(
    api: &Api,
    who: &Principal,
    id: Option<String>,
    command: LeadCommand,
) -> Result<i64, ErrorBody> {
    done::<Managing>(api, Some(who), id, &command).await
}

async fn list(
    api: web::Data<Api>,
    Who(who): Who,
    campaign: web::Path<i64>,
    query: web::Query<LeadSearchQuery>,
) -> Answer<Page<LeadView>> {
    let (campaign, now) = (planned(&api, &who, *campaign).await?, now(&api));
    let (filter, after, limit) =
        (parse(&api, query.filter.as_deref())?, query.after.unwrap_or(0), rows(query.limit));
    let found = ask(&api, move |db| {
        let mut views = LeadViews::new(db, &campaign, now);
        let numbers = filter.find(db, campaign.number, after, limit + 1)?.into_iter();
        Ok(numbers.map(|number| views.get(number)).collect::<rusqlite::Result<Vec<_>>>()?)
    });
    let found = found.await?.into_iter().flatten();
    Ok(Json(Page::of(found, limit, |view| view.lead.number.to_string())))
}

async fn count(
    api: web::Data<Api>,
    Who(who): Who,
    campaign: web::Path<i64>,
    query: web::Query<LeadCountQuery>,
) -> Answer<LeadCount> {
    let campaign = planned(&api, &who, *campaign).await?.number;
    let filter = parse(&api, query.filter.as_deref())?;
    let count = ask(&api, move |db| {
        let mut fields = BTreeSet::new();
        for (list, _) in filter.lists(db, campaign)? {
            let first = leads::select(db, "list = ?1 ORDER BY number LIMIT 50", [list])?;
            fields.extend(first.into_iter().flat_map(|lead| lead.fields.into_keys()));
        }
        Ok(LeadCount { leads: filter.count(db, campaign)?, fields })
    });
    Ok(Json(count.await?))
}

async fn download(
    api: web::Data<Api>,
    Who(who): Who,
    campaign: web::Path<i64>,
    query: web::Query<LeadExportQuery>,
) -> Result<Sheet, ErrorBody> {
    let (campaign, now) = (planned(&api, &who, *campaign).await?, now(&api));
    let (filter, format) = (parse(&api, query.filter.as_deref())?, query.format);
    let (number, wording) = (campaign.number, Wording::of(&api, query.language).await?);
    let leads = Box::new(LeadExport::new(campaign, filter, now, wording));
    let table = Table::survey(reader(&api).await?, leads).await?;
    let what = serde_json::json!({ "campaign": number, "leads": table.count() });
    submit::<Exports>(&api, Some(&who), None, &what.to_string()).await?;
    table.send(format.into(), "leads").await
}

async fn preview(
    api: &Api,
    campaign: i64,
    change: LeadChange,
) -> Result<MaybeJob<LeadChangeReport>, ErrorBody> {
    let now = now(api);
    Ok(MaybeJob::Done(ask(api, move |db| change.preview(db, campaign, now)).await?))
}

async fn change(
    api: web::Data<Api>,
    Who(who): Who,
    campaign: web::Path<i64>,
    query: web::Query<LeadChangeQuery>,
    payload: LongJson<LeadChange>,
) -> Result<MaybeJob<LeadChangeReport>, ErrorBody> {
    let campaign = planned(&api, &who, *campaign).await?.number;
    let times = ["/filter/called_from_ms", "/filter/called_before_ms"];
    let (payload, parse) = payload.into_parts();
    let body = time_filters::in_json(&api, &whole(&who, payload, BODY).await?, &times)?;
    let change = parse(&body)?;
    change.filter.check()?;
    if change.filter.outcomes.iter().any(|outcome| outcome.is_announced()) {
        require_version_7(&api).await?;
    }
    if let Some(to) = &change.to {
        planned(&api, &who, to.campaign).await?;
        to.name.iter().try_for_each(|name| check_name_and_weight(name, None, query.dry_run))?;
    }
    if query.dry_run {
        return preview(&api, campaign, change).await;
    }
    let filter = change.filter.clone();
    let total = ask(&api, move |db| Ok(filter.count(db, campaign)?)).await?;
    let command = LeadCommand::Change { campaign, change: Box::new(change), total };
    let job = execute(&api, &who, query.command.clone(), command).await?;
    jobs::answer::<LeadChangeJob>(&api, job, query.background).await
}

async fn details(
    api: &Api,
    who: &Principal,
    (campaign, lead): (i64, i64),
) -> Result<LeadDetails, ErrorBody> {
    let (reads_customers, now) = (who.may(EDIT_CUSTOMERS), now(api));
    ask(api, move |db| {
        let view = LeadViews::new(db, &campaign::require(db, campaign)?, now).get(lead)?;
        let view = view.ok_or_else(|| campaign_has_no_lead(lead))?;
        let customers = if reads_customers { view::customers(db, &view.lead)? } else { Vec::new() };
        Ok(LeadDetails { view, customers })
    })
    .await
}

async fn one(
    api: web::Data<Api>,
    Who(who): Who,
    path: web::Path<(i64, i64)>,
) -> Answer<LeadDetails> {
    let (campaign, lead) = *path;
    planned(&api, &who, campaign).await?;
    Ok(Json(details(&api, &who, (campaign, lead)).await?))
}

async fn edit(
    api: web::Data<Api>,
    Who(who): Who,
    path: web::Path<(i64, i64)>,
    payload: LongJson<LeadBody>,
) -> Answer<LeadDetails> {
    let (campaign, lead) = *path;
    let (zone, numbering) =
        (planned(&api, &who, campaign).await?.settings.time_zone, api.numbering());
    let body = json(&who, payload, BODY).await?;
    let before = details(&api, &who, (campaign, lead)).await?.view.lead;
    // Its list may have been loaded with numbers that no numbering plan has.
    let allow_unknown_numbers = body.phones.iter().all(|phone| before.phones.contains(phone));
    let data = ask(&api, move |db| {
        let target = Target {
            campaign,
            zone: &zone,
            numbering: &numbering,
            country_code: "",
            allow_unknown_numbers,
        };
        Ok(Box::new(plan::of_edit(db, target, lead, body)??))
    });
    execute(&api, &who, None, LeadCommand::Edit { campaign, lead, data: data.await? }).await?;
    Ok(Json(details(&api, &who, (campaign, lead)).await?))
}

async fn rename_list(
    api: web::Data<Api>,
    Who(who): Who,
    path: web::Path<(i64, i64)>,
    payload: LongJson<CampaignListName>,
) -> Answer<CampaignListName> {
    let (campaign, list) = *path;
    planned(&api, &who, campaign).await?;
    let CampaignListName { name } = json(&who, payload, BODY).await?;
    check_name_and_weight(&name, None, false)?;
    let name = name.trim().to_owned();
    execute(&api, &who, None, LeadCommand::RenameList { campaign, list, name: name.clone() })
        .await?;
    Ok(Json(CampaignListName { name }))
}

async fn remove_list(
    api: web::Data<Api>,
    Who(who): Who,
    path: web::Path<(i64, i64)>,
    query: web::Query<LeadChangeQuery>,
) -> Result<MaybeJob<LeadChangeReport>, ErrorBody> {
    let (campaign, list) = *path;
    planned(&api, &who, campaign).await?;
    if query.dry_run {
        return preview(&api, campaign, LeadChange::emptying(list)).await;
    }
    let job =
        execute(&api, &who, query.command.clone(), LeadCommand::RemoveList { campaign, list })
            .await?;
    jobs::answer::<LeadChangeJob>(&api, job, query.background).await
}

async fn of_customer(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<CustomerLeadsQuery>,
) -> Answer<Page<CustomerLead>> {
    who.require(EDIT_CUSTOMERS)?;
    let (scope, customer) = (CampaignQueues::of(&api, &who).await?, query.into_inner().customer);
    let page = ask(&api, move |db| {
        let mut items = Vec::new();
        for number in BTreeSet::from_iter(view::of_customer(db, &customer)?).into_iter().rev() {
            let Some(lead) = leads::get(db, number)? else { continue };
            let campaign = campaign::get(db, lead.campaign)?.filter(|of| scope.plans(&of.settings));
            items.extend(campaign.map(|of| CustomerLead {
                number,
                campaign: of.number,
                campaign_name: of.settings.name,
                state: lead.state,
            }));
        }
        items.truncate(rows(None));
        Ok(Page { items, next: None })
    });
    Ok(Json(page.await?))
}
