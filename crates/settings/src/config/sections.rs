//! The sections that say what this node is, what it may use and where its files are.
//!
//! Inputs (flows, prompts, music, secrets) with a relative path are looked up from the folder of
//! the configuration file; outputs (data, recordings, caches) from the working directory.

use std::net::SocketAddr;
use std::path::PathBuf;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::secrets::Secrets;
use super::types::{
    AnswerSeconds, CallsMax, DelayMs, DrainSeconds, ElectionTicks, HttpUrl, KeepDays, Megabytes,
    Name, NodeNumber, RecordsMegabytes, ReloadSeconds, Secret, SnapshotEntries, TickMs,
};
use crate::address::endpoint::Endpoint;

/// This node.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Node {
    /// The number of this node, which is part of every call's id. No two running nodes may share one. A new machine can
    /// take the number of a removed member with `tandem init --replace`.
    pub id: NodeNumber,
    /// The folder of everything that this node keeps: log, state, records, recordings. The
    /// disk behind it decides how fast calls are set up, since every change is synced.
    pub data: PathBuf,
    /// How long a node that is told to stop waits for its calls to end; new ones are refused
    /// meanwhile. 30 s lets short calls end. 0 ends calls at once; an hour delays an upgrade.
    pub drain_seconds: DrainSeconds,
    /// The URL at which browsers and clients reach this node and no other, such as
    /// `https://north.example.com`. Desks on HTTPS need it to move here when their node is lost. Only
    /// the host and the port are used.
    pub url: Option<HttpUrl>,
}

impl Default for Node {
    fn default() -> Self {
        Self {
            id: NodeNumber::of::<1>(),
            data: PathBuf::from("data"),
            drain_seconds: DrainSeconds::of::<30>(),
            url: None,
        }
    }
}

/// The nodes that keep the state together. Without members, this node keeps it alone.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Cluster {
    /// Where this node receives the others; needed with members. These links are
    /// encrypted with keys from `secret`.
    pub listen: Option<SocketAddr>,
    /// The secret with which nodes identify themselves to each other; also used wherever no other
    /// secret is set. The same on every node, 16 bytes at least. Prefer `secret_file`.
    #[serde(skip_serializing)]
    pub secret: Option<Secret>,
    /// A file that holds the secret in its first line.
    pub secret_file: Option<PathBuf>,
    /// Another secret that is also accepted while not every node uses the same (docs/operate/backup.md says
    /// how to change one).
    #[serde(skip_serializing)]
    pub other_secret: Option<Secret>,
    /// A file that holds that in its first line.
    pub other_secret_file: Option<PathBuf>,
    /// The secret from which the keys of people's and programs' tokens are derived.
    pub tokens: Secrets,
    /// The secret by which nodes hand each other recordings. Recordings themselves are not
    /// encrypted with it.
    pub recordings: Secrets,
    /// With an empty data directory, wait to be added to a cluster, and never found one. Without it, an
    /// empty node asks the other members, and they found a cluster only if all of them are empty.
    pub join: bool,
    /// The code that `tandem recover` gave when the cluster was recovered without its majority; the
    /// same on every node from then on. Nodes that do not know it belong to the cluster as it was
    /// before and are refused.
    pub recovery: Option<Name>,
    /// How soon a silent node counts as lost. Set the same on every node; it can be changed node by node.
    pub failover: Failover,
    /// One tick of Raft. 25 ms; with 12 ticks without a leader an election begins after about
    /// 300 ms. Below 20 ms a busy machine holds elections for nothing.
    pub tick_ms: TickMs,
    /// Ticks without a leader before an election.
    pub election_ticks: ElectionTicks,
    /// Entries of the log between two snapshots. Fewer write snapshots more often; more make
    /// a restart read a longer log.
    pub snapshot_entries: SnapshotEntries,
    /// Every node of the cluster, this one too.
    pub member: Vec<Member>,
}

