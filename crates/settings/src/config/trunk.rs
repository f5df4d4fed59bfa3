//! `[[trunk]]`: outbound routes, and the providers behind them.

use std::collections::BTreeMap;
use std::path::PathBuf;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::diagnostic::Diagnostic;

use super::media::Codec;
use super::messages;
use super::spoken::asks_for_tls;
use super::trunk_headers::{Header, headers_in, headers_out};
use super::trunk_rewrite::RewriteRule;
use super::types::{
    AccountSeconds, CallsPerSecond, Dialled, EmergencyNumber, Host, Name, ProbeMisses,
    ProbeSeconds, RefuseStatus, ResponseSeconds, RingSeconds, Secret, SipUri, Source,
    TrunkCallsMax, TrunkPriority, Weight, WrapUpSeconds,
};

/// In which header besides From a trunk gets the caller's number.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Identity {
    /// Nowhere.
    #[default]
    From,
    /// In P-Preferred-Identity: the provider checks it and asserts it to others.
    Preferred,
    /// In P-Asserted-Identity: the provider takes our word.
    Asserted,
}

impl Identity {
    pub fn header(self) -> Option<&'static str> {
        match self {
            Self::From => None,
            Self::Preferred => Some("P-Preferred-Identity"),
            Self::Asserted => Some("P-Asserted-Identity"),
        }
    }
}

/// How a trunk is told which number forwarded a call.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Forwarded {
    /// It is not.
    #[default]
    Unsaid,
    /// By Diversion (RFC 5806).
    Diversion,
    /// By History-Info (RFC 7044).
    HistoryInfo,
}

/// How a trunk is told the keys that are pressed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Dtmf {
    /// As telephone-events (RFC 4733) if its SDP has them, else as tones.
    #[default]
    Agreed,
    /// In SIP INFO requests.
    Info,
}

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

