//! `tandem ctl campaigns`: lists campaigns, each with the reason why it dials or does not.

use serde_json::Value;
use tandem_campaigns::status::CampaignSummary;
use tandem_http::page::Page;
use tandem_protocol::words::word;

use super::table::Table;

pub(super) const PATH: &str = "/api/v1/campaigns";

pub(super) fn show(answer: Value) -> serde_json::Result<Vec<String>> {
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
            campaign.status.text,
        ]);
    }
    let more = page.next.map(|_| format!("older campaigns are not shown; {PATH} has all of them"));
    Ok(table.lines().into_iter().chain(more).collect())
}
