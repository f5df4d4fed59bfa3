//! The directory: numbers, screening, queues, people, trunks, flows and words that the
//! operator configured.
//!
//! The node reads it from its files and proposes it with [`crate::Command::Configure`] when its
//! hash differs from the replicated one, so every replica routes by the same directory. It is
//! checked as a whole before it is taken: a name that leads nowhere refuses all of it.

mod check;
mod dial_plan;
mod distribution;
mod hours;
mod mend;
mod numbers;
mod patch;
mod phone_codes;
mod plan;
mod rewrite;
mod route;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

pub use check::{DirectoryError, OVERFLOWS_MAX, SECONDS_MAX, SERVICES_MAX, TRUNKS_OF_PREFIX_MAX};
pub use dial_plan::DialPlan;
pub use distribution::{
    CallerClass, Detours, Distribution, LEVEL_MAX, Member, RINGS_MAX, Ring, SKILLS_MAX, Skills,
    Staffing, WEIGHT_MAX, meets,
};
pub use patch::{DirectoryPatch, differences};
pub use phone_codes::{PHONE_CODE_FLOW, PhoneCode};
pub use plan::{Asked, Choice, Misfit, Plan, Rule};
pub use rewrite::{REWRITES_MAX, Rewrite};
pub use route::{NumberPattern, Route};

use crate::calendar::{Calendar, Zone};
use crate::flow::FlowName;
use crate::ids::{AgentId, NodeId, QueueId, ServiceId};
use crate::numbering::Numbering;

/// Bytes of an encoded directory: 20,000 agents with a number each. A larger one is refused.
pub const DIRECTORY_BYTES_MAX: usize = 8 << 20;

/// Queues that one person may serve. More are refused; the ACD's work grows with it.
pub const QUEUES_PER_AGENT_MAX: usize = 64;

/// How long after the loss of its desk a session may come back before its agent is logged out.
pub const SESSION_GRACE_SECONDS_DEFAULT: u32 = 15;

/// All that the operator configured about calls.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Directory {
    /// The numbers that can be dialled, and where each leads.
    pub numbers: BTreeMap<Arc<str>, Route>,
    /// Who may call in at all.
    pub screening: Screening,
    /// Queues by name.
    pub queues: BTreeMap<QueueId, QueueConfig>,
    /// People by name.
    pub agents: BTreeMap<AgentId, AgentConfig>,
    /// Trunks by name. Their addresses and credentials are each node's own configuration.
    pub trunks: BTreeMap<Arc<str>, TrunkConfig>,
    /// Which dialled number leaves by which trunk: the longest matching prefix wins, and the trunks
    /// that share it stand in for each other.
    pub outbound: Vec<OutboundRule>,
    /// Where each node stands. All nodes that are not here are together at one site more.
    pub sites: BTreeMap<NodeId, Arc<str>>,
    /// The flows' TOML texts by name. Their versions are [`crate::flow::FlowVersion`]s.
    pub flows: BTreeMap<FlowName, Arc<str>>,
    /// Why an agent may be not ready: code and label. Empty: any reason is taken.
    pub reasons: BTreeMap<Arc<str>, Arc<str>>,
    /// How long a session may be without its desk before its agent is logged out, in seconds.
    pub session_grace_seconds: u32,
    /// Kinds of callers; the first that a caller belongs to counts.
    pub classes: Vec<CallerClass>,
    /// When something is open, by name.
    pub calendars: BTreeMap<Arc<str>, Calendar>,
    /// The clocks of the calendars' places, by their names in the IANA database.
    pub zones: BTreeMap<Arc<str>, Zone>,
    /// What decides where those numbers lead whose route is [`Route::Plan`].
    pub plans: BTreeMap<Arc<str>, Plan>,
    /// Phones at which any agent may sit down: what each is called by. They register under names that
    /// no agent has.
    pub phones: BTreeMap<AgentId, Arc<str>>,
    /// Those of the numbers that also stand for all that begin like them and are not there.
    pub ranges: BTreeSet<Arc<str>>,
    /// How long recordings are kept; the longest rule that matches a call counts.
    pub retention: Vec<Retention>,
    /// Programs outside that control calls. Where they are told of calls is each node's own
    /// configuration.
    #[serde(
        default,
        skip_serializing_if = "BTreeMap::is_empty",
        deserialize_with = "crate::legacy::appended::read"
    )]
    pub services: BTreeMap<ServiceId, ServiceConfig>,
    /// None if no phone or site has one. Since version 7.
    #[serde(default, skip_serializing_if = "Option::is_none", with = "tandem_codec::added")]
    pub emergency_caller_ids: Option<Arc<crate::emergency::CallerIds>>,
    /// By what numbers are compared; none: as they are written. Set by [`crate::Command::Number`], and stored
    /// under a key of its own.
    #[serde(skip)]
    pub numbering: Option<Arc<Numbering>>,
}

