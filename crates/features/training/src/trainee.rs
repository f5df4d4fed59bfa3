//! A person's file: their plans and how far they are, what they may sit, their sittings and certificates.
//!
//! Plans are not handed out: they are looked at, so who joins or changes their role has theirs at once. The
//! configuration says who there is, and the caller of these functions who may see them.

use std::collections::{BTreeMap, BTreeSet};

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_protocol::words::Role;
use tandem_store::all;

use super::attempt::{self, Sitting, SittingState};
use super::certificate::{self, Certificate, CertificateState};
use super::items::{Course, Exam, LearningPlan, Stored};
use super::setup::{courses, every};
use super::{DAY_MS, articles};

/// So long before a certificate expires its exam may be sat again, so that no calls are missed in between.
const RENEWAL_MS: i64 = 30 * DAY_MS;

/// Somebody who learns.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Trainee {
    /// Their id.
    pub person: String,
    /// Their name.
    pub name: String,
    /// Their role.
    pub role: Role,
}

/// All about one person's learning.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct TraineeFile {
    /// Whose.
    pub trainee: Trainee,
    /// Their plans.
    pub plans: Vec<TraineePlan>,
    /// Every course: anybody may read any.
    pub courses: Vec<TraineeCourse>,
    /// The exams of their plans, and those for all.
    pub exams: Vec<TraineeExam>,
    /// Their sittings, the oldest first.
    pub sittings: Vec<Sitting>,
    /// Their certificates, also those that have ended.
    pub certificates: Vec<Certificate>,
}

/// How far somebody is.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct TraineeSummary {
    /// Who.
    pub trainee: Trainee,
    /// Their plans.
    pub plans: Vec<TraineePlan>,
    /// The certificates that hold.
    pub certificates: Vec<Certificate>,
}

/// How far somebody is with a plan.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct TraineePlan {
    /// Its number.
    pub number: i64,
    /// Its title.
    pub title: String,
    /// Its courses.
    pub courses: Vec<i64>,
    /// Its exams.
    pub exams: Vec<i64>,
    /// By when.
    pub due: Option<i64>,
    /// Its exams, and its articles that are not archived.
    pub steps: usize,
    /// Those that are read or passed.
    pub done: usize,
    /// Whether its time is over and it is not done.
    pub overdue: bool,
}

/// A course, and what somebody has read of it.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct TraineeCourse {
    /// Its number.
    pub number: i64,
    /// Its title.
    pub title: String,
    /// Its articles.
    pub steps: Vec<TraineeStep>,
}

/// An article of a course.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct TraineeStep {
    /// Its number.
    pub article: i64,
    /// Its title.
    pub title: String,
    /// When it was read.
    pub read: Option<i64>,
    /// Whether it was archived, has expired or was deleted. Plans do not require it then.
    #[serde(default)]
    pub is_archived: bool,
}

/// An exam, and where somebody stands with it.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct TraineeExam {
    /// Its number.
    pub number: i64,
    /// Its rules.
    pub exam: Exam,
    /// Whether they have passed, and hold its certificate if it has one.
    pub passed: bool,
    /// Attempts that are left, if they are counted.
    pub attempts_left: Option<usize>,
    /// The sitting that goes on.
    pub sitting: Option<i64>,
    /// Why they cannot begin one.
    pub hindrance: Option<TraineeHindrance>,
}

/// Why somebody cannot begin an exam.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum TraineeHindrance {
    /// They have passed, and no certificate is to be renewed within 30 days.
    Passed,
    /// An attempt waits for its marks.
    Marking,
    /// They have used their attempts.
    NoAttempts,
    /// It opens later.
    NotYet,
    /// It has closed.
    Closed,
}

impl TraineeExam {
    /// By one person's sittings, in their order, and certificates.
    pub(super) fn of(
        Stored { number, it: exam, .. }: &Stored<Exam>,
        sittings: &[Sitting],
        certificates: &[Certificate],
        now: i64,
    ) -> Self {
        let sittings: Vec<&Sitting> = sittings.iter().filter(|of| of.exam == *number).collect();
        let with = |state| sittings.iter().find(|of| of.state == state);
        let passed_until = match &exam.certificate {
            None => with(SittingState::Passed).map(|_| i64::MAX),
            Some(name) => (certificates.iter())
                .filter(|of| of.state == CertificateState::Holds && of.name == *name)
                .filter(|of| sittings.iter().any(|sitting| sitting.number == of.sitting))
                .map(|of| of.until.unwrap_or(i64::MAX))
                .max(),
        };
        // Who renews a certificate has all attempts again.
        let since = sittings.iter().rev().take_while(|of| of.state != SittingState::Passed);
        let used = since.filter(|of| of.counts).count();
        let attempts_left = exam.attempts.map(|most| (most as usize).saturating_sub(used));
        let hindrances = [
            (passed_until > Some(now + RENEWAL_MS), TraineeHindrance::Passed),
            (with(SittingState::Marking).is_some(), TraineeHindrance::Marking),
            (exam.closes.is_some_and(|closes| now >= closes), TraineeHindrance::Closed),
            (attempts_left == Some(0), TraineeHindrance::NoAttempts),
            (exam.opens > Some(now), TraineeHindrance::NotYet),
        ];
        let sitting = with(SittingState::Sitting).map(|of| of.number);
        let hindrance = hindrances.into_iter().find(|(holds, _)| *holds && sitting.is_none());
        let (hindrance, passed) = (hindrance.map(|(_, why)| why), passed_until.is_some());
        Self { number: *number, exam: exam.clone(), passed, attempts_left, sitting, hindrance }
    }
}

