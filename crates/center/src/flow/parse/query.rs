//! Reads the step `database`. The query's text is never a template, so no variable can become part of it.

use std::collections::BTreeMap;

use super::reader::{Fields, Value};
use crate::flow::query::{QUERY_MS, parameter_key, query_problem};
use crate::flow::{FeatureStep, Operation, Step, StepName, Template};

/// Callers bear about three seconds of silence.
const QUERY_MS_DEFAULT: u32 = 3_000;

pub(super) fn step(
    fields: &Fields<'_>,
    database: Option<&str>,
    targets: Option<((StepName, StepName), Option<StepName>)>,
) -> Option<Step> {
    let listed = fields.optional("parameters").and_then(|value| value.list()).unwrap_or_default();
    let parameters: Vec<_> = listed.iter().map(Value::template).collect();
    let timeout = fields.number("timeout_ms", QUERY_MS, QUERY_MS_DEFAULT);
    let columns = fields.optional("save").map_or(Some(BTreeMap::new()), |save| columns(&save));
    let query = fields.required("query")?;
    let text = query.text()?;
    if let Some(problem) = query_problem(text, parameters.len()) {
        query.error(problem);
    }
    let keys = [("database", database?), ("query", text), ("timeout_ms", &timeout?.to_string())];
    let mut arguments =
        BTreeMap::from(keys.map(|(key, text)| (key.to_owned(), Template::fixed(text))));
    for (index, parameter) in parameters.into_iter().enumerate() {
        arguments.insert(parameter_key(index), parameter?);
    }
    let ((next, on_failure), on_unavailable) = targets?;
    Some(Step::Feature(FeatureStep {
        operation: Operation::QUERY,
        arguments,
        save: columns.as_ref()?.keys().map(|name| (name.clone(), format!("/{name}"))).collect(),
        fields: columns,
        next,
        on_failure,
        on_unavailable,
    }))
}

/// The column for each variable.
fn columns(save: &Value<'_>) -> Option<BTreeMap<String, Template>> {
    let read = save.table()?.iter().map(|(name, column)| {
        save.notes.sets(name.get_ref(), name.span().start);
        let column =
            Value::new(save.notes, column, format!("`{}` of {}", name.get_ref(), save.what));
        Some((name.get_ref().to_string(), Template::fixed(column.text()?)))
    });
    read.collect::<Vec<_>>().into_iter().collect()
}
