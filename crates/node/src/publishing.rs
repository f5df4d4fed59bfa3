//! Turns what administrators edit into a command.
//!
//! A whole draft is imported into objects, and a change of single objects starts from them. Both then pass the same `checks`,
//! get their `passwords` hashed, and become a change set with all that is `derived` from it.
//! Secrets never leave: a draft has
//! [`tandem_settings::config::published::UNCHANGED`] in their place.

mod checks;
mod consequences;
mod current;
mod derived;
mod passwords;

use std::collections::BTreeMap;
use std::sync::Arc;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use tandem_center::diagnostic::Diagnostic;
use tandem_center::directory::{DIRECTORY_BYTES_MAX, DirectoryPatch};
use tandem_center::flow::Surroundings;
use tandem_center::objects::{ChangeSet, Derived, ObjectKey, Objects, PERSON};
use tandem_center::publication::PUBLISHED_BYTES_MAX;
use tandem_center::{AgentId, Command, CommandId, Directory, Index};
use tandem_cluster::driver::PROPOSAL_BYTES_MAX;
use tandem_protocol::error::ErrorReason;
use tandem_records::prompts;
use tandem_settings::config::published::{completed, entries, shown};
use tandem_settings::config::url_passwords;
use tandem_settings::config::{Config, Problem, objects};

use self::checks::Checked;
pub use self::consequences::{Proposal, will_have_unknown_effects};
pub use self::current::Current;
use self::current::changed;
use self::passwords::Passwords;
use crate::in_force::around;
use crate::node::Node;

/// A text and its directory must fit into one log entry, together with a note and names.
const _: () = assert!(PUBLISHED_BYTES_MAX + DIRECTORY_BYTES_MAX + (64 << 10) <= PROPOSAL_BYTES_MAX);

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
    /// All objects as they will be.
    pub objects: Objects,
    /// What calls will be routed by.
    pub directory: Directory,
    /// What they describe; none for a return to the files.
    config: Option<Config>,
    /// What it was checked against.
    base: Current,
    suspended: Vec<AgentId>,
    /// Without the features' rows, which are looked at last.
    derived: Vec<Derived>,
}

/// Who publishes, and why.
#[derive(Clone, Debug)]
pub struct Author {
    /// An administrator, or a program whose name has a colon.
    pub by: AgentId,
    /// The client's id of the command.
    pub command: CommandId,
    /// The revision that they have edited.
    pub over: Index,
    /// Their reason.
    pub note: Arc<str>,
}

/// A node at which people edit. Its methods block, mostly for milliseconds.
#[derive(Clone, Debug)]
pub struct Publisher {
    node: Arc<Node>,
}

impl Publisher {
    /// At this node.
    pub fn new(node: Arc<Node>) -> Self {
        Self { node }
    }

    /// The configuration in force.
    pub fn current(&self) -> Current {
        Current::of(&self.node)
    }

    /// The same as a draft, without secrets.
    pub fn export(&self, current: &Current) -> Judged {
        let text = url_passwords::hidden(&shown(&current.text()));
        let mut flows = objects::flows(&current.objects);
        url_passwords::hide_in_flows(&mut flows);
        self.judge(current, Draft { text, flows })
    }

    /// Validates a draft.
    pub fn judge(&self, current: &Current, draft: Draft) -> Judged {
        let faults = self.import(current, &draft).err().unwrap_or_default();
        let steps = draft.flows.iter().map(|(name, text)| (name.clone(), entries(text))).collect();
        Judged { entries: entries(&draft.text), steps, faults, draft }
    }

    /// Makes a whole draft ready.
    ///
    /// # Errors
    /// Everything that is wrong with it.
    pub fn prepare(&self, draft: &Draft) -> Result<Publishable, Vec<Fault>> {
        let current = self.current();
        let checked = self.import(&current, draft)?;
        self.finish(current, checked)
    }

    /// Makes edited objects ready.
    ///
    /// # Errors
    /// Everything that is wrong with them, by the lines of their [`objects::text`].
    pub fn prepare_objects(
        &self,
        current: Current,
        objects: Objects,
    ) -> Result<Publishable, Vec<Fault>> {
        let checked = self.check_objects(&current, objects)?;
        self.finish(current, checked)
    }

    fn check_objects(&self, current: &Current, objects: Objects) -> Result<Checked, Vec<Fault>> {
        let config = current.config_with(&objects).map_err(|problems| {
            of_text(
                self.node.config.with_published(&objects::text(&objects)).err().unwrap_or(problems),
            )
        });
        let config = self.check_flows(current, config, &objects::flows(&objects))?;
        self.check(current, objects, config)
    }

