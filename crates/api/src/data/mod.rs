//! How handlers read the rows and the files, and change them through the log.

pub mod access_log;
pub mod attachments;
pub mod cdr_view;
pub mod change_feed;
pub mod conversion;
pub mod export;
pub mod jobs;
pub mod records;
pub mod submit;
pub mod versions;
