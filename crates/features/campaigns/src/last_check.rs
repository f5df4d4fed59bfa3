//! The last check of an attempt whose agent was connected first, just before its customer is dialled.
//!
//! The centre judged the lead when the attempt began, and cannot tell whom a later opt-out, pause or edit is about.

use rusqlite::Connection;
use tandem_center::Millis;
use tandem_center::dialer::History;
use tandem_store::all;

use crate::campaign;
use crate::leads::{self, CampaignLead};
use crate::{calling_rules, do_not_call};

/// Whether the attempt could still begin, as the rows are now. Whatever is missing forbids it.
pub(crate) fn allows(db: &Connection, call: &str) -> rusqlite::Result<bool> {
    let select = "SELECT campaign, revision, lead, phone, started_ms FROM campaign_attempt WHERE call = ?1 AND outcome IS NULL";
    let attempt: Option<(i64, i64, i64, String, i64)> =
        all(db, select, [call], |row| row.try_into())?.pop();
    let Some((number, revision, lead, phone, started)) = attempt else { return Ok(false) };
    let campaign = campaign::get(db, number)?
        .filter(|campaign| campaign.revision == revision && campaign.dials_at(started));
    let condition = "number = ?1 AND campaign = ?2 AND state = 'calling' AND last_call = ?3
        AND (SELECT state FROM campaign_list WHERE number = list) = 'active'";
    let lead = leads::select(db, condition, (lead, number, call))?.pop();
    let lead = lead.filter(|lead| lead.phone == phone || lead.phones.contains(&phone));
    let (Some(campaign), Some(lead)) = (campaign, lead) else { return Ok(false) };
    // Older entries for its other numbers did not stop the attempt from beginning, and would cancel every further one.
    for other in &lead.phones {
        let is_new = do_not_call::entries(db, other)?.iter().any(|entry| entry.at_ms >= started);
        if is_new && do_not_call::blocks(db, other, campaign.settings.purpose)? {
            return Ok(false);
        }
    }
    let lead = CampaignLead { phone, ..lead };
    // The caps have been checked, and by now they count this attempt itself.
    let history = History {
        attempts: 0,
        latest: Vec::new(),
        capped_until: None,
        ..calling_rules::history(db, &campaign, &lead, started, false)?
    };
    Ok(campaign.settings.rules.limits().check(&history, Millis(started as u64), true).is_ok())
}
