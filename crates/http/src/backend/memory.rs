//! A backend without a cluster: one centre, in memory, on a clock that its owner moves.
//!
//! For tests and trials of API clients. Commands are applied at once, and time stands still until [`MemoryBackend::advance`]. The
//! caller simulates a node's telephony by submitting its commands. Nothing is persisted.

mod agents;

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

use tandem_api::backend::{Answer, Applied, Backend, Cluster, Freshness, Member, Reader};
use tandem_audio::recordings::{Download, NoRecording, Recordings};
use tandem_center::record::Ended;
use tandem_center::version::NEWEST;
use tandem_center::{
    CallId, Cdr, Center, Command, Directory, Index, Millis, NodeId, Outcome, Record, RecordingId,
    Rejected, SessionId, audit,
};
use tandem_cluster::driver::{ChangeError, MembershipChange};
use tandem_cluster::records::Records;
use tandem_cluster::store::StoreError;
use tandem_files::Files;
use tandem_node::alarms::Alarms;
use tandem_node::events::EventLog;
use tandem_protocol::error::{SubmitError, Unavailable};
use tandem_records::audit::report::{Evidence, Finding, Report};
use tandem_records::audit::story::Story;
use tandem_records::condition::Annotations;
use tandem_records::query::{CdrQuery, CdrRow};
use tandem_records::{Row, Sink};
use tandem_replica::ChangeFailed;
use tandem_store::Catalog;
use tandem_store::jobs::{self, Jobs};
use tokio::sync::watch;

use crate::backend::server_backend::{Readiness, ServerBackend};

/// The initial time of the clock: a round time in 2026.
pub const START: Millis = Millis(1_780_000_000_000);

/// Steps of jobs that follow one command. The rest follow the next.
const JOB_STEPS_MAX: usize = 1_000;

/// The centre, its clock and its records, in memory.
#[derive(Debug)]
pub struct MemoryBackend {
    state: Mutex<State>,
    agents: agents::Actors,
    events: Arc<EventLog>,
    alarms: Arc<Alarms>,
    now: AtomicU64,
    made: AtomicU64,
    has_leader: AtomicBool,
    readiness: Mutex<Readiness>,
    /// The store, and its folder if that was made here.
    files: OnceLock<(Arc<Files>, Option<tempfile::TempDir>)>,
    recordings: OnceLock<Arc<Recordings>>,
    records: OnceLock<tandem_store::Reader>,
}

#[derive(Debug, Default)]
struct State {
    center: Center,
    index: Index,
    /// In the order in which the calls ended.
    cdrs: Vec<Cdr>,
    /// The history of the ended calls.
    ended: BTreeMap<CallId, Ended>,
    /// The database to which all records are also written, as on a node.
    file: Option<Records>,
    /// The latest disposition and note of each call. They may arrive before the record of its end.
    said: BTreeMap<CallId, (Arc<str>, Option<Arc<str>>)>,
    scores: BTreeMap<CallId, BTreeMap<String, u8>>,
}

impl MemoryBackend {
    const NODE: NodeId = NodeId(1);
    /// The HTTP address that its members advertise; nothing listens there.
    pub const HTTP: &'static str = "node.example:8080";

    /// A centre with this directory.
    pub fn new(directory: Directory) -> Result<Arc<Self>, Rejected> {
        let backend = Arc::new_cyclic(|backend| Self {
            agents: agents::Actors::new(backend.clone()),
            state: Mutex::default(),
            events: Arc::new(EventLog::default()),
            alarms: Arc::default(),
            now: AtomicU64::new(START.0),
            made: AtomicU64::new(0),
            has_leader: AtomicBool::new(true),
            readiness: Mutex::new(Readiness::Ready),
            files: OnceLock::new(),
            recordings: OnceLock::new(),
            records: OnceLock::new(),
        });
        lock(&backend.state).center.begin(NEWEST);
        backend.apply(Command::Configure(Box::new(directory)))?;
        backend.apply(Command::NodeUp {
            node: Self::NODE,
            homes: Vec::new(),
            sockets_are_lost: true,
        })?;
        Ok(backend)
    }

