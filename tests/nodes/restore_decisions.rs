//! A restore to an earlier moment keeps the later erasures, revocations and opt-outs, and its trial covers nodes that join.

use std::fs;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::{Value, json};
use tandem::backup::folder::{Folder, Use};
use tandem::features::FEATURES;
use tandem_center::version::NEWEST;
use tandem_records::audit::offline::audit;
use tandem_settings::clock::unix_ms;

use crate::backup::{back_up, does, leaves_message, list, tables};
use crate::campaigns::plans;
use crate::support::cluster::Cluster;
use crate::support::person::{A_MINUTE, Person};
use crate::support::{Node, fresh_directory, request, wait_until, with_clock};
use crate::webhooks::receiver::Receiver;

const ERASED: &str = "customers/00000000000000a1";
const DUPLICATE: &str = "customers/00000000000000a2";
const HELD: &str = "customers/00000000000000b1";
/// Its customer is deleted, and somebody else gets the id and is erased.
const REUSED: &str = "customers/00000000000000c1";

const NEW_PASSWORD: &str = "a much longer one";

const SMS: &str = r#"
[[channel]]
id = "sms"
queue = "sales"
token = "sixteenbytesormore"
[channel.sms]
url = "http://127.11.7.19:5071"
form = ["to={to}", "text={text}"]
"#;

/// What exists at the restored moments, and is the subject of a later decision.
struct Earlier {
    revoked_key: Value,
    kept_key: Value,
    campaign: String,
    /// The first is deleted, the second held, and the third is the erased customer's.
    recordings: Vec<String>,
}

#[test]
fn later_decisions_are_in_force_from_the_first_request() {
    let mut cluster = Cluster::alone("127.11.7.1");
    cluster.edit(1, |text| text + SMS);
    cluster.nodes[0].end();
    cluster.restart(1);
    let (http, folder) = (cluster.http(1), fresh_directory("backups"));
    let admin = Person::at(http, "admin");
    let earlier = prepare(&cluster, &admin);
    let config = ["--create", "--config", cluster.config(1).to_str().unwrap()];
    // The node's file is in force in the first backup, and a published configuration in the second.
    back_up(&cluster.nodes[0].data, &folder, &config);
    succeeds(&admin, "PUT", "configuration/people/ana", &json!({ "name": "Ana Berg" }));
    back_up(&cluster.nodes[0].data, &folder, &config);
    decide(&admin, &earlier);
    back_up(&cluster.nodes[0].data, &folder, &config);
    cluster.nodes[0].end();

    for backup in [0, 1] {
        let (data, said) = restore(&folder, backup, &[]);
        let counts = said.lines().skip_while(|line| !line.starts_with("Decisions until")).skip(1);
        assert_eq!(
            Vec::from_iter(counts.map_while(|line| line.strip_prefix("    "))),
            [
                "recordings put on legal hold: 1",
                "recordings deleted: 2",
                "customers put on legal hold: 1",
                "customers erased: 2",
                "opt-outs from messages added: 1",
                "do-not-call entries added: 1",
                "consents of leads withdrawn: 1",
                "API keys revoked: 1",
                "passwords changed: 1",
                "removed or suspended people locked out: 2",
            ],
            "{said}"
        );
        assert!(said.contains("1 customers were added after the restored moment"), "{said}");
        assert!(!format!("{:?}", tables(&data)).contains("Zelda"));
        let mut node =
            Node::start_in(&data.join("configuration/node.toml"), &http.to_string(), &data);
        node.wait_ready();
        has_decisions(http, &earlier);
        node.end();
        let report = audit(&data, &FEATURES.catalog()).unwrap();
        assert!(report.good, "{:#?}", report.findings);
    }

    let (data, said) = restore(&folder, 1, &["--undo-later-decisions"]);
    assert!(said.contains("was applied again. Repeat any erasures"), "{said}");
    let rows = tables(&data);
    assert_eq!(["customer", "api_key", "do_not_call"].map(|table| rows[table].len()), [4, 2, 0]);
}

