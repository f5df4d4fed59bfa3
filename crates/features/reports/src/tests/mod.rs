//! One node's records without a cluster, and the contacts that the tests put into them.

mod calls;
mod copy;
mod days;
mod days_of_chats;
mod days_script;
mod figures;
mod mailing;
mod people_and_trends;
mod staff;
mod sums;

use rusqlite::Connection;
use serde_json::{Value, json};
use tandem_api::auth::staff::{Staff, StaffMember};
use tandem_api::data::records::read_zone;
use tandem_center::directory::Role;
use tandem_center::record::{Disposition, Score, Segment, SegmentKind, Stint};
use tandem_center::{
    AgentId, AgentState, CallId, CallResult, Cause, Cdr, Direction, Millis, NodeId, Party, QueueId,
    Record, Side,
};
use tandem_cluster::records::Records;
use tandem_conversations::Conversations;
use tandem_protocol::error::ErrorBody;
use tandem_protocol::scope::{Scope, Supervised};
use tandem_records::{Row, Sink};
use tandem_settings::config::Config;
use tandem_store::bus::Event;
use tandem_store::interaction::Source;
use tandem_store::{Catalog, Rules, all, outcome, record};
use tandem_work_orders::Orders;

use crate::asker::Asker;
use crate::definition::ReportDefinition;
use crate::run::ReportResult;
use crate::teams::TeamChanges;
use crate::{DAY_MS, Reports};

const CENTRE: &str = r#"
queue = [{ id = "support" }, { id = "billing" }]
team = [{ id = "day", lead = "sue" }]
agent = [{ id = "sue", role = "supervisor", password = "sue" }]
calendar = [{ name = "late", zone = "Asia/Shanghai", hours = { mon-sun = ["16:15-22:15"] } }]
order_type = [
  { id = "repair", counted_in = "days", calendar = "late", field = [{ id = "brand" }, { id = "area" }] },
  { id = "complaint", counted_in = "days", confidential = true, field = [{ id = "brand" }, { id = "topic", holds = "choice", values = ["Fares"] }] },
]
[[channel]]
id = "chat"
queue = "support"
chat = {}
[[channel]]
id = "mail"
queue = "support"
secret = "password"
mail = { address = "help@example.org", imap_host = "localhost", smtp_host = "localhost" }
"#;

/// Monday, 2 March 2026, at midnight in UTC.
const MONDAY: i64 = 1_772_409_600_000;

fn ms(time: &str) -> i64 {
    time.parse::<jiff::Timestamp>().unwrap().as_millisecond()
}

/// A call that waited 10 s. With an agent it has a minute of talk, and without one it was abandoned.
fn call(number: u64, at: i64, queue: &str, agent: &str) -> Cdr {
    let (arrived, agent) = (Millis(at as u64), AgentId::parse(agent).ok());
    Cdr {
        call: CallId(number),
        direction: Direction::Inbound,
        from: Party { number: format!("0100{number}").into(), name: None },
        to: "100".into(),
        flow: None,
        queue: QueueId::parse(queue).ok(),
        arrived,
        answered: Some(arrived),
        ended: arrived.plus_ms(70_000),
        wait_ms: 10_000,
        talk_ms: if agent.is_some() { 60_000 } else { 0 },
        hold_ms: 0,
        result: if agent.is_some() { CallResult::Answered } else { CallResult::Abandoned },
        agent,
        ended_by: Side::Caller,
        cause: Cause::HungUp,
        status: None,
        variables: Vec::new(),
        recording: None,
        redirects: 0,
        node: NodeId(1),
        takeovers: 0,
        trunk: None,
        transfers: 0,
        parties: 2,
        segments: Vec::new(),
        supervisors: Vec::new(),
    }
}

/// A call without segments gets those that its times imply.
fn ended(mut cdr: Cdr) -> Record {
    if cdr.segments.is_empty() {
        let wait = cdr.queue.clone().map(|queue| (SegmentKind::Queue(queue), cdr.wait_ms));
        let talk = cdr.agent.clone().map(|agent| (SegmentKind::Talk(Some(agent)), cdr.talk_ms));
        cdr.ended = cdr.arrived;
        wait.into_iter().chain(talk).for_each(|(kind, ms)| goes_on(&mut cdr, kind, ms));
    }
    Record::Cdr(Box::new(cdr))
}