    /// Applies a command now. The events and records of the outcome are kept here.
    pub fn apply(&self, command: Command) -> Result<(Index, Outcome), Rejected> {
        let mut state = lock(&self.state);
        let state = &mut *state;
        state.index += 1;
        let at = self.now();
        let mut outcome = state.center.apply(state.index, at, command);
        let mut events = Vec::new();
        if let Ok(outcome) = &mut outcome {
            if let Some(file) = &mut state.file {
                let rows = Row::all(&state.center, outcome);
                if let Err(error) = file.write(&[(state.index, rows)], state.index) {
                    tracing::error!(%error, "the records are not written");
                }
            }
            if outcome
                .records
                .iter()
                .any(|record| matches!(record, Record::Entry(_) | Record::Moved(_)))
            {
                self.events.entered();
            }
            if !outcome.touched.sessions.is_empty() {
                self.agents.sessions_changed();
            }
            self.events.calls_changed(&state.center, &outcome.touched.calls);
            events = std::mem::take(&mut outcome.events);
            outcome.records.drain(..).for_each(|record| state.keep(record));
        }
        self.events.push(state.index, at, events);
        outcome.map(|outcome| (state.index, outcome))
    }

    /// Advances the clock, and runs whatever becomes due.
    pub fn advance(&self, ms: u64) {
        let end = self.now().plus_ms(ms);
        while let Some(due) = self.look(Center::next_deadline).filter(|due| *due <= end) {
            let due = due.max(self.now());
            self.now.store(due.0, Ordering::Relaxed);
            if self.apply(Command::Tick).is_err() {
                break;
            }
        }
        self.now.store(end.0, Ordering::Relaxed);
    }

    /// Whether commands are taken: an election takes the leader away.
    pub fn set_leader(&self, has_leader: bool) {
        self.has_leader.store(has_leader, Ordering::Relaxed);
    }

    /// What [`ServerBackend::readiness`] answers.
    pub fn set_readiness(&self, readiness: Readiness) {
        *lock(&self.readiness) = readiness;
    }

    /// What [`Backend::files`] returns, instead of a store in a temporary folder. Once.
    pub fn serve_files(&self, files: Arc<Files>) {
        let _ = self.files.set((files, None));
    }

    /// Where [`ServerBackend::recording`] finds recordings. Once.
    pub fn serve_recordings(&self, recordings: Arc<Recordings>) {
        let _ = self.recordings.set(recordings);
    }

    /// What [`Backend::records`] reads. Once.
    pub fn serve_records(&self, records: tandem_store::Reader) {
        let _ = self.records.set(records);
    }

    /// Keeps the records of this data directory from here on, and reads them. Once.
    ///
    /// # Errors
    /// The file cannot be made.
    pub fn keep_records(&self, data: &Path, catalog: Catalog) -> Result<(), StoreError> {
        self.keep_records_of_version(data, catalog, NEWEST)
    }

    /// The same with the rules of this format version.
    ///
    /// # Errors
    /// The file cannot be made.
    pub fn keep_records_of_version(
        &self,
        data: &Path,
        catalog: Catalog,
        version: u8,
    ) -> Result<(), StoreError> {
        let reader = tandem_store::Reader::of_node(data);
        if let Some(folder) = reader.file().parent() {
            let disk = |error| StoreError::Disk { path: folder.to_owned(), error };
            std::fs::create_dir_all(folder).map_err(disk)?;
        }
        let mut file = Records::open(reader.file(), Box::new(Sink::new(catalog)))?;
        let mut state = lock(&self.state);
        file.write(&[(state.index, vec![Row::encode(&Record::Agreed { version })])], state.index)?;
        state.file = Some(file);
        self.serve_records(reader);
        Ok(())
    }

    /// Looks at the centre.
    pub fn look<T>(&self, at: impl FnOnce(&Center) -> T) -> T {
        at(&lock(&self.state).center)
    }

