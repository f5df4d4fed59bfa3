//! The permissions of this feature.

use tandem_settings::config::permissions::PHONE;

tandem_settings::permissions! {
    /// Campaigns, follow-up and sales.
    area CAMPAIGNS = "campaigns" at 5;
    listed {
        /// Work in campaigns, and take sales orders.
        WORK_IN_CAMPAIGNS = "work-in-campaigns" from Agent;
        /// Plan campaigns, and edit products and segments.
        MANAGE_CAMPAIGNS = "manage-campaigns" from Supervisor;
    }
    implied {
        /// Remove entries from the do-not-call list. Only administrators have it.
        ADMINISTER_CAMPAIGNS = "administer-campaigns" from Administrator;
    }
    // Work is routed to people who are signed in at a phone.
    also [(WORK_IN_CAMPAIGNS, PHONE)]
}
