//! Teams, and roles that administrators put together from permissions.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::check::Checker;
use super::entries::{Agent, Role};
use super::permissions::{Permission, Permissions};
use super::rights::SupervisorScope;
use super::types::Name;
use super::{Config, messages};
use crate::config::permissions::USE_PHONE;

/// People who work together. A person names their team in `team`.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Team {
    /// Its id.
    pub id: Name,
    /// The name for people; without it, the id.
    pub name: Option<String>,
    /// The supervisor who leads it. They see the members of their teams and the queues in their `supervises`, and no others.
    pub lead: Option<Name>,
}

/// A role that has only the listed permissions. Everybody can take courses and see their own shifts and reviews.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CustomRole {
    /// Its id.
    pub id: Name,
    /// The name for people; without it, the id.
    pub name: Option<String>,
    /// What it allows.
    #[serde(default)]
    pub permissions: Vec<Permission>,
}

impl Agent {
    /// What this person may do: the permissions of their custom role, or else of their preset. An unknown role has none.
    #[must_use]
    pub fn permissions(&self, roles: &[CustomRole]) -> Permissions {
        let Some(id) = &self.custom_role else { return Permissions::of_preset(self.role) };
        let role = roles.iter().find(|role| role.id == *id);
        Permissions::of(role.map_or(&[], |role| &role.permissions))
    }
}

impl Config {
    /// The highest preset that this person has in any area, which is their role for the call core.
    #[must_use]
    pub fn role_of(&self, person: &Agent) -> Role {
        person.permissions(&self.custom_role).highest_role()
    }

    /// Whether this person has a permission.
    #[must_use]
    pub fn allows(&self, person: &Agent, permission: Permission) -> bool {
        person.permissions(&self.custom_role).has(permission)
    }
}

tandem_center::diagnostics! {
    sso_identity_invalid(): "write an identity as ISSUER#SUBJECT", "单点登录身份的格式为 颁发者#主体标识";
    sso_identity_taken(name): "{name} already has this identity", "{name} 已使用此身份";
    sso_identity_with_password(): "a person with a single sign-on identity cannot have a password", "使用单点登录的人员不能设置密码";
}

impl Checker<'_> {
    pub(super) fn check_identities(&mut self, config: &Config) {
        let mut owners = std::collections::BTreeMap::new();
        for (at, person) in config.agent.iter().enumerate() {
            let Some(identity) = &person.identity else { continue };
            let problem = if !identity.starts_with("http") || !identity.contains('#') {
                sso_identity_invalid()
            } else if person.password.is_some() || person.password_hash.is_some() {
                // The password would still work after the provider has disabled the person.
                sso_identity_with_password()
            } else if let Some(owner) = owners.insert(identity, &person.id) {
                sso_identity_taken(owner)
            } else {
                continue;
            };
            self.note(("agent", Some(at), "identity"), problem);
        }
    }

    pub(super) fn check_staff(&mut self, config: &Config) {
        self.unique("team", "id", config.team.iter().map(|team| team.id.to_string()));
        self.unique("custom_role", "id", config.custom_role.iter().map(|role| role.id.to_string()));
        for (at, team) in config.team.iter().enumerate() {
            let Some(lead) = &team.lead else { continue };
            let problem = match config.agent.iter().find(|person| person.id == *lead) {
                None => messages::config_agent_unknown(lead),
                Some(person) if config.role_of(person) < Role::Supervisor => {
                    messages::team_lead_not_supervisor(lead)
                }
                Some(_) => continue,
            };
            self.note(("team", Some(at), "lead"), problem);
        }
        for (at, person) in config.agent.iter().enumerate() {
            let is_unknown = |team: &&Name| config.team.iter().all(|known| known.id != **team);
            if let Some(team) = person.team.as_ref().filter(is_unknown) {
                self.note(("agent", Some(at), "team"), messages::config_team_unknown(team));
            }
            if person.scope == Some(SupervisorScope::Everybody) && !person.supervises.is_empty() {
                let problem = messages::scope_contradicts_queues(&person.id);
                self.note(("agent", Some(at), "scope"), problem);
            }
            let Some(role) = &person.custom_role else { continue };
            if config.custom_role.iter().all(|known| known.id != *role) {
                self.note(("agent", Some(at), "custom_role"), messages::config_role_unknown(role));
            } else if !person.queues.is_empty() && !config.allows(person, USE_PHONE) {
                self.note(("agent", Some(at), "queues"), messages::role_takes_no_calls(role));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    const ROLE: &str = "[[custom_role]]\nid = 'qa'\npermissions = ['read-calls', 'read-reports']\n";

    #[test]
    fn what_teams_and_roles_name_must_exist_and_fit() {
        let text = format!(
            "{ROLE}[[queue]]\nid = 'q'\n[[team]]\nid = 'day'\nlead = 'ana'\n[[team]]\nid = 'night'\nlead = 'nobody'\n\
             [[agent]]\nid = 'ana'\nteam = 'late'\n[[agent]]\nid = 'bo'\ncustom_role = 'boss'\n\
             [[agent]]\nid = 'cy'\ncustom_role = 'qa'\nqueues = ['q']\n"
        );
        let problems = Config::parse(&text, Path::new("test.toml")).unwrap_err().to_string();
        let expected = [
            "ana is no supervisor",
            "no agent nobody",
            "no team late",
            "no custom role boss",
            "role qa takes no",
        ];
        assert_eq!(expected.map(|words| problems.contains(words)), [true; 5], "{problems}");
    }
}
