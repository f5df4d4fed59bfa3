//! `[[trunk]]`: ways out, and the providers behind them.

use std::path::PathBuf;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::directory::TRUNKS_OF_PREFIX_MAX;

use super::Config;
use super::types::{
    AccountSeconds, CallsPerSecond, Dialled, Host, Name, ProbeMisses, ProbeSeconds, RefuseStatus,
    ResponseSeconds, RingSeconds, Secret, SipUri, Source, TrunkCallsMax, TrunkPriority, Weight,
    WrapUpSeconds,
};
use crate::trunks::{Forwarded, Identity};

const fn trunk_priority() -> TrunkPriority {
    TrunkPriority::of::<10>()
}

const fn trunk_weight() -> Weight {
    Weight::of::<10>()
}

const fn response_seconds() -> ResponseSeconds {
    ResponseSeconds::of::<5>()
}

fn failover() -> Vec<RefuseStatus> {
    vec![RefuseStatus::of::<408>(), RefuseStatus::of::<503>()]
}

const fn probe_misses() -> ProbeMisses {
    ProbeMisses::of::<3>()
}

const fn trunk_ring_seconds() -> RingSeconds {
    RingSeconds::of::<60>()
}

/// A provider or gateway through which calls leave, and come in. Of those whose prefix fits a
/// dialled number, the ones with the longest prefix take the call: several trunks with the same
/// prefix stand in for each other. Limits hold for all nodes together.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Trunk {
    /// Its name in records and metrics.
    pub name: Name,
    /// The provider's domain, or where its requests are sent: `sip:host`, `sip:host:port` or
    /// `sip:host;transport=tcp`. Of a name without a port the servers are looked up (RFC 3263), and one
    /// that fails is followed by the next.
    pub address: SipUri,
    /// The outbound proxy, if requests go to another host than the domain says: `sip:host` or
    /// `sip:host:port`.
    pub proxy: Option<SipUri>,
    /// What dialled numbers begin with to go this way. Empty: every number.
    #[serde(default)]
    pub prefix: String,
    /// Which trunk of a prefix is tried first: that with the lowest number which has room and does
    /// not rest. The next is tried when it fails.
    #[serde(default = "trunk_priority")]
    pub priority: TrunkPriority,
    /// Its share of the calls among trunks of the same prefix and priority.
    #[serde(default = "trunk_weight")]
    pub weight: Weight,
    /// After which SIP statuses the next trunk of the prefix is tried. 408 is also a trunk that says
    /// nothing, 503 also one that cannot be reached. A status that speaks of who was called, as 486
    /// does, makes one person's phone ring by way of every provider.
    #[serde(default = "failover")]
    pub failover: Vec<RefuseStatus>,
    /// In how many seconds the trunk is to say something to a call, if only that it tries. An INVITE
    /// is repeated after 0.5, 1.5 and 3.5 s: a shorter time gives up after less than four losses,
    /// a longer one is silence for the caller.
    #[serde(default = "response_seconds")]
    pub response_seconds: ResponseSeconds,
    /// How often each node asks the trunk by OPTIONS whether it is there. A call leaves by a trunk
    /// that does not answer its node only if no other one of its prefix does. A dead trunk is passed
    /// over after `probe_seconds` times `probe_misses`; until then each call waits for
    /// `response_seconds`. Without it, the trunk is not asked: some providers answer no OPTIONS.
    pub probe_seconds: Option<ProbeSeconds>,
    /// After how many questions without an answer in `response_seconds`, or with 503 or 408, a node
    /// does not count on the trunk. One answer makes up for it. 1 takes one lost packet for a dead
    /// trunk where packets are not repeated in time.
    #[serde(default = "probe_misses")]
    pub probe_misses: ProbeMisses,
    /// How many calls go out here at a time. Without it, any number.
    pub calls_out_max: Option<TrunkCallsMax>,
    /// How many calls go out here a second; a second's worth may go at once.
    pub calls_out_per_second: Option<CallsPerSecond>,
    /// Addresses from which its own calls come: one, one with a port, or a range as `192.0.2.0/24`;
    /// the narrowest counts.
    /// Only calls from there count as the trunk's, and those to the address that is registered with it.
    #[serde(default)]
    pub sources: Vec<Source>,
    /// Whether what it says of its callers is believed: P-Asserted-Identity, Privacy and P-Called-Party-ID.
    /// Who can send from its addresses then chooses the number that agents see.
    #[serde(default)]
    pub trusted: bool,
    /// How many calls may come in here at a time. One more is refused with 503.
    pub calls_in_max: Option<TrunkCallsMax>,
    /// How many calls may come in here a second; a second's worth may come at once.
    pub calls_in_per_second: Option<CallsPerSecond>,
    /// Whether the prefix is taken off before the number is sent.
    #[serde(default)]
    pub strip_prefix: bool,
    /// What is put in front of the number after that, as `+`.
    #[serde(default)]
    pub add_prefix: String,
    /// The number shown to those who are called, unless the agent has one; without either,
    /// the agent's id.
    pub shows: Option<Dialled>,
    /// The user of From, and of the address that is registered, where the provider wants its account there
    /// and not the number that is shown. Without it, the number, and `user` for the registration.
    pub from_user: Option<Dialled>,
    /// The domain of From. Without it, that of `address` where the trunk is registered with, else the
    /// address of this node.
    pub from_domain: Option<Host>,
    /// Where the number that is shown stands besides From: `preferred` writes P-Preferred-Identity,
    /// `asserted` P-Asserted-Identity, and both add Privacy for callers who hide. `from` writes none.
    #[serde(default)]
    pub identity: Identity,
    /// How the provider hears who forwarded a call that came in from outside: `diversion`,
    /// `history-info`, or `unsaid`. Many show a foreign caller's number only with it.
    #[serde(default)]
    pub forwarded: Forwarded,
    /// Registers this node with the provider, so that it knows where to send calls, and for how long it is
    /// asked to. One node of a cluster does it. Providers grant what they like; a shorter time finds a
    /// connection that died sooner. Without it, the node is not registered.
    pub register_seconds: Option<AccountSeconds>,
    /// How long the called number rings. 60 s is a dozen rings; a voice mailbox answers after
    /// 20 to 30.
    #[serde(default = "trunk_ring_seconds")]
    pub ring_seconds: RingSeconds,
    /// How long an agent may write after a call that went out here.
    #[serde(default)]
    pub wrap_up_seconds: WrapUpSeconds,
    /// Whether calls that go out here are recorded.
    #[serde(default)]
    pub record: bool,
    /// The user of digest authentication.
    pub user: Option<String>,
    /// The password of digest authentication.
    #[serde(skip_serializing)]
    pub password: Option<Secret>,
    /// A file that holds the password in its first line.
    pub password_file: Option<PathBuf>,
}

