//! A running node: its actors, and what they share.
//!
//! Read [`node`] first, then [`actors`], which drive this node's calls as the replicated state decides. [`routes`], [`trunks`]
//! and [`registrations`] locate targets, [`own_address`] tracks this node's addresses, [`flows`] and [`in_force`] hold the
//! configuration, and [`alarms`] reports problems to the operator. This crate serves only callers; the API serves all other
//! clients.

mod account_advice;
pub mod actors;
mod admission;
pub mod advice;
pub mod alarms;
pub mod archive;
pub mod call_encryption;
pub mod call_limits;
pub mod certificate;
pub mod clock;
pub mod diagnostics;
pub mod do_not_call;
pub mod drain;
mod emergency;
pub mod events;
pub mod fax;
pub mod features;
mod file_migration;
pub mod files;
pub mod flows;
mod host;
pub mod in_force;
mod integrity;
pub mod ivr_http;
mod job_leader;
pub mod links;
pub mod machine_requirements;
pub mod measure;
pub mod node;
pub mod notify;
pub mod others;
pub mod own_address;
pub mod own_files;
mod own_numbers;
pub mod ports;
pub mod publishing;
mod purge;
pub mod refused_phones;
pub mod registrations;
pub mod retention;
pub mod routes;
pub mod running;
pub mod scanners;
pub mod secret_input;
pub mod services;
pub mod sip_tls;
pub mod sites;
pub mod speech;
pub mod strangers;
pub mod subscriptions;
pub mod trial;
pub mod trunks;
pub mod uploaded_prompts;
pub mod version_hold;
pub mod voicemail_audio;
mod voices;
pub mod webhook;
pub mod workers;

/// The rules of the rows that the node itself keeps.
#[must_use]
pub fn rules() -> Vec<tandem_store::Handler> {
    use tandem_store::Handler;
    vec![
        Handler::of::<diagnostics::audio_quality::AudioQuality>(),
        Handler::of::<subscriptions::StoredSubscriptions>(),
        Handler::of::<certificate::setup::Setup>(),
    ]
}
