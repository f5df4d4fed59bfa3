//! A past with rows in every table, written into the records of several nodes as their logs do it.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use serde_json::json;
use tandem_campaigns::Campaigns;
use tandem_campaigns::attempts::Attempts;
use tandem_center::dialer::{AttemptEvent, AttemptOutcome, AttemptRecord};
use tandem_center::directory::Role;
use tandem_center::publication::{Revision, Written};
use tandem_center::record::{
    Disposition, Ended, Forced, Handled, Message, Score, Segment, SegmentKind, Stint,
};
use tandem_center::recordings::{Access, Action};
use tandem_center::timeline::{Timeline, What};
use tandem_center::{
    AgentId, AgentState, CallId, CallResult, Cause, Cdr, CustomerId, DialFailure, Direction,
    FailureReason, Millis, NodeId, Party, QueueId, Record, RecordingId, Side,
};
use tandem_cluster::records::{Records, Rows};
use tandem_conversations::Conversations;
use tandem_customers::command::{Channel, Contact, Customer, Edit, Reading};
use tandem_customers::rows::Customers;
use tandem_records::{Row, Sink};
use tandem_store::record;
use tandem_work_orders::Orders;

const NOON: u64 = 1_763_985_600_000;

/// The records of nodes, equal as far as each has the log.
pub(crate) struct Past {
    pub(crate) files: Vec<PathBuf>,
    records: Vec<Records>,
    at: u64,
}

impl Past {
    pub(crate) fn new(folder: &Path, nodes: usize) -> Self {
        let files: Vec<_> = (1..=nodes).map(|id| folder.join(format!("{id}.sqlite"))).collect();
        let open = |file: &PathBuf| {
            Records::open(
                file,
                Box::new(Sink::new(tandem_store::Catalog::of(&[
                    &Customers,
                    &Orders,
                    &Conversations::WITHOUT_ADAPTERS,
                    &Campaigns,
                ]))),
            )
            .unwrap()
        };
        let records = files.iter().map(open).collect();
        Self { files, records, at: 0 }
    }

    /// So many more calls, each with all that may come with one.
    pub(crate) fn go_on(&mut self, calls: u64) {
        let mut rows: Vec<Rows> = Vec::new();
        for call in self.at + 1..=self.at + calls {
            // Several rows of one place in the log, and many places.
            let records = of_call(call);
            for (step, some) in (1..).zip(records.chunks(3)) {
                rows.push((call * 10 + step, some.iter().map(Row::encode).collect()));
            }
        }
        self.at += calls;
        for records in &mut self.records {
            records.write(&rows, self.at * 10 + 9).unwrap();
        }
    }

    /// The first node takes the records of the second.
    pub(crate) fn repair(&mut self) {
        let copy = self.files[0].with_extension("copy");
        let good = rusqlite::Connection::open(&self.files[1]).unwrap();
        good.execute("VACUUM INTO ?1", [copy.to_str().unwrap()]).unwrap();
        self.records[0].repair(&copy).unwrap();
    }

    /// Customer 1 wants to be forgotten, and message 1 was heard.
    pub(crate) fn settle(&mut self) {
        let at = Millis(NOON + self.at * 1_000);
        let remove = Edit::Remove { customer: CustomerId(10), over: 103 };
        let records = [
            record::<Customers>(at, Some((agent("boss"), Role::Administrator)), &remove),
            Record::Handled(Handled { message: message(10), by: Some(agent("ana")), at }),
        ];
        self.write(&records);
    }

    /// Everything is too old to be kept.
    pub(crate) fn expire(&mut self) {
        let all = tandem_center::record::Period { from: Millis(0), before: Millis(2 * NOON) };
        self.write(&[Record::Agreed { version: 4 }, Record::Expired(all)]);
    }

    pub(crate) fn write(&mut self, records: &[Record]) {
        self.at += 1;
        let index = self.at * 10;
        let rows = [(index, records.iter().map(Row::encode).collect::<Vec<_>>())];
        self.records.iter_mut().for_each(|records| records.write(&rows, index + 9).unwrap());
    }
}

fn agent(name: &str) -> AgentId {
    AgentId::parse(name).unwrap()
}

fn queue() -> QueueId {
    QueueId::parse("sales").unwrap()
}

fn message(call: u64) -> RecordingId {
    RecordingId(format!("{}-1", CallId(call)).into())
}

/// Every third call failed.
fn ending(number: u64, at: Millis) -> Ended {
    let mut ended = Ended { call: CallId(number), timeline: Timeline::default(), failure: None };
    if number.is_multiple_of(3) {
        let reason = FailureReason::Busy;
        let failure =
            DialFailure { reason, sip_status: Some(503), q850_cause: Some(17), rang: true };
        let (by, cause, result) = (Side::Called, Cause::Refused { status: 486 }, CallResult::Busy);
        ended.failure = Some(failure);
        ended.timeline.note(at, What::DialFailed { failure });
        ended.timeline.note(at, What::Ended { by, cause, result });
    }
    ended
}

fn of_call(number: u64) -> Vec<Record> {
    let (call, at) = (CallId(number), Millis(NOON + number * 1_000));
    let who = agent(["ana", "ben"][number as usize % 2]);
    let party = Party { number: format!("0100{number}").into(), name: Some("Zoë 王\0".into()) };
    let cdr = cdr(number, at, &who, party.clone());
    let state = AgentState::Talking { since: at, call };
    let ended = Millis(at.0 + 7_001);
    let mut all = vec![
        Record::Cdr(Box::new(cdr)),
        Record::Timeline(Box::new(ending(number, at))),
        Record::Stint(Box::new(Stint { agent: who.clone(), state, began: at, ended })),
        Record::Disposition(Disposition {
            call,
            agent: who.clone(),
            queue: Some(queue()),
            disposition: "sold".into(),
            note: Some("a \"note\"\nof \\u0000 two lines".into()),
            at,
        }),
    ];
    if number.is_multiple_of(10) {
        all.extend(attempt(number, at));
        all.extend(now_and_then(number, at, &who, party));
    }
    all
}

