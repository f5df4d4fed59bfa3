//! Fatal errors of a replica.
//!
//! Defines which thread failures are fatal. The code that starts the replica supplies the handler.

use std::any::Any;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

/// What to do when the log cannot be written or the state cannot be trusted any more: print the
/// message and abort. A replica never goes on after it.
pub type Fatal = Arc<dyn Fn(&str) + Send + Sync>;

/// Runs a thread that the replica cannot do without. Its error is fatal, and so is a panic, which would leave its work undone.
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
