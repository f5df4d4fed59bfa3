//! The routes of the reports on campaigns. A supervisor gets those of the campaigns that they supervise.

use std::collections::BTreeSet;
use std::time::Duration;

use actix_web::web;
use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::who::Who;
use tandem_api::data::export::Table;
use tandem_api::data::records::{FileFormat, reader};
use tandem_api::data::submit::submit;
use tandem_api::routing::answer::{Answer, Sheet};
use tandem_api::routing::endpoint::{Endpoint, get};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_protocol::error::ErrorBody;
use tandem_store::sql::sql_time;
use tandem_store::{Failure, Rules, Transaction};

use super::compliance::{CampaignCompliance, compliance};
use super::export::ReportExport;
use super::readable::{Language, Wording};
use super::results::{CampaignAnswers, CampaignGrouping, CampaignReport, answers, results};
use super::sheets::CampaignSheet;
use super::{Period, Reported, reported};
use crate::http::CampaignQueues;
use crate::permissions::MANAGE_CAMPAIGNS;

/// How long a report may take. After that it is stopped and refused.
const REPORT_TIMEOUT: Duration = Duration::from_secs(60);

tandem_protocol::errors! {
    campaign_report_not_found(number): NotFound, "you supervise no campaign {number}", "您管理的外呼任务中没有 {number}";
    campaign_report_period_empty(): BadRequest, "`from` must be before `to`", "`from` 必须早于 `to`";
}

pub(crate) static ROUTES: &[Endpoint] = &[
    get(
        "/api/v1/reports/campaigns",
        "The results of campaigns by campaign, list, agent, time, script, outcome or result",
        &get_results,
    )
    .named("getCampaignReport")
    .needs(MANAGE_CAMPAIGNS),
    get(
        "/api/v1/reports/campaigns/answers",
        "What people answered in campaigns, by question",
        &get_answers,
    )
    .named("getCampaignAnswerReport")
    .needs(MANAGE_CAMPAIGNS),
    get(
        "/api/v1/reports/campaigns/compliance",
        "For regulators: abandoned calls by day, the rules in force, and refusals to dial",
        &get_compliance,
    )
    .named("getCampaignComplianceReport")
    .needs(MANAGE_CAMPAIGNS),
    get(
        "/api/v1/reports/campaigns/export",
        "A table of these reports, or every attempt, as a CSV file or an Excel workbook",
        &export,
    )
    .named("exportCampaignReport")
    .needs(MANAGE_CAMPAIGNS),
];

/// The campaigns that are asked for, or none for all, and the period.
type Choice = (BTreeSet<i64>, u64, Option<u64>);

/// Declares a query that chooses campaigns and a period, and has these further fields.
macro_rules! query {
    ($name:ident { $($fields:tt)* }) => {
        /// Which campaigns and attempts to report on.
        #[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
        #[serde(deny_unknown_fields, default)]
        struct $name {
            /// The number of one campaign; all that you supervise by default.
            campaign: Option<i64>,
            /// The numbers of several campaigns, comma-separated.
            campaigns: Option<String>,
            /// Dialled at or after, in Unix milliseconds.
            from: u64,
            /// Dialled before, in Unix milliseconds.
            to: Option<u64>,
            $($fields)*
        }

        impl $name {
            fn choice(&self) -> Result<Choice, ErrorBody> {
                let listed = self.campaigns.iter().flat_map(|numbers| numbers.split(','));
                let listed = listed.map(|text| {
                    text.trim().parse().map_err(|_| campaign_report_not_found(format_args!("{text:.32}")))
                });
                let numbers = listed.chain(self.campaign.map(Ok)).collect::<Result<_, _>>()?;
                Ok((numbers, self.from, self.to))
            }
        }
    };
}

query!(CampaignPeriodQuery {});

query!(CampaignReportQuery {
    /// What to group by; `campaign` by default.
    by: CampaignGrouping,
});

query!(CampaignExportQuery {
    /// Which table; `results` by default.
    sheet: CampaignSheet,
    /// What to group results by; `campaign` by default.
    by: CampaignGrouping,
    /// The kind of file; CSV by default.
    format: FileFormat,
    /// For people: headings in this language, and names in place of ids and codes. Without it a file is for programs.
    language: Option<Language>,
});

