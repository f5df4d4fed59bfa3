//! Transcripts and summaries of recorded calls and voicemail.
//!
//! `live` puts each recognised utterance into the log. When a recording has ended, `second_pass` recognises it again with the
//! accurate model, and its lines replace the live ones. `rules` stores both, `transcript` reads them, and `summary` condenses
//! them. A transcript has no rights and no lifetime of its own: both are those of its recording (see `schema.sql`).
//! `mail` sends voicemail with its transcript to those who want it.

pub mod bus;
mod errors;
mod feature;
mod http;
mod live;
mod mail;
pub mod rules;
mod search;
mod second_pass;
pub mod shared;
mod subscriber;
mod summary;
#[cfg(test)]
mod tests;
pub mod transcript;

/// The feature.
#[derive(Debug)]
pub struct Transcripts;
