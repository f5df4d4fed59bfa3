//! The list of subjects: a new one is a folder beside this file, and a line here.

use std::path::Path;

use tandem_store::search::Search;
use tandem_store::Known;

pub(crate) const ALL: &[Known] = &[
    Known::of::<tandem_store::deadlines::Deadlines>(),
    Known::of::<tandem_store::outbox::Outbox>(),
    Known::of::<tandem_store::files::Files>(),
    Known::of::<tandem_customers::rows::Customers>(),
    Known::of::<crate::prompts::Prompts>(),
    Known::of::<tandem_work_orders::Orders>(),
    Known::of::<tandem_knowledge::Knowledge>(),
    Known::of::<tandem_training::Learning>(),
    Known::of::<tandem_conversations::Conversations>(),
    Known::of::<tandem_conversations::channel_status::ChannelStatus>(),
];

/// The full text of them all, beside this file of records.
#[must_use]
pub fn search(records: &Path) -> Search {
    Search::new(&records.with_file_name("search"), ALL)
}
