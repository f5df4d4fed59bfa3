//! `tandem ctl campaigns`: lists campaigns, each with the reason why it dials or does not.

use serde_json::Value;
use tandem_api::routing::page::Page;
use tandem_campaigns::status::{CampaignStatus, CampaignSummary};
use tandem_protocol::words::word;

use super::table::{Table, ago};

pub(super) const PATH: &str = "/api/v1/campaigns";

pub(super) fn show(answer: Value, now: u64) -> serde_json::Result<Vec<String>> {
    let page: Page<CampaignSummary> = serde_json::from_value(answer)?;
    let mut table =
        Table::new(&["CAMPAIGN", "NAME", "MODE", "STATE", "CALLS", "WAITING", "STATUS"]);
    for campaign in page.items {
        table.add(vec![
            campaign.number.to_string(),
            campaign.name,
            word(&campaign.mode),
            word(&campaign.state),
            campaign.calls.to_string(),
            campaign.leads_waiting.to_string(),
            sentence(campaign.status, now),
        ]);
    }
    let more = page.next.map(|_| format!("older campaigns are not shown; {PATH} has all of them"));
    Ok(table.lines().into_iter().chain(more).collect())
}

/// The status, with the end of its wait if that is known.
fn sentence(status: CampaignStatus, now: u64) -> String {
    let Some(until) = status.until_ms.and_then(|ms| jiff::Timestamp::from_millisecond(ms).ok())
    else {
        return status.text;
    };
    let left = ago(until.as_millisecond().max(0) as u64, now);
    format!("{} Until {} UTC, in {left}.", status.text, until.strftime("%Y-%m-%d %H:%M"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wait_with_a_known_end_says_until_when() {
        let status = serde_json::json!({ "code": "not-due", "text": "They wait.", "text_zh": "", "until_ms": 10_800_000 });
        let said = sentence(serde_json::from_value(status).unwrap(), 0);
        assert_eq!(said, "They wait. Until 1970-01-01 03:00 UTC, in 3 h.");
    }
}
