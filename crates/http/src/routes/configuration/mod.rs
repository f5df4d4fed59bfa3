//! The routes that change the configuration.

pub mod directory;
pub(crate) mod drafts;
pub(crate) mod prompts;
