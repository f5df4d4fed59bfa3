//! Puts what is published into force on this node.
//!
//! If the node cannot use it, the previous configuration stays in force.

use std::sync::{Arc, PoisonError};
use std::time::Duration;

use tandem_center::publication::Published;
use tandem_center::{Directory, Index};
use tandem_settings::config::rights::Rights;
use tandem_settings::config::{Config, published};

use super::{InForce, own_flows, paces};
use crate::node::Node;

/// Exists in the data directory while a published configuration is in force, so that `tandem check` can say so.
const MARK: &str = "configuration-is-published";

/// How long a call waits for this node to read a change. Only an import of many thousand people takes that long.
const LOAD_WAIT_MAX: Duration = Duration::from_secs(2);

const PUBLISHED: &str = "a published configuration is in force, so the file's people, queues, numbers, trunks and \
                         call limits have no effect. Change them at the desk";

/// A warning for somebody who is editing this node's file.
pub fn file_is_overridden(config: &Config) -> Option<&'static str> {
    config.node.data.join(MARK).exists().then_some(PUBLISHED)
}

fn note_source(config: &Config, revision: Index) {
    let mark = config.node.data.join(MARK);
    let (noted, message) = match revision {
        0 => (std::fs::remove_file(mark), "the configuration in the node's file is in force"),
        _ => (std::fs::write(mark, ""), PUBLISHED),
    };
    tracing::info!(revision, "{message}");
    if let Err(error) = noted {
        tracing::warn!(%error, "`tandem check` will not know which configuration is in force");
    }
}

impl Node {
    /// The configuration in force.
    pub fn in_force(&self) -> Arc<InForce> {
        Arc::clone(&self.in_force.read().unwrap_or_else(PoisonError::into_inner))
    }

    /// The same, unless this node has yet to read a newer revision, or cannot.
    pub(crate) fn current_in_force(&self) -> Option<Arc<InForce>> {
        let revision = self.replica.read_local(|machine| machine.center().published().revision);
        Some(self.in_force()).filter(|in_force| in_force.revision == revision)
    }

    /// Everybody's rights under what is published, even if this node cannot use the rest of it. May block while it is read.
    pub fn rights_under(&self, published: &Published) -> Arc<Rights> {
        if published.is_none() {
            return Arc::new(Rights::of_file(&self.config, &published.objects));
        }
        match self.newest_in_force() {
            of if of.revision == published.revision => {
                Arc::clone(of.rights.get_or_init(|| Arc::new(Rights::of(&of.config))))
            }
            _ => Arc::new(Rights::of_text(&published::text_of(published))),
        }
    }

    /// Waits until this node has read the changes that it has applied. The call core routes by a change from its log index on,
    /// so a call may be sent to a trunk whose address is not known here yet.
    pub(crate) async fn wait_for_applied_changes(&self) {
        let applied = || self.replica.read_local(|machine| machine.center().published().revision);
        let mut loaded = self.loaded.subscribe();
        let read = loaded.wait_for(|revision| *revision == applied());
        if tokio::time::timeout(LOAD_WAIT_MAX, read).await.is_err() {
            tracing::warn!(
                "a call goes on with the previous configuration, because the new one is still being read"
            );
        }
    }

    /// Checks for a newly published configuration, and puts it into force on this node.
    pub fn follow_published(self: &Arc<Self>) {
        let revision = self.replica.read_local(|machine| machine.center().published().revision);
        let is_read = revision == self.in_force().revision && revision == *self.loaded.borrow();
        if !is_read && !self.is_witness() {
            let node = Arc::clone(self);
            tokio::task::spawn_blocking(move || node.newest_in_force());
        }
    }

    /// The configuration with all that this node has applied, unless it cannot use that. May block while it is read.
    pub fn newest_in_force(&self) -> Arc<InForce> {
        let before = self.in_force();
        if !self.is_witness() {
            self.load_published();
        }
        let now = self.in_force();
        // A change set brings its directory. Before the first one that this process reads, its file may have changed.
        let is_complete = !before.objects.is_empty() && !now.objects.is_empty();
        if now.revision != before.revision && !is_complete && self.replica.status().role.leading {
            self.configure();
        }
        now
    }

    /// Puts the latest published configuration into force on this node. Blocks while it is read.
    pub(crate) fn load_published(&self) {
        let _turn = self.loading.lock().unwrap_or_else(PoisonError::into_inner);
        loop {
            let held = self.replica.read_local(|machine| {
                let center = machine.center();
                (center.published().clone(), Arc::clone(center.directory()))
            });
            let revision = held.0.revision;
            if revision == self.in_force().revision {
                self.loaded.send_replace(revision);
                break;
            }
            match self.made_of(&held.0, &held.1) {
                Ok(in_force) => {
                    self.prober.follow(paces(&in_force.config));
                    let (before, in_force) = (self.in_force(), Arc::new(in_force));
                    *self.in_force.write().unwrap_or_else(PoisonError::into_inner) = in_force;
                    self.follow_tls_settings(&before.routes);
                    self.loaded.send_replace(revision);
                    note_source(&self.config, revision);
                }
                Err(error) => {
                    self.loaded.send_replace(revision);
                    let error = format!("{error:#}");
                    return tracing::error!(
                        revision,
                        error,
                        "the published configuration cannot be read"
                    );
                }
            }
        }
    }

    fn made_of(&self, published: &Published, held: &Directory) -> anyhow::Result<InForce> {
        let revision = published.revision;
        let before = self.in_force();
        let names = Arc::clone(before.routes.names());
        if revision == 0 {
            let flows = own_flows(&self.own_files().directory);
            return InForce::new((revision, names), self.config.clone(), flows, &self.metrics);
        }
        let (read, objects) = if published.has_objects_in_force() {
            let objects = Arc::clone(&published.objects);
            (before.config.with_objects(&before.objects, &objects, false), objects)
        } else {
            (self.config.with_held(&published.text.0), Arc::default())
        };
        let config = read.map_err(|problems| {
            let first = problems.first().map(ToString::to_string).unwrap_or_default();
            anyhow::anyhow!("{} problems, the first: {first}", problems.len())
        })?;
        Ok(InForce {
            objects,
            ..InForce::new((revision, names), config, own_flows(held), &self.metrics)?
        })
    }
}
