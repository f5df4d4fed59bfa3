//! Tests of the permissions of the core and of all features together.

use std::path::Path;

use tandem_campaigns::permissions::WORK_IN_CAMPAIGNS;
use tandem_conversations::permissions::ANSWER_CONVERSATIONS;
use tandem_customers::permissions::{EDIT_CUSTOMERS, ERASE_DATA};
use tandem_knowledge::permissions::{ADMINISTER_KNOWLEDGE, WRITE_KNOWLEDGE};
use tandem_settings::config::Config;
use tandem_settings::config::entries::Role;
use tandem_settings::config::permissions::{
    ADMINISTER, DELETE_RECORDINGS, Permission, Permissions, READ_REPORTS, TAKE_CALLS,
};
use tandem_work_orders::permissions::{MANAGE_ORDERS, OPEN_ORDERS};

fn held(set: Permissions) -> Vec<Permission> {
    Permission::all().filter(|permission| set.has(*permission)).collect()
}

#[test]
fn roles_and_keys_can_name_the_listed_permissions_and_no_others() {
    let schema = schemars::schema_for!(Permission);
    assert_eq!(schema.as_value()["oneOf"].as_array().unwrap().len(), Permission::all().count());
    assert!(serde_json::from_str::<Permission>("\"administer-knowledge\"").is_err());
    assert!(!Permissions::of(&Vec::from_iter(Permission::all())).has(ADMINISTER_KNOWLEDGE));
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
            TAKE_CALLS,
            ANSWER_CONVERSATIONS,
            EDIT_CUSTOMERS,
            OPEN_ORDERS,
            WORK_IN_CAMPAIGNS,
            WRITE_KNOWLEDGE
        ]
    );
    let lacking = Permission::all().filter(|of| !supervisor.contains(of));
    assert_eq!(Vec::from_iter(lacking), [DELETE_RECORDINGS, ERASE_DATA, ADMINISTER]);
    assert_eq!(administrator, Vec::from_iter(Permission::all()));
}

#[test]
fn a_key_has_only_what_its_scopes_and_its_owner_both_have() {
    let scopes = Permissions::of(&[MANAGE_ORDERS, READ_REPORTS]);
    let key = scopes.intersection(Permissions::of_preset(Role::Agent));
    assert_eq!(held(key), [OPEN_ORDERS]);
}

#[test]
fn a_custom_role_has_a_preset_in_each_area_and_the_highest_for_the_call_core() {
    let text = "[[custom_role]]\nid = 'qa'\npermissions = ['review-quality', 'open-orders']\n[[agent]]\nid = 'quinn'\nrole = 'administrator'\ncustom_role = 'qa'\n";
    let config = Config::parse(text, Path::new("test.toml")).unwrap();
    let granted = config.agent[0].permissions(&config.custom_role);
    let presets = Vec::from_iter(granted.areas().map(|(area, role)| (area.name, role)));
    let (agent, supervisor) = (Role::Agent, Role::Supervisor);
    let expected =
        [("calls", supervisor), ("work-orders", agent), ("quality", supervisor), ("system", agent)];
    assert_eq!(presets, expected);
    assert_eq!(config.role_of(&config.agent[0]), supervisor);
}
