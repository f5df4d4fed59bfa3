//! Permissions, and the sets of them that preset roles, custom roles and API keys have.
//!
//! Within an area of the product, each permission includes the lesser ones: whoever manages orders can also open them. So a
//! set is stored as the highest level in each area. The levels are named after the preset roles, because libraries, training
//! plans and workflows name those.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::entries::Role;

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
    /// Sign in at a phone. It comes with every permission that needs one.
    #[serde(skip)]
    UsePhone,
    /// See one's own calls and recordings, and the voicemail of one's queues. It comes with taking or reading calls.
    #[serde(skip)]
    ReadOwnCalls,
    /// See the names of colleagues, queues and numbers. It comes with every other permission.
    #[serde(skip)]
    ListColleagues,
    /// Remove entries from the do-not-call list. Only administrators have it.
    #[serde(skip)]
    AdministerCampaigns,
    /// Create, delete, export and import knowledge libraries. Only administrators have it.
    #[serde(skip)]
    AdministerKnowledge,
    /// Install sample courses. Only administrators have it.
    #[serde(skip)]
    AdministerTraining,
}

/// A part of the product with its own permissions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Area {
    /// The phone and the live floor.
    Phone,
    /// Records of calls, recordings and transcripts.
    Calls,
    /// Chats, mail and faxes.
    Conversations,
    /// Customers.
    Customers,
    /// Work orders.
    WorkOrders,
    /// Campaigns, follow-up and sales.
    Campaigns,
    /// Knowledge libraries.
    Knowledge,
    /// Courses and exams.
    Training,
    /// Reviews and inspection.
    Quality,
    /// Shifts and attendance.
    Workforce,
    /// Reports and appraisals.
    Reports,
    /// The configuration, the cluster, and lists of colleagues and queues.
    System,
}

/// A set of permissions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Permissions([Role; Area::ALL.len()]);

impl Permission {
    /// Those that custom roles and API keys can name.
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

    /// Its area, and the lowest preset role that has it.
    #[must_use]
    pub const fn level(self) -> (Area, Role) {
        use Role::{Administrator, Agent, Supervisor};
        match self {
            Self::TakeCalls | Self::UsePhone => (Area::Phone, Agent),
            Self::SuperviseCalls => (Area::Phone, Supervisor),
            Self::ReadOwnCalls => (Area::Calls, Agent),
            Self::ReadCalls => (Area::Calls, Supervisor),
            Self::DeleteRecordings => (Area::Calls, Administrator),
            Self::AnswerConversations => (Area::Conversations, Agent),
            Self::ManageConversations => (Area::Conversations, Supervisor),
            Self::EditCustomers => (Area::Customers, Agent),
            Self::ManageCustomers => (Area::Customers, Supervisor),
            Self::EraseData => (Area::Customers, Administrator),
            Self::OpenOrders => (Area::WorkOrders, Agent),
            Self::ManageOrders => (Area::WorkOrders, Supervisor),
            Self::WorkInCampaigns => (Area::Campaigns, Agent),
            Self::ManageCampaigns => (Area::Campaigns, Supervisor),
            Self::AdministerCampaigns => (Area::Campaigns, Administrator),
            Self::WriteKnowledge => (Area::Knowledge, Agent),
            Self::PublishKnowledge => (Area::Knowledge, Supervisor),
            Self::AdministerKnowledge => (Area::Knowledge, Administrator),
            Self::ManageTraining => (Area::Training, Supervisor),
            Self::AdministerTraining => (Area::Training, Administrator),
            Self::ReviewQuality => (Area::Quality, Supervisor),
            Self::PlanShifts => (Area::Workforce, Supervisor),
            Self::ReadReports => (Area::Reports, Supervisor),
            Self::ListColleagues => (Area::System, Agent),
            Self::WatchSystem => (Area::System, Supervisor),
            Self::Administer => (Area::System, Administrator),
        }
    }
}

/// The other areas in which a permission gives its level.
const ALSO_IN: [(Permission, Area); 6] = [
    (Permission::TakeCalls, Area::Calls),
    // Conversations and leads are routed to people who are signed in.
    (Permission::AnswerConversations, Area::Phone),
    (Permission::WorkInCampaigns, Area::Phone),
    (Permission::EraseData, Area::Conversations),
    (Permission::EraseData, Area::WorkOrders),
    (Permission::ReviewQuality, Area::Calls),
];

