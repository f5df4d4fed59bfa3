//! A person's role, custom role and teams, all from the same revision of the configuration.
//!
//! Rights follow a change at the log index that commits it, even on a node that cannot use the rest of the configuration.
//! Somebody whose rights are unknown is refused.

use std::collections::BTreeMap;
use std::sync::{Arc, PoisonError, Weak};

use tandem_center::publication::Published;
use tandem_center::{AgentId, Directory, Index};
use tandem_host::Host;
use tandem_protocol::error::{ErrorBody, Unavailable};
use tandem_protocol::token::Claims;
use tandem_protocol::words::Role;
use tandem_settings::config::permissions::{ADMINISTER, Permissions};
use tandem_settings::config::rights::{PersonRights, Rights};
use tokio::sync::Mutex;

use crate::auth::principal::Principal;
use crate::backend::{Freshness, read};
use crate::state::Api;

tandem_protocol::errors! {
    account_suspended(person): NotLoggedIn, "the account of {person} is suspended: ask an administrator", "{person} 的账号已停用，请联系管理员";
    rights_unknown(person): Unavailable, "this node's configuration does not say what {person} may do: use another node, or give all nodes the same file", "本节点的配置中没有 {person} 的权限：请换一个节点，或让所有节点使用相同的配置文件";
}

/// The rights of the latest revision that was asked for. One request reads them while the others wait.
#[derive(Debug, Default)]
pub struct Grants {
    latest: Mutex<Option<(Published, Arc<Rights>)>>,
    supervisors: std::sync::Mutex<Supervisors>,
}

/// The supervisors who were seen under one directory and its rights. Finding a scope takes a pass over all people.
#[derive(Debug, Default)]
struct Supervisors {
    under: (Weak<Rights>, Weak<Directory>),
    known: BTreeMap<String, Principal>,
}

/// Everybody's rights, with the directory of the same log index.
struct Granted {
    /// 0: the nodes' files are in force.
    revision: Index,
    rights: Arc<Rights>,
    directory: Arc<Directory>,
}

impl Grants {
    fn principal(&self, who: Claims, rights: &PersonRights, granted: &Granted) -> Principal {
        if !matches!(who.role, Role::Supervisor | Role::Administrator) {
            return Principal::new(who, Some(rights), &granted.directory);
        }
        let under = (Arc::downgrade(&granted.rights), Arc::downgrade(&granted.directory));
        let mut cached = self.supervisors.lock().unwrap_or_else(PoisonError::into_inner);
        if !cached.under.0.ptr_eq(&under.0) || !cached.under.1.ptr_eq(&under.1) {
            *cached = Supervisors { under, known: BTreeMap::new() };
        }
        if let Some(known) = cached.known.get(&who.agent).filter(|of| of.claims.role == who.role) {
            return known.in_session(who);
        }
        let principal = Principal::new(who, Some(rights), &granted.directory);
        cached.known.insert(principal.agent.clone(), principal.clone());
        principal
    }

    async fn latest(&self, node: Arc<dyn Host>) -> Result<Granted, Unavailable> {
        let mut cached = self.latest.lock().await;
        let (published, directory) =
            node.read(|center| (center.published().clone(), Arc::clone(center.directory())));
        let revision = published.revision;
        // The files always have revision 0, but the objects may have changed between two returns to them.
        let is_current = |of: &Published| {
            of.revision == revision && Arc::ptr_eq(&of.objects, &published.objects)
        };
        if let Some((_, rights)) = cached.as_ref().filter(|(of, _)| is_current(of)) {
            return Ok(Granted { revision, rights: Arc::clone(rights), directory });
        }
        let read = tokio::task::spawn_blocking(move || {
            let rights = node.rights_under(&published);
            (published, rights)
        });
        let rights = Arc::clone(&cached.insert(read.await.map_err(|_| Unavailable::Stopping)?).1);
        Ok(Granted { revision, rights, directory })
    }
}

/// The permissions and the scope of somebody whose claims have the directory's role.
pub async fn principal(api: &Api, who: Claims) -> Result<Principal, ErrorBody> {
    let Some(node) = api.backend.running().filter(|_| who.role != Role::Service) else {
        let directory =
            read(&*api.backend, Freshness::Local, |center| Arc::clone(center.directory()));
        return Ok(Principal::new(who, None, &*directory.await?));
    };
    let granted = api.grants.latest(node).await?;
    // The other nodes' files are unknown to a witness, but it must be possible to operate it.
    if granted.revision == 0 && !api.backend.serves_desks() {
        let to_operate = Permissions::of(&[ADMINISTER]);
        return Ok(Principal::new(who, None, &granted.directory).limited_to(to_operate));
    }
    let rights = granted.rights.people.get(&who.agent).ok_or_else(|| rights_unknown(&who.agent))?;
    if rights.is_suspended {
        Err(account_suspended(&who.agent))
    } else {
        Ok(api.grants.principal(who, rights, &granted))
    }
}

async fn all(api: &Api) -> Result<Arc<Rights>, Unavailable> {
    match api.backend.running() {
        Some(node) => Ok(api.grants.latest(node).await?.rights),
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
pub async fn login_of(api: &Api, id: &str) -> Option<String> {
    all(api).await.ok()?.people.get(id)?.login.clone()
}

/// Refuses somebody who is suspended.
pub async fn require_active(api: &Api, id: &str) -> Result<(), ErrorBody> {
    match all(api).await?.people.get(id).filter(|person| person.is_suspended) {
        Some(person) => Err(account_suspended(person.login.as_deref().unwrap_or(id))),
        None => Ok(()),
    }
}
