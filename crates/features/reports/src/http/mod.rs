//! Reports, appraisals and trends over HTTP. Every figure is of the sender's scope.

pub(crate) mod calls;
pub(crate) mod forecast;
pub(crate) mod tabs;

use std::collections::BTreeMap;

use actix_web::web;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::level::Level as _;
use tandem_api::auth::principal::Principal;
use tandem_api::auth::staff::Staff;
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::data::submit::{EditQuery, done, reader};
use tandem_api::routing::answer::Answer;
use tandem_api::routing::body::{LongJson, json, whole};
use tandem_api::routing::endpoint::{Endpoint, delete, get, post, put};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::{Page, rows};
use tandem_api::routing::time_filters;
use tandem_api::state::Api;
use tandem_conversations::settings::{Channel, ChannelKind};
use tandem_protocol::error::{ErrorBody, Unavailable};
use tandem_protocol::scope::Scope;
use tandem_protocol::words::Role;
use tandem_settings::config::permissions::{ADMINISTER, READ_REPORTS, REPORTS};
use tandem_workforce::attendance::Present;

use crate::appraisal::{self, Appraisal, AppraisalFormula};
use crate::asker::Asker;
use crate::command::ReportCommand;
use crate::definition::ReportDefinition;
use crate::mail_text::Names;
use crate::mailing::{self, REPORT_TIMEOUT};
use crate::numbers::NumbersOf;
use crate::run::{ReportContact, ReportResult, check_period};
use crate::saved::{self, Mailing, SavedReport, StoredReport};
use crate::trends::{self, Trends};
use crate::{DAY_MS, Reports, ensure, errors, months};

const BODY: (usize, &str) = (64 << 10, "a report");
const TREND_HOURS_MAX: i64 = 31 * 24;

pub(crate) static ROUTES: &[Endpoint] = &[
    post("/api/v1/reports/run", "Computes a report over all channels", &run)
        .named("runReport")
        .needs(READ_REPORTS)
        .only_reads(),
    post(
        "/api/v1/reports/contacts",
        "The contacts that count for the first measure of a report, the newest first",
        &contacts,
    )
    .named("listReportContacts")
    .needs(READ_REPORTS)
    .only_reads(),
    get("/api/v1/reports/choices", "The names of the values of dimensions", &choices)
        .needs(READ_REPORTS),
    get(
        "/api/v1/reports/saved",
        "Your saved reports and the shared ones; for administrators, also all that are mailed",
        &list,
    )
    .named("listSavedReports")
    .needs(READ_REPORTS),
    post("/api/v1/reports/saved", "Saves a new report", &create)
        .named("createSavedReport")
        .needs(READ_REPORTS),
    put("/api/v1/reports/saved/{report}", "Changes a saved report", &change)
        .named("changeSavedReport")
        .needs(READ_REPORTS),
    delete("/api/v1/reports/saved/{report}", "Deletes a saved report", &remove)
        .named("deleteSavedReport")
        .needs(READ_REPORTS),
    post("/api/v1/reports/saved/{report}/mail", "Mails a saved report now", &mail)
        .named("mailSavedReport")
        .needs(READ_REPORTS),
    get(
        "/api/v1/reports/appraisal",
        "The appraisal of people and teams; for agents, their own",
        &appraise,
    )
    .named("getAppraisal")
    .for_any_person(REPORTS),
    put("/api/v1/reports/appraisal", "Changes the weights of the appraisal", &set_formula)
        .named("setAppraisalFormula")
        .needs(READ_REPORTS),
    post(
        "/api/v1/reports/appraisal/close",
        "Makes the appraisal of a past month final",
        &close_month,
    )
    .named("closeAppraisalMonth")
    .needs(READ_REPORTS),
    post(
        "/api/v1/reports/appraisal/reopen",
        "Lets a closed month follow the records again",
        &reopen_month,
    )
    .named("reopenAppraisalMonth")
    .needs(ADMINISTER),
    get("/api/v1/reports/trends", "Topics, places and words that are rising", &rising)
        .named("getTrends")
        .needs(READ_REPORTS),
];

