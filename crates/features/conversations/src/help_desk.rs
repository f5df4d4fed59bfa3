//! The inbox's settings: labels, results, rules, service levels and ratings.
//!
//! Supervisors change them during the day, so they are a row of the records and no part of the published configuration.

use std::collections::BTreeSet;

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_protocol::error::ErrorBody;
use tandem_store::events::Audience;
use tandem_store::{Transaction, all, json, of_json};

use super::conversation::SUBJECT;
use super::errors;
use super::rules::{Rule, Trigger};
use super::service_level::ServiceLevel;
use super::update::{RULE_IS_DUE, Step, cut};

/// Characters of a label, a result, or the name of a rule.
pub(super) const NAME_CHARACTERS_MAX: usize = 60;

/// Entries of each list.
const ENTRIES_MAX: usize = 200;

/// A year.
const MINUTES_MAX: u32 = 525_600;

/// The inbox's settings. Each list has 200 entries at most.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "InboxSettings")]
pub struct HelpDesk {
    /// Counts their changes. Send back the one that you have read.
    pub version: i64,
    /// The labels that are offered. Agents can type others.
    pub labels: Vec<String>,
    /// The results that a conversation can have.
    pub results: Vec<String>,
    /// Whether agents have to choose a result to close a conversation.
    pub requires_result: bool,
    /// The rules, which run in this order.
    pub rules: Vec<Rule>,
    /// The service levels. The first that fits a conversation applies.
    pub service_levels: Vec<ServiceLevel>,
    /// The ids of the channels on which customers are asked for a rating.
    pub rated_channels: Vec<String>,
}

impl HelpDesk {
    pub(super) fn read(db: &Connection) -> rusqlite::Result<Self> {
        let text = "SELECT value FROM channel_state WHERE name = 'inbox settings'";
        Ok(all(db, text, [], |row| of_json(row, 0))?.pop().unwrap_or_default())
    }

    fn check(&self) -> Result<(), ErrorBody> {
        check_names(&self.labels, ENTRIES_MAX)?;
        check_names(&self.results, ENTRIES_MAX)?;
        check_length(self.rated_channels.len(), ENTRIES_MAX)?;
        check_names(self.rules.iter().map(|rule| &rule.name), ENTRIES_MAX)?;
        check_names(self.service_levels.iter().map(|level| &level.name), ENTRIES_MAX)?;
        self.rules.iter().try_for_each(Rule::check)?;
        self.service_levels.iter().try_for_each(ServiceLevel::check)
    }

    pub(super) fn write(mut self, tx: &Transaction<'_>) -> Step {
        self.check()?;
        let before = Self::read(tx.db)?;
        if before.version != self.version {
            return Err(errors::inbox_settings_changed().into());
        }
        self.version += 1;
        tx.run(
            "INSERT OR REPLACE INTO channel_state VALUES ('inbox settings', ?1)",
            [json(&self)],
        )?;
        if self.service_levels != before.service_levels
            || !self.rules_on(Trigger::Waiting).eq(before.rules_on(Trigger::Waiting))
        {
            // Those who wait get their new deadlines in short commands of their own.
            let text = "INSERT OR REPLACE INTO deadline SELECT ?1, number, ?2, ?3 FROM conversation INDEXED BY conversation_open
                        WHERE state <> 'closed' AND due_ms IS NOT NULL";
            tx.run(text, (SUBJECT, RULE_IS_DUE, tx.at))?;
        }
        Ok(tx.publish(0, "changed", &Audience::default())?)
    }

    /// The rules that are switched on.
    pub(super) fn rules_on(&self, trigger: Trigger) -> impl Iterator<Item = &Rule> {
        self.rules.iter().filter(move |rule| rule.trigger == trigger && !rule.is_off)
    }
}

pub(super) fn check_length(length: usize, limit: usize) -> Result<(), ErrorBody> {
    if length > limit { Err(errors::inbox_list_too_long(limit)) } else { Ok(()) }
}

pub(super) fn check_names<'a>(
    names: impl IntoIterator<Item = &'a String>,
    limit: usize,
) -> Result<(), ErrorBody> {
    let mut seen = BTreeSet::new();
    for name in names {
        if name.trim().is_empty()
            || name.chars().count() > NAME_CHARACTERS_MAX
            || !seen.insert(name)
        {
            return Err(errors::inbox_name_invalid(cut(name, 80), NAME_CHARACTERS_MAX));
        }
    }
    check_length(seen.len(), limit)
}

/// Checks a text of the entry with this name.
pub(super) fn check_text(name: &str, text: &str, limit: usize) -> Result<(), ErrorBody> {
    match text.trim().is_empty() || text.chars().count() > limit {
        true => Err(errors::inbox_text_invalid(cut(name, 80), limit)),
        false => Ok(()),
    }
}

pub(super) fn check_minutes(name: &str, minutes: Option<u32>) -> Result<(), ErrorBody> {
    match minutes {
        Some(1..=MINUTES_MAX) => Ok(()),
        _ => Err(errors::inbox_minutes_invalid(cut(name, 80), MINUTES_MAX)),
    }
}
