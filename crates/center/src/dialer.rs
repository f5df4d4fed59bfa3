//! Outbound campaigns as the centre sees them: their terms, their calls, and the guards on every call.
//!
//! Lists stay in the records. A node reads the next leads there and proposes a [`Batch`] of [`Ticket`]s, each with the
//! history of its number. `apply` checks every ticket with integers, and refuses it if anything that could change that
//! history was committed after it was read. So a pacer may be wrong, slow or run twice, and nobody is dialled twice or
//! against a rule.
//!
//! [`guard`] has the rules for one number, [`budget`] the limit on abandoned calls, and [`report`] what goes back to
//! the records.

pub mod budget;
mod changes;
pub mod guard;
pub mod report;
mod state;

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

pub use self::budget::Budget;
pub use self::changes::Key;
pub use self::guard::{History, Limits, Refusal};
pub use self::report::{AttemptEvent, AttemptOutcome, AttemptRecord};
pub(crate) use self::state::Dialer;
pub use self::state::{CampaignCall, CampaignState, Progress};
use crate::ids::{AgentId, CallId, Index, Millis, NodeId, QueueId};

/// The subject of entries that can forbid a call, such as a pause or a do-not-call request. Each one voids all batches
/// that were read before it.
pub const GUARDS: &str = "campaign-guards";

/// Subjects of version 6 whose entries void batches in the same way: changes of callbacks and leads, opt-outs and corrected results.
pub(crate) const MORE_GUARDS: [&str; 4] =
    ["campaign-callbacks", "campaign-leads", "campaign-opt-outs", "campaign-results"];

/// A flow sets this variable to put the customer on the do-not-call list when the call ends.
pub const OPT_OUT: &str = "do_not_call";

/// The subject of the entries in which the centre reports attempts. Their bytes are a postcard `Vec<AttemptEvent>`.
pub const ATTEMPTS: &str = "campaign-attempts";

/// Tickets in one batch. A larger batch is refused.
pub const TICKETS_MAX: usize = 256;

/// Bytes of a campaign's encoded terms, flows included. Larger ones are refused.
pub const TERMS_BYTES_MAX: usize = 96 << 10;

/// Campaigns that the centre holds at once. Terms for another one are refused.
pub const CAMPAIGNS_MAX: usize = 1_000;

/// The number of a campaign in the records.
pub type CampaignId = i64;

/// What a node asks of the dialer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum DialerCommand {
    /// These are the campaign's terms, unless the centre has a later revision.
    SetTerms { campaign: CampaignId, terms: Box<Terms> },
    /// The campaign is over: forget it. Nothing happens while it has calls.
    Forget { campaign: CampaignId },
    /// Dial these leads. The reply is [`crate::Reply::Dialed`].
    Dial(Box<Batch>),
    /// The agent has reached a mailbox and leaves the call. [`Terms::mailbox_flow`] plays after the beep. Since version 6.
    LeaveMessage { call: CallId, agent: AgentId },
}

/// How the calls of a campaign are made.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Terms {
    /// The log index of the campaign's last change.
    pub revision: Index,
    /// The number that customers are shown.
    pub caller_id: Arc<str>,
    /// The trunks that allow that number. Calls leave by no other.
    pub trunks: Vec<Arc<str>>,
    /// The queue whose agents take the calls. An agentless campaign may have none.
    pub queue: Option<QueueId>,
    /// How long a customer's phone rings.
    pub ring_seconds: u32,
    /// How long an agent has after a call.
    pub wrap_up_seconds: u32,
    /// Calls at a time. 0: no limit.
    pub lines_max: u32,
    /// New calls a second. 0: no limit.
    pub calls_per_second: u32,
    /// The rules for each number.
    pub limits: Limits,
    /// Abandoned calls in 10,000 that a person answers. 0: an agent is on the line before each call.
    pub abandon_limit: u32,
    /// A call is abandoned if no agent talks this long after the answer, or after the greeting if that was heard.
    pub connect_ms: u32,
    /// Whether to listen who has answered before the call goes to an agent or a flow.
    pub detects: bool,
    /// What a person goes through in place of an agent.
    pub agentless_flow: Option<FlowSource>,
    /// What a person hears whose call is abandoned. None: the call ends.
    pub abandoned_flow: Option<FlowSource>,
    /// What is said to a mailbox after its beep. None: the call ends.
    pub mailbox_flow: Option<FlowSource>,
    /// What is said to a call screening. Then the call waits for a person. None: it is treated as a person.
    pub screening_flow: Option<FlowSource>,
    /// Whether an agent's phone answers by itself before the customer is dialled. None: as the agent is configured. For a
    /// customer who is already on the line, it always does.
    #[serde(default, skip_serializing_if = "Option::is_none", with = "tandem_codec::added")]
    pub auto_answer: Option<bool>,
}

