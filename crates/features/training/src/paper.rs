//! The paper of a sitting: drawn once, by the log's index, and shown without what is right to the one who sits.
//!
//! They learn their score, what a marker wrote and what to read again, but not the points of single questions:
//! those would give the answers away for the next attempt.

use std::collections::BTreeSet;

use rusqlite::{Connection, params};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::level::Level as _;
use tandem_protocol::words::Role;
use tandem_store::{Transaction, all, json, of_json};

use super::attempt::{self, Sitting};
use super::certificate::{self, Certificate};
use super::command::SittingAnswer;
use super::items::{CourseStep, Exam};
use super::question::{ExamQuestion, ExamQuestionKind};
use super::{articles, bank};
use crate::permissions::MANAGE_TRAINING;

/// A sitting with its paper.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct SittingPaper {
    /// The sitting.
    pub sitting: Sitting,
    /// The questions, in their places.
    pub questions: Vec<SittingQuestion>,
    /// Once all is marked: the articles of the questions that lost points.
    pub to_read: Vec<CourseStep>,
    /// What it has earned.
    pub certificate: Option<Certificate>,
}

/// A question on a paper.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct SittingQuestion {
    /// How it is answered.
    pub kind: ExamQuestionKind,
    /// What is asked.
    pub text: String,
    /// In the order of this paper.
    pub options: Vec<String>,
    /// What it is worth.
    pub points: f64,
    /// The answer; its `order` is 0 until there is one.
    pub answer: SittingAnswer,
    /// What a marker wrote.
    pub comment: String,
    /// Only for trainers, on the papers of others.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub key: Option<SittingKey>,
}

/// What trainers see of a question on a paper.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct SittingKey {
    /// The places of the right options on this paper.
    pub right: BTreeSet<usize>,
    /// Why, or the model answer.
    pub explanation: String,
    /// The points that the answer got.
    pub got: Option<f64>,
    /// Who gave them, if a person did.
    pub marker: Option<String>,
}

/// A row of a paper.
pub(super) struct Place {
    pub(super) place: u32,
    pub(super) question: ExamQuestion,
    shown: Vec<usize>,
    pub(super) answer: SittingAnswer,
    pub(super) got: Option<f64>,
    marker: Option<String>,
    comment: String,
}

impl Place {
    /// The places of the right options on this paper.
    pub(super) fn right(&self) -> BTreeSet<usize> {
        (0..self.shown.len()).filter(|at| self.question.right.contains(&self.shown[*at])).collect()
    }
}

/// The rows of a paper: all, or one.
pub(super) fn places(
    from: &Connection,
    sitting: i64,
    only: Option<u32>,
) -> rusqlite::Result<Vec<Place>> {
    let text = "SELECT place, body, shown, answer, points, marker, comment
                FROM exam_answer JOIN exam_question USING (revision)
                WHERE sitting = ?1 AND place BETWEEN ?2 AND ?3 ORDER BY place";
    all(from, text, (sitting, only.unwrap_or(0), only.unwrap_or(u32::MAX)), |row| {
        Ok(Place {
            place: row.get(0)?,
            question: of_json(row, 1)?,
            shown: of_json(row, 2)?,
            answer: of_json(row, 3)?,
            got: row.get(4)?,
            marker: row.get(5)?,
            comment: row.get(6)?,
        })
    })
}

/// A paper as this person may see it; none if there is none, or it is not for them.
///
/// # Errors
/// The file cannot be read.
pub fn read(
    from: &Connection,
    (person, role): (&str, Role),
    number: i64,
) -> rusqlite::Result<Option<SittingPaper>> {
    let found = attempt::those(from, "number = ?1", [number])?.pop();
    let Some(sitting) = found.filter(|of| of.person == person || role.has(MANAGE_TRAINING)) else {
        return Ok(None);
    };
    let places = places(from, number, None)?;
    let missed =
        places.iter().filter(|of| sitting.score.is_some() && of.got < Some(of.question.points));
    let mut to_read = Vec::new();
    for article in missed.filter_map(|of| of.question.article).collect::<BTreeSet<_>>() {
        if !articles::is_archived(from, article)? {
            to_read
                .extend(articles::title(from, article)?.map(|title| CourseStep { article, title }));
        }
    }
    let show = |place: Place| {
        let (right, Place { question, shown, answer, got, marker, comment, .. }) =
            (place.right(), place);
        let ExamQuestion { kind, text, options, points, explanation, .. } = question;
        let options = shown.iter().filter_map(|at| options.get(*at).cloned()).collect();
        let key =
            (sitting.person != person).then_some(SittingKey { right, explanation, got, marker });
        SittingQuestion { kind, text, options, points, answer, comment, key }
    };
    let questions = places.into_iter().map(show).collect();
    let certificate = certificate::those(from, "sitting = ?1", [number])?.pop();
    Ok(Some(SittingPaper { sitting, questions, to_read, certificate }))
}

/// Writes the paper of a new sitting, and answers what it is worth.
pub(super) fn draw(tx: &Transaction<'_>, sitting: i64, exam: &Exam) -> rusqlite::Result<f64> {
    let (mut lot, mut revisions) = (Random(tx.index as u64), Vec::new());
    for part in &exam.parts {
        let pool = bank::pool(tx.db, part)?;
        let mut drawn = lot.order(pool.len());
        drawn.truncate(part.count.unwrap_or(usize::MAX));
        if !exam.shuffles {
            drawn.sort_unstable();
        }
        revisions.extend(drawn.into_iter().map(|at| pool[at]));
    }
    let mut total = 0.0;
    for (place, revision) in (0u32..).zip(revisions) {
        let text = "SELECT body FROM exam_question WHERE revision = ?1";
        let question: ExamQuestion =
            tx.db.prepare_cached(text)?.query_row([revision], |row| of_json(row, 0))?;
        let shown = match exam.shuffles && !question.options.is_empty() {
            true => lot.order(question.choices()),
            false => (0..question.choices()).collect(),
        };
        tx.run(
            "INSERT INTO exam_answer VALUES (?1, ?2, ?3, ?4, ?5, NULL, NULL, '')",
            params![sitting, place, revision, json(&shown), json(&SittingAnswer::default())],
        )?;
        total += question.points;
    }
    Ok(total)
}

/// SplitMix64. It is written out here because nodes of all versions must draw the same.
pub(super) struct Random(pub(super) u64);

impl Random {
    pub(super) fn below(&mut self, count: usize) -> usize {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        ((mixed ^ (mixed >> 31)) % count as u64) as usize
    }

    /// The numbers below `count`, in any order.
    fn order(&mut self, count: usize) -> Vec<usize> {
        let mut order: Vec<usize> = (0..count).collect();
        (1..count).for_each(|at| order.swap(at, self.below(at + 1)));
        order
    }
}
