//! Reads a customer's sentence, in English or Chinese, without a language model and without I/O.
//!
//! [`classifier`] finds the task, [`values`] its details, [`cues`] the words that steer a conversation, and [`danger`] an emergency.
//! All of it runs before the log, so it may change in any release.

pub mod classifier;
pub mod cues;
pub mod danger;
pub mod embedding;
mod numerals;
pub mod person;
mod sentence;
pub mod subjects;
pub mod synonyms;
#[cfg(test)]
mod tests;
pub mod values;
