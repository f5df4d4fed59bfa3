//! The step in which a flow asks a feature: to find a customer or a work order, to send a notice, or to talk in writing.
//!
//! The flow waits for the result as for a web service, and a node that takes the call over asks again.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::{HttpMethod, HttpRequest, Json, Operation, StepName, Template, Variables};

/// How long a feature may take: longer than an election, which a new work order has to wait for.
pub const FEATURE_TIMEOUT_MS: u32 = 5_000;

/// The URL under which versions 3 and 4 store these requests, as if they went to a web service.
pub const VERSION_4_URL: &str = "tandem:records";

/// The step before the variables are put in.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FeatureStep {
    pub operation: Operation,
    /// The keys of the step, and `caller`.
    pub arguments: BTreeMap<String, Template>,
    /// The fields of a new order, the values of a template, or the columns of a query.
    pub fields: Option<BTreeMap<String, Template>>,
    /// Variable → JSON pointer (RFC 6901) into the result.
    pub save: BTreeMap<String, String>,
    pub next: StepName,
    /// Where the flow goes when nothing was found, or the request was refused.
    pub on_failure: StepName,
    /// Where it goes when the feature could not answer; by default to `on_failure`.
    pub on_unavailable: Option<StepName>,
}

/// The step with its variables put in.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FeatureRequest {
    pub operation: Operation,
    pub arguments: BTreeMap<String, String>,
    pub fields: Option<BTreeMap<String, String>>,
    pub save: BTreeMap<String, String>,
}

impl FeatureStep {
    /// The request, or nothing if the variables make it too large.
    pub(super) fn request(&self, variables: &Variables) -> Option<FeatureRequest> {
        let is_query = self.operation == Operation::QUERY;
        let put_in = if is_query { Template::render_with_secrets } else { Template::render };
        let render = |texts: &BTreeMap<String, Template>| {
            texts.iter().map(|(name, text)| (name.clone(), put_in(text, variables))).collect()
        };
        let request = FeatureRequest {
            operation: self.operation,
            arguments: render(&self.arguments),
            fields: self.fields.as_ref().map(render),
            save: self.save.clone(),
        };
        (request.json().len() <= super::render::BODY_BYTES_MAX).then_some(request)
    }
}

impl FeatureRequest {
    /// A key of the step; empty if the step does not have it.
    #[must_use]
    pub fn argument(&self, name: &str) -> &str {
        self.arguments.get(name).map_or("", String::as_str)
    }

    /// The form in which a cluster below version 5 stores it.
    #[must_use]
    pub fn for_version_4(&self) -> HttpRequest {
        HttpRequest {
            method: HttpMethod::Post,
            url: VERSION_4_URL.to_owned(),
            headers: Vec::new(),
            body: Some(self.json()),
            timeout_ms: FEATURE_TIMEOUT_MS,
            save: self.save.clone(),
            credential: None,
            secrets: Default::default(),
        }
    }

    fn json(&self) -> String {
        let object = |texts: &BTreeMap<String, String>| -> BTreeMap<_, _> {
            texts
                .iter()
                .map(|(name, text)| (name.clone(), Json::Text(Template::fixed(text))))
                .collect()
        };
        let mut body = object(&self.arguments);
        body.extend(
            self.fields.iter().map(|fields| ("fields".to_owned(), Json::Object(object(fields)))),
        );
        body.insert("verb".to_owned(), Json::Text(Template::fixed(self.operation.name())));
        Json::Object(body).render(&Variables::default())
    }
}

#[cfg(test)]
mod tests {
    use super::super::{Action, Context, Flow, IvrResult, Next, StepVerb, resume, start};
    use super::*;

    crate::flow_step!(super::super::StepKind {
        name: "order",
        verbs: &[
            StepVerb::of(Operation::new("find", 1)),
            StepVerb {
                required: &["type", "text"],
                table: Some("fields"),
                ..StepVerb::of(Operation::new("open", 4))
            },
        ],
        sets: &[],
        has_save: false,
    });

    const FLOW: &str = r#"
        start = "open"
        steps.open = { do = "order", verb = "open", type = "fault", text = "by {caller_name}", fields = { line = "{called_number}" }, next = "done", on_failure = "refused" }
        steps.done = { do = "enqueue", queue = "done" }
        steps.refused = { do = "enqueue", queue = "refused" }
    "#;

    #[test]
    fn a_flow_tells_not_found_from_unavailable_if_it_wants_to() {
        let telling = FLOW.replace("on_failure", "on_unavailable = \"later\", on_failure")
            + "steps.later = { do = \"enqueue\", queue = \"later\" }";
        let found = |ok| IvrResult::Http { ok, fields: BTreeMap::new() };
        let results = [found(true), found(false), IvrResult::Failed { reason: "no leader".into() }];
        assert_eq!(
            results.clone().map(|result| run(&telling, result).1),
            ["done", "refused", "later"]
        );
        assert_eq!(results.map(|result| run(FLOW, result).1), ["done", "refused", "refused"]);
    }

    #[test]
    fn version_4_gets_the_request_that_it_would_have_made() {
        let request = run(FLOW, IvrResult::Finished).0.for_version_4();
        let body = r#"{"caller":"0101","fields":{"line":"95"},"text":"by \"{Ana}\"","type":"fault","verb":"open"}"#;
        assert_eq!(
            (&*request.url, request.body.as_deref(), request.timeout_ms),
            ("tandem:records", Some(body), 5_000)
        );
    }

    /// The request, and the queue to which this result leads.
    fn run(text: &str, result: IvrResult) -> (FeatureRequest, String) {
        let flow = Flow::parse("test", text).unwrap();
        let (mut variables, mut rated) =
            (Variables::of_call("0101", "\"{Ana}\"", "95"), Vec::new());
        let first = start(
            &flow,
            &mut variables,
            Context { open: &|_| true, rated: &mut rated, warnings: None },
        );
        let Next::Act(position, Action::Feature(request)) = first else { panic!("{first:?}") };
        let context = Context { open: &|_| true, rated: &mut rated, warnings: None };
        let Next::Enqueue { queue, .. } = resume(&flow, &position, result, &mut variables, context)
        else {
            panic!()
        };
        (request, queue)
    }
}
