//! The live figures of a running campaign, for the floor.

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::Serialize;
use tandem_center::Center;
use tandem_center::dialer::Progress;

use crate::campaign::Campaign;
use crate::reports::Reported;
use crate::reports::compliance::whole_days;
use crate::reports::results::{CampaignFigures, CampaignGrouping, results};
use crate::status::CampaignSummary;

/// A campaign's calls in progress. Those in which a machine or an abandoned person hears a message are in neither count.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
pub struct CampaignLines {
    /// Calls that are being dialled, or are answered and not yet connected.
    pub ringing: u32,
    /// Calls in which a person talks with an agent, or hears the agentless call.
    pub talking: u32,
}

impl CampaignLines {
    /// As the centre has them now.
    #[must_use]
    pub fn of(center: &Center, campaign: i64) -> Self {
        use Progress::{
            Abandoned, Connected, Dialing, Listening, Machine, Preparing, Reached, Screened,
            Waiting,
        };
        let mut lines = Self::default();
        for (_, call) in center.campaign_calls().filter(|(_, call)| call.campaign == campaign) {
            match call.progress {
                Preparing | Dialing | Listening | Screened | Waiting => lines.ringing += 1,
                Connected { .. } | Reached => lines.talking += 1,
                Abandoned | Machine(_) => {}
            }
        }
        lines
    }
}

/// A running campaign on the floor.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct CampaignLive {
    /// What it is, and why it dials or does not.
    #[serde(flatten)]
    pub summary: CampaignSummary,
    /// Its calls in progress.
    #[serde(flatten)]
    pub lines: CampaignLines,
    /// Its attempts that were dialled since midnight in its time zone, and have ended.
    pub today: CampaignFigures,
    /// The limit on `today.abandoned_percent`.
    pub abandon_limit_percent: f64,
    /// It has used 95 % of that limit, after at least 100 answered calls.
    pub near_abandon_limit: bool,
}

/// The figures of the campaign's present day.
pub fn today(db: &Connection, campaign: &Campaign, now: i64) -> rusqlite::Result<CampaignFigures> {
    let reported = Reported::new(campaign.number, campaign.settings.clone())?;
    let day = whole_days(&reported.zone, (now, now + 1));
    Ok(results(db, &[reported], day, CampaignGrouping::Campaign)?.total)
}
