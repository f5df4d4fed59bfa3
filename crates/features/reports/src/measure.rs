//! What reports show. Each measure is a sum of columns, or the quotient of two such sums.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::figures::{Column, Counts, Once};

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
    /// The total time of talking with customers, without hold.
    TalkTotal,
    /// The average talk time.
    Talk,
    /// The share that met its target: that of the queue for calls, the service level for conversations, the deadline for orders.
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
    /// The average time of talk, hold and wrap-up for a call.
    HandleTime,
    /// The share of the handled that were handed on.
    TransferShare,
    /// Offers of queued calls that an agent declined or let ring.
    MissedOffers,
    /// The average time from the beginning of a conversation or order until it was closed with an answer.
    Resolution,
    /// Calls that a flow completed and conversations that the bot settled, without a person.
    SelfService,
    /// The share of answered callers with a known number who did not come to the queue again within 7 days.
    FirstContact,
    /// The share of calls and conversations that a person first answered within the target.
    ServiceLevel,
    /// As `wait`, but conversations and orders count only business hours.
    BusinessWait,
    /// As `resolution`, in business hours.
    BusinessResolution,
    /// Entries of calls into queues.
    Offered,
    /// Waits that a person ended by answering.
    Answered,
    /// Entries into queues in which the caller hung up.
    Abandoned,
    /// Their share, without those who hung up within 5 seconds.
    AbandonedShare,
    /// Entries from which the call went on elsewhere.
    Overflowed,
    /// Entries that the system ended.
    Rejected,
    /// The total time for which customers were held.
    HoldTotal,
    /// The total time in wrap-up.
    WrapUpTotal,
    /// The total time in consultations, other agents' conferences and internal calls.
    OtherTalkTotal,
    /// The number behind `in-time`.
    TargetMet,
    /// Those that missed their target.
    TargetMissed,
    /// Ratings of at least 75, which is 4 out of 5.
    Satisfied,
}

/// What is added up over the parts of interactions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Sum {
    Interactions,
    /// Those that a person has handled.
    Handled,
    /// The calls among those.
    Calls,
    /// Talk, hold and wrap-up.
    HandleMs,
    Of(Column),
    /// The first without the second.
    Minus(Column, Column),
}

impl Sum {
    /// Its columns, each with its sign. Calls have none of their own for repetitions, and use those of all that is handled.
    pub(crate) fn terms(self, once: Once) -> Vec<(i64, Column)> {
        // The average of all calls is then the average of their queues' rows.
        let once = if self == Self::Calls && once == Once::InTotal { Once::PerQueue } else { once };
        let (again, handled_again) =
            once.columns().map(|[one, other]| ((-1, one), (-1, other))).unzip();
        match self {
            Self::Interactions => {
                [(1, Column::Contacts), (-1, Column::Aside)].into_iter().chain(again).collect()
            }
            Self::Handled => [(1, Column::Handled)].into_iter().chain(handled_again).collect(),
            Self::Calls => [(1, Column::Talks)].into_iter().chain(handled_again).collect(),
            Self::HandleMs => vec![(1, Column::TalkMs), (1, Column::HoldMs), (1, Column::WrapUpMs)],
            Self::Of(column) => vec![(1, column)],
            Self::Minus(whole, part) => vec![(1, whole), (-1, part)],
        }
    }

    /// From the counts of calls.
    pub(crate) fn of_calls(self, counts: &Counts, once: Once) -> i64 {
        self.terms(once).into_iter().map(|(sign, column)| sign * counts[column]).sum()
    }
}

