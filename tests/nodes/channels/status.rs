//! The status of channels and their tests, as every node shows them, also after the node that serves them has died.

use std::net::TcpListener;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::SeqCst;
use std::time::Duration;

use serde_json::{Value, json};
use tandem_channel_settings::mail::Security;

use super::dovecot::Dovecot;
use super::{PASSWORD, services, shop};
use crate::support::cluster::metrics::metrics;
use crate::support::cluster::{Cluster, others};
use crate::support::inside::Inside;
use crate::support::person::{A_MINUTE, Person};
use crate::support::visitor::to_channel;
use crate::support::wait_until;

const WRONG: &str = "not the password";
const KEY: &str = "the-key-of-the-gateway";
const TOKEN: &str = "0123456789abcdef";

const SUE: &str = "[[agent]]\nid = 'sue'\npassword = 'sue'\nrole = 'supervisor'\n";

/// The channel's last error, if her node shows this state in the API, the metrics and the alarms.
fn shown(sue: &Person, (id, state): (&str, &str)) -> Option<Value> {
    let is_failing = state == "failing";
    let metric = format!("\ntandem_channel_failing{{channel=\"{id}\"}} {}\n", u8::from(is_failing));
    let channels = sue.gets("channels");
    let channel = channels["items"].as_array().unwrap().iter().find(|of| of["id"] == id).unwrap();
    let alarms = sue.gets("alarms")["items"].to_string();
    let is_shown = channel["state"] == state
        && alarms.contains(&format!("channel {id}: ")) == is_failing
        && metrics(sue.at).is_ok_and(|text| text.contains(&metric));
    is_shown.then(|| channel["last_error"].clone())
}

/// Waits until these nodes show a state. Returns the last error.
fn shows(cluster: &Cluster, nodes: &[usize], (id, state): (&str, &str)) -> Value {
    let mut error = None;
    for node in nodes {
        let sue = Person::at(cluster.http(*node), "sue");
        wait_until(&format!("{id} is {state} at node {node}"), A_MINUTE, || {
            std::thread::sleep(Duration::from_millis(100));
            error = shown(&sue, (id, state));
            error.is_some()
        });
    }
    error.unwrap()
}

