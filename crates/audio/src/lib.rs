//! What callers hear and say.
//!
//! [`media_engine`] has the ports that carry audio, on threads of its own; [`speech`] the prompts, [`sounds`] what no
//! flow names, [`recordings`] what was recorded, here and at other nodes. Knows calls by their numbers only.

mod journal;
pub mod media_engine;
pub mod recordings;
pub mod sounds;
pub mod speech;
