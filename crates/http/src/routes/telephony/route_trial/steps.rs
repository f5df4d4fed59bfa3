//! The steps on the path of a possible call, as the API shows them.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A step on a call's path.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub(super) struct RouteStep {
    /// The steps of a branch follow it, and are one deeper.
    pub(super) depth: usize,
    /// What happens.
    pub(super) kind: RouteStepKind,
    /// A key, number or text, as `kind` says; or empty.
    pub(super) value: String,
    /// What the step is about.
    pub(super) objects: Vec<RouteObject>,
}

/// An object of the configuration.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub(super) struct RouteObject {
    /// Its kind, such as `queue`.
    pub(super) kind: String,
    /// Its id.
    pub(super) id: String,
    /// Its name for people.
    pub(super) name: String,
}

/// What happens in a step.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub(super) enum RouteStepKind {
    /// The screening refuses the caller.
    Blocked,
    /// The caller has this class.
    Class,
    /// `value` is not a number of the centre.
    UnknownNumber,
    /// The call arrives at this number.
    Number,
    /// This calendar is open.
    Open,
    /// This calendar is closed.
    Closed,
    /// Rule `value` of this number is for other times.
    RuleForOtherTimes,
    /// Rule `value` of this number is for other callers.
    RuleForOtherCallers,
    /// Rule `value` of this number is for another site.
    RuleForOtherSite,
    /// Rule `value` of this number applies.
    RuleMatches,
    /// A branch for `value` percent of the calls.
    Share,
    /// The call enters this flow or service.
    Flow,
    /// The caller hears `value`.
    Hears,
    /// A branch for the key `value`.
    IfKey,
    /// A branch for callers who press no valid key.
    IfNoKey,
    /// A branch for callers who ask a bot for the task with this title.
    IfTask,
    /// What follows in this flow depends on an input or a look-up.
    Depends,
    /// A branch for when that gives no result.
    IfFailed,
    /// The caller waits in this queue.
    Queue,
    /// This queue is closed.
    QueueClosed,
    /// The queue has `value` agents, of whom the first 20 are named.
    Agents,
    /// The queue has no agents of its own.
    NoAgents,
    /// A branch for when no agent is there.
    IfUnstaffed,
    /// A branch for callers who have waited `value` seconds.
    IfWaited,
    /// A branch for when `value` callers wait already.
    IfFull,
    /// This person's phone rings.
    Person,
    /// This person forwards all calls.
    ForwardsAll,
    /// The person's mobile rings at the same time.
    MobileTogether,
    /// The person's mobile rings if their phone is not answered.
    MobileAfter,
    /// This trunk is sent the number `value`.
    Sent,
    /// No trunk takes the number `value`, or a call limit has closed it.
    NoTrunk,
    /// The caller leaves a message for this queue.
    Voicemail,
    /// The call is forwarded to the number or SIP address `value`.
    Outside,
    /// A fax is received.
    Fax,
    /// The echo test answers.
    Echo,
    /// The call comes back to this flow, queue or person.
    Returns,
    /// The call is rejected with the SIP status `value`.
    Rejected,
    /// The call fails, because `value` cannot be reached.
    Unreachable,
    /// The call ends.
    HangUp,
}
