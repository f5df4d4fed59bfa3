//! A school without a cluster: the records of a node, the log before them, and a clock that stands until it is moved.

mod articles;
mod days;
mod files;
mod import_job;
mod stress;

use rusqlite::Connection;
use serde_json::{Value, json};
use tandem_center::directory::Role;
use tandem_center::{AgentId, Millis};
use tandem_cluster::records::{Records, Rows};
use tandem_protocol::error::ErrorBody;
use tandem_records::{Row, Sink};
use tandem_store::deadlines::Deadlines;
use tandem_store::{Rules, outcome, record};

use super::command::{LearningResult, TrainingCommand};
use super::paper::{self, SittingPaper};
use super::trainee::{Files, Trainee, TraineeFile};
use super::{DAY_MS, Learning, certified};

const MINUTE: i64 = 60_000;

/// The numbers of what [`School::with`] sets up.
const BANK: i64 = 1;
const EXAM: i64 = 2;

struct School {
    now: i64,
    log: Vec<Rows>,
    from: Connection,
    records: Records,
    _folder: tempfile::TempDir,
}

fn role(person: &str) -> Role {
    match person {
        "admin" => Role::Administrator,
        "sue" | "sam" => Role::Supervisor,
        "rui" => Role::Handler,
        _ => Role::Agent,
    }
}

/// One of each kind, worth 1, 2, 1 and 4 points. What is right begins with "yes".
fn questions() -> [Value; 4] {
    [
        json!({ "kind": "one", "text": "One?", "options": ["no 1", "yes", "no 2"], "right": [1], "explanation": "Secret" }),
        json!({ "kind": "many", "text": "Many?", "options": ["yes 1", "no", "yes 2"], "right": [0, 2], "points": 2 }),
        json!({ "kind": "true-false", "text": "True?", "right": [0] }),
        json!({ "kind": "text", "text": "Why?", "points": 4, "explanation": "Secret" }),
    ]
}

/// Half of the points pass.
fn exam(more: &Value) -> Value {
    let mut exam = json!({
        "title": "Tolls", "parts": [{ "bank": BANK }], "minutes": 10, "pass_percent": 50, "attempts": 2,
        "shuffles": true, "for_all": true, "certificate": "tolls", "valid_days": 100,
    });
    exam.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    json!({ "exam": exam })
}

impl School {
    fn new() -> Self {
        let _folder = tempfile::tempdir().unwrap();
        let path = _folder.path().join("records.sqlite");
        let records = Records::open(&path, Box::new(Sink::new(catalog()))).unwrap();
        let from = Connection::open(&path).unwrap();
        Self { now: 20_000 * DAY_MS, log: Vec::new(), from, records, _folder }
    }

    /// With the four questions, and an exam of them that has these rules.
    fn with(rules: &Value) -> Self {
        let mut school = Self::new();
        school.makes(&json!({ "bank": { "title": "Tolls" } }));
        for question in questions() {
            school
                .does("sue", json!({ "do": "save-question", "bank": BANK, "question": question }));
        }
        school.makes(&exam(rules));
        school
    }

    fn enters<S: Rules>(&mut self, who: &str, entry: &S::Command) -> Result<S::Output, ErrorBody> {
        let by = AgentId::parse(who).ok().map(|id| (id, role(who)));
        let index = self.log.len() as u64 + 1;
        self.log.push((index, vec![Row::encode(&record::<S>(Millis(self.now as u64), by, entry))]));
        self.records.write(&self.log[index as usize - 1..], index).unwrap();
        outcome::<S>(&self.from, index).unwrap().unwrap()
    }

    fn tries(&mut self, who: &str, act: Value) -> Result<LearningResult, ErrorBody> {
        self.enters::<Learning>(who, &TrainingCommand::Act(serde_json::from_value(act).unwrap()))
    }

    #[track_caller]
    fn does(&mut self, who: &str, act: Value) -> i64 {
        self.tries(who, act).unwrap().number
    }

    #[track_caller]
    fn is_refused(&mut self, who: &str, act: Value, with: &str) {
        let message = self.tries(who, act).unwrap_err().message;
        assert!(message.contains(with), "{message}");
    }

    #[track_caller]
    fn makes(&mut self, thing: &Value) -> i64 {
        self.does("sue", json!({ "do": "save", "thing": thing }))
    }

    #[track_caller]
    fn starts(&mut self, who: &str) -> i64 {
        self.does(who, json!({ "do": "start", "exam": EXAM }))
    }

    /// Chooses what is right on this paper, and leaves the text empty: just enough to pass.
    fn knows(&mut self, who: &str, sitting: i64) {
        for (place, question) in self.paper(who, sitting).questions.iter().enumerate().take(3) {
            let is_yes = |at: &usize| {
                question.options.get(*at).map_or(place == 2 && *at == 0, |of| of.starts_with("yes"))
            };
            let answer = json!({ "order": 1, "chosen": (0..3).filter(is_yes).collect::<Vec<_>>() });
            self.does(who, answers(sitting, place, &answer));
        }
    }

    fn sits(&mut self, who: &str, knows: bool) -> i64 {
        let sitting = self.starts(who);
        if knows {
            self.knows(who, sitting);
        }
        self.does(who, json!({ "do": "hand-in", "sitting": sitting }))
    }

    /// Answers how many deadlines fired.
    fn waits(&mut self, ms: i64) -> usize {
        self.now += ms;
        self.enters::<Deadlines>("", &()).unwrap()
    }

    fn paper(&self, who: &str, sitting: i64) -> SittingPaper {
        paper::read(&self.from, (who, role(who).into()), sitting).unwrap().unwrap()
    }

    fn file(&self, who: &str) -> TraineeFile {
        let trainee = Trainee { person: who.into(), name: who.into(), role: role(who).into() };
        Files::new(&self.from, self.now).unwrap().file(trainee).unwrap()
    }

    fn certified(&self) -> Value {
        json!(certified(&self.from).unwrap())
    }
}

fn answers(sitting: i64, place: usize, answer: &Value) -> Value {
    json!({ "do": "answer", "sitting": sitting, "place": place, "answer": answer })
}

fn marks(sitting: i64, place: usize, points: f64) -> Value {
    json!({ "do": "mark", "sitting": sitting, "marks": [{ "place": place, "points": points, "comment": "Short." }] })
}

/// This feature, and those that it reads.
pub(crate) fn catalog() -> tandem_store::Catalog {
    tandem_store::Catalog::of(&[&tandem_knowledge::Knowledge, &Learning])
}
