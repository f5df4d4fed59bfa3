//! The routes of opt-outs, and the export of the do-not-call list.

use actix_web::web;
use jiff::Timestamp;
use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::who::Who;
use tandem_api::data::export::Table;
use tandem_api::data::records::dial_plan;
use tandem_api::data::submit::{done, reader, submit};
use tandem_api::routing::answer::{Answer, Sheet};
use tandem_api::routing::body::{LongJson, json};
use tandem_api::routing::endpoint::{Endpoint, get, post};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_center::CallId;
use tandem_customers::http::outside_number;
use tandem_protocol::error::ErrorBody;
use tandem_store::sheets::{Format, Head, Page, Source};
use tandem_store::{Failure, all, of_json};

use super::person::Person;
use super::{CallPurpose, OptOutCommand, OptOuts};
use crate::do_not_call::{self, BETWEEN, DoNotCallEntry, is_e164, scope};
use crate::http::BODY;
use crate::http::do_not_call::{normal, range};
use crate::numbers::Numbers;
use crate::permissions::{MANAGE_CAMPAIGNS, WORK_IN_CAMPAIGNS};
use crate::reports::http::Exports;
use crate::reports::readable::{Language, Wording};

tandem_protocol::errors! {
    opt_out_dismissal_forbidden(): WrongRole,
        "an opt-out covers every team's campaigns, so only a manager of all teams may dismiss it",
        "退订适用于所有团队的活动，因此只有可管理全部团队的人员才能忽略";
}

pub(crate) static ROUTES: &[Endpoint] = &[
    post(
        "/api/v1/campaigns/calls/{id}/opt-out",
        "Puts all numbers of the person in a call on the do-not-call list",
        &opt_out,
    )
    .named("optOutInCall")
    .needs(WORK_IN_CAMPAIGNS)
    .stores_answer(),
    get(
        "/api/v1/campaigns/opt-outs",
        "The opt-outs that flows took without a usable number",
        &unmatched,
    )
    .named("listUnmatchedOptOuts")
    .needs(MANAGE_CAMPAIGNS),
    post(
        "/api/v1/campaigns/opt-outs/{id}",
        "Gives the opt-out of a call its number, or dismisses it",
        &resolve,
    )
    .named("resolveOptOut")
    .needs(MANAGE_CAMPAIGNS)
    .stores_answer(),
    get("/api/v1/campaigns/do-not-call/export", "The do-not-call list as a CSV file", &export)
        .named("exportDoNotCall")
        .media_types(&["text/csv"])
        .needs(MANAGE_CAMPAIGNS),
];

/// A request not to be called, made in a call.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct CallOptOut {
    /// The only kind of call that the person refuses. Absent: all calls.
    purpose: Option<CallPurpose>,
    /// A number that they have given. Needed if their own is withheld and the call has no customer.
    phone: Option<String>,
}

/// What an opt-out covers.
#[derive(Serialize, JsonSchema)]
struct OptedOutNumbers {
    /// The person's numbers in E.164.
    phones: Vec<String>,
}

/// Opt-outs that protect nobody until a manager finds the number.
#[derive(Serialize, JsonSchema)]
struct UnmatchedOptOuts {
    /// The oldest 100.
    items: Vec<UnmatchedOptOut>,
}

/// An opt-out of a caller whose number was withheld or had no country code.
#[derive(Serialize, JsonSchema)]
struct UnmatchedOptOut {
    /// The id of the call.
    call: String,
    /// When it ended.
    at_ms: i64,
    /// What the caller refuses. Null: all calls.
    purpose: Option<CallPurpose>,
}

/// What a manager has found out about such an opt-out.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct OptOutResolution {
    /// The caller's number. Absent: it cannot be found.
    phone: Option<String>,
}

/// Which entries to export.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct DoNotCallExportQuery {
    /// Only numbers that begin like this, with the country code.
    #[serde(default)]
    prefix: String,
    /// For people: `added_by` has names in place of ids.
    language: Option<Language>,
}

async fn given(api: &Api, phone: Option<String>) -> Result<Option<String>, ErrorBody> {
    let Some(phone) = phone else { return Ok(None) };
    normal(api, &phone).await.map(Some)
}

