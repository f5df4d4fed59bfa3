//! Everybody's role and scope under one configuration, and the guards that keep a change from widening a scope.
//!
//! In released files, a supervisor without teams and queues sees everybody. Stored objects always say so with `scope`.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::objects::{ObjectKey, Objects, PERSON};
use toml_edit::DocumentMut;

use super::entries::{Agent, AgentRange, Role};
use super::permissions::Permissions;
use super::staff::{CustomRole, Team};
use super::{Config, published};

/// Whose work a supervisor sees.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum SupervisorScope {
    /// Their own, and that of the teams that they lead and the queues in `supervises`.
    Limited,
    /// Everybody's, even if they lead a team.
    Everybody,
    /// Everybody's, until they lead a team or get `supervises`. Then it becomes `limited`.
    EverybodyUntilAssigned,
}

/// What one person may do and see.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PersonRights {
    /// What they may do.
    pub permissions: Permissions,
    /// If their scope is limited: the members of the teams that they lead, who may be none.
    pub members: Option<BTreeSet<String>>,
    /// Their login, if it is not their id.
    pub login: Option<String>,
    /// Whether they may do nothing for now.
    pub is_suspended: bool,
}

/// Everybody's rights and logins.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Rights {
    /// By id.
    pub people: HashMap<String, PersonRights>,
    /// The ids of those who may use a password, by login. Logins and mail addresses are in lower case, but ids are not.
    logins: HashMap<String, String>,
}

/// The sections that decide rights.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Sections {
    agent: Vec<Arc<Agent>>,
    agent_range: Vec<AgentRange>,
    team: Vec<Team>,
    custom_role: Vec<CustomRole>,
}

impl Rights {
    /// Under a configuration.
    #[must_use]
    pub fn of(config: &Config) -> Self {
        Self::new(
            &config.agent,
            &config.agent_range,
            &config.team,
            &config.custom_role,
            &config.archive.agent,
        )
    }

    /// Under a node's file, after objects were in force. A supervisor whose object is limited stays so, unless the file has a `scope`.
    #[must_use]
    pub fn of_file(config: &Config, objects: &Objects) -> Self {
        let mut rights = Self::of(config);
        for person in
            config.agent.iter().filter(|of| of.scope.is_none() && config.is_supervisor(of))
        {
            let stored = objects.get(&ObjectKey::new(PERSON, person.id.as_str()));
            if stored
                .is_some_and(|of| published::entries(&of.body.0)[PERSON][0]["scope"] == "limited")
                && let Some(rights) = rights.people.get_mut(person.id.as_str())
            {
                rights.members.get_or_insert_default();
            }
        }
        rights
    }

    /// Under a published text, even one whose other sections this node cannot use. If it is unreadable, nobody has any.
    #[must_use]
    pub fn of_text(text: &str) -> Self {
        let read: Sections = toml::from_str(text).unwrap_or_default();
        Self::new(&read.agent, &read.agent_range, &read.team, &read.custom_role, &[])
    }

    fn new(
        people: &[Arc<Agent>],
        ranges: &[AgentRange],
        teams: &[Team],
        roles: &[CustomRole],
        former: &[Agent],
    ) -> Self {
        let named = people.iter().map(|person| {
            let permissions = person.permissions(roles);
            let led = teams.iter().filter(|team| team.lead.as_ref() == Some(&person.id));
            let led = Vec::from_iter(led.map(|team| Some(&team.id)));
            let is_limited = match person.scope {
                Some(SupervisorScope::Limited) => true,
                Some(SupervisorScope::Everybody) => false,
                Some(SupervisorScope::EverybodyUntilAssigned) | None => person.is_assigned(teams),
            };
            let is_led = |other: &&Agent| led.contains(&other.team.as_ref());
            let people = people.iter().map(Arc::as_ref);
            // The work of somebody who has left stays with their last team and queues.
            let former = former.iter().filter(|other| {
                is_led(other) || other.queues.iter().any(|of| person.supervises.contains(of))
            });
            let members = people.filter(is_led).chain(former);
            let members = is_limited.then(|| members.map(|other| other.id.to_string()).collect());
            let (login, is_suspended) = (person.login.clone(), person.suspended);
            (person.id.to_string(), PersonRights { permissions, members, login, is_suspended })
        });
        let agent = PersonRights {
            permissions: Permissions::of_preset(Role::Agent),
            members: None,
            login: None,
            is_suspended: false,
        };
        let numbered = ranges.iter().flat_map(AgentRange::ids).map(|id| (id, agent.clone()));
        let logins = people.iter().filter(|of| of.identity.is_none()).flat_map(|person| {
            let given = person.login.iter().chain(&person.email).map(|login| login.to_lowercase());
            let id = person.login.is_none().then(|| person.id.to_string());
            given.chain(id).map(|login| (login, person.id.to_string()))
        });
        Self { people: numbered.chain(named).collect(), logins: logins.collect() }
    }

    /// The id of the person who signs in with this login or mail address, and a password.
    #[must_use]
    pub fn signing_in(&self, login: &str) -> Option<&str> {
        self.logins
            .get(login)
            .or_else(|| self.logins.get(&login.trim().to_lowercase()))
            .map(String::as_str)
    }

    /// Whether this person is a supervisor who does not see everybody.
    #[must_use]
    pub fn is_limited(&self, person: &str) -> bool {
        self.people.get(person).is_some_and(|of| of.permissions.has_scope() && of.members.is_some())
    }

    /// Whether this person is a supervisor who sees everybody.
    #[must_use]
    pub fn sees_everybody(&self, person: &str) -> bool {
        self.people.get(person).is_some_and(|of| of.permissions.has_scope() && of.members.is_none())
    }
}

impl Agent {
    /// Whether they lead one of these teams, or supervise a queue.
    #[must_use]
    pub fn is_assigned(&self, teams: &[Team]) -> bool {
        !self.supervises.is_empty() || teams.iter().any(|team| team.lead.as_ref() == Some(&self.id))
    }
}

impl Config {
    /// Whether this person's `scope` matters.
    #[must_use]
    pub fn is_supervisor(&self, person: &Agent) -> bool {
        person.permissions(&self.custom_role).has_scope()
    }
}

/// A person's entry with this `scope`, or without one.
#[must_use]
pub fn with_scope(entry: &str, scope: Option<SupervisorScope>) -> String {
    let Ok(mut document) = entry.parse::<DocumentMut>() else { return entry.to_owned() };
    published::each(&mut document, "agent", |entry| {
        match serde_json::json!(scope).as_str() {
            Some(word) => entry.insert("scope", toml_edit::value(word)),
            None => entry.remove("scope"),
        };
    });
    document.to_string()
}
