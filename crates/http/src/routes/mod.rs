//! The routes that belong to no feature. `table` lists them all.

pub(crate) mod accounts;
pub mod cluster;
pub mod configuration;
pub mod demo;
pub(crate) mod jobs;
pub mod monitoring;
pub(crate) mod recordings;
pub(crate) mod table;
pub mod telephony;
pub(crate) mod uploads;
