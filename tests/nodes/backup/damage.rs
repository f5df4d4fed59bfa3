//! Damaged records are noticed by backup, check and restore, and displace no good backup.

use std::fs;
use std::path::Path;

use tandem::backup::folder::{Folder, Use};

use super::{ALICE, HALF_A_MINUTE, back_up, does, leaves_message, list, refuses, released, tables};
use crate::support::cluster::Cluster;
use crate::support::damage::zero_a_page;
use crate::support::{fresh_directory, request, wait_until};

const DAY_MS: u64 = 86_400_000;

/// Removes old backups, a year from now.
fn thin(folder: &Path) -> anyhow::Result<usize> {
    let then = jiff::Timestamp::now().as_millisecond() as u64 + 365 * DAY_MS;
    Folder::open(folder, Use::Write, || ())?.thin(30, then).map(|(gone, _)| gone)
}

#[test]
fn a_zeroed_page_is_noticed_everywhere_and_the_last_good_backup_leads_past_it() {
    let mut cluster = Cluster::by_init("127.11.4.", 1, |text| text);
    let (data, folder) = (cluster.nodes[0].data.clone(), fresh_directory("backups"));
    let new = fresh_directory("new").join("data");
    let [from, to, restored] = [&data, &folder, &new].map(|path| path.to_str().unwrap());
    back_up(&data, &folder, &["--create"]);
    let sue = cluster.log_in(1, "sue").unwrap();
    let alice = request(cluster.http(1), "PUT", ALICE, Some(&sue), r#"{"name":"Alice"}"#).unwrap();
    assert_eq!(alice.0, 200, "{}", alice.1);
    cluster.nodes[0].end();
    let whole = tables(&data);
    zero_a_page(&data);

    let said = refuses(&["backup", "--data", from, "--to", to, "--keep-days", "0"]);
    assert!(said.contains("records.sqlite: the database is damaged"), "{said}");
    assert_eq!(list(&folder).lines().count(), 1);

    // Such a backup is also what a program without the check has made.
    assert!(back_up(&data, &folder, &["--even-if-damaged"]).contains("Its records are damaged"));
    let said = refuses(&["backup", "check", to]);
    assert!(said.contains("1 of 2 backups cannot be restored"), "{said}");
    assert!(said.contains("records.sqlite: the database is damaged"), "{said}");
    let kept = thin(&folder).unwrap_err().to_string();
    assert!(kept.contains("older backups were kept"), "{kept}");
    assert_eq!(list(&folder).lines().count(), 2);

    let said = refuses(&["restore", to, "--data", restored]);
    assert!(said.contains("the database is damaged") && !new.exists(), "{said}");
    let said = does(&["restore", to, "--data", restored, "--skip-damaged"]);
    assert!(said.contains("were skipped") && !said.contains("are lost"), "{said}");
    assert!(format!("{whole:?}").contains("Alice"));
    super::assert_restored(&new, &whole);
}

#[test]
fn a_piece_that_has_rotted_is_written_again_and_nothing_is_removed_before() {
    let released = released();
    let (data, to) = (released.join("data"), released.join("backups"));
    fs::write(data.join("recordings/00000000000000ff.0.wav"), "a voice").unwrap();
    back_up(&data, &to, &["--create"]);
    back_up(&data, &to, &[]);
    let folder = Folder::open(&to, Use::Read, || ()).unwrap();
    let newest = folder.backups().unwrap().pop().unwrap();
    let recording = folder.list(&newest.lists[0].1).unwrap().remove(0);
    drop(folder);
    let piece = |name: &str| to.join("pieces").join(&name[..2]).join(name);
    let mut bytes = fs::read(piece(&newest.sqlite.pieces[0])).unwrap();
    bytes[5_000] ^= 1;
    fs::write(piece(&newest.sqlite.pieces[0]), bytes).unwrap();
    fs::remove_file(piece(&recording.kept.pieces[0])).unwrap();
    assert!(thin(&to).is_err());
    let said = refuses(&["backup", "check", to.to_str().unwrap()]);
    assert!(said.contains("2 of 2 backups cannot be restored"), "{said}");

    back_up(&data, &to, &[]);
    assert!(does(&["backup", "check", to.to_str().unwrap()]).contains("All 3 backups are whole"));
    assert_eq!(thin(&to).unwrap(), 2);
}

#[test]
fn a_damaged_recording_is_named_and_not_backed_up() {
    let mut cluster = Cluster::start("127.11.4.", 15);
    leaves_message(&cluster, 1);
    let (data, to) = (cluster.nodes[0].data.clone(), fresh_directory("backups"));
    let mut part = None;
    wait_until("the recording has its checksum", HALF_A_MINUTE, || {
        let records = tandem_store::Reader::of_node(&data).connect().unwrap();
        let text = "SELECT file FROM recording_part WHERE sha256 IS NOT NULL";
        part = records.query_row(text, [], |row| row.get::<_, String>(0)).ok();
        part.is_some()
    });
    cluster.nodes[0].end();
    let (name, path) = part.map(|name| (name.clone(), data.join("recordings").join(name))).unwrap();
    let mut bytes = fs::read(&path).unwrap();
    *bytes.last_mut().unwrap() ^= 1;
    fs::write(&path, bytes).unwrap();
    let said = back_up(&data, &to, &["--create"]);
    assert!(said.contains(&format!("{name} is damaged on this node")), "{said}");
    assert!(list(&to).contains("1 recordings and 0 files missing"), "{}", list(&to));
}