/// Adds a segment to a call.
fn goes_on(cdr: &mut Cdr, kind: SegmentKind, ms: u64) {
    let began = cdr.ended;
    cdr.ended = began.plus_ms(ms);
    cdr.segments.push(Segment { kind, began, ended: Some(cdr.ended), held_ms: 0, rang_ms: 0 });
}

fn stint(agent: &str, state: AgentState, began: Millis, ms: u64) -> Record {
    Record::Stint(Box::new(Stint {
        agent: AgentId::parse(agent).unwrap(),
        state,
        began,
        ended: began.plus_ms(ms),
    }))
}

fn disposed(call: u64, result: &str) -> Record {
    let (call, agent) = (CallId(call), AgentId::parse("ana").unwrap());
    let disposition = result.into();
    Record::Disposition(Disposition {
        call,
        agent,
        queue: None,
        disposition,
        note: None,
        at: Millis(1),
    })
}

fn rated(call: u64, question: &str, score: u8) -> Record {
    let (call, question) = (CallId(call), question.into());
    Record::Score(Score {
        call,
        queue: None,
        agent: None,
        question,
        score,
        at: Millis(1),
        scale: None,
    })
}

/// Somebody who sees everything. Ana and Ben are in the team `day`, Cy is in `night`, and Di is in none.
fn asker(zone: &str) -> Asker {
    let teams = [("ana", Some("day")), ("ben", Some("day")), ("cy", Some("night")), ("di", None)];
    let people = teams.map(|(id, team)| StaffMember {
        id: id.to_owned(),
        name: id.to_uppercase(),
        team: team.map(str::to_owned),
        role: Role::Agent.into(),
        queues: Vec::new(),
    });
    let staff = Staff { people: people.into(), ..Staff::default() };
    let (scope, zone) = (Scope::Everybody, read_zone(Some(zone)).unwrap());
    Asker::new(scope, staff, zone, MONDAY + 1_000 * DAY_MS)
}

/// Sue, who leads the team `day`.
fn lead(asker: Asker) -> Asker {
    let members = asker.staff.people.iter().filter(|of| of.team.as_deref() == Some("day"));
    let agents = members.map(|of| of.id.clone()).chain(["sue".to_owned()]).collect();
    let scope = Scope::Only(Supervised { agents, ..Supervised::default() });
    Asker { scope, ..asker }
        .supervising("sue", &Config::parse(CENTRE, "test.toml".as_ref()).unwrap())
}

fn definition(report: Value) -> ReportDefinition {
    serde_json::from_value(report).unwrap()
}

struct Centre {
    now: i64,
    db: Connection,
    index: u64,
    records: Records,
    _folder: tempfile::TempDir,
}

impl Centre {
    fn new() -> Self {
        Self::at_version(tandem_center::version::NEWEST)
    }

    fn catalog() -> Catalog {
        Catalog::of(&[
            &tandem_customers::rows::Customers,
            &Orders,
            &Conversations::WITHOUT_ADAPTERS,
            &tandem_training::Learning,
            &tandem_campaigns::Campaigns,
            &tandem_transcripts::Transcripts,
            &tandem_quality::Quality,
            &tandem_workforce::Workforce,
            &Reports,
        ])
    }

    /// For rows that a test has written past their feature.
    fn recounts(&self, source: Source, id: &str) {
        Self::catalog()
            .emit(
                &self.db,
                (self.index as i64, self.now),
                &[Event::InteractionChanged { source, id }],
            )
            .unwrap();
    }

