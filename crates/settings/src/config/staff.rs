//! Teams, and roles that administrators put together from permissions.
//!
//! The product is divided into areas. A preset role is the same in all of them. A custom role has, in each area, the preset
//! that its permissions give it there, so features know only the four presets.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::check::Whole;
use super::entries::{Agent, Role};
use super::rights::SupervisorScope;
use super::types::Name;
use super::{Config, messages};

/// The area of the phone and the live floor.
pub const PHONE: &str = "phone";

/// The area of what belongs to no feature: the configuration, the cluster, and lists of colleagues and queues.
pub const SYSTEM: &str = "system";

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

/// Something that a custom role allows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Permission {
    /// Take and make calls, and see one's own.
    TakeCalls,
    /// See the live floor, listen in, and change agents' states.
    SuperviseCalls,
    /// See and export other people's calls, and play their recordings.
    ReadCalls,
    /// Delete recordings, and see who has played them.
    DeleteRecordings,
    /// Answer chats and mail.
    AnswerConversations,
    /// Act on other people's conversations, and change the inbox's settings.
    ManageConversations,
    /// Find, create and edit customers.
    EditCustomers,
    /// Import, export and merge customers.
    ManageCustomers,
    /// Erase customers, conversations and work orders, and export a person's data.
    EraseData,
    /// Open and look up work orders.
    OpenOrders,
    /// Review, dispatch, approve, import and export work orders.
    ManageOrders,
    /// Work in campaigns, and take sales orders.
    WorkInCampaigns,
    /// Plan campaigns, and edit products and segments.
    ManageCampaigns,
    /// Have an agent's rights in knowledge libraries.
    WriteKnowledge,
    /// Have a supervisor's rights in knowledge libraries.
    PublishKnowledge,
    /// Set up courses and exams, and mark them.
    ManageTraining,
    /// Review contacts, and edit score cards and inspection rules. It includes `read-calls`.
    ReviewQuality,
    /// Plan shifts, and see attendance.
    PlanShifts,
    /// Read, save and mail reports and appraisals.
    ReadReports,
    /// See alarms, trunks and nodes.
    WatchSystem,
    /// Change the configuration, which includes roles, and the cluster.
    Administer,
}

impl Permission {
    /// All of them.
    pub const ALL: [Self; 21] = [
        Self::TakeCalls,
        Self::SuperviseCalls,
        Self::ReadCalls,
        Self::DeleteRecordings,
        Self::AnswerConversations,
        Self::ManageConversations,
        Self::EditCustomers,
        Self::ManageCustomers,
        Self::EraseData,
        Self::OpenOrders,
        Self::ManageOrders,
        Self::WorkInCampaigns,
        Self::ManageCampaigns,
        Self::WriteKnowledge,
        Self::PublishKnowledge,
        Self::ManageTraining,
        Self::ReviewQuality,
        Self::PlanShifts,
        Self::ReadReports,
        Self::WatchSystem,
        Self::Administer,
    ];

