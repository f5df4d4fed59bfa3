//! The list of subjects: a new one is a folder beside this file, and a line here.

use std::path::Path;

use crate::platform::search::Search;
use crate::platform::{self, Known};

pub(crate) const ALL: &[Known] = &[
    Known::of::<platform::deadlines::Deadlines>(),
    Known::of::<platform::outbox::Outbox>(),
    Known::of::<platform::files::Files>(),
    Known::of::<crate::customers::store::Customers>(),
    Known::of::<crate::prompts::Prompts>(),
    Known::of::<crate::orders::Orders>(),
    Known::of::<crate::knowledge::Knowledge>(),
    Known::of::<crate::learning::Learning>(),
    Known::of::<crate::conversations::Conversations>(),
    Known::of::<crate::channel_status::ChannelStatus>(),
];

/// The full text of them all, beside this file of records.
#[must_use]
pub fn search(records: &Path) -> Search {
    Search::new(&records.with_file_name("search"), ALL)
}
