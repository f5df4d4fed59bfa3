//! Installs a solution on a running call centre, for the command line and for the browser.
//!
//! It uses only the HTTP API, so it has the rights of whoever asks. Each step skips what is there, so an installation
//! that was interrupted is completed by repeating it.

use actix_web::{HttpRequest, web};
use anyhow::Context as _;
use rusqlite::Connection;
use schemars::JsonSchema;
use serde::Serialize;
use tandem_api::feature::Feature;
use tandem_api::routing::answer::Answer;
use tandem_api::routing::endpoint::{Area, Endpoint, get, post};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_center::Center;
use tandem_center::diagnostic::Diagnostic;
use tandem_drill::solutions::{ALL, Solution};
use tandem_host::service::Service;
use tandem_http::client::{ClientError, Server};
use tandem_http::{Changes, Edition, PublishedAs, ToPublish};
use tandem_node::publishing::{Draft, Judged};
use tandem_protocol::error::{ErrorBody, ErrorCode, ErrorReason};
use tandem_settings::config::centre::Language;
use tandem_settings::config::permissions::{ADMINISTER, SYSTEM};
use tandem_store::erasure::{Batch, Erasable, ErasureReport};
use tandem_store::views::{
    EventKind, Requester, SearchHit, SearchQuery, TimelineItem, TimelineQuery, Totals, WaitingItems,
};
use tandem_store::{Audit, Data, DataSubject, Failure, Handler, PersonalData, Transaction};
use tokio::sync::Mutex;

const CONFIGURATION: &str = "/api/v1/configuration";

static ROUTES: &[Endpoint] = &[
    get("/api/v1/solutions", "The ready-made call centres", &list).needs(ADMINISTER),
    post(
        "/api/v1/solutions/{id}/install",
        "Adds a solution to this centre; safe to repeat",
        &installed,
    )
    .named("installSolution")
    .needs(ADMINISTER)
    .stores_answer(),
];

tandem_protocol::errors! {
    solution_unknown(id): NotFound, "there is no solution {id}", "没有解决方案 {id}";
    solution_incomplete(problem): Unavailable, "the solution was not fully installed; try again: {problem}", "解决方案未安装完成，请重试：{problem}";
}

tandem_center::diagnostics! {
    solution_campaigns_are_drafts():
        "its campaigns are drafts: check their texts, caller ID and calling rules, and give them leads",
        "外呼任务目前是草稿：请检查话术、外显号码和呼叫规则，并导入名单";
}

/// The feature. It has only routes.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Solutions;

impl Feature for Solutions {
    fn area(&self) -> Area {
        SYSTEM
    }

    fn routes(&self) -> Vec<&'static [Endpoint]> {
        vec![ROUTES]
    }
}

impl Service for Solutions {}

/// The solutions.
#[derive(Serialize, JsonSchema)]
struct SolutionList {
    /// All of them.
    items: Vec<SolutionView>,
}

/// A ready-made call centre.
#[derive(Serialize, JsonSchema)]
struct SolutionView {
    /// Its id.
    id: &'static str,
    /// Its name in English.
    name: &'static str,
    /// Its name in Chinese.
    name_zh: &'static str,
    /// What it has, in English.
    summary: &'static str,
    /// What it has, in Chinese.
    summary_zh: &'static str,
}

/// An installed solution.
#[derive(Serialize, JsonSchema)]
struct SolutionInstalled {
    /// What is left for an administrator to do.
    left: Vec<SolutionTask>,
}

/// Something to do after an installation.
#[derive(Serialize, JsonSchema)]
struct SolutionTask {
    /// In English.
    message: String,
    /// Its stable code, as in errors.
    reason: Option<ErrorReason>,
}

async fn list() -> Json<SolutionList> {
    let items = ALL.map(|solution| {
        let ([name, name_zh], [summary, summary_zh]) =
            (solution.profile.title, solution.profile.summary);
        SolutionView { id: solution.name, name, name_zh, summary, summary_zh }
    });
    Json(SolutionList { items: items.into() })
}

async fn installed(
    api: web::Data<Api>,
    request: HttpRequest,
    id: web::Path<String>,
) -> Answer<SolutionInstalled> {
    /// A double click must not add the campaigns twice.
    static INSTALLING: Mutex<()> = Mutex::const_new(());

    let solution: Solution = id.parse().map_err(|_| solution_unknown(id.as_str()))?;
    let server = Server::in_process(api, request).map_err(solution_incomplete)?;
    let _alone = INSTALLING.lock().await;
    let (_, notes) = install(&server, solution).await.map_err(|error| {
        match error.downcast_ref::<ClientError>() {
            Some(ClientError::Refused(refusal)) => refusal.clone(),
            Some(ClientError::Unreachable { .. }) | None => solution_incomplete(error.root_cause()),
        }
    })?;
    let task =
        |Diagnostic { message, reason }| SolutionTask { message, reason: reason.map(Into::into) };
    Ok(Json(SolutionInstalled { left: notes.into_iter().map(task).collect() }))
}

