//! Refuses to begin a new centre in a folder whose disk is not mounted.
//!
//! Such a folder looks like a first start, so the evidence has to come from outside: the machine's table of file systems,
//! or a configuration that expects shared storage.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::bail;
use tandem_cluster::shared::directory::SharedDirectory;
use tandem_settings::config::Config;

/// For a node that is about to start. Writes nothing.
pub(crate) fn check_node(config: &Config) -> anyhow::Result<()> {
    check(&config.node.data)?;
    if config.shared.name.is_some() {
        SharedDirectory::open(&config.node.data)?;
    }
    Ok(())
}

/// Fails if the folder has no data, and `/etc/fstab` puts it on a file system that is not mounted.
pub(crate) fn check(data: &Path) -> anyhow::Result<()> {
    if data.join("replica").exists() || SharedDirectory::is_one(data) {
        return Ok(());
    }
    let tables = (fs::read_to_string("/etc/fstab"), fs::read_to_string("/proc/self/mounts"));
    if let (Ok(wanted), Ok(mounted)) = tables
        && let Some(point) = missing(&resolved(data), &wanted, &mounted)
    {
        let (data, point) = (data.display(), point.display());
        bail!(
            "{data} has no data, and its disk is not mounted: /etc/fstab lists {point}. Mount it, or \
             remove that entry to start with an empty data directory"
        );
    }
    Ok(())
}

/// The innermost mount point above `data` that is wanted, unless it or one below it is mounted.
fn missing(data: &Path, wanted: &str, mounted: &str) -> Option<PathBuf> {
    let innermost = |points: Vec<PathBuf>| {
        let above = points.into_iter().filter(|point| data.starts_with(point));
        above.max_by_key(|point| point.components().count())
    };
    // Mounted points are resolved already, and looking at another machine's might hang.
    let wanted = innermost(mount_points(wanted).iter().map(|point| resolved(point)).collect())?;
    let mounted = innermost(mount_points(mounted))?;
    (!mounted.starts_with(&wanted)).then_some(wanted)
}

/// The second field of each line (fstab(5)).
fn mount_points(table: &str) -> Vec<PathBuf> {
    let lines = table.lines().filter(|line| !line.trim_start().starts_with('#'));
    let points = lines.filter_map(|line| line.split_whitespace().nth(1));
    let points = points.filter(|point| point.starts_with('/'));
    points.map(|point| point.replace("\\040", " ").into()).collect()
}

/// The absolute path without symbolic links, as far as it exists.
fn resolved(path: &Path) -> PathBuf {
    let path = std::path::absolute(path).unwrap_or_else(|_| path.to_owned());
    let real = |above: &Path| Some(above.canonicalize().ok()?.join(path.strip_prefix(above).ok()?));
    path.ancestors().find_map(real).map_or_else(|| path.clone(), |real| real.components().collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_listed_disk_that_holds_the_folder_must_be_mounted() {
        let wanted = "# /dev/x /tandem-a/old ext4\nUUID=1 / ext4\n/dev/s none swap\n\
                      nas:/x /tandem-a nfs4\n/dev/b /tandem\\040b/ xfs\n";
        let root = "/dev/a / ext4\n";
        let missing =
            |data: &str, more: &str| missing(data.as_ref(), wanted, &[root, more].concat());
        assert_eq!(missing("/tandem-a/data", ""), Some("/tandem-a".into()));
        assert_eq!(missing("/tandem b", ""), Some("/tandem b".into()));
        assert_eq!(missing("/tandem-a/old", "nas:/x /tandem-a nfs4\n"), None);
        assert_eq!(missing("/tandem-a/data", "/dev/c /tandem-a/data ext4\n"), None);
        assert_eq!(missing("/tandem-abc", ""), None);
    }
}
