//! The sender of a request, with their permissions and their scope.
//!
//! `grants` builds it from one revision of the replicated state. The router checks the route's permission against it, and
//! handlers pass its scope to their queries.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use tandem_center::{AgentId, Directory, ServiceId};
use tandem_protocol::error::ErrorBody;
use tandem_protocol::scope::{Scope, Supervised};
use tandem_protocol::token::Claims;
use tandem_protocol::words::{Role, word};
use tandem_records::condition::Condition;
use tandem_settings::config::entries;
use tandem_settings::config::permissions::{Area, Permission, Permissions, SYSTEM};
use tandem_settings::config::rights::PersonRights;

use crate::auth::staff::preset;
use crate::errors::{role_too_low, scope_too_narrow};

/// A person, an API key that acts for a person, or a service.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Principal {
    /// The id of the person or the service.
    pub agent: String,
    /// The preset that their permissions equal in the area of this request. Libraries, plans and workflows name presets.
    pub role: Role,
    /// The API key that acts for the person.
    pub key: Option<KeyInUse>,
    /// Their session, with the role that the directory gives them.
    pub claims: Claims,
    permissions: Permissions,
    /// Their scope in the areas in which they are a supervisor.
    supervised: Arc<Scope>,
    /// Whether they are a supervisor who does not see everybody. No permission widens that.
    is_limited: bool,
}

/// The API key of a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KeyInUse {
    /// Its name.
    pub name: String,
    /// Whether it may only read.
    pub is_read_only: bool,
}

impl Principal {
    /// `rights` are none for a service, and on a server without a node.
    ///
    /// The directory may come from another node's files than the rights do. The person then gets only what both grant.
    pub fn new(claims: Claims, rights: Option<&PersonRights>, directory: &Directory) -> Self {
        let of_role = permissions_of(claims.role);
        let permissions = rights.map_or(of_role, |rights| rights.permissions.intersection(of_role));
        let members = rights.and_then(|rights| rights.members.as_ref());
        let supervised = match permissions.highest_role() >= entries::Role::Supervisor {
            true => supervised(&claims.agent, members, directory),
            false => Scope::own(&claims.agent),
        };
        let role = match claims.role {
            Role::Service => Role::Service,
            Role::Handler | Role::Agent | Role::Supervisor | Role::Administrator => {
                preset(permissions.highest_role())
            }
        };
        let is_limited = permissions.has_scope() && supervised.limits().is_some();
        let (agent, supervised) = (claims.agent.clone(), Arc::new(supervised));
        Self { agent, role, key: None, claims, permissions, supervised, is_limited }
    }

    /// The same person in another session, with the same role.
    pub(crate) fn in_session(&self, claims: Claims) -> Self {
        Self { claims, ..self.clone() }
    }

    /// The same person with no more than these permissions. An administrator who is left a supervisor still sees everybody.
    pub(crate) fn limited_to(self, permissions: Permissions) -> Self {
        let permissions = self.permissions.intersection(permissions);
        Self { permissions, role: preset(permissions.highest_role()), ..self }
    }

    /// The same person with the role that they have in an area.
    ///
    /// A limited supervisor who may also erase or delete keeps that permission, but sees only what a supervisor sees.
    #[must_use]
    pub fn in_area(&self, area: Area) -> Self {
        let role = self.role_in(area);
        let is_scoped = self.is_limited && area != SYSTEM && role == Role::Administrator;
        Self { role: if is_scoped { Role::Supervisor } else { role }, ..self.clone() }
    }

    /// Refuses a supervisor with a limited scope, where an action cannot be limited to it.
    pub fn require_unlimited(&self) -> Result<(), ErrorBody> {
        if self.is_limited { Err(scope_too_narrow(&self.agent)) } else { Ok(()) }
    }

    /// Whether they have a permission.
    #[must_use]
    pub fn may(&self, permission: Permission) -> bool {
        self.permissions.has(permission)
    }

    /// Refuses somebody who lacks a permission.
    pub fn require(&self, permission: Permission) -> Result<(), ErrorBody> {
        let (area, least) = permission.level();
        self.require_level(area, preset(least))
    }

