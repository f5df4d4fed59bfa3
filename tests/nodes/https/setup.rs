//! HTTPS as an administrator sets it up, without a file or a restart.

use std::fs;
use std::net::{TcpListener, TcpStream};
use std::path::Path;

use rcgen::{CertificateParams, KeyPair, date_time_ymd};
use serde_json::{Value, json};
use tandem_http::client::Server;
use tandem_node::certificate::upload;
use tandem_settings::clock::unix_ms;

use super::{Authority, SOON, browser, certificate, node, shown};
use crate::support::cluster::Cluster;
use crate::support::person::Person;
use crate::support::{fresh_directory, wait_until};

fn read(file: &Path) -> String {
    fs::read_to_string(file).unwrap()
}

#[track_caller]
fn choose(admin: &Person, choice: &Value) -> Value {
    let (status, answer) = admin.tries("PUT", "https", &choice.to_string());
    assert_eq!(status, 200, "{answer}");
    answer
}

#[tokio::test(flavor = "multi_thread")]
async fn the_own_authority_covers_later_nodes_that_were_named_and_outlives_the_first() {
    let mut cluster = Cluster::by_init("127.0.84.", 1, |text| {
        text.replace("[http]", "[http]\ntrusted_proxies = []")
    });
    let admin = Person::at(cluster.http(1), "admin");
    assert_eq!(admin.gets("https")["active"], false);
    let own = json!({ "method": "authority", "names": ["https://Desk.lan:8080/", "客服.lan", "127.0.84.3"] });
    assert_eq!(Person::at(cluster.http(1), "sue").tries("PUT", "https", &own.to_string()).0, 403);
    assert_eq!(
        choose(&admin, &own)["authority_names"],
        json!(["desk.lan", "xn--ubtq9x.lan", "127.0.84.3"])
    );
    let root = fresh_directory("root").join("root.crt");
    fs::write(&root, admin.gets("https/root").as_str().unwrap()).unwrap();
    let browser = browser(&root, "127.0.84.9");
    let open = async |url: &str| browser.get(url).send().await.unwrap();
    assert!(
        !open("https://127.0.84.1:8080/").await.headers().contains_key("strict-transport-security")
    );
    assert_eq!(open("http://127.0.84.1:8080/").await.status(), 200);

    let required = json!({ "required": true });
    let (_, refusal) = admin.tries("PUT", "https/required", &required.to_string());
    assert_eq!(refusal["reason"]["code"], "https-not-confirmed");
    let require = browser.put("https://127.0.84.1:8080/api/v1/https/required").json(&required);
    assert_eq!(require.bearer_auth(&admin.token).send().await.unwrap().status(), 200);
    assert_eq!(open("http://127.0.84.1:8080/api/v1/https/root").await.status(), 200);
    let foreign = rcgen::generate_simple_self_signed([]).unwrap().cert.der().to_vec();
    let mistaken = Server::new("127.0.84.1:8080").unwrap().pinned(foreign).unwrap();
    let refusal = mistaken.get::<Value>("/api/v1/nodes").await.unwrap_err().to_string();
    assert!(refusal.contains("UnknownIssuer"), "{refusal}");

    for node in [2, 3] {
        cluster.join_by_init(node, node - 1, &[]).unwrap();
        Person::at(cluster.http(node), "admin").sees("https", "/required", true);
    }
    let second = shown("127.0.84.2:8080");
    assert!(second.contains("DNS:desk.lan") && !second.contains("127.0.84.2"), "{second}");
    let before = shown("127.0.84.1:8080");
    cluster.nodes[0].kill();
    let third = Person::at(cluster.http(3), "admin");
    assert_eq!(open("https://127.0.84.3:8080/").await.status(), 200);
    assert_eq!(open("http://127.0.84.3:8080/").await.status(), 307);
    cluster.restart(1);
    assert_eq!(shown("127.0.84.1:8080"), before);

    assert_eq!(third.tries("DELETE", "https", "").1["method"], "off");
    admin.sees("https", "/active", false);
    assert_eq!(open("http://127.0.84.1:8080/").await.status(), 200);
}

