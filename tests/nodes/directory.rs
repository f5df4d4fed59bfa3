//! People, teams and queues are changed one at a time, at all of three nodes.

use std::process::Command;
use std::thread;

use serde_json::{Value, json};
use tandem_http::client::Server;
use tandem_settings::config::types::Secret;
use tandem_settings::passwords::hash;

use crate::support::cluster::{Cluster, others};
use crate::support::person::{A_MINUTE, Person};
use crate::support::{fresh_directory, program, request_within, wait_until};

/// Repeats the request while its result is open, as the manual says.
fn asks(who: &Person, method: &str, path: &str, body: &Value) -> (u16, Value) {
    let (path, mut answer) = (format!("/api/v1/configuration/{path}"), (0, String::new()));
    wait_until(&path, A_MINUTE, || {
        answer =
            request_within(A_MINUTE, who.at, (method, &path), Some(&who.token), &body.to_string())
                .unwrap();
        answer.0 < 503
    });
    (answer.0, serde_json::from_str(&answer.1).unwrap())
}

#[track_caller]
fn puts(who: &Person, path: &str, keys: &Value) -> Value {
    let (status, answer) = asks(who, "PUT", path, keys);
    assert_eq!(status, 200, "{path}: {answer}");
    answer
}

fn removes(who: &Person, path: &str) -> u16 {
    asks(who, "DELETE", path, &Value::Null).0
}

fn entries_are_set_and_read([one, two, _]: &[Person; 3]) {
    let same = puts(one, "people/ana", &json!({ "name": "Ana", "role": "agent" }));
    assert_eq!(same, json!({ "revision": 0, "changed": false, "replaced_files": false }));
    assert_eq!(puts(one, "teams/day", &json!({ "lead": "sue" }))["replaced_files"], true);
    puts(two, "queues/returns", &json!({ "name": "退货", "ring_seconds": 20 }));
    let name = "Eva \"B\"\n[[agent]]";
    let eva = json!({ "name": name, "password": "eva", "phone_password": "1234", "team": "day", "queues": ["returns"] });
    let revision = &puts(one, "people/eva", &eva)["revision"];
    assert_eq!(
        puts(two, "people/eva", &eva),
        json!({ "revision": revision, "changed": false, "replaced_files": false })
    );
    let last = &one.gets("configuration/revisions")["items"][0];
    assert_eq!(
        [&last["revision"], &last["by"], &last["note"]],
        [revision, &json!("admin"), &json!("API: set agent eva")]
    );
    assert_eq!(two.gets("configuration/people/eva")["name"], name);
    puts(one, "people/eva", &json!({ "name": null, "skills": { "german": 3 } }));
    let expected = json!({
        "id": "eva", "role": "agent", "team": "day", "queues": ["returns"], "skills": { "german": 3 },
        "answers_on": "phone", "always_ready": false, "supervises": [],
    });
    assert_eq!(two.gets("configuration/people/eva"), expected);
    assert_eq!(
        two.gets("configuration/people?after=ben&limit=1"),
        json!({ "items": [expected], "next": "eva" })
    );
    Person::at(two.at, "eva");
    for path in ["people/eva", "teams/day", "queues/sales"] {
        assert_eq!(puts(one, path, &one.gets(&format!("configuration/{path}")))["changed"], false);
    }
}

fn refusals_name_their_cause(admin: &Person) {
    let before = admin.gets("configuration");
    for (path, keys, status, cause) in [
        (
            "people/eva",
            json!({ "queues": ["salse"] }),
            422,
            "agent eva, queues: there is no queue salse",
        ),
        ("people/eva", json!({ "nmae": "Eva" }), 422, "nmae"),
        ("people/eva", json!({ "pasword": null }), 422, "unknown key `pasword`"),
        ("people/eva", json!({ "id": "eve" }), 422, "differs"),
        ("people/eva", json!({ "password": "" }), 422, "1 to 256 bytes"),
        ("people/eva", json!({ "phone_password_file": "node1.toml" }), 422, "give phone_password"),
        ("people/a%20b", json!({}), 422, "Latin letters"),
        ("people/ADMIN", json!({}), 409, "differs only in case"),
        ("people/eva", json!([]), 400, "expected a map"),
        ("queues/sales", json!({ "ring_seconds": -1 }), 422, "queue sales, ring_seconds: -1"),
        ("people/admin", json!({ "role": "agent" }), 422, "lock you out"),
        ("people/admin", Value::Null, 409, "lock you out"),
        ("people/sue", Value::Null, 409, "team day, lead"),
        ("teams/day", Value::Null, 409, "agent eva, team"),
        ("queues/sales", Value::Null, 409, "number sales, queue"),
        ("people/nobody", Value::Null, 404, "nobody"),
    ] {
        let answer = asks(admin, if keys.is_null() { "DELETE" } else { "PUT" }, path, &keys);
        assert!(
            answer.0 == status && answer.1["message"].as_str().unwrap().contains(cause),
            "{path} {keys}: {answer:?}"
        );
    }
    assert_eq!(admin.gets("configuration"), before);
}

