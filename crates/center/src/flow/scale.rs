//! The scale of a survey question, which makes the scores of different surveys comparable.

use serde::{Deserialize, Serialize};

use super::{Flow, Rate, SCORE_MAX, Step};

/// The worst and the best score. They differ, and the best may be the lower one: "press 1 if you are very satisfied".
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Scale {
    /// The score that counts as 0.
    pub worst: u8,
    /// The score that counts as 100.
    pub best: u8,
}

impl Scale {
    /// The widest scale. Scores that were stored without a scale count on it.
    pub const FULL: Self = Self { worst: 0, best: SCORE_MAX };

    pub(super) fn contains(self, score: u8) -> bool {
        (self.worst.min(self.best)..=self.worst.max(self.best)).contains(&score)
    }

    /// The scale of a step that names none: 0 to 9 if the score is a single key, and otherwise 0 to 10.
    pub(super) fn implied(flow: &Flow, rate: &Rate, score: u8) -> Self {
        let lengths = flow.steps.values().filter_map(|step| {
            let Step::Collect(collect) = step else { return None };
            rate.value.variables().eq([collect.variable.as_str()]).then_some(collect.digits.max)
        });
        let one_key = Self { worst: 0, best: 9 };
        if lengths.max() == Some(1) && one_key.contains(score) { one_key } else { Self::FULL }
    }
}
