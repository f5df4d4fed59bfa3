//! What reports count. Each measure is one column of `contact`, or the quotient of two.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A figure of a report. Shares go from 0 to 1, and times are seconds.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "ReportMeasure")]
pub enum Measure {
    /// Calls, campaign calls, conversations and work orders.
    Contacts,
    /// Those that a person answered.
    Handled,
    /// Their share.
    HandledShare,
    /// Calls that were abandoned or turned away in a queue, and conversations that were closed there without an answer.
    Lost,
    /// Their share.
    LostShare,
    /// The average time until a person's first answer.
    Wait,
    /// The total talk time.
    TalkTotal,
    /// The average talk time.
    Talk,
    /// The share that met its target: 20 s for calls, the service level for conversations, the deadline for orders.
    InTime,
    /// Contacts that the customer rated.
    Rated,
    /// The average rating, from 0 to 100.
    Satisfaction,
    /// Contacts with a review.
    Reviewed,
    /// Their average score, from 0 to 100.
    Quality,
    /// Contacts with a finding that was not overruled.
    Flagged,
}

impl Measure {
    /// Its column, the column that it is divided by, and a further divisor.
    pub(crate) fn formula(self) -> (&'static str, Option<&'static str>, f64) {
        match self {
            Self::Contacts => ("contacts", None, 1.0),
            Self::Handled => ("handled", None, 1.0),
            Self::HandledShare => ("handled", Some("contacts"), 1.0),
            Self::Lost => ("lost", None, 1.0),
            Self::LostShare => ("lost", Some("contacts"), 1.0),
            Self::Wait => ("wait_ms", Some("waits"), 1_000.0),
            Self::TalkTotal => ("talk_ms", None, 1_000.0),
            Self::Talk => ("talk_ms", Some("talks"), 1_000.0),
            Self::InTime => ("in_time", Some("timed"), 1.0),
            Self::Rated => ("rated", None, 1.0),
            Self::Satisfaction => ("rating", Some("rated"), 1.0),
            Self::Reviewed => ("reviewed", None, 1.0),
            Self::Quality => ("score", Some("reviewed"), 10.0),
            Self::Flagged => ("flagged", None, 1.0),
        }
    }
}

/// Some measures, and the columns that they need.
#[derive(Debug)]
pub(crate) struct Columns<'a> {
    measures: &'a [Measure],
    /// The first is always `contacts`.
    pub(crate) names: Vec<&'static str>,
}

impl<'a> Columns<'a> {
    pub(crate) fn of(measures: &'a [Measure]) -> Self {
        let formulas = measures.iter().map(|measure| measure.formula());
        let mut names: Vec<_> =
            formulas.flat_map(|(column, divisor, _)| divisor.into_iter().chain([column])).collect();
        names.push("contacts");
        names.sort_unstable_by_key(|name| (*name != "contacts", *name));
        names.dedup();
        Self { measures, names }
    }

    /// The measures from the sums of the columns. A quotient of nothing is none.
    pub(crate) fn values(&self, sums: &[i64]) -> Vec<Option<f64>> {
        let sum = |name| {
            self.names
                .iter()
                .zip(sums)
                .find(|(known, _)| **known == name)
                .map_or(0.0, |(_, sum)| *sum as f64)
        };
        let value = |measure: &Measure| {
            let (column, divisor, scale) = measure.formula();
            Some(divisor.map_or(1.0, sum))
                .filter(|divisor| *divisor > 0.0)
                .map(|divisor| sum(column) / divisor / scale)
        };
        self.measures.iter().map(value).collect()
    }
}
