//! Knowledge under virtual time: the course of articles, search, the bot, the archive, and storms.

mod archive;
mod bot;
mod jobs;
mod lifecycle;
mod office;
mod search;
mod stress;

/// This feature, and those that it reads.
pub(crate) fn catalog() -> tandem_store::Catalog {
    tandem_store::Catalog::of(&[&crate::Knowledge])
}
