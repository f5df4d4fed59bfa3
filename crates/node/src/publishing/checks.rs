//! What a valid configuration must also pass before it replaces the one in force.

use std::collections::BTreeMap;
use std::sync::Arc;

use tandem_center::diagnostic::Diagnostic;
use tandem_center::flow::{Flow, FlowError};
use tandem_center::objects::{ObjectKey, Objects, PERSON};
use tandem_center::publication::PUBLISHED_BYTES_MAX;
use tandem_center::version::NEWEST;
use tandem_center::{AgentId, Directory};
use tandem_settings::config::entries::{Agent, Role};
use tandem_settings::config::objects::{self, FLOW, tidy_body};
use tandem_settings::config::permissions::ADMINISTER;
use tandem_settings::config::published::weak_passwords;
use tandem_settings::config::rights::{Rights, SupervisorScope, with_scope};
use tandem_settings::config::types::Name;
use tandem_settings::config::{Config, destination, messages, new_keys};

use super::{Current, Fault, Passwords, Publisher, changed, fault, flow_texts};

tandem_center::diagnostics! {
    config_needs_upgrade(keys): "upgrade all nodes before you use {keys}", "请先升级所有节点，再使用 {keys}";
    config_locks_out():
        "this would lock you out: at least one administrator needs a password, and must not be suspended",
        "至少需要一位有密码且未停用的管理员，否则以后无法修改配置";
    call_limit_flow_unknown(name): "a call limit is for flow {name}, which does not exist", "呼出限额指定的流程 {name} 不存在";
    config_music_unknown(file): "there is no prompt file {file} for the queue's music: upload it first", "没有用作队列音乐的提示音文件 {file}：请先上传";
    config_too_large(bytes, max): "the text has {bytes} bytes, at most {max} are published", "文本有 {bytes} 字节，最多 {max} 字节";
    config_person_left(id):
        "{id} is the id of somebody who has left: restore them from the archive, or give a newcomer another id with this login",
        "{id} 是已离职人员的标识：请从归档中恢复此人，或为新人员另选标识并沿用该登录名";
    config_files_readmit(people):
        "the nodes' files would let in people who have left or are suspended: {people}. Remove or suspend them in the files, and restart the nodes",
        "节点配置文件中仍有已离职或已停用的人员：{people}。请先在文件中删除或停用他们，并重启节点";
    config_queue_has_work(queue, count):
        "queue {queue} still has {count} open conversations or work orders: move or close them first",
        "队列 {queue} 仍有 {count} 个未处理的会话或工单：请先转移或关闭";
}

/// Objects that have passed all checks. Their new passwords are not hashed yet.
pub(super) struct Checked {
    pub(super) objects: Objects,
    pub(super) config: Config,
    pub(super) directory: Directory,
}

impl Publisher {
    /// Adds the flows' faults. If the configuration has its own, the flows are checked against the one in force.
    pub(super) fn check_flows(
        &self,
        current: &Current,
        config: Result<Config, Vec<Fault>>,
        flows: &BTreeMap<String, String>,
    ) -> Result<Config, Vec<Fault>> {
        let around = self.surroundings_of(config.as_ref().unwrap_or(&current.in_force.config));
        let faults = Vec::from_iter(flows.iter().flat_map(|(name, text)| {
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
        }));
        if faults.is_empty() {
            config
        } else {
            Err([config.err().unwrap_or_default(), faults].concat())
        }
    }

    /// `config` describes `objects`, into which this writes the supervisors' scopes.
    pub(super) fn check(
        &self,
        current: &Current,
        mut objects: Objects,
        config: Config,
    ) -> Result<Checked, Vec<Fault>> {
        keeps_an_administrator(current, &config)?;
        let directory = checked_directory(&objects, &config)?;
        self.strands_no_work(current, &config)?;
        self.has_the_music(current, &config)?;
        self.breaks_no_reference(current, &directory, &config)?;
        if current.format_version < NEWEST && !self.node.is_alone_and_final() {
            // Older nodes would ignore a whole text with a key that they do not know.
            let keys = new_keys::unknown_to(current.format_version, &objects::text(&objects));
            refuse((!keys.is_empty()).then(|| config_needs_upgrade(keys.join(", "))))?;
        }
        let services = self.node.features.services.iter();
        refuse(
            services.flat_map(|service| service.check_change(&current.in_force.config, &config)),
        )?;
        let (rights, changed) =
            (self.node.rights_under(&current.stored), changed(&current.objects, &objects));
        write_scopes((&rights, &changed), &mut objects, &config);
        if self.node.config.http.strong_passwords {
            let before = changed.keys().filter_map(|key| current.objects.get_key_value(key));
            let before = before.map(|(key, object)| (key.clone(), object.clone())).collect();
            let before = objects::text_of(&before, |_, _| true);
            refuse(weak_passwords(&objects::text(&changed), &before))?;
        }
        let in_text = objects.iter().filter(|(key, of)| !of.is_archived && &*key.kind != FLOW);
        Passwords::new(&self.node, current)
            .check(&config, in_text.map(|(_, of)| of.body.0.len() + 1).sum())?;
        self.passes_dialogues(&changed)?;
        Ok(Checked { objects, config, directory })
    }

