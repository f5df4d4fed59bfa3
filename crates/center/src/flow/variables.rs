//! The variables of a call: what the flow collected, looked up and set.
//!
//! Bounded, since they are part of the replicated state and their values come from callers
//! and web services.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::limit::{CHARACTERS_VERSION, Limit, VALUE_BYTES_MAX};
use super::secret;
use crate::directory::{LEVEL_MAX, SKILLS_MAX, Skills};

/// Variables of one call. Past it a new one is not kept.
pub const VARIABLES_MAX: usize = 64;

/// Bytes of a secret that a request may fetch, such as a token.
pub const FETCHED_SECRET_BYTES_MAX: usize = 8 * 1024;

/// A value with a secret in it. The ciphertext is twice as long as the secret.
const SEALED_VALUE: Limit = Limit::Bytes(3 * FETCHED_SECRET_BYTES_MAX);

/// Bytes of a variable's name.
const NAME_BYTES_MAX: usize = 64;

/// The keys of a bot's memory begin with a character that no variable's name has.
const OF_BOT: char = '#';
const BOT_STATE: &str = "#state";
const BOT_URGENT: &str = "#urgent";
const HAND_OVER: &str = "#hand_over ";

/// The key that lists, with commas, the variables that came in a trunk's headers. Flows and people do not see it. Since
/// version 6.
pub const FROM_HEADERS: &str = "<headers";

/// With this key, texts mask secrets. It lists, each with a comma, the variables that are secret even if they are not
/// encrypted. Since version 7.
const HIDDEN: &str = "<hidden";

/// The variable that holds the caller's number when a flow begins.
pub const CALLER_NUMBER: &str = "caller_number";

/// The variable that holds the caller's display name when a flow begins.
pub const CALLER_NAME: &str = "caller_name";

/// The variable that says whether the provider has verified the caller's number: `passed`, `failed` or `unverified`.
pub const CALLER_VERSTAT: &str = "caller_verstat";

/// The variable that holds the number that was called.
pub const CALLED_NUMBER: &str = "called_number";

/// The variable that holds the queue that the caller was in last, if there was one.
pub const QUEUE: &str = "queue";

/// The variable that holds the agent whom the caller talked with last, if there was one.
pub const AGENT: &str = "agent";
/// The variable that holds the place of a caller in their queue, from 1, at each step that takes
/// time.
pub const QUEUE_POSITION: &str = "queue_position";

/// The variable that holds how many minutes the caller is expected to wait from then on, rounded up;
/// empty where nothing can be said.
pub const QUEUE_WAIT_MINUTES: &str = "queue_wait_minutes";

/// The variable that says what an agent must know for the caller, when a flow puts them into a
/// queue: names of skills, each with the level needed (1 unless said), as `german:3, billing`.
pub const SKILLS: &str = "skills";

/// What a written conversation begins with, and a call does not have: the id of its channel, what the customer wrote last,
/// and `zh` or `en`; of a visitor whom a site has signed in, their account there.
pub const OF_CONVERSATIONS: [&str; 4] = ["channel", "message", "written_in", "signed_in_as"];

/// What the variable [`SKILLS`] asks for. What cannot be read is not asked for: a slip in an answer
/// of a web service must not leave a caller without any agent.
#[must_use]
pub fn skills_asked(variables: &Variables) -> Skills {
    let asked = variables.get(SKILLS).unwrap_or_default().split(',').filter_map(|part| {
        let (name, level) = part.split_once(':').unwrap_or((part, "1"));
        let level: u8 = level.trim().parse().ok()?;
        let is_good = !name.trim().is_empty() && (1..=LEVEL_MAX).contains(&level);
        is_good.then(|| (name.trim().into(), level))
    });
    asked.take(SKILLS_MAX).collect()
}

/// The variables of a call by name.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Variables(BTreeMap<String, String>);

impl Variables {
    /// The variables that every flow finds at its first step.
    #[must_use]
    pub fn of_call(caller_number: &str, caller_name: &str, called_number: &str) -> Self {
        let mut variables = Self::default();
        variables.set(CALLER_NUMBER, caller_number);
        variables.set(CALLER_NAME, caller_name);
        variables.set(CALLED_NUMBER, called_number);
        variables
    }

    /// The value, or nothing for a variable that was never set.
    #[must_use]
    pub fn get(&self, name: &str) -> Option<&str> {
        self.0.get(name).map(String::as_str)
    }

