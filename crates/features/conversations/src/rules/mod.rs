//! Rules: when a message arrives or a customer waits too long, label, route, prioritise, answer, notify or close.
//!
//! Rules run inside the command that triggers them, so each runs once whichever node fails. No rule triggers another, and
//! none can refuse a message.

pub mod condition;
pub(crate) mod trial;

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_protocol::error::ErrorBody;
use tandem_store::Failure;

use self::condition::{Condition, Facts};
use super::actions::COLLEAGUES_MAX;
use super::conversation::{ConversationState as State, Message};
use super::errors;
use super::help_desk::{HelpDesk, check_length, check_minutes, check_names, check_text};
use super::outgoing::filled;
use super::query::messages;
use super::triage::LABELS_MAX;
use super::update::{ConversationUpdate, Step};

const CONDITIONS_MAX: usize = 20;
const VALUES_MAX: usize = 50;
const VALUE_CHARACTERS_MAX: usize = 200;
const REPLY_CHARACTERS_MAX: usize = 4_000;
const NOTIFIED_MAX: usize = 10;

/// What happens to conversations that meet some conditions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "InboxRule")]
pub struct Rule {
    /// Its name, which the conversation shows.
    pub name: String,
    /// It is kept, and does not run.
    #[serde(default)]
    pub is_off: bool,
    /// When it runs.
    pub trigger: Trigger,
    /// Of `waiting`: after so many minutes without an answer.
    pub minutes: Option<u32>,
    /// All have to hold. 20 at most.
    pub conditions: Vec<Condition>,
    /// The labels to add.
    #[serde(default)]
    pub labels: Vec<String>,
    /// The queue to move it to. Only `waiting` takes it from an agent who has it.
    pub queue: Option<String>,
    /// The agent to assign it to. A mail waits for them; a chat goes to them only if they are free.
    pub agent: Option<String>,
    /// Its priority, from 0 to 9.
    pub priority: Option<u8>,
    /// An automatic reply. `{name}` and `{conversation}` stand for their values.
    pub reply: Option<String>,
    /// The people to notify. 10 at most.
    #[serde(default)]
    pub notify: Vec<String>,
    /// How it is closed. Later rules do not run then.
    pub close: Option<Closing>,
}

/// When a rule runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "InboxTrigger")]
pub enum Trigger {
    /// A customer begins a conversation.
    New,
    /// A customer writes again.
    Message,
    /// A customer has waited for a person. It runs once for each wait.
    Waiting,
}

/// How a rule closes a conversation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "InboxClosing")]
pub enum Closing {
    /// As done.
    Closed,
    /// As spam.
    Spam,
}

/// Where rules send a conversation. It is kept until the conversation leaves its flow, and wins over the flow's queue.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(super) struct Route {
    pub(super) queue: Option<String>,
    pub(super) agent: Option<String>,
    pub(super) priority: Option<u8>,
}

/// In the wait that began at `since`, the rules up to `ms` have run.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(super) struct Waited {
    since: i64,
    ms: i64,
}

impl Rule {
    pub(super) fn check(&self) -> Result<(), ErrorBody> {
        let name = &self.name;
        if self.trigger == Trigger::Waiting {
            check_minutes(name, self.minutes)?;
        }
        self.check_conditions()?;
        check_names(&self.labels, LABELS_MAX)?;
        check_length(self.notify.len(), NOTIFIED_MAX)?;
        self.reply.iter().try_for_each(|reply| check_text(name, reply, REPLY_CHARACTERS_MAX))?;
        let acts = self.routes() || self.reply.is_some() || self.close.is_some();
        match acts || !self.labels.is_empty() || !self.notify.is_empty() {
            true => Ok(()),
            false => Err(errors::inbox_rule_does_nothing(name)),
        }
    }

    pub(super) fn check_conditions(&self) -> Result<(), ErrorBody> {
        check_length(self.conditions.len(), CONDITIONS_MAX)?;
        for Condition { values, .. } in &self.conditions {
            check_length(values.len(), VALUES_MAX)?;
            let missing = values.is_empty().then_some("");
            let mut values = values.iter().map(String::as_str).chain(missing);
            values.try_for_each(|value| check_text(&self.name, value, VALUE_CHARACTERS_MAX))?;
        }
        Ok(())
    }

    fn routes(&self) -> bool {
        self.queue.is_some() || self.agent.is_some() || self.priority.is_some()
    }

    fn wait_ms(&self) -> i64 {
        self.minutes
            .filter(|_| self.trigger == Trigger::Waiting)
            .map_or(0, |minutes| i64::from(minutes) * 60_000)
    }

    fn applies(&self, facts: &Facts<'_>) -> rusqlite::Result<bool> {
        for condition in &self.conditions {
            if !condition.holds(facts)? {
                return Ok(false);
            }
        }
        Ok(true)
    }
}

