//! The HTTP server, the agents' WebSocket, and the routes that belong to no feature.
//!
//! Read [`server`] first: it admits a request and hands it to one of the [`routes`], or to a feature's. [`backend`] is all that
//! they know of the node. `sockets` has the WebSockets of desks and browser phones, and `pages` the desk's files. [`openapi`]
//! describes all routes. What routes are made of is in [`tandem_api`], and the JSON in [`tandem_protocol`].

pub mod backend;
pub mod client;
mod errors;
pub mod https;
pub mod openapi;
mod pages;
pub mod routes;
pub mod server;
mod sockets;

pub use crate::routes::cluster::clock::{ClockSet, ClockView, NodeClock};
pub use crate::routes::cluster::members::MemberView;
pub use crate::routes::cluster::nodes::NodeView;
pub use crate::routes::configuration::drafts::{Change, Changes, Edition, PublishedAs, ToPublish};
pub use crate::routes::monitoring::status::Status;
pub use crate::routes::recordings::download::{PartView, RecordingView};
pub use crate::routes::recordings::list::RecordingItem;
pub use crate::routes::telephony::phones::PhoneView;
pub use crate::routes::telephony::registrations::RegistrationView;
pub use crate::routes::telephony::route_trial::{Trial, WayView};
pub use crate::routes::telephony::trunks::{Load, TrunkError, TrunkView};
pub use crate::server::start::{ApiHandle, serve, serve_behind};