#[test]
fn an_upload_stays_secret_and_in_use_until_an_order_succeeds() {
    let folder = fresh_directory("setup");
    let made = certificate(&folder, &["127.0.85.22", "uploaded.lan"]);
    let _authority = Authority::start(&folder, "127.0.85", 80);
    let mut node = node(&folder, "127.0.85.21", "");
    node.wait_ready();
    let admin = Person::at(node.http, "admin");
    let key = read(&made.key);
    assert_eq!(admin.tries("PUT", "https", &json!(key).to_string()).0, 400);
    let upload = json!({ "method": "upload", "pem": key.clone() + &read(&made.certificate) });
    choose(&admin, &upload);
    assert!(admin.gets("audit-log").to_string().contains("PUT /api/v1/https upload"));
    for path in ["https", "audit-log", "configuration"] {
        assert!(!admin.gets(path).to_string().contains(key.lines().nth(1).unwrap()), "{path}");
    }

    let order = |port: u16| {
        let directory = format!("https://127.0.85.22:{port}/dir");
        let order = json!({ "names": ["calls.example.com"], "directory": directory, "root": read(&made.authority) });
        assert_eq!(choose(&admin, &json!({ "method": "acme", "order": order }))["ordering"], true);
        admin.sees("https", "/ordering", false);
        admin.gets("https")
    };
    // Port 80 is taken, and Pebble's management port has no directory.
    let taken = TcpListener::bind("127.0.85.21:80").unwrap();
    let failure = order(15_000)["order_failure"].to_string();
    assert!(
        failure.contains("node 1 cannot listen on port 80") && failure.contains(":15000/dir"),
        "{failure}"
    );
    assert!(shown("127.0.85.21:8443").contains("DNS:uploaded.lan"));
    drop(taken);
    assert_eq!(order(14_000)["order_failure"], Value::Null);
    assert!(shown("127.0.85.21:8443").contains("DNS:calls.example.com"));
    choose(&admin, &upload);
    wait_until("port 80 is closed", SOON, || TcpStream::connect("127.0.85.21:80").is_err());
}

#[test]
fn files_are_read_as_people_save_them_and_faults_are_named() {
    let made = certificate(&fresh_directory("pem"), &["desk.lan"]);
    let [root, leaf, key] = [made.authority, made.certificate, made.key].map(|file| read(&file));
    let all = format!("{root}Bag Attributes\n{key}{leaf}{root}");
    for text in [
        format!("\u{feff}{}", all.replace('\n', "\r\n")),
        all.replace("-\n-", "--"),
        all.replace('\n', " "),
        all.chars().flat_map(|letter| [letter, '\0']).collect(),
    ] {
        assert_eq!(upload::read(&text, unix_ms()).unwrap().certificate, format!("{leaf}{root}"));
    }
    let other = KeyPair::generate().unwrap();
    let valid = |from: i32, to: i32| {
        let mut wanted = CertificateParams::default();
        (wanted.not_before, wanted.not_after) =
            (date_time_ymd(from, 1, 1), date_time_ymd(to, 1, 1));
        wanted.self_signed(&other).unwrap().pem() + &other.serialize_pem()
    };
    for (text, expected) in [
        (key.clone(), "no certificate"),
        (leaf.clone(), "no private key"),
        (leaf.clone() + &other.serialize_pem(), "does not belong"),
        (all.clone() + &other.serialize_pem(), "several private keys"),
        (all.replace("PRIVATE", "ENCRYPTED PRIVATE"), "has a password"),
        (key + &leaf[..200], "incomplete"),
        (valid(2000, 2001), "has expired"),
        (valid(2200, 2201), "not valid yet"),
        (valid(2000, 2200), "no subject alternative name"),
        ("0\u{fffd}\x04\x10\x02\x01\x03".to_owned(), "PFX"),
    ] {
        let message = upload::read(&text, unix_ms()).unwrap_err().message;
        assert!(message.contains(expected), "{expected}: {message}");
    }
}
