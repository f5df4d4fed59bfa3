//! The API's view of this node: the log, the state and the records.
//!
//! It only translates the replica's results into answers for clients.

use std::fmt;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use tandem_api::backend::{
    Answer, Applied, Backend, Cluster, Freshness, Member, Reader, catch_up, read,
};
use tandem_audio::recordings::{Download, NoRecording, Recordings};
use tandem_center::diagnostic::Diagnostic;
use tandem_center::flow::Surroundings;
use tandem_center::{
    AgentId, CallId, Center, Command, Index, Millis, NodeId, RecordingId, SessionId,
};
use tandem_cluster::driver::MembershipChange;
use tandem_host::Host;
use tandem_host::service::Preparation;
use tandem_node::actors::supervisor::Serves;
use tandem_node::alarms::Alarms;
use tandem_node::events::EventLog;
use tandem_node::machine_requirements;
use tandem_node::node::Node;
use tandem_node::publishing::Publisher;
use tandem_node::refused_phones::RefusedPhones;
use tandem_node::trunks::TrunkTester;
use tandem_protocol::error::{SubmitError, Unavailable};
use tandem_records as records;
use tandem_records::archive::{ArchiveReader, Partial};
use tandem_records::audit::offline::Places;
use tandem_records::audit::online;
use tandem_records::audit::report::Report;
use tandem_records::audit::story::Story;
use tandem_records::audit::wire::Wire;
use tandem_records::query::{CdrQuery, CdrRow};
use tandem_replica::{ChangeFailed, ProposalError};
use tandem_settings::clock::unix_ms;
use tandem_webrtc::BrowserPhones;
use tokio::sync::watch;

use crate::backend::server_backend::{Readiness, ServerBackend};

/// A node without a lease for this long is cut off, since no election takes as long. Its desks move to another node while their
/// sessions can still be resumed.
const CUT_OFF_AFTER: Duration = Duration::from_secs(3);

/// A node, for the API.
#[derive(Debug, Clone)]
pub struct NodeBackend {
    node: Arc<Node>,
    records: tandem_store::Reader,
    browser_phones: Option<Arc<BrowserPhones>>,
}

impl NodeBackend {
    /// For a running node.
    pub fn new(node: &Arc<Node>) -> Self {
        let records = node.records.clone();
        Self { node: Arc::clone(node), records, browser_phones: None }
    }

    /// The same with phones in browsers.
    #[must_use]
    pub fn with_browser_phones(self, phones: Option<Arc<BrowserPhones>>) -> Self {
        Self { browser_phones: phones, ..self }
    }

    /// Whether a call with this recording is known, now or by its record. If that cannot be read,
    /// it may be.
    async fn was_recorded(&self, id: &RecordingId) -> bool {
        let Ok(call) = CallId::parse(&id.0) else { return false };
        let is_now = self.node.replica.read_local(|machine| {
            machine.center().call(call).is_some_and(|call| call.recording.as_ref() == Some(id))
        });
        let query = CdrQuery { call: Some(call), limit: 1, ..CdrQuery::default() };
        let is_recorded =
            |rows: &Vec<CdrRow>| rows.iter().any(|row| row.cdr.recording.as_ref() == Some(id));
        is_now || self.cdrs(query).await.as_ref().map_or(true, is_recorded)
    }

    /// For tests of supervision: kills the actor that serves this. False if there is none.
    pub fn kill_actor(&self, what: &Serves) -> bool {
        self.node.actors.kill(&self.node, what)
    }
}

pub(crate) fn unavailable(error: ProposalError) -> SubmitError {
    match error {
        ProposalError::NoLeader => Unavailable::NoLeader.into(),
        ProposalError::Full | ProposalError::TooLarge { .. } => Unavailable::Busy.into(),
        ProposalError::DiskHangs => Unavailable::DiskHangs.into(),
        ProposalError::NotYet => Unavailable::Upgrading.into(),
        ProposalError::Unknown => SubmitError::Unknown,
        ProposalError::Stopped => Unavailable::Stopping.into(),
    }
}

/// An audit reads all records: one at a time.
static AUDITING: tokio::sync::Mutex<()> = tokio::sync::Mutex::const_new(());

