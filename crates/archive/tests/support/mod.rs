//! The rows of one node with a log of its own, and varied calls for them.

use std::sync::{Arc, Mutex};

use tandem_archive::{Bodies, Log, Mover, Selection};
use tandem_center::record::{Disposition, Ended, Score, Segment, SegmentKind};
use tandem_center::timeline::{Timeline, What};
use tandem_center::{
    AgentId, CallId, CallResult, Cause, Cdr, DialFailure, Direction, FailureReason, Millis, NodeId,
    Party, QueueId, Record, RecordingId, Side,
};
use tandem_cluster::records::Records;
use tandem_postgres_address::Target;
use tandem_records::archive::{ArchiveCommand, ArchiveReader, ArchiveRules};
use tandem_records::{Row, Sink};
use tandem_store::{Catalog, Reader};

pub(crate) const NOON: u64 = 1_763_985_600_000;

pub(crate) struct Node {
    _folder: tempfile::TempDir,
    pub(crate) target: Target,
    pub(crate) reader: Reader,
    records: Mutex<Records>,
    /// What gets into the log just before the next move.
    pub(crate) meanwhile: Mutex<Vec<Record>>,
}

impl Log for Node {
    async fn commit(&self, command: ArchiveCommand) -> anyhow::Result<()> {
        if matches!(command, ArchiveCommand::Move(_)) {
            self.write(&std::mem::take(&mut *self.meanwhile.lock().unwrap()));
        }
        let index =
            self.write(&[tandem_store::record::<ArchiveRules>(Millis(NOON), None, &command)]);
        Ok(tandem_store::outcome::<ArchiveRules>(&self.reader.connect()?, index)?.unwrap()?)
    }
}

impl Node {
    pub(crate) fn new(address: String, catalog: Catalog) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let reader = Reader::new(&folder.path().join("records.sqlite"));
        let records =
            Mutex::new(Records::open(reader.file(), Box::new(Sink::new(catalog))).unwrap());
        let target = Target { address, password: None, authority: None };
        let node = Self { _folder: folder, target, reader, records, meanwhile: Mutex::default() };
        node.write(&[Record::Agreed { version: 6 }]);
        node
    }

    /// Each record is an entry of the log. Returns the index of the last.
    pub(crate) fn write(&self, new: &[Record]) -> u64 {
        let mut records = self.records.lock().unwrap();
        let (first, last) = (records.applied() + 1, records.applied() + new.len() as u64);
        let rows =
            Vec::from_iter((first..).zip(new).map(|(index, of)| (index, vec![Row::encode(of)])));
        records.write(&rows, last).unwrap();
        last
    }

    pub(crate) fn archive(&self) -> ArchiveReader {
        ArchiveReader::new(Arc::new(Bodies::new(self.target.clone())))
    }

    pub(crate) async fn mover(&self) -> Mover<'_, Self> {
        Mover::open(&self.target, &self.reader, self).await.unwrap()
    }

    /// Moves the calls that arrived before call `number`, except those that a feature needs.
    pub(crate) async fn move_before(
        &self,
        number: u64,
        is_needed: fn(&str) -> bool,
    ) -> anyhow::Result<()> {
        let selection = Selection { before: arrival(number).0.cast_signed(), copied: i64::MAX };
        let (mut mover, mut next) = (self.mover().await, Some(Default::default()));
        while let Some(after) = next {
            next = mover.move_some(after, selection, move |_, call| Ok(is_needed(call))).await?;
        }
        Ok(())
    }
}

/// Two calls share each minute.
pub(crate) fn arrival(number: u64) -> Millis {
    Millis(NOON + number / 2 * 60_000)
}

pub(crate) fn note(number: u64, agent: &str, disposition: &str, note: &str) -> Record {
    Record::Disposition(Disposition {
        call: CallId(number),
        agent: AgentId::parse(agent).unwrap(),
        queue: None,
        disposition: disposition.into(),
        note: Some(note.into()),
        at: arrival(number),
    })
}

fn segments(number: u64) -> Vec<Segment> {
    let queue = |name| SegmentKind::Queue(QueueId::parse(name).unwrap());
    let talk = |name| SegmentKind::Talk(AgentId::parse(name).ok());
    let kinds = match number % 4 {
        0 => vec![queue("sales"), talk("ana")],
        1 => vec![queue("sales"), talk("ana"), queue("help"), talk("ben")],
        2 => vec![queue("help")],
        _ => vec![talk("anabel")],
    };
    let segment = |(place, kind): (u64, SegmentKind)| {
        let began = arrival(number).plus_ms(place * 10_000);
        Segment { kind, began, ended: Some(began.plus_ms(10_000)), held_ms: 0, rang_ms: 0 }
    };
    (0..).zip(kinds).map(segment).collect()
}

/// The records of a call with this customer's number. Every fourth was dialled, and every third is recorded.
pub(crate) fn call(number: u64, customer: &str) -> Vec<Record> {
    let (call, arrived, segments) = (CallId(number), arrival(number), segments(number));
    let kind = number as usize % 4;
    let agent = [Some("ana"), Some("ben"), None, Some("anabel")][kind]
        .map(|of| AgentId::parse(of).unwrap());
    let queue = [Some("sales"), Some("help"), Some("help"), None][kind]
        .map(|of| QueueId::parse(of).unwrap());
    let (from, to) = if kind == 3 { ("4000", customer) } else { (customer, "4000") };
    let cdr = Cdr {
        supervisors: Vec::new(),
        call,
        direction: if kind == 3 { Direction::Outbound } else { Direction::Inbound },
        from: Party { number: from.into(), name: (kind != 3).then(|| "Zelda 王".into()) },
        to: to.into(),
        flow: None,
        queue: queue.clone(),
        agent: agent.clone(),
        arrived,
        answered: Some(arrived),
        ended: arrived.plus_ms(segments.len() as u64 * 10_000),
        wait_ms: [10_000, 20_000, 10_000, 0][kind],
        talk_ms: [10_000, 20_000, 0, 10_000][kind],
        hold_ms: 0,
        result: if kind == 2 { CallResult::Abandoned } else { CallResult::Answered },
        ended_by: Side::Caller,
        cause: Cause::HungUp,
        status: None,
        variables: vec![("name".into(), "Zelda".into())],
        recording: number.is_multiple_of(3).then(|| RecordingId(call.to_string().into())),
        redirects: 0,
        node: NodeId(1),
        takeovers: 0,
        trunk: (kind == 3).then(|| "main".into()),
        transfers: (kind == 1).into(),
        parties: 2,
        segments,
    };
    let failure = DialFailure {
        reason: FailureReason::Busy,
        sip_status: Some(486),
        q850_cause: None,
        rang: true,
    };
    let mut ended =
        Ended { call, timeline: Timeline::default(), failure: (kind == 3).then_some(failure) };
    ended.timeline.note(arrived, What::SentOn { to: customer.into() });
    let mut records = vec![Record::Cdr(Box::new(cdr)), Record::Timeline(Box::new(ended))];
    if kind < 2 {
        records.extend([
            note(number, "ana", "open", "first"),
            note(number, "ana", "sold", "Zelda buys"),
        ]);
    }
    if kind == 1 {
        let (question, score) = ("solved".into(), (number % 11) as u8);
        records.push(note(number, "ben", "solved", "Zelda is content"));
        records.push(Record::Score(Score {
            call,
            queue,
            agent,
            question,
            score,
            scale: None,
            at: arrived,
        }));
    }
    records
}
