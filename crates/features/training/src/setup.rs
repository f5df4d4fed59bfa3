//! Keeps what trainers set up, so that nothing names what is not there, and which articles people have read.

use std::collections::BTreeSet;

use rusqlite::{Connection, OptionalExtension as _, Row};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_protocol::scope::Scope;
use tandem_store::events::Audience;
use tandem_store::{Failure, Transaction, all, json, of_json, refuse};

use super::attempt::{self, Sitting};
use super::items::{Course, Exam, ExamBank, Item, LearningPlan, LearningThing, Stored};
use super::{articles, bank, needs};
use crate::errors;

/// Banks, courses, exams and plans together: every page of learning reads them all.
const ITEMS_MAX: i64 = 2_000;

/// Sittings that are listed as waiting for marks, the oldest first.
const TO_MARK_MAX: usize = 1_000;

/// All that trainers have set up, and what waits for them.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct LearningSetup {
    /// The banks.
    pub banks: Vec<Stored<ExamBank>>,
    /// The courses.
    pub courses: Vec<Stored<Course>>,
    /// The articles of courses that were archived, have expired or were deleted. Plans do not require them.
    #[serde(default)]
    pub archived_articles: BTreeSet<i64>,
    /// The exams.
    pub exams: Vec<Stored<Exam>>,
    /// The plans.
    pub plans: Vec<Stored<LearningPlan>>,
    /// Sittings with texts that nobody has marked: the oldest 1,000.
    pub to_mark: Vec<Sitting>,
}

/// What trainers see.
///
/// # Errors
/// The file cannot be read.
pub fn read(from: &Connection, scope: &Scope) -> rusqlite::Result<LearningSetup> {
    let people = scope.limits().map(|only| json(&only.agents));
    let within = "(?1 IS NULL OR person IN (SELECT value FROM json_each(?1)))";
    let to_mark = format!("state = 'marking' AND {within} ORDER BY number LIMIT {TO_MARK_MAX}");
    let courses = courses(from)?;
    Ok(LearningSetup {
        banks: every(from)?,
        archived_articles: articles::archived(from, &courses)?,
        courses,
        exams: every(from)?,
        plans: every(from)?,
        to_mark: attempt::those(from, &to_mark, [people])?,
    })
}

pub(super) fn stored<T: serde::de::DeserializeOwned>(row: &Row<'_>) -> rusqlite::Result<Stored<T>> {
    Ok(Stored { number: row.get(0)?, version: row.get(1)?, it: of_json(row, 2)? })
}

pub(super) fn every<T: Item>(from: &Connection) -> rusqlite::Result<Vec<Stored<T>>> {
    let text = "SELECT number, version, body FROM learning_thing WHERE kind = ?1 ORDER BY number";
    all(from, text, [T::KIND], stored)
}

/// With the titles that their articles have today.
pub(super) fn courses(from: &Connection) -> rusqlite::Result<Vec<Stored<Course>>> {
    let mut courses = every::<Course>(from)?;
    for step in courses.iter_mut().flat_map(|course| &mut course.it.steps) {
        *step = articles::step(from, step.article, &step.title)?;
    }
    Ok(courses)
}

pub(super) fn find<T: Item>(from: &Connection, number: i64) -> rusqlite::Result<Option<Stored<T>>> {
    let text = "SELECT number, version, body FROM learning_thing WHERE number = ?1 AND kind = ?2";
    from.prepare_cached(text)?.query_row((number, T::KIND), stored).optional()
}

pub(super) fn one<T: Item>(from: &Connection, number: i64) -> Result<Stored<T>, Failure> {
    let missing = || errors::training_item_not_found(T::KIND, number);
    Ok(find(from, number)?.ok_or_else(missing)?)
}

/// Refuses a change that was made to another version than the present one.
pub(super) fn is_seen(present: i64, seen: Option<i64>) -> Result<(), ErrorBody> {
    match seen {
        Some(seen) if seen == present => Ok(()),
        Some(_) => Err(errors::training_item_changed()),
        None => refuse(ErrorCode::BadRequest, "a change names the version that it changes"),
    }
}

