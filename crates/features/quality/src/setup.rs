//! The settings of quality inspection, which are saved as a whole.

use std::collections::BTreeSet;

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_protocol::error::ErrorBody;
use tandem_store::events::Audience;
use tandem_store::{Failure, Transaction, all, json, of_json};

use crate::card::ScoreCard;
use crate::rule::{InspectionRule, SamplingRule};
use crate::{NAME_CHARACTERS_MAX, check_text, ensure, errors};

/// Entries of each list.
const ENTRIES_MAX: usize = 100;

/// Score cards, inspection rules and sampling rules.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct QualitySetup {
    /// The version that was read. Saving is refused if there is a newer one.
    pub version: i64,
    /// The score cards.
    pub cards: Vec<ScoreCard>,
    /// The inspection rules. They apply to contacts that end from then on.
    pub rules: Vec<InspectionRule>,
    /// The sampling rules.
    pub samplings: Vec<SamplingRule>,
}

impl QualitySetup {
    /// As it was saved last.
    pub fn read(db: &Connection) -> rusqlite::Result<Self> {
        let found = all(db, "SELECT body FROM quality_setup", [], |row| of_json(row, 0))?;
        Ok(found.into_iter().next().unwrap_or_default())
    }

    pub(crate) fn card(&self, name: &str) -> Option<&ScoreCard> {
        self.cards.iter().find(|card| card.name == name)
    }

    fn check(&self) -> Result<(), ErrorBody> {
        let longest = self.cards.len().max(self.rules.len()).max(self.samplings.len());
        ensure(longest <= ENTRIES_MAX, || errors::quality_too_many(ENTRIES_MAX))?;
        let mut names = BTreeSet::new();
        for card in &self.cards {
            card.check()?;
            ensure(names.insert(&card.name), || errors::quality_card_name_taken(&card.name))?;
        }
        self.rules.iter().try_for_each(InspectionRule::validate)?;
        self.samplings.iter().try_for_each(|rule| {
            check_text(&rule.name, NAME_CHARACTERS_MAX)?;
            let is_whole = self.card(&rule.card).is_some() && !rule.reviewers.is_empty();
            ensure(is_whole && (1..=100).contains(&rule.percent), || {
                errors::quality_sampling_invalid(&rule.name)
            })
        })
    }

    /// Gives new cards and rules their ids, and changed cards a new version.
    pub(crate) fn save(mut self, tx: &Transaction<'_>) -> Result<i64, Failure> {
        self.check()?;
        let before = Self::read(tx.db)?;
        ensure(before.version == self.version, errors::quality_setup_changed)?;
        let last = "SELECT coalesce(max(last_id), 0) FROM quality_setup";
        let mut last: i64 = tx.db.query_row(last, [], |row| row.get(0))?;
        let ids =
            before.cards.iter().map(|card| card.id).chain(before.rules.iter().map(|rule| rule.id));
        let mut unused: BTreeSet<i64> = ids.collect();
        let ids = self
            .cards
            .iter_mut()
            .map(|card| &mut card.id)
            .chain(self.rules.iter_mut().map(|rule| &mut rule.id));
        for id in ids {
            if !unused.remove(id) {
                last += 1;
                *id = last;
            }
        }
        for card in &mut self.cards {
            let old = before.cards.iter().find(|old| old.id == card.id);
            card.version = old.map_or(0, |old| old.version);
            if old != Some(card) {
                card.version += 1;
                tx.run(
                    "INSERT INTO quality_card VALUES (?1, ?2, ?3)",
                    (card.id, card.version, json(card)),
                )?;
            }
        }
        self.version += 1;
        let on = || self.rules.iter().filter(|rule| !rule.is_off);
        let inspects = on().next().is_some() || !self.samplings.is_empty();
        let values = (inspects, on().any(|rule| rule.alerts), last, json(&self));
        tx.run("INSERT OR REPLACE INTO quality_setup VALUES (1, ?1, ?2, ?3, ?4)", values)?;
        tx.publish(0, "set-up", &Audience::default())?;
        Ok(self.version)
    }
}
