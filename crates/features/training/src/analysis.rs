//! How an exam went: by person, and by question. A question that was reworded has a line for each wording.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_store::of_json;

use super::attempt::{self, Sitting};
use super::command::SittingAnswer;
use super::question::ExamQuestion;

/// The results of an exam.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct ExamAnalysis {
    /// Every sitting, the oldest first.
    pub sittings: Vec<Sitting>,
    /// The questions of the sittings that are marked; first those that got the least share of their points.
    pub questions: Vec<ExamQuestionFigures>,
}

/// How a question was answered.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct ExamQuestionFigures {
    /// The question.
    pub question: ExamQuestion,
    /// Papers that had it.
    pub asked: usize,
    /// Those with all its points.
    pub right: usize,
    /// Those without an answer.
    pub blank: usize,
    /// The points that all got together.
    pub got: f64,
    /// How often each option was chosen, in the order of the bank.
    pub chosen: Vec<usize>,
}

impl ExamQuestionFigures {
    fn share(&self) -> f64 {
        self.got / (self.question.points * self.asked as f64)
    }
}

/// Of an exam, also one that was removed.
///
/// # Errors
/// The file cannot be read.
pub fn read(from: &Connection, exam: i64) -> rusqlite::Result<ExamAnalysis> {
    let mut statement = from.prepare(
        "SELECT revision, body, shown, answer, points FROM exam_sitting
         CROSS JOIN exam_answer ON sitting = exam_sitting.number CROSS JOIN exam_question USING (revision)
         WHERE exam = ?1 AND score IS NOT NULL",
    )?;
    let (mut rows, mut figures) = (statement.query([exam])?, BTreeMap::new());
    while let Some(row) = rows.next()? {
        let of = match figures.entry(row.get::<_, i64>(0)?) {
            Entry::Occupied(known) => known.into_mut(),
            Entry::Vacant(new) => {
                let question: ExamQuestion = of_json(row, 1)?;
                let chosen = vec![0; question.choices()];
                let (asked, right, blank, got) = (0, 0, 0, 0.0);
                new.insert(ExamQuestionFigures { question, asked, right, blank, got, chosen })
            }
        };
        let (shown, answer, got): (Vec<usize>, SittingAnswer, f64) =
            (of_json(row, 2)?, of_json(row, 3)?, row.get(4)?);
        of.asked += 1;
        of.right += usize::from(got == of.question.points);
        of.blank += usize::from(answer.chosen.is_empty() && answer.text.trim().is_empty());
        of.got += got;
        answer.chosen.iter().for_each(|at| of.chosen[shown[*at]] += 1);
    }
    let mut questions: Vec<ExamQuestionFigures> = figures.into_values().collect();
    questions.sort_by(|left, right| left.share().total_cmp(&right.share()));
    Ok(ExamAnalysis {
        sittings: attempt::those(from, "exam = ?1 ORDER BY number", [exam])?,
        questions,
    })
}
