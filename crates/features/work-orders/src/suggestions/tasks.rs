//! The bot's tasks that lead to work orders, and the order that one of them had begun when an agent took over.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use tandem_center::flow::secret::MASK;
use tandem_center::flow::{
    FeatureStep, Flow, FlowName, SlotKind, Step, Task, Template, Variables, Wording,
};
use tandem_center::version::NEWEST;

use super::{SuggestedOrder, Values};
use crate::setup::{Setup, squeezed};
use crate::step::{FIND, OPEN};

/// The flows of the directory.
pub(crate) type FlowTexts = BTreeMap<FlowName, Arc<str>>;

/// Tasks, each with the step by which it opens or finds an order.
#[derive(Debug)]
pub(super) struct OrderTasks(Vec<(Task, FeatureStep)>);

impl OrderTasks {
    pub(super) fn of(flows: &FlowTexts) -> Self {
        let mut tasks = Vec::new();
        for flow in flows.iter().filter_map(|(name, text)| Flow::parse(name, text).ok()) {
            let with_step = |(_, task): (_, &Task)| Some((task.clone(), order_step(&flow, task)?));
            tasks.extend(flow.tasks().filter_map(with_step));
        }
        Self(tasks)
    }

    /// The titles and examples of the tasks that open this type. Without a type, of those that ask after an order.
    pub(super) fn examples(&self, kind: Option<&str>, setup: &Setup) -> Vec<String> {
        let is_wanted = |step: &FeatureStep| match kind {
            Some(_) => opened_type(step, setup) == kind,
            None => step.operation == FIND,
        };
        let tasks = self.0.iter().filter(|(_, step)| is_wanted(step));
        tasks.flat_map(|(task, _)| texts(&task.title).chain(task.examples.clone())).collect()
    }

    /// The order that the task of a hand-over would open with the details that it has.
    pub(super) fn begun(&self, collected: &Values, setup: &Setup) -> Option<SuggestedOrder> {
        let title = collected.get("bot_task")?;
        let mut titled = self.0.iter().filter(|(task, _)| is_worded(&task.title, title));
        let (task, step, kind) =
            titled.find_map(|(task, step)| Some((task, step, opened_type(step, setup)?)))?;
        let (mut fields, mut slots) = (Values::new(), Variables::default());
        for slot in task.slots.iter().filter(|slot| slot.kind != SlotKind::Secret) {
            // A hand-over has the labels of slots and of choices, in the customer's language.
            let given = collected.iter().find(|(label, _)| is_worded(&slot.label, label));
            let Some((_, written)) = given.filter(|of| of.1 != MASK) else { continue };
            let choice = slot.choices.iter().find(|choice| is_worded(&choice.label, written));
            let value = choice.map_or(written, |choice| &choice.value);
            slots.set_text(&slot.name, value, NEWEST);
            fields.insert(slot.name.clone(), value.clone());
        }
        let filled = |template: &Template| {
            let is_known = template.variables().all(|name| slots.get(name).is_some());
            is_known.then(|| template.render(&slots)).filter(|text| !text.is_empty())
        };
        let templates = step.fields.iter().flatten();
        fields.extend(templates.filter_map(|(name, of)| Some((name.clone(), filled(of)?))));
        // A sentence of the flow's own says less than the customer's words.
        let is_quoted = |text: &String| fields.values().any(|value| value == text);
        let text = step.arguments.get("text").and_then(filled).filter(is_quoted);
        let phone = step.arguments.get("phone").and_then(filled);
        Some(SuggestedOrder { kind: kind.to_owned(), fields, phone, text, from_bot: true })
    }
}

/// The nearest step of a task that opens an order, or else the nearest that finds one.
fn order_step(flow: &Flow, task: &Task) -> Option<FeatureStep> {
    let (mut reached, mut known, mut at) = (vec![&task.step], BTreeSet::from([&task.step]), 0);
    let mut finds = None;
    while let Some(name) = reached.get(at).copied() {
        at += 1;
        let Some(step) = flow.steps.get(name).filter(|_| flow.bot(name).is_none()) else {
            continue;
        };
        if let Step::Feature(step) = step {
            if step.operation == OPEN {
                return Some(step.clone());
            }
            finds = finds.or((step.operation == FIND).then_some(step));
        }
        reached.extend(step.targets().into_iter().filter(|next| known.insert(*next)));
    }
    finds.cloned()
}

fn opened_type<'a>(step: &FeatureStep, setup: &'a Setup) -> Option<&'a str> {
    let name = step.arguments.get("type").filter(|_| step.operation == OPEN)?.as_fixed()?;
    Some(setup.kind(name)?.id.as_str())
}

fn texts(wording: &Wording) -> impl Iterator<Item = String> {
    wording.0.values().map(|text| text.render(&Variables::default()))
}

fn is_worded(wording: &Wording, written: &str) -> bool {
    texts(wording).any(|text| squeezed(&text) == squeezed(written))
}