impl Area {
    const ALL: [Self; 12] = [
        Self::Phone,
        Self::Calls,
        Self::Conversations,
        Self::Customers,
        Self::WorkOrders,
        Self::Campaigns,
        Self::Knowledge,
        Self::Training,
        Self::Quality,
        Self::Workforce,
        Self::Reports,
        Self::System,
    ];

    /// Its name in the API.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Phone => "phone",
            Self::Calls => "calls",
            Self::Conversations => "conversations",
            Self::Customers => "customers",
            Self::WorkOrders => "work-orders",
            Self::Campaigns => "campaigns",
            Self::Knowledge => "knowledge",
            Self::Training => "training",
            Self::Quality => "quality",
            Self::Workforce => "workforce",
            Self::Reports => "reports",
            Self::System => "system",
        }
    }
}

impl Permissions {
    /// No permission, as a handler has.
    pub const NONE: Self = Self::of_preset(Role::Handler);

    /// Those of a preset role.
    #[must_use]
    pub const fn of_preset(role: Role) -> Self {
        Self([role; Area::ALL.len()])
    }

    /// These, and those that they include.
    #[must_use]
    pub fn of(permissions: &[Permission]) -> Self {
        let mut set = Self::NONE;
        for permission in permissions {
            let (area, role) = permission.level();
            let others = ALSO_IN.iter().filter(|(of, _)| of == permission).map(|(_, area)| *area);
            let levels = others.chain([area]).map(|area| (area, role));
            for (area, role) in levels.chain([Permission::ListColleagues.level()]) {
                set.0[area as usize] = set.role_in(area).max(role);
            }
        }
        set
    }

    /// Whether the set has this permission.
    #[must_use]
    pub fn has(self, permission: Permission) -> bool {
        let (area, least) = permission.level();
        self.role_in(area) >= least
    }

    /// The permissions that both sets have.
    #[must_use]
    pub fn intersection(self, other: Self) -> Self {
        Self(Area::ALL.map(|area| self.role_in(area).min(other.role_in(area))))
    }

    /// The preset role that the set equals in one area.
    #[must_use]
    pub fn role_in(self, area: Area) -> Role {
        self.0[area as usize]
    }

    /// The highest such role.
    #[must_use]
    pub fn highest_role(self) -> Role {
        self.0.into_iter().fold(Role::Handler, Role::max)
    }

    /// Whether a scope applies to some of them. An agent sees their own work, and an administrator everybody's.
    #[must_use]
    pub fn has_scope(self) -> bool {
        self.0.contains(&Role::Supervisor)
    }

    /// The areas in which the set has a permission, with its role there.
    pub fn areas(self) -> impl Iterator<Item = (Area, Role)> {
        Area::ALL.into_iter().zip(self.0).filter(|(_, role)| *role > Role::Handler)
    }
}

#[cfg(test)]
mod tests {
    use super::Permission::*;
    use super::*;

    fn held(set: Permissions) -> Vec<Permission> {
        Permission::ALL.into_iter().filter(|permission| set.has(*permission)).collect()
    }

    #[test]
    fn roles_and_keys_can_name_the_listed_permissions_and_no_others() {
        let schema = schemars::schema_for!(Permission);
        assert_eq!(schema.as_value()["oneOf"].as_array().unwrap().len(), Permission::ALL.len());
        assert!(serde_json::from_str::<Permission>("\"administer-knowledge\"").is_err());
        assert!(!Permissions::of(&Permission::ALL).has(AdministerKnowledge));
    }

    #[test]
    fn each_preset_role_is_a_set_of_permissions() {
        let [handler, agent, supervisor, administrator] =
            [Role::Handler, Role::Agent, Role::Supervisor, Role::Administrator]
                .map(|role| held(Permissions::of_preset(role)));
        assert_eq!(handler, []);
        assert_eq!(
            agent,
            [
                TakeCalls,
                AnswerConversations,
                EditCustomers,
                OpenOrders,
                WorkInCampaigns,
                WriteKnowledge
            ]
        );
        let lacking = Permission::ALL.into_iter().filter(|of| !supervisor.contains(of));
        assert_eq!(Vec::from_iter(lacking), [DeleteRecordings, EraseData, Administer]);
        assert_eq!(administrator, Permission::ALL);
    }

    #[test]
    fn a_key_has_only_what_its_scopes_and_its_owner_both_have() {
        let scopes = Permissions::of(&[ManageOrders, ReadReports]);
        let key = scopes.intersection(Permissions::of_preset(Role::Agent));
        assert_eq!(held(key), [OpenOrders]);
    }
}