/// A report with its period.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct ReportRequest {
    /// What it shows.
    report: ReportDefinition,
    /// Contacts that began at or after, in Unix milliseconds. An ISO 8601 date or time works too.
    from: i64,
    /// And before, in the same forms.
    to: i64,
    /// The time zone of days and months; by default the centre's, or else UTC.
    zone: Option<String>,
}

impl ReportRequest {
    async fn read(api: &Api, who: &Principal, payload: LongJson<Self>) -> Result<Self, ErrorBody> {
        let (payload, parse) = payload.into_parts();
        let body = whole(who, payload, BODY).await?;
        parse(&time_filters::in_json(api, &body, &["/from", "/to"])?)
    }
}

/// Which page.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct ReportContactsQuery {
    /// The number of rows, 1,000 at most; 100 by default.
    limit: Option<usize>,
    /// The `next` of the previous page.
    after: Option<String>,
}

/// In which language.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct ReportChoicesQuery {
    /// `zh`, or else English.
    language: Option<String>,
}

/// What a report can be filtered by, and mailed through.
#[derive(Debug, Serialize, JsonSchema)]
struct ReportChoices {
    /// For each dimension, the names of its known values. Under `field` are the fields of work orders, and under
    /// `field:NAME` the choices of one.
    names: BTreeMap<String, BTreeMap<String, String>>,
    /// The ids of the mail channels.
    mailboxes: Vec<String>,
}

/// Which report a command was about.
#[derive(Debug, Serialize, JsonSchema)]
struct SavedReportId {
    /// The id of a report that was saved; otherwise 0.
    id: i64,
}

/// The period of an appraisal.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct AppraisalQuery {
    /// Its beginning, in Unix milliseconds; 30 days before its end by default.
    from: Option<i64>,
    /// Its end; now by default.
    to: Option<i64>,
}

/// A calendar month.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct AppraisalMonth {
    /// Its first moment, in Unix milliseconds.
    from: i64,
    /// The first moment of the next one.
    to: i64,
    /// Its time zone; by default the centre's, or else UTC.
    zone: Option<String>,
}

/// Which trends.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct TrendsQuery {
    /// Of the last so many hours, 744 at most; 24 by default.
    hours: Option<i64>,
}

async fn asker(api: &Api, who: &Principal, zone: Option<&str>) -> Result<Asker, ErrorBody> {
    asker_knowing(api, who, zone, Staff::within(api, &Scope::Everybody).await?).await
}

/// For figures without names, which every live floor polls. Only a lead's own people are needed for them.
async fn counter(api: &Api, who: &Principal, zone: Option<&str>) -> Result<Asker, ErrorBody> {
    let staff = match who.scope() {
        Scope::Everybody => Staff::default(),
        scope @ Scope::Only(_) => Staff::within(api, &scope).await?,
    };
    asker_knowing(api, who, zone, staff).await
}

async fn asker_knowing(
    api: &Api,
    who: &Principal,
    zone: Option<&str>,
    staff: Staff,
) -> Result<Asker, ErrorBody> {
    let asker =
        Asker::new(who.scope(), staff, api.time_zone(zone)?, api.backend.now().0.cast_signed());
    let asker =
        Asker { numbering: tandem_api::data::records::dial_plan(api).await?.numbering, ..asker };
    Ok(match api.backend.running().filter(|_| who.role.has(READ_REPORTS)) {
        Some(node) => asker.supervising(&who.agent, &node.in_force().config),
        None => asker,
    })
}

async fn command(
    api: &Api,
    who: &Principal,
    edit: EditQuery,
    command: ReportCommand,
) -> Answer<SavedReportId> {
    Ok(Json(SavedReportId { id: done::<Reports>(api, Some(who), edit.command, &command).await? }))
}

fn mailboxes(api: &Api) -> Vec<String> {
    let in_force = api.backend.running().map(|node| node.in_force());
    let channels = in_force.iter().flat_map(|of| of.config.all::<Channel>());
    channels
        .filter(|channel| channel.kind() == ChannelKind::Mail)
        .map(|channel| channel.id.to_string())
        .collect()
}

