//! What a test call says about a `database` step, and what the designer sends to try its query.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::flow::{FeatureRequest, Operation};

/// The step `database` with the values of its parameters.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DatabaseQuery {
    /// The id of a `[[database]]`.
    pub database: String,
    /// The SQL.
    pub query: String,
    /// The values of its placeholders, in order.
    #[serde(default)]
    pub parameters: Vec<String>,
    /// The column for each variable.
    #[serde(default)]
    pub save: BTreeMap<String, String>,
    /// How long it may take: 100 to 4,500.
    pub timeout_ms: u32,
}

impl DatabaseQuery {
    /// None if the request is of another step.
    #[must_use]
    pub fn of(request: &FeatureRequest) -> Option<Self> {
        (request.operation == Operation::QUERY).then(|| Self {
            database: request.argument("database").to_owned(),
            query: request.argument("query").to_owned(),
            parameters: request.parameters(),
            save: request.fields.clone().unwrap_or_default(),
            timeout_ms: request.argument("timeout_ms").parse().unwrap_or_default(),
        })
    }
}
