//! Reads a configuration and reports all its problems, each with its line.
//!
//! [`super::values`] checks keys and values. The third pass, here, finds what only the whole file shows: references,
//! duplicates and contradictions. [`super::secret_files`] reads the secrets.

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::fmt;
use std::hash::Hash;
use std::ops::Range;
use std::path::Path;

use tandem_center::diagnostic::{Diagnostic, Reason};
use tandem_center::names::NAME_CHARACTERS_MAX;
use toml::Spanned;
use toml::de::{DeTable, DeValue};

use super::document::SCHEMA;
use super::entries::{AgentRange, Role};
use super::environment::{self, Variable};
use super::objects::is_published;
use super::sections::MemberRole;
use super::types::{Name, SipUri};
use super::values::{Places, parsed, values};
use super::{Config, messages, spoken};
use crate::address::settings::TakeoverMode;
use crate::config::shared::SettingsError;

/// The sections that a witness has a use for.
pub(super) const OF_A_WITNESS: [&str; 6] = ["node", "http", "https", "cluster", "limits", "log"];
/// With only one other node, nobody could take over its calls, so the witness would be useless.
const NODES_BESIDE_WITNESS_MIN: usize = 2;

/// One thing that is wrong.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    /// Line and column, both from 1; nothing where the file as a whole is wrong.
    pub at: Option<(usize, usize)>,
    /// What is wrong.
    pub message: String,
    /// The code of the message, if it has one.
    pub reason: Option<Reason>,
}

impl Problem {
    pub(super) fn new(at: Option<(usize, usize)>, message: impl Into<Diagnostic>) -> Self {
        let Diagnostic { message, reason } = message.into();
        Self { at, message, reason }
    }

    pub(super) fn of_file(message: impl Into<Diagnostic>) -> Self {
        Self::new(None, message)
    }
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.at {
            Some((line, column)) => write!(f, "{line}:{column}: {}", self.message),
            None => write!(f, " {}", self.message),
        }
    }
}

/// Reads, checks, and fills in what other files hold.
pub(super) fn read(
    text: &str,
    file: &Path,
    variables: &[Variable],
) -> Result<Config, Vec<Problem>> {
    let mut table = parsed(text)?;
    environment::apply(variables, table.get_mut(), text.len())?;
    let mut config = values(text, &table)?;
    let mut checker = Checker::of(text, &table);
    checker.read_secrets(&mut config, Some(file.parent().unwrap_or(Path::new(""))));
    checker.check_uris(&config);
    checker.check_names(&config);
    let config = checker.verdict(config)?;
    let size = config.directory_before_hashing(BTreeMap::new()).check_size();
    size.map(|()| config).map_err(|error| vec![Problem::of_file(error.to_string())])
}

/// Reads sections of the call centre, which `complete` makes into a whole configuration. If they are not new, an older build
/// may have accepted an address that cannot be called. That fails when a call needs it, and the rest is in force.
pub(super) fn read_sections(
    text: &str,
    is_new: bool,
    complete: impl FnOnce(Config) -> Config,
) -> Result<Config, Vec<Problem>> {
    let table = parsed(text)?;
    let mut checker = Checker::of(text, &table);
    for (key, _) in table.get_ref() {
        let name = key.get_ref().as_ref();
        if !is_published(name) && SCHEMA["properties"].get(name).is_some() {
            let message = messages::config_section_of_node(name);
            let at = Some(checker.places.at(key.span().start));
            checker.problems.push(Problem::new(at, message));
        }
    }
    if !checker.problems.is_empty() {
        return Err(checker.problems);
    }
    let mut config = values(text, &table)?;
    checker.read_secrets(&mut config, None);
    let config = complete(config);
    if is_new {
        checker.check_uris(&config);
        checker.check_names(&config);
    }
    checker.verdict(config)
}

/// The third pass: what only the whole file shows.
#[derive(Debug)]
pub struct Checker<'a> {
    places: Places<'a>,
    table: &'a DeTable<'a>,
    problems: Vec<Problem>,
}

impl<'a> Checker<'a> {
    fn of(text: &'a str, table: &'a Spanned<DeTable<'a>>) -> Self {
        Self { places: Places::of(text), table: table.get_ref(), problems: Vec::new() }
    }

    fn verdict(mut self, mut config: Config) -> Result<Config, Vec<Problem>> {
        config.complete_declared();
        self.check(&config);
        if self.problems.is_empty() {
            return Ok(config);
        }
        self.problems.sort_by_key(|problem| problem.at);
        Err(self.problems)
    }

