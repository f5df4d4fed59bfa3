//! The step `database`: a fixed SQL query whose parameters come from variables.
//!
//! It travels as a [`FeatureRequest`]: its arguments are the step's keys and the parameters, and its fields name the
//! column for each variable.

use std::ops::RangeInclusive;

use super::{FEATURE_TIMEOUT_MS, FeatureRequest, is_variable_name};
use crate::diagnostic::Diagnostic;

/// Milliseconds that a query may take. It ends before the node gives up on the step, so that the cause is known.
pub const QUERY_MS: RangeInclusive<u32> = 100..=FEATURE_TIMEOUT_MS - 500;

/// A query is replicated with each call that waits for it. A longer one belongs in a view.
const QUERY_BYTES_MAX: usize = 4_096;

/// Parameters of one query. A step with more is refused.
const PARAMETERS_MAX: usize = 16;

crate::diagnostics! {
    query_has_variable(name):
        "variable `{name}` is in the text of the query: write $1 (PostgreSQL) or ? (MySQL) there, and add it to `parameters`",
        "查询语句中不能包含变量 {name}：请在该处写 $1（PostgreSQL）或 ?（MySQL），并把变量填入参数";
    query_not_select(): "a query must begin with SELECT or WITH", "查询语句必须以 SELECT 或 WITH 开头";
    query_too_large(bytes, parameters):
        "a query has at most {bytes} bytes and {parameters} parameters", "查询语句最多 {bytes} 字节、{parameters} 个参数";
}

/// What is wrong with a query that has this many parameters, as far as its text shows.
#[must_use]
pub fn query_problem(query: &str, parameters: usize) -> Option<Diagnostic> {
    if query.len() > QUERY_BYTES_MAX || parameters > PARAMETERS_MAX {
        return Some(query_too_large(QUERY_BYTES_MAX, PARAMETERS_MAX));
    }
    let mut in_braces = query.split('{').skip(1).filter_map(|rest| Some(rest.split_once('}')?.0));
    if let Some(name) = in_braces.find(|name| is_variable_name(name)) {
        return Some(query_has_variable(name));
    }
    let lines = query.lines().map(str::trim).filter(|line| !line.starts_with("--"));
    let code = Vec::from_iter(lines).join(" ");
    let start = code.trim_start_matches(|c: char| c.is_whitespace() || c == '(');
    let verb = start.split(|c: char| !c.is_ascii_alphabetic()).next().unwrap_or_default();
    (!["SELECT", "WITH"].contains(&&*verb.to_ascii_uppercase())).then(query_not_select)
}

/// The argument that holds a parameter, counted from 0.
pub(super) fn parameter_key(index: usize) -> String {
    format!("${index}")
}

impl FeatureRequest {
    /// The parameters of a query, in order.
    #[must_use]
    pub fn parameters(&self) -> Vec<String> {
        let parameter = |index| self.arguments.get(&parameter_key(index)).cloned();
        (0..PARAMETERS_MAX).map_while(parameter).collect()
    }
}