async fn run(
    api: web::Data<Api>,
    Who(who): Who,
    payload: LongJson<ReportRequest>,
) -> Answer<ReportResult> {
    let ReportRequest { report, from, to, zone } = ReportRequest::read(&api, &who, payload).await?;
    let (asker, records) = (counter(&api, &who, zone.as_deref()).await?, reader(&api, true).await?);
    Ok(Json(
        records.ask_within(REPORT_TIMEOUT, move |db| asker.run(db, &report, (from, to))).await??,
    ))
}

async fn contacts(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<ReportContactsQuery>,
    payload: LongJson<ReportRequest>,
) -> Answer<Page<ReportContact>> {
    let ReportRequest { report, from, to, .. } = ReportRequest::read(&api, &who, payload).await?;
    report.check().and_then(|()| check_period((from, to)))?;
    let cursor = |text: &String| {
        text.split_once('.').and_then(|(at, key)| Some((at.parse().ok()?, key.to_owned())))
    };
    let before = query
        .after
        .as_ref()
        .map(|text| cursor(text).ok_or_else(errors::report_cursor_invalid))
        .transpose()?;
    let (asker, limit, records) =
        (asker(&api, &who, None).await?, rows(query.limit), reader(&api, true).await?);
    let found = records.ask_within(REPORT_TIMEOUT, move |db| {
        asker.contacts(db, (&report, report.measures[0]), ((from, to), before), limit + 1)
    });
    Ok(Json(Page::of(found.await?.into_iter(), limit, |of| {
        format!("{}.{}.{}", of.at, of.source, of.id)
    })))
}

async fn choices(
    api: web::Data<Api>,
    query: web::Query<ReportChoicesQuery>,
) -> Answer<ReportChoices> {
    let (staff, in_force) = (
        Staff::within(&api, &Scope::Everybody).await?,
        api.backend.running().map(|node| node.in_force()),
    );
    let is_chinese = query.language.as_deref() == Some("zh");
    let objects =
        read(&*api.backend, Freshness::Local, |center| center.published().objects.clone()).await?;
    let names = reader(&api, false)
        .await?
        .ask(move |db| {
            let config = in_force.as_ref().map(|of| &of.config);
            let mut names = Names::read(db, &staff, (config, &*objects), is_chinese)?.by_dimension;
            let labels = tandem_conversations::report_labels::in_use(db)?.into_iter();
            names.insert("label".to_owned(), labels.map(|label| (label.clone(), label)).collect());
            Ok(names)
        })
        .await?;
    Ok(Json(ReportChoices { names, mailboxes: mailboxes(&api) }))
}

async fn list(api: web::Data<Api>, Who(who): Who) -> Answer<Vec<StoredReport>> {
    let records = reader(&api, true).await?;
    Ok(Json(
        records
            .ask(move |db| saved::seen_by(db, &who.agent, who.role == Role::Administrator))
            .await?,
    ))
}

async fn save(
    api: &Api,
    who: &Principal,
    id: Option<i64>,
    edit: EditQuery,
    payload: LongJson<SavedReport>,
) -> Answer<SavedReportId> {
    let report = Box::new(json(who, payload, BODY).await?);
    report.check()?;
    // Erasing a customer would not find their number there.
    let has_number = report.report.filters.keys().any(|name| NumbersOf::named(name).is_some());
    ensure(!has_number, errors::report_number_not_saved)?;
    if let Some(channel) = report.schedule.as_ref().map(|schedule| &schedule.channel) {
        ensure(mailboxes(api).contains(channel), || {
            errors::report_mailbox_unknown(format_args!("{channel:.64}"))
        })?;
    }
    let next = report
        .schedule
        .as_ref()
        .map(|schedule| schedule.next(api.backend.now().0.cast_signed()))
        .transpose()?;
    command(api, who, edit, ReportCommand::Save { id, report, next }).await
}

async fn create(
    api: web::Data<Api>,
    Who(who): Who,
    edit: web::Query<EditQuery>,
    payload: LongJson<SavedReport>,
) -> Answer<SavedReportId> {
    save(&api, &who, None, edit.0, payload).await
}

