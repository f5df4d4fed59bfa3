//! Which sites may embed the phone and call the API, before and after the first one is published.

use std::io::{BufRead as _, BufReader, Write as _};
use std::net::TcpStream;
use std::path::Path;

use serde_json::json;
use tandem_settings::config::Config;

use crate::support::cluster::Cluster;
use crate::support::person::{A_MINUTE, Person};
use crate::support::wait_until;

const CRM: &str = "Origin: https://crm.example";
const FOREIGN: &str = "Origin: https://crm.example.org";
const FRAME: &str = "GET /embed?origin=https://crm.example";
const UPGRADE: &str = "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n\
                       Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==";

/// The status line and the headers of the answer.
fn head(person: &Person, request: &str, headers: &[&str]) -> String {
    let mut stream = TcpStream::connect(person.at).unwrap();
    stream.set_read_timeout(Some(A_MINUTE)).unwrap();
    let own = format!("Host: calls.example\r\nAuthorization: Bearer {}", person.token);
    let headers = [&[own.as_str()], headers].concat().join("\r\n");
    write!(stream, "{request} HTTP/1.1\r\n{headers}\r\n\r\n").unwrap();
    let lines = BufReader::new(stream).lines().map(Result::unwrap);
    lines.take_while(|line| !line.is_empty()).collect::<Vec<_>>().join("\n") + "\n"
}

#[test]
fn only_listed_sites_embed_and_call_while_programs_chats_and_proxies_go_on() {
    let cluster = Cluster::alone("127.0.183.1");
    cluster.leader();
    let admin = Person::at(cluster.http(1), "admin");
    let status = |request, headers: &[&str]| head(&admin, request, headers)[9..12].to_owned();
    assert_eq!(status("GET /cti", &[FOREIGN, UPGRADE]), "101");
    assert_eq!(status("GET /api/v1/team", &[FOREIGN]), "200");
    assert_eq!(status("OPTIONS /api/v1/team", &[FOREIGN]), "403");
    assert_eq!(status(FRAME, &[]), "403");

    wait_until("the site is published", A_MINUTE, || {
        let present = admin.gets("configuration");
        let text = present["text"].as_str().unwrap().to_owned()
            + "\n[[web_origin]]\nname = 'CRM'\nurl = 'https://CRM.example:443/'\n";
        let draft = json!({ "text": text, "flows": present["flows"] });
        let body = json!({ "over": present["revision"], "note": "", "draft": draft });
        admin.tries("PUT", "configuration", &body.to_string()).0 == 200
    });
    wait_until("it is in force", A_MINUTE, || status(FRAME, &[]) == "200");
    assert!(head(&admin, FRAME, &[]).contains("frame-ancestors https://crm.example\n"));
    for page in ["GET /", "GET /embed/sign-in", "GET /api/docs"] {
        assert!(head(&admin, page, &[]).contains("frame-ancestors 'none'\n"), "{page}");
    }
    let session = head(&admin, "GET /api/v1/session", &[CRM]);
    assert!(session.contains("allow-origin: https://crm.example\n"), "{session}");
    assert!(!session.contains("allow-credentials"), "{session}");

    let (proxy, desk) = ("X-Forwarded-For: 192.0.2.7", "Origin: https://desk.example:8443");
    let cases: [(&str, &[&str], &str); 16] = [
        ("GET /cti", &[UPGRADE], "101"),
        ("GET /cti", &[UPGRADE, CRM], "101"),
        ("GET /cti", &[UPGRADE, "Origin: https://calls.example"], "101"),
        ("GET /cti", &[UPGRADE, desk, proxy, "X-Forwarded-Host: desk.example"], "101"),
        ("GET /cti", &[UPGRADE, desk, proxy, "X-Forwarded-Host: 10.0.0.1:8080"], "101"),
        ("GET /api/v1/team", &[desk, "Sec-Fetch-Site: same-origin"], "200"),
        ("OPTIONS /api/v1/team", &[CRM], "204"),
        ("OPTIONS /api/v1/channels/web/chat", &[FOREIGN], "204"),
        ("GET /phone", &[UPGRADE, FOREIGN], "101"),
        ("GET /cti", &[UPGRADE, FOREIGN], "403"),
        ("GET /%63ti", &[UPGRADE, FOREIGN], "403"),
        ("GET /cti", &[UPGRADE, FOREIGN, proxy], "403"),
        ("GET /api/v1/team", &[FOREIGN], "403"),
        ("GET /api/v1/team", &["Origin: null"], "403"),
        ("GET /api/v1/team", &["Origin: http://crm.example"], "403"),
        ("GET /embed/status?origin=https://crm.example.org", &[], "403"),
    ];
    for (request, headers, expected) in cases {
        assert_eq!(status(request, headers), expected, "{request} {headers:?}");
    }
}

#[test]
fn a_wrong_address_is_refused_with_its_cause() {
    for (section, url, cause) in [
        ("web_origin", "crm.example", "scheme and host"),
        ("web_origin", "https://*.example", "scheme and host"),
        ("web_origin", "https://crm.example/app", "scheme and host"),
        ("web_origin", "https://crm.example;sandbox", "scheme and host"),
        ("call_page", "javascript:alert(1)", "https://"),
        ("call_page", "https://{name}.example/", "after the host"),
        ("call_page", "https://{name}@crm.example/", "after the host"),
        ("call_page", "https://crm.example/{phone}", "unknown placeholder phone"),
        ("call_page", "https://crm.example/'\nqueues = ['x']\n#", "no queue x"),
    ] {
        let text = format!("[[{section}]]\nname = 'CRM'\nurl = '{url}'\n");
        let refused = Config::parse(&text, Path::new("node.toml")).unwrap_err().to_string();
        assert!(refused.contains(cause), "{url}: {refused}");
    }
}