    /// Only new choices are checked: a file that was deleted since must not block other changes.
    fn has_the_music(&self, current: &Current, config: &Config) -> Result<(), Vec<Fault>> {
        let is_new = |file: &&String| {
            current.in_force.config.queue.iter().all(|queue| queue.music.as_ref() != Some(*file))
        };
        let chosen = config.queue.iter().filter_map(|queue| queue.music.as_ref()).filter(is_new);
        let is_known = |file: &String| {
            self.surroundings_of(config).prompts.is_some_and(|files| files.contains(file))
        };
        refuse(chosen.filter(|file| !is_known(file)).map(config_music_unknown))
    }

    /// A reference that is broken already blocks nothing, because earlier releases accepted it.
    fn breaks_no_reference(
        &self,
        current: &Current,
        directory: &Directory,
        config: &Config,
    ) -> Result<(), Vec<Fault>> {
        let broken = |name: &str, directory: &Directory, config: &Config| {
            let flow = directory.flows.get(name).and_then(|text| Flow::parse(name, text).ok());
            let Some(flow) = flow else { return Vec::new() };
            self.node.features.broken_references(&flow, config)
        };
        let mut faults = Vec::new();
        for name in directory.flows.keys() {
            let mut found = broken(name, directory, config);
            if !found.is_empty() {
                let known = broken(name, &current.directory, &current.in_force.config);
                found.retain(|problem| !known.contains(problem));
            }
            faults.extend(found.into_iter().map(|(step, problem)| Fault {
                flow: Some(name.to_string()),
                step: Some(step.to_string()),
                ..fault(problem)
            }));
        }
        if faults.is_empty() { Ok(()) } else { Err(faults) }
    }

    /// Only changed flows are tested, so that an edited article cannot block unrelated settings.
    fn passes_dialogues(&self, changed: &Objects) -> Result<(), Vec<Fault>> {
        let mut faults = Vec::new();
        for (name, text) in objects::flows(changed) {
            let Ok(flow) = Flow::parse(&name, &text).map(Arc::new) else { continue };
            let services = self.node.features.services.iter();
            for check in services.filter_map(|service| service.check_flow(&*self.node, &flow)) {
                // The publisher's callers run it on a blocking thread of their runtime.
                for problem in tokio::runtime::Handle::current().block_on(check) {
                    faults.push(Fault { flow: Some(name.clone()), ..fault(problem) });
                }
            }
        }
        if faults.is_empty() { Ok(()) } else { Err(faults) }
    }

    /// Callers in a removed queue overflow, but conversations and orders would wait unseen.
    fn strands_no_work(&self, current: &Current, config: &Config) -> Result<(), Vec<Fault>> {
        let removed = current
            .directory
            .queues
            .keys()
            .filter(|id| config.queue.iter().all(|of| of.id.as_str() != id.as_str()));
        refuse(removed.filter_map(|queue| {
            let count = self.node.replica.read_local(|machine| {
                machine.center().tasks().filter(|(_, task)| task.ask.queue == *queue).count()
            });
            (count > 0).then(|| config_queue_has_work(queue, count))
        }))
    }
}

