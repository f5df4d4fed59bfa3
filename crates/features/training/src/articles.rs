//! All that learning asks of knowledge: what an article is called, and whether it is archived.

use std::collections::BTreeSet;

use rusqlite::Connection;
pub(super) use tandem_knowledge::{is_archived, title};

use super::items::{Course, CourseStep, Stored};

/// A step with the title of today; one whose article is gone keeps the title that it had.
pub(super) fn step(from: &Connection, article: i64, was: &str) -> rusqlite::Result<CourseStep> {
    Ok(CourseStep { article, title: title(from, article)?.unwrap_or_else(|| was.to_owned()) })
}

/// The articles of these courses that nobody can read any more.
pub(super) fn archived(
    from: &Connection,
    courses: &[Stored<Course>],
) -> rusqlite::Result<BTreeSet<i64>> {
    let mut archived = BTreeSet::new();
    for step in courses.iter().flat_map(|course| &course.it.steps) {
        if is_archived(from, step.article)? {
            archived.insert(step.article);
        }
    }
    Ok(archived)
}