/// A provider or gateway through which calls leave, and come in. Of the trunks whose prefix matches
/// a dialled number, those with the longest prefix take the call: several trunks with the same
/// prefix replace each other. Limits apply to all nodes together.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Trunk {
    /// Its permanent id in records and metrics.
    pub name: Name,
    /// What the configuration pages call it, in any script; without it, `name`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub label: Option<String>,
    /// The provider's domain, or where its requests are sent: `sip:host` or `sip:host:port`, with `;transport=tcp` or
    /// `;transport=tls` if it is not UDP. The servers of a name without a port are looked up (RFC 3263), and
    /// tried in turn.
    pub address: SipUri,
    /// The outbound proxy, if requests go to another host than the domain says: `sip:host` or
    /// `sip:host:port`.
    pub proxy: Option<SipUri>,
    /// Whether its audio is encrypted: `required`, `optional` or `off`. Without it, `required` with TLS and otherwise `off`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub srtp: Option<super::sip::Srtp>,
    /// A PEM file on every node with the authorities to trust, or with the provider's own certificate. Without it,
    /// the machine's authorities are trusted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tls_authority: Option<PathBuf>,
    /// The name in the provider's certificate, if it is not the host of `proxy` or `address`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tls_name: Option<Host>,
    /// A PEM file on every node with our client certificate and its intermediates, if the provider asks for one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tls_certificate: Option<PathBuf>,
    /// The PEM file of that certificate's key.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tls_key: Option<PathBuf>,
    /// What dialled numbers begin with to go this way. Empty: every number.
    #[serde(default)]
    pub prefix: String,
    /// Which trunk of a prefix is tried first: the one with the lowest number that is below its
    /// limits and has not asked for a pause (Retry-After). The next is tried when it fails.
    #[serde(default = "trunk_priority")]
    pub priority: TrunkPriority,
    /// Its share of the calls among trunks of the same prefix and priority.
    #[serde(default = "trunk_weight")]
    pub weight: Weight,
    /// The site of this trunk. Among trunks of the same priority, a call prefers those at its own
    /// site. A node at this site registers with the provider while one is up.
    pub site: Option<Name>,
    /// After which SIP statuses the next trunk of the prefix is tried. 408 is also a trunk that
    /// does not answer, 503 also one that cannot be reached. With a status about the called party,
    /// such as 486, the same phone would ring by way of every provider.
    #[serde(default = "failover")]
    pub failover: Vec<RefuseStatus>,
    /// In how many seconds the trunk has to respond to a call, at least with "100 Trying". An
    /// INVITE is repeated after 0.5, 1.5 and 3.5 s: a shorter time gives up after less than four
    /// losses, a longer one is silence for the caller.
    #[serde(default = "response_seconds")]
    pub response_seconds: ResponseSeconds,
    /// How often each node checks by OPTIONS that the trunk answers. A call leaves by a trunk that
    /// does not answer its node only if no other one of its prefix does. A dead trunk is passed
    /// over after `probe_seconds` times `probe_misses`; until then each call waits for
    /// `response_seconds`. Without it, the trunk is not checked: some providers answer no OPTIONS.
    pub probe_seconds: Option<ProbeSeconds>,
    /// After how many checks without an answer in `response_seconds`, or with 503 or 408, a node
    /// passes over the trunk. One answer brings it back. With 1, a single lost packet can look like
    /// a dead trunk.
    #[serde(default = "probe_misses")]
    pub probe_misses: ProbeMisses,
    /// How many calls go out here at a time. Without it, any number.
    pub calls_out_max: Option<TrunkCallsMax>,
    /// How many calls go out here a second; a second's worth may go at once.
    pub calls_out_per_second: Option<CallsPerSecond>,
    /// Addresses from which its own calls come: one, one with a port, or a range as `192.0.2.0/24`;
    /// the narrowest counts. Only calls from there belong to the trunk, and calls to the address
    /// that is registered with it.
    #[serde(default)]
    pub sources: Vec<Source>,
    /// Whether its caller information is trusted: P-Asserted-Identity, Privacy and
    /// P-Called-Party-ID. Anybody who can send from its addresses can then forge the number that
    /// agents see. A trusted trunk may also transfer its calls by REFER, within the call limits.
    #[serde(default)]
    pub trusted: bool,
    /// How many calls may come in here at a time. One more is refused with 503.
    pub calls_in_max: Option<TrunkCallsMax>,
    /// How many calls may come in here a second; a second's worth may come at once.
    pub calls_in_per_second: Option<CallsPerSecond>,
    /// Whether the prefix is taken off before the number is sent.
    #[serde(default)]
    pub strip_prefix: bool,
    /// What is put in front of the number after that, such as `+`.
    #[serde(default)]
    pub add_prefix: String,
    /// Rules that then change the number by pattern.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub rewrite: Vec<RewriteRule>,
    /// The emergency numbers that this provider connects, such as `["112", "110"]`. Staff reach them with or without
    /// `prefix`, whatever the limits, and supervisors are alerted. If no trunk lists any, Tandem guesses and warns.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub emergency_numbers: Vec<EmergencyNumber>,
    /// What is put in front of an emergency number in place of `add_prefix`, such as the outside line of a PBX.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub emergency_prefix: Option<Dialled>,
    /// The number shown to the called party, unless the agent has one; without either, the agent's
    /// id.
    pub shows: Option<Dialled>,
    /// Further numbers that the provider allows as caller ID. A campaign may show these, or `shows`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub caller_ids: Vec<Dialled>,
    /// The user of From, and of the address that is registered, where the provider wants its account there
    /// and not the number that is shown. Without it, the number, and `user` for the registration.
    pub from_user: Option<Dialled>,
    /// The domain of From. Without it, that of `address` where the trunk is registered with, else the
    /// address of this node.
    pub from_domain: Option<Host>,
    /// In which header besides From the shown number is sent: `preferred` writes
    /// P-Preferred-Identity, `asserted` P-Asserted-Identity, and both add Privacy for hidden
    /// numbers. `from` writes none.
    #[serde(default)]
    pub identity: Identity,
    /// How the provider is told which number forwards a call from outside: `diversion`,
    /// `history-info`, or `unsaid`. With the first two, such a call shows the original caller's
    /// number in place of `shows`.
    #[serde(default)]
    pub forwarded: Forwarded,
    /// How keys are sent to it: `agreed` by its SDP, as telephone-events or else as tones; or `info`,
    /// for a gateway that takes them in SIP INFO only. Its own keys are understood in every form.
    #[serde(default)]
    pub dtmf: Dtmf,
    /// Whether telephone numbers carry `;user=phone` in the Request-URI, To, From and the identity
    /// and forwarding headers. IMS networks look a number up as a user name without it.
    #[serde(default)]
    pub user_phone: bool,
    /// The codecs that are offered to this trunk and accepted from it, the preferred one first.
    /// Empty: those of `[media]`. An incoming call with none of them is refused with 488.
    #[serde(default)]
    pub codecs: Vec<Codec>,
    /// Extra headers for the INVITE of each outgoing call, as `"Name: value"`: at most 8, each of at
    /// most 256 bytes. Headers that Tandem writes itself are refused. Values are not secret: the
    /// desk shows them to administrators.
    #[serde(default)]
    pub headers: Vec<Header>,
    /// Headers of its incoming calls, and of its REFERs, that become variables of the call, as `{ "X-Customer" = "customer" }`: at most 8.
    /// User-to-User is decoded to text. A value of more than 256 bytes is dropped and logged.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty", deserialize_with = "headers_in")]
    pub headers_in: BTreeMap<String, String>,
    /// Headers of its outgoing calls that carry variables of the call, as `{ "X-Customer" = "customer" }`: at most 8.
    /// User-to-User is encoded as hex. Empty variables and secret input are not sent.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty", deserialize_with = "headers_out")]
    pub headers_out: BTreeMap<String, String>,
    /// Registers this node with the provider, so that it knows where to send calls, and asks for
    /// this duration. One node of a cluster does it. The provider may grant another duration; with
    /// a shorter one, a dead connection is noticed sooner. Without it, the node is not registered.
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

impl Trunk {
    /// Whether its requests leave this node over TLS.
    #[must_use]
    pub fn uses_tls(&self) -> bool {
        asks_for_tls(self.proxy.as_ref().unwrap_or(&self.address).as_str())
    }

    /// The files that every node needs for it.
    pub fn tls_files(&self) -> impl Iterator<Item = &PathBuf> {
        [&self.tls_authority, &self.tls_certificate, &self.tls_key].into_iter().flatten()
    }

    /// The key that is wrong about TLS, and why.
    pub(super) fn tls_problem(&self) -> Option<(&'static str, Diagnostic)> {
        let has_settings = self.tls_authority.is_some()
            || self.tls_name.is_some()
            || self.tls_certificate.is_some();
        if self.tls_certificate.is_some() != self.tls_key.is_some() {
            Some((
                if self.tls_key.is_some() { "tls_key" } else { "tls_certificate" },
                messages::trunk_certificate_incomplete(),
            ))
        } else if !self.uses_tls() && (has_settings || asks_for_tls(self.address.as_str())) {
            Some((
                if self.proxy.is_some() { "proxy" } else { "address" },
                messages::trunk_without_tls(),
            ))
        } else {
            None
        }
    }
}
