//! The entries that make the call centre: numbers, screening, queues, agents and trunks.
//!
//! They become the replicated directory. In a cluster all nodes' files should agree, and the leader's wins.

use std::collections::BTreeMap;
use std::path::PathBuf;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::calendar::Closing;
use super::destination::Destination;
use super::distribution::{Member, Ring, Staffing};
use super::plan::When;
use super::rights::SupervisorScope;
use super::types::{
    AgentCount, CallBackTries, Dialled, Digits, DispositionSeconds, KeepDays, LengthMax, Level,
    Name, Pattern, Penalty, Priority, RefuseStatus, RingSeconds, Secret, SipUri, WaitMinutes,
    WaitSeconds, WrapUpSeconds,
};

/// A number that callers dial, and what answers it: exactly one of `to`, `flow`, `queue`, `agent`,
/// `target`, `echo`, `reject`, `service` and `outside`.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Number {
    /// The number, or the name before the @.
    pub number: Dialled,
    /// A destination: `queue:ID`, `person:ID`, `flow:NAME`, `voicemail:QUEUE` or a number.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to: Option<Destination>,
    /// An IVR flow.
    pub flow: Option<Name>,
    /// A queue.
    pub queue: Option<Name>,
    /// One agent's phone, past all queues.
    pub agent: Option<Name>,
    /// Another SIP address, called as it is written.
    pub target: Option<SipUri>,
    /// Sends the caller's own audio back, as a test of both directions.
    #[serde(default)]
    pub echo: bool,
    /// Refuses with this SIP status.
    pub reject: Option<RefuseStatus>,
    /// Whether the entry is also valid for all numbers that begin with it and have no entry of
    /// their own, such as the extensions of a line. If several match, the longest counts.
    #[serde(default)]
    pub prefix: bool,
    /// Where it leads at some times, or for some callers.
    #[serde(default)]
    pub when: Vec<When>,
    /// A program outside.
    pub service: Option<Name>,
    /// A number outside, as an agent would dial it: an outbound rule leads there.
    pub outside: Option<Dialled>,
}

/// What a screening entry does with the callers that it matches.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum ScreenAction {
    /// The call goes on.
    Allow,
    /// The call is refused.
    Deny,
}

/// Screening of callers, before anything answers. "Allow" entries take precedence over "deny"
/// entries; of those that deny, the first counts. Callers without a matching entry are accepted.
/// Denying `*` accepts only callers who are allowed, and counts after all others.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Screen {
    /// The caller's number, its beginning followed by `*`, or `*`; `anonymous` is every caller with
    /// a hidden number.
    pub pattern: Pattern,
    /// What happens.
    pub action: ScreenAction,
    /// The SIP status of a call that is refused. 603 says that the called person declines, so that
    /// no other way is tried. 403 says that asking again is no use, 486 that the line is busy, 404
    /// that there is no such number.
    #[serde(default = "screen_status")]
    pub status: RefuseStatus,
}

/// How a queue chooses among ready agents.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "QueueStrategy")]
pub enum Strategy {
    /// The agent who has been ready longest; the lowest id among equals.
    #[default]
    LongestIdle,
    /// The agents in turn, by rank and id.
    RoundRobin,
    /// Up to seven at once; the first to accept takes the call.
    RingAll,
    /// The agent who took the fewest calls since signing in.
    FewestCalls,
    /// The agent who talked the least since signing in.
    LeastTalkTime,
    /// The lowest rank; the lowest id among equals.
    Linear,
    /// At random, with the members' weights as chances.
    WeightedRandom,
    /// The highest sum of levels in the skills that the first ring asks for.
    HighestLevel,
}

const fn screen_status() -> RefuseStatus {
    RefuseStatus::of::<603>()
}

const fn yes() -> bool {
    true
}

const fn ring_seconds() -> RingSeconds {
    RingSeconds::of::<15>()
}

const fn wrap_up_seconds() -> WrapUpSeconds {
    WrapUpSeconds::of::<10>()
}

const fn disposition_seconds() -> DispositionSeconds {
    DispositionSeconds::of::<300>()
}

const fn wait_seconds_max() -> WaitSeconds {
    WaitSeconds::of::<600>()
}

const fn length_max() -> LengthMax {
    LengthMax::of::<1_000>()
}

const fn no_wait() -> WaitSeconds {
    WaitSeconds::of::<0>()
}

const fn call_back_retry_minutes() -> WaitMinutes {
    WaitMinutes::of::<15>()
}

const fn call_back_tries() -> CallBackTries {
    CallBackTries::of::<3>()
}

const fn call_back_minutes_max() -> WaitMinutes {
    WaitMinutes::of::<480>()
}

const fn priority() -> Priority {
    Priority::of::<0>()
}

