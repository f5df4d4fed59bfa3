//! One node's records without a cluster, the calls that the tests put into them, and the worker's quick loop.

mod inspection;
mod planted;
mod reviews;

use std::collections::BTreeMap;

use rusqlite::Connection;
use serde_json::{Value, json};
use tandem_center::directory::Role;
use tandem_center::record::{Segment, SegmentKind};
use tandem_center::{
    AgentId, CallId, CallResult, Cause, Cdr, Direction, Millis, NodeId, Party, QueueId, Record,
    RecordingId, Side,
};
use tandem_cluster::records::Records;
use tandem_conversations::Conversations;
use tandem_protocol::error::ErrorBody;
use tandem_protocol::scope::Scope;
use tandem_records::{Row, Sink};
use tandem_settings::config::Config;
use tandem_store::{Catalog, Rules, all, outcome, record};
use tandem_transcripts::Transcripts;
use tandem_work_orders::Orders;

use crate::Quality;
use crate::finding::{self, FindingsQuery, Inspection};
use crate::setup::QualitySetup;
use crate::worker::{Inspector, pending};

const CENTRE: &str = r#"
queue = [{ id = "support" }]
order_type = [{ id = "repair", counted_in = "days" }]
channel = [{ id = "chat", queue = "support", chat = {} }]
"#;

/// When every call begins.
const START: i64 = 1_790_000_000_000;

fn name(call: u64) -> String {
    CallId(call).to_string()
}

fn talk(agent: &str, from: u64, to: u64) -> Segment {
    let [began, ended] = [from, to].map(|second| Millis(START as u64 + second * 1_000));
    let kind = SegmentKind::Talk(AgentId::parse(agent).ok());
    Segment { kind, began, ended: Some(ended), held_ms: 0, rang_ms: 0 }
}

/// A recorded call of a minute in the queue `support`.
fn call(number: u64, agent: &str) -> Cdr {
    let arrived = Millis(START as u64);
    Cdr {
        call: CallId(number),
        direction: Direction::Inbound,
        from: Party { number: format!("0100{number}").into(), name: None },
        to: "100".into(),
        flow: None,
        queue: QueueId::parse("support").ok(),
        agent: AgentId::parse(agent).ok(),
        arrived,
        answered: Some(arrived),
        ended: arrived.plus_ms(60_000),
        wait_ms: 0,
        talk_ms: 60_000,
        hold_ms: 0,
        result: CallResult::Answered,
        ended_by: Side::Caller,
        cause: Cause::HungUp,
        status: None,
        variables: Vec::new(),
        recording: Some(RecordingId(name(number).into())),
        redirects: 0,
        node: NodeId(1),
        takeovers: 0,
        trunk: None,
        transfers: 0,
        parties: 2,
        segments: vec![talk(agent, 0, 60)],
        supervisors: Vec::new(),
    }
}

/// What Ana says between two seconds of a call, or the customer if it begins with `>`.
fn line((from, to, text): (i64, i64, &str)) -> Value {
    let (speaker, agent) =
        if text.starts_with('>') { ("customer", None) } else { ("agent", Some("ana")) };
    json!({ "from": START + from * 1_000, "to": START + to * 1_000, "speaker": speaker, "agent": agent, "text": text })
}

/// A rule for calls that is called after its check.
fn rule(check: &str, phrases: &[&str], limit: u32) -> Value {
    json!({ "name": check, "check": check, "kinds": ["call"], "phrases": phrases, "limit": limit })
}

struct Centre {
    now: i64,
    db: Connection,
    index: u64,
    records: Records,
    _folder: tempfile::TempDir,
}

impl Centre {
    fn catalog() -> Catalog {
        let (customers, learning) =
            (&tandem_customers::rows::Customers, &tandem_training::Learning);
        Catalog::of(&[
            customers,
            &Orders,
            &Conversations::WITHOUT_ADAPTERS,
            learning,
            &Transcripts,
            &Quality,
        ])
    }

