//! Secret input: a PIN or a password that a flow passes on and cannot read.
//!
//! The node that receives the input encrypts it before the log. The variable holds a token with the ciphertext, which passes
//! through `set`, URLs and JSON unchanged. The node that sends a request puts the input back. Keys are the node's business.

use std::collections::BTreeSet;

use super::render::{has_dot_segment, header_text, json_text, percent_encode};
use super::{
    DIGITS_MAX, Expect, Expected, Flow, HttpRequest, IvrResult, Operation, Position, SlotKind,
    Step, Utterance,
};

/// What people and programs see in place of secret input.
pub const MASK: &str = "••••";

/// Characters of one input. A longer one counts as invalid.
pub const CHARS_MAX: usize = 256;

/// A number with fewer digits is not taken for a secret that nobody has asked for.
pub const DIGITS_MIN: usize = 3;

/// What surrounds the ciphertext. No escaping changes these characters.
const START: &str = "~secret~";
const END: char = '~';

/// The token for a ciphertext of letters and digits.
#[must_use]
pub fn token(ciphertext: &str) -> String {
    format!("{START}{ciphertext}{END}")
}

/// Whether a value has a token in it.
#[must_use]
pub fn is_in(value: &str) -> bool {
    value.contains(START)
}

/// A variable's value as it is shown.
#[must_use]
pub fn shown(value: &str) -> &str {
    if is_in(value) { MASK } else { value }
}

/// The text with each token replaced by what `open` makes of its ciphertext; nothing if one does not open.
pub fn revealed(text: &str, mut open: impl FnMut(&str) -> Option<String>) -> Option<String> {
    let (mut whole, mut rest) = (String::new(), text);
    while let Some((before, after)) = rest.split_once(START) {
        let (ciphertext, after) = after.split_once(END)?;
        whole.push_str(before);
        whole.push_str(&open(ciphertext)?);
        rest = after;
    }
    Some(whole + rest)
}

impl HttpRequest {
    /// The request to send, with secret input escaped like any other value.
    pub fn revealed(&self, open: impl Fn(&str) -> Option<String>) -> Option<Self> {
        let reveal = |text: &str, escape: fn(&str, &mut String)| {
            revealed(text, |ciphertext| {
                let mut escaped = String::new();
                escape(&open(ciphertext)?, &mut escaped);
                Some(escaped)
            })
        };
        let mut request = self.clone();
        request.url = reveal(&self.url, percent_encode).filter(|url| !has_dot_segment(url))?;
        for (_, value) in &mut request.headers {
            *value = reveal(value, header_text)?;
        }
        if let Some(body) = &mut request.body {
            *body = reveal(body, json_text)?;
        }
        Some(request)
    }
}

impl Step {
    /// The variable that a `collect` or an `ask` fills.
    pub(super) fn input_variable(&self) -> Option<&str> {
        if let Self::Collect(collect) = self {
            return Some(&collect.variable);
        }
        let Self::Feature(step) = self else { return None };
        step.save.keys().next().map(String::as_str).filter(|_| step.operation == Operation::ASK)
    }
}

/// Whether these keys ask a bot for a person or a repetition, and are no secret.
pub(super) fn is_command(keys: &str) -> bool {
    matches!(keys, "0" | "*")
}

impl Expected {
    /// The token for a secret that a bot has asked for; empty if the input does not fit.
    pub fn seal(&self, digits: &str, seal: impl Fn(&str) -> String) -> String {
        let (min, max) = self.digits.unwrap_or((1, DIGITS_MAX));
        let fits = (usize::from(min)..=usize::from(max)).contains(&digits.len())
            && digits.bytes().all(|key| key.is_ascii_digit());
        if fits { seal(digits) } else { String::new() }
    }

    /// A caller's answer to a bot's question for a secret, as the log may have it. Of words, only the matched phrase passes.
    pub fn conceal(&self, result: IvrResult, seal: impl Fn(&str) -> String) -> IvrResult {
        if let IvrResult::Digits { digits } = &result
            && !is_command(digits)
        {
            return IvrResult::Digits { digits: self.seal(digits, seal) };
        }
        let IvrResult::Heard(said) = result else { return result };
        let token = self.seal(said.digits.as_deref().unwrap_or_default(), seal);
        let Some(text) = said.phrase.filter(|_| token.is_empty()) else {
            return IvrResult::Digits { digits: token };
        };
        IvrResult::Heard(Box::new(Utterance { phrase: Some(text.clone()), text, digits: None }))
    }
}

