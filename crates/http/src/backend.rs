//! What the API needs of the node, as a trait.
//!
//! The API turns requests into [`Command`]s and values of the centre into JSON; a [`Backend`]
//! gives it the log and the state. The node implements it over the replica; [`super::memory`]
//! over a [`Center`] alone.

use std::fmt;
use std::pin::Pin;
use std::sync::Arc;
use std::time::Duration;

use tandem_audio::recordings::{Download, NoRecording, Recordings};
use tandem_center::{
    CallId, Center, Command, Index, Millis, NodeId, RecordingId, Reply, SessionId,
};
use tandem_cluster::driver::MembershipChange;
use tandem_node::alarms::Alarms;
use tandem_node::events::EventLog;
use tandem_node::publishing::Publisher;
use tandem_node::refused_phones::RefusedPhones;
use tandem_node::trunks::TrunkTester;
use tandem_protocol::error::{SubmitError, Unavailable};
use tandem_records::archive::{ArchiveReader, Partial};
use tandem_records::audit::report::Report;
use tandem_records::audit::story::Story;
use tandem_records::query::{CdrQuery, CdrRow};
use tandem_replica::ChangeFailed;
use tandem_webrtc::BrowserPhones;
use tokio::sync::oneshot;
use tokio::time::timeout;

/// A future of the backend. It may be awaited on any thread.
pub type Answer<'a, T> = Pin<Box<dyn Future<Output = T> + Send + 'a>>;

/// What is done with the state, on the thread that owns it. It has to be quick: nothing is
/// applied meanwhile.
pub type Reader = Box<dyn FnOnce(&Center) + Send>;

/// The node, as the API sees it.
pub trait Backend: fmt::Debug + Send + Sync + 'static {
    /// This node.
    fn node(&self) -> NodeId;

    /// The node's clock, near the leader's.
    fn now(&self) -> Millis;

    /// Proposes a command and waits until it is applied here.
    fn submit(&self, command: Command) -> Answer<'_, Result<Applied, SubmitError>>;

    /// Runs `reader` on the state. On an error the reader has not run.
    fn read(&self, freshness: Freshness, reader: Reader) -> Answer<'_, Result<(), Unavailable>>;

    /// What an operator has to know, as this node sees it.
    fn alarms(&self) -> &Arc<Alarms>;

    /// The events that were applied here lately.
    fn events(&self) -> &Arc<EventLog>;

    /// A fresh identifier for a call that begins here, and its salt.
    fn new_call(&self) -> (CallId, u64);

    /// A fresh identifier for a session that begins here: random, since knowing it resumes it.
    fn new_session(&self) -> SessionId;

    /// Call-detail records, newest first.
    fn cdrs(&self, query: CdrQuery) -> Answer<'_, Result<Vec<CdrRow>, Unavailable>>;

    /// The same for a list, which goes without the archived calls that cannot be read.
    fn listed_cdrs(
        &self,
        query: CdrQuery,
    ) -> Answer<'_, Result<Partial<Vec<CdrRow>>, Unavailable>> {
        let rows = self.cdrs(query);
        Box::pin(async { Ok(Partial { value: rows.await?, is_incomplete: false }) })
    }

    /// What lets a query of [`Self::records`] read archived calls.
    fn archive(&self) -> ArchiveReader {
        ArchiveReader::default()
    }

    /// The records of this node, for other questions.
    fn records(&self) -> Option<tandem_store::Reader>;

    /// The same, once they have everything up to `index`.
    fn recorded(&self, index: Index) -> Answer<'_, Result<tandem_store::Reader, Unavailable>>;

    /// What a call went through, from the state or the records.
    fn story(&self, call: CallId) -> Answer<'_, Result<Option<Story>, Unavailable>>;

    /// Proves from everything that this node has that no call is lost. One at a time.
    fn audit(&self) -> Answer<'_, Result<Report, Unavailable>>;

    /// A recording, from wherever it is.
    fn recording(&self, id: RecordingId) -> Answer<'_, Result<Download, NoRecording>>;

    /// How telephone numbers are written.
    fn numbering(&self) -> tandem_center::numbering::Numbering;

    /// Where the agents' actors run.
    fn agent_host(self: Arc<Self>) -> Arc<dyn tandem_node::actors::agent::Host>;

    /// The node itself, for what only a real one has.
    fn running(&self) -> Option<Arc<tandem_node::node::Node>> {
        None
    }

    /// Phones in browsers, where they are served.
    fn browser_phones(&self) -> Option<Arc<BrowserPhones>> {
        None
    }

    /// Phones that were refused here, where phones register.
    fn refused_phones(&self) -> Option<Arc<RefusedPhones>> {
        None
    }

    /// Where administrators edit the configuration, if they can.
    fn publisher(&self) -> Option<Publisher> {
        None
    }

    /// Tests trunks, where there are any.
    fn trunk_tester(&self) -> Option<TrunkTester> {
        None
    }

    /// Whether this partner has signed this body so.
    fn is_from_partner(&self, _partner: &str, _body: &[u8], _signature: &str) -> bool {
        false
    }

    /// Whether the disk has too little room for anything large.
    fn has_no_room(&self) -> bool {
        false
    }

    /// The file store.
    fn files(&self) -> Arc<tandem_files::Files>;

    /// The recordings of this node, for the others.
    fn recordings(&self) -> Option<Arc<Recordings>>;

    /// The cluster as this node sees it.
    fn cluster(&self) -> Cluster;

    /// The host name and port of a member that has a `[node] url`.
    fn public_address(&self, _member: NodeId) -> Option<String> {
        None
    }

    /// Brings those metrics up to date that are looked at rather than counted.
    fn measure(&self) {}

    /// Whether this node should be sent new work.
    fn readiness(&self) -> Readiness;

    /// What its machine lacks, in words; it serves what it can without.
    fn lacks(&self) -> Vec<String> {
        Vec::new()
    }

    /// Whether this node has been cut off from the others for so long that its desks are better
    /// served elsewhere.
    fn is_cut_off(&self) -> bool {
        false
    }

    /// Whether desks and their commands are served here; not by a witness.
    fn serves_desks(&self) -> bool {
        true
    }

    /// Hands the leadership to another node.
    fn transfer_leader(&self, to: NodeId) -> Answer<'_, Result<(), Unavailable>>;

    /// One safe step of a change of the members, which only the leader takes.
    fn change_members(&self, change: MembershipChange) -> Answer<'_, Result<(), ChangeFailed>>;
}