    /// Sets a value that is never longer than [`VALUE_BYTES_MAX`]; people's text needs [`Self::set_text`]. Answers whether the
    /// variable is kept: a bad name, or one more than [`VARIABLES_MAX`], is not.
    pub fn set(&mut self, name: &str, value: &str) -> bool {
        let is_new = !self.0.contains_key(name);
        let is_good = is_variable_name(name) || name == FROM_HEADERS;
        if !is_good || is_new && self.len() >= VARIABLES_MAX {
            return false;
        }
        self.0.insert(name.to_owned(), cut(value));
        true
    }

    /// Sets what a person or a program wrote, within the limit of this version. Answers whether the variable is kept.
    pub fn set_text(&mut self, name: &str, value: &str, version: u8) -> bool {
        if version < CHARACTERS_VERSION {
            return self.set(name, value);
        }
        // The mark shows a cut.
        self.set_within(name, value, Limit::of_value(version)).is_ok() || self.0.contains_key(name)
    }

    /// Sets the value. What exceeds the limit is cut off and marked. Since version 6.
    ///
    /// # Errors
    /// A warning for people: the value was cut, or there is no room for the variable.
    pub fn set_within(&mut self, name: &str, value: &str, limit: Limit) -> Result<(), String> {
        if !self.set(name, "") {
            return Err(format!("variable {name} was not set: there are already {VARIABLES_MAX}"));
        }
        let limit = if secret::is_in(value) { SEALED_VALUE } else { limit };
        self.0.insert(name.to_owned(), limit.shortened(value));
        if !limit.fits(value) {
            return Err(format!("variable {name} was cut from {} to {limit}", limit.length(value)));
        }
        Ok(())
    }

    /// Cuts the longest values until all names and values fit into `total`. Returns a warning if it has cut any.
    pub(crate) fn fit_into(&mut self, total: Limit) -> Option<String> {
        let size = |max: usize| -> usize {
            self.iter().map(|(name, value)| name.len() + total.length(value).min(max)).sum()
        };
        let mut limits = (0..8).map(|halvings| total.halved(halvings));
        let limit = limits.find(|limit| size(limit.max()) <= total.max())?;
        let long = self.iter().filter(|(_, value)| !limit.fits(value));
        let names = Vec::from_iter(long.map(|(name, _)| name.to_owned()));
        for name in &names {
            self.0.entry(name.clone()).and_modify(|value| *value = limit.shortened(value));
        }
        (!names.is_empty()).then(|| format!("the record has only {limit} of {}", names.join(", ")))
    }

    /// All variables, by name.
    pub fn iter(&self) -> impl Iterator<Item = (&str, &str)> {
        let all = self.0.iter().map(|(name, value)| (name.as_str(), value.as_str()));
        all.filter(|(name, _)| !name.starts_with(OF_BOT) && ![FROM_HEADERS, HIDDEN].contains(name))
    }

    /// Whether the call brought this variable in a SIP header.
    pub(super) fn came_in_header(&self, name: &str) -> bool {
        self.get(FROM_HEADERS).is_some_and(|names| names.split(',').any(|its| its == name))
    }

    /// What the dialogue engine remembers; empty before its first turn.
    #[must_use]
    pub fn bot_state(&self) -> &str {
        self.get(BOT_STATE).unwrap_or_default()
    }

    /// What an agent is shown of the dialogue with the bot, by label.
    #[must_use]
    pub fn hand_over(&self) -> BTreeMap<String, String> {
        let shown = self.0.iter().filter_map(|(key, value)| {
            Some((key.strip_prefix(HAND_OVER)?.to_owned(), value.clone()))
        });
        shown.collect()
    }

    /// Drops the engine's state and the data for the agent. Slots stay, as ordinary variables.
    pub fn forget_bot(&mut self) {
        self.0.retain(|name, _| !name.starts_with(OF_BOT));
    }

    /// Whether the bot has heard a call for help.
    pub(super) fn is_urgent(&self) -> bool {
        self.0.contains_key(BOT_URGENT)
    }

    pub(super) fn remember_bot(
        &mut self,
        state: String,
        hand_over: &BTreeMap<String, String>,
        is_urgent: bool,
        limit: Limit,
    ) {
        self.forget_bot();
        self.0.extend(is_urgent.then(|| (BOT_URGENT.to_owned(), String::new())));
        self.0.insert(BOT_STATE.to_owned(), state);
        for (label, value) in hand_over.iter().take(VARIABLES_MAX) {
            let value = limit.shortened(secret::shown(value));
            self.0.insert(format!("{HAND_OVER}{}", cut(label)), value);
        }
    }

