//! A centre is safe without setting anything: from the manual's smallest file, and after an upgrade.

use std::fs;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::{Value, json};
use tandem_center::version::NEWEST;
use tandem_settings::config::types::Secret;
use tandem_settings::passwords;

use crate::support::line::Line;
use crate::support::person::{A_MINUTE, Person};
use crate::support::{Node, fresh_directory, program, request, wait_until, with_defaults};

const CARRIER: &str = "127.0.139.2";
const STRANGER: &str = "127.0.139.3";
const PASSWORD: &str = "kettle-orbit-maple-93";

/// What a centre adds in ordinary use. None of it is about safety.
const ORDINARY: &str = "
[[trunk]]
name = 'carrier'
address = 'sip:127.0.139.2:5090'
sources = ['127.0.139.2']
prefix = '7'
strip_prefix = true
[[queue]]
id = 'waiting'
[[number]]
number = 'waiting'
queue = 'waiting'
[[number]]
number = 'menu'
flow = 'onward'
[[number]]
number = 'extension'
agent = 'ana'
[[number]]
number = 'night'
outside = '70305551234'
[[number]]
number = 'premium'
outside = '709001234567'
[[number]]
number = 'satellite'
outside = '700881612345678'
[[number]]
number = 'abroad'
outside = '700442079460123'
[[number]]
number = 'help'
outside = '7112'
";

const ONWARD: &str = "start = 'on'\n[steps.on]\ndo = 'transfer'\nnumber = 'night'\n";

/// Whether the command succeeds, and what it prints.
fn tandem(words: &[&str], file: &Path, data: &Path) -> (bool, String) {
    let mut command = Command::new(program());
    let output = command.args(words).arg("--config").arg(file).arg("--data").arg(data).output();
    let output = output.unwrap();
    (output.status.success(), String::from_utf8([output.stdout, output.stderr].concat()).unwrap())
}

fn start(file: &Path, http: &str, data: &Path, password: &str, version: u8) -> (Node, Person) {
    let mut node = Node::start_under(&with_defaults(), file, http, data);
    node.wait_ready();
    let (login, mut token) = (json!({ "user": "admin", "password": password }).to_string(), None);
    wait_until("the administrator signs in", A_MINUTE, || {
        let answer = request(node.http, "POST", "/api/v1/login", None, &login).unwrap().1;
        token = serde_json::from_str::<Value>(&answer).unwrap()["token"].as_str().map(Into::into);
        token.is_some()
    });
    let admin = Person { at: node.http, token: token.unwrap() };
    admin.sees("status", "/agreed", version);
    (node, admin)
}

fn publish(admin: &Person, more: &str) -> (u16, Value) {
    let mut present = admin.gets("configuration");
    present["flows"]["onward"] = ONWARD.into();
    let text = format!("{}\n{more}", present["text"].as_str().unwrap());
    let draft = json!({ "text": text, "flows": present["flows"] });
    let body = json!({ "over": present["revision"], "draft": draft, "note": "ordinary use" });
    admin.tries("PUT", "configuration", &body.to_string())
}