impl Default for Cluster {
    fn default() -> Self {
        Self {
            listen: None,
            secret: None,
            secret_file: None,
            other_secret: None,
            other_secret_file: None,
            tokens: Secrets::default(),
            recordings: Secrets::default(),
            join: false,
            recovery: None,
            failover: Failover::default(),
            tick_ms: TickMs::of::<25>(),
            election_ticks: ElectionTicks::of::<12>(),
            snapshot_entries: SnapshotEntries::of::<50_000>(),
            member: Vec::new(),
        }
    }
}

/// How soon a node that is frozen or cut off counts as lost. A process that has died is noticed at once either way.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Failover {
    /// After 0.85 s, which tolerates busy and shared machines.
    #[default]
    Standard,
    /// After 0.38 s, for dedicated machines on a local network. Run `tandem drill qualify` on each of them first.
    Fast,
}

/// One node of the cluster.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Member {
    /// Its `node.id`.
    pub id: NodeNumber,
    /// Where the other nodes reach its `cluster.listen`, as `node2:7000` or `10.0.0.2:7000`. A name is
    /// looked up again whenever the node stops answering. In a node's own entry, `0.0.0.0` stands for the
    /// current address of its machine.
    pub address: Endpoint,
    /// Where its `http.listen` is reached, written in the same way. Clients continue there when another
    /// node is lost. The other nodes copy recordings there; a node without it gets none and gives none.
    pub http: Option<Endpoint>,
    /// The site of this node. The calls of a lost node go to a node of the same site as long as
    /// there is one. Each node's own entry counts; all members without a site share one site.
    pub site: Option<Name>,
    /// What the node does. The same on every node.
    #[serde(default)]
    pub role: MemberRole,
}

/// What a node of the cluster does.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum MemberRole {
    /// It has calls and desks.
    #[default]
    Calls,
    /// It votes and keeps log, state and records, so that one of two machines may be lost. It has
    /// no calls, no desks and no service address, and opens no port for SIP or audio.
    Witness,
}

/// The load above which new calls are refused with 503 and Retry-After. Calls in progress are not
/// affected. A node that falls behind refuses new calls by itself, whatever is set here.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Limits {
    /// Calls of this node at a time. 5,000 is 10,000 legs, what the default ports can carry.
    /// A call that has ended does not count, even while its last response is repeated. One address
    /// that is no trunk's has as many at most as are left for all others.
    pub calls_max: CallsMax,
    /// Space left on the disk of `node.data` below which new calls are refused, so that those in
    /// progress can still be written down. Below 256 MB they are refused whatever is set here: the
    /// log needs that.
    pub disk_free_mb_min: Megabytes,
    /// New calls are refused while work waits longer than this for a core. Phones repeat a request after 500 ms, so a
    /// value near that can double the load. 1000 or more turns this off. The variable
    /// `TANDEM_TASK_DELAY_MS_MAX` replaces it.
    pub task_delay_ms_max: DelayMs,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            calls_max: CallsMax::of::<5_000>(),
            disk_free_mb_min: Megabytes::of::<64>(),
            task_delay_ms_max: DelayMs::of::<150>(),
        }
    }
}

/// Where alarms are sent, besides the log, the metrics and supervisors. `docs/operate/runbook.md` lists
/// all alarms.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Alarms {
    /// A web service that gets a POST when an alarm begins and when it ends; without it nothing is
    /// sent. It may hold a token, so it is not written to the log.
    pub webhook: Option<HttpUrl>,
    /// What the messages are signed with, in the header `Tandem-Signature`; without it they are
    /// not. 16 bytes at least. Prefer `secret_file`.
    #[serde(skip_serializing)]
    pub secret: Option<Secret>,
    /// A file that holds the secret in its first line.
    pub secret_file: Option<PathBuf>,
    /// How long the web service may take to answer before the message is sent again.
    pub timeout_seconds: AnswerSeconds,
    /// The alarm `backup-overdue` is raised when this node's last good backup is so many hours old, or there is
    /// none. Without this key the limit is 26 hours, and a new node has twice `[backups] first_after_seconds`. 0: no alarm.
    pub backup_hours_max: Option<u16>,
}