/// A caller ID, and the trunks that allow it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Egress {
    /// The number.
    pub caller_id: Arc<str>,
    /// At least one.
    pub trunks: Vec<Arc<str>>,
}

impl Terms {
    /// The caller ID and the trunks of a call that may have its own.
    pub(crate) fn egress<'a>(&'a self, own: Option<&'a Egress>) -> (&'a Arc<str>, &'a [Arc<str>]) {
        own.map_or((&self.caller_id, &self.trunks), |own| (&own.caller_id, &own.trunks))
    }
}

/// A flow of a campaign.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FlowSource {
    /// Its name, which call records show.
    pub name: Arc<str>,
    /// Its TOML text. None: the configured flow of that name.
    pub text: Option<Arc<str>>,
}

/// Leads to dial, as the records had them at one log index.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Batch {
    /// Whose leads.
    pub campaign: CampaignId,
    /// The [`Terms::revision`] that the records had.
    pub revision: Index,
    /// The records had everything up to this index when they were read.
    pub seen: Index,
    /// The batch is void after this time, which bounds the delay of what jobs import.
    pub expires: Millis,
    /// The next midnight in the campaign's time zone. The budget of abandoned calls begins anew then.
    pub day_ends: Millis,
    /// At most [`TICKETS_MAX`].
    pub tickets: Vec<Ticket>,
}

/// One call to make.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ticket {
    /// The id of the new call.
    pub call: CallId,
    /// Random, for the identifiers of its legs.
    pub salt: u64,
    /// The node that is to drive it.
    pub owner: NodeId,
    /// The lead's number in the records.
    pub lead: i64,
    /// The telephone number in normal form.
    pub number: Arc<str>,
    /// The customer's name, for the agent's screen.
    pub name: Option<Arc<str>>,
    /// Variables for the campaign's flows.
    pub variables: BTreeMap<String, String>,
    /// What the guards need to know of the lead and the number.
    pub history: History,
    /// The agent, queue or flow that handles the call.
    pub taker: Taker,
    /// Replaces the caller ID and the trunks of the terms.
    #[serde(default, skip_serializing_if = "Option::is_none", with = "tandem_codec::added")]
    pub egress: Option<Egress>,
}

/// The agent, queue or flow that handles an answered call.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Taker {
    /// The agent of the campaign's queue who is free by then. Such a call can be abandoned.
    Queue,
    /// This agent, who must be ready. Their phone is connected before the customer is dialled.
    Ready(AgentId),
    /// The same for an agent who has asked for the call, and need only be in no other.
    Asking(AgentId),
    /// The campaign's [`Terms::agentless_flow`].
    Flow,
}

impl Taker {
    /// The agent who is on the line before the customer is dialled.
    #[must_use]
    pub fn agent(&self) -> Option<&AgentId> {
        match self {
            Self::Ready(agent) | Self::Asking(agent) => Some(agent),
            Self::Queue | Self::Flow => None,
        }
    }
}

/// Who or what has answered a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Answerer {
    /// A person, or the detector is not sure.
    Person,
    /// A mailbox whose beep has just ended.
    Mailbox,
    /// A long greeting without a beep: a service that asks who calls, or a person.
    Screening,
    /// A voice menu or another long recording without a beep.
    Menu,
    /// Special information tones, a busy tone or a fax.
    Unavailable,
    /// Special information tones that say that the number does not exist. Since version 7.
    DeadNumber,
}

impl Answerer {
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Person => "a person",
            Self::Mailbox => "a mailbox",
            Self::Screening => "a call screening",
            Self::Menu => "a voice menu",
            Self::Unavailable => "a tone or a fax",
            Self::DeadNumber => "the tones of a dead number",
        }
    }
}

/// How long the centre waits for a detector's verdict, in seconds. Without one, the call counts as answered by a person.
/// After a call screening, it ends with the apology.
pub const LISTEN_SECONDS: u32 = 45;

/// A node is to find out who has answered, and to report [`crate::Seen::AnsweredBy`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Listen {
    /// The customer's leg.
    pub leg: crate::LegNumber,
    /// A call screening has been told who calls. Silence now means that nobody has come yet.
    pub after_screening: bool,
    /// The first verdict is past, and only a mailbox's beep matters.
    pub beep: Option<Beep>,
}

/// Why a call listens for a mailbox's beep after the first verdict.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Beep {
    /// The greeting may only have paused. The node reports [`crate::Seen::Beep`] or [`crate::Seen::TalksOn`].
    Possible,
    /// The far end has talked over our message. The node reports [`crate::Seen::Beep`].
    Likely,
    /// An agent has heard a mailbox. The node reports [`crate::Seen::AnsweredBy`] at its beep or after a long silence.
    Due,
}