/// What is set up, read once for any number of people.
#[derive(Debug)]
pub struct Files<'a> {
    from: &'a Connection,
    now: i64,
    plans: Vec<Stored<LearningPlan>>,
    courses: BTreeMap<i64, Course>,
    archived: BTreeSet<i64>,
    exams: BTreeMap<i64, Stored<Exam>>,
}

/// What one person has done.
struct Progress {
    read: BTreeMap<(i64, i64), i64>,
    sittings: Vec<Sitting>,
    certificates: Vec<Certificate>,
}

impl<'a> Files<'a> {
    /// As they are at this time.
    ///
    /// # Errors
    /// The file cannot be read.
    pub fn new(from: &'a Connection, now: i64) -> rusqlite::Result<Self> {
        let courses = courses(from)?;
        let archived = articles::archived(from, &courses)?;
        let courses = courses.into_iter().map(|of| (of.number, of.it)).collect();
        let exams = every::<Exam>(from)?.into_iter().map(|of| (of.number, of)).collect();
        Ok(Self { from, now, plans: every(from)?, courses, archived, exams })
    }

    /// One person's.
    ///
    /// # Errors
    /// The file cannot be read.
    pub fn file(&self, trainee: Trainee) -> rusqlite::Result<TraineeFile> {
        let progress = self.progress(&trainee)?;
        let plans = self.plans(&trainee, &progress);
        let Progress { read, sittings, certificates } = progress;
        let course = |(number, course): (&i64, &Course)| {
            let steps = course.steps.iter().map(|step| TraineeStep {
                article: step.article,
                title: step.title.clone(),
                read: read.get(&(*number, step.article)).copied(),
                is_archived: self.archived.contains(&step.article),
            });
            TraineeCourse { number: *number, title: course.title.clone(), steps: steps.collect() }
        };
        let courses = self.courses.iter().map(course).collect();
        let exams = (self.exams.values())
            .filter(|of| of.it.for_all || plans.iter().any(|plan| plan.exams.contains(&of.number)))
            .map(|exam| TraineeExam::of(exam, &sittings, &certificates, self.now))
            .collect();
        Ok(TraineeFile { trainee, plans, courses, exams, sittings, certificates })
    }

    /// The same in short.
    ///
    /// # Errors
    /// The file cannot be read.
    pub fn summary(&self, trainee: Trainee) -> rusqlite::Result<TraineeSummary> {
        let mut progress = self.progress(&trainee)?;
        progress.certificates.retain(|of| of.state == CertificateState::Holds);
        let plans = self.plans(&trainee, &progress);
        Ok(TraineeSummary { trainee, plans, certificates: progress.certificates })
    }

    fn progress(&self, Trainee { person, .. }: &Trainee) -> rusqlite::Result<Progress> {
        let read = "SELECT course, article, at_ms FROM course_read WHERE person = ?1";
        let read =
            all(self.from, read, [person], |row| Ok(((row.get(0)?, row.get(1)?), row.get(2)?)));
        Ok(Progress {
            read: read?.into_iter().collect(),
            sittings: attempt::those(self.from, "person = ?1 ORDER BY number", [person])?,
            certificates: certificate::of(self.from, person)?,
        })
    }

    fn plans(&self, trainee: &Trainee, progress: &Progress) -> Vec<TraineePlan> {
        let plan = |Stored { number, it: plan, .. }: &Stored<LearningPlan>| {
            let read = plan.courses.iter().flat_map(|course| {
                let steps = self.courses.get(course).into_iter().flat_map(|of| &of.steps);
                let steps = steps.filter(|step| !self.archived.contains(&step.article));
                steps.map(|step| progress.read.contains_key(&(*course, step.article)))
            });
            let passed = (plan.exams.iter().filter_map(|exam| self.exams.get(exam))).map(|of| {
                TraineeExam::of(of, &progress.sittings, &progress.certificates, self.now).passed
            });
            let (steps, done) = read
                .chain(passed)
                .fold((0, 0), |(all, done), is| (all + 1, done + usize::from(is)));
            TraineePlan {
                number: *number,
                title: plan.title.clone(),
                courses: plan.courses.clone(),
                exams: plan.exams.clone(),
                due: plan.due,
                steps,
                done,
                overdue: done < steps && plan.due.is_some_and(|due| due < self.now),
            }
        };
        self.plans
            .iter()
            .filter(|of| of.it.is_for((&trainee.person, trainee.role)))
            .map(plan)
            .collect()
    }
}
