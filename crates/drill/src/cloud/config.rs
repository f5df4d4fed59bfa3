//! The configuration of the cloud drill's nodes: one trunk, and for each conversation a queue with two agents.

use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::{fs, io};

use tandem_settings::config::types::Secret;
use tandem_settings::passwords::hash;

use super::Plan;
use crate::addresses::{Addresses, NODES, TRUNK};
use crate::config::{PASSWORD, observers, own};

/// Writes the nodes' files into `folder`.
pub(super) fn write(
    folder: &Path,
    addresses: Addresses,
    plans: &[Plan],
) -> io::Result<Vec<PathBuf>> {
    let hash = hash(&Secret::new(PASSWORD));
    let mut shared = format!(
        "[browser_phone]\ncodec = 'pcmu'\n\n\
         [[trunk]]\nname = 'provider'\naddress = 'sip:{TRUNK}'\nsources = ['{TRUNK}']\nprefix = '0'\n\n{}",
        observers(&hash)
    );
    for plan in plans {
        let queue = plan.queue();
        let _ = write!(
            shared,
            "[[number]]\nnumber = '{queue}'\nqueue = '{queue}'\n\n\
             [[queue]]\nid = '{queue}'\nwrap_up_seconds = 0\n\n"
        );
        for (id, _) in [plan.agent(), plan.colleague()] {
            let _ = write!(
                shared,
                "[[agent]]\nid = '{id}'\nqueues = ['{queue}']\nalways_ready = true\n\
                 password_hash = '{hash}'\nphone_password = '{PASSWORD}'\n\n"
            );
        }
    }
    let file = |node: usize| {
        let file = folder.join(format!("node{}.toml", node + 1));
        fs::write(&file, own(folder, (addresses, NODES), node) + &shared).map(|()| file)
    };
    (0..NODES).map(file).collect()
}
