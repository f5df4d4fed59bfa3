//! What conversations do on a node: serve the channels, send messages, and run the steps of flows.

pub(crate) mod channels;
pub(crate) mod deliveries;
pub(crate) mod model;

use std::sync::Mutex;

use anyhow::Context as _;
use serde_json::Value;
use tandem_node::features::{Step, StepRequest};
use tandem_node::node::Node;

use crate::Conversations;
use crate::command::{ConversationCommand, NewNotice};

/// What a node keeps in memory for conversations.
#[derive(Debug, Default)]
pub(crate) struct State {
    adapters: channels::Adapters,
    /// Why the language model failed when it was last asked.
    model_error: Mutex<Option<String>>,
}

fn state(node: &Node) -> &State {
    node.features.state()
}

/// The step `notify` of flows.
pub(crate) async fn notify(node: &Node, step: &Step) -> anyhow::Result<Value> {
    let StepRequest { channel, to, template, text, fields, .. } = step.request.clone();
    let to = to.or(step.phone.clone()).context("the number is hidden")?;
    let reference = Some(step.reference.clone());
    let notice = Box::new(NewNotice { channel, to, template, text, values: fields, reference });
    node.execute_patiently::<Conversations>(&ConversationCommand::Notify(notice)).await?;
    Ok(Value::Null)
}
