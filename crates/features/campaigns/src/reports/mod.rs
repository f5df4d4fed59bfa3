//! Reports on campaigns: [`results`] for planners, [`compliance`] for regulators, and both as [`sheets`].
//!
//! All are computed from the calls when they are asked for. A call and its corrections belong to the time at which it began.

mod calls;
pub mod compliance;
pub mod export;
pub(crate) mod http;
pub mod readable;
pub mod results;
pub mod sheets;
pub(crate) mod words;

use jiff::Timestamp;
use jiff::civil::DateTime;
use jiff::tz::TimeZone;
use rusqlite::Connection;

use crate::campaign;
use crate::settings::CampaignSettings;

/// SQL: a person answered the attempt. The rate of abandoned calls is a share of these.
pub(crate) const ANSWERED: &str =
    "(outcome IN ('connected', 'reached', 'partial', 'not-heard', 'abandoned') OR abandoned)";

/// SQL: the outcome to show for an attempt. A call that never left has `counts` 0, and is never shown as busy or unanswered.
pub(crate) const OUTCOME: &str =
    "iif(counts OR outcome IN ('congestion', 'failed'), outcome, 'not-dialed')";

/// Unix milliseconds: from the first until before the second.
pub type Period = (i64, i64);

/// A campaign that is reported on.
#[derive(Clone, Debug)]
pub struct Reported {
    /// Its number.
    pub number: i64,
    /// Its present settings, and its retired results.
    pub settings: CampaignSettings,
    /// The time zone of its days and hours.
    pub zone: TimeZone,
}

impl Reported {
    pub(crate) fn new(number: i64, settings: CampaignSettings) -> rusqlite::Result<Self> {
        Ok(Self { number, zone: zone(&settings.time_zone)?, settings })
    }
}

/// The campaigns whose settings are wanted, the oldest first.
pub fn reported(
    db: &Connection,
    is_wanted: impl Fn(&CampaignSettings) -> bool,
) -> rusqlite::Result<Vec<Reported>> {
    let campaigns =
        campaign::newest(db, i64::MAX, usize::MAX, |campaign| is_wanted(&campaign.settings))?;
    campaigns
        .iter()
        .rev()
        .map(|campaign| Reported::new(campaign.number, campaign.settings_with_retired()))
        .collect()
}

/// A stored time zone. It was checked when its campaign was saved.
pub(crate) fn zone(name: &str) -> rusqlite::Result<TimeZone> {
    TimeZone::get(name)
        .map_err(|error| rusqlite::Error::ToSqlConversionFailure(error.to_string().into()))
}

/// Times beyond the calendar become its end.
fn timestamp(at: i64) -> Timestamp {
    Timestamp::from_millisecond(at).unwrap_or(Timestamp::MAX)
}

fn local(zone: &TimeZone, at: i64) -> DateTime {
    zone.to_datetime(timestamp(at))
}

/// A share in percent with two decimals; none of nothing.
fn percent(part: i64, whole: i64) -> Option<f64> {
    (whole > 0).then(|| (part as f64 * 10_000.0 / whole as f64).round() / 100.0)
}
