//! The permissions of this feature.

use tandem_customers::permissions::ERASE_DATA;
use tandem_settings::config::permissions::PHONE;

tandem_settings::permissions! {
    /// Chats, mail and faxes.
    area CONVERSATIONS = "conversations" at 2;
    listed {
        /// Answer chats and mail.
        ANSWER_CONVERSATIONS = "answer-conversations" from Agent;
        /// Act on other people's conversations, and change the inbox's settings.
        MANAGE_CONVERSATIONS = "manage-conversations" from Supervisor;
    }
    // Work is routed to people who are signed in at a phone.
    also [(ANSWER_CONVERSATIONS, PHONE), (ERASE_DATA, CONVERSATIONS)]
}
