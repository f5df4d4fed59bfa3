//! An exam that somebody sits: begun, answered, handed in by them or by its deadline, marked.
//!
//! Keeps nothing in a browser: every answer is an entry, and whatever window asks goes on with the same sitting.

use rusqlite::{Connection, Params, params};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_protocol::error::ErrorBody;
use tandem_protocol::words::{Role, word};
use tandem_store::events::{Audience, Work};
use tandem_store::{Failure, Transaction, all, json, of_json};

use super::command::{SittingAnswer, SittingMark};
use super::items::{Exam, LearningPlan};
use super::paper::{self, Place};
use super::question::{ExamQuestionKind, TEXT_MAX, is_in_halves};
use super::setup::{every, one};
use super::trainee::{TraineeExam, TraineeHindrance};
use super::{certificate, fits, needs, of_word};
use crate::errors;

/// The highest `order` of an answer, to which a browser can still add.
const ORDER_MAX: i64 = 1 << 52;

/// How far a sitting is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum SittingState {
    /// It takes answers.
    Sitting,
    /// It is handed in, and texts wait for a trainer.
    Marking,
    /// It has enough points.
    Passed,
    /// It has not.
    Failed,
}

/// One attempt at an exam.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Sitting {
    /// Its number.
    pub number: i64,
    /// The exam's.
    pub exam: i64,
    /// Who sits.
    pub person: String,
    /// The exam's title at the start.
    pub title: String,
    /// The share of the points that passed then.
    pub pass_percent: u32,
    /// How far it is.
    pub state: SittingState,
    /// When it began.
    pub started: i64,
    /// When its time is up.
    pub ends: i64,
    /// When it was handed in: `ends`, if the deadline did it.
    pub handed_in: Option<i64>,
    /// The points that it got, once all is marked.
    pub score: Option<f64>,
    /// The points of its paper.
    pub total: f64,
    /// Whether it counts as an attempt.
    pub counts: bool,
}

/// The sittings of which a condition in SQL holds.
pub(super) fn those(
    from: &Connection,
    condition: &str,
    values: impl Params,
) -> rusqlite::Result<Vec<Sitting>> {
    all(from, &format!("SELECT * FROM exam_sitting WHERE {condition}"), values, |row| {
        let Exam { title, pass_percent, .. } = of_json(row, 3)?;
        Ok(Sitting {
            number: row.get(0)?,
            exam: row.get(1)?,
            person: row.get(2)?,
            title,
            pass_percent,
            state: of_word(row, 4)?,
            started: row.get(5)?,
            ends: row.get(6)?,
            handed_in: row.get(7)?,
            score: row.get(8)?,
            total: row.get(9)?,
            counts: row.get(10)?,
        })
    })
}

pub(super) fn start(tx: &Transaction<'_>, who: (&str, Role), number: i64) -> Result<i64, Failure> {
    let sittings = those(tx.db, "person = ?1 AND exam = ?2 ORDER BY number", (who.0, number))?;
    if let Some(begun) = sittings.iter().find(|of| of.state == SittingState::Sitting) {
        return Ok(begun.number);
    }
    let exam = one::<Exam>(tx.db, number)?;
    let plans = every::<LearningPlan>(tx.db)?;
    if !exam.it.for_all
        && !plans.iter().any(|of| of.it.is_for(who) && of.it.exams.contains(&number))
    {
        return Err(errors::exam_not_assigned().into());
    }
    let held = certificate::of(tx.db, who.0)?;
    if let Some(hindrance) = TraineeExam::of(&exam, &sittings, &held, tx.at).hindrance {
        return Err(Failure::Refused(match hindrance {
            TraineeHindrance::Passed => errors::exam_passed(),
            TraineeHindrance::Marking => errors::attempt_not_marked(),
            TraineeHindrance::NoAttempts => errors::attempts_used(),
            TraineeHindrance::NotYet => errors::exam_not_open(),
            TraineeHindrance::Closed => errors::exam_closed(),
        }));
    }
    let exam = exam.it;
    let ends = (tx.at + i64::from(exam.minutes) * 60_000).min(exam.closes.unwrap_or(i64::MAX));
    tx.run(
        "INSERT INTO exam_sitting VALUES (NULL, ?1, ?2, ?3, 'sitting', ?4, ?5, NULL, NULL, 0, 1)",
        params![number, who.0, json(&exam), tx.at, ends],
    )?;
    let sitting = tx.db.last_insert_rowid();
    let total = paper::draw(tx, sitting, &exam)?;
    tx.run("UPDATE exam_sitting SET total = ?2 WHERE number = ?1", (sitting, total))?;
    tx.set_deadlines(sitting, &[("end".to_owned(), ends)])?;
    tell(tx, (sitting, who.0), "started")?;
    Ok(sitting)
}

/// Answers the order of the answer that stays.
pub(super) fn answer(
    tx: &Transaction<'_>,
    person: &str,
    (number, place): (i64, u32),
    answer: SittingAnswer,
) -> Result<i64, Failure> {
    let sitting = own(tx, person, number)?;
    let Place { question, answer: held, .. } = at(tx, number, place)?;
    needs((1..=ORDER_MAX).contains(&answer.order), errors::answer_order_invalid)?;
    // Also after the end: who repeats an answer learns that it was taken.
    if answer.order < held.order || answer == held {
        return Ok(held.order);
    }
    if answer.order == held.order {
        return Err(errors::exam_answer_conflict().into());
    }
    // The deadline may fire a moment later.
    if sitting.state != SittingState::Sitting || tx.at >= sitting.ends {
        return Err(errors::attempt_over().into());
    }
    let is_one = question.kind == ExamQuestionKind::Many || answer.chosen.len() <= 1;
    needs(is_one, errors::answer_takes_one_option)?;
    needs(answer.chosen.iter().all(|at| *at < question.choices()), errors::answer_option_unknown)?;
    let takes_text = question.kind == ExamQuestionKind::Text;
    needs(takes_text || answer.text.is_empty(), errors::answer_takes_no_text)?;
    fits("an answer", &answer.text, TEXT_MAX)?;
    let values = (number, place, json(&answer));
    tx.run("UPDATE exam_answer SET answer = ?3 WHERE sitting = ?1 AND place = ?2", values)?;
    Ok(answer.order)
}