impl ConversationUpdate<'_> {
    /// Runs the rules for a message, before its flow. Returns whether one has closed the conversation.
    pub(super) fn run_rules(&mut self, trigger: Trigger, may_reply: bool) -> Result<bool, Failure> {
        let settings = HelpDesk::read(self.tx.db)?;
        self.run(settings.rules_on(trigger), may_reply)
    }

    /// Routes a conversation that the message has not put into a queue anyway. An agent who has it keeps it.
    pub(super) fn finish_rules(&mut self) -> Step {
        if self.it.state == State::Flow || self.lifecycle.route.is_none() {
            return Ok(());
        }
        if self.it.state == State::Waiting {
            return self.waits(false);
        }
        let priority = self.lifecycle.route.take().and_then(|route| route.priority);
        self.it.priority = priority.unwrap_or(self.it.priority);
        Ok(())
    }

    /// When the next rule about waiting is due.
    pub(super) fn next_rule(&self, settings: &HelpDesk) -> Option<i64> {
        let (since, done) = self.wait()?;
        let later = settings.rules_on(Trigger::Waiting).map(Rule::wait_ms).filter(|ms| *ms > done);
        Some(since + later.min()?)
    }

    /// Since when the customer waits, and up to which time the rules have run.
    fn wait(&self) -> Option<(i64, i64)> {
        let since = self.it.due_since?;
        Some((since, self.lifecycle.waited.filter(|of| of.since == since).map_or(0, |of| of.ms)))
    }

    pub(super) fn run_rules_about_waiting(&mut self) -> Step {
        let Some((since, done)) = self.wait() else { return Ok(()) };
        let (settings, waited) = (HelpDesk::read(self.tx.db)?, self.tx.at - since);
        let due = || {
            settings
                .rules_on(Trigger::Waiting)
                .filter(|rule| (done + 1..=waited).contains(&rule.wait_ms()))
        };
        let Some(ms) = due().map(Rule::wait_ms).max() else { return Ok(()) };
        self.lifecycle.waited = Some(Waited { since, ms });
        let before = self.it.agent.clone();
        self.run(due(), true)?;
        match &self.lifecycle.route {
            Some(Route { queue: None, agent: None, .. }) | None => self.finish_rules(),
            Some(_) => {
                self.tx.publish(self.it.number, "changed", &self.audience(before))?;
                self.waits(false)
            }
        }
    }

    fn run<'r>(
        &mut self,
        rules: impl Iterator<Item = &'r Rule>,
        may_reply: bool,
    ) -> Result<bool, Failure> {
        let mut rules = rules.peekable();
        if rules.peek().is_none() {
            return Ok(false);
        }
        let (db, at) = (self.tx.db, self.tx.at);
        let message =
            messages(db, "number = ?1", [self.last("customer")?])?.pop().unwrap_or_default();
        for rule in rules {
            let routed = self.lifecycle.route.as_ref().and_then(|route| route.queue.as_deref());
            let queue = routed.unwrap_or(self.queue());
            if rule.applies(&Facts { db, it: &self.it, message: &message, queue, at })? {
                self.apply_rule(rule, may_reply && !message.is_automatic)?;
                if rule.close.is_some() {
                    return Ok(true);
                }
            }
        }
        Ok(false)
    }

    fn apply_rule(&mut self, rule: &Rule, may_reply: bool) -> Step {
        self.event(format!("rule {}", rule.name))?;
        let room = LABELS_MAX.saturating_sub(self.it.labels.len());
        self.it.labels.extend(rule.labels.iter().take(room).cloned());
        if rule.routes() {
            let agent = self.if_active(rule.agent.clone())?;
            let route = self.lifecycle.route.get_or_insert_default();
            route.queue = rule.queue.clone().or(route.queue.take());
            route.agent = agent.or(route.agent.take());
            route.priority = rule.priority.map(|priority| priority.min(9)).or(route.priority);
        }
        rule.notify.iter().try_for_each(|person| self.notify(person.clone()))?;
        if let Some(reply) = &rule.reply {
            // A wait has one reply at most, and an answer to that does not begin another.
            if may_reply && (rule.trigger == Trigger::Waiting || self.may_answer()?) {
                let values = BTreeMap::from([
                    ("name".to_owned(), self.it.who.name.clone().unwrap_or_default()),
                    ("conversation".to_owned(), self.it.number.to_string()),
                ]);
                let text = filled(reply, &values, false).unwrap_or_default();
                self.machine_says(Message { text, ..Message::default() })?;
            } else {
                self.event("rule-reply-withheld".to_owned())?;
            }
        }
        let Some(closing) = rule.close else { return Ok(()) };
        (self.lifecycle.route, self.lifecycle.is_unserved) = (None, true);
        if closing == Closing::Spam { self.close_as_spam(false) } else { self.closes() }
    }

    /// Mentions somebody, unless they have left or too many follow it already.
    pub(super) fn notify(&mut self, person: String) -> Step {
        let Some(person) = self.if_active(Some(person))? else { return Ok(()) };
        if self.it.colleagues.len() < COLLEAGUES_MAX { self.mention(person) } else { Ok(()) }
    }
}
