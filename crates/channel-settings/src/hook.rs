//! The settings of a channel that is connected by a pair of signed webhooks.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_channel_api::Secrets;

use crate::http_url;

/// As for every other webhook.
const SECRET_BYTES_MIN: usize = 16;

/// A bridge of your own to any messenger or app. Both directions are signed with the channel's `secret`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Hook {
    /// Where our messages are posted.
    pub url: String,
    /// Whether the bridge passes on a repeated `Tandem-Delivery` no second time, also after its own restart. If so, a
    /// message whose fate is unknown is sent again; else an agent decides.
    pub recognises_repetitions: bool,
    /// Whether the bridge answers `{"what":"check"}` without sending a message. If so, Tandem posts that to test the
    /// channel; otherwise it only connects.
    pub answers_checks: bool,
}

impl Hook {
    /// What is wrong with these settings, in words for an operator.
    pub fn problems(&self, secrets: &Secrets) -> Vec<String> {
        let mut problems = Vec::from_iter(http_url("url", &self.url).err());
        if secrets.secret.len() < SECRET_BYTES_MIN {
            problems.push(format!(
                "`secret` must have {SECRET_BYTES_MIN} bytes at least: it signs the messages of both directions"
            ));
        }
        problems
    }
}
