//! The configuration in force as objects, whether it comes from objects, a published text or the nodes' files.

use std::collections::BTreeSet;
use std::sync::Arc;

use tandem_center::directory::differences;
use tandem_center::objects::{Object, ObjectKey, Objects, PERSON};
use tandem_center::publication::Published;
use tandem_center::{AgentId, Directory, Index};
use tandem_settings::config::types::Name;
use tandem_settings::config::{Config, Problem, objects};

use crate::in_force::{InForce, own_flows};
use crate::node::Node;

/// The configuration at one log index, with its secrets.
#[derive(Clone, Debug)]
pub struct Current {
    /// 0: the nodes' files are in force.
    pub revision: Index,
    /// Its objects, archived ones included.
    pub objects: Arc<Objects>,
    /// What this node runs with. It may be of an earlier revision.
    pub in_force: Arc<InForce>,
    /// What is replicated. Where its objects differ from `objects`, the next change set also stores that difference.
    pub(super) stored: Published,
    pub(super) directory: Arc<Directory>,
    pub(super) directory_hash: u64,
    pub(super) format_version: u8,
    /// The people who have chosen their own password.
    pub(super) own_passwords: BTreeSet<AgentId>,
    /// The text that `objects` were imported from, if they were.
    source: Option<Arc<str>>,
}

impl Current {
    pub(super) fn of(node: &Node) -> Self {
        let in_force = node.newest_in_force();
        let mut current = node.replica.read_local(|machine| {
            let (center, published) = (machine.center(), machine.center().published());
            Self {
                revision: published.revision,
                objects: Arc::clone(&published.objects),
                in_force,
                stored: published.clone(),
                directory: Arc::clone(center.directory()),
                directory_hash: center.directory_hash(),
                format_version: center.version(),
                own_passwords: center.own_passwords().cloned().collect(),
                source: (!published.has_objects_in_force()).then(|| Arc::clone(&published.text.0)),
            }
        });
        if current.revision == 0 {
            current.source = Some(node.config.to_publish().into());
        }
        if let Some(text) = &current.source {
            let flows = own_flows(&current.directory).into_iter();
            let flows = flows.map(|(name, text)| (name.to_string(), text.to_string())).collect();
            let mut objects = objects::imported(&current.stored.objects, text, &flows);
            archive_former_people(node, &current.directory, &mut objects);
            current.objects = Arc::new(objects);
        }
        current
    }

    /// Whether somebody has removed this object. One that only a return to the files has set aside does not count.
    #[must_use]
    pub fn was_removed(&self, key: &ObjectKey) -> bool {
        self.objects.get(key).is_some_and(|of| of.is_archived)
            && self.stored.objects.get(key).is_none_or(|of| of.is_archived)
    }

    pub(super) fn text(&self) -> String {
        self.source.as_deref().map_or_else(|| objects::text(&self.objects), str::to_owned)
    }

    pub(super) fn config_with(&self, objects: &Objects) -> Result<Config, Vec<Problem>> {
        self.in_force.config.with_objects(&self.in_force.objects, objects, true)
    }
}

/// Somebody who was removed from a file or a text leaves records, but no object. They get an archived one, so that a newcomer
/// cannot take their id.
fn archive_former_people(node: &Node, directory: &Directory, objects: &mut Objects) {
    let ids = node.records.connect().and_then(|db| tandem_records::people::with_records(&db));
    let ids = ids.unwrap_or_else(|error| {
        tracing::warn!(%error, "the records cannot be read, so the ids of former people are not protected from reuse");
        Vec::new()
    });
    let has_left = |id: &&String| {
        id.parse::<Name>().is_ok() && AgentId::parse(id).is_ok_and(|id| !directory.has_phone(&id))
    };
    for id in ids.iter().filter(has_left) {
        let body = objects::tidy_body(&format!("[[agent]]\nid = \"{id}\""));
        let former = Object { body, is_archived: true, ..Object::default() };
        objects.entry(ObjectKey::new(PERSON, id)).or_insert(former);
    }
}

/// The objects of `after` that are new or different.
pub(super) fn changed(before: &Objects, after: &Objects) -> Objects {
    differences(before, after).filter_map(|(key, object)| Some((key, object?))).collect()
}
