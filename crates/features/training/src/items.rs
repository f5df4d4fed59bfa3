//! What trainers set up: banks, courses, exams and plans, and what each must be by itself.
//!
//! Whether what they name is there is for [`super::setup`] to say.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use tandem_protocol::error::ErrorBody;
use tandem_protocol::words::Role;
use tandem_settings::config::types::Name;

use super::question::ExamQuestionKind;
use super::{fits, needs};
use crate::errors;

/// Characters of a title.
const TITLE_MAX: usize = 200;

/// Articles of a course; courses, and exams, of a plan; parts of an exam.
const STEPS_MAX: usize = 500;

/// People whom a plan names.
const PEOPLE_MAX: usize = 10_000;

/// The first moment of the year 3000: no later time is meant.
const TIME_MAX: i64 = 32_503_680_000_000;

/// Something as it is kept.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "Learning{T}")]
pub struct Stored<T> {
    /// Its number.
    pub number: i64,
    /// What a change of it must name.
    pub version: i64,
    /// What it says.
    pub it: T,
}

/// One of the things that trainers set up.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum LearningThing {
    /// A bank of questions.
    Bank(ExamBank),
    /// A course.
    Course(Course),
    /// An exam.
    Exam(Exam),
    /// A plan.
    Plan(LearningPlan),
}

/// A bank of questions.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ExamBank {
    /// Its title.
    pub title: String,
}

/// Articles to be read.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Course {
    /// Its title.
    pub title: String,
    /// In their order.
    pub steps: Vec<CourseStep>,
}

/// An article to be read.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CourseStep {
    /// Its number.
    pub article: i64,
    /// Its title.
    #[serde(default)]
    pub title: String,
}

/// How papers are drawn and judged. A change leaves sittings alone that have begun.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Exam {
    /// Its title.
    pub title: String,
    /// Where the questions come from.
    pub parts: Vec<ExamPart>,
    /// The time of a sitting, 1 to 1,440.
    pub minutes: u32,
    /// The share of the points that passes, 1 to 100.
    pub pass_percent: u32,
    /// How often somebody may try until they pass; without it, at will.
    pub attempts: Option<u32>,
    /// Whether each paper has its own order of questions and options.
    #[serde(default)]
    pub shuffles: bool,
    /// Whether everybody may sit it, and not only those who have it in a plan.
    #[serde(default)]
    pub for_all: bool,
    /// No sitting begins before.
    pub opens: Option<i64>,
    /// Every sitting ends by then.
    pub closes: Option<i64>,
    /// The certificate for who passes, which is the name of a skill.
    pub certificate: Option<String>,
    /// How long it holds, 1 to 3,660; without it, until it is revoked.
    pub valid_days: Option<u32>,
}

/// Questions from one bank.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ExamPart {
    /// The bank's number.
    pub bank: i64,
    /// Only those of this kind.
    pub kind: Option<ExamQuestionKind>,
    /// So many, drawn for each paper; without it, all.
    pub count: Option<usize>,
}

/// Who has to learn what, and by when.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct LearningPlan {
    /// Its title.
    pub title: String,
    /// It is for all who have exactly one of these roles, now or later.
    #[serde(default)]
    pub roles: Vec<Role>,
    /// And for these.
    #[serde(default)]
    pub people: Vec<String>,
    /// To be read.
    #[serde(default)]
    pub courses: Vec<i64>,
    /// To be passed.
    #[serde(default)]
    pub exams: Vec<i64>,
    /// By when.
    pub due: Option<i64>,
}

/// A kind of row of `learning_thing`.
pub(super) trait Item: Serialize + DeserializeOwned {
    const KIND: &str;
}

impl Item for ExamBank {
    const KIND: &str = "bank";
}

impl Item for Course {
    const KIND: &str = "course";
}

impl Item for Exam {
    const KIND: &str = "exam";
}

impl Item for LearningPlan {
    const KIND: &str = "plan";
}

