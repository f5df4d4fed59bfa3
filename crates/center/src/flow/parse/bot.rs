//! Reads the steps `bot` and `reply`, and checks that they and the tasks fit together.

use std::collections::{BTreeMap, BTreeSet};

use super::reader::{Fields, Notes};
use super::steps::{Kind, ReadStep};
use super::tasks::{self, ReadTask, SLOTS_MAX, TASKS_MAX};
use super::{check, messages};
use crate::flow::bot::Bots;
use crate::flow::speech::{ANNOUNCED, DIALOGUE, HEARD};
use crate::flow::{
    BOT_LANGUAGE, BotStep, CALLER_VERSTAT, HttpStep, OF_CONVERSATIONS, Operation, ReplyStep,
    SKILLS, SavedDialogue, SlotKind, Step, StepName, StreamStep,
};

/// The variables that a dialogue sets besides its slots.
const OF_DIALOGUES: [&str; 4] = [HEARD, DIALOGUE, ANNOUNCED, BOT_LANGUAGE];

/// The keys of a `bot` step, and whether version 5 lacks one of them.
pub(super) fn step(fields: &Fields<'_>) -> (BotStep, bool) {
    let is_new =
        ["tasks", "sms", "on_unavailable"].iter().any(|key| fields.optional(key).is_some())
            || fields.optional("text").is_some_and(|text| text.raw().is_table());
    let sms = fields.optional("sms").and_then(|sms| sms.text()).filter(|sms| !sms.is_empty());
    let (greeting, tasks) = (fields.wording("text"), names(fields, "tasks", TASKS_MAX));
    (BotStep { greeting, tasks, sms: sms.map(str::to_owned) }, is_new)
}

pub(super) fn reply(
    fields: &Fields<'_>,
    next: Option<StepName>,
    on_yes: Option<StepName>,
) -> Option<Step> {
    Some(Step::Reply(ReplyStep {
        text: fields.required_wording("text"),
        failed: fields.flag("failed"),
        offer: fields.wording("offer"),
        ask_again: names(fields, "ask_again", SLOTS_MAX),
        on_yes,
        next: next?,
    }))
}

fn names(fields: &Fields<'_>, key: &'static str, most: usize) -> Vec<String> {
    let mut names = Vec::new();
    for item in fields.items(key, most) {
        match item.text().map(str::to_owned) {
            Some(name) if names.contains(&name) => item.error(messages::flow_name_repeated(name)),
            name => names.extend(name),
        }
    }
    names
}

/// The keys at the top of a flow.
#[derive(Debug)]
pub(super) struct Top<'a> {
    tasks: Vec<ReadTask<'a>>,
    dialogues: Vec<SavedDialogue>,
    is_given: bool,
}

impl<'a> Top<'a> {
    pub(super) fn read(top: &Fields<'a>) -> Self {
        let is_given = ["tasks", "dialogues"].iter().any(|key| top.optional(key).is_some());
        let tasks = top.optional("tasks").map(|value| tasks::tasks(&value)).unwrap_or_default();
        Self { dialogues: tasks::dialogues(top, &tasks), tasks, is_given }
    }

