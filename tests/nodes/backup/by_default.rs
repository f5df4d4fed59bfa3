//! Backups that nobody has asked for: those of a new centre, and the one before an upgrade becomes final.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::json;
use tandem::backup::folder::{Folder, Use};
use tandem_center::version::NEWEST;

use super::{HALF_A_MINUTE, back_up, does};
use crate::support::person::Person;
use crate::support::{Node, fresh_directory, get, wait_until};

fn started(folder: &Path, http: &str) -> (Node, Person) {
    let mut node = Node::start_in(&folder.join("node.toml"), http, &folder.join("data"));
    node.wait_ready();
    let admin = Person::at(node.http, "admin");
    (node, admin)
}

/// A centre with a hand-written file.
fn new_centre(more: &str) -> (PathBuf, Node, Person) {
    let folder = fresh_directory("default");
    let text = format!(
        "[sip]\nudp = ['127.11.7.1:5060']\ntcp = []\n[http]\nlisten = '127.11.7.1:8080'\n{more}\n\
         [[agent]]\nid = 'admin'\nrole = 'administrator'\npassword = 'admin'\n"
    );
    fs::write(folder.join("node.toml"), text).unwrap();
    let (mut node, admin) = started(&folder, "127.11.7.1:8080");
    node.wait_ready();
    (folder, node, admin)
}

fn has_alarm(admin: &Person, words: &str) {
    wait_until(words, HALF_A_MINUTE, || admin.gets("alarms").to_string().contains(words));
}

fn released(version: u8) -> PathBuf {
    let folder = fresh_directory("released");
    let archive = format!("{}/tests/released/{version}/node.tar.xz", env!("CARGO_MANIFEST_DIR"));
    assert!(
        Command::new("tar").args(["xJf", &archive, "-C"]).arg(&folder).status().unwrap().success()
    );
    folder
}

#[test]
fn a_new_centre_waits_for_no_backup_and_has_the_first_one_scheduled() {
    let (folder, _node, admin) = new_centre("");
    let (all, beside) = (admin.gets("backups"), folder.join("data-backups"));
    assert_eq!((&all["places"][0]["name"], beside.exists()), (&json!(beside), false));
    let minutes =
        (all["nodes"][0]["next"].as_u64().unwrap() - tandem_settings::clock::unix_ms()) / 60_000;
    assert!((55..=60).contains(&minutes), "{minutes}");
}

#[test]
fn a_hand_written_file_gets_backups_and_the_default_removes_only_its_own() {
    let (folder, mut node, admin) = new_centre("[backups]\nfirst_after_seconds = 0");
    admin.sees("backups", "/items/0/damaged", false);
    let (data, to) = (folder.join("data"), folder.join("data-backups"));
    let open = Command::new("find").arg(&to).args(["-perm", "/077"]).output().unwrap();
    assert!(open.status.success() && open.stdout.is_empty(), "others may read backups: {open:?}");
    back_up(&data, &to, &[]);
    let by_default = || {
        let backups = Folder::open(&to, Use::Read, || ()).unwrap().backups().unwrap();
        Vec::from_iter(backups.iter().map(|backup| backup.occasion.by_default))
    };
    assert_eq!(by_default(), [true, false]);
    node.end();

    // A schedule that somebody has saved would keep only the last of these three.
    back_up(&data, &to, &[]);
    let later = crate::support::with_clock(2 * 86_400);
    let node = Node::start_under(&later, &folder.join("node.toml"), "127.11.7.1:8080", &data);
    let runs = || node.log_text().matches("a backup run has succeeded").count();
    wait_until("the missed backup is taken", HALF_A_MINUTE, || runs() == 2);
    assert_eq!(by_default(), [false, false, true]);
}

#[test]
fn an_alarm_says_that_there_is_no_backup() {
    let off = "[backups]\nfirst_after_seconds = 0\n[centre.backups]\nevery_hours = 0";
    let (folder, _node, admin) = new_centre(off);
    has_alarm(&admin, "no good backup yet");
    assert!(!folder.join("data-backups").exists());
}

/// One after the other, since they have the same addresses.
#[test]
fn an_upgrade_leaves_a_backup_of_the_old_version() {
    for version in [3, 5, 6] {
        let folder = released(version);
        let (_node, admin) = started(&folder, "127.0.5.1:8080");
        admin.sees("status", "/agreed", NEWEST);
        let to = folder.join("data-backups");
        does(&["backup", "check", to.to_str().unwrap()]);
        let to = Folder::open(&to, Use::Read, || ()).unwrap();
        let backups = to.backups().unwrap();
        let way = tandem::backup::points::Way::to(None, &backups[..1]).unwrap();
        let (center, _) = way.follow(&to, u64::MAX, |_, _| Ok(())).unwrap();
        assert_eq!((center.version(), backups[0].occasion.before_upgrade), (version, true));
    }
}

#[test]
fn a_failed_backup_holds_the_version_and_says_why_until_there_is_one() {
    let folder = released(6);
    fs::create_dir_all(folder.join("data-backups/holiday pictures")).unwrap();
    let (node, admin) = started(&folder, "127.0.5.1:8080");
    has_alarm(&admin, "the upgrade waits for a backup");
    assert!(get(node.http, "/readyz", None).unwrap().1.contains("has other things in it"));
    let route = ("POST", "/api/v1/upgrade/finalise");
    let refusal =
        crate::support::request_within(HALF_A_MINUTE, node.http, route, Some(&admin.token), "");
    assert!(refusal.unwrap().1.contains("once its backup has succeeded"));
    assert_eq!(admin.gets("status?linear=true")["agreed"], 6);

    back_up(&folder.join("data"), &folder.join("elsewhere"), &["--create"]);
    admin.sees("status", "/agreed", NEWEST);
}

#[test]
fn older_data_is_not_converted_or_served_without_a_backup() {
    let folder = released(5);
    fs::create_dir_all(folder.join("data-backups/holiday pictures")).unwrap();
    let mut node =
        Node::start_in(&folder.join("node.toml"), "127.0.5.1:8080", &folder.join("data"));
    wait_until("the node says why it waits", HALF_A_MINUTE, || {
        get(node.http, "/readyz", None)
            .is_ok_and(|(status, why)| status == 503 && why.contains("has other things in it"))
    });
    let rows = tandem_store::Reader::of_node(&folder.join("data")).connect().unwrap();
    assert_eq!(tandem_store::cluster_version(&rows).unwrap(), 5);
    drop(rows);

    back_up(&folder.join("data"), &folder.join("elsewhere"), &["--create"]);
    node.wait_ready();
    assert_eq!(Person::at(node.http, "admin").gets("status")["agreed"], NEWEST);
}
