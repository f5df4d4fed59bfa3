//! External programs that control calls, and the flow by which a number leads to one.

use std::path::PathBuf;
use std::sync::Arc;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::ServiceId;
use tandem_center::flow::FlowName;

use super::destination::Destination;
use super::types::{HttpUrl, Name, PatienceMs, Pattern, Secret, ServiceCallsMax};

/// A secret that is sent to log in must not be guessable: 16 bytes are 128 bits if random.
pub(super) const SECRET_BYTES_MIN: usize = 16;

/// A program outside that controls calls: docs/integrate/services.md.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Service {
    /// Its name, also to log in with. No agent has the same.
    pub id: Name,
    /// What the program logs in with, and what messages to it are signed with: 16 bytes at least.
    /// Prefer `secret_file`.
    #[serde(skip_serializing)]
    pub secret: Option<Secret>,
    /// A file that holds the secret in its first line.
    pub secret_file: Option<PathBuf>,
    /// The web address that is told of each call by a signed POST. A program that is always
    /// connected needs none.
    pub webhook: Option<HttpUrl>,
    /// How long the program may take for each of its answers. The caller hears nothing meanwhile,
    /// and then goes to `fallback`. Callers tolerate about 3 s of silence.
    #[serde(default = "patience_ms")]
    pub patience_ms: PatienceMs,
    /// The destination of callers when the program does not answer or has too many calls. In a
    /// flow, `on_error` of the step takes its place.
    pub fallback: Destination,
    /// What it may do besides continuing and hanging up.
    #[serde(default = "everything")]
    pub may: Vec<May>,
    /// Numbers that it may transfer to, or their beginnings followed by `*`. Empty: none. Anybody
    /// with the secret can call these numbers at your expense.
    #[serde(default)]
    pub transfer_to: Vec<Pattern>,
    /// Calls that it has at a time; without it, any number. One more goes to `fallback`.
    pub calls_max: Option<ServiceCallsMax>,
}

/// What a program may ask for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum May {
    /// Play prompts.
    Play,
    /// Ask for digits.
    Collect,
    /// Put calls into queues.
    Enqueue,
}

const fn patience_ms() -> PatienceMs {
    PatienceMs::of::<3000>()
}

fn everything() -> Vec<May> {
    vec![May::Play, May::Collect, May::Enqueue]
}

impl Service {
    /// The name as the replicated state has it.
    #[must_use]
    pub fn service_id(&self) -> ServiceId {
        ServiceId::parse(self.id.as_str()).expect("the characters of a Name are those of an id")
    }

    /// The flow by which a number leads to it: no file has such a name.
    pub(super) fn flow_name(id: &Name) -> FlowName {
        format!("service:{id}").into()
    }

    pub(super) fn flow(&self) -> Arc<str> {
        let Self { id, fallback, .. } = self;
        format!(
            "title = \"{id}\"\nstart = \"service\"\n\
             [steps.service]\ndo = \"service\"\nservice = \"{id}\"\n\
             next = \"end\"\non_error = \"fallback\"\n\
             [steps.end]\ndo = \"hang_up\"\n\
             [steps.fallback]\ndo = \"transfer\"\nnumber = \"{fallback}\"\n"
        )
        .into()
    }
}