impl Measure {
    /// Its sum, the sum that it is divided by, and a further divisor.
    pub(crate) fn formula(self) -> (Sum, Option<Sum>, f64) {
        use Sum::Of;
        match self {
            Self::Contacts => (Sum::Interactions, None, 1.0),
            Self::Handled => (Sum::Handled, None, 1.0),
            Self::HandledShare => (Sum::Handled, Some(Sum::Interactions), 1.0),
            Self::Lost => (Of(Column::Lost), None, 1.0),
            Self::LostShare => (Of(Column::Lost), Some(Sum::Interactions), 1.0),
            Self::Wait => (Of(Column::WaitMs), Some(Of(Column::Waits)), 1_000.0),
            Self::TalkTotal => (Of(Column::TalkMs), None, 1_000.0),
            Self::Talk => (Of(Column::TalkMs), Some(Sum::Calls), 1_000.0),
            Self::InTime => (Of(Column::InTime), Some(Of(Column::Timed)), 1.0),
            Self::Rated => (Of(Column::Rated), None, 1.0),
            Self::Satisfaction => (Of(Column::Rating), Some(Of(Column::Rated)), 1.0),
            Self::Reviewed => (Of(Column::Reviewed), None, 1.0),
            Self::Quality => (Of(Column::Score), Some(Of(Column::Reviewed)), 10.0),
            Self::Flagged => (Of(Column::Flagged), None, 1.0),
            Self::HandleTime => (Sum::HandleMs, Some(Sum::Calls), 1_000.0),
            Self::TransferShare => (Of(Column::Transfers), Some(Of(Column::Handled)), 1.0),
            Self::MissedOffers => (Of(Column::Missed), None, 1.0),
            Self::Resolution => (Of(Column::ResolutionMs), Some(Of(Column::Resolved)), 1_000.0),
            Self::SelfService => (Of(Column::SelfService), None, 1.0),
            Self::FirstContact => (Of(Column::Helped), Some(Of(Column::Known)), 1.0),
            Self::ServiceLevel => (Of(Column::AnswerInTime), Some(Of(Column::AnswerTimed)), 1.0),
            Self::BusinessWait => {
                (Sum::Minus(Column::WaitMs, Column::ClosedWaitMs), Some(Of(Column::Waits)), 1_000.0)
            }
            Self::BusinessResolution => (
                Sum::Minus(Column::ResolutionMs, Column::ClosedResolutionMs),
                Some(Of(Column::Resolved)),
                1_000.0,
            ),
            Self::Offered => (Of(Column::Offered), None, 1.0),
            Self::Answered => (Of(Column::Waits), None, 1.0),
            Self::Abandoned => (Of(Column::Abandoned), None, 1.0),
            Self::AbandonedShare => (
                Sum::Minus(Column::Abandoned, Column::Short),
                Some(Sum::Minus(Column::Offered, Column::Short)),
                1.0,
            ),
            Self::Overflowed => (Of(Column::FlowedOut), None, 1.0),
            Self::Rejected => (Of(Column::Refused), None, 1.0),
            Self::HoldTotal => (Of(Column::HoldMs), None, 1_000.0),
            Self::WrapUpTotal => (Of(Column::WrapUpMs), None, 1_000.0),
            Self::OtherTalkTotal => (Of(Column::OtherMs), None, 1_000.0),
            Self::TargetMet => (Of(Column::InTime), None, 1.0),
            Self::TargetMissed => (Sum::Minus(Column::Timed, Column::InTime), None, 1.0),
            Self::Satisfied => (Of(Column::Satisfied), None, 1.0),
        }
    }

    /// Its value from its sums, times a factor. A quotient of nothing is none.
    pub(crate) fn value(self, factor: f64, sum: impl Fn(Sum) -> i64) -> Option<f64> {
        let (dividend, divisor, scale) = self.formula();
        let divisor = Some(divisor.map_or(1, &sum)).filter(|divisor| *divisor > 0)?;
        Some(factor * sum(dividend) as f64 / (divisor as f64 * scale))
    }
}

/// Some measures, and the sums that they need.
#[derive(Debug)]
pub(crate) struct Columns<'a> {
    measures: &'a [Measure],
    /// [`Sum::Interactions`] is always among them, so that every queue or person who had any gets a row.
    pub(crate) sums: Vec<Sum>,
}

impl<'a> Columns<'a> {
    pub(crate) fn of(measures: &'a [Measure]) -> Self {
        let formulas = measures.iter().map(|measure| measure.formula());
        let needed = formulas.flat_map(|(sum, divisor, _)| divisor.into_iter().chain([sum]));
        let sums = std::collections::BTreeSet::from_iter(needed.chain([Sum::Interactions]));
        Self { measures, sums: sums.into_iter().collect() }
    }

    /// The measures from the values of [`Self::sums`].
    pub(crate) fn values(&self, values: &[i64]) -> Vec<Option<f64>> {
        self.measures
            .iter()
            .map(|measure| measure.value(1.0, |sum| self.sum(values, sum)))
            .collect()
    }

    /// One of those values.
    pub(crate) fn sum(&self, values: &[i64], wanted: Sum) -> i64 {
        self.sums.iter().zip(values).find(|(sum, _)| **sum == wanted).map_or(0, |(_, value)| *value)
    }
}
