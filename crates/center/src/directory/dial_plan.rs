//! How a customer's number relates to what is dialled for it: the country's notation and the trunks' prefixes.
//!
//! Records keep a number as it was dialled, `9 030 5551601`, and customers have `+49305551601`. This
//! leads from each to the other. Which trunk takes a call is decided in `numbers`.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::{Directory, Outside};
use crate::numbering::{DIGITS_MIN, Numbering, digits};

/// Prefixes that are considered when records are searched; each costs a look at an index for every
/// notation of the number. Calls dialled with a further prefix are found by the dialled number only.
const PREFIXES_MAX: usize = 8;

/// See the file.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DialPlan {
    /// The country's notation.
    #[serde(flatten)]
    pub numbering: Numbering,
    #[serde(default)]
    prefixes: BTreeSet<Prefix>,
}

/// What a trunk removes from the front of a dialled number, and what it puts there instead.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
struct Prefix {
    removed: String,
    added: String,
}

impl Prefix {
    /// What to dial so that the trunk is sent exactly this number.
    fn to_send(&self, number: &str) -> Option<String> {
        Some(format!("{}{}", self.removed, number.strip_prefix(&self.added)?))
    }
}

impl DialPlan {
    /// Every text under which records may have calls with a customer's number.
    #[must_use]
    pub fn as_recorded(&self, number: &str) -> BTreeSet<String> {
        let mut all: BTreeSet<String> = self.notations(number).collect();
        for notation in self.notations(number) {
            for prefix in self.prefixes.iter().take(PREFIXES_MAX) {
                // What a trunk adds may be a routing code, which is no part of the number.
                all.insert(format!("{}{notation}", prefix.removed));
                all.extend(prefix.to_send(&notation));
            }
        }
        all
    }

    /// The customers' numbers that a text may stand for, in normal form: itself, and then what it
    /// is without a trunk's prefix.
    #[must_use]
    pub fn meanings(&self, written: &str) -> Vec<String> {
        let mut all = vec![self.numbering.normal(written)];
        let dialled = digits(written).unwrap_or_default();
        for Prefix { removed, added } in self.prefixes.iter().take(PREFIXES_MAX) {
            let rest = dialled.strip_prefix(removed).filter(|rest| rest.len() >= DIGITS_MIN);
            for number in rest.into_iter().flat_map(|rest| [format!("{added}{rest}"), rest.into()])
            {
                let normal = self.numbering.normal(&number);
                if !all.contains(&normal) {
                    all.push(normal);
                }
            }
        }
        all
    }

    /// The normal form, the number as it is written, and its usual notations.
    fn notations(&self, number: &str) -> impl Iterator<Item = String> {
        let normal = self.numbering.normal(number);
        let usual = self.numbering.writings(&normal);
        let plain = normal.strip_prefix('+').map(str::to_owned);
        [normal, number.to_owned()].into_iter().chain(usual).chain(plain)
    }
}

impl Directory {
    /// The plan of these trunks in a country with this numbering.
    #[must_use]
    pub fn dial_plan(&self, numbering: Numbering) -> DialPlan {
        let rewrites = self.outbound.iter().filter(|rule| rule.strip > 0 || !rule.add.is_empty());
        let prefixes = rewrites.map(|rule| Prefix {
            removed: rule.prefix.chars().take(rule.strip.into()).collect(),
            added: rule.add.to_string(),
        });
        DialPlan { numbering, prefixes: prefixes.collect() }
    }

    /// Whether what a trunk adds would spoil the number: `+49` before `+4930…` or `030…`.
    pub(crate) fn garbles(&self, way: &Outside) -> bool {
        self.ways(&way.prefix).any(|(rule, _)| {
            let sent = rule.rewrite(&way.number);
            let is_normal = self.numbering.as_ref().is_none_or(|rule| rule.normal(&sent) == *sent);
            rule.add.starts_with('+') && (sent.rfind('+') != Some(0) || !is_normal)
        })
    }

    /// The way out for a number that lacks the trunk's prefix, such as a customer's. None if it is as
    /// short as an extension, or if trunks with different prefixes fit equally well.
    pub(crate) fn outside_with_prefix(&self, number: &str) -> Option<Outside> {
        let number = digits(number).filter(|number| number.len() >= DIGITS_MIN)?;
        let plan = self.dial_plan(self.numbering.as_deref().cloned().unwrap_or_default());
        let normal = plan.numbering.normal(&number);
        let notations = plan.numbering.with_prefix(&normal);
        let mut ways: Vec<(usize, Outside)> = Vec::new();
        for prefix in &plan.prefixes {
            let mut dialled = notations.iter().filter_map(|notation| prefix.to_send(notation));
            let way = dialled.find_map(|dialled| {
                let way = self.outside(&dialled)?;
                let (rule, _) = self.ways(&way.prefix).next()?;
                (plan.numbering.normal(&rule.rewrite(&way.number)) == normal).then_some(way)
            });
            ways.extend(way.map(|way| (prefix.added.len(), way)));
        }
        // A trunk that adds `+49` is a closer fit than one that adds `+`.
        let closest = ways.iter().map(|(fit, _)| *fit).max()?;
        let mut ways = ways.into_iter().filter(|(fit, _)| *fit == closest).map(|(_, way)| way);
        let first = ways.next()?;
        ways.all(|other| other.prefix == first.prefix).then_some(first)
    }
}
