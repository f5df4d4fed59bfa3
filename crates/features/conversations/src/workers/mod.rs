//! What conversations do on a node: serve the channels, send messages, and run the steps of flows.

pub(crate) mod channels;
pub(crate) mod deliveries;
pub(crate) mod embeddings;
pub(crate) mod fax;
pub(crate) mod secret_mail;
pub(crate) mod spoken_answers;
pub(crate) mod voice_bot_version_5;

use serde_json::Value;
use tandem_channel_settings::AdapterFactory;
use tandem_host::Host;
use tandem_host::steps::{Step, StepResult};

use crate::Conversations;
use crate::command::{ConversationCommand, NewNotice};

/// What a node keeps in memory for conversations.
#[derive(Debug)]
pub(crate) struct State {
    adapter_factory: AdapterFactory,
    adapters: channels::Adapters,
    pub(crate) bots: crate::engine::cache::Bots,
    pub(crate) meanings: crate::engine::embeddings::Meanings,
    pub(crate) model: crate::engine::model::Health,
}

impl State {
    pub(crate) fn new(adapter_factory: AdapterFactory) -> Self {
        let (adapters, bots, meanings, model) = Default::default();
        Self { adapter_factory, adapters, bots, meanings, model }
    }
}

pub(crate) fn state(node: &dyn Host) -> &State {
    node.features().state()
}

/// The step `notify` of flows.
pub(crate) async fn notify(node: &dyn Host, step: &Step) -> StepResult {
    let given = |key: &str| step.request.arguments.get(key).cloned();
    let notice = Box::new(NewNotice {
        channel: given("channel").unwrap_or_default(),
        to: given("to").or(step.phone.clone()).ok_or("the number is hidden")?,
        template: given("template"),
        text: given("text").unwrap_or_default(),
        values: step.request.fields.clone().unwrap_or_default(),
        reference: Some(step.reference.clone()),
    });
    node.execute_patiently::<Conversations>(&ConversationCommand::Notify(notice)).await?;
    Ok(Value::Null)
}