impl Flow {
    /// Whether any step or slot takes secret input.
    #[must_use]
    pub fn has_secrets(&self) -> bool {
        !self.secrets.is_empty() || self.bots.steps.keys().any(|step| self.has_secret_slot(step))
    }

    /// Whether the answer at this position is a secret.
    #[must_use]
    pub fn asks_secret(&self, position: &Position) -> bool {
        self.secrets.contains(&position.step)
            || position.bot_expects().is_some_and(|expected| expected.is_secret)
    }

    /// The result of a step as the log may have it. `seal` makes a token, whose content nobody can check later, so the length is
    /// checked here.
    pub fn conceal(
        &self,
        step: &str,
        result: IvrResult,
        seal: impl Fn(&str) -> String,
    ) -> IvrResult {
        let Some(Step::Collect(collect)) = self.step(step).filter(|_| self.secrets.contains(step))
        else {
            return result;
        };
        let min = usize::from(collect.digits.min).max(1);
        if let IvrResult::Digits { digits } = &result {
            let is_valid = (min..=usize::from(DIGITS_MAX)).contains(&digits.len());
            return IvrResult::Digits {
                digits: if is_valid { seal(digits) } else { String::new() },
            };
        }
        let IvrResult::Heard(said) = result else { return result };
        let spoken = self.speech.as_ref().and_then(|speech| speech.steps.get(step));
        let (value, lengths) = if spoken.is_some_and(|spoken| spoken.expect == Expect::Sentence) {
            (said.text.trim_matches(|c: char| !c.is_alphanumeric()), 1..=CHARS_MAX)
        } else {
            (said.digits.as_deref().unwrap_or_default(), min..=usize::from(collect.digits.max))
        };
        if said.phrase.is_none() && lengths.contains(&value.chars().count()) {
            return IvrResult::Digits { digits: seal(value) };
        }
        // The step has no phrases of its own, so this one is a request such as "a person, please".
        let text = said.phrase.clone().unwrap_or_else(|| MASK.to_owned());
        IvrResult::Heard(Box::new(Utterance { text, phrase: said.phrase, digits: None }))
    }

    /// The least and most digits of each number that the flow asks for: of the secret ones, or of the others.
    #[must_use]
    pub fn number_lengths(&self, are_secret: bool) -> Vec<(u16, u16)> {
        let kind = if are_secret { SlotKind::Secret } else { SlotKind::Number };
        let slots = self.tasks().flat_map(|(_, task)| &task.slots).filter(|slot| slot.kind == kind);
        let steps = self.steps.keys().filter(|name| self.secrets.contains(*name) == are_secret);
        slots.map(|slot| slot.digits).chain(steps.filter_map(|name| self.collected(name))).collect()
    }

    fn collected(&self, step: &str) -> Option<(u16, u16)> {
        let Step::Collect(collect) = self.step(step)? else { return None };
        Some((collect.digits.min, collect.digits.max))
    }

    /// Whether so many digits cannot be the number that is asked for here, but can be one of the flow's secrets.
    #[must_use]
    pub fn is_misplaced_secret(&self, position: &Position, digits: usize) -> bool {
        let fits = |(min, max): (u16, u16)| (usize::from(min)..=usize::from(max)).contains(&digits);
        let of_bot = position.bot_expects().and_then(|expected| expected.digits);
        digits >= DIGITS_MIN
            && !self.asks_secret(position)
            && of_bot.or_else(|| self.collected(&position.step)).is_some_and(|asked| !fits(asked))
            && self.number_lengths(true).into_iter().any(fits)
    }

    /// Whether keys that are pressed ahead at this step may be for a secret one.
    #[must_use]
    pub fn leads_to_secret(&self, step: &str) -> bool {
        let targets = |name: &str| {
            let mut targets = self.step(name).map(Step::targets).unwrap_or_default();
            targets.extend(self.tasks_at(name).map(|task| &task.step));
            targets
        };
        let (mut open, mut seen) = (targets(step), BTreeSet::new());
        while let Some(name) = open.pop() {
            if self.secrets.contains(name) || self.has_secret_slot(name) {
                return true;
            }
            if seen.insert(name) {
                open.extend(targets(name));
            }
        }
        self.has_secret_slot(step)
    }
}
