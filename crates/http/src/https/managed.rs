//! Makes this node serve HTTPS as an administrator has set it up, unless its file has `[https]`.
//!
//! The node keeps a copy on its disk, so that it serves HTTPS from its first request on, even with damaged rows. If it cannot
//! open a key, as after a restore, it serves a stand-in: browsers then warn, but an administrator can still get in.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::{Arc, Weak};
use std::time::Duration;

use anyhow::Context as _;
use serde::{Deserialize, Serialize};
use tandem_node::certificate::Shown;
use tandem_node::certificate::constraints::Permitted;
use tandem_node::certificate::setup::{KeyedCertificate, SEALED_FROM, Setup, SetupChange, Source};
use tandem_node::node::Node;
use tandem_settings::clock::unix_ms;
use tokio::sync::Mutex;

use super::authority::{Constraints, host_of, issue, new_root};
use super::port_80::Port80;
use super::renewal::is_due;
use super::sealing::Seals;
use super::shared::{Office, write};
use super::{authority, ordering, upkeep};

/// How soon a node follows a change that was made at another.
pub(super) const POLL_EVERY: Duration = Duration::from_secs(1);

const KEY_LOST: &str = "the private key was sealed under a secret that this node lacks, so browsers may warn. \
    Set the certificate up again, or give the former secret as [cluster] other_secret_file";
const FORMER_ROOT: &str = "computers may still trust the centre's former root, which can sign for any site and whose \
    key is in older backups. Remove it from them, and confirm that under Admin, HTTPS";

/// HTTPS as an administrator has set it up.
#[derive(Debug)]
pub struct Managed {
    pub(super) office: Arc<Office>,
    file: PathBuf,
    own_names: BTreeSet<String>,
    seals: Seals,
    state: Mutex<State>,
}

#[derive(Debug, Default)]
struct State {
    saved: Saved,
    port_80: Option<Port80>,
    problem: Option<String>,
}

#[derive(Debug, Default, Serialize, Deserialize)]
struct Saved {
    setup: Setup,
    /// It stays the same over a restart, because a browser's exception is for one certificate.
    served: Option<KeyedCertificate>,
    /// Whether nobody trusts `served`, because the right key could not be opened.
    #[serde(default)]
    is_stand_in: bool,
}

impl Saved {
    fn serve(&self, shown: &Shown) -> anyhow::Result<()> {
        match &self.served {
            Some(served) => shown.show(served.identity()?),
            None => shown.clear(),
        }
        shown.require(self.setup.required);
        Ok(())
    }
}

impl Managed {
    /// Serves the saved certificate, and follows the setup while the node runs. None if the file has `[https]`.
    pub fn start(node: &Arc<Node>, office: Arc<Office>) -> Option<Arc<Self>> {
        if node.config.https.is_on() {
            return None;
        }
        let file = node.config.node.data.join("certificates").join("setup.json");
        // A missing or damaged copy is made again from the row.
        let saved = std::fs::read(&file).ok();
        let saved = saved.and_then(|bytes| serde_json::from_slice::<Saved>(&bytes).ok());
        let saved = saved.filter(|saved| saved.serve(&node.https).is_ok()).unwrap_or_default();
        let managed = Arc::new(Self {
            office,
            file,
            own_names: authority::names_of(&node.config),
            seals: Seals::of(&node.config),
            state: Mutex::new(State { saved, ..State::default() }),
        });
        tokio::spawn(Arc::clone(&managed).follow(Arc::downgrade(node)));
        tokio::spawn(Arc::clone(&managed).keep_keys_safe(Arc::downgrade(node)));
        tokio::spawn(ordering::run(Arc::clone(&managed), Arc::downgrade(node)));
        Some(managed)
    }

    /// The setup in force at this node, and what keeps the node from following it.
    pub(super) async fn current(&self) -> (Setup, Option<String>) {
        let state = self.state.lock().await;
        (state.saved.setup.clone(), state.problem.clone())
    }

