//! Decides a `branch`. The centre has no key for secret input, so it asks a node about such cases. The node decrypts both sides,
//! and commits only whether each case holds.

use std::collections::BTreeMap;

use super::render::passes;
use super::{
    Case, Comparison, Context, FeatureRequest, IvrResult, Operation, StepName, Template, Test,
    Variables, When, secret, suspected,
};

/// The value of a case that holds, in the fields of the result.
const HOLDS: &str = "yes";

const EQUALS: &str = "equals";
const MATCHES: &str = "matches";

/// The keys of a case that compare numbers.
pub(super) const NUMBERS: [(&str, Comparison); 4] = [
    ("below", Comparison::Below),
    ("at_most", Comparison::AtMost),
    ("at_least", Comparison::AtLeast),
    ("above", Comparison::Above),
];

/// The request for the cases that have a secret on either side, if there are any.
///
/// By the position of the case, `arguments` has the variable's value, and `fields` the test's name, a space and its other side.
pub(super) fn request(cases: &[Case], variables: &Variables) -> Option<FeatureRequest> {
    let (mut arguments, mut fields) = (BTreeMap::new(), BTreeMap::new());
    for (at, case) in cases.iter().enumerate() {
        let When::Variable { name, test } = &case.when else { continue };
        let value = variables.get(name).unwrap_or_default();
        let (kind, other) = match test {
            Test::Equals(other) => (EQUALS, other.render_with_secrets(variables)),
            Test::Matches(pattern) => (MATCHES, pattern.clone()),
            Test::Number(comparison, other) => {
                let (kind, _) = NUMBERS.iter().find(|(_, of)| of == comparison)?;
                (*kind, other.render_with_secrets(variables))
            }
        };
        if secret::is_in(value) || secret::is_in(&other) {
            arguments.insert(at.to_string(), value.to_owned());
            fields.insert(at.to_string(), format!("{kind} {other}"));
        }
    }
    let (operation, fields, save) = (Operation::COMPARE, Some(fields), BTreeMap::new());
    (!arguments.is_empty()).then_some(FeatureRequest { operation, arguments, fields, save })
}

/// Where the step leads; nothing if the flow has to wait for the result of [`request`].
pub(super) fn decided<'a>(
    cases: &'a [Case],
    otherwise: &'a StepName,
    variables: &Variables,
    context: &Context<'_>,
) -> Option<&'a StepName> {
    let needs_node = context.version() >= suspected::VERSION && request(cases, variables).is_some();
    (!needs_node).then(|| taken(cases, &BTreeMap::new(), variables, context).unwrap_or(otherwise))
}

/// Where the first case that holds leads. `verdicts` are the fields of that result.
pub(super) fn taken<'a>(
    cases: &'a [Case],
    verdicts: &BTreeMap<String, String>,
    variables: &Variables,
    context: &Context<'_>,
) -> Option<&'a StepName> {
    let holds = |at: usize, when: &When| match (verdicts.get(&at.to_string()), when) {
        (Some(verdict), _) => verdict == HOLDS,
        (None, When::Variable { name, test }) => {
            passes(variables.get(name).unwrap_or_default(), test, variables)
        }
        (None, When::Calendar { name, open }) => (context.open)(name) == *open,
    };
    cases.iter().enumerate().find(|(at, case)| holds(*at, &case.when)).map(|(_, case)| &case.next)
}

impl FeatureRequest {
    /// The result of an [`Operation::COMPARE`]; nothing if `open` cannot decrypt one of its secrets.
    pub fn compared(&self, open: impl Fn(&str) -> Option<String>) -> Option<IvrResult> {
        let verdicts = self.fields.iter().flatten().map(|(at, test)| {
            let (kind, other) = test.split_once(' ')?;
            let other = secret::revealed(other, &open)?;
            let test = match kind {
                EQUALS => Test::Equals(Template::fixed(&other)),
                MATCHES => Test::Matches(other),
                _ => {
                    let (_, comparison) = NUMBERS.iter().find(|(name, _)| *name == kind)?;
                    Test::Number(*comparison, Template::fixed(&other))
                }
            };
            let value = secret::revealed(self.argument(at), &open)?;
            let holds = passes(&value, &test, &Variables::default());
            Some((at.clone(), if holds { HOLDS } else { "no" }.to_owned()))
        });
        Some(IvrResult::Http { ok: true, fields: verdicts.collect::<Option<_>>()? })
    }
}