fn cdr(number: u64, arrived: Millis, who: &AgentId, from: Party) -> Cdr {
    let later = |ms: u64| Some(Millis(arrived.0 + ms));
    let part = |kind, from: u64, to: u64| Segment {
        kind,
        began: Millis(arrived.0 + from),
        ended: later(to),
        held_ms: 0,
        rang_ms: 5,
    };
    Cdr {
        supervisors: Vec::new(),
        call: CallId(number),
        direction: Direction::Inbound,
        from,
        to: "sales".into(),
        flow: None,
        queue: Some(queue()),
        agent: Some(who.clone()),
        arrived,
        answered: later(1),
        ended: Millis(arrived.0 + 7_001),
        wait_ms: 2_000,
        talk_ms: 5_001,
        hold_ms: 0,
        result: CallResult::Answered,
        ended_by: Side::Caller,
        cause: Cause::HungUp,
        status: None,
        variables: vec![("language".into(), "de\0".into())],
        recording: Some(RecordingId(CallId(number).to_string().into())),
        redirects: 0,
        node: NodeId(1),
        takeovers: 0,
        trunk: None,
        transfers: 0,
        parties: 2,
        segments: vec![
            part(SegmentKind::Queue(queue()), 0, 2_000),
            part(SegmentKind::Talk(Some(who.clone())), 2_000, 7_001),
        ],
    }
}

fn now_and_then(number: u64, at: Millis, who: &AgentId, from: Party) -> Vec<Record> {
    let call = CallId(number);
    let score = |call, score| {
        let question = "friendly".into();
        Record::Score(Score { call, queue: None, agent: None, question, score, at, scale: None })
    };
    let customer = Customer {
        id: CustomerId(number),
        account: Some(format!("A{number}")),
        name: "Zoë".into(),
        contacts: vec![Contact { channel: Channel::Phone, address: "+49301".into() }],
        address: None,
        class: Some("gold".into()),
        fields: BTreeMap::from([("born".into(), "1970".into())]),
        note: None,
    };
    let of_orders = |entry| record::<Orders>(at, None, &serde_json::from_value(entry).unwrap());
    let setup =
        json!({ "types": [{ "id": "fault" }], "units": [], "partners": {}, "calendars": {} });
    let edited = |edit| record::<Customers>(at, Some((who.clone(), Role::Agent)), &edit);
    let recording = Some(RecordingId(CallId(number - 5).to_string().into()));
    vec![
        score(call, 7),
        // Written anew, over an answer that may be copied already.
        score(CallId(number.max(20) - 10), 3),
        edited(Edit::Put { customer, over: 0 }),
        edited(Edit::Read { how: Reading::Search, question: "zoë".into() }),
        Record::Access(Box::new(Access {
            at,
            by: None,
            from: "".into(),
            action: Action::Delete,
            refused: false,
            recording,
            detail: "retention rule 1: 30 days".into(),
        })),
        Record::Forced(Box::new(Forced { agent: who.clone(), by: agent("boss"), state: None, at })),
        Record::Message(Box::new(Message {
            id: message(number),
            call,
            queue: queue(),
            from,
            left: at,
            length_ms: 9,
        })),
        Record::Published(Box::new(Revision {
            at,
            by: agent("boss"),
            note: "why".into(),
            text: Written("".into()),
            flows: BTreeMap::from([("main".into(), "title = \"x\"".into())]),
        })),
        of_orders(json!({ "set-up": { "seen": 0, "setup": setup } })),
        of_orders(
            json!({ "open": { "source": "flow", "order": { "type": "fault", "text": "停水" } } }),
        ),
    ]
    .into_iter()
    .chain(chat(at))
    .collect()
}

/// Starts an attempt, and ends the one before, which may be copied already.
fn attempt(number: u64, at: Millis) -> [Record; 2] {
    let started = AttemptEvent::Started {
        call: CallId(number),
        campaign: 1,
        lead: number as i64,
        number: format!("0100{number}").into(),
        caller_id: "555000".into(),
        agent: None,
    };
    let ended = AttemptEvent::Ended(Box::new(AttemptRecord {
        call: CallId(number - 10),
        outcome: AttemptOutcome::Reached,
        abandoned: false,
        rang: true,
        answered: Some(at),
        greeted: Some(at),
        connected: None,
        ended: at,
        talk_ms: 0,
        agent: None,
        sip_status: None,
        variables: vec![("answer_score".into(), "1".into())],
    }));
    [started, ended].map(|event| record::<Attempts>(at, None, &vec![event]))
}

fn chat(at: Millis) -> [Record; 2] {
    let (setup, message) = (
        json!({ "channel chat": r#"{"id":"chat"}"# }),
        json!({ "id": at.0.to_string(), "text": "停水" }),
    );
    [
        json!({ "set-up": { "seen": 0, "key": "", "setup": setup } }),
        json!({ "hear": { "channel": "chat", "news": [{ "message": message }] } }),
    ]
    .map(|entry| record::<Conversations>(at, None, &serde_json::from_value(entry).unwrap()))
}