    async fn follow(self: Arc<Self>, node: Weak<Node>) {
        while let Some(node) = node.upgrade() {
            self.refresh(&node).await;
            drop(node);
            tokio::time::sleep(POLL_EVERY).await;
        }
    }

    async fn keep_keys_safe(self: Arc<Self>, node: Weak<Node>) {
        while let Some(node) = node.upgrade() {
            let has_keys = self.current().await.0.keys().next().is_some();
            if has_keys
                && node.is_job_leader()
                && let Err(error) = self.secure_keys(&node).await
            {
                tracing::warn!("the keys of HTTPS are not sealed yet: {error:#}");
            }
            drop(node);
            tokio::time::sleep(POLL_EVERY).await;
        }
    }

    /// Commits what [`upkeep`] finds, and returns the row as it is then.
    pub(super) async fn secure_keys(&self, node: &Node) -> anyhow::Result<Setup> {
        let mut setup = node.ask(Setup::read).await?.unwrap_or_default();
        // A row has at most two keys.
        for _ in 0..2 {
            if node.version() >= SEALED_FROM
                && let Some(change) = upkeep::due(&setup, &self.seals, &self.node_names(node))?
            {
                node.execute::<Setup>(&change).await?;
                setup = node.ask(Setup::read).await?.unwrap_or_default();
            }
        }
        Ok(setup)
    }

    /// This node's names, and those under which the members' APIs are reached.
    fn node_names(&self, node: &Node) -> BTreeSet<String> {
        let members = node.replica.addresses();
        let hosts = members.values().filter_map(|at| host_of(&at.place.http.as_ref()?.host()));
        let is_usable = |host: &String| !matches!(host.as_str(), "0.0.0.0" | "::");
        self.own_names.iter().cloned().chain(hosts.filter(is_usable)).collect()
    }

    /// The form in which a key is proposed. Older builds cannot open a sealed one.
    pub(super) fn stored(
        &self,
        node: &Node,
        clear: KeyedCertificate,
    ) -> anyhow::Result<KeyedCertificate> {
        if node.version() >= SEALED_FROM { self.seals.seal(clear) } else { Ok(clear) }
    }

    /// Keeps the present authority if it can sign for these names, because people have installed it.
    pub(super) fn use_authority(
        &self,
        node: &Node,
        setup: Setup,
        names: Vec<String>,
    ) -> anyhow::Result<SetupChange> {
        if let Some(root) = setup.root.filter(|root| self.seals.open(root).is_some()) {
            let permitted = Permitted::by(&root.certificate);
            if names.iter().all(|name| permitted.includes(name)) {
                return Ok(SetupChange::UseAuthority(names, root));
            }
        }
        let all = names.iter().cloned().chain(self.node_names(node)).collect();
        Ok(SetupChange::NewAuthority(
            names,
            self.seals.seal(new_root(&all, Constraints::Critical)?)?,
        ))
    }

    /// Whether the certificate in use needs a key that this node cannot open.
    pub(super) fn has_lost_key(&self, setup: &Setup) -> bool {
        let needed = setup.source.as_ref().and_then(|source| match source {
            Source::Authority(_) => setup.root.as_ref(),
            Source::Upload(given) | Source::Acme(_, given) => Some(given),
        });
        needed.is_some_and(|stored| self.seals.open(stored).is_none())
    }

    /// Reads the row and acts on it. While it cannot be read, the copy stays in force.
    pub(super) async fn refresh(&self, node: &Node) {
        let mut state = self.state.lock().await;
        let setup = node.records.ask(Setup::read).await.ok().flatten();
        let setup = setup.unwrap_or_else(|| state.saved.setup.clone());
        let applied = self.apply(&node.https, &mut state.saved, setup);
        let listening = self.listen(node, &mut state);
        let problem = applied.and(listening).err().map(|error| format!("{error:#}"));
        if problem.is_some() && problem != state.problem {
            tracing::error!(problem, "this node cannot follow the HTTPS setup");
        }
        state.problem = problem;
        let setup = &state.saved.setup;
        let needs = self.has_lost_key(setup).then_some(KEY_LOST);
        let needs = needs.or(setup.former_root.as_ref().map(|_| FORMER_ROOT));
        node.https.set_needs(needs.map(str::to_owned));
    }

