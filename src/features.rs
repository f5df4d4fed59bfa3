//! The features of this program. A new one is a crate in `crates/features`, and a line here.

use tandem_http::feature::FeatureList;

/// All features. Nodes compare their configuration in this order, so new ones go at the end.
pub const FEATURES: FeatureList = FeatureList(&[
    &tandem_calls::Calls,
    &tandem_customers::rows::Customers,
    &tandem_work_orders::Orders,
    &tandem_conversations::Conversations,
    &tandem_knowledge::Knowledge,
    &tandem_training::Learning,
    &tandem_campaigns::Campaigns,
    &tandem_sales::Sales,
    &tandem_follow_up::FollowUp,
    &tandem_transcripts::Transcripts,
    &tandem_portal::Portal,
    &tandem_quality::Quality,
    &tandem_workforce::Workforce,
    &tandem_reports::Reports,
    &tandem_webhooks::Webhooks,
    &tandem_access::Access,
    &tandem_sign_in::SignIn,
    &tandem_database::Databases,
]);

#[cfg(test)]
mod openapi;
