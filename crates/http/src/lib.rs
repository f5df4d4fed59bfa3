//! HTTP and the agents' WebSocket: what people and programs outside may ask of the node.
//!
//! Read [`backend`] first: it is all that handlers know of the node, and `shared` is what else they have.
//! `server` starts, `router` leads requests to the routes of `table`, and `openapi` describes these. Each
//! subject has a file of handlers. `login` and `rights` say who is there, `access` who may have which
//! recording. `cti` is the WebSocket, and `commands` turns wishes into orders. `pages`, `browser_session`,
//! `origins` and `phone_socket` are for browsers. The JSON is in [`tandem_protocol`].

mod access;
mod alarm_feed;
pub mod backend;
mod body;
pub mod browser_phone;
mod browser_session;
pub mod cdr_view;
pub mod client;
mod client_address;
mod clock;
mod commands;
mod configuration;
mod connections;
pub mod conversion;
mod cti;
pub mod demo;
mod desks;
mod submit;
mod flow_trial;
mod following;
mod frames_in;
mod guests;
pub mod https;
pub mod invitation;
mod kept;
mod login;
mod members;
pub mod memory;
mod messages;
mod nodes;
pub mod of_node;
mod openapi;
mod origins;
mod own_password;
mod pace;
pub mod page;
mod pages;
mod phone_socket;
mod phones;
mod plans;
mod prompts;
mod recordings;
mod records;
mod registrations;
mod rights;
mod endpoint;
mod router;
mod routes;
mod scrape;
mod server;
mod sessions;
mod shared;
mod snapshot;
mod socket;
pub mod subscription;
mod table;
mod team;
mod trunks;

pub use clock::{ClockSet, ClockView, NodeClock};
pub use configuration::{Change, Changes, Edition, PublishedAs, ToPublish};
pub use tandem_customers::http::files::{FirstView, Imported};
pub use kept::{Held, Kept};
pub use members::MemberView;
pub use nodes::NodeView;
pub use phones::PhoneView;
pub use plans::{Trial, WayView};
pub use recordings::{PartView, RecordingView};
pub use registrations::RegistrationView;
pub use routes::{LoginAnswer, Status};
pub use server::{ApiHandle, serve};
pub use shared::{ApiConfig, Patience};
pub use trunks::{Load, TrunkError, TrunkView};

