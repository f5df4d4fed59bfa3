//! The private keys of HTTPS: backups do not show them, a restore locks nobody out, and a root of release 1.0.0 is retired.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use rcgen::{BasicConstraints, CertificateParams, IsCa, KeyPair};
use serde_json::{Value, json};

use super::{SOON, certificate, node};
use crate::support::person::Person;
use crate::support::{Node, fresh_directory, program, wait_until};

const ALARM: &str = "https-setup-needed";
const SECRET: &str = "the secret that is written into the file";

fn tandem(words: &[&str], paths: &[(&str, &Path)]) {
    let mut command = Command::new(program());
    command.args(words);
    for (flag, path) in paths {
        command.arg(flag).arg(path);
    }
    let output = command.output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
}

/// A new backup folder of the node in this folder.
fn back_up(folder: &Path) -> PathBuf {
    let (to, config, data) = (fresh_directory("to"), folder.join("node.toml"), folder.join("data"));
    tandem(&["backup", "--create"], &[("--config", &config), ("--data", &data), ("--to", &to)]);
    to
}

fn shows(backups: &Path, text: &str) -> bool {
    let found = Command::new("grep").args(["-rqF", "-e", text]).arg(backups).status().unwrap();
    assert_ne!(found.code(), Some(2), "grep has failed");
    found.success()
}

/// Whether OpenSSL accepts the node's certificate under this root alone.
fn is_trusted(node: &Node, root: &str) -> bool {
    let file = fresh_directory("root").join("root.pem");
    fs::write(&file, root).unwrap();
    let mut openssl = Command::new("openssl");
    openssl.args(["s_client", "-verify_return_error", "-connect", &node.http.to_string()]);
    openssl.args(["-verify_hostname", "desk.lan", "-CAfile"]).arg(file);
    openssl.stdin(std::process::Stdio::null()).output().unwrap().status.success()
}

fn root_of(admin: &Person) -> String {
    admin.gets("https/root").as_str().unwrap().to_owned()
}

fn choose(admin: &Person, choice: &Value) {
    let (status, answer) = admin.tries("PUT", "https", &choice.to_string());
    assert_eq!(status, 200, "{answer}");
}

fn has_alarm(admin: &Person, is_raised: bool) {
    wait_until("the alarm changes", SOON, || {
        admin.gets("alarms").to_string().contains(ALARM) == is_raised
    });
}

fn authority(names: &[&str]) -> Value {
    json!({ "method": "authority", "names": names })
}

fn upload() -> Value {
    let made = certificate(&fresh_directory("upload"), &["desk.lan"]);
    let pem = [made.key, made.certificate].map(|file| fs::read_to_string(file).unwrap()).concat();
    json!({ "method": "upload", "pem": pem })
}

#[test]
fn a_backup_shows_no_key_and_a_restored_centre_is_reachable_without_them() {
    let folder = fresh_directory("sealed");
    let mut first = node(&folder, "127.0.86.1", &format!("[cluster]\nsecret = {SECRET:?}"));
    first.wait_ready();
    let admin = Person::at(first.http, "admin");
    choose(&admin, &authority(&["desk.lan"]));
    let root = root_of(&admin);
    let mut text = Command::new("openssl");
    fs::write(folder.join("root.pem"), &root).unwrap();
    text.args(["x509", "-noout", "-text", "-in"]).arg(folder.join("root.pem"));
    let text = String::from_utf8(text.output().unwrap().stdout).unwrap();
    assert!(text.contains("Name Constraints: critical"), "{text}");
    choose(&admin, &upload());
    choose(&admin, &authority(&["desk.lan"]));
    assert!(is_trusted(&first, &root), "the authority outlives another source");
    let backups = back_up(&folder);
    assert!(shows(&backups, "BEGIN CERTIFICATE") && shows(&backups, "sealed:"));
    assert_eq!(["PRIVATE KEY", SECRET].map(|text| shows(&backups, text)), [false; 2]);
    first.end();

    let restored = |cluster: &str| {
        let folder = fresh_directory("restored");
        tandem(&["restore", backups.to_str().unwrap()], &[("--data", &folder.join("data"))]);
        let node = node(&folder, "127.0.86.1", cluster);
        let admin = Person::at(node.http, "admin");
        admin.sees("https", "/active", true);
        (node, admin)
    };
    let both =
        format!("[cluster]\nsecret = 'a new one, as a restore makes'\nother_secret = {SECRET:?}");
    let (mut node, admin) = restored(&both);
    assert_eq!((is_trusted(&node, &root), &admin.gets("https")["key_lost"]), (true, &json!(false)));
    node.end();

    let (node, admin) = restored("");
    assert_eq!((is_trusted(&node, &root), &admin.gets("https")["key_lost"]), (false, &json!(true)));
    has_alarm(&admin, true);
    choose(&admin, &authority(&["desk.lan"]));
    let second = root_of(&admin);
    assert!(second != root && is_trusted(&node, &second));
    has_alarm(&admin, false);

    choose(&admin, &authority(&["desk.lan", "other.lan"]));
    assert!(!is_trusted(&node, &second) && is_trusted(&node, &root_of(&admin)));
}

