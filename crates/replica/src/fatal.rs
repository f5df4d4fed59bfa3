//! The end of a replica that must not go on.
//!
//! Owns what counts as that for a thread. What is done then is said by whoever starts the replica.

use std::any::Any;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

/// What to do when the log cannot be written or the state cannot be trusted any more: print the
/// message and abort. A replica never goes on after it.
pub type Fatal = Arc<dyn Fn(&str) + Send + Sync>;

/// Runs a thread without which the replica must not go on: an error of it is fatal, and so is a
/// panic, after which nobody would do its work.
pub(super) fn run_or_fail(thread: &str, fatal: &Fatal, run: impl FnOnce() -> Result<(), String>) {
    match catch_unwind(AssertUnwindSafe(run)) {
        Ok(Ok(())) => (),
        Ok(Err(why)) => fatal(&why),
        Err(panic) => {
            let said = panic_message(panic.as_ref());
            fatal(&format!("the {thread} thread panicked: {said}"));
        }
    }
}

fn panic_message(panic: &(dyn Any + Send)) -> &str {
    panic
        .downcast_ref::<String>()
        .map(String::as_str)
        .or_else(|| panic.downcast_ref::<&str>().copied())
        .unwrap_or("without a word")
}