    /// Makes texts mask secret input, and these variables. Since version 7.
    pub(super) fn mask_secrets(&mut self, names: &BTreeSet<String>) {
        let all = BTreeSet::from_iter(self.hidden().chain(names.iter().map(String::as_str)));
        let list = all.into_iter().flat_map(|name| [name, ","]).collect();
        self.0.insert(HIDDEN.to_owned(), list);
    }

    /// A variable as a prompt, a message or an order gets it.
    pub(super) fn for_text(&self, name: &str) -> &str {
        let value = self.get(name).unwrap_or_default();
        if self.0.contains_key(HIDDEN) && self.is_secret(name, value) {
            secret::MASK
        } else {
            value
        }
    }

    fn hidden(&self) -> impl Iterator<Item = &str> {
        self.get(HIDDEN).unwrap_or_default().split_terminator(',')
    }

    fn is_secret(&self, name: &str, value: &str) -> bool {
        secret::is_in(value) || !value.is_empty() && self.hidden().any(|hidden| hidden == name)
    }

    /// All variables as people and programs see them, without secret input.
    pub fn shown(&self) -> impl Iterator<Item = (&str, &str)> {
        self.iter().map(|(name, value)| {
            (name, if self.is_secret(name, value) { secret::MASK } else { value })
        })
    }

    /// Replaces secret input and its copies by a mask, for good.
    pub fn forget_secrets(&mut self) {
        let secrets = self.0.iter().filter(|(name, value)| self.is_secret(name, value));
        for name in Vec::from_iter(secrets.map(|(name, _)| name.clone())) {
            self.0.insert(name, secret::MASK.to_owned());
        }
        self.0.remove(HIDDEN);
    }

    /// How many variables are set.
    #[must_use]
    pub fn len(&self) -> usize {
        self.iter().count()
    }

    /// No variable is set.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.iter().next().is_none()
    }
}

/// As much of a text as a variable holds.
pub(super) fn cut(text: &str) -> String {
    text[..text.floor_char_boundary(VALUE_BYTES_MAX)].to_owned()
}

/// Whether a variable may be called so: small letters, digits and underscores, beginning with
/// a letter or an underscore.
#[must_use]
pub fn is_variable_name(name: &str) -> bool {
    let mut bytes = name.bytes();
    name.len() <= NAME_BYTES_MAX
        && bytes.next().is_some_and(|b| b.is_ascii_lowercase() || b == b'_')
        && bytes.all(|b| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'_')
}

/// Whether the centre sets this variable, or relies on who set it. No SIP header may write such a one.
#[must_use]
pub fn is_built_in(name: &str) -> bool {
    use super::speech::{ANNOUNCED, DIALOGUE, HEARD};
    let of_calls = [CALLER_NUMBER, CALLER_NAME, CALLER_VERSTAT, CALLED_NUMBER, AGENT];
    let of_queues = [QUEUE, QUEUE_POSITION, QUEUE_WAIT_MINUTES];
    let of_speech = [ANNOUNCED, DIALOGUE, HEARD, super::BOT_LANGUAGE, crate::dialer::OPT_OUT];
    let of_agents = ["handover_note", "handover_by", "cut_off_from"];
    let all: [&[&str]; 5] = [&of_calls, &of_queues, &of_speech, &of_agents, &OF_CONVERSATIONS];
    name.starts_with('_') || all.iter().any(|names| names.contains(&name))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_value_that_is_too_long_is_cut_between_characters() {
        let mut variables = Variables::default();
        assert!(variables.set("name", &"您".repeat(1000)));
        let kept = variables.get("name").unwrap();
        assert_eq!(kept.len(), 1023, "341 characters of three bytes fit in 1024 bytes");
    }

    #[test]
    fn the_sixty_fifth_variable_is_not_kept_but_an_old_one_can_change() {
        let mut variables = Variables::default();
        for n in 0..VARIABLES_MAX {
            assert!(variables.set(&format!("v{n}"), "1"));
        }
        assert!(!variables.set("one_more", "1"));
        assert!(variables.set("v0", "2"));
        assert_eq!((variables.len(), variables.get("v0")), (VARIABLES_MAX, Some("2")));
    }

    #[test]
    fn names_are_small_letters_digits_and_underscores() {
        for (name, good) in [
            ("tier", true),
            ("_x9", true),
            ("9x", false),
            ("", false),
            ("Name", false),
            ("a-b", false),
        ] {
            assert_eq!(is_variable_name(name), good, "{name:?}");
        }
    }
}
