//! What callers hear in a flow: recorded prompts and synthesised text, as clips.
//!
//! [`PromptStore`] turns a [`Prompt`] into a [`Clip`]. Text is heard in a [`Natural`] voice unless that is away or late, and then from
//! a [`SpeechSynthesizer`], which is espeak-ng. Each is asked once; after that the audio comes from memory or from disk. Losing
//! either cache loses nothing but the time to speak again. Read in this order: `store`, `parts`, `natural`, `engine`, `openai`, `wyoming`,
//! `synthesizer`, `espeak`, `mandarin`, `async_cache`, `disk_cache`, `clip_cache`, `files`.
//!
//! [`Prompt`]: tandem_center::flow::Prompt
//! [`Clip`]: tandem_media::clip::Clip

mod async_cache;
mod clip_cache;
mod disk_cache;
mod engine;
mod espeak;
mod files;
mod mandarin;
mod natural;
#[cfg(test)]
mod natural_tests;
mod no_voice;
mod openai;
mod parts;
mod process;
mod store;
mod synthesizer;
#[cfg(test)]
mod tests;
mod wyoming;

pub use disk_cache::{DiskCache, DiskCacheError, shrink};
pub use engine::Engine;
pub use espeak::{EspeakConfig, EspeakNg};
pub use natural::Natural;
pub use no_voice::NoVoice;
pub use parts::Early;
pub use process::{Endpoint, Process};
pub use store::{FILES_MAX, PromptError, PromptStore, files_below};
pub use synthesizer::{SpeakError, SpeechSynthesizer, Spoken};