    /// Notes a problem at `section`'s entry number `index`, at its key `key` if it is there. A key
    /// of an inner list is written as `when.0.queue`.
    pub fn note(
        &mut self,
        (section, index, key): (&str, Option<usize>, &str),
        message: impl Into<Diagnostic>,
    ) {
        let at = self.span(section, index, key).map(|span| self.places.at(span.start));
        self.problems.push(Problem::new(at, message));
    }

    fn span(&self, section: &str, index: Option<usize>, key: &str) -> Option<Range<usize>> {
        let mut place: Option<&Spanned<DeValue<'_>>> = None;
        let mut table = self.table;
        for part in section.split('.') {
            let value = table.get(part)?;
            place = Some(value);
            if let DeValue::Table(inner) = value.get_ref() {
                table = inner;
            }
        }
        if let (Some(DeValue::Array(items)), Some(index)) = (place.map(Spanned::get_ref), index) {
            let item = items.get(index)?;
            place = Some(item);
            if let DeValue::Table(inner) = item.get_ref() {
                table = inner;
            }
        }
        for part in key.split('.') {
            let inner = match place.map(Spanned::get_ref) {
                Some(DeValue::Array(items)) => part.parse().ok().and_then(|n: usize| items.get(n)),
                Some(_) | None => table.get(part),
            };
            let Some(inner) = inner else { break };
            place = Some(inner);
            if let DeValue::Table(inner) = inner.get_ref() {
                table = inner;
            }
        }
        place.map(Spanned::span)
    }

    fn check(&mut self, config: &Config) {
        self.check_node(config);
        self.check_cluster(config);
        self.check_witnesses(config);
        self.check_takeover(config);
        self.check_shared(config);
        self.check_duplicates(config);
        for (key, message) in config.history.problems() {
            self.note(("history", None, key), message);
        }
        for (key, message) in config.object_store.problems() {
            self.note(("object_store", None, key), message.to_owned());
        }
        self.check_outgoing(config);
        self.check_numbers(config);
        self.check_queues(config);
        self.check_destinations(config);
        self.check_retention(config);
        self.check_people(config);
        self.check_staff(config);
        self.check_logins(config);
        self.check_centre(config);
        self.check_identities(config);
        self.check_call_limits(config);
        self.check_web(config);
        self.check_credentials(config);
        config.declared.check(config, self);
        self.check_capacities(config);
        for (index, key, message) in config.trunk_problems() {
            self.note(("trunk", Some(index), key), message);
        }
        for (index, trunk) in config.trunk.iter().enumerate() {
            if let Some(message) = trunk.header_problem() {
                self.note(("trunk", Some(index), "headers"), message);
            }
        }
        for (index, key, message) in config.service_problems() {
            self.note(("service", Some(index), key), message);
        }
        self.check_rewrites(config);
        if self.problems.is_empty() {
            self.check_follow_me(config);
        }
    }

    /// A witness calls nobody.
    fn check_uris(&mut self, config: &Config) {
        if config.is_witness() {
            return;
        }
        let (sip, mut refused) = (&config.sip, Vec::new());
        self.table.values().for_each(|value| spoken::refused(value, sip, &mut refused));
        let problem = |(at, message)| Problem::new(Some(self.places.at(at)), message);
        self.problems.extend(refused.into_iter().map(problem));
    }

    /// Names that people read. What was published by an older build may have longer ones.
    fn check_names(&mut self, config: &Config) {
        let agents = config.agent.iter().enumerate();
        let agents =
            agents.filter_map(|(at, of)| Some(("agent", Some(at), "name", of.name.as_ref()?)));
        let queues = config.queue.iter().enumerate();
        let queues = queues.flat_map(|(at, of)| {
            let results =
                of.dispositions.values().map(move |name| ("queue", Some(at), "dispositions", name));
            of.name.iter().map(move |name| ("queue", Some(at), "name", name)).chain(results)
        });
        let reasons =
            config.reasons.iter().map(|(code, name)| ("reasons", None, code.as_str(), name));
        for (section, entry, key, name) in agents.chain(queues).chain(reasons) {
            let characters = name.chars().count();
            if characters > NAME_CHARACTERS_MAX {
                let message = messages::config_name_too_long(characters, NAME_CHARACTERS_MAX);
                self.note((section, entry, key), message);
            }
        }
    }

