//! Gives a flow's request to the feature that owns it, and tells the flow whether it was answered, refused or not possible.
//!
//! A node that takes a call over runs its step again, so features do each step once under its reference.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use tandem_center::CallId;
use tandem_center::flow::{FEATURE_TIMEOUT_MS, FeatureRequest, IvrResult, Operation};
use tandem_center::numbering::is_number;
use tandem_host::steps::{Step, StepError};
use tandem_protocol::error::Unavailable;
use tokio::time::timeout;

use crate::ivr_http::fields;
use crate::node::Node;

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
        if step.request.operation == Operation::COMPARE {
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
