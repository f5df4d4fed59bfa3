//! Configurations that people edit at a desk: judged as they would be used at this node, and made ready to
//! be published.
//!
//! Passwords never leave: a draft has [`tandem_settings::config::published::UNCHANGED`] in their place. New ones are
//! hashed on a thread that gives way to calls. What is too much is refused before any work, by the same bounds when it
//! is judged and when it is published.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread;

use rustix::process::setpriority_process;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use tandem_center::diagnostic::Diagnostic;
use tandem_center::directory::{DIRECTORY_BYTES_MAX, PasswordHash};
use tandem_center::flow::{Flow, FlowError};
use tandem_center::publication::{PUBLISHED_BYTES_MAX, Written};
use tandem_center::{AgentId, Directory, Index};
use tandem_cluster::driver::PROPOSAL_BYTES_MAX;
use tandem_protocol::error::ErrorReason;
use tandem_settings::config::entries::Role;
use tandem_settings::config::published::{completed, entries, hashed, shown, weak_passwords};
use tandem_settings::config::rights::{Rights, widened_unit, with_limited_scope};
use tandem_settings::config::staff::SYSTEM;
use tandem_settings::config::types::{Name, Secret};
use tandem_settings::config::{Config, Problem, messages, new_keys};
use tandem_settings::passwords::{HASH_BYTES, hash, is_password};

use crate::in_force::{around, own_flows};
use crate::node::Node;

/// New passwords of one publication. A processor hashes them within half a minute if it has nothing else to do.
pub const NEW_PASSWORDS_MAX: usize = 1_000;

/// What a password takes more as a hash, with its key.
const HASHED_BYTES: usize = HASH_BYTES + "_hash".len();

/// How much the thread that hashes gives way to others (setpriority(2)): it gets a third of what one of them
/// gets. At 19 that is a seventieth, and on a busy machine an administrator waits for minutes.
const NICENESS: i32 = 5;

/// Held by whoever hashes, so that two administrators take no second processor.
static HASHING: Mutex<()> = Mutex::new(());

/// A text and its directory stand in one entry of the log, with a note and names beside them.
const _: () = assert!(PUBLISHED_BYTES_MAX + DIRECTORY_BYTES_MAX + (64 << 10) <= PROPOSAL_BYTES_MAX);

tandem_center::diagnostics! {
    config_needs_upgrade(keys): "upgrade all nodes before you use {keys}", "请先升级所有节点，再使用 {keys}";
    config_locks_out():
        "this would lock you out: at least one administrator needs a password",
        "至少需要一位有密码的管理员，否则以后无法修改配置";
    call_limit_flow_unknown(name): "a call limit is for flow {name}, which does not exist", "呼出限额指定的流程 {name} 不存在";
    scope_would_widen(name):
        "{name} would see everybody's work: leave them a team or a queue, or change their role, until all nodes are upgraded",
        "{name} 将能看到所有人的工作：所有节点升级完成前，请为其保留一个班组或队列，或更改其角色";
    unit_would_widen(unit):
        "without its last order type, unit {unit} would see all orders: give it another type, or remove its roles",
        "删除最后一个工单类型后，单位 {unit} 将能看到所有工单：请为其指定其他类型，或取消其岗位";
    config_too_large(bytes, max): "the text has {bytes} bytes, at most {max} are published", "文本有 {bytes} 字节，最多 {max} 字节";
}

/// The texts that can be edited and published.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Draft {
    /// Queues, agents, numbers and the like, as TOML.
    pub text: String,
    /// The flows, as TOML, by name.
    pub flows: BTreeMap<String, String>,
}

/// An error in a draft.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Fault {
    /// The flow with the error; without it, the error is in the text.
    pub flow: Option<String>,
    /// The line, from 1; missing if the error concerns the whole.
    pub line: Option<usize>,
    /// The character in the line, from 1.
    pub column: Option<usize>,
    /// The error.
    pub message: String,
    /// Its stable code, if it has one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<ErrorReason>,
    /// The step of the flow that has the error, if one has.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub step: Option<String>,
}

