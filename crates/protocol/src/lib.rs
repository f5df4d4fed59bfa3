//! What people and programs outside are told, and what they say: as JSON, and as metrics.
//!
//! [`words`] has every choice that stands in JSON, [`view`], [`desk_view`] and [`customer`] what is shown, [`happened`] the events,
//! [`instructions`] what programs of services say, [`frame`] the WebSocket of all that, [`error`] why something was not
//! done, [`token`] who asks. [`alarm`] and [`metrics`] are for operators. Programs rely on these forms: they are added
//! to, and never changed. Asks no node and answers nobody.

pub mod alarm;
mod client_command;
pub mod customer;
pub mod desk_view;
pub mod dial_failure;
pub mod error;
pub mod frame;
pub mod happened;
pub mod instructions;
pub mod metrics;
pub mod read_only;
mod rejections;
pub mod scope;
pub mod subscription;
pub mod team;
pub mod token;
pub mod view;
pub mod words;
