//! Single sign-on, and the second factor of local accounts.
//!
//! `sso` leads a browser to a `provider` and back. `id_token` verifies the claims, and `mapping` and `linking` turn them into a
//! person. `factor` checks codes, and `second_factor` decides who needs one. Both keep their state in the person's `account`,
//! so this feature has no tables.

mod account;
mod errors;
mod factor;
mod feature;
mod forgotten;
mod http;
mod id_token;
mod linking;
mod links;
mod lost_access;
mod mapping;
mod preview;
mod provider;
pub mod reset;
mod second_factor;
pub mod settings;
mod sso;

/// The feature.
#[derive(Debug)]
pub struct SignIn;