/// A draft with its entries and errors.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Judged {
    /// As it was given, with the edits made.
    #[serde(flatten)]
    pub draft: Draft,
    /// The entries of the text.
    pub entries: Value,
    /// The steps of the flows, by name.
    pub steps: BTreeMap<String, Value>,
    /// All errors. Without any, it can be published.
    pub faults: Vec<Fault>,
}

/// What is ready to be published.
#[derive(Clone, Debug)]
pub struct Publishable {
    /// What people wrote.
    pub text: Written,
    /// What follows from it.
    pub directory: Directory,
}

/// A node at which people edit.
#[derive(Clone, Debug)]
pub struct Publisher {
    node: Arc<Node>,
}

impl Publisher {
    /// At this node.
    pub fn new(node: Arc<Node>) -> Self {
        Self { node }
    }

    /// What holds, without passwords, and its revision; 0: the files of the nodes hold. Blocks on the
    /// processor for milliseconds, as all here.
    pub fn present(&self) -> (Index, Judged) {
        let (revision, whole, flows) = self.held();
        let draft = Draft { text: shown(&whole), flows };
        (revision, self.judge(draft))
    }

    /// What is wrong with a draft.
    pub fn judge(&self, draft: Draft) -> Judged {
        let faults = self.read(&draft).err().unwrap_or_default();
        let steps = draft.flows.iter().map(|(name, text)| (name.clone(), entries(text))).collect();
        Judged { entries: entries(&draft.text), steps, faults, draft }
    }

    /// Makes a draft ready.
    ///
    /// # Errors
    /// Everything that is wrong with it.
    pub fn prepare(&self, draft: &Draft) -> Result<Publishable, Vec<Fault>> {
        let (whole, _) = self.read(draft)?;
        let passwords = self.passwords();
        let work = || hashed(&whole, |id, password| passwords.hash(id, password));
        let text = behind_calls(work).map_err(|error| vec![fault(error.to_string())])?;
        let config = self.node.config.with_published(&text).map_err(of_text)?;
        Ok(Publishable { text: Written(text.into()), directory: config.directory(texts(draft)) })
    }

    /// What the files of this node say, for when they are to hold again.
    pub fn of_files(&self) -> Publishable {
        Publishable { text: Written::default(), directory: self.node.own_files().directory }
    }

    /// What flows may name now.
    pub fn surroundings(&self) -> tandem_center::flow::Surroundings {
        around(&self.node.in_force().config, &self.node.prompts)
    }

    /// Whether this node's files can be published as they are: they are what is in force.
    pub fn has_files_in_force(&self) -> bool {
        let has_people =
            self.node.replica.read_local(|machine| !machine.center().directory().agents.is_empty());
        (has_people || self.node.config.agent.is_empty()) && self.node.files_differ().is_empty()
    }

    /// The revision in force, its text with passwords, and its flows.
    pub fn held(&self) -> (Index, String, BTreeMap<String, String>) {
        let (published, held) = self.node.replica.read_local(|machine| {
            let center = machine.center();
            (center.published().clone(), Arc::clone(center.directory()))
        });
        let text = if published.is_none() {
            self.node.config.to_publish()
        } else {
            published.text.0.to_string()
        };
        let flows = own_flows(&held).into_iter();
        let flows = flows.map(|(name, text)| (name.to_string(), text.to_string())).collect();
        (published.revision, text, flows)
    }

    fn passwords(&self) -> Passwords {
        let (held, published, chosen) = self.node.replica.read_local(|machine| {
            let center = machine.center();
            let chosen = center.own_passwords().cloned().collect::<BTreeSet<_>>();
            (Arc::clone(center.directory()), !center.published().is_none(), chosen)
        });
        // What is published has hashes: what is in clear was typed now, and is a reset also if it is the password that
        // was given at first.
        let reset = if published { chosen } else { BTreeSet::new() };
        let own = self.node.own_files().directory;
        let in_file = self.node.config.agent.iter().filter_map(|agent| {
            let id = AgentId::parse(agent.id.as_str()).ok()?;
            let hash = own.agents.get(&id)?.password.clone();
            Some((id, (agent.password.clone()?, hash)))
        });
        Passwords { held, reset, in_file: in_file.collect() }
    }