/// Which callers are let in. Checked when a call arrives, before its route.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Screening {
    /// Numbers or prefixes that are always let in, whatever `blocked` says.
    pub allowed: Vec<NumberPattern>,
    /// Numbers or prefixes that are refused. The first that speaks of a caller counts.
    pub blocked: Vec<Blocked>,
    /// Only `allowed` callers are let in.
    pub allowed_only: bool,
    /// The SIP status for callers who are refused only because they are not `allowed`. Zero means
    /// [`Self::STATUS_DEFAULT`].
    pub status: u16,
}

/// Callers who are refused.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Blocked {
    /// Who they are.
    pub pattern: NumberPattern,
    /// The SIP status that they receive (400 to 699).
    pub status: u16,
}

/// How a queue treats its callers and agents.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct QueueConfig {
    /// What screens call it.
    pub label: Arc<str>,
    /// Which ready agent gets the next call.
    pub strategy: Strategy,
    /// Added to the priority of each call that enters. Higher is served first.
    pub priority: u8,
    /// How long an agent is offered a call before it goes on to the next, in seconds.
    pub ring_seconds: u32,
    /// How long an agent is left alone after a call of this queue, in seconds. 0: not at all.
    pub wrap_up_seconds: u32,
    /// How long a caller waits at most, in seconds. 0: without end.
    pub max_wait_seconds: u32,
    /// How many callers wait at most. 0: without bound.
    pub max_length: u32,
    /// Where callers go who find the queue full or waited too long. None: they are let go.
    pub overflow: Option<Route>,
    /// Answer the caller and play music (true), or let the caller hear ringing until an agent
    /// answers (false).
    pub answer: bool,
    /// Record the conversation.
    pub record: bool,
    /// What an agent may say about a call afterwards: code and label. Empty: anything.
    pub dispositions: BTreeMap<Arc<str>, Arc<str>>,
    /// Who takes which caller when, beyond the strategy.
    pub distribution: Distribution,
    /// When it takes callers. None: always.
    pub opening: Option<Opening>,
    /// By how much agents may extend their wrap-up, in seconds. 0: not at all.
    pub wrap_up_extension_seconds: u32,
    /// A wrap-up ends when the agent has said what the call came to.
    pub disposition_required: bool,
    /// How long that is waited for when the wrap-up is over, in seconds; then the agent is not ready.
    pub disposition_seconds: u32,
    /// The flow for customers whom an agent leaves after a conversation. None: they are let go.
    pub after_flow: Option<FlowName>,
    /// The flow that callers go through while they wait. None: music.
    pub waiting_flow: Option<FlowName>,
    /// How callers are called back whom that flow lets go.
    pub call_backs: CallBacks,
}

/// When a queue takes callers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Opening {
    /// While this calendar is open.
    pub calendar: Arc<str>,
    /// What becomes of those who wait when it closes.
    pub closing: Closing,
}