    /// The areas in which it gives a preset role. Most are named after a feature.
    fn grants(self) -> (&'static [&'static str], Role) {
        use Role::{Administrator, Agent, Supervisor};
        match self {
            Self::TakeCalls => (&[PHONE, "calls"], Agent),
            Self::SuperviseCalls => (&[PHONE], Supervisor),
            Self::ReadCalls => (&["calls"], Supervisor),
            Self::DeleteRecordings => (&["calls"], Administrator),
            // Conversations are routed to people who are signed in.
            Self::AnswerConversations => (&["conversations", PHONE], Agent),
            Self::ManageConversations => (&["conversations"], Supervisor),
            Self::EditCustomers => (&["customers"], Agent),
            Self::ManageCustomers => (&["customers"], Supervisor),
            Self::EraseData => (&["customers", "conversations", "work-orders"], Administrator),
            Self::OpenOrders => (&["work-orders"], Agent),
            Self::ManageOrders => (&["work-orders"], Supervisor),
            Self::WorkInCampaigns => (&["campaigns", PHONE], Agent),
            Self::ManageCampaigns => (&["campaigns"], Supervisor),
            Self::WriteKnowledge => (&["knowledge"], Agent),
            Self::PublishKnowledge => (&["knowledge"], Supervisor),
            Self::ManageTraining => (&["training"], Supervisor),
            Self::ReviewQuality => (&["quality", "calls"], Supervisor),
            Self::PlanShifts => (&["workforce"], Supervisor),
            Self::ReadReports => (&["reports"], Supervisor),
            Self::WatchSystem => (&[SYSTEM], Supervisor),
            Self::Administer => (&[SYSTEM], Administrator),
        }
    }

    /// The preset that these permissions give in each of their areas.
    #[must_use]
    pub fn presets(permissions: &[Self]) -> BTreeMap<&'static str, Role> {
        let mut presets = BTreeMap::new();
        for (areas, role) in permissions.iter().map(|permission| permission.grants()) {
            // Every page needs the names of queues and colleagues.
            for (area, role) in
                areas.iter().map(|area| (*area, role)).chain([(SYSTEM, Role::Agent)])
            {
                let held = presets.entry(area).or_insert(role);
                *held = role.max(*held);
            }
        }
        presets
    }
}

impl CustomRole {
    /// Its preset in each area. In the others it is a handler.
    #[must_use]
    pub fn presets(&self) -> BTreeMap<&'static str, Role> {
        Permission::presets(&self.permissions)
    }
}

impl Config {
    /// This person's custom role, if they have one.
    #[must_use]
    pub fn custom_role_of(&self, person: &Agent) -> Option<&CustomRole> {
        self.custom_role.iter().find(|role| Some(&role.id) == person.custom_role.as_ref())
    }

    /// The highest preset that this person has in any area, which is their role for the call core.
    #[must_use]
    pub fn role_of(&self, person: &Agent) -> Role {
        let highest = |role: &CustomRole| role.presets().into_values().max();
        self.custom_role_of(person)
            .map_or(person.role, |role| highest(role).unwrap_or(Role::Handler))
    }

    /// Whether this person has at least this preset in an area.
    #[must_use]
    pub fn allows(&self, person: &Agent, area: &str, least: Role) -> bool {
        let preset = |role: &CustomRole| role.presets().get(area).copied().unwrap_or(Role::Handler);
        self.custom_role_of(person).map_or(person.role, preset) >= least
    }
}

impl Whole<'_> {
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
            if config.custom_role_of(person).is_none() {
                self.note(("agent", Some(at), "custom_role"), messages::config_role_unknown(role));
            } else if !person.queues.is_empty() && !config.allows(person, PHONE, Role::Agent) {
                self.note(("agent", Some(at), "queues"), messages::role_takes_no_calls(role));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    const ROLE: &str =
        "[[custom_role]]\nid = 'qa'\npermissions = ['review-quality', 'open-orders']\n";

    #[test]
    fn the_list_of_permissions_is_complete() {
        let schema = schemars::schema_for!(Permission);
        assert_eq!(schema.as_value()["oneOf"].as_array().unwrap().len(), Permission::ALL.len());
    }

    #[test]
    fn a_custom_role_has_a_preset_in_each_area_and_the_highest_for_the_call_core() {
        let text =
            format!("{ROLE}[[agent]]\nid = 'quinn'\nrole = 'administrator'\ncustom_role = 'qa'\n");
        let config = Config::parse(&text, Path::new("test.toml")).unwrap();
        let presets = Vec::from_iter(config.custom_role[0].presets());
        let (agent, supervisor) = (Role::Agent, Role::Supervisor);
        let expected = [
            ("calls", supervisor),
            ("quality", supervisor),
            (SYSTEM, agent),
            ("work-orders", agent),
        ];
        assert_eq!(presets, expected);
        assert_eq!(config.role_of(&config.agent[0]), supervisor);
    }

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
