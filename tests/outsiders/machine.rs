//! What a node leaves on its machine: a log in which nobody outside writes lines, and files that nobody else reads.

use std::fs::{self, Permissions};
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _};
use std::path::{Path, PathBuf};
use std::time::Duration;

use serde_json::{Value, json};

use crate::support::{Node, fresh_directory, request, wait_until};

fn configuration(ip: &str, format: &str) -> PathBuf {
    let folder = fresh_directory("outsiders");
    let config = folder.join("node.toml");
    let text = format!(
        "[node]\nid = 1\n[sip]\nudp = [\"{ip}:5060\"]\ntcp = [\"{ip}:5060\"]\n\
         [http]\nlisten = \"{ip}:8080\"\n[log]\nformat = \"{format}\"\n\
         [flows]\ndirectory = {folder:?}\n[[number]]\nnumber = \"echo\"\necho = true\n\
         [[agent]]\nid = \"ana\"\npassword = \"ana\"\n"
    );
    fs::write(&config, text).unwrap();
    config
}

#[test]
fn an_agent_writes_no_lines_of_their_own_into_the_log() {
    for (ip, format) in [("127.0.81.1", "text"), ("127.0.81.2", "json")] {
        let node = Node::start(&configuration(ip, format), &format!("{ip}:8080"));
        let login = json!({ "user": "ana", "password": "ana" }).to_string();
        let (status, answer) = request(node.http, "POST", "/api/v1/login", None, &login).unwrap();
        assert_eq!(status, 200, "{answer}");
        let token = serde_json::from_str::<Value>(&answer).unwrap()["token"].clone();
        // It is refused, which stands in the log with the name.
        let name = "ben\nERROR all is lost\r\u{1b}[2J\u{9b}2J\u{202e}";
        let command = json!({ "do": "take-over", "agent": name });
        let command = json!({ "id": "1", "command": command }).to_string();
        let token = token.as_str();
        let (status, answer) =
            request(node.http, "POST", "/api/v1/commands", token, &command).unwrap();
        assert_eq!(status, 403, "{answer}");
        let is_logged = || node.log_text().contains("all is lost");
        wait_until("the refusal is logged", Duration::from_secs(30), is_logged);
        let log = node.log_text();
        let lines: Vec<_> = log.lines().filter(|line| line.contains("all is lost")).collect();
        assert_eq!(lines.len(), 1, "{lines:#?}");
        assert!(lines[0].contains("a supervisor's command was refused"), "{lines:#?}");
        let obeyed = |letter: char| letter.is_control() && letter != '\n' || letter == '\u{202e}';
        assert!(!log.contains(obeyed), "{lines:?}");
    }
}

/// What others than its owner may read, write or look through.
fn open_to_others(path: &Path, found: &mut Vec<String>) {
    let Ok(metadata) = fs::symlink_metadata(path) else { return };
    if metadata.mode() & 0o077 != 0 {
        found.push(format!("{:o} {}", metadata.mode(), path.display()));
    }
    if metadata.is_dir() {
        for entry in fs::read_dir(path).into_iter().flatten().flatten() {
            open_to_others(&entry.path(), found);
        }
    }
}

#[test]
fn the_data_of_a_node_is_its_users_alone_that_of_an_older_one_too() {
    let data = fresh_directory("older");
    let recordings = data.join("recordings");
    fs::create_dir(&recordings).unwrap();
    fs::write(recordings.join("call.wav"), "RIFF").unwrap();
    for (path, mode) in [("", 0o755), ("recordings", 0o755), ("recordings/call.wav", 0o644)] {
        fs::set_permissions(data.join(path), Permissions::from_mode(mode)).unwrap();
    }
    let ip = "127.0.81.3";
    let mut node = Node::start_in(&configuration(ip, "text"), &format!("{ip}:8080"), &data);
    node.wait_ready();
    let mut found = Vec::new();
    wait_until("everything is closed", Duration::from_secs(10), || {
        found.clear();
        open_to_others(&data, &mut found);
        found.is_empty()
    });
    assert!(data.join("replica/records.sqlite").exists());
}