/// A command that was applied.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Applied {
    /// Where it stands in the log.
    pub index: Index,
    /// The centre's answer.
    pub reply: Reply,
}

/// How recent a read has to be.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Freshness {
    /// What this node has applied; never waits for another node.
    Local,
    /// At least everything that was acknowledged anywhere before the read began.
    Linear,
}

/// Runs `reader` on the state and brings its value back.
pub async fn read<T: Send + 'static>(
    backend: &dyn Backend,
    freshness: Freshness,
    reader: impl FnOnce(&Center) -> T + Send + 'static,
) -> Result<T, Unavailable> {
    let (sender, receiver) = oneshot::channel();
    let reader: Reader = Box::new(move |center| drop(sender.send(reader(center))));
    backend.read(freshness, reader).await?;
    receiver.await.map_err(|_| Unavailable::Stopping)
}

/// How long the records may take to have what was applied: usually a tenth of a second.
pub(crate) const WRITTEN_WITHIN: Duration = Duration::from_secs(3);

/// How long somebody waits for the records before the node says that it is behind. That happens after a large import, or a
/// long absence.
pub(crate) const READ_TIMEOUT: Duration = Duration::from_secs(10);

/// Waits until the records have what this node has applied: whoever did something sees it in the list
/// that they ask for next. Damaged records never catch up, and their reader says whether they can be used.
pub(crate) async fn catch_up(backend: &dyn Backend) -> Result<(), Unavailable> {
    let applied = read(backend, Freshness::Local, Center::index).await?;
    if backend.running().is_some_and(|node| node.replica.records().fault().is_some()) {
        return Ok(());
    }
    let recorded = timeout(READ_TIMEOUT, backend.recorded(applied)).await;
    recorded.map(drop).map_err(|_| Unavailable::CatchingUp)
}

/// The cluster as one node sees it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Cluster {
    /// Who leads, if somebody does.
    pub leader: Option<NodeId>,
    /// The Raft term.
    pub term: u64,
    /// The last index known to be committed.
    pub committed: Index,
    /// The last index applied here.
    pub applied: Index,
    /// Every member.
    pub members: Vec<Member>,
}

impl Cluster {
    /// Whether this node is a member.
    #[must_use]
    pub fn has(&self, node: NodeId) -> bool {
        self.members.iter().any(|member| member.node == node)
    }
}

/// One member of the cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Member {
    /// Which.
    pub node: NodeId,
    /// Where the others reach it.
    pub address: String,
    /// Its HTTP address, for clients to go on at.
    pub http: Option<String>,
    /// Whether it votes.
    pub voter: bool,
    /// Whether it is there to vote and has no calls and desks.
    pub witness: bool,
    /// Whether this node hears from it; itself always.
    pub reachable: bool,
    /// The last index that the leader knows it to have; known to the leader only.
    pub matched: Option<Index>,
}

/// Whether a node should be sent new work.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Readiness {
    /// Yes.
    Ready,
    /// No, for these reasons, in words.
    NotReady(Vec<String>),
    /// It is ending: clients should go elsewhere.
    Draining,
}

impl fmt::Display for Readiness {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Ready => f.write_str("ready"),
            Self::NotReady(reasons) => write!(f, "not ready: {}", reasons.join("; ")),
            Self::Draining => f.write_str("draining"),
        }
    }
}