    /// During an upgrade, refuses keys with which the older nodes would ignore the whole publication.
    fn all_nodes_read(&self, text: &str) -> Result<(), Vec<Fault>> {
        let keys = new_keys::unknown_to(self.node.version(), text);
        if keys.is_empty() || self.node.is_alone() {
            return Ok(());
        }
        Err(vec![fault(config_needs_upgrade(keys.join(", ")))])
    }

    /// Writes limited scopes into the text, so that nobody sees everybody after losing their last team or queue.
    fn keep_scopes(
        &self,
        text: String,
        config: &Config,
        before: &str,
    ) -> Result<String, Vec<Fault>> {
        if let Some(unit) = widened_unit(&self.node.in_force().config, config) {
            return Err(vec![fault(unit_would_widen(unit))]);
        }
        let (before, after) = (LazyCell::new(|| Rights::of_text(before)), Rights::of(config));
        let is_limited = |id: &&str| after.is_limited(id) || before.is_limited(id);
        let limited = Vec::from_iter(after.without_scope(config).filter(is_limited));
        if self.node.version() >= 6 || self.node.is_alone() {
            return Ok(with_limited_scope(text, &limited));
        }
        match limited.iter().find(|id| !after.is_limited(id)) {
            Some(name) => Err(vec![fault(scope_would_widen(name))]),
            None => Ok(text),
        }
    }

    fn refuse_weak_passwords(&self, text: &str, before: &str) -> Result<(), Vec<Fault>> {
        if !self.node.config.http.strong_passwords {
            return Ok(());
        }
        let faults = Vec::from_iter(weak_passwords(text, before).into_iter().map(fault));
        if faults.is_empty() { Ok(()) } else { Err(faults) }
    }

    fn read(&self, draft: &Draft) -> Result<(String, Config), Vec<Fault>> {
        fits(draft.text.len())?;
        let (_, before, _) = self.held();
        let whole = completed(&draft.text, &before).map_err(of_text);
        let read = whole.and_then(|whole| {
            let config = self.node.config.with_published(&whole).map_err(of_text)?;
            Ok((whole, config))
        });
        // Flows are judged by what they will stand among, as far as that is known.
        let present = self.node.in_force();
        let among = read.as_ref().map_or(&present.config, |(_, config)| config);
        let around = around(among, &self.node.prompts);
        let of_flows = draft.flows.iter().flat_map(|(name, text)| {
            let errors = match name.parse::<Name>() {
                Ok(_) => Flow::parse_in(name, text, &around).err().unwrap_or_default(),
                Err(error) => vec![FlowError::of_file(error.to_string())],
            };
            errors.into_iter().map(|error| Fault {
                flow: Some(name.clone()),
                line: Some(error.line),
                column: Some(error.column),
                message: error.message,
                reason: error.reason.map(Into::into),
                step: error.step,
            })
        });
        let mut faults: Vec<Fault> = of_flows.collect();
        match read {
            Ok((whole, config)) if faults.is_empty() => {
                together(&config, draft)?;
                self.all_nodes_read(&whole)?;
                let whole = self.keep_scopes(whole, &config, &before)?;
                self.refuse_weak_passwords(&whole, &before)?;
                self.passwords().check(&config, whole.len())?;
                return Ok((whole, config));
            }
            Ok(_) => (),
            Err(of_text) => faults.splice(0..0, of_text).for_each(drop),
        }
        Err(faults)
    }
}

/// What is wrong only with the whole.
fn together(config: &Config, draft: &Draft) -> Result<(), Vec<Fault>> {
    let mut administrators = config.agent.iter().filter(|agent| {
        let can_log_in = agent.password.is_some() || agent.password_hash.is_some();
        config.allows(agent, SYSTEM, Role::Administrator) && can_log_in
    });
    if administrators.next().is_none() {
        return Err(vec![fault(config_locks_out())]);
    }
    let mut limited = crate::call_limits::limited_flows(config);
    if let Some(name) = limited.find(|name| !draft.flows.contains_key(*name)) {
        return Err(vec![fault(call_limit_flow_unknown(name))]);
    }
    let directory = config.with_hashes_to_come().directory(texts(draft));
    directory.check().map_err(|error| vec![fault(messages::of_directory(&error))])
}

