//! A program's connection to a Tandem cluster, whichever of its nodes is there.
//!
//! For desks, supervisors' screens and services that control calls. [`Client::start`] connects and
//! stays connected: it resumes behind the last index that was told, and gives each command again
//! under its own id until there is an answer, so that it is done once. It keeps no model of the call
//! centre: whoever listens gets [`News`] in order, none twice and none left out.
//!
//! `examples/booking.rs` is a whole service. [`protocol`] has the frames; `docs/integrate/cti.md` of the
//! project explains them, `docs/integrate/clients.md` this client.

mod client;
mod connection;
mod instructions;
mod login;
mod probe;
#[rustfmt::skip]
pub mod protocol;
mod stream;
#[rustfmt::skip]
pub mod subjects;

pub use client::{Answer, COMMANDS_MAX, Client, Ended, News, NewsOf, NotDone, Options};