    /// Does the job leader's work at once, for the jobs whose steps need no preparation.
    fn run_jobs(&self) {
        let is_kept = lock(&self.state).file.is_some();
        let Some(Ok(db)) = self.records.get().filter(|_| is_kept).map(|records| records.connect())
        else {
            return;
        };
        for step in std::iter::from_fn(|| jobs::next_step(&db).ok()?).take(JOB_STEPS_MAX) {
            drop(self.apply(Command::Entry(Box::new(tandem_store::entry::<Jobs>(None, &step)))));
        }
    }

    fn available(&self) -> Result<(), Unavailable> {
        if self.has_leader.load(Ordering::Relaxed) { Ok(()) } else { Err(Unavailable::NoLeader) }
    }
}

impl State {
    fn keep(&mut self, record: Record) {
        match record {
            Record::Cdr(cdr) => self.cdrs.push(*cdr),
            Record::Disposition(said) => {
                self.said.insert(said.call, (said.disposition, said.note));
            }
            Record::Score(given) => {
                let of_call = self.scores.entry(given.call).or_default();
                of_call.insert(given.question.to_string(), given.score);
            }
            // These are queried from the tables.
            Record::Stint(_)
            | Record::Message(_)
            | Record::Handled(_)
            | Record::Access(_)
            | Record::Published(_)
            | Record::ObjectsChanged(_)
            | Record::Forced(_)
            | Record::Agreed { .. }
            | Record::ClockSet(_)
            | Record::Expired(_)
            | Record::Moved(_)
            | Record::Entry(_) => {}
            Record::Timeline(ended) => drop(self.ended.insert(ended.call, *ended)),
        }
    }

    fn rows(&self, query: &CdrQuery) -> Vec<CdrRow> {
        let said = |cdr: &Cdr| Annotations {
            disposition: self.said.get(&cdr.call).map(|(said, _)| &**said),
            scores: self.scores.get(&cdr.call),
        };
        let mut cdrs: Vec<&Cdr> =
            self.cdrs.iter().filter(|cdr| query.matches(cdr, said(cdr))).collect();
        cdrs.sort_by_key(|cdr| std::cmp::Reverse((cdr.arrived, cdr.call)));
        let row = |cdr: &Cdr| CdrRow {
            cdr: cdr.clone(),
            other_notes: Vec::new(),
            results: Vec::new(),
            customer: None,
            disposition: self.said.get(&cdr.call).cloned(),
            scores: self.scores.get(&cdr.call).cloned().unwrap_or_default(),
            failure: self.ended.get(&cdr.call).and_then(|ended| ended.failure),
        };
        cdrs.into_iter().take(query.limit).map(row).collect()
    }
}

impl Backend for MemoryBackend {
    fn numbering(&self) -> tandem_center::numbering::Numbering {
        let committed = self.look(|center| center.directory().numbering.as_deref().cloned());
        committed.unwrap_or_else(|| tandem_settings::config::numbering::Numbering::default().rule())
    }

    fn node(&self) -> NodeId {
        Self::NODE
    }

    fn now(&self) -> Millis {
        Millis(self.now.load(Ordering::Relaxed))
    }