    pub fn require_level(&self, area: Area, least: Role) -> Result<(), ErrorBody> {
        let role = self.role_in(area);
        if role >= least {
            return Ok(());
        }
        let (is, needs) = (word(&role), word(&least));
        Err(role_too_low(&self.agent, &is, &needs).between(is, needs))
    }

    /// Whose work they may see in the area of this request. Below a supervisor, it is their own.
    #[must_use]
    pub fn scope(&self) -> Scope {
        match self.role {
            Role::Administrator => Scope::Everybody,
            Role::Supervisor => Scope::clone(&self.supervised),
            Role::Agent | Role::Handler | Role::Service => Scope::own(&self.agent),
        }
    }

    /// The call records in their scope, unless it has all.
    #[must_use]
    pub fn visible_calls(&self) -> Option<Condition> {
        match self.scope() {
            Scope::Everybody => None,
            Scope::Only(_) if self.role < Role::Supervisor => {
                Some(Condition::Agent(self.agent.clone()))
            }
            Scope::Only(only) => Some(Condition::Of(only)),
        }
    }

    /// The id of the person.
    #[must_use]
    pub fn agent_id(&self) -> AgentId {
        self.claims.agent_id()
    }

    pub fn service_id(&self) -> ServiceId {
        ServiceId::parse(&self.agent).expect("verified claims hold a valid name")
    }

    pub fn key_name(&self) -> Option<&str> {
        self.key.as_ref().map(|key| &*key.name)
    }

    /// Whether they have exactly the permissions of the role that the call core knows them by.
    pub(crate) fn has_preset_role(&self) -> bool {
        self.permissions == permissions_of(self.claims.role)
    }

    /// Their role in each area in which they have a permission.
    pub(crate) fn areas(&self) -> BTreeMap<String, Role> {
        let areas = self.permissions.areas();
        areas.map(|(area, role)| (area.name.to_owned(), preset(role))).collect()
    }

    /// The preset that their permissions equal in an area, whatever their scope.
    pub fn role_in(&self, area: Area) -> Role {
        match self.claims.role {
            Role::Service => Role::Service,
            Role::Handler | Role::Agent | Role::Supervisor | Role::Administrator => {
                preset(self.permissions.role_in(area))
            }
        }
    }
}

fn permissions_of(role: Role) -> Permissions {
    Permissions::of_preset(match role {
        Role::Service | Role::Handler => entries::Role::Handler,
        Role::Agent => entries::Role::Agent,
        Role::Supervisor => entries::Role::Supervisor,
        Role::Administrator => entries::Role::Administrator,
    })
}

/// A supervisor's scope. `members` are those of the teams that they lead, if their scope is limited.
fn supervised(person: &str, members: Option<&BTreeSet<String>>, directory: &Directory) -> Scope {
    let find = |id: &str| directory.agents.get(&AgentId::parse(id).ok()?);
    // Somebody who was removed supervises nothing.
    let Some(own) = find(person) else { return Scope::own(person) };
    if own.supervises.is_empty() && members.is_none() {
        return Scope::Everybody;
    }
    let people = directory.agents.iter();
    let serving = people.filter(|(_, of)| of.queues.iter().any(|id| own.supervises.contains(id)));
    let members = members.into_iter().flatten().map(String::as_str);
    let served = members.clone().filter_map(find).flat_map(|member| &member.queues);
    let agents = serving.map(|(id, _)| id.as_str()).chain(members).chain([person]);
    Scope::Only(Supervised {
        queues: own.supervises.iter().map(ToString::to_string).collect(),
        agents: agents.map(str::to_owned).collect(),
        team_queues: served.map(ToString::to_string).collect(),
    })
}

#[cfg(test)]
mod tests {
    use std::path::Path;
    use tandem_settings::config::permissions::ADMINISTER;
    use tandem_settings::config::permissions::CALLS;
    use tandem_settings::config::permissions::READ_CALLS;
    use tandem_settings::config::permissions::REPORTS;

    use tandem_settings::config::Config;
    use tandem_settings::config::rights::Rights;

    use super::*;

