//! Files and backups in an S3 server that is not ours.

use std::fs;

use tandem::backup::folder::{Folder, Use};
use tandem::backup::storage::Storage;
use tandem_bucket::Bucket;
use tandem_settings::config::Config;

use super::{count, released, succeeds, tandem};
use crate::support::s3::S3;

#[test]
fn backups_in_a_bucket_are_made_checked_thinned_and_restored() {
    let (s3, folder) = (S3::start("127.0.41.1"), released(4, "node.tar.xz"));
    let file = folder.join("store.toml");
    fs::write(&file, s3.section()).unwrap();
    let (root, to) = (folder.display(), "s3://tandem/a/b");
    let config = format!("--config {root}/store.toml");
    let backup = format!("backup --data {root}/data {config} --to");
    let check = format!("backup check {to} {config}");
    let fails = |line: &str, words: &str| {
        let (is_good, said) = tandem(line);
        assert!(!is_good && said.contains(words), "{line}: {said}");
    };
    fails(&format!("{backup} {to}"), "Is that the right prefix?");
    fails(&format!("{backup} s3://other --create"), "NoSuchBucket");
    fails(&format!("backup list {to}"), "no keys in [object_store]");
    s3.put("used/holiday.jpg", "a picture");
    fails(&format!("{backup} s3://tandem/used --create"), "has other things in it");

    fs::write(folder.join("data/recordings/00000000000000ff.0.wav"), "a voice").unwrap();
    succeeds(&format!("{backup} {to} --create"));
    fs::remove_file(folder.join("data/recordings/00000000000000ff.0.wav")).unwrap();
    assert!(succeeds(&format!("{backup} {to}")).contains("of which 0.0 MB are new"));
    assert!(succeeds(&check).contains("All 2 backups are whole"));
    assert_eq!(s3.keys("a/b/locks"), [""; 0]);

    // A run waits while another writes, here one that removes old backups.
    let store = Config::load(&file).unwrap();
    let open = |waits: &dyn Fn()| {
        let bucket = Bucket::new(&store, &to.to_owned().try_into().unwrap()).unwrap();
        Folder::open_in(Storage::bucket(bucket).unwrap(), Use::Write, waits).unwrap()
    };
    let (first, pieces) = (open(&|| ()), s3.keys("a/b/pieces").len());
    std::thread::scope(|scope| {
        let (waits, is_waiting) = std::sync::mpsc::channel();
        let second = scope.spawn(move || open(&|| waits.send(()).unwrap()).backups().unwrap());
        is_waiting.recv().unwrap();
        let later = tandem_settings::clock::unix_ms() + 2 * 86_400_000;
        assert_eq!(first.thin(1, later).unwrap().0, 1);
        drop(first);
        assert_eq!(second.join().unwrap().len(), 1);
    });
    assert!(s3.keys("a/b/pieces").len() < pieces);

    // A lost piece is named, and written again.
    let piece = s3.keys("a/b/pieces").remove(0);
    s3.delete(&piece);
    fails(&check, &format!("s3://tandem/{piece} is missing"));
    succeeds(&format!("{backup} {to}"));
    assert!(succeeds(&check).contains("All 2 backups are whole"));

    s3.set_reachable(false);
    fails(&format!("{backup} {to}"), to);
    s3.set_reachable(true);
    let said = succeeds(&format!("restore {to} {config} --data {root}/new"));
    assert!(said.contains("3 recordings and 0 files are there"), "{said}");
    assert_eq!(count(&folder.join("new"), "cdr"), 5);
}
