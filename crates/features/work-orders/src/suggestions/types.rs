//! Finds the likely types of an order, by a classifier that each node trains when it is asked and keeps in memory.
//!
//! It learns from the types' names, the bot's tasks that open them, and their latest orders. Its answers could give away words of
//! those orders. So it knows only the types that the asker may open, learns no confidential reporter, and is trained again as
//! soon as one of its orders is edited, erased or deleted.

use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use rusqlite::Connection;
use tandem_center::erasure::ERASED;
use tandem_store::words::is_dense;
use tandem_store::{all, json};
use tandem_understanding::classifier::{Classifier, LEAD, SURE};

use super::tasks::{FlowTexts, OrderTasks};
use crate::confidential::masked_text;
use crate::order;
use crate::query::Viewer;
use crate::settings::OrderType;

/// The latest orders that are learnt: of all types together, and of one.
const ORDERS_MAX: usize = 600;
const ORDERS_OF_TYPE_MAX: usize = 60;

/// Characters of an order that are learnt.
const EXAMPLE_CHARACTERS_MAX: usize = 200;

/// New orders are learnt after this time, and at once while fewer than [`FEW_ORDERS`] are known.
const RELEARN_MS: i64 = 300_000;
const FEW_ORDERS: usize = 50;

/// Classifiers that are kept, one for each set of types that people may open. Beyond it, the oldest is dropped.
const MODELS_MAX: usize = 16;

/// The latest lines of a text that are also ranked by themselves, because a request is often one among greetings and details.
const LINES_MAX: usize = 12;

static MODELS: Mutex<Vec<Arc<Model>>> = Mutex::new(Vec::new());

/// Held while training, so that those who ask meanwhile wait for that result.
static TRAINING: Mutex<()> = Mutex::new(());

#[derive(Debug)]
pub(super) struct Model {
    /// The file of the records, because a process may have several nodes.
    file: String,
    types: Vec<OrderType>,
    flows: FlowTexts,
    trained_at: i64,
    /// The newest of all orders at that time.
    newest: Option<i64>,
    orders: Vec<i64>,
    digest: u64,
    /// It has a class for each type, and a last one for questions about an existing order.
    classifier: Classifier,
    pub(super) tasks: OrderTasks,
}

impl Model {
    /// A current classifier for these types, whose orders the viewer must be allowed to see.
    pub(super) fn of(
        viewer: &Viewer<'_>,
        types: &[&OrderType],
        flows: &FlowTexts,
    ) -> rusqlite::Result<Arc<Self>> {
        let file = viewer.from.path().unwrap_or_default();
        let is_wanted = |of: &Self| of.file == file && of.types.iter().eq(types.iter().copied());
        let kept = || -> rusqlite::Result<Option<Arc<Self>>> {
            let found = lock(&MODELS).iter().find(|of| is_wanted(of)).cloned();
            let Some(model) = found.filter(|model| model.flows == *flows) else { return Ok(None) };
            Ok(model.is_current(viewer)?.then_some(model))
        };
        if let Some(model) = kept()? {
            return Ok(model);
        }
        let _training = lock(&TRAINING);
        if let Some(model) = kept()? {
            return Ok(model);
        }
        let model = Arc::new(Self::train(viewer, types, flows)?);
        let mut models = lock(&MODELS);
        models.retain(|of| !is_wanted(of));
        models.insert(0, Arc::clone(&model));
        models.truncate(MODELS_MAX);
        Ok(model)
    }

    fn is_current(&self, viewer: &Viewer<'_>) -> rusqlite::Result<bool> {
        let is_due = self.orders.len() < FEW_ORDERS || viewer.now - self.trained_at >= RELEARN_MS;
        let lacks_orders = is_due && newest(viewer.from)? > self.newest;
        Ok(!lacks_orders && digest(viewer.from, &self.orders)? == self.digest)
    }

    fn train(
        viewer: &Viewer<'_>,
        types: &[&OrderType],
        flows: &FlowTexts,
    ) -> rusqlite::Result<Self> {
        let (from, tasks) = (viewer.from, OrderTasks::of(flows));
        let limit = (ORDERS_MAX / types.len().max(1)).min(ORDERS_OF_TYPE_MAX) as i64;
        let (mut classes, mut orders) = (Vec::new(), Vec::new());
        for kind in types {
            let id = kind.id.as_str();
            let mut examples = tasks.examples(Some(id), &viewer.setup);
            examples.extend(names(kind));
            let latest =
                order::those(from, "type = ?1 ORDER BY number DESC LIMIT ?2", (id, limit))?;
            for order in latest.into_iter().filter(|order| order.text != ERASED) {
                orders.push(order.number);
                let text = masked_text(from, &order)?.unwrap_or(order.text);
                examples.push(text.chars().take(EXAMPLE_CHARACTERS_MAX).collect());
            }
            classes.push(examples);
        }
        classes.push(tasks.examples(None, &viewer.setup));
        Ok(Self {
            file: from.path().unwrap_or_default().to_owned(),
            types: types.iter().copied().cloned().collect(),
            flows: flows.clone(),
            trained_at: viewer.now,
            newest: newest(from)?,
            digest: digest(from, &orders)?,
            orders,
            classifier: Classifier::train(&classes),
            tasks,
        })
    }

    /// The positions of the types that this text is surely about, the best first.
    pub(super) fn likely(&self, text: &str, is_spoken: bool) -> Vec<usize> {
        let lines = text.lines().rev().take(LINES_MAX).filter(|line| *line != text);
        let mut scores = vec![0.0_f32; self.types.len() + 1];
        for part in lines.chain([text]).filter(|part| !part.trim().is_empty()) {
            for found in self.classifier.rank(part, is_spoken) {
                scores[found.class] = scores[found.class].max(found.score);
            }
        }
        let least = (scores.iter().copied().fold(0.0, f32::max) - LEAD).max(SURE);
        let mut classes = Vec::from_iter((0..self.types.len()).filter(|of| scores[*of] >= least));
        classes.sort_by(|one, other| scores[*other].total_cmp(&scores[*one]));
        classes
    }
}

/// A name often joins two that people say alone: "Complaint or report", 意见建议.
fn names(kind: &OrderType) -> Vec<String> {
    let own = kind.name.clone().unwrap_or_else(|| kind.id.as_str().replace('_', " "));
    let mut names = Vec::from_iter([own].into_iter().chain(kind.name_zh.clone()));
    for name in names.clone() {
        let characters = Vec::from_iter(name.chars());
        if characters.len() == 4 && characters.iter().copied().all(is_dense) {
            names.extend(characters.chunks(2).map(String::from_iter));
        } else if name.contains(" or ") {
            names.extend(name.split(" or ").map(str::to_owned));
        }
    }
    names
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

fn newest(from: &Connection) -> rusqlite::Result<Option<i64>> {
    from.prepare_cached("SELECT max(number) FROM work_order")?.query_row([], |row| row.get(0))
}

/// Of what these orders say now, and of whom they name as their reporters.
fn digest(from: &Connection, orders: &[i64]) -> rusqlite::Result<u64> {
    let text = "SELECT number, type, json_extract(body, '$.text', '$.reporter') FROM work_order
                WHERE number IN (SELECT value FROM json_each(?1)) ORDER BY number";
    let rows: Vec<(i64, String, String)> = all(from, text, [json(&orders)], |row| row.try_into())?;
    let mut hasher = DefaultHasher::new();
    rows.hash(&mut hasher);
    Ok(hasher.finish())
}
