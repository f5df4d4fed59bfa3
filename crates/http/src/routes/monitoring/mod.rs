//! The routes that report the centre's health.

pub(crate) mod checklist;
pub mod overview;
pub(crate) mod scrape;
pub mod status;
pub(crate) mod warnings;