#[test]
fn a_channel_is_failing_while_its_pushes_or_its_messages_are_refused() {
    let (gateway, accepts) =
        (TcpListener::bind("127.0.0.1:0").unwrap(), Arc::new(AtomicBool::new(false)));
    let centre = format!(
        "{SUE}[[agent]]\nid = 'admin'\npassword = 'admin'\nrole = 'administrator'\n[[queue]]\nid = 'support'\n\
         [numbering]\ncountry_code = '86'\nnational_digits = 11\n[[template]]\nid = 'hi'\ntext = 'Hi'\n\
         [[channel]]\nid = 'sms'\nqueue = 'support'\nsecret = '{KEY}'\ntoken = '{TOKEN}'\n\
         sms = {{ url = 'http://{}/', form = ['to={{to}}', 'text={{text}}', 'key={{secret}}'] }}\n",
        gateway.local_addr().unwrap()
    );
    let is_open = Arc::clone(&accepts);
    // It quotes the request that it refuses.
    services::serve_http(gateway, move |body| {
        Some((if is_open.load(SeqCst) { 200 } else { 401 }, String::from_utf8_lossy(body).into()))
    });
    let node = Inside::serving("127.0.22.71", &centre, &[]);
    let [sue, admin] = ["sue", "admin"].map(|name| node.person(name));
    admin.sees("conversations/setup", "/channels/0/id", "sms");
    assert_eq!(admin.posts("channels/sms/test", &json!({}))["result"], "not-checked");
    let becomes = |state: &str| {
        let mut error = None;
        node.skips_until(state, || {
            error = shown(&sue, ("sms", state));
            error.is_some()
        });
        error.unwrap()
    };

    let pushes = |token: &str| {
        let (path, body) = (format!("sms/hook?token={token}"), "from=13800138000&text=Hello&id=1");
        to_channel(node.http(), ("POST", &path), "Accept: */*", body).unwrap().0
    };
    assert_eq!(pushes("wrong"), 401);
    let error = becomes("failing");
    assert_eq!(error["reason"], "a push was answered with 401: the token is missing or wrong");
    assert_eq!(pushes(TOKEN), 200);
    assert_eq!(becomes("working"), error, "the last error stays");

    admin.posts("notices", &json!({ "channel": "sms", "to": "13800138000", "template": "hi" }));
    let error = becomes("failing");
    let reason = error["reason"].as_str().unwrap();
    assert!(reason.contains("401") && reason.ends_with("key=…"), "{error}");
    accepts.store(true, SeqCst);
    becomes("working");
    let log = node.log_text();
    assert!(log.contains("channel sms: ") && !log.contains(KEY) && !log.contains(TOKEN), "{log}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_broken_channel_is_failing_at_every_node_until_it_works_again() {
    let mailbox = Dovecot::start().await;
    let mail = toml::to_string(&mailbox.settings(Security::Tls)).unwrap();
    let more = format!(
        "{SUE}[[channel]]\nid = 'mail'\nqueue = 'support'\nsecret = '{WRONG}'\n[channel.mail]\n{mail}"
    );
    let mut cluster = shop("127.0.22.7", &more);
    let leader = cluster.leader();
    let admin = Person::at(cluster.http(leader), "admin");

    let error = shows(&cluster, &[1, 2, 3], ("mail", "failing"));
    assert_eq!(error["part"], "connection");
    assert!(error["reason"].as_str().unwrap().starts_with("IMAP at 127.0.0.1:"), "{error}");
    let alarm = |node| {
        let alarms = Person::at(cluster.http(node), "sue").gets("alarms");
        let mut ids = alarms["items"].as_array().unwrap().iter().filter_map(|of| of["id"].as_str());
        ids.find(|id| id.starts_with("channel-failing")).unwrap().to_owned()
    };
    assert_eq!(alarm(1), alarm(2));
    assert_eq!(admin.posts("channels/mail/test", &json!({}))["result"], "failed");
    has_rights(&cluster, &admin);
    tests_before_saving(&admin);

    let server = others(cluster.leader()).into_iter().min().unwrap();
    cluster.nodes[server - 1].kill();
    let alive = others(server);
    shows(&cluster, &alive, ("mail", "failing"));
    let admin = Person::at(cluster.http(alive[0]), "admin");
    corrects_the_password(&admin);
    shows(&cluster, &alive, ("mail", "working"));
    for node in alive {
        let test = Person::at(cluster.http(node), "admin").posts("channels/mail/test", &json!({}));
        assert_eq!(test["result"], "passed", "{test}");
    }
    for log in cluster.nodes.iter().map(|node| node.log_text()) {
        assert!([WRONG, PASSWORD].iter().all(|secret| !log.contains(secret)), "{log}");
    }
}

fn tests_before_saving(admin: &Person) {
    for (value, works) in [(json!({}), false), (json!({ "secret": PASSWORD }), true)] {
        let test = admin.posts(
            "configuration/test",
            &json!({ "kind": "channel", "id": "mail", "value": value }),
        );
        assert_eq!(test["steps"][0]["ok"], works, "{test}");
    }
}

fn has_rights(cluster: &Cluster, admin: &Person) {
    let [ana, sue] = ["ana", "sue"].map(|name| Person::at(cluster.http(1), name));
    assert_eq!(ana.tries("GET", "channels", "").0, 403);
    assert_eq!(sue.tries("POST", "channels/mail/test", "").0, 403);
    assert_eq!(admin.tries("POST", "channels/none/test", "").0, 404);
    assert_eq!(admin.posts("channels/chat/test", &json!({}))["result"], "passed");
}

fn corrects_the_password(admin: &Person) {
    let held = admin.gets("configuration");
    let mail = "id = 'mail'\nqueue = 'support'\nsecret = ";
    let text = held["text"].as_str().unwrap();
    let text = text.replace(&format!("{mail}\"(unchanged)\""), &format!("{mail}'{PASSWORD}'"));
    let draft = json!({ "over": 0, "draft": { "text": text, "flows": held["flows"] } });
    let (status, answer) = admin.tries("PUT", "configuration", &draft.to_string());
    assert_eq!(status, 200, "{answer}");
}