/// A queue.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Queue {
    /// Its permanent id in commands, flows and records.
    pub id: Name,
    /// Its name for people, at most 200 characters; without it, the id.
    pub name: Option<String>,
    /// How it chooses an agent.
    #[serde(default)]
    pub strategy: Strategy,
    /// How long an offer rings before the call goes to the next agent and the agent is set
    /// not ready. 15 s is five rings. Below 5 s agents miss calls that they would have taken;
    /// above 30 s callers hang up first.
    #[serde(default = "ring_seconds")]
    pub ring_seconds: RingSeconds,
    /// How long an agent may write after a call before the next one. 0 is none.
    #[serde(default = "wrap_up_seconds")]
    pub wrap_up_seconds: WrapUpSeconds,
    /// How long a caller waits before the call is ended. 0 is without limit.
    #[serde(default = "wait_seconds_max")]
    pub wait_seconds_max: WaitSeconds,
    /// Callers who wait at a time; one more is refused.
    #[serde(default = "length_max")]
    pub length_max: LengthMax,
    /// Priority of this queue among other queues with the same agents; the higher number is served
    /// first.
    #[serde(default = "priority")]
    pub priority: Priority,
    /// Whether waiting callers are answered and hear music; otherwise they hear ringing, and
    /// are answered when an agent is.
    #[serde(default = "yes")]
    pub answer: bool,
    /// Whether conversations are recorded, one side on each channel.
    #[serde(default)]
    pub record: bool,
    /// Overflow: the destination to which callers are sent when the queue is full or closed, when it has
    /// no agents, or when they have waited too long. Without it they hear why, and the call ends.
    pub overflow: Option<Destination>,
    /// What its agents are also given while they are in a call, as far as their points go.
    #[serde(default)]
    pub during_calls: Vec<super::capacity::Medium>,
    /// The dispositions that an agent can give a call: codes with their names for people. Empty:
    /// anything.
    #[serde(default)]
    pub dispositions: BTreeMap<Name, String>,
    /// Callers can enter only if at least one agent is in this state; otherwise they go to
    /// `overflow_empty`.
    #[serde(default)]
    pub join_needs: Staffing,
    /// Callers can enter and stay only while at least one agent is in this state; when the last one
    /// leaves it, they go to `overflow_empty`.
    #[serde(default)]
    pub stay_needs: Staffing,
    /// Overflow when the queue is full, in place of `overflow`.
    pub overflow_full: Option<Destination>,
    /// Overflow when the wait is too long, in place of `overflow`.
    pub overflow_wait: Option<Destination>,
    /// Overflow when no agent is there, in place of `overflow`.
    pub overflow_empty: Option<Destination>,
    /// How many seconds of waiting raise the priority by one, so that callers of low priority are
    /// served in the end. 0: a higher priority always comes first.
    #[serde(default = "no_wait")]
    pub age_seconds: WaitSeconds,
    /// How long a returning caller waits for their last agent, if that agent is signed in. 0: not
    /// at all.
    #[serde(default = "no_wait")]
    pub last_agent_seconds: WaitSeconds,
    /// What is added to the penalty of an agent who does not answer, until they take a call or
    /// sign in anew. Without it such an agent is set not ready.
    pub no_answer_penalty: Option<Penalty>,
    /// Its service target: a call that is answered within this time is in time. 20 seconds by default. A change applies to later calls.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub service_seconds: Option<WaitSeconds>,
    /// Special settings for some of its agents.
    #[serde(default)]
    pub member: Vec<Member>,
    /// Which agents may take a caller, by time of waiting. Without any: all agents of the queue.
    #[serde(default)]
    pub ring: Vec<Ring>,
    /// When it takes callers. Without it: always.
    pub calendar: Option<Name>,
    /// What happens to waiting callers when the queue closes.
    #[serde(default)]
    pub closing: Closing,
    /// Overflow when the queue is closed, in place of `overflow`.
    pub overflow_closed: Option<Destination>,
    /// By how much an agent may extend a wrap-up. 0: not at all.
    #[serde(default)]
    pub wrap_up_extension_seconds: WrapUpSeconds,
    /// Whether the agent must give a disposition before the wrap-up can end.
    #[serde(default)]
    pub disposition_required: bool,
    /// How long the agent may still give it after the wrap-up. Then the agent is set not ready, so
    /// that a supervisor sees it. Less than a minute interrupts agents who are still writing; a
    /// long time hides an agent who has left the desk.
    #[serde(default = "disposition_seconds")]
    pub disposition_seconds: DispositionSeconds,
    /// The flow that a customer hears when the agent has left the conversation, such as a survey.
    /// Without it the call ends.
    pub after_flow: Option<Name>,
    /// The flow that callers hear while they wait: announcements, keys, music. Without it they hear
    /// music.
    pub waiting_flow: Option<Name>,
    /// The file among the prompts that its callers hear while they wait or are on hold. Without it, that of `[media]`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub music: Option<String>,
    /// Up to 10 addresses to which its voicemail is mailed, with the audio and a transcript.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub voicemail_email: Vec<String>,
    /// How long to wait before calling back again a customer who did not answer. Below 5 minutes
    /// the line is often still busy with the same call; above 60 the customer may have called
    /// another company.
    #[serde(default = "call_back_retry_minutes")]
    pub call_back_retry_minutes: WaitMinutes,
    /// How many times a customer is called back without an answer before the call ends.
    #[serde(default = "call_back_tries")]
    pub call_back_tries: CallBackTries,
    /// How long a customer waits to be called back before the call ends. The default is a working
    /// day: a call at night about a question from the morning is not welcome.
    #[serde(default = "call_back_minutes_max")]
    pub call_back_minutes_max: WaitMinutes,
}

