//! What a column's heading says about its cells. An import asks for every cell, so each thread remembers the answers.

use std::cell::RefCell;
use std::collections::HashMap;

use super::{flags, words};

/// Headings that a thread remembers. Beyond that, it begins again.
const REMEMBERED_MAX: usize = 1_000;

#[derive(Clone, Copy, Debug)]
pub(super) struct Heading {
    pub(super) column: words::Column,
    /// It is about another way to reach somebody.
    pub(super) is_about_mail: bool,
    /// Some of its values may forbid calls.
    pub(super) may_be_flag: bool,
}

pub(super) fn of(name: &str) -> Heading {
    thread_local! {
        static KNOWN: RefCell<HashMap<String, Heading>> = RefCell::default();
    }
    KNOWN.with_borrow_mut(|known| {
        if let Some(heading) = known.get(name) {
            return *heading;
        }
        if known.len() >= REMEMBERED_MAX {
            known.clear();
        }
        let heading = Heading {
            column: words::column(name),
            is_about_mail: flags::is_about_mail(name),
            may_be_flag: flags::may_be_flag(name),
        };
        known.insert(name.to_owned(), heading);
        heading
    })
}