    fn check_node(&mut self, config: &Config) {
        for (key, message) in config.https_problems() {
            self.note(("https", None, key), message);
        }
        if config.is_witness() {
            return self.check_witness();
        }
        for (key, message) in config.sip.problems(config.media.address, config.https.is_on()) {
            self.note(("sip", None, key), message);
        }
        for (key, message) in config.media.problems() {
            self.note(("media", None, key), message);
        }
    }

    /// A section that a witness does not use is an error: it suggests that somebody expects it to have calls.
    fn check_witness(&mut self) {
        let unused = self.table.keys().map(|key| key.get_ref().as_ref());
        let unused: Vec<String> =
            unused.filter(|key| !OF_A_WITNESS.contains(key)).map(str::to_owned).collect();
        for section in unused {
            let message = format!(
                "this node is a witness, which has no calls: remove {section}, or the role in its \
                 [[cluster.member]]"
            );
            let at = self.table.get_key_value(section.as_str());
            let at = at.map(|(key, _)| self.places.at(key.span().start));
            self.problems.push(Problem::new(at, message));
        }
    }

    /// A witness only helps a cluster that still has a node for the calls after losing one.
    fn check_witnesses(&mut self, config: &Config) {
        let witnesses = config.witnesses().count();
        let with_calls = config.cluster.member.len() - witnesses;
        if witnesses > 0 && with_calls < NODES_BESIDE_WITNESS_MIN {
            let role = config.cluster.member.iter().position(|m| m.role == MemberRole::Witness);
            let message = format!(
                "members with calls: {with_calls}. A cluster with a witness needs at least \
                 {NODES_BESIDE_WITNESS_MIN}, so that one can take over"
            );
            self.note(("cluster.member", role, "role"), message);
        }
    }

    fn check_takeover(&mut self, config: &Config) {
        if config.is_witness() {
            return;
        }
        if let Err(error) = config.takeover.backend() {
            self.note(("takeover", None, "mode"), error.to_string());
        }
        let mut listens = config.sip.udp.iter().chain(&config.sip.tcp);
        let elsewhere = listens.find(|address| !address.ip().is_loopback());
        let on_one_machine = config.takeover.mode == TakeoverMode::Loopback;
        if let (Some(address), true, true) = (elsewhere, on_one_machine, config.moves_addresses()) {
            let message = format!(
                "calls at {address} cannot be taken over by mode \"loopback\": set [takeover] \
                 mode to \"interface\", \"hook\" or \"reinvite\""
            );
            self.note(("takeover", None, "mode"), message);
        } else if config.moves_addresses()
            && config.takeover.mode != TakeoverMode::Reinvite
            && config.sip.is_everywhere()
        {
            let message = "not every address of a machine can move to another one: set the address \
                           that moves, or [takeover] mode to \"reinvite\"";
            self.note(("sip", None, "udp"), message.to_owned());
        }
    }

    fn check_shared(&mut self, config: &Config) {
        if let Err(error) = config.shared.check() {
            self.note(("shared", None, "name"), error.to_string());
        }
        if config.shared.name.is_some() && !config.cluster.member.is_empty() {
            self.note(("cluster.member", Some(0), "id"), SettingsError::Members.to_string());
        }
        if config.shared.name.is_some() && config.recording.directory.is_some() {
            self.note(("recording", None, "directory"), SettingsError::Recordings.to_string());
        }
    }

    fn check_cluster(&mut self, config: &Config) {
        let cluster = &config.cluster;
        if cluster.member.is_empty() {
            return;
        }
        if cluster.secret.is_none() {
            self.note(
                ("cluster", None, "member"),
                "members need cluster.secret or cluster.secret_file".to_owned(),
            );
        }
        let own = cluster.member.iter().find(|member| member.id == config.node.id);
        let id = config.node.id.get();
        match (own, cluster.listen) {
            (None, _) => self.note(
                ("cluster", None, "member"),
                format!("this node, {id}, is not among the members"),
            ),
            (Some(_), None) => {
                self.note(("cluster", None, "listen"), "members need cluster.listen".to_owned());
            }
            (Some(_), Some(_)) => (),
        }
    }

