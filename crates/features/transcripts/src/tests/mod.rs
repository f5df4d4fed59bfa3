//! One node's records without a cluster, and what the tests put into them.

mod second_pass;
mod storing;
mod summary;

use rusqlite::Connection;
use tandem_center::record::{Message, Segment, SegmentKind};
use tandem_center::recordings::{Access, Action};
use tandem_center::{
    AgentId, CallId, CallResult, Cause, Cdr, Direction, Millis, NodeId, Party, QueueId, Record,
    RecordingId, Side,
};
use tandem_cluster::records::Records;
use tandem_protocol::error::ErrorBody;
use tandem_records::{Row, Sink};
use tandem_store::{Catalog, outcome, record};

use crate::Transcripts;
use crate::rules::{Command, LiveLine};
use crate::transcript::{Line, Speaker, Transcript};

const START: i64 = 1_790_000_000_000;

fn name(call: u64) -> String {
    CallId(call).to_string()
}

fn line(second: i64, speaker: Speaker, text: &str) -> Line {
    let (from, agent) = (START + second * 1_000, (speaker == Speaker::Agent).then(|| "ana".into()));
    Line { from, to: from + 900, speaker, agent, text: text.to_owned(), gap: None }
}

fn segment(kind: SegmentKind, second: u64) -> Segment {
    let began = Millis(START as u64 + second * 1_000);
    Segment { kind, began, ended: Some(began.plus_ms(1_000)), held_ms: 0, rang_ms: 0 }
}

fn talk(agent: &str, second: u64) -> Segment {
    segment(SegmentKind::Talk(AgentId::parse(agent).ok()), second)
}

/// A recorded call from `0100` and its number, which this agent took in this queue.
fn cdr(call: u64, queue: &str, agent: &str) -> Cdr {
    let (arrived, queue) = (Millis(START as u64), QueueId::parse(queue).unwrap());
    Cdr {
        call: CallId(call),
        direction: Direction::Inbound,
        from: Party { number: format!("0100{call}").into(), name: None },
        to: "100".into(),
        flow: None,
        queue: Some(queue.clone()),
        agent: AgentId::parse(agent).ok(),
        arrived,
        answered: Some(arrived),
        ended: arrived.plus_ms(83_000),
        wait_ms: 0,
        talk_ms: 83_000,
        hold_ms: 0,
        result: CallResult::Answered,
        ended_by: Side::Caller,
        cause: Cause::HungUp,
        status: None,
        variables: Vec::new(),
        recording: Some(RecordingId(name(call).into())),
        redirects: 0,
        node: NodeId(1),
        takeovers: 0,
        trunk: None,
        transfers: 0,
        parties: 2,
        segments: vec![segment(SegmentKind::Queue(queue), 0), talk(agent, 0)],
        supervisors: Vec::new(),
    }
}

struct Centre {
    now: i64,
    db: Connection,
    index: u64,
    records: Records,
    folder: tempfile::TempDir,
}

impl Centre {
    fn catalog() -> Catalog {
        Catalog::of(&[&Transcripts])
    }

    fn new() -> Self {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("records.sqlite");
        let records = Records::open(&path, Box::new(Sink::new(Self::catalog()))).unwrap();
        let db = Connection::open(&path).unwrap();
        let mut centre = Self { now: START + 100_000, db, index: 0, records, folder };
        centre.write(&Record::Agreed { version: tandem_center::version::NEWEST });
        centre
    }

    fn write(&mut self, record: &Record) {
        self.index += 1;
        self.records.write(&[(self.index, vec![Row::encode(record)])], self.index).unwrap();
    }

    fn run(&mut self, command: Command) -> Result<Option<u32>, ErrorBody> {
        self.write(&record::<Transcripts>(Millis(self.now as u64), None, &command));
        outcome::<Transcripts>(&self.db, self.index).unwrap().unwrap()
    }

    fn hears(&mut self, recording: &str, lines: &[Line]) {
        let live = |line: &Line| LiveLine {
            recording: recording.to_owned(),
            watchers: ["ana".to_owned()].into(),
            line: line.clone(),
        };
        self.run(Command::Add(lines.iter().map(live).collect())).unwrap();
    }

    fn ends(&mut self, cdr: Cdr) {
        self.write(&Record::Cdr(Box::new(cdr)));
    }

    /// Returns the name of its recording.
    fn takes_voicemail(&mut self, call: u64, queue: &str) -> String {
        let id = format!("{}-1", name(call));
        self.write(&Record::Message(Box::new(Message {
            id: RecordingId(id.as_str().into()),
            call: CallId(call),
            queue: QueueId::parse(queue).unwrap(),
            from: Party { number: format!("0100{call}").into(), name: None },
            left: Millis(START as u64 + 90_000),
            length_ms: 5_000,
        })));
        id
    }

    fn deletes(&mut self, recording: &str) {
        self.write(&Record::Access(Box::new(Access {
            at: Millis(self.now as u64),
            by: None,
            from: "".into(),
            action: Action::Delete,
            refused: false,
            recording: Some(RecordingId(recording.into())),
            detail: "".into(),
        })));
    }

    fn claims(&mut self, recording: &str) -> Option<u32> {
        self.run(Command::Claim { recording: recording.to_owned() }).unwrap()
    }

    fn read(&self, recording: &str) -> Transcript {
        Transcript::read(&self.db, recording).unwrap()
    }

    fn texts(&self, recording: &str) -> Vec<String> {
        self.read(recording).lines.into_iter().map(|line| line.gap.unwrap_or(line.text)).collect()
    }
}
