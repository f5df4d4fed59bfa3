//! The WebSockets of desks, programs and browser phones.

pub(crate) mod alarm_feed;
pub(crate) mod commands;
pub(crate) mod cti;
pub(crate) mod desk_sessions;
pub(crate) mod event_watch;
pub(crate) mod frame_limits;
pub(crate) mod phone;
pub(crate) mod roster;
pub(crate) mod snapshot;
pub(crate) mod socket;
pub(crate) mod subscription;
pub(crate) mod team_feed;
pub(crate) mod view_feed;
pub(crate) mod written_feed;