    fn check_duplicates(&mut self, config: &Config) {
        let members = config.cluster.member.iter().map(|member| member.id.get().to_string());
        self.unique("cluster.member", "id", members);
        self.unique("number", "number", config.number.iter().map(|entry| entry.number.as_str()));
        let calendars = config.calendar.iter().map(|calendar| calendar.name.to_string());
        self.unique("calendar", "name", calendars);
        self.unique("queue", "id", config.queue.iter().map(|queue| queue.id.to_string()));
        self.unique("service", "id", config.service.iter().map(|of| of.id.to_string()));
        self.unique("trunk", "name", config.trunk.iter().map(|trunk| trunk.name.to_string()));
        self.unique("agent", "id", config.agent.iter().map(|agent| agent.id.as_str()));
        self.unique("phone", "name", config.phone.iter().map(|phone| phone.name.to_string()));
        let people = config.known_people();
        for (index, phone) in config.phone.iter().enumerate() {
            if people.contains(&phone.name) {
                let message = messages::phone_named_like_agent(&phone.name);
                self.note(("phone", Some(index), "name"), message);
            }
        }
        if config.agent_range.is_empty() {
            return;
        }
        let mut seen: BTreeSet<String> =
            config.agent.iter().map(|agent| agent.id.to_string()).collect();
        for (index, range) in config.agent_range.iter().enumerate() {
            for id in range.ids() {
                if !seen.insert(id.clone()) {
                    self.note(
                        ("agent_range", Some(index), "prefix"),
                        messages::agent_range_overlaps(id),
                    );
                    break;
                }
            }
        }
    }

    pub(super) fn unique<T: Clone + Eq + Hash + fmt::Display>(
        &mut self,
        section: &str,
        key: &str,
        values: impl Iterator<Item = T>,
    ) {
        let mut seen = HashSet::with_capacity(values.size_hint().0);
        for (index, value) in values.enumerate() {
            if !seen.insert(value.clone()) {
                self.note((section, Some(index), key), messages::config_duplicate(key, value));
            }
        }
    }

    fn check_numbers(&mut self, config: &Config) {
        for (index, key, message) in config.number_problems() {
            self.note(("number", Some(index), &key), message);
        }
    }

    fn check_people(&mut self, config: &Config) {
        for (index, agent) in config.agent.iter().enumerate() {
            for queue in &agent.queues {
                self.queue_exists(("agent", Some(index), "queues"), queue, config);
            }
            if agent.role == Role::Handler
                && agent.custom_role.is_none()
                && !agent.queues.is_empty()
            {
                self.note(("agent", Some(index), "queues"), messages::handler_with_queues());
            }
            for queue in &agent.supervises {
                self.queue_exists(("agent", Some(index), "supervises"), queue, config);
            }
        }
        for (index, range) in config.agent_range.iter().enumerate() {
            for queue in &range.queues {
                self.queue_exists(("agent_range", Some(index), "queues"), queue, config);
            }
            if let Err(error) = range.check() {
                self.note(("agent_range", Some(index), "device"), error);
            }
        }
    }

    fn check_queues(&mut self, config: &Config) {
        for (section, index, key, message) in config.calendar_problems() {
            self.note((section, Some(index), key), message);
        }
        for (index, key, message) in config.distribution_problems() {
            self.note(("queue", Some(index), key), message);
        }
        for (index, queue) in config.queue.iter().enumerate() {
            if let (Some(flow), false) = (&queue.waiting_flow, queue.answer) {
                let message = messages::queue_flow_unheard(flow);
                self.note(("queue", Some(index), "waiting_flow"), message);
            }
        }
    }

    fn check_retention(&mut self, config: &Config) {
        for (index, rule) in config.retention.iter().enumerate() {
            if let Some(queue) = &rule.queue {
                self.queue_exists(("retention", Some(index), "queue"), queue, config);
            }
        }
    }

    /// Notes a problem at `place` unless the queue exists.
    pub fn queue_exists(
        &mut self,
        place: (&str, Option<usize>, &str),
        queue: &Name,
        config: &Config,
    ) {
        if !config.queue.iter().any(|known| known.id == *queue) {
            self.note(place, messages::config_queue_unknown(queue));
        }
    }
}

impl AgentRange {
    /// Whether every agent of the range has a valid id and address.
    fn check(&self) -> Result<(), String> {
        for id in self.ids() {
            id.parse::<Name>().map_err(|error| error.to_string())?;
            if let Some(device) = &self.device {
                device.replace("{id}", &id).parse::<SipUri>().map_err(|error| error.to_string())?;
            }
        }
        Ok(())
    }
}
