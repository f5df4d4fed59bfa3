//! Custom roles and teams: the role that somebody has in each area, and whom they supervise.
//!
//! A request gets the role that its sender has in the area of its route, so handlers know only the four presets.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::Serialize;
use tandem_node::node::Node;
use tandem_protocol::error::ErrorBody;
use tandem_protocol::token::Claims;
use tandem_protocol::words::Role;
pub use tandem_records::condition::Supervised;
use tandem_settings::config::rights::Rights;
use tandem_settings::config::staff::{PHONE, SYSTEM};
use tandem_settings::config::{Config, entries};

use crate::backend::{Freshness, read};
use crate::feature::FeatureList;
use crate::shared::Api;
use crate::subscription::{Wanted, reach};

/// The areas of routes that are not in that of their feature, by the beginning of their path after `/api/v1/`.
const AREAS: [(&str, &str); 17] = [
    ("configuration", SYSTEM),
    ("reports/knowledge", "knowledge"),
    ("reports/campaigns", "campaigns"),
    ("reports/", "reports"),
    ("calls/{id}/story", "calls"),
    ("calls/{id}/audio-quality", "calls"),
    ("calls/{id}/sip-trace", SYSTEM),
    ("cdrs", "calls"),
    ("recordings", "calls"),
    ("access", "calls"),
    ("messages", "calls"),
    ("calls", PHONE),
    ("agents", PHONE),
    ("commands", PHONE),
    ("totals", PHONE),
    ("conversations/live", PHONE),
    ("campaigns/live", PHONE),
];

/// The area of a feature, which is its name unless it shares another's.
#[must_use]
pub fn area_of(feature: &'static str) -> &'static str {
    match feature {
        "transcripts" => "calls",
        "sales" | "follow-up" => "campaigns",
        "access" | "sign-in" | "webhooks" | "database" => SYSTEM,
        own => own,
    }
}

pub(crate) fn area_of_route(features: FeatureList, path: &str) -> &'static str {
    let rest = path.trim_start_matches("/api/v1/");
    let listed = AREAS.iter().find(|(start, _)| rest.starts_with(start)).map(|(_, area)| *area);
    let mut features = features.0.iter();
    let owner = features.find(|of| of.routes().iter().copied().flatten().any(|it| it.path == path));
    listed.or(owner.map(|feature| area_of(feature.name()))).unwrap_or(SYSTEM)
}

pub(crate) fn preset(role: entries::Role) -> Role {
    match role {
        entries::Role::Handler => Role::Handler,
        entries::Role::Agent => Role::Agent,
        entries::Role::Supervisor => Role::Supervisor,
        entries::Role::Administrator => Role::Administrator,
    }
}

/// Whose work somebody may see: everybody's, or that of some queues and people.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Scope(pub Option<Supervised>);

impl Scope {
    /// Of the sender of a request. Below a supervisor, it is their own work.
    pub async fn of(api: &Api, who: &Claims) -> Result<Self, ErrorBody> {
        if who.role < Role::Supervisor {
            return Ok(Self::own(&who.agent));
        }
        Ok(Self(reach(api, who).await?.map(|reach| reach.supervised())))
    }

    /// One person's work.
    #[must_use]
    pub fn own(person: &str) -> Self {
        Self(Some(Supervised { agents: [person.to_owned()].into(), ..Supervised::default() }))
    }

    /// Whether it has this person.
    #[must_use]
    pub fn has_person(&self, person: &str) -> bool {
        self.0.as_ref().is_none_or(|only| only.agents.contains(person))
    }

    /// Whether it has what this person did in this queue.
    #[must_use]
    pub fn has(&self, queue: &str, person: &str) -> bool {
        self.has_person(person) || self.0.as_ref().is_some_and(|only| only.queues.contains(queue))
    }

    /// The same in SQL, for rows with `queue` and `agent`. Ids have no quotes in them.
    #[must_use]
    pub fn sql(&self) -> String {
        let Some(Supervised { queues, agents }) = &self.0 else { return "1".to_owned() };
        let [queues, agents] = [queues, agents]
            .map(|ids| Vec::from_iter(ids.iter().map(|id| format!("'{id}'"))).join(", "));
        format!("(+queue IN ({queues}) OR +agent IN ({agents}))")
    }
}

/// Everybody who is at least a supervisor in an area, with their scope. For work that a node does in somebody's name.
#[must_use]
pub fn supervisors(node: &Node, area: &str) -> BTreeMap<String, Scope> {
    let rights = Rights::of(&node.in_force().config);
    let people = rights
        .people
        .iter()
        .filter(|(_, rights)| !rights.is_suspended && rights.role >= entries::Role::Supervisor);
    let scopes = people.filter_map(|(id, rights)| {
        node.replica.read_local(|machine| {
            let who = crate::grants::of_person(machine.center(), id, rights)?.in_area(area);
            let only = Wanted::reach(&who, machine.center()).map(|reach| reach.supervised());
            (who.role >= Role::Supervisor).then(|| (id.clone(), Scope(only)))
        })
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
