//! No node answers from the past: not after a write elsewhere, and not while it catches up.

use std::net::SocketAddr;

use serde_json::{Value, json};
use tokio_tungstenite::tungstenite::{Message, connect};

use crate::support::cluster::{Cluster, others};
use crate::support::person::{A_MINUTE, Person};
use crate::support::{get, request, wait_until};

/// Returns the customer's path.
fn add_customer(admin: &Person, number: usize) -> String {
    let path = format!("customers/{:016x}", number + 1);
    let body = json!({ "name": format!("Customer {number}") });
    let (status, answer) = admin.tries("PUT", &path, &body.to_string());
    assert_eq!(status, 200, "{answer}");
    path
}

/// The first answer to a hello on a WebSocket. Null if the node closes it, or does not listen.
fn greets(at: SocketAddr, path: &str, hello: &Value) -> Value {
    let answer = || {
        let (mut socket, _) = connect(format!("ws://{at}/{path}")).ok()?;
        socket.send(Message::text(hello.to_string())).ok()?;
        serde_json::from_str(socket.read().ok()?.to_text().ok()?).ok()
    };
    answer().unwrap_or_default()
}

fn opens_cti(at: SocketAddr, token: &str) -> Value {
    greets(at, "cti", &json!({ "type": "hello", "version": 1, "token": token, "sign_in": false }))
}

fn signs_in(at: SocketAddr, password: &str) -> (u16, String) {
    let body = json!({ "user": "sue", "password": password }).to_string();
    request(at, "POST", "/api/v1/login", None, &body).unwrap()
}

#[test]
fn a_node_that_catches_up_opens_no_socket_for_an_old_token_and_refuses_no_new_password() {
    const PASSWORD: &str = "a longer secret, 2027";
    let cluster = Cluster::start("127.0.213.1", 15);
    let leader = cluster.leader();
    let (admin, away) = (Person::at(cluster.http(leader), "admin"), others(leader)[0]);
    let (at, sue) = (cluster.http(away), Person::at(admin.at, "sue"));
    let key = admin.posts("api-keys", &json!({ "name": "CRM", "scopes": ["take-calls"] }));
    let secret = key["secret"].as_str().unwrap();
    assert_eq!(opens_cti(at, secret)["type"], "welcome");

    cluster.nodes[away - 1].freeze();
    (0..100).for_each(|number| drop(add_customer(&admin, number)));
    assert_eq!(admin.tries("DELETE", &format!("api-keys/{}", key["key"]["number"]), "").0, 204);
    let change = json!({ "value": { "password": PASSWORD } }).to_string();
    assert_eq!(admin.tries("PUT", "configuration/objects/agent/sue", &change).0, 200);
    std::thread::scope(|scope| {
        let is_refused = |answer: Value| {
            let code = answer["error"]["code"].as_str();
            assert!(
                answer.is_null() || matches!(code, Some("unavailable" | "not-logged-in")),
                "{answer}"
            );
            code == Some("not-logged-in")
        };
        for token in [secret, &sue.token] {
            scope.spawn(move || {
                wait_until("the desk is refused", A_MINUTE, || is_refused(opens_cti(at, token)));
            });
        }
        let hello = json!({ "type": "hello", "token": sue.token, "offer": "" });
        scope.spawn(move || {
            wait_until("the phone is refused", A_MINUTE, || {
                is_refused(greets(at, "phone", &hello))
            });
        });
        scope.spawn(|| {
            wait_until("the new password works", A_MINUTE, || {
                let (status, answer) = signs_in(at, PASSWORD);
                assert!([200, 503].contains(&status), "{status} {answer}");
                status == 200
            });
        });
        cluster.nodes[away - 1].thaw();
    });
    assert_eq!(signs_in(at, "sue").0, 401);
}

