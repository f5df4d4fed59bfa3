//! The routes of calls, phones, trunks and voicemail.

pub(crate) mod calls;
pub mod diagnostics;
pub mod fraud;
pub(crate) mod names;
pub(crate) mod phones;
pub(crate) mod registrations;
pub(crate) mod route_trial;
pub(crate) mod team;
pub(crate) mod trunks;
pub mod voicemail;