async fn opt_out(
    api: web::Data<Api>,
    Who(who): Who,
    id: web::Path<String>,
    payload: LongJson<CallOptOut>,
) -> Answer<OptedOutNumbers> {
    let CallOptOut { purpose, phone } = json(&who, payload, BODY).await?;
    let id = CallId::parse(&id)?;
    let (number, plan) = (outside_number(&api, &who, id).await?, dial_plan(&api).await?);
    // A number that was dialled with a trunk's prefix has several readings.
    let readings = plan.meanings(&number).into_iter().filter(|phone| is_e164(phone));
    let own = readings.min_by_key(|phone| Numbers::new(&plan.numbering).check(phone).is_err());
    let (call, phones) =
        (id.to_string(), Vec::from_iter(own.into_iter().chain(given(&api, phone).await?)));
    let command = OptOutCommand::InCall { call: call.clone(), phones: phones.clone(), purpose };
    done::<OptOuts>(&api, Some(&who), None, &command).await?;
    let records = reader(&api, false).await?;
    let phones = records.ask(move |db| Ok(Person::in_call(db, &call, &phones)?.phones)).await?;
    Ok(Json(OptedOutNumbers { phones }))
}

async fn unmatched(api: web::Data<Api>) -> Answer<UnmatchedOptOuts> {
    let sql =
        "SELECT call, at_ms, purpose FROM campaign_opt_out_unmatched ORDER BY at_ms LIMIT 100";
    let records = reader(&api, true).await?;
    let items = records.ask(move |db| {
        all(db, sql, [], |row| {
            Ok(UnmatchedOptOut { call: row.get(0)?, at_ms: row.get(1)?, purpose: of_json(row, 2)? })
        })
    });
    Ok(Json(UnmatchedOptOuts { items: items.await? }))
}

async fn resolve(
    api: web::Data<Api>,
    Who(who): Who,
    id: web::Path<String>,
    payload: LongJson<OptOutResolution>,
) -> Answer<UnmatchedOptOuts> {
    let OptOutResolution { phone } = json(&who, payload, BODY).await?;
    crate::ensure(phone.is_some() || who.scope().limits().is_none(), opt_out_dismissal_forbidden)?;
    let (call, phone) = (CallId::parse(&id)?.to_string(), given(&api, phone).await?);
    done::<OptOuts>(&api, Some(&who), None, &OptOutCommand::Resolve { call, phone }).await?;
    unmatched(api).await
}

async fn export(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<DoNotCallExportQuery>,
) -> Result<Sheet, ErrorBody> {
    let (numbers, records) = (range(&query.prefix)?, reader(&api, true).await?);
    let wording = Wording::of(&api, query.language).await?;
    let table = Table::survey(records, Box::new(DoNotCallExport { numbers, wording })).await?;
    let what = serde_json::json!({ "do_not_call": table.count() }).to_string();
    submit::<Exports>(&api, Some(&who), None, &what).await?;
    table.send(Format::Csv, "do-not-call").await
}

struct DoNotCallExport {
    /// The first and the last number that are still to be sent.
    numbers: (String, String),
    wording: Option<Wording>,
}

impl Source for DoNotCallExport {
    fn survey(&mut self, db: &Connection, _: usize) -> Result<Option<Head>, Failure> {
        let select = "SELECT (SELECT count(*) FROM do_not_call WHERE phone BETWEEN ?1 AND ?2)
            + (SELECT count(*) FROM do_not_call_purpose WHERE phone BETWEEN ?1 AND ?2)";
        let count: i64 = db.query_row(select, self.numbers.clone(), |row| row.get(0))?;
        let head = Head::new("Do not call", ["phone", "purpose", "added", "added_by", "source"]);
        Ok(Some(head.counting(count as usize)))
    }

    /// A page has all entries of its numbers.
    fn page(&mut self, db: &Connection, limit: usize) -> Result<Page, Failure> {
        let (mut select, mut rows) = (db.prepare_cached(BETWEEN)?, Vec::<Vec<String>>::new());
        for entry in select.query_map(self.numbers.clone(), do_not_call::read)? {
            let DoNotCallEntry { phone, at_ms, added_by, source, purpose } = entry?;
            if rows.len() >= limit && rows.last().is_some_and(|last| last[0] != phone) {
                self.numbers.0 = phone;
                return Ok(Page { rows, is_last: false });
            }
            let added = Timestamp::from_millisecond(at_ms).unwrap_or_default().to_string();
            let id = added_by.unwrap_or_default();
            let who = self.wording.as_ref().map(|wording| wording.person(&id)).unwrap_or(id);
            rows.push(vec![phone, scope(purpose), added, who, source]);
        }
        Ok(Page { rows, is_last: true })
    }
}
