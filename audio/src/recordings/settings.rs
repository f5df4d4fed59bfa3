//! How the configuration of a node sets up its recordings.

use std::path::Path;
use std::sync::Arc;

use super::{Chores, Cluster, Converting, OpenError, PartId, PeerKey, Recordings};
use crate::config::Config;
use crate::config::sections::{MemberRole, Recording};
use crate::private;

impl Recordings {
    /// Opens those of the node with this configuration. `data` is its data directory.
    ///
    /// # Errors
    /// The folder or the index cannot be used.
    pub fn of_config(config: &Config, data: &Path) -> Result<(Arc<Self>, Chores), OpenError> {
        let node = config.node.id.get().into();
        let Recording { sox, converted_mb_max, .. } = config.recording.clone();
        let bytes_max = converted_mb_max.get() << 20;
        let converting = Converting { sox, bytes_max, ..Converting::default() };
        let folder = config.recordings();
        if !folder.starts_with(data) {
            private::close_folder(&folder, |name| PartId::parse(name).is_ok());
        }
        Self::open_with(node, folder, data, peers(config), converting)
    }
}

/// The other nodes, as far as recordings are kept by several.
fn peers(config: &Config) -> Option<Cluster> {
    let members = config.cluster.member.iter();
    let members: Vec<_> = members.filter(|member| member.role == MemberRole::Calls).collect();
    let secret = config.cluster_secret().filter(|_| members.len() > 1 && !config.is_witness())?;
    let members = members.iter().map(|member| (member.id.get().into(), member.http)).collect();
    Some(Cluster { members, key: PeerKey::from_secret(secret.reveal().as_bytes()) })
}
