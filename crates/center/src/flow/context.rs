//! What a flow asks the centre and tells it, besides where the call goes next.

use super::render::{SPOKEN_CHARS_MAX, header_text_in_version_5, headers};
use super::{Action, Flow, LONG_VALUE_CHARS_MAX, Limit, Rated, Step, Variables};

/// See the file.
#[expect(missing_debug_implementations, reason = "a question has no form to show")]
pub struct Context<'a> {
    /// Whether the calendar of this name is open now.
    pub open: &'a dyn Fn(&str) -> bool,
    /// Scores that the caller gives on the way are added here.
    pub rated: &'a mut Vec<Rated>,
    /// What was cut or skipped is added here. Without it the rules of version 5 apply: values are cut at
    /// [`super::VALUE_BYTES_MAX`] without a mark, decimals in requests lose their trailing zeros, and values in
    /// headers lose all but ASCII.
    pub warnings: Option<&'a mut Warnings>,
}

/// What a flow has cut or skipped under the rules of one version. The default is the newest.
#[derive(Debug)]
pub struct Warnings {
    version: u8,
    /// For people, the oldest first.
    pub texts: Vec<String>,
}

impl Warnings {
    /// None below version 6, which does not warn.
    #[must_use]
    pub fn in_version(version: u8) -> Option<Self> {
        (version >= 6).then(|| Self { version, texts: Vec::new() })
    }
}

impl Default for Warnings {
    fn default() -> Self {
        Self { version: crate::version::NEWEST, texts: Vec::new() }
    }
}

impl Context<'_> {
    /// The version whose rules apply.
    pub(super) fn version(&self) -> u8 {
        self.warnings.as_ref().map_or(5, |warnings| warnings.version)
    }

    /// The limit of a value that the flow looks up or sets.
    pub(super) fn long_value(&self) -> Limit {
        Limit::in_version(self.version(), LONG_VALUE_CHARS_MAX)
    }

    /// Sets a variable, and warns if the limit does not admit the whole value.
    pub(super) fn store(
        &mut self,
        variables: &mut Variables,
        name: &str,
        value: &str,
        limit: Limit,
    ) {
        match &mut self.warnings {
            Some(warnings) => warnings.texts.extend(variables.set_within(name, value, limit).err()),
            None => drop(variables.set(name, value)),
        }
    }

    /// The action of a step as this version stores it. Warns if its prompts are cut.
    pub(super) fn checked(
        &mut self,
        (flow, name): (&Flow, &str),
        mut action: Action,
        variables: &Variables,
    ) -> Action {
        let Some(step) = flow.step(name) else { return action };
        if step.prompts().iter().any(|prompt| prompt.is_cut(variables)) {
            self.warn(format!("a prompt of step {name} was cut to {SPOKEN_CHARS_MAX} characters"));
        }
        if let (None, Step::Http(step), Action::Http(request)) = (&self.warnings, step, &mut action)
        {
            request.body = step.body.clone().map(|json| json.in_version_5().render(variables));
            request.headers = headers(step, variables, header_text_in_version_5);
        }
        flow.seal_expected(&mut action, self.version());
        action
    }

    pub(super) fn warn(&mut self, warning: String) {
        if let Some(warnings) = &mut self.warnings {
            warnings.texts.push(warning);
        }
    }
}
