//! All that learning asks of knowledge: what an article is called. Who may read it is decided there.

use rusqlite::Connection;
pub(super) use tandem_knowledge::title;

use super::items::CourseStep;

/// A step with the title of today; one whose article is gone keeps the title that it had.
pub(super) fn step(from: &Connection, article: i64, was: &str) -> rusqlite::Result<CourseStep> {
    Ok(CourseStep { article, title: title(from, article)?.unwrap_or_else(|| was.to_owned()) })
}