/// A node of release 1.0.0 with an authority as that made them, held at its version. Also gives the root.
fn held_with_unconstrained_root() -> (PathBuf, Node, String) {
    let folder = fresh_directory("released");
    let archive = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/released/6/node.tar.xz");
    assert!(
        Command::new("tar").args(["xJf", archive, "-C"]).arg(&folder).status().unwrap().success()
    );
    let (key, mut wanted) = (KeyPair::generate().unwrap(), CertificateParams::default());
    wanted.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
    let root = wanted.self_signed(&key).unwrap().pem();
    let setup = json!({
        "source": { "Authority": ["desk.lan"] },
        "root": { "certificate": root, "key": key.serialize_pem() },
        "pending": null, "failed": null, "required": false,
    });
    let data = folder.join("data");
    let records = rusqlite::Connection::open(data.join("replica/records.sqlite")).unwrap();
    records
        .execute("INSERT OR REPLACE INTO https_setup VALUES (1, ?1)", [setup.to_string()])
        .unwrap();
    drop(records);
    fs::write(data.join("hold-version"), "").unwrap();
    let mut node = Node::start_in(&folder.join("node.toml"), "127.0.5.1:8080", &data);
    node.wait_ready();
    (folder, node, root)
}

fn keys_leave_the_backups(folder: &Path, node: &Node) {
    assert!(shows(&back_up(folder), "PRIVATE KEY"), "release 1.0.0 can still take over");
    fs::remove_file(folder.join("data/hold-version")).unwrap();
    wait_until("the old keys are purged", 2 * SOON, || {
        node.log_text().contains("erased data is removed from the disk")
    });
    assert!(!shows(&back_up(folder), "PRIVATE KEY"));
}

#[test]
fn an_unconstrained_root_is_retired_and_browsers_trust_the_desk_throughout() {
    let (folder, node, old) = held_with_unconstrained_root();
    let admin = Person::at(node.http, "admin");
    admin.sees("https", "/active", true);
    assert!(is_trusted(&node, &old));
    keys_leave_the_backups(&folder, &node);
    has_alarm(&admin, true);
    let new = root_of(&admin);
    assert_eq!([&old, &new].map(|root| is_trusted(&node, root)), [true, false]);
    assert_eq!(admin.gets("https")["former_root"]["served"], true);

    choose(&admin, &authority(&["desk.lan"]));
    assert_eq!([&old, &new].map(|root| is_trusted(&node, root)), [false, true]);
    assert_eq!(admin.gets("https")["former_root"]["served"], false);
    assert_eq!(admin.tries("DELETE", "https/former-root", "").1["former_root"], Value::Null);
    has_alarm(&admin, false);
}

#[test]
fn a_key_that_was_uploaded_before_the_upgrade_is_sealed_and_stays_in_use() {
    let (folder, node, _) = held_with_unconstrained_root();
    let admin = Person::at(node.http, "admin");
    choose(&admin, &upload());
    let uploaded = admin.gets("https")["trust_anchor"].clone();
    keys_leave_the_backups(&folder, &node);
    let status = admin.gets("https");
    assert_eq!((&status["trust_anchor"], &status["key_lost"]), (&uploaded, &json!(false)));
    assert_eq!(admin.tries("GET", "https/root", "").0, 404, "the unused root is gone");
    has_alarm(&admin, true);
}
