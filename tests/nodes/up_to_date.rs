//! No node answers from the past: not after a write elsewhere, and not while it catches up.

use serde_json::json;

use crate::support::cluster::{Cluster, others};
use crate::support::person::{A_MINUTE, Person};
use crate::support::{get, wait_until};

/// Returns the customer's path.
fn add_customer(admin: &Person, number: usize) -> String {
    let path = format!("customers/{:016x}", number + 1);
    let body = json!({ "name": format!("Customer {number}") });
    let (status, answer) = admin.tries("PUT", &path, &body.to_string());
    assert_eq!(status, 200, "{answer}");
    path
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
