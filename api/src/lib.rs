//! HTTP and the agents' WebSocket: what people and programs outside may ask of the node.
//!
//! Read [`backend`] first: it is all that this module knows of the node. [`events`] is the
//! memory that lets clients resume. [`frame`], [`happened`], [`view`] and [`words`] are the JSON.
//! `server` starts it, `table` has the routes and `openapi` their description, `routes`, `records`, `recordings` and `kept`
//! answer them, `access` says who may have which recording, `cti` is the WebSocket, `commands` turns wishes into
//! commands, `configuration` publishes what administrators edit. `login` and [`token`] say who is there;
//! `pages`, `browser_session`, `origins` and `phone_socket` are for browsers.

mod access;
mod alarm_feed;
pub mod backend;
mod body;
mod browser_session;
mod callers;
pub mod cdr_view;
mod client_address;
mod commands;
mod configuration;
mod connections;
mod cti;
mod customer_files;
pub mod customer_view;
mod customers;
mod desks;
pub mod error;
pub mod events;
mod flow_trial;
pub mod frame;
mod frames_in;
mod guests;
pub mod happened;
pub mod instructions;
mod kept;
mod login;
mod members;
pub mod memory;
mod messages;
mod nodes;
mod openapi;
mod origins;
mod pace;
pub mod page;
mod pages;
mod phone_socket;
mod phones;
mod plans;
mod prompts;
mod recordings;
mod records;
mod rights;
mod routes;
mod scrape;
mod server;
mod sessions;
mod snapshot;
mod socket;
pub mod subscription;
mod table;
mod team;
pub mod token;
mod trunks;
pub mod view;
mod wishes;
pub mod words;

pub use callers::{KnownCaller, PastCall};
pub use configuration::{Change, Changes, Edition, PublishedAs, ToPublish};
pub use customer_files::Imported;
pub use kept::{Held, Kept};
pub use login::{hash as hash_password, is_password};
pub use members::MemberView;
pub use nodes::NodeView;
pub use phones::PhoneView;
pub use plans::{Trial, WayView};
pub use recordings::{PartView, RecordingView};
pub use routes::{LoginAnswer, Status};
pub use server::{ApiConfig, ApiHandle, Patience, serve};
pub use trunks::{Load, TrunkView};
