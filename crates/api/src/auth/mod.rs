//! Authentication, permissions and the audit log.

pub mod audit;
pub mod cookie;
pub mod credentials;
pub mod grants;
pub mod level;
pub mod mailbox_access;
pub mod password_attempts;
pub mod passwords;
pub mod principal;
pub mod recording_access;
pub mod requester;
pub mod sign_in;
pub mod staff;
pub mod tickets;
pub mod tokens;
pub mod up_to_date;
pub mod who;
