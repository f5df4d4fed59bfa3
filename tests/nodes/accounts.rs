//! Signing out, the rule for new passwords, and an operator's reset of a password, on real nodes.

use std::fs::{self, Permissions};
use std::net::SocketAddr;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::process::{Command, Stdio};

use serde_json::{Value, json};
use tandem_settings::clock::unix_ms;
use tandem_settings::config::types::Secret;
use tandem_settings::passwords;
use tokio_tungstenite::tungstenite::{Message, connect};

use crate::support::cluster::Cluster;
use crate::support::person::{A_MINUTE, Person};
use crate::support::{program, wait_until};

fn log_in(at: SocketAddr, password: &str) -> Option<Person> {
    let body = json!({ "user": "admin", "password": password }).to_string();
    let (_, answer) = Person { at, token: String::new() }.tries("POST", "login", &body);
    Some(Person { at, token: answer["token"].as_str()?.to_owned() })
}

/// What the command prints, as an error if it fails.
fn reset(data: &Path, login: &str, password: &str) -> Result<String, String> {
    let mut command = Command::new(program());
    command.args(["reset-password", login, "--data"]).arg(data);
    let output =
        command.env("TANDEM_NEW_PASSWORD", password).env("SUDO_USER", "olga").output().unwrap();
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    if output.status.success() { Ok(text) } else { Err(text) }
}

fn signing_out_ends_one_session_everywhere(cluster: &mut Cluster) {
    let [sue, other_device] = [1, 2].map(|node| Person::at(cluster.http(node), "sue"));
    let token = sue.gets("session")["token"].as_str().unwrap().to_owned();
    let sockets = [1, 3].map(|node| {
        let (mut socket, _) = connect(format!("ws://{}/cti", cluster.http(node))).unwrap();
        let hello = json!({ "type": "hello", "version": 1, "token": token });
        socket.send(Message::text(hello.to_string())).unwrap();
        assert!(socket.read().unwrap().to_string().contains("welcome"));
        socket
    });
    assert_eq!(sue.tries("DELETE", "session?cookie_only=true", "").0, 204);
    sue.gets("queues");
    assert_eq!([0; 2].map(|_| sue.tries("DELETE", "session", "").0), [204; 2]);
    assert_eq!(sue.tries("GET", "queues", "").0, 401);
    for mut socket in sockets {
        wait_until("the socket is refused", A_MINUTE, || {
            socket.read().unwrap().to_string().contains("session-has-ended")
        });
    }
    cluster.nodes[0].kill();
    cluster.restart(1);
    for node in 1..=3 {
        let renewed = Person { at: cluster.http(node), token: token.clone() };
        renewed.sees("session", "/reason/code", "session-has-ended");
    }
    assert_eq!(other_device.gets("session")["agent"], "sue");
}

fn the_terminal_desk_signs_out_when_it_quits(admin: &Person) {
    let mut desk = Command::new(program());
    desk.args(["agent", "--user", "ana", "--server", &admin.at.to_string()]);
    assert!(
        desk.env("TANDEM_PASSWORD", "ana").stdin(Stdio::null()).output().unwrap().status.success()
    );
    admin.sees("audit-log?action=sign-out", "/items/0/person", "ana");
    let entries = admin.gets("audit-log?action=sign-out");
    let people = entries["items"].as_array().unwrap().iter().map(|entry| entry["person"].clone());
    assert_eq!(Value::from_iter(people), json!(["ana", "sue"]));
}

fn only_new_passwords_must_be_strong(admin: &Person) {
    let put = |body: Value| admin.tries("PUT", "configuration/people/eva", &body.to_string());
    for key in ["password", "phone_password"] {
        let (_, error) = put(json!({ key: "1" }));
        assert!(error.to_string().contains(&format!("choose another {key} for eva")), "{error}");
    }
    assert_eq!(put(json!({ "phone_password": "a long one" })).0, 200);
    let own = json!({ "old": "admin", "new": "12345678" }).to_string();
    assert_eq!(admin.tries("PUT", "password", &own).1["reason"]["code"], "password-obvious");
}

fn an_operator_resets_a_password(data: &Path, admin: &Person) {
    for (login, password, error) in [
        ("admin", "1", "at least 8 characters"),
        ("nobody", "a long one", "nobody has the login nobody"),
        ("eva", "a long one", "eva does not sign in with a password"),
    ] {
        let refused = reset(data, login, password).unwrap_err();
        assert!(refused.contains(error), "{refused}");
    }
    // Another user could have written this request.
    let hash = passwords::hash(&Secret::new("a long one"));
    let request =
        json!({ "login": "ana", "hash": hash, "removes_second_factor": false, "operator": "" });
    let (draft, file) = (data.join("draft"), data.join("reset-password.request"));
    fs::write(&draft, json!([[unix_ms(), 1], request]).to_string()).unwrap();
    fs::set_permissions(&draft, Permissions::from_mode(0o666)).unwrap();
    fs::rename(draft, &file).unwrap();
    wait_until("the request is discarded", A_MINUTE, || !file.exists());

    assert_eq!(
        reset(data, "admin", "a long one").unwrap(),
        "The password of admin is reset, and their sessions have ended.\n"
    );
    admin.sees("queues", "/code", "not-logged-in");
    assert!(log_in(admin.at, "admin").is_none());
    let (admin, entries) =
        (log_in(admin.at, "a long one").unwrap(), "audit-log?action=reset-password");
    admin.sees(entries, "/items/0/about", "admin node=3 second_factor=kept operator=olga");
    assert_eq!(admin.gets(entries)["items"].as_array().unwrap().len(), 1);
    assert_eq!(admin.tries("DELETE", "configuration/people/eva", "").0, 200);
    assert!(log_in(admin.at, "a long one").is_some(), "a publication keeps the new password");
}

#[test]
fn sessions_and_passwords_change_on_all_nodes() {
    let mut cluster = Cluster::start_with("127.0.217.1", 15, |_, text| {
        text.replacen("[http]\n", "[http]\nstrong_passwords = true\n", 1)
    });
    signing_out_ends_one_session_everywhere(&mut cluster);
    let admin = Person::at(cluster.http(2), "admin");
    the_terminal_desk_signs_out_when_it_quits(&admin);
    only_new_passwords_must_be_strong(&admin);
    an_operator_resets_a_password(&cluster.nodes[2].data, &admin);
}