impl Default for Alarms {
    fn default() -> Self {
        Self {
            webhook: None,
            backup_hours_max: None,
            secret: None,
            secret_file: None,
            timeout_seconds: AnswerSeconds::of::<5>(),
        }
    }
}

/// IVR flows.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Flows {
    /// The folder of flow files; `demo.toml` in it is the flow `demo`.
    pub directory: PathBuf,
    /// How often the folder is looked at for changed files. Calls in progress finish on the
    /// flow that they began with.
    pub reload_seconds: ReloadSeconds,
}

impl Default for Flows {
    fn default() -> Self {
        Self { directory: PathBuf::from("flows"), reload_seconds: ReloadSeconds::of::<2>() }
    }
}

/// Recorded prompts.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Prompts {
    /// The folder of WAV files that flows play by name.
    pub directory: PathBuf,
}

impl Default for Prompts {
    fn default() -> Self {
        Self { directory: PathBuf::from("prompts") }
    }
}

/// Recordings of calls.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Recording {
    /// The folder of recordings; without it, `recordings` in `node.data`.
    pub directory: Option<PathBuf>,
    /// How this node stores new recordings once they are finished.
    pub store_as: StoreAs,
    /// How long a finished recording stays lossless before it is compressed. Transcription and
    /// quality checks read the original in that time.
    pub compress_after_seconds: u16,
    /// How much this node's recordings may take on its disk, copies of other nodes' among them. Past
    /// it the oldest are deleted, on every node, except those that a hold or a `[[retention]]` rule keeps.
    /// Without it nothing is deleted for want of room.
    pub disk_mb_max: Option<Megabytes>,
    /// The program that makes MP3, GSM and ADPCM files of recordings.
    pub sox: PathBuf,
    /// How much is kept of recordings that were converted to other formats, in `converted` in
    /// `node.data`. What was used longest ago goes first, and is converted again when it is wanted.
    pub converted_mb_max: Megabytes,
}

impl Default for Recording {
    fn default() -> Self {
        Self {
            directory: None,
            store_as: StoreAs::Opus,
            compress_after_seconds: 600,
            disk_mb_max: None,
            sox: "sox".into(),
            converted_mb_max: Megabytes::of::<1_000>(),
        }
    }
}

/// The form in which finished recordings are stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum StoreAs {
    /// Ogg/Opus, about 0.2 MB a minute.
    Opus,
    /// WAV with 16-bit PCM, 1.92 MB a minute at 8 kHz.
    Lossless,
}

/// How log lines look.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum LogFormat {
    /// For people.
    #[default]
    Text,
    /// For collectors: one JSON object a line.
    Json,
}

/// Logging, to standard error.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Log {
    /// How lines look.
    pub format: LogFormat,
    /// What is written: a level, or levels by module as in `info,tandem::actors=debug`. The
    /// environment variable TANDEM_LOG replaces it. Below `info`, numbers of callers and SIP
    /// messages are written.
    pub filter: String,
}

impl Default for Log {
    fn default() -> Self {
        Self { format: LogFormat::Text, filter: "info".to_owned() }
    }
}

/// How long the records of calls, of agents' states and of accesses are kept: docs/reference/records.md. Nothing
/// is deleted unless all nodes have the same setting.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Records {
    /// Older records are deleted on every node; a call stays for as long as its recording. Without it
    /// nothing is deleted for its age.
    pub keep_days: Option<KeepDays>,
    /// How much the records may take on the disk. Past it the oldest are deleted, but never those of
    /// the last 7 days. Without it nothing is deleted for want of room.
    pub disk_mb_max: Option<RecordsMegabytes>,
}