pub(super) fn save(
    tx: &Transaction<'_>,
    which: (Option<i64>, Option<i64>),
    mut thing: LearningThing,
) -> Result<i64, Failure> {
    thing.check()?;
    match thing {
        LearningThing::Bank(bank) => write(tx, which, &bank),
        LearningThing::Course(mut course) => {
            for step in &mut course.steps {
                *step = articles::step(tx.db, step.article, step.title.trim())?;
                needs(!step.title.is_empty(), || errors::course_article_unknown(step.article))?;
            }
            write(tx, which, &course)
        }
        LearningThing::Exam(exam) => {
            bank::can_fill(tx.db, &exam)?;
            write(tx, which, &exam)
        }
        LearningThing::Plan(plan) => {
            plan.courses.iter().try_for_each(|of| one::<Course>(tx.db, *of).map(drop))?;
            plan.exams.iter().try_for_each(|of| one::<Exam>(tx.db, *of).map(drop))?;
            write(tx, which, &plan)
        }
    }
}

/// Has a person read a course, by adding them to a plan that has only this course and its title.
///
/// # Errors
/// There is no such course.
pub fn assign_course(tx: &Transaction<'_>, person: &str, course: i64) -> Result<(), Failure> {
    let tx = tx.of_feature(<crate::Learning as tandem_store::Rules>::NAME);
    let title = one::<Course>(tx.db, course)?.it.title;
    let is_it = |plan: &Stored<LearningPlan>| {
        plan.it.title == title
            && plan.it.courses == [course]
            && plan.it.exams.is_empty()
            && plan.it.roles.is_empty()
    };
    let (which, mut plan) = match every(tx.db)?.into_iter().find(is_it) {
        Some(Stored { number, version, it }) => ((Some(number), Some(version)), it),
        None => {
            ((None, None), LearningPlan { title, courses: vec![course], ..LearningPlan::default() })
        }
    };
    if !plan.people.iter().any(|other| other == person) {
        plan.people.push(person.to_owned());
        save(&tx, which, LearningThing::Plan(plan))?;
    }
    Ok(())
}

fn write<T: Item>(
    tx: &Transaction<'_>,
    (number, version): (Option<i64>, Option<i64>),
    thing: &T,
) -> Result<i64, Failure> {
    if let Some(number) = number {
        is_seen(one::<T>(tx.db, number)?.version, version)?;
    } else {
        let count = "SELECT count(*) FROM learning_thing";
        let count: i64 = tx.db.query_row(count, [], |row| row.get(0))?;
        needs(count < ITEMS_MAX, || errors::training_items_too_many(ITEMS_MAX))?;
    }
    let values = (number, T::KIND, tx.index, json(thing));
    tx.run("INSERT OR REPLACE INTO learning_thing VALUES (?1, ?2, ?3, ?4)", values)?;
    let number = tx.db.last_insert_rowid();
    tx.publish(number, "set-up", &Audience::default())?;
    Ok(number)
}

pub(super) fn remove(tx: &Transaction<'_>, number: i64) -> Result<i64, Failure> {
    let exams = every::<Exam>(tx.db)?.into_iter().map(|exam| exam.it);
    let exams = exams.filter(|exam| exam.parts.iter().any(|part| part.bank == number));
    let plans = every::<LearningPlan>(tx.db)?.into_iter().map(|plan| plan.it);
    let plans = plans.filter(|plan| plan.courses.contains(&number) || plan.exams.contains(&number));
    let mut users = (exams.map(|exam| errors::training_item_in_exam(exam.title)))
        .chain(plans.map(|plan| errors::training_item_in_plan(plan.title)));
    if let Some(mut error) = users.next() {
        // Nodes of the earlier release store one error for both, whose parameter is English.
        if tx.version()? < 7 {
            error = errors::training_item_in_use(error.message.trim_end_matches(" needs this"));
        }
        return Err(error.into());
    }
    let gone = "DELETE FROM learning_thing WHERE number = ?1 AND kind NOT GLOB 'samples *'";
    if tx.db.execute(gone, [number])? == 0 {
        return refuse(ErrorCode::NotFound, format!("nothing has the number {number}"));
    }
    tx.run("UPDATE exam_question SET bank = NULL WHERE bank = ?1", [number])?;
    tx.publish(number, "set-up", &Audience::default())?;
    Ok(number)
}

/// The first time stays.
pub(super) fn tick(
    tx: &Transaction<'_>,
    person: &str,
    course: i64,
    article: i64,
) -> Result<i64, Failure> {
    if one::<Course>(tx.db, course)?.it.steps.iter().all(|step| step.article != article) {
        return Err(errors::course_article_not_found(article).into());
    }
    let values = (person, course, article, tx.at);
    tx.run("INSERT OR IGNORE INTO course_read VALUES (?1, ?2, ?3, ?4)", values)?;
    Ok(course)
}