/// What becomes of callers who wait when their queue closes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Closing {
    /// They are served.
    #[default]
    Serve,
    /// They go where those go who come when it is closed.
    SendOn,
}

/// How a queue calls back those who were let go and keep their place.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CallBacks {
    /// How long one rests who was called in vain, in seconds.
    pub retry_seconds: u32,
    /// How many times one is called in vain before the call ends.
    pub tries: u8,
    /// When the call ends at the latest without a conversation, in seconds from when the caller was
    /// let go.
    pub wait_seconds_max: u32,
}

impl Default for CallBacks {
    /// Three times in a quarter of an hour each, within a working day.
    fn default() -> Self {
        Self { retry_seconds: 15 * 60, tries: 3, wait_seconds_max: 8 * 3_600 }
    }
}

impl Default for QueueConfig {
    fn default() -> Self {
        Self {
            label: "".into(),
            strategy: Strategy::LongestIdle,
            priority: 0,
            ring_seconds: 15,
            wrap_up_seconds: 0,
            max_wait_seconds: 0,
            max_length: 0,
            overflow: None,
            answer: true,
            record: false,
            dispositions: BTreeMap::new(),
            distribution: Distribution::default(),
            opening: None,
            wrap_up_extension_seconds: 0,
            disposition_required: false,
            disposition_seconds: 300,
            after_flow: None,
            waiting_flow: None,
            call_backs: CallBacks::default(),
        }
    }
}

/// How the ACD chooses among ready agents.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Strategy {
    /// Who has been ready longest; then the lowest name.
    #[default]
    LongestIdle,
    /// Who follows the one asked last, in the order of ranks and names, round and round.
    RoundRobin,
    /// All at once, up to [`crate::call::RING_ALL_MAX`]; the first to accept takes the call.
    RingAll,
    /// Who took the fewest calls since signing in; then who has been ready longest.
    FewestCalls,
    /// Who talked the least since signing in; then who has been ready longest.
    LeastTalkTime,
    /// The lowest rank, then the lowest name.
    Linear,
    /// By lot, with chances as the members' weights. The lot follows from the call and the
    /// commit, so that every replica draws the same.
    WeightedRandom,
    /// The highest sum of levels in the skills that the queue's first ring asks for; then who has
    /// been ready longest.
    HighestLevel,
}

/// A person who signs in.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AgentConfig {
    /// What screens call the person.
    pub name: Arc<str>,
    /// What the person may do.
    pub role: Role,
    /// The hash of the password, in PHC string format. The node checks it; the centre only
    /// carries it.
    pub password: PasswordHash,
    /// The phone: a SIP URI or a registered address-of-record.
    pub device: Arc<str>,
    /// Where an offered call is accepted.
    pub answers_on: AnswersOn,
    /// Ready without a session: for devices that only answer, and for tests.
    pub always_ready: bool,
    /// The queues that the person serves.
    pub queues: Vec<QueueId>,
    /// The number that outbound calls show. None: the trunk's.
    pub shows: Option<Arc<str>>,
    /// What the person knows, and how well.
    pub skills: Skills,
    /// The queues whose agents and callers a supervisor supervises. Empty: all.
    pub supervises: Vec<QueueId>,
    /// Where direct calls go that the person does not take. None: nowhere.
    #[serde(default, skip_serializing_if = "Option::is_none", with = "tandem_codec::added")]
    pub forwarding: Option<Box<Forwarding>>,
}

/// What a person's `device` begins with if it is a mobile phone. The number follows as it is dialled.
pub const MOBILE: &str = "tel:";

/// Where a person's direct calls go when they are not taken.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Forwarding {
    /// The person is in a call or its wrap-up, or declines.
    pub busy: Option<Route>,
    /// The phone rang in vain.
    pub no_answer: Option<Route>,
    /// The person is signed out, or their phone cannot be reached.
    pub signed_out: Option<Route>,
    /// Where there is no route, the caller can leave a message.
    pub voicemail: bool,
    /// Rings before any of that applies, unless the person is busy. Since version 7.
    #[serde(default, skip_serializing_if = "Option::is_none", with = "tandem_codec::added")]
    pub mobile: Option<Mobile>,
}