    fn at_version(version: u8) -> Self {
        let catalog = Self::catalog();
        let _folder = tempfile::tempdir().unwrap();
        let path = _folder.path().join("records.sqlite");
        let records = Records::open(&path, Box::new(Sink::new(catalog))).unwrap();
        let db = Connection::open(&path).unwrap();
        db.execute_batch("PRAGMA synchronous = OFF").unwrap();
        let mut centre = Self { now: MONDAY, db, index: 0, records, _folder };
        centre.write([Record::Agreed { version }]);
        let config = Config::parse(CENTRE, "test.toml".as_ref()).unwrap();
        let directory = config.directory(Default::default());
        let setup = tandem_conversations::setup::Setup::of(&config, &directory);
        let command = json!({ "set-up": { "setup": setup, "seen": 0, "key": "key" } });
        centre.does::<Conversations>("", command).unwrap();
        let setup = tandem_work_orders::setup::Setup::of(&config, &directory);
        centre.does::<Orders>("", json!({ "set-up": { "setup": setup, "seen": 0 } })).unwrap();
        centre.has_staff(asker("UTC").staff);
        centre
    }

    fn has_staff(&mut self, staff: Staff) {
        if let Some(changes) = TeamChanges::of(&self.db, staff, self.index as i64).unwrap() {
            self.does::<Reports>("", json!({ "set-teams": changes })).unwrap();
        }
    }

    fn write(&mut self, records: impl IntoIterator<Item = Record>) {
        let rows = records.into_iter().zip(self.index + 1..);
        let rows = Vec::from_iter(rows.map(|(record, index)| (index, vec![Row::encode(&record)])));
        self.index += rows.len() as u64;
        self.records.write(&rows, self.index).unwrap();
    }

    /// Without a name, a node does. Sue and Sam are supervisors.
    fn does<S: Rules>(&mut self, who: &str, command: Value) -> Result<S::Output, ErrorBody> {
        let role = match who {
            "root" => Role::Administrator,
            "sue" | "sam" => Role::Supervisor,
            _ => Role::Agent,
        };
        let by = AgentId::parse(who).ok().map(|id| (id, role));
        let command = serde_json::from_value(command).unwrap();
        self.write([record::<S>(Millis(self.now as u64), by, &command)]);
        outcome::<S>(&self.db, self.index).unwrap().unwrap()
    }

    /// A visitor writes, and this is the number of their conversation.
    fn chats(&mut self, from: &str, text: &str) -> i64 {
        let message =
            json!({ "message": { "id": self.index.to_string(), "from": from, "text": text } });
        let command = json!({ "hear": { "channel": "chat", "news": [message] } });
        self.does::<Conversations>("", command).unwrap().number
    }

    fn acts(&mut self, who: &str, number: i64, mut act: Value) {
        act["seen"] = i32::MAX.into();
        self.does::<Conversations>(who, json!({ "act": { "number": number, "act": act } }))
            .unwrap();
    }

    fn opens(&mut self, who: &str, order: Value) -> i64 {
        let command = json!({ "open": { "source": "desk", "order": order } });
        self.does::<Orders>(who, command).unwrap().number
    }

    fn reviews(
        &self,
        (kind, contact): (&str, &str),
        agent: &str,
        score: f64,
        is_calibration: bool,
    ) {
        let text = "INSERT INTO quality_review VALUES (NULL, ?1, ?2, ?3, '', ?4, 'sue', 'scored', ?5, ?6, '{}')";
        self.db.execute(text, (kind, contact, agent, self.now, is_calibration, score)).unwrap();
        self.recounts(if kind == "call" { Source::Call } else { Source::Conversation }, contact);
    }

    /// Each row as its values with spaces between them.
    fn lines(&self, query: &str) -> Vec<String> {
        let line = |row: &rusqlite::Row<'_>| {
            let values = (0..row.as_ref().column_count()).map(|at| {
                row.get(at)
                    .or(row.get(at).map(|number: i64| number.to_string()))
                    .unwrap_or_default()
            });
            Ok(Vec::<String>::from_iter(values).join(" "))
        };
        all(&self.db, query, [], line).unwrap()
    }

    /// Of Monday in UTC.
    fn report(&self, report: Value) -> ReportResult {
        asker("UTC").run(&self.db, &definition(report), (MONDAY, MONDAY + DAY_MS)).unwrap().unwrap()
    }
}