/// What a person may do.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Deserialize, Serialize, JsonSchema,
)]
#[serde(rename_all = "lowercase")]
#[schemars(rename = "PersonRole")]
pub enum Role {
    /// Works on the orders of their units, and sees no calls or customers.
    Handler,
    /// Takes and makes calls.
    #[default]
    Agent,
    /// Also sees agents, queues, calls and records.
    Supervisor,
    /// Also sees and changes the cluster.
    Administrator,
}

/// What takes an offered call.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum AnswersOn {
    /// The phone rings, and answering it takes the call.
    #[default]
    Phone,
    /// The desk rings; its answer command makes the phone pick up by itself.
    Desk,
    /// The phone picks up by itself: a ready agent is connected at once.
    Auto,
}

/// How long recordings are kept. Of the entries that match a call, the longest counts. A shorter exception must
/// come before the more general entry. A recording that matches none is kept.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Retention {
    /// Calls that were in this queue at some time. Without it: all.
    pub queue: Option<Name>,
    /// Calls whose last disposition is this one. Without it: all.
    pub disposition: Option<String>,
    /// For how many days from the end of the call. Without it: for ever.
    pub keep_days: Option<KeepDays>,
}

/// A person: an agent, a supervisor or an administrator.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Agent {
    /// The permanent id, by which records and other entries refer to this person. Their phone registers under it.
    pub id: Name,
    /// The name to sign in with, in any script; without it, the id. It can change, and pass to somebody else.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub login: Option<String>,
    /// Where invitations and password links are sent. The person can also sign in with it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub email: Option<String>,
    /// A number that rings this person's phone.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub extension: Option<Dialled>,
    /// A suspended person keeps their settings, but cannot sign in, register a phone, get calls or use API keys.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub suspended: bool,
    /// The name for people, at most 200 characters; without it, the id.
    pub name: Option<String>,
    /// The Argon2 hash of the password, as `tandem hash-password` prints it. Without a
    /// password this person cannot log in.
    #[serde(skip_serializing)]
    pub password_hash: Option<Secret>,
    /// The password itself, hashed when it is read. For trying things out.
    #[serde(skip_serializing)]
    pub password: Option<Secret>,
    /// A file that holds the password in its first line, such as a container's secret.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub password_file: Option<PathBuf>,
    /// The password with which the phone registers (digest authentication needs it in
    /// clear). Without it and its file, no phone can register under this name.
    #[serde(skip_serializing)]
    pub phone_password: Option<Secret>,
    /// A file that holds the phone's password in its first line.
    pub phone_password_file: Option<PathBuf>,
    /// Who this person is for single sign-on, as `ISSUER#SUBJECT`. Such a person has no password.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub identity: Option<String>,
    /// What this person may do.
    #[serde(default)]
    pub role: Role,
    /// A custom role, which replaces `role`.
    pub custom_role: Option<Name>,
    /// The site at which the person works. Calls at other sites prefer their own agents.
    pub site: Option<Name>,
    /// The person's team.
    pub team: Option<Name>,
    /// The queues served.
    #[serde(default)]
    pub queues: Vec<Name>,
    /// The phone's address; without it, the place from which `id` registered.
    pub device: Option<SipUri>,
    /// A number outside, as an agent would dial it, that is the person's only phone, for all their calls. It is called
    /// through a trunk, and the person presses 1 to take each call. For a mobile beside a phone, see `follow_me`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mobile: Option<Dialled>,
    /// A mobile that rings in addition to the person's phone, for direct calls only, and also while they are signed
    /// out. Write it as an agent would dial it. The person presses 1 to take the call.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub follow_me: Option<Dialled>,
    /// Whether `follow_me` rings only after the phone has rung in vain. Otherwise both ring together.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub follow_me_after_phone: bool,
    /// Where direct calls go while the person is in another call, or when they decline.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub forward_busy: Option<Destination>,
    /// Where direct calls go that have rung in vain.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub forward_no_answer: Option<Destination>,
    /// Where direct calls go while the person is signed out, or their phone cannot be reached.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub forward_signed_out: Option<Destination>,
    /// Whether direct calls that are neither taken nor forwarded go to the person's voicemail.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub voicemail: bool,
    /// Whether that voicemail is also mailed to `email`, with the audio and a transcript.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub voicemail_by_email: bool,
    /// The number shown to people whom this person calls; without it, the trunk's.
    pub shows: Option<Dialled>,
    /// The number shown on emergency calls from the person's own phone; without it, that of their site.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub emergency_caller_id: Option<Dialled>,
    /// What takes an offered call.
    #[serde(default)]
    pub answers_on: AnswersOn,
    /// Whether calls are offered without a log-in, for automatic agents.
    #[serde(default)]
    pub always_ready: bool,
    /// The person's skills: names with levels from 1 to 100.
    #[serde(default)]
    pub skills: BTreeMap<Name, Level>,
    /// The queues whose agents and callers a supervisor supervises. See also `scope`.
    #[serde(default)]
    pub supervises: Vec<Name>,
    /// Whose work a supervisor sees. In a file, leaving it out means `everybody-until-assigned`. Publishing writes every
    /// supervisor's scope down, so `limited` outlasts their last team or queue.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub scope: Option<SupervisorScope>,
}

