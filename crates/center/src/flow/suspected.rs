//! Steps that seem to ask for a secret and do not say whether they do. Their answers are secret input.
//!
//! Their authors did not expect that, so the flow must still run. A node makes its [comparisons](super::branch), and a step that
//! would show or store the answer gets the mask.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::{Action, Flow, Prompt, Step, StepName, Variables, secret};

/// The first version that takes these steps for secret. Earlier ones only warn.
pub(super) const VERSION: u8 = 7;

/// Words in a variable's name or in a question that suggest a secret.
const WORDS: [&str; 9] =
    ["pin", "pincode", "password", "passcode", "passwd", "pwd", "cvv", "cvc", "otp"];
const PHRASES: [&str; 14] = [
    "credit card number",
    "debit card number",
    "bank card number",
    "银行卡号",
    "信用卡号",
    "query code",
    "security code",
    "verification code",
    "access code",
    "密码",
    "查询码",
    "验证码",
    "安全码",
    "口令",
];

/// The suspected steps of a flow, and what it does with their answers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Suspected {
    pub steps: BTreeSet<StepName>,
    /// Those whose answers another step would show or store.
    pub shown: BTreeSet<StepName>,
    /// The variables that an answer has to equal, which are therefore secrets too.
    pub expected: BTreeSet<String>,
}

impl Flow {
    /// The steps that seem to ask for a secret, and do not say whether they do.
    pub fn suspected_secrets(&self) -> impl Iterator<Item = &StepName> {
        self.suspected.steps.iter()
    }

    /// The flow with the secret steps that it has in this format version.
    #[must_use]
    pub fn in_version(mut self, version: u8) -> Self {
        if version < VERSION {
            let suspected = std::mem::take(&mut self.suspected);
            self.secrets.retain(|step| !suspected.steps.contains(step));
        }
        self
    }

    /// Whether another step would show or store the answer at this suspected step, and gets the mask instead.
    #[must_use]
    pub fn masks_answer(&self, step: &str) -> bool {
        self.suspected.shown.contains(step)
    }

    /// Whether these digits are the token of an answer at a secret step.
    pub(super) fn is_secret_answer(&self, step: &str, digits: &str, version: u8) -> bool {
        self.secrets.contains(step)
            && (version >= VERSION || !self.suspected.steps.contains(step))
            && secret::is_in(digits)
    }

    /// Makes texts mask the answers, and the values that they are compared with.
    pub(super) fn mask_suspected(&self, variables: &mut Variables, version: u8) {
        if version >= VERSION && !self.suspected.steps.is_empty() {
            variables.mask_secrets(&self.suspected.expected);
        }
    }

    /// Has the node encrypt the right answers that a web service returns.
    pub(super) fn seal_expected(&self, action: &mut Action, version: u8) {
        if let (Action::Http(request), VERSION..) = (action, version) {
            let expected = self.suspected.expected.iter();
            request
                .secrets
                .extend(expected.filter(|name| request.save.contains_key(*name)).cloned());
        }
    }
}

pub(super) fn seems_secret(name: &str, step: &Step) -> bool {
    let Some(variable) = step.input_variable() else { return false };
    let mut texts = vec![name.to_owned(), variable.to_owned()];
    let unset = Variables::default();
    if let Step::Collect(collect) = step {
        let prompts = super::render::said(&collect.listen.prompts, &unset);
        texts.extend(prompts.into_iter().filter_map(|prompt| match prompt {
            Prompt::File(text) | Prompt::Text { text, .. } => Some(text),
            Prompt::Voicemail(_) => None,
        }));
    } else if let Step::Feature(ask) = step {
        texts.extend(ask.arguments.values().map(|text| text.render(&unset)));
    }
    is_suggested_by(&texts.join("\n"))
}

/// Whether a text has a word for a secret. If a flow's file has none, none of its steps is suspected.
#[must_use]
pub fn is_suggested_by(text: &str) -> bool {
    let text = text.to_lowercase().replace('_', " ");
    PHRASES.iter().any(|phrase| text.contains(phrase))
        || text.split(|c: char| !c.is_ascii_alphabetic()).any(|word| WORDS.contains(&word))
}
