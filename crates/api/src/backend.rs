//! What the API needs of the node, as a trait.
//!
//! The API turns requests into [`Command`]s and values of the centre into JSON; a [`Backend`]
//! gives it the log and the state. The server implements it over the replica, and
//! for tests over a [`Center`] alone.

use std::any::Any;
use std::fmt;
use std::pin::Pin;
use std::sync::Arc;
use std::time::Duration;

use tandem_center::diagnostic::Diagnostic;
use tandem_center::flow::Surroundings;
use tandem_center::{AgentId, CallId, Center, Command, Index, Millis, NodeId, Reply, SessionId};
use tandem_host::Host;
use tandem_protocol::error::{SubmitError, Unavailable};
use tandem_records::archive::{ArchiveReader, Partial};
use tandem_records::query::{CdrQuery, CdrRow};
use tokio::sync::{oneshot, watch};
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

    /// A fresh identifier for a call that begins here, and its salt.
    fn new_call(&self) -> (CallId, u64);

    /// A fresh identifier for a session that begins here: random, since knowing it resumes it.
    fn new_session(&self) -> SessionId;

    /// Call-detail records, newest first.
    fn cdrs(&self, query: CdrQuery) -> Answer<'_, Result<Vec<CdrRow>, Unavailable>>;

    /// The same for a list, which omits the archived calls that cannot be read.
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

    /// The records of this node, for other queries.
    fn records(&self) -> Option<tandem_store::Reader>;

    /// The same, once they have everything up to `index`.
    fn recorded(&self, index: Index) -> Answer<'_, Result<tandem_store::Reader, Unavailable>>;

    /// How telephone numbers are written.
    fn numbering(&self) -> tandem_center::numbering::Numbering;

    /// Changes whenever a command of a feature is applied.
    fn entries(&self) -> watch::Receiver<()>;

    /// The node itself, for what only a real one has.
    fn running(&self) -> Option<Arc<dyn Host>> {
        None
    }

    /// Waits until the state has all that any node has acknowledged. Fails with `NoLeader` or `Removed` without a majority.
    fn require_up_to_date(&self) -> Answer<'_, Result<(), Unavailable>> {
        Box::pin(async { Ok(()) })
    }

    /// Whether the disk does not answer.
    fn disk_hangs(&self) -> bool {
        false
    }

    /// Whether the records are damaged, and so never catch up.
    fn has_damaged_records(&self) -> bool {
        false
    }

    /// Somebody has signed in with a weak password, of which administrators are to be warned.
    fn note_weak_password(&self, _agent: AgentId, _hash: Arc<str>, _problem: Diagnostic) {}

    /// What flows may name, where administrators edit the configuration.
    fn surroundings(&self) -> Option<Surroundings> {
        None
    }

    /// Whether the disk has too little room for anything large.
    fn has_no_room(&self) -> bool {
        false
    }

    /// The file store.
    fn files(&self) -> Arc<tandem_files::Files>;

    /// The cluster as this node sees it.
    fn cluster(&self) -> Cluster;

    /// The host name and port of a member that has a `[node] url`.
    fn public_address(&self, _member: NodeId) -> Option<String> {
        None
    }

    /// Whether desks and their commands are served here; not by a witness.
    fn serves_desks(&self) -> bool {
        true
    }
}

/// A command that was applied.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Applied {
    /// Its log index.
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
    let value = read_any(backend, freshness, Box::new(|center| Box::new(reader(center)))).await?;
    Ok(*value.downcast().expect("the reader returns this type"))
}

type AnyValue = Box<dyn Any + Send>;

/// With the value's type erased, the channel is compiled once.
fn read_any(
    backend: &dyn Backend,
    freshness: Freshness,
    reader: Box<dyn FnOnce(&Center) -> AnyValue + Send>,
) -> Answer<'_, Result<AnyValue, Unavailable>> {
    Box::pin(async move {
        let (sender, receiver) = oneshot::channel();
        backend.read(freshness, Box::new(|center| drop(sender.send(reader(center))))).await?;
        receiver.await.map_err(|_| Unavailable::Stopping)
    })
}

/// How long the records may take to have what was applied: usually a tenth of a second.
pub const WRITTEN_WITHIN: Duration = Duration::from_secs(3);

/// How long somebody waits for the records before the node says that it is behind. That happens after a large import, or a
/// long absence.
pub(crate) const READ_TIMEOUT: Duration = Duration::from_secs(10);

/// Waits until the records have what this node has applied, so that clients read their own writes. Damaged records never catch
/// up, and their reader reports whether they can be used.
pub async fn catch_up(backend: &dyn Backend) -> Result<(), Unavailable> {
    let applied = read(backend, Freshness::Local, Center::index).await?;
    if backend.has_damaged_records() {
        return Ok(());
    }
    let recorded = timeout(READ_TIMEOUT, backend.recorded(applied)).await;
    recorded.map(drop).map_err(|_| Unavailable::CatchingUp)
}

/// The cluster as one node sees it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Cluster {
    /// The leader, if there is one.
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
    /// Its id.
    pub node: NodeId,
    /// Where the others reach it.
    pub address: String,
    /// Its HTTP address, for clients to fail over to.
    pub http: Option<String>,
    /// Whether it votes.
    pub voter: bool,
    /// Whether it only votes, and serves no calls or desks.
    pub witness: bool,
    /// Whether this node can reach it. Always true for this node itself.
    pub reachable: bool,
    /// The last index that the leader knows it to have; known to the leader only.
    pub matched: Option<Index>,
}
