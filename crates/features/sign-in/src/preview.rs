//! What a change of the configuration would do to signing in.

use std::collections::BTreeSet;

use tandem_center::diagnostic::Diagnostic;
use tandem_center::objects::{ObjectKey, PERSON};
use tandem_host::configuration::{ProposedChange, listed};
use tandem_settings::config::Config;
use tandem_settings::config::entries::Role;
use tandem_settings::config::permissions::ADMINISTER;

use crate::settings::{IdentityProvider, SecondFactorRule};

tandem_center::diagnostics! {
    will_administer_by_group(group, provider): "Everybody in the group {group} at {provider} can sign in as an administrator.", "{provider} 中用户组 {group} 的所有成员都能以管理员身份登录。";
    will_need_second_factor(count, people): "A second factor will be required of {people} ({count} in all).", "{people}（共 {count} 人）登录时必须使用两步验证。";
}

pub(crate) fn warnings(change: &dyn ProposedChange) -> Vec<Diagnostic> {
    let (before, after) = (change.before(), change.after());
    let [old, new] = [before, after].map(administrator_groups);
    let mut found = Vec::from_iter(new.difference(&old).map(|(provider, group)| {
        let provider = change.title(&ObjectKey::new("identity_provider", provider));
        will_administer_by_group(group, provider)
    }));
    let requires = |config: &Config, role: Role| {
        config.all::<SecondFactorRule>().iter().any(|rule| rule.role == role)
    };
    let people = Vec::from_iter(after.agent.iter().filter(|person| {
        let role = after.role_of(person);
        let uses_password = !person.suspended && person.identity.is_none();
        uses_password && requires(after, role) && !requires(before, role)
    }));
    let names = listed(
        people.iter().map(|person| change.title(&ObjectKey::new(PERSON, person.id.as_str()))),
    );
    found.extend(names.map(|names| will_need_second_factor(people.len(), names)));
    found
}

/// Each with its identity provider.
fn administrator_groups(config: &Config) -> BTreeSet<(&str, &str)> {
    let roles = config.custom_role.iter().filter(|of| of.permissions.contains(&ADMINISTER));
    let roles = Vec::from_iter(roles.map(|role| Some(role.id.clone())));
    let mut found = BTreeSet::new();
    for provider in config.all::<IdentityProvider>() {
        let groups = provider.group.iter().filter(|group| {
            group.role == Some(Role::Administrator) || roles.contains(&group.custom_role)
        });
        found.extend(groups.map(|group| (provider.id.as_str(), group.name.as_str())));
    }
    found
}
