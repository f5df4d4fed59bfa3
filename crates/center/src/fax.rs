//! What the call centre knows of fax: each fax channel has a generated flow, which its calls run in both directions.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::flow::FlowName;
use crate::{Call, CallId, NodeId};

/// Calls a number to send a fax.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DialFax {
    /// The new call's id.
    pub call: CallId,
    /// See [`Call::salt`].
    pub salt: u64,
    /// The node that makes the call.
    pub owner: NodeId,
    /// The fax channel.
    pub channel: Arc<str>,
    /// The number that the far end sees.
    pub caller_id: Arc<str>,
    /// As an agent would dial it.
    pub number: Arc<str>,
}

/// The name of a channel's flow.
#[must_use]
pub fn flow_name(channel: &str) -> FlowName {
    format!("fax:{channel}").into()
}

/// The text of a channel's flow.
#[must_use]
pub fn flow_text(channel: &str) -> Arc<str> {
    format!("title = \"{channel}\"\nstart = \"fax\"\n[steps.fax]\ndo = \"fax\"\nchannel = \"{channel}\"\n").into()
}

impl Call {
    /// Whether it was dialled to send a fax.
    #[must_use]
    pub fn sends_fax(&self) -> bool {
        self.fax_channel.is_some()
    }
}