fn is_safe(admin: &Person) {
    let (status, answer) = publish(admin, ORDINARY);
    assert_eq!(status, 200, "{answer}");
    let sip = SocketAddr::new(admin.at.ip(), 5060);
    let mut provider = Line::at(format!("{CARRIER}:5090").parse().unwrap(), sip);
    let calls = |ip, number| {
        let mut line = Line::new(ip, sip);
        let offer = line.sdp("sendrecv");
        line.calls("alice", number, &offer);
        line
    };
    calls(STRANGER, "waiting").is_told(200);
    for (number, status) in
        [("extension", 401), ("night", 401), ("70305551234", 401), ("menu", 403)]
    {
        calls(STRANGER, number).is_told(status);
    }
    let warnings = admin.gets("configuration/warnings").to_string();
    assert!(warnings.contains(&format!("{STRANGER} to menu")), "{warnings}");
    for number in ["premium", "satellite", "abroad"] {
        calls(CARRIER, number).is_told(403);
    }
    // The first INVITE at the provider shows that none of the calls above has left.
    for (ip, number, sent) in [(STRANGER, "help", "112"), (CARRIER, "menu", "0305551234")] {
        let _caller = calls(ip, number);
        let invite = provider.is_called_within(A_MINUTE);
        assert!(invite.0.starts_with(&format!("INVITE sip:{sent}@")), "{}", invite.0);
    }
    let limits = admin.gets("call-limits");
    let mut items = limits["items"].as_array().unwrap().iter();
    let carrier = items.find(|item| item["name"] == "carrier").unwrap();
    assert_eq!([&carrier["calls_max"], &carrier["minutes_max"]], [10_000, 20_000]);

    for key in ["password", "phone_password"] {
        let body = json!({ key: "1" }).to_string();
        assert_eq!(admin.tries("PUT", "configuration/people/ana", &body).0, 422, "{key}");
    }
    let (status, answer) = publish(admin, "[[phone]]\nname = 'hall'\npassword = '1'\n");
    assert!(status == 422 && answer.to_string().contains("at least 8"), "{answer}");
}

#[test]
fn the_smallest_example_of_the_manual_is_safe() {
    let page = include_str!("../../docs/operate/networks.md");
    let examples = page.split("```toml\n").skip(1).filter_map(|rest| rest.split("```").next());
    let example = examples.filter(|text| text.contains("[sip]")).min_by_key(|text| text.len());
    let folder = fresh_directory("smallest");
    let (file, data) = (folder.join("node.toml"), folder.join("data"));
    let admin = format!("[[agent]]\nid = 'admin'\nrole = 'administrator'\npassword = '{PASSWORD}'");
    fs::write(&file, format!("{}\n{admin}", example.unwrap())).unwrap();

    fs::write(folder.join("ana.secret"), "1").unwrap();
    let (has_run, said) = tandem(&["run"], &file, &data);
    assert!(!has_run && said.contains("choose another phone_password for ana"), "{said}");

    fs::write(folder.join("ana.secret"), "a long walk home").unwrap();
    let (_node, admin) = start(&file, "127.0.0.1:8080", &data, PASSWORD, NEWEST);
    is_safe(&admin);
    let (is_valid, said) = tandem(&["check"], &file, &data);
    assert!(is_valid && !said.contains("An upgrade"), "{said}");
}

#[test]
fn the_desk_and_check_warn_of_what_is_missing_for_the_flows_in_force() {
    let folder = fresh_directory("references");
    let (file, data) = (folder.join("node.toml"), folder.join("data"));
    let text = format!(
        "[sip]\nudp = ['127.0.0.1:5060']\ntcp = []\n[flows]\ndirectory = 'flows'\n\
         [[agent]]\nid = 'admin'\nrole = 'administrator'\npassword = '{PASSWORD}'\n"
    );
    fs::write(&file, text).unwrap();
    let flow = "start = 'tell'\nsteps.end = { do = 'hang_up' }\n\
        steps.tell = { do = 'notify', channel = 'sms', text = 'Hello', next = 'end', on_failure = 'end' }";
    fs::create_dir(folder.join("flows")).unwrap();
    fs::write(folder.join("flows/thanks.toml"), flow).unwrap();
    fs::write(folder.join("flows/broken.toml"), "start = 'nowhere'").unwrap();
    let warning = "in flow thanks, step tell needs the channel sms, which does not exist";

    let (_node, admin) = start(&file, "127.0.0.1:8080", &data, PASSWORD, NEWEST);
    let warnings = admin.gets("configuration/warnings").to_string();
    assert!(warnings.contains(warning) && warnings.contains("thanks/tell"), "{warnings}");
    assert_eq!(warnings.matches("advice-flow-file-invalid").count(), 1, "{warnings}");
    fs::remove_file(folder.join("flows/broken.toml")).unwrap();
    assert!(!admin.gets("configuration/warnings").to_string().contains("broken.toml"));
    let (is_valid, said) = tandem(&["check"], &file, &data);
    assert!(is_valid && said.contains(warning), "{said}");

    // From here on, the published flows count.
    let present = admin.gets("configuration");
    let draft = json!({ "text": present["text"], "flows": present["flows"] });
    let change = json!({ "over": present["revision"], "draft": draft, "note": "" });
    let (status, answer) = admin.tries("PUT", "configuration", &change.to_string());
    assert_eq!(status, 200, "{answer}");
    fs::rename(folder.join("flows/thanks.toml"), folder.join("flows/ignored.toml")).unwrap();
    wait_until("check reads the published flows", A_MINUTE, || {
        let (is_valid, said) = tandem(&["check"], &file, &data);
        is_valid && said.contains(warning) && !said.contains("in flow ignored")
    });
}

