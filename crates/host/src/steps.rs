//! The steps of flows that features run.
//!
//! A node that takes a call over runs its step again, so features do each step once under its reference.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::Deserialize;
use tandem_center::CallId;
use tandem_center::flow::{
    BotInput, FeatureRequest, Flow, HttpRequest, Operation, StepName, VERSION_4_URL, Variables,
};
use tandem_protocol::error::{ErrorBody, ErrorCode, Unavailable};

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

/// For errors of `execute`: only an error from the rules is a refusal.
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

/// One turn of a call with a bot. A node that takes the call over may ask for it again.
#[derive(Debug)]
pub struct BotCall {
    /// The call.
    pub call: CallId,
    /// The number of the action, which is the same when the turn is repeated.
    pub seq: u32,
    /// The version of the flow that the call began with.
    pub flow: Arc<Flow>,
    /// The `bot` step.
    pub step: StepName,
    /// The call's variables, with the engine's state.
    pub variables: Variables,
    /// The flow's language tag.
    pub language: String,
    /// What the bot reacts to.
    pub input: BotInput,
    /// The caller's number, unless it is hidden.
    pub phone: Option<String>,
}

/// Why a step fails whose input cannot be decrypted or sent.
pub const UNUSABLE: &str = "secret input cannot be used: it is not valid in this request, or [cluster] secret is missing or has changed since it was entered";

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_request_that_version_4_has_stored_is_read_back_whole() {
        let texts = |name: &str| BTreeMap::from([(name.to_owned(), "a \"{b}\"".to_owned())]);
        let request = FeatureRequest {
            operation: Operation::QUERY,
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