/// Returns the revision in force, and what is left to do.
pub(crate) async fn install(
    server: &Server,
    solution: Solution,
) -> anyhow::Result<(u64, Vec<Diagnostic>)> {
    let Edition { mut revision, judged: present, .. } = server.get(CONFIGURATION).await?;
    let language: Option<Language> =
        serde_json::from_value(present.entries["centre"]["language"].clone())?;
    let mut draft = present.draft.clone();
    let solution = solution.joining(&draft.text, &draft.flows);
    let mut notes = solution.add_to(&mut draft.text, &mut draft.flows, language)?;
    if draft != present.draft {
        let note = match language {
            Some(Language::Zh) => "安装了解决方案",
            Some(Language::En) | None => "a solution was installed",
        };
        revision = publish(server, revision, draft, note).await?;
    }
    solution
        .add_knowledge(server, language)
        .await
        .context("the configuration is published, but the articles are missing; run this again")?;
    let drafts = solution
        .add_drafts(server)
        .await
        .context("the configuration is published, but the campaigns are missing; run this again")?;
    notes.extend((drafts > 0).then(solution_campaigns_are_drafts));
    Ok((revision, notes))
}

async fn publish(server: &Server, over: u64, draft: Draft, note: &str) -> Result<u64, ClientError> {
    let changes = Changes { draft, edits: Vec::new() };
    let Judged { draft, faults, .. } =
        server.post(&format!("{CONFIGURATION}/draft"), &changes).await?;
    if let Some(first) = faults.first() {
        let all = Vec::from_iter(faults.iter().map(|fault| &*fault.message)).join("\n");
        let message = format!(
            "the solution does not fit this configuration, and nothing was changed:\n{all}"
        );
        let reason = first.reason.clone().map(Box::new);
        return Err(ClientError::Refused(ErrorBody {
            reason,
            ..ErrorBody::new(ErrorCode::BadConfiguration, message)
        }));
    }
    let body = ToPublish { over, draft: Some(draft), note: note.to_owned(), command: None };
    Ok(server.put::<PublishedAs>(CONFIGURATION, &body).await?.revision)
}

impl Data for Solutions {
    fn name(&self) -> &'static str {
        "solutions"
    }

    fn rules(&self) -> Vec<Handler> {
        Vec::new()
    }

    fn files(&self, _: &Connection, _: &str, _: usize) -> rusqlite::Result<Vec<String>> {
        Ok(Vec::new())
    }

    fn caller_ids(&self, _: &Connection, _: &DataSubject) -> rusqlite::Result<Vec<String>> {
        Ok(Vec::new())
    }

    fn timeline(
        &self,
        _: &Connection,
        _: &TimelineQuery<'_>,
    ) -> rusqlite::Result<Vec<TimelineItem>> {
        Ok(Vec::new())
    }

    fn export(
        &self,
        _: &Connection,
        _: &DataSubject,
        _: &Requester,
        _: &mut PersonalData,
    ) -> rusqlite::Result<()> {
        Ok(())
    }

    fn erasable(&self, _: &Connection, _: &DataSubject, _: i64) -> rusqlite::Result<Erasable> {
        Ok(Erasable { batch: Batch::default(), commands: Vec::new(), next: None })
    }

    fn erase(&self, _: &Transaction<'_>, _: &Batch, _: &mut ErasureReport) -> Result<(), Failure> {
        Ok(())
    }

    fn merge(&self, _: &Transaction<'_>, _: &str, _: &str) -> Result<bool, Failure> {
        Ok(true)
    }

    fn search(&self, _: &Connection, _: &SearchQuery<'_>) -> rusqlite::Result<Vec<SearchHit>> {
        Ok(Vec::new())
    }

    fn events(&self) -> Vec<EventKind> {
        Vec::new()
    }

    fn waiting(&self, _: &Center) -> Vec<WaitingItems> {
        Vec::new()
    }

    fn totals(&self, _: &Connection, _: i64) -> rusqlite::Result<Totals> {
        Ok(Totals::new())
    }

    fn audit(&self, _: &Connection) -> rusqlite::Result<Audit> {
        Ok(Audit::default())
    }
}