impl LearningThing {
    /// Trims what was typed, and refuses what cannot be meant.
    pub(super) fn check(&mut self) -> Result<(), ErrorBody> {
        let (Self::Bank(ExamBank { title })
        | Self::Course(Course { title, .. })
        | Self::Exam(Exam { title, .. })
        | Self::Plan(LearningPlan { title, .. })) = self;
        *title = title.trim().to_owned();
        needs(!title.is_empty(), errors::training_title_missing)?;
        fits("a title", title, TITLE_MAX)?;
        match self {
            Self::Bank(_) => Ok(()),
            Self::Course(Course { steps, .. }) => {
                needs(!steps.is_empty(), errors::course_needs_article)?;
                steps.iter().try_for_each(|step| fits("a title", &step.title, 5 * TITLE_MAX))?;
                each_once("articles", steps.iter().map(|step| step.article), STEPS_MAX)
            }
            Self::Exam(exam) => exam.check(),
            Self::Plan(plan) => plan.check(),
        }
    }
}

impl Exam {
    fn check(&self) -> Result<(), ErrorBody> {
        let within = |what: &str, value: Option<u32>, max: u32| {
            needs(value.is_none_or(|of| (1..=max).contains(&of)), || {
                errors::training_value_out_of_range(what, max)
            })
        };
        within("the minutes of an exam", Some(self.minutes), 1_440)?;
        within("the percent that pass", Some(self.pass_percent), 100)?;
        within("attempts", self.attempts, 100)?;
        within("the days for which a certificate holds", self.valid_days, 3_660)?;
        [self.opens, self.closes].into_iter().try_for_each(is_time)?;
        let is_period = self.opens.zip(self.closes).is_none_or(|(opens, closes)| opens < closes);
        needs(is_period, errors::exam_period_reversed)?;
        match &self.certificate {
            Some(name) => needs(name.parse::<Name>().is_ok(), errors::certificate_name_invalid)?,
            None => needs(self.valid_days.is_none(), errors::validity_needs_certificate)?,
        }
        needs(!self.parts.is_empty(), errors::exam_needs_bank)?;
        needs(self.parts.len() <= STEPS_MAX, || errors::exam_too_many_parts(STEPS_MAX))?;
        self.parts.iter().enumerate().try_for_each(|(at, part)| {
            let overlaps = |other: &ExamPart| {
                other.bank == part.bank && other.kind.zip(part.kind).is_none_or(|(a, b)| a == b)
            };
            needs(part.count != Some(0), || errors::exam_part_empty(at + 1))?;
            needs(!self.parts[..at].iter().any(overlaps), || errors::exam_parts_overlap(at + 1))
        })
    }
}

impl LearningPlan {
    /// Whether it is for this person.
    pub(super) fn is_for(&self, (person, role): (&str, Role)) -> bool {
        self.roles.contains(&role) || self.people.binary_search_by(|of| (**of).cmp(person)).is_ok()
    }

    fn check(&mut self) -> Result<(), ErrorBody> {
        self.people.sort();
        needs(!self.roles.is_empty() || !self.people.is_empty(), errors::plan_needs_people)?;
        needs(!self.roles.contains(&Role::Service), errors::plan_for_programs)?;
        needs(self.courses.len() + self.exams.len() > 0, errors::plan_empty)?;
        each_once("roles", self.roles.iter(), STEPS_MAX)?;
        each_once("people", self.people.iter(), PEOPLE_MAX)?;
        each_once("courses", self.courses.iter(), STEPS_MAX)?;
        each_once("exams", self.exams.iter(), STEPS_MAX)?;
        is_time(self.due)
    }
}

fn is_time(time: Option<i64>) -> Result<(), ErrorBody> {
    needs(time.is_none_or(|ms| (0..TIME_MAX).contains(&ms)), errors::training_time_out_of_range)
}

fn each_once<T: Ord>(
    what: &str,
    mut all: impl ExactSizeIterator<Item = T>,
    max: usize,
) -> Result<(), ErrorBody> {
    needs(all.len() <= max, || errors::training_list_too_long(max, what))?;
    let mut seen = BTreeSet::new();
    needs(all.all(|one| seen.insert(one)), || errors::training_list_repeats(what))
}
