//! Inspection rules and sampling rules, as supervisors write them.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_protocol::error::ErrorBody;

use crate::contact::{Contact, ContactKind};
use crate::{NAME_CHARACTERS_MAX, check_text, ensure, errors};

const PHRASES_MAX: usize = 200;
const PHRASE_CHARACTERS_MAX: usize = 100;
const QUESTION_CHARACTERS_MAX: usize = 500;
const LIMIT_MAX: u32 = 3_600;

/// Something that every contact is checked for.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct InspectionRule {
    /// Its id; 0 for a new one.
    #[serde(default)]
    pub id: i64,
    /// What its findings are called.
    pub name: String,
    /// What it looks for.
    pub check: InspectionCheck,
    /// What it looks at. Checks of timing and events are only for calls.
    pub kinds: Vec<ContactKind>,
    /// Only in these queues; in all if empty. Work orders have no queue, and are always checked.
    #[serde(default)]
    pub queues: Vec<String>,
    /// For checks of words: any one of them counts. In calls, Chinese is matched by sound.
    #[serde(default)]
    pub phrases: Vec<String>,
    /// For checks of timing and events; see `check`.
    #[serde(default)]
    pub limit: u32,
    /// For `question`.
    #[serde(default)]
    pub question: String,
    /// Supervisors are told of a finding at once. `agent-says` and `customer-says` are then checked during the call.
    #[serde(default)]
    pub alerts: bool,
    /// It is kept, but not applied.
    #[serde(default)]
    pub is_off: bool,
}

/// What an inspection rule looks for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum InspectionCheck {
    /// The agent says one of the phrases.
    #[default]
    AgentSays,
    /// The customer says one of them.
    CustomerSays,
    /// The agent says none of them.
    NeverSays,
    /// None of them is in the agent's first three lines.
    NoGreeting,
    /// None of them is in the agent's last three lines.
    NoClosing,
    /// The agent says one of them in a call, and no work order is opened from it within ten minutes of its end.
    PromisedOrder,
    /// Nobody speaks for `limit` seconds, except on hold.
    Silence,
    /// The agent talks over the customer for `limit` seconds in all.
    TalkOver,
    /// The agent speaks more than `limit` words, or Chinese characters, a minute.
    Speed,
    /// One hold lasts `limit` seconds.
    LongHold,
    /// The call is transferred `limit` times.
    Transfers,
    /// The agent hangs up within `limit` seconds of talk.
    AgentHangsUp,
    /// The language model answers `question` with yes, and quotes a line that exists.
    Question,
}

impl InspectionCheck {
    pub(crate) fn has_phrases(self) -> bool {
        use InspectionCheck::{
            AgentSays, CustomerSays, NeverSays, NoClosing, NoGreeting, PromisedOrder,
        };
        [AgentSays, CustomerSays, NeverSays, NoGreeting, NoClosing, PromisedOrder].contains(&self)
    }

    fn has_limit(self) -> bool {
        !self.has_phrases() && self != Self::Question
    }

    /// Whether it needs to know who spoke when, but not what they said.
    pub(crate) fn needs_activity(self) -> bool {
        matches!(self, Self::Silence | Self::TalkOver)
    }
}

impl InspectionRule {
    pub(crate) fn validate(&self) -> Result<(), ErrorBody> {
        let Self { name, check, kinds, phrases, .. } = self;
        check_text(name, NAME_CHARACTERS_MAX)?;
        ensure(!kinds.is_empty(), || errors::quality_rule_needs_kind(name))?;
        ensure(phrases.len() <= PHRASES_MAX, || errors::quality_too_many(PHRASES_MAX))?;
        phrases.iter().try_for_each(|phrase| check_text(phrase, PHRASE_CHARACTERS_MAX))?;
        let has_words =
            !phrases.is_empty() && phrases.iter().all(|of| of.contains(char::is_alphanumeric));
        ensure(has_words || !check.has_phrases(), || errors::quality_rule_needs_phrases(name))?;
        let has_limit = (1..=LIMIT_MAX).contains(&self.limit);
        ensure(has_limit || !check.has_limit(), || {
            errors::quality_rule_needs_limit(name, LIMIT_MAX)
        })?;
        let needs_call = check.has_limit() || *check == InspectionCheck::PromisedOrder;
        ensure(!needs_call || kinds == &[ContactKind::Call], || {
            errors::quality_rule_only_calls(name)
        })?;
        if *check == InspectionCheck::Question || !self.question.is_empty() {
            check_text(&self.question, QUESTION_CHARACTERS_MAX)?;
        }
        Ok(())
    }

    pub(crate) fn applies_to(&self, contact: &Contact) -> bool {
        self.kinds.contains(&contact.kind) && contact.agent_in(&self.queues).is_some()
    }
}

/// Picks ended contacts for reviewers. The first rule that picks a contact gets it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SamplingRule {
    /// Its name.
    pub name: String,
    /// What it picks.
    pub kind: ContactKind,
    /// Only from these queues; from all if empty.
    #[serde(default)]
    pub queues: Vec<String>,
    /// Only calls with at least so many seconds of talk.
    #[serde(default)]
    pub seconds_min: u32,
    /// Only contacts with a finding.
    #[serde(default)]
    pub needs_finding: bool,
    /// The share of them that is picked, 1 to 100.
    pub percent: u8,
    /// No more is picked of an agent who has so many reviews of contacts in the last seven days.
    pub weekly_max: Option<u16>,
    /// The name of the score card.
    pub card: String,
    /// Of those who supervise the contact, the one with the fewest open reviews gets it. Without one, anybody may take it.
    pub reviewers: Vec<String>,
}