/// Runs file reads on a blocking thread.
async fn blocking<T: Send + 'static, E: fmt::Display + Send + 'static>(
    read: impl FnOnce() -> Result<T, E> + Send + 'static,
) -> Result<T, Unavailable> {
    let result = tokio::task::spawn_blocking(read).await.map_err(|_| Unavailable::Stopping)?;
    result.map_err(|error| {
        tracing::error!(%error, "the evidence cannot be read");
        Unavailable::Store
    })
}

impl Backend for NodeBackend {
    fn numbering(&self) -> tandem_center::numbering::Numbering {
        self.node.in_force().config.numbering().rule()
    }

    fn node(&self) -> NodeId {
        self.node.id
    }

    fn running(&self) -> Option<Arc<dyn Host>> {
        Some(self.node.host())
    }

    fn now(&self) -> Millis {
        Millis(unix_ms())
    }

    fn submit(&self, command: Command) -> Answer<'_, Result<Applied, SubmitError>> {
        if !self.serves_desks() {
            return Box::pin(async { Err(Unavailable::Witness.into()) });
        }
        // Its result could not be read here.
        if matches!(command, Command::Entry(_)) && self.node.replica.records().is_quarantined() {
            return Box::pin(async { Err(Unavailable::Quarantined.into()) });
        }
        Box::pin(async move {
            let answer = match self.node.dial_emergency(&command).await {
                Some(answer) => answer.map_err(unavailable)?,
                None => tokio::select! {
                    biased;
                    answer = self.node.propose(&command) => answer.map_err(unavailable)?,
                    () = self.node.replica.next_disk_hang() => return Err(SubmitError::Unknown),
                },
            };
            let reply = answer.reply.inspect_err(|why| self.node.report_rejection(why))?;
            Ok(Applied { index: answer.index, reply })
        })
    }

    fn read(&self, freshness: Freshness, reader: Reader) -> Answer<'_, Result<(), Unavailable>> {
        Box::pin(async move {
            if self.node.replica.is_removed() {
                return Err(Unavailable::Removed);
            }
            match freshness {
                Freshness::Local => {
                    self.node.replica.read_local(|machine| reader(machine.center()));
                    Ok(())
                }
                Freshness::Linear => {
                    Ok(self.node.replica.read_linear(|machine| reader(machine.center())).await?)
                }
            }
        })
    }

    fn new_call(&self) -> (CallId, u64) {
        (self.node.new_call_id(), rand::random())
    }

    fn new_session(&self) -> SessionId {
        SessionId(rand::random())
    }

    fn cdrs(&self, query: CdrQuery) -> Answer<'_, Result<Vec<CdrRow>, Unavailable>> {
        Box::pin(async move { self.listed_cdrs(query).await?.whole() })
    }

    fn listed_cdrs(
        &self,
        query: CdrQuery,
    ) -> Answer<'_, Result<Partial<Vec<CdrRow>>, Unavailable>> {
        let archive = self.archive();
        Box::pin(async move {
            catch_up(self).await?;
            self.records.ask(move |from| archive.read(|| records::cdrs(from, &query))).await
        })
    }

    fn archive(&self) -> ArchiveReader {
        self.node.archive.reader.clone()
    }

    fn records(&self) -> Option<tandem_store::Reader> {
        Some(self.records.clone())
    }

    fn recorded(&self, index: Index) -> Answer<'_, Result<tandem_store::Reader, Unavailable>> {
        Box::pin(async move {
            self.node.replica.recorded(index).await?;
            Ok(self.records.clone())
        })
    }

    fn has_no_room(&self) -> bool {
        self.node.has_no_room()
    }

    fn files(&self) -> Arc<tandem_files::Files> {
        Arc::clone(&self.node.file_store)
    }

    fn cluster(&self) -> Cluster {
        let status = self.node.replica.status();
        let members = status.members.voters.iter().map(|id| (*id, true));
        let learners = status.members.learners.iter().map(|id| (*id, false));
        let addresses = self.node.replica.addresses();
        let member = |(id, voter)| {
            let peer = status.peers.iter().find(|peer| peer.node == id);
            let place = addresses.get(&id).map(|at| &at.place);
            Member {
                node: NodeId(id),
                address: place.map(|place| place.cluster.to_string()).unwrap_or_default(),
                http: place.and_then(|place| Some(place.http.as_ref()?.to_string())),
                voter,
                witness: self.node.placed(id).is_witness,
                // The leader knows this from their replies, the others from the heartbeats that all nodes exchange.
                reachable: match peer {
                    _ if id == self.node.id.0 => true,
                    Some(peer) => peer.recently_active,
                    None => self.node.replica.hears(id),
                },
                matched: peer.map(|peer| peer.matched),
            }
        };
        Cluster {
            leader: status.role.leader.map(NodeId),
            term: status.role.term,
            committed: status.commit,
            applied: status.applied,
            members: members.chain(learners).map(member).collect(),
        }
    }

    fn public_address(&self, member: NodeId) -> Option<String> {
        self.node.replica.read_local(|machine| {
            let location = machine.center().sites().nodes.get(&member)?;
            location.public_address.as_deref().map(str::to_owned)
        })
    }

    fn serves_desks(&self) -> bool {
        !self.node.is_witness()
    }

    fn entries(&self) -> watch::Receiver<()> {
        self.events().entries()
    }

    fn require_up_to_date(&self) -> Answer<'_, Result<(), Unavailable>> {
        Box::pin(crate::backend::catch_up::require(&self.node))
    }

    fn disk_hangs(&self) -> bool {
        self.node.replica.disk_hangs()
    }

    fn has_damaged_records(&self) -> bool {
        self.node.replica.records().fault().is_some()
    }

    fn note_weak_password(&self, agent: AgentId, hash: Arc<str>, problem: Diagnostic) {
        self.node.note_weak_password(agent, hash, problem);
    }

    fn surroundings(&self) -> Option<Surroundings> {
        self.publisher().map(|publisher| publisher.surroundings())
    }
}

