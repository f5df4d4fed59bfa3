//! The building blocks of features' routes. This crate has no server and no route of its own.
//!
//! A [`feature`] declares its routes with [`routing`], and its handlers share the [`state`]. [`auth`] says who asks and what
//! they may do, and [`data`] reads the rows and commits commands. [`backend`] is all that handlers know of the node. The JSON
//! is in [`tandem_protocol`].

pub mod auth;
pub mod backend;
pub mod clients;
pub mod configuration;
pub mod data;
pub mod database_query;
pub mod errors;
pub mod feature;
pub mod routing;
pub mod state;
