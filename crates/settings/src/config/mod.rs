//! The configuration: one struct a section of the TOML file.
//!
//! Read [`sections`] for this node's own settings, with [`sip`], [`http`], [`https`] and [`media`] for where it is reached,
//! [`entries`] and [`trunk`] for the call centre itself, and [`types`] for the limits. `load` reads a file, `check` and
//! `problems` validate it, and `directory` builds the replicated part. A file with unknown, invalid or contradictory
//! settings is refused with the line of every problem; it is never partly applied. Without a file, the compiled-in
//! `config/node.toml` is used. Features add their sections through [`declared`].

pub mod backups;
pub mod calendar;
pub mod capacity;
pub mod centre;
mod check;
pub mod credentials;
mod days;
pub mod declared;
pub mod destination;
mod directory;
pub mod distribution;
mod document;
pub mod edits;
mod emergency;
mod emergency_caller_ids;
pub mod encryption;
pub mod entries;
pub mod environment;
mod follow_me;
pub mod fraud;
pub mod history;
pub mod http;
pub mod https;
mod load;
mod logins;
pub mod media;
pub mod messages;
pub mod model;
pub mod new_keys;
pub mod numbering;
pub mod object_store;
pub mod objects;
pub mod outgoing;
pub mod permissions;
pub mod plan;
mod problems;
pub mod published;
mod redaction;
pub mod references;
pub mod rights;
mod secret_files;
pub mod secrets;
pub mod sections;
pub mod services;
pub mod shared;
pub mod sip;
pub mod sites;
pub mod speech;
pub mod spoken;
pub mod staff;
pub mod trunk;
pub mod trunk_headers;
pub mod trunk_rewrite;
pub mod turn;
pub mod types;
pub mod url_passwords;
mod values;
pub mod web;

use std::borrow::Cow;
use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::publication::Written;

use calendar::Calendar;
use capacity::Capacity;
pub use check::{Checker, Problem};
use distribution::Class;
pub use document::markdown;
use encryption::Encryption;
use entries::{Agent, AgentRange, Number, Phone, Queue, Retention, Screen};
use history::History;
use http::Http;
use https::Https;
pub use load::ConfigError;
use media::{BrowserPhone, Media};
use model::Model;
use object_store::ObjectStore;
use sections::{
    Alarms, Cluster, Flows, Limits, Log, MemberRole, Node, Prompts, Recording, Records,
};
use services::Service;
use sip::Sip;
use speech::Speech;
use staff::{CustomRole, Team};
use trunk::Trunk;
use types::{Name, Secret};

use crate::address::settings::{Takeover, TakeoverMode};
use crate::config::numbering::Numbering;
use crate::config::shared::Shared;

/// The name that messages give to the compiled-in configuration; its folder is where the inputs
/// that it names are looked for.
const BUILT_IN_FILE: &str = "config/node.toml";

/// A whole configuration. Every section may be left out.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Config {
    /// This node.
    pub node: Node,
    /// Signalling.
    pub sip: Sip,
    /// HTTP API and WebSocket.
    pub http: Http,
    /// HTTPS.
    pub https: Https,
    /// The proxy and the certificate authorities for outgoing HTTP.
    pub outgoing: outgoing::Outgoing,
    /// Audio.
    pub media: Media,
    /// Phones in browsers.
    pub browser_phone: BrowserPhone,
    /// TURN servers for phones in browsers.
    pub turn: turn::Turn,
    /// The other nodes.
    pub cluster: Cluster,
    /// How other nodes take over the calls of a lost node.
    pub takeover: Takeover,
    /// Two machines over one directory.
    pub shared: Shared,
    /// When new calls are refused.
    pub limits: Limits,
    /// Protection against SIP scanners.
    pub scanners: fraud::Scanners,
    /// Where alarms are sent.
    pub alarms: Alarms,
    /// IVR flows.
    pub flows: Flows,
    /// Recorded prompts.
    pub prompts: Prompts,
    /// Speech synthesis and recognition.
    pub speech: Speech,
    /// A language model behind the bot.
    pub model: Model,
    /// Recordings.
    pub recording: Recording,
    /// How long records are kept, unless `[centre.records]` is set.
    #[serde(rename = "records")]
    pub node_records: Records,
    /// A copy of the records in a database.
    pub history: History,
    /// An S3-compatible store for files and backups.
    pub object_store: ObjectStore,
    /// Where scheduled backups may be written.
    pub backups: backups::Backups,
    /// Encryption of stored files and backups.
    pub encryption: Encryption,
    /// How telephone numbers are written, unless `[centre.numbering]` is set.
    #[serde(rename = "numbering")]
    pub node_numbering: Numbering,
    /// Logging.
    pub log: Log,
    /// The settings of the whole centre.
    pub centre: centre::Centre,
    /// Numbers that callers dial.
    pub number: Vec<Number>,
    /// Screening of callers.
    pub screen: Vec<Screen>,
    /// Queues.
    pub queue: Vec<Queue>,
    /// People.
    pub agent: Vec<std::sync::Arc<Agent>>,
    /// Agents with numbered names.
    pub agent_range: Vec<AgentRange>,
    /// Teams.
    pub team: Vec<Team>,
    /// Roles besides the four presets.
    pub custom_role: Vec<CustomRole>,
    /// Providers and gateways.
    pub trunk: Vec<Trunk>,
    /// Limits on outgoing calls.
    pub call_limit: Vec<fraud::CallLimit>,
    /// Programs outside that control calls.
    pub service: Vec<Service>,
    /// Secrets that flows send to web services.
    pub credential: Vec<credentials::Credential>,
    /// Sites that may embed the phone and call the API.
    pub web_origin: Vec<web::WebOrigin>,
    /// Pages that the desk shows beside a call.
    pub call_page: Vec<web::CallPage>,
    /// Classes of callers.
    pub class: Vec<Class>,
    /// When something is open.
    pub calendar: Vec<Calendar>,
    /// Shared phones.
    pub phone: Vec<Phone>,
    /// How long recordings are kept.
    pub retention: Vec<Retention>,
    /// How much people take at a time.
    pub capacity: Vec<Capacity>,
    /// Why an agent can be not ready: codes with their names for people. Empty: any reason.
    pub reasons: BTreeMap<Name, String>,
    /// The sections that features declare. See [`Self::all`].
    #[serde(skip)]
    pub declared: declared::Declared,
    /// Those of their entries that receive faxes.
    #[serde(skip)]
    pub fax_lines: Vec<declared::FaxLine>,
    /// The archived people and queues; not a part of the file.
    #[serde(skip)]
    pub archive: std::sync::Arc<objects::Archive>,
    /// Where it was read from; not a part of the file.
    #[serde(skip)]
    pub origin: Origin,
    /// The text that was read; not a part of the file.
    #[serde(skip)]
    pub text: Written,
    /// The environment variables that have replaced keys; not a part of the file.
    #[serde(skip)]
    pub variables: Vec<String>,
}

