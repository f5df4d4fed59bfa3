//! Keeps sensitive files from other users of the machine: recordings, customers, numbers, password hashes.
//!
//! The program calls [`only_ours`] first, so only its user can access the files that it creates. Existing folders are
//! restricted when a node starts. To grant others access, set an access control list, which is left unchanged.

use std::fs::{self, DirEntry, Metadata, Permissions};
use std::io;
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _};
use std::path::Path;

use rustix::fs::Mode;

/// The mode bits of group and others.
const OTHERS: u32 = 0o077;

/// The sticky bit, which marks a folder that all users share.
const STICKY: u32 = 0o1000;

/// What a node has in its folder. Anything else there is not ours, and is protected only by the folder's own mode.
const OURS: [&str; 9] = [
    "replica",
    "journal",
    "speech",
    "prompts",
    "recordings",
    "files",
    "converted",
    "certificates",
    "token-key",
];

/// From here on no file or folder that this process makes can be read by others.
pub fn only_ours() {
    rustix::process::umask(Mode::from_raw_mode(OTHERS));
}

/// Restricts the node's data folder at once, and its contents on a separate thread.
pub fn close_data(folder: &Path) {
    let is_ours = |name: &str| OURS.contains(&name) || name.starts_with("recordings.sqlite");
    let entries = entries(folder);
    say(folder, close(folder));
    close_soon(entries, is_ours);
}

/// The same for a folder elsewhere. If it also has other people's files, only ours are restricted.
pub fn close_folder(folder: &Path, is_ours: fn(&str) -> bool) {
    let entries = entries(folder);
    if entries.iter().all(|entry| is_ours(&entry.file_name().to_string_lossy())) {
        say(folder, close(folder));
    }
    close_soon(entries, is_ours);
}

/// Read before the folder is restricted: it may belong to another user who grants us access.
fn entries(folder: &Path) -> Vec<DirEntry> {
    fs::read_dir(folder).into_iter().flatten().flatten().collect()
}

/// A million recordings take seconds, and callers wait for the node.
fn close_soon(entries: Vec<DirEntry>, is_ours: fn(&str) -> bool) {
    std::thread::spawn(move || {
        let ours = entries.iter().filter(|entry| is_ours(&entry.file_name().to_string_lossy()));
        ours.for_each(|entry| say(&entry.path(), close_all(&entry.path())));
    });
}

fn say(path: &Path, closed: io::Result<()>) {
    if let Err(error) = closed {
        tracing::warn!(path = %path.display(), %error, "others on this machine may read this");
    }
}

/// Restricts a folder recursively. One that is already restricted is skipped, because its contents were restricted first.
fn close_all(path: &Path) -> io::Result<()> {
    let found = fs::symlink_metadata(path)?;
    if !is_open(path, &found) {
        return Ok(());
    }
    if found.is_dir() {
        for entry in fs::read_dir(path)? {
            match close_all(&entry?.path()) {
                // The node goes on working meanwhile.
                Err(error) if error.kind() == io::ErrorKind::NotFound => (),
                closed => closed?,
            }
        }
    }
    close(path)
}

fn close(path: &Path) -> io::Result<()> {
    let found = fs::symlink_metadata(path)?;
    if is_open(path, &found) {
        fs::set_permissions(path, Permissions::from_mode(found.mode() & 0o700))?;
    }
    Ok(())
}

/// Whether other users have access, and no access control list says who.
fn is_open(path: &Path, found: &Metadata) -> bool {
    let is_kept = found.is_dir() || found.is_file();
    let is_shared = found.is_dir() && found.mode() & STICKY != 0;
    let has_list = || rustix::fs::getxattr(path, "system.posix_acl_access", &mut [0_u8; 0]).is_ok();
    is_kept && !is_shared && found.mode() & OTHERS != 0 && !has_list()
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::symlink;

    use super::*;

    #[test]
    fn a_folder_is_closed_with_all_that_is_in_it_and_nothing_beyond() {
        let root = tempfile::tempdir().unwrap();
        let at = |path: &str| root.path().join(path);
        fs::create_dir_all(at("data/recordings/old")).unwrap();
        for file in ["data/recordings/a.wav", "data/recordings/old/b.wav", "outside"] {
            fs::write(at(file), "x").unwrap();
            fs::set_permissions(at(file), Permissions::from_mode(0o644)).unwrap();
        }
        symlink(at("outside"), at("data/recordings/link")).unwrap();
        for folder in ["data", "data/recordings", "data/recordings/old"] {
            fs::set_permissions(at(folder), Permissions::from_mode(0o755)).unwrap();
        }
        close_all(&at("data")).unwrap();
        let mode = |path: &str| fs::metadata(at(path)).unwrap().mode() & 0o777;
        for folder in ["data", "data/recordings", "data/recordings/old"] {
            assert_eq!(mode(folder), 0o700, "{folder}");
        }
        for file in ["data/recordings/a.wav", "data/recordings/old/b.wav"] {
            assert_eq!(mode(file), 0o600, "{file}");
        }
        assert_eq!(mode("outside"), 0o644);
    }

    #[test]
    fn a_folder_that_others_use_too_stays_open_and_our_files_do_not() {
        let root = tempfile::tempdir().unwrap();
        let mode = |path: &Path| fs::metadata(path).unwrap().mode() & 0o777;
        let closes = || {
            close_folder(root.path(), |name| name.ends_with(".wav"));
            let ours = root.path().join("a.wav");
            while mode(&ours) != 0o600 {
                std::thread::yield_now();
            }
            mode(root.path())
        };
        for file in ["a.wav", "theirs"] {
            fs::write(root.path().join(file), "x").unwrap();
            fs::set_permissions(root.path().join(file), Permissions::from_mode(0o644)).unwrap();
        }
        fs::set_permissions(root.path(), Permissions::from_mode(0o755)).unwrap();
        assert_eq!(closes(), 0o755);
        assert_eq!(mode(&root.path().join("theirs")), 0o644);
        fs::remove_file(root.path().join("theirs")).unwrap();
        assert_eq!(closes(), 0o700);
    }

    #[test]
    fn a_folder_that_is_everybodys_stays_so() {
        let root = tempfile::tempdir().unwrap();
        fs::set_permissions(root.path(), Permissions::from_mode(0o1777)).unwrap();
        close(root.path()).unwrap();
        assert_eq!(fs::metadata(root.path()).unwrap().mode() & 0o7777, 0o1777);
    }
}
