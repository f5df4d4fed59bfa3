//! The HTTP server and the agents' WebSocket: sign-in, rights, and the routes of the node itself.
//!
//! Read [`backend`] first: it is all that handlers know of the node, and [`shared`] is what else they have. Each [`feature`] adds
//! its [`endpoint`]s to those of `table`, and [`openapi`] describes them all. Features [`submit`] commands and read their rows.
//! `login` and `rights` say who is there, and `access` who may have which recording. `cti` is the WebSocket, whose
//! [`commands`] become the centre's. `pages`, `browser_session`, `origins` and `phone_socket` are for browsers. The JSON is in
//! [`tandem_protocol`].

pub mod access;
mod alarm_feed;
pub mod attachments;
pub mod audit;
pub mod backend;
pub mod body;
pub mod browser_phone;
mod browser_session;
pub mod cdr_view;
pub mod client;
pub mod client_address;
mod clock;
pub mod commands;
mod configuration;
mod connections;
pub mod conversion;
pub mod credentials;
mod cti;
pub mod demo;
mod desks;
pub mod diagnostics;
pub mod directory;
mod embedding;
pub mod endpoint;
mod errors;
pub mod feature;
mod file_store;
mod flow_trial;
mod flow_trial_speech;
pub mod following;
mod frames_in;
pub mod fraud;
mod guests;
pub mod https;
pub mod invitation;
pub mod jobs;
mod login;
mod members;
pub mod memory;
pub mod messages;
mod nodes;
pub mod of_node;
pub mod openapi;
mod origins;
pub mod overview;
mod own_password;
mod pace;
pub mod page;
mod pages;
mod phone_socket;
mod phones;
mod plans;
mod prompts;
mod recording_list;
mod recordings;
pub mod records;
mod registrations;
mod repair;
mod request_ids;
mod rights;
mod router;
pub mod routes;
mod scrape;
mod server;
pub mod sessions;
pub mod shared;
pub mod sign_in;
mod snapshot;
mod socket;
pub mod staff;
pub mod submit;
pub mod subscription;
mod table;
mod team;
mod trunks;
pub mod visitors;

pub use clock::{ClockSet, ClockView, NodeClock};
pub use configuration::{Change, Changes, Edition, PublishedAs, ToPublish};
pub use flow_trial::DatabaseQuery;
pub use members::MemberView;
pub use nodes::NodeView;
pub use phones::PhoneView;
pub use plans::{Trial, WayView};
pub use recording_list::{Held, RecordingItem};
pub use recordings::{PartView, RecordingView};
pub use registrations::RegistrationView;
pub use routes::{LoginAnswer, Status};
pub use server::{ApiHandle, serve};
pub use shared::{ApiConfig, Timeouts};
pub use trunks::{Load, TrunkError, TrunkView};