fn released(version: u8) -> (PathBuf, PathBuf) {
    let folder = fresh_directory("upgraded");
    let archive = format!("{}/tests/released/{version}/node.tar.xz", env!("CARGO_MANIFEST_DIR"));
    let unpacked = Command::new("tar").args(["xJf", &archive, "-C"]).arg(&folder).status();
    assert!(unpacked.unwrap().success());
    (folder.join("node.toml"), folder.join("data"))
}

#[test]
fn released_data_is_safe_before_the_upgrade_is_final() {
    let (file, data) = released(6);
    fs::write(data.join("hold-version"), "").unwrap();
    let (_node, admin) = start(&file, "127.0.5.1:8080", &data, "admin", 6);
    admin.sees("call-limits", "/unlimited_trunks", json!([]));
    is_safe(&admin);
    assert_eq!(admin.gets("status")["agreed"], 6);
}

/// Version 4 has no call limits, and the data of version 6 has a published configuration.
#[test]
fn released_data_is_safe_after_the_upgrade_and_check_says_so_before() {
    for version in [4, 6] {
        let (file, data) = released(version);
        if version == 6 {
            // Only the published limits count.
            let text = fs::read_to_string(&file).unwrap();
            fs::write(&file, text.replace("calls_per_day = 500\n", "")).unwrap();
        }
        let (is_valid, said) = tandem(&["check"], &file, &data);
        assert!(is_valid && said.contains("require_authentication = false"), "{said}");
        assert!(said.contains("Change the weak ones of: ana"), "{said}");
        assert_eq!(said.contains("at most 500 calls a day"), version == 4, "{said}");

        // The old password still works.
        let (_node, admin) = start(&file, "127.0.5.1:8080", &data, "admin", NEWEST);
        admin.sees("call-limits", "/unlimited_trunks", json!([]));
        is_safe(&admin);
    }
}

#[test]
fn a_weak_password_behind_a_hash_is_named_from_its_first_use_until_it_is_changed() {
    let folder = fresh_directory("hashed");
    let (file, hash) = (folder.join("node.toml"), passwords::hash(&Secret::new("ana")));
    let text = format!(
        "[sip]\nudp = ['127.0.0.1:5060']\ntcp = []\n[http]\nlisten = '0.0.0.0:8080'\n\
         [[agent]]\nid = 'admin'\nrole = 'administrator'\npassword = '{PASSWORD}'\n\
         [[agent]]\nid = 'ana'\npassword_hash = '{hash}'\n"
    );
    fs::write(&file, text).unwrap();
    let (_node, admin) = start(&file, "127.0.0.1:8080", &folder.join("data"), PASSWORD, NEWEST);
    let is_named = || admin.gets("configuration/warnings").to_string().contains("password for ana");
    let wrong = json!({ "user": "ana", "password": "1" }).to_string();
    assert_eq!(request(admin.at, "POST", "/api/v1/login", None, &wrong).unwrap().0, 401);
    assert!(!is_named());
    let ana = Person::at(admin.at, "ana");
    assert!(is_named());
    let change = json!({ "old": "ana", "new": "a long walk home" }).to_string();
    assert_eq!(ana.tries("PUT", "password", &change).0, 200);
    assert!(!is_named());
}
