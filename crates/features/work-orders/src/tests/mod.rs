//! The shipped hotline under virtual time: the days of single orders, calendars, partners, files, and storms.

mod calendars;
mod confidential;
mod days;
mod erasure;
mod export;
mod hotline;
mod import;
mod jobs;
mod names;
mod outside;
mod past;
mod replies;
mod retention;
mod staff;
mod stress;
mod suggestions;
mod table;

/// This feature, and those that it reads.
pub(crate) fn catalog() -> tandem_store::Catalog {
    tandem_store::Catalog::of(&[
        &tandem_customers::rows::Customers,
        &crate::Orders,
        &tandem_conversations::Conversations::WITHOUT_ADAPTERS,
    ])
}
