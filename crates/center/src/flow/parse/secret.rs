//! The key `secret_input`, and the check that only steps which can keep a secret use one.

use std::collections::{BTreeMap, BTreeSet};

use super::messages;
use super::reader::{Fields, Notes};
use super::steps::{Kind, ReadStep};
use crate::flow::bot::Bots;
use crate::flow::suspected::{Suspected, seems_secret};
use crate::flow::{SlotKind, Spoken, Step, StepName, Test, When, is_built_in};

/// The key of a step, if it is given. A secret is never read back.
pub(super) fn read(fields: &Fields<'_>, kind: Kind, spoken: Option<&mut Spoken>) -> Option<bool> {
    let key =
        matches!(kind, Kind::Collect | Kind::Ask).then(|| fields.optional("secret_input"))??;
    let is_secret = key.boolean()?;
    if let Some(spoken) = spoken.filter(|_| is_secret) {
        if !spoken.phrases.is_empty() || spoken.read_back && fields.optional("read_back").is_some()
        {
            key.error(messages::step_secret_spoken(fields.notes.step()));
        }
        spoken.read_back = false;
    }
    Some(is_secret)
}

/// The steps whose key has this value.
pub(super) fn marked(steps: &[ReadStep<'_>], is_secret: bool) -> BTreeSet<StepName> {
    steps
        .iter()
        .filter(|step| step.secret == Some(is_secret))
        .map(|step| step.name.into())
        .collect()
}

/// Notes each use of a secret, or of a copy, by a step that would store it or has to read it.
pub(super) fn check(steps: &[ReadStep<'_>], bots: &Bots, notes: &Notes<'_>) {
    let inputs = steps.iter().filter(|step| step.secret == Some(true));
    let mut open: Vec<&str> =
        inputs.filter_map(|step| step.step.as_ref()?.input_variable()).collect();
    let slots = bots.tasks.iter().flat_map(|(_, task)| &task.slots);
    open.extend(slots.filter(|slot| slot.kind == SlotKind::Secret).map(|slot| slot.name.as_str()));
    for step in steps {
        if let Some(Step::Http(http)) = &step.step {
            open.extend(http.secrets.iter().map(String::as_str));
        }
    }
    if open.is_empty() {
        return;
    }
    let secrets = with_copies(steps, open);
    for (name, at, user) in
        notes.used().into_iter().filter(|(name, ..)| secrets.contains(name.as_str()))
    {
        match steps.iter().find(|step| step.name == user) {
            Some(ReadStep {
                kind: Some(Kind::Http | Kind::Database | Kind::Stream | Kind::Set),
                ..
            }) => (),
            Some(step) => notes.error_in(step.name, at, messages::flow_secret_used(name)),
            None => notes.error(at, messages::flow_secret_used(name)),
        }
    }
}

/// These variables, and those that `set` steps make of them.
fn with_copies<'a>(steps: &'a [ReadStep<'_>], mut open: Vec<&'a str>) -> BTreeSet<&'a str> {
    let mut copies: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for step in steps {
        let Some(Step::Set { variables, .. }) = &step.step else { continue };
        for (copy, text) in variables {
            text.variables().for_each(|source| copies.entry(source).or_default().push(copy));
        }
    }
    let mut secrets = BTreeSet::new();
    while let Some(name) = open.pop() {
        secrets.insert(name);
        open.extend(copies.remove(name).unwrap_or_default());
    }
    secrets
}

/// Finds the steps that seem to ask for a secret without the key, and how the flow uses their answers.
pub(super) fn suspected(steps: &[ReadStep<'_>], notes: &Notes<'_>) -> Suspected {
    let mut found = Suspected::default();
    let unmarked = steps.iter().filter(|read| read.secret.is_none());
    // The second round finds a question such as "Once more, please", whose answer has to equal a PIN.
    for read in unmarked.clone().chain(unmarked) {
        let Some(step) = &read.step else { continue };
        let Some(variable) = step.input_variable() else { continue };
        let names = with_copies(steps, vec![variable]);
        if !seems_secret(read.name, step)
            && !names.iter().any(|name| found.expected.contains(*name))
        {
            continue;
        }
        found.steps.insert(read.name.into());
        let is_shown = notes.used().iter().any(|(name, _, user)| {
            let user = steps.iter().find(|step| step.name == user);
            names.contains(name.as_str()) && user.is_none_or(shows_values)
        });
        found.shown.extend(is_shown.then(|| read.name.into()));
        for (subject, test) in steps.iter().flat_map(comparisons) {
            let Test::Equals(other) = test else { continue };
            let sides = Vec::from_iter(other.variables().chain([subject]));
            if sides.iter().any(|name| names.contains(name)) {
                let others =
                    sides.into_iter().filter(|name| !names.contains(name) && !is_built_in(name));
                found.expected.extend(others.map(str::to_owned));
            }
        }
    }
    found
}

/// Whether a step would show or store the variables that it uses.
fn shows_values(user: &ReadStep<'_>) -> bool {
    !matches!(
        user.kind,
        Some(Kind::Http | Kind::Database | Kind::Stream | Kind::Set | Kind::Branch)
    )
}

fn comparisons<'a>(read: &'a ReadStep<'_>) -> impl Iterator<Item = (&'a str, &'a Test)> {
    let cases = if let Some(Step::Branch { cases, .. }) = &read.step { &cases[..] } else { &[] };
    cases.iter().filter_map(|case| match &case.when {
        When::Variable { name, test } => Some((name.as_str(), test)),
        When::Calendar { .. } => None,
    })
}
