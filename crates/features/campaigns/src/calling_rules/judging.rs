//! Applies a campaign's rules to one lead before the log. The centre then decides with the resulting integers.

use rusqlite::Connection;
use tandem_center::Millis;
use tandem_center::dialer::History;
use tandem_store::all;

use super::AttemptCap;
use super::places::Place;
use crate::campaign::Campaign;
use crate::consent::{self, words::Reading};
use crate::leads::CampaignLead;
use crate::settings::{CampaignSettings, DialingMode};
use crate::{DAY_MS, do_not_call, has_version_6};

impl CampaignSettings {
    /// Whether its calls play a message, to people or to mailboxes, without an agent deciding that.
    pub(crate) fn plays_recording(&self) -> bool {
        let detects = self.detects_machines
            && matches!(self.mode, DialingMode::Power | DialingMode::Predictive);
        self.mode == DialingMode::Agentless || (detects && !self.mailbox_text.trim().is_empty())
    }

    /// Whether every lead needs consent, whatever its region.
    #[must_use]
    pub fn needs_consent(&self) -> bool {
        self.rules.needs_consent
            || (self.plays_recording() && self.rules.restricts_recording(self.purpose))
    }
}

/// Whether an agent may leave the campaign's recorded message for this lead.
pub fn allows_recording(
    db: &Connection,
    settings: &CampaignSettings,
    lead: &CampaignLead,
) -> rusqlite::Result<bool> {
    Ok(!settings.rules.restricts_recording(settings.purpose)
        || consent::of(db, lead)? == Reading::Yes)
}

/// What the centre needs to judge a call to `lead.phone` at this time. `is_callback`: the call was promised to the customer.
pub fn history(
    db: &Connection,
    campaign: &Campaign,
    lead: &CampaignLead,
    now: i64,
    is_callback: bool,
) -> rusqlite::Result<History> {
    let settings = &campaign.settings;
    history_in(db, settings, lead, &Place::of(&settings.rules, lead, now), is_callback)
}

/// The same for a lead whose place is known.
pub(crate) fn history_in(
    db: &Connection,
    settings: &CampaignSettings,
    lead: &CampaignLead,
    place: &Place,
    is_callback: bool,
) -> rusqlite::Result<History> {
    let (mut limits, (opens, closes)) = (place.limits, place.hours);
    let time = |ms: i64| Millis(ms.max(0) as u64);
    // With bare parameters, SQLite would compile these statements again for each lead.
    let latest = "SELECT started_ms FROM campaign_attempt WHERE phone = +?1 AND counts ORDER BY started_ms DESC LIMIT ?2 + 0";
    let latest =
        all(db, latest, (&lead.phone, limits.attempts_per_day.max(1)), |row| row.get(0).map(time))?;
    let abandoned = "SELECT max(ended_ms) FROM campaign_attempt WHERE phone = +?1 AND abandoned";
    let abandoned: Option<i64> =
        db.prepare_cached(abandoned)?.query_row([&lead.phone], |row| row.get(0))?;
    let reading = consent::of(db, lead)?;
    // An unclear value may be a refusal, so it holds the lead in every campaign.
    limits.needs_consent |= settings.needs_consent() || reading == Reading::Unclear;
    if is_callback && !settings.rules.callbacks_keep_limits && has_version_6(db)? {
        (limits.attempts_max, limits.gap_seconds) = (0, 0);
    }
    Ok(History {
        do_not_call: reading >= Reading::Objects
            || do_not_call::blocks(db, &lead.phone, settings.purpose)?,
        has_consent: reading == Reading::Yes,
        hours: (time(opens), time(closes)),
        attempts: lead.attempts,
        latest,
        abandoned: abandoned.map(time),
        limits: (limits != settings.rules.limits()).then_some(limits),
        capped_until: capped_until(db, &place.caps, lead)?.map(time),
    })
}

/// When all caps have room for another attempt, both for the number and for the lead.
fn capped_until(
    db: &Connection,
    caps: &[AttemptCap],
    lead: &CampaignLead,
) -> rusqlite::Result<Option<i64>> {
    let sql = "SELECT
        (SELECT started_ms FROM campaign_attempt WHERE phone = +?1 AND counts ORDER BY 1 DESC LIMIT 1 OFFSET ?3 - 1),
        (SELECT started_ms FROM campaign_attempt WHERE lead = +?2 AND counts ORDER BY 1 DESC LIMIT 1 OFFSET ?3 - 1)";
    let mut until: Option<i64> = None;
    for cap in caps {
        let (of_number, of_lead): (Option<i64>, Option<i64>) = db
            .prepare_cached(sql)?
            .query_row((&lead.phone, lead.number, cap.attempts), |row| row.try_into())?;
        until = until.max(of_number.max(of_lead).map(|at| at + i64::from(cap.days) * DAY_MS));
    }
    Ok(until)
}
