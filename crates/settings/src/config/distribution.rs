//! The entries that control call distribution: members, rings, skills and classes of callers.
//!
//! They are explained in `docs/administer/queues.md`, and become parts of the replicated directory.

use std::collections::BTreeMap;
use std::sync::Arc;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::directory::{self as center, CallerClass, NumberPattern, Skills};
use tandem_center::numbering::digits;

use super::types::{Level, Name, Pattern, Penalty, Priority, WaitSeconds, Weight};

/// Special settings for an agent in a queue.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "QueueMember")]
pub struct Member {
    /// The agent, whose `queues` name this queue.
    pub agent: Name,
    /// Agents with a higher penalty get no call while an agent with a lower one is ready.
    #[serde(default)]
    pub penalty: Penalty,
    /// The place in the order of the strategies `linear` and `round_robin`; the lower number
    /// first.
    #[serde(default)]
    pub rank: u16,
    /// The share of calls with the strategy `weighted_random`.
    #[serde(default = "weight")]
    pub weight: Weight,
    /// Which queue's callers the agent takes first: those of the queue with the highest number
    /// here, whatever the callers' priority.
    #[serde(default = "none")]
    pub preference: Priority,
}

/// Which agents may take a caller after some time of waiting.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "QueueRing")]
pub struct Ring {
    /// After how many seconds of waiting. 0 for the first ring; each later one has a higher number.
    pub after_seconds: WaitSeconds,
    /// The skills that an agent must have, with the lowest level.
    #[serde(default)]
    pub skills: BTreeMap<Name, Level>,
    /// Queues whose agents may take the caller as well.
    #[serde(default)]
    pub queues: Vec<Name>,
    /// Whether the skills that the caller's class or flow asks for no longer count.
    #[serde(default)]
    pub waives_caller: bool,
}

/// A class of callers who are served first, or by certain agents. The first class that matches a
/// caller counts.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Class {
    /// Its name in timelines.
    pub name: Name,
    /// The numbers that they call from: whole ones, beginnings followed by `*`, or `anonymous`.
    /// Empty: any.
    #[serde(default)]
    pub callers: Vec<Pattern>,
    /// The numbers that they dial, written in the same way. Empty: any.
    #[serde(default)]
    pub called: Vec<Pattern>,
    /// Added to their priority in every queue.
    #[serde(default = "none")]
    pub priority: Priority,
    /// The skills that an agent must have for them, with the lowest level, besides those that the
    /// queue asks for.
    #[serde(default)]
    pub skills: BTreeMap<Name, Level>,
}

const fn weight() -> Weight {
    Weight::of::<1>()
}

const fn none() -> Priority {
    Priority::of::<0>()
}

pub(super) fn skills(of: &BTreeMap<Name, Level>) -> Skills {
    of.iter().map(|(skill, level)| (skill.as_str().into(), level.get())).collect()
}

/// A number, a prefix, or anonymous callers.
pub(super) fn pattern(of: &Pattern) -> NumberPattern {
    match of.as_str() {
        "anonymous" => NumberPattern::Anonymous,
        text => match text.strip_suffix('*') {
            Some(beginning) => NumberPattern::Prefix(tidy(beginning)),
            None => NumberPattern::Exact(tidy(text)),
        },
    }
}

/// `030-12345` is the number 03012345; `a-1` and `1-2` are names.
fn tidy(number: &str) -> Arc<str> {
    let digits = digits(number).filter(|digits| digits.len() >= NAME_LIKE_BELOW);
    digits.map_or_else(|| number.into(), Into::into)
}

/// With this many digits or more, a text is a number and not a name.
const NAME_LIKE_BELOW: usize = 5;

/// The state that at least one agent of a queue must have.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "QueueStaffing")]
pub enum Staffing {
    /// No agent is needed.
    #[default]
    Nothing,
    /// Signed in.
    SignedIn,
    /// Signed in and not set to "not ready": ready, in a call or in wrap-up.
    Available,
}

impl Staffing {
    pub(super) fn of_directory(self) -> center::Staffing {
        match self {
            Self::Nothing => center::Staffing::Nothing,
            Self::SignedIn => center::Staffing::SignedIn,
            Self::Available => center::Staffing::Available,
        }
    }
}

impl Class {
    pub(super) fn of_directory(&self) -> CallerClass {
        CallerClass {
            name: self.name.as_str().into(),
            callers: self.callers.iter().map(pattern).collect(),
            called: self.called.iter().map(pattern).collect(),
            priority: self.priority.get(),
            skills: skills(&self.skills),
        }
    }
}