    /// The certificate that the setup asks for. None if its key cannot be opened.
    fn wanted(
        &self,
        shown: &Shown,
        saved: &Saved,
        (setup, source): (&Setup, &Source),
    ) -> anyhow::Result<Option<KeyedCertificate>> {
        let present = saved.served.clone().filter(|_| !saved.is_stand_in);
        let chosen = match source {
            Source::Authority(chosen) => chosen,
            Source::Upload(given) | Source::Acme(_, given) => {
                let present = present.filter(|present| present.certificate == given.certificate);
                return Ok(present.or_else(|| self.seals.open(given)));
            }
        };
        let root = setup.root.as_ref().context("there is no root")?;
        // One name outside the constraints would make the whole certificate invalid.
        let permitted = Permitted::by(&root.certificate);
        let own = self.own_names.iter().filter(|name| !chosen.contains(name));
        let names = chosen.iter().chain(own).filter(|name| permitted.includes(name));
        let names = Vec::from_iter(names.cloned());
        let before = &saved.setup;
        let is_same = setup.source == before.source && trusted_root(setup) == trusted_root(before);
        // The former root cannot issue one for further names.
        let is_former = trusted_root(setup) != Some(root.certificate.as_str());
        let needed: &[String] = if is_former { &[] } else { &names };
        if is_same && present.is_some() && !is_due(shown, needed, unix_ms()) {
            return Ok(present);
        }
        Ok(self.seals.open(root).map(|root| issue(&root, names)).transpose()?)
    }

    fn stand_in(&self, saved: &Saved, source: &Source) -> anyhow::Result<KeyedCertificate> {
        if let Some(present) = saved.served.clone().filter(|_| saved.is_stand_in) {
            return Ok(present);
        }
        let chosen: &[String] = match source {
            Source::Authority(chosen) => chosen,
            Source::Acme(order, _) => &order.names,
            Source::Upload(_) => &[],
        };
        let names = BTreeSet::from_iter(chosen.iter().chain(&self.own_names).cloned());
        Ok(issue(&new_root(&names, Constraints::Critical)?, Vec::from_iter(names))?)
    }

    fn apply(&self, shown: &Shown, saved: &mut Saved, setup: Setup) -> anyhow::Result<()> {
        let (served, is_stand_in) = match &setup.source {
            None => (None, false),
            Some(source) => match self.wanted(shown, saved, (&setup, source))? {
                Some(wanted) => (Some(wanted), false),
                None => (Some(self.stand_in(saved, source)?), true),
            },
        };
        if setup == saved.setup && served == saved.served {
            return Ok(());
        }
        let new = Saved { setup, served, is_stand_in };
        new.serve(shown)?;
        *saved = new;
        write(&self.file, &*saved)
            .with_context(|| format!("{} cannot be written", self.file.display()))
    }

    /// Port 80 is open only while ACME needs it.
    fn listen(&self, node: &Node, state: &mut State) -> anyhow::Result<()> {
        if state.saved.setup.order().is_none() {
            state.port_80 = None;
            return Ok(());
        }
        self.office.follow_members(&node.replica.addresses());
        if state.port_80.is_none() {
            state.port_80 = Port80::open(node.config.http.listen, Arc::clone(&self.office))
                .with_context(|| format!("node {} cannot listen on port 80", node.id.0))?;
        }
        Ok(())
    }
}

/// The root that people's computers are expected to trust now, as PEM.
pub(super) fn trusted_root(setup: &Setup) -> Option<&str> {
    let former = setup.former_root.as_ref().filter(|former| former.is_served);
    let former = former.map(|former| former.certificate.as_str());
    former.or(setup.root.as_ref().map(|root| root.certificate.as_str()))
}
