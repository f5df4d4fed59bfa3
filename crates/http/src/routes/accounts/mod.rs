//! The routes of one's own password and sessions.

pub(crate) mod browser_session;
pub(crate) mod login;
pub(crate) mod own_password;
pub(crate) mod session_list;
