//! The replicated contact centre: one value, one way in.
//!
//! [`Center`] holds calls, agents, sessions, queues, the directory and all deadlines.
//! [`Center::apply`] takes the committed commands, one after the other, and says what changed.
//! It depends on nothing but its arguments, so every replica holds the same state.
//!
//! Read in this order: `ids`, `directory` (what the operator configured), `call` and `wants`
//! (what a call is, and what it wants of its node), `agent`, `queue`, `command`, `reply`,
//! `outcome` and `event`, then `apply/`, which decides in a `turn`, `acd`, which chooses (among the
//! `seats` of agents, in `ranked` sets of the `queues`), and `store`, which saves. `flow` is the
//! IVR's language, `calendar` knows when something is open, `entry` is what is
//! kept in the records alone, and a `task` what of that waits for an agent, in `lanes`. `dialer` guards the
//! calls of campaigns. `audit` judges what all of this did, from outside.

pub mod account;
mod acd;
pub mod agent;
mod apply;
pub mod audit;
mod availability;
pub mod calendar;
pub mod call;
pub mod clock;
mod command;
pub mod desk_view;
pub mod diagnostic;
mod dial_failure;
pub mod dialer;
pub mod directory;
pub mod emergency;
pub mod entry;
pub mod erasure;
pub mod event;
pub mod fax;
pub mod flow;
pub mod fraud;
pub mod hash;
mod home;
pub mod ids;
mod in_flow;
mod invariants;
mod lanes;
mod leg;
mod legacy;
mod mailbox;
mod marks;
mod messages;
pub mod names;
mod notice;
pub mod numbering;
pub mod objects;
mod outcome;
mod own_password;
mod party;
pub mod publication;
pub mod queue;
mod queues;
mod ranked;
pub mod record;
pub mod recordings;
mod registration;
mod reply;
pub mod revocation;
mod seats;
mod served;
pub mod service;
pub mod sign_ins;
pub mod sites;
mod state;
mod store;
pub mod supervision;
mod target_set;
pub mod task;
pub mod timeline;
mod trial;
pub mod trunk;
pub mod trunk_status;
mod turn;
pub mod version;
mod wants;
mod while_queued;

pub use agent::{Agent, AgentState, Link, Session};
pub use call::{Call, Cause, Direction, Leg, LegState, Party, Phase, RecordingId, Role, Wire};
pub use command::{
    AgentCommand, Arrived, CLEARED_MAX, Command, DecodeError, NotYet, Seen, WantedState,
};
pub use dial_failure::{DialFailure, FailureReason, InviteFailure};
pub use directory::{Directory, DirectoryError, Route};
pub use event::{Audience, Event, Happened, Screen};
pub use home::{HOMES_OF_NODE_MAX, Home};
pub use ids::{
    AgentId, CallId, CommandId, CustomerId, HomeId, Index, LegNumber, Millis, NodeId, ParseIdError,
    QueueId, ServiceId, SessionId,
};
pub use invariants::Violation;
pub use leg::Elsewhere;
pub use legacy::publication::TextPublication;
pub use mailbox::{MessageKind, PERSONAL_VOICEMAIL};
pub use messages::MESSAGES_OF_QUEUE_MAX;
pub use notice::Notice;
pub use outcome::{Outcome, Touched};
pub use own_password::{OwnPassword, PasswordChange};
pub use queue::Queue;
pub use record::{CallResult, Cdr, Record, Side};
pub use registration::Registration;
pub use reply::{Rejected, Reply};
pub use served::{SERVED_MAX, Served};
pub use state::{Center, Counts, Files, Node};
pub use store::{Change, LoadError};
pub use supervision::{Supervision, SupervisionMode, SupervisionStage};
pub use target_set::TargetSet;
pub use wants::{Hears, LegWant, Wants};
