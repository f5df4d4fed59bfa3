//! Gives a flow's request to the feature that owns it, and tells the flow whether it was answered, refused or not possible.
//!
//! A node that takes a call over runs its step again, so features do each step once under its reference.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use serde::Deserialize;
use tandem_center::CallId;
use tandem_center::flow::{
    FEATURE_TIMEOUT_MS, FeatureRequest, HttpRequest, IvrResult, Operation, VERSION_4_URL,
};
use tandem_center::numbering::is_number;
use tandem_protocol::error::{ErrorBody, ErrorCode, Unavailable};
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
    pub request: FeatureRequest,
}

impl Step {
    /// The call or conversation whose secret input it may use: its reference without the number of the step.
    #[must_use]
    pub fn owner(&self) -> &str {
        self.reference.rsplit_once('-').map_or("", |(owner, _)| owner)
    }
}

/// The object whose fields become variables of the flow.
pub type StepResult = Result<serde_json::Value, StepError>;

/// Why a step has no result.
#[derive(Debug, thiserror::Error)]
pub enum StepError {
    /// Nothing was found, or the request is not allowed. Asking again would not help.
    #[error("{0}")]
    Refused(String),
    /// The feature could not find out.
    #[error("{0}")]
    Unavailable(String),
}

impl From<&str> for StepError {
    fn from(why: &str) -> Self {
        Self::Refused(why.to_owned())
    }
}

impl From<Unavailable> for StepError {
    fn from(error: Unavailable) -> Self {
        Self::Unavailable(error.to_string())
    }
}

/// Of [`Node::execute`]: only the rules refuse.
impl From<anyhow::Error> for StepError {
    fn from(error: anyhow::Error) -> Self {
        match error.downcast::<ErrorBody>() {
            Ok(refusal) if refusal.code != ErrorCode::Internal => Self::Refused(refusal.message),
            Ok(failure) => Self::Unavailable(failure.message),
            Err(error) => Self::Unavailable(error.to_string()),
        }
    }
}

/// The request to a feature that versions 3 and 4 have stored as one to a web service; none if it is a real one.
#[must_use]
pub fn stored_by_version_4(request: &HttpRequest) -> Option<FeatureRequest> {
    #[derive(Deserialize)]
    struct Body {
        verb: Operation,
        fields: Option<BTreeMap<String, String>>,
        #[serde(flatten)]
        arguments: BTreeMap<String, String>,
    }
    let body = request.body.as_deref().filter(|_| request.url == VERSION_4_URL)?;
    let Body { verb, fields, arguments } = serde_json::from_str(body).ok()?;
    Some(FeatureRequest { operation: verb, arguments, fields, save: request.save.clone() })
}

impl Node {
    /// Runs the step of this number of a call; `then` runs on the runtime.
    pub(crate) fn ask_feature(
        self: &Arc<Self>,
        (call, number): (CallId, u32),
        request: FeatureRequest,
        then: impl FnOnce(IvrResult) + Send + 'static,
    ) {
        let (node, reference) = (Arc::clone(self), format!("{call}-{number}"));
        tokio::spawn(async move { then(node.run_step(request, Some(call), reference).await) });
    }

    /// A caller's number in its normal form, unless it is hidden.
    pub(crate) fn phone_of(&self, caller: &str) -> Option<String> {
        is_number(caller).then(|| self.in_force().config.numbering().rule().normal(caller))
    }

    /// Runs a step of a call or a conversation, once under its reference.
    pub async fn run_step(
        &self,
        request: FeatureRequest,
        call: Option<CallId>,
        reference: String,
    ) -> IvrResult {
        let phone = self.phone_of(request.argument("caller"));
        let step = Step { call, reference, phone, request };
        if step.request.operation == Operation::Compare {
            return self.compare_inputs(step.owner(), &step.request);
        }
        let result = match self.features.services.iter().find_map(|of| of.step(self, &step)) {
            Some(running) => timeout(Duration::from_millis(FEATURE_TIMEOUT_MS.into()), running)
                .await
                .unwrap_or_else(|_| Err(Unavailable::Slow.into())),
            None => Err("calls have no such step".into()),
        };
        match result {
            Ok(found) => IvrResult::Http {
                ok: true,
                fields: fields(&found.to_string(), "", &step.request.save),
            },
            Err(StepError::Refused(why)) => {
                tracing::info!(step = step.reference, why, "a flow goes to on_failure");
                IvrResult::Http { ok: false, fields: BTreeMap::new() }
            }
            Err(StepError::Unavailable(reason)) => {
                tracing::warn!(step = step.reference, reason, "a flow's step is unavailable");
                IvrResult::Failed { reason }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_request_that_version_4_has_stored_is_read_back_whole() {
        let texts = |name: &str| BTreeMap::from([(name.to_owned(), "a \"{b}\"".to_owned())]);
        let request = FeatureRequest {
            operation: Operation::Open,
            arguments: texts("text"),
            fields: Some(texts("line")),
            save: texts("order_number"),
        };
        let stored = request.for_version_4();
        assert_eq!(stored_by_version_4(&stored), Some(request));
        assert_eq!(
            stored_by_version_4(&HttpRequest { url: "http://crm.example/".into(), ..stored }),
            None
        );
    }

    #[test]
    fn only_a_refusal_by_the_rules_counts_as_an_answer() {
        let is_refused = |error: anyhow::Error| matches!(error.into(), StepError::Refused(_));
        assert!(is_refused(ErrorBody::not_found("there is no such order").into()));
        assert!(!is_refused(ErrorBody::new(ErrorCode::Internal, "a fault of ours").into()));
        assert!(!is_refused(Unavailable::Store.into()));
    }
}