    fn submit(&self, command: Command) -> Answer<'_, Result<Applied, SubmitError>> {
        Box::pin(async move {
            self.available()?;
            let (index, outcome) = self.apply(command)?;
            self.run_jobs();
            Ok(Applied { index, reply: outcome.reply })
        })
    }

    fn read(&self, freshness: Freshness, reader: Reader) -> Answer<'_, Result<(), Unavailable>> {
        Box::pin(async move {
            match freshness {
                Freshness::Local => (),
                Freshness::Linear => self.available()?,
            }
            reader(&lock(&self.state).center);
            Ok(())
        })
    }

    fn new_call(&self) -> (CallId, u64) {
        let made = self.made.fetch_add(1, Ordering::Relaxed);
        (CallId::new(Self::NODE, self.now(), made as u16), made)
    }

    fn new_session(&self) -> SessionId {
        SessionId(self.made.fetch_add(1, Ordering::Relaxed) + 1)
    }

    fn cdrs(&self, query: CdrQuery) -> Answer<'_, Result<Vec<CdrRow>, Unavailable>> {
        Box::pin(async move { Ok(lock(&self.state).rows(&query)) })
    }

    fn records(&self) -> Option<tandem_store::Reader> {
        self.records.get().cloned()
    }

    fn recorded(&self, _: Index) -> Answer<'_, Result<tandem_store::Reader, Unavailable>> {
        let records = Backend::records(self);
        Box::pin(async move { records.ok_or(Unavailable::Store) })
    }

    fn files(&self) -> Arc<Files> {
        let (files, _) = self.files.get_or_init(|| {
            let folder = tempfile::tempdir().expect("tests have a temporary folder");
            (Files::alone(folder.path()), Some(folder))
        });
        Arc::clone(files)
    }

    fn cluster(&self) -> Cluster {
        let applied = lock(&self.state).index;
        let member = Member {
            node: Self::NODE,
            address: "memory".to_owned(),
            http: Some(Self::HTTP.to_owned()),
            voter: true,
            witness: false,
            reachable: true,
            matched: Some(applied),
        };
        let leader = self.available().is_ok().then_some(Self::NODE);
        Cluster { leader, term: 1, committed: applied, applied, members: vec![member] }
    }

    fn entries(&self) -> watch::Receiver<()> {
        self.events().entries()
    }
}

impl ServerBackend for MemoryBackend {
    fn alarms(&self) -> &Arc<Alarms> {
        &self.alarms
    }

    fn events(&self) -> &Arc<EventLog> {
        &self.events
    }

    fn story(&self, call: CallId) -> Answer<'_, Result<Option<Story>, Unavailable>> {
        let state = lock(&self.state);
        let live = state.center.call(call).map(|call| Story::of_live(call));
        let cdr = state.cdrs.iter().find(|cdr| cdr.call == call);
        let ended = cdr.zip(state.ended.get(&call));
        let story =
            live.or_else(|| ended.map(|(cdr, ended)| Story::of_ended(cdr, &ended.timeline)));
        Box::pin(async move { Ok(story) })
    }

    fn audit(&self) -> Answer<'_, Result<Report, Unavailable>> {
        let mut report = Report { node: Self::NODE.0, good: true, ..Report::default() };
        let state = lock(&self.state);
        let faults = audit::check_state(&state.center).into_iter();
        let faults = faults.chain(state.cdrs.iter().flat_map(audit::check_record));
        report.add(faults.map(|fault| Finding::of(Evidence::State, &fault)));
        Box::pin(async move { Ok(report) })
    }

    fn recording(&self, id: RecordingId) -> Answer<'_, Result<Download, NoRecording>> {
        Box::pin(async move {
            match self.recordings.get() {
                Some(recordings) => recordings.get(&id).await,
                None => Err(NoRecording::Nobody),
            }
        })
    }

    fn agent_host(self: Arc<Self>) -> Arc<dyn tandem_node::actors::agent::Host> {
        self
    }

    fn recordings(&self) -> Option<Arc<Recordings>> {
        self.recordings.get().cloned()
    }

    fn readiness(&self) -> Readiness {
        lock(&self.readiness).clone()
    }

    fn transfer_leader(&self, to: NodeId) -> Answer<'_, Result<(), Unavailable>> {
        let result = if to == Self::NODE { Ok(()) } else { Err(Unavailable::NoLeader) };
        Box::pin(async move { result })
    }

    /// A node alone can neither be joined nor leave.
    fn change_members(&self, change: MembershipChange) -> Answer<'_, Result<(), ChangeFailed>> {
        let own = Self::NODE.0;
        let error = match change {
            MembershipChange::AddLearner { node, .. } if node == own => {
                ChangeError::Member { node }
            }
            MembershipChange::AddLearner { .. } => ChangeError::UnderWay,
            MembershipChange::Promote { node } => ChangeError::NotLearner { node },
            MembershipChange::Remove { node } if node == own => ChangeError::LastVoter { node },
            MembershipChange::Remove { node } => ChangeError::NotMember { node },
        };
        Box::pin(async move { Err(error.into()) })
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
