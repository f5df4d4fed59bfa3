//! The people and teams within a scope, and the supervisors in whose name a node works.

use std::collections::BTreeMap;
use std::sync::Arc;

use schemars::JsonSchema;
use serde::Serialize;
use tandem_center::AgentId;
use tandem_host::Host;
use tandem_protocol::error::ErrorBody;
use tandem_protocol::scope::Scope;
use tandem_protocol::token::Claims;
use tandem_protocol::words::Role;
use tandem_settings::config::permissions::Permission;
use tandem_settings::config::{Config, entries};

use crate::auth::principal::Principal;
use crate::backend::{Freshness, read};
use crate::state::Api;

pub(crate) fn preset(role: entries::Role) -> Role {
    match role {
        entries::Role::Handler => Role::Handler,
        entries::Role::Agent => Role::Agent,
        entries::Role::Supervisor => Role::Supervisor,
        entries::Role::Administrator => Role::Administrator,
    }
}

/// Everybody who has a permission, with their scope. For work that a node does in somebody's name.
#[must_use]
pub fn scopes_of_holders(node: &dyn Host, permission: Permission) -> BTreeMap<String, Scope> {
    let (published, directory) =
        node.read(|center| (center.published().clone(), Arc::clone(center.directory())));
    let rights = node.rights_under(&published);
    let holders =
        rights.people.iter().filter(|(_, of)| !of.is_suspended && of.permissions.has(permission));
    let scopes = holders.filter_map(|(id, rights)| {
        let role = directory.agents.get(&AgentId::parse(id).ok()?)?.role.into();
        let who = Principal::new(Claims::new(id.clone(), role, 0), Some(rights), &directory);
        who.may(permission).then(|| (id.clone(), who.in_area(permission.level().0).scope()))
    });
    scopes.collect()
}

/// A person.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct StaffMember {
    /// Their permanent id.
    pub id: String,
    /// Their name for people.
    pub name: String,
    /// The id of their team.
    pub team: Option<String>,
    /// Their role; of a custom role, its highest preset.
    pub role: Role,
    /// The queues that they serve.
    pub queues: Vec<String>,
}

/// People and teams.
#[derive(Clone, Debug, Default, Serialize, JsonSchema)]
pub struct Staff {
    /// The people, by id.
    pub people: Vec<StaffMember>,
    /// The names of the teams, by id.
    pub teams: BTreeMap<String, String>,
    /// The names of the queues, by id.
    pub queues: BTreeMap<String, String>,
}

impl Staff {
    /// The people within a scope.
    pub async fn within(api: &Api, scope: &Scope) -> Result<Self, ErrorBody> {
        let directory =
            read(&*api.backend, Freshness::Local, |center| center.directory().clone()).await?;
        let in_force = api.backend.running().map(|node| node.in_force());
        Ok(Self::of(&directory, in_force.as_ref().map(|of| &of.config), scope))
    }

    /// The people within a scope who have left, with their last team and queues.
    #[must_use]
    pub fn former(api: &Api, scope: &Scope) -> Vec<StaffMember> {
        let Some(node) = api.backend.running() else { return Vec::new() };
        let config = &node.in_force().config;
        let people = config.archive.agent.iter().filter(|of| scope.has_person(of.id.as_str()));
        let people = people.map(|person| StaffMember {
            id: person.id.to_string(),
            name: person.display_name().to_owned(),
            team: person.team.as_ref().map(ToString::to_string),
            role: preset(config.role_of(person)),
            queues: person.queues.iter().map(ToString::to_string).collect(),
        });
        people.collect()
    }

    /// The same from a directory and its configuration.
    #[must_use]
    pub fn of(
        directory: &tandem_center::Directory,
        config: Option<&Config>,
        scope: &Scope,
    ) -> Self {
        let configured = config.into_iter().flat_map(|config| &config.agent);
        let configured = configured.filter(|of| scope.has_person(of.id.as_str()));
        let teams: BTreeMap<_, _> =
            configured.filter_map(|of| Some((of.id.as_str(), of.team.as_ref()?))).collect();
        let people = directory.agents.iter().filter(|(id, _)| scope.has_person(id.as_str()));
        let people = people.map(|(id, person)| StaffMember {
            id: id.to_string(),
            name: person.name.to_string(),
            team: teams.get(id.as_str()).map(ToString::to_string),
            role: person.role.into(),
            queues: person.queues.iter().map(ToString::to_string).collect(),
        });
        let teams = config.into_iter().flat_map(|config| &config.team);
        let teams = teams
            .map(|of| (of.id.to_string(), of.name.clone().unwrap_or_else(|| of.id.to_string())));
        let queues =
            directory.queues.iter().map(|(id, queue)| (id.to_string(), queue.label.to_string()));
        Self { people: people.collect(), teams: teams.collect(), queues: queues.collect() }
    }
}