#[test]
fn a_node_without_a_majority_serves_people_and_describes_itself_but_refuses_keys() {
    let mut cluster = Cluster::start("127.0.213.1", 15);
    let (at, admin) = (cluster.http(1), Person::at(cluster.http(1), "admin"));
    let scopes = ["watch-system", "take-calls"];
    let key = admin.posts("api-keys", &json!({ "name": "CRM", "scopes": scopes }));
    let secret = key["secret"].as_str().unwrap();
    let queues = "/api/v1/queues";
    assert_eq!(get(at, queues, Some(secret)).unwrap().0, 200);

    cluster.nodes[1..].iter_mut().for_each(crate::support::Node::kill);
    wait_until("the node knows that it has no majority", A_MINUTE, || {
        let (status, answer) = get(at, queues, Some(secret)).unwrap();
        assert_eq!(status, 503, "{answer}");
        answer.contains("no-leader")
    });
    assert_eq!(opens_cti(at, secret)["error"]["reason"]["code"], "no-leader");
    let admin = Person::at(at, "admin");
    assert_eq!(get(at, queues, Some(&admin.token)).unwrap().0, 200);
    assert_eq!(opens_cti(at, &admin.token)["type"], "welcome");
    for path in ["/api/v1/alarms", "/api/v1/status"] {
        assert_eq!(get(at, path, Some(secret)).unwrap().0, 200, "{path}");
    }

    // After a restart, it cannot tell how old its state is.
    cluster.nodes[0].kill();
    cluster.starts(1);
    let admin = Person::at(at, "admin");
    assert_eq!(admin.gets("status")["ready"], false);
    assert_eq!(get(at, queues, Some(&admin.token)).unwrap().0, 503);
}

#[test]
fn a_client_reads_its_own_write_at_any_node() {
    let cluster = Cluster::start("127.0.213.1", 15);
    let admins = [1, 2, 3].map(|node| Person::at(cluster.http(node), "admin"));
    for round in 0..60 {
        let (writer, reader) = (&admins[round % 3], &admins[(round + 1 + round / 30) % 3]);
        let path = add_customer(writer, round);
        assert_eq!(reader.gets(&path)["name"], format!("Customer {round}"));
    }
}

#[test]
fn a_node_that_catches_up_admits_no_revoked_key_and_misses_no_customer() {
    let mut cluster = Cluster::start("127.0.213.1", 15);
    let leader = cluster.leader();
    let (admin, away) = (Person::at(cluster.http(leader), "admin"), others(leader)[0]);
    for (round, is_restarted) in [false, true].into_iter().enumerate() {
        let key = json!({ "name": format!("CRM {round}"), "scopes": ["manage-customers"] });
        let key = admin.posts("api-keys", &key);
        let (at, secret) = (cluster.http(away), key["secret"].as_str().unwrap());
        assert_eq!(get(at, "/api/v1/customers", Some(secret)).unwrap().0, 200);
        if is_restarted {
            cluster.nodes[away - 1].kill();
        } else {
            cluster.nodes[away - 1].freeze();
        }

        let added = Vec::from_iter((0..100).map(|at| add_customer(&admin, round * 100 + at)));
        let last = format!("/api/v1/{}", added[99]);
        assert_eq!(admin.tries("DELETE", &format!("api-keys/{}", key["key"]["number"]), "").0, 204);

        if is_restarted {
            cluster.starts(away);
        } else {
            cluster.nodes[away - 1].thaw();
        }
        std::thread::scope(|scope| {
            for (path, token, right) in
                [("/api/v1/customers", secret, 401), (&last, &admin.token, 200)]
            {
                scope.spawn(move || {
                    wait_until("the node answers", A_MINUTE, || {
                        let (status, body) =
                            get(at, path, Some(token)).unwrap_or((503, String::new()));
                        assert!([503, right].contains(&status), "{path}: {status} {body}");
                        status == right
                    });
                });
            }
        });
        cluster.nodes[away - 1].wait_ready();
    }
}
