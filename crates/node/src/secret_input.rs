//! Encrypts a flow's secret input and the tokens that it fetches before the log, and decrypts them for a request.
//!
//! The key is derived from the cluster's secret, so a node that takes over can still send the request. Each input belongs to one
//! call or conversation, its owner.

use std::collections::BTreeMap;

use reqwest::Url;
use tandem_center::flow::{FETCHED_SECRET_BYTES_MAX, FeatureRequest, Flow, HttpRequest, IvrResult};
use tandem_host::steps::UNUSABLE;
use tandem_outgoing::excerpt;

use crate::advice::Advice;
use crate::node::Node;

impl Node {
    /// Decides the cases of a `branch` that compare secret input.
    pub(crate) fn compare_inputs(&self, owner: &str, request: &FeatureRequest) -> IvrResult {
        request.compared(|sealed| self.sealer.open(owner, sealed)).unwrap_or_else(|| {
            tracing::warn!(owner, "{UNUSABLE}");
            IvrResult::Failed { reason: UNUSABLE.to_owned() }
        })
    }

    /// Sends the request of an `http` step.
    pub async fn run_http_step(&self, owner: &str, request: &HttpRequest) -> IvrResult {
        let Some(revealed) = request.revealed(|sealed| self.sealer.open(owner, sealed)) else {
            tracing::warn!(owner, "{UNUSABLE}");
            return IvrResult::Failed { reason: UNUSABLE.to_owned() };
        };
        let in_force = self.in_force();
        let error = match self.web.execute(&revealed, &in_force.config.credential).await {
            Ok(fields) => return self.seal_fields(owner, request, fields),
            Err(error) => error,
        };
        // The path may hold a caller's number, and the rest of the URL a key.
        let url = Url::parse(&request.url).ok();
        let host = url.as_ref().and_then(Url::host_str).unwrap_or_default();
        tracing::warn!(host, error = error.without_quote(), "a web service failed a flow");
        tracing::debug!(path = url.as_ref().map(Url::path), "the failed request");
        // The service may quote a secret, also in part or converted.
        let has_secrets = revealed != *request;
        let reason = if has_secrets { error.without_quote() } else { error.to_string() };
        IvrResult::Failed { reason: excerpt(&reason) }
    }

    /// Encrypts the fields of `save_secret`. A part of a secret is useless, so one that is too long fails the step.
    fn seal_fields(
        &self,
        owner: &str,
        request: &HttpRequest,
        mut fields: BTreeMap<String, String>,
    ) -> IvrResult {
        for (name, value) in fields.iter_mut().filter(|(name, _)| request.secrets.contains(*name)) {
            if value.len() > FETCHED_SECRET_BYTES_MAX {
                let reason =
                    format!("the secret {name} has more than {FETCHED_SECRET_BYTES_MAX} bytes");
                tracing::warn!(owner, "{reason}");
                return IvrResult::Failed { reason };
            }
            *value = self.as_host().seal_input(owner, value);
        }
        IvrResult::Http { ok: true, fields }
    }
}

/// A warning for each step that seems to ask for a PIN without saying so, or to store a token.
pub(crate) fn advice(flow: &Flow) -> Vec<Advice> {
    let mut found = Vec::new();
    for step in flow.suspected_secrets() {
        let text = if flow.masks_answer(step) {
            advice_secret_masked(step, &flow.name)
        } else {
            advice_secret_assumed(step, &flow.name)
        };
        found.push(Advice::new("secret_input", text));
    }
    for (name, step) in flow.http_steps() {
        let mut plain = step.save.iter().filter(|(name, _)| !step.secrets.contains(*name));
        if plain.any(|(_, pointer)| is_token(pointer)) {
            found.push(Advice::new("save_secret", advice_token_stored(name, &flow.name)));
        }
    }
    found
}

fn is_token(pointer: &str) -> bool {
    let field = pointer.rsplit('/').next().unwrap_or_default().replace('_', "").to_lowercase();
    ["accesstoken", "refreshtoken", "idtoken", "authtoken"].contains(&field.as_str())
}

tandem_center::diagnostics! {
    advice_token_stored(step, flow):
        "step {step} of flow {flow} saves a token, which is stored and shown to staff. Move it from save to save_secret, or use a credential",
        "流程“{flow}”的步骤“{step}”保存了令牌，而令牌会被存储并显示给员工。请改为保密保存，或改用凭据";
    advice_secret_assumed(step, flow):
        "step {step} of flow {flow} seems to ask for a PIN or a password, so its answer is hidden from staff. Set secret_input = true on it, or false if the answer is no secret",
        "流程“{flow}”的步骤“{step}”似乎在询问密码，因此输入内容不会显示给员工。请在该步骤中明确是否为保密输入";
    advice_secret_masked(step, flow):
        "step {step} of flow {flow} seems to ask for a PIN or a password, so a later step that says, shows or stores its answer gets •••• instead. Set secret_input = false if the answer is no secret",
        "流程“{flow}”的步骤“{step}”似乎在询问密码，因此后续播报、显示或存储该内容的步骤只会得到 ••••。若并非保密内容，请关闭保密输入";
}