/// Writes each supervisor's scope down. Seeing everybody is then a grant that stands in their entry, and nobody gets it by
/// losing their last team or by a change of their custom role.
fn write_scopes((before, changed): (&Rights, &Objects), objects: &mut Objects, config: &Config) {
    use SupervisorScope::{Everybody, EverybodyUntilAssigned, Limited};
    let key = |id: &str| ObjectKey::new(PERSON, id);
    let mut scopes = Vec::from_iter(config.agent.iter().filter_map(|person| {
        let id = person.id.as_str();
        let scope = match (person.scope, config.is_supervisor(person)) {
            // A grant does not outlast a demotion.
            (Some(Everybody), _) if config.role_of(person) < Role::Supervisor => None,
            (Some(Limited | Everybody), _) | (None, false) => return None,
            (Some(EverybodyUntilAssigned), false) => None,
            _ if person.is_assigned(&config.team) => Some(Limited),
            (Some(EverybodyUntilAssigned), true) => return None,
            (None, true) if before.is_limited(id) => Some(Limited),
            // What an entry without a scope means in released files and routes.
            (None, true) if before.sees_everybody(id) || changed.contains_key(&key(id)) => {
                Some(EverybodyUntilAssigned)
            }
            (None, true) => Some(Limited),
        };
        Some((key(id), scope))
    }));
    // Somebody who is archived now may be restored without their team.
    let leaving = changed.iter().filter(|(key, of)| of.is_archived && &*key.kind == PERSON);
    let leaving = leaving.filter(|(key, _)| before.is_limited(&key.id));
    scopes.extend(leaving.map(|(key, _)| (key.clone(), Some(Limited))));
    for (key, scope) in scopes {
        objects.entry(key).and_modify(|of| of.body = tidy_body(&with_scope(&of.body.0, scope)));
    }
}

/// A text cannot say whether it means a former colleague or a newcomer, who must not get their calls.
pub(super) fn revives_nobody(current: &Current, config: &Config) -> Result<(), Vec<Fault>> {
    let ids = config.people().map(|person| person.id.clone());
    let has_left = |id: &Name| {
        current.was_removed(&ObjectKey::new(PERSON, id.as_str()))
            && AgentId::parse(id.as_str())
                .is_ok_and(|id| !current.directory.agents.contains_key(&id))
    };
    refuse(ids.filter(has_left).map(config_person_left))
}

/// A return to the files must not undo a dismissal or a suspension.
pub(super) fn readmits_nobody(
    current: &Current,
    rights: &Rights,
    files: &Config,
) -> Result<(), Vec<Fault>> {
    const NAMED_MAX: usize = 20;
    let is_barred = |id: &Name| match rights.people.get(id.as_str()) {
        Some(person) => person.is_suspended,
        None => current.was_removed(&ObjectKey::new(PERSON, id.as_str())),
    };
    let barred = files.agent.iter().filter(|person| !person.suspended && is_barred(&person.id));
    let mut people = Vec::from_iter(barred.take(NAMED_MAX + 1).map(|person| person.id.as_str()));
    if let Some(more) = people.get_mut(NAMED_MAX) {
        *more = "…";
    }
    refuse((!people.is_empty()).then(|| config_files_readmit(people.join(", "))))
}

pub(super) fn fits(bytes: usize) -> Result<(), Vec<Fault>> {
    refuse((bytes > PUBLISHED_BYTES_MAX).then(|| config_too_large(bytes, PUBLISHED_BYTES_MAX)))
}

fn keeps_an_administrator(current: &Current, config: &Config) -> Result<(), Vec<Fault>> {
    // Removing a given password also ends the one that the person has chosen.
    let has_accepted_invitation = |id: AgentId| {
        current.own_passwords.contains(&id)
            && current.directory.agents.get(&id).is_some_and(|of| of.password.0.is_empty())
    };
    let has_password = |person: &Agent| {
        person.password.is_some()
            || person.password_hash.is_some()
            || person.identity.is_none()
                && AgentId::parse(person.id.as_str()).is_ok_and(has_accepted_invitation)
    };
    let mut administrators =
        config.agent.iter().filter(|of| !of.suspended && config.allows(of, ADMINISTER));
    refuse((!administrators.any(|of| has_password(of))).then(config_locks_out))
}

fn checked_directory(objects: &Objects, config: &Config) -> Result<Directory, Vec<Fault>> {
    let flows = flow_texts(objects);
    let mut limited = crate::call_limits::limited_flows(config);
    refuse(limited.find(|name| !flows.contains_key(*name)).map(call_limit_flow_unknown))?;
    refuse(config.missing_flows(&|name| flows.contains_key(name)))?;
    let directory = config.directory_before_hashing(flows);
    refuse(directory.check().err().map(|error| messages::of_directory(&error)))?;
    let faults = Vec::from_iter(destination::flow_problems(&directory).into_iter().map(
        |(flow, step, problem)| Fault {
            flow: Some(flow.to_string()),
            step: Some(step.to_string()),
            ..fault(problem)
        },
    ));
    if faults.is_empty() { Ok(directory) } else { Err(faults) }
}

fn refuse(problems: impl IntoIterator<Item = Diagnostic>) -> Result<(), Vec<Fault>> {
    let faults = Vec::from_iter(problems.into_iter().map(fault));
    if faults.is_empty() { Ok(()) } else { Err(faults) }
}
