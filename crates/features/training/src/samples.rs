//! What a solution begins with: a bank, a course, an exam with a certificate, and a plan for agents.
//!
//! Made once: what trainers change or remove afterwards stays so.

use std::collections::{BTreeMap, BTreeSet};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_protocol::words::Role;
use tandem_store::{Failure, Transaction, all, of_json, refuse};

use super::items::{Course, CourseStep, Exam, ExamBank, ExamPart, LearningPlan, LearningThing};
use super::question::{ExamQuestion, ExamQuestionKind};
use super::{DAY_MS, bank, setup, sheets};

/// What the exam draws. No texts, so that a newcomer has a result without a trainer.
const PAPER: [(ExamQuestionKind, usize); 3] =
    [(ExamQuestionKind::One, 10), (ExamQuestionKind::Many, 5), (ExamQuestionKind::TrueFalse, 5)];

/// What a solution brings.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct LearningSamples {
    /// Of the bank, the course, the exam and the plan.
    pub title: String,
    /// The name of the certificate.
    pub certificate: String,
    /// Which wording of the questions is taken.
    pub language: LearningLanguage,
    /// The numbers of the course's articles, by the keys that questions name.
    pub articles: BTreeMap<String, i64>,
    /// The bank.
    pub questions: Vec<LearningSample>,
}

/// A language of samples.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum LearningLanguage {
    /// Chinese.
    Zh,
    /// English.
    En,
}

/// A question in two languages.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct LearningSample {
    /// The key of the article that teaches it.
    pub article: Option<String>,
    /// How it is answered.
    pub kind: ExamQuestionKind,
    /// In Chinese.
    pub zh: Option<LearningWording>,
    /// In English.
    pub en: Option<LearningWording>,
    /// The places of the right options, from 0. Without options, 0 is true and 1 false.
    #[serde(default)]
    pub right: BTreeSet<usize>,
}

/// A question in one language.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct LearningWording {
    /// What is asked.
    pub text: String,
    /// What can be chosen.
    #[serde(default)]
    pub options: Vec<String>,
    /// Why, or the model answer.
    #[serde(default)]
    pub explanation: String,
}

/// Answers the number of the exam.
pub(super) fn make(tx: &Transaction<'_>, samples: LearningSamples) -> Result<i64, Failure> {
    let made = "SELECT body FROM learning_thing WHERE kind = ?1";
    let once = format!("samples {}", tandem_protocol::words::word(&samples.language));
    if let Some(exam) = all(tx.db, made, [&once], |row| of_json(row, 0))?.pop() {
        return Ok(exam);
    }
    let LearningSamples { title, certificate, language, articles, questions } = samples;
    let new = |thing| setup::save(tx, (None, None), thing);
    let mut lines = Vec::new();
    for (at, sample) in (1..).zip(questions) {
        let named = |error: ErrorBody| {
            ErrorBody::new(error.code, format!("question {at}: {}", error.message))
        };
        lines.push((None, sample.question(language, &articles).map_err(named)?));
    }
    let bank = new(LearningThing::Bank(ExamBank { title: title.clone() }))?;
    let part = |(kind, most): (ExamQuestionKind, usize)| {
        let count = lines.iter().filter(|(_, of)| of.kind == kind).count().min(most);
        (count > 0).then_some(ExamPart { bank, kind: Some(kind), count: Some(count) })
    };
    let mut parts: Vec<ExamPart> = PAPER.into_iter().filter_map(part).collect();
    if parts.is_empty() {
        parts.extend(part((ExamQuestionKind::Text, 5)));
    }
    bank::take(tx, bank, lines)?;
    let steps: BTreeMap<i64, String> = articles.into_iter().map(|(key, of)| (of, key)).collect();
    let steps: Vec<_> =
        steps.into_iter().map(|(article, title)| CourseStep { article, title }).collect();
    let course = (!steps.is_empty()).then(|| Course { title: title.clone(), steps });
    let course = course.map(|course| new(LearningThing::Course(course))).transpose()?;
    let exam = new(LearningThing::Exam(Exam {
        title: title.clone(),
        parts,
        minutes: 30,
        pass_percent: 80,
        attempts: Some(3),
        shuffles: true,
        certificate: Some(certificate),
        valid_days: Some(365),
        ..Exam::default()
    }))?;
    new(LearningThing::Plan(LearningPlan {
        title,
        roles: vec![Role::Agent],
        people: Vec::new(),
        courses: course.into_iter().collect(),
        exams: vec![exam],
        due: Some(tx.at + 30 * DAY_MS),
    }))?;
    tx.run("INSERT INTO learning_thing VALUES (NULL, ?3, ?1, ?2)", (tx.index, exam, once))?;
    Ok(exam)
}

impl LearningSample {
    fn question(
        self,
        language: LearningLanguage,
        articles: &BTreeMap<String, i64>,
    ) -> Result<ExamQuestion, ErrorBody> {
        let Self { article, kind, zh, en, mut right } = self;
        let wording = match language {
            LearningLanguage::Zh => zh.or(en),
            LearningLanguage::En => en.or(zh),
        };
        let Some(LearningWording { text, mut options, explanation }) = wording else {
            return refuse(ErrorCode::BadRequest, "it is in neither language");
        };
        if let Some(key) = article.as_ref().filter(|key| !articles.contains_key(*key)) {
            return refuse(ErrorCode::BadRequest, format!("{key:.80} is none of the articles"));
        }
        if kind == ExamQuestionKind::TrueFalse {
            let meant =
                |at: &usize| options.get(*at).and_then(|of| sheets::truth(of)).unwrap_or(*at);
            right = right.iter().map(meant).collect();
            options.clear();
        }
        let article = article.map(|key| articles[&key]);
        ExamQuestion { kind, text, options, right, points: 1.0, explanation, article }.checked()
    }
}
