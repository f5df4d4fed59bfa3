//! Gives the steps `customer`, `order` and `notify` of flows to the feature that owns them.
//!
//! A node that takes a call over runs its step again, so features do each step once under its reference.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context as _;
use serde::Deserialize;
use serde_json::Value;
use tandem_center::CallId;
use tandem_center::flow::{HttpRequest, IvrResult};
use tandem_center::numbering::is_number;
use tokio::time::timeout;

use crate::ivr_http::fields;
use crate::node::Node;

/// A step of a call or a conversation.
#[derive(Debug)]
pub struct Step {
    /// The call; none in a conversation.
    pub call: Option<CallId>,
    /// The same when the step is repeated.
    pub reference: String,
    /// The caller's number, unless it is hidden.
    pub phone: Option<String>,
    /// What is asked.
    pub request: StepRequest,
}

/// The keys of the step, with their variables filled in.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub struct StepRequest {
    pub verb: String,
    pub caller: String,
    pub number: String,
    pub value: String,
    pub r#type: String,
    pub text: String,
    pub fields: BTreeMap<String, String>,
    pub channel: String,
    pub to: Option<String>,
    pub template: Option<String>,
}

impl Node {
    /// Does the step of this number of a call; `then` runs on the runtime.
    pub(crate) fn ask_records(
        self: &Arc<Self>,
        step: (CallId, u32),
        request: HttpRequest,
        then: impl FnOnce(IvrResult) + Send + 'static,
    ) {
        let node = Arc::clone(self);
        let step = (Some(step.0), format!("{}-{}", step.0, step.1));
        tokio::spawn(async move { then(node.answer_step(&request, step).await) });
    }

    /// Does a step of a call or a conversation, once under its reference.
    pub async fn answer_step(
        &self,
        request: &HttpRequest,
        step: (Option<CallId>, String),
    ) -> IvrResult {
        let reference = step.1.clone();
        let answer =
            timeout(Duration::from_millis(request.timeout_ms.into()), self.answer(step, request))
                .await;
        let answer = answer.unwrap_or_else(|late| Err(late.into()));
        let answer = answer.inspect_err(
            |error| tracing::info!(step = reference, %error, "a flow goes to on_failure"),
        );
        IvrResult::Http {
            ok: answer.is_ok(),
            fields: fields(&answer.unwrap_or_default(), &request.save),
        }
    }

    async fn answer(
        &self,
        (call, reference): (Option<CallId>, String),
        request: &HttpRequest,
    ) -> anyhow::Result<Value> {
        let request: StepRequest =
            serde_json::from_str(request.body.as_deref().unwrap_or_default())?;
        let phone = is_number(&request.caller)
            .then(|| self.config.numbering.rule().normal(&request.caller));
        let step = Step { call, reference, phone, request };
        let running = self.features.services.iter().find_map(|service| service.step(self, &step));
        running.context("calls have no such step")?.await
    }
}