    fn with(setup: Value) -> Self {
        let _folder = tempfile::tempdir().unwrap();
        let path = _folder.path().join("records.sqlite");
        let records = Records::open(&path, Box::new(Sink::new(Self::catalog()))).unwrap();
        let db = Connection::open(&path).unwrap();
        let mut centre = Self { now: START + 61_000, db, index: 0, records, _folder };
        centre.write(&Record::Agreed { version: tandem_center::version::NEWEST });
        let config = Config::parse(CENTRE, "test.toml".as_ref()).unwrap();
        let directory = config.directory(Default::default());
        let channels = tandem_conversations::setup::Setup::of(&config, &directory);
        let command = json!({ "set-up": { "setup": channels, "seen": 0, "key": "key" } });
        centre.does::<Conversations>("", command).unwrap();
        let types = tandem_work_orders::setup::Setup::of(&config, &directory);
        centre.does::<Orders>("", json!({ "set-up": { "setup": types, "seen": 0 } })).unwrap();
        centre.sets_up(setup).unwrap();
        centre
    }

    /// Replaces some lists of the settings.
    fn sets_up(&mut self, lists: Value) -> Result<i64, ErrorBody> {
        let mut setup = json!(QualitySetup::read(&self.db).unwrap());
        setup.as_object_mut().unwrap().extend(lists.as_object().unwrap().clone());
        self.does::<Quality>("sue", json!({ "set-up": setup }))
    }

    fn write(&mut self, record: &Record) {
        self.index += 1;
        self.records.write(&[(self.index, vec![Row::encode(record)])], self.index).unwrap();
    }

    /// Without a name, a node does. Those whose names begin with S are supervisors.
    fn does<S: Rules>(&mut self, who: &str, command: Value) -> Result<S::Output, ErrorBody> {
        let role = if who.starts_with('s') { Role::Supervisor } else { Role::Agent };
        let by = AgentId::parse(who).ok().map(|id| (id, role));
        self.write(&record::<S>(
            Millis(self.now as u64),
            by,
            &serde_json::from_value(command).unwrap(),
        ));
        outcome::<S>(&self.db, self.index).unwrap().unwrap()
    }

    fn ends(&mut self, cdr: Cdr) {
        self.write(&Record::Cdr(Box::new(cdr)));
    }

    fn hears(&mut self, call: u64, said: (i64, i64, &str)) {
        let live = json!({ "recording": name(call), "watchers": [], "line": line(said) });
        self.does::<Transcripts>("", json!({ "add": [live] })).unwrap();
    }

    /// The second pass over an ended call.
    fn transcribes(&mut self, call: u64, lines: &[(i64, i64, &str)]) {
        let (recording, lines) = (name(call), Vec::from_iter(lines.iter().copied().map(line)));
        self.does::<Transcripts>("", json!({ "enqueue": [recording] })).unwrap();
        self.does::<Transcripts>("", json!({ "claim": { "recording": recording } })).unwrap();
        let result = json!({ "model": "test", "lines": lines, "missed": [] });
        self.does::<Transcripts>(
            "",
            json!({ "finish": { "recording": recording, "result": result } }),
        )
        .unwrap();
    }

    /// What the quick loop would commit next. Sue and Sam supervise everybody, and Sid only himself.
    fn looks(&self) -> Vec<Inspection> {
        let scopes =
            [("sue", Scope::Everybody), ("sam", Scope::Everybody), ("sid", Scope::own("sid"))];
        let people = scopes.map(|(person, scope)| (person.to_owned(), scope)).into();
        let (inspector, due) =
            (Inspector::new(&self.db, people, self.now), pending(&self.db, false, self.now, 500));
        inspector.unwrap().batch(&self.db, due.unwrap(), &BTreeMap::new()).unwrap()
    }

    /// Inspects what is due. Gives all findings, each as its call, rule, agent, seconds and detail.
    fn inspects(&mut self) -> Vec<String> {
        self.does::<Quality>("", json!({ "inspected": self.looks() })).unwrap();
        let found =
            finding::list(&self.db, &Scope::Everybody, FindingsQuery::default(), 100).unwrap();
        let lines = found.into_iter().rev().map(|of| {
            let [from, to] = [of.evidence.from, of.evidence.to].map(|at| (at - START) / 1_000);
            let contact = of.contact.chars().last().unwrap();
            format!(
                "{contact} {} {} {from}-{to} {}",
                of.name, of.evidence.agent, of.evidence.detail
            )
            .trim()
            .to_owned()
        });
        lines.collect()
    }

    fn texts(&self, query: &str) -> Vec<String> {
        all(&self.db, query, [], |row| row.get(0)).unwrap()
    }
}
