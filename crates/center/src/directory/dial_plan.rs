//! How a customer's number relates to what is dialled for it: the country's notation and the trunks' prefixes.
//!
//! Records keep a number as it was dialled, `9 030 5551601`, and customers have `+49305551601`. This
//! leads from each to the other. Which trunk takes a call is decided in `numbers`.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::{Directory, Outside};
use crate::fraud::number_sent;
use crate::numbering::{DIGITS_MIN, Numbering, dial_string, digits};
use crate::version::NEWEST;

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

/// Whether these digits behind +86 are a mobile, a 400 or 800 number, or a service number such as 95588.
fn has_no_chinese_area_code(number: &str) -> bool {
    match number.len() {
        11 => number.starts_with('1'),
        10 => number.starts_with("400") || number.starts_with("800"),
        length => length <= 8 && number.starts_with(['1', '9']),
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

    /// The way out by the prefix of the number, or of another of its notations, unless that would spoil it. A Chinese mobile
    /// gets no 0 in front: whether it needs one depends on its town, which a trunk's patterns know.
    fn usual_way(&self, number: &str) -> Option<Outside> {
        let way = self.outside(number).filter(|way| !self.garbles(way))?;
        let without_zero = || {
            let normal = self.numbering.as_ref().filter(|_| *way.number != *number)?.normal(number);
            let bare = normal.strip_prefix("+86").filter(|it| has_no_chinese_area_code(it))?;
            let prefix = way.number.strip_suffix(bare)?.strip_suffix('0')?;
            let dialled = format!("{prefix}{bare}");
            self.outside(&dialled).filter(|it| it.prefix == way.prefix && *it.number == *dialled)
        };
        without_zero().or(Some(way))
    }

    /// The way out for what staff have dialled: by the prefix that it begins with, or else as a customer's number. The
    /// centre's own codes have none.
    #[must_use]
    pub fn way_of_dialled(&self, dialled: &str) -> Option<Outside> {
        let number = dial_string(dialled).filter(|number| !self.is_phone_code(number))?;
        let as_written = self.usual_way(&number);
        as_written.or_else(|| self.way_to_customer(&number))
    }

    /// The customer's number in what staff have dialled. None unless they have put a trunk's prefix before it.
    #[must_use]
    pub fn customer_behind_prefix(&self, dialled: &str) -> Option<String> {
        let way = self.usual_way(dialled).filter(|way| *way.number == *dialled)?;
        let (rule, _) = self.ways(&way.prefix).next().filter(|_| !self.is_ours(dialled))?;
        let numbering = self.numbering.as_deref().cloned().unwrap_or_default();
        let sent = number_sent(rule, dialled, &numbering, NEWEST);
        (*sent != *dialled && sent.len() >= DIGITS_MIN).then(|| sent.to_string())
    }

    /// The way out by which the provider connects exactly this number.
    pub(crate) fn way_to_customer(&self, written: &str) -> Option<Outside> {
        let number = digits(written).filter(|number| number.len() >= DIGITS_MIN)?;
        let numbering = self.numbering.as_deref().cloned().unwrap_or_default();
        let normal = numbering.normal(&number);
        let rule_of = |way: &Outside| self.ways(&way.prefix).next().map(|(rule, _)| rule);
        let is_same = |way: &Outside| {
            rule_of(way).is_some_and(|rule| {
                let sent = number_sent(rule, &way.number, &numbering, NEWEST);
                let bare = normal.strip_prefix("+86").filter(|it| has_no_chinese_area_code(it));
                numbering.normal(&sent) == normal
                    || numbering.country == "86" && bare == Some(&*sent)
            })
        };
        let as_written = self.usual_way(&number);
        let behind_routing_code = || {
            let notations = numbering.with_prefix(&normal);
            let notation = notations.iter().find(|notation| !notation.starts_with('+'))?;
            let prefixes = self.ways_out().into_iter();
            let ways = prefixes.filter_map(|prefix| self.outside(&format!("{prefix}{notation}")));
            let mut ways = ways.filter(is_same);
            ways.next().filter(|_| ways.next().is_none())
        };
        // Without a country, nobody can tell whether `0` for `+49` keeps the number. The operator has meant it to.
        let adds_country = |way: &Outside| {
            !normal.starts_with('+') && rule_of(way).is_some_and(|rule| rule.add.starts_with('+'))
        };
        (as_written.clone().filter(is_same))
            .or_else(|| self.usual_way(&normal).filter(is_same))
            .or_else(|| self.outside_with_prefix(&number))
            .or_else(behind_routing_code)
            .or(as_written.filter(adds_country))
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
