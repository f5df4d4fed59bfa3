//! The program: its command line, its [`features`], and how a node starts. ARCHITECTURE.md has the map of the crates.

pub mod backup;
pub mod cli;
pub mod features;
mod file_passwords;
mod founding;
pub mod log_lines;
mod migration;
mod reset_requests;
pub mod shared;
mod solutions;
pub mod start;
mod unmounted;
mod waiting;
