//! Courses and exams in the search across features, and training in the live totals.

use rusqlite::Connection;
use tandem_api::auth::level::Level as _;
use tandem_store::matching::is_in_title;
use tandem_store::views::{self, SearchHit, SearchQuery, Totals};

use crate::items::{Course, Exam, LearningPlan};
use crate::permissions::MANAGE_TRAINING;
use crate::setup::every;

/// By parts of their titles. Everybody may read any course. Only trainers see exams that are not for them.
pub(crate) fn search(db: &Connection, query: &SearchQuery<'_>) -> rusqlite::Result<Vec<SearchHit>> {
    let who = query.requester;
    let mut plans = every::<LearningPlan>(db)?;
    plans.retain(|plan| plan.it.is_for((&who.user, who.role)));
    let mut exams = every::<Exam>(db)?;
    exams.retain(|exam| {
        let is_planned = plans.iter().any(|plan| plan.it.exams.contains(&exam.number));
        who.role.has(MANAGE_TRAINING) || exam.it.for_all || is_planned
    });
    let courses = every::<Course>(db)?.into_iter().map(|of| ("course", of.number, of.it.title));
    let all = courses.chain(exams.into_iter().map(|of| ("exam", of.number, of.it.title)));
    let found = all.filter(|(_, _, title)| is_in_title(query.text, title));
    let hit = |(kind, number, title): (_, i64, _)| SearchHit {
        kind,
        id: number.to_string(),
        title,
        ..SearchHit::default()
    };
    Ok(found.take(query.limit).map(hit).collect())
}

pub(crate) fn totals(db: &Connection) -> rusqlite::Result<Totals> {
    let text = "SELECT (SELECT count(*) FROM exam_sitting WHERE state = 'marking') AS attempts_to_mark,
                       (SELECT count(*) FROM certificate WHERE state = 'holds') AS valid_certificates";
    views::totals(db, text, [])
}
