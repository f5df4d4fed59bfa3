//! Call records as a file, and the callers who should be called back. Owns who may ask.

use std::collections::BTreeMap;

use actix_web::web;
use schemars::JsonSchema;
use serde::Deserialize;
use tandem_api::auth::mailbox_access::heard_by;
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::data::export::Table;
use tandem_api::data::records::{FileFormat, dial_plan, reader};
use tandem_api::routing::answer::{Answer, Sheet};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::{Page, read_condition};
use tandem_api::state::Api;
use tandem_protocol::error::{ErrorBody, Unavailable};
use tandem_records as records;
use tandem_records::Callback;
use tandem_records::export::{CallExport, Form, Names};
use tandem_records::headings::Language;
use tandem_records::query::CdrQuery;

/// Which records to export, and how.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(super) struct ExportQuery {
    /// A condition as JSON, see `docs/reference/records.md`. All records by default.
    #[serde(rename = "where")]
    condition: Option<String>,
    /// The kind of file; CSV by default.
    format: FileFormat,
    /// The time zone by its name in the tz database, such as `Europe/Berlin`; by default the centre's, or else UTC.
    zone: Option<String>,
    /// For people: headings in this language, names in place of ids, the customer, and times and durations with which spreadsheets compute; a CSV file opens
    /// by a double click. Without it a file is for programs: times in RFC 3339, and seconds.
    language: Option<Language>,
}

/// Between which times.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(super) struct CallbacksQuery {
    /// Entered the queue at or after, in Unix milliseconds.
    from: Option<u64>,
    /// Entered the queue before, in Unix milliseconds.
    to: Option<u64>,
}

pub(super) async fn exported(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<ExportQuery>,
) -> Result<Sheet, ErrorBody> {
    let plan = dial_plan(&api).await?;
    let condition = query.condition.as_deref().map(|text| read_condition(text, &plan));
    let condition = condition.transpose()?;
    let zone = api.time_zone(query.zone.as_deref())?;
    let mut wanted = CdrQuery { condition, ..CdrQuery::default() };
    wanted.only(who.0.visible_calls());
    let language = query.language;
    let calls = CallExport {
        query: wanted,
        form: Form { zone, language, names: names(&api).await? },
        archive: api.backend.archive(),
        customers: api.config.features.customer_lookup(&who.0).filter(|_| language.is_some()),
    };
    let table = Table::survey(reader(&api).await?, Box::new(calls)).await?;
    table.send(query.format.into(), "calls").await
}

/// Also of the people who have left, and of removed queues.
async fn names(api: &Api) -> Result<Names, Unavailable> {
    let known = read(&*api.backend, Freshness::Local, |center| {
        let titles = center.directory().flows.keys().filter_map(|id| {
            let title = center.present_version(id)?.1.title.clone();
            (!title.is_empty()).then(|| (id.to_string(), title))
        });
        (center.directory().clone(), BTreeMap::from_iter(titles))
    });
    let (directory, flows) = known.await?;
    let mut by_column = BTreeMap::from([("flow", flows)]);
    let mut results = BTreeMap::<String, BTreeMap<String, String>>::new();
    let mut add = |column, id: &str, name: &str| {
        by_column.entry(column).or_default().insert(id.to_owned(), name.to_owned());
    };
    let mut add_result = |code: &str, queue: &str, label: &str| {
        results.entry(code.to_owned()).or_default().insert(queue.to_owned(), label.to_owned());
    };
    if let Some(node) = api.backend.running() {
        let config = &node.in_force().config;
        for person in &config.archive.agent {
            add("agent", person.id.as_str(), person.display_name());
        }
        for queue in &config.archive.queue {
            let id = queue.id.as_str();
            add("queue", id, queue.name.as_deref().unwrap_or(id));
            queue
                .dispositions
                .iter()
                .for_each(|(code, label)| add_result(code.as_str(), id, label));
        }
        for trunk in &config.trunk {
            let id = trunk.name.as_str();
            add("trunk", id, trunk.label.as_deref().unwrap_or(id));
        }
    }
    directory.agents.iter().for_each(|(id, person)| add("agent", id.as_str(), &person.name));
    for (id, queue) in &directory.queues {
        add("queue", id.as_str(), &queue.label);
        queue.dispositions.iter().for_each(|(code, label)| add_result(code, id.as_str(), label));
    }
    Ok(Names { by_column, results })
}

pub(super) async fn callbacks(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<CallbacksQuery>,
) -> Answer<Page<Callback>> {
    let between = (query.from.unwrap_or(0), query.to.unwrap_or(u64::MAX));
    let mut items = reader(&api).await?.ask(move |from| records::callbacks(from, between)).await?;
    // Whoever hears what a queue's callers say may call them back.
    if let Some(queues) = heard_by(&api, &who.0).await? {
        items.retain(|caller| queues.contains(&caller.queue));
    }
    Ok(Json(Page { items, next: None }))
}
