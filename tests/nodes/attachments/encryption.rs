//! Encryption at rest on a real node with a bucket, by the steps of `docs/operate/encryption-at-rest.md`.

use std::fs::{self, File};
use std::path::PathBuf;
use std::process::Command;
use std::time::{Duration, SystemTime};

use super::{CENTRE, Visitor, stored, succeeds, tandem};
use crate::support::person::{A_MINUTE, Person};
use crate::support::s3::S3;
use crate::support::{Node, fresh_directory, request, wait_until};

const SECRETS: [&str; 2] = ["a private letter", "a private contract"];

/// A folder with a node's configuration, its data, and the keys `a.key` and `b.key`.
struct Machine {
    folder: PathBuf,
    ip: &'static str,
    sections: String,
}

impl Machine {
    fn new(ip: &'static str, sections: String) -> Self {
        let machine = Self { folder: fresh_directory("encryption"), ip, sections };
        machine.runs("encryption new-key ~/a.key");
        machine.runs("encryption new-key ~/b.key");
        machine
    }

    fn configure(&self, encryption: &str) {
        let (Self { ip, sections, .. }, data) = (self, self.folder.join("data"));
        let text = format!(
            "[node]\ndata = {data:?}\n[http]\nlisten = '{ip}:8080'\n[sip]\nudp = ['{ip}:5060']\n\
             tcp = []\n{CENTRE}{sections}[encryption]\n{encryption}"
        );
        fs::write(self.folder.join("node.toml"), text).unwrap();
    }

    fn start(&self, data: &str, encryption: &str) -> Node {
        self.configure(encryption);
        let (config, http) = (self.folder.join("node.toml"), format!("{}:8080", self.ip));
        let mut node = Node::start_in(&config, &http, &self.folder.join(data));
        node.wait_ready();
        node
    }

    /// In a command, `~` is the folder and `@` names the configuration.
    fn line(&self, line: &str) -> String {
        line.replace('@', "--config ~/node.toml").replace('~', self.folder.to_str().unwrap())
    }

    #[track_caller]
    fn runs(&self, line: &str) -> String {
        succeeds(&self.line(line))
    }

    #[track_caller]
    fn refuses(&self, line: &str, words: &str) {
        let (is_good, said) = tandem(&self.line(line));
        assert!(!is_good && said.contains(words), "{line}: {said}");
    }

    fn shows(&self, folder: &str, text: &str) -> bool {
        let found = Command::new("grep").args(["-rq", text]).arg(self.folder.join(folder)).status();
        found.unwrap().success()
    }
}

#[test]
fn files_on_disk_and_in_the_bucket_are_encrypted_later_and_get_a_new_key() {
    let s3 = S3::start("127.0.41.21");
    let machine = Machine::new("127.0.41.21", s3.section() + "files = 's3://tandem/live'\n");
    let mut node = machine.start("data", "");
    let visitor = Visitor(node.http, 'a');
    let mut hashes = vec![visitor.attaches(SECRETS[0])];
    assert!(machine.shows("data", "a private"));
    for keys in ["key_file = 'a.key'", "key_file = 'b.key'\nother_key_files = ['a.key']"] {
        node.end();
        node = machine.start("data", keys);
        hashes.push(visitor.attaches(SECRETS[1]));
        machine.refuses("encryption status @", "files are not yet stored with key");
        assert!(machine.runs("encryption rewrite-bucket @").contains("Rewriting 1 files"));
        wait_until("the disk follows", A_MINUTE, || tandem(&machine.line("encryption status @")).0);
        assert!(!machine.shows("data", "a private"));
    }
    node.end();
    fs::remove_dir_all(machine.folder.join("data/files")).unwrap();
    let _node = machine.start("data", "key_file = 'b.key'");
    assert!(machine.runs("backup @ --to s3://tandem/backups --create").contains("and 2 files"));
    machine.runs("backup check s3://tandem/backups @");
    assert_eq!([0, 1].map(|at| visitor.downloads(&hashes[at]).1), SECRETS);
    assert!(!machine.shows("data", "a private"));
}

#[test]
fn an_encrypted_backup_needs_its_key_and_alarms_tell_of_a_wrong_key_and_an_old_backup() {
    let machine = Machine::new("127.0.41.22", String::new());
    machine.refuses("encryption new-key ~/a.key", "exists");
    for (file, why) in [("none", "cannot be read"), ("node.toml", "64 hexadecimal digits")] {
        machine.configure(&format!("key_file = '{file}'"));
        machine.refuses("check ~/node.toml", why);
    }
    let mut node = machine.start("data", "key_file = 'a.key'");
    let visitor = Visitor(node.http, 'a');
    let hash = visitor.attaches(SECRETS[0]);
    node.end();
    machine.refuses("backup --data ~/data --to ~/plain --create", "which is not in [encryption]");
    machine.refuses("backup @ --to ~/plain", "is not encrypted");
    let mark = machine.folder.join("data/last-backup");
    assert!(!mark.exists());
    machine.runs("backup @ --to ~/to --create");
    assert!(machine.runs("backup @ --to ~/to --keep-days 1").contains("of which 0.0 MB are new"));
    for text in ["SQLite format", "password", "node.toml", hash.as_str()] {
        assert!(machine.shows("plain", "SQLite format") && !machine.shows("to", text), "{text}");
    }
    assert!(!machine.folder.join(format!("to/pieces/{}/{hash}", &hash[..2])).exists());

    let long_ago = SystemTime::now() - Duration::from_secs(30 * 3_600);
    File::open(&mark).unwrap().set_modified(long_ago).unwrap();
    node = machine.start("data", "key_file = 'b.key'");
    let (admin, path) =
        (Person::at(node.http, "boss"), format!("/api/v1/conversations/1/files/{hash}"));
    let (status, said) = request(node.http, "GET", &path, Some(&admin.token), "").unwrap();
    assert!(status == 503 && said.contains("encryption-key-missing"), "{status} {said}");
    let is_raised = |words: &str| admin.gets("alarms").to_string().contains(words);
    wait_until("both alarms", A_MINUTE, || {
        is_raised("encryption-failing") && is_raised("is 30 hours old")
    });
    machine.refuses("encryption status @", "which is missing");
    machine.configure("key_file = 'b.key'\nother_key_files = ['a.key']");
    assert!(machine.runs("backup @ --to ~/to").contains("not the current key"));
    wait_until("the backup counts", A_MINUTE, || !is_raised("backup-overdue"));
    node.end();

    machine.refuses("backup list ~/to", "--key-file");
    machine.refuses("restore ~/to --data ~/new --key-file ~/b.key", "is encrypted with key");
    machine.runs("restore ~/to --data ~/new --key-file ~/a.key");
    assert!(!machine.shows("new", "a private") && !machine.shows("to", "a private"));
    let file = stored(&machine.folder.join("new"), &hash);
    machine.runs(&format!("encryption decrypt {} ~/letter @", file.display()));
    assert_eq!(fs::read_to_string(machine.folder.join("letter")).unwrap(), SECRETS[0]);
    let _node = machine.start("new", "key_file = 'a.key'");
    assert_eq!(visitor.downloads(&hash).1, SECRETS[0]);
}
