//! The import of questions in short steps, with other commands between the steps.

use serde_json::json;
use tandem_center::Record;
use tandem_records::Row;
use tandem_store::jobs::{self, JobCommand, JobState, JobView, Jobs, NewJob};

use super::{BANK, School, questions};
use crate::bank;
use crate::import_job::{QuestionImport, bank_changed_during_import, plan};

const BEFORE: [&str; 4] = ["One?", "Many?", "True?", "Why?"];

#[test]
fn the_bank_changes_at_once_with_the_last_step() {
    let (mut school, id) = importing();
    for _ in 0..3 {
        assert_eq!(
            (step(&mut school, id).state, texts(&school)),
            (JobState::Running, BEFORE.map(String::from).to_vec())
        );
    }
    let result = step(&mut school, id).result;
    assert_eq!(result, Some(json!({ "number": BANK, "added": 2, "changed": 1 })));
    assert_eq!(texts(&school), ["One?", "Many?", "Really?", "Why?", "New?", "Newer?"]);
}

#[test]
fn a_cancelled_import_leaves_no_row() {
    let (mut school, id) = importing();
    step(&mut school, id);
    school.enters::<Jobs>("sue", &JobCommand::Cancel { job: id }).unwrap();
    assert_eq!(finish(&mut school, id).state, JobState::Cancelled);
    assert_eq!(rows(&school), 4);
}

#[test]
fn an_edit_during_the_import_stays_and_the_import_fails() {
    let (mut school, id) = importing();
    step(&mut school, id);
    let question = &questions()[2];
    school.does("sam", json!({ "do": "save-question", "bank": BANK, "question": question }));
    assert_eq!(finish(&mut school, id).error, Some(bank_changed_during_import()));
    assert_eq!((texts(&school).len(), rows(&school)), (5, 5));
}

/// Replaces one question and adds two, one in each step.
fn importing() -> (School, i64) {
    let mut school = School::with(&json!({}));
    for version in [4, 5] {
        let index = school.log.len() as u64 + 1;
        school.log.push((index, vec![Row::encode(&Record::Agreed { version })]));
        school.records.write(&school.log[index as usize - 1..], index).unwrap();
    }
    let lines = [(Some(3), "Really?"), (None, "New?"), (None, "Newer?")].map(|(number, text)| {
        let question = json!({ "kind": "true-false", "text": text, "right": [0] });
        (number, serde_json::from_value(question).unwrap())
    });
    let (changes, cursor) = plan(&school.from, BANK, lines.into()).unwrap().unwrap();
    let job = NewJob::of::<QuestionImport>("", 3, &cursor);
    let commands = JobCommand::whole(job, -1, &changes.chunks(1).collect::<Vec<_>>());
    let id = commands.iter().map(|of| school.enters::<Jobs>("sue", of).unwrap()).fold(0, i64::max);
    (school, id)
}

fn step(school: &mut School, id: i64) -> JobView {
    let step = jobs::next_step(&school.from).unwrap().unwrap();
    school.enters::<Jobs>("", &step).unwrap();
    jobs::read(&school.from, id).unwrap().unwrap().view
}

fn finish(school: &mut School, id: i64) -> JobView {
    (0..100).map(|_| step(school, id)).find(|job| !job.state.is_unfinished()).unwrap()
}

fn texts(school: &School) -> Vec<String> {
    bank::read(&school.from, BANK).unwrap().unwrap().into_iter().map(|of| of.it.text).collect()
}

fn rows(school: &School) -> i64 {
    school.from.query_row("SELECT count(*) FROM exam_question", [], |row| row.get(0)).unwrap()
}