async fn change(
    api: web::Data<Api>,
    Who(who): Who,
    id: web::Path<i64>,
    edit: web::Query<EditQuery>,
    payload: LongJson<SavedReport>,
) -> Answer<SavedReportId> {
    save(&api, &who, Some(*id), edit.0, payload).await
}

async fn remove(
    api: web::Data<Api>,
    Who(who): Who,
    id: web::Path<i64>,
    edit: web::Query<EditQuery>,
) -> Answer<SavedReportId> {
    command(&api, &who, edit.0, ReportCommand::Delete(*id)).await
}

async fn mail(
    api: web::Data<Api>,
    Who(who): Who,
    id: web::Path<i64>,
    edit: web::Query<EditQuery>,
) -> Answer<SavedReportId> {
    let report = *id;
    let found =
        reader(&api, true).await?.ask(move |db| saved::those(db, "id = ?1", [report])).await?.pop();
    let found = found
        .filter(|of| of.owner == who.agent || who.role == Role::Administrator)
        .ok_or_else(|| errors::report_not_found(report))?;
    let node = api.backend.running().ok_or(Unavailable::Store)?;
    let mail = Ok(mailing::write(&*node, found, api.backend.now().0.cast_signed()).await?);
    command(&api, &who, edit.0, ReportCommand::Mail(Mailing { report, turn: None, mail })).await
}

async fn appraise(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<AppraisalQuery>,
) -> Answer<Appraisal> {
    let asker = asker(&api, &who, None).await?;
    let (now, to) = (asker.now, query.to.unwrap_or(asker.now));
    let period = (query.from.unwrap_or(to.saturating_sub(30 * DAY_MS).max(0)), to);
    let present =
        read(&*api.backend, Freshness::Local, move |center| Present::of(center, now)).await?;
    let records = reader(&api, true).await?;
    let mut found = records
        .ask_within(REPORT_TIMEOUT, move |db| appraisal::of(db, &asker, period, &present))
        .await??;
    if !who.role.has(READ_REPORTS) {
        found.teams.clear();
    }
    Ok(Json(found))
}

async fn set_formula(
    api: web::Data<Api>,
    Who(who): Who,
    edit: web::Query<EditQuery>,
    payload: LongJson<AppraisalFormula>,
) -> Answer<SavedReportId> {
    let formula = json(&who, payload, BODY).await?;
    command(&api, &who, edit.0, ReportCommand::SetFormula(formula)).await
}

async fn close_month(
    api: web::Data<Api>,
    Who(who): Who,
    edit: web::Query<EditQuery>,
    payload: LongJson<AppraisalMonth>,
) -> Answer<SavedReportId> {
    let AppraisalMonth { from, to, zone } = json(&who, payload, BODY).await?;
    let asker = asker(&api, &who, zone.as_deref()).await?;
    let (now, records) = (asker.now, reader(&api, true).await?);
    let present =
        read(&*api.backend, Freshness::Local, move |center| Present::of(center, now)).await?;
    let month = records
        .ask_within(REPORT_TIMEOUT, move |db| months::read(db, &asker, (from, to), &present))
        .await??;
    command(&api, &who, edit.0, ReportCommand::CloseMonth(month)).await
}

async fn reopen_month(
    api: web::Data<Api>,
    Who(who): Who,
    edit: web::Query<EditQuery>,
    payload: LongJson<AppraisalMonth>,
) -> Answer<SavedReportId> {
    let AppraisalMonth { from, to, .. } = json(&who, payload, BODY).await?;
    check_period((from, to))?;
    command(&api, &who, edit.0, ReportCommand::ReopenMonth(from, to)).await
}

async fn rising(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<TrendsQuery>,
) -> Answer<Trends> {
    let (hours, scope, now) =
        (query.hours.unwrap_or(24), who.scope(), api.backend.now().0.cast_signed());
    ensure((1..=TREND_HOURS_MAX).contains(&hours), || {
        errors::trend_hours_invalid(TREND_HOURS_MAX)
    })?;
    let records = reader(&api, true).await?;
    Ok(Json(
        records.ask_within(REPORT_TIMEOUT, move |db| trends::of(db, &scope, hours, now)).await?,
    ))
}