    /// The flow's bots. Adds the first step of each task to the targets of the steps that offer it.
    pub(super) fn bots(self, steps: &mut [ReadStep<'a>], notes: &Notes<'_>) -> Bots {
        let mut bots = Bots { has_new_keys: self.is_given, ..Bots::default() };
        for step in steps.iter_mut() {
            bots.has_new_keys |= step.kind == Some(Kind::Reply);
            let Some((bot, is_new)) = step.bot.take() else { continue };
            bots.has_new_keys |= is_new;
            self.link(step, &bot, notes);
            bots.steps.insert(step.name.into(), bot);
        }
        if !bots.has_new_keys {
            return bots;
        }
        OF_DIALOGUES.iter().for_each(|name| notes.sets(name, 0));
        self.check_slots(steps, notes);
        let by_name = steps.iter().map(|step| (step.name, step)).collect();
        self.check_replies(&by_name, notes);
        for ReadTask { id, at, step, confirm, mut task, .. } in self.tasks {
            if !bots.steps.values().flat_map(|bot| &bot.tasks).any(|listed| listed == id) {
                notes.error(at, messages::task_unused(id));
            }
            let is_own = |step: &ReadStep<'_>| !matches!(step.kind, Some(Kind::Bot | Kind::Reply));
            let own = check::reach(step.unwrap_or_default().0, &by_name, is_own);
            own.iter().for_each(|name| check_failure(by_name[name], &by_name, notes));
            let mut own = own.iter().filter_map(|name| by_name[name].step.as_ref());
            task.confirm = confirm.unwrap_or_else(|| own.any(Step::changes_something));
            bots.tasks.push((id.to_owned(), task));
        }
        Bots { dialogues: self.dialogues, ..bots }
    }

    fn link(&self, step: &mut ReadStep<'a>, bot: &BotStep, notes: &Notes<'_>) {
        let mut keys = BTreeMap::new();
        for id in &bot.tasks {
            let Some(read) = self.tasks.iter().find(|task| task.id == id) else {
                let near = notes.hint(id, self.tasks.iter().map(|task| task.id));
                notes.error_in(step.name, step.at, messages::task_unknown(id, near));
                continue;
            };
            step.targets.extend(read.step);
            if let Some(key) = read.task.key
                && let Some(other) = keys.insert(key, id)
            {
                notes.error_in(step.name, read.at, messages::task_key_taken(id, other, key));
            }
        }
    }

    /// A customer's words must never replace what the centre or a look-up says about them.
    fn check_slots(&self, steps: &[ReadStep<'_>], notes: &Notes<'_>) {
        let given =
            [&check::GIVEN[..], &OF_CONVERSATIONS, &OF_DIALOGUES, &[CALLER_VERSTAT, SKILLS]];
        let saved = steps.iter().filter_map(|step| looked_up(step.step.as_ref()?));
        let reserved: BTreeSet<&str> =
            saved.flat_map(BTreeMap::keys).map(String::as_str).chain(given.concat()).collect();
        let inputs = steps.iter().filter(|step| step.secret == Some(true));
        let mut secrecy: BTreeMap<&str, bool> =
            inputs.filter_map(|step| Some((step.step.as_ref()?.input_variable()?, true))).collect();
        for read in &self.tasks {
            let mut names = BTreeSet::new();
            for (slot, &at) in read.task.slots.iter().zip(&read.slots_at) {
                let (name, is_secret) = (slot.name.as_str(), slot.kind == SlotKind::Secret);
                if reserved.contains(name) {
                    notes.error(at, messages::slot_name_reserved(name));
                } else if !names.insert(name) {
                    notes.error(at, messages::flow_name_repeated(name));
                } else if *secrecy.entry(name).or_insert(is_secret) != is_secret {
                    notes.error(at, messages::slot_secret_mixed(name));
                }
            }
        }
    }

    fn check_replies(&self, steps: &check::Steps<'_, '_>, notes: &Notes<'_>) {
        let slots = self.tasks.iter().flat_map(|read| &read.task.slots);
        let slots: BTreeSet<&str> = slots.map(|slot| slot.name.as_str()).collect();
        for step in steps.values() {
            let Some(Step::Reply(reply)) = &step.step else { continue };
            let error = |message| notes.error_in(step.name, step.at, message);
            if steps.get(&*reply.next).is_some_and(|next| next.kind != Some(Kind::Bot)) {
                error(messages::reply_without_bot(step.name));
            }
            if reply.on_yes.is_some() && reply.offer.0.is_empty() {
                error(messages::reply_without_offer(step.name));
            }
            for name in reply.ask_again.iter().filter(|name| !slots.contains(name.as_str())) {
                error(messages::slot_unknown(name, notes.hint(name, slots.iter().copied())));
            }
        }
    }
}

/// A task that comes back to its bot without a `reply` counts as done, so a failure must not take that way.
fn check_failure(step: &ReadStep<'_>, steps: &check::Steps<'_, '_>, notes: &Notes<'_>) {
    let exits = match &step.step {
        Some(Step::Http(http)) => vec![&http.on_error],
        Some(Step::Feature(own)) if !matches!(own.operation, Operation::ASK | Operation::BOT) => {
            [&own.on_failure].into_iter().chain(&own.on_unavailable).collect()
        }
        Some(_) | None => return,
    };
    // A further request may make up for the failure, and is checked by itself.
    let passes = |step: &ReadStep<'_>| {
        !matches!(step.step, Some(Step::Reply(_) | Step::Http(_) | Step::Feature(_)))
    };
    let starts = exits.into_iter().filter_map(|exit| steps.get(&**exit));
    let mut reached = starts.flat_map(|start| check::reach(start.name, steps, passes));
    if reached.any(|name| steps[name].kind == Some(Kind::Bot)) {
        notes.error_in(step.name, step.at, messages::failure_without_reply(step.name));
    }
}

/// The variables that a step fills from somewhere other than the customer.
fn looked_up(step: &Step) -> Option<&BTreeMap<String, String>> {
    if let Step::Http(HttpStep { save, .. }) | Step::Stream(StreamStep { save, .. }) = step {
        return Some(save);
    }
    let Step::Feature(step) = step else { return None };
    (step.operation != Operation::ASK).then_some(&step.save)
}
