//! What the server's own routes need of the node, beyond what features do.

use std::fmt;
use std::sync::Arc;

use tandem_api::backend::{Answer, Backend};
use tandem_audio::recordings::{Download, NoRecording, Recordings};
use tandem_center::{CallId, NodeId, RecordingId};
use tandem_cluster::driver::MembershipChange;
use tandem_node::alarms::Alarms;
use tandem_node::events::EventLog;
use tandem_node::publishing::Publisher;
use tandem_node::refused_phones::RefusedPhones;
use tandem_node::trunks::TrunkTester;
use tandem_protocol::error::Unavailable;
use tandem_records::audit::report::Report;
use tandem_records::audit::story::Story;
use tandem_replica::ChangeFailed;
use tandem_webrtc::BrowserPhones;

/// The node, as the server sees it.
pub trait ServerBackend: Backend {
    /// What an operator has to know, as this node sees it.
    fn alarms(&self) -> &Arc<Alarms>;

    /// The events that were applied here lately.
    fn events(&self) -> &Arc<EventLog>;

    /// What a call went through, from the state or the records.
    fn story(&self, call: CallId) -> Answer<'_, Result<Option<Story>, Unavailable>>;

    /// Proves from everything that this node has that no call is lost. One at a time.
    fn audit(&self) -> Answer<'_, Result<Report, Unavailable>>;

    /// A recording, from wherever it is.
    fn recording(&self, id: RecordingId) -> Answer<'_, Result<Download, NoRecording>>;

    /// Where the agents' actors run.
    fn agent_host(self: Arc<Self>) -> Arc<dyn tandem_node::actors::agent::Host>;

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

    /// The recordings of this node, for the others.
    fn recordings(&self) -> Option<Arc<Recordings>>;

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

    /// Hands the leadership to another node.
    fn transfer_leader(&self, to: NodeId) -> Answer<'_, Result<(), Unavailable>>;

    /// One safe step of a change of the members, which only the leader takes.
    fn change_members(&self, change: MembershipChange) -> Answer<'_, Result<(), ChangeFailed>>;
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
