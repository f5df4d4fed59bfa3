//! The bot's dialogue engine, for calls and for written channels. It does no I/O, and runs before the log.
//!
//! ```text
//! input ─▶ understand ─▶ commands ─▶ react ─▶ state ─▶ ask ─▶ BotTurn, which is committed
//! ```
//!
//! The engine can only fill a task's slots and name the task. What then happens is up to the flow, so neither a customer nor a
//! language model can skip a step.

mod articles;
mod ask;
mod bot;
mod command;
mod fixed_lines;
mod interface;
mod react;
mod slots;
mod state;
mod tasks;
#[cfg(test)]
mod tests;
mod text;
mod turn;
mod understand;
mod words;

pub use articles::spoken_answer;
pub use bot::Bot;
pub use interface::*;
pub use understand::steering_words;
