//! Loading lists of leads, and do-not-call lists, from files and from JSON.
//!
//! The node that receives a file reads it (`table`, `columns`) and checks every row ([`plan`]). A job ([`job`]) then
//! writes the result in short steps. [`do_not_call_file`] does the same for numbers that must not be called, and
//! [`report`] tells the user what became of each row.

mod columns;
pub mod do_not_call_file;
mod errors;
pub(crate) mod http;
pub mod job;
pub mod plan;
pub mod report;
mod table;

/// Rows of one file. A longer file is refused.
pub const ROWS_MAX: u32 = 1_000_000;