fn fits(bytes: usize) -> Result<(), Vec<Fault>> {
    if bytes <= PUBLISHED_BYTES_MAX {
        return Ok(());
    }
    Err(vec![fault(config_too_large(bytes, PUBLISHED_BYTES_MAX))])
}

/// Does what takes the processor for long.
fn behind_calls<T: Send>(work: impl FnOnce() -> T + Send) -> std::io::Result<T> {
    let _turn = HASHING.lock().unwrap_or_else(PoisonError::into_inner);
    thread::scope(|scope| {
        // A thread of its own, since its low priority cannot be taken back.
        let thread = thread::Builder::new().name("passwords".to_owned());
        let thread = thread.spawn_scoped(scope, || {
            // On Linux this is the priority of the thread alone.
            let _refused = setpriority_process(None, NICENESS);
            work()
        })?;
        Ok(thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)))
    })
}

/// What is known of passwords when some are given.
struct Passwords {
    held: Arc<Directory>,
    /// Who chose a password that is over when the administrator gives one.
    reset: BTreeSet<AgentId>,
    /// Those in this node's file, with the hashes that were made of them when it started.
    in_file: BTreeMap<AgentId, (Secret, PasswordHash)>,
}

impl Passwords {
    /// Whether so many are hashed, and the text with the hashes is published.
    fn check(&self, config: &Config, bytes: usize) -> Result<(), Vec<Fault>> {
        let given = config.agent.iter().filter_map(|agent| {
            Some((AgentId::parse(agent.id.as_str()).ok()?, agent.password.as_ref()?))
        });
        let (known, new): (Vec<_>, Vec<_>) =
            given.partition(|(id, password)| self.known(id, password).is_some());
        if new.len() > NEW_PASSWORDS_MAX {
            let message = format!(
                "{} new passwords, at most {NEW_PASSWORDS_MAX} are hashed at a time: publish some people after the \
                 others, or give password_hash, which `tandem hash-password` makes",
                new.len()
            );
            return Err(vec![fault(message)]);
        }
        fits(bytes + (known.len() + new.len()) * HASHED_BYTES)
    }

    /// The hash that holds, if it is known without work that it is of this password.
    fn known(&self, id: &AgentId, password: &Secret) -> Option<&PasswordHash> {
        let (in_file, hash) = self.in_file.get(id)?;
        let holds = self.held.agents.get(id)?.password == *hash && !self.reset.contains(id);
        (holds && in_file == password).then_some(hash)
    }

    /// The hash that holds, if it is of the same password: whoever has logged in with it goes on. Else a new one.
    fn hash(&self, id: &str, password: &str) -> String {
        let password = Secret::new(password);
        let held = AgentId::parse(id).ok().and_then(|id| {
            let by_work = || {
                let held = &self.held.agents.get(&id)?.password;
                let can_hold = !held.0.is_empty() && !self.reset.contains(&id);
                (can_hold && is_password(&password, &held.0)).then_some(held)
            };
            self.known(&id, &password).or_else(by_work).map(|hash| hash.0.to_string())
        });
        held.unwrap_or_else(|| hash(&password))
    }
}

fn texts(draft: &Draft) -> BTreeMap<Arc<str>, Arc<str>> {
    draft.flows.iter().map(|(name, text)| (name.as_str().into(), text.as_str().into())).collect()
}

fn of_text(problems: Vec<Problem>) -> Vec<Fault> {
    let fault = |Problem { at, message, reason }| {
        let (line, column) = at.unzip();
        Fault { flow: None, line, column, message, reason: reason.map(Into::into), step: None }
    };
    problems.into_iter().map(fault).collect()
}

fn fault(message: impl Into<Diagnostic>) -> Fault {
    let Diagnostic { message, reason } = message.into();
    Fault {
        flow: None,
        line: None,
        column: None,
        message,
        reason: reason.map(Into::into),
        step: None,
    }
}
