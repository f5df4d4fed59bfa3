//! The routes that say how the centre is.

pub(crate) mod checklist;
pub mod overview;
pub(crate) mod scrape;
pub mod status;
pub(crate) mod warnings;
