//! Campaigns, their lists and their reports, without a node.

mod campaign_lists;
mod campaign_reports;
mod campaigns;