/// Where a configuration came from.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Origin {
    /// Compiled in.
    #[default]
    BuiltIn,
    /// A file.
    File(PathBuf),
}

impl Config {
    /// The folder from which relative inputs are looked up.
    #[must_use]
    pub fn folder(&self) -> &Path {
        let file = match &self.origin {
            Origin::BuiltIn => Path::new(BUILT_IN_FILE),
            Origin::File(file) => file,
        };
        file.parent().unwrap_or(Path::new(""))
    }

    /// The place of an input: relative paths begin in the folder of the file.
    #[must_use]
    pub fn input(&self, path: &Path) -> PathBuf {
        self.folder().join(path)
    }

    /// The folder of recordings.
    #[must_use]
    pub fn recordings(&self) -> PathBuf {
        self.recording.directory.clone().unwrap_or_else(|| self.node.data.join("recordings"))
    }

    /// Every person, those of ranges too, in the order of the file.
    pub fn people(&self) -> impl Iterator<Item = Cow<'_, Agent>> {
        let numbered = self.agent_range.iter().flat_map(AgentRange::agents);
        self.agent.iter().map(|person| Cow::Borrowed(&**person)).chain(numbered.map(Cow::Owned))
    }

    /// The id of every person. They are collected on first use, because most checks do not need them.
    #[must_use]
    pub fn known_people(&self) -> LazyCell<BTreeSet<Name>, impl FnOnce() -> BTreeSet<Name>> {
        LazyCell::new(|| self.people().map(|person| person.id.clone()).collect())
    }

    /// Whether the service address moves to another machine when this one fails. A single node that others can join has a
    /// movable address from the start, if `[takeover]` can move it.
    #[must_use]
    pub fn moves_addresses(&self) -> bool {
        let listens = self.sip.listens();
        let can_move = match self.takeover.mode {
            TakeoverMode::Loopback => listens.iter().all(|at| at.ip().is_loopback()),
            TakeoverMode::Interface | TakeoverMode::Hook => !self.sip.is_everywhere(),
            TakeoverMode::Reinvite => false,
        };
        let members = self.cluster.member.len();
        members > 1 || members == 1 && can_move || self.shared.name.is_some()
    }

    /// Whether this node is a witness: it votes, and has no calls.
    #[must_use]
    pub fn is_witness(&self) -> bool {
        self.witnesses().any(|witness| witness == u64::from(self.node.id.get()))
    }

    /// The members that are witnesses.
    pub fn witnesses(&self) -> impl Iterator<Item = u64> {
        let members = self.cluster.member.iter();
        let witnesses = members.filter(|member| member.role == MemberRole::Witness);
        witnesses.map(|member| member.id.get().into())
    }

    /// The secret of the cluster. A node without members draws its own at first start.
    #[must_use]
    pub fn cluster_secret(&self) -> Option<&Secret> {
        self.cluster.secret.as_ref()
    }
}

#[cfg(test)]
mod tests;
