//! Where a node's backups may go: the places of its file, or else a folder beside its data.

use std::path::{Path, PathBuf};

use rustix::fs::{Access, access};
use tandem_node::node::Node;
use tandem_settings::config::Config;

use super::observed;
use super::schedule::Schedule;

/// The first is the default. There is always one.
pub(super) fn allowed(node: &Node) -> Vec<String> {
    let named = node.config.backup_places();
    if !named.is_empty() {
        return named;
    }
    let find = || default_folder(&node.config).display().to_string();
    vec![observed(node).default_place.get_or_insert_with(find).clone()]
}

/// The place that the administrators chose, if this node's own file allows it.
pub(super) fn chosen(node: &Node, in_force: &Config) -> Option<String> {
    choose(allowed(node), in_force)
}

/// The same before the node runs, by its file alone.
pub(super) fn chosen_in_file(config: &Config) -> Option<String> {
    let mut allowed = config.backup_places();
    if allowed.is_empty() {
        allowed.push(default_folder(config).display().to_string());
    }
    choose(allowed, config)
}

fn choose(allowed: Vec<String>, in_force: &Config) -> Option<String> {
    let chosen = in_force.table::<Schedule>().cloned().and_then(|schedule| schedule.to);
    allowed.into_iter().find(|place| chosen.as_ref().is_none_or(|chosen| chosen == place))
}

fn default_folder(config: &Config) -> PathBuf {
    let data = std::path::absolute(&config.node.data).unwrap_or_else(|_| config.node.data.clone());
    match data.parent().filter(|_| config.shared.name.is_some()) {
        // On shared storage, the data folder gets another name at each takeover.
        Some(root) => beside(root),
        None if can_write(&beside(&data)) => beside(&data),
        // A container or a service may be allowed to write nowhere else.
        None => data.join("backups"),
    }
}

fn beside(data: &Path) -> PathBuf {
    format!("{}-backups", data.components().as_path().display()).into()
}

fn can_write(folder: &Path) -> bool {
    let existing = if folder.exists() { Some(folder) } else { folder.parent() };
    existing.is_some_and(|folder| access(folder, Access::WRITE_OK).is_ok())
}