#[test]
fn an_operator_gets_in_when_all_administrators_have_left_since() {
    let mut cluster = Cluster::alone("127.11.7.1");
    cluster.nodes[0].wait_ready();
    let (http, folder) = (cluster.http(1), fresh_directory("backups"));
    let admin = Person::at(http, "admin");
    let config = ["--create", "--config", cluster.config(1).to_str().unwrap()];
    succeeds(&admin, "PUT", "configuration/people/ana", &json!({ "name": "Ana Berg" }));
    back_up(&cluster.nodes[0].data, &folder, &config);
    succeeds(&admin, "PUT", "configuration/people/sue", &json!({ "role": "administrator" }));
    let successor = Person::at(http, "sue");
    succeeds(&successor, "DELETE", "configuration/people/admin?detach=true", &Value::Null);
    back_up(&cluster.nodes[0].data, &folder, &config);
    cluster.nodes[0].end();

    let (data, said) = restore(&folder, 0, &[]);
    assert!(said.contains("`tandem reset-password`: admin"), "{said}");
    let mut node = Node::start_in(&data.join("configuration/node.toml"), &http.to_string(), &data);
    node.wait_ready();
    assert_eq!(signs_in(http, ("admin", "admin")), 401);
    let mut reset = Command::new(crate::support::program());
    reset.args(["reset-password", "admin", "--data"]).arg(&data);
    assert!(reset.env("TANDEM_NEW_PASSWORD", NEW_PASSWORD).status().unwrap().success());
    assert_eq!(signs_in(http, ("admin", NEW_PASSWORD)), 200);
}

fn prepare(cluster: &Cluster, admin: &Person) -> Earlier {
    for (path, name) in [(ERASED, "Zelda Fox"), (DUPLICATE, "Zelda F."), (REUSED, "Carl")] {
        succeeds(admin, "PUT", path, &json!({ "name": name }));
    }
    let contacts = json!([{ "channel": "phone", "address": "+49305557777" }]);
    succeeds(admin, "PUT", HELD, &json!({ "name": "Bob", "contacts": contacts }));
    for calls in 1..=3 {
        leaves_message(cluster, 1);
        cluster.records_are(1, calls);
        cluster.wait_for_calls(1, 0);
    }
    let messages = admin.gets("messages");
    let field = |name: &str| {
        let items = messages["items"].as_array().unwrap().iter();
        Vec::from_iter(items.map(|message| message[name].as_str().unwrap().to_owned()))
    };
    let link = json!({ "customer": ERASED.strip_prefix("customers/") });
    succeeds(admin, "PUT", &format!("calls/{}/customer", field("call")[2]), &link);
    let key =
        |name| admin.posts("api-keys", &json!({ "name": name, "scopes": ["edit-customers"] }));
    let settings = json!({ "name": "Spring", "queue": "sales", "mode": "preview" });
    let campaign = plans(admin, settings, "phone,name,consent\n+493055510001,Dora,web form\n");
    Earlier { revoked_key: key("CRM"), kept_key: key("Shop"), campaign, recordings: field("id") }
}

fn decide(admin: &Person, earlier: &Earlier) {
    let none = &Value::Null;
    let version = |path: &str| admin.gets(path)["version"].clone();
    let duplicate = DUPLICATE.strip_prefix("customers/");
    let merge = json!({ "duplicate": duplicate, "version": version(ERASED), "duplicate_version": version(DUPLICATE) });
    succeeds(admin, "POST", &format!("{ERASED}/merge"), &merge);
    erase(admin, ERASED);
    succeeds(admin, "DELETE", &format!("{REUSED}?version={}", version(REUSED)), none);
    succeeds(admin, "PUT", REUSED, &json!({ "name": "Somebody else" }));
    erase(admin, REUSED);
    succeeds(admin, "PUT", &format!("{HELD}/hold"), &json!({ "reason": "case 13" }));
    let opt_out = json!({ "channel": "sms", "address": "+49305557777", "opted_out": true });
    succeeds(admin, "PUT", &format!("{HELD}/opt-outs"), &opt_out);

    succeeds(admin, "DELETE", &format!("recordings/{}", earlier.recordings[0]), none);
    let hold = format!("recordings/{}/hold", earlier.recordings[1]);
    succeeds(admin, "POST", &hold, &json!({ "reason": "case 12" }));
    succeeds(admin, "POST", "campaigns/do-not-call", &json!({ "phone": "+493055510002" }));
    succeeds(admin, "DELETE", &format!("{}/leads/1/consent", earlier.campaign), none);

    // A new key of the same name must not keep the old one alive.
    succeeds(admin, "DELETE", &format!("api-keys/{}", earlier.revoked_key["key"]["number"]), none);
    admin.posts("api-keys", &json!({ "name": "CRM", "scopes": ["edit-customers"] }));
    succeeds(admin, "DELETE", "configuration/people/ben?detach=true", none);
    succeeds(admin, "PUT", "configuration/people/sue", &json!({ "suspended": true }));
    let change = json!({ "old": "ana", "new": NEW_PASSWORD });
    succeeds(&Person::at(admin.at, "ana"), "PUT", "password", &change);
}