impl Config {
    /// What is wrong with the trunks: the entry's number, its key, and why.
    pub(super) fn trunk_problems(&self) -> Vec<(usize, &'static str, String)> {
        let mut problems = Vec::new();
        for (index, trunk) in self.trunk.iter().enumerate() {
            let before = &self.trunk[..index];
            if trunk.password.is_some() && trunk.user.is_none() {
                problems.push((index, "password", "a password needs a user".to_owned()));
            }
            if trunk.register_seconds.is_some()
                && (trunk.user.is_none() || trunk.password.is_none())
            {
                let message = "a registration needs a user and a password".to_owned();
                problems.push((index, "register_seconds", message));
            }
            let is_limited = trunk.calls_in_max.is_some() || trunk.calls_in_per_second.is_some();
            let brings_calls = !trunk.sources.is_empty() || trunk.register_seconds.is_some();
            if is_limited && !brings_calls {
                let message = "no call counts as this trunk's: its limit needs sources".to_owned();
                problems.push((index, "sources", message));
            }
            let equals = |of: &&Trunk| of.prefix == trunk.prefix;
            if before.iter().filter(equals).count() == TRUNKS_OF_PREFIX_MAX {
                let message = format!("at most {TRUNKS_OF_PREFIX_MAX} trunks share a prefix");
                problems.push((index, "prefix", message));
            }
            if trunk.trusted && !brings_calls {
                let message =
                    "no call counts as this trunk's: whom it trusts needs sources".to_owned();
                problems.push((index, "trusted", message));
            }
            for source in &trunk.sources {
                if before.iter().any(|of| of.sources.contains(source)) {
                    let message = format!("calls from {source} are another trunk's already");
                    problems.push((index, "sources", message));
                }
            }
        }
        problems
    }
}