    /// Prepares a return to the configuration in this node's files.
    ///
    /// # Errors
    /// They have people who may no longer sign in.
    pub fn of_files(&self) -> Result<Publishable, Vec<Fault>> {
        let (base, mut directory) = (self.current(), self.node.own_files().directory);
        checks::readmits_nobody(&base, &self.node.rights_under(&base.stored), &self.node.config)?;
        self.node.keep_shared_parts(&mut directory, &base.directory);
        let objects = Objects::clone(&base.stored.objects);
        let (suspended, derived) = Default::default();
        Ok(Publishable { objects, directory, config: None, base, suspended, derived })
    }

    /// The command that publishes it. Unless that repeats an earlier one, it is refused if the author has edited another
    /// revision than the one that it was checked against.
    pub async fn command(&self, ready: Publishable, mut author: Author) -> Command {
        if ready.base.revision != author.over {
            author.over = Index::MAX;
        }
        let Publishable { objects, directory, config, base, suspended, mut derived } = ready;
        let Author { by, command, over, note } = author;
        let patch = DirectoryPatch::between(&base.directory, base.directory_hash, &directory);
        let (objects, uses_files) = (changed(&base.stored.objects, &objects), config.is_none());
        if let Some(config) = config {
            derived.extend(derived::of_rows(&self.node, config, directory).await);
        }
        Command::ChangeObjects(Box::new(ChangeSet {
            by,
            command,
            over,
            note,
            objects,
            suspended,
            directory: patch,
            derived,
            uses_files,
        }))
    }

    /// What flows may name now.
    pub fn surroundings(&self) -> Surroundings {
        self.surroundings_of(&self.node.in_force().config)
    }

    /// A prompt that was just uploaded counts, although its file reaches this node a moment later.
    fn surroundings_of(&self, config: &Config) -> Surroundings {
        let mut around = around(config, &self.node.prompts);
        // Rows that cannot be read raise their own alarm. The files on disk are still valid choices.
        let uploaded = self.node.records.ask_blocking(prompts::list);
        let names = uploaded.into_iter().flatten().map(|prompt| prompt.name);
        around.prompts.get_or_insert_default().extend(names);
        around
    }

    /// Whether this node's files can be published as they are: they are what is in force.
    pub fn has_files_in_force(&self) -> bool {
        let has_people =
            self.node.replica.read_local(|machine| !machine.center().directory().agents.is_empty());
        (has_people || self.node.config.agent.is_empty()) && self.node.files_differ().is_empty()
    }

    fn import(&self, current: &Current, draft: &Draft) -> Result<Checked, Vec<Fault>> {
        checks::fits(draft.text.len())?;
        let flows = url_passwords::restored_flows(&draft.flows, &current.objects)
            .map_err(|(flow, problem)| vec![Fault { flow: Some(flow), ..fault(problem) }])?;
        // With the archive, so that an old revision finds the secrets of what was removed since.
        let text = completed(&draft.text, &objects::text_of(&current.objects, |_, _| true));
        let config = text
            .as_ref()
            .map_err(Clone::clone)
            .and_then(|text| self.node.config.with_published(text));
        let config = self.check_flows(current, config.map_err(of_text), &flows)?;
        checks::revives_nobody(current, &config)?;
        let objects = objects::imported(&current.objects, &text.map_err(of_text)?, &flows);
        self.check(current, objects, config)
    }

    fn finish(&self, current: Current, mut checked: Checked) -> Result<Publishable, Vec<Fault>> {
        Passwords::new(&self.node, &current).hash_all(&mut checked)?;
        let Checked { objects, config, mut directory } = checked;
        self.node.keep_shared_parts(&mut directory, &current.directory);
        if let Some(numbering) = &config.centre.numbering {
            directory.numbering = Some(Arc::new(numbering.rule()));
        }
        let suspended =
            config.agent.iter().filter(|person| person.suspended).filter_map(|person| {
                let key = ObjectKey::new(PERSON, person.id.as_str());
                AgentId::parse(&key.id)
                    .ok()
                    .filter(|_| current.stored.objects.get(&key) != objects.get(&key))
            });
        let (suspended, derived) = (suspended.collect(), derived::of_center(&self.node, &config));
        Ok(Publishable {
            objects,
            directory,
            config: Some(config),
            base: current,
            suspended,
            derived,
        })
    }
}

fn flow_texts(objects: &Objects) -> BTreeMap<Arc<str>, Arc<str>> {
    objects::flows(objects).into_iter().map(|(name, text)| (name.into(), text.into())).collect()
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
