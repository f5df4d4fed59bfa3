//! Configurations that people edit at a desk: judged as they would be used at this node, and made ready to
//! be published.
//!
//! Passwords never leave: a draft has [`crate::config::published::UNCHANGED`] in their place.

use std::collections::BTreeMap;
use std::sync::Arc;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use tandem_center::flow::{Flow, FlowError};
use tandem_center::publication::Written;
use tandem_center::{AgentId, Directory, Index};

use crate::api::is_password;
use crate::config::entries::Role;
use crate::config::published::{self, completed, entries, hashed, shown, with_held_hashes};
use crate::config::types::{Name, Secret};
use crate::config::{Config, Problem};
use crate::in_force::{around, own_flows};
use crate::node::Node;

/// What is edited: the texts of everything that can be published.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Draft {
    /// Queues, agents, numbers and the like, as TOML.
    pub text: String,
    /// The flows, as TOML, by name.
    pub flows: BTreeMap<String, String>,
}

/// Something that is wrong with a draft.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Fault {
    /// The flow that it is in; in none: in the text.
    pub flow: Option<String>,
    /// The line, from 1; none where the whole is wrong.
    pub line: Option<usize>,
    /// The character in the line, from 1.
    pub column: Option<usize>,
    /// What is wrong.
    pub message: String,
}

/// A draft with what it says and what is wrong with it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Judged {
    /// As it was given, with the edits made.
    #[serde(flatten)]
    pub draft: Draft,
    /// What the text says.
    pub entries: Value,
    /// What the flows say, by name.
    pub steps: BTreeMap<String, Value>,
    /// Everything that is wrong. Without any, it can be published.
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
        let held = self.node.replica.read_local(|machine| Arc::clone(machine.center().directory()));
        let text = hashed(&with_held_hashes(&whole, |id, password| {
            let hash = &held.agents.get(&AgentId::parse(id).ok()?)?.password.0;
            is_password(&Secret::new(password), hash).then(|| hash.to_string())
        }));
        let config = self.node.config.with_published(&text).map_err(of_text)?;
        Ok(Publishable { text: Written(text.into()), directory: config.directory(texts(draft)) })
    }

    /// What the files of this node say, for when they are to hold again.
    pub fn of_files(&self) -> Publishable {
        let directory = self.node.directory.lock();
        let directory = directory.unwrap_or_else(std::sync::PoisonError::into_inner).clone();
        Publishable { text: Written::default(), directory }
    }

    /// What flows may name now.
    pub fn surroundings(&self) -> tandem_center::flow::Surroundings {
        around(&self.node.in_force().config, &self.node.prompts)
    }

    /// The text that holds, with passwords, and the flows.
    fn held(&self) -> (Index, String, BTreeMap<String, String>) {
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

    fn read(&self, draft: &Draft) -> Result<(String, Config), Vec<Fault>> {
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
                Err(error) => vec![FlowError { line: 1, column: 1, message: error.to_string() }],
            };
            errors.into_iter().map(|error| Fault {
                flow: Some(name.clone()),
                line: Some(error.line),
                column: Some(error.column),
                message: error.message,
            })
        });
        let mut faults: Vec<Fault> = of_flows.collect();
        match read {
            Ok((whole, config)) if faults.is_empty() => {
                together(&config, draft)?;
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
    let mut config = config.clone();
    let mut administrators = config.agent.iter().filter(|agent| {
        let can_log_in = agent.password.is_some() || agent.password_hash.is_some();
        agent.role == Role::Administrator && can_log_in
    });
    if administrators.next().is_none() {
        let message = "nobody could change this any more: an administrator needs a password";
        return Err(vec![fault(message.to_owned())]);
    }
    // Hashing takes time, and is done once.
    for agent in &mut config.agent {
        agent.password_hash = agent.password.take().map(|_| Secret::new(published::UNCHANGED));
    }
    config.directory(texts(draft)).check().map_err(|error| vec![fault(error.to_string())])
}

fn texts(draft: &Draft) -> BTreeMap<Arc<str>, Arc<str>> {
    draft.flows.iter().map(|(name, text)| (name.as_str().into(), text.as_str().into())).collect()
}

fn of_text(problems: Vec<Problem>) -> Vec<Fault> {
    let fault = |Problem { at, message }| {
        let (line, column) = at.unzip();
        Fault { flow: None, line, column, message }
    };
    problems.into_iter().map(fault).collect()
}

fn fault(message: String) -> Fault {
    Fault { flow: None, line: None, column: None, message }
}