/// A mobile that rings for a person's direct calls.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mobile {
    /// As it is dialled.
    pub number: Arc<str>,
    /// It rings together with their phone, and not after it.
    pub rings_together: bool,
}

impl Forwarding {
    /// The routes that are set.
    pub fn routes(&self) -> impl Iterator<Item = &Route> {
        [&self.busy, &self.no_answer, &self.signed_out].into_iter().flatten()
    }
}

impl AgentConfig {
    /// The queues whose messages the person may hear and deal with: those served, and those
    /// supervised. None: all.
    #[must_use]
    pub fn hears_messages_of(&self) -> Option<BTreeSet<&QueueId>> {
        let is_supervisor = self.role > Role::Agent;
        if is_supervisor && self.supervises.is_empty() {
            return None;
        }
        let supervised = self.supervises.iter().filter(|_| is_supervisor);
        Some(self.queues.iter().chain(supervised).collect())
    }
}

/// What a person may do.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Role {
    /// Takes and makes calls.
    Agent,
    /// Also sees every agent, queue and call, and supervises agents.
    Supervisor,
    /// Also changes the configuration, and supervises supervisors.
    Administrator,
    /// Only works on orders. Below all others, and last because version 3 numbers them.
    Handler = -1,
}

/// A password's hash. Never shown by `Debug`.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PasswordHash(pub Arc<str>);

impl fmt::Debug for PasswordHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("PasswordHash(…)")
    }
}

/// Where an agent accepts an offered call.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum AnswersOn {
    /// At the desk: accepting there makes the node invite the phone, which answers by itself.
    #[default]
    Desk,
    /// At the phone: the offer rings it, picking up accepts.
    Phone,
    /// Nowhere: the phone is asked to pick up by itself. The agent is ready for it or is not ready.
    Auto,
}

/// A way out to the telephone network.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TrunkConfig {
    /// The number shown to the called when the agent has none of their own.
    pub shows: Option<Arc<str>>,
    /// How long the called number rings, in seconds. 0: [`RING_SECONDS_DEFAULT`].
    pub ring_seconds: u32,
    /// Record calls that come or leave here.
    pub record: bool,
    /// How long an agent is left alone after a call that left here, in seconds. 0: not at all.
    pub wrap_up_seconds: u32,
    /// Of the trunks of one prefix the lowest is tried first (RFC 2782).
    pub priority: u8,
    /// Its share of the calls among trunks of its priority. 0 counts as 1.
    pub weight: u16,
    /// Statuses after which the next trunk of the prefix is tried. Empty: none.
    pub failover: Vec<u16>,
    /// Bounds of the calls that come in here, on all nodes together.
    pub incoming: Limits,
    /// Bounds of the calls that go out here, on all nodes together.
    pub outgoing: Limits,
    /// Applied after its prefix. Since version 7.
    #[serde(default, skip_serializing_if = "Vec::is_empty", with = "tandem_codec::added")]
    pub rewrites: Vec<Rewrite>,
}

/// How many calls a trunk carries in one direction.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Limits {
    /// At a time. 0: without bound.
    pub calls: u32,
    /// New ones a second, of which a second's worth may come at once. 0: without bound.
    pub per_second: u32,
}

/// How long a called target rings unless its trunk says otherwise: RFC 3261 §16.6 asks for more
/// than three minutes of timer C in proxies; callers give up long before. 60 s is ten to fifteen
/// ring cycles.
pub const RING_SECONDS_DEFAULT: u32 = 60;

/// Which dialled numbers leave by which trunk.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OutboundRule {
    /// How the dialled number begins. Empty: any.
    pub prefix: Arc<str>,
    /// The trunk's name.
    pub trunk: Arc<str>,
    /// How many characters are taken off the front before dialling.
    pub strip: u8,
    /// What is put in front after that.
    pub add: Arc<str>,
}

