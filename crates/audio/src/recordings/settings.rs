//! How the configuration of a node sets up its recordings.

use std::path::Path;
use std::sync::Arc;

use tandem_settings::config::Config;
use tandem_settings::config::sections::{MemberRole, Recording};
use tandem_settings::private;

use super::{Chores, Cluster, Converting, OpenError, PartId, PeerKey, Recordings};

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
    // One that is alone and has a secret may be joined.
    if config.is_witness() {
        return None;
    }
    let key = PeerKey::from_secrets(&config.cluster.recording_secrets())?;
    let members = members.iter().map(|member| (member.id.get().into(), member.http)).collect();
    Some(Cluster { members, key })
}