/// The answers in campaigns.
#[derive(Debug, Serialize, JsonSchema)]
struct CampaignAnswerReport {
    /// The questions and form fields that have answers.
    questions: Vec<CampaignAnswers>,
}

/// The report for regulators. It covers every day that the period touches.
#[derive(Debug, Serialize, JsonSchema)]
struct CampaignComplianceReport {
    /// One entry for each campaign.
    campaigns: Vec<CampaignCompliance>,
}

/// Notes exports of customers' numbers in the access log. The command says what was exported.
#[derive(Debug)]
pub(crate) struct Exports;

impl Rules for Exports {
    const NAME: &str = "campaign-exports";
    type Command = String;
    type Output = ();

    fn describe(what: &String) -> (String, String) {
        ("exported".to_owned(), what.clone())
    }

    fn apply(_: &Transaction<'_>, _: String) -> Result<(), Failure> {
        Ok(())
    }
}

/// Checks the rights and the query, and computes a report from one snapshot of the rows.
async fn report<T: Send + 'static>(
    api: &Api,
    Who(who): &Who,
    (numbers, from, to): Choice,
    compute: impl FnOnce(&Connection, &[Reported], Period) -> rusqlite::Result<T> + Send + 'static,
) -> Result<T, ErrorBody> {
    let period = (sql_time(from), to.map_or(i64::MAX, sql_time));
    if period.0 >= period.1 {
        return Err(campaign_report_period_empty());
    }
    let (scope, records) = (CampaignQueues::of(api, who).await?, reader(api).await?);
    let answer = records.ask_within(REPORT_TIMEOUT, move |db| {
        let _snapshot = tandem_store::snapshot(db)?;
        let mut campaigns = reported(db, |settings| scope.plans(settings))?;
        campaigns.retain(|campaign| numbers.is_empty() || numbers.contains(&campaign.number));
        if let Some(number) =
            numbers.iter().find(|number| campaigns.iter().all(|of| of.number != **number))
        {
            return Ok(Err(campaign_report_not_found(number)));
        }
        compute(db, &campaigns, period).map(Ok)
    });
    answer.await?
}

async fn get_results(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<CampaignReportQuery>,
) -> Answer<CampaignReport> {
    let by = query.by;
    let compute =
        move |db: &Connection, campaigns: &[Reported], period| results(db, campaigns, period, by);
    Ok(Json(report(&api, &who, query.choice()?, compute).await?))
}

async fn get_answers(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<CampaignPeriodQuery>,
) -> Answer<CampaignAnswerReport> {
    let questions = report(&api, &who, query.choice()?, answers).await?;
    Ok(Json(CampaignAnswerReport { questions }))
}

async fn get_compliance(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<CampaignPeriodQuery>,
) -> Answer<CampaignComplianceReport> {
    let campaigns = report(&api, &who, query.choice()?, compliance).await?;
    Ok(Json(CampaignComplianceReport { campaigns }))
}

async fn export(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<CampaignExportQuery>,
) -> Result<Sheet, ErrorBody> {
    let CampaignExportQuery { campaign, from, to, sheet, by, format, language, .. } = *query;
    let wording = Wording::of(&api, language).await?;
    let begin = move |_: &Connection, campaigns: &[Reported], period| {
        Ok(ReportExport::new(campaigns.to_vec(), period, (sheet, by), wording))
    };
    let source = Box::new(report(&api, &who, query.choice()?, begin).await?);
    let table = Table::survey(reader(&api).await?, source).await?;
    // An attempt may begin after the survey, so an empty table is recorded too.
    if matches!(sheet, CampaignSheet::Attempts | CampaignSheet::Calls) {
        let what = serde_json::json!({ "campaign": campaign, "campaigns": query.campaigns, "from": from, "to": to, "attempts": table.count() });
        submit::<Exports>(&api, Some(&who.0), None, &what.to_string()).await?;
    }
    table.send(format.into(), &sheet.file_name()).await
}
