//! The steps `ask` and `bot`, and those that features declare, each read as a [`FeatureStep`]. `ask` needs a customer who
//! writes, and fails in a call.

use std::collections::BTreeMap;

use super::reader::{Fields, Value};
use super::steps::Kind;
use crate::flow::{FeatureStep, Operation, Step, StepKind, StepName, Template, is_variable_name};

type Templates = BTreeMap<String, Template>;

/// The operation, its arguments and its fields.
type Asked = (Operation, Templates, Option<Templates>);

pub(super) fn step(
    fields: &Fields<'_>,
    kind: Kind,
    targets: Option<((StepName, StepName), Option<StepName>)>,
) -> Option<Step> {
    let at = fields.optional("do")?.at();
    let sets = |names: &[&str]| -> BTreeMap<_, _> {
        names.iter().for_each(|name| fields.notes.sets(name, at));
        names.iter().map(|name| ((*name).to_owned(), format!("/{name}"))).collect()
    };
    let (save, (operation, mut arguments, fields)) = if let Kind::Declared(kind) = kind {
        let mut save = sets(kind.sets);
        if let Some(more) = kind.has_save.then(|| fields.optional("save")).flatten() {
            save.extend(more.save()?);
        }
        (save, declared(fields, kind)?)
    } else if kind == Kind::Ask {
        let (text, variable) = (arguments(fields, &["text"], &[]), fields.required("variable")?);
        let name = variable.text()?;
        if !is_variable_name(name) {
            return variable
                .must_be("small letters, digits and underscores, beginning with a letter");
        }
        (sets(&[name]), (Operation::ASK, text?, None))
    } else if fields.optional("text").is_some_and(|text| text.raw().is_table()) {
        // Only the bot of version 5 takes its greeting from the arguments.
        (BTreeMap::new(), (Operation::BOT, Templates::new(), None))
    } else {
        (BTreeMap::new(), (Operation::BOT, arguments(fields, &[], &["text"])?, None))
    };
    arguments.insert("caller".to_owned(), Template::parse("{caller_number}").ok()?);
    let ((next, on_failure), on_unavailable) = targets?;
    Some(Step::Feature(FeatureStep {
        operation,
        arguments,
        fields,
        save,
        next,
        on_failure,
        on_unavailable,
    }))
}

fn declared(fields: &Fields<'_>, kind: &StepKind) -> Option<Asked> {
    let named = Vec::from_iter(kind.verbs.iter().map(|verb| (verb.operation.name(), verb)));
    let chosen = (named.len() > 1).then(|| fields.optional("verb")).flatten();
    let verb = chosen.map_or(kind.verbs.first(), |value| value.one_of(&named))?;
    let alternative = verb.one_of.iter().find(|key| fields.optional(key).is_some());
    let required =
        Vec::from_iter(verb.required.iter().chain(alternative.or(verb.one_of.last())).copied());
    let arguments = arguments(fields, &required, verb.optional);
    let given = table(verb.table.and_then(|key| fields.optional(key)));
    Some((verb.operation, arguments?, given?))
}

/// Reads all keys before it gives up, so that one mistake does not hide another.
fn arguments(
    fields: &Fields<'_>,
    needed: &[&'static str],
    others: &[&'static str],
) -> Option<Templates> {
    let needed = needed.iter().map(|key| (*key, fields.required(key)));
    let others = others.iter().filter_map(|key| Some((*key, Some(fields.optional(key)?))));
    let read: Vec<_> = needed
        .chain(others)
        .map(|(key, value)| Some((key.to_owned(), value?.template()?)))
        .collect();
    read.into_iter().collect()
}

/// Nothing if it is wrong; an empty inner value if it is not given.
fn table(value: Option<Value<'_>>) -> Option<Option<Templates>> {
    value.map_or(Some(None), |value| Some(Some(value.templates()?.into_iter().collect())))
}
