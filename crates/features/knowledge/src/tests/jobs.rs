//! Imports and moves of many articles in short steps.

use serde_json::{Value, json};
use tandem_center::Record;
use tandem_protocol::error::ErrorCode;
use tandem_records::Row;
use tandem_store::all;
use tandem_store::jobs::{self, JobCommand, JobState, JobView, Jobs, NewJob};

use super::office::Office;
use crate::jobs::{ArticleImport, ImportCursor};
use crate::{library, samples};

#[test]
fn a_cancelled_import_keeps_its_articles_and_a_repetition_adds_the_rest() {
    let mut office = upgraded();
    let first = imports(&mut office);
    steps(&mut office, 1);
    office.enters::<Jobs>("ada", &JobCommand::Cancel { job: first }).unwrap();
    steps(&mut office, 100);
    assert_eq!(job(&office, first).state, JobState::Cancelled);
    assert_eq!(folders(&office), [("Fares".to_owned(), 50)]);

    let second = imports(&mut office);
    steps(&mut office, 100);
    let result = job(&office, second).result.unwrap();
    assert_eq!((&result["taken"], result["numbers"].as_object().unwrap().len()), (&json!(70), 120));
}

#[test]
fn a_large_folder_is_checked_at_once_and_moved_in_steps_even_below_itself() {
    let mut office = upgraded();
    imports(&mut office);
    steps(&mut office, 100);
    let library = library::every(&office.from).unwrap().pop().unwrap().number;
    let to = |to: &str| json!({ "move": { "library": library, "from": "Fares", "to": to } });
    assert_eq!(office.says("ada", to(&"deep/".repeat(50))), Err(ErrorCode::TooLarge));
    assert_eq!(office.says("ada", to("Fares/Old")).unwrap().taken, 120);
    steps(&mut office, 1);
    assert_eq!(folders(&office), [("Fares".to_owned(), 20), ("Fares/Old".to_owned(), 100)]);
    steps(&mut office, 100);
    assert_eq!(folders(&office), [("Fares/Old".to_owned(), 120)]);
}

fn upgraded() -> Office {
    let mut office = Office::new();
    for version in [4, 5] {
        let index = office.log.len() as u64 + 1;
        office.log.push((index, vec![Row::encode(&Record::Agreed { version })]));
        office.records.write(&office.log[index as usize - 1..], index).unwrap();
    }
    office
}

/// Starts the import of 120 samples.
fn imports(office: &mut Office) -> i64 {
    let sample = |n: usize| {
        let content = json!({ "title": format!("Fare {n}"), "body": "Two euros." });
        serde_json::from_value(
            json!({ "key": n.to_string(), "category": ["Fares"], "en": content }),
        )
    };
    let batches = samples::batches((0..120).map(|n| sample(n).unwrap()).collect(), "ada").unwrap();
    let parts: Vec<Value> = batches.iter().map(|of| serde_json::from_slice(of).unwrap()).collect();
    let job = NewJob::of::<ArticleImport>("", 3, &ImportCursor::of_samples());
    let commands = JobCommand::whole(job, -(office.log.len() as i64), &parts);
    commands.iter().map(|of| office.enters::<Jobs>("ada", of).unwrap()).fold(0, i64::max)
}

fn steps(office: &mut Office, count: usize) {
    for _ in 0..count {
        let Some(step) = jobs::next_step(&office.from).unwrap() else { return };
        office.enters::<Jobs>("", &step).unwrap();
    }
}

fn job(office: &Office, id: i64) -> JobView {
    jobs::read(&office.from, id).unwrap().unwrap().view
}

fn folders(office: &Office) -> Vec<(String, i64)> {
    let text = "SELECT folder, count(*) FROM article GROUP BY 1";
    all(&office.from, text, [], |row| row.try_into()).unwrap()
}
