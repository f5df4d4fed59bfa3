//! What an account has used in one day (UTC), including its calls in progress.

use serde::{Deserialize, Serialize};

use super::{Limit, Reason};
use crate::{AgentId, Millis};

const MINUTE_MS: u64 = 60_000;
const DAY_MS: u64 = 86_400_000;

/// One account's use on the day of its last reading.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Meter {
    /// Calls that were started.
    pub calls: u32,
    /// The answered time of all its calls.
    pub talk_ms: u64,
    /// Answered calls in progress.
    pub running: u32,
    /// How many more times it has been given its daily amounts.
    pub raises: u32,
    /// Who did that last.
    pub raised_by: Option<AgentId>,
    /// Calls that its limits have refused or ended.
    pub refusals: u32,
    /// When it last refused a closed number, and why.
    pub last_closed: Option<(Millis, Reason)>,
    pub(crate) read_at: Millis,
    /// When it has to be read again.
    pub(crate) due: Option<Millis>,
}

/// When the meters next start from zero.
#[must_use]
pub fn day_ends(at: Millis) -> Millis {
    Millis(at.0 - at.0 % DAY_MS).plus_ms(DAY_MS)
}

impl Meter {
    /// Its reading at a later time.
    pub(crate) fn at(&self, now: Millis) -> Self {
        let now = now.max(self.read_at);
        let midnight = Millis(now.0 - now.0 % DAY_MS);
        let mut meter = if self.read_at < midnight {
            Self { running: self.running, due: self.due, read_at: midnight, ..Self::default() }
        } else {
            self.clone()
        };
        // A reading is this late only after an outage or a jump of the clock, which must not use up the day's minutes.
        let until = self.due.map_or(now, |due| now.min(due.plus_ms(MINUTE_MS)));
        meter.talk_ms += until.since_ms(meter.read_at) * u64::from(meter.running);
        meter.read_at = now;
        meter
    }

    /// What a daily amount comes to with today's raises.
    #[must_use]
    pub fn allowance(&self, daily: Option<u32>) -> Option<u32> {
        daily.map(|daily| daily.saturating_mul(self.raises.saturating_add(1)))
    }

    /// The daily limit of which it has used at least this share.
    #[must_use]
    pub fn has_used(&self, percent: u64, limit: &Limit) -> Option<Reason> {
        let reaches = |used: u64, daily, unit: u64| {
            self.allowance(daily).is_some_and(|max| used * 100 >= u64::from(max) * unit * percent)
        };
        if reaches(self.talk_ms, limit.minutes, MINUTE_MS) {
            return Some(Reason::Minutes);
        }
        reaches(self.calls.into(), limit.calls, 1).then_some(Reason::Calls)
    }

    /// When its calls will have used up the minutes, or at the next whole minute: one tick then reads all meters.
    pub(crate) fn next_reading(&self, limit: &Limit) -> Option<Millis> {
        let minutes = self.allowance(limit.minutes).filter(|_| self.running > 0)?;
        let left_ms = (u64::from(minutes) * MINUTE_MS).saturating_sub(self.talk_ms);
        let to_minute = MINUTE_MS - self.read_at.0 % MINUTE_MS;
        Some(self.read_at.plus_ms(left_ms.div_ceil(self.running.into()).min(to_minute)))
    }
}