/// A shared phone that any signed-in agent can use. It is theirs until they sign out, and rings for
/// one agent at a time.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Phone {
    /// Its name, by which agents choose it, and under which it registers. No agent may have the
    /// same name.
    pub name: Name,
    /// The password with which it registers.
    #[serde(skip_serializing)]
    pub password: Option<Secret>,
    /// A file that holds the password in its first line.
    pub password_file: Option<PathBuf>,
    /// Its address; without it, the place from which it registered.
    pub device: Option<SipUri>,
    /// The number shown on emergency calls from this phone, whoever uses it; without it, that of the site.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub emergency_caller_id: Option<Dialled>,
}

/// Agents with numbered names, as for a load test: `prefix = "agent"`, `first = 1`,
/// `count = 100`, `digits = 3` are agent001 to agent100.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct AgentRange {
    /// What the names begin with.
    pub prefix: Name,
    /// The first number.
    #[serde(default)]
    pub first: u32,
    /// How many there are.
    pub count: AgentCount,
    /// Digits of the number, filled with zeros from the left.
    pub digits: Digits,
    /// The queues served.
    pub queues: Vec<Name>,
    /// The address of the phone; `{id}` in it is the agent's id. Without it, the place from
    /// which the id registered.
    pub device: Option<String>,
    /// What takes an offered call.
    #[serde(default)]
    pub answers_on: AnswersOn,
    /// Whether calls are offered without a log-in.
    #[serde(default)]
    pub always_ready: bool,
    /// Their skills, with levels from 1 to 100.
    #[serde(default)]
    pub skills: BTreeMap<Name, Level>,
}

impl AgentRange {
    /// The ids of the range.
    pub fn ids(&self) -> impl Iterator<Item = String> {
        let digits = usize::from(self.digits.get());
        (self.first..self.first.saturating_add(self.count.get()))
            .map(move |number| format!("{}{number:0digits$}", self.prefix))
    }

    /// The agents of the range; those without a valid id or address are left out, which the
    /// check of the file has reported.
    pub(super) fn agents(&self) -> impl Iterator<Item = Agent> {
        self.ids().filter_map(|id| {
            let device = self.device.as_ref().map(|device| device.replace("{id}", &id).parse());
            Some(Agent {
                id: id.parse().ok()?,
                login: None,
                email: None,
                extension: None,
                suspended: false,
                name: None,
                password_hash: None,
                password: None,
                password_file: None,
                phone_password: None,
                phone_password_file: None,
                identity: None,
                role: Role::Agent,
                custom_role: None,
                team: None,
                site: None,
                queues: self.queues.clone(),
                device: device.transpose().ok()?,
                mobile: None,
                follow_me: None,
                follow_me_after_phone: false,
                forward_busy: None,
                forward_no_answer: None,
                forward_signed_out: None,
                voicemail: false,
                voicemail_by_email: false,
                shows: None,
                emergency_caller_id: None,
                answers_on: self.answers_on,
                always_ready: self.always_ready,
                skills: self.skills.clone(),
                supervises: Vec::new(),
                scope: None,
            })
        })
    }
}
