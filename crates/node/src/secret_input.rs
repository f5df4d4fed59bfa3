//! Encrypts a flow's secret input before the log, and decrypts it for the request that needs it.
//!
//! The key is derived from the cluster's secret, so a node that takes over can still send the request. Each input belongs to one
//! call or conversation, its owner.

use std::collections::BTreeMap;
use std::sync::Arc;

use tandem_center::flow::{Flow, FlowName, HttpRequest, IvrResult, secret};

use crate::advice::Advice;
use crate::node::Node;

/// Why a step fails whose input cannot be decrypted or sent.
pub const UNUSABLE: &str = "secret input cannot be used: it is not valid in this request, or [cluster] secret is missing or has changed since it was entered";

impl Node {
    /// The token that stands for this input.
    pub fn seal_input(&self, owner: &str, input: &str) -> String {
        secret::token(&self.sealer.seal(owner, input))
    }

    /// Puts secret input back into these values. Returns the inputs, or nothing if one cannot be decrypted.
    pub fn reveal_inputs<'a>(
        &self,
        owner: &str,
        values: impl Iterator<Item = &'a mut String>,
    ) -> Option<Vec<String>> {
        let mut inputs = Vec::new();
        for value in values {
            *value = secret::revealed(value, |sealed| {
                self.sealer.open(owner, sealed).inspect(|input| inputs.push(input.clone()))
            })?;
        }
        Some(inputs)
    }

    /// Sends the request of an `http` step.
    pub async fn run_http_step(&self, owner: &str, request: &HttpRequest) -> IvrResult {
        let Some(revealed) = request.revealed(|sealed| self.sealer.open(owner, sealed)) else {
            tracing::warn!(owner, "{UNUSABLE}");
            return IvrResult::Failed { reason: UNUSABLE.to_owned() };
        };
        let result = self.web.execute(&revealed).await;
        if matches!(result, IvrResult::Http { ok: false, .. }) {
            let url = reqwest::Url::parse(&request.url).ok();
            tracing::debug!(path = url.as_ref().map(reqwest::Url::path), "the failed request");
        }
        result
    }
}

/// A warning for each step of these flows that seems to store a PIN.
#[must_use]
pub fn advice(flows: &BTreeMap<FlowName, Arc<str>>) -> Vec<Advice> {
    let mut found = Vec::new();
    for flow in flows.iter().filter_map(|(name, text)| Flow::parse(name, text).ok()) {
        found.extend(
            flow.suspected_secrets()
                .map(|step| Advice::new("secret_input", advice_secret_stored(step, &flow.name))),
        );
    }
    found
}

tandem_center::diagnostics! {
    advice_secret_stored(step, flow):
        "step {step} of flow {flow} seems to ask for a PIN or a password, which is stored and shown to staff. Set secret_input = true on it, or false if the answer is no secret",
        "流程“{flow}”的步骤“{step}”似乎在询问密码，而输入内容会被保存并显示给员工。请在该步骤中明确是否为保密输入";
}
