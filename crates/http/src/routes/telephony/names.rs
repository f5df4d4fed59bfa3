//! The names behind ids: of every object of the configuration, also a removed one, and of the results of calls.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};

use actix_web::web;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::routing::answer::Answer;
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_center::objects::{ObjectKey, Objects, PERSON};
use tandem_center::publication::Published;
use tandem_center::{AgentId, Center, Index, QueueId};
use tandem_protocol::error::Unavailable;
use tandem_settings::config::Config;
use tandem_settings::config::objects::{FLOW, Kind, imported};
use tandem_settings::config::permissions::LIST_COLLEAGUES;
use tandem_settings::config::references::title;

use super::team::{find_number, flow_title};
use crate::server::state::ServerApi as _;
use crate::sockets::snapshot::takes_calls;

/// Ids in one request for names.
const IDS_MAX: usize = 200;

/// What a work order refers to. Somebody who only handles orders learns no other names.
const KINDS_OF_ORDERS: [&str; 6] = [PERSON, "queue", "channel", "unit", "order_type", "partner"];

tandem_protocol::errors! {
    names_too_many(max): TooLarge, "at most {max} ids can be looked up at a time", "一次最多可查询 {max} 个标识";
}

/// Whose names.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct NamesQuery {
    /// Ids of people or other objects, internal numbers or codes of results, separated by commas; 200 at most.
    ids: String,
}

/// The names behind some ids. An id that is unknown is in none of the lists.
#[derive(Default, Serialize, JsonSchema)]
pub(crate) struct NamesById {
    /// Of colleagues, and of people who have left.
    people: BTreeMap<String, String>,
    /// Of queues, also removed ones.
    queues: BTreeMap<String, String>,
    /// Of what internal numbers lead to.
    numbers: BTreeMap<String, String>,
    /// Of all objects of the configuration, also removed ones, by kind and id. People are under `agent`.
    objects: BTreeMap<&'static str, BTreeMap<String, ObjectName>>,
    /// The labels of results, by code and queue.
    results: BTreeMap<String, BTreeMap<String, String>>,
}

/// What people call an object.
#[derive(Serialize, JsonSchema)]
struct ObjectName {
    /// Its name, or its id if it has none.
    name: String,
    /// Its name on Chinese pages, if that is another.
    #[serde(skip_serializing_if = "Option::is_none")]
    name_zh: Option<String>,
}

impl NamesById {
    /// The first name that an object is given counts.
    fn add(&mut self, kind: &'static str, id: &str, name: String, name_zh: Option<String>) {
        let names = self.objects.entry(kind).or_default();
        names.entry(id.to_owned()).or_insert(ObjectName { name, name_zh });
    }

    fn add_result(&mut self, code: &str, queue: String, label: String) {
        self.results.entry(code.to_owned()).or_default().insert(queue, label);
    }

    /// The directory also has what is no object: the people of a range, and the flows in a node's folder.
    fn of_directory(center: &Center, ids: &BTreeSet<String>) -> Self {
        let (mut names, directory) = (Self::default(), center.directory());
        for id in ids {
            if let Some((agent, person)) =
                AgentId::parse(id).ok().and_then(|id| directory.agents.get_key_value(&id))
            {
                names.add(PERSON, id, person.name.to_string(), None);
                if takes_calls(center, agent) {
                    names.people.insert(id.clone(), person.name.to_string());
                }
            }
            if let Some(queue) = QueueId::parse(id).ok().and_then(|id| directory.queues.get(&id)) {
                names.add("queue", id, queue.label.to_string(), None);
                names.queues.insert(id.clone(), queue.label.to_string());
            }
            if let Some((flow, _)) = directory.flows.get_key_value(id.as_str()) {
                names.add(FLOW, id, flow_title(center, flow), None);
            }
            let number = find_number(center, id).filter(|of| !of.name.is_empty());
            names.numbers.extend(number.map(|of| (of.number, of.name)));
        }
        for (id, queue) in &directory.queues {
            for (code, label) in queue.dispositions.iter().filter(|of| ids.contains(&**of.0)) {
                names.add_result(code, id.to_string(), label.to_string());
            }
        }
        names
    }

    fn add_archive(&mut self, config: &Config, ids: &BTreeSet<String>) {
        for person in config.archive.agent.iter().filter(|of| ids.contains(of.id.as_str())) {
            let name = person.display_name().to_owned();
            self.people.entry(person.id.to_string()).or_insert(name);
        }
        for queue in &config.archive.queue {
            if let Some(name) = queue.name.clone().filter(|_| ids.contains(queue.id.as_str())) {
                self.queues.entry(queue.id.to_string()).or_insert(name);
            }
            for (code, label) in queue.dispositions.iter().filter(|of| ids.contains(of.0.as_str()))
            {
                self.add_result(code.as_str(), queue.id.to_string(), label.clone());
            }
        }
    }

    fn add_objects(&mut self, objects: &Objects, ids: &BTreeSet<String>) {
        for kind in Kind::all().filter(|kind| !kind.is_whole()) {
            for id in ids {
                let key = ObjectKey::new(kind.name, id);
                let is_named = self.objects.get(kind.name).is_some_and(|of| of.contains_key(id));
                if let Some(object) = objects.get(&key).filter(|_| !is_named) {
                    let value = kind.value_of(&object.body.0);
                    let name_zh = value["name_zh"].as_str().map(str::to_owned);
                    self.add(kind.name, id, title(objects, &key), name_zh);
                }
            }
        }
    }
}

/// A configuration that is one text, split into objects once for each revision.
#[derive(Debug, Default)]
pub(crate) struct TextObjects(Mutex<Option<(Index, Arc<Objects>)>>);

impl TextObjects {
    fn of(&self, published: &Published, file: &Config) -> Arc<Objects> {
        let mut cached = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        cached.take_if(|(revision, _)| *revision != published.revision);
        let (_, objects) = cached.get_or_insert_with(|| {
            let text =
                if published.is_none() { file.to_publish() } else { published.text.0.to_string() };
            (published.revision, Arc::new(imported(&Objects::new(), &text, &BTreeMap::new())))
        });
        Arc::clone(objects)
    }
}

/// `GET /api/v1/names`.
pub(crate) async fn names(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<NamesQuery>,
) -> Answer<NamesById> {
    let ids = BTreeSet::from_iter(query.ids.split(',').map(str::to_owned));
    if ids.len() > IDS_MAX {
        return Err(names_too_many(IDS_MAX));
    }
    let found = read(&*api.backend, Freshness::Local, move |center| {
        (NamesById::of_directory(center, &ids), center.published().clone(), ids)
    });
    let (mut names, published, ids) = found.await?;
    if let Some(node) = api.node() {
        let completed = tokio::task::spawn_blocking(move || {
            let config = &node.in_force().config;
            names.add_archive(config, &ids);
            if !published.has_objects_in_force() {
                names.add_objects(&api.state().text_objects.of(&published, config), &ids);
            }
            names.add_objects(&published.objects, &ids);
            names
        });
        names = completed.await.map_err(|_| Unavailable::Stopping)?;
    }
    if !who.may(LIST_COLLEAGUES) {
        names.objects.retain(|kind, _| KINDS_OF_ORDERS.contains(kind));
        names = NamesById { objects: names.objects, ..NamesById::default() };
    }
    Ok(Json(names))
}
