//! `[model]`: the language model that several features use.

use std::path::PathBuf;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::types::{HttpUrl, Secret};

/// A language model that proposes tasks and articles when the bot is unsure. It is sent the last turns, and never answers itself.
/// It is also sent a call's transcript when an agent asks for a summary in prose.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Model {
    /// The address of its chat completions in OpenAI's form, which ends in `/chat/completions`. Without it there is none.
    pub url: Option<HttpUrl>,
    /// What the service calls it.
    pub name: String,
    /// More fields for each request, such as `{ enable_thinking = false, max_tokens = 60 }`. `model`, `messages` and
    /// `stream` are always Tandem's own.
    pub parameters: serde_json::Map<String, serde_json::Value>,
    /// The key at the service. Prefer `secret_file`.
    #[serde(skip_serializing)]
    pub secret: Option<Secret>,
    /// A file that holds it in its first line.
    pub secret_file: Option<PathBuf>,
}
