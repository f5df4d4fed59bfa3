//! The routes of recordings.

pub(crate) mod access_log;
pub(crate) mod compression;
#[cfg(test)]
mod copies;
pub(crate) mod download;
pub(crate) mod list;
pub(crate) mod playback;