    /// Like those of the feature `customers`.
    #[allow(unreachable_pub, reason = "the macro makes public constants")]
    mod privacy {
        tandem_settings::permissions! {
            /// Customers.
            area CUSTOMERS = "customers" at 3;
            listed {
                /// Erase customers and calls.
                ERASE_DATA = "erase-data" from Administrator;
            }
            also [(ERASE_DATA, CONVERSATIONS)]
        }
        tandem_settings::permissions! {
            /// Conversations.
            area CONVERSATIONS = "conversations" at 2;
            listed {}
        }
    }

    const CENTRE: &str = "queue = [{ id = 'sales' }, { id = 'support' }]
        team = [{ id = 'day', lead = 'lea' }]
        custom_role = [{ id = 'privacy', permissions = ['erase-data', 'read-calls'] }]
        agent = [
            { id = 'ana', team = 'day', queues = ['support'] }, { id = 'ben', queues = ['sales'] },
            { id = 'cy', queues = ['support'] }, { id = 'eve', custom_role = 'privacy', scope = 'limited' },
            { id = 'dee', custom_role = 'privacy', scope = 'everybody' },
            { id = 'lea', role = 'supervisor', supervises = ['sales'] }, { id = 'root', role = 'administrator' },
        ]";

    /// With the role that the directory gives them.
    fn principal(id: &str, role: Role) -> Principal {
        let config = Config::parse(CENTRE, Path::new("test.toml")).unwrap();
        let (rights, directory) = (Rights::of(&config), config.directory(BTreeMap::new()));
        Principal::new(Claims::new(id.to_owned(), role, 0), rights.people.get(id), &directory)
    }

    #[test]
    fn a_role_and_rights_of_different_revisions_give_only_what_both_give() {
        let roles =
            |id, role| [SYSTEM, privacy::CUSTOMERS].map(|area| principal(id, role).role_in(area));
        assert_eq!(roles("ana", Role::Administrator), [Role::Agent, Role::Agent]);
        assert_eq!(roles("eve", Role::Administrator), [Role::Agent, Role::Administrator]);
        assert_eq!(roles("eve", Role::Agent), [Role::Agent, Role::Agent]);
    }

    #[test]
    fn a_lead_sees_their_team_and_their_queues_and_only_the_figures_of_the_teams_queues() {
        let scope = principal("lea", Role::Supervisor).scope();
        assert_eq!(
            ["ana", "ben", "cy", "lea"].map(|id| scope.has_person(id)),
            [true, true, false, true]
        );
        assert!(scope.has("sales", "cy") && !scope.has("support", "cy"));
        assert!(scope.shows_queue("support"));
    }

    #[test]
    fn the_scope_follows_the_permissions_in_each_area() {
        let dee = principal("dee", Role::Administrator);
        let scopes = [privacy::CUSTOMERS, CALLS, REPORTS].map(|area| dee.in_area(area).scope());
        assert_eq!(scopes, [Scope::Everybody, Scope::Everybody, Scope::own("dee")]);
        assert_eq!(dee.require_unlimited(), Ok(()));
    }

    #[test]
    fn a_permission_to_erase_does_not_widen_a_limited_scope() {
        let eve = principal("eve", Role::Administrator);
        let key = eve.clone().limited_to(Permissions::of(&[privacy::ERASE_DATA]));
        for who in [eve, key].map(|who| who.in_area(privacy::CONVERSATIONS)) {
            assert_eq!((who.role, who.scope()), (Role::Supervisor, Scope::own("eve")));
            assert_eq!(who.require(privacy::ERASE_DATA), Ok(()));
            assert_eq!(who.require_unlimited(), Err(scope_too_narrow("eve")));
        }
    }

    #[test]
    fn an_administrators_key_sees_everybody_but_has_only_its_own_permissions() {
        let key = principal("root", Role::Administrator).limited_to(Permissions::of(&[READ_CALLS]));
        assert_eq!(key.in_area(CALLS).scope(), Scope::Everybody);
        assert_eq!(key.require(READ_CALLS), Ok(()));
        assert_eq!(key.require(ADMINISTER).unwrap_err().needed.as_deref(), Some("administrator"));
    }
}