impl ServerBackend for NodeBackend {
    fn alarms(&self) -> &Arc<Alarms> {
        &self.node.alarms
    }

    fn events(&self) -> &Arc<EventLog> {
        &self.node.events
    }

    fn story(&self, call: CallId) -> Answer<'_, Result<Option<Story>, Unavailable>> {
        let live = move |center: &Center| center.call(call).map(|call| Story::of_live(call));
        let live = self.node.replica.read_local(|machine| live(machine.center()));
        let records = self.records.clone();
        Box::pin(async move {
            if live.is_some() {
                return Ok(live);
            }
            catch_up(self).await?;
            let archive = self.archive();
            let ended =
                records.ask(move |from| archive.read_whole(|| tandem_records::ended(from, call)));
            let ended = ended.await?;
            Ok(ended.and_then(|(cdr, ended)| Some(Story::of_ended(&cdr, &ended?.timeline))))
        })
    }

    fn audit(&self) -> Answer<'_, Result<Report, Unavailable>> {
        let (node, records) = (self.node.id.0, self.records.clone());
        let journal = Places::of(&self.node.config.node.data).journal;
        Box::pin(async move {
            let _alone = AUDITING.try_lock().map_err(|_| Unavailable::Busy)?;
            let at = unix_ms();
            // The journal is read before the state, so every call answered in it is, or was, in the state.
            let wire = blocking(move || Wire::read(&journal)).await?;
            let center = read(self, Freshness::Linear, Center::clone).await?;
            let (wire, catalog) = (Some((wire, at)), self.node.features.catalog.clone());
            let calls = move || online::audit(node, &center, wire, records.file(), &catalog);
            let is_quarantined = self.node.replica.records().is_quarantined();
            let calls =
                if is_quarantined { Err(Unavailable::Quarantined) } else { blocking(calls).await };
            let (mut report, files) =
                (self.node.audit_records(calls).await?, &self.node.file_store);
            let checked = files.check(None, crate::routes::cluster::file_store::CHECK_WAIT).await;
            tandem_node::files::audit(&mut report, checked.as_ref().unwrap_or(&files.report()));
            Ok(report)
        })
    }

    fn recording(&self, id: RecordingId) -> Answer<'_, Result<Download, NoRecording>> {
        Box::pin(async move {
            let found = self.node.recordings.get(&id).await;
            if !matches!(found, Err(NoRecording::Unsure(_))) || self.was_recorded(&id).await {
                return found;
            }
            Err(NoRecording::Nobody)
        })
    }

    fn agent_host(self: Arc<Self>) -> Arc<dyn tandem_node::actors::agent::Host> {
        self.node.clone()
    }

    fn browser_phones(&self) -> Option<Arc<BrowserPhones>> {
        self.browser_phones.clone()
    }

    fn refused_phones(&self) -> Option<Arc<RefusedPhones>> {
        Some(Arc::clone(&self.node.refused_phones))
    }

    fn publisher(&self) -> Option<Publisher> {
        (!self.node.is_witness()).then(|| Publisher::new(Arc::clone(&self.node)))
    }

    fn trunk_tester(&self) -> Option<TrunkTester> {
        Some(TrunkTester(Arc::clone(&self.node)))
    }

    fn recordings(&self) -> Option<Arc<Recordings>> {
        Some(Arc::clone(&self.node.recordings))
    }

    fn measure(&self) {
        self.node.measure();
    }

    fn readiness(&self) -> Readiness {
        // It was drained before.
        if self.node.replica.is_removed() {
            return Readiness::NotReady(vec![Unavailable::Removed.to_string()]);
        }
        if self.node.draining.load(Ordering::Relaxed) || self.node.drains() {
            return Readiness::Draining;
        }
        // The other reasons would follow from it, and blame the network.
        if self.node.replica.disk_hangs() {
            return Readiness::NotReady(vec!["the disk does not answer".to_owned()]);
        }
        let mut reasons = Vec::new();
        if self.node.replica.status().role.leader.is_none() {
            reasons.push("no leader".to_owned());
            reasons.extend(self.node.replica.refusals());
        }
        // A call that arrives earlier is accepted, but gets no response until the node has joined.
        if !self.node.has_joined() {
            reasons.push("not confirmed by the other nodes yet".to_owned());
        }
        if self.is_cut_off() {
            reasons.push("cut off from the other nodes".to_owned());
        }
        if self.node.stations.of(self.node.home.as_ref().map(|(id, _)| *id)).is_none() {
            reasons.push("another node still holds the service address".to_owned());
        }
        if self.node.has_better_records_elsewhere() {
            reasons.push("the records are quarantined".to_owned());
        }
        if self.node.has_no_room() {
            reasons.push("the disk is full".to_owned());
        }
        if self.node.replica.read_local(|machine| machine.center().directory().is_unset()) {
            reasons.push("no directory yet".to_owned());
        }
        if reasons.is_empty() && self.node.features.preparation() == Preparation::Waiting {
            reasons.push("channels and order types are not set up yet".to_owned());
        }
        if reasons.is_empty() { Readiness::Ready } else { Readiness::NotReady(reasons) }
    }

    fn lacks(&self) -> Vec<String> {
        let mut lacks = machine_requirements::of(&self.node.config);
        lacks.extend(self.node.version_hold_warning().map(|warning| warning.message));
        if self.node.features.preparation() == Preparation::Overdue {
            lacks.push(
                "the channels and order types of this node's configuration are not in force: all nodes \
                 must be up and upgraded, with the same files and room on their disks"
                    .to_owned(),
            );
        }
        if self.node.replica.records().fault().is_some() {
            lacks.push("the records are damaged: see the alarm records-damaged".to_owned());
        }
        lacks
    }

    fn is_cut_off(&self) -> bool {
        self.node.lease.lapsed() > CUT_OFF_AFTER
    }

    fn transfer_leader(&self, to: NodeId) -> Answer<'_, Result<(), Unavailable>> {
        self.node.replica.transfer_leader(to.0);
        Box::pin(async { Ok(()) })
    }

    fn change_members(&self, change: MembershipChange) -> Answer<'_, Result<(), ChangeFailed>> {
        let config = &self.node.config;
        let is_alone = config.cluster.listen.is_none() || config.cluster_secret().is_none();
        if is_alone && matches!(change, MembershipChange::AddLearner { .. }) {
            return Box::pin(async { Err(ChangeFailed::Alone) });
        }
        Box::pin(async { self.node.replica.change(change).await })
    }
}