fn has_decisions(http: SocketAddr, earlier: &Earlier) {
    let with_key = |key: &Value| {
        let program = Person { at: http, token: key["secret"].as_str().unwrap().to_owned() };
        program.tries("GET", HELD, "").0
    };
    assert_eq!([&earlier.revoked_key, &earlier.kept_key].map(with_key), [401, 200]);
    let logins = [("ben", "ben"), ("sue", "sue"), ("ana", "ana"), ("ana", NEW_PASSWORD)];
    assert_eq!(logins.map(|login| signs_in(http, login)), [401, 401, 401, 200]);

    let admin = Person::at(http, "admin");
    for person in ["ben", "sue"] {
        let shown = admin.gets(&format!("configuration/people/{person}")).to_string();
        assert!(shown.contains(r#""suspended":true"#), "{shown}");
    }
    assert_eq!([ERASED, DUPLICATE].map(|path| admin.tries("GET", path, "").0), [404, 404]);
    assert_eq!(admin.gets(REUSED)["name"], "Carl");
    assert!(admin.gets(&format!("{HELD}/hold")).to_string().contains("case 13"));
    assert_eq!(admin.gets(&format!("{HELD}/opt-outs"))[0]["opted_out"], true);
    assert_eq!(admin.gets("campaigns/do-not-call/+493055510002")["added_by"], "admin");
    assert_eq!(
        admin.gets(&format!("{}/lists/1/leads", earlier.campaign))["items"][0]["state"],
        "blocked"
    );
    let recording = |method, at: usize| {
        let path = format!("/api/v1/recordings/{}", earlier.recordings[at]);
        request(http, method, &path, Some(&admin.token), "").unwrap().0
    };
    assert_eq!([recording("GET", 0), recording("DELETE", 1), recording("GET", 2)], [404, 409, 404]);
    let log = admin.gets("audit-log?action=repeat-decision").to_string();
    assert!(
        log.contains("erase customer 00000000000000a1") && log.contains("lock out ben"),
        "{log}"
    );
}

#[test]
fn a_backup_from_before_an_upgrade_gets_the_decisions_from_after_it() {
    for (version, stopped_at) in [(3, 1_797_965_495), (5, 1_798_710_188)] {
        let folder = fresh_directory("released");
        let stored = format!("{}/tests/released/{version}/node.tar.xz", env!("CARGO_MANIFEST_DIR"));
        assert!(
            Command::new("tar")
                .args(["xJf", &stored, "-C"])
                .arg(&folder)
                .status()
                .unwrap()
                .success()
        );
        let (backups, then) =
            (folder.join("backups"), stopped_at - (unix_ms() / 1_000).cast_signed());
        let start = |data: &Path| {
            let file = folder.join("node.toml");
            let mut node = Node::start_under(&with_clock(then), &file, "127.0.5.1:8080", data);
            node.wait_ready();
            let admin = Person::at(node.http, "admin");
            (node, admin)
        };
        let data = folder.join("data");
        back_up(&data, &backups, &["--create"]);
        let (mut node, admin) = start(&data);
        admin.sees("status", "/agreed", NEWEST);
        let customer = admin.gets("customers")["items"][0]["id"].clone();
        let customer = format!("customers/{}", customer.as_str().unwrap());
        erase(&admin, &customer);
        succeeds(&admin, "DELETE", "configuration/people/sue?detach=true", &Value::Null);
        node.kill();
        back_up(&data, &backups, &[]);

        let (data, said) = restore(&backups, 0, &[]);
        assert!(said.contains("customers erased: 1") && said.contains("locked out: 1"), "{said}");
        let (mut node, admin) = start(&data);
        assert_eq!(admin.tries("GET", &customer, "").0, 404);
        assert_eq!(
            [("sue", "sue"), ("ana", "ana")].map(|login| signs_in(node.http, login)),
            [401, 200]
        );
        node.end();
        let report = audit(&data, &FEATURES.catalog()).unwrap();
        assert!(report.good, "{:#?}", report.findings);
    }
}

#[test]
fn a_damaged_later_backup_is_named_and_the_one_before_it_counts() {
    let mut cluster = Cluster::by_init("127.11.10.", 1, |text| text);
    let (admin, folder) = (Person::at(cluster.http(1), "admin"), fresh_directory("backups"));
    for phone in ["+493055510001", "+493055510002", "+493055510003"] {
        succeeds(&admin, "POST", "campaigns/do-not-call", &json!({ "phone": phone }));
        back_up(&cluster.nodes[0].data, &folder, &["--create"]);
    }
    cluster.nodes[0].end();
    let backups = Folder::open(&folder, Use::Read, || ());
    let newest = backups.unwrap().backups().unwrap().pop().unwrap();
    let piece = newest.log.last().unwrap().pieces.last().unwrap();
    fs::write(folder.join("pieces").join(&piece[..2]).join(piece), "damaged").unwrap();

    let (_, said) = restore(&folder, 0, &[]);
    assert!(
        said.contains("do-not-call entries added: 1") && said.contains("cannot be read"),
        "{said}"
    );
}

#[test]
fn a_node_that_joins_a_restored_one_sends_nothing_until_the_trial_ends() {
    let mut old = Cluster::by_init("127.11.8.", 1, |text| text);
    let (receiver, folder) = (Receiver::start(), fresh_directory("backups"));
    let endpoint = json!({ "name": "CRM", "url": receiver.url, "events": ["customer.*"] });
    Person::at(old.http(1), "admin").posts("webhooks", &endpoint);
    old.nodes[0].end();
    let config = ["--create", "--config", old.config(1).to_str().unwrap()];
    back_up(&old.nodes[0].data, &folder, &config);

    let (data, _) = restore(&folder, 0, &[]);
    let mut cluster = Cluster::of_one("127.11.8.", data.join("configuration/node.toml"), &data);
    succeeds(&Person::at(cluster.http(1), "admin"), "PUT", ERASED, &json!({ "name": "Zelda" }));
    cluster.join_by_init(2, 1, &[]).unwrap();
    cluster.join_by_init(3, 1, &[]).unwrap();
    let marks = Vec::from_iter(cluster.nodes.iter().map(|node| node.data.join("restored-apart")));
    wait_until("every node shows the trial", A_MINUTE, || marks.iter().all(|mark| mark.exists()));
    cluster.nodes[1].kill();
    cluster.restart(2);
    let admin = Person::at(cluster.http(2), "admin");
    succeeds(&admin, "PUT", HELD, &json!({ "name": "Bob" }));

    cluster.nodes[0].end();
    assert_eq!(receiver.events(), []);
    fs::remove_file(&marks[0]).unwrap();
    cluster.restart(1);
    wait_until("the trial has ended", A_MINUTE, || marks.iter().all(|mark| !mark.exists()));
    // The others send without having been restarted.
    cluster.nodes[0].end();
    succeeds(&admin, "PUT", REUSED, &json!({ "name": "Carl" }));
    wait_until("the events are sent", A_MINUTE, || {
        let names = receiver.events().into_iter().map(|(_, event)| event.to_string());
        let sent = String::from_iter(names);
        ["a1", "b1", "c1"].iter().all(|id| sent.contains(&format!("00000000000000{id}")))
    });
}

#[test]
fn the_trial_of_a_folder_that_release_1_has_restored_covers_a_node_that_joins() {
    let mut cluster = Cluster::by_init("127.11.9.", 1, |text| text);
    cluster.nodes[0].end();
    fs::write(cluster.nodes[0].data.join("restored-apart"), "").unwrap();
    cluster.restart(1);
    cluster.join_by_init(2, 1, &[]).unwrap();
    let mark = cluster.nodes[1].data.join("restored-apart");
    wait_until("the new node is on trial", A_MINUTE, || mark.exists());
}

/// Restores the backup at this place in the list. Returns the new data folder, and what the command says.
fn restore(folder: &Path, backup: usize, more: &[&str]) -> (PathBuf, String) {
    let (listed, data) = (list(folder), fresh_directory("restored").join("data"));
    let id = listed.lines().nth(backup).unwrap().split_whitespace().nth(4).unwrap();
    let [from, to] = [folder, &data].map(|path| path.to_str().unwrap());
    let said = does(&[&["restore", from, "--data", to, "--backup", id], more].concat());
    (data, said)
}

#[track_caller]
fn succeeds(who: &Person, method: &str, path: &str, body: &Value) {
    let body = if body.is_null() { String::new() } else { body.to_string() };
    let (status, answer) = who.tries(method, path, &body);
    assert!(status < 300, "{method} {path}: {status} {answer}");
}

fn erase(admin: &Person, customer: &str) {
    let version = json!({ "version": admin.gets(customer)["version"] });
    admin.posts(&format!("{customer}/erase"), &version);
}

fn signs_in(http: SocketAddr, (user, password): (&str, &str)) -> u16 {
    let body = json!({ "user": user, "password": password }).to_string();
    request(http, "POST", "/api/v1/login", None, &body).unwrap().0
}