fn a_removed_person_stays_signed_out(admins: &[Person; 3]) {
    let [one, two, _] = admins;
    let keys = json!({ "role": "supervisor", "queues": ["returns"], "password_hash": hash(&Secret::new("sue")) });
    puts(one, "people/sue", &keys);
    puts(two, "queues/returns", &json!({ "member": [{ "agent": "sue" }, { "agent": "eva" }] }));
    let token = Person::at(two.at, "sue").token;
    let statuses = || {
        admins.each_ref().map(|admin| {
            admin.gets("status?linear=true");
            Person { at: admin.at, token: token.clone() }.tries("GET", "calls", "").0
        })
    };
    assert_eq!(statuses(), [200; 3]);
    let socket = async {
        let mut socket = Server::new(&two.at.to_string()).unwrap().connect().await.unwrap();
        socket
            .send_text(json!({ "type": "hello", "version": 1, "token": token }).to_string())
            .await
            .unwrap();
        assert!(socket.receive_text().await.unwrap().contains("welcome"));
        assert_eq!(removes(one, "people/sue?detach=true"), 200);
        while !socket.receive_text().await.unwrap().contains(r#""why":"reconfigured""#) {}
    };
    let runtime = tokio::runtime::Runtime::new().unwrap();
    runtime.block_on(async { tokio::time::timeout(A_MINUTE, socket).await }).unwrap();
    assert_eq!(statuses(), [401; 3]);
    assert_eq!(two.gets("configuration/teams/day"), json!({ "id": "day" }));
    assert_eq!(two.gets("configuration/queues/returns")["member"][0]["agent"], "eva");
    puts(one, "people/sue", &keys);
    assert_eq!(statuses(), [401; 3], "the login and even the hash are the same");
    Person::at(one.at, "sue").gets("calls");
}

fn older_drafts_and_exports_are_refused(admin: &Person) {
    let folder = fresh_directory("export");
    let ctl = |arguments: &[&str]| {
        let mut command = Command::new(program());
        command.args(["ctl", "--server", &format!("http://{}", admin.at), "configuration"]);
        let output = command.args(arguments).arg(&folder).env("TANDEM_PASSWORD", "admin").output();
        String::from_utf8(output.unwrap().stderr).unwrap()
    };
    assert_eq!([ctl(&["export"]), ctl(&["publish"])], [""; 2]);
    let open = admin.gets("configuration");
    puts(admin, "teams/night", &json!({}));
    let draft = json!({ "over": open["revision"], "draft": { "text": open["text"], "flows": open["flows"] } });
    assert_eq!(admin.tries("PUT", "configuration", &draft.to_string()).0, 409);
    assert!(ctl(&["publish"]).contains("set team night"));
    assert_eq!([ctl(&["publish", "--overwrite"]), ctl(&["publish"])], [""; 2]);
    assert_eq!(removes(admin, "teams/night"), 404);

    let at_desk = json!({ "over": admin.gets("configuration")["revision"], "draft": draft["draft"], "note": "by Sue" });
    assert_eq!(admin.tries("PUT", "configuration", &at_desk.to_string()).0, 200);
    assert!(ctl(&["publish"]).contains("by Sue"));
    std::fs::write(folder.join(".revision"), at_desk["over"].to_string()).unwrap();
    assert_eq!(ctl(&["publish"]), "", "as version 5 exported it");
}

/// Adds `each` people from each of 16 threads a node. Two requests are wrong.
fn syncs(admins: &[&Person], each: usize, meanwhile: impl FnOnce()) {
    let threads = admins.len() * 16;
    thread::scope(|scope| {
        for (thread, admin) in admins.iter().cycle().take(threads).enumerate() {
            scope.spawn(move || {
                for number in thread * each..(thread + 1) * each {
                    let (queue, status) =
                        if [7, 50].contains(&number) { ("none", 422) } else { ("sales", 200) };
                    let answer = asks(
                        admin,
                        "PUT",
                        &format!("people/x{number}"),
                        &json!({ "queues": [queue] }),
                    );
                    assert_eq!(answer.0, status, "{answer:?}");
                }
            });
        }
        meanwhile();
    });
    let count = |path| admins[0].gets(path)["items"].as_array().unwrap().len();
    let (people, revisions) = (
        count("configuration/people?after=x&limit=1000"),
        count("configuration/revisions?limit=1000"),
    );
    assert_eq!(people, threads * each - 2);
    assert!(revisions < people / 2, "{revisions}");
}

#[test]
fn people_teams_and_queues_change_one_at_a_time() {
    let mut cluster = Cluster::start_with("127.0.146.3", 15, |_, text| {
        text + "\n[[number]]\nnumber = '7001'\nagent = 'sue'\n"
    });
    let admins = [1, 2, 3].map(|node| Person::at(cluster.http(node), "admin"));
    entries_are_set_and_read(&admins);
    refusals_name_their_cause(&admins[2]);
    a_removed_person_stays_signed_out(&admins);
    older_drafts_and_exports_are_refused(&admins[0]);
    let paths = ["people/sue", "people/eva?detach=true", "teams/day", "queues/returns"];
    assert_eq!(paths.map(|path| removes(&admins[1], path)), [200; 4]);

    let leader = cluster.leader();
    syncs(&others(leader).map(|node| &admins[node - 1]), 5, || {
        admins[leader - 1].sees("configuration/people/x0", "/id", "x0");
        cluster.nodes[leader - 1].kill();
    });
}
