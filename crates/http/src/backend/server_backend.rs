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
    /// The alarms, as this node sees them.
    fn alarms(&self) -> &Arc<Alarms>;

    /// The events that were applied here lately.
    fn events(&self) -> &Arc<EventLog>;

    /// A call's history, from the state or the records.
    fn story(&self, call: CallId) -> Answer<'_, Result<Option<Story>, Unavailable>>;

    /// Proves from everything that this node has that no call is lost. One at a time.
    fn audit(&self) -> Answer<'_, Result<Report, Unavailable>>;

    /// A recording, from whichever node has it.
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

    /// Updates the metrics that are sampled rather than counted.
    fn measure(&self) {}

    /// Whether this node should be sent new work.
    fn readiness(&self) -> Readiness;

    /// Descriptions of what its machine lacks. The node serves what it can without those.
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

    /// One safe step of a membership change. Only the leader accepts it.
    fn change_members(&self, change: MembershipChange) -> Answer<'_, Result<(), ChangeFailed>>;
}

/// Whether a node should be sent new work.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Readiness {
    /// Yes.
    Ready,
    /// No, for these human-readable reasons.
    NotReady(Vec<String>),
    /// It is shutting down: clients should use another node.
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