/// Where a call goes by a dialled number.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Destination {
    /// A number of this centre.
    Inside(Route),
    /// Out through a trunk.
    Outside(Outside),
}

/// A number outside, as it was dialled. Each trunk that leads there rewrites it as it needs it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outside {
    /// The outbound rules that lead there are those with this prefix: [`Directory::ways`].
    pub prefix: Arc<str>,
    /// What was dialled.
    pub number: Arc<str>,
}

/// How long recordings of some calls are kept. Of the rules that match a call, the longest counts.
/// A recording that none matches is kept.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Retention {
    /// Calls that were in this queue at some time. None: any.
    pub queue: Option<QueueId>,
    /// Calls of which an agent said last that they came to this. None: any.
    pub disposition: Option<Arc<str>>,
    /// Days from the end of the call. None: for ever.
    pub days: Option<u32>,
}

/// What the operator lets a program do.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServiceConfig {
    /// The hash of the secret that it logs in with.
    pub secret: PasswordHash,
    /// How long it may take to say what is next, in milliseconds.
    pub patience_ms: u32,
    /// What it may ask for, besides giving a call back or ending it.
    pub may: BTreeSet<Permission>,
    /// The numbers that it may transfer to. Empty: to none.
    pub transfer_to: Vec<NumberPattern>,
    /// How many calls it has at a time; one more goes on as if it had failed. 0: without bound.
    pub calls_max: u32,
}

/// What a program may ask for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Permission {
    /// Play prompts.
    Play,
    /// Ask for digits.
    Collect,
    /// Put calls into queues.
    Enqueue,
}

impl Directory {
    /// What tells one directory from another. Nodes propose theirs when it differs.
    #[must_use]
    pub fn hash(&self) -> u64 {
        crate::hash::of_value(self)
    }

    /// Whether no configuration has been applied yet. Even an empty one sets the grace of sessions.
    #[must_use]
    pub fn is_unset(&self) -> bool {
        self.session_grace_seconds == 0 && self.numbers.is_empty() && self.agents.is_empty()
    }

    /// Whether a phone may register under this name: an agent's own, or that of a desk.
    #[must_use]
    pub fn has_phone(&self, name: &AgentId) -> bool {
        self.agents.contains_key(name) || self.phones.contains_key(name)
    }

    /// The flows to which numbers lead.
    #[must_use]
    pub fn called_flows(&self) -> BTreeSet<String> {
        let leads = |route: &Route| match route {
            Route::Flow(flow) => Some(flow.to_string()),
            Route::Queue(_)
            | Route::Target(_)
            | Route::Echo
            | Route::Agent(_)
            | Route::Plan(_)
            | Route::Outside(_)
            | Route::Reject(_) => None,
        };
        let planned = self.plans.values().flat_map(Plan::routes);
        let people = self.agents.values().filter_map(|person| person.forwarding.as_deref());
        let forwarded = people.flat_map(Forwarding::routes);
        self.numbers.values().chain(planned).chain(forwarded).filter_map(leads).collect()
    }

    /// The trunks of a prefix, in the order of the configuration.
    pub fn ways(&self, prefix: &str) -> impl Iterator<Item = (&OutboundRule, &TrunkConfig)> {
        let rules = self.outbound.iter().filter(move |rule| &*rule.prefix == prefix);
        rules.filter_map(|rule| Some((rule, self.trunks.get(&rule.trunk)?)))
    }
}

impl OutboundRule {
    /// The number with the prefix replaced. [`Directory::sent`] gives what the trunk gets.
    #[must_use]
    pub fn rewrite(&self, number: &str) -> Arc<str> {
        let kept: String = number.chars().skip(self.strip.into()).collect();
        format!("{}{kept}", self.add).into()
    }
}
