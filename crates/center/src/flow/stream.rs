//! The step `stream`, which connects the caller's audio to an outside bot.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::{StepName, Template, Variables};

/// The step before the variables are put in.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StreamStep {
    /// `ws://` or `wss://`.
    pub url: String,
    /// What the bot is told at the start.
    pub parameters: BTreeMap<String, Template>,
    /// Variable → JSON pointer (RFC 6901) into the data that the bot hands back.
    pub save: BTreeMap<String, String>,
    /// After this time the bot is cut off, and the flow goes to `on_error`.
    pub seconds_max: u32,
    pub next: StepName,
    pub on_error: StepName,
}

/// The step with its variables put in.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StreamRequest {
    pub url: String,
    pub parameters: BTreeMap<String, String>,
    pub save: BTreeMap<String, String>,
    pub seconds_max: u32,
}

impl StreamStep {
    pub(super) fn request(&self, variables: &Variables) -> StreamRequest {
        let parameters = self.parameters.iter();
        StreamRequest {
            url: self.url.clone(),
            parameters: parameters
                .map(|(name, text)| (name.clone(), text.render_with_secrets(variables)))
                .collect(),
            save: self.save.clone(),
            seconds_max: self.seconds_max,
        }
    }
}
