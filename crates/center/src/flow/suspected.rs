//! Steps that seem to ask for a secret and do not say whether they do. Their answers are secret input.
//!
//! Their authors did not expect that, so the flow must still be able to use the answer:
//!
//! - A comparison with a fixed value is made before the log, and the token notes its result.
//! - If a step has to read the answer in any other way, it is not encrypted. It is still masked wherever variables are shown or
//!   recorded.

use std::borrow::Cow;
use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::render::passes;
use super::secret::{self, END, NOTE};
use super::{Flow, Prompt, Step, StepName, Test, Variables};

/// The first version that takes these steps for secret. Earlier ones only warn.
const VERSION: u8 = 7;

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
    /// The variables that the flow has to read, and their copies.
    pub read: BTreeSet<String>,
    /// The comparisons of encrypted variables. A token lists the positions of those that hold.
    pub comparisons: Vec<(String, Test)>,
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

    /// Whether the answer at this suspected step cannot be encrypted, because the flow has to read it.
    #[must_use]
    pub fn reads_answer(&self, step: &str) -> bool {
        let variable = self.step(step).and_then(Step::input_variable);
        self.suspected.steps.contains(step)
            && variable.is_some_and(|variable| self.suspected.read.contains(variable))
    }

    /// What the log gets of a valid answer at a secret step. `seal` makes a token.
    pub fn seal_answer(&self, step: &str, input: &str, seal: impl Fn(&str) -> String) -> String {
        if self.reads_answer(step) {
            return input.to_owned();
        }
        let token = seal(input);
        let variable = self.step(step).and_then(Step::input_variable);
        let Some((variable, start)) = variable.zip(token.strip_suffix(END)) else { return token };
        let (mut plain, mut noted) = (Variables::default(), start.to_owned());
        plain.set(variable, input);
        for (at, (name, test)) in self.suspected.comparisons.iter().enumerate() {
            if name == variable && passes(name, test, &plain) {
                noted.push(NOTE);
                noted.push_str(&at.to_string());
            }
        }
        noted.push(END);
        noted
    }

    /// Whether these digits are what [`Self::seal_answer`] has made of an answer.
    pub(super) fn is_secret_answer(&self, step: &str, digits: &str, version: u8) -> bool {
        self.secrets.contains(step)
            && (version >= VERSION || !self.suspected.steps.contains(step))
            && (secret::is_in(digits) || self.reads_answer(step) && !digits.is_empty())
    }

    /// Whether a variable passes a test of a `branch`.
    pub(super) fn passes(
        &self,
        name: &str,
        test: &Test,
        variables: &Variables,
        version: u8,
    ) -> bool {
        let known = self.suspected.comparisons.iter().position(|of| of.0 == name && of.1 == *test);
        let token = variables.get(name).filter(|value| version >= VERSION && secret::is_in(value));
        let Some((at, token)) = known.zip(token) else { return passes(name, test, variables) };
        token.trim_end_matches(END).split(NOTE).skip(1).any(|note| note.parse() == Ok(at))
    }

    /// Marks the variables that are secret without being encrypted.
    pub(super) fn hide_read_secrets(&self, variables: &mut Variables, version: u8) {
        if version >= VERSION {
            self.suspected.read.iter().for_each(|name| variables.hide(name));
        }
    }

    /// The variables for the data that an `enqueue` step shows.
    pub(super) fn shown_to_agent<'a>(
        &self,
        variables: &'a Variables,
        version: u8,
    ) -> Cow<'a, Variables> {
        let mut shown = Cow::Borrowed(variables);
        if version >= VERSION && !self.suspected.steps.is_empty() {
            shown.to_mut().forget_secrets();
        }
        shown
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