pub(super) fn hand_in(tx: &Transaction<'_>, person: &str, number: i64) -> Result<i64, Failure> {
    own(tx, person, number)?;
    end(tx, number)?;
    Ok(number)
}

/// Marks what needs no person. Does nothing the second time.
pub(super) fn end(tx: &Transaction<'_>, number: i64) -> Result<(), Failure> {
    let Some(sitting) = those(tx.db, "number = ?1 AND state = 'sitting'", [number])?.pop() else {
        return Ok(());
    };
    for place in paper::places(tx.db, number, None)? {
        let got = match place.question.kind {
            ExamQuestionKind::Text => place.answer.text.trim().is_empty().then_some(0.0),
            ExamQuestionKind::One | ExamQuestionKind::Many | ExamQuestionKind::TrueFalse => {
                Some(if place.answer.chosen == place.right() { place.question.points } else { 0.0 })
            }
        };
        let values = (number, place.place, got);
        tx.run("UPDATE exam_answer SET points = ?3 WHERE sitting = ?1 AND place = ?2", values)?;
    }
    let handed = "UPDATE exam_sitting SET handed_ms = min(ends_ms, ?2) WHERE number = ?1";
    tx.run(handed, (number, tx.at))?;
    tx.set_deadlines(number, &[])?;
    judge(tx, &sitting)?;
    Ok(tell(tx, (number, &sitting.person), "handed-in")?)
}

pub(super) fn mark(
    tx: &Transaction<'_>,
    trainer: &str,
    number: i64,
    marks: &[SittingMark],
) -> Result<i64, Failure> {
    let sitting = of_another(tx, trainer, number)?;
    if sitting.state == SittingState::Sitting {
        return Err(errors::attempt_not_submitted().into());
    }
    for SittingMark { place, points, comment } in marks {
        let most = at(tx, number, *place)?.question.points;
        needs(is_in_halves(*points) && (0.0..=most).contains(points), || {
            errors::points_invalid(place + 1, most)
        })?;
        fits("a comment", comment, TEXT_MAX)?;
        tx.run(
            "UPDATE exam_answer SET points = ?3, marker = ?4, comment = ?5
             WHERE sitting = ?1 AND place = ?2",
            (number, place, points, trainer, comment.trim()),
        )?;
    }
    judge(tx, &sitting)?;
    tell(tx, (number, &sitting.person), "marked")?;
    Ok(number)
}

pub(super) fn give_back(tx: &Transaction<'_>, trainer: &str, number: i64) -> Result<i64, Failure> {
    let sitting = of_another(tx, trainer, number)?;
    if sitting.state != SittingState::Failed {
        return Err(errors::attempt_not_failed().into());
    }
    tx.run("UPDATE exam_sitting SET counts = 0 WHERE number = ?1", [number])?;
    tell(tx, (number, &sitting.person), "given-back")?;
    Ok(number)
}

/// Makes the state and the certificate those of the points.
fn judge(tx: &Transaction<'_>, sitting: &Sitting) -> rusqlite::Result<()> {
    let points = "SELECT points FROM exam_answer WHERE sitting = ?1";
    let points: Vec<Option<f64>> = all(tx.db, points, [sitting.number], |row| row.get(0))?;
    let score: Option<f64> = points.into_iter().sum();
    let state = match score {
        None => SittingState::Marking,
        Some(score) if score * 100.0 >= sitting.total * f64::from(sitting.pass_percent) => {
            SittingState::Passed
        }
        Some(_) => SittingState::Failed,
    };
    let values = (sitting.number, word(&state), score);
    tx.run("UPDATE exam_sitting SET state = ?2, score = ?3 WHERE number = ?1", values)?;
    match state {
        SittingState::Passed => certificate::issue(tx, sitting),
        SittingState::Failed => certificate::take_back(tx, sitting.number),
        SittingState::Sitting | SittingState::Marking => Ok(()),
    }
}

pub(super) fn tell(
    tx: &Transaction<'_>,
    (sitting, person): (i64, &str),
    what: &str,
) -> rusqlite::Result<()> {
    tx.publish(
        sitting,
        what,
        &Audience { watching: [person.to_owned()].into(), ..Audience::of(Work::of("", person)) },
    )
}

fn own(tx: &Transaction<'_>, person: &str, number: i64) -> Result<Sitting, Failure> {
    let found = those(tx.db, "number = ?1 AND person = ?2", (number, person))?.pop();
    Ok(found.ok_or_else(|| errors::own_attempt_not_found(number))?)
}

fn of_another(tx: &Transaction<'_>, trainer: &str, number: i64) -> Result<Sitting, Failure> {
    match those(tx.db, "number = ?1", [number])?.pop() {
        None => Err(errors::attempt_not_found(number).into()),
        Some(sitting) if sitting.person == trainer => Err(errors::attempt_is_own().into()),
        Some(sitting) => Ok(sitting),
    }
}

fn at(tx: &Transaction<'_>, sitting: i64, place: u32) -> Result<Place, Failure> {
    let found = paper::places(tx.db, sitting, Some(place))?.pop();
    Ok(found.ok_or_else(|| ErrorBody::not_found(format!("the paper has no place {place}")))?)
}
