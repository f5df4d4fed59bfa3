//! A person's role, custom role and teams, all from the same revision of the configuration.
//!
//! Rights follow a change at the log index that commits it, even on a node that cannot use the rest of the configuration.
//! Somebody whose rights are unknown is refused.

use std::sync::Arc;

use tandem_center::{AgentId, Center, Index};
use tandem_node::node::Node;
use tandem_protocol::error::{ErrorBody, Unavailable};
use tandem_protocol::token::{Claims, Grant};
use tandem_protocol::words::Role;
use tandem_settings::config::published;
use tandem_settings::config::rights::{PersonRights, Rights};
use tandem_settings::config::staff::SYSTEM;
use tokio::sync::Mutex;

use crate::shared::Api;
use crate::staff::preset;

tandem_protocol::errors! {
    account_suspended(person): NotLoggedIn, "the account of {person} is suspended: ask an administrator", "{person} 的账号已停用，请联系管理员";
    rights_unknown(person): Unavailable, "this node's configuration does not say what {person} may do: use another node, or give all nodes the same file", "本节点的配置中没有 {person} 的权限：请换一个节点，或让所有节点使用相同的配置文件";
}

/// The rights of the latest revision that was asked for. One request reads them while the others wait.
#[derive(Debug, Default)]
pub(crate) struct Grants(Mutex<Option<(Index, Arc<Rights>)>>);

impl Grants {
    async fn latest(&self, node: Arc<Node>) -> Result<(Index, Arc<Rights>), Unavailable> {
        let mut cached = self.0.lock().await;
        let published = node.replica.read_local(|machine| machine.center().published().clone());
        let revision = published.revision;
        if let Some(found) = cached.as_ref().filter(|(of, _)| *of == revision) {
            return Ok(found.clone());
        }
        let rights = if revision == 0 {
            Rights::of(&node.config)
        } else {
            let read = tokio::task::spawn_blocking(move || match node.newest_in_force() {
                in_force if in_force.revision == revision => Rights::of(&in_force.config),
                _ => Rights::of_text(&published::text_of(&published)),
            });
            read.await.map_err(|_| Unavailable::Stopping)?
        };
        Ok(cached.insert((revision, Arc::new(rights))).clone())
    }
}

/// Adds the custom role and the scope to claims that have the directory's role.
pub(crate) async fn complete(api: &Api, who: Claims) -> Result<Claims, ErrorBody> {
    let Some(node) = api.backend.running().filter(|_| who.role != Role::Service) else {
        return Ok(who);
    };
    let (revision, rights) = api.grants.latest(node).await?;
    // The other nodes' files are unknown to a witness, but it must be possible to operate it.
    if revision == 0 && !api.backend.serves_desks() {
        let grant = Grant { presets: Some([(SYSTEM, who.role)].into()), ..Grant::default() };
        return Ok(Claims { grant, ..who });
    }
    let rights = rights.people.get(&who.agent).ok_or_else(|| rights_unknown(&who.agent))?;
    if rights.is_suspended {
        Err(account_suspended(&who.agent))
    } else {
        Ok(limited_by(rights, who))
    }
}

async fn all(api: &Api) -> Result<Arc<Rights>, Unavailable> {
    match api.backend.running() {
        Some(node) => Ok(api.grants.latest(node).await?.1),
        None => Ok(Arc::default()),
    }
}

/// The id of whoever signs in with this login or mail address. A service's login is its id.
pub async fn id_of_login(api: &Api, login: &str) -> Result<Option<AgentId>, Unavailable> {
    let rights = all(api).await?;
    let id = rights.signing_in(login).or((!rights.people.contains_key(login)).then_some(login));
    Ok(id.and_then(|id| AgentId::parse(id).ok()))
}

/// A person's login, if it is not their id.
pub(crate) async fn login_of(api: &Api, id: &str) -> Option<String> {
    all(api).await.ok()?.people.get(id)?.login.clone()
}

/// Refuses somebody who is suspended.
pub async fn require_active(api: &Api, id: &str) -> Result<(), ErrorBody> {
    match all(api).await?.people.get(id).filter(|person| person.is_suspended) {
        Some(person) => Err(account_suspended(person.login.as_deref().unwrap_or(id))),
        None => Ok(()),
    }
}

/// The claims of somebody in whose name a node works.
pub(crate) fn of_person(center: &Center, id: &str, rights: &PersonRights) -> Option<Claims> {
    let role = center.directory().agents.get(&AgentId::parse(id).ok()?)?.role.into();
    Some(limited_by(rights, Claims::new(id.to_owned(), role, 0)))
}

/// The directory can be of another revision than the rights, or of other nodes' files. The lower role then counts.
fn limited_by(rights: &PersonRights, who: Claims) -> Claims {
    let lower = |role| preset(role).min(who.role);
    let presets = rights.presets.as_ref();
    let presets = presets.map(|all| all.iter().map(|(area, role)| (*area, lower(*role))).collect());
    let members = rights.members.as_ref();
    let members = members.map(|all| all.iter().filter_map(|id| AgentId::parse(id).ok()).collect());
    let role = lower(rights.role);
    Claims { role, grant: Grant { presets, members, ..Grant::default() }, ..who }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_role_and_rights_of_different_revisions_give_no_more_than_the_rights() {
        let rights = Rights::of_text(
            "custom_role = [{ id = 'privacy', permissions = ['erase-data'] }]\n\
             agent = [{ id = 'ana' }, { id = 'eve', custom_role = 'privacy' }]",
        );
        let roles = |id: &str, role| {
            let who = limited_by(&rights.people[id], Claims::new(id.to_owned(), role, 0));
            [SYSTEM, "customers"].map(|area| who.in_area(area).role)
        };
        assert_eq!(roles("ana", Role::Administrator), [Role::Agent, Role::Agent]);
        assert_eq!(roles("eve", Role::Administrator), [Role::Agent, Role::Administrator]);
        assert_eq!(roles("eve", Role::Agent), [Role::Agent, Role::Agent]);
    }
}
